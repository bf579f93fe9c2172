//! A user's "own rooms" are the rooms that the user has joined on any device and has never left. Every device of the
//! user opens these rooms automatically. [`FIRST_ROOM`] is never among them, because everybody enters it anyway.

use super::RequestContext;
use crate::node::online::names::Stay;
use crate::node::session::Rights;
use crate::node::store::Reader;
use crate::protocol::register::{Register, Switch};
use crate::protocol::{FIRST_ROOM, RoomKey, RoomName, VersionVector};

/// On the user's first join, adds the room to the "own rooms" that all of the user's devices open. Later joins do not
/// count, because devices rejoin their rooms at each start. A join is the first if the read marker `read` is empty and
/// the room has never been `own`.
pub(super) async fn add(
    context: &RequestContext,
    room: &RoomName,
    read: &VersionVector,
    own: Switch,
) {
    let (shared, user) = (&context.shared, &context.user);
    let is_first = own.was_never_on() && read.is_empty();
    // Does not store the row while the cluster has old-version nodes (`check_facts_possible` fails). The row has the
    // format of a read marker, and an old node would send it to clients as one.
    if !is_first || !can_be_own(context, room) || shared.check_facts_possible().is_err() {
        return;
    }
    let row =
        Register::own_room(user.uid.clone(), RoomKey::Room(room.clone())).row(own.turned(true));
    shared.remember_rows(vec![row]).await;
    shared.show_joined(&user.uid, room, Some(user.session));
}

/// When the user leaves a room, removes it from the "own rooms" that all of the user's devices open.
pub(super) async fn remove(context: &RequestContext, room: &RoomName) {
    if !can_be_own(context, room) {
        return;
    }
    let (uid, key) = (context.user.uid.clone(), RoomKey::Room(room.clone()));
    let register = Register::own_room(uid.clone(), key.clone());
    let read = move |reader: &Reader| reader.read_marker_and_own_room(&uid, &key);
    let Ok((marker, own)) = context.shared.store.read(read).await else {
        return;
    };
    // Older versions did not record joins. There, a read marker shows that the user has joined.
    let has_joined = own.is_on() || (own.was_never_on() && !marker.is_empty());
    if !has_joined {
        return;
    }
    let row = register.row(own.turned(true).turned(false));
    context.shared.remember_rows(vec![row]).await;
}

/// Returns whether the room can be one of the "own rooms" that all of the user's devices open. Apps, and scripts that
/// only send a message, have no own rooms.
fn can_be_own(context: &RequestContext, room: &RoomName) -> bool {
    let user = &context.user;
    user.stay == Stay::Kept && user.rights == Rights::Everything && room.as_str() != FIRST_ROOM
}
