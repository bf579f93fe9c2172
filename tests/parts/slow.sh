# the Rust tests in tests/it/slow.txt
need "${rust_programs[@]}"
step "Rust: the slow tests"
cargo_tests "--test it" "${slow_tests[@]}"
