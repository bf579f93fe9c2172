//! Starts NATS servers on loopback, and looks at the chat's stream as an operator does.

use std::net::SocketAddr;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::time::Duration;

use async_nats::ConnectOptions;
use async_nats::jetstream::{self, stream};
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use tempfile::TempDir;

use super::documented_config::{
    NATS_PASSWORD, NATS_USER, ServerAddresses, documented_config, server_url,
};
use crate::cluster::wait_until;
use crate::support::reusable_address;

pub const STREAM: &str = "chat-main";

/// A running server, which is killed when this value is dropped.
pub struct ServerProcess {
    child: Child,
    _folder: TempDir,
}

impl ServerProcess {
    /// Starts the `current` or the `old` server. `config` gets the folder for the server's files.
    pub fn start(version: &str, config: impl FnOnce(&Path) -> String) -> ServerProcess {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("nats.conf");
        std::fs::write(&file, config(folder.path())).unwrap();
        let program = format!(
            "{}/target/nats/{version}/bin/nats-server",
            env!("CARGO_MANIFEST_DIR")
        );
        let child = Command::new(program)
            .arg("--config")
            .arg(file)
            .stderr(Stdio::null())
            .spawn();
        ServerProcess {
            child: child.expect("tests/nats/install installs the server"),
            _folder: folder,
        }
    }

    fn signal(&self, signal: Signal) {
        kill(Pid::from_raw(self.child.id() as i32), signal).unwrap();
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

    /// Starts the servers, and waits until they can make a stream with three replicas.
    pub async fn start(&mut self) {
        let start = |index| {
            ServerProcess::start("current", |store| {
                documented_config(index, &self.addresses, store)
            })
        };
        self.processes = (0..3).map(start).collect();
        let jetstream = self.jetstream().await;
        let trial = stream::Config {
            name: "trial".to_owned(),
            num_replicas: 3,
            ..stream::Config::default()
        };
        wait_until("JetStream works", async || {
            jetstream.create_stream(&trial).await.is_ok()
        })
        .await;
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

    /// Connects to the first server, in the chat's account.
    pub async fn client(&self) -> async_nats::Client {
        let options =
            ConnectOptions::with_user_and_password(NATS_USER.to_owned(), NATS_PASSWORD.to_owned());
        let options = options
            .ignore_discovered_servers()
            .retry_on_initial_connect();
        options.connect(self.address(0).to_string()).await.unwrap()
    }

    pub async fn jetstream(&self) -> jetstream::Context {
        let mut jetstream = jetstream::new(self.client().await);
        jetstream.set_timeout(Duration::from_millis(500));
        jetstream
    }

    /// Returns the number of messages in the chat's stream; `None` if the stream does not answer.
    pub async fn stored_messages(&self) -> Option<u64> {
        let stream = self.jetstream().await.get_stream(STREAM).await.ok()?;
        Some(stream.cached_info().state.messages)
    }

    /// Empties the chat's stream, as a week without new messages would.
    pub async fn forget_all(&self) {
        let stream = self
            .jetstream()
            .await
            .get_stream_no_info(STREAM)
            .await
            .unwrap();
        wait_until("the stream is empty", async || stream.purge().await.is_ok()).await;
    }

    /// Suspends or resumes the second and the third server. The first one alone cannot store a message.
    pub fn suspend_majority(&self, is_suspended: bool) {
        for process in &self.processes[1..] {
            process.signal(if is_suspended {
                Signal::SIGSTOP
            } else {
                Signal::SIGCONT
            });
        }
    }
}
