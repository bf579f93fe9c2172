//! The notices that users in a room get about each other, for example that somebody has joined.

use chat_protocol::names::{RoomName, UserName};
use chat_protocol::presence::LeaveReason;
use chat_protocol::server::{AwayChanged, Renamed, UserInfo, UserJoined, UserLeft, UserListUpdate};
use chat_protocol::{ServerFrame, Uid};

/// A change of presence. It goes to every local session in [`Notice::rooms`], except the sessions of the user that
/// [`Notice::except`] returns.
#[derive(Clone, Debug, PartialEq)]
pub enum Notice {
    /// A user has entered the room, and had no session in it on any node before.
    Joined {
        room: RoomName,
        user: UserInfo,
        total: u32,
    },
    /// The user's last session has left the room.
    Left {
        room: RoomName,
        uid: Uid,
        name: UserName,
        reason: LeaveReason,
        total: u32,
    },
    /// A user's away state has changed.
    Away {
        room: RoomName,
        uid: Uid,
        name: UserName,
        on: bool,
    },
    /// A user has a new name. `rooms` are the rooms that the user is in; the partners in the user's
    /// direct conversations must be notified too.
    Renamed {
        rooms: Vec<RoomName>,
        uid: Uid,
        from: UserName,
        to: UserName,
    },
    /// All presence changes in a large room since its previous batch. Large rooms get no separate notice of each
    /// change.
    Batch {
        room: RoomName,
        total: u32,
        /// Users who have joined, or whose name or away state has changed.
        joined: Vec<UserInfo>,
        left: Vec<Uid>,
    },
}

impl Notice {
    /// Returns the rooms whose users get this notice.
    pub fn rooms(&self) -> &[RoomName] {
        match self {
            Notice::Joined { room, .. }
            | Notice::Left { room, .. }
            | Notice::Away { room, .. }
            | Notice::Batch { room, .. } => std::slice::from_ref(room),
            Notice::Renamed { rooms, .. } => rooms,
        }
    }

    /// Returns the user whose own sessions do not get this notice. Users get no notice of their own joining or leaving.
    pub fn except(&self) -> Option<&Uid> {
        match self {
            Notice::Joined { user, .. } => Some(&user.uid),
            Notice::Left { uid, .. } => Some(uid),
            Notice::Away { .. } | Notice::Renamed { .. } | Notice::Batch { .. } => None,
        }
    }

    /// Returns the frame for the clients. `label` is the room's name as these clients see it.
    pub fn to_frame(&self, label: String) -> ServerFrame {
        match self.clone() {
            Notice::Joined { user, total, .. } => ServerFrame::UserJoin(UserJoined {
                room: label,
                user,
                total,
            }),
            Notice::Left {
                uid,
                name,
                reason,
                total,
                ..
            } => ServerFrame::UserLeave(UserLeft {
                room: label,
                user: name.into(),
                uid,
                reason: reason.as_str().to_owned(),
                total,
            }),
            Notice::Away { uid, name, on, .. } => ServerFrame::Away(AwayChanged {
                room: label,
                user: name.into(),
                uid,
                on,
            }),
            Notice::Renamed { uid, from, to, .. } => ServerFrame::Renamed(Renamed {
                uid,
                from: from.into(),
                to: to.into(),
            }),
            Notice::Batch {
                total,
                joined,
                left,
                ..
            } => ServerFrame::UserListUpdate(UserListUpdate {
                room: label,
                total,
                joined,
                left,
                users: None,
                members: None,
            }),
        }
    }
}
