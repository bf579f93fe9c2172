//! A node's figures that the public `NodeFigures` lacks. They travel between nodes in its report.

use serde::{Deserialize, Serialize};

use crate::bridge::entrances::EntranceFigures;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct ExtraFigures {
    pub node: String,
    pub files: u64,
    pub bytes: u64,
    /// The files that the node lacks.
    pub wanted: u64,
    pub free_bytes: u64,
    #[serde(default)]
    pub notifications: NotifyFigures,
    /// The ports for SSH and IRC of the bridges that are linked with the node.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(test, ts(skip))]
    pub entrances: Vec<EntranceFigures>,
}

/// The counts are since the node's start.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct NotifyFigures {
    /// The requests that a service has accepted, and the others.
    pub sent: u64,
    pub failed: u64,
    /// The notifications that were too many, or have become too old.
    pub dropped: u64,
    /// The notifications whose time or turn has not come.
    pub waiting: u64,
    /// The targets whose last request has failed.
    pub failing_targets: u64,
}
