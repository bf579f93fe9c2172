# nodes on three real NATS servers: the scenarios for all engines, and some faults (as root)
need_root
need "${rust_programs[@]}" "${fault_programs[@]}"
step "nodes on NATS"
ignored_tests nats
step "NATS servers under faults"
fault_tests --nats --duration 15 --only outage,server-pause,split
