//! The writers of a fault test. Each writer sends one operation after the other. It repeats an operation, if necessary
//! on other nodes, until a node acknowledges the operation. All attempts have the same nonce, the client's id for the
//! operation, so that the nodes store it only once.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use chat_common::rng::Rng;
use serde_json::{Value, json};
use tokio::time::{Instant, sleep_until};

use crate::connection::{Connection, ConnectionLost, User};
use crate::judge::Violation;
use crate::judge::history::{Ack, Action, Op, parse_position};
use crate::network;
use crate::recorder::{Recorder, now_us};

pub const WRITERS: usize = 10;
pub const ROOMS: [&str; 4] = ["lobby", "ops", "deploys", "random"];

/// How many recent messages a writer remembers, so that it can edit, delete or react to them.
const REMEMBERED: usize = 40;
/// The pause before a writer repeats a refused operation.
const PAUSE: Duration = Duration::from_millis(50);
/// How many times a writer retries an edit, a deletion or a reaction after the error `no_such_message`.
const REFUSALS_MAX: usize = 4;
/// When the test tells the writers to stop, they stop retrying operations that are older than this.
const GIVE_UP: Duration = Duration::from_secs(5);

pub struct Writer {
    index: usize,
    pub user: User,
    rng: Rng,
    recorder: Arc<Recorder>,
    nodes: usize,
    node: usize,
    connection: Option<Connection>,
    /// The newest timestamp that the writer has seen in each room. The writer sends it in the `after` field of its
    /// requests, and the node must give the new event a later timestamp.
    newest: BTreeMap<String, i64>,
    /// Recent messages, as pairs of room and message id. `own` holds this writer's messages, which it may edit or
    /// delete. `others` holds other users' messages, to which it may react.
    own: VecDeque<(String, String)>,
    others: VecDeque<(String, String)>,
    written: u64,
}

impl Writer {
    pub fn new(index: usize, nodes: usize, rng: Rng, recorder: Arc<Recorder>) -> Writer {
        Writer {
            index,
            user: User::new(format!("writer-{index}")),
            rng,
            recorder,
            nodes,
            node: index % nodes,
            connection: None,
            newest: BTreeMap::new(),
            own: VecDeque::new(),
            others: VecDeque::new(),
            written: 0,
        }
    }

    /// Sends operations at intervals of `pace`, until the run tells the writers to stop.
    pub async fn run(mut self, pace: Duration) {
        let quiet = self.recorder.stop_writers.subscribe();
        let mut next = Instant::now();
        while !*quiet.borrow() {
            if self.user.uid.is_empty() {
                // Connects first, because the writer needs its user id to record an operation.
                if self.connect().await.is_err() {
                    self.next_node();
                    sleep_until(Instant::now() + PAUSE).await;
                }
                continue;
            }
            // Sometimes moves to another node although nothing has failed, so that restarted nodes get clients again.
            if self.rng.index(100) == 0 {
                self.next_node();
            }
            let op = self.next_op();
            self.write(op).await;
            // After an outage the writer keeps its pace, and does not send the delayed operations all at once.
            next = (next + pace).max(Instant::now());
            sleep_until(next).await;
        }
    }

    /// Returns the next operation, mostly a message.
    fn next_op(&mut self) -> Op {
        self.written += 1;
        let room = ROOMS[(self.index + self.rng.index(2)) % ROOMS.len()].to_owned();
        let text = format!("{} says {}", self.user.name, self.written);
        let own = self.random_message(true);
        let other = self.random_message(false);
        let (room, action) = match (self.rng.index(100), own, other) {
            (0..8, Some((room, id)), _) => (room, Action::Edit { id, text }),
            (8..11, Some((room, id)), _) => {
                self.own.retain(|(_, known)| *known != id);
                (room, Action::Delete { id })
            }
            (11..20, _, Some((room, id))) => {
                let emoji = ["👍", "🎉", "👀"][self.rng.index(3)].to_owned();
                let on = self.rng.index(4) != 0;
                (room, Action::React { id, emoji, on })
            }
            (20, ..) => (room, Action::Topic { text }),
            _ => (room, Action::Message { text }),
        };
        Op {
            uid: self.user.uid.clone(),
            nonce: format!("{}-{:06}", self.index, self.written),
            after: self.newest.get(&room).copied().unwrap_or(0),
            room,
            action,
            requested_us: now_us(),
            acks: Vec::new(),
        }
    }

    fn random_message(&mut self, own: bool) -> Option<(String, String)> {
        let known = if own { &self.own } else { &self.others };
        let at = self.rng.index(known.len());
        known.get(at).cloned()
    }

    /// Sends an operation until a node acknowledges it.
    async fn write(&mut self, op: Op) {
        let number = self.recorder.add_op(op.clone());
        let begun = Instant::now();
        let quiet = self.recorder.stop_writers.subscribe();
        let mut refusals = 0;
        loop {
            if *quiet.borrow() && begun.elapsed() > GIVE_UP {
                return;
            }
            match self.send_op(&op).await {
                Ok(answer) if answer["type"] == "error" => {
                    self.recorder.increment(&self.recorder.refused);
                    let code = answer["code"].as_str().unwrap_or_default().to_owned();
                    match code.as_str() {
                        "unavailable" => self.next_node(),
                        // Either the target message has not reached this node yet, or this request is a deletion whose
                        // earlier attempt succeeded.
                        "no_such_message" if refusals < REFUSALS_MAX => refusals += 1,
                        "no_such_message" => return self.recorder.add_answer(self.index),
                        _ => {
                            let what = format!("{op:?} was answered by {answer}");
                            self.recorder.add_violation(Violation::new("refused", what));
                            return;
                        }
                    }
                    sleep_until(Instant::now() + PAUSE).await;
                }
                Ok(answer) => return self.handle_ack(number, &op, &answer),
                Err(ConnectionLost) => {
                    self.recorder.increment(&self.recorder.retries);
                    self.next_node();
                    // A refused connection fails immediately, so this pause prevents a busy loop.
                    sleep_until(Instant::now() + PAUSE / 5).await;
                }
            }
        }
    }

    async fn send_op(&mut self, op: &Op) -> Result<Value, ConnectionLost> {
        let mut frame = match &op.action {
            Action::Message { text } => json!({"type": "send", "text": text}),
            Action::Edit { id, text } => json!({"type": "edit", "id": id, "text": text}),
            Action::Delete { id } => json!({"type": "delete", "id": id}),
            Action::React { id, emoji, on } => {
                json!({"type": "react", "id": id, "emoji": emoji, "on": on})
            }
            Action::Topic { text } => json!({"type": "topic", "topic": text}),
        };
        frame["room"] = json!(op.room);
        frame["nonce"] = json!(op.nonce);
        frame["after"] = json!(op.after);
        if self.connection.is_none() {
            self.connect().await?;
        }
        let Some(mut wire) = self.connection.take() else {
            return Err(ConnectionLost);
        };
        let answer = wire
            .request(frame, |frame| self.handle_frame(frame))
            .await?;
        self.connection = Some(wire);
        Ok(answer)
    }

    fn handle_ack(&mut self, number: usize, op: &Op, answer: &Value) {
        let Some(place) = parse_position(answer) else {
            let what = format!("{op:?} was answered by {answer}");
            return self
                .recorder
                .add_violation(Violation::new("malformed", what));
        };
        let newest = self.newest.entry(op.room.clone()).or_default();
        *newest = (*newest).max(place.ts);
        if matches!(op.action, Action::Message { .. }) {
            remember(&mut self.own, (op.room.clone(), op.id()));
        }
        let ack = Ack {
            node: network::node_name(self.node),
            at_us: now_us(),
            position: place,
            copies: answer["copies"].as_u64().unwrap_or(1),
        };
        self.recorder.add_ack(number, ack);
        self.recorder.add_answer(self.index);
    }

    /// Updates the room's newest timestamp from a frame. If the frame is another user's message, adds the message to
    /// `others`.
    fn handle_frame(&mut self, frame: &Value) {
        let (Some(room), Some(ts)) = (frame["room"].as_str(), frame["ts"].as_i64()) else {
            return;
        };
        let newest = self.newest.entry(room.to_owned()).or_default();
        *newest = (*newest).max(ts);
        if frame["type"] == "new_message"
            && let Some(id) = frame["id"].as_str()
            && frame["uid"] != self.user.uid.as_str()
        {
            remember(&mut self.others, (room.to_owned(), id.to_owned()));
        }
    }

    async fn connect(&mut self) -> Result<(), ConnectionLost> {
        let address = network::client_address(self.node);
        let mut wire = Connection::open(address, &mut self.user).await?;
        for offset in 0..2 {
            let room = ROOMS[(self.index + offset) % ROOMS.len()];
            let join = json!({"type": "join", "room": room, "limit": 1});
            let answer = wire.request(join, |frame| self.handle_frame(frame)).await?;
            let messages = answer["messages"].as_array().into_iter().flatten();
            for message in messages {
                self.handle_frame(message);
            }
        }
        self.connection = Some(wire);
        Ok(())
    }

    fn next_node(&mut self) {
        self.recorder.increment(&self.recorder.moves);
        self.connection = None;
        self.node = (self.node + 1) % self.nodes;
    }
}

fn remember(list: &mut VecDeque<(String, String)>, item: (String, String)) {
    list.push_back(item);
    if list.len() > REMEMBERED {
        list.pop_front();
    }
}
