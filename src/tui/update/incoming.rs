//! Adds incoming messages to their rooms: the first messages after a join, live messages, missed messages, and pages of
//! history.

use chat_protocol::server::{History, Message, MessageUpdate, Room as RoomFrame};
use chat_protocol::{FIRST_ROOM, Ts};

use super::responses;
use crate::conversation::{self, OtherUser};
use crate::dialogs::answers;
use crate::model::room::{JoinPlan, Membership, Refresh, TuiRoom};
use crate::model::state::{RoomRequest, State};
use crate::model::timeline::{HistoryEdge, InsertResult};
use crate::reading::{attention, read_marker, reader, refresh, unread, visibility};
use crate::rooms::room_members;
use crate::threads::{pane, summaries};
use crate::writing::{outbox, pins, sending};

/// Handles the response to a join: the room's state with its newest messages, or the messages that this client has
/// missed.
pub(super) fn room_entered(state: &mut State, frame: RoomFrame) {
    // The user may have closed the room meanwhile. The response must not open it again.
    let Some(at) = state.index_of(&frame.room) else {
        return;
    };
    let room = &mut state.rooms[at];
    if room.join_plan == JoinPlan::OnDemand {
        return;
    }
    room.membership = Membership::Joined;
    room.topic = frame.topic;
    room.retention = frame.retention;
    room.people.replace(frame.users, frame.total);
    // This client's read marker may be ahead of the node's: the user may have read messages while offline, or the
    // previously connected node may have failed to replicate the marker.
    let untold = room.read_lost || read_marker::is_ahead_of(state, &state.rooms[at], &frame.read);
    let room = &mut state.rooms[at];
    room.timeline.may_have_unread_replies |= untold;
    room.read.merge(&frame.read);
    room.holes = !room.fresh && frame.more;
    let is_new = room.fresh && frame.created && !frame.private && frame.room != FIRST_ROOM;
    if std::mem::take(&mut room.fresh) {
        room.held = frame.since;
        let older = if frame.more {
            HistoryEdge::More
        } else {
            HistoryEdge::End
        };
        room.timeline.reset(older, HistoryEdge::End);
        room.again = Refresh::NotNeeded;
        room.scroll_to_newest();
        add_first(state, at, frame.messages);
        if is_new {
            // If the user wanted to enter an existing room and misspelt its name, this note makes the typo obvious.
            let word = format!("#{} is a new room; /remove deletes it", frame.room);
            state.rooms[at].add_passing_note(state.now, word);
        }
        answers::show_replaced_password(state);
        crate::people::team::show_notes(state);
    } else {
        room.held.take_answer(&frame.since);
        // After a history request has failed, the room sends no further ones on the same connection. This is a new
        // connection, so allow them again.
        clear_page_requests(room);
        add_missed(state, at, frame.messages, &frame.updates);
    }
    if untold {
        read_marker::send_marker(state, at);
    }
    room_members::request(state, &frame.room);
}

pub(super) fn clear_page_requests(room: &mut TuiRoom) {
    if room.timeline.older == HistoryEdge::Requested {
        room.timeline.older = HistoryEdge::More;
    }
    if room.timeline.newer == HistoryEdge::Requested {
        room.timeline.newer = HistoryEdge::More;
    }
}

/// Adds the first messages that the client receives from a room.
fn add_first(state: &mut State, at: usize, messages: Vec<Message>) {
    let room = &mut state.rooms[at];
    // A message may have been written between the node's count and the join.
    let counted = room.count.since.as_ref().zip(messages.last());
    room.count.is_stale |= counted.is_some_and(|(since, last)| {
        !since.covers(&last.origin, last.seq) && !since.has_retired(last.ts)
    });
    room.details.mark_stale();
    for message in messages {
        if state.is_me(&message.uid) {
            outbox::remove(state, &message.nonce);
        }
        state.rooms[at].timeline.insert(message);
    }

    state.rooms[at].timeline.trim(None);
}

fn add_missed(state: &mut State, at: usize, messages: Vec<Message>, updates: &[MessageUpdate]) {
    for message in messages {
        receive(state, at, message, true);
    }
    for update in updates {
        apply_update(state, at, update);
    }
}

pub(super) fn new_message(state: &mut State, message: Message) {
    let direct = message.room.starts_with('@');
    let closed = state.room_list.closed_conversations.get(&message.room);
    let is_new = closed.is_none_or(|newest| message.ts > *newest);
    let other = conversation::author(state, &message);
    // Any message from the other person reopens a closed conversation, even an old message, which may have been
    // delayed. The user's own message reopens it only if it is newer than the messages that were there at the closing,
    // because the node's echo of an earlier message may arrive late.
    let opens = direct
        && (is_new || other.is_some())
        && !state.filters.ignored.hides(&message.uid, &message.from);
    let at = match other {
        // This is the user's own message. If it arrives before its acknowledgement, the client may not know the node's
        // label for the conversation. So find the conversation by the nonce.
        None => conversation::room_awaiting(state, &message.nonce)
            .and_then(|at| conversation::apply_identity(state, at, &message.room, None)),
        Some(_) => None,
    };
    let Some(at) = at
        .or_else(|| conversation::resolve(state, &message.room, other.as_ref()))
        .or_else(|| opens.then(|| conversation::open(state, &message.room, other.as_ref())))
    else {
        return;
    };
    receive(state, at, message, false);
}

/// Adds a live or a missed message, and notifies the user of it if they want that.
fn receive(state: &mut State, at: usize, message: Message, missed: bool) {
    let origin = message.origin.clone();
    let seq = message.seq;
    let is_wanted = attention::is_wanted(state, at, &message, !missed);
    // The node tells only afterwards whether a reply notifies the user.
    let may_be_in_open_thread = message.reply_to.is_some() && state.thread.is_some();
    if (is_wanted || may_be_in_open_thread) && is_news(state, at, &message) {
        visibility::doubt_focus(state, at);
    }
    // Clone only the messages that can cause a notification.
    let copy = is_wanted.then(|| message.clone());
    let rings = add_message(state, at, message, missed);
    // The node also sends old messages that have changed, with their original `seq`. That is harmless here, because
    // `mark_received` ignores numbers below the highest one so far.
    state.rooms[at].mark_received(&origin, seq);
    if let Some(message) = copy
        && rings
        && !attention::has_rung(state, at, &message)
    {
        attention::ring(state, at, &message);
    }
}

fn is_news(state: &State, at: usize, message: &Message) -> bool {
    !message.deleted
        && !state.is_me(&message.uid)
        && !state.filters.ignored.hides(&message.uid, &message.from)
        && !state.rooms[at].has_read(message)
}

/// Adds a message to its room, and to the unread count if necessary. Returns true if the message is new to the user.
fn add_message(state: &mut State, at: usize, message: Message, missed: bool) -> bool {
    let mine = state.is_me(&message.uid);
    let reading = visibility::is_reading(state, at);
    let is_mention = is_for_me(state, at, &message, !missed);
    let is_folded = state.is_left_to_thread(&state.rooms[at], &message, !missed);
    let ignored = state.filters.ignored.hides(&message.uid, &message.from);
    if mine {
        outbox::remove(state, &message.nonce);
    }
    summaries::message_arrived(state, at, &message);
    let is_seen_in_thread =
        pane::message_arrived(state, at, &message) && visibility::is_at_window(state);
    let room = &mut state.rooms[at];
    room.typing.remove(&message.uid);
    room.note_activity(message.ts);
    if let Some(note) = room
        .passing_note
        .take_if(|_| !(mine && room.name.starts_with('@')))
    {
        room.timeline.remove_note(&note);
    }
    let seen = room.has_read(&message);
    let top = room.top_item().cloned();
    // A message that is older than all loaded ones is usually not new: the node sends it again because it has changed.
    // It is new only if it reached the node late.
    let is_older = |oldest: Ts| message.ts < oldest;
    let is_repeated = !message.late && room.timeline.oldest_ts().is_some_and(is_older);
    let stood_at = room.timeline.position(&message.id).cloned();
    let put = room.timeline.insert_live(message.clone());
    if stood_at.is_some() && room.first_unread == stood_at {
        room.first_unread = room.timeline.position(&message.id).cloned();
    }
    room.timeline.trim(top.as_ref());
    // A missed message may have been deleted, edited or pinned meanwhile.
    room.details.has_pins &= !missed;
    if message.deleted {
        unread::remove_live(room, |live| live.id == message.id);
        return false;
    }
    if put == InsertResult::Known
        || (put == InsertResult::Outside && is_repeated)
        || mine
        || seen
        || ignored
    {
        return false;
    }
    if is_folded {
        room.count.has_folded = true;
        return !is_seen_in_thread;
    }
    reader::count_new_message(room);
    if !reading {
        unread::add(room, &message, is_mention);
        if state.counting.notifying_replies.contains(&message.id) {
            unread::make_mention(room, &message.id);
        }
    }
    !is_seen_in_thread
}

/// Returns whether a message of the room at index `at` counts as a mention of the user.
fn is_for_me(state: &State, at: usize, message: &Message, is_live: bool) -> bool {
    state.rooms[at].is_conversation()
        || state.is_named_in(message, is_live)
        || state.counting.notifying_replies.contains(&message.id)
}

pub(super) fn message_update(state: &mut State, update: &MessageUpdate) {
    if let Some(at) = conversation::room_of_update(state, update) {
        let room = &mut state.rooms[at];
        room.mark_received(&update.origin, update.seq);
        refresh::message_changed(room, update);
        apply_update(state, at, update);
    }
}

fn apply_update(state: &mut State, at: usize, update: &MessageUpdate) {
    if update.deleted {
        summaries::message_deleted(state, at, &update.id);
        state.threads_may_have_fallen(Some(&update.room));
        sending::stop_editing_deleted(state, &update.id);
    }
    unread::message_changes(state, at, update);
    let room = &mut state.rooms[at];
    room.timeline.update_live(update);
    pins::message_changed(room, update);
    pane::message_changed(state, update);
}

/// Applies a page of history. If its `since` field is set, the page holds messages that the client has missed. Any
/// other page is the response to a request.
pub(super) fn history_page(state: &mut State, page: History, asked: Option<(&str, RoomRequest)>) {
    let Some(at) = room_of_page(state, asked.as_ref().map(|asked| asked.0), &page) else {
        return;
    };
    match (&page.since, asked) {
        (Some(since), _) => {
            state.rooms[at].held.take_answer(since);
            add_missed(state, at, page.messages, &page.updates);
        }
        (None, Some((_, about))) => {
            summaries::mark_due(
                state,
                at,
                page.messages.iter().map(|message| message.id.clone()),
            );
            responses::history_page(state, at, about, page);
        }
        (None, _) => {}
    }
}

/// Returns the room that a page belongs to. For a requested page: the room of the request, even if the node spells its
/// name differently. For a page of missed messages: the room that the page names. If a direct conversation's name has
/// passed to a different person, that person's messages open a separate conversation.
fn room_of_page(state: &mut State, asked: Option<&str>, page: &History) -> Option<usize> {
    let with = page.with.as_ref().map(|with| OtherUser {
        uid: with.uid.clone(),
        name: None,
    });
    let other = conversation::any_author(state, &page.messages).or(with);
    if let Some(room) = asked {
        let at = state.index_of(room)?;
        let told = conversation::apply_identity(state, at, &page.room, other.as_ref());
        if told.is_none() {
            clear_page_requests(&mut state.rooms[at]);
        }
        return told;
    }
    let meant = conversation::resolve(state, &page.room, other.as_ref());
    meant.or_else(|| {
        let is_missed = page.since.is_some() && other.is_some();
        let name = page.room.strip_prefix('@').unwrap_or_default();
        let is_anothers = is_missed
            && conversation::find_by_label(state, &page.room).is_some()
            && !state.filters.ignored.contains(name);
        is_anothers.then(|| conversation::open(state, &page.room, other.as_ref()))
    })
}
