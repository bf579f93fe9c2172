//! The register with the times that decide, beside the read marker, what a user has not read in a room.

use std::sync::LazyLock;

use super::{Register, UnreadFrom, Value, constant, dummy_user};
use crate::soft::SoftRow;
use crate::{Origin, RoomKey, Seq, Ts, Uid, VersionVector};

/// The rows belong to a dummy user whose id has this prefix, so that no node shows them to a client as a read marker.
const USER_PREFIX: &str = "unreadmarksof";

/// So many messages with `@here` are remembered for each user and room.
const HERE_MENTIONS: usize = 8;

static JOINED: LazyLock<Origin> = LazyLock::new(|| slot("joined"));
static DISMISSED: LazyLock<Origin> = LazyLock::new(|| slot("dismissed"));
static MARKED: LazyLock<[Origin; 2]> = LazyLock::new(|| ["marked-high", "marked-low"].map(slot));
static HERE: LazyLock<[Origin; HERE_MENTIONS]> =
    LazyLock::new(|| std::array::from_fn(|at| slot(&format!("here-{at}"))));

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct UnreadMarks {
    /// Messages before this time were written before the user joined the room; 0 if that is not recorded.
    pub joined: Ts,
    /// When the user last left the room, or marked it as read without being a member. Earlier messages do not count.
    pub dismissed: Ts,
    pub marked: UnreadFrom,
    /// The times of the last messages with `@here` that came while the user was online in the room.
    here: [Ts; HERE_MENTIONS],
}

impl UnreadMarks {
    /// For a room that the user has left, returns false if a node of version 0.2.0 took the request. That version did not
    /// record a return either, so the user may have been in the room ever since.
    pub fn is_leave_recorded(&self) -> bool {
        self.dismissed > Ts(0)
    }

    pub fn was_here_at(&self, ts: Ts) -> bool {
        self.here.contains(&ts)
    }
}

impl Register<UnreadMarks> {
    pub fn unread_marks(uid: &Uid, room: RoomKey) -> Register<UnreadMarks> {
        Register::new(dummy_user(USER_PREFIX, uid), room, None)
    }

    /// Returns the user and the room, if the row belongs to such a register.
    pub fn unread_marks_in(row: &SoftRow) -> Option<(Uid, &RoomKey)> {
        let SoftRow::Read { uid, room, .. } = row else {
            return None;
        };
        let uid = Uid::parse(uid.as_str().strip_prefix(USER_PREFIX)?).ok()?;
        Some((uid, room))
    }

    pub fn joined_row(&self, joined: Ts) -> SoftRow {
        self.row_at(&JOINED, number(joined))
    }

    pub fn dismissed_row(&self, before: Ts) -> SoftRow {
        self.row_at(&DISMISSED, number(before))
    }

    /// Returns the rows that set or remove the mark.
    pub fn marked_rows(&self, stored: &UnreadMarks, from: Option<Ts>) -> [SoftRow; 2] {
        stored.marked.next_rows(self, &MARKED, from)
    }

    /// Returns the row that records a message with `@here` in the place of the oldest one; `None` if it is recorded.
    pub fn here_row(&self, stored: &UnreadMarks, ts: Ts) -> Option<SoftRow> {
        let slots = HERE.iter().zip(stored.here);
        let (oldest, _) = slots.min_by_key(|(_, recorded)| *recorded)?;
        (!stored.was_here_at(ts)).then(|| self.row_at(oldest, number(ts)))
    }
}

impl Value for UnreadMarks {
    fn from_rows(_: &Register<UnreadMarks>, rows: VersionVector) -> UnreadMarks {
        let time = |number: Seq| Ts(i64::try_from(number).unwrap_or(i64::MAX));
        UnreadMarks {
            joined: time(rows.get(&JOINED)),
            dismissed: time(rows.get(&DISMISSED)),
            marked: UnreadFrom::read(&MARKED, &rows),
            here: HERE.each_ref().map(|slot| time(rows.get(slot))),
        }
    }
}

/// Returns a dummy origin. No node's name contains a colon.
fn slot(name: &str) -> Origin {
    constant(Origin::parse(&format!("unread:{name}")))
}

fn number(ts: Ts) -> Seq {
    ts.0.max(1).unsigned_abs()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::RoomName;

    const NOON: i64 = 1_763_800_000_000_000;

    fn register() -> Register<UnreadMarks> {
        let room = RoomKey::Room(RoomName::parse("ops").unwrap());
        Register::unread_marks(&Uid::parse("k7q2m4zt5a3c").unwrap(), room)
    }

    fn merge(stored: &mut VersionVector, rows: impl IntoIterator<Item = SoftRow>) -> UnreadMarks {
        for row in rows {
            let (uid, _) = Register::unread_marks_in(&row).unwrap();
            assert_eq!(uid.as_str(), "k7q2m4zt5a3c");
            if let SoftRow::Read { origin, seq, .. } = row {
                stored.advance(&origin, seq);
            }
        }
        UnreadMarks::from_rows(&register(), stored.clone())
    }

    #[test]
    fn the_last_mark_counts_even_if_it_names_an_earlier_message() {
        let mut stored = VersionVector::new();
        let mut marks = UnreadMarks::default();
        for from in [Some(NOON), Some(NOON - 99_000_001), None, Some(NOON + 1)] {
            marks = merge(&mut stored, register().marked_rows(&marks, from.map(Ts)));
            assert_eq!(marks.marked.from, from.map(Ts));
        }
    }

    #[test]
    fn of_two_concurrent_marks_one_counts() {
        for seconds in 1..300 {
            let times = [NOON, NOON + seconds * 1_000_003].map(|time| Some(Ts(time)));
            let rows = times.map(|from| register().marked_rows(&UnreadMarks::default(), from));
            let merged = merge(&mut VersionVector::new(), rows.concat());
            assert!(times.contains(&merged.marked.from), "{seconds} s apart");
        }
    }

    #[test]
    fn the_ninth_mention_with_here_replaces_the_first() {
        let mut stored = VersionVector::new();
        let mut marks = UnreadMarks::default();
        for mention in 0..=8 {
            marks = merge(&mut stored, register().here_row(&marks, Ts(NOON + mention)));
        }
        assert!(!marks.was_here_at(Ts(NOON)));
        assert!((1..=8).all(|mention| marks.was_here_at(Ts(NOON + mention))));
    }
}
