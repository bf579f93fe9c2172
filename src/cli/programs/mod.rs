//! The programs that keep running, each with its options: `chat up`, `chat-node`, `chat-web`, `chat-tui` (which is also
//! `chat monitor`), and the process of an SSH session.

mod access_notice;
pub(super) mod node;
pub(super) mod ssh_session;
pub(super) mod tui;
pub(super) mod up;
pub(super) mod web;

use chat_common::output::Stream;

/// Keeps people from judging the chat's speed by `cargo run`, or serving a team with that build.
fn warn_if_unoptimised() {
    if cfg!(debug_assertions) {
        Stream::Stderr.print(
            "This build is unoptimised: fine for a trial, but for a team use ./package or cargo run --release.\n",
        );
    }
}
