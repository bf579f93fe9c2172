//! Delivers the notifications that clients cannot see in their rooms: `@name` to somebody who is not in the room, a new
//! message in a conversation that is closed, and a reply in a followed thread. Also records whom `@here` has reached, and
//! tells an author of mentions that notify nobody.
//!
//! It runs beside the publishing task, so that no message waits for it.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use chat_markup::Mentions;
use chat_protocol::register::Register;
use chat_protocol::server::Message;
use chat_protocol::{RoomKey, RoomName, ServerFrame, Ts, Uid};
use tokio::sync::mpsc;

use super::followed_threads::states_for_followers;
use crate::features::mentions::{self, RecentMentions};
use crate::features::threads::{self, reply_effect};
use crate::shared::Shared;
use crate::shared::watchers::CountChange;
use crate::store::{Committed, Outcome, Reader, StoreError, UpdateKind};

/// Maximum messages that wait. Beyond it, all watchers are told to ask for their counts again.
const QUEUE_MAX: usize = 1024;

/// A message that arrives later than this, for example after a partition, has not found the people online who are now,
/// and its author has moved on.
const FRESH_FOR: Duration = Duration::from_mins(1);

/// A message that can notify somebody, or has stopped doing so.
struct Candidate {
    room: RoomKey,
    message: Message,
    /// False after an edit or a deletion.
    is_new: bool,
}

/// The publishing task's end of the queue.
pub(crate) struct MentionQueue {
    candidates: mpsc::Sender<Candidate>,
    has_overflowed: Arc<AtomicBool>,
}

impl MentionQueue {
    pub(crate) fn offer(&self, batch: &[Committed]) {
        for candidate in batch.iter().filter_map(candidate) {
            if self.candidates.try_send(candidate).is_err() {
                self.has_overflowed.store(true, Ordering::Relaxed);
            }
        }
    }
}

/// Returns the queue, and the task that works on it until the node stops.
pub(crate) fn start_mention_notices(
    shared: Arc<Shared>,
) -> (MentionQueue, impl Future<Output = ()>) {
    let (candidates, mut waiting) = mpsc::channel(QUEUE_MAX);
    let has_overflowed = Arc::new(AtomicBool::new(false));
    let queue = MentionQueue {
        candidates,
        has_overflowed: Arc::clone(&has_overflowed),
    };
    let mut recent = RecentMentions::since(shared.now());
    let task = async move {
        while let Some(Some(next)) = shared.stop.run_until_cancelled(waiting.recv()).await {
            let text = next.message.text.as_deref().unwrap_or_default();
            let named = mentions::people_named_in(&shared, text, next.message.ts);
            notify_added_people(&shared, &next, &named, &mut recent);
            deliver(&shared, next, named).await;
            if waiting.is_empty() && has_overflowed.swap(false, Ordering::Relaxed) {
                let everybody = shared.watchers.all();
                shared.tell_watchers(&everybody, ServerFrame::ThreadsChanged { state: None });
                everybody
                    .iter()
                    .for_each(|uid| shared.show_unread_changed(uid, None));
            }
        }
    };
    (queue, task)
}

fn candidate(committed: &Committed) -> Option<Candidate> {
    let room = &committed.event.room;
    let may_notify = |message: &Message| {
        matches!(room, RoomKey::Room(name) if name.is_of_conversation())
            || (message.reply_to.is_some() && !message.origin.is_of_import())
            || message.text.as_ref().is_some_and(|text| text.contains('@'))
    };
    let (message, is_new) = match &committed.outcome {
        Outcome::Message(message) if may_notify(message) => (message, true),
        Outcome::Updated { kind, view } if *kind != UpdateKind::Reactions => (view, false),
        _ => return None,
    };
    Some(Candidate {
        room: room.clone(),
        message: message.clone(),
        is_new,
    })
}

/// `named` are the people whom the message mentions with `@`.
async fn deliver(shared: &Arc<Shared>, candidate: Candidate, named: BTreeSet<Uid>) {
    let Candidate {
        room,
        message,
        is_new,
    } = candidate;
    tell_of_uncalled(shared, &room, &message);
    if is_new
        && message.reply_to.is_some()
        && let Err(error) = notify_followers(shared, &room, &message).await
    {
        tracing::warn!(%error, "cannot notify the followers of a thread");
    }
    if let RoomKey::Room(name) = room {
        notify_in_room(shared, name, message, named, is_new).await;
    }
}

/// Alerts the clients of the people whom an edit adds, whether they are in the room or not.
fn notify_added_people(
    shared: &Shared,
    candidate: &Candidate,
    named: &BTreeSet<Uid>,
    recent: &mut RecentMentions,
) {
    let Candidate {
        room,
        message,
        is_new,
    } = candidate;
    // Each message of a conversation has notified all its people.
    if !matches!(room, RoomKey::Room(name) if !name.is_of_conversation()) {
        return;
    }
    if *is_new {
        return recent.record(&message.id, message.ts, named.clone(), shared.now());
    }
    for uid in mentions::people_added_by_edit(shared, message, recent) {
        if mentions::can_be_notified(shared, &uid, room) && !ignores(shared, &uid, &message.uid) {
            let mut message = Box::new(message.clone());
            shared.access().view(room, &uid).apply_to(&mut message);
            shared.tell_watchers([&uid], ServerFrame::Mentioned { message });
        }
    }
}

fn ignores(shared: &Shared, uid: &Uid, author: &Uid) -> bool {
    let ignored = shared
        .accounts
        .read(|accounts| accounts.settings(uid).ignore);
    ignored.iter().flatten().any(|user| user.uid == *author)
}

fn tell_of_uncalled(shared: &Shared, room: &RoomKey, message: &Message) {
    let is_fresh = shared.now().since(message.edited.unwrap_or(message.ts)) < FRESH_FOR;
    let text = message
        .text
        .as_deref()
        .filter(|_| is_fresh && shared.watchers.contains(&message.uid));
    let words = text.map_or_else(Vec::new, |text| {
        mentions::uncalled_words(shared, text, room, message.ts, &message.uid)
    });
    if !words.is_empty() {
        let room = shared.access().room_label(room, &message.uid);
        let id = message.id.clone();
        shared.tell_watchers([&message.uid], ServerFrame::Uncalled { room, id, words });
    }
}

async fn notify_followers(
    shared: &Arc<Shared>,
    room: &RoomKey,
    reply: &Message,
) -> Result<(), StoreError> {
    let node = Arc::clone(shared);
    let key = room.clone();
    let id = reply.id.clone();
    let ts = reply.ts;
    let read_at = shared.watchers.reading_stamp();
    let logs = shared.held_logs(Arc::new(shared.store.held()));
    let read = shared.store.read(move |reader| {
        let with_states = |effect| {
            (
                states_for_followers(&node, reader, &logs, &key, &effect),
                effect,
            )
        };
        Ok(reply_effect(&node, reader, &key, &id, ts)?.map(with_states))
    });
    let Some((mut states, effect)) = read.await? else {
        return Ok(());
    };
    if effect.is_broadcast {
        threads::show_broadcast(shared, room, &reply.id);
    }
    if !effect.rows.is_empty() {
        // Every node stores the same rows, so they need not travel at once.
        let changed = shared.store.merge_soft(effect.rows).await?;
        shared.replicator().soft_written(&changed);
    }
    for uid in &effect.notified {
        if !shared.watchers.contains(uid) || !shared.access().may_see(room, uid) {
            continue;
        }
        let thread = effect.thread.clone();
        let mut message = Box::new(reply.clone());
        shared.access().view(room, uid).apply_to(&mut message);
        let state = states.remove(uid);
        if shared.has_session_in(uid, room) {
            shared.tell_thread_state(uid, state, read_at, |state| ServerFrame::ThreadCalled {
                thread,
                message,
                state,
            });
            shared.show_count_change(uid, Some(room), CountChange::Reply(reply.id.clone()));
        } else if effect.notified_outside.contains(uid) {
            shared.tell_thread_state(uid, state, read_at, |state| ServerFrame::ThreadsChanged {
                state,
            });
            // One that names the user comes as any other mention does.
            if !mentions::people_named_in(
                shared,
                reply.text.as_deref().unwrap_or_default(),
                reply.ts,
            )
            .contains(uid)
            {
                shared.tell_watchers([uid], ServerFrame::Mentioned { message });
            }
        }
    }
    // Their clients have counted a reply to their own message as a mention.
    effect
        .stopped
        .iter()
        .for_each(|uid| shared.show_unread_changed(uid, Some(room)));
    Ok(())
}

async fn notify_in_room(
    shared: &Shared,
    room: RoomName,
    message: Message,
    named: BTreeSet<Uid>,
    is_new: bool,
) {
    let key = RoomKey::Room(room.clone());
    let mut notified = absent_and_notified(shared, &room, &message, named);
    if !is_new {
        notified.extend(shared.watchers.mentioned_in(&room));
        for uid in &notified {
            shared.show_unread_changed(uid, Some(&key));
        }
        return;
    }
    for uid in &notified {
        let mut message = Box::new(message.clone());
        shared.access().view(&key, uid).apply_to(&mut message);
        shared.watchers.set_mentioned_in(uid, &room, true);
        let notice = if shared.has_session_in(uid, &key) {
            ServerFrame::Called { message }
        } else {
            ServerFrame::Mentioned { message }
        };
        shared.tell_watchers([uid], notice);
    }
    let text = message.text.as_deref().unwrap_or_default();
    if Mentions::of(text, &[], &[]).here && shared.now().since(message.ts) < FRESH_FOR {
        record_here(shared, &room, &message.uid, message.ts).await;
    }
}

/// Returns the watchers whom the message notifies, and who may see the room but have a session outside of it.
fn absent_and_notified(
    shared: &Shared,
    room: &RoomName,
    message: &Message,
    named: BTreeSet<Uid>,
) -> BTreeSet<Uid> {
    let mut notified = if room.is_of_conversation() {
        shared.access().private_members(room).into_iter().collect()
    } else {
        named
    };
    let key = RoomKey::Room(room.clone());
    notified.retain(|uid| {
        shared.watchers.contains(uid)
            && *uid != message.uid
            && (!shared.has_session_in(uid, &key)
                || shared.lock_people().presence.has_session_outside(uid, room))
            && shared.access().may_see(&key, uid)
            && !ignores(shared, uid, &message.uid)
    });
    notified
}

/// Records for this node's users in the room that they were online at the time of a message with `@here`.
async fn record_here(shared: &Shared, room: &RoomName, author: &Uid, ts: Ts) {
    let users: Vec<Uid> = {
        let people = shared.lock_people();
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
