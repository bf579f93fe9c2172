//! Runs the scenarios with the engine for NATS, on three real servers. The nodes are spread over the servers.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use chat_common::timers::Timers;
use chat_node::{Config, Node, StartError, Tuning};

use super::harness::EngineUnderTest;
use crate::cluster::nats::relay::NatsRelay;
use crate::cluster::nats::servers::NatsServers;
use crate::support::start_with_timers;

/// Clones share the servers.
#[derive(Clone)]
pub struct NatsUnderTest {
    pub servers: Arc<NatsServers>,
    relays: Arc<Mutex<BTreeMap<String, NatsRelay>>>,
    copies: u32,
}

impl NatsUnderTest {
    pub async fn new() -> NatsUnderTest {
        NatsUnderTest::with_copies(2).await
    }

    /// Starts the servers for nodes that want this many copies of a message.
    pub async fn with_copies(copies: u32) -> NatsUnderTest {
        NatsUnderTest {
            servers: Arc::new(NatsServers::started().await),
            relays: Arc::default(),
            copies,
        }
    }

    /// Keeps the messages whose subject begins like this from a node.
    pub fn drop_subjects(&self, node: &Node, prefix: &'static str) {
        self.relays.lock().unwrap()[&node.name].drop_subjects(prefix);
    }
}

impl EngineUnderTest for NatsUnderTest {
    async fn start(
        &self,
        config: Config,
        tuning: Tuning,
        timers: Timers,
        _: &[&Node],
    ) -> Result<Node, StartError> {
        let number: usize = config.name[1..].parse().unwrap();
        let relay = NatsRelay::start(self.servers.address(number - 1)).await;
        let server = relay.server();
        self.relays
            .lock()
            .unwrap()
            .insert(config.name.clone(), relay);
        let copies = self.copies;
        start_with_timers(Config { copies, ..config }, tuning, timers, Some(&[server])).await
    }

    /// Tries to start a node with a wrong password.
    async fn refused(&self, config: Config, _: &Node) -> Result<Node, StartError> {
        let server = format!("chat:wrong@{}", self.servers.address(0));
        Node::start_built_in(config, Tuning::default(), &[server.parse().unwrap()]).await
    }

    fn cut(&self, one: &Node, other: &Node) {
        let relays = self.relays.lock().unwrap();
        relays[&one.name].drop_messages_of(&other.name);
        relays[&other.name].drop_messages_of(&one.name);
    }

    fn isolate(&self, node: &Node, _: &[&Node]) {
        self.relays.lock().unwrap()[&node.name].isolate();
    }

    fn heal(&self, one: &Node, other: &Node) {
        let relays = self.relays.lock().unwrap();
        relays[&one.name].heal();
        relays[&other.name].heal();
    }
}
