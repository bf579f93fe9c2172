//! The three NATS servers of a fault test with `--nats`. Each has its own network namespace.

use std::net::SocketAddr;
use std::path::{Path, PathBuf};

use anyhow::Result;

use crate::documented_config::{
    ServerAddresses, documented_config, server_name, server_program, server_url,
};
use crate::network::{self, SERVER_HOSTS};
use crate::process::Process;

pub struct BrokerServer {
    pub name: String,
    /// The server's number in [`network`].
    pub host: usize,
    pub process: Process,
    folder: PathBuf,
}

fn addresses() -> [ServerAddresses; 3] {
    SERVER_HOSTS.map(|host| {
        let at = |port| SocketAddr::from((network::address(host), port));
        ServerAddresses {
            clients: at(4222),
            routes: at(6222),
            monitoring: at(8222),
        }
    })
}

/// Returns the value of `--nats`.
pub fn urls() -> String {
    addresses()
        .map(|server| server_url(server.clients))
        .join(",")
}

pub fn start_servers(folder: &Path) -> Result<Vec<BrokerServer>> {
    let start = |(index, host)| {
        let name = server_name(index);
        std::fs::write(
            folder.join(format!("{name}.conf")),
            documented_config(index, &addresses()),
        )?;
        let mut server = BrokerServer {
            process: Process::new(&name),
            folder: folder.to_owned(),
            name,
            host,
        };
        server.start()?;
        Ok(server)
    };
    SERVER_HOSTS.into_iter().enumerate().map(start).collect()
}

impl BrokerServer {
    pub fn start(&mut self) -> Result<()> {
        let mut command = self.process.command(&server_program(), &self.folder)?;
        command
            .arg("--config")
            .arg(self.folder.join(format!("{}.conf", self.name)));
        self.process.start(command).map(drop)
    }
}
