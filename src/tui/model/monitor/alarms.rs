//! Problems that need attention: alarms that nodes report, and alarms that the client derives from the nodes'
//! statistics.

use super::cluster::{Cluster, MonitoredNode, NodeState};
use super::events::is_missing_link_alarm;
use super::format;

/// Maximum number of alarms that are shown.
const ALARMS_MAX: usize = 100;

/// Maximum number of characters of an alarm that are shown.
const ALARM_CHARS_MAX: usize = 500;

/// If a node needs more than this many microseconds to store a message (99th percentile), a warning says that its disk
/// may be slow.
pub const COMMIT_P99_WARNING_US: u64 = 100_000;

/// If a node needs more than this many microseconds to pass a message on to its clients (99th percentile), a warning
/// appears. Users notice longer delays.
pub const DELIVERY_P99_WARNING_US: u64 = 250_000;

/// A warning appears if a peer lags behind a node by more than this many replicated events.
pub const LAG_WARNING: u64 = 1_000;

/// A warning appears if more than this number of requests wait for the thread that writes to a node's disk.
pub const STORE_QUEUE_WARNING: u32 = 1_000;

/// If a node uses more than this percentage of a processor core, a warning appears.
pub const CPU_WARNING: f64 = 90.0;

/// A node should have links to all other nodes within this many seconds after its start. Before that, a missing link
/// causes no alarm.
const LINKED_WITHIN_S: u64 = 10;

/// A warning appears if the https certificate of a web bridge expires within this many seconds: two weeks.
pub const CERTIFICATE_WARNING_S: i64 = 14 * 86_400;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Level {
    /// Something does not work.
    Error,
    /// Something works, but may soon fail.
    Warning,
}

impl Level {
    pub fn label(self) -> &'static str {
        match self {
            Level::Error => "ALARM",
            Level::Warning => "WARNING",
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Alarm {
    pub level: Level,
    pub node: String,
    /// The alarm's text.
    pub words: String,
}

/// Returns all current alarms, the worst first.
pub fn alarms(cluster: &Cluster) -> Vec<Alarm> {
    let mut all: Vec<Alarm> = Vec::new();
    all.extend(cluster.outage_at.map(|_| Alarm {
        level: Level::Error,
        node: cluster.asked.clone(),
        words: "does not answer, and no other node can be reached from here".to_owned(),
    }));
    for node in cluster.nodes.values() {
        let mut add = |level, words: String| {
            let node = node.name.clone();
            all.push(Alarm { level, node, words });
        };
        match node.state {
            NodeState::Down => {
                let now = cluster.known_at().unwrap_or(node.since);
                let down_s = now.0.saturating_sub(node.since.0) / 1_000_000;
                let down_s = u64::try_from(down_s).unwrap_or(0);
                add(
                    Level::Error,
                    format!("down for {}", format::duration(down_s)),
                );
            }
            NodeState::Silent => {
                add(
                    Level::Warning,
                    "gives no figures within a second".to_owned(),
                );
            }
            NodeState::Up => {
                reported_alarms(cluster, node, &mut add);
                exceeded_limits(node, &mut add);
                missing_links(cluster, node, &mut add);
                expiring_certificates(cluster, node, &mut add);
            }
        }
    }
    all.sort_by_key(|alarm| alarm.level);
    all.truncate(ALARMS_MAX);
    all
}

/// Adds the alarms that the node reports. Leaves out missing links to nodes that are down, because each of those nodes
/// already has its own alarm.
fn reported_alarms(cluster: &Cluster, node: &MonitoredNode, add: &mut impl FnMut(Level, String)) {
    let Some(figures) = &node.figures else { return };
    for alarm in figures.alarms.iter().take(ALARMS_MAX) {
        if cluster
            .nodes_down()
            .any(|down| is_missing_link_alarm(alarm, &down.name))
        {
            continue;
        }
        add(Level::Error, alarm.chars().take(ALARM_CHARS_MAX).collect());
    }
}

/// Adds an alarm for each other node to which `node` has never had a link. `node` cannot report this itself, because it
/// has never heard of the other node.
fn missing_links(cluster: &Cluster, node: &MonitoredNode, add: &mut impl FnMut(Level, String)) {
    let settled = |node: &&MonitoredNode| {
        let figures = node.figures.as_ref();
        figures.is_some_and(|figures| figures.uptime_s >= LINKED_WITHIN_S)
    };
    let Some(figures) = node.figures.as_ref().filter(|_| settled(&node)) else {
        return;
    };
    let is_known = |name: &str| name == node.name || figures.peers.iter().any(|p| p.name == name);
    for other in cluster.nodes_up().filter(settled) {
        if !is_known(&other.name) {
            let words = format!(
                "there was never a link to {} ({})",
                other.name, other.address
            );
            add(Level::Error, words);
        }
    }
}

/// Adds an alarm for each connected web bridge whose https certificate has expired or expires soon.
fn expiring_certificates(
    cluster: &Cluster,
    node: &MonitoredNode,
    add: &mut impl FnMut(Level, String),
) {
    let bridges = node.figures.iter().flat_map(|figures| &figures.bridges);
    for bridge in bridges.take(ALARMS_MAX) {
        let (Some(now), Some(expires)) = (cluster.at, bridge.certificate_expires) else {
            continue;
        };
        let left_s = expires.0.saturating_sub(now.0) / 1_000_000;
        let lasting = format::duration(left_s.unsigned_abs());
        let certificate = format!(
            "the https certificate of the bridge {} at {}",
            bridge.name, bridge.address
        );
        if left_s <= 0 {
            let words = format!("{certificate} expired {lasting} ago: browsers refuse the page");
            add(Level::Error, words);
        } else if left_s < CERTIFICATE_WARNING_S {
            add(
                Level::Warning,
                format!("{certificate} expires in {lasting}"),
            );
        }
    }
}

/// Adds a warning for each statistic that exceeds its limit.
fn exceeded_limits(node: &MonitoredNode, add: &mut impl FnMut(Level, String)) {
    let Some(figures) = &node.figures else { return };
    let mut warn = |words: String| add(Level::Warning, words);
    if figures.commit_us.p99 > COMMIT_P99_WARNING_US {
        let p99 = format::micros(figures.commit_us.p99);
        warn(format!("commits take {p99} at p99: is the disk slow?"));
    }
    if figures.delivery_us.p99 > DELIVERY_P99_WARNING_US {
        let p99 = format::micros(figures.delivery_us.p99);
        warn(format!("deliveries take {p99} at p99"));
    }
    if figures.store_queue > STORE_QUEUE_WARNING {
        warn(format!(
            "{} requests wait for the store",
            figures.store_queue
        ));
    }
    for peer in figures.peers.iter().filter(|peer| peer.up) {
        if peer.lag_events > LAG_WARNING {
            let lag = format::count(peer.lag_events);
            warn(format!("{} is {lag} events behind", peer.name));
        }
    }
    if let Some(percent) = node.cpu_percent().filter(|percent| *percent > CPU_WARNING) {
        warn(format!(
            "its process uses {} of a core",
            format::percent(percent)
        ));
    }
    for (of, what) in [
        (
            node.increase_last_minute(|s| s.throttled),
            "requests over the limit were refused",
        ),
        (
            node.increase_last_minute(|s| s.faults),
            "requests failed because of an internal error",
        ),
    ] {
        if of > 0 {
            warn(format!("{} {what} in the last minute", format::count(of)));
        }
    }
}
