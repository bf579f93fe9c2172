//! Fills the disk of a node. The node must then answer each write within a second, with an error if it cannot store the
//! message, and must still serve readers. Once there is space again, it must store messages without a restart. It must
//! also start on a disk that has filled up while it was stopped.

use std::time::Duration;

use anyhow::{Result, anyhow};
use serde_json::{Value, json};
use tokio::time::{Instant, sleep};

use super::late_peers::wait_for_sign_in;
use crate::alarms;
use crate::cluster::Cluster;
use crate::connection::{Connection, ConnectionLost, User};
use crate::judge::Violation;
use crate::judge::history::{Ack, Action, Op, parse_position};
use crate::network;
use crate::recorder::now_us;
use crate::writer::ROOMS;

/// The node must store messages again within this time after the disk has free space.
const HEAL_DEADLINE: Duration = Duration::from_secs(10);
/// The node must refuse a message within this time after its disk has become full. Before that, it can still store some
/// messages, because its files contain free blocks.
const REFUSAL_DEADLINE: Duration = Duration::from_secs(30);
/// The maximum length of a message, in characters. This many emoji take 16 KB, so a few such messages use up the free
/// blocks in the node's files.
const LONG_TEXT_CHARS: usize = 4_000;
const PACE: Duration = Duration::from_millis(20);

/// A client that writes only to the node with the full disk, to test that node's responses.
struct Probe {
    node: usize,
    user: User,
    connection: Connection,
    written: u64,
}

pub async fn fill_disk(world: &mut Cluster) -> Result<Option<Instant>> {
    let at = world.random_node();
    let name = world.nodes[at].name.clone();
    let mut probe = Probe::open(world, at).await?;
    world.nodes[at].disk.fill()?;
    world.log(format!("full-disk {name} has no room"));
    let begun = Instant::now();
    let hold = Duration::from_millis(world.rng.between(1_000, 3_000));
    let mut stored = 0;
    let mut refused = 0;
    while begun.elapsed() < hold || (refused == 0 && begun.elapsed() < REFUSAL_DEADLINE) {
        let length = if refused == 0 { LONG_TEXT_CHARS } else { 1 };
        match probe.send_message(world, length).await {
            Some(true) => stored += 1,
            Some(false) => refused += 1,
            None => break,
        }
        if refused > 0 {
            probe.read(world).await;
            sleep(PACE).await;
        }
    }
    if refused == 0 {
        let what = format!("{name} stores {stored} long texts on a full disk");
        world
            .recorder
            .add_violation(Violation::new("unanswered", what));
    }
    alarms::expect(world, at, &["cannot_store"]).await;
    world.nodes[at].disk.free_space()?;
    let room = Instant::now();
    world.log(format!(
        "full-disk {name} has room again; it refused {refused} and stored {stored}"
    ));
    while probe.send_message(world, 1).await == Some(false) {
        if room.elapsed() > HEAL_DEADLINE {
            let what = format!("{name} does not store {HEAL_DEADLINE:?} after it has room again");
            world
                .recorder
                .add_violation(Violation::new("unhealed", what));
            return Ok(None);
        }
        sleep(PACE).await;
    }
    world.log(format!(
        "full-disk {name} stores again after {:?}",
        room.elapsed()
    ));
    start_without_room(world, probe).await?;
    Ok(None)
}

async fn start_without_room(world: &mut Cluster, mut probe: Probe) -> Result<()> {
    let node = &mut world.nodes[probe.node];
    node.process.stop().await?;
    node.disk.fill()?;
    node.start().await?;
    wait_for_sign_in(probe.node, &mut probe.user, true).await?;
    probe.connection = join(probe.node, &mut probe.user).await?;
    probe.read(world).await;
    world.log("full-disk it has started without room, and serves");
    world.nodes[probe.node].disk.free_space()
}

async fn join(node: usize, user: &mut User) -> Result<Connection> {
    let lost = |_: ConnectionLost| anyhow!("n{} does not let a probe in", node + 1);
    let mut wire = Connection::open(network::client_address(node), user)
        .await
        .map_err(lost)?;
    let join = json!({"type": "join", "room": ROOMS[0], "limit": 1});
    wire.request(join, |_| {}).await.map_err(lost)?;
    Ok(wire)
}

impl Probe {
    async fn open(world: &mut Cluster, node: usize) -> Result<Probe> {
        let mut person = User::new(format!("probe-{}", world.rng.next_u64() % 1_000_000));
        let wire = join(node, &mut person).await?;
        Ok(Probe {
            node,
            user: person,
            connection: wire,
            written: 0,
        })
    }

    /// Sends a message. Returns `Some(true)` if the node stored it, `Some(false)` if the node refused it as
    /// `unavailable`, and `None` otherwise.
    async fn send_message(&mut self, world: &Cluster, length: usize) -> Option<bool> {
        self.written += 1;
        let text = "🎉".repeat(length);
        let op = Op {
            uid: self.user.uid.clone(),
            room: ROOMS[0].to_owned(),
            nonce: format!("p-{:06}", self.written),
            action: Action::Message { text: text.clone() },
            after: 0,
            requested_us: now_us(),
            acks: Vec::new(),
        };
        let send = json!({"type": "send", "room": op.room, "nonce": op.nonce, "text": text});
        let number = world.recorder.add_op(op);
        let answer = self.connection.request(send, |_| {}).await;
        let code = |answer: &Value| answer["code"].as_str().map(str::to_owned);
        match answer {
            Ok(answer) if answer["type"] == "sent" => {
                let ack = Ack {
                    node: network::node_name(self.node),
                    at_us: now_us(),
                    position: parse_position(&answer)?,
                    copies: answer["copies"].as_u64().unwrap_or(1),
                };
                world.recorder.add_ack(number, ack);
                Some(true)
            }
            Ok(answer) if code(&answer).as_deref() == Some("unavailable") => Some(false),
            other => {
                let what = format!(
                    "a full n{} did not answer in time: {other:?}",
                    self.node + 1
                );
                world
                    .recorder
                    .add_violation(Violation::new("unanswered", what));
                None
            }
        }
    }

    async fn read(&mut self, world: &Cluster) {
        let history = json!({"type": "history", "room": ROOMS[0], "limit": 10});
        let answer = self.connection.request(history, |_| {}).await;
        if !answer
            .as_ref()
            .is_ok_and(|answer| answer["type"] == "history")
        {
            let what = format!(
                "n{} with a full disk does not show: {answer:?}",
                self.node + 1
            );
            world
                .recorder
                .add_violation(Violation::new("unanswered", what));
        }
    }
}
