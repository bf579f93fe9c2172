//! The options of `chat-node`.

pub(crate) mod files;
pub(crate) mod health;
pub(crate) mod notify;
pub(crate) mod team;

use std::net::SocketAddr;
use std::path::PathBuf;

use chat_node::cluster::nats::NatsServer;
use chat_protocol::files::ByteSize;
use clap::Parser;

use self::files::FileLimits;
use self::health::HealthArgs;
use self::notify::NotifyArgs;
use self::team::TeamArgs;
use crate::cli::settings::shared_options::{Common, Ready};
use crate::cli::settings::value_parsers::{listen_address, node_name, peer_address, port};

/// A chat node: it keeps every message, and shares them with the other nodes.
#[derive(Debug, Parser)]
#[command(name = "chat-node", version)]
#[command(
    after_help = "The cluster's secret is $CHAT_SECRET_KEY or --secret-file; it is generated if all addresses are loopback.\nExit codes: 0 done, 1 failed, 2 wrong usage."
)]
pub struct NodeArgs {
    /// Run one node on each of these ports of 127.0.0.1, all in this process: n1 for 9001, n2 for 9002, …
    #[arg(value_name = "PORT", value_parser = port, conflicts_with_all = ["name", "listen", "peer"])]
    pub ports: Vec<u16>,
    /// The node's name [default: n1 for port 9001, n2 for 9002, …]
    #[arg(long, value_name = "NAME", value_parser = node_name)]
    pub name: Option<String>,
    /// Where clients and bridges connect [default: 127.0.0.1:9001]
    #[arg(long, value_name = "ADDR:PORT", value_parser = listen_address)]
    pub listen: Option<SocketAddr>,
    /// Where other nodes connect [default: 127.0.0.1:9999, or the next free port below, down to 9990]
    #[arg(long, value_name = "ADDR:PORT", value_parser = listen_address)]
    pub peer: Option<SocketAddr>,
    /// Join the node that has this --peer address; repeatable
    #[arg(long, value_name = "ADDR:PORT", value_delimiter = ',', value_parser = peer_address)]
    pub join: Vec<String>,
    /// For more than about seven nodes: replicate through this NATS server, instead of direct connections between the nodes;
    /// repeatable. With --peer or --join, the node does both
    #[arg(long, value_name = "URL", value_delimiter = ',')]
    pub nats: Vec<NatsServer>,
    /// The node's data folder; with several nodes, the parent of their folders [default: in the XDG data folder]
    #[arg(long, value_name = "DIR")]
    pub data: Option<PathBuf>,
    /// File with the cluster's secret, 32 bytes or more
    #[arg(long, value_name = "FILE")]
    pub secret_file: Option<PathBuf>,
    /// File with the cluster's previous secret, so that rotating the secret signs nobody out
    #[arg(long, value_name = "FILE")]
    pub former_secret_file: Option<PathBuf>,
    /// How many nodes, including this one, store a message on disk before it is acknowledged; if too few are reachable,
    /// it is acknowledged anyway within a quarter of a second
    #[arg(long, value_name = "COUNT", default_value_t = 2, value_parser = clap::value_parser!(u32).range(1..=7))]
    pub copies: u32,
    /// Rate limit: messages a second for a session, in bursts of four times that, and for an app, in bursts of 200 times that; 0 turns
    /// off these limits, and also those on other requests and on connections
    #[arg(long, value_name = "COUNT", default_value_t = 5)]
    pub rate: u32,
    /// Serve GET /metrics for Prometheus at this address: the metrics of all nodes, as this node knows them
    #[arg(long, value_name = "ADDR:PORT", value_parser = listen_address)]
    pub metrics: Option<SocketAddr>,
    /// Check the options, configuration file and secret, then exit
    #[arg(long)]
    pub check_config: bool,
    #[command(flatten)]
    pub ready: Ready,
    #[command(flatten)]
    pub common: Common,
    #[command(flatten)]
    pub team: TeamArgs,
    /// File with the login for NATS: a .creds file (JWT), an NKey seed, or one line with USER:PASSWORD or a token
    #[arg(long, value_name = "FILE", requires = "nats", display_order = 4)]
    pub nats_credentials: Option<PathBuf>,
    #[command(flatten)]
    pub files: FileLimits,
    /// For large clusters: fetch files only for readers, and keep this much of them [default: keep all files]
    #[arg(long, value_name = "SIZE")]
    pub file_cache: Option<ByteSize>,
    #[command(flatten)]
    pub notify: NotifyArgs,
    #[command(flatten)]
    pub health: HealthArgs,
}
