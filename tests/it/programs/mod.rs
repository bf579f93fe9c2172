//! Tests how the programs read their settings, start and stop.

mod node_process;
mod node_start_and_stop;
mod settings;
mod sighup;
mod startup;
mod systemd;
