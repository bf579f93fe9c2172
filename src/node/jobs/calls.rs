//! Delivers the calls that clients cannot see in their rooms: `@name` to somebody who is not in the room, and a new
//! message in a conversation that is closed. Also records whom `@here` has reached.
//!
//! It runs beside the publishing task, so that no message waits for it.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use chat_markup::{Calls, signed_names};
use chat_protocol::register::Register;
use chat_protocol::requests::ExtensionBody;
use chat_protocol::server::Message;
use chat_protocol::text::clean;
use chat_protocol::{RoomKey, RoomName, RoomNameExt, Ts, Uid, UserName};
use tokio::sync::mpsc;

use crate::shared::Shared;
use crate::store::{Committed, Outcome, Reader, UpdateKind};

/// Maximum messages that wait. Beyond it, all watchers are told to ask for their counts again.
const QUEUE_MAX: usize = 1024;

/// A message that arrives later than this many microseconds, for example after a partition, has not found the people
/// online who are now.
const HERE_FRESH_US: i64 = 60_000_000;

/// A message that can call somebody, or has stopped doing so.
struct Candidate {
    room: RoomName,
    message: Message,
    /// False after an edit or a deletion.
    is_new: bool,
}

/// The publishing task's end of the queue.
pub(crate) struct CallQueue {
    candidates: mpsc::Sender<Candidate>,
    has_overflowed: Arc<AtomicBool>,
}

impl CallQueue {
    pub(super) fn offer(&self, batch: &[Committed]) {
        for candidate in batch.iter().filter_map(candidate) {
            if self.candidates.try_send(candidate).is_err() {
                self.has_overflowed.store(true, Ordering::Relaxed);
            }
        }
    }
}

/// Returns the queue, and the task that works on it until the node stops.
pub(crate) fn start(shared: Arc<Shared>) -> (CallQueue, impl Future<Output = ()>) {
    let (candidates, mut waiting) = mpsc::channel(QUEUE_MAX);
    let has_overflowed = Arc::new(AtomicBool::new(false));
    let queue = CallQueue {
        candidates,
        has_overflowed: Arc::clone(&has_overflowed),
    };
    let task = async move {
        while let Some(Some(next)) = shared.stop.run_until_cancelled(waiting.recv()).await {
            deliver(&shared, next).await;
            if waiting.is_empty() && has_overflowed.swap(false, Ordering::Relaxed) {
                let notice = ExtensionBody::UnreadChanged { room: None };
                shared.tell_watchers(&shared.watchers.all(), notice);
            }
        }
    };
    (queue, task)
}

fn candidate(committed: &Committed) -> Option<Candidate> {
    let RoomKey::Room(room) = &committed.event.room else {
        return None;
    };
    let may_call = |message: &Message| {
        room.is_of_conversation() || message.text.as_ref().is_some_and(|text| text.contains('@'))
    };
    let (message, is_new) = match &committed.outcome {
        Outcome::Message(message) if may_call(message) => (message, true),
        Outcome::Updated { kind, view } if *kind != UpdateKind::Reactions => (view, false),
        _ => return None,
    };
    Some(Candidate {
        room: room.clone(),
        message: message.clone(),
        is_new,
    })
}

async fn deliver(shared: &Shared, candidate: Candidate) {
    let Candidate {
        room,
        message,
        is_new,
    } = candidate;
    let key = RoomKey::Room(room.clone());
    let mut called = absent_and_called(shared, &room, &message);
    if !is_new {
        called.extend(shared.watchers.called_from(&room));
        for uid in &called {
            shared.show_unread_changed(uid, Some(&key));
        }
        return;
    }
    for uid in &called {
        shared.watchers.set_called_from(uid, &room, true);
        let mut message = Box::new(message.clone());
        shared.view(&key, uid).apply_to(&mut message);
        shared.tell_watchers([uid], ExtensionBody::Mentioned { message });
    }
    let text = message.text.as_deref().unwrap_or_default();
    if Calls::of(text, &[], &[]).here && shared.now().0 - message.ts.0 < HERE_FRESH_US {
        record_here(shared, &room, &message.uid, message.ts).await;
    }
}

/// Returns the watchers whom the message calls, and who may see the room but are not in it.
fn absent_and_called(shared: &Shared, room: &RoomName, message: &Message) -> BTreeSet<Uid> {
    let mut called = match room.is_of_conversation() {
        true => shared.private_members(room).into_iter().collect(),
        false => called_by_name(shared, message.text.as_deref().unwrap_or_default()),
    };
    let key = RoomKey::Room(room.clone());
    let is_in_room = |uid: &Uid| {
        shared
            .people()
            .presence
            .rooms_of(uid)
            .any(|open| open == room)
    };
    let ignores_author = |uid: &Uid| {
        let ignored = shared
            .accounts
            .look(|accounts| accounts.settings(uid).ignore);
        ignored
            .iter()
            .flatten()
            .any(|ignored| ignored.uid == message.uid)
    };
    called.retain(|uid| {
        *uid != message.uid && !is_in_room(uid) && shared.may_see(&key, uid) && !ignores_author(uid)
    });
    called
}

fn called_by_name(shared: &Shared, text: &str) -> BTreeSet<Uid> {
    let cleaned = clean(text, true);
    let words: BTreeSet<&str> = signed_names(&cleaned).collect();
    let called = words.into_iter().filter_map(|word| {
        let name = UserName::parse(word).ok()?;
        let uid = {
            let people = shared.people();
            people.names.resolve(&name, &people.presence)?
        };
        let is_called = shared.watchers.contains(&uid)
            && Calls::of(text, &shared.mention_names(&uid), &[]).signed_name;
        is_called.then_some(uid)
    });
    called.collect()
}

/// Records for this node's users in the room that they were online at the time of a message with `@here`.
async fn record_here(shared: &Shared, room: &RoomName, author: &Uid, ts: Ts) {
    let users: Vec<Uid> = {
        let people = shared.people();
        let users = people.presence.users(room, usize::MAX).into_iter();
        let users = users.map(|user| user.uid);
        users
            .filter(|uid| uid != author && people.presence.is_local(uid))
            .collect()
    };
    let key = RoomKey::Room(room.clone());
    let registers = users
        .iter()
        .map(|uid| Register::unread_marks(uid, key.clone()));
    let registers: Vec<_> = registers.collect();
    let read = move |reader: &Reader| {
        let rows = registers
            .iter()
            .map(|register| Ok(register.here_row(&reader.register(register)?, ts)));
        rows.filter_map(Result::transpose).collect()
    };
    match shared.store.read(read).await {
        Ok(rows) => drop(shared.remember_rows(rows).await),
        Err(error) => tracing::warn!(%error, "cannot record whom @here has reached"),
    }
    for uid in &users {
        shared.show_unread_changed(uid, Some(&key));
    }
}
