//! One node of a fault test: a process in a separate network namespace, with a separate disk.

use std::io::{BufRead, BufReader};
use std::net::SocketAddr;
use std::path::PathBuf;
use std::process::Command;

use anyhow::{Result, bail};
use tokio::time::timeout;

use crate::disk::Disk;
use crate::network;
use crate::process::{DEADLINE, Process};

/// The settings that all nodes share.
#[derive(Clone, Debug)]
pub struct Setup {
    pub folder: PathBuf,
    pub secret: PathBuf,
    /// The library in each node's `LD_PRELOAD`. It shifts the node's clock or, in the self-test, makes fsync do
    /// nothing.
    pub preload: PathBuf,
    pub nodes: usize,
    pub is_on_nats: bool,
}

pub struct Node {
    pub index: usize,
    pub name: String,
    pub disk: Disk,
    /// Its address for clients, from its next start on.
    pub listen: SocketAddr,
    setup: Setup,
    pub process: Process,
}

impl Node {
    /// Creates a node, but does not start it. Its empty disk has space for `ops` write operations of clients.
    pub fn create(index: usize, setup: &Setup, ops: u64) -> Result<Node> {
        let name = network::node_name(index);
        let node = Node {
            index,
            disk: Disk::create(&setup.folder, &name, ops)?,
            listen: network::client_address(index),
            process: Process::new(&name),
            name,
            setup: setup.clone(),
        };
        node.set_clock("+0")?;
        Ok(node)
    }

    /// Starts the node and waits until it serves clients.
    pub async fn start(&mut self) -> Result<()> {
        let stdout = self.process.start(self.command()?)?;
        let ready = tokio::task::spawn_blocking(move || {
            let mut line = String::new();
            BufReader::new(stdout).read_line(&mut line).map(|_| line)
        });
        let line = match timeout(DEADLINE, ready).await {
            Ok(line) => line??,
            Err(_) => {
                self.process.kill().await?;
                bail!("{} does not serve {DEADLINE:?} after its start", self.name);
            }
        };
        if !line.starts_with('{') {
            self.process.kill().await?;
            bail!("{} does not start: see {}.log", self.name, self.name);
        }
        Ok(())
    }

    fn command(&self) -> Result<Command> {
        let Setup { folder, .. } = &self.setup;
        let mut command = self
            .process
            .command(env!("CARGO_BIN_EXE_chat-node"), folder)?;
        command.args(["--name", &self.name, "--rate", "0", "--ready-fd", "1"]);
        command.args(["--keep-free", "32MiB", "--files-per-day", "0"]);
        command.args(["--listen", &self.listen.to_string(), "--open"]);
        if self.setup.is_on_nats {
            command.args(["--nats", &crate::nats::urls()]);
        } else {
            command.args(["--peer", &network::peer_address(self.index).to_string()]);
            for other in (0..self.setup.nodes).filter(|other| *other != self.index) {
                command.args(["--join", &network::peer_address(other).to_string()]);
            }
        }
        command.arg("--secret-file").arg(&self.setup.secret);
        command.arg("--data").arg(self.disk.data());
        for home in ["XDG_CONFIG_HOME", "XDG_DATA_HOME", "XDG_STATE_HOME", "HOME"] {
            command.env(home, folder);
        }
        command.env("LD_PRELOAD", &self.setup.preload);
        command.env("FAKETIME_TIMESTAMP_FILE", self.clock_file());
        // libfaketime reads the offset at each clock access, so that the test can change it while the node runs.
        command.env("FAKETIME_NO_CACHE", "1");
        command.env("FAKETIME_DONT_FAKE_MONOTONIC", "1");
        command.env("NO_FAKE_STAT", "1");
        Ok(command)
    }

    /// Sets the offset of the node's clock: `-1h`, `+1d`, `+0`.
    pub fn set_clock(&self, offset: &str) -> Result<()> {
        // Replaces the file atomically, because the node may be reading it.
        let new = self.clock_file().with_extension("new");
        std::fs::write(&new, format!("{offset}\n"))?;
        std::fs::rename(new, self.clock_file())?;
        Ok(())
    }

    fn clock_file(&self) -> PathBuf {
        self.setup.folder.join(format!("{}.clock", self.name))
    }
}
