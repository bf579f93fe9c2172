//! Keeps the counts of unread messages and mentions current between two answers of the node.

use chat_markup::Mentions;
use chat_protocol::requests::FirstUnread;
use chat_protocol::server::{Message, MessageUpdate, ReadMoved};
use chat_protocol::{MessageId, Ts};

use crate::model::room::TuiRoom;
use crate::model::state::State;
use crate::model::unread::LiveUnread;

/// Maximum number of live messages that a room counts one by one. Of older ones it keeps only the number.
const LIVE_MAX: usize = 2000;

/// Counts a new message, unless the node's count includes it.
pub fn add(room: &mut TuiRoom, message: &Message, is_mention: bool) {
    let since = room.count.since.as_ref();
    let is_counted = since.is_some_and(|since| {
        since.covers(&message.origin, message.seq) || since.has_retired(message.ts)
    });
    let count = &mut room.count;
    if is_counted || count.live.iter().any(|live| live.id == message.id) {
        return;
    }
    if count.live.len() == LIVE_MAX {
        count.first = count.oldest();
        for live in count.live.drain(..LIVE_MAX / 2) {
            count.unread += 1;
            count.mentions += u32::from(live.is_mention);
            count.in_threads += u32::from(live.is_in_thread);
        }
    }
    count.live.push(LiveUnread {
        id: message.id.clone(),
        uid: message.uid.clone(),
        ts: message.ts,
        origin: message.origin.clone(),
        seq: message.seq,
        is_mention,
        is_in_thread: false,
    });
    add_up(room);
}

/// Stores a count of the node. `includes` says which of the live messages it includes.
pub fn set(
    room: &mut TuiRoom,
    (unread, mentions): (u32, u32),
    first: Option<FirstUnread>,
    includes: impl Fn(&LiveUnread) -> bool,
) {
    let count = &mut room.count;
    count.unread = unread;
    count.mentions = mentions;
    count.first = first;
    count.in_threads = count.in_threads.min(mentions);
    // The node counts the replies in followed threads as mentions, and these may not be loaded.
    room.timeline.may_have_unread_replies |= mentions > 0;
    remove_live(room, includes);
}

/// Makes a live reply in a followed thread count as a mention. Returns false if the room does not count it live.
pub(crate) fn make_mention(room: &mut TuiRoom, id: &MessageId) -> bool {
    let Some(live) = room.count.live.iter_mut().find(|live| live.id == *id) else {
        return false;
    };
    live.is_mention = true;
    live.is_in_thread = true;
    add_up(room);
    true
}

/// Takes live messages out of the count.
pub fn remove_live(room: &mut TuiRoom, is_gone: impl Fn(&LiveUnread) -> bool) {
    room.count.live.retain(|live| !is_gone(live));
    add_up(room);
}

fn add_up(room: &mut TuiRoom) {
    let count = &room.count;
    let mentions = count.live.iter().filter(|live| live.is_mention).count();
    room.unread = count.unread + count.live.len() as u32;
    room.mentions = count.mentions + mentions as u32;
}

/// Sets the counts to zero, because the user has read everything.
pub fn clear(room: &mut TuiRoom) {
    room.count.is_marked = false;
    room.count.has_folded = false;
    room.count.was_read_since_asked |= room.unread > 0;
    set(room, (0, 0), None, |_| true);
}

/// Notes a deletion, or an edit that may change a mention: the node then has to count again. Call it while the timeline
/// has the former text.
pub fn message_changes(state: &mut State, at: usize, update: &MessageUpdate) {
    let room = &state.rooms[at];
    let changes_mention = |text: &str| {
        let former = room.timeline.message(&update.id);
        match former.and_then(|message| message.text.as_deref()) {
            _ if room.is_conversation() => false,
            Some(former) => state.mentions_in(former) != state.mentions_in(text),
            None => room.mentions > 0 || state.mentions_in(text) != Mentions::default(),
        }
    };
    let is_stale = if update.deleted {
        room.unread > 0
    } else {
        (room.unread > 0 || room.count.has_folded)
            && update.text.as_deref().is_some_and(changes_mention)
    };
    let room = &mut state.rooms[at];
    room.count.is_stale |= is_stale;
    if update.deleted {
        remove_live(room, |live| live.id == update.id);
    }
}

/// Notes that the messages before this time have expired.
pub fn expired(room: &mut TuiRoom, before: Ts) {
    room.count.is_stale |= room.count.oldest().is_some_and(|first| first.ts < before);
    remove_live(room, |live| live.ts < before);
}

/// Applies a read marker that the user has moved in another session.
pub fn read_in_other_session(state: &mut State, read: &ReadMoved) {
    state.threads_may_have_fallen(Some(&read.room));
    let Some(room) = state.find(&read.room) else {
        return;
    };
    room.read.merge(&read.since);
    room.count.is_stale |= room.unread > 0;
    remove_live(room, |live| read.since.covers(&live.origin, live.seq));
}
