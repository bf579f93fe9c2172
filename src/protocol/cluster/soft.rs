//! Soft state: rooms, users and read markers, which nodes store and exchange outside the event log. Nodes merge their
//! versions of each row; merging is commutative and idempotent.
//!
//! Soft state is not in the event log, because that log keeps every event and would grow whenever somebody reads a
//! room.

use std::time::Duration;

use serde::{Deserialize, Serialize};

use crate::ids::{Origin, Seq, Uid};
use crate::names::{RoomKey, RoomName};
use crate::presence::UserRecord;
pub use crate::register::{OWN_ROOMS, REMOVALS, REMOVALS_READER};
use crate::register::{Register, Switch};
use crate::time::Ts;

/// A row of soft state: a room, a user, a read marker or a device. All nodes store and exchange these rows, beside the
/// log of events.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum SoftRow {
    /// The room exists, because a user has joined it.
    Room {
        /// The room or direct conversation.
        room: RoomName,
    },
    /// A user's name, and the time at which the user was last online.
    User(UserRecord),
    /// A read marker: the user has read the events of the log `origin` in `room` up to number `seq`. If two nodes have
    /// different numbers, the greater one wins.
    Read {
        /// The reader.
        uid: Uid,
        /// The room or direct conversation.
        room: RoomKey,
        /// The log.
        origin: Origin,
        /// The last event that the user has read.
        seq: Seq,
    },
    /// A device on which a member has signed in.
    Device(DeviceRecord),
}

/// A sign-in counts as new for this long. If this node learns of a new sign-in on another node, it notifies the user's
/// other devices.
const NEW_FOR: Duration = Duration::from_mins(10);

/// A device on which a member has signed in. If two nodes have different records of a device, the one with the later
/// `last_seen` wins.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DeviceRecord {
    pub uid: Uid,
    /// When the device signed in, which distinguishes it from the user's other devices.
    pub signed_in_at: Ts,
    pub last_seen: Ts,
    /// The IP address from which the device last connected.
    pub address: String,
    /// The client's description of the device, such as `Firefox on Linux`.
    pub name: String,
    /// Whether the device has ever used a connection that was open to eavesdropping. If so, its token may have leaked.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub exposed: bool,
}

impl DeviceRecord {
    /// Returns whether the device has just signed in, and was not seen since.
    pub fn is_new(&self, now: Ts) -> bool {
        self.last_seen == self.signed_in_at && now.since(self.signed_in_at) < NEW_FOR
    }

    /// Merges two records of the same device. The result does not depend on their order, so all nodes keep the same
    /// record.
    #[must_use]
    pub fn merge(self, other: DeviceRecord) -> DeviceRecord {
        let name = self.name.clone().max(other.name.clone());
        let exposed = self.exposed || other.exposed;
        let latest = if (self.last_seen, &self.address) >= (other.last_seen, &other.address) {
            self
        } else {
            other
        };
        DeviceRecord {
            name,
            exposed,
            ..latest
        }
    }
}

impl SoftRow {
    /// Returns the row that counts removals of a room. `count` rises with each removal and each new creation, so it is
    /// odd while the room is removed.
    pub fn removals(room: RoomName, count: Seq) -> SoftRow {
        Register::room_removed(RoomKey::Room(room)).row(Switch::from_count(count))
    }

    /// Returns the row that says whether the room is one of the user's "own rooms": the joined rooms that every device
    /// of the user opens automatically. `count` becomes odd when the user joins the room for the first time, and even
    /// when the user leaves it.
    pub fn own_room(uid: Uid, room: RoomName, count: Seq) -> SoftRow {
        Register::own_room(uid, RoomKey::Room(room)).row(Switch::from_count(count))
    }
}

/// A page of rows of soft state, in the order in which they changed on the sending node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SoftPage {
    /// The rows of this page.
    pub rows: Vec<SoftRow>,
    /// The sending node's revision number of the last row on this page. The next request passes it as `since`.
    pub rev: u64,
    /// Whether the sending node has further rows after `rev`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub more: bool,
}
