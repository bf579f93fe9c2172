//! Starts NATS servers on loopback.

use std::fs::File;
use std::net::SocketAddr;
use std::process::{Child, Command};
use std::time::Duration;

use async_nats::ConnectOptions;
use futures_util::StreamExt;
use tempfile::TempDir;

use super::documented_config::{
    NATS_PASSWORD, NATS_USER, ServerAddresses, documented_config, server_program, server_url,
};
use crate::support::cluster::wait_until;
use crate::support::reusable_address;

/// A running server, which is killed when this value is dropped.
pub struct ServerProcess {
    child: Child,
    folder: TempDir,
}

impl ServerProcess {
    pub fn start(config: &str) -> ServerProcess {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("nats.conf");
        std::fs::write(&file, config).unwrap();
        let child = Command::new(server_program())
            .arg("--config")
            .arg(file)
            .stderr(File::create(folder.path().join("log")).unwrap())
            .spawn();
        ServerProcess {
            child: child.expect("nats-server is installed"),
            folder,
        }
    }

    pub fn signal(&self, signal: &str) {
        let pid = self.child.id().to_string();
        assert!(
            Command::new("kill")
                .args([signal, &pid])
                .status()
                .unwrap()
                .success()
        );
    }

    /// Gives the running server another configuration.
    pub fn reload(&self, config: &str) {
        std::fs::write(self.folder.path().join("nats.conf"), config).unwrap();
        self.signal("-HUP");
    }

    /// Fails the test with the server's log if the server has ended.
    fn assert_running(&mut self) {
        if let Some(status) = self.child.try_wait().unwrap() {
            let log = std::fs::read_to_string(self.folder.path().join("log")).unwrap();
            panic!("nats-server has ended with {status}:\n{log}");
        }
    }
}

impl Drop for ServerProcess {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// Three servers with the configuration of `docs/SCALE.md`.
pub struct NatsServers {
    addresses: [ServerAddresses; 3],
    processes: Vec<ServerProcess>,
}

impl NatsServers {
    /// Chooses the servers' addresses, and does not start them yet.
    pub fn stopped() -> NatsServers {
        let addresses = [(); 3].map(|()| ServerAddresses {
            clients: reusable_address(),
            routes: reusable_address(),
            monitoring: reusable_address(),
        });
        NatsServers {
            addresses,
            processes: Vec::new(),
        }
    }

    pub async fn started() -> NatsServers {
        let mut servers = NatsServers::stopped();
        servers.start().await;
        servers
    }

    /// Starts the servers, and waits until each passes messages on to the next.
    pub async fn start(&mut self) {
        let start = |index| ServerProcess::start(&documented_config(index, &self.addresses));
        self.processes = (0..3).map(start).collect();
        for index in 0..3 {
            let sender = self.client(index).await;
            let receiver = self.client(index + 1).await;
            let mut messages = receiver.subscribe("trial").await.unwrap();
            wait_until("the servers are connected", async || {
                self.processes
                    .iter_mut()
                    .for_each(ServerProcess::assert_running);
                sender.publish("trial", "".into()).await.unwrap();
                tokio::time::timeout(Duration::from_millis(20), messages.next())
                    .await
                    .is_ok()
            })
            .await;
        }
    }

    /// Returns the address at which the server with this index accepts clients.
    pub fn address(&self, index: usize) -> SocketAddr {
        self.addresses[index % 3].clients
    }

    /// Returns the value of `--nats` for all three servers.
    pub fn urls(&self) -> String {
        self.addresses
            .map(|server| server_url(server.clients))
            .join(",")
    }

    /// Connects to a server, in the chat's account.
    pub async fn client(&self, index: usize) -> async_nats::Client {
        let options =
            ConnectOptions::with_user_and_password(NATS_USER.to_owned(), NATS_PASSWORD.to_owned());
        let options = options
            .ignore_discovered_servers()
            .retry_on_initial_connect();
        options
            .connect(self.address(index).to_string())
            .await
            .unwrap()
    }
}
