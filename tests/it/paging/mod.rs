//! Tests pages: urgent messages, alerts, rotations and heartbeats, from their cause to the phones.

mod alerts;
mod button;
pub mod calendar;
mod device_tests;
mod linked_rotations;
mod monitors;
mod on_call;
pub mod on_call_team;
mod page_commands;
mod pauses;
mod snoozing;
mod tail;
pub mod urgent;
