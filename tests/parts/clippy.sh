# the lints of Rust
step "Rust: lints"
cargo clippy --quiet --locked --all-targets --test faults -- -D warnings
