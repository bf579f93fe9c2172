//! Carries out attempts. Each waits for a free request, checks the notes against the store, sends, and records the result.

use std::collections::HashMap;
use std::panic::AssertUnwindSafe;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use chat_common::crashes;
use chat_protocol::notify::{NotifyLevel, TargetKind};
use chat_protocol::register::Register;
use chat_protocol::server::Message;
use chat_protocol::soft::SoftRow;
use chat_protocol::{FIRST_ROOM, RoomKey, Ts, Uid, UserName, VersionVector};
use futures_util::stream::FuturesUnordered;
use futures_util::{FutureExt, StreamExt};
use tokio::sync::mpsc;

use super::noting::is_paused_at;
use super::recording::Recording;
use super::slots::Slots;
use crate::accounts::facts::Accounts;
use crate::clock::unless_future;
use crate::features::notifications::audience::Audience;
use crate::features::notifications::content::{Content, Excerpt};
use crate::features::notifications::delivery::FailureKind;
use crate::features::notifications::schedule::Note;
use crate::features::notifications::schedule::attempt::Attempt;
use crate::features::notifications::sending::send_to_target;
use crate::features::notifications::user_settings::passes_quiet_hours;
use crate::features::unread::{count_mentions, is_read_individually};
use crate::shared::Shared;
use crate::shared::catching_up::Need;
use crate::store::{Reader, StoreError};

/// A stopping node waits this long for the answers to its requests, because it would otherwise send them again.
const STOP_GRACE: Duration = Duration::from_secs(2);

/// Maximum commits of results during one node's turn. A result so waits 200 ms at most, and the next node learns of it in time.
const COMMITS_PER_TURN: u32 = 50;

/// How far a user has come in a room.
struct Position {
    /// The read marker, with the alerts that the user has seen.
    seen: VersionVector,
    /// From this time on, all messages count; `None` if the user is no member.
    member_since: Option<Ts>,
    /// Earlier messages do not count at all.
    dismissed: Ts,
}

/// Carries out the attempts that are due, and reports each with its result. They share one task, so that they take one
/// of the node's threads at most, and leave the others to messages.
pub(super) async fn run_all(
    shared: Arc<Shared>,
    mut due: mpsc::Receiver<(Attempt, Arc<Audience>)>,
    report: mpsc::Sender<Attempt>,
) {
    let recording = Recording::new(shared.notifications().waits().turn / COMMITS_PER_TURN);
    let shared = &shared;
    let slots = &Slots::new();
    let recording = &recording;
    let report = &report;
    // Has one attempt for each queue of the schedule at most. A lower limit would let a host that hangs block the others.
    let mut running = FuturesUnordered::new();
    loop {
        tokio::select! {
            Some((attempt, audience)) = due.recv() => running.push(async move {
                // A panic ends the notifications of one queue, and not those of all.
                let attempt = AssertUnwindSafe(run(shared, slots, recording, audience, attempt));
                match attempt.catch_unwind().await {
                    Ok(attempt) => drop(report.send(attempt).await),
                    Err(_) => crashes::record("sending a notification"),
                }
            }),
            Some(()) = running.next() => {}
            else => return,
        }
    }
}

/// Returns the attempt with its result.
async fn run(
    shared: &Arc<Shared>,
    slots: &Slots,
    recording: &Recording,
    audience: Arc<Audience>,
    mut attempt: Attempt,
) -> Attempt {
    let stopped = async {
        shared.stop.cancelled().await;
        tokio::time::sleep(STOP_GRACE).await;
    };
    let result = tokio::select! {
        result = send(shared, slots, audience, &mut attempt) => result,
        () = stopped => Ok(Vec::new()),
    };
    match result {
        Ok(rows) if rows.is_empty() => {}
        Ok(rows) => {
            recording
                .record(rows, |all| shared.remember_rows(all))
                .await
        }
        Err(error) => {
            tracing::debug!(%error, "cannot check a notification yet");
            attempt.fail(shared.now(), None);
        }
    }
    attempt
}

/// Returns the rows that tell all nodes of the result.
async fn send(
    shared: &Arc<Shared>,
    slots: &Slots,
    audience: Arc<Audience>,
    attempt: &mut Attempt,
) -> Result<Vec<SoftRow>, StoreError> {
    let uid = attempt.key.uid.clone();
    let id = attempt.key.target.clone();
    let find_target = || {
        shared
            .accounts
            .read(|accounts| accounts.target(&uid, id.as_str()))
    };
    let has_icon = find_target().is_some_and(|target| target.address.kind() == TargetKind::Web);
    let host = find_target().map(|target| shared.notifications().host_of(&target));
    let of_host = slots.of_host(host.unwrap_or_default());
    let permits = (of_host.acquire().await, slots.requests.acquire().await);
    let caught_up = shared.up_to_date(Need::CaughtUp);
    shared.stop.run_until_cancelled(caught_up).await;
    if shared.is_stopping() {
        return Ok(Vec::new());
    }
    let reading = slots.reading.acquire().await;
    // In a rush, pushes have no number for the app's icon: counting would delay the others.
    let has_time = of_host.available_permits() > 0;
    let node = Arc::clone(shared);
    let mut checked = attempt.clone();
    let now = shared.now();
    let read = move |reader: &Reader| {
        let excerpts = check(&node, reader, &audience, &mut checked, now)?;
        let counts = has_icon && has_time && !excerpts.is_empty();
        let unread = counts
            .then(|| reader.unless_damaged(count_mentions(&node, reader, &checked.key.uid)))
            .transpose()?;
        Ok((checked, excerpts, unread.flatten()))
    };
    let (checked, excerpts, unread) = shared.store.read(read).await?;
    drop(reading);
    *attempt = checked;
    let Some(target) = find_target().filter(|target| !target.only_urgent) else {
        attempt.give_up();
        return Ok(Vec::new());
    };
    // Somebody may have taken the user out of a room meanwhile. The next attempt then drops its notes.
    if excerpts.is_empty()
        || excerpts
            .iter()
            .any(|excerpt| !shared.access().may_see(&excerpt.room, &uid))
    {
        return Ok(Vec::new());
    }
    let content = Content::Messages(excerpts);
    let sent = send_to_target(shared, &uid, (&id, &target), &content, unread).await;
    drop(permits);
    Ok(match sent.map_err(|failure| failure.kind) {
        Ok(_) => attempt.succeed(shared.now()),
        Err(FailureKind::Passing(retry_after)) => {
            Vec::from_iter(attempt.fail(shared.now(), retry_after))
        }
        Err(FailureKind::Gone | FailureKind::Unauthorized | FailureKind::Rejected) => {
            attempt.give_up();
            Vec::new()
        }
    })
}

/// Drops the notes that have ended, and returns the messages to send now. An unreadable marker counts as none, because
/// a notification too many is better than a lost one.
fn check(
    shared: &Shared,
    reader: &Reader,
    audience: &Audience,
    attempt: &mut Attempt,
    now: Ts,
) -> Result<Vec<Excerpt>, StoreError> {
    let uid = attempt.key.uid.clone();
    let mut positions = HashMap::new();
    let mut messages = HashMap::new();
    let is_ignored = |message: &Message| {
        let recipient = audience.get(&uid).zip(UserName::parse(&message.from).ok());
        recipient.is_some_and(|(recipient, name)| recipient.ignores(&message.uid, &name))
    };
    let is_wanted = |note: &mut Note| {
        if !positions.contains_key(&note.room) {
            positions.insert(
                note.room.clone(),
                position(shared, reader, &uid, &note.room)?,
            );
        }
        let position: &Option<Position> = &positions[&note.room];
        let Some(position) = position
            .as_ref()
            .filter(|position| position.lacks(note, now))
        else {
            return Ok(false);
        };
        let Some(message) = reader.unless_damaged(reader.readable_message(&note.id))? else {
            shared.notifications().health.dropped.fetch_add(1, Relaxed);
            return Ok(false);
        };
        let Some(message) = message.filter(|message| !message.deleted && !is_ignored(message))
        else {
            return Ok(false);
        };
        let is_paged = |accounts: &Accounts| {
            accounts
                .urgent
                .get(&note.id)
                .is_some_and(|urgent| urgent.people.contains(&uid))
        };
        if shared.accounts.read(is_paged)
            || (note.edited_message.is_none()
                && reader.or_empty(is_read_individually(reader, &uid, &note.room, &message))?)
        {
            return Ok(false);
        }
        // If two nodes have accepted the message, it stands at the earlier of its two positions.
        if note.edited_message.is_none() {
            note.origin = message.origin.clone();
            note.seq = message.seq;
        }
        messages.insert(note.id.clone(), message);
        let is_paused =
            is_paused_at(shared, &uid, note.ts) && !passes_quiet_hours(shared, &note.id, &uid);
        Ok(position.lacks(note, now) && !is_paused)
    };
    let checked = attempt.check(
        now,
        |register| reader.or_empty(reader.register(register)),
        is_wanted,
    )?;
    shared
        .notifications()
        .health
        .dropped
        .fetch_add(checked.stale as u64, Relaxed);
    let notes = attempt.notes().filter(|_| checked.is_due);
    let mut notes: Vec<&Note> = notes.collect();
    notes.sort_by_key(|note| note.ts);
    let excerpts = notes.into_iter().filter_map(|note| {
        let message = messages.remove(&note.id)?;
        Some(Excerpt {
            id: note.id.clone(),
            author: message.from,
            author_uid: message.uid,
            label: shared.access().room_label(&note.room, &uid),
            is_in_open_room: shared.is_public(&note.room),
            room: note.room.clone(),
            text: message.text?,
        })
    });
    Ok(excerpts.collect())
}

/// Returns `None` if nothing in the room may notify the user any more.
fn position(
    shared: &Shared,
    reader: &Reader,
    uid: &Uid,
    room: &RoomKey,
) -> Result<Option<Position>, StoreError> {
    if !shared.access().may_see(room, uid)
        || shared.notifications().preferences.level(uid, room) == NotifyLevel::None
    {
        return Ok(None);
    }
    let stored = reader.unless_damaged(stored_position(shared, reader, uid, room))?;
    Ok(Some(stored.unwrap_or_else(|| Position {
        seen: VersionVector::new(),
        member_since: Some(Ts(0)),
        dismissed: Ts(0),
    })))
}

fn stored_position(
    shared: &Shared,
    reader: &Reader,
    uid: &Uid,
    room: &RoomKey,
) -> Result<Position, StoreError> {
    let (mut seen, own) = reader.read_marker_and_own_room(uid, room)?;
    let marks = reader.register(&Register::unread_marks(uid, room.clone()))?;
    let member_since = match room {
        RoomKey::Room(name) if !name.is_of_conversation() => {
            let added = shared.member_since(name, uid);
            let has_left = own.is_off_again() && added <= Some(marks.dismissed);
            let is_member = own.has_joined(&seen) || added.is_some() || name.as_str() == FIRST_ROOM;
            (is_member && !has_left).then_some(marks.joined)
        }
        RoomKey::Room(_) | RoomKey::Direct(..) => Some(Ts(0)),
    };
    seen.merge(&reader.register(&Register::notify_seen(uid, room.clone()))?);
    Ok(Position {
        seen,
        member_since,
        dismissed: marks.dismissed,
    })
}

impl Position {
    /// Returns whether the message concerns the user, who has not seen it.
    fn lacks(&self, note: &Note, now: Ts) -> bool {
        let is_after = |marker| note.ts >= unless_future(marker, now.max(note.ts));
        let is_member = self.member_since.is_some_and(is_after);
        (is_member || note.reaches_outsider)
            && is_after(self.dismissed)
            && !self.seen.covers(&note.origin, note.seq)
    }
}
