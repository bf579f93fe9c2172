//! A user's own rooms: those that the user has joined on any device, and has never left. All devices of the user
//! open them. [`FIRST_ROOM`] is never among them, because everybody enters it anyway.

use super::RequestContext;
use crate::node::names::Stay;
use crate::node::session::Rights;
use crate::node::store::{Reader, SoftRow};
use crate::protocol::{FIRST_ROOM, RoomKey, RoomName, Seq, VersionVector};

/// Adds the room to the user's own rooms, which all devices of the user open, if this is the user's first join. Later
/// joins do not count, because devices rejoin their rooms at each start. Before the first join, the read marker `read`
/// is empty, and `count`, the counter of [`SoftRow::own_room`], is 0.
pub(super) async fn add(
    context: &RequestContext,
    room: &RoomName,
    read: &VersionVector,
    count: Seq,
) {
    let (shared, user) = (&context.shared, &context.user);
    let is_first = count == 0 && read.is_empty();
    // A user's own rooms are stored in the same form as read markers. Nodes with an older version would show them to
    // clients as read markers, so no room is added while there are such nodes.
    if !is_first || !can_be_own(context, room) || shared.check_facts_possible().is_err() {
        return;
    }
    let row = SoftRow::own_room(user.uid.clone(), room.clone(), 1);
    shared.remember_rows(vec![row]).await;
    shared.show_joined(&user.uid, room, Some(user.session));
}

/// Removes a room that the user has left from the user's own rooms, which all devices of the user open.
pub(super) async fn remove(context: &RequestContext, room: &RoomName) {
    if !can_be_own(context, room) {
        return;
    }
    let (uid, key) = (context.user.uid.clone(), RoomKey::Room(room.clone()));
    let read = move |reader: &Reader| reader.read_marker_and_own(&uid, &key);
    let Ok((marker, count)) = context.shared.store.read(read).await else {
        return;
    };
    let count = match count {
        // Older versions did not count joins, so the count can be 0 although a read marker shows that the user has
        // joined. The 2 stands for that join plus this leave.
        0 if !marker.is_empty() => 2,
        joined if joined % 2 == 1 => joined + 1,
        _ => return,
    };
    let row = SoftRow::own_room(context.user.uid.clone(), room.clone(), count);
    context.shared.remember_rows(vec![row]).await;
}

/// Returns whether the room can be one of the user's own rooms, which all devices of the user open. Apps, and scripts
/// that only send a message, have no own rooms.
fn can_be_own(context: &RequestContext, room: &RoomName) -> bool {
    let user = &context.user;
    user.stay == Stay::Kept && user.rights == Rights::Everything && room.as_str() != FIRST_ROOM
}
