//! The items of the workspace's crates that other programs may use, under their released paths.
//!
//! A module that also has items for the workspace alone is listed name by name. `tests/api` finds an item that slips
//! through.
#![allow(deprecated)]

pub mod client;
pub mod node;
pub mod protocol;
pub mod starttls;
pub mod tui;
pub mod web;

pub use chat_common::listen;
