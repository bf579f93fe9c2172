//! Stores that a user has become a member of a room, and tells the user's devices.

use chat_protocol::register::{Register, Switch, UnreadMarks};
use chat_protocol::{FIRST_ROOM, RoomKey, RoomName, Ts, Uid, VersionVector};

use super::notices::{announce_membership, show_joined};
use crate::online::presence::SessionId;
use crate::shared::Shared;
use crate::store::{Reader, StoreError};

/// The stored state of one user in one room.
pub(crate) struct Stored {
    pub marker: VersionVector,
    pub own: Switch,
    pub marks: UnreadMarks,
    /// A time that is later than all of the room's messages.
    pub end: Ts,
}

/// Adds the room to the user's own rooms, and tells the user's sessions except `except`.
pub(crate) async fn make_member(
    shared: &Shared,
    uid: &Uid,
    room: &RoomName,
    except: Option<SessionId>,
) -> Result<(), StoreError> {
    let stored = read_membership(shared, uid, room).await?;
    if stored.own.has_joined(&stored.marker) {
        Ok(())
    } else {
        store_member(shared, uid, room, stored, except).await
    }
}

pub(super) async fn store_member(
    shared: &Shared,
    uid: &Uid,
    room: &RoomName,
    stored: Stored,
    except: Option<SessionId>,
) -> Result<(), StoreError> {
    let key = RoomKey::Room(room.clone());
    let is_return = stored.own.is_off_again();
    // The membership of a private room has its own time.
    let added = shared.member_since(room, uid);
    let begins_now = if is_return {
        stored.marks.is_leave_recorded() && added <= Some(stored.marks.dismissed)
    } else {
        stored.marks.joined == Ts(0) && added.is_none()
    };
    let is_new_member = is_return || room.as_str() != FIRST_ROOM;
    let mut rows = Vec::new();
    if begins_now {
        rows.push(Register::unread_marks(uid, key.clone()).joined_row(stored.end));
    }
    if is_new_member {
        rows.push(Register::own_room(uid.clone(), key).row(stored.own.turned(true)));
    }
    if !rows.is_empty() {
        shared.store_rows(rows).await?;
    }
    if is_new_member {
        announce_membership(shared, uid, room, true);
        show_joined(shared, uid, room, except);
    }
    Ok(())
}

pub(crate) async fn read_membership(
    shared: &Shared,
    uid: &Uid,
    room: &RoomName,
) -> Result<Stored, StoreError> {
    let uid = uid.clone();
    let key = RoomKey::Room(room.clone());
    let read = move |reader: &Reader| {
        let (marker, own) = reader.read_marker_and_own_room(&uid, &key)?;
        Ok(Stored {
            marker,
            own,
            end: reader.newest_time(&key)?.just_after(),
            marks: reader.register(&Register::unread_marks(&uid, key))?,
        })
    };
    shared.store.read(read).await
}
