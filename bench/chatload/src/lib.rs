//! This empty library exists because cargo refuses a package that has only examples. `chatload` is declared as an
//! example and not as a binary, because `cargo install --git URL` installs nothing if several packages of a repository
//! have binaries.
