# one dying machine, and `faults` (as root)
need_root
prepare "${drill_programs[@]}"
step "one of three machines dies"
tests/drill/run one-death
part faults
