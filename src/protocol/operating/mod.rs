//! The operator's requests and settings, and a node's figures.

pub mod checkup;
pub mod control;
pub mod extra_figures;
pub mod public_url;
pub mod stats;
mod team_export;
