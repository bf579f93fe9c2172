# the examples in the library's documentation
step "the examples in the library's documentation run"
cargo test --locked --quiet --doc --package chat
