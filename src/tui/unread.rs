//! Counts of unread messages and mentions.
//!
//! Each loaded message has a flag that says whether it is counted, so that deleting the message can reduce the count.
//! Unread messages that are not loaded stay in the count until the user reads the room. The user's own messages never
//! count.

use std::collections::HashSet;

use super::event::Effect;
use super::first_unread;
use super::ignored::IgnoredUsers;
use super::navigation;
use super::read_marker;
use super::room::Room;
use super::selection::MessageTarget;
use super::state::{Me, State};
use super::timeline::{HistoryEdge, Item, Post};
use super::unseen_mentions;
use crate::protocol::MessageId;
use crate::protocol::server::{Message, ReadMoved, RoomInfo};

/// Applies the node's unread count of a conversation. This count includes all messages up to the time `info.last`, and
/// the client adds the unread messages that came later.
pub fn apply_node_count(state: &mut State, at: usize, info: &RoomInfo) {
    let reads_on = state.has_pending_read(&state.rooms[at].name);
    let (reading, me) = (read_marker::is_reading(state, at), state.me.clone());
    let room = &mut state.rooms[at];
    room.counted_to = room.counted_to.max(info.last);
    if reading && info.unread > 0 && room.first_unread.is_none() {
        first_unread::locate(room, me.as_ref(), info.unread);
    }
    if reading || reads_on {
        return;
    }
    let (mut later, read) = (0, &room.read);
    for post in room.timeline.posts_mut() {
        let message = &post.message;
        if read.covers(&message.origin, message.seq) {
            post.is_unread = false;
        } else if message.ts > info.last {
            later += u32::from(post.is_unread);
        } else if info.unread == 0 {
            post.is_unread = false;
        }
    }
    room.unread = info.unread + later;
}

/// Counts an unread message, unless the node's count already includes it.
pub fn add(room: &mut Room, id: &MessageId, counted: bool) {
    room.unread += u32::from(!counted);
    if let Some(post) = room.timeline.post_mut(id) {
        post.is_unread = true;
    }
}

/// Counts the unread messages among `ids`, which the client has just loaded. A message is unread if it comes after the
/// read marker. If the user has never read the room, no message counts.
pub fn count_initial(state: &mut State, at: usize, ids: &[MessageId]) {
    let me = state.me.clone();
    let reading = read_marker::is_reading(state, at);
    let room = &mut state.rooms[at];
    let is_unread = |post: &Post| {
        let message = &post.message;
        let mine = me.as_ref().is_some_and(|me| me.is_author_of(message));
        let read = room.read.covers(&message.origin, message.seq);
        !mine && !message.deleted && !post.ignored && !read
    };
    let meant = |message: &Message| me.as_ref().is_some_and(|me| me.is_mentioned_in(message));
    let held = ids.iter().filter_map(|id| room.timeline.post(id));
    let unread = held.filter(|post| is_unread(post));
    let unread: Vec<(MessageId, bool)> = unread
        .map(|post| (post.message.id.clone(), meant(&post.message)))
        .collect();
    if unread.is_empty() || room.read.is_empty() {
        return;
    }
    first_unread::locate(room, me.as_ref(), 0);
    if !reading {
        room.unread = 0;
        for (id, _) in &unread {
            add(room, id, false);
        }
    }
    // Remember mentions even if the user is reading the room, because some may be above the visible rows.
    for (id, _) in unread.iter().filter(|(_, meant)| *meant) {
        unseen_mentions::add(state, at, id);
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
        .then(|| navigation::request_page(state, at, true))
        .flatten()
}

/// Removes a message from the unread count if it has been deleted or its author is now ignored.
pub fn uncount_removed(room: &mut Room, id: &MessageId) {
    let Some(post) = room.timeline.post_mut(id) else {
        return;
    };
    if !post.message.deleted && !post.ignored {
        return;
    }
    if !std::mem::take(&mut post.is_unread) {
        return;
    }
    room.unread = room.unread.saturating_sub(1);
    if room.first_unread.as_ref() == room.timeline.position(id) || room.unread == 0 {
        let mut items = room.timeline.iter();
        let counts = |item: &Item| matches!(item, Item::Post(post) if post.is_unread);
        let first = items.find(|(_, item)| counts(item));
        room.first_unread = first.map(|(place, _)| place.clone());
    }
}

/// Removes the messages of ignored users from the unread count.
pub fn uncount_ignored(room: &mut Room, me: Option<&Me>, ignored: &IgnoredUsers) {
    if ignored.includes_room(room) {
        mark_all_read(room);
        (room.first_unread, room.unread_before_window) = (None, 0);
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
        && let Some(sheet) = navigation::timeline_view(state)
    {
        let seen = sheet
            .visible_targets(navigation::message_rows(state))
            .into_iter()
            .flatten();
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
pub fn mark_all_read(room: &mut Room) {
    if room.unread == 0 {
        return;
    }
    room.unread = 0;
    for post in room.timeline.posts_mut() {
        post.is_unread = false;
    }
}

/// Returns whether all messages that the user has not read are loaded.
fn holds_all_unread(room: &Room) -> bool {
    let oldest = room.timeline.messages_newest_first().last();
    let reaches_read = room.timeline.older == HistoryEdge::End
        || oldest.is_some_and(|oldest| room.read.covers(&oldest.origin, oldest.seq));
    reaches_read && room.timeline.newer == HistoryEdge::End
}

/// Applies a read marker that the user has moved in another session.
pub fn read_in_other_session(state: &mut State, read: &ReadMoved) {
    let me = state.me.clone();
    let Some(room) = state.find(&read.room) else {
        return;
    };
    room.read.merge(&read.since);
    if !room.is_direct() && room.read.includes(&room.received) {
        mark_all_read(room);
        let name = room.name.clone();
        return state.mentions.retain(|mention| mention.room != name);
    }
    let (mut count, mut seen) = (0, HashSet::new());
    let covered = &room.read;
    for post in room.timeline.posts_mut() {
        let message = &post.message;
        if covered.covers(&message.origin, message.seq) {
            if std::mem::take(&mut post.is_unread) {
                seen.insert(message.id.clone());
            }
            continue;
        }
        if message.deleted || post.ignored || me.as_ref().is_some_and(|me| me.is_author_of(message))
        {
            continue;
        }
        count += 1;
    }
    if holds_all_unread(room) {
        room.unread = room.unread.min(count);
    } else if room.is_direct() {
        // Not all unread messages are loaded. Request the room list, which has the node's count for each conversation.
        state.needs_room_list = true;
    }
    state.mentions.retain(|mention| !seen.contains(&mention.id));
}
