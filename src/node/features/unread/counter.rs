//! Counts a user's unread messages and mentions in a room.
//!
//! A message is unread if the read marker does not cover it and the user was a member when it was written, or if the user
//! has marked it as unread. One that was read alone or in its thread is not. Outside of a membership, only a name with `@` and a followed thread count. The user's own messages never count,
//! nor do those that are deleted, imported or from ignored people.

use std::cell::{OnceCell, RefCell};
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::ops::{ControlFlow, Range};
use std::rc::Rc;
use std::time::Duration;

use chat_protocol::limits::UNREAD_MAX;
use chat_protocol::register::{Register, Switch, UnreadMarks};
use chat_protocol::requests::{FirstUnread, Membership};
use chat_protocol::time::days;
use chat_protocol::{FIRST_ROOM, MessageId, Origin, RoomKey, RoomName, Seq, Ts, Uid};

use crate::features::mentions::MessageFilter;
use crate::features::threads::{UserThread, following_since};
use crate::shared::Shared;
use crate::store::{HeldLogs, Reader, ScannedMessage, StoreError, Thread, UnreadLogs};

/// A mention from outside of a membership counts for this long.
const OUTSIDE_MENTION: Duration = days(30);

/// Maximum messages of a room that one count looks at. Nearly all of them may be the user's own, or ignored.
const SCANNED_MAX: u32 = 20 * UNREAD_MAX;

pub(super) const NEVER: Ts = Ts(i64::MAX);

/// One user's view of a snapshot of the log.
pub(crate) struct Counter<'a> {
    pub reader: &'a Reader,
    pub shared: &'a Shared,
    pub uid: &'a Uid,
    /// The open rooms that the asking session is in.
    pub joined: &'a [RoomName],
    pub filter: &'a MessageFilter,
    pub logs: &'a HeldLogs,
    pub(super) cache: Cache,
}

/// The data that a counter has read once and needs again.
#[derive(Default)]
pub(super) struct Cache {
    /// Leads from each message of a thread to the thread.
    threads: RefCell<HashMap<MessageId, Rc<UserThread>>>,
    /// The time of the newest message that the user has read alone.
    last_read_alone: OnceCell<Ts>,
    following_since: OnceCell<Ts>,
    rooms_with_threads: OnceCell<BTreeMap<RoomKey, Ts>>,
}

pub(crate) struct Counted {
    pub room: RoomKey,
    pub membership: Membership,
    pub count: u32,
    pub mentions: u32,
    /// The mentions that a followed thread counts as unread too.
    pub in_threads: u32,
    /// Whether replies were left to their threads.
    pub has_folded: bool,
    /// Whether the counter has stopped at its limit, after which it finds only mentions.
    pub is_incomplete: bool,
    pub first: Option<FirstUnread>,
    pub last: Ts,
    /// The counted messages, if the counter lists them.
    pub listed: Option<Vec<Listed>>,
}

pub(crate) struct Listed {
    pub id: MessageId,
    pub ts: Ts,
    pub is_mention: bool,
}

/// How far a user has read one room of the log.
pub(super) struct ReadState {
    pub room: RoomKey,
    pub membership: Membership,
    /// From this time on all messages count; [`NEVER`] if the user is no member.
    pub member_since: Ts,
    /// Before this time, no mention from outside of the membership counts.
    pub outside_since: Ts,
    pub unread: UnreadLogs,
    pub marks: UnreadMarks,
    last: Ts,
    counts_mentions: bool,
    uncovered: OnceCell<Option<Ts>>,
}

impl ReadState {
    /// Returns whether the room's marker leaves the message at this place unread.
    pub fn is_new(&self, ts: Ts, origin: &Origin, seq: Seq, logs: &HeldLogs) -> bool {
        ts >= self.member_since.min(self.outside_since)
            && !origin.is_of_import()
            && self.unread.contains(origin, seq, logs)
    }

    /// Returns from when on the user must have taken part in a thread, for a reply of this time to notify them.
    pub fn follows_from(&self, reply: Ts) -> Ts {
        if reply < self.member_since {
            self.marks.dismissed
        } else {
            Ts(0)
        }
    }

    pub fn is_marked(&self, ts: Ts) -> bool {
        self.marks.marked.covers(ts)
    }

    /// Returns whether every message notifies the user.
    pub fn is_conversation(&self) -> bool {
        match &self.room {
            RoomKey::Room(name) => name.is_of_conversation(),
            RoomKey::Direct(..) => true,
        }
    }
}

impl Counter<'_> {
    /// Counts in the user's rooms and conversations, in the rooms that the user has left, and in those with a mention.
    pub(super) fn count_all(&self) -> Result<Vec<Counted>, StoreError> {
        let mut all = Vec::new();
        for room in self.rooms_to_count()? {
            let counted = self.count(room)?;
            if counted.membership != Membership::Outside || counted.count > 0 || counted.has_folded
            {
                all.push(counted);
            }
        }
        Ok(all)
    }

    pub(super) fn rooms_to_count(&self) -> Result<Vec<RoomKey>, StoreError> {
        let mut rooms = self.rooms_of_concern(self.shared.now() - OUTSIDE_MENTION)?;
        rooms.extend(self.direct_conversations()?);
        Ok(rooms)
    }

    /// Returns the rooms in which the user is or was, and those that may have mentioned the user from this time on. No
    /// other room has anything unread.
    pub(super) fn rooms_of_concern(&self, mentioned_since: Ts) -> Result<Vec<RoomKey>, StoreError> {
        let reader = self.reader;
        let uid = self.uid;
        let mut names = self.joined.to_vec();
        names.extend(RoomName::parse(FIRST_ROOM));
        self.shared
            .accounts
            .read(|accounts| names.extend(accounts.rooms.rooms_of(uid).cloned()));
        let mut rooms: BTreeSet<RoomKey> = names.into_iter().map(RoomKey::Room).collect();
        rooms.extend(reader.visited_rooms(uid)?);
        let active = self
            .rooms_with_threads()?
            .iter()
            .filter(|(_, end)| **end > mentioned_since);
        rooms.extend(active.map(|(room, _)| room.clone()));
        rooms.extend(reader.rooms_that_mention(&self.filter.signed_words(), mentioned_since)?);
        let mut found = Vec::new();
        for room in rooms {
            if matches!(&room, RoomKey::Room(name) if !self.shared.access().is_archived(name) && !self.shared.access().is_shown_elsewhere(name))
                && self.shared.access().may_see(&room, uid)
                && reader.room_exists(&room)?
            {
                found.push(room);
            }
        }
        Ok(found)
    }

    /// Returns one direct conversation for each partner, even if the user had it under a former guest account.
    pub fn direct_conversations(&self) -> Result<BTreeSet<RoomKey>, StoreError> {
        let uid = self.uid;
        let mut found = BTreeSet::new();
        for identity in &self.filter.identities {
            for stored in self.reader.directs(identity)? {
                let partner = stored.room.other_side(identity);
                let partner = partner.filter(|partner| identity == uid || *partner != uid);
                let partner =
                    partner.map(|partner| self.shared.lock_people().names.holder(partner).clone());
                found.extend(partner.map(|partner| RoomKey::direct(uid, &partner)));
            }
        }
        found.retain(|room| self.shared.access().may_see(room, uid));
        Ok(found)
    }

    pub fn count(&self, room: RoomKey) -> Result<Counted, StoreError> {
        self.count_into(Counted::nothing(room))
    }

    /// Like [`Counter::count`], and lists the counted messages.
    pub(super) fn list(&self, room: RoomKey) -> Result<Counted, StoreError> {
        let mut counted = Counted::nothing(room);
        counted.listed = Some(Vec::new());
        self.count_into(counted)
    }

    fn count_into(&self, mut counted: Counted) -> Result<Counted, StoreError> {
        let stored_rooms = self
            .shared
            .lock_people()
            .stored_rooms(&counted.room, self.uid);
        for stored in stored_rooms {
            let state = self.read_state(&counted.room, stored)?;
            counted.membership = state.membership;
            counted.last = counted.last.max(state.last);
            self.add_unread(&state, &mut counted)?;
            // A closed conversation opens again with an unread message.
            if state.is_conversation() && counted.count > 0 {
                counted.membership = Membership::Member;
            }
        }
        Ok(counted)
    }

    /// Counts for the request `rooms`, in which messages from before the user's membership are unread too.
    pub fn count_after_marker(&self, room: RoomKey) -> Result<u32, StoreError> {
        let mut state = self.read_state(&room, room.clone())?;
        state.member_since = Ts(0);
        state.counts_mentions = false;
        let mut counted = Counted::nothing(room);
        self.add_unread(&state, &mut counted)?;
        Ok(counted.count)
    }

    /// Returns how far the user has read `stored`, whose messages the user sees in `shown`.
    pub(super) fn read_state(
        &self,
        shown: &RoomKey,
        stored: RoomKey,
    ) -> Result<ReadState, StoreError> {
        let reader = self.reader;
        let uid = self.uid;
        let (mut unread, own) = reader.unread_logs(uid, shown, self.logs)?;
        if stored != *shown {
            let mut marker = reader.read_marker(uid, shown)?;
            if let Some(guest) = shown
                .other_side(uid)
                .and_then(|partner| stored.other_side(partner))
                && guest != uid
            {
                marker.merge(&reader.read_marker(guest, &stored)?);
            }
            unread = reader.uncovered_logs(&stored, &marker, self.logs)?;
        }
        let marks = reader.register(&Register::unread_marks(uid, shown.clone()))?;
        let last = reader.newest_time(&stored)?;
        let (membership, member_since) = self.membership(shown, unread.has_marker, own, &marks);
        Ok(ReadState {
            room: stored,
            membership,
            member_since,
            outside_since: marks.dismissed.max(self.shared.now() - OUTSIDE_MENTION),
            unread,
            marks,
            last,
            counts_mentions: true,
            uncovered: OnceCell::new(),
        })
    }

    /// Returns whether the user is a member of the room, and from when on all messages count.
    fn membership(
        &self,
        room: &RoomKey,
        has_marker: bool,
        own: Switch,
        marks: &UnreadMarks,
    ) -> (Membership, Ts) {
        let RoomKey::Room(name) = room else {
            return (Membership::Member, Ts(0));
        };
        let is_in = self.joined.contains(name);
        let recorded = marks.joined.max(marks.dismissed);
        let added = self.shared.member_since(name, self.uid);
        let is_unrecorded = !has_marker && recorded == Ts(0);
        let since = match added {
            // A room that was open before has members from that time too.
            Some(added) if is_unrecorded || name.is_of_private_room() => added.max(recorded),
            // The user has never been in the room, so nothing in it is news.
            None if name.as_str() == FIRST_ROOM && is_unrecorded => NEVER,
            Some(_) | None => recorded,
        };
        if name.is_of_conversation() {
            let is_closed = own.is_off_again();
            return (
                if is_closed {
                    Membership::Left
                } else {
                    Membership::Member
                },
                since,
            );
        }
        if own.is_off_again() && marks.is_leave_recorded() && added <= Some(marks.dismissed) {
            return (Membership::Left, if is_in { since } else { NEVER });
        }
        let is_by_default = name.as_str() == FIRST_ROOM || added.is_some();
        let is_left_in_older_version = own.is_off_again() && !marks.is_leave_recorded();
        if is_in
            || own.is_on()
            || (own.was_never_on() && has_marker)
            || (is_by_default && !is_left_in_older_version)
        {
            (Membership::Member, since)
        } else {
            (Membership::Outside, NEVER)
        }
    }

    /// Returns the thread of a message; `None` if the room lacks the message.
    pub(super) fn thread(
        &self,
        room: &RoomKey,
        id: &MessageId,
    ) -> Result<Option<Rc<UserThread>>, StoreError> {
        if let Some(known) = self.cache.threads.borrow().get(id) {
            return Ok(Some(Rc::clone(known)));
        }
        let Some(thread) = self.reader.thread(std::slice::from_ref(room), id)? else {
            return Ok(None);
        };
        let own = self.own_thread(thread)?;
        self.cache
            .threads
            .borrow_mut()
            .insert(id.clone(), Rc::clone(&own));
        Ok(Some(own))
    }

    pub(super) fn own_thread(&self, thread: Thread) -> Result<Rc<UserThread>, StoreError> {
        let mut threads = self.cache.threads.borrow_mut();
        if let Some(known) = threads.get(&thread.id) {
            return Ok(Rc::clone(known));
        }
        let own = Rc::new(UserThread::new(self.reader, thread, self.uid, self.filter)?);
        threads.insert(own.thread.id.clone(), Rc::clone(&own));
        Ok(own)
    }

    /// Returns how many messages of threads the counter has read.
    pub(super) fn thread_messages_read(&self) -> usize {
        self.cache.threads.borrow().len()
    }

    pub(super) fn rooms_with_threads(&self) -> Result<&BTreeMap<RoomKey, Ts>, StoreError> {
        read_once(&self.cache.rooms_with_threads, || {
            self.reader.rooms_with_threads(&self.filter.participants())
        })
    }

    pub(super) fn following_since(&self) -> Result<Ts, StoreError> {
        read_once(&self.cache.following_since, || {
            following_since(self.shared, self.reader)
        })
        .copied()
    }

    pub(super) fn is_read_alone(&self, room: &RoomKey, ts: Ts) -> Result<bool, StoreError> {
        let last = read_once(&self.cache.last_read_alone, || {
            self.reader.last_read_alone(self.uid)
        })?;
        Ok(ts <= *last && self.reader.is_read_alone(self.uid, room, ts)?)
    }

    /// Returns the thread of a reply.
    pub(super) fn thread_of(
        &self,
        state: &ReadState,
        message: &ScannedMessage<'_>,
    ) -> Result<Option<Rc<UserThread>>, StoreError> {
        match message.reply_to {
            Some(_) => self.thread(&state.room, &message.id()?),
            None => Ok(None),
        }
    }

    pub(super) fn is_unread(
        &self,
        state: &ReadState,
        message: &ScannedMessage<'_>,
    ) -> Result<bool, StoreError> {
        let ScannedMessage {
            ts, origin, seq, ..
        } = message;
        Ok(self.logs.held.covers(origin, *seq)
            && (state.is_marked(*ts)
                || (state.is_new(*ts, origin, *seq, self.logs)
                    && !self.is_read_alone(&state.room, *ts)?
                    && self
                        .thread_of(state, message)?
                        .is_none_or(|own| own.marks.read < *ts))))
    }

    /// Returns whether a message would notify the user even if it were no reply.
    pub(super) fn mentions(&self, state: &ReadState, message: &ScannedMessage<'_>) -> bool {
        if state.is_conversation() {
            return true;
        }
        let mentions = self.filter.mentions_in(message.text, message.ts);
        let is_of_room = mentions.word
            || mentions.room
            || (mentions.here && state.marks.was_here_at(message.ts));
        mentions.signed_name || (message.ts >= state.member_since && is_of_room)
    }

    /// Returns whether a message that the filter accepts notifies the user.
    pub(super) fn notifies(
        &self,
        state: &ReadState,
        message: &ScannedMessage<'_>,
    ) -> Result<bool, StoreError> {
        if self.mentions(state, message) {
            return Ok(true);
        }
        let is_member = message.ts >= state.member_since;
        let own = if message.reply_to.is_some() && message.ts >= self.following_since()? {
            self.thread_of(state, message)?
        } else {
            None
        };
        Ok(
            match own.filter(|own| own.follows_at(message.ts).is_some()) {
                Some(own) => own.follows_anew(state.follows_from(message.ts), message.ts),
                None => is_member && self.filter.is_replied_to(message),
            },
        )
    }

    /// Returns the time of the first message that the marker does not cover, and that from which on all may be unread.
    pub(super) fn unread_from(&self, state: &ReadState) -> Result<(Ts, Ts), StoreError> {
        if state.member_since == NEVER {
            return Ok((Ts(0), NEVER));
        }
        let uncovered = read_once(&state.uncovered, || {
            self.reader.first_uncovered_time(&state.room, &state.unread)
        })?;
        let uncovered = uncovered.unwrap_or(NEVER);
        Ok((
            uncovered,
            uncovered
                .max(state.member_since)
                .min(state.marks.marked.from.unwrap_or(NEVER)),
        ))
    }

    fn add_unread(&self, state: &ReadState, counted: &mut Counted) -> Result<(), StoreError> {
        let room = &state.room;
        let marked = state.marks.marked.from;
        let (uncovered, from) = self.unread_from(state)?;
        let mut end = NEVER;
        let mut scanned = 0;
        if from != NEVER {
            self.reader.scan_forward(room, from..NEVER, |message| {
                scanned += 1;
                if counted.count >= UNREAD_MAX || scanned > SCANNED_MAX {
                    end = message.ts;
                    return Ok(ControlFlow::Break(()));
                }
                // The marked message counts even if it is the user's own, so that the room shows the mark.
                let is_accepted = self.filter.accepts(message);
                let is_marked = marked == Some(message.ts);
                if !is_marked && self.is_left_to_thread(state, message)? {
                    counted.has_folded = true;
                } else if (is_accepted || is_marked) && self.is_unread(state, message)? {
                    let is_mention = is_accepted
                        && state.counts_mentions
                        && self.notifies_in_room(state, message)?;
                    counted.add(message, is_mention)?;
                    counted.in_threads +=
                        u32::from(is_mention && self.counts_in_thread(state, message)?);
                }
                Ok(ControlFlow::Continue(()))
            })?;
        }
        counted.is_incomplete |= end != NEVER;
        // Before the membership and beyond the limit, the mention index finds the mentions with `@`.
        let before = uncovered.max(state.outside_since)..from;
        if state.counts_mentions && !before.is_empty() {
            self.add_mentions(state, before.clone(), &self.filter.signed_words(), counted)?;
            self.scan_followed(state, before, true, |message| {
                self.add_if_notifying(state, message, counted)
            })?;
        }
        if state.counts_mentions && end != NEVER {
            self.add_mentions(state, end..NEVER, &self.filter.mention_words(), counted)?;
        }
        Ok(())
    }

    fn add_mentions(
        &self,
        state: &ReadState,
        time: Range<Ts>,
        words: &[String],
        counted: &mut Counted,
    ) -> Result<(), StoreError> {
        let add = |message: &ScannedMessage<'_>| self.add_if_notifying(state, message, counted);
        self.reader
            .scan_mentions(&state.room, time, words, add)
            .map(drop)
    }

    fn add_if_notifying(
        &self,
        state: &ReadState,
        message: &ScannedMessage<'_>,
        counted: &mut Counted,
    ) -> Result<(), StoreError> {
        let is_news = self.filter.accepts(message) && self.is_unread(state, message)?;
        if is_news && self.notifies_in_room(state, message)? {
            counted.add(message, true)?;
            counted.in_threads += u32::from(self.counts_in_thread(state, message)?);
        } else if is_news && self.notifies(state, message)? {
            counted.has_folded = true;
        }
        Ok(())
    }
}

impl Counted {
    fn nothing(room: RoomKey) -> Counted {
        Counted {
            room,
            membership: Membership::Member,
            count: 0,
            mentions: 0,
            in_threads: 0,
            has_folded: false,
            is_incomplete: false,
            first: None,
            last: Ts(0),
            listed: None,
        }
    }

    fn add(&mut self, message: &ScannedMessage<'_>, is_mention: bool) -> Result<(), StoreError> {
        self.count = UNREAD_MAX.min(self.count + 1);
        self.mentions = UNREAD_MAX.min(self.mentions + u32::from(is_mention));
        if let Some(listed) = &mut self.listed {
            listed.push(Listed {
                id: message.id()?,
                ts: message.ts,
                is_mention,
            });
        }
        if self
            .first
            .as_ref()
            .is_none_or(|first| message.ts < first.ts)
        {
            let id = message.id()?;
            let ts = message.ts;
            self.first = Some(FirstUnread { id, ts });
        }
        Ok(())
    }
}

fn read_once<T>(
    cell: &OnceCell<T>,
    read: impl FnOnce() -> Result<T, StoreError>,
) -> Result<&T, StoreError> {
    match cell.get() {
        Some(known) => Ok(known),
        None => read().map(|value| cell.get_or_init(|| value)),
    }
}
