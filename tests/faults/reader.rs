//! The readers of a fault test. Each reader follows two rooms and moves from node to node. On the next node, it asks
//! only for the events that it does not hold yet.

use std::sync::Arc;
use std::time::Duration;

use chat_common::rng::Rng;
use serde_json::{Value, json};
use tokio::time::{Instant, sleep_until};

use crate::connection::{Connection, ConnectionLost, RESPONSE_DEADLINE, User};
use crate::judge::Violation;
use crate::judge::history::VersionVector;
use crate::judge::room_view::RoomView;
use crate::network;
use crate::private_room::{PRIVATE_ROOM, leaks};
use crate::recorder::Recorder;
use crate::writer::ROOMS;

pub const READERS: usize = 4;

/// How often a reader sends a ping. If the node does not respond, the reader moves to another node.
const PING: Duration = Duration::from_millis(500);
/// The numbers of messages that a reader may request per page: the largest allowed number, and two small ones that make
/// the node send several pages.
const PAGE_SIZES: [usize; 3] = [200, 30, 5];
const PAUSE: Duration = Duration::from_millis(20);
/// How long a reader stays disconnected after it has left a working node, in ms. This simulates a sleeping laptop.
const AWAY_MS: (u64, u64) = (0, 2_000);
/// How long a reader stays on a node that does not fail, in milliseconds.
const STAY_MS: (u64, u64) = (2_000, 9_000);

pub struct Reader {
    pub user: User,
    rng: Rng,
    recorder: Arc<Recorder>,
    nodes: usize,
    node: usize,
    page: usize,
    /// One line for each `join` request, with the time, the node and the reader's version vector. The run saves these
    /// lines in a file.
    pub trace: Vec<String>,
    pub views: Vec<RoomView>,
}

impl Reader {
    pub fn new(index: usize, nodes: usize, rng: Rng, recorder: Arc<Recorder>) -> Reader {
        let room = |offset| RoomView::new(ROOMS[(index + offset) % ROOMS.len()]);
        Reader {
            user: User::new(format!("reader-{index}")),
            rng,
            recorder,
            nodes,
            node: index % nodes,
            page: PAGE_SIZES[0],
            trace: Vec::new(),
            views: vec![room(0), room(1)],
        }
    }

    /// Returns whether the reader follows the private room. Other readers must not see anything of that room.
    pub fn is_member(&self) -> bool {
        self.views.iter().any(|view| view.room == PRIVATE_ROOM)
    }

    /// Reads until the end of the run, and returns the reader with everything that it received.
    pub async fn run(mut self) -> Reader {
        let over = self.recorder.stop_readers.subscribe();
        while !*over.borrow() {
            let away = match self.run_session().await {
                Ok(()) => Duration::from_millis(self.rng.between(AWAY_MS.0, AWAY_MS.1)),
                Err(ConnectionLost) => PAUSE,
            };
            sleep_until(Instant::now() + away).await;
            self.page = PAGE_SIZES[self.rng.index(PAGE_SIZES.len())];
            self.node = (self.node + 1) % self.nodes;
        }
        self
    }

    /// Reads from one node until the connection fails or the reader moves to another node.
    async fn run_session(&mut self) -> Result<(), ConnectionLost> {
        let over = self.recorder.stop_readers.subscribe();
        let stay = Duration::from_millis(self.rng.between(STAY_MS.0, STAY_MS.1));
        let until = Instant::now() + stay;
        let mut wire = self.connect().await?;
        let mut heard = Instant::now();
        let mut ping = Instant::now() + PING;
        while Instant::now() < until && !*over.borrow() {
            if let Some(frame) = wire.next_frame(ping).await? {
                heard = Instant::now();
                self.handle_frame(&mut wire, &frame).await?;
            }
            if heard.elapsed() > PING + RESPONSE_DEADLINE {
                return Err(ConnectionLost);
            }
            if Instant::now() >= ping {
                ping = Instant::now() + PING;
                wire.send(json!({"type": "ping"})).await?;
            }
        }
        Ok(())
    }

    /// Connects and joins each room. The requests contain the reader's version vector, so that the node sends only
    /// later events.
    async fn connect(&mut self) -> Result<Connection, ConnectionLost> {
        let address = network::client_address(self.node);
        let mut wire = Connection::open(address, &mut self.user).await?;
        let at = self.recorder.started.elapsed().as_secs_f64();
        for view in &mut self.views {
            let since = view.begin_session();
            let node = network::node_name(self.node);
            let room = &view.room;
            self.trace
                .push(format!("{at:7.2} s  on {node}, {room} since {since:?}"));
            let join =
                json!({"type": "join", "room": view.room, "since": since, "limit": self.page});
            wire.send(join).await?;
        }
        if !self.is_member() {
            for curious in ["join", "history", "search"] {
                let ask = json!({"type": curious, "room": PRIVATE_ROOM, "query": "says"});
                wire.send(ask).await?;
            }
            wire.send(json!({"type": "search", "query": "says"}))
                .await?;
            wire.send(json!({"type": "rooms"})).await?;
        }
        Ok(wire)
    }

    async fn handle_frame(
        &mut self,
        wire: &mut Connection,
        frame: &Value,
    ) -> Result<(), ConnectionLost> {
        if !self.is_member() && leaks(frame) {
            let what = format!("{} sees {frame}", self.user.name);
            self.recorder.add_violation(Violation::new("leaked", what));
        }
        let is_refused =
            ["no_such_room", "forbidden"].contains(&frame["code"].as_str().unwrap_or_default());
        if !self.is_member() && is_refused {
            return Ok(());
        }
        if frame["type"] == "error" {
            // Treats an error as a lost connection, because another node may accept the reader.
            return Err(ConnectionLost);
        }
        let Some(room) = frame["room"].as_str() else {
            return Ok(());
        };
        let Some(view) = self.views.iter_mut().find(|view| view.room == room) else {
            return Ok(());
        };
        let mut found = Vec::new();
        view.apply_frame(frame, &mut found);
        if view.more && matches!(frame["type"].as_str(), Some("room" | "history" | "gap")) {
            wire.send(page_request(view, self.page)).await?;
        }
        for mut violation in found {
            let by = format!("{} on {}, ", self.user.name, network::node_name(self.node));
            violation.description.insert_str(0, &by);
            self.recorder.add_violation(violation);
        }
        Ok(())
    }

    /// After the run: reads from this node until the reader holds all events of the version vector `all`.
    pub async fn catch_up(
        &mut self,
        node: usize,
        all: &VersionVector,
    ) -> Result<(), ConnectionLost> {
        self.node = node;
        self.page = PAGE_SIZES[0];
        let deadline = Instant::now() + RESPONSE_DEADLINE * 10;
        let mut wire = self.connect().await?;
        while !self.has_all(all) {
            let frame = wire.next_frame(deadline).await?.ok_or(ConnectionLost)?;
            self.handle_frame(&mut wire, &frame).await?;
        }
        Ok(())
    }

    fn has_all(&self, all: &VersionVector) -> bool {
        let holds = |view: &RoomView| {
            let held = |(origin, seq): (&String, &u64)| view.held.get(origin) >= Some(seq);
            !view.more && all.iter().all(held)
        };
        self.views.iter().all(holds)
    }
}

fn page_request(view: &RoomView, limit: usize) -> Value {
    json!({"type": "history", "room": view.room, "since": view.held, "limit": limit})
}
