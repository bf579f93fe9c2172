//! The options for SSH, which `chat-web` and `chat up` share.

use std::net::SocketAddr;

use chat_protocol::cluster_secret::Secret;
use chat_ssh::{HostKey, Settings};
use clap::Args;

use crate::cli::process::exit_error::ExitError;
use crate::cli::settings::dirs;
use crate::cli::settings::value_parsers::listen_address;

#[derive(Debug, Args)]
pub(crate) struct SshArgs {
    /// Where `ssh` opens the terminal client, such as 0.0.0.0:2222
    #[arg(long, value_name = "ADDR:PORT", value_parser = listen_address)]
    pub ssh: Option<SocketAddr>,
    /// Maximum number of SSH sessions; each is a process
    #[arg(long, value_name = "COUNT", default_value_t = 200, value_parser = clap::value_parser!(u16).range(1..))]
    pub ssh_sessions: u16,
}

impl SshArgs {
    /// Called only with `--ssh`, and also by `--check-config`.
    pub(crate) fn settings(&self, secret: &Secret) -> Result<Settings, ExitError> {
        Ok(Settings {
            host_key: HostKey::of(secret),
            folder: dirs::state_dir()?.join("ssh"),
            sessions_max: self.ssh_sessions,
        })
    }
}
