# all unit tests in Rust, and tests/it without those in tests/it/slow.txt; needs no Node.js
need "${rust_programs[@]}"
step "Rust: unit tests, and the programs over their ports"
skipped=()
for name in "${slow_tests[@]}"; do skipped+=(--skip "$name"); done
rust_tests "${skipped[@]}" "$@"
