//! Tests notifications, with real programs and a service on loopback. Most use ntfy targets, whose text is readable;
//! `tests/e2e/` decrypts Web Push and takes mail.
//!
//! To see that a message is not pushed, a test writes a later one, and expects that one next.

mod failures;
mod real_ntfy;
mod rules;
mod settings;
pub mod several_nodes;
mod targets;
mod threads_and_groups;
