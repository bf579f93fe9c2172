//! Tests of the store, and the functions that they share.

mod current_message;
mod damage;
mod data_folder;
mod disk_limits;
mod erasing;
mod expiry;
mod large_steps;
mod marks;
mod mention_index;
mod merging;
mod message_id_index;
mod migrations;
mod query_cost;
mod reading;
mod room_logs;
mod room_sync;
mod soft_state;
mod thread_index;
mod updates;

use std::sync::Arc;
use std::time::Duration;

use chat_protocol::server::Message;
use chat_protocol::{Body, MessageId, Nonce, RoomKey, RoomName, Text, Ts, Uid, UserName};
use tempfile::TempDir;

use super::*;

/// The time at which the tests begin.
const START: Ts = Ts(1_763_800_000_000_000);

const ALICE: &str = "aaaa2222";
const BOB: &str = "bbbb3333";

/// A store in a temporary folder, with a clock that the test sets.
struct TestStore {
    store: Store,
    commits: Commits,
    /// Committed events that the test has not read yet.
    taken: Vec<Committed>,
    clock: Arc<ManualClock>,
    dir: TempDir,
    marks_dir: TempDir,
}

impl TestStore {
    fn start(node: &str) -> TestStore {
        TestStore::at(tempfile::tempdir().unwrap(), node)
    }

    fn at(dir: TempDir, node: &str) -> TestStore {
        let clock = Arc::new(ManualClock::at(START));
        let marks_dir = tempfile::tempdir().unwrap();
        let (store, commits) =
            Store::open(dir.path(), marks_dir.path(), node, clock.clone()).unwrap();
        TestStore {
            store,
            commits,
            taken: Vec::new(),
            clock,
            dir,
            marks_dir,
        }
    }

    /// Closes the store cleanly and opens it again.
    async fn restart(self, node: &str) -> TestStore {
        self.store.close().await;
        let dir = self.dir.path();
        let marks = self.marks_dir.path();
        let (store, commits) = Store::open(dir, marks, node, self.clock.clone()).unwrap();
        TestStore {
            store,
            commits,
            taken: Vec::new(),
            ..self
        }
    }

    async fn send(&mut self, text: &str) -> WriteReceipt {
        let nonce = text.replace(' ', "-");
        self.submit(new_event(ALICE, &nonce, message_body(text)))
            .await
            .unwrap()
    }

    async fn submit(&mut self, event: NewEvent) -> Result<WriteReceipt, StoreError> {
        self.clock.advance(Duration::from_millis(1));
        let placed = self.store.submit(event).await;
        while let Some(batch) = self.commits.try_next() {
            self.taken.extend(batch);
        }
        placed
    }

    async fn apply(&mut self, nonce: &str, body: Body) -> WriteReceipt {
        self.submit(new_event(ALICE, nonce, body)).await.unwrap()
    }

    /// Stops the store, changes its file as another program would, and starts it again.
    async fn restart_after(self, sql: &str) -> TestStore {
        self.store.close().await;
        let file = self.dir.path().join(disk::data_folder::LOG_FILE);
        rusqlite::Connection::open(file)
            .unwrap()
            .execute_batch(sql)
            .unwrap();
        self.restart("n1").await
    }

    /// Returns all events committed since the last call.
    fn committed(&mut self) -> Vec<Committed> {
        let rest = std::iter::from_fn(|| self.commits.try_next()).flatten();
        self.taken.drain(..).chain(rest).collect()
    }

    fn row_count(&self, table: &str) -> u32 {
        let count = |reader: &Reader| {
            Ok(reader
                .conn()
                .query_row(&format!("SELECT count(*) FROM {table}"), [], |row| {
                    row.get(0)
                })?)
        };
        self.store.read_blocking(count).unwrap()
    }

    async fn expire_before(&self, cutoff: Ts) {
        while self.store.expire(None, cutoff).await.unwrap().more {}
    }

    fn newest(&self, limit: usize) -> Page {
        let held = self.store.held();
        self.store
            .read_blocking(|reader| reader.newest(&lobby(), limit, &held))
            .unwrap()
    }

    /// Returns the texts of the messages in the lobby, oldest first.
    fn texts(&self) -> Vec<String> {
        texts(&self.newest(200).messages)
    }

    /// Returns all events of this store, to pass them to another one.
    fn log(&self) -> Vec<Arc<Event>> {
        let events = self.store.read_blocking(|reader| {
            let mut events = Vec::new();
            for (origin, _) in reader.held()?.iter() {
                events.extend(reader.events_after(origin, 0, usize::MAX, usize::MAX)?);
            }
            Ok(events)
        });
        events.unwrap()
    }
}

/// Returns the first messages of an import's log.
fn imported(count: u64) -> Vec<Arc<Event>> {
    let origin = Origin::of_import(&uid(BOB));
    let event = |seq: u64| {
        Arc::new(Event {
            origin: origin.clone(),
            seq,
            ts: START - Duration::from_hours(1) + Duration::from_millis(seq),
            room: lobby(),
            uid: uid(BOB),
            name: UserName::parse("bob").unwrap(),
            nonce: Nonce::parse(&format!("old{seq}")).unwrap(),
            body: message_body("imported"),
        })
    };
    (1..=count).map(event).collect()
}

fn lobby() -> RoomKey {
    RoomKey::Room(RoomName::parse("lobby").unwrap())
}

fn uid(text: &str) -> Uid {
    Uid::parse(text).unwrap()
}

fn id(by: &str, nonce: &str) -> MessageId {
    MessageId::new(&uid(by), &Nonce::parse(nonce).unwrap())
}

fn message_body(text: &str) -> Body {
    Body::Message {
        text: Text::parse(text).unwrap(),
        reply_to: None,
    }
}

fn reply_body(to: &MessageId, text: &str) -> Body {
    Body::Message {
        text: Text::parse(text).unwrap(),
        reply_to: Some(to.clone()),
    }
}

fn edit_body(id: &MessageId, text: &str) -> Body {
    Body::Edit {
        id: id.clone(),
        text: Text::parse(text).unwrap(),
    }
}

fn reaction_body(id: &MessageId, emoji: &str, on: bool) -> Body {
    Body::React {
        id: id.clone(),
        emoji: emoji.to_owned(),
        on,
    }
}

fn deletion_body(id: &MessageId) -> Body {
    Body::Delete { id: id.clone() }
}

/// Returns a new event in the lobby. `by` is the id of its author.
fn new_event(by: &str, nonce: &str, body: Body) -> NewEvent {
    NewEvent {
        room: lobby(),
        uid: uid(by),
        name: UserName::parse(match by {
            ALICE => "alice",
            BOB => "bob",
            other => other,
        })
        .unwrap(),
        nonce: Nonce::parse(nonce).unwrap(),
        body,
        after: None,
    }
}

fn texts(messages: &[Message]) -> Vec<String> {
    let text = |m: &Message| m.text.clone().unwrap_or("(deleted)".to_owned());
    messages.iter().map(text).collect()
}
