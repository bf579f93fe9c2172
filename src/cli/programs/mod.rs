//! Starts the programs that keep running: nodes, the web bridge, the terminal client, or `chat up`.

pub(super) mod access_notice;
mod bridge_setup;

mod entrances;
pub(super) mod monitor_output;
pub(super) mod node;
mod start_text;
pub(super) mod tls;
pub(super) mod tui;
pub(super) mod tui_state;
pub(super) mod up;
pub(super) mod web;
