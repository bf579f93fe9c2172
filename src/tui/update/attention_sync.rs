//! Asks each session for followed threads, groups and urgent messages, and leads their notices to their handlers.

use std::time::Duration;

use chat_protocol::requests::UncalledWord;
use chat_protocol::{ServerFrame, request};

use super::follow_ups;
use crate::model::state::State;
use crate::personal::preferences;
use crate::text::sanitize::sanitize_text;
use crate::threads::following;
use crate::urgent::{alerts, unsent_acknowledgements};

/// After a busy node has refused the first requests, the client repeats them after this time.
const RETRY_AFTER: Duration = Duration::from_secs(5);

/// Sends the requests that are due. The client calls this after each event.
pub(super) fn request(state: &mut State) {
    unsent_acknowledgements::send(state);
    let now = state.now;
    let is_retry = state
        .attention
        .refused_at
        .take_if(|at| !at.is_within_last(RETRY_AFTER, now))
        .is_some();
    if std::mem::take(&mut state.attention.is_due) || is_retry {
        preferences::request(state);
        let _ = state
            .ask_in_background(request::Groups {})
            .quietly()
            .then(|state, all| state.attention.groups = all.groups);
        following::request_unread(state);
        alerts::request(state, request::UrgentMessages::default());
    }
    following::request(state);
    follow_ups::request(state);
    preferences::send_muting(state);
}

/// Handles a frame that answers no request.
pub(super) fn notice(state: &mut State, frame: ServerFrame) {
    match frame {
        ServerFrame::ThreadCalled {
            thread,
            message,
            state: told,
        } => {
            following::changed(state, told.as_deref());
            following::notify_of_reply(state, &thread, &message);
        }
        ServerFrame::ThreadsChanged { state: told } => following::changed(state, told.as_deref()),
        ServerFrame::Groups { groups, .. } => state.attention.groups = groups,
        ServerFrame::Uncalled { room, words, .. } => show_uncalled(state, &room, &words),
        ServerFrame::UrgentMessages { messages, .. } => alerts::apply(state, messages),
        ServerFrame::Preferences(new) => preferences::apply(state, new),
        _ => {}
    }
}

/// Tells the author which mentions have notified nobody: below the message, or else on the bottom line.
fn show_uncalled(state: &mut State, room: &str, words: &[UncalledWord]) {
    let lines = Vec::from_iter(words.iter().map(|word| sanitize_text(&word.text, false)));
    let now = state.now;
    match state
        .room_mut()
        .filter(|shown| shown.name == room && shown.top_item().is_none())
    {
        Some(shown) => {
            // The node's clock may be ahead of this machine's.
            let after = shown
                .timeline
                .newest_ts()
                .map_or(now, |newest| newest.max(now));
            shown.timeline.add_note(after, lines.join("\n"), true);
        }
        None => state.flash_news(lines.join(" ")),
    }
}
