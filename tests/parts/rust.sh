# the Rust tests without those in tests/slow.txt and those that need a server; needs no Node.js
need "${rust_programs[@]}"
step "Rust: unit tests, and the programs over their ports"
rust_tests_without "${slow_tests[@]}" "${self_tests[@]}" -- "$@"
