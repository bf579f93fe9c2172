# the Rust tests of nodes on three real NATS servers; `faults` also hurts such servers
need "${rust_programs[@]}" nats-server
step "nodes on NATS"
ignored_tests nats
