//! Finds the followers of a thread, and since when they follow it. That follows from the thread's messages and each user's last choice, so all
//! nodes agree on it, whichever of them took the messages.

use std::collections::BTreeSet;
use std::ops::Range;

use chat_protocol::register::{MessageKey, Register, ThreadMarks};
use chat_protocol::{MessageId, RoomKey, Ts, Uid};

use crate::features::mentions::{self, MessageFilter};
use crate::shared::Shared;
use crate::store::{Participant, Reader, SoftRow, StoreError, Thread};

/// A thread as one user has it.
pub(crate) struct UserThread {
    pub thread: Thread,
    pub register: Register<ThreadMarks>,
    pub marks: ThreadMarks,
    /// When the user last left the room, or marked it as read from outside.
    dismissed: Ts,
    /// When the user has begun or stopped following, the oldest first. Turns that change nothing are left out.
    changes: Vec<(Ts, bool)>,
}

/// The effect of a new reply on the people of its thread.
pub(crate) struct ReplyEffect {
    /// The thread's first message.
    pub thread: MessageId,
    /// Whether the mark that also sends it to the room has arrived before it.
    pub is_broadcast: bool,
    /// The users whom the reply notifies. They may read it, but need not be members of its room.
    pub notified: Vec<Uid>,
    /// Those among them whom it notifies even if they are no members.
    pub notified_outside: Vec<Uid>,
    /// They have stopped following, so the reply does not notify them even if it answers them.
    pub stopped: Vec<Uid>,
    /// The node stores these. Usually there are none.
    pub rows: Vec<SoftRow>,
}

impl UserThread {
    pub(crate) fn new(
        reader: &Reader,
        thread: Thread,
        uid: &Uid,
        filter: &MessageFilter,
    ) -> Result<UserThread, StoreError> {
        let register = Register::thread(uid, thread.room.clone(), &MessageKey::of(&thread.id));
        let marks = reader.register(&register)?;
        let mut changes = Vec::from_iter(marks.choice.chosen());
        let mut dismissed = Ts(0);
        let first = filter.first_turn(reader, &thread, Ts(0))?;
        if first.is_some() || !changes.is_empty() {
            dismissed = reader
                .register(&Register::unread_marks(uid, thread.room.clone()))?
                .dismissed;
        }
        if let Some(first) = first {
            changes.push((first, true));
            for from in [marks.choice.changed_at(), dismissed]
                .into_iter()
                .filter(|from| *from > first)
            {
                changes.extend(
                    filter
                        .first_turn(reader, &thread, from)?
                        .map(|ts| (ts, true)),
                );
            }
        }
        changes.sort_unstable();
        Ok(UserThread {
            thread,
            register,
            marks,
            dismissed,
            changes,
        })
    }

    /// Returns the time outside of which the user has never followed.
    pub(crate) fn followed_time(&self) -> Range<Ts> {
        let first = self.changes.iter().find(|(_, follows)| *follows);
        let last = self.changes.last().filter(|(_, follows)| !follows);
        let [start, end] = [first, last].map(|change| change.map_or(Ts(i64::MAX), |(at, _)| *at));
        start..end
    }

    /// Returns whether the user follows once the message of this time is there; `None` if the user never has.
    pub(crate) fn follows_at(&self, ts: Ts) -> Option<bool> {
        let known = self.changes.partition_point(|(at, _)| *at <= ts);
        self.changes[..known].last().map(|(_, follows)| *follows)
    }

    /// Returns whether the user follows at `ts`, by something that has happened since they left or dismissed the room.
    pub(crate) fn follows_anew(&self, dismissed: Ts, ts: Ts) -> bool {
        let last = self.changes.iter().rfind(|(at, _)| *at <= ts);
        last.is_some_and(|(at, follows)| *follows && *at >= dismissed)
    }

    /// Returns the row by which the store finds the thread from the user's marks.
    pub(crate) fn time_row(&self) -> SoftRow {
        self.register.time_row(self.thread.first)
    }
}

/// Returns from when on replies notify followers: the first start of a node that knows of that.
pub(crate) fn following_since(shared: &Shared, reader: &Reader) -> Result<Ts, StoreError> {
    let stored = reader.register(&Register::following_since())?.0;
    Ok(stored.unwrap_or(Ts(i64::MAX)).min(shared.health.started()))
}

/// Returns `None` for a reply that is in no thread, or from before replies notified followers.
pub(crate) fn reply_effect(
    shared: &Shared,
    reader: &Reader,
    room: &RoomKey,
    id: &MessageId,
    ts: Ts,
) -> Result<Option<ReplyEffect>, StoreError> {
    let since = following_since(shared, reader)?;
    if ts < since {
        return Ok(None);
    }
    let Some(thread) = reader
        .thread(std::slice::from_ref(room), id)?
        .filter(|thread| thread.id != *id)
    else {
        return Ok(None);
    };
    let mut effect = ReplyEffect {
        thread: thread.id.clone(),
        is_broadcast: reader.is_broadcast(std::slice::from_ref(room), id)?,
        notified: Vec::new(),
        notified_outside: Vec::new(),
        stopped: Vec::new(),
        rows: Vec::new(),
    };
    if reader.register(&Register::following_since())?.0 != Some(since) {
        effect
            .rows
            .push(Register::following_since().since_row(since));
    }
    let replies = reader.thread_replies(&thread, ts..ts.just_after(), usize::MAX)?;
    let reply = replies.iter().find(|reply| reply.id == *id);
    for uid in possible_followers(shared, reader, &thread)? {
        let filter = MessageFilter::of_user(shared, &uid);
        let own = UserThread::new(reader, thread.clone(), &uid, &filter)?;
        match own.follows_at(ts) {
            Some(true) => {
                let is_heard = reply
                    .is_some_and(|reply| filter.accepts_author(id.uid().as_str(), &reply.from));

                effect
                    .notified_outside
                    .extend((is_heard && own.follows_anew(own.dismissed, ts)).then(|| uid.clone()));
                effect.notified.extend(is_heard.then_some(uid));
            }
            Some(false) => effect.stopped.push(uid),
            None => {}
        }
    }
    Ok(Some(effect))
}

fn possible_followers(
    shared: &Shared,
    reader: &Reader,
    thread: &Thread,
) -> Result<BTreeSet<Uid>, StoreError> {
    let mut users = BTreeSet::new();
    for participant in reader.participants(thread)? {
        match participant {
            Participant::Follower(uid) => users.extend([uid]),
            Participant::Named(word) => {
                users.extend(mentions::people_named(shared, &word, thread.first));
                users.extend(mentions::people_named(shared, &word, thread.last));
                users.extend(
                    shared
                        .accounts
                        .read(|accounts| accounts.groups.members_since(&word, thread.first)),
                );
            }
            Participant::Author(uid) => {
                let people = shared.lock_people();
                let successor = people.names.successor(&uid, &people.presence).cloned();
                users.insert(successor.unwrap_or(uid));
            }
        }
    }
    let is_person = |uid: &Uid| {
        shared
            .accounts
            .read(|accounts| !accounts.is_app(uid) && !accounts.is_removed(uid))
    };
    users.retain(|uid| is_person(uid) && shared.access().may_see(&thread.room, uid));
    Ok(users)
}
