//! The command line options of `chatload`, with their help texts.

use std::net::SocketAddr;
use std::str::FromStr;

use clap::{Args, Parser, Subcommand};

use crate::proto::Proto;

#[derive(Parser)]
#[command(
    version,
    about = "Load generator for chat and publish/subscribe servers"
)]
pub struct Arguments {
    #[command(subcommand)]
    pub mode: Mode,
}

#[derive(Subcommand)]
pub enum Mode {
    /// Deliveries from publishers to subscribers: their rate, latency and cost
    Fanout(Fanout),
    /// Many silent connections: the memory that each takes and the cost of accepting one
    Idle(Idle),
    /// Publishers that wait for each acknowledgement: rate and latency of accepted messages
    Ingest(Ingest),
}

#[derive(Args)]
pub struct Common {
    #[arg(long, value_enum)]
    pub proto: Proto,
    /// The server's address
    #[arg(long)]
    pub addr: SocketAddr,
    /// PID of the server; repeat it to add up the CPU time and memory of several processes
    #[arg(long)]
    pub pid: Vec<u32>,
    /// Name of the server in the output
    #[arg(long, default_value = "server")]
    pub label: String,
    /// Maximum number of connections that are being set up at the same time
    #[arg(long, default_value_t = 128)]
    pub burst: usize,
    /// Seconds to wait until all connections have joined their rooms
    #[arg(long, default_value_t = 60)]
    pub setup_timeout: u64,
}

/// The length of the measurement and of the warm-up before it.
#[derive(Args)]
pub struct Span {
    /// Seconds of warm-up before the measurement
    #[arg(long, default_value_t = 1.0)]
    pub warmup: f64,
    /// Seconds to measure
    #[arg(long, default_value_t = 5.0)]
    pub secs: f64,
}

#[derive(Args)]
pub struct Fanout {
    #[command(flatten)]
    pub common: Common,
    /// Address to which the publishers connect, if they do not use --addr
    #[arg(long, conflicts_with = "rooms")]
    pub publish_addr: Option<SocketAddr>,
    /// Number of subscribers; with --rooms, number of all sessions
    #[arg(short = 'n', long, default_value_t = 100)]
    pub subs: usize,
    /// Number of publishers, in addition to the subscribers; not used with --rooms
    #[arg(short, long, default_value_t = 1)]
    pub pubs: usize,
    /// Spread the sessions over this many rooms, each session in several; the first member of each room publishes
    #[arg(long, requires = "per_room")]
    pub rooms: Option<usize>,
    /// Number of members in each room, with --rooms
    #[arg(long, requires = "rooms")]
    pub per_room: Option<usize>,
    /// Payload bytes
    #[arg(short, long, default_value_t = 100)]
    pub size: usize,
    /// Messages per second of all publishers together, or "max"
    #[arg(short, long, default_value = "max")]
    pub rate: Rate,
    /// With --rate max, how many messages a publisher may be ahead of the slowest subscriber
    #[arg(short, long, default_value_t = 32)]
    pub window: u32,
    #[command(flatten)]
    pub span: Span,
}

#[derive(Clone, Copy)]
pub enum Rate {
    /// As fast as the slowest subscriber allows.
    Max,
    PerSecond(f64),
}

impl FromStr for Rate {
    type Err = String;

    fn from_str(text: &str) -> Result<Rate, String> {
        match text.parse::<f64>() {
            Ok(rate) if rate > 0.0 => Ok(Rate::PerSecond(rate)),
            Err(_) if text == "max" => Ok(Rate::Max),
            Ok(_) | Err(_) => Err("a number above 0, or max".into()),
        }
    }
}

#[derive(Args)]
pub struct Idle {
    #[command(flatten)]
    pub common: Common,
    #[arg(short = 'n', long, default_value_t = 1000)]
    pub conns: usize,
    /// Connections in each room
    #[arg(long, default_value_t = 100, value_parser = clap::value_parser!(u32).range(1..))]
    pub per_room: u32,
    /// Seconds for which to keep the connections idle while measuring the server's CPU time
    #[arg(long, default_value_t = 3.0)]
    pub hold: f64,
}

#[derive(Args)]
pub struct Ingest {
    #[command(flatten)]
    pub common: Common,
    #[arg(short, long, default_value_t = 1)]
    pub pubs: usize,
    /// Put each publisher alone into a separate room
    #[arg(long)]
    pub alone: bool,
    /// Payload bytes
    #[arg(short, long, default_value_t = 100)]
    pub size: usize,
    #[command(flatten)]
    pub span: Span,
}
