//! A user's "own rooms" are the rooms that the user has joined on any device and has never left. Every device of the
//! user opens these rooms automatically. [`FIRST_ROOM`] is never among them, because everybody enters it anyway.

use super::RequestContext;
use crate::node::online::names::Stay;
use crate::node::session::Rights;
use crate::node::store::{Reader, SoftRow};
use crate::protocol::{FIRST_ROOM, RoomKey, RoomName, Seq, VersionVector};

/// On the user's first join, adds the room to the "own rooms" that all of the user's devices open. Later joins do not
/// count, because devices rejoin their rooms at each start. A join is the first if the read marker `read` is empty and
/// the [`SoftRow::own_room`] counter `count` is 0.
pub(super) async fn add(
    context: &RequestContext,
    room: &RoomName,
    read: &VersionVector,
    count: Seq,
) {
    let (shared, user) = (&context.shared, &context.user);
    let is_first = count == 0 && read.is_empty();
    // Does not store the row while the cluster has old-version nodes (`check_facts_possible` fails). The row has the
    // format of a read marker, and an old node would send it to clients as one.
    if !is_first || !can_be_own(context, room) || shared.check_facts_possible().is_err() {
        return;
    }
    let row = SoftRow::own_room(user.uid.clone(), room.clone(), 1);
    shared.remember_rows(vec![row]).await;
    shared.show_joined(&user.uid, room, Some(user.session));
}

/// When the user leaves a room, removes it from the "own rooms" that all of the user's devices open.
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

/// Returns whether the room can be one of the "own rooms" that all of the user's devices open. Apps, and scripts that
/// only send a message, have no own rooms.
fn can_be_own(context: &RequestContext, room: &RoomName) -> bool {
    let user = &context.user;
    user.stay == Stay::Kept && user.rights == Rights::Everything && room.as_str() != FIRST_ROOM
}
