//! The requests `app_turn` and `app_events`. An app's events are read from the log each time, so it gets the same ones
//! at any node, whether it was connected or not.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use chat_common::lock::lock;
use chat_protocol::limits::SERVER_LINE_BYTES_MAX;
use chat_protocol::register::Register;
use chat_protocol::requests::{
    APP_REPLAY_MINUTES, AppEvent, AppEventKind, EventPosition, REPORTED_DELIVERIES_MAX,
};
use chat_protocol::server::Message;
use chat_protocol::time::MINUTE;
use chat_protocol::{
    Body, Event, MessageId, Refusal, RoomKey, Ts, Uid, VersionVector, answer, request,
};

use super::feeds::sharing::{app_turn, save_app_progress};
use super::lookups::{check_is_app, no_app, room_id, short_hash};
use crate::handler::{RequestContext, RequestError};
use crate::shared::Shared;
use crate::store::{Reader, StoreError, message_bytes};

/// A page ends when its messages have this many bytes.
const PAGE_BYTES_MAX: usize = SERVER_LINE_BYTES_MAX / 4;

/// More than the fields of an event beside its message take.
const EVENT_BYTES: usize = 1024;

/// A change can reach a node before its message. It holds its log up for this long, and is left out then, because the
/// message may have expired.
const WAIT_FOR_MESSAGE: Duration = Duration::from_secs(60);

const EVENT_ID_CHARS: usize = 20;

const DELIVERY_ID_BYTES_MAX: usize = 32;

pub(super) async fn turn(
    context: &RequestContext,
    asked: request::AppTurn,
) -> Result<answer::AppTurn, Refusal> {
    check_is_app(context)?;
    if asked.deliveries.len() > REPORTED_DELIVERIES_MAX
        || asked
            .deliveries
            .iter()
            .any(|delivery| delivery.id.len() > DELIVERY_ID_BYTES_MAX)
    {
        let limits = format!(
            "has up to {REPORTED_DELIVERIES_MAX} entries, with ids of up to {DELIVERY_ID_BYTES_MAX} bytes"
        );
        return Err(Refusal::field("deliveries", limits));
    }
    let state = app_turn(&context.shared, &context.user.uid, asked);
    Ok(answer::AppTurn { state })
}

pub(super) async fn events(
    context: &RequestContext,
    request::AppEvents { after, since, done }: request::AppEvents,
) -> Result<answer::AppEvents, RequestError> {
    let since = since.unwrap_or_default();
    let shared = &context.shared;
    let uid = &context.user.uid;
    let token_made_at = shared
        .accounts
        .read(|accounts| Some(accounts.app_account(uid)?.token_made_at()));
    let token_made_at = token_made_at.ok_or_else(no_app)?;
    let progress = save_app_progress(shared, uid, &done.unwrap_or_default());
    let replay_from = shared.now() - APP_REPLAY_MINUTES * MINUTE;
    // A bot must not obey the commands that people gave before it was made, or had their room.
    let after = after.unwrap_or(replay_from.max(token_made_at));
    let mut page = EventPage {
        shared: Arc::clone(shared),
        app: uid.clone(),
        events: Vec::new(),
        since,
        more: false,
    };
    let read = move |reader: &Reader| page.fill(reader, after, progress).map(|()| page);
    let EventPage {
        events,
        since,
        more,
        ..
    } = shared.store.read(read).await?;
    let now = shared.steady();
    let shown = events
        .into_iter()
        .filter(|(room, _)| shared.access().may_see(room, uid));
    let events = shown.map(|(room, mut event)| {
        context.view(&room).apply_to(&mut event.message);
        if let Some(position) = &event.position {
            event.deliveries = lock(&shared.apps().feeds)
                .of(uid, now)
                .progress
                .of_event(position);
        }
        event
    });
    Ok(answer::AppEvents {
        events: events.collect(),
        after,
        since,
        more,
    })
}

struct EventPage {
    shared: Arc<Shared>,
    app: Uid,
    events: Vec<(RoomKey, AppEvent)>,
    since: VersionVector,
    more: bool,
}

impl EventPage {
    fn fill(
        &mut self,
        reader: &Reader,
        after: Ts,
        mut start: VersionVector,
    ) -> Result<(), StoreError> {
        start.merge(&reader.register(&Register::app_progress(&self.app))?);
        start.merge(&self.since);
        let (events, more) = reader.events_by_time(&start, after, &self.shared.store.held())?;
        let mut bytes = 0;
        let mut held_up = Vec::new();
        let mut visible = HashMap::new();
        for event in &events {
            if bytes > PAGE_BYTES_MAX || held_up.contains(&&event.origin) {
                continue;
            }
            let may_see = || self.shared.access().may_see(&event.room, &self.app);
            if *visible.entry(&event.room).or_insert_with(may_see)
                && !self.is_before_joining(event)
                && let Some(id) = message_of(event)
            {
                let Some(message) = reader.message(&id)? else {
                    if self.waits_for(id) {
                        held_up.push(&event.origin);
                    } else {
                        self.since.advance(&event.origin, event.seq);
                    }
                    continue;
                };
                if let Some(described) = self.describe(reader, event, message, &start)? {
                    bytes += message_bytes(&described.message) + EVENT_BYTES;
                    self.events.push((event.room.clone(), described));
                }
            }
            self.since.advance(&event.origin, event.seq);
        }
        self.more = bytes > PAGE_BYTES_MAX || (more && held_up.is_empty());
        Ok(())
    }

    fn is_before_joining(&self, event: &Event) -> bool {
        let RoomKey::Room(room) = &event.room else {
            return false;
        };
        self.shared.accounts.read(|accounts| {
            accounts
                .app_account(&self.app)
                .is_some_and(|app| app.got_room_after(room, event.ts))
        })
    }

    fn waits_for(&self, message: MessageId) -> bool {
        let mut awaited = lock(&self.shared.apps().awaited_messages);
        awaited.retain(|_, since| since.elapsed() < 2 * WAIT_FOR_MESSAGE);
        awaited
            .entry(message)
            .or_insert_with(Instant::now)
            .elapsed()
            < WAIT_FOR_MESSAGE
    }

    /// Returns `None` if a later event has made this one obsolete, or it is the second copy of a message.
    fn describe(
        &self,
        reader: &Reader,
        event: &Event,
        mut message: Message,
        read_before: &VersionVector,
    ) -> Result<Option<AppEvent>, StoreError> {
        let is_first = (&message.origin, message.seq) == (&event.origin, event.seq);
        let (kind, emoji) = match &event.body {
            _ if message.room != event.room.to_string() => return Ok(None),
            Body::Delete { .. } if message.deleted => (AppEventKind::Deletion, None),
            _ if message.deleted => return Ok(None),
            Body::Message { .. } if is_first => (AppEventKind::Message, None),
            Body::Edit { .. } if message.edited == Some(event.ts) => (AppEventKind::Edit, None),
            Body::React { id, emoji, on }
                if !is_news(
                    event,
                    *on,
                    &reader.reaction_changes(id, emoji, &event.uid)?,
                    read_before,
                ) =>
            {
                return Ok(None);
            }
            Body::React {
                emoji, on: true, ..
            } => (AppEventKind::ReactionAdded, Some(emoji.clone())),
            Body::React { emoji, .. } => (AppEventKind::ReactionRemoved, Some(emoji.clone())),
            _ => return Ok(None),
        };
        let thread = reader.thread(std::slice::from_ref(&event.room), &message.id)?;
        let root = thread
            .map(|thread| thread.id)
            .filter(|root| *root != message.id);
        let root = root
            .map(|root| reader.message(&root))
            .transpose()?
            .flatten();
        message.reactions.clear();
        let room_id = match &event.room {
            RoomKey::Room(name) => room_id(name),
            direct @ RoomKey::Direct(..) => direct
                .other_side(&self.app)
                .unwrap_or(&self.app)
                .to_string(),
        };
        // A message and a change may have the same nonce.
        let identity = format!(
            "{} {}.{}",
            kind == AppEventKind::Message,
            event.uid,
            event.nonce
        );
        Ok(Some(AppEvent {
            id: short_hash(&identity, EVENT_ID_CHARS),
            kind,
            ts: event.ts,
            uid: event.uid.clone(),
            room_id,
            message,
            thread: root.as_ref().map(|root| root.ts),
            thread_uid: root.map(|root| root.uid),
            position: Some(EventPosition {
                origin: event.origin.clone(),
                seq: event.seq,
            }),
            deliveries: Vec::new(),
            emoji,
        }))
    }
}

/// Returns whether a reaction's event has changed its state. `changes` has all events of that user and emoji. An added
/// reaction has to stand still. The last removal counts in any case, so that no bot sees two approvals in a row.
fn is_news(
    event: &Event,
    on: bool,
    changes: &[(EventPosition, bool)],
    read_before: &VersionVector,
) -> bool {
    let first_added = changes
        .iter()
        .position(|(_, on)| *on)
        .unwrap_or(changes.len());
    let mut runs = changes[first_added..]
        .chunk_by(|one, other| one.1 == other.1)
        .rev();
    let run = if on {
        runs.next()
    } else {
        runs.find(|run| !run[0].1)
    };
    run.is_some_and(|run| {
        // Of two equal changes at two nodes, the earlier one may arrive later.
        let is_known = run
            .iter()
            .any(|(at, _)| read_before.covers(&at.origin, at.seq));
        (&run[0].0.origin, run[0].0.seq) == (&event.origin, event.seq) && !is_known
    })
}

fn message_of(event: &Event) -> Option<MessageId> {
    match &event.body {
        Body::Message { .. } => Some(MessageId::new(&event.uid, &event.nonce)),
        Body::Edit { id, .. } | Body::Delete { id } | Body::React { id, .. } => Some(id.clone()),
        Body::Topic { .. } => None,
    }
}
