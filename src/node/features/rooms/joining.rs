//! The requests `join`, `leave` and `unsubscribe`.

use std::sync::Arc;

use chat_protocol::fact::{Author, Change};
use chat_protocol::limits::{HISTORY_DEFAULT, HISTORY_MAX, ROOM_USERS_LISTED, SESSION_ROOMS_MAX};
use chat_protocol::register::{Register, Switch};
use chat_protocol::server::{self, Message, MessageUpdate, UserInfo};
use chat_protocol::{
    ErrorCode, FIRST_ROOM, Refusal, RoomKey, RoomName, RoomRef, ServerFrame, Uid, VersionVector,
    answer, request,
};

use super::managers::appoint_manager;
use super::notices::show_state_on_entry;
use super::own_rooms;
use crate::handler::{PublishedChanges, Reply, RequestContext, RequestError, Started};
use crate::hub::{ChannelKey, SubscriptionStart};
use crate::session::{Effect, User};
use crate::shared::{Shared, catching_up};
use crate::store::{HeldLogs, Reader, SincePage, SoftRow, StoreError};

/// Maximum bytes of one entry in a list of users: a name of 32 four-byte characters, and the JSON around it.
pub(super) const USER_BYTES_MAX: usize = 256;

/// The fields of a `join` that shape its answer.
#[derive(Default)]
pub(super) struct Wanted {
    pub since: Option<VersionVector>,
    pub limit: Option<usize>,
    pub short_read: bool,
}

/// Joins a room, and creates it if it does not exist.
pub(super) fn join(context: RequestContext, request: request::Join) -> Started<answer::Room> {
    let request::Join {
        room,
        since,
        limit,
        short_read,
    } = request;
    let name = match find_room_to_join(&context, &room) {
        Ok(name) => name,
        Err(refusal) => return context.refuse(refusal),
    };
    if context.user.rights.only_sends() {
        return match enter_to_send(&context, &name, &room) {
            Ok(room) => Started::now(context.reply(room)),
            Err(refusal) => context.refuse(refusal),
        };
    }
    let wanted = Wanted {
        since,
        limit,
        short_read,
    };
    context.run_alone(|context| enter(context, name, room, wanted))
}

fn find_room_to_join(context: &RequestContext, room: &RoomRef) -> Result<RoomName, Refusal> {
    match context.shared.access().find_room(room, &context.user.uid) {
        Ok(RoomKey::Room(name)) => Ok(name),
        Ok(RoomKey::Direct(..)) => {
            let message =
                "a direct conversation cannot be joined: send to it, and read it with history";
            Err(Refusal::new(ErrorCode::BadRoom, message))
        }
        // This error cannot mean that the room is unknown, because a join creates unknown rooms. It means that the room
        // was made private, and its old name stays reserved. An external member creates no rooms.
        Err(_)
            if matches!(room, RoomRef::Room(_))
                && !context.shared.access().is_external(&context.user.uid) =>
        {
            Err(Refusal::new(
                ErrorCode::Forbidden,
                format!("the name {room} is taken: the room was made private"),
            ))
        }
        Err(refusal) => Err(refusal),
    }
}

/// Lets a send-only app enter the room, so that it can send there. The response contains neither messages nor users.
fn enter_to_send(
    context: &RequestContext,
    name: &RoomName,
    asked: &RoomRef,
) -> Result<answer::Room, Refusal> {
    let named = || {
        context
            .shared
            .access()
            .channel_named(name, asked, &context.user.uid)
    };
    let channel = context.user.channel(name).unwrap_or_else(named);
    enter_within_limit(&context.user, &channel)?;
    Ok(Box::new(server::Room {
        room: channel.room_label().unwrap_or_default(),
        topic: String::new(),
        private: channel.is_of_private_room(),
        created: false,
        retention: None,
        total: 0,
        users: Vec::new(),
        messages: Vec::new(),
        updates: Vec::new(),
        more: false,
        since: VersionVector::new(),
        read: VersionVector::new(),
    }))
}

fn enter_within_limit(user: &User, channel: &ChannelKey) -> Result<(), Refusal> {
    if user.enter_room(channel, SESSION_ROOMS_MAX) {
        Ok(())
    } else {
        Err(too_many_rooms())
    }
}

/// Checks that the session can enter one more room, before that room is created.
pub(super) fn check_can_enter_another(user: &User) -> Result<(), Refusal> {
    if user.rooms().len() < SESSION_ROOMS_MAX {
        Ok(())
    } else {
        Err(too_many_rooms())
    }
}

fn too_many_rooms() -> Refusal {
    let message = format!("a session can be in {SESSION_ROOMS_MAX} rooms at most; leave one first");
    Refusal::new(ErrorCode::Forbidden, message)
}

/// Lets the session enter a room, and returns the room's newest messages, or those after `since`.
pub(super) async fn enter(
    context: RequestContext,
    name: RoomName,
    asked: RoomRef,
    mut wanted: Wanted,
) -> Result<Reply<answer::Room>, RequestError> {
    check_may_create(&context, &name).await?;
    if context.shared.access().is_private(&name) {
        appoint_manager(&context.shared, &name).await;
    }
    let (channel, given_up) = choose_channel(&context, &name, &asked);
    let before = context.user.channel(&name);
    match before {
        Some(_) => drop(context.user.enter_room(&channel, usize::MAX)),
        None => enter_within_limit(&context.user, &channel)?,
    }
    let undo = || match &before {
        // `check_accounts` ends the subscription of a session that was in the room, but only if it finds the room.
        Some(before) if context.user.is_in(&name) => {
            if *before != channel {
                context.user.drop_channel(&channel);
            }
        }
        _ => drop(leave_room(&context.shared, &context.user, &name)),
    };
    wanted.since = wanted
        .since
        .map(|since| context.shared.retirement().expand(since));
    if let Some(since) = &wanted.since {
        catching_up::reach(&context.shared, since).await;
    }
    let (entry, people) = subscribe(&context.shared, &context.user, &name, &channel);
    let entry = match &wanted.since {
        Some(since) => entry.holding(since),
        None => entry,
    };
    let loaded = load_room(&context, &name, &entry, wanted).await;
    let mut room = loaded.inspect_err(|_| undo())?;
    let key = RoomKey::Room(name.clone());
    context.check_still_visible(&key).inspect_err(|_| undo())?;
    own_rooms::add(&context, &name, &room.read, room.own).await;
    // Some messages may have changed since the store read the page. A session that was already in the room has received
    // these changes, so the page must include them too. `apply_to` returns false if the room's ring buffer has dropped
    // changes. That is harmless, because the session then gets them from the store after this response.
    let _ = PublishedChanges::after(&entry).apply_to(&mut room.messages, &entry.cursor.held);
    let view = context
        .shared
        .access()
        .named_view(channel.room_label().unwrap_or_default());
    let frame = Box::new(server::Room {
        topic: room.topic,
        private: channel.is_of_private_room(),
        created: room.created,
        retention: context.shared.retention_days(&name),
        total: people.total,
        users: people.users,
        messages: view.messages(room.messages),
        updates: view.updates(room.updates),
        more: room.more,
        since: room.since,
        read: with_imports(room.read, &entry.cursor.held),
        room: view.label,
    });
    show_state_on_entry(&context.shared, &channel, &context.user.uid);
    let mut answer = context.reply(frame);
    if let Some(given_up) = given_up {
        let room = given_up.room_label().unwrap_or_default();
        let now = channel.room_label();
        answer = answer.preceded_by(Some(ServerFrame::Expelled { room, now }));
        if before.as_ref() == Some(&given_up) {
            context.user.drop_channel(&given_up);
            answer = answer.and(Effect::Leave(given_up));
        }
    }
    Ok(answer.and(Effect::Enter(entry)))
}

/// Returns the channel from which the session will read the room. A session that joins by a second name gives one of them
/// up, which is returned too. It keeps the present name, if it has that.
fn choose_channel(
    context: &RequestContext,
    room: &RoomName,
    asked: &RoomRef,
) -> (ChannelKey, Option<ChannelKey>) {
    let shared = &context.shared;
    let uid = &context.user.uid;
    let named = with_shared_name(shared, shared.access().channel_named(room, asked, uid));
    match context.user.channel(room).filter(|before| *before != named) {
        Some(before) if before == shared.access().channel_of(room, uid) => (before, Some(named)),
        before => (named, before),
    }
}

/// Adds the imported events in `held` to a read marker, so that clients do not show them as unread. An empty marker stays
/// empty, because it tells clients that the user has never read the room.
fn with_imports(mut read: VersionVector, held: &VersionVector) -> VersionVector {
    if !read.is_empty() {
        let imports = held.iter().filter(|(origin, _)| origin.is_of_import());
        imports.for_each(|(origin, seq)| read.advance(origin, seq));
    }
    read
}

/// Checks that the user may create the room, if it does not exist yet. Muted users may not create rooms.
async fn check_may_create(context: &RequestContext, name: &RoomName) -> Result<(), Refusal> {
    let Err(muted) = context
        .shared
        .access()
        .check_not_muted(&context.user.uid, None)
    else {
        return Ok(());
    };
    if context.shared.room_exists(name).await? {
        Ok(())
    } else {
        Err(muted)
    }
}

fn with_shared_name(shared: &Shared, channel: ChannelKey) -> ChannelKey {
    match channel {
        // All sessions in the room share one copy of the name, which saves memory.
        ChannelKey::Room(name) => ChannelKey::Room(shared.hub.shared_name(&name)),
        channel => channel,
    }
}

/// Reads the room's newest messages, or those after `since`, from the store. Creates the room if it does not exist.
async fn load_room(
    context: &RequestContext,
    name: &RoomName,
    entry: &SubscriptionStart,
    wanted: Wanted,
) -> Result<LoadedRoom, StoreError> {
    let shared = &context.shared;
    let uid = context.user.uid.clone();
    let key = RoomKey::Room(name.clone());
    let logs = shared.held_logs(Arc::clone(&entry.cursor.held));
    let rooms = context.stored_rooms(&key);
    let read = move |reader: &Reader| read_room(reader, &key, &rooms, &uid, &wanted, &logs);
    let mut room = shared.store.read(read).await?;
    if !room.known {
        let rows = rows_of_new_room(name, room.removed);
        // Several sessions may store the same new room at once. Only the first write changes the store, and its session
        // counts as the room's creator.
        room.created = !shared.remember_rows(rows).await.is_empty();
    }
    if room.created {
        audit_creation(shared, &context.user.uid, name).await;
    }
    Ok(room)
}

/// Tells the audit log who has created an open room. A failure is only logged, because joining must work on a full disk.
pub(super) async fn audit_creation(shared: &Shared, uid: &Uid, room: &RoomName) {
    let is_guest = shared.accounts.read(|accounts| accounts.is_guest(uid));
    if is_guest || room.as_str() == FIRST_ROOM || shared.access().is_private(room) {
        return;
    }
    let by = Author::Self_ { uid: uid.clone() };
    let changes = vec![Change::RoomCreated { room: room.clone() }];
    if let Err(error) = shared.decide(by, "", changes).await {
        tracing::warn!(%uid, %room, %error, "the audit log lacks the creation of a room");
    }
}

/// Creates an open room, unless it exists.
pub(crate) async fn create_room(shared: &Shared, name: &RoomName) -> Result<(), StoreError> {
    let key = RoomKey::Room(name.clone());
    let removed = shared.store.read(move |reader| reader.room_removed(&key));
    let rows = rows_of_new_room(name, removed.await?);
    shared.store_rows(rows).await.map(drop)
}

fn rows_of_new_room(name: &RoomName, removed: Switch) -> Vec<SoftRow> {
    let mut rows = vec![SoftRow::Room { room: name.clone() }];
    if removed.is_on() {
        let register = Register::room_removed(RoomKey::Room(name.clone()));
        rows.push(register.row(removed.turned(false)));
    }
    rows
}

/// The users in a room at the moment of joining it.
struct RoomPresence {
    total: u32,
    users: Vec<UserInfo>,
}

/// Subscribes the session to the room, and returns the users who are in the room at that moment. From then on, the
/// session is told who enters and leaves.
fn subscribe(
    shared: &Shared,
    user: &User,
    room: &RoomName,
    channel: &ChannelKey,
) -> (SubscriptionStart, RoomPresence) {
    shared.change_people_then(
        |people| people.presence.enter(user.session, room),
        |people| {
            let present = RoomPresence {
                total: people.presence.total(room),
                users: people.presence.users(room, ROOM_USERS_LISTED),
            };
            (shared.hub.enter(channel), present)
        },
    )
}

/// Subscribes a session that was in the room on another node and has moved to this node. The client gets no response.
/// Returns `None` if the session is already in the maximum number of rooms, or if it belongs to an app that may only
/// send.
pub(crate) fn resume(
    shared: &Shared,
    user: &User,
    room: &RoomName,
    channel: ChannelKey,
) -> Option<SubscriptionStart> {
    let channel = with_shared_name(shared, channel);
    show_state_on_entry(shared, &channel, &user.uid);
    let may = user.enter_room(&channel, SESSION_ROOMS_MAX) && !user.rights.only_sends();
    may.then(|| subscribe(shared, user, room, &channel).0)
}

/// The data of a room that the node has read from its store for a user who joins the room.
struct LoadedRoom {
    known: bool,
    /// Whether this session has created the room.
    created: bool,
    removed: Switch,
    topic: String,
    messages: Vec<Message>,
    updates: Vec<MessageUpdate>,
    more: bool,
    since: VersionVector,
    read: VersionVector,
    /// Whether all of the user's devices open this room automatically.
    own: Switch,
}

fn read_room(
    reader: &Reader,
    room: &RoomKey,
    stored_rooms: &[RoomKey],
    uid: &Uid,
    wanted: &Wanted,
    logs: &HeldLogs,
) -> Result<LoadedRoom, StoreError> {
    let limit = wanted.limit.unwrap_or(HISTORY_DEFAULT).min(HISTORY_MAX);
    let missed = match &wanted.since {
        Some(since) => reader.since_for_client(stored_rooms, since, limit, logs)?,
        None => {
            let page = reader.newest_readable(stored_rooms, limit, &logs.held)?;
            SincePage {
                messages: page.messages,
                updates: Vec::new(),
                since: logs.retirement.shorten(&logs.held),
                more: page.more,
            }
        }
    };
    // Damage in these details must not keep people from writing in the room.
    let (read, own) =
        reader.or_empty(reader.marker_for_client(uid, room, logs, wanted.short_read))?;
    Ok(LoadedRoom {
        known: reader.unless_damaged(reader.room_exists(room))? != Some(false),
        created: false,
        removed: reader.or_empty(reader.room_removed(room))?,
        topic: reader
            .or_empty(reader.topic(room))?
            .map_or_else(String::new, |topic| topic.topic),
        messages: missed.messages,
        updates: missed.updates,
        more: missed.more,
        since: missed.since,
        read,
        own,
    })
}

pub(super) async fn leave(
    context: &RequestContext,
    request: request::Leave,
) -> Result<Reply<answer::Ok>, RequestError> {
    let room = match context.authorize_room(&request.room) {
        Err(RequestError::NotInRoom(room)) => {
            return Err(nothing_to_leave(context, room).await?.into());
        }
        room => room?,
    };
    let RoomKey::Room(room) = room else {
        let message = "a direct conversation cannot be left";
        return Err(Refusal::new(ErrorCode::BadRoom, message).into());
    };
    let answer = end_subscription(context, &room);
    own_rooms::remove(context, &room).await;
    Ok(answer)
}

/// Unlike the usual error for a room that the session is not in, this one does not advise joining it.
async fn nothing_to_leave(context: &RequestContext, room: RoomName) -> Result<Refusal, StoreError> {
    let exists = context.shared.room_exists(&room).await?;
    let label = context.room_label(&RoomKey::Room(room));
    Ok(if exists {
        Refusal::new(
            ErrorCode::NotInRoom,
            format!("you are not in the room {label}"),
        )
    } else {
        Refusal::new(ErrorCode::NoSuchRoom, format!("there is no room {label}"))
    })
}

pub(super) async fn unsubscribe(
    context: &RequestContext,
    request: request::Unsubscribe,
) -> Result<Reply<answer::Ok>, Refusal> {
    match context
        .shared
        .access()
        .find_room(&request.room, &context.user.uid)?
    {
        RoomKey::Room(room) => Ok(end_subscription(context, &room)),
        RoomKey::Direct(..) => Err(Refusal::new(
            ErrorCode::BadRoom,
            "a direct conversation needs no subscription",
        )),
    }
}

fn end_subscription(context: &RequestContext, room: &RoomName) -> Reply<answer::Ok> {
    let answer = context.reply(answer::Ok::default());
    match leave_room(&context.shared, &context.user, room) {
        Some(channel) => answer.and(Effect::Leave(channel)),
        None => answer,
    }
}

/// Takes the session out of a room. Returns the channel from which the session has read the room.
pub(crate) fn leave_room(shared: &Shared, user: &User, room: &RoomName) -> Option<ChannelKey> {
    let channel = user.leave_room(room);
    shared.change_people(|people| ((), people.presence.leave(user.session, room)));
    channel
}
