//! The requests about followed threads: their state, their list, following them and reading them.

use std::collections::HashMap;
use std::rc::Rc;
use std::time::Duration;

use chat_markup::excerpt;
use chat_protocol::requests::{ReplyExcerpt, ThreadState};
use chat_protocol::{MessageId, RoomKey, ServerFrame, Ts, Uid, answer, request};

use super::counter::{Cache, Counter, NEVER, ReadState};
use super::counts::with_counter;
use super::read_marker::store_reading;
use super::thread_lists::REPLIES_MAX;
use crate::features::mentions::MessageFilter;
use crate::features::threads::{ReplyEffect, UserThread};
use crate::handler::{RequestContext, RequestError, readable_message};
use crate::shared::Shared;
use crate::shared::watchers::CountChange;
use crate::store::{HeldLogs, Reader, SoftRow, StoreError, ThreadMessage};

/// Threads on a page.
const PAGE_THREADS: usize = 50;

#[derive(Clone, Copy)]
enum ThreadAction {
    Look,
    Follow(bool),
    Read,
}

pub(super) async fn thread_state(
    context: &RequestContext,
    request: request::ThreadState,
) -> Result<answer::ThreadState, RequestError> {
    change_thread(context, request.id, ThreadAction::Look).await
}

pub(super) async fn follow_thread(
    context: &RequestContext,
    request: request::FollowThread,
) -> Result<answer::ThreadState, RequestError> {
    change_thread(context, request.id, ThreadAction::Follow(request.on)).await
}

pub(super) async fn read_thread(
    context: &RequestContext,
    request: request::ReadThread,
) -> Result<answer::ThreadState, RequestError> {
    change_thread(context, request.id, ThreadAction::Read).await
}

/// Answers `thread_state`, `follow_thread` and `read_thread`.
async fn change_thread(
    context: &RequestContext,
    id: MessageId,
    action: ThreadAction,
) -> Result<answer::ThreadState, RequestError> {
    let shared = &context.shared;
    let uid = &context.user.uid;
    let (room, message) = readable_message(context, &id).await?;
    let asked = id.clone();
    let key = room.clone();
    let find_rows = move |counter: &Counter<'_>| {
        let own = counter
            .thread(&key, &asked)?
            .ok_or(StoreError::NoSuchMessage)?;
        Ok(match action {
            ThreadAction::Look => Vec::new(),
            ThreadAction::Read => counter.read_replies(&own, message.ts)?,
            ThreadAction::Follow(true) => counter.choose(&own, true),
            ThreadAction::Follow(false) => {
                let mut rows = counter.choose(&own, false);
                rows.extend(own.register.marked_rows(&own.marks, None));
                rows
            }
        })
    };
    let (rows, _) = with_counter(context, MessageFilter::of(context), find_rows).await?;
    let (changed, change) = match action {
        ThreadAction::Look => (Vec::new(), CountChange::Unknown),
        ThreadAction::Follow(_) => (shared.store_rows(rows).await?, CountChange::Unknown),
        ThreadAction::Read => (store_reading(shared, rows).await?, CountChange::Read),
    };
    let key = room.clone();
    let read_at = shared.watchers.reading_stamp();
    let look = move |counter: &Counter<'_>| counter.state_of_thread(&key, &id);
    let state = with_counter(context, MessageFilter::of(context), look)
        .await
        .map(|(state, _)| state);
    context.check_still_visible(&room)?;
    if !changed.is_empty() {
        shared.tell_thread_state(uid, state.clone().ok(), read_at, |state| {
            ServerFrame::ThreadsChanged { state }
        });
        shared.show_count_change(uid, Some(&room), change);
    }
    shared.watchers.add(uid);
    Ok(state?)
}

/// Returns the state of a new reply's thread for each watcher whom the reply notifies.
pub(super) fn states_for_followers(
    shared: &Shared,
    reader: &Reader,
    logs: &HeldLogs,
    room: &RoomKey,
    effect: &ReplyEffect,
) -> HashMap<Uid, ThreadState> {
    let mut states = HashMap::new();
    for uid in effect
        .notified
        .iter()
        .filter(|uid| shared.watchers.contains(uid))
    {
        let joined = match room {
            RoomKey::Room(name) if shared.has_session_in(uid, room) => std::slice::from_ref(name),
            RoomKey::Room(_) | RoomKey::Direct(..) => &[],
        };
        let filter = &MessageFilter::of_user(shared, uid);
        let counter = Counter {
            reader,
            shared,
            uid,
            joined,
            filter,
            logs,
            cache: Cache::default(),
        };
        // The follower is notified even if the state cannot be read.
        let state = reader
            .unless_damaged(counter.state_of_thread(room, &effect.thread))
            .unwrap_or_default();
        states.extend(state.map(|state| (uid.clone(), state)));
    }
    states
}

/// Answers `followed_threads`.
pub(super) async fn followed_threads(
    context: &RequestContext,
    request::FollowedThreads { before, unread }: request::FollowedThreads,
) -> Result<answer::FollowedThreads, RequestError> {
    let only_unread = unread == Some(true);
    context.shared.watchers.add(&context.user.uid);
    let list = move |counter: &Counter<'_>| {
        let mut threads = Vec::new();
        let mut next = None;
        counter.visit_threads(before.unwrap_or(NEVER), only_unread, |own, state| {
            let mut found = counter.thread_state(own, state)?;
            if found.following && found.replies > 0 && (found.unread > 0 || !only_unread) {
                if !only_unread {
                    found.newest_reply = counter.newest_reply(own)?;
                }
                threads.push((own.thread.room.clone(), found));
            }
            next = (threads.len() == PAGE_THREADS).then_some(own.thread.last);
            Ok(next.is_none())
        })?;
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
    /// Returns the rows by which the user begins or stops following a thread.
    fn choose(&self, own: &UserThread, follows: bool) -> Vec<SoftRow> {
        // A choice has milliseconds, and must come after the messages that the user has seen.
        let now = self.shared.now().max(own.thread.last) + Duration::from_millis(1);
        let mut rows = own
            .register
            .choice_rows(own.marks.choice.turned(now, follows));
        rows.push(own.time_row());
        rows
    }

    /// Returns the rows that mark a reply and the later ones as unread in their thread, which the user then follows.
    /// Returns none for a message that the room itself shows.
    pub(super) fn mark_reply(
        &self,
        room: &RoomKey,
        id: &MessageId,
        ts: Ts,
    ) -> Result<Vec<SoftRow>, StoreError> {
        let Some(own) = self.thread(room, id)? else {
            return Ok(Vec::new());
        };
        if own.thread.id == *id || self.reader.is_broadcast(std::slice::from_ref(room), id)? {
            return Ok(Vec::new());
        }
        let mut rows = own.register.marked_rows(&own.marks, Some(ts));
        if !own.marks.choice.is_on() {
            rows.extend(self.choose(&own, true));
        }
        Ok(rows)
    }

    /// Returns the rows that mark the replies up to this time as read. A "mark as unread" among them moves on to the next
    /// unread reply, or ends.
    fn read_replies(&self, own: &UserThread, up_to: Ts) -> Result<Vec<SoftRow>, StoreError> {
        let mut rows = vec![own.register.read_row(up_to)];
        if own.marks.marked.covers(up_to) {
            let room = &own.thread.room;
            let unread = self.unread_replies(own, &self.read_state(room, room.clone())?)?;
            let next = unread.iter().map(|reply| reply.ts).find(|ts| *ts > up_to);
            rows.extend(own.register.marked_rows(&own.marks, next));
        }
        Ok(rows)
    }

    /// Returns the replies that have notified the user, and that the user has read neither in the thread nor in the room;
    /// and those that the user has marked as unread in the thread.
    fn unread_replies(
        &self,
        own: &UserThread,
        state: &ReadState,
    ) -> Result<Vec<ThreadMessage>, StoreError> {
        let since = self.following_since()?;
        let mut unread = Vec::new();
        let followed = own.followed_time();
        let marked = own.marks.marked;
        let new_from = self
            .mentions_unread_from(state)?
            .min(own.marks.held_from().unwrap_or(NEVER));
        let from = new_from
            .max(own.marks.read)
            .min(state.marks.marked.from.unwrap_or(NEVER))
            .max(followed.start)
            .min(marked.from.unwrap_or(NEVER));
        for reply in self
            .reader
            .thread_replies(&own.thread, from..followed.end, REPLIES_MAX)?
        {
            let is_accepted = self
                .filter
                .accepts_author(reply.id.uid().as_str(), &reply.from);
            // The marked reply counts even if it is the user's own, so that the thread shows the mark.
            if marked.from == Some(reply.ts) || (is_accepted && marked.covers(reply.ts)) {
                unread.push(reply);
                continue;
            }
            let is_notification = is_accepted
                && reply.ts >= since
                && own.follows_anew(state.follows_from(reply.ts), reply.ts);
            let is_new = own.marks.holds(reply.ts)
                || state.is_new(reply.ts, &reply.origin, reply.seq, self.logs);
            let is_unread = is_new && reply.ts > own.marks.read;
            if is_notification
                && (state.is_marked(reply.ts)
                    || (is_unread && !self.is_read_alone(&state.room, reply.ts)?))
            {
                unread.push(reply);
            }
        }
        Ok(unread)
    }

    fn state_of_thread(&self, room: &RoomKey, id: &MessageId) -> Result<ThreadState, StoreError> {
        let own = self.thread(room, id)?.ok_or(StoreError::NoSuchMessage)?;
        self.thread_state(&own, &self.read_state(room, room.clone())?)
    }

    fn thread_state(&self, own: &UserThread, state: &ReadState) -> Result<ThreadState, StoreError> {
        let thread = &own.thread;
        let unread = self.unread_replies(own, state)?;
        let first = self
            .reader
            .message(&thread.id)?
            .ok_or(StoreError::NoSuchMessage)?;
        Ok(ThreadState {
            room: self.shared.access().room_label(&thread.room, self.uid),
            id: thread.id.clone(),
            from: first.from,
            text: excerpt(first.text.as_deref().unwrap_or_default()),
            replies: thread.replies,
            last: thread.last,
            following: own.follows_at(NEVER) == Some(true),
            unread: unread.len() as u32,
            first_unread: unread.first().map(|reply| reply.id.clone()),
            newest_reply: None,
        })
    }

    fn newest_reply(&self, own: &UserThread) -> Result<Option<ReplyExcerpt>, StoreError> {
        let Some((_, id)) = self.reader.newest_replies(&own.thread, 1)?.pop() else {
            return Ok(None);
        };
        let reply = self.reader.message(&id)?.filter(|reply| {
            self.filter.identities.contains(&reply.uid)
                || self.filter.accepts_author(reply.uid.as_str(), &reply.from)
        });
        Ok(reply.map(|reply| ReplyExcerpt {
            id,
            from: reply.from,
            text: excerpt(reply.text.as_deref().unwrap_or_default()),
        }))
    }

    /// Returns the rows that keep the replies up to this time unread in their threads, when the room's marker passes them.
    pub(super) fn hold_replies(
        &self,
        state: &ReadState,
        up_to: Ts,
    ) -> Result<Vec<SoftRow>, StoreError> {
        let mut threads: HashMap<MessageId, Rc<UserThread>> = HashMap::new();
        let time = self.unread_from(state)?.1..up_to.just_after();
        for id in self.reader.replies_in(&state.room, time)? {
            threads.extend(
                self.thread(&state.room, &id)?
                    .map(|own| (own.thread.id.clone(), own)),
            );
        }
        let mut rows = Vec::new();
        for own in threads.values() {
            let mut unread = self.unread_replies(own, state)?;
            unread.retain(|reply| reply.ts <= up_to);
            if let (Some(first), Some(last)) = (unread.first(), unread.last()) {
                rows.extend(own.register.held_rows(first.ts, last.ts));
                rows.push(own.time_row());
            }
        }
        Ok(rows)
    }

    /// Returns the rows that mark the threads with held or marked replies as read, in one room or in all.
    pub(super) fn release_replies(
        &self,
        only: Option<&RoomKey>,
    ) -> Result<Vec<SoftRow>, StoreError> {
        let held = self
            .held_threads()?
            .into_iter()
            .filter(|thread| only.is_none_or(|room| *room == thread.room));
        let mut rows = Vec::new();
        for thread in held {
            let own = self.own_thread(thread)?;
            let last = own.thread.last.max(own.marks.held_to());
            rows.push(own.register.read_row(last));
            rows.extend(own.register.marked_rows(&own.marks, None));
        }
        Ok(rows)
    }

    /// Returns the replies that are unread only in their threads.
    pub(super) fn held_replies(&self) -> Result<Vec<(RoomKey, ThreadMessage)>, StoreError> {
        let mut held = Vec::new();
        for thread in self.held_threads()? {
            let state = self.read_state(&thread.room, thread.room.clone())?;
            let own = self.own_thread(thread)?;
            let mut unread = self.unread_replies(&own, &state)?;
            unread.retain(|reply| {
                let is_new = reply.ts > own.marks.read
                    && state.is_new(reply.ts, &reply.origin, reply.seq, self.logs);
                let counts_in_room = is_new || state.is_marked(reply.ts);
                own.marks.holds(reply.ts) || !counts_in_room
            });
            held.extend(unread.into_iter().map(|reply| (state.room.clone(), reply)));
        }
        Ok(held)
    }
}
