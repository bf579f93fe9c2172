# the links in comments
step "the links in comments work"
RUSTDOCFLAGS="-D warnings" cargo doc --locked --quiet --lib --no-deps --document-private-items
