//! Plays sends, edits, deletions, expiry, replies in threads, changes of a group, reads on two devices, outages and changes of node, and compares the counts of
//! two real nodes with a simple model. `CHAT_UNREAD_SEED` repeats one run.

use std::collections::HashMap;

use chat_common::rng::Rng;
use chat_node::store::SoftRow;
use chat_protocol::{Origin, RoomKey, RoomName, Seq, Ts, Uid};
use serde_json::{Value, json};

use crate::support::Client;
use crate::support::cluster::{ClusterNode, cut_link, linked_pair, wait_until};
use crate::support::people::{PASSWORD, accepted, at_shell, mend, wait_agreed};

const ROOMS: [&str; 2] = ["dev", "ops"];
const STEPS: usize = 80;

const TEXTS: [&str; 7] = [
    "hello", "hi", "`ann`", "@ann?", "ask Ann", "@all", "@oncall",
];

/// A message as the model knows it.
struct Written {
    sent: Value,
    room: &'static str,
    /// The node of its author.
    node: usize,
    is_own: bool,
    text: &'static str,
    /// The message that it answers.
    parent: Option<usize>,
    was_ann_on_call: bool,
    is_expired: bool,
    is_gone: bool,
    is_read: bool,
}

struct Run {
    rng: Rng,
    nodes: [ClusterNode; 2],
    /// Ann's devices, and one other writer, on each node.
    devices: Vec<Client>,
    others: Vec<Client>,
    messages: Vec<Written>,
    /// For each room, the time from which ann has marked it as unread.
    marked: [Option<i64>; 2],
    is_cut: bool,
    is_ann_on_call: bool,
}

impl Written {
    fn ts(&self) -> Option<i64> {
        self.sent["ts"].as_i64()
    }

    fn names_ann_with_sign(&self) -> bool {
        !self.is_gone && (self.text == "@ann?" || (self.text == "@oncall" && self.was_ann_on_call))
    }
}

async fn enter(node: &ClusterNode, claim: Value) -> Client {
    let mut client = node.connect().await;
    client.user_join(claim).await;
    for room in ROOMS {
        client.join(room).await;
    }
    client
}

/// Returns the read markers that have changed on a node after this revision.
async fn markers_since(node: &ClusterNode, rev: u64) -> HashMap<(Uid, RoomKey, Origin), Seq> {
    let store = &node.node.shared().store;
    let page = store
        .read(move |reader| reader.soft_since(rev, 1000))
        .await
        .unwrap();
    let marker = |row| match row {
        SoftRow::Read {
            uid,
            room,
            origin,
            seq,
        } => Some(((uid, room, origin), seq)),
        _ => None,
    };
    page.rows.into_iter().filter_map(marker).collect()
}

impl Run {
    async fn start(seed: u64) -> Run {
        let (one, two) = linked_pair().await;
        let mut laptop = enter(&one, json!({"name": "ann"})).await;
        laptop.session = accepted(&mut laptop, json!({"type": "password", "new": PASSWORD})).await;
        wait_agreed(&[&one, &two]).await;
        let phone = enter(&two, json!({"token": laptop.session["token"]})).await;
        let others = vec![
            enter(&one, json!({"name": "bob"})).await,
            enter(&two, json!({"name": "cy"})).await,
        ];
        Run {
            rng: Rng::new(seed),
            nodes: [one, two],
            devices: vec![laptop, phone],
            others,
            messages: Vec::new(),
            marked: [None; 2],
            is_cut: false,
            is_ann_on_call: false,
        }
    }

    /// Chooses a message that was written on this node, and that is still there.
    fn choose(&mut self, node: usize) -> Option<usize> {
        let is_there = |at: &usize| self.messages[*at].node == node && !self.messages[*at].is_gone;
        let there: Vec<usize> = (0..self.messages.len()).filter(is_there).collect();
        (!there.is_empty()).then(|| there[self.rng.index(there.len())])
    }

    fn author(&mut self, node: usize, is_own: bool) -> &mut Client {
        if is_own {
            &mut self.devices[node]
        } else {
            &mut self.others[node]
        }
    }

    async fn step(&mut self) {
        let node = self.rng.index(2);
        let room = self.rng.index(2);
        match self.rng.index(25) {
            0..=8 => self.send(node, ROOMS[room]).await,
            9..=12 => self.change(node).await,
            13 | 14 => self.read(node, room).await,
            15 if !self.is_cut => self.mark_unread(node).await,
            16 if !self.is_cut => self.expire(node).await,
            20 | 21 if !self.is_cut => self.change_group().await,
            22..=24 => self.read_apart(node).await,
            17 => {
                let token = self.devices[node].session["token"].clone();
                self.devices[node] = enter(&self.nodes[node], json!({"token": token})).await;
            }
            _ => {
                let [one, two] = &self.nodes;
                if self.is_cut {
                    mend(one, two).await
                } else {
                    cut_link(one, two).await
                }
                self.is_cut = !self.is_cut;
            }
        }
    }

    async fn send(&mut self, node: usize, room: &'static str) {
        let is_own = self.rng.index(5) == 0;
        let text = TEXTS[self.rng.index(TEXTS.len())];
        let parent = self.choose(node).filter(|_| self.rng.index(3) > 0);
        let room = parent
            .filter(|_| self.rng.index(5) > 0)
            .map_or(room, |at| self.messages[at].room);
        let reply_to = parent.map(|at| &self.messages[at].sent["id"]);
        let send = json!({"type": "send", "room": room, "text": text, "reply_to": reply_to});
        let sent = accepted(self.author(node, is_own), send).await;
        self.messages.push(Written {
            sent,
            room,
            node,
            is_own,
            text,
            parent,
            was_ann_on_call: self.is_ann_on_call,
            is_expired: false,
            is_gone: false,
            is_read: false,
        });
    }

    /// Edits or deletes a message.
    async fn change(&mut self, node: usize) {
        let Some(at) = self.choose(node) else { return };
        let deletes = self.rng.index(3) == 0;
        let text = TEXTS[self.rng.index(TEXTS.len())];
        let message = &mut self.messages[at];
        message.is_gone = deletes;
        message.text = text;
        let kind = if deletes { "delete" } else { "edit" };
        let request =
            json!({"type": kind, "room": message.room, "id": message.sent["id"], "text": text});
        let is_own = message.is_own;
        accepted(self.author(node, is_own), request).await;
    }

    /// Reads what the device's node has of a room.
    async fn read(&mut self, node: usize, room: usize) {
        let since = self.nodes[node].node.shared().store.held();
        let request = json!({"type": "read", "room": ROOMS[room], "since": since});
        accepted(&mut self.devices[node], request).await;
        let since = json!(since);
        for message in self
            .messages
            .iter_mut()
            .filter(|message| message.room == ROOMS[room])
        {
            let origin = message.sent["origin"].as_str().unwrap();
            message.is_read |= since[origin].as_u64() >= message.sent["seq"].as_u64();
        }
        self.marked[room] = None;
    }

    async fn mark_unread(&mut self, node: usize) {
        let Some(at) = self.choose(node) else { return };
        let Written { sent, room, .. } = &self.messages[at];
        self.marked[usize::from(*room == ROOMS[1])] = sent["ts"].as_i64();
        let request = json!({"type": "mark_unread", "room": room, "id": sent["id"]});
        let before = *self.nodes[node].node.shared().store.soft_rev().borrow();
        accepted(&mut self.devices[node], request).await;
        // Reading ends only a mark that its node knows of, and a mark need not change the counts that `check` waits for.
        let mark = markers_since(&self.nodes[node], before).await;
        wait_until("the other node has the mark", async || {
            let known = markers_since(&self.nodes[1 - node], 0).await;
            mark.iter()
                .all(|(marker, seq)| known.get(marker) >= Some(seq))
        })
        .await;
    }

    /// Lets the messages of a room expire that are older than a chosen one.
    async fn expire(&mut self, node: usize) {
        let Some(at) = self.choose(node) else { return };
        let room = self.messages[at].room;
        let cutoff = self.messages[at].sent["ts"].as_i64();
        let key = RoomKey::Room(RoomName::parse(room).unwrap());
        for node in &self.nodes {
            let store = &node.node.shared().store;
            while store
                .expire(Some(key.clone()), Ts(cutoff.unwrap()))
                .await
                .unwrap()
                .more
            {}
        }
        for message in self
            .messages
            .iter_mut()
            .filter(|message| message.room == room)
        {
            message.is_expired |= message.ts() < cutoff;
            message.is_gone |= message.is_expired;
        }
    }

    async fn change_group(&mut self) {
        self.is_ann_on_call = !self.is_ann_on_call;
        let users = [if self.is_ann_on_call { "ann" } else { "bob" }];
        let [one, two] = &self.nodes;
        let set = json!({"type": "set_group", "name": "oncall", "users": users});
        assert_eq!(
            at_shell(&one.node.shared().config.data, set).await["type"],
            "groups"
        );
        wait_agreed(&[one, two]).await;
    }

    /// Reads a message alone.
    async fn read_apart(&mut self, node: usize) {
        let Some(at) = self.choose(node) else { return };
        self.messages[at].is_read = true;
        let request = json!({"type": "read_message", "id": self.messages[at].sent["id"]});
        accepted(&mut self.devices[node], request).await;
    }

    /// Returns the first message of a message's thread. A chain of replies ends where the room lacks a message.
    fn root(&self, at: usize) -> usize {
        let is_linked = |parent: &usize| {
            self.messages[*parent].room == self.messages[at].room
                && !self.messages[*parent].is_expired
        };
        self.messages[at]
            .parent
            .filter(is_linked)
            .map_or(at, |parent| self.root(parent))
    }

    fn notifies_ann(&self, at: usize) -> bool {
        let message = &self.messages[at];
        let root = self.root(at);
        let makes_ann_follow = |(other, earlier): (usize, &Written)| {
            let is_by_ann = earlier.is_own && (other == root || !earlier.is_gone);
            self.root(other) == root
                && earlier.ts() <= message.ts()
                && (is_by_ann || earlier.names_ann_with_sign())
        };
        !message.is_own
            && (message.names_ann_with_sign()
                || ["ask Ann", "@all"].contains(&message.text)
                || message
                    .parent
                    .is_some_and(|parent| self.messages[parent].is_own)
                || self.messages.iter().enumerate().any(makes_ann_follow))
    }

    /// Returns the count, the mentions and the first unread message that the model expects in a room.
    fn expected(&self, room: usize) -> Value {
        let marked = self.marked[room];
        let is_unread = |message: &&Written| {
            let ts = message.sent["ts"].as_i64();
            let is_new = !message.is_read || (marked.is_some() && ts >= marked);
            message.room == ROOMS[room]
                && !message.is_gone
                && is_new
                && (!message.is_own || ts == marked)
        };
        let unread: Vec<&Written> = self.messages.iter().filter(is_unread).collect();
        let mentions = (0..self.messages.len())
            .filter(|at| is_unread(&&self.messages[*at]) && self.notifies_ann(*at));
        let first = unread
            .iter()
            .min_by_key(|message| message.sent["ts"].as_i64());
        json!([
            unread.len(),
            mentions.count(),
            first.map(|first| &first.sent["id"])
        ])
    }

    /// Waits until both nodes have the same events, and count as the model does.
    async fn check(&mut self, what: &str) {
        let held = |node: &ClusterNode| node.node.shared().store.held();
        wait_until("the logs are equal", async || {
            held(&self.nodes[0]) == held(&self.nodes[1])
        })
        .await;
        for (node, room) in [(0, 0), (0, 1), (1, 0), (1, 1)] {
            let expected = self.expected(room);
            let device = &mut self.devices[node];
            let what = format!("{what}: {expected} in {}", ROOMS[room]);
            wait_until(&what, async || {
                let entry = crate::support::unread::entry(device, ROOMS[room]).await;
                json!([entry["count"], entry["mentions"], entry["first"]["id"]]) == expected
            })
            .await;
        }
    }
}

#[tokio::test]
async fn both_nodes_count_as_the_model_does() {
    let only = std::env::var("CHAT_UNREAD_SEED").map(|seed| seed.parse().unwrap());
    // Most of a run is spent waiting for read markers, which travel in batches.
    let runs = only
        .map_or(1..=4, |seed| seed..=seed)
        .map(|seed| async move {
            let mut run = Run::start(seed).await;
            for step in 0..STEPS {
                run.step().await;
                if !run.is_cut {
                    run.check(&format!("seed {seed}, step {step}")).await;
                }
            }
            for node in run.nodes {
                node.stop().await;
            }
        });
    futures_util::future::join_all(runs).await;
}
