# the public API against its list, its examples, and the links in comments
step "the public API is as listed, and the links in comments work"
cargo test --locked --quiet --test api

step "the examples in the library's documentation run"
cargo test --locked --quiet --doc --package chat
