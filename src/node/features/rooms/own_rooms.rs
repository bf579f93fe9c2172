//! A user's "own rooms" are the rooms that the user has joined on any device and has not left since. Every device of the
//! user opens them. Everybody is a member of the lobby and of their private rooms until they leave them.

use chat_protocol::register::{Register, Switch};
use chat_protocol::{RoomKey, RoomName, VersionVector};

use super::membership::{Stored, read_membership, store_member};
use super::notices::announce_membership;
use crate::handler::RequestContext;
use crate::online::names::Stay;
use crate::session::Rights;

/// Makes the user a member after a `join`, if a person has asked for it. Devices rejoin their rooms at each start, so a
/// `join` alone counts only if it is the user's first, or if the same session has left the room.
pub(super) async fn add(
    context: &RequestContext,
    room: &RoomName,
    marker: &VersionVector,
    own: Switch,
) {
    let shared = &context.shared;
    let user = &context.user;
    // People read an archived room without joining it, and it keeps the members that it had.
    if shared.access().is_archived(room) {
        return;
    }
    let is_asked = user.take_left(room) || own.was_never_on();
    if own.has_joined(marker) || !has_own_rooms(context) {
        return;
    }
    let adding = async {
        let stored = read_membership(shared, &user.uid, room).await?;
        if is_asked || !(stored.marks.is_leave_recorded() || room.is_of_conversation()) {
            store_member(shared, &user.uid, room, stored, Some(user.session)).await
        } else {
            Ok(())
        }
    };
    if let Err(error) = adding.await {
        tracing::warn!(uid = %user.uid, %error, "cannot record that a user has joined a room");
    }
}

/// When the user leaves a room, removes it from the user's own rooms. What a room has until then counts as read. In a
/// conversation it does not, because another device repeats the request, perhaps after the next message.
pub(super) async fn remove(context: &RequestContext, room: &RoomName) {
    let shared = &context.shared;
    let uid = &context.user.uid;
    if !has_own_rooms(context) || shared.access().is_archived(room) {
        return;
    }
    context.user.remember_left(room);
    let Ok(Stored {
        own, marks, end, ..
    }) = read_membership(shared, uid, room).await
    else {
        return;
    };
    let added = shared.member_since(room, uid);
    let is_added_again = !room.is_of_conversation() && added > Some(marks.dismissed);
    if own.is_off_again() && !is_added_again {
        return;
    }
    let key = RoomKey::Room(room.clone());
    let register = Register::unread_marks(uid, key.clone());
    let mut rows = vec![Register::own_room(uid.clone(), key).row(own.turned(true).turned(false))];
    if !room.is_of_conversation() {
        rows.insert(
            0,
            register.dismissed_row(end.max(added.unwrap_or_default())),
        );
    }
    if marks.marked.from.is_some() {
        rows.extend(register.marked_rows(&marks, None));
    }
    shared.remember_rows(rows).await;
    announce_membership(shared, uid, room, false);
}

/// Apps, and scripts that only send a message, have no own rooms.
pub(super) fn has_own_rooms(context: &RequestContext) -> bool {
    context.user.stay == Stay::Kept && context.user.rights == Rights::Everything
}
