# the parts that `all` leaves out, for some hours; a failure does not stop the others, and the next run goes on with those that have not passed, unless it has `--anew` (as root)
# A fix repeats all parts, so those that search for new faults come first, and the long builds of the packages last.
parts=(simulation fuzz drill self-tests previous platforms workflows ntfy monitors bots mcp traefik export package) summary=()
[[ ${*:---anew} == --anew ]] || fail "usage: ./test release [--anew]"

# A result holds only for the sources that it was run with, also those that are not committed.
# No part reads the developers' guides, so they can take the figures of this run.
files=(-- ':!docs/dev')
sources=$({
  git ls-files --stage "${files[@]}"
  git diff "${files[@]}"
  git ls-files -z --others --exclude-standard "${files[@]}" | xargs -0r sha256sum
} | sha256sum)
passed=$target/release-checks/${sources:0:16}
[ $# -eq 0 ] || rm -rf "$passed"
mkdir -p "$passed"

check() {
  if [ -f "$passed/$1" ]; then
    summary+=("passed   ./test $1, on $(<"$passed/$1")")
  elif ./test "$1"; then
    date '+%F at %R' >"$passed/$1"
    summary+=("passed   ./test $1")
  else
    summary+=("FAILED   ./test $1")
  fi
}

# New advisories appear without a change of the sources.
rm -f "$passed/advisories"
install_cargo_deny
if cargo-deny fetch db; then
  check advisories
else
  summary+=("NOT RUN  ./test advisories, because their database cannot be downloaded")
fi
for part in "${parts[@]}"; do check "$part"; done
step "the checks of a release"
printf '%s\n' "${summary[@]}"
[[ ${summary[*]} != *FAILED* ]]
