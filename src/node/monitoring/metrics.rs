//! The node's counters, for `/metrics` (as Prometheus text) and for the answers to `stats`
//! requests.
//!
//! Each node has its own registry of counters, because several nodes may run in one process.

use std::cell::Cell;
use std::sync::Mutex;
use std::sync::atomic::AtomicU64;
use std::time::{Duration, Instant};

use chat_common::lock::lock;
use chat_protocol::stats::Quantiles;
use prometheus_client::encoding::text::encode;
use prometheus_client::metrics::counter::Counter;
use prometheus_client::metrics::gauge::Gauge;
use prometheus_client::registry::Registry;

use super::busy_rooms::BusyRooms;
use super::linked_bridges::LinkedBridges;
use crate::support::latencies;

/// With this many connections or more, the node measures the latency of only some writes. Measuring every reader of a
/// large room would cost 2 % of the processor time.
const MANY_CONNECTIONS: i64 = 100;

/// With [`MANY_CONNECTIONS`], one of this many writes is measured.
const WRITES_PER_MEASUREMENT: u32 = 16;

thread_local! {
    /// Counts this thread's calls of [`Metrics::is_write_measured`] while the node has many connections.
    static WRITES: Cell<u32> = const { Cell::new(0) };
}

pub struct Metrics {
    registry: Registry,
    pub connections: Gauge,
    pub sessions: Gauge,
    /// Messages that this node has stored, including those of other nodes.
    pub messages: Counter,
    /// Events that this node has stored, including those of other nodes.
    pub events: Counter,
    /// Frames sent to sessions: a message to 50 sessions counts as 50.
    pub deliveries: Counter,
    /// Messages that arrived out of order, after a newer message of the same room.
    pub late: Counter,
    /// Events of other nodes that this node missed when they happened, and fetched later.
    pub merged: Counter,
    /// Requests answered by an `error` frame.
    pub refusals: Counter,
    /// Requests refused by a rate limit, and connections refused because their IP address already has too many
    /// connections.
    pub throttled: Counter,
    /// Requests and writes that failed because of a bug or the disk.
    pub faults: Counter,
    /// Subscriptions (each one is a connection that reads one room) that have fallen behind, and
    /// now read the missed events from the log.
    pub slow_readers: Gauge,
    /// Number of times that a slow reader fell behind a room's ring buffer, and had to read the missed events from the
    /// log.
    pub replays: Counter,
    /// Number of times that a client had missed too many events, and got a `gap` frame instead of
    /// them.
    pub gaps: Counter,
    pub peer_port: PeerPortRefusals,
    /// The latency from an event's arrival in the store until its frame is written to a client.
    pub delivery: DeliveryLatencies,
    pub busy_rooms: BusyRooms,
    /// The number of open rooms when they were last counted.
    pub(crate) open_rooms: Gauge,
    pub bridges: LinkedBridges,
    rates: Mutex<Rates>,
}

/// Counts what the peer port, which serves other nodes, has rejected. Clones share the counters.
#[derive(Clone, Debug, Default)]
pub struct PeerPortRefusals {
    /// Connections from programs that do not know the cluster's secret, and frames that could not be read.
    pub links: Counter,
}

/// Adds one to a gauge for as long as this value exists.
pub struct GaugeGuard(Gauge);

impl Metrics {
    pub fn new(node: &str) -> Metrics {
        let labels = [("node".into(), node.to_owned().into())];
        let mut all = Registry::default();
        let registry = all.sub_registry_with_prefix("chat_node");
        let registry = registry.sub_registry_with_labels(labels.into_iter());
        let counter = |registry: &mut Registry, name: &str, help: &str| {
            let counter: Counter<u64, AtomicU64> = Counter::default();
            registry.register(name, help, counter.clone());
            counter
        };
        let gauge = |registry: &mut Registry, name: &str, help: &str| {
            let gauge = Gauge::default();
            registry.register(name, help, gauge.clone());
            gauge
        };
        Metrics {
            connections: gauge(registry, "connections", "Connections open"),
            sessions: gauge(registry, "sessions", "Sessions open"),
            messages: counter(registry, "messages", "Messages committed"),
            events: counter(registry, "events", "Events committed"),
            deliveries: counter(registry, "deliveries", "Lines handed to sessions"),
            late: counter(
                registry,
                "late_messages",
                "Messages that came after newer ones",
            ),
            merged: counter(registry, "merged_events", "Events missed and fetched"),
            refusals: counter(registry, "refusals", "Requests answered by an error"),
            throttled: counter(
                registry,
                "throttled",
                "Requests and connections rejected by a rate limit",
            ),
            faults: counter(registry, "faults", "Requests that failed here"),
            slow_readers: gauge(
                registry,
                "slow_readers",
                "Subscriptions reading from the database",
            ),
            replays: counter(
                registry,
                "replays",
                "Slow readers that had to catch up from the database",
            ),
            gaps: counter(registry, "gaps", "Readers notified of a gap"),
            peer_port: PeerPortRefusals {
                links: counter(
                    registry,
                    "peer_links_refused",
                    "Peer connections and frames rejected",
                ),
            },
            delivery: DeliveryLatencies::default(),
            busy_rooms: BusyRooms::default(),
            open_rooms: Gauge::default(),
            bridges: LinkedBridges::default(),
            rates: Mutex::default(),
            registry: all,
        }
    }

    /// Counts a connection until the returned value is dropped.
    pub fn connected(&self) -> GaugeGuard {
        GaugeGuard::new(&self.connections)
    }

    /// Counts a write to a client's socket, and returns whether to record its latency in [`Metrics::delivery`].
    pub(crate) fn is_write_measured(&self) -> bool {
        if self.connections.get() < MANY_CONNECTIONS {
            return true;
        }
        let earlier = WRITES.replace(WRITES.get().wrapping_add(1));
        earlier.is_multiple_of(WRITES_PER_MEASUREMENT)
    }

    /// Counts a session until the returned value is dropped.
    pub fn joined(&self) -> GaugeGuard {
        GaugeGuard::new(&self.sessions)
    }

    /// Counts a slow reader, which has missed events of a room and reads them from the log, until the returned value is
    /// dropped.
    pub fn reads_from_log(&self) -> GaugeGuard {
        GaugeGuard::new(&self.slow_readers)
    }

    /// Returns all counters as Prometheus text.
    pub fn render(&self) -> String {
        let mut text = String::new();
        match encode(&mut text, &self.registry) {
            Ok(()) => text,
            Err(error) => format!("# {error}\n"),
        }
    }

    /// Returns the messages stored per second and the frames sent to clients per second, as of the last
    /// [`Metrics::tick`].
    pub fn rates(&self) -> (f64, f64) {
        let rates = lock(&self.rates);
        (rates.messages_per_s, rates.deliveries_per_s)
    }

    /// Updates the rates that [`Metrics::rates`] returns. Call this about once a second.
    pub fn tick(&self, now: Instant) {
        let messages = self.messages.get();
        let deliveries = self.deliveries.get();
        let mut rates = lock(&self.rates);
        if let Some(at) = rates.ticked_at {
            let seconds = (now - at).as_secs_f64().max(0.001);
            rates.messages_per_s = (messages - rates.messages) as f64 / seconds;
            rates.deliveries_per_s = (deliveries - rates.deliveries) as f64 / seconds;
        }
        rates.ticked_at = Some(now);
        rates.messages = messages;
        rates.deliveries = deliveries;
        drop(rates);
        self.busy_rooms.tick(now);
    }
}

impl GaugeGuard {
    fn new(gauge: &Gauge) -> GaugeGuard {
        gauge.inc();
        GaugeGuard(gauge.clone())
    }
}

impl Drop for GaugeGuard {
    fn drop(&mut self) {
        self.0.dec();
    }
}

#[derive(Debug, Default)]
struct Rates {
    ticked_at: Option<Instant>,
    messages: u64,
    deliveries: u64,
    messages_per_s: f64,
    deliveries_per_s: f64,
}

/// How long frames take to reach clients.
#[derive(Debug, Default)]
pub struct DeliveryLatencies(Mutex<latencies::Latencies>);

impl DeliveryLatencies {
    /// Skips the sample if another thread holds the lock, because the statistics do not need all samples.
    pub fn record(&self, latency: Duration) {
        if let Ok(mut latencies) = self.0.try_lock() {
            latencies.record(latency);
        }
    }

    pub fn quantiles(&self) -> Quantiles {
        lock(&self.0).quantiles()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_write_is_measured_with_few_connections_and_every_sixteenth_with_many() {
        let metrics = Metrics::new("n1");
        let measured = || (0..64).filter(|_| metrics.is_write_measured()).count();
        metrics.connections.set(MANY_CONNECTIONS - 1);
        assert_eq!(measured(), 64);
        metrics.connections.set(MANY_CONNECTIONS);
        assert_eq!(measured(), 4);
    }

    #[test]
    fn counters_are_rendered_with_the_nodes_name() {
        let metrics = Metrics::new("n1");
        metrics.messages.inc();
        let held = metrics.connected();
        let text = metrics.render();
        assert!(
            text.contains("chat_node_messages_total{node=\"n1\"} 1"),
            "{text}"
        );
        assert!(
            text.contains("chat_node_connections{node=\"n1\"} 1"),
            "{text}"
        );
        drop(held);
        assert_eq!(metrics.connections.get(), 0);
    }

    #[test]
    fn rates_are_the_means_since_the_last_tick() {
        let metrics = Metrics::new("n1");
        let start = Instant::now();
        metrics.tick(start);
        metrics.messages.inc_by(10);
        metrics.deliveries.inc_by(500);
        metrics.tick(start + Duration::from_secs(2));
        assert_eq!(metrics.rates(), (5.0, 250.0));
    }
}
