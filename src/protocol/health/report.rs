//! The reports that nodes and bridges send about themselves. All fields have defaults, so that versions can differ.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::alarm::{Alarm, AlarmCount, AlarmKey};
use super::backlog::Backlog;
use super::fitness::Fitness;
use crate::extra_figures::ExtraFigures;
use crate::stats::NodeFigures;
use crate::{Origin, Ts};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct NodeReport {
    pub origins: Option<OriginHistory>,
    pub node: Member,
    pub server: String,
    pub alarms: Vec<Alarm>,
    pub fitness: Option<Fitness>,
    pub backlog: Option<Backlog>,
    /// Whether it has met damage in its database.
    pub is_damaged: Option<bool>,
    /// The nodes to which it has a link.
    pub linked: Vec<String>,
    /// A summary of their reports, for a node that reaches them only through this one.
    pub peers: BTreeMap<String, PeerSummary>,
    pub bridges: Vec<BridgeReport>,
    /// The nodes and bridges that it misses.
    pub absent: Vec<Member>,
    pub forgotten: Vec<Forgotten>,
    pub told: Vec<ToldAlarm>,
    pub figures: Option<ExtraFigures>,
    /// The same for all nodes that read one clock.
    pub clock_id: Option<String>,
    pub disk_bytes: Option<u64>,
    pub last_backup: Option<Ts>,
    /// Whether it runs with `--former-secret-file`.
    pub has_former_secret: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct PeerSummary {
    pub fitness: Option<Fitness>,
    pub is_damaged: Option<bool>,
    /// The names of its bridges.
    pub bridges: Vec<String>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct BridgeReport {
    pub bridge: Member,
    pub server: String,
    pub alarms: Vec<Alarm>,
    pub certificate_expires: Option<Ts>,
    /// Such as `SSH`.
    pub entrances: Vec<String>,
    pub order: Option<CertificateOrder>,
    /// The issuer that vouches for people at single sign-on.
    pub issuer: Option<String>,
    /// True in the last report before a planned stop.
    pub is_stopping: bool,
}

/// A node or a bridge.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Member {
    pub role: Role,
    pub name: String,
    /// The host name of its machine.
    pub host: String,
    /// The program and its version; empty if it has not said them.
    pub server: String,
    pub started: Ts,
    /// The same for all that one command has started in one process. They never miss each other.
    pub process: Option<u64>,
    /// Of a node: the same for as long as it has its data folder, whatever its name.
    pub folder: Option<u64>,
    /// Of a node: where clients connect, and where other nodes do.
    pub address: String,
    pub peer_address: String,
    /// Of a bridge: the origin under which only this machine answers, such as `https://b.chat.example.org`.
    pub own_origin: Option<String>,
    /// Of a bridge: the node with which it was linked last.
    pub node: String,
    /// When it was last known to be up. In a saved list, that may be long before its end.
    pub seen_at: Ts,
    pub absence: Option<Absence>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Role {
    #[default]
    Node,
    Bridge,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Absence {
    pub since: Ts,
    /// True if it was shut down normally.
    pub is_planned: bool,
}

/// A node or bridge counts no longer, unless it is seen after `at`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Forgotten {
    pub role: Role,
    pub name: String,
    pub at: Ts,
}

/// The last notice to the owners about one trouble. Of two versions, the later one counts.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ToldAlarm {
    pub key: AlarmKey,
    /// The node or bridge that had it.
    pub node: String,
    pub since: Ts,
    pub told_at: Ts,
    pub is_over: bool,
    /// How often in a row it has come back soon after its end.
    pub returns: u32,
}

/// A bridge is ordering a certificate, so the others wait.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CertificateOrder {
    /// Tells the order from those of other bridges.
    pub id: u64,
    pub challenges: Vec<Challenge>,
}

/// The answer to a certificate authority's check of a host name (TLS-ALPN-01).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Challenge {
    pub host: String,
    /// The SHA-256 digest of the key authorization.
    pub digest: [u8; 32],
}

/// A node's answer to a bridge's report.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClusterView {
    pub alarms: Vec<AlarmCount>,
    /// Of all bridges that are not forgotten.
    pub own_origins: Vec<String>,
    pub orders: Vec<CertificateOrder>,
}

/// A node's load at one moment. The fields are those of [`NodeFigures`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct LoadSample {
    pub at: Ts,
    pub messages_per_s: f64,
    pub deliveries_per_s: f64,
    pub sessions: u32,
    pub cpu_ms: u64,
    pub memory_bytes: u64,
    pub store_bytes: u64,
    pub commit_p99_us: u64,
    pub delivery_p99_us: u64,
    pub late: u64,
    pub merged: u64,
    pub refused: u64,
    pub throttled: u64,
    pub faults: u64,
}

impl NodeReport {
    pub fn summary(&self) -> PeerSummary {
        let running = self.bridges.iter().filter(|report| !report.is_stopping);
        PeerSummary {
            fitness: self.fitness,
            is_damaged: self.is_damaged,
            bridges: running.map(|report| report.bridge.name.clone()).collect(),
        }
    }
}

impl LoadSample {
    pub fn of(figures: &NodeFigures, at: Ts) -> LoadSample {
        LoadSample {
            at,
            messages_per_s: figures.messages_per_s,
            deliveries_per_s: figures.deliveries_per_s,
            sessions: figures.sessions,
            cpu_ms: figures.cpu_ms,
            memory_bytes: figures.memory_bytes,
            store_bytes: figures.store_bytes,
            commit_p99_us: figures.commit_us.p99,
            delivery_p99_us: figures.delivery_us.p99,
            late: figures.late,
            merged: figures.merged,
            refused: figures.refused,
            throttled: figures.throttled,
            faults: figures.faults,
        }
    }
}

/// Lets a peer go on fetching a node's soft rows after a reboot has given that node a new origin.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct OriginHistory {
    pub origin: Origin,
    /// Each with the revision of the soft rows that the node found in its data when it gave that origin up.
    pub former: Vec<(Origin, u64)>,
}
