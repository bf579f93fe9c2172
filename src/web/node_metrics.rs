//! Converts the stats of the nodes to Prometheus metrics: base units, with the node's name as a label.
//!
//! Room names are left out, because a reader of `/metrics` may not be a member of those rooms.

use std::sync::atomic::AtomicU64;

use chat_protocol::stats::{NodeFigures, PeerFigures, Quantiles, Stats};
use chat_protocol::text::clean;
use prometheus_client::metrics::counter::Counter;
use prometheus_client::metrics::family::Family;
use prometheus_client::metrics::gauge::Gauge;
use prometheus_client::registry::{Registry, Unit};

type IntGauge = Gauge<i64>;
type FloatGauge = Gauge<f64, AtomicU64>;
type FloatCounter = Counter<f64, AtomicU64>;

/// The labels of a metric, one or two, each with its name and value.
type OneLabel = [(&'static str, String); 1];
type TwoLabels = [(&'static str, String); 2];

/// A metric of a node: its name, its help text and the function that reads it.
type NodeMetric<T> = (&'static str, &'static str, fn(&NodeFigures) -> T);

const GAUGES: &[NodeMetric<u64>] = &[
    ("uptime_seconds", "Since the start", |f| f.uptime_s),
    ("sessions", "Sessions open", |f| f.sessions.into()),
    ("connections", "Connections open", |f| f.connections.into()),
    ("rooms", "Rooms known", |f| f.rooms.into()),
    ("store_queue", "Requests waiting for the store", |f| {
        f.store_queue.into()
    }),
    (
        "slow_readers",
        "Memberships reading from the database",
        |f| f.slow_readers.into(),
    ),
    ("memory_bytes", "Resident memory of the process", |f| {
        f.memory_bytes
    }),
    ("store_bytes", "Log and write-ahead log on disk", |f| {
        f.store_bytes
    }),
    ("log_events", "Events in the database", |f| f.events),
    ("alarms", "Things that a person should look at", |f| {
        f.alarms.len() as u64
    }),
];

const COUNTERS: &[NodeMetric<u64>] = &[
    ("messages", "Messages committed", |f| f.messages),
    ("deliveries", "Lines handed to sessions", |f| f.deliveries),
    (
        "late_messages",
        "Messages that came after newer ones",
        |f| f.late,
    ),
    (
        "merged_events",
        "Events of other nodes missed and fetched",
        |f| f.merged,
    ),
    ("refusals", "Requests answered by an error", |f| f.refused),
    (
        "throttled",
        "Requests and connections rejected by a rate limit",
        |f| f.throttled,
    ),
    ("faults", "Requests that failed here", |f| f.faults),
    (
        "replays",
        "Slow readers that had to catch up from the database",
        |f| f.replays,
    ),
    ("gaps", "Readers notified of a gap", |f| f.gaps),
    ("commits_failed", "Transactions that failed", |f| {
        f.commits_failed
    }),
    (
        "peer_links_refused",
        "Peer connections and frames rejected",
        |f| f.links_refused,
    ),
    ("peer_datagrams_refused", "Peer datagrams rejected", |f| {
        f.datagrams_refused
    }),
];

const RATES: &[NodeMetric<f64>] = &[
    ("messages_per_second", "Messages in the last second", |f| {
        f.messages_per_s
    }),
    (
        "deliveries_per_second",
        "Deliveries in the last second",
        |f| f.deliveries_per_s,
    ),
];

const LATENCIES: &[NodeMetric<Quantiles>] = &[
    (
        "commit_latency",
        "From coming in to being committed, of the last minute",
        |f| f.commit_us,
    ),
    (
        "delivery_latency",
        "From coming in to being written to sockets, of the last minute",
        |f| f.delivery_us,
    ),
];

/// A metric of a link between two nodes.
type PeerMetric = (&'static str, &'static str, fn(&PeerFigures) -> f64);

const PEER_METRICS: &[PeerMetric] = &[
    ("peer_up", "Whether there is a connection", |p| {
        f64::from(u8::from(p.up))
    }),
    (
        "peer_heard",
        "The same as peer_up, kept for older dashboards",
        |p| f64::from(u8::from(p.heard)),
    ),
    ("peer_rtt_seconds", "Round trip", |p| seconds(p.rtt_us)),
    (
        "peer_lag_events",
        "Events the other has not said to hold",
        |p| p.lag_events as f64,
    ),
    (
        "peer_clock_offset_seconds",
        "The other's wall clock less this one's",
        |p| p.clock_offset_us as f64 / 1e6,
    ),
    (
        "peer_queued_frames",
        "Frames waiting to be written to it",
        |p| f64::from(p.queued),
    ),
];

/// Adds the metrics of all nodes to `all`.
pub fn register(all: &mut Registry, stats: &Stats) {
    let all = all.sub_registry_with_prefix("chat_node");
    let up = Family::<OneLabel, IntGauge>::default();
    // Two nodes should never have the same name. If they do, the one that is up should win, so the nodes that are up
    // are written last.
    let (is_up, is_down): (Vec<_>, Vec<_>) = stats.nodes.iter().partition(|node| node.up);
    for node in is_down.into_iter().chain(is_up) {
        let value = i64::from(node.up);
        up.get_or_create(&node_label(&node.name)).set(value);
    }
    all.register(
        "up",
        "Whether the node is connected to the node that reports",
        up,
    );
    let info = Family::<TwoLabels, IntGauge>::default();
    for node in &stats.figures {
        let labels = [
            ("node", clean_name(&node.node)),
            ("server", clean_name(&node.server)),
        ];
        info.get_or_create(&labels).set(1);
    }
    all.register("build", "The node's program and version", info);
    register_numbers(all, &stats.figures);
    register_latencies(all, &stats.figures);
    register_certificates(all, &stats.figures);
    register_peers(all, &stats.figures);
}

fn register_numbers(all: &mut Registry, nodes: &[NodeFigures]) {
    for (named, help, of) in GAUGES {
        let family = Family::<OneLabel, IntGauge>::default();
        for node in nodes {
            let value = i64::try_from(of(node)).unwrap_or(i64::MAX);
            family.get_or_create(&node_label(&node.node)).set(value);
        }
        all.register(*named, *help, family);
    }
    for (named, help, of) in COUNTERS {
        let family = Family::<OneLabel, Counter>::default();
        for node in nodes {
            family
                .get_or_create(&node_label(&node.node))
                .inc_by(of(node));
        }
        all.register(*named, *help, family);
    }
    for (named, help, of) in RATES {
        let family = Family::<OneLabel, FloatGauge>::default();
        for node in nodes {
            family.get_or_create(&node_label(&node.node)).set(of(node));
        }
        all.register(*named, *help, family);
    }
    let cpu = Family::<OneLabel, FloatCounter>::default();
    for node in nodes {
        cpu.get_or_create(&node_label(&node.node))
            .inc_by(node.cpu_ms as f64 / 1e3);
    }
    all.register("cpu_seconds", "Processor time of the process", cpu);
}

fn register_latencies(all: &mut Registry, nodes: &[NodeFigures]) {
    for (named, help, of) in LATENCIES {
        let family = Family::<TwoLabels, FloatGauge>::default();
        for node in nodes {
            let both = of(node);
            for (quantile, us) in [("0.5", both.p50), ("0.99", both.p99)] {
                let labels = [
                    ("node", clean_name(&node.node)),
                    ("quantile", quantile.to_owned()),
                ];
                family.get_or_create(&labels).set(seconds(us));
            }
        }
        all.register_with_unit(*named, *help, Unit::Seconds, family);
    }
}

/// Gives the latencies the type that goes with their label `quantile`. The library can write them only as gauges.
pub(super) fn declare_summaries(text: String) -> String {
    LATENCIES.iter().fold(text, |text, (named, ..)| {
        let declaration = |kind| format!("# TYPE chat_node_{named}_seconds {kind}\n");
        text.replacen(&declaration("gauge"), &declaration("summary"), 1)
    })
}

fn register_certificates(all: &mut Registry, nodes: &[NodeFigures]) {
    let family = Family::<TwoLabels, IntGauge>::default();
    for node in nodes {
        for bridge in &node.bridges {
            let Some(expires) = bridge.certificate_expires else {
                continue;
            };
            let labels = [
                ("node", clean_name(&node.node)),
                ("bridge", clean_name(&bridge.name)),
            ];
            family.get_or_create(&labels).set(expires.0 / 1_000_000);
        }
    }
    all.register(
        "bridge_certificate_expiry_timestamp_seconds",
        "Expiry of a connected bridge's certificate, since the epoch",
        family,
    );
}

fn register_peers(all: &mut Registry, nodes: &[NodeFigures]) {
    for (named, help, of) in PEER_METRICS {
        let family = Family::<TwoLabels, FloatGauge>::default();
        for node in nodes {
            // While the link to a peer is down, its last measurements are outdated, so they are left out.
            for peer in node
                .peers
                .iter()
                .filter(|peer| peer.up || is_always_known(named))
            {
                let labels = [
                    ("node", clean_name(&node.node)),
                    ("peer", clean_name(&peer.name)),
                ];
                family.get_or_create(&labels).set(of(peer));
            }
        }
        all.register(*named, *help, family);
    }
}

fn is_always_known(figure: &str) -> bool {
    matches!(figure, "peer_up" | "peer_heard" | "peer_queued_frames")
}

pub(super) fn node_label(node: &str) -> OneLabel {
    [("node", clean_name(node))]
}

/// Sanitizes a name for use as a label, because a name that comes from a node could contain line breaks.
fn clean_name(text: &str) -> String {
    clean(text, false)
}

fn seconds(us: u64) -> f64 {
    us as f64 / 1e6
}
