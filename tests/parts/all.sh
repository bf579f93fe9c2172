# what CI runs: `lints`, `licences`, `quick`, `slow`, `e2e`, `clusters`, `api` and `platforms` (as root)
need_root
part lints
part licences
need "${drill_programs[@]}"
part quick
part slow
part e2e
# These compile while the clusters mostly wait. Ctrl+C and failures must stop the whole process group.
set -m
chrt --idle 0 ./test platforms </dev/null &
set +m
trap 'kill -- -$! 2>/dev/null' EXIT
part clusters
wait $!
trap - EXIT
part api
