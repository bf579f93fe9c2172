//! The options of `chat up`.

use std::net::SocketAddr;
use std::path::PathBuf;

use clap::Args;

use crate::cli::programs::node::options::files::FileLimits;
use crate::cli::programs::node::options::health::HealthArgs;
use crate::cli::programs::node::options::notify::NotifyArgs;
use crate::cli::programs::node::options::team::TeamArgs;
use crate::cli::programs::web::options::{BridgeArgs, Https, Reached};
use crate::cli::settings::bundle::SettingsSource;
use crate::cli::settings::shared_options::{Common, Ready};
use crate::cli::settings::value_parsers::{listen_address, port};

/// Run a whole chat in this process: nodes and the bridge for browsers (the default)
#[derive(Debug, Args)]
pub struct Up {
    /// Ports on 127.0.0.1, one node on each; 0 picks a free port. To connect to each other, the nodes also use the first free ports from 9999 down, or any free ports with 0
    #[arg(long, value_name = "PORT,…", value_delimiter = ',', value_parser = port, default_values_t = [9001, 9002])]
    pub ports: Vec<u16>,
    /// Where browsers connect
    #[arg(
        long,
        value_name = "ADDR:PORT", value_parser = listen_address,
        default_value = "127.0.0.1:8080",
        conflicts_with = "no_web"
    )]
    pub web: SocketAddr,
    /// Run no bridge
    #[arg(long, conflicts_with_all = ["tls_cert", "tls_key"])]
    pub no_web: bool,
    #[command(flatten)]
    pub reached: Reached,
    #[command(flatten)]
    pub https: Https,
    /// Parent of the nodes' data folders [default: the XDG data folder]
    #[arg(long, value_name = "DIR")]
    pub data: Option<PathBuf>,
    /// Check the options, configuration file, secret and certificate, then exit
    #[arg(long)]
    pub check_config: bool,
    #[command(flatten)]
    pub ready: Ready,
    #[command(flatten)]
    pub common: Common,
    #[command(flatten)]
    pub team: TeamArgs,
    /// File with the cluster's previous secret, so that rotating the secret signs nobody out
    #[arg(long, value_name = "FILE")]
    pub former_secret_file: Option<PathBuf>,
    #[command(flatten)]
    pub bridge: BridgeArgs,
    #[command(flatten)]
    pub files: FileLimits,
    #[command(flatten)]
    pub notify: NotifyArgs,
    #[command(flatten)]
    pub health: HealthArgs,
    #[arg(skip)]
    pub source: SettingsSource,
}
