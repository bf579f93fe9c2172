# the licences and the sources of all Rust libraries
install_cargo_deny
step "the libraries' licences and sources"
cargo-deny --locked --workspace check licenses sources bans
