# the Rust tests in tests/slow.txt
need "${rust_programs[@]}"
step "Rust: the slow tests"
rust_tests "${slow_tests[@]}"
