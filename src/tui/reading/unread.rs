//! Counts of unread messages and mentions.
//!
//! Each room has a count and one set of its unread messages, loaded or not. The set may lack the oldest of them: its
//! size is limited, and for a conversation a node reports only a number. The user's own messages never count.

use std::collections::HashSet;

use super::unseen_mentions;
use super::{first_unread, paging, visibility};
use crate::protocol::server::{Message, ReadMoved, RoomInfo};
use crate::protocol::{MessageId, Ts};
use crate::tui::model::event::Effect;
use crate::tui::model::ignored::IgnoredUsers;
use crate::tui::model::room::TuiRoom;
use crate::tui::model::selection::MessageTarget;
use crate::tui::model::state::{Me, State};
use crate::tui::model::timeline::{HistoryEdge, Item, Post, WINDOW_ITEMS_MAX};
use crate::tui::model::unread::UnreadMessage;
use crate::tui::rows::screen;

/// Maximum size of a room's set of unread messages. A full set drops its older half, and still has all that are loaded.
const SET_MAX: usize = 2 * WINDOW_ITEMS_MAX;

/// Applies the node's unread count of a conversation. This count includes all messages up to the time `info.last`, and
/// the client adds the unread messages that came later.
pub fn apply_node_count(state: &mut State, at: usize, info: &RoomInfo) {
    let reads_on = state.has_pending_read(&state.rooms[at].name);
    let (reading, me) = (visibility::is_reading(state, at), state.me.clone());
    let room = &mut state.rooms[at];
    room.counted_to = room.counted_to.max(info.last);
    if reading && info.unread > 0 && room.first_unread.is_none() {
        first_unread::locate(room, me.as_ref(), info.unread);
    }
    if reading || reads_on {
        return;
    }
    remove_read(room);
    let later = room
        .unread_set
        .values()
        .filter(|m| m.ts > info.last)
        .count();
    room.unread = info.unread + later as u32;
    trim_set(room);
}

/// Adds an unread message. `counted` says that the node's count already includes it.
pub fn add(room: &mut TuiRoom, id: MessageId, message: UnreadMessage, counted: bool) {
    if room.unread_set.insert(id, message).is_none() && !counted {
        room.unread += 1;
    }
    trim_set(room);
}

/// Drops the oldest messages from the set if it is too large, or larger than the count. A node's count is smaller if the
/// user has read some of the messages on another device.
fn trim_set(room: &mut TuiRoom) {
    let size = room.unread_set.len();
    let kept = if size > SET_MAX { SET_MAX / 2 } else { size };
    let Some(dropped) = size.checked_sub(kept.min(room.unread as usize) + 1) else {
        return;
    };
    let mut times: Vec<Ts> = room.unread_set.values().map(|message| message.ts).collect();
    let (_, newest_dropped, _) = times.select_nth_unstable(dropped);
    room.unread_set
        .retain(|_, message| message.ts > *newest_dropped);
}

/// Removes the messages that the read marker covers, and returns their ids.
fn remove_read(room: &mut TuiRoom) -> HashSet<MessageId> {
    let is_read = |_: &MessageId, m: &mut UnreadMessage| room.read.covers(&m.origin, m.seq);
    let read = room.unread_set.extract_if(is_read).map(|(id, _)| id);
    let read: HashSet<MessageId> = read.collect();
    room.unread = room.unread.saturating_sub(read.len() as u32);
    read
}

/// Counts the unread messages among `ids`, which the client has just loaded. A message is unread if it comes after the
/// read marker. If the user has never read the room, no message counts.
pub fn count_initial(state: &mut State, at: usize, ids: &[MessageId]) {
    let me = state.me.clone();
    let reading = visibility::is_reading(state, at);
    let room = &mut state.rooms[at];
    let is_unread = |post: &Post| {
        let message = &post.message;
        let mine = me.as_ref().is_some_and(|me| me.is_author_of(message));
        let read = room.read.covers(&message.origin, message.seq);
        !mine && !message.deleted && !post.ignored && !read
    };
    let held = ids.iter().filter_map(|id| room.timeline.post(id));
    let unread = held.filter(|post| is_unread(post));
    let unread: Vec<Message> = unread.map(|post| post.message.clone()).collect();
    if unread.is_empty() || room.read.is_empty() {
        return;
    }
    first_unread::locate(room, me.as_ref(), 0);
    if !reading {
        mark_all_read(room);
        for message in &unread {
            add(room, message.id.clone(), message.into(), false);
        }
    }
    // Remember mentions even if the user is reading the room, because some may be above the visible rows.
    for message in &unread {
        if me.as_ref().is_some_and(|me| me.is_mentioned_in(message)) {
            unseen_mentions::add(state, at, &message.id);
        }
    }
}

/// Requests an older page for a room that is not on the screen, if all its loaded messages are from ignored users. The
/// older page may contain unread messages from other users.
pub fn request_older(state: &mut State, at: usize) -> Option<Effect> {
    let room = state.rooms.get(at)?;
    let timeline = &room.timeline;
    let oldest = timeline.messages_newest_first().last()?;
    let is_read = room.read.is_empty() || room.read.covers(&oldest.origin, oldest.seq);
    let looks = at != state.active
        && room.unread == 0
        && timeline.iter().next().is_none()
        && timeline.older == HistoryEdge::More
        && !timeline.has_skipped_many()
        && !is_read;
    looks
        .then(|| paging::request_page(state, at, true))
        .flatten()
}

/// Removes the messages that are older than `before` from the unread count.
pub(crate) fn uncount_before(room: &mut TuiRoom, before: Ts) {
    if room
        .unread_set
        .extract_if(|_, message| message.ts < before)
        .count()
        == 0
    {
        return;
    }
    // The set has the newest unread messages, so all that it lacks are older still.
    room.unread = room.unread_set.len() as u32;
    let ids = room.unread_set.keys();
    room.first_unread = ids
        .filter_map(|id| room.timeline.position(id))
        .min()
        .cloned();
}

/// Removes a message from the unread count if it has been deleted or its author is now ignored.
pub fn uncount_removed(room: &mut TuiRoom, id: &MessageId) {
    let is_removed = |post: &Post| post.message.deleted || post.ignored;
    if !room.timeline.post(id).is_some_and(is_removed) || room.unread_set.remove(id).is_none() {
        return;
    }
    room.unread = room.unread.saturating_sub(1);
    if room.first_unread.as_ref() == room.timeline.position(id) || room.unread == 0 {
        let mut items = room.timeline.iter();
        let counts = |item: &Item| matches!(item, Item::Post(post) if room.unread_set.contains_key(&post.message.id));
        let first = items.find(|(_, item)| counts(item));
        room.first_unread = first.map(|(place, _)| place.clone());
    }
}

/// Removes the messages of ignored users from the unread count.
pub fn uncount_ignored(room: &mut TuiRoom, me: Option<&Me>, ignored: &IgnoredUsers) {
    if ignored.includes_room(room) {
        mark_all_read(room);
        (room.first_unread, room.unread_back) = (None, 0);
        return;
    }
    let gone = room.timeline.posts_mut().filter(|post| post.ignored);
    let gone: Vec<MessageId> = gone.map(|post| post.message.id.clone()).collect();
    for id in &gone {
        uncount_removed(room, id);
    }
    // Move the "new" divider (`first_unread`) if the message below it is now hidden. `uncount_removed` is not enough:
    // it skips messages that are marked as read, and the divider stays above such messages while the user views the
    // room.
    let is_gone = |id| room.first_unread.as_ref() == room.timeline.position(id);
    if room.first_unread.is_some() && gone.iter().any(is_gone) {
        room.first_unread = first_unread::first(room, me);
    }
}

/// Marks the visible mentions as seen. If the view is scrolled to the newest message, also marks everything else in the
/// shown room as read, except mentions that have not been visible yet.
pub fn mark_seen(state: &mut State, to_newest: bool) {
    let Some(room) = state.room() else { return };
    if unseen_mentions::in_room(state, &room.name).next().is_some()
        && let Some(sheet) = screen::timeline_view(state)
    {
        let seen = sheet.visible_targets().into_iter().flatten();
        let seen: HashSet<MessageTarget> = seen.collect();
        let is_seen = |id: &MessageId| seen.contains(&MessageTarget::Post(id.clone()));
        state.mentions.retain(|mention| !is_seen(&mention.id));
    }
    if !to_newest {
        return;
    }
    let State {
        rooms, mentions, ..
    } = state;
    let Some(room) = rooms.get_mut(state.active) else {
        return;
    };
    mark_all_read(room);
    let left = mentions
        .iter_mut()
        .filter(|mention| mention.room == room.name);
    left.for_each(|mention| mention.passed = true);
}

/// Resets the unread count of a room.
pub fn mark_all_read(room: &mut TuiRoom) {
    room.unread = 0;
    room.unread_set.clear();
}

/// Applies a read marker that the user has moved in another session.
pub fn read_in_other_session(state: &mut State, read: &ReadMoved) {
    let Some(room) = state.find(&read.room) else {
        return;
    };
    room.read.merge(&read.since);
    if !room.is_direct() && room.read.includes(&room.held) {
        mark_all_read(room);
        let name = room.name.clone();
        return state.mentions.retain(|mention| mention.room != name);
    }
    let seen = remove_read(room);
    if room.is_direct() && room.unread as usize > room.unread_set.len() {
        // The client knows only the number of some unread messages. The room list has the node's new count.
        state.lists_rooms = true;
    }
    state.mentions.retain(|mention| !seen.contains(&mention.id));
}
