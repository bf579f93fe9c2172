//! A restore from a backup, as the nodes record it and as clients use it to find the messages that the chat has lost.

use serde::{Deserialize, Serialize};

use crate::server::Message;
use crate::{Ts, VersionVector};

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct Restore {
    pub backup_at: Ts,
    /// When it was clear that no node could supply more.
    pub restored_at: Ts,
    /// True if another node still had the chat, so that probably nothing is lost.
    pub had_survivor: bool,
    /// `kept` says nothing about older messages, because it leaves out old logs.
    pub from: Ts,
    /// The events that the backup or some node still had.
    pub kept: VersionVector,
}

/// Which messages a node has while it serves a backup. Another node may still bring the rest.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct BackupCoverage {
    /// `kept` is about the messages between these two times.
    pub from: Ts,
    pub until: Ts,
    pub kept: VersionVector,
}

impl BackupCoverage {
    pub fn lacks(&self, message: &Message) -> bool {
        (self.from..self.until).contains(&message.ts)
            && !self.kept.covers(&message.origin, message.seq)
    }
}

impl Restore {
    pub fn has_lost(&self, message: &Message) -> bool {
        (self.from..self.restored_at).contains(&message.ts)
            && !self.kept.covers(&message.origin, message.seq)
    }
}
