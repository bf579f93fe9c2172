//! Starts the programs that keep running: nodes, the web bridge, the terminal client, or `chat up`.

pub(super) mod access_notice;
mod bridge_setup;
mod earlier_chat;
mod entrances;
pub(super) mod monitor_output;
pub(super) mod node;
mod start_text;
pub(super) mod tls;
mod trial;
pub(super) mod tui;
pub(super) mod tui_state;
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
