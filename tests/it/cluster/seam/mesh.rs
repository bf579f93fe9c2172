//! Runs the scenarios with the mesh, which is the engine of the product, over loopback connections.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::Mutex;

use chat_common::timers::Timers;
use chat_node::config::PeerPort;
use chat_node::{Config, Node, StartError, Tuning};

use super::harness::EngineUnderTest;
use crate::support::start_with_timers;

/// Starts nodes with the mesh. It remembers their peer ports, so that a restarted node keeps its port.
#[derive(Default)]
pub struct MeshUnderTest {
    peer_addresses: Mutex<BTreeMap<String, SocketAddr>>,
}

impl EngineUnderTest for MeshUnderTest {
    async fn start(
        &self,
        config: Config,
        tuning: Tuning,
        timers: Timers,
        others: &[&Node],
    ) -> Result<Node, StartError> {
        let name = config.name.clone();
        let known = self.peer_addresses.lock().unwrap().get(&name).copied();
        let address = known.unwrap_or(SocketAddr::from(([127, 0, 0, 1], 0)));
        let join = others.iter().map(|node| node.peer.unwrap().to_string());
        let config = Config {
            peer: Some(PeerPort {
                address,
                search: false,
            }),
            join: join.collect(),
            ..config
        };
        let node = start_with_timers(config, tuning, timers, None).await?;
        self.peer_addresses
            .lock()
            .unwrap()
            .insert(name, node.peer.unwrap());
        Ok(node)
    }

    /// Tries to start a node on the peer port of `other`, which is taken.
    async fn refused(&self, config: Config, other: &Node) -> Result<Node, StartError> {
        let address = other.peer.unwrap();
        let search = false;
        let peer = Some(PeerPort { address, search });
        Node::start(Config { peer, ..config }).await
    }

    fn cut(&self, one: &Node, other: &Node) {
        one.mesh().unwrap().cut(&other.name);
        other.mesh().unwrap().cut(&one.name);
    }

    fn heal(&self, one: &Node, other: &Node) {
        one.mesh().unwrap().mend(&other.name);
        other.mesh().unwrap().mend(&one.name);
    }
}
