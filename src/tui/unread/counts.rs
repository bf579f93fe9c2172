//! Asks the node what is unread. Its answer also says which rooms are the user's, so it opens and closes them.
//!
//! One request is under way at a time: for the one room whose count is stale, or for all.

use std::collections::HashSet;
use std::sync::Arc;
use std::time::Duration;

use chat_client::Priority;
use chat_protocol::requests::{Membership, RoomUnread};
use chat_protocol::server::Message;
use chat_protocol::{ErrorCode, MessageId, RoomRef, VersionVector, request};

use crate::conversation;
use crate::model::room::JoinPlan;
use crate::model::state::State;
use crate::model::state::asking::Topic;
use crate::model::unread::Opening;
use crate::people::{directory, groups, members, notify};
use crate::reading::{attention, refresh, unread, visibility};
use crate::rooms::membership;

/// With more stale rooms than this, the client asks for all at once.
const SINGLE_REQUESTS_MAX: usize = 3;

/// After a request has failed, the next one waits for this long.
const RETRY_AFTER: Duration = Duration::from_secs(1);

/// An entry of the node's answer, with the events that it includes.
type Entry = (RoomUnread, Arc<VersionVector>);

/// Forgets what the previous session has said, so that the client asks anew.
pub fn session_started(state: &mut State) {
    for room in &mut state.rooms {
        room.count.is_known = false;
        room.count.opening = Opening::Due;
        room.details.mark_stale();
    }

    let is_reconnect = std::mem::take(&mut state.counting.has_answer);
    state.counting.may_have_missed |= is_reconnect;
    state.attention.may_have_missed_replies |= is_reconnect;
    state.counting.are_all_stale = true;
    state.counting.failed_at = None;
    state
        .requests
        .pending
        .retain(|_, pending| pending.topic != Some(Topic::Unread));
}

/// Notes that the counts of a room have changed, or those of all rooms.
pub fn changed(state: &mut State, room: Option<String>) {
    match room.map(|name| (state.index_of(&name), name)) {
        Some((Some(at), _)) => state.rooms[at].count.is_stale = true,
        Some((None, name)) => drop(state.counting.stale_rooms.insert(name)),
        None => state.counting.are_all_stale = true,
    }
}

/// Notes that the counts of a room can only have fallen.
pub fn fallen(state: &mut State, name: String) {
    state.attention.fresh_reply = None;
    // An answer that is under way may still have the higher counts.
    if state.is_asking(Topic::Unread) || state.find(&name).is_some_and(|room| room.unread > 0) {
        changed(state, Some(name));
    }
}

/// Counts a reply in a followed thread as a mention, unless it is left to its thread. Its `new_message` may come
/// before or after this.
pub fn count_reply_as_mention(state: &mut State, name: String, id: MessageId) {
    let is_current = state.is_in_room(&name) && !state.is_asking(Topic::Unread);
    let is_folded = !state.device.shows_replies;
    // Only the node can correct a count of its own that may include the reply.
    let is_settled = state.find(&name).is_some_and(|room| {
        unread::make_mention(room, &id)
            || room.count.unread == 0
            || (is_folded && room.count.mentions == 0)
    });
    state.counting.notifying_replies.push(id);
    if !(is_current && is_settled) {
        changed(state, Some(name));
    }
}

/// Handles a message that notifies the user in a room that the client has not joined.
pub fn mentioned(state: &mut State, message: Message) {
    if state.filters.ignored.hides(&message.uid, &message.from) {
        return;
    }
    changed(state, Some(message.room.clone()));
    attention::announce(state, message);
}

/// Sends the request that is due, if any. The client calls this after each event.
pub fn request(state: &mut State) {
    let has_just_failed = state
        .counting
        .failed_at
        .is_some_and(|failed| failed.is_within_last(RETRY_AFTER, state.now));
    let is_asking = state.is_asking(Topic::Unread);
    if !state.is_online() || has_just_failed || is_asking {
        return;
    }
    let due: Vec<usize> = (0..state.rooms.len())
        .filter(|at| is_due(state, *at))
        .collect();
    let counting = &mut state.counting;

    let room =
        if counting.are_all_stale || due.len() + counting.stale_rooms.len() > SINGLE_REQUESTS_MAX {
            counting.are_all_stale = false;
            counting.stale_rooms.clear();
            for room in &mut state.rooms {
                room.count.is_stale = false;
                room.count.was_read_since_asked = false;
            }
            None
        } else if let Some(room) = due.first().map(|at| &mut state.rooms[*at]) {
            room.count.is_stale = false;
            room.count.was_read_since_asked = false;
            room.to_room_ref()
        } else {
            let Some(Ok(room)) = counting
                .stale_rooms
                .pop_first()
                .map(|name| RoomRef::parse(&name))
            else {
                return;
            };
            Some(room)
        };
    ask(state, room, None, Vec::new());
}

fn is_due(state: &State, at: usize) -> bool {
    let room = &state.rooms[at];
    // Joining moves the read marker, so a room in which the user was mentioned keeps its count until it has opened.
    let is_opening = || {
        room.count.is_known
            && room.count.opening != Opening::Done
            && visibility::is_looking(state, at)
    };
    room.count.is_stale
        && (room.is_entered() || room.waits_until_shown())
        && !room.read_lost
        && !is_opening()
}

/// Each page has counted up to its own `since`, so the entries are joined here.
fn ask(state: &mut State, room: Option<RoomRef>, after: Option<String>, mut so_far: Vec<Entry>) {
    let (words, ignore) = notify::for_counting(state);
    let name = room.as_ref().map(ToString::to_string);
    let request = request::Unread {
        room,
        after,
        words,
        ignore,
        folded: Some(!state.device.shows_replies),
    };
    let same = name.clone();
    let asking = state
        .ask_node(request)
        .queued(Some(Priority::High))
        .about(Topic::Unread);
    let asking =
        asking.on_failure(|state, failure| failed(state, same, failure.code, &failure.why));
    let _ = asking.then(move |state, page| {
        refresh::origin_named(state, page.origin);
        let since = Arc::new(page.since);
        so_far.extend(
            page.rooms
                .into_iter()
                .map(|entry| (entry, Arc::clone(&since))),
        );
        if page.next.is_none() {
            apply(state, name.as_deref(), so_far, &since);
            return;
        }
        ask(state, None, page.next, so_far);
    });
}

/// Applies the answer for one room or for all.
fn apply(state: &mut State, asked: Option<&str>, entries: Vec<Entry>, since: &Arc<VersionVector>) {
    if !state.counting.has_answer {
        // In a large chat, a reconnect needs the list only to learn which name a partner has lost.
        let on_demand = &state.directory.on_demand;
        let has_lost_name = entries.iter().any(|(it, _)| {
            it.room.starts_with("@=") && !on_demand.nameless_conversations.contains(&it.room)
        });
        state.room_list.is_stale |= has_lost_name || !on_demand.lacks_rooms;
        request_the_rest(state);
    }
    let saved = state.rooms_to_save();
    let mut listed = HashSet::new();
    let follows_reconnect = asked.is_none() && std::mem::take(&mut state.counting.may_have_missed);
    for (mut entry, since) in entries {
        // The node may have counted before the client moved to the room's present name.
        let present = state.directory.renamed_rooms.get(&entry.room);
        if let Some(present) = present.filter(|_| state.index_of(&entry.room).is_none()) {
            entry.room.clone_from(present);
        }
        let was_listed = state.index_of(&entry.room).is_some();
        if let Some(at) = place(state, &entry, asked.is_some()) {
            let room = &mut state.rooms[at];
            listed.insert(room.name.clone());
            room.note_activity(entry.last);
            // The other rooms get their missed messages, and those ring.
            let gets_only_count = !was_listed || room.waits_until_shown();
            let missed = entry.mentions.saturating_sub(room.mentions);
            store(state, at, Some(entry), &since);
            if follows_reconnect
                && gets_only_count
                && missed > 0
                && !has_pending_notification(state, at)
            {
                attention::ring_for_count(state, at, missed);
            }
        }
    }
    attention::ring_for_pending(state);
    for at in (0..state.rooms.len()).rev() {
        let room = &state.rooms[at];
        if asked.is_none() && !room.count.is_stale && !listed.contains(&room.name) {
            store(state, at, None, since);
        }
        let room = &state.rooms[at];
        if room.join_plan == JoinPlan::WhenShown && room.mentions == 0 && at != state.active {
            membership::close(state, at, None);
        }
    }
    if let Some(room) = asked.and_then(|name| state.find(name)) {
        room.count.is_known = true;
    }
    if state.rooms_to_save() != saved {
        state.save_rooms();
    }
    // A notification whose room this answer has not listed was read elsewhere, and must not ring when the room opens later.
    let counting = &mut state.counting;
    counting
        .pending_notifications
        .retain(|message| counting.stale_rooms.contains(&message.room));
}

/// Sends the session's other first requests, which have waited for the counts.
fn request_the_rest(state: &mut State) {
    state.counting.has_answer = true;
    directory::request(state);
    crate::people::team::request(state);
    state.attention.is_due = true;
}

fn has_pending_notification(state: &State, at: usize) -> bool {
    let mut pending = state.counting.pending_notifications.iter();
    pending.any(|message| message.room == state.rooms[at].name)
}

/// Opens or closes the room of an entry. Returns the room's index if it is in the list afterwards.
fn place(state: &mut State, entry: &RoomUnread, is_asked_alone: bool) -> Option<usize> {
    let name = entry.room.as_str();
    if name.starts_with('@') {
        let other = groups::partner(entry.people.as_deref().unwrap_or_default());
        let opens = entry.count > 0 && !state.has_pending_read(name);
        let known = conversation::resolve(state, name, other.as_ref());
        return known.or_else(|| {
            let at = opens.then(|| conversation::open(state, name, other.as_ref()))?;
            state.rooms[at].count.is_stale = false;
            Some(at)
        });
    }
    if let Some(people) = &entry.people {
        groups::remember(state, name, people.clone());
    }
    if let Some(at) = state
        .index_of(name)
        .filter(|_| entry.membership == Membership::Left)
    {
        members::close_left(state, at);
    }
    let is_leaving = state.is_leaving(name);
    let opens_own = state.room_list.opens_own_rooms
        || state.sign_in.is_new_device
        || (is_asked_alone && name.starts_with('&'));
    let is_own = entry.membership == Membership::Member && opens_own;
    let known = state.index_of(name);
    // A folded reply leaves no count here, but its room is listed until it has rung.
    let rings = entry.has_folded == Some(true)
        && state
            .counting
            .pending_notifications
            .iter()
            .any(|message| message.room == name);
    if is_leaving
        || RoomRef::parse(name).is_err()
        || (known.is_none() && !is_own && entry.mentions == 0 && !rings)
    {
        return None;
    }
    let at = state.open(name);
    let room = &mut state.rooms[at];
    if known.is_none() || room.join_plan == JoinPlan::WhenShown {
        room.join_plan = if is_own {
            JoinPlan::Soon
        } else {
            JoinPlan::WhenShown
        };
    }
    room.count.is_stale &= known.is_some();
    Some(at)
}

/// Stores a room's counts. Without an entry, nothing is unread.
fn store(state: &mut State, at: usize, entry: Option<RoomUnread>, since: &Arc<VersionVector>) {
    let is_reading = visibility::is_reading(state, at);
    let room = &mut state.rooms[at];
    let was_known = std::mem::replace(&mut room.count.is_known, true);
    let has_folded = entry
        .as_ref()
        .is_some_and(|entry| entry.has_folded == Some(true));
    room.count.has_folded |= has_folded;
    room.timeline.may_have_unread_replies |= has_folded;
    if room.count.was_read_since_asked || room.read_lost {
        room.count.is_stale = true;
        return;
    }
    room.count.in_threads = entry
        .as_ref()
        .and_then(|entry| entry.in_threads)
        .unwrap_or(0);
    let (counts, first) = entry.map_or(((0, 0), None), |entry| {
        ((entry.count, entry.mentions), entry.first)
    });
    // If a message that the user has read is unread again, the user has marked it so on another device.
    let message = first
        .as_ref()
        .and_then(|first| room.timeline.message(&first.id));
    let was_read = message.is_some_and(|message| room.has_read(message));
    room.count.is_marked =
        counts.0 > 0 && (room.count.is_marked || (was_known && is_reading && was_read));
    room.count.since = Some(Arc::clone(since));
    unread::set(room, counts, first, |live| {
        since.covers(&live.origin, live.seq) || since.has_retired(live.ts)
    });
}

/// Handles a request that has failed. `code` is absent if the answer was lost.
fn failed(state: &mut State, room: Option<String>, code: Option<ErrorCode>, why: &str) {
    match (code, room) {
        (code, room) if code.is_none_or(ErrorCode::is_passing) => {
            state.counting.failed_at = Some(state.now);
            changed(state, room);
        }
        (_, Some(room)) => {
            if let Some(room) = state.find(&room) {
                room.count.is_known = true;
            }
        }
        (code, None) => {
            // The rooms open without their counts, and the client counts only the messages that arrive.
            for room in &mut state.rooms {
                room.count.is_known = true;
            }
            if state.counting.has_answer {
                return;
            }
            // A user who has not signed in learns that from the room.
            if code != Some(ErrorCode::Forbidden) {
                state.flash_news(format!("the node does not count unread messages: {why}"));
            }
            refresh::origin_named(state, None);
            state.room_list.is_stale = true;
            request_the_rest(state);
        }
    }
}
