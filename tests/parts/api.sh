# the public API against its list, and the links in comments
step "the public API is as listed, and the links in comments work"
cargo test --locked --quiet --test api
