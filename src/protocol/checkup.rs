//! What a node tells `chat doctor` about itself and its cluster.

use serde::{Deserialize, Serialize};

use super::extra_figures::ExtraFigures;
use super::health::Health;
use super::stats::Stats;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Checkup {
    /// With the figures of all nodes that answer.
    pub stats: Stats,
    /// `None` from a node of version 0.3.0.
    pub health: Option<Health>,
    pub extra_figures: Vec<ExtraFigures>,
    /// Where the node listens for other nodes.
    pub peer: Option<String>,
    /// The node's `--join`.
    pub join: Vec<String>,
    pub public_url: Option<String>,
    /// Whether people get in without an invitation.
    pub is_open: bool,
    /// Whether it is open, and the node knows of a way in from other machines.
    pub is_exposed: bool,
    /// The node's `--file-max` and `--keep-free`, in bytes.
    pub file_max: u64,
    pub keep_free: u64,
}
