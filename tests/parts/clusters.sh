# simulated clusters, one dying machine, `faults` and `nats` (as root)
need_root
prepare "${drill_programs[@]}"
step "100 more simulated clusters"
# The first 20 belong to the unit tests.
CHAT_SIMULATION_FIRST_SEED=20 CHAT_SIMULATION_SEEDS=100 rust_tests no_acknowledged_message_is_lost_and_all_nodes_converge
step "one of three machines dies"
tests/drill/run one-death
part faults
part nats
