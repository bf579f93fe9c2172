//! Leads the answers and notices about followed threads, groups and urgent messages to their handlers.

use chat_protocol::ErrorCode;
use chat_protocol::requests::{ExtensionBody as Body, ExtensionRequest, Group, UncalledWord};

use crate::dialogs::thread_list;
use crate::model::event::Effect;
use crate::model::state::calls::CallRequest;
use crate::model::state::personal::PersonalRequest;
use crate::model::state::{State, same_name};
use crate::personal::preferences::{self, Change};
use crate::text::sanitize::sanitize_text;
use crate::threads::following;
use crate::urgent::{alerts, sending};

/// After a busy node has refused the first requests, the client repeats them after this many microseconds.
const RETRY_US: i64 = 5_000_000;

/// Sends the requests that are due. The client calls this after each event.
pub(super) fn request(state: &mut State) {
    let now = state.now;
    let is_retry = state
        .calls
        .refused_at
        .take_if(|at| !at.is_within(RETRY_US, now))
        .is_some();
    if std::mem::take(&mut state.calls.is_due) || is_retry {
        state.ask_in_background(PersonalRequest::Preferences, Change::Nothing.request());
        state.ask_in_background(CallRequest::Groups, ExtensionRequest::Groups {});
        following::request_unread(state);
        state.ask_in_background(CallRequest::UrgentList, ExtensionRequest::UrgentMessages {});
    }
    following::request(state);
    sending::request(state);
    preferences::send_muting(state);
}

/// Handles a frame that answers no request.
pub(super) fn notice(state: &mut State, body: Body) -> Vec<Effect> {
    match body {
        Body::ThreadCalled { thread, message } => {
            return following::called(state, &thread, &message);
        }
        Body::ThreadsChanged {} => state.calls.are_threads_stale = true,
        Body::Groups { groups, .. } => state.calls.groups = groups,
        Body::Uncalled { room, words, .. } => show_uncalled(state, &room, &words),
        Body::UrgentMessages { messages } => return alerts::apply(state, messages),
        Body::Preferences(new) => return preferences::apply(state, new),
        _ => {}
    }
    Vec::new()
}

pub(super) fn answer(state: &mut State, asked: CallRequest, body: Body) -> Vec<Effect> {
    match (asked, body) {
        (CallRequest::UnreadThreads, Body::FollowedThreads { threads, next }) => {
            (
                state.calls.unread_threads,
                state.calls.has_more_unread_threads,
            ) = (threads, next.is_some());
        }
        (CallRequest::ThreadList { before }, Body::FollowedThreads { threads, next }) => {
            thread_list::apply_page(state, before, threads, next);
        }
        (CallRequest::ToggleFollow, Body::ThreadState(thread)) => {
            let outcome = following::follow(state, thread.id, !thread.following);
            return state.flash_if_failed(outcome);
        }
        (CallRequest::ReadThread, Body::ThreadState(thread)) => following::apply(state, &thread),
        (CallRequest::Follow, Body::ThreadState(thread)) => {
            state.show_flash(match thread.following {
                true => "you follow this thread: each reply calls you",
                false => "you do not follow this thread any more",
            });
            following::apply(state, &thread);
            thread_list::thread_changed(state, thread);
        }
        (CallRequest::SetGroup(name), Body::Groups { groups, warning }) => {
            let group = groups.iter().find(|group| same_name(&group.name, &name));
            let done = group.map_or(format!("@{name} is removed"), Group::line);
            state.show_flash(Vec::from_iter(warning.into_iter().chain([done])).join("; "));
            state.calls.groups = groups;
        }
        (CallRequest::UrgentList, Body::UrgentMessages { messages }) => {
            return alerts::replace(state, messages);
        }
        (asked, body) => {
            match asked {
                CallRequest::MakeUrgent(nonce) => sending::succeeded(state, &nonce),
                CallRequest::Acknowledge => state.show_flash("acknowledged"),
                CallRequest::Resolve => state.show_flash("resolved"),
                _ => {}
            }
            return notice(state, body);
        }
    }
    Vec::new()
}

/// Handles a request that has failed. `code` is absent if the answer was lost with the connection.
pub(super) fn failed(state: &mut State, asked: CallRequest, code: Option<ErrorCode>, why: String) {
    let is_too_old = code == Some(ErrorCode::UnknownType);
    match asked {
        CallRequest::ThreadList { before } => thread_list::failed(state, before, why),
        CallRequest::MakeUrgent(nonce) => sending::failed(state, &nonce, code, &why),
        CallRequest::ToggleFollow
        | CallRequest::Follow
        | CallRequest::SetGroup(_)
        | CallRequest::Acknowledge
        | CallRequest::Resolve => state.flash_news(why),
        CallRequest::ReadThread => {
            if let Some(pane) = state
                .thread
                .as_deref_mut()
                .filter(|_| code.is_none_or(ErrorCode::is_passing))
            {
                pane.room.count.read_up_to = None;
            }
        }
        // An older node would never end what a newer one has begun.
        CallRequest::UnreadThreads if is_too_old => state.calls.unread_threads.clear(),
        CallRequest::UrgentList if is_too_old => state.calls.urgent.clear(),
        CallRequest::Groups if is_too_old => state.calls.groups.clear(),
        // The next change or the next session asks again.
        CallRequest::UnreadThreads | CallRequest::UrgentList | CallRequest::Groups => {}
    }
}

/// Tells the author which mentions have called nobody: below the message, or else on the bottom line.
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
