//! Tells people of changes in their rooms: a new name, the archive, members who come and go, and who is typing.

use std::collections::{BTreeSet, HashSet};
use std::sync::Arc;

use chat_protocol::fact::{Change, Fact, Rank};
use chat_protocol::limits::ROOM_USERS_LISTED;
use chat_protocol::requests::RoomState;
use chat_protocol::requests::on_demand::CROWDED_ABOVE;
use chat_protocol::server::{Typing, UserListUpdate};
use chat_protocol::{RoomKey, RoomName, ServerFrame, Uid};

use crate::features::notifications;
use crate::hub::{ChannelKey, Except, RingLine};
use crate::online::presence::SessionId;
use crate::shared::Shared;
use crate::shared::replicator_trait::Typist;

/// Counts the open rooms for the node's figures, which cannot wait for the store. The number must not tell
/// administrators that a private room exists. Keeps the last count if the store fails.
pub(crate) async fn count_open_rooms(shared: &Shared) {
    let Ok(mut rooms) = shared.store.read(|reader| reader.room_names()).await else {
        return;
    };
    rooms.retain(|room| !shared.access().is_private(room));
    let count = i64::try_from(rooms.len()).unwrap_or(i64::MAX);
    shared.metrics.open_rooms.set(count);
}

pub(super) fn room_state(shared: &Shared, room: &RoomName, uid: &Uid) -> RoomState {
    let name = shared
        .access()
        .room_label(&RoomKey::Room(room.clone()), uid);
    let channels = shared.access().channels_for(room, uid);
    let names = channels.iter().filter_map(ChannelKey::room_label);
    RoomState {
        former: names.filter(|former| *former != name).collect(),
        room: name,
        archived: shared.access().is_archived(room),
    }
}

/// Tells the user what the answer to `join` has no fields for, if there is anything.
pub(super) fn show_state_on_entry(shared: &Shared, channel: &ChannelKey, uid: &Uid) {
    if let Some(room) = channel.room()
        && (shared.access().is_archived(room) || *channel != shared.access().channel_of(room, uid))
    {
        show_room_state(shared, room, uid);
    }
}

pub(crate) fn announce_room_states(shared: &Shared, facts: &[Arc<Fact>]) {
    let changes = facts.iter().flat_map(|fact| &fact.changes);
    let rooms = changes.filter_map(|change| match change {
        Change::RoomRenamed { room, .. } | Change::RoomArchived { room, .. } => Some(room.clone()),
        _ => None,
    });
    let mut concerned = BTreeSet::new();
    for room in BTreeSet::from_iter(rooms) {
        let online = shared.lock_people().presence.users(&room, usize::MAX);
        for user in online {
            show_room_state(shared, &room, &user.uid);
        }
        let key = RoomKey::Room(room);
        let watchers = shared.watchers.all();
        concerned.extend(
            watchers
                .into_iter()
                .filter(|uid| shared.access().may_see(&key, uid)),
        );
    }
    shared.show_rooms_changed(&concerned);
    for uid in &concerned {
        shared.show_unread_changed(uid, None);
        // Both name rooms.
        notifications::announce_preferences(shared, uid);
        notifications::announce_notify_settings(shared, uid);
    }
}

fn show_room_state(shared: &Shared, room: &RoomName, uid: &Uid) {
    if let Some(channel) = shared.hub.find(&ChannelKey::Personal(uid.clone()))
        && shared.access().visible_channel(room, uid).is_some()
    {
        let body = ServerFrame::RoomState(room_state(shared, room, uid));
        let line = body.encode();
        channel.push_passing(RingLine::passing(line, None));
    }
}

/// Tells the user's own devices that the user has joined or left a room. If the room is open and the user has a
/// password, also tells the people who are online in it.
pub(crate) fn announce_membership(shared: &Shared, uid: &Uid, room: &RoomName, member: bool) {
    let key = RoomKey::Room(room.clone());
    let is_crowded = shared.lock_people().presence.total(room) as usize > CROWDED_ABOVE;
    let mut users = BTreeSet::from_iter(if is_crowded && !shared.access().is_external(uid) {
        [
            shared.watchers.of_everybody(),
            shared.watchers.watching(uid),
            vec![uid.clone()],
        ]
        .concat()
    } else {
        shared.watchers.all()
    });
    if users.is_empty() || !shared.access().may_see(&key, uid) {
        return;
    }
    let is_listed = !shared.access().is_private(room)
        && shared.accounts.read(|accounts| accounts.rank(uid)) > Rank::Guest;
    let people = shared.lock_people();
    let is_in_room = |user: &Uid| people.presence.rooms_of(user).any(|open| open == room);
    users.retain(|user| user == uid || (is_listed && is_in_room(user)));
    drop(people);
    let notice = ServerFrame::MemberChanged {
        room: shared.access().room_label(&key, uid),
        user: shared.named_user(uid),
        member,
    };
    shared.tell_watchers(&users, notice);
}

/// If the members of a private room have changed, sends the new member list to everybody in the room. Skips large
/// rooms, whose clients request the list when they need it.
pub(crate) fn announce_members(shared: &Shared, facts: &[Arc<Fact>]) {
    let rooms: HashSet<RoomName> = shared.accounts.read(|accounts| {
        let changes = facts.iter().flat_map(|fact| &fact.changes);
        let rooms = changes.flat_map(|change| match change {
            Change::RoomRole { room, .. } | Change::AppRoom { room, .. } => vec![room.clone()],
            Change::App {
                rooms, read: true, ..
            } => rooms.clone(),
            // If the removed person managed a room, another member may become its manager.
            Change::Removed { uid, .. } => accounts.rooms.rooms_of(uid).cloned().collect(),
            _ => Vec::new(),
        });
        rooms.collect()
    });
    for name in &rooms {
        let room = RoomKey::Room(name.clone());
        let members = shared.access().readers_of(&room);
        if members
            .as_ref()
            .is_none_or(|members| members.len() > ROOM_USERS_LISTED)
        {
            continue;
        }
        let total = shared.lock_people().presence.total(name);
        for (key, view) in shared.access().channels_of(&room) {
            let frame = ServerFrame::UserListUpdate(UserListUpdate {
                room: view.label,
                total,
                joined: Vec::new(),
                left: Vec::new(),
                users: None,
                members: members.clone(),
            });
            shared.hub.say(&key, &frame, None);
        }
    }
}

/// Sends a typing notice to this node's sessions that read the room.
pub fn show_typing(shared: &Shared, typist: &Typist) {
    for (key, view) in shared.access().channels_of(&typist.room) {
        let frame = ServerFrame::Typing(Typing {
            room: view.label,
            user: typist.name.as_str().to_owned(),
            uid: typist.uid.clone(),
            on: typist.on,
        });
        shared
            .hub
            .say(&key, &frame, Some(Except::User(typist.uid.clone())));
    }
}

/// Tells the user's sessions on this node that the user has joined a room. Skips `except`, the session that joined.
pub fn show_joined(shared: &Shared, uid: &Uid, room: &RoomName, except: Option<SessionId>) {
    let channel = shared.access().visible_channel(room, uid);
    if let Some(room) = channel.and_then(|channel| channel.room_label()) {
        shared.notify_user(uid, ServerFrame::Joined { room }, except);
    }
}
