# three machines die or fall sick under real clients; `sick` or names of tests/drill select scenarios (as root)

# scenarios NAME...: they mostly wait, so they run at once, each in its own namespaces. Adds to `ran` and `failed`.
scenarios() {
  local name
  local -A running
  step "the drill: $*"
  # Programs in the background ignore Ctrl+C.
  trap 'kill "${running[@]}" 2>/dev/null; exit 130' INT TERM
  for name; do
    # Browsers that start at the same moment would saturate two cores, and spoil the times.
    [ "$name" = "$1" ] || sleep 20
    tests/drill/run "$name" > >(sed --unbuffered "s/^/$name: /") 2>&1 &
    running[$name]=$!
  done
  for name; do wait "${running[$name]}" || failed+=("$name"); done
  trap - INT TERM
  ran+=("$@")
}

need_root
prepare "${drill_programs[@]}" firefox-esr
ran=() failed=() faults=()
sick=(hung-disk slow-disk read-only-disk frozen-bridge isolated lost-dns all-slow)
[[ ${*:-upgrade} != *upgrade* ]] || previous_program
case $* in
  "") scenarios deaths renewal calm; scenarios "${sick[@]}"; scenarios upgrade busy; scenarios repair replacing ;;
  sick) scenarios "${sick[@]}" ;;
  *) scenarios "$@" ;;
esac
for name in "${ran[@]}"; do
  if [ -f "$target/drill/$name/times.md" ]; then step "the times of $name"; cat "$target/drill/$name/times.md"; fi
  for file in "$target/drill/$name"/fault-*.md; do [ ! -f "$file" ] || faults+=("$file"); done
done
if [ ${#faults[@]} -gt 0 ]; then step "the times after each fault"; awk 'NR == FNR || FNR > 2' "${faults[@]}"; fi
[ ${#failed[@]} -eq 0 ] || fail "failed: ${failed[*]}; the logs are in $target/drill"
