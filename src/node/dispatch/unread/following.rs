//! Who follows a thread, and since when. That follows from the thread's messages and each user's last choice, so all
//! nodes agree on it, whichever of them took the messages.

use std::collections::BTreeSet;
use std::rc::Rc;

use chat_protocol::register::{MessageKey, Register, RegisterList, ThreadMarks};
use chat_protocol::server::Message;
use chat_protocol::{MessageId, RoomKey, Ts, Uid};

use super::MessageFilter;
use crate::shared::Shared;
use crate::store::{Reader, SoftRow, StoreError, ThreadMessage};

/// Maximum replies that decide who follows a thread.
const REPLIES_MAX: usize = 5_000;

pub(super) struct Thread {
    pub room: RoomKey,
    pub first: Message,
    /// The oldest first.
    pub replies: Vec<ThreadMessage>,
}

/// A thread as one user has it.
pub(super) struct UserThread {
    pub thread: Rc<Thread>,
    pub register: Register<ThreadMarks>,
    pub marks: ThreadMarks,
    /// When the user has begun or stopped following, the oldest first.
    changes: Vec<(Ts, bool)>,
}

/// What a new reply means for the people of its thread.
pub(crate) struct ReplyEffect {
    /// The thread's first message.
    pub thread: MessageId,
    /// They may read the reply, but need not be members of its room.
    pub called: Vec<Uid>,
    /// Those among them whom it calls even if they are no members.
    pub called_outside: Vec<Uid>,
    /// They have stopped following, so the reply does not call them even if it answers them.
    pub stopped: Vec<Uid>,
    /// These put the thread on top of its followers' lists.
    pub rows: Vec<SoftRow>,
}

impl Thread {
    pub(super) fn root_of(
        reader: &Reader,
        room: &RoomKey,
        id: &MessageId,
    ) -> Result<Option<MessageId>, StoreError> {
        Ok(reader
            .thread_roots(std::slice::from_ref(room), std::slice::from_ref(id))?
            .remove(id))
    }

    pub(super) fn read(
        reader: &Reader,
        room: &RoomKey,
        root: &MessageId,
    ) -> Result<Option<Thread>, StoreError> {
        let replies = reader.thread_replies(std::slice::from_ref(room), root, REPLIES_MAX)?;
        let thread = |first| Thread {
            room: room.clone(),
            first,
            replies,
        };
        Ok(reader.message(root)?.map(thread))
    }

    pub(super) fn last(&self) -> Ts {
        self.replies.last().map_or(self.first.ts, |reply| reply.ts)
    }

    /// Returns each message's time and author, and its text if that may name somebody.
    fn messages(&self) -> impl Iterator<Item = (Ts, Uid, Option<&str>)> {
        let first = (
            self.first.ts,
            self.first.uid.clone(),
            self.first.text.as_deref(),
        );
        let replies = self
            .replies
            .iter()
            .map(|it| (it.ts, it.id.uid(), it.signed_text.as_deref()));
        std::iter::once(first).chain(replies)
    }
}

impl UserThread {
    pub(super) fn new(
        reader: &Reader,
        thread: Rc<Thread>,
        uid: &Uid,
        filter: &MessageFilter,
    ) -> Result<UserThread, StoreError> {
        let register =
            Register::thread(uid, thread.room.clone(), &MessageKey::of(&thread.first.id));
        let marks = reader.register(&register)?;
        let joins = thread.messages().filter(|(ts, author, text)| {
            filter.identities.contains(author)
                || text.is_some_and(|text| filter.calls_in(text, *ts).signed_name)
        });
        let mut changes = Vec::from_iter(joins.map(|(ts, ..)| (ts, true)));
        changes.extend(marks.choice.chosen());
        changes.sort_unstable();
        Ok(UserThread {
            thread,
            register,
            marks,
            changes,
        })
    }

    /// Returns whether the user follows once the message of this time is there; `None` if the user never has.
    pub(super) fn follows_at(&self, ts: Ts) -> Option<bool> {
        let known = self.changes.partition_point(|(at, _)| *at <= ts);
        self.changes[..known].last().map(|(_, follows)| *follows)
    }

    /// Returns whether the user follows at `ts`, by something that has happened since they left or dismissed the room.
    pub(super) fn follows_anew(&self, dismissed: Ts, ts: Ts) -> bool {
        let last = self.changes.iter().rfind(|(at, _)| *at <= ts);
        last.is_some_and(|(at, follows)| *follows && *at >= dismissed)
    }

    pub(super) fn listed_rows(&self) -> [SoftRow; 2] {
        self.register
            .listed_rows(self.thread.first.ts, self.thread.last())
    }
}

/// Returns from when on replies call followers: the first start of a node that knows of that.
pub(super) fn following_since(shared: &Shared, reader: &Reader) -> Result<Ts, StoreError> {
    let stored = reader.register(&Register::following_since())?.0;
    Ok(stored.unwrap_or(Ts(i64::MAX)).min(shared.health.started()))
}

/// Returns `None` for a reply that is in no thread, or from before replies called followers.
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
    let root = Thread::root_of(reader, room, id)?.filter(|root| root != id);
    let Some(thread) = root
        .map(|root| Thread::read(reader, room, &root))
        .transpose()?
        .flatten()
    else {
        return Ok(None);
    };
    let thread = Rc::new(thread);
    let mut effect = ReplyEffect {
        thread: thread.first.id.clone(),
        called: Vec::new(),
        called_outside: Vec::new(),
        stopped: Vec::new(),
        rows: vec![Register::following_since().since_row(since)],
    };
    let reply = thread.replies.iter().find(|reply| reply.id == *id);
    for uid in possible_followers(shared, reader, &thread)? {
        let filter = MessageFilter::of_user(shared, &uid);
        let own = UserThread::new(reader, Rc::clone(&thread), &uid, &filter)?;
        match own.follows_at(ts) {
            Some(true) => {
                effect.rows.extend(own.listed_rows());
                let is_heard =
                    reply.is_some_and(|it| filter.accepts_author(id.uid().as_str(), &it.from));
                let dismissed = reader
                    .register(&Register::unread_marks(&uid, room.clone()))?
                    .dismissed;
                effect
                    .called_outside
                    .extend((is_heard && own.follows_anew(dismissed, ts)).then(|| uid.clone()));
                effect.called.extend(is_heard.then_some(uid));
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
    let chosen = reader.list(&RegisterList::followers(&MessageKey::of(&thread.first.id)))?;
    let mut users = BTreeSet::from_iter(chosen.iter().filter_map(|row| row.user()));
    for (ts, author, text) in thread.messages() {
        users.extend(
            text.iter()
                .flat_map(|text| shared.people_named_in(text, ts)),
        );
        let people = shared.people();
        let successor = people.names.successor(&author, &people.presence).cloned();
        users.insert(successor.unwrap_or(author));
    }
    let is_person = |uid: &Uid| {
        shared
            .accounts
            .look(|it| !it.is_app(uid) && !it.is_removed(uid))
    };
    users.retain(|uid| is_person(uid) && shared.may_see(&thread.room, uid));
    Ok(users)
}
