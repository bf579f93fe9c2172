//! The node's features. Each has a folder with its state, its requests and its jobs, and its `mod.rs` is its whole interface.

pub(crate) mod paging;
