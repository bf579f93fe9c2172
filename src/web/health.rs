//! `GET /health`: the state of each node, and the kinds of the alarms. `GET /ready`: whether this bridge can get a
//! message stored. The web bridge probes each node every second on a separate connection, on which the linked node also
//! lists the others.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use axum::body::Body;
use axum::extract::{RawQuery, State};
use axum::http::{Response, StatusCode};
use chat_common::dial;
use chat_common::lock::lock;
use chat_common::ticks;
use chat_gateway::nodes::Probed;
use chat_gateway::switchboard::LinkState;
use chat_protocol::ServerFrame;
use chat_protocol::health::{AlarmCount, AlarmLevel, Fitness};
use chat_protocol::stats::{NodeInfo, Stats};
use chat_protocol::version::{Version, check_server};
use futures_util::future::join_all;
use serde::Serialize;
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::TcpStream;
use tokio::time::{Instant, sleep, timeout};

use super::app::App;
use super::http_error::json_response;
use super::trusted_proxies::Caller;

/// How often each node is probed.
const PROBE_EVERY: Duration = Duration::from_secs(1);

/// After a change of the link, the other nodes' probes get this long to tell their names. Otherwise a node that is configured
/// by its host name would be listed by its IP address too.
const SETTLE_DELAY: Duration = Duration::from_millis(100);

/// How long a node may take to respond.
const PROBE_TIMEOUT: Duration = Duration::from_secs(1);

/// How long probes use the same connection. Probes do not sign in (with `user_join`), and a node closes a connection
/// after 30 s if nobody has signed in on it.
const CONNECTION_AGE_MAX: Duration = Duration::from_secs(20);

/// Maximum number of bytes of a node's response to a probe.
const ANSWER_BYTES_MAX: u64 = 256 * 1024;

/// The known state of the nodes. Configured nodes are in it from the start. A discovered node is added only after its
/// first response to a probe, because some discovered addresses may be unreachable from the web bridge.
#[derive(Debug)]
pub struct Health(Mutex<Vec<NodeHealth>>);

/// The last known state of a node.
#[derive(Clone, Debug, Serialize)]
pub struct NodeHealth {
    #[serde(flatten)]
    pub node: NodeInfo,
    /// False while the node cannot write to its disk. `None` if the node has not said whether it can.
    #[serde(skip_serializing_if = "Option::is_none")]
    stores: Option<bool>,
    /// True while the node lets nobody in. Its fitness is then the same as with a full disk.
    #[serde(skip)]
    is_waiting: bool,
}

impl NodeHealth {
    fn new(address: &str) -> NodeHealth {
        let node = NodeInfo {
            name: String::new(),
            address: address.to_owned(),
            up: false,
            rtt_us: None,
            down_s: None,
        };
        NodeHealth {
            node,
            stores: None,
            is_waiting: false,
        }
    }

    fn is_healthy(&self) -> bool {
        self.node.up && self.stores != Some(false)
    }
}

/// The body of the `/health` response.
#[derive(Serialize)]
struct Report {
    status: &'static str,
    /// The address that `--trusted-proxy` lacks, if this request has come through a proxy.
    #[serde(skip_serializing_if = "Option::is_none")]
    untrusted_proxy: Option<std::net::IpAddr>,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    has_encrypted_network: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    message: Option<&'static str>,
    nodes: Vec<NodeHealth>,
    /// Only kinds and counts, because everybody may ask. Absent if no node tells them.
    #[serde(skip_serializing_if = "Option::is_none")]
    alarms: Option<Vec<AlarmCount>>,
}

/// A reusable connection for probes of one node.
struct Probe {
    stream: BufReader<TcpStream>,
    node: String,
    is_upgraded: bool,
    connected_at: Instant,
    fitness: Fitness,
    is_waiting: bool,
}

impl Health {
    /// Creates the state before the first probe.
    pub fn new(addresses: &[String]) -> Health {
        Health(Mutex::new(
            addresses.iter().map(|a| NodeHealth::new(a)).collect(),
        ))
    }

    /// Returns the last known state of all nodes.
    pub fn nodes(&self) -> Vec<NodeHealth> {
        lock(&self.0).clone()
    }

    /// Returns the names and addresses of the nodes that are up.
    pub fn nodes_up(&self) -> Vec<(String, String)> {
        let seen = self.nodes().into_iter().map(|seen| seen.node);
        let named = seen.filter(|node| node.up);
        named.map(|node| (node.name, node.address)).collect()
    }

    fn of(&self, address: &str) -> Option<NodeHealth> {
        lock(&self.0)
            .iter()
            .find(|seen| seen.node.address == address)
            .cloned()
    }

    fn record(&self, address: &str, answer: Option<&ProbeResult>) {
        let mut all = lock(&self.0);
        let at = match all.iter().position(|seen| seen.node.address == address) {
            Some(at) => at,
            None if answer.is_none() => return,
            None => {
                all.push(NodeHealth::new(address));
                all.len() - 1
            }
        };
        let seen = &mut all[at];
        if let Some(answer) = answer {
            answer.node.clone_into(&mut seen.node.name);
        }
        seen.node.up = answer.is_some();
        let us = |rtt: Duration| u64::try_from(rtt.as_micros()).unwrap_or(u64::MAX);
        seen.node.rtt_us = answer.map(|answer| us(answer.rtt));
        seen.stores = answer.and_then(|answer| answer.stores);
        seen.is_waiting = answer.is_some_and(|answer| answer.is_waiting);
    }

    fn forget_all_but(&self, addresses: &[String]) {
        lock(&self.0).retain(|seen| addresses.contains(&seen.node.address));
    }
}

/// A node's response to a probe.
struct ProbeResult {
    node: String,
    rtt: Duration,
    stores: Option<bool>,
    is_waiting: bool,
    /// It lists the cluster's nodes.
    stats: Option<Box<Stats>>,
}

/// Handles `GET /health`.
pub async fn health(
    State(app): State<Arc<App>>,
    axum::Extension(caller): axum::Extension<Caller>,
) -> Response<Body> {
    let nodes = app.health.nodes();
    let up = nodes.iter().filter(|seen| seen.node.up).count();
    let well = nodes.iter().filter(|seen| seen.is_healthy()).count();
    let refused = *app.gateway.switchboard.link.borrow() == LinkState::Refused;
    let alarms = app.cluster.alarms();
    let has_alarm = alarms
        .iter()
        .flatten()
        .any(|alarm| alarm.level == AlarmLevel::Alarm);
    let (http, status) = match up {
        _ if refused => (StatusCode::SERVICE_UNAVAILABLE, "down"),
        0 => (StatusCode::SERVICE_UNAVAILABLE, "down"),
        _ if has_alarm || well < nodes.len() => (StatusCode::OK, "degraded"),
        _ => (StatusCode::OK, "ok"),
    };
    let message = refused.then_some("the nodes have another secret than this bridge");
    let report = Report {
        untrusted_proxy: app.untrusted_proxy(&caller),
        has_encrypted_network: !app.encrypted_networks.is_empty(),
        status,
        message,
        nodes,
        alarms,
    };
    let body = serde_json::to_string(&report).expect("plain data always becomes JSON");
    json_response(http, body)
}

/// Handles `GET /ready`. A node that is cut off or slow still stores, and may be the best one that is left.
/// With `?for=reading`, it is enough that the bridge's node lets people in: the disks of all nodes fill together.
pub async fn ready(State(app): State<Arc<App>>, RawQuery(query): RawQuery) -> Response<Body> {
    let fitness = app.gateway.switchboard.lock().fitness();
    let is_for_reading =
        query.is_some_and(|query| query.split('&').any(|parameter| parameter == "for=reading"));
    let own_node = match &*app.gateway.switchboard.link.borrow() {
        LinkState::Up { address, .. } => app.health.of(address),
        LinkState::Down | LinkState::Refused => None,
    };
    let is_ready = match own_node {
        Some(seen) if seen.is_waiting => false,
        Some(seen) if seen.node.up && is_for_reading => true,
        _ => fitness.is_ready(),
    };
    let status = if is_ready {
        StatusCode::OK
    } else {
        StatusCode::SERVICE_UNAVAILABLE
    };
    let body = serde_json::json!({ "ready": is_ready, "fitness": fitness });
    json_response(status, body.to_string())
}

/// Probes each node, and starts over whenever the list of nodes changes. With `learns`, the linked node's list of
/// the others is added to it. Never returns.
pub async fn probe_all(app: Arc<App>, learns: bool) {
    let mut discovered = app.gateway.nodes.subscribe_discovered();
    loop {
        let addresses = app.gateway.nodes.all();
        app.health.forget_all_but(&addresses);
        let probes = addresses
            .iter()
            .map(|address| probe_loop(&app, address, learns));
        tokio::select! {
            _ = join_all(probes) => {}
            _ = discovered.changed() => {}
        }
    }
}

async fn probe_loop(app: &App, address: &str, learns: bool) {
    let mut connected = None;
    let mut ticks = ticks::every(PROBE_EVERY);
    let mut link = app.gateway.switchboard.link.subscribe();
    let is_own =
        |link: &LinkState| matches!(link, LinkState::Up { address: own, .. } if own == address);
    // Each new list of nodes restarts the probes, so the first one must not ask for another at once.
    let mut is_first = true;
    loop {
        // A new link's node is asked soon, because it may be lost again.
        tokio::select! {
            biased;
            _ = ticks.tick() => {}
            _ = link.changed(), if learns => sleep(SETTLE_DELAY).await,
        }
        let lists_nodes = learns && !std::mem::take(&mut is_first) && is_own(&link.borrow());
        let asking = probe_once(address, connected.take(), lists_nodes);
        let (probe, answer) = timeout(PROBE_TIMEOUT, asking).await.ok().flatten().unzip();
        app.health.record(address, answer.as_ref());
        if let Some(stats) = answer.and_then(|answer| answer.stats) {
            let reached = app.health.nodes_up();
            app.gateway
                .nodes
                .update_from_stats(address, &stats, &reached);
        }
        let probed = probe.as_ref().map(|probe| Probed {
            fitness: probe.fitness,
            is_upgraded: probe.is_upgraded,
        });
        app.gateway.nodes.set_probed(address, probed);
        connected = probe.filter(|probe| probe.connected_at.elapsed() < CONNECTION_AGE_MAX);
    }
}

/// Probes the node once, over the existing connection or else a new one.
async fn probe_once(
    address: &str,
    connected: Option<Probe>,
    lists_nodes: bool,
) -> Option<(Probe, ProbeResult)> {
    if let Some(mut probe) = connected
        && let Some(answer) = probe.round_trip(lists_nodes).await
    {
        return Some((probe, answer));
    }
    let mut probe = Probe::connect(address).await?;
    let answer = probe.round_trip(lists_nodes).await?;
    Some((probe, answer))
}

impl Probe {
    async fn connect(address: &str) -> Option<Probe> {
        let stream = dial::connect(address).await.ok()?;
        stream.set_nodelay(true).ok()?;
        let mut probe = Probe {
            stream: BufReader::with_capacity(1024, stream),
            node: String::new(),
            is_upgraded: false,
            connected_at: Instant::now(),
            fitness: Fitness::Fit,
            is_waiting: false,
        };
        match ServerFrame::decode(&probe.line().await?) {
            // A node that is too old serves this bridge no better than one that is down.
            Ok(ServerFrame::Connect(connect)) if check_server(&connect.server).is_ok() => {
                let own = Version::of_server(concat!("chat/", env!("CARGO_PKG_VERSION")));
                probe.is_upgraded = Version::of_server(&connect.server) >= own;
                probe.node = connect.node;
            }
            _ => return None,
        }
        probe
            .stream
            .write_all(b"{\"type\":\"fitness\"}\n{\"type\":\"node_state\"}\n")
            .await
            .ok()?;
        Some(probe)
    }

    async fn round_trip(&mut self, lists_nodes: bool) -> Option<ProbeResult> {
        let began = Instant::now();
        let mut requests = String::new();
        // Once a node lets people in, it does so until it stops.
        if self.is_waiting {
            requests += "{\"type\":\"node_state\"}\n";
        }
        if lists_nodes {
            requests += "{\"type\":\"stats\"}\n";
        }
        requests += "{\"type\":\"ping\"}\n";
        self.stream.write_all(requests.as_bytes()).await.ok()?;
        let (mut pong, mut stats) = (None, None);
        // The pong may overtake the other answer.
        let mut awaits_stats = lists_nodes;
        while pong.is_none() || awaits_stats {
            match ServerFrame::decode(&self.line().await?) {
                Ok(ServerFrame::Pong(answer)) => pong = Some((began.elapsed(), answer.stores)),
                Ok(ServerFrame::Stats(told)) => (stats, awaits_stats) = (Some(told), false),
                Ok(ServerFrame::Error(_)) => awaits_stats = false,
                Ok(ServerFrame::Fitness { state }) => self.fitness = state,
                Ok(ServerFrame::NodeState { serves, .. }) => self.is_waiting = !serves,
                _ => {}
            }
        }
        let (rtt, stores) = pong?;
        Some(ProbeResult {
            node: self.node.clone(),
            rtt,
            stores,
            is_waiting: self.is_waiting,
            stats,
        })
    }

    async fn line(&mut self) -> Option<String> {
        let mut line = String::new();
        let mut limited = (&mut self.stream).take(ANSWER_BYTES_MAX);
        let read = limited.read_line(&mut line).await.ok()?;
        (read > 0).then_some(line)
    }
}
