//! The report that a node gives `chat doctor` about itself and its cluster.

use serde::{Deserialize, Serialize};

use crate::extra_figures::ExtraFigures;
use crate::health::Health;
use crate::stats::Stats;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Checkup {
    /// With the figures of all nodes that answer.
    pub stats: Stats,
    pub health: Health,
    pub extra_figures: Vec<ExtraFigures>,
    /// Where the node listens for other nodes.
    pub peer: Option<String>,
    /// The node's `--join`.
    pub join: Vec<String>,
    pub public_url: Option<String>,
    /// Whether people get in without an invitation.
    pub is_open: bool,
    /// Whether it is open, and the node knows that other machines can reach it.
    pub is_exposed: bool,
    /// The node's `--file-max` and `--keep-free`, in bytes.
    pub file_max: u64,
    pub keep_free: u64,
    pub alarm_delivery: AlarmDelivery,
    /// Whether [`SLOW_ERASING`] holds for the node's program.
    pub erases_slowly: bool,
}

/// The log and `chat doctor` show this warning and its fix if SQLite was built without the project's options.
pub const SLOW_ERASING: &str = "erasing deleted messages will be slow and delay writes, because this program was built \
                                without the chat's options for SQLite, for example by `cargo install --git`";
pub const SLOW_ERASING_FIX: &str =
    "install a package, or run `cargo install --locked --path .` in a clone";

/// The people whom the node could notify of an alarm.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct AlarmDelivery {
    pub owners: Vec<OwnerReach>,
    /// The node's `--alarm-room off` and `--no-push`.
    pub is_alarm_room_off: bool,
    pub is_push_off: bool,
}

/// Counts an owner's notification targets. One counts as working until an attempt of this node has failed.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct OwnerReach {
    pub name: String,
    pub working: usize,
    pub failing: usize,
    /// Whether the owner has quiet hours or a pause, and does not let alarms pass them.
    pub silences_alarms: bool,
}
