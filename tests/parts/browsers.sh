# a working day in Firefox and in WebKit; `firefox` or `webkit` selects one
prepare "${browser_programs[@]}"
[ $# -gt 0 ] || set -- firefox webkit
for name; do
  [ -f "tests/browsers/$name.test.mjs" ] || fail "there is no browser named $name; choose firefox or webkit"
  step "a working day in $name"
  node --test-reporter=spec "tests/browsers/$name.test.mjs"
done
