//! The registers for notifications. Their rows belong to dummy users, so that no node shows them as a read marker.

use std::sync::LazyLock;

use super::{Register, Value, constant, dummy_user};
use crate::fact::targets::TargetId;
use crate::notify::NotifyLevel;
use crate::soft::SoftRow;
use crate::time::MINUTE;
use crate::{FIRST_ROOM, Origin, RoomKey, RoomName, Seq, Ts, Uid, VersionVector};

const PREFERENCES_PREFIX: &str = "notifyof";
pub(super) const ROOM_FLAGS_PREFIX: &str = "0p";
const SEEN_PREFIX: &str = "seenby";
const SENT_PREFIX: &str = "sentto";

/// The bits of a [`Stamped`] that hold its value.
const VALUE_BITS: u32 = 16;

const LEVELS: [NotifyLevel; 3] = [NotifyLevel::All, NotifyLevel::Mentions, NotifyLevel::None];

/// Dummy origins. No node's name contains a colon.
static LEVEL: LazyLock<Origin> = LazyLock::new(|| constant(Origin::parse("notify:level")));
static PAUSE: LazyLock<Origin> = LazyLock::new(|| constant(Origin::parse("notify:pause")));
static FAVOURITE: LazyLock<Origin> = LazyLock::new(|| constant(Origin::parse("mark:favourite")));
static MUTED: LazyLock<Origin> = LazyLock::new(|| constant(Origin::parse("mark:muted")));
static NEXT: LazyLock<Origin> = LazyLock::new(|| constant(Origin::parse("notify:next")));
static HELD: LazyLock<Origin> = LazyLock::new(|| constant(Origin::parse("notify:held")));

/// A small value below the millisecond of its change, so that the later change is the greater number.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Stamped(pub(super) Seq);

/// A setting that changes too often to be a fact.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Preference {
    /// The value is the minutes of "do not disturb".
    Pause(Stamped),
    Level(RoomKey, Stamped),
    Flag(RoomKey, RoomFlag, Stamped),
}

/// How a user's devices list a room.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum RoomFlag {
    Favourite,
    Muted,
}

/// The events of one room that the nodes have sent to a target.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Sent(VersionVector);

impl Stamped {
    /// Returns the next version, which wins even if the clock is behind the last change.
    #[must_use]
    pub fn changed(self, now: Ts, value: u16) -> Stamped {
        let stamp = (now.0.unsigned_abs() / 1000).max((self.0 >> VALUE_BITS) + 1);
        Stamped(stamp << VALUE_BITS | Seq::from(value))
    }

    #[must_use]
    pub fn with_level(self, now: Ts, level: NotifyLevel) -> Stamped {
        let index = LEVELS.iter().position(|known| *known == level);
        self.changed(now, index.unwrap_or_default() as u16)
    }

    #[must_use]
    pub fn turned(self, now: Ts, on: bool) -> Stamped {
        self.changed(now, on.into())
    }

    pub fn is_on(self) -> bool {
        self.value() == 1
    }

    /// Returns when a switch was last turned, and how; `None` if it never was.
    pub fn chosen(self) -> Option<(Ts, bool)> {
        (self.0 > 0).then(|| (self.changed_at(), self.is_on()))
    }

    pub(super) fn value(self) -> u16 {
        self.0 as u16
    }

    pub(super) fn with_value(self, value: u16) -> Stamped {
        Stamped(self.0 >> VALUE_BITS << VALUE_BITS | Seq::from(value))
    }

    pub fn changed_at(self) -> Ts {
        Ts((self.0 >> VALUE_BITS) as i64 * 1000)
    }

    /// Returns `None` for a level that only a newer version knows.
    pub fn level(self) -> Option<NotifyLevel> {
        LEVELS.get(usize::from(self.0 as u16)).copied()
    }

    pub fn end_of_pause(self) -> Ts {
        self.changed_at() + u32::from(self.0 as u16) * MINUTE
    }
}

impl Preference {
    /// The dummy users of all preferences begin with one of these.
    pub const PREFIXES: [&str; 2] = [PREFERENCES_PREFIX, ROOM_FLAGS_PREFIX];

    pub fn row(&self, uid: &Uid) -> SoftRow {
        let (prefix, room, slot, value) = match self {
            Preference::Pause(value) => (PREFERENCES_PREFIX, &first_room(), &*PAUSE, value),
            Preference::Level(room, value) => (PREFERENCES_PREFIX, room, &*LEVEL, value),
            Preference::Flag(room, RoomFlag::Favourite, value) => {
                (ROOM_FLAGS_PREFIX, room, &*FAVOURITE, value)
            }
            Preference::Flag(room, RoomFlag::Muted, value) => {
                (ROOM_FLAGS_PREFIX, room, &*MUTED, value)
            }
        };
        let user = dummy_user(prefix, uid);
        let room = room.clone();
        Register::<Stamped>::new(user, room, None).row_at(slot, value.0)
    }

    /// Returns the user and the setting, if the row holds one.
    pub fn in_row(row: &SoftRow) -> Option<(Uid, Preference)> {
        let SoftRow::Read {
            uid,
            room,
            origin,
            seq,
        } = row
        else {
            return None;
        };
        let flag = |flag| {
            (
                ROOM_FLAGS_PREFIX,
                Preference::Flag(room.clone(), flag, Stamped(*seq)),
            )
        };
        let (prefix, preference) = match origin {
            slot if *slot == *PAUSE => (PREFERENCES_PREFIX, Preference::Pause(Stamped(*seq))),
            slot if *slot == *LEVEL => (
                PREFERENCES_PREFIX,
                Preference::Level(room.clone(), Stamped(*seq)),
            ),
            slot if *slot == *FAVOURITE => flag(RoomFlag::Favourite),
            slot if *slot == *MUTED => flag(RoomFlag::Muted),
            _ => return None,
        };
        Some((
            Uid::parse(uid.as_str().strip_prefix(prefix)?).ok()?,
            preference,
        ))
    }
}

impl Register<VersionVector> {
    /// The messages of the room whose alert the user has seen on some device.
    pub fn notify_seen(uid: &Uid, room: RoomKey) -> Register<VersionVector> {
        Register::new(dummy_user(SEEN_PREFIX, uid), room, None)
    }
}

impl Register<Sent> {
    pub fn notify_sent(target: &TargetId, room: RoomKey) -> Register<Sent> {
        Register::new(dummy_user(SENT_PREFIX, target), room, None)
    }

    /// The register that has [`Sent::held_until`].
    pub fn whole_target(target: &TargetId) -> Register<Sent> {
        Register::notify_sent(target, first_room())
    }

    pub fn sent_row(&self, origin: &Origin, seq: Seq) -> SoftRow {
        self.row_at(origin, seq)
    }

    pub fn next_push_row(&self, at: Ts) -> SoftRow {
        self.row_at(&NEXT, at.0.unsigned_abs())
    }

    pub fn held_row(&self, until: Ts) -> SoftRow {
        self.row_at(&HELD, until.0.unsigned_abs())
    }
}

impl Sent {
    pub fn covers(&self, origin: &Origin, seq: Seq) -> bool {
        self.0.covers(origin, seq)
    }

    /// No node pushes about this room before that time.
    pub fn next_push(&self) -> Ts {
        Ts(self.0.get(&NEXT) as i64)
    }

    /// No node sends anything to the target before that time.
    pub fn held_until(&self) -> Ts {
        Ts(self.0.get(&HELD) as i64)
    }
}

impl Value for Sent {
    fn from_rows(_: &Register<Sent>, rows: VersionVector) -> Sent {
        Sent(rows)
    }
}

/// Holds the values that concern no single room.
pub(super) fn first_room() -> RoomKey {
    RoomKey::Room(constant(RoomName::parse(FIRST_ROOM)))
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;
    use crate::time::HOUR;

    const NOON: Ts = Ts(1_763_800_000_000_000);

    #[test]
    fn the_later_change_wins_even_if_the_clock_has_gone_back() {
        let long = Stamped::default().changed(NOON, 600);
        assert_eq!(long.end_of_pause(), NOON + 10 * HOUR);
        assert!(Stamped::default().changed(NOON + Duration::from_millis(1), 0) > long);
        assert!(long.changed(NOON - Duration::from_secs(5), 0) > long);
    }

    #[test]
    fn a_preference_comes_back_from_its_row() {
        let ann = Uid::parse("k7q2m4zt5a3c").unwrap();
        for level in LEVELS {
            let value = Stamped::default().with_level(NOON, level);
            assert_eq!(value.level(), Some(level));
            for preference in [
                Preference::Pause(value),
                Preference::Level(first_room(), value),
            ] {
                let row = preference.row(&ann);
                assert_eq!(Preference::in_row(&row), Some((ann.clone(), preference)));
            }
        }
    }
}
