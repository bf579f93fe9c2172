//! The items of the workspace's crates that the library exports: those of its examples, and those that an engine needs.

pub mod client;
pub mod node;
pub mod protocol;
pub mod web;
