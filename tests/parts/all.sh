# what CI runs: `lints`, `licences`, `quick`, `slow`, `e2e`, `clusters`, `api` and `platforms` (as root)
need_root
export CHAT_THOROUGH=1
part lints
part licences
need "${drill_programs[@]}"
part quick
part slow
part e2e
# This compiles while the clusters mostly wait. Ctrl+C and failures must stop the whole process group.
set -m
chrt --idle 0 ./test platforms </dev/null &
set +m
trap 'kill -- -$! 2>/dev/null' EXIT
trap 'exit 130' INT TERM
part clusters
wait $!
trap - EXIT
part api
