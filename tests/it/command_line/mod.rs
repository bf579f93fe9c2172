//! Tests the commands for scripts and AI agents, and `chat doctor`.

mod agents;
pub mod doctor;
mod export;
mod report_recipes;
mod round_trips;
mod scripts;
mod send;
mod shared_name;
mod trial_and_team;
