//! Opens the pane with one thread, and keeps its messages current.

use chat_protocol::server::{Message, MessageUpdate};
use chat_protocol::{MessageId, RoomRef, Ts, request};

use crate::model::event::Effect;
use crate::model::outcome::Outcome;
use crate::model::room::{Membership, TuiRoom};
use crate::model::state::State;
use crate::model::state::thread_panes::ThreadPane;
use crate::model::timeline::HistoryEdge;
use crate::reading::{reader, selection};

/// Opens the thread to which a message of the shown room belongs.
pub fn open(state: &mut State, id: MessageId) -> Outcome {
    if state.thread.is_some() {
        return Err("this thread is open already".to_owned());
    }
    let room = state.room().ok_or("there is no room")?;
    let root = room.details.threads.roots.get(&id).cloned().unwrap_or(id);
    let mut shown = TuiRoom::new(&room.name);
    (shown.with, shown.called) = (room.with.clone(), room.called.clone());
    (shown.group, shown.members) = (room.group.clone(), room.members.clone());
    (shown.topic, shown.people) = (room.topic.clone(), room.people.clone());
    (shown.membership, shown.fresh) = (Membership::Joined, false);
    shown.timeline.ignore(&state.ignored);
    shown
        .timeline
        .reset(HistoryEdge::Requested, HistoryEdge::End);
    let reference = room.to_room_ref().ok_or("there is no room")?;
    request_page(state, reference, root.clone(), None)?;
    let effects = selection::leave(state);
    state.thread = Some(Box::new(ThreadPane {
        root,
        room: shown,
        is_followed: None,
    }));
    restore_draft(state);
    Ok(effects)
}

/// Like [`open`], in a room that the client may still have to join.
pub fn open_once_entered(state: &mut State, id: MessageId) -> Outcome {
    let room = state.room_mut().ok_or("there is no room")?;
    if room.is_entered() {
        return open(state, id);
    }
    room.details.threads.opens_after_join = Some(id);
    Ok(Vec::new())
}

/// Opens the thread that has waited for its room. The client calls this after each event.
pub fn open_waiting(state: &mut State) -> Vec<Effect> {
    let room = state.room_mut().filter(|room| room.is_entered());
    let waiting = room.and_then(|room| room.details.threads.opens_after_join.take());
    let outcome = waiting.map_or(Ok(Vec::new()), |id| open(state, id));
    state.flash_if_failed(outcome)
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
        .drafted_threads
        .iter()
        .position(|drafted| drafted.root == pane.root);
    if let Some(drafted) = drafted.map(|at| state.drafted_threads.remove(at).room) {
        (pane.room.composer, pane.room.draft) = (drafted.composer, drafted.draft);
    }
}

/// Returns the newest thread among the loaded messages of the shown room.
pub fn newest(state: &State) -> Option<MessageId> {
    let room = state.rooms.get(state.active)?;
    let summaries = room.details.threads.summaries.values();
    Some(summaries.max_by_key(|summary| summary.last)?.id.clone())
}

fn request_page(state: &mut State, room: RoomRef, id: MessageId, after: Option<Ts>) -> Outcome {
    let (root, asked) = (id.clone(), id.clone());
    state
        .ask_node(request::Thread { room, id, after })
        .on_failure(move |state, failure| {
            if state.thread.as_ref().is_some_and(|pane| pane.root == root) {
                state.close_thread();
                state.flash_news(failure.why);
            }
        })
        .then(move |state, page| apply_page(state, &asked, page.id, page.messages, page.more))
}

/// Adds a page to the open thread, if that is still the one that was `asked` for, and requests the next.
fn apply_page(
    state: &mut State,
    asked: &MessageId,
    root: MessageId,
    messages: Vec<Message>,
    more: bool,
) {
    let Some(pane) = state
        .thread
        .as_deref_mut()
        .filter(|pane| pane.root == *asked)
    else {
        return;
    };
    let after = messages.last().map(|message| message.ts).filter(|_| more);
    pane.root = root.clone();
    pane.room.timeline.older = HistoryEdge::End;
    for message in messages {
        pane.room.timeline.insert(message);
    }
    if let Some(room) = pane.room.to_room_ref().filter(|_| after.is_some()) {
        let _ = request_page(state, room, root, after);
    }
    restore_draft(state);
    show_first_unread(state);
}

/// Scrolls to the first unread reply, once that has loaded.
fn show_first_unread(state: &mut State) {
    state.personal.screen_checked_at = None;
    let pane = state
        .thread
        .as_deref()
        .filter(|pane| pane.room.first_unread.is_none());
    let place = pane.and_then(|pane| {
        let first = state.unread_thread(&pane.root)?.first_unread.as_ref()?;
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
