//! Tests the built terminal client on a pseudo-terminal.

mod chatting;
mod exit;
mod hostile;
mod input;
mod message_selection;
mod monitor;
mod persistence;
mod startup;
mod team;
