//! Makes `cargo run`, `cargo test` and `cargo test -p CRATE` share their compiled libraries. This crate has no code.
//!
//! Cargo chooses a library's features from the packages that a command selects, and compiles the library and all its
//! users again for each choice. The default feature of `chat` and the tests of every crate depend on this crate, whose
//! manifest turns on all those features. `src/architecture_tests/shared_build.rs` fails if one is missing.
