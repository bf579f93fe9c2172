//! The real nodes of a fault test, and the faults that the test injects into them.

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use anyhow::Result;
use chat_common::rng::Rng;
use tokio::time::{Instant, sleep};

use crate::nats::{self, BrokerServer};
use crate::network::{self, SERVER_HOSTS};
use crate::node::{Node, Setup};
use crate::options::{Fault, Options};
use crate::recorder::Recorder;

/// The secret with which the nodes prove to each other that they belong to the same cluster.
const SECRET: &str = "three nodes that are hurt on purpose\n";

pub struct Cluster {
    pub nodes: Vec<Node>,
    /// The NATS servers; none if the nodes run the mesh.
    pub servers: Vec<BrokerServer>,
    pub recorder: Arc<Recorder>,
    pub rng: Rng,
    pub faults: Vec<InjectedFault>,
    /// See [`Options::alarms`].
    pub checks_alarms: bool,
}

/// A fault that has been injected and healed.
#[derive(Clone, Debug)]
pub struct InjectedFault {
    pub fault: Fault,
    pub begun: Instant,
    pub healed: Instant,
    /// The time from which clients could reach a healthy node: `begun`, or later if the fault affected all nodes. A
    /// client's wait before this time does not count as an error.
    pub reachable: Instant,
    /// How long after `healed` all nodes had the events that any of them had then. Measured only with NATS.
    pub caught_up: Option<Duration>,
}

impl Cluster {
    /// Creates disks and networks, and starts the nodes.
    pub async fn start(
        folder: &Path,
        record: Arc<Recorder>,
        chance: Rng,
        preload: &Path,
        options: &Options,
    ) -> Result<Cluster> {
        let count = options.nodes();
        let ops = options.expected_writes();
        network::create((0..count).chain(SERVER_HOSTS.into_iter().filter(|_| options.nats)))?;
        let servers = if options.nats {
            nats::start_servers(folder)?
        } else {
            Vec::new()
        };
        let secret = folder.join("secret");
        std::fs::write(&secret, SECRET)?;
        crate::shell::run_line(&format!("chmod 600 {}", secret.display()))?;
        let setup = Setup {
            folder: folder.to_owned(),
            secret,
            preload: preload.to_owned(),
            nodes: count,
            is_on_nats: options.nats,
        };
        let mut nodes = Vec::new();
        for index in 0..count {
            let mut node = Node::create(index, &setup, ops)?;
            node.start().await?;
            nodes.push(node);
        }
        Ok(Cluster {
            nodes,
            servers,
            recorder: record,
            rng: chance,
            faults: Vec::new(),
            checks_alarms: options.alarms,
        })
    }

    pub fn random_node(&mut self) -> usize {
        self.rng.index(self.nodes.len())
    }

    /// Returns two different nodes.
    pub fn two_random_nodes(&mut self) -> (usize, usize) {
        let one = self.random_node();
        let other = (one + 1 + self.rng.index(self.nodes.len() - 1)) % self.nodes.len();
        (one, other)
    }

    pub fn log(&self, what: impl AsRef<str>) {
        self.recorder.log(what.as_ref());
    }

    /// Waits for a random time between `least` and `most` milliseconds.
    pub async fn wait_random(&mut self, least: u64, most: u64) {
        let pause = Duration::from_millis(self.rng.between(least, most));
        sleep(pause).await;
    }

    /// Returns the nodes that ended unexpectedly, with their exit status.
    pub fn crashed_nodes(&mut self) -> Vec<(String, String)> {
        let fallen = self.nodes.iter_mut().filter_map(|node| {
            let how = node.process.unexpected_exit()?;
            Some((node.name.clone(), how))
        });
        fallen.collect()
    }
}
