# the lints of Rust
step "Rust: lints"
cargo clippy --quiet --locked --all-targets --test faults --test api -- -D warnings
