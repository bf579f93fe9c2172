//! `chat-node`: one node, or several in one process.

pub(super) mod earlier_chat;
pub(crate) mod options;

use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::ops::RangeInclusive;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::time::Duration;

use chat_client::query;
use chat_common::dial::{dialable_address, is_loopback};
use chat_common::timers::Timers;
use chat_node::cluster::nats::NatsServer;
use chat_node::config::{Config, PeerPort};
use chat_node::store::MARKS;
use chat_node::{Node, Tuning, practice};
use chat_protocol::bridge::handshake::Exposure;
use chat_protocol::cluster_secret::Secret;
use chat_protocol::text::clean;
use chat_web::Bridge;

use self::options::NodeArgs;
use self::options::health::HealthArgs;
use super::access_notice;
use super::web::tls;
use crate::cli::commands::backup::nightly;
use crate::cli::local_nodes;
use crate::cli::process::exit_error::{ExitError, failure, usage_error};
use crate::cli::process::port_check::{self, PortRequest, Service};
use crate::cli::process::ready_notice::{ReadyNotifier, ServingInfo, ServingNode};
use crate::cli::process::stop_signal;
use crate::cli::settings::address::PEER_PORT;
use crate::cli::settings::bundle::SettingsSource;
use crate::cli::settings::{dirs, secret};

/// The client port of the node named n1. n2 has the next port, and so on.
const FIRST_NUMBERED_PORT: u16 = 9001;

/// The client port of the node named n99. Nodes on other ports have the whole port in their name, such as n7000.
const LAST_NUMBERED_PORT: u16 = 9099;

/// The ports on which a node tries to listen for other nodes, from the highest down.
const PEER_PORTS: RangeInclusive<u16> = 9990..=PEER_PORT;

/// If a node with `--join` has no link to another node after this time, the program checks whether the addresses in
/// `--join` are wrong.
const JOIN_TIMEOUT: Duration = Duration::from_secs(2);

const LOCALHOST: IpAddr = IpAddr::V4(Ipv4Addr::LOCALHOST);

pub(crate) async fn run(
    args: &NodeArgs,
    source: &SettingsSource,
    ready: ReadyNotifier,
) -> Result<(), ExitError> {
    let nats = nats_servers(args)?;
    let configs = node_configs(args)?;
    let option = if args.ports.is_empty() {
        "--listen"
    } else {
        "PORT"
    };
    let mut wanted: Vec<PortRequest> = configs
        .iter()
        .map(|config| client_port_request(config, option))
        .collect();
    wanted.extend(configs.iter().filter_map(peer_port_request));
    wanted.extend(args.metrics.map(|address| PortRequest {
        address,
        option: "--metrics",
        service: Service::Browsers,
    }));
    port_check::check_distinct(&wanted)?;
    if args.check_config {
        return crate::cli::report_valid_config();
    }
    port_check::check_free(&wanted).await?;
    let stop = stop_signal::stop_signal()?;
    tls::reload_on_hangup(None, &stop)?;
    let secret = configs[0].secret.clone();
    let timers = args.notify.set_timers(Timers::default());
    let tuning = Tuning {
        files: args.files.settings(args.file_cache),
        notify: args.notify.options(),
        health: args.health.options(),
        team: args.team.team.clone(),
        exposure: Some(Exposure {
            is_public: false,
            stays_open: args.team.open,
        }),
        password_min: args.team.password_min,
        earlier_chat: earlier_chat::find(&args.health, &configs),
        timers: args.health.set_timers(timers),
        ..Tuning::default()
    };
    let nodes = start_nodes(configs, &nats, &tuning, source).await?;
    let figures = match args.metrics {
        Some(listen) => match serve_metrics(listen, &nodes, secret).await {
            Ok(figures) => Some(figures),
            Err(error) => {
                stop_all(nodes).await;
                return Err(error);
            }
        },
        None => None,
    };
    ready.notify(&ServingInfo {
        program: "chat-node",
        nodes: serving_nodes(&nodes),
        metrics: figures.as_ref().map(|figures| figures.address),
        ..ServingInfo::default()
    })?;
    super::warn_if_unoptimised();
    let notices = futures_util::future::join3(
        protect_data(&args.health, &nodes),
        warn_join_port(&args.join, &nodes),
        access_notice::at_node(nodes[0].shared(), &args.team),
    );
    stop.run_until_cancelled(notices).await;
    stop.cancelled().await;
    if let Some(figures) = figures {
        figures.stop().await;
    }
    stop_all(nodes).await;
    Ok(())
}

/// Leaves the service's marker, and makes the backups of `--backup-dir`. The nodes of one process have the same data,
/// so the first stands for all.
pub(super) async fn protect_data(args: &HealthArgs, nodes: &[Node]) {
    let backups = async {
        if let (Some(schedule), Some(node)) = (args.backups(), nodes.first()) {
            nightly::run(schedule, node).await;
        }
    };
    tokio::join!(earlier_chat::leave_marker(nodes), backups);
}

/// Returns the NATS servers, with the login from `--nats-credentials`.
fn nats_servers(args: &NodeArgs) -> Result<Vec<NatsServer>, ExitError> {
    let mut servers = args.nats.clone();
    let Some(file) = &args.nats_credentials else {
        return Ok(servers);
    };
    for server in &mut servers {
        let used = server.use_credentials_file(file);
        used.map_err(|why| usage_error(format!("--nats-credentials {why}")))?;
    }
    if std::fs::metadata(file).is_ok_and(|file| file.permissions().mode() & 0o004 != 0) {
        let file = file.display();
        tracing::warn!("all users may read the login for NATS: chmod o-r {file}");
    }
    Ok(servers)
}

/// Warns if an address in `--join` is another node's client address instead of its peer address. Probes the addresses
/// only if no link to another node is up, so that a working cluster gets no unexpected connections.
async fn warn_join_port(join: &[String], nodes: &[Node]) {
    tokio::time::sleep(JOIN_TIMEOUT).await;
    let is_linked = |node: &Node| {
        node.shared()
            .replicator()
            .nodes()
            .iter()
            .any(|other| other.up)
    };
    if nodes
        .iter()
        .any(|node| node.peer.is_none() || is_linked(node))
    {
        return;
    }
    for address in join {
        let port = address
            .rsplit(':')
            .next()
            .and_then(|port| port.parse().ok());
        if port.is_some_and(|port: u16| PEER_PORTS.contains(&port)) {
            continue;
        }
        if let Ok(connect) = query::greeting(address).await {
            let node = clean(&connect.node, false);
            tracing::warn!(
                "--join {address}: clients connect to {node} there; other nodes connect to its --peer address, \
                 whose port is {PEER_PORT} by default"
            );
        }
    }
}

/// Serves the statistics of `nodes` at `/metrics`, for monitoring tools. The server is the web bridge, without its web app
/// and WebSocket.
async fn serve_metrics(
    listen: SocketAddr,
    nodes: &[Node],
    secret: Secret,
) -> Result<Bridge, ExitError> {
    let figures = Bridge::start_figures(chat_web::Config {
        listen,
        nodes: nodes
            .iter()
            .map(|node| dialable_address(node.listen).to_string())
            .collect(),
        origins: Vec::new(),
        secret,
        tls: None,
    });
    figures.await.map_err(failure)
}

fn node_configs(args: &NodeArgs) -> Result<Vec<Config>, ExitError> {
    let far = [args
        .peer
        .filter(|peer| !peer.ip().is_loopback())
        .map(|peer| format!("--peer {peer}"))];
    let far = far.into_iter().flatten();
    let joined = args.join.iter().find(|address| !is_loopback(address));
    let broker = args
        .nats
        .iter()
        .find(|server| !is_loopback(server.host_and_port()));
    let far = far
        .chain(joined.map(|address| format!("--join {address}")))
        .chain(broker.map(|server| format!("--nats {server}")))
        .next();
    let mut secret = secret::find(args.secret_file.as_deref(), far.as_deref())?;
    if let Some(file) = &args.former_secret_file {
        secret = secret.replacing(secret::read_former(file)?);
    }
    let has_mesh = args.nats.is_empty() || args.peer.is_some() || !args.join.is_empty();
    if !args.ports.is_empty() {
        let mut configs = configs_for_ports(&args.ports, args.data.as_deref(), &secret)?;
        for config in &mut configs {
            config.peer = config.peer.filter(|_| has_mesh);
            config.join.clone_from(&args.join);
            config.copies = args.copies;
            config.rate = args.rate;
        }
        return Ok(configs);
    }
    let listen = args
        .listen
        .unwrap_or(SocketAddr::new(LOCALHOST, FIRST_NUMBERED_PORT));
    let name = args
        .name
        .clone()
        .unwrap_or_else(|| default_name(listen.port(), 0));
    let peer = match args.peer {
        Some(address) => PeerPort {
            address,
            search: false,
        },
        None => default_peer_port(listen.port()),
    };
    Ok(vec![Config {
        data: match &args.data {
            Some(data) => data.clone(),
            None => dirs::node_dir(None, &name)?,
        },
        name,
        listen,
        peer: has_mesh.then_some(peer),
        join: args.join.clone(),
        marks: PathBuf::from(MARKS),
        secret,
        copies: args.copies,
        rate: args.rate,
    }])
}

/// Returns a node configuration for each port on this machine. Each node has its own folder in `data`.
///
/// # Errors
/// When a port appears twice, or no data folder is known.
pub(super) fn configs_for_ports(
    ports: &[u16],
    data: Option<&Path>,
    secret: &Secret,
) -> Result<Vec<Config>, ExitError> {
    let mut configs: Vec<Config> = Vec::new();
    for (index, &port) in ports.iter().enumerate() {
        let name = default_name(port, index);
        if configs.iter().any(|config| config.name == name) {
            return Err(usage_error(format!(
                "two nodes would have the name {name}: give each port once"
            )));
        }
        let data: PathBuf = dirs::node_dir(data, &name)?;
        configs.push(Config {
            name,
            listen: SocketAddr::new(LOCALHOST, port),
            peer: Some(default_peer_port(port)),
            join: Vec::new(),
            data,
            marks: PathBuf::from(MARKS),
            secret: secret.clone(),
            copies: COPIES_DEFAULT,
            rate: RATE_DEFAULT,
        });
    }
    Ok(configs)
}

/// The default number of nodes that must store an event before it is acknowledged.
const COPIES_DEFAULT: u32 = 2;

/// The default rate limit of a session, in messages per second.
const RATE_DEFAULT: u32 = 5;

/// Returns the default port for links between nodes. If `client_port` is 0 (any free port), this port is 0 too, and the
/// node does not scan the default ports for other nodes. Tests use port 0, and so do users who want to avoid the
/// default ports.
fn default_peer_port(client_port: u16) -> PeerPort {
    let search = client_port != 0;
    let port = if search { PEER_PORT } else { 0 };
    PeerPort {
        address: SocketAddr::new(LOCALHOST, port),
        search,
    }
}

/// Names a node after its port: n1 for 9001, n2 for 9002, … n99 for 9099. Any other port appears in full, as in n7000.
/// Nodes with port 0 are numbered by `index`: n1, n2, …
fn default_name(port: u16, index: usize) -> String {
    match port {
        0 => format!("n{}", index + 1),
        FIRST_NUMBERED_PORT..=LAST_NUMBERED_PORT => format!("n{}", port - FIRST_NUMBERED_PORT + 1),
        port => format!("n{port}"),
    }
}

/// Returns the address at which the node accepts clients, so that the program can check whether its port is free.
pub(super) fn client_port_request(config: &Config, option: &'static str) -> PortRequest {
    PortRequest {
        address: config.listen,
        option,
        service: Service::Clients,
    }
}

/// Returns the address at which the node accepts other nodes, so that the program can check whether its port is free.
/// Returns `None` if the node has no peer port, or if it may fall back to another port.
fn peer_port_request(config: &Config) -> Option<PortRequest> {
    let peer = config.peer.filter(|peer| !peer.search)?;
    Some(PortRequest {
        address: peer.address,
        option: "--peer",
        service: Service::Other,
    })
}

/// Starts the nodes in order, and gives each node the peer addresses of the nodes started before it. If one fails, the
/// others are stopped.
pub(crate) async fn start_nodes(
    configs: Vec<Config>,
    nats: &[NatsServer],
    tuning: &Tuning,
    source: &SettingsSource,
) -> Result<Vec<Node>, ExitError> {
    let mut nodes: Vec<Node> = Vec::new();
    for mut config in configs {
        let others = nodes.iter().filter_map(|node| node.peer);
        config.join.extend(others.map(|peer| peer.to_string()));
        let data = config.data.clone();
        let secret = config.secret.clone();
        match Node::start_built_in(config, tuning.clone(), nats).await {
            Ok(node) => {
                secret::warn_if_restored_with_another(&data, &secret);
                source.save(&data);
                // Commands without --data must keep finding the real node.
                if !practice::is_marked(&data) {
                    local_nodes::register(node.listen, &node.name, &data, &secret);
                }
                nodes.push(node);
            }
            Err(error) => {
                stop_all(nodes).await;
                return Err(failure(error));
            }
        }
    }
    Ok(nodes)
}

pub(super) fn serving_nodes(nodes: &[Node]) -> Vec<ServingNode> {
    let serving = |node: &Node| ServingNode {
        name: node.name.clone(),
        listen: node.listen,
        peer: node.peer,
    };
    nodes.iter().map(serving).collect()
}

/// Stops all nodes at the same time.
pub(super) async fn stop_all(nodes: Vec<Node>) {
    nodes
        .iter()
        .for_each(|node| local_nodes::unregister(node.listen));
    let stopping = nodes.into_iter().map(Node::stop);
    futures_util::future::join_all(stopping).await;
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_nodes_default_name_comes_from_its_port() {
        let names = [
            (9001, "n1"),
            (9002, "n2"),
            (9099, "n99"),
            (9100, "n9100"),
            (7000, "n7000"),
        ];
        for (port, expected) in names {
            assert_eq!(default_name(port, 0), expected);
        }
        assert_eq!(
            (default_name(0, 0), default_name(0, 1)),
            ("n1".to_owned(), "n2".to_owned())
        );
    }

    #[test]
    fn only_loopback_addresses_count_as_this_machine() {
        for here in ["127.0.0.1:9999", "127.8.0.1:1", "[::1]:1", "localhost:1"] {
            assert!(is_loopback(here), "{here}");
        }
        for far in ["10.0.0.1:9999", "0.0.0.0:1", "node.example:1"] {
            assert!(!is_loopback(far), "{far}");
        }
    }
}
