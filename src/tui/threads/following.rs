//! Followed threads: following and stopping, the threads with unread replies, and the replies that call the user.

use chat_protocol::MessageId;
use chat_protocol::notify::NotifyLevel;
use chat_protocol::requests::{ExtensionRequest, ThreadState};
use chat_protocol::server::Message;

use crate::model::event::Effect;
use crate::model::outcome::Outcome;
use crate::model::state::State;
use crate::model::state::calls::CallRequest;
use crate::model::state::purposes::Asked;
use crate::reading::{attention, visibility};

/// Begins or stops following the thread of a message.
pub fn follow(state: &mut State, id: MessageId, on: bool) -> Outcome {
    state.request(
        CallRequest::Follow,
        ExtensionRequest::FollowThread { id, on },
    )
}

/// Like [`follow`], with the opposite of what the node says now.
pub fn toggle(state: &mut State, id: MessageId) -> Outcome {
    state.request(
        CallRequest::ToggleFollow,
        ExtensionRequest::ThreadState { id },
    )
}

/// Asks for the threads with unread replies, if they may have changed. The client calls this after each event.
pub fn request(state: &mut State) {
    let is_due = state.calls.are_threads_stale && state.has_calls() && state.is_online();
    if is_due && !state.is_asking(|asked| matches!(asked, Asked::Calls(CallRequest::UnreadThreads)))
    {
        request_unread(state);
    }
}

pub fn request_unread(state: &mut State) {
    state.calls.are_threads_stale = false;
    let request = ExtensionRequest::FollowedThreads {
        before: None,
        unread: Some(true),
    };
    state.ask_in_background(CallRequest::UnreadThreads, request);
}

/// Applies what the node says of one thread.
pub fn apply(state: &mut State, thread: &ThreadState) {
    if let Some(pane) = state
        .thread
        .as_deref_mut()
        .filter(|pane| pane.root == thread.id)
    {
        pane.is_followed = Some(thread.following);
    }
    let unread = &mut state.calls.unread_threads;
    if let Some(at) = unread.iter().position(|known| known.id == thread.id) {
        match thread.following && thread.unread > 0 {
            true => unread[at] = thread.clone(),
            false => drop(unread.remove(at)),
        }
    }
    if let Some(room) = state.find(&thread.room) {
        room.count.is_stale |= room.unread > 0;
    }
}

/// Handles a reply in a followed thread. The same message has just arrived in its room, where it may have rung.
pub fn called(state: &mut State, root: &MessageId, message: &Message) -> Vec<Effect> {
    state.calls.are_threads_stale = true;
    let is_open = state.thread.as_ref().is_some_and(|pane| pane.root == *root);
    if state.ignored.hides(&message.uid, &message.from)
        || (is_open && visibility::is_watching(state))
    {
        return Vec::new();
    }
    let Some(at) = state.index_of(&message.room) else {
        // It rings once the counts have listed the room.
        state.counting.call = Some(message.clone());
        return Vec::new();
    };
    let has_rung = state.rooms[at].is_entered() && attention::is_wanted(state, at, message);
    match has_rung || state.level_of(&state.rooms[at]) == NotifyLevel::None {
        true => Vec::new(),
        false => attention::ring(state, at, message),
    }
}
