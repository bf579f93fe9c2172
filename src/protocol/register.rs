//! Registers: small values that all nodes keep and merge, outside the log. A register has a key, which is a user and a
//! room, and a value whose type says how two versions merge.
//!
//! A node rejects a frame with a kind of row that it does not know, so a register travels and is stored as rows of a read
//! marker. Such a row is a number, of which the greater wins. Only this module knows the encoding.

pub mod alerts;
mod message_marks;
mod monitoring;
mod notifications;
mod unread_from;
mod unread_marks;

use std::marker::PhantomData;
use std::sync::LazyLock;

pub use self::message_marks::{
    Broadcast, FOLLOWER_PREFIX, FollowingSince, MarkKind, MarkName, MarkTimes, MessageKey,
    PagedRounds, ReadAlone, SavedMarks, ThreadMarks,
};
pub use self::monitoring::LastBeat;
pub use self::notifications::{Preference, RoomFlag, Sent, Stamped};
use self::notifications::{ROOM_FLAGS_PREFIX, first_room};
pub use self::unread_from::UnreadFrom;
pub use self::unread_marks::UnreadMarks;
use super::error::Refusal;
use super::ids::{Origin, Seq, Uid, VersionVector};
use super::names::RoomKey;
use super::soft::SoftRow;

/// The id of a dummy user, whose read marker in a room tells whether the room is removed. No real user has this id,
/// because real ids have 12 characters.
pub static REMOVALS_READER: LazyLock<Uid> = LazyLock::new(|| constant(Uid::parse("nobody")));

/// A dummy origin. The `seq` of a read marker with it counts how often the room was removed and created again.
pub static REMOVALS: LazyLock<Origin> = LazyLock::new(|| constant(Origin::parse("removals")));

/// A dummy origin. The `seq` of a read marker with it tells whether the user's devices open the room automatically.
pub static OWN_ROOMS: LazyLock<Origin> = LazyLock::new(|| constant(Origin::parse("own-rooms")));

/// A dummy origin, for [`Register::own_room_by_import`].
static BY_IMPORT: LazyLock<Origin> = LazyLock::new(|| constant(Origin::parse("own-rooms:import")));

/// A user's id has at most this many characters.
const UID_CHARS_MAX: usize = 32;

/// The key of a register whose value has the type `V`.
#[derive(Clone, Debug)]
pub struct Register<V> {
    pub uid: Uid,
    pub room: RoomKey,
    /// The dummy origin of the register's only row; `None` if the value takes all rows of the marker.
    slot: Option<&'static Origin>,
    value: PhantomData<V>,
}

/// A type that a register can hold.
pub trait Value: Sized {
    /// Reads the value from all rows that are stored for the register's user and room.
    fn from_rows(register: &Register<Self>, rows: VersionVector) -> Self;
}

/// On or off. It counts how often it was switched, and of two versions the one that was switched more often wins.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Switch(Seq);

impl Register<Switch> {
    /// Whether the room is removed. A room with a message exists all the same.
    pub fn room_removed(room: RoomKey) -> Register<Switch> {
        Register::new(REMOVALS_READER.clone(), room, Some(&REMOVALS))
    }

    /// Whether every device of the user opens the room automatically.
    pub fn own_room(uid: Uid, room: RoomKey) -> Register<Switch> {
        Register::new(uid, room, Some(&OWN_ROOMS))
    }

    /// The value that an import has last given [`Register::own_room`]. If the two differ, a person has decided since.
    pub fn own_room_by_import(uid: &Uid, room: RoomKey) -> Register<Switch> {
        Register::new(dummy_user("importedfor", uid), room, Some(&BY_IMPORT))
    }

    /// Returns the register and its value, if the row belongs to [`Register::own_room`].
    pub fn own_room_in(row: &SoftRow) -> Option<(Register<Switch>, Switch)> {
        match row {
            SoftRow::Read {
                uid,
                room,
                origin,
                seq,
            } if *origin == *OWN_ROOMS => {
                Some((Register::own_room(uid.clone(), room.clone()), Switch(*seq)))
            }
            _ => None,
        }
    }

    /// Returns the row that stores the value.
    pub fn row(&self, value: Switch) -> SoftRow {
        self.row_at(self.slot.expect("a switch has one row"), value.0)
    }
}

impl Register<VersionVector> {
    /// The events of the room that an outgoing webhook need not post any more. Two versions merge entry by entry.
    pub fn webhook_progress(webhook: Uid, room: RoomKey) -> Register<VersionVector> {
        Register::new(webhook, room, None)
    }

    /// The events that an app has handled, in all its rooms and conversations.
    pub fn app_progress(app: &Uid) -> Register<VersionVector> {
        Register::new(dummy_user("progressof", app), first_room(), None)
    }

    /// Returns the rows that advance the value from `stored` to `value`.
    pub fn rows(&self, stored: &VersionVector, value: &VersionVector) -> Vec<SoftRow> {
        let moved = value
            .iter()
            .filter(|(origin, seq)| !stored.covers(origin, *seq));
        moved
            .map(|(origin, seq)| self.row_at(origin, seq))
            .collect()
    }
}

impl<V> Register<V> {
    fn new(uid: Uid, room: RoomKey, slot: Option<&'static Origin>) -> Register<V> {
        Register {
            uid,
            room,
            slot,
            value: PhantomData,
        }
    }

    fn row_at(&self, origin: &Origin, seq: Seq) -> SoftRow {
        SoftRow::Read {
            uid: self.uid.clone(),
            room: self.room.clone(),
            origin: origin.clone(),
            seq,
        }
    }
}

impl Value for Switch {
    fn from_rows(register: &Register<Switch>, rows: VersionVector) -> Switch {
        Switch(register.slot.map_or(0, |slot| rows.get(slot)))
    }
}

impl Value for VersionVector {
    fn from_rows(_: &Register<VersionVector>, rows: VersionVector) -> VersionVector {
        rows
    }
}

impl Switch {
    pub fn is_on(self) -> bool {
        self.0 % 2 == 1
    }

    pub fn was_never_on(self) -> bool {
        self.0 == 0
    }

    pub fn is_off_again(self) -> bool {
        !self.is_on() && !self.was_never_on()
    }

    /// For [`Register::own_room`], returns whether the user has joined the room and not left it. Version 0.1.0 did not
    /// record joins, so a read marker counts as one.
    pub fn has_joined(self, marker: &VersionVector) -> bool {
        self.is_on() || (self.was_never_on() && !marker.is_empty())
    }

    #[must_use]
    pub fn turned(self, on: bool) -> Switch {
        Switch(self.0 + Seq::from(self.is_on() != on))
    }

    /// The number in the switch's row, for the store.
    pub fn count(self) -> Seq {
        self.0
    }

    pub fn from_count(count: Seq) -> Switch {
        Switch(count)
    }
}

/// Returns an id that no user has, so that no node shows its rows to a client as a read marker.
fn dummy_user(prefix: &str, uid: &Uid) -> Uid {
    let mut dummy = format!("{prefix}{uid}");
    dummy.truncate(UID_CHARS_MAX);
    constant(Uid::parse(&dummy))
}

fn constant<T>(parsed: Result<T, Refusal>) -> T {
    parsed.expect("a constant of the right form")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::RoomName;

    #[test]
    fn a_switch_counts_only_real_changes() {
        let on = Switch::default().turned(true);
        assert!(on.is_on() && on.turned(true) == on);
        let off = on.turned(false);
        assert!(!off.is_on() && !off.was_never_on() && off.count() > on.count());
    }

    #[test]
    fn registers_have_the_rows_of_version_0_2_0() {
        let ops = RoomKey::Room(RoomName::parse("ops").unwrap());
        let ann = Uid::parse("k7q2m4zt5a3c").unwrap();
        let on = Switch::default().turned(true);
        let json = |row: SoftRow| serde_json::to_string(&row).unwrap();
        assert_eq!(
            json(Register::room_removed(ops.clone()).row(on)),
            r#"{"read":{"uid":"nobody","room":"ops","origin":"removals","seq":1}}"#
        );
        assert_eq!(
            json(Register::own_room(ann, ops).row(on.turned(false))),
            r#"{"read":{"uid":"k7q2m4zt5a3c","room":"ops","origin":"own-rooms","seq":2}}"#
        );
    }
}
