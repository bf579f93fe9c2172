//! The requests `app_rooms` and `app_events`. An app's events are read from the log each time, so it gets the same ones
//! at any node, whether it was connected or not.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use chat_common::lock::lock;
use chat_protocol::limits::SERVER_LINE_BYTES_MAX;
use chat_protocol::register::Register;
use chat_protocol::requests::{APP_REPLAY_MINUTES, AppEvent, AppEventKind, AppRoom};
use chat_protocol::server::Message;
use chat_protocol::{
    Body, ErrorCode, Event, MessageId, Refusal, RoomKey, RoomName, Ts, Uid, VersionVector, answer,
};

use super::{RequestContext, RequestError};
use crate::session::Rights;
use crate::shared::Shared;
use crate::store::{Reader, StoreError, message_bytes};

/// A page ends when its messages have this many bytes.
const PAGE_BYTES_MAX: usize = SERVER_LINE_BYTES_MAX / 4;

/// More than the fields of an event beside its message take.
const EVENT_BYTES: usize = 512;

/// A change can reach a node before its message. It holds its log up for this long, and is left out then, because the
/// message may have expired.
const WAIT_FOR_MESSAGE: Duration = Duration::from_secs(60);

const ROOM_ID_CHARS: usize = 12;
const EVENT_ID_CHARS: usize = 20;

pub(super) async fn rooms(context: &RequestContext) -> Result<answer::AppRooms, RequestError> {
    let (shared, uid) = (&context.shared, &context.user.uid);
    let Rights::App { rooms, read } = shared.accounts.look(|it| super::login::rights_of(it, uid))
    else {
        return Err(no_app().into());
    };
    let with_topics = shared.store.read(move |reader| {
        let with_topic = |room: RoomName| Ok((reader.topic(&RoomKey::Room(room.clone()))?, room));
        rooms
            .into_iter()
            .map(with_topic)
            .collect::<Result<Vec<_>, StoreError>>()
    });
    let rooms = with_topics.await?.into_iter().filter_map(|(topic, name)| {
        let room = shared.visible_channel(&name, uid)?.room_label()?;
        let labels = shared.channels_for(&name, uid).into_iter();
        Some(AppRoom {
            id: room_id(&name),
            former: labels
                .filter_map(|it| it.room_label())
                .filter(|it| *it != room)
                .collect(),
            topic: topic
                .filter(|_| read)
                .map(|it| it.topic)
                .unwrap_or_default(),
            archived: shared.is_archived(&name),
            room,
        })
    });
    Ok(answer::AppRooms {
        rooms: rooms.collect(),
        read,
    })
}

pub(super) async fn events(
    context: &RequestContext,
    after: Option<Ts>,
    since: VersionVector,
    done: Option<VersionVector>,
) -> Result<answer::AppEvents, RequestError> {
    let (shared, uid) = (&context.shared, &context.user.uid);
    let token_made_at = shared
        .accounts
        .look(|it| Some(it.app_account(uid)?.token_made_at()));
    let token_made_at = token_made_at.ok_or_else(no_app)?;
    let progress = save_progress(shared, uid, done).await?;
    let replay_from = Ts(shared.now().0 - APP_REPLAY_MINUTES * 60_000_000);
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
    let shown = events
        .into_iter()
        .filter(|(room, _)| shared.may_see(room, uid));
    let events = shown.map(|(room, mut event)| {
        context.view(&room).apply_to(&mut event.message);
        event
    });
    Ok(answer::AppEvents {
        events: events.collect(),
        after,
        since,
        more,
    })
}

/// Returns all that the app has handled.
async fn save_progress(
    shared: &Shared,
    app: &Uid,
    done: Option<VersionVector>,
) -> Result<VersionVector, StoreError> {
    let (register, asked) = (Register::app_progress(app), Register::app_progress(app));
    let mut progress = shared
        .store
        .read(move |reader| reader.register(&asked))
        .await?;
    if let Some(done) = done {
        // Each log that a faulty client has made up would add a row on all nodes.
        let done = done.restricted_to(&shared.store.held());
        // A node with a full disk still gives out events. They may come again then.
        shared.remember_rows(register.rows(&progress, &done)).await;
        progress.merge(&done);
    }
    Ok(progress)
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
        start.merge(&self.since);
        let (events, more) = reader.events_by_time(&start, after, &self.shared.store.held())?;
        let (mut bytes, mut held_up, mut visible) = (0, Vec::new(), HashMap::new());
        for event in &events {
            if bytes > PAGE_BYTES_MAX || held_up.contains(&&event.origin) {
                continue;
            }
            let may_see = || self.shared.may_see(&event.room, &self.app);
            if *visible.entry(&event.room).or_insert_with(may_see)
                && !self.is_before_joining(event)
                && let Some(id) = message_of(event)
            {
                let Some(message) = reader.message(&id)? else {
                    match self.waits_for(id) {
                        true => held_up.push(&event.origin),
                        false => self.since.advance(&event.origin, event.seq),
                    }
                    continue;
                };
                if let Some(described) = self.describe(reader, event, message)? {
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
        self.shared.accounts.look(|it| {
            it.app_account(&self.app)
                .is_some_and(|app| app.got_room_after(room, event.ts))
        })
    }

    fn waits_for(&self, message: MessageId) -> bool {
        let mut awaited = lock(&self.shared.awaited_messages);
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
    ) -> Result<Option<AppEvent>, StoreError> {
        let is_first = (&message.origin, message.seq) == (&event.origin, event.seq);
        let (kind, emoji) = match &event.body {
            _ if message.room != event.room.to_string() => return Ok(None),
            Body::Delete { .. } if message.deleted => (AppEventKind::Deletion, None),
            _ if message.deleted => return Ok(None),
            Body::Message { .. } if is_first => (AppEventKind::Message, None),
            Body::Edit { .. } if message.edited == Some(event.ts) => (AppEventKind::Edit, None),
            Body::React {
                emoji, on: true, ..
            } => (AppEventKind::ReactionAdded, Some(emoji.clone())),
            Body::React { emoji, .. } => (AppEventKind::ReactionRemoved, Some(emoji.clone())),
            _ => return Ok(None),
        };
        let thread = reader.thread(std::slice::from_ref(&event.room), &message.id)?;
        let root = thread.map(|it| it.id).filter(|root| *root != message.id);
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
            thread: root.map(|root| root.ts),
            emoji,
        }))
    }
}

fn message_of(event: &Event) -> Option<MessageId> {
    match &event.body {
        Body::Message { .. } => Some(MessageId::new(&event.uid, &event.nonce)),
        Body::Edit { id, .. } | Body::Delete { id } | Body::React { id, .. } => Some(id.clone()),
        Body::Topic { .. } => None,
    }
}

/// A room's name in the log never changes.
fn room_id(room: &RoomName) -> String {
    short_hash(room.as_str(), ROOM_ID_CHARS)
}

fn short_hash(text: &str, chars: usize) -> String {
    blake3::hash(text.as_bytes()).to_hex()[..chars].to_owned()
}

fn no_app() -> Refusal {
    Refusal::new(ErrorCode::Forbidden, "only an app can ask this")
}
