//! The requests about followed threads: their state, their list, following them and reading them.

use std::cmp::Reverse;
use std::collections::HashMap;
use std::ops::{ControlFlow, Range};
use std::rc::Rc;

use chat_markup::excerpt;
use chat_protocol::register::{MessageKey, Register, RegisterList};
use chat_protocol::requests::ThreadState;
use chat_protocol::{MessageId, RoomKey, Seq, Ts, answer};

use super::counter::{NEVER, ReadState};
use super::following::UserThread;
use super::{Counter, MessageFilter, with_counter};
use crate::dispatch::message_links::readable_message;
use crate::dispatch::{RequestContext, RequestError};
use crate::store::{ScannedMessage, SoftRow, StoreError, ThreadMessage};

/// Threads on a page.
const PAGE_THREADS: usize = 50;

#[derive(Clone, Copy)]
pub(in crate::dispatch) enum ThreadAction {
    Look,
    Follow(bool),
    Read,
}

/// Answers `thread_state`, `follow_thread` and `read_thread`.
pub(in crate::dispatch) async fn change_thread(
    context: &RequestContext,
    id: MessageId,
    action: ThreadAction,
) -> Result<answer::ThreadState, RequestError> {
    let (shared, uid) = (&context.shared, &context.user.uid);
    let (room, message) = readable_message(context, &id).await?;
    let (asked, key) = (id.clone(), room.clone());
    let find_rows = move |counter: &Counter<'_>| {
        let own = counter
            .thread(&key, &asked)?
            .ok_or(StoreError::NoSuchMessage)?;
        Ok(match action {
            ThreadAction::Look => Vec::new(),
            ThreadAction::Read => vec![own.register.read_row(message.ts)],
            ThreadAction::Follow(on) => {
                // A choice has milliseconds, and must come after the messages that the user has seen.
                let now = Ts(counter.shared.now().max(own.thread.last()).0 + 1000);
                [
                    own.register.choice_rows(own.marks.choice.turned(now, on)),
                    own.listed_rows().into(),
                ]
                .concat()
            }
        })
    };
    let (rows, _) = with_counter(context, MessageFilter::of(context), find_rows).await?;
    if !rows.is_empty() {
        shared.show_marks(&shared.store_rows(rows).await?);
    }
    let key = room.clone();
    let look = move |counter: &Counter<'_>| {
        let own = counter
            .thread(&key, &id)?
            .ok_or(StoreError::NoSuchMessage)?;
        counter.thread_state(&own, &counter.read_state(&key, key.clone())?)
    };
    let (state, _) = with_counter(context, MessageFilter::of(context), look).await?;
    context.check_still_visible(&room)?;
    shared.watchers.add(uid);
    Ok(state)
}

/// Answers `followed_threads`.
pub(in crate::dispatch) async fn followed_threads(
    context: &RequestContext,
    before: Option<Ts>,
    only_unread: bool,
) -> Result<answer::FollowedThreads, RequestError> {
    context.shared.watchers.add(&context.user.uid);
    let list = move |counter: &Counter<'_>| {
        let (mut threads, mut next) = (Vec::new(), None);
        counter.visit_threads(
            before.unwrap_or(NEVER),
            only_unread,
            |own, state, active| {
                let found = counter.thread_state(own, state)?;
                if found.following && found.replies > 0 && (found.unread > 0 || !only_unread) {
                    threads.push((own.thread.room.clone(), found));
                }
                next = (threads.len() == PAGE_THREADS).then_some(active);
                Ok(next.is_none())
            },
        )?;
        Ok((threads, next))
    };
    let ((threads, next), _) = with_counter(context, MessageFilter::of(context), list).await?;
    let visible = threads
        .into_iter()
        .filter(|(room, _)| context.check_still_visible(room).is_ok());
    let threads = visible.map(|(_, state)| state).collect();
    Ok(answer::FollowedThreads { threads, next })
}

impl Counter<'_> {
    /// Passes the user's threads to `visit`, the last active first, while it returns true. With `may_be_unread`, leaves
    /// out those that are surely read.
    fn visit_threads(
        &self,
        before: Ts,
        may_be_unread: bool,
        mut visit: impl FnMut(&UserThread, &ReadState, Ts) -> Result<bool, StoreError>,
    ) -> Result<(), StoreError> {
        let mut listed = Vec::from_iter(
            self.listed_threads()?
                .iter()
                .filter(|row| row.time() < before),
        );
        listed.sort_by_key(|row| Reverse(row.number));
        let [held, read] = RegisterList::held_and_read(self.uid);
        let mut held: HashMap<String, Seq> = self
            .reader
            .list(&held)?
            .into_iter()
            .map(|it| (it.rest, it.number))
            .collect();
        for read in self.reader.list(&read)? {
            if held
                .get(&read.rest)
                .is_some_and(|held| *held <= read.number)
            {
                held.remove(&read.rest);
            }
        }
        let mut rooms: HashMap<RoomKey, Option<(ReadState, Ts)>> = HashMap::new();
        for row in listed {
            if !rooms.contains_key(&row.room) {
                rooms.insert(row.room.clone(), self.state_of_own_room(&row.room)?);
            }
            let (Some((state, uncovered)), Some(key)) = (&rooms[&row.room], row.key()) else {
                continue;
            };
            if may_be_unread && row.time() < *uncovered && !held.contains_key(&row.rest) {
                continue;
            }
            if let Some(own) = self.thread_with_key(&row.room, &key)?
                && !visit(&own, state, row.time())?
            {
                break;
            }
        }
        Ok(())
    }

    fn thread_with_key(
        &self,
        room: &RoomKey,
        key: &MessageKey,
    ) -> Result<Option<Rc<UserThread>>, StoreError> {
        let at = self
            .reader
            .register(&Register::thread(self.uid, room.clone(), key))?
            .at;
        let root = self.reader.message_with_key(room, at, key)?;
        Ok(root
            .map(|root| self.thread(room, &root))
            .transpose()?
            .flatten())
    }

    /// Passes the replies of this time in the user's threads of a room to `visit`, except those that name the user,
    /// which the mention index finds.
    pub(super) fn scan_followed(
        &self,
        state: &ReadState,
        time: Range<Ts>,
        mut visit: impl FnMut(&ScannedMessage<'_>) -> Result<(), StoreError>,
    ) -> Result<(), StoreError> {
        let listed = self.listed_threads()?.iter();
        for key in listed
            .filter(|row| row.room == state.room && row.time() >= time.start)
            .filter_map(|row| row.key())
        {
            let Some(own) = self.thread_with_key(&state.room, &key)? else {
                continue;
            };
            for reply in own
                .thread
                .replies
                .iter()
                .filter(|reply| time.contains(&reply.ts))
            {
                self.reader
                    .scan_forward(&state.room, reply.ts..Ts(reply.ts.0 + 1), |message| {
                        if message.seq == reply.seq
                            && !self.filter.calls_in(message.text, message.ts).signed_name
                        {
                            visit(message)?;
                        }
                        Ok(ControlFlow::Continue(()))
                    })?;
            }
        }
        Ok(())
    }

    /// Returns how far the user has read a room, and from which time on it may have unread messages.
    fn state_of_own_room(&self, room: &RoomKey) -> Result<Option<(ReadState, Ts)>, StoreError> {
        if !self.shared.may_see(room, self.uid) {
            return Ok(None);
        }
        let state = self.read_state(room, room.clone())?;
        let (uncovered, from) = self.unread_from(&state)?;
        let from = from.min(uncovered.max(state.outside_since));
        Ok(Some((state, from)))
    }

    /// Returns the replies that have called the user, and that the user has read neither in the thread nor in the room.
    fn unread_replies<'t>(
        &self,
        own: &'t UserThread,
        state: &ReadState,
    ) -> Result<Vec<&'t ThreadMessage>, StoreError> {
        let (since, mut unread) = (self.following_since()?, Vec::new());
        for reply in &own.thread.replies {
            let is_call = reply.ts >= since
                && own.follows_anew(state.follows_from(reply.ts), reply.ts)
                && self
                    .filter
                    .accepts_author(reply.id.uid().as_str(), &reply.from);
            let is_new = own.marks.holds(reply.ts)
                || state.is_new(reply.ts, &reply.origin, reply.seq, self.logs);
            let is_unread = is_new && reply.ts > own.marks.read;
            if is_call
                && (state.is_marked(reply.ts)
                    || (is_unread && !self.is_read_alone(&state.room, reply.ts)?))
            {
                unread.push(reply);
            }
        }
        Ok(unread)
    }

    fn thread_state(&self, own: &UserThread, state: &ReadState) -> Result<ThreadState, StoreError> {
        let (thread, unread) = (&own.thread, self.unread_replies(own, state)?);
        Ok(ThreadState {
            room: self.shared.room_label(&thread.room, self.uid),
            id: thread.first.id.clone(),
            from: thread.first.from.clone(),
            text: excerpt(thread.first.text.as_deref().unwrap_or_default()),
            replies: thread.replies.len() as u32,
            last: thread.last(),
            following: own.follows_at(NEVER) == Some(true),
            unread: unread.len() as u32,
            first_unread: unread.first().map(|reply| reply.id.clone()),
        })
    }

    /// Returns the rows that keep the replies up to this time unread in their threads, when the room's marker passes them.
    pub(super) fn hold_replies(
        &self,
        state: &ReadState,
        up_to: Ts,
    ) -> Result<Vec<SoftRow>, StoreError> {
        let mut threads: HashMap<MessageId, Rc<UserThread>> = HashMap::new();
        let time = self.unread_from(state)?.1..Ts(up_to.0 + 1);
        for id in self.reader.replies_in(&state.room, time)? {
            threads.extend(
                self.thread(&state.room, &id)?
                    .map(|own| (own.thread.first.id.clone(), own)),
            );
        }
        let mut rows = Vec::new();
        for own in threads.values() {
            let mut unread = self.unread_replies(own, state)?;
            unread.retain(|reply| reply.ts <= up_to);
            if let (Some(first), Some(last)) = (unread.first(), unread.last()) {
                rows.extend(own.register.held_rows(first.ts, last.ts));
                rows.extend(own.listed_rows());
            }
        }
        Ok(rows)
    }

    /// Returns the rows that mark the threads with held replies as read, in one room or in all.
    pub(super) fn release_replies(
        &self,
        only: Option<&RoomKey>,
    ) -> Result<Vec<SoftRow>, StoreError> {
        let mut rows = Vec::new();
        self.visit_threads(NEVER, true, |own, _, _| {
            if own.marks.holds_any() && only.is_none_or(|room| *room == own.thread.room) {
                rows.push(own.register.read_row(own.thread.last()));
            }
            Ok(true)
        })?;
        Ok(rows)
    }

    /// Counts the replies that are unread only in their threads.
    pub(super) fn count_held_replies(&self) -> Result<u32, StoreError> {
        let mut count = 0;
        self.visit_threads(NEVER, true, |own, state, _| {
            let unread = self.unread_replies(own, state)?.into_iter();
            count += unread.filter(|reply| own.marks.holds(reply.ts)).count() as u32;
            Ok(true)
        })?;
        Ok(count)
    }
}
