//! The registers that belong to one user and one message: a thread's marks, a saved message, a message that was
//! read alone, and a reply that its author has also sent to the room.
//! A register's key has only a user and a room, so its dummy user has a hash of the message's id too.

use std::sync::LazyLock;

use super::{Register, Stamped, UnreadFrom, Value, constant};
use crate::fact::targets::TargetId;
use crate::soft::SoftRow;
use crate::{MessageId, Origin, RoomKey, Seq, Ts, Uid, VersionVector};

/// A dummy user is a prefix, a user's id, and a [`MessageKey`]: 32 characters at most.
const THREAD: &str = "0t";
const READ_ALONE: &str = "0r";
const SAVED: &str = "0s";
const PAGED: &str = "0u";
const BROADCAST: &str = "0b";
/// This one has the key first, so that a thread's followers can be listed.
pub const FOLLOWER_PREFIX: &str = "0f";
const KEY_CHARS: usize = 12;
const USER_CHARS_MAX: usize = 18;

/// A reminder is stored as seconds since this time, in two halves.
const REMINDERS_BEGIN_S: i64 = 1_700_000_000;

/// Times are stored below this number, so that the earlier one wins.
const TIME_MAX: Seq = 1 << 52;

static AT: LazyLock<Origin> = LazyLock::new(|| slot("at"));
static CHOICE: LazyLock<Origin> = LazyLock::new(|| slot("choice"));
static READ: LazyLock<Origin> = LazyLock::new(|| slot("read"));
static HELD: LazyLock<[Origin; 2]> = LazyLock::new(|| ["held-from", "held-to"].map(slot));
static MARKED: LazyLock<[Origin; 2]> = LazyLock::new(|| ["unread-high", "unread-low"].map(slot));
static REMIND: LazyLock<[Origin; 2]> = LazyLock::new(|| ["remind-high", "remind-low"].map(slot));
static DONE: LazyLock<Origin> = LazyLock::new(|| slot("done"));

/// A hash of a message's id. With the message's room and time, it finds the message.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct MessageKey(String);

/// The kinds of registers that belong to a user and a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MarkKind {
    Thread,
    ReadAlone,
    Saved,
    Paged,
    Broadcast,
}

/// The parts of such a register's dummy user.
#[derive(Clone, PartialEq, Eq)]
pub struct MarkName {
    pub kind: MarkKind,
    pub user: Uid,
    pub key: MessageKey,
}

/// The times by which a store finds such a register.
#[derive(Default)]
pub struct MarkTimes {
    /// The time of its message, or of a reply to it.
    pub at: Option<Ts>,
    /// Its place in the user's list of saved messages, of messages read alone, or of threads with held or marked replies.
    pub listed: Option<Ts>,
    /// The reminder that is yet to be sent.
    pub due: Option<Ts>,
    /// The last reminder, even if it is sent or cancelled.
    pub reminder: Option<Ts>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ThreadMarks {
    /// Whether the user has begun or stopped following by hand, and when.
    pub choice: Stamped,
    /// The replies up to this time are read.
    pub read: Ts,
    /// The replies between these times were hidden when the user read the room, so they stay unread in the thread.
    held: [Ts; 2],
    /// These replies are unread in the thread, whatever the other marks and the room's read marker say.
    pub marked: UnreadFrom,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SavedMarks {
    /// The time of the message.
    pub at: Ts,
    pub choice: Stamped,
    /// The reminder that is yet to be sent.
    pub remind_at: Option<Ts>,
    pub is_reminded: bool,
}

/// Whether the user has read a message without those before it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ReadAlone(pub bool);

/// Whether the room shows a reply too, and not only its thread. This cannot be undone.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Broadcast(pub bool);

/// How many rounds of an urgent message a target has got.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct PagedRounds(pub u32);

/// From when on replies notify those who follow their thread.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct FollowingSince(pub Option<Ts>);

impl MessageKey {
    pub fn of(id: &MessageId) -> MessageKey {
        MessageKey(blake3::hash(id.as_str().as_bytes()).to_hex()[..KEY_CHARS].to_owned())
    }

    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl MarkKind {
    const ALL: [MarkKind; 5] = [
        MarkKind::Thread,
        MarkKind::ReadAlone,
        MarkKind::Saved,
        MarkKind::Paged,
        MarkKind::Broadcast,
    ];

    /// Returns how the dummy users of this user's marks begin.
    pub fn prefix_of(self, uid: &Uid) -> String {
        of_user(self.prefix(), uid)
    }

    /// Returns how all dummy users begin that hold a user's marks and preferences.
    pub fn all_prefixes_of(uid: &Uid) -> [String; 5] {
        [
            THREAD,
            READ_ALONE,
            SAVED,
            BROADCAST,
            super::ROOM_FLAGS_PREFIX,
        ]
        .map(|prefix| of_user(prefix, uid))
    }

    pub fn prefix(self) -> &'static str {
        match self {
            MarkKind::Thread => THREAD,
            MarkKind::ReadAlone => READ_ALONE,
            MarkKind::Saved => SAVED,
            MarkKind::Paged => PAGED,
            MarkKind::Broadcast => BROADCAST,
        }
    }
}

impl MarkName {
    /// A follower's row belongs to their marks of the thread.
    pub fn parse(dummy: &str) -> Option<MarkName> {
        if let Some(rest) = dummy.strip_prefix(FOLLOWER_PREFIX) {
            let (key, user) = rest.split_at_checked(KEY_CHARS)?;
            return MarkName::parse(&format!("{THREAD}{user}{key}"));
        }
        MarkKind::ALL.into_iter().find_map(|kind| {
            let (user, key) = user_and_key(dummy.strip_prefix(kind.prefix())?)?;
            Some(MarkName { kind, user, key })
        })
    }

    pub fn dummy(&self) -> Uid {
        dummy(self.kind.prefix(), &self.user, &self.key)
    }

    /// Returns the dummy user under which a thread lists this follower.
    pub fn follower(&self) -> Option<Uid> {
        let follower = format!("{FOLLOWER_PREFIX}{}{}", self.key.0, self.user);
        Uid::parse(&follower)
            .ok()
            .filter(|_| self.kind == MarkKind::Thread)
    }

    /// `rows` are all that are stored for the register.
    pub fn times(&self, room: RoomKey, rows: VersionVector) -> MarkTimes {
        let at = [&*AT, &*READ]
            .map(|slot| rows.get(slot))
            .into_iter()
            .find(|number| *number > 0)
            .map(time);
        let halves = REMIND.each_ref().map(|slot| Stamped(rows.get(slot)));
        let reminder = halves[0].chosen().map(|_| reminder_time(halves));
        let (listed, due) = match self.kind {
            MarkKind::Thread => {
                let marks =
                    ThreadMarks::from_rows(&Register::thread(&self.user, room, &self.key), rows);
                (marks.held_from().or(marks.marked.from), None)
            }
            MarkKind::Saved => {
                let marks =
                    SavedMarks::from_rows(&Register::saved(&self.user, room, &self.key), rows);
                (
                    marks.choice.is_on().then(|| marks.choice.changed_at()),
                    marks.remind_at,
                )
            }
            MarkKind::ReadAlone => (at, None),
            MarkKind::Paged | MarkKind::Broadcast => (None, None),
        };
        MarkTimes {
            at,
            listed,
            due,
            reminder,
        }
    }
}

impl SavedMarks {
    /// Returns a number that differs for each reminder that the user sets. Nodes put it into the id of the
    /// reminder's message.
    pub fn reminder_version(&self) -> Seq {
        let seconds = self
            .remind_at
            .map_or(0, |due| due.0 / 1_000_000 - REMINDERS_BEGIN_S);
        self.choice.with_value((seconds >> u16::BITS) as u16).0
    }
}

impl ThreadMarks {
    pub fn holds(&self, reply: Ts) -> bool {
        (self.held[0]..=self.held[1]).contains(&reply)
    }

    /// Returns `None` once the user has read the held replies.
    pub fn held_from(&self) -> Option<Ts> {
        (self.held[1] > self.read).then_some(self.held[0])
    }

    pub fn held_to(&self) -> Ts {
        self.held[1]
    }
}

impl Register<ThreadMarks> {
    pub fn thread(uid: &Uid, room: RoomKey, thread: &MessageKey) -> Register<ThreadMarks> {
        Register::new(dummy(THREAD, uid, thread), room, None)
    }

    /// Returns the user and the room, if the row says that somebody has read or marked a thread, or has chosen about it.
    pub fn thread_change_in(row: &SoftRow) -> Option<(Uid, &RoomKey)> {
        user_in(
            row,
            THREAD,
            &[&CHOICE, &READ, &HELD[1], &MARKED[0], &MARKED[1]],
        )
        .or_else(|| user_in(row, READ_ALONE, &[&AT]))
    }

    /// Returns where a user's read marks of threads are: what precedes the thread's key in the dummy user, and the origin.
    pub fn read_rows_of(uid: &Uid) -> (String, &'static Origin) {
        (of_user(THREAD, uid), &READ)
    }

    /// Returns the row with the time of the thread's first message, by which a store finds that message.
    pub fn time_row(&self, first: Ts) -> SoftRow {
        self.row_at(&AT, number(first))
    }

    pub fn choice_rows(&self, choice: Stamped) -> Vec<SoftRow> {
        let follower = MarkName::parse(self.uid.as_str())
            .and_then(|name| name.follower())
            .filter(|_| choice.is_on());
        let follower = follower
            .map(|user| Register::<()>::new(user, self.room.clone(), None).row_at(&CHOICE, 1));
        follower
            .into_iter()
            .chain([self.row_at(&CHOICE, choice.0)])
            .collect()
    }

    pub fn read_row(&self, up_to: Ts) -> SoftRow {
        self.row_at(&READ, number(up_to))
    }

    /// Returns the rows that set, move or remove "mark as unread"; none if the mark is as wanted.
    pub fn marked_rows(&self, stored: &ThreadMarks, from: Option<Ts>) -> Vec<SoftRow> {
        if stored.marked.from == from {
            return Vec::new();
        }
        stored.marked.next_rows(self, &MARKED, from).into()
    }

    /// Returns the rows that keep these replies unread, and all between them.
    pub fn held_rows(&self, first: Ts, last: Ts) -> [SoftRow; 2] {
        [
            self.row_at(&HELD[0], number(first)),
            self.row_at(&HELD[1], number(last)),
        ]
    }
}

impl Register<SavedMarks> {
    pub fn saved(uid: &Uid, room: RoomKey, message: &MessageKey) -> Register<SavedMarks> {
        Register::new(dummy(SAVED, uid, message), room, None)
    }

    /// Returns the user, if the row changes somebody's saved messages.
    pub fn saved_change_in(row: &SoftRow) -> Option<Uid> {
        Some(user_in(row, SAVED, &[&CHOICE, &DONE])?.0)
    }

    /// Returns the rows that save the message or remove it. A reminder counts only with the choice that has set it.
    pub fn choice_rows(&self, at: Ts, choice: Stamped, remind_at: Option<Ts>) -> Vec<SoftRow> {
        let mut rows = vec![self.row_at(&AT, number(at)), self.row_at(&CHOICE, choice.0)];
        if let Some(due) = remind_at {
            let seconds = (due.0 / 1_000_000 - REMINDERS_BEGIN_S).max(0);
            let halves = REMIND.iter().zip([seconds >> u16::BITS, seconds]);
            rows.extend(
                halves.map(|(slot, half)| self.row_at(slot, choice.with_value(half as u16).0)),
            );
        }
        rows
    }

    pub fn reminded_row(&self, stored: &SavedMarks) -> SoftRow {
        self.row_at(&DONE, stored.choice.0)
    }
}

impl Register<PagedRounds> {
    pub fn paged(target: &TargetId, room: RoomKey, message: &MessageKey) -> Register<PagedRounds> {
        Register::new(dummy(PAGED, target, message), room, None)
    }

    pub fn rounds_row(&self, rounds: u32) -> SoftRow {
        self.row_at(&DONE, rounds.into())
    }
}

impl Register<FollowingSince> {
    pub fn following_since() -> Register<FollowingSince> {
        Register::new(
            constant(Uid::parse("followedthreads")),
            super::first_room(),
            None,
        )
    }

    pub fn since_row(&self, since: Ts) -> SoftRow {
        self.row_at(&AT, TIME_MAX.saturating_sub(number(since)).max(1))
    }
}

impl Register<ReadAlone> {
    pub fn read_alone(uid: &Uid, room: RoomKey, message: &MessageKey) -> Register<ReadAlone> {
        Register::new(dummy(READ_ALONE, uid, message), room, None)
    }

    pub fn alone_row(&self, at: Ts) -> SoftRow {
        self.row_at(&AT, number(at))
    }
}

impl Register<Broadcast> {
    pub fn broadcast(room: RoomKey, reply: &MessageId) -> Register<Broadcast> {
        Register::new(
            dummy(BROADCAST, &reply.uid(), &MessageKey::of(reply)),
            room,
            None,
        )
    }

    pub fn broadcast_row(&self, at: Ts) -> SoftRow {
        self.row_at(&AT, number(at))
    }

    /// Returns the room, the time and the key of the reply, if the row broadcasts one.
    pub fn broadcast_in(row: &SoftRow) -> Option<(RoomKey, Ts, MessageKey)> {
        let SoftRow::Read { uid, room, seq, .. } = row else {
            return None;
        };
        let (_, key) = user_and_key(uid.as_str().strip_prefix(BROADCAST)?)?;
        Some((room.clone(), time(*seq), key))
    }
}

impl Value for Broadcast {
    fn from_rows(_: &Register<Broadcast>, rows: VersionVector) -> Broadcast {
        Broadcast(!rows.is_empty())
    }
}

impl Value for ReadAlone {
    fn from_rows(_: &Register<ReadAlone>, rows: VersionVector) -> ReadAlone {
        ReadAlone(!rows.is_empty())
    }
}

impl Value for ThreadMarks {
    fn from_rows(_: &Register<ThreadMarks>, rows: VersionVector) -> ThreadMarks {
        ThreadMarks {
            choice: Stamped(rows.get(&CHOICE)),
            read: time(rows.get(&READ)),
            held: HELD.each_ref().map(|slot| time(rows.get(slot))),
            marked: UnreadFrom::read(&MARKED, &rows),
        }
    }
}

impl Value for SavedMarks {
    fn from_rows(_: &Register<SavedMarks>, rows: VersionVector) -> SavedMarks {
        let choice = Stamped(rows.get(&CHOICE));
        let halves = REMIND.each_ref().map(|slot| Stamped(rows.get(slot)));
        let is_of_choice = halves
            .iter()
            .all(|half| half.changed_at() == choice.changed_at());

        let is_reminded = rows.get(&DONE) >= choice.0;
        let is_pending = choice.is_on() && is_of_choice && !is_reminded;
        SavedMarks {
            at: time(rows.get(&AT)),
            choice,
            is_reminded,
            remind_at: is_pending.then(|| reminder_time(halves)),
        }
    }
}

impl Value for PagedRounds {
    fn from_rows(_: &Register<PagedRounds>, rows: VersionVector) -> PagedRounds {
        PagedRounds(rows.get(&DONE) as u32)
    }
}

impl Value for FollowingSince {
    fn from_rows(_: &Register<FollowingSince>, rows: VersionVector) -> FollowingSince {
        let stored = Some(rows.get(&AT)).filter(|number| *number > 0);
        FollowingSince(stored.map(|number| time(TIME_MAX.saturating_sub(number))))
    }
}

fn reminder_time(halves: [Stamped; 2]) -> Ts {
    let [high, low] = halves.map(|half| i64::from(half.value()));
    Ts((REMINDERS_BEGIN_S + (high << u16::BITS | low)) * 1_000_000)
}

fn user_in<'a>(row: &'a SoftRow, prefix: &str, slots: &[&Origin]) -> Option<(Uid, &'a RoomKey)> {
    match row {
        SoftRow::Read {
            uid, room, origin, ..
        } if slots.contains(&origin) => {
            Some((user_and_key(uid.as_str().strip_prefix(prefix)?)?.0, room))
        }
        _ => None,
    }
}

fn user_and_key(text: &str) -> Option<(Uid, MessageKey)> {
    let (uid, key) = text.split_at_checked(text.len().checked_sub(KEY_CHARS)?)?;
    Some((Uid::parse(uid).ok()?, MessageKey(key.to_owned())))
}

fn of_user(prefix: &str, uid: &Uid) -> String {
    format!("{prefix}{:.USER_CHARS_MAX$}", uid.as_str())
}

fn dummy(prefix: &str, uid: &Uid, message: &MessageKey) -> Uid {
    constant(Uid::parse(&(of_user(prefix, uid) + &message.0)))
}

/// Returns a dummy origin. No node's name contains a colon.
fn slot(name: &str) -> Origin {
    constant(Origin::parse(&format!("mark:{name}")))
}

fn number(ts: Ts) -> Seq {
    ts.0.max(1).unsigned_abs()
}

fn time(number: Seq) -> Ts {
    Ts(i64::try_from(number).unwrap_or(i64::MAX))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::time::DAY;

    const NOON: Ts = Ts(1_800_000_000_000_000);

    fn merged<V: Value>(register: &Register<V>, rows: &[SoftRow]) -> V {
        let mut all = VersionVector::new();
        for row in rows {
            if let SoftRow::Read { origin, seq, .. } = row {
                all.advance(origin, *seq);
            }
        }
        V::from_rows(register, all)
    }

    #[test]
    fn a_reminder_can_move_to_an_earlier_time_and_ends_when_it_is_sent_or_the_message_is_saved_again()
     {
        let uid = Uid::parse("uidann").unwrap();
        let id = MessageId::parse("uidbob.1").unwrap();
        let register = Register::saved(&uid, super::super::first_room(), &MessageKey::of(&id));
        let mut rows = Vec::new();
        let mut save = |remind_at| {
            let choice = merged(&register, &rows).choice.turned(NOON, true);
            rows.extend(register.choice_rows(NOON, choice, remind_at));
            (merged(&register, &rows), rows.clone())
        };
        for days in [400, 2] {
            let due = Some(NOON + days * DAY);
            let (marks, mut rows) = save(due);
            assert_eq!(marks.remind_at, due);
            rows.push(register.reminded_row(&marks));
            assert_eq!(merged(&register, &rows).remind_at, None);
        }
        assert_eq!(save(None).0.remind_at, None);
    }

    #[test]
    fn threads_are_followed_since_the_earliest_time_that_any_node_has_stored() {
        let register = Register::following_since();
        let rows = [NOON, NOON.shifted(-5), NOON.shifted(5)].map(|since| register.since_row(since));
        assert_eq!(merged(&register, &rows).0, Some(NOON.shifted(-5)));
    }
}
