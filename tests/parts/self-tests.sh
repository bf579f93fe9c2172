# the tests of tests: the checks find faults that were put in on purpose (as root)
need_root
prepare "${drill_programs[@]}"
step "the simulations and the scenarios for engines find broken rules"
CHAT_THOROUGH=1 rust_tests "${self_tests[@]}"
step "loss is found where nodes do not wait for their disks"
find_fault_program
fault_tests --self-test
step "the benchmarks' clients ask what the real ones ask"
stories --project self-tests
