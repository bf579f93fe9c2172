//! Fills a node with a team and a history in which everything grows with one factor. At the factor 1, each list is
//! already longer than a page.

use std::sync::Arc;
use std::time::Duration;

use chat_protocol::fact::{Author, Change};
use chat_protocol::register::{MessageKey, Register, Stamped};
use chat_protocol::soft::SoftRow;
use chat_protocol::{
    Body, Event, MessageId, Nonce, Origin, RoomKey, RoomName, Text, Ts, Uid, UserName,
};
use serde_json::{Value, json};

use crate::shared::Shared;

const MEMBERS: usize = 520;
const ROOMS: usize = 520;
const THREADS: usize = 70;
const REPLIES: usize = 420;
const EDITS: usize = 100;
const EVENT_EVERY: Duration = Duration::from_hours(1);

struct History {
    begins: Ts,
    events: Vec<Arc<Event>>,
    rows: Vec<SoftRow>,
}

/// In the room `ops`, the user has the thread `incident`, the often edited message `status`, and many short threads that
/// they have read and saved. The ids of the last ten members, and the names of the last ten rooms, follow `zzzzzz`.
pub(super) async fn grow(shared: &Shared, user: &Uid, factor: usize) {
    let name = |kind: &str, at: usize| format!("{}{kind}{at}", if at < 10 { "zzzzzz" } else { "" });
    let members = (0..MEMBERS * factor).flat_map(|at| {
        [
            json!({"kind": "password", "uid": name("member", at), "hash": "unusable"}),
            json!({"kind": "name", "uid": name("member", at), "name": format!("person{at}")}),
        ]
    });
    for some in Vec::from_iter(members).chunks(40) {
        decide(shared, some).await;
    }
    decide(
        shared,
        &[json!({"kind": "rank", "uid": user, "rank": "owner"})],
    )
    .await;
    let count = (2 * THREADS + REPLIES + EDITS) * factor + 3;
    let mut history = History {
        begins: shared.now() - EVENT_EVERY * count as u32,
        events: Vec::new(),
        rows: vec![Register::following_since().since_row(Ts(1))],
    };
    history
        .rows
        .extend((0..ROOMS * factor).map(|at| SoftRow::Room {
            room: RoomName::parse(&name("room", at)).unwrap(),
        }));
    history.write(user, factor);
    shared.store.ingest(history.events).await.unwrap();
    shared.store.merge_soft(history.rows).await.unwrap();
}

pub(super) async fn decide(shared: &Shared, changes: &[Value]) {
    let changes: Vec<Change> = serde_json::from_value(changes.into()).unwrap();
    assert!(changes.iter().all(|it| it.uid().is_some()), "{changes:?}");
    shared.decide(Author::Machine, "", changes).await.unwrap();
}

impl History {
    fn write(&mut self, user: &Uid, factor: usize) {
        let member = |at: usize| Uid::parse(&format!("member{}", 10 + at % 5)).unwrap();
        let text = |at: usize| Text::parse(&format!("@ann the queue has {at} jobs")).unwrap();
        let message = |at: usize, to: Option<&MessageId>| Body::Message {
            text: text(at),
            reply_to: to.cloned(),
        };
        let [incident, status] =
            ["incident", "status"].map(|nonce| self.add(user, nonce, message(0, None)).0);
        for at in 0..REPLIES * factor {
            self.add(&member(at), &format!("r{at}"), message(at, Some(&incident)));
        }
        for at in 0..EDITS * factor {
            self.add(
                user,
                &format!("e{at}"),
                Body::Edit {
                    id: status.clone(),
                    text: text(at),
                },
            );
        }
        for at in (0..THREADS * factor).rev() {
            let (root, asked) = self.add(user, &format!("q{at}"), message(at, None));
            let (reply, answered) =
                self.add(&member(at), &format!("a{at}"), message(at, Some(&root)));
            let key = MessageKey::of(&root);
            let choice = Stamped::default().turned(answered, true);
            self.rows
                .push(Register::thread(user, ops(), &key).read_row(answered));
            self.rows.push(
                Register::read_alone(user, ops(), &MessageKey::of(&reply)).alone_row(answered),
            );
            self.rows
                .extend(Register::saved(user, ops(), &key).choice_rows(asked, choice, None));
        }
        let Event { origin, seq, .. } = Event::clone(self.events.last().unwrap());
        self.rows.push(SoftRow::Read {
            uid: user.clone(),
            room: ops(),
            origin,
            seq,
        });
    }

    fn add(&mut self, uid: &Uid, nonce: &str, body: Body) -> (MessageId, Ts) {
        let seq = self.events.len() as u64 + 1;
        let nonce = Nonce::parse(nonce).unwrap();
        let id = MessageId::new(uid, &nonce);
        let ts = self.begins + EVENT_EVERY * seq as u32;
        let origin = Origin::parse("n0-past").unwrap();
        let name = UserName::parse(uid.as_str()).unwrap();
        self.events.push(Arc::new(Event {
            origin,
            seq,
            ts,
            room: ops(),
            uid: uid.clone(),
            name,
            nonce,
            body,
        }));
        (id, ts)
    }
}

pub(super) fn ops() -> RoomKey {
    RoomKey::Room(RoomName::parse("ops").unwrap())
}
