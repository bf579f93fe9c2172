//! `GET /metrics`: the web bridge's counters and the stats of all nodes, in the format of Prometheus.

use std::collections::HashSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicI64, AtomicU64, Ordering::Relaxed};

use axum::body::Body;
use axum::extract::State;
use axum::http::{HeaderMap, Response, StatusCode, header};
use axum::response::IntoResponse;
use chat_gateway::switchboard::LinkState;
use chat_protocol::bridge::entrances::EntranceKind;
use prometheus_client::encoding::text::encode;
use prometheus_client::metrics::counter::Counter;
use prometheus_client::metrics::family::Family;
use prometheus_client::metrics::gauge::Gauge;
use prometheus_client::registry::Registry;

use super::app::App;
use super::{files, node_metrics};

/// The content type for readers that ask for OpenMetrics, as Prometheus does.
const OPEN_METRICS: &str = "application/openmetrics-text; version=1.0.0; charset=utf-8";

/// The content type for all others. `promtool check metrics` reads only this older format.
const PROMETHEUS_TEXT: &str = "text/plain; version=0.0.4; charset=utf-8";

/// Counts the connections, polls and responses of the web bridge's HTTP server.
#[derive(Debug, Default)]
pub struct HttpCounters {
    websockets: AtomicI64,
    connections: AtomicI64,
    polls: AtomicU64,
    /// Responses by the first digit of their status.
    responses: [AtomicU64; 6],
}

/// Counts one WebSocket or connection as open until this value is dropped.
pub struct OpenCount<'a>(&'a AtomicI64);

impl HttpCounters {
    pub fn websocket(&self) -> OpenCount<'_> {
        OpenCount::new(&self.websockets)
    }

    pub fn connection(&self) -> OpenCount<'_> {
        OpenCount::new(&self.connections)
    }

    pub fn count_poll(&self) {
        self.polls.fetch_add(1, Relaxed);
    }

    pub fn count_response(&self, status: StatusCode) {
        let class = usize::from(status.as_u16() / 100).min(5);
        self.responses[class].fetch_add(1, Relaxed);
    }
}

impl<'a> OpenCount<'a> {
    fn new(count: &'a AtomicI64) -> OpenCount<'a> {
        count.fetch_add(1, Relaxed);
        OpenCount(count)
    }
}

impl Drop for OpenCount<'_> {
    fn drop(&mut self) {
        self.0.fetch_sub(1, Relaxed);
    }
}

/// Handles `GET /metrics` of the web bridge.
pub async fn metrics(State(app): State<Arc<App>>, headers: HeaderMap) -> Response<Body> {
    let mut all = registry(&app);
    // Without a link to a node, the response has only the web bridge's own metrics, and `chat_web_link_up` is 0.
    if let Some(stats) = app.gateway.switchboard.cluster_stats().await {
        node_metrics::register(&mut all, &stats);
        files::metrics::register(&mut all, &app).await;
    }
    alarms(&mut all, &app);
    encode_response(&all, &headers)
}

/// Handles `GET /metrics` on the port that `chat-node --metrics` opens.
pub async fn cluster_metrics(State(app): State<Arc<App>>, headers: HeaderMap) -> Response<Body> {
    let Some(stats) = app.gateway.switchboard.cluster_stats().await else {
        return StatusCode::SERVICE_UNAVAILABLE.into_response();
    };
    let mut all = Registry::default();
    node_metrics::register(&mut all, &stats);
    files::metrics::register(&mut all, &app).await;
    alarms(&mut all, &app);
    encode_response(&all, &headers)
}

fn alarms(all: &mut Registry, app: &App) {
    let family = Family::<[(&str, String); 2], Gauge>::default();
    for alarm in app.cluster.alarms().unwrap_or_default() {
        let labels = [
            ("kind", alarm.kind.name()),
            ("level", alarm.level.name().to_owned()),
        ];
        family.get_or_create(&labels).set(alarm.count.into());
    }
    all.register("chat_alarms", "Alarms of the whole chat", family);
}

fn encode_response(all: &Registry, headers: &HeaderMap) -> Response<Body> {
    let mut text = String::new();
    if encode(&mut text, all).is_err() {
        return StatusCode::INTERNAL_SERVER_ERROR.into_response();
    }
    let text = node_metrics::declare_summaries(text);
    let accepted = headers.get_all(header::ACCEPT);
    let mut accepted = accepted.iter().filter_map(|value| value.to_str().ok());
    let (format, text) = if accepted.any(|value| value.contains("openmetrics")) {
        (OPEN_METRICS, text)
    } else {
        (PROMETHEUS_TEXT, to_prometheus_text(text))
    };
    let headers = [(header::CONTENT_TYPE, format), (header::VARY, "Accept")];
    (headers, text).into_response()
}

/// Converts OpenMetrics to the older format. The samples are the same, but a counter's description has their `_total`.
fn to_prometheus_text(text: String) -> String {
    let counter = |line| str::strip_prefix(line, "# TYPE ")?.strip_suffix(" counter");
    let counters: HashSet<&str> = text.lines().filter_map(counter).collect();
    let convert = |line: &str| match line.splitn(4, ' ').collect::<Vec<_>>()[..] {
        ["#", kind, name, rest] if counters.contains(name) => {
            format!("# {kind} {name}_total {rest}\n")
        }
        _ => format!("{line}\n"),
    };
    text.lines().map(convert).collect()
}

fn registry(app: &App) -> Registry {
    let mut all = Registry::default();
    let own = all.sub_registry_with_prefix("chat_web");
    gauges(own, app);
    counters(own, app);
    families(own, app);
    all
}

fn gauges(all: &mut Registry, app: &App) {
    let core = app.gateway.switchboard.lock();
    let sessions = count(core.session_count());
    let rooms = count(core.room_count());
    drop(core);
    let linked = matches!(*app.gateway.switchboard.link.borrow(), LinkState::Up { .. });
    if let Some(tls) = &app.tls {
        let expires: Gauge = Gauge::default();
        expires.set(tls.expires());
        all.register(
            "certificate_expiry_timestamp_seconds",
            "Expiry of the certificate for browsers, since the epoch",
            expires,
        );
        let renews: Gauge = Gauge::default();
        renews.set(i64::from(
            tls.as_ordered().is_some_and(|own| !own.is_failing()),
        ));
        all.register(
            "certificate_renews",
            "1 if the bridge renews its certificate by itself, and the last order has not failed",
            renews,
        );
    }
    let ports = app.gateway.ports.figures();
    let sessions_of = |kinds: &[EntranceKind]| {
        let ports = ports.iter().filter(|port| kinds.contains(&port.kind));
        count(ports.map(|port| port.sessions).sum())
    };
    let ssh = sessions_of(&[EntranceKind::Ssh]);
    let irc = sessions_of(&[EntranceKind::Irc, EntranceKind::IrcTls]);
    let websockets = app.counts.websockets.load(Relaxed);
    let connections = app.counts.connections.load(Relaxed);
    for (name, help, value) in [
        ("sessions", "Sessions of browsers and scripts", sessions),
        ("ssh_sessions", "Sessions over SSH", ssh),
        ("irc_sessions", "Sessions of IRC clients", irc),
        ("websockets", "WebSockets that are open", websockets),
        (
            "poll_sessions",
            "Sessions that are polled",
            count(app.polls.len()),
        ),
        ("connections", "HTTP connections that are open", connections),
        (
            "rooms",
            "Rooms with a session of this bridge in them",
            rooms,
        ),
        (
            "link_up",
            "Whether there is a connection to a node",
            i64::from(linked),
        ),
    ] {
        let gauge: Gauge = Gauge::default();
        gauge.set(value);
        all.register(name, help, gauge);
    }
}

fn counters(all: &mut Registry, app: &App) {
    let counts = app.gateway.switchboard.lock().counts;
    let polls = app.counts.polls.load(Relaxed);
    for (name, help, value) in [
        ("requests", "Frames from browsers", counts.requests),
        ("frames", "Frames for browsers", counts.frames),
        (
            "room_lines",
            "Lines of rooms received from the node",
            counts.room_lines,
        ),
        (
            "left_out",
            "Events left out for slow browsers, and told by gap",
            counts.dropped_events,
        ),
        (
            "moves",
            "Times the sessions were opened on a node",
            counts.node_changes,
        ),
        ("polls", "Requests for /poll", polls),
    ] {
        let counter: Counter = Counter::default();
        counter.inc_by(value);
        all.register(name, help, counter);
    }
}

fn families(all: &mut Registry, app: &App) {
    let answers = Family::<[(&str, String); 1], Counter>::default();
    for (class, answered) in app.counts.responses.iter().enumerate().skip(1) {
        let label = [("status", format!("{class}xx"))];
        answers.get_or_create(&label).inc_by(answered.load(Relaxed));
    }
    all.register(
        "answers",
        "HTTP answers by the class of their status",
        answers,
    );
    let rtt = Family::<[(&str, String); 1], Gauge<f64, AtomicU64>>::default();
    let up = Family::<[(&str, String); 1], Gauge>::default();
    for node in app.health.nodes() {
        let label = [("address", node.node.address)];
        up.get_or_create(&label).set(i64::from(node.node.up));
        if let Some(us) = node.node.rtt_us {
            rtt.get_or_create(&label).set(us as f64 / 1e6);
        }
    }
    all.register("node_up", "Whether a node answers", up);
    all.register("node_rtt_seconds", "Round trip to a node that answers", rtt);
}

fn count(n: usize) -> i64 {
    i64::try_from(n).unwrap_or(i64::MAX)
}
