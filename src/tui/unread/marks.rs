//! Marks messages as read or unread at the user's wish.

use chat_protocol::requests::TypedRequest;
use chat_protocol::{MessageId, request};

use crate::model::outcome::Outcome;
use crate::model::room::JoinPlan;
use crate::model::state::State;
use crate::reading::{reader, selection, unread};
use crate::rooms::membership;

/// Makes a message of the shown room and all later ones unread.
pub fn mark_unread(state: &mut State, id: MessageId) -> Outcome {
    let shown = state.room().and_then(|room| room.to_room_ref());
    let room = shown.ok_or("no room is open: /join ROOM opens one")?;
    let message = state.room().and_then(|room| room.timeline.message(&id));
    let until = if message.is_some_and(|message| message.reply_to.is_some()) {
        "open its thread"
    } else {
        "come back to this room"
    };
    mark(
        state,
        request::MarkUnread {
            room,
            id: id.clone(),
        },
    )?;
    let room = &mut state.rooms[state.active];
    // A marker that is still due would end the mark.
    room.count.is_marked = true;
    room.read_lost = false;
    room.count.read_up_to = None;
    room.first_unread = room.timeline.position(&id).cloned();
    state.show_flash(format!("marked as unread, until you {until}"));
    selection::leave(state);
    Ok(())
}

/// Marks the room at this index as read, or all rooms.
pub fn mark_read(state: &mut State, only: Option<usize>) -> Outcome {
    let room = only.and_then(|at| state.rooms[at].to_room_ref());
    mark(state, request::MarkRead { room })?;
    let title = only.map_or("everything".to_owned(), |at| state.rooms[at].title());
    if only.is_none_or(|at| at == state.active) && state.thread.is_none() {
        reader::to_newest(state);
    }
    for at in (0..state.rooms.len())
        .rev()
        .filter(|at| only.is_none_or(|only| only == *at))
    {
        clear(state, at);
    }
    state.show_flash(format!("{title} is marked as read"));
    Ok(())
}

/// Marks the open thread as read. Its room and the room's other threads stay as they are.
pub fn mark_thread_read(state: &mut State) -> Outcome {
    let pane = state.thread.as_deref();
    let loaded = pane.filter(|pane| pane.reload_at.is_none() && !pane.room.holes);
    let newest = loaded
        .and_then(|pane| pane.room.timeline.messages_newest_first().next())
        .ok_or("this thread has not loaded yet")?;
    let id = newest.id.clone();
    state
        .ask_node(request::ReadThread { id })
        .then(|state, thread| {
            state.apply_thread_state(&thread);
            state.show_flash("the thread is marked as read");
        })?;
    reader::to_newest(state);
    if let Some(thread) = state.room_mut() {
        thread.first_unread = None;
    }
    Ok(())
}

fn clear(state: &mut State, at: usize) {
    let room = &mut state.rooms[at];
    if room.unread > 0 {
        room.scroll_to_newest();
    }
    room.first_unread = None;
    unread::clear(room);
    if room.join_plan == JoinPlan::WhenShown {
        membership::close(state, at, None);
    }
}

/// Notes for the next start whether the user has marked the shown room as unread. The client calls this after each event.
pub fn remember(state: &mut State) {
    let marked = state
        .rooms
        .get(state.active)
        .filter(|room| room.count.is_marked);
    state.device.marked_unread = marked.map(|room| room.name.clone());
}

/// The client shows a mark at once, so it has to count again after a failure.
fn mark(state: &mut State, request: impl TypedRequest) -> Outcome {
    let asking = state.ask_node(request).on_failure(|state, failure| {
        state.flash_news(failure.why);
        super::counts::changed(state, None);
    });
    asking.then(|state, _| state.attention.are_threads_stale = true)
}
