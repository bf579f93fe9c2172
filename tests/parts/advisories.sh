# the security advisories of all Rust libraries, which it downloads
install_cargo_deny
step "the libraries' advisories"
cargo-deny --locked --workspace check advisories
