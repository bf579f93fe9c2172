//! The request `mentions`: the messages in all rooms that notify the user, read or not.

use std::cmp::Reverse;
use std::ops::{ControlFlow, Range};
use std::time::Duration;

use chat_protocol::time::days;
use chat_protocol::{MessageId, RoomKey, Ts, answer, request};

use super::counter::{Counter, NEVER, ReadState};
use super::counts::with_counter;
use crate::features::mentions::MessageFilter;
use crate::handler::{RequestContext, RequestError};
use crate::store::{Page, ScannedMessage, StoreError};

/// Messages on a page.
const PAGE_MESSAGES: usize = 50;

/// The search goes back in steps, of which the first is this long. Each further one is twice as long.
const FIRST_STEP: Duration = days(1);

/// A step is cut short when it has looked at this many messages of one room, and a page ends when all steps have looked
/// at ten times as many. So a request ends soon even for somebody whom nobody mentions.
const STEP_MESSAGES_MAX: usize = 5_000;
const SCANNED_MAX: usize = 10 * STEP_MESSAGES_MAX;

/// A message that is read with its thread counts as this many.
const THREAD_MESSAGE_COST: usize = 10;

struct Found {
    id: MessageId,
    ts: Ts,
    is_unread: bool,
}

/// A search from the newest messages to older ones.
struct Search<'a> {
    counter: &'a Counter<'a>,
    found: Vec<Found>,
    scanned: usize,
}

pub(super) async fn mentions(
    context: &RequestContext,
    request::Mentions {
        before,
        words,
        ignore,
    }: request::Mentions,
) -> Result<answer::Mentions, RequestError> {
    let filter = MessageFilter::of(context).with(words, ignore)?;
    let find = move |counter: &Counter<'_>| {
        let (found, searched_from) = search(counter, before.unwrap_or(NEVER))?;
        let messages = found
            .iter()
            .filter_map(|found| counter.reader.message(&found.id).transpose());
        let page = Page::fill(messages, PAGE_MESSAGES)?;
        let next = match page.messages.last().filter(|_| page.more) {
            Some(last) => Some(last.ts),
            None => (searched_from > Ts(0)).then_some(searched_from),
        };
        Ok((page.messages, found, next))
    };
    let ((mut messages, found, next), _) = with_counter(context, filter, find).await?;
    messages.retain_mut(|message| {
        let Ok(room) = RoomKey::try_from(message.room.clone()) else {
            return false;
        };
        context.view(&room).apply_to(message);
        context.check_still_visible(&room).is_ok()
    });
    let is_listed = |id: &MessageId| messages.iter().any(|message| message.id == *id);
    let unread = found
        .into_iter()
        .filter(|found| found.is_unread && is_listed(&found.id));
    let unread = unread.map(|found| found.id).collect();
    Ok(answer::Mentions {
        messages,
        unread,
        next,
    })
}

/// Returns the mentions before a time, the newest first, and the time from which on the list is complete.
fn search(counter: &Counter<'_>, mut before: Ts) -> Result<(Vec<Found>, Ts), StoreError> {
    let mut states = Vec::new();
    for room in counter.rooms_of_concern(Ts(0))? {
        let state = counter.read_state(&room, room.clone())?;
        states.extend((!state.is_conversation()).then_some(state));
    }
    let mut search = Search {
        counter,
        found: Vec::new(),
        scanned: 0,
    };
    let mut step = FIRST_STEP;
    while before > Ts(0)
        && search.found.len() < PAGE_MESSAGES
        && search.scanned + THREAD_MESSAGE_COST * counter.thread_messages_read() < SCANNED_MAX
    {
        let mut from = (before.min(counter.shared.now()) - step).max(Ts(0));
        for state in &states {
            from = search.in_room(state, from..before)?;
        }
        before = from;
        step = step.saturating_mul(2);
        search.found.retain(|found| found.ts >= from);
    }
    search.found.sort_by_key(|found| Reverse(found.ts));
    Ok((search.found, before))
}

impl Search<'_> {
    /// Searches a room from the end of `time`, and returns from which time on it has looked at all messages.
    fn in_room(&mut self, state: &ReadState, time: Range<Ts>) -> Result<Ts, StoreError> {
        let reader = self.counter.reader;
        let filter = self.counter.filter;
        let mut from = time.start;
        let mut scanned = 0;
        let as_member = time.start.max(state.member_since)..time.end;
        reader.scan_backward(&state.room, as_member, |message| {
            if message.ts < from {
                return Ok(ControlFlow::Break(()));
            }
            scanned += 1;
            if scanned == STEP_MESSAGES_MAX {
                from = message.ts;
            }
            self.add(state, message)?;
            Ok(ControlFlow::Continue(()))
        })?;
        self.scanned += scanned;
        let outside = from..time.end.min(state.member_since);
        if !outside.is_empty() {
            let counter = self.counter;
            counter.scan_followed(state, outside.clone(), false, |message| {
                self.add(state, message)
            })?;
            let add = |message: &ScannedMessage<'_>| self.add(state, message);
            let seen_from =
                reader.scan_mentions(&state.room, outside, &filter.signed_words(), add)?;
            if seen_from > from {
                from = seen_from;
                self.scanned += STEP_MESSAGES_MAX;
            }
        }
        Ok(from)
    }

    fn add(&mut self, state: &ReadState, message: &ScannedMessage<'_>) -> Result<(), StoreError> {
        if !message.origin.is_of_import()
            && self.counter.filter.accepts(message)
            && self.counter.notifies(state, message)?
        {
            let own = self.counter.thread_of(state, message)?;
            let is_marked = own
                .as_ref()
                .is_some_and(|own| own.marks.marked.covers(message.ts));
            let is_held =
                own.is_some_and(|own| own.marks.holds(message.ts) && own.marks.read < message.ts);
            self.found.push(Found {
                id: message.id()?,
                ts: message.ts,
                is_unread: is_marked
                    || self.counter.is_unread(state, message)?
                    || (is_held && !self.counter.is_read_alone(&state.room, message.ts)?),
            });
        }
        Ok(())
    }
}
