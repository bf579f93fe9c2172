//! Runs the mesh and the engine for NATS side by side, so that a cluster can change from one to the other while people
//! talk. The node sends everything through both. It stores an event that arrives twice only once.

use std::collections::BTreeSet;
use std::net::SocketAddr;
use std::sync::Arc;

use chat_protocol::VersionVector;
use chat_protocol::accounts::UnconfirmedNode;
use chat_protocol::health::{Alarm, AlarmKind};
use chat_protocol::presence::PresenceChanges;
use chat_protocol::public_url::PublicUrl;
use chat_protocol::soft::SoftRow;
use chat_protocol::stats::{NodeFigures, NodeInfo, PeerFigures};
use futures_util::future::{Either, join, select};

use super::mesh::MeshEngine;
use super::nats::NatsEngine;
use crate::replicator::{Engine, EngineError, Later, NodeHandle, Replicator, Typist};
use crate::store::{Committed, WriteReceipt};

pub struct BothEngines {
    pub mesh: MeshEngine,
    pub nats: NatsEngine,
}

struct BothReplicators {
    mesh: Arc<dyn Replicator>,
    nats: Arc<dyn Replicator>,
    copies_wanted: u32,
}

impl Engine for BothEngines {
    async fn claim(&mut self) -> Result<(), EngineError> {
        self.mesh.claim().await?;
        self.nats.claim().await
    }

    async fn start(self, node: NodeHandle) -> Result<Arc<dyn Replicator>, EngineError> {
        let copies_wanted = node.copies_wanted();
        let mesh = self.mesh.start(node.clone()).await?;
        match self.nats.start(node).await {
            Ok(nats) => Ok(Arc::new(BothReplicators {
                mesh,
                nats,
                copies_wanted,
            })),
            Err(error) => {
                mesh.stop().await;
                Err(error)
            }
        }
    }
}

impl BothReplicators {
    fn both(&self) -> [&dyn Replicator; 2] {
        [&*self.mesh, &*self.nats]
    }

    /// Names the nodes that only one engine reaches. The operator must not switch this engine off.
    fn reached_by_one(&self) -> Vec<Alarm> {
        let mesh = names_up(&*self.mesh);
        let nats = names_up(&*self.nats);
        let alarm = |name: &String| {
            let text = if mesh.contains(name) {
                format!("only the mesh reaches {name}, NATS does not")
            } else {
                format!("only NATS reaches {name}, the mesh does not")
            };
            Alarm::new(AlarmKind::OneEngineOnly, text).about(name)
        };
        mesh.symmetric_difference(&nats).map(alarm).collect()
    }
}

impl Replicator for BothReplicators {
    fn committed(&self, events: &[Committed]) {
        self.mesh.committed(events);
        self.nats.committed(events);
    }

    /// Returns the greater of the two counts. Their sum could count a node twice.
    fn copies(&self, placed: &WriteReceipt) -> Later<u32> {
        let counts = select(self.mesh.copies(placed), self.nats.copies(placed));
        let wanted = self.copies_wanted;
        Box::pin(async move {
            let (Either::Left((first, other)) | Either::Right((first, other))) = counts.await;
            if first >= wanted {
                first
            } else {
                first.max(other.await)
            }
        })
    }

    fn presence(&self, changes: PresenceChanges) {
        self.mesh.presence(changes.clone());
        self.nats.presence(changes);
    }

    /// Sends the notice through NATS only if some node is not linked by the mesh, so that users rarely get it twice.
    fn typing(&self, typing: Typist) {
        if !names_up(&*self.nats).is_subset(&names_up(&*self.mesh)) {
            self.nats.typing(typing.clone());
        }
        self.mesh.typing(typing);
    }

    fn soft_written(&self, rows: &[SoftRow]) {
        self.mesh.soft_written(rows);
        self.nats.soft_written(rows);
    }

    fn soft_changed(&self) {
        self.mesh.soft_changed();
        self.nats.soft_changed();
    }

    fn nodes(&self) -> Vec<NodeInfo> {
        merge(self.mesh.nodes(), self.nats.nodes(), |node| {
            (&node.name, node.up)
        })
    }

    fn peers(&self) -> Vec<PeerFigures> {
        merge(self.mesh.peers(), self.nats.peers(), |peer| {
            (&peer.name, peer.up)
        })
    }

    fn alarms(&self) -> Vec<Alarm> {
        let mut alarms = merge(self.mesh.alarms(), self.nats.alarms(), |alarm| {
            (&alarm.text, true)
        });
        alarms.extend(self.reached_by_one());
        alarms
    }

    fn has_facts_of_peers(&self, held: &VersionVector) -> Option<bool> {
        let answers = self.both().map(|engine| engine.has_facts_of_peers(held));
        answers.into_iter().flatten().min()
    }

    fn forget_node(&self, name: &str) -> bool {
        let is_up = self
            .both()
            .into_iter()
            .any(|engine| names_up(engine).contains(name));
        !is_up
            && self
                .both()
                .map(|engine| engine.forget_node(name))
                .contains(&true)
    }

    /// A node has the facts if it has confirmed them through one of the engines.
    fn nodes_missing_facts(&self, held: &VersionVector) -> Vec<UnconfirmedNode> {
        let mut confirmed = BTreeSet::new();
        let [mesh, nats] = self.both().map(|engine| {
            let linked = names_up(engine);
            let missing = engine.nodes_missing_facts(held);
            confirmed.extend(
                linked
                    .into_iter()
                    .filter(|name| missing.iter().all(|node| node.name != *name)),
            );
            missing
        });
        let mut missing = merge(mesh, nats, |node| (&node.name, node.down_s == 0));
        missing.retain(|node| !confirmed.contains(&node.name));
        missing
    }

    fn public_urls(&self) -> Vec<PublicUrl> {
        [self.mesh.public_urls(), self.nats.public_urls()].concat()
    }

    fn figures(&self, node: Option<&str>) -> Later<Vec<NodeFigures>> {
        let answers = join(self.mesh.figures(node), self.nats.figures(node));
        Box::pin(async move {
            let (mesh, nats) = answers.await;
            merge(mesh, nats, |figures| (&figures.node, true))
        })
    }

    fn address(&self) -> Option<SocketAddr> {
        self.mesh.address()
    }

    fn first_contact(&self) -> Later<()> {
        wait_for_both(self.mesh.first_contact(), self.nats.first_contact())
    }

    fn stop(&self) -> Later<()> {
        wait_for_both(self.mesh.stop(), self.nats.stop())
    }
}

fn wait_for_both(mesh: Later<()>, nats: Later<()>) -> Later<()> {
    Box::pin(async move {
        join(mesh, nats).await;
    })
}

fn names_up(engine: &dyn Replicator) -> BTreeSet<String> {
    let up = engine.nodes().into_iter().filter(|node| node.up);
    up.map(|node| node.name).collect()
}

/// Merges two lists about nodes. `describe` returns an entry's name, and whether its node is up. Of two entries with one
/// name, the mesh's stays, unless only the other is up.
fn merge<T>(mut mesh: Vec<T>, nats: Vec<T>, describe: fn(&T) -> (&String, bool)) -> Vec<T> {
    for entry in nats {
        let (name, is_up) = describe(&entry);
        match mesh.iter_mut().find(|known| describe(known).0 == name) {
            Some(known) if is_up && !describe(known).1 => *known = entry,
            Some(_) => {}
            None => mesh.push(entry),
        }
    }
    mesh
}
