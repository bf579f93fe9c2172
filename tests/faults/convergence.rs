//! At the end of a fault test, waits until all nodes hold the same events, and reads the messages that each node shows.

use std::collections::BTreeMap;
use std::time::Duration;

use anyhow::{Result, anyhow, bail};
use serde_json::{Value, json};
use tokio::time::{Instant, sleep};

use crate::cluster::Cluster;
use crate::connection::{Connection, ConnectionLost, User};
use crate::judge::Violation;
use crate::judge::history::{Message, NodeSnapshot, VersionVector, parse_message, parse_vector};
use crate::nemesis::BULK_ROOM;
use crate::network;
use crate::store;
use crate::writer::ROOMS;

/// Once all faults have healed, the nodes must hold the same events within this time.
pub const CONVERGE_MAX: Duration = Duration::from_secs(10);
/// The longest wait for convergence. The test fails after [`CONVERGE_MAX`] already, but waits longer so that it can
/// report how long convergence took.
pub const GIVE_UP_AFTER: Duration = Duration::from_secs(25);
const POLL_INTERVAL: Duration = Duration::from_millis(50);
const PAGE_SIZE: usize = 200;

/// A client that reads the final state of every node. It logs in as a different user on each node.
pub struct Auditor {
    users: Vec<User>,
}

/// Waits until all nodes hold the same events. Returns their version vector and the duration of the wait. The duration
/// is None if the nodes still differ after [`GIVE_UP_AFTER`].
pub async fn converge(world: &Cluster) -> Result<(VersionVector, Option<Duration>)> {
    let mut auditor = Auditor::new(world.nodes.len());
    let begun = Instant::now();
    loop {
        let mut held = Vec::new();
        for node in 0..world.nodes.len() {
            held.push(auditor.vector(node).await.unwrap_or_default());
        }
        if !held[0].is_empty() && held.iter().all(|vector| *vector == held[0]) {
            let took = begun.elapsed();
            if took > CONVERGE_MAX {
                let what = format!("the nodes took {took:?} to hold the same");
                world
                    .recorder
                    .add_violation(Violation::new("unconverged", what));
            }
            return Ok((held.swap_remove(0), Some(took)));
        }
        if begun.elapsed() > GIVE_UP_AFTER {
            let what = format!("after {GIVE_UP_AFTER:?} the nodes hold {held:?}");
            world
                .recorder
                .add_violation(Violation::new("unconverged", what));
            let all = held
                .into_iter()
                .max_by_key(|vector| vector.values().sum::<u64>());
            return Ok((all.unwrap_or_default(), None));
        }
        sleep(POLL_INTERVAL).await;
    }
}

/// Reads all messages and topics from each node, as a client does.
pub async fn read_nodes(auditor: &mut Auditor) -> Result<Vec<NodeSnapshot>> {
    let mut ends = Vec::new();
    for node in 0..auditor.users.len() {
        let read = auditor.read(node).await;
        ends.push(
            read.map_err(|_: ConnectionLost| anyhow!("n{} does not show its rooms", node + 1))?,
        );
    }
    Ok(ends)
}

/// Adds to each snapshot the events that its node has stored. Reads them from the node's disk after the node has
/// stopped.
pub fn read_logs(world: &Cluster, ends: &mut [NodeSnapshot]) -> Result<()> {
    for (node, end) in world.nodes.iter().zip(ends) {
        let data = node.disk.data();
        end.log = store::log(&data)?;
        end.integrity = store::integrity(&data)?;
    }
    Ok(())
}

impl Auditor {
    pub fn new(nodes: usize) -> Auditor {
        let mark = crate::recorder::now_us() % 1_000_000_000;
        let person = |node| User::new(format!("auditor-{mark}-{node}"));
        Auditor {
            users: (0..nodes).map(person).collect(),
        }
    }

    pub fn users_mut(&mut self) -> impl Iterator<Item = &mut User> {
        self.users.iter_mut()
    }

    async fn open(&mut self, node: usize) -> Result<Connection, ConnectionLost> {
        Connection::open(network::client_address(node), &mut self.users[node]).await
    }

    async fn vector(&mut self, node: usize) -> Result<VersionVector, ConnectionLost> {
        let mut wire = self.open(node).await?;
        let join = json!({"type": "join", "room": ROOMS[0], "limit": 1});
        let answer = wire.request(join, |_| {}).await?;
        Ok(parse_vector(&answer["since"]))
    }

    async fn read(&mut self, node: usize) -> Result<NodeSnapshot, ConnectionLost> {
        let mut wire = self.open(node).await?;
        let mut end = NodeSnapshot {
            name: network::node_name(node),
            ..NodeSnapshot::default()
        };
        for room in ROOMS.into_iter().chain([BULK_ROOM]) {
            let join = json!({"type": "join", "room": room, "limit": 1});
            let answer = wire.request(join, |_| {}).await?;
            let topic = answer["topic"].as_str().unwrap_or_default().to_owned();
            end.topics.insert(room.to_owned(), topic);
            let messages = read_history(&mut wire, room)
                .await
                .map_err(|_| ConnectionLost)?;
            end.rooms.insert(room.to_owned(), messages);
        }
        Ok(end)
    }
}

/// Reads all messages of a room, from the newest page back to the first.
async fn read_history(wire: &mut Connection, room: &str) -> Result<Vec<Message>> {
    let mut pages: Vec<Vec<Message>> = Vec::new();
    let mut before: Option<i64> = None;
    loop {
        let mut ask = json!({"type": "history", "room": room, "limit": PAGE_SIZE});
        if let Some(before) = before {
            ask["before"] = json!(before);
        }
        let answer = wire.request(ask, |_| {}).await;
        let answer: Value = answer.map_err(|_: ConnectionLost| anyhow!("no answer to history"))?;
        let messages = answer["messages"].as_array().into_iter().flatten();
        let page: Vec<Message> = messages.filter_map(parse_message).collect();
        let first = page.first().map(|shown| shown.position.ts);
        pages.push(page);
        if answer["more"] != true {
            break;
        }
        if first.is_none() || first == before {
            bail!("history goes on without coming nearer to its beginning");
        }
        before = first;
    }
    Ok(pages.into_iter().rev().flatten().collect())
}

/// Returns the messages in each room, as the first node shows them. The other nodes should show the same ones.
pub fn messages_by_room(ends: &[NodeSnapshot]) -> BTreeMap<String, Vec<Message>> {
    ends.first()
        .map(|end| end.rooms.clone())
        .unwrap_or_default()
}
