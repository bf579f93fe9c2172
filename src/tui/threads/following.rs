//! Followed threads: following and stopping, the threads with unread replies, and the replies that notify the user.

use chat_protocol::requests::ThreadState;
use chat_protocol::server::Message;
use chat_protocol::{MessageId, request};

use crate::model::outcome::Outcome;
use crate::model::panel::Panel;
use crate::model::state::State;
use crate::model::state::asking::Topic;
use crate::model::state::intent::Removal;
use crate::reading::{attention, visibility};

/// Begins or stops following the thread of a message.
pub fn follow(state: &mut State, id: MessageId, on: bool) -> Outcome {
    let asking = state.ask_node(request::FollowThread { id, on });
    asking.then(|state, thread| {
        state.show_flash(if thread.following {
            "you follow this thread: each reply notifies you"
        } else {
            "you no longer follow this thread"
        });
        state.apply_thread_state(&thread);
        if let Some(Panel::Threads(open)) = &mut state.panel
            && let Some(listed) = open
                .list
                .found
                .iter_mut()
                .find(|listed| listed.id == thread.id)
        {
            *listed = thread;
        }
    })
}

/// Like [`follow`], with the opposite of what the node says now.
pub fn toggle(state: &mut State, id: MessageId) -> Outcome {
    let asking = state.ask_node(request::ThreadState { id });
    asking.then(follow_or_ask)
}

pub fn follow_or_ask(state: &mut State, thread: ThreadState) -> Outcome {
    if thread.following {
        state.ask_to_remove(Removal::Following, thread.id)
    } else {
        follow(state, thread.id, true)
    }
}

/// Asks for the threads with unread replies, if they may have changed. The client calls this after each event.
pub fn request(state: &mut State) {
    let is_due =
        state.attention.are_threads_stale && state.counting.has_answer && state.is_online();
    if is_due && !state.is_asking(Topic::UnreadThreads) {
        request_unread(state);
    }
}

pub fn request_unread(state: &mut State) {
    state.attention.are_threads_stale = false;
    let request = request::FollowedThreads {
        before: None,
        unread: Some(true),
    };
    let asking = state.ask_in_background(request).about(Topic::UnreadThreads);
    let _ = asking
        .on_failure(|state, failure| {
            // The rooms' counts lack these replies, so the request has to be repeated.
            if failure.code.is_some() && failure.is_passing() {
                state.attention.refused_at = Some(state.now);
            }
        })
        .then_all_pages(|state, all| {
            ring_for_missed_replies(state, &all.threads);
            state.attention.unread_threads = all.threads;
            state.refresh_thread_list();
        });
}

/// Only the node knows which replies notify the user. After a reconnect, its list is all that tells of those from the
/// time without a connection.
fn ring_for_missed_replies(state: &mut State, threads: &[ThreadState]) {
    if !std::mem::take(&mut state.attention.may_have_missed_replies) {
        return;
    }
    for thread in threads {
        let known = state
            .unread_thread(&thread.id)
            .map_or(0, |known| known.unread);
        if thread.unread > known {
            if let Some(at) = state.index_of(&thread.room) {
                visibility::doubt_focus(state, at);
            }
            attention::ring_for_thread(state, thread);
        }
    }
}

/// Applies a notice about a thread. Without a state that is sure to be current, the client asks for the list.
pub fn changed(state: &mut State, thread: Option<&ThreadState>) {
    state.refresh_thread_list();
    let Some(thread) = thread else {
        state.attention.are_threads_stale = true;
        return;
    };
    state.attention.are_threads_stale |= state.is_asking(Topic::UnreadThreads);
    let mut thread = thread.clone();
    if state.has_pending_read(&thread.room) && thread.unread > 0 {
        if thread.unread == 1 && state.has_read_past(&thread) {
            thread.unread = 0;
        } else {
            state.attention.are_threads_stale = true;
        }
    }
    state.apply_thread_state(&thread);
}

/// Handles a reply in a followed thread. The same message also arrives in its room, where it may ring.
pub fn notify_of_reply(state: &mut State, root: &MessageId, message: &Message) {
    state.attention.fresh_reply = Some(message.id.clone());
    let is_open = state.thread.as_ref().is_some_and(|pane| pane.root == *root);
    if state.filters.ignored.hides(&message.uid, &message.from)
        || (is_open && visibility::is_watching(state))
    {
        return;
    }
    match state.index_of(&message.room) {
        Some(at)
            if state.is_in_room(&message.room)
                && attention::is_wanted(state, at, message, true) =>
        {
            return;
        }
        Some(_) => {}
        None => drop(state.counting.stale_rooms.insert(message.room.clone())),
    }
    attention::announce(state, message.clone());
}
