//! Opens the pane with one thread, and keeps its messages current.

use std::time::Duration;

use chat_protocol::requests::answer;
use chat_protocol::server::{Message, MessageUpdate};
use chat_protocol::{MessageId, RoomRef, Ts, request};

use super::page_timeline;
use crate::conversation;
use crate::model::offline_copy::files::NOT_COPIED;
use crate::model::outcome::Outcome;
use crate::model::room::{Membership, ScrollPosition, TuiRoom};
use crate::model::state::State;
use crate::model::state::thread_panes::ThreadPane;
use crate::model::timeline::HistoryEdge;
use crate::reading::{navigation, replies, visibility};
use crate::reading::{reader, selection};
use crate::rooms::membership;

/// After a failure, the client requests the thread again after this time.
const RETRY_AFTER: Duration = Duration::from_secs(2);

/// Opens the thread to which a message of the shown room belongs.
pub fn open(state: &mut State, id: MessageId) -> Outcome {
    if state.thread.is_some() {
        return Err("this thread is open already".to_owned());
    }
    let room = state
        .room()
        .ok_or("no room is open: /join ROOM opens one")?;
    let root = replies::root_of(room, &id);
    let pointer = room
        .timeline
        .folded
        .pointers
        .values()
        .find(|pointer| pointer.root == root);
    let first_new = pointer.and_then(|pointer| pointer.first_new.clone());
    let mut shown = TuiRoom::new(&room.name);
    shown.with = room.with.clone();
    shown.called = room.called.clone();
    shown.group = room.group.clone();
    shown.members = room.members.clone();
    shown.topic = room.topic.clone();
    shown.people = room.people.clone();
    shown.membership = Membership::Joined;
    shown.fresh = false;
    shown.timeline.ignore(&state.filters.ignored);
    shown
        .timeline
        .reset(HistoryEdge::Requested, HistoryEdge::End);

    selection::leave(state);
    state.thread = Some(Box::new(ThreadPane {
        root,
        room: shown,
        is_followed: None,
        jump_to: None,
        resume_at: None,
        first_new,
        reload_at: Some(state.now),
        reload_timeline_at: None,
    }));
    restore_draft(state);
    refresh_copied(state);
    load_if_due(state);
    Ok(())
}

/// Like [`open`], at this position.
pub fn open_at(state: &mut State, id: MessageId, position: ScrollPosition) -> Outcome {
    state.close_thread();
    open(state, id)?;
    if let Some(pane) = state.thread.as_deref_mut() {
        pane.resume_at = Some(position).filter(|position| *position != ScrollPosition::Newest);
    }
    if !state.has_node() {
        show_start(state);
        reader::snap_to_newest(state);
    }
    Ok(())
}

/// Like [`open`], in any room. The room's other messages stay unread.
pub fn open_in(state: &mut State, room: &str, id: MessageId) {
    navigation::remember_place(state);
    match RoomRef::parse(room) {
        Ok(reference) if reference.is_direct() => {
            let at = conversation::open(state, room, None);
            navigation::show_room(state, at);
        }
        Ok(reference) => membership::enter(state, &reference),
        Err(_) => return,
    }
    state.rooms[state.active].details.threads.opens_after_join = Some(id);
}

/// Opens the thread that has waited for its room, and loads the open one. The client calls this after each event.
pub fn follow_up(state: &mut State) {
    load_if_due(state);
    page_timeline::reload_if_due(state);
    if let Some(pane) = &state.thread
        && pane.room.position == ScrollPosition::Newest
        && !pane.room.holes
        && !pane.room.count.has_jumped
        && visibility::is_watching(state)
        && let (Some(newest), Some(room)) = (
            pane.room.timeline.newest_ts(),
            state.rooms.get_mut(state.active),
        )
    {
        room.details.threads.seen.insert(pane.root.clone(), newest);
    }
    let has_node = state.has_node();
    let room = state
        .room_mut()
        .filter(|room| room.is_entered() || !has_node);
    let Some(id) = room.and_then(|room| room.details.threads.opens_after_join.take()) else {
        return;
    };
    let outcome = open(state, id.clone());
    if let Some(pane) = state.thread.as_deref_mut().filter(|pane| pane.root != id) {
        pane.jump_to = Some(id);
        show_start(state);
    }
    state.flash_if_failed(outcome);
}

/// Without a node, fills a thread that has not loaded with the messages that the room and the offline copy have.
pub fn refresh_copied(state: &mut State) {
    let pane = state
        .thread
        .as_deref()
        .filter(|pane| pane.reload_at.is_some() && !state.has_node());
    let (Some(pane), Some(room)) = (pane, state.rooms.get(state.active)) else {
        return;
    };
    let copy = state.copy_of(room);
    let copied = copy.into_iter().flat_map(|copy| &copy.messages);
    let known = Vec::from_iter(copied.chain(room.timeline.messages_newest_first()));
    let replies = replies::by_thread(room, known.iter().copied())
        .remove(&pane.root)
        .unwrap_or_default();
    let messages = Vec::from_iter(
        known
            .into_iter()
            .filter(|message| message.id == pane.root)
            .chain(
                copy.into_iter()
                    .flat_map(|copy| copy.replies_to(&pane.root)),
            )
            .chain(replies)
            .cloned(),
    );
    let root = pane.root.clone();
    let now = state.now;
    let summary = room.details.threads.summaries.get(&root);
    let all = copy
        .map_or(0, |copy| copy.reply_count(&root))
        .max(summary.map_or(0, |summary| summary.replies));
    let has_first = messages.iter().any(|message| message.id == root);
    let Some(shown) = state.room_mut() else {
        return;
    };
    shown.timeline.reset(HistoryEdge::End, HistoryEdge::End);
    for message in messages {
        shown.timeline.insert(message);
    }
    let replies = shown
        .timeline
        .messages_newest_first()
        .filter(|message| message.id != root && !message.deleted);
    let note = match all.saturating_sub(replies.count() as u32) {
        0 if has_first => return,
        0 => format!("the thread's earlier messages are {NOT_COPIED}"),
        1 => format!("1 older reply is {NOT_COPIED}"),
        count => format!("{count} older replies are {NOT_COPIED}"),
    };
    shown.timeline.add_note(now, note, false);
}

fn load_if_due(state: &mut State) {
    let can_ask = state.has_node()
        && state
            .rooms
            .get(state.active)
            .is_some_and(TuiRoom::is_entered);
    let Some(pane) = state.thread.as_deref_mut().filter(|_| can_ask) else {
        return;
    };
    if pane.reload_at.take_if(|at| *at <= state.now).is_some()
        && let Some(room) = pane.room.to_room_ref()
    {
        pane.room
            .timeline
            .reset(HistoryEdge::Requested, HistoryEdge::End);
        pane.room.holes = true;
        let root = pane.root.clone();
        if let Err(why) = request_page(state, room, root, None) {
            state.close_thread();
            state.show_flash(why);
        }
    }
}

fn restore_draft(state: &mut State) {
    let Some(pane) = state
        .thread
        .as_deref_mut()
        .filter(|pane| pane.room.composer.is_idle())
    else {
        return;
    };
    let drafted = state
        .drafts
        .threads
        .iter()
        .position(|drafted| drafted.root == pane.root);
    if let Some(drafted) = drafted.map(|at| state.drafts.threads.remove(at).room) {
        pane.room.composer = drafted.composer;
        pane.room.draft = drafted.draft;
    }
}

/// Returns the newest thread among the loaded messages of the shown room.
pub fn newest(state: &State) -> Option<MessageId> {
    let room = state.rooms.get(state.active)?;
    let summaries = room.details.threads.summaries.values();
    Some(summaries.max_by_key(|summary| summary.last)?.id.clone())
}

fn request_page(state: &mut State, room: RoomRef, id: MessageId, after: Option<Ts>) -> Outcome {
    let root = id.clone();
    let asked = id.clone();
    state
        .ask_node(request::Thread { room, id, after })
        .on_failure(move |state, failure| {
            let Some(pane) = state.thread.as_deref_mut().filter(|pane| pane.root == root) else {
                return;
            };
            // The pane stays, so that a reply which the user is typing does not continue in the room.
            if failure.is_passing() {
                pane.reload_at = Some(state.now + RETRY_AFTER);
            } else {
                state.close_thread();
                state.flash_news(failure.why);
            }
        })
        .then(move |state, page| apply_page(state, &asked, page))
}

/// Adds a page to the open thread, if that is still the one that was `asked` for, and requests the next.
fn apply_page(state: &mut State, asked: &MessageId, page: answer::Thread) {
    let Some(pane) = state
        .thread
        .as_deref_mut()
        .filter(|pane| pane.root == *asked)
    else {
        return;
    };
    let root = page.id;
    let last = page.messages.last().filter(|_| page.more);
    let after = last.map(|message| message.ts);
    pane.root = root.clone();
    pane.room.holes = after.is_some();
    pane.room.timeline.older = HistoryEdge::End;
    for message in page.messages {
        pane.room.timeline.insert(message);
    }
    let events = page.timeline.unwrap_or_default();
    pane.room.timeline.add_page_events(events);
    if let Some(room) = pane.room.to_room_ref().filter(|_| after.is_some()) {
        let _ = request_page(state, room, root, after);
    }
    restore_draft(state);
    if after.is_none() {
        show_start(state);
    }
}

/// Scrolls to where the user has gone back or jumped, or else to the first unread reply.
fn show_start(state: &mut State) {
    state.read_markers.screen_checked_at = None;
    if let Some(pane) = state.thread.as_deref_mut()
        && let Some(position) = pane.resume_at.take()
    {
        return reader::restore(&mut pane.room, position);
    }
    if let Some(pane) = state.thread.as_deref_mut()
        && let Some(id) = pane.jump_to.clone()
        && let Some(place) = pane.room.timeline.position(&id).cloned()
    {
        pane.jump_to = None;
        pane.room.timeline.reveal(&id);
        return reader::show_found(state, &id, &place);
    }
    let pane = state
        .thread
        .as_deref()
        .filter(|pane| pane.room.first_unread.is_none());
    let place = pane.and_then(|pane| {
        let unread = state
            .unread_thread(&pane.root)
            .and_then(|thread| thread.first_unread.as_ref());
        let first = unread.or(pane.first_new.as_ref())?;
        pane.room.timeline.position(first).cloned()
    });
    if let (Some(place), Some(room)) = (place, state.room_mut()) {
        room.first_unread = Some(place.clone());
        reader::scroll_to(state, &place);
    }
}

/// Adds a message of the room at index `at` to the open thread, if it belongs there. Returns whether it does.
pub fn message_arrived(state: &mut State, at: usize, message: &Message) -> bool {
    let Some(pane) = state.thread.as_deref_mut().filter(|_| at == state.active) else {
        return false;
    };
    let timeline = &mut pane.room.timeline;
    let mut ids = message.reply_to.iter().chain([&message.id]);
    let belongs = ids.any(|id| *id == pane.root || timeline.post(id).is_some());
    if belongs {
        timeline.insert(message.clone());
        timeline.trim(None);
        // The room's history must not load into the pane.
        timeline.older = HistoryEdge::End;
    }
    belongs
}

pub fn message_changed(state: &mut State, update: &MessageUpdate) {
    if let Some(pane) = &mut state.thread {
        pane.room.timeline.update_live(update);
    }
}
