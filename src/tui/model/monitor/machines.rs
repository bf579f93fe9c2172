//! The pane's main table: each node with the bridge, the certificate, the disk and the backup of its machine.

use chat_protocol::Ts;
use chat_protocol::health::{AlarmKind, BridgeStatus, NodeStatus, Presence};
use chat_protocol::stats::NodeFigures;

use super::alarms::{COMMIT_P99_WARNING_US, CPU_WARNING, DELIVERY_P99_WARNING_US, LAG_WARNING};
use super::cluster::{Cluster, NodeState};
use super::columns::Column;
use super::format;

/// Cells of the bar that shows how full a disk is.
const BAR_CELLS: u64 = 5;

const NONE: &str = "–";

/// A node, a bridge, or one of each on the same machine.
#[derive(Clone, Debug, Default)]
pub(crate) struct MachineRow {
    pub name: String,
    pub state: &'static str,
    pub node: Option<NodeStatus>,
    pub bridge: Option<BridgeStatus>,
    figures: Option<NodeFigures>,
    cpu_percent: Option<f64>,
    /// The kinds of the alarms about its node and its bridge.
    troubles: Vec<AlarmKind>,
    now: Ts,
}

/// The most important first, because a narrow screen shows only the first ones.
#[rustfmt::skip]
pub(crate) const MACHINES: &[Column<MachineRow>] = &[
    Column { title: "NODE", cells: 4, text: |r| r.name.clone(), value: None, warns: |_| false },
    Column { title: "STATE", cells: 5, text: |r| r.state.to_owned(), value: None, warns: |r| !["up", NONE].contains(&r.state) },
    Column { title: "BRIDGE", cells: 6, text: bridge_text, value: None, warns: |r| r.bridge.as_ref().is_some_and(|bridge| bridge.state != Presence::Up) },
    Column { title: "CERTIFICATE", cells: 0, text: certificate_text, value: Some(|r| r.certificate_s().unwrap_or(0) as f64), warns: |r| r.has(&[AlarmKind::CertificateExpired, AlarmKind::CertificateExpires, AlarmKind::CertificateNotRenewed]) },
    Column { title: "DISK FREE", cells: 0, text: disk_text, value: Some(|r| r.free_bytes().unwrap_or(0) as f64), warns: |r| r.has(&[AlarmKind::DiskLow, AlarmKind::CannotStore, AlarmKind::StoreStalled]) },
    Column { title: "BACKUP", cells: 0, text: backup_text, value: Some(|r| r.backup_s().map_or(f64::MAX, |s| s as f64)), warns: |r| r.has(&[AlarmKind::BackupFailed]) },
    Column { title: "SESSIONS", cells: 0, text: |r| r.text(|f| format::count(f.sessions.into())), value: Some(|r| r.number(|f| f.sessions.into())), warns: |_| false },
    Column { title: "CPU", cells: 5, text: |r| r.cpu_percent.map_or(NONE.to_owned(), format::percent), value: Some(|r| r.cpu_percent.unwrap_or(0.0)), warns: |r| r.cpu_percent.is_some_and(|used| used > CPU_WARNING) },
    Column { title: "MEMORY", cells: 0, text: |r| r.text(|f| format::bytes(f.memory_bytes)), value: Some(|r| r.number(|f| f.memory_bytes)), warns: |_| false },
    Column { title: "LAG", cells: 4, text: |r| r.text(|f| format::count(lag(f))), value: Some(|r| r.number(lag)), warns: |r| r.number(lag) > LAG_WARNING as f64 },
    Column { title: "COMMIT P99", cells: 0, text: |r| r.text(|f| format::micros(f.commit_us.p99)), value: Some(|r| r.number(|f| f.commit_us.p99)), warns: |r| r.number(|f| f.commit_us.p99) > COMMIT_P99_WARNING_US as f64 },
    Column { title: "DELIVERY P99", cells: 0, text: |r| r.text(|f| format::micros(f.delivery_us.p99)), value: Some(|r| r.number(|f| f.delivery_us.p99)), warns: |r| r.number(|f| f.delivery_us.p99) > DELIVERY_P99_WARNING_US as f64 },
    Column { title: "UPTIME", cells: 0, text: |r| r.text(|f| format::duration(f.uptime_s)), value: Some(|r| r.number(|f| f.uptime_s)), warns: |_| false },
    Column { title: "VERSION", cells: 0, text: |r| r.text(|f| f.server.clone()), value: None, warns: |_| false },
    Column { title: "BRIDGE NAME", cells: 0, text: |r| r.bridge.as_ref().map_or(NONE.to_owned(), |bridge| bridge.name.clone()), value: None, warns: |_| false },
];

/// Returns the nodes in the order of their names, and then the bridges that have no row among them.
pub(crate) fn machines(cluster: &Cluster) -> Vec<MachineRow> {
    let health = cluster.health();
    let mut bridges = health.bridges.clone();
    let mut rows = Vec::new();
    for status in &health.nodes {
        let node = cluster.nodes.get(&status.name);
        let live = node.filter(|node| node.state == NodeState::Up);
        let on_machine = bridges.iter().position(|bridge| bridge.host == status.host);
        rows.push(MachineRow {
            name: status.name.clone(),
            state: node.map_or(status.state.name(), |node| cluster.state_label(node)),
            node: Some(status.clone()),
            bridge: on_machine.map(|at| bridges.remove(at)),
            figures: live.and_then(|node| node.figures.clone()),
            cpu_percent: live.and_then(|node| node.cpu_percent()),
            ..MachineRow::default()
        });
    }
    rows.extend(bridges.into_iter().map(|bridge| MachineRow {
        name: bridge.name.clone(),
        state: NONE,
        bridge: Some(bridge),
        ..MachineRow::default()
    }));
    for row in &mut rows {
        let bridge = row.bridge.as_ref().map(|bridge| &bridge.name);
        let alarms = health.alarms.iter();
        let own = alarms.filter(|alarm| alarm.node == row.name || Some(&alarm.node) == bridge);
        row.troubles = own.map(|alarm| alarm.kind).collect();
        row.now = health.time;
    }
    rows
}

impl MachineRow {
    fn has(&self, kinds: &[AlarmKind]) -> bool {
        self.troubles.iter().any(|kind| kinds.contains(kind))
    }

    fn text(&self, of: impl Fn(&NodeFigures) -> String) -> String {
        self.figures.as_ref().map_or(NONE.to_owned(), of)
    }

    fn number(&self, of: impl Fn(&NodeFigures) -> u64) -> f64 {
        self.figures.as_ref().map_or(0, of) as f64
    }

    fn free_bytes(&self) -> Option<u64> {
        self.node.as_ref()?.free_bytes
    }

    /// Returns the seconds until the certificate expires.
    fn certificate_s(&self) -> Option<i64> {
        let expires = self.bridge.as_ref()?.certificate_expires?;
        Some(expires.offset_us(self.now) / 1_000_000)
    }

    /// Returns the seconds since the last backup.
    fn backup_s(&self) -> Option<u64> {
        let last = self.node.as_ref()?.last_backup?;
        Some(self.now.since(last).as_secs())
    }
}

fn lag(figures: &NodeFigures) -> u64 {
    let linked = figures.peers.iter().filter(|peer| peer.up);
    linked.map(|peer| peer.lag_events).max().unwrap_or(0)
}

fn bridge_text(row: &MachineRow) -> String {
    let Some(bridge) = &row.bridge else {
        return NONE.to_owned();
    };
    let entrances = bridge.entrances.iter().map(String::as_str);
    Vec::from_iter([bridge.state.name()].into_iter().chain(entrances)).join(", ")
}

fn certificate_text(row: &MachineRow) -> String {
    match row.certificate_s() {
        Some(left_s @ 1..) => format!("{} left", format::duration(left_s.unsigned_abs())),
        Some(_) => "expired".to_owned(),
        None if row.has(&[AlarmKind::CertificateNotRenewed]) => "none".to_owned(),
        None => NONE.to_owned(),
    }
}

fn disk_text(row: &MachineRow) -> String {
    let size = row.node.as_ref().and_then(|node| node.disk_bytes);
    let (Some(free), Some(size @ 1..)) = (row.free_bytes(), size) else {
        return NONE.to_owned();
    };
    let empty = (free.min(size) as f64 / size as f64 * BAR_CELLS as f64).round() as usize;
    let bar = "■".repeat(BAR_CELLS as usize - empty) + &"·".repeat(empty);
    format!("{bar} {:>5}", format::bytes(free))
}

fn backup_text(row: &MachineRow) -> String {
    match row.backup_s() {
        Some(age_s) => format!("{} ago", format::duration(age_s)),
        None if row.free_bytes().is_some() => "never".to_owned(),
        None => NONE.to_owned(),
    }
}
