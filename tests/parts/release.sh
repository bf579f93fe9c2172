# the parts that `all` leaves out, for some hours; a failure does not stop the others (as root)
parts=(self-tests simulation platforms workflows ntfy monitors bots mcp traefik export previous drill package fuzz) summary=()
install_cargo_deny
if cargo-deny fetch db; then
  parts=(advisories "${parts[@]}")
else
  summary+=("NOT RUN  ./test advisories, because their database cannot be downloaded")
fi
for part in "${parts[@]}"; do
  if ./test "$part"; then summary+=("passed   ./test $part"); else summary+=("FAILED   ./test $part"); fi
done
step "the checks of a release"
printf '%s\n' "${summary[@]}"
[[ ${summary[*]} != *FAILED* ]]
