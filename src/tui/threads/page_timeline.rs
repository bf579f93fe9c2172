//! Keeps the timelines of the open thread's pages current. The node does not push their rows, so the client asks for the
//! thread again when one of its pages changes.

use std::time::Duration;

use chat_protocol::{MessageId, request};

use crate::model::state::State;
use crate::model::state::asking::Topic;
use crate::model::state::thread_panes::ThreadPane;

/// After a busy node has rejected the request, the client repeats it after this time.
const RETRY_AFTER: Duration = Duration::from_secs(5);

pub fn page_changed(state: &mut State, id: &MessageId) {
    // While the thread loads, the page may be in an answer that the node has read already.
    if let Some(pane) = state.thread.as_deref_mut()
        && (pane.room.holes || pane.room.timeline.post(id).is_some())
    {
        pane.reload_timeline_at = Some(state.now);
    }
}

/// Leaves the messages and the scroll position as they are.
pub(super) fn reload_if_due(state: &mut State) {
    if !state.has_node() || state.is_asking(Topic::PageTimeline) {
        return;
    }
    let is_loaded = |pane: &&mut ThreadPane| !pane.room.holes && pane.reload_at.is_none();
    let Some(pane) = state.thread.as_deref_mut().filter(is_loaded) else {
        return;
    };
    let due = pane.reload_timeline_at.take_if(|at| *at <= state.now);
    let Some(room) = due.and_then(|_| pane.room.to_room_ref()) else {
        return;
    };
    let request = request::Thread {
        room,
        id: pane.root.clone(),
        after: None,
    };
    let _ = state
        .ask_node(request)
        .about(Topic::PageTimeline)
        .on_failure(|state, failure| {
            if let Some(pane) = state.thread.as_deref_mut().filter(|_| failure.is_passing()) {
                pane.reload_timeline_at = Some(state.now + RETRY_AFTER);
            }
        })
        .then_all_pages(move |state, thread| {
            let pane = state.thread.as_deref_mut().filter(is_loaded);
            if let Some(pane) = pane.filter(|pane| pane.root == thread.id) {
                let timeline = &mut pane.room.timeline;
                timeline.remove_page_events();
                timeline.add_page_events(thread.timeline.unwrap_or_default());
            }
        });
}
