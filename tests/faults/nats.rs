//! The three NATS servers of a fault test with `--nats`. Each has its own network namespace and its own disk.

use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context, Result};
use async_nats::ConnectOptions;
use async_nats::jetstream::{self, stream};
use tokio::time::{sleep, timeout};

use crate::disk::Disk;
use crate::documented_config::{
    NATS_PASSWORD, NATS_USER, ServerAddresses, documented_config, server_name, server_url,
};
use crate::network::{self, SERVER_HOSTS};
use crate::process::Process;

pub const PROGRAM: &str = concat!(
    env!("CARGO_MANIFEST_DIR"),
    "/target/nats/current/bin/nats-server"
);

/// The chat's stream.
pub const STREAM: &str = "chat-main";

/// A stream with the same settings, into which the test writes itself. The nodes refill their own stream, so a loss in
/// that one would not show.
pub const PROBE_STREAM: &str = "probe";

/// The time limit for JetStream to work again after a fault.
const RECOVERY_DEADLINE: Duration = Duration::from_secs(60);

pub struct NatsCluster {
    pub servers: Vec<BrokerServer>,
    pub jetstream: jetstream::Context,
}

pub struct BrokerServer {
    pub name: String,
    /// The server's number in [`network`].
    pub host: usize,
    pub disk: Disk,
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

impl NatsCluster {
    /// Starts the servers, with disks for `ops` write operations, and waits until JetStream works.
    pub async fn start(folder: &Path, ops: u64) -> Result<NatsCluster> {
        let mut servers = Vec::new();
        for (index, host) in SERVER_HOSTS.into_iter().enumerate() {
            let name = server_name(index);
            let disk = Disk::create(folder, &name, ops)?;
            let config = documented_config(index, &addresses(), &disk.data());
            std::fs::write(folder.join(format!("{name}.conf")), config)?;
            let process = Process::new(&name);
            let mut server = BrokerServer {
                name,
                host,
                disk,
                process,
                folder: folder.to_owned(),
            };
            server.start()?;
            servers.push(server);
        }
        let options =
            ConnectOptions::with_user_and_password(NATS_USER.to_owned(), NATS_PASSWORD.to_owned())
                .retry_on_initial_connect()
                .reconnect_delay_callback(|_| Duration::from_millis(100))
                .connection_timeout(Duration::from_secs(1))
                .ping_interval(Duration::from_secs(1));
        let clients = addresses().map(|server| server.clients.to_string());
        let mut jetstream = jetstream::new(options.connect(&clients[..]).await?);
        jetstream.set_timeout(Duration::from_secs(1));
        let probe = stream::Config {
            name: PROBE_STREAM.to_owned(),
            num_replicas: 3,
            ..stream::Config::default()
        };
        retry("making a stream", async || {
            jetstream.create_stream(&probe).await.ok()
        })
        .await?;
        Ok(NatsCluster { servers, jetstream })
    }

    /// Waits until all three servers have a current copy of the stream. Returns the index of its leader.
    pub async fn wait_healthy(&self, stream: &str) -> Result<usize> {
        let leader = async || {
            let stream = self.jetstream.get_stream(stream).await.ok()?;
            let cluster = stream.cached_info().cluster.as_ref()?;
            let current = cluster
                .replicas
                .iter()
                .filter(|replica| replica.current)
                .count();
            let leader = cluster.leader.as_ref().filter(|_| current == 2)?;
            self.servers
                .iter()
                .position(|server| server.name == *leader)
        };
        retry(&format!("waiting for three copies of {stream}"), leader).await
    }
}

impl BrokerServer {
    pub fn start(&mut self) -> Result<()> {
        let mut command = self.process.command(PROGRAM, &self.folder)?;
        command
            .arg("--config")
            .arg(self.folder.join(format!("{}.conf", self.name)));
        self.process.start(command).map(drop)
    }
}

/// Repeats a request to JetStream until it returns a value.
pub async fn retry<T>(what: &str, mut request: impl AsyncFnMut() -> Option<T>) -> Result<T> {
    let trying = async {
        loop {
            match request().await {
                Some(answer) => return answer,
                None => sleep(Duration::from_millis(100)).await,
            }
        }
    };
    timeout(RECOVERY_DEADLINE, trying)
        .await
        .with_context(|| what.to_owned())
}
