//! The panel that lists the threads that the user follows.

use chat_markup::excerpt;
use chat_protocol::requests::ThreadState;
use chat_protocol::{MessageId, Ts, request};

use crate::input::keys::{Action, ListAction, MessageAction};
use crate::layout;
use crate::model::live_list::ListChange;
use crate::model::outcome::Outcome;
use crate::model::panel::{Panel, PanelInput, ThreadList};
use crate::model::picker::PickerAction;
use crate::model::state::State;
use crate::model::state::asking::Topic;
use crate::threads::{following, pane};

pub fn open(state: &mut State) -> Outcome {
    request(state, None)?;
    let mut threads = ThreadList {
        is_loading: true,
        ..ThreadList::default()
    };
    threads
        .list
        .set_items(state.attention.unread_threads.clone());
    state.panel = Some(Panel::Threads(Box::new(threads)));
    Ok(())
}

fn request(state: &mut State, before: Option<Ts>) -> Outcome {
    let unread = None;
    state
        .ask_node(request::FollowedThreads { before, unread })
        .on_failure(move |state, failure| failed(state, before, failure.why))
        .then(move |state, page| apply_page(state, before, page.threads, page.next))
}

pub(crate) fn apply_change(state: &mut State, change: ListChange<'_>) {
    let is_reloading = state.is_asking(Topic::LiveList);
    let Some(threads) = shown(state) else { return };
    let is_listed = |id: &MessageId| {
        threads.list.found.iter().any(|thread| {
            thread.id == *id || thread.newest_reply.iter().any(|reply| reply.id == *id)
        })
    };
    threads.freshness.is_stale |= change.outdates(threads.is_loading || is_reloading, is_listed);
    threads
        .list
        .retain(|thread| apply_to_thread(thread, change));
}

/// Changes the excerpts of a thread. Returns false if the whole thread is gone.
pub(crate) fn apply_to_thread(thread: &mut ThreadState, change: ListChange<'_>) -> bool {
    let is_removed = |id: &MessageId| change.removes(id, &thread.room, thread.last);
    let is_root_removed = is_removed(&thread.id);
    thread.newest_reply.take_if(|reply| is_removed(&reply.id));
    if is_root_removed {
        thread.text.clear();
    }
    match (change.edit(), &mut thread.newest_reply) {
        (Some((id, text)), _) if *id == thread.id => thread.text = excerpt(text),
        (Some((id, text)), Some(reply)) if *id == reply.id => reply.text = excerpt(text),
        _ => {}
    }
    // The replies outlast a deleted first message.
    !is_root_removed || matches!(change, ListChange::Updated(_) | ListChange::Gone(_))
}

/// Loads the first page again.
pub(crate) fn reload(state: &mut State) {
    let asking = state.ask_in_background(request::FollowedThreads {
        before: None,
        unread: None,
    });
    let _ = asking
        .about(Topic::LiveList)
        .on_failure(|state, failure| {
            if let Some(threads) = shown(state) {
                threads.freshness.needs_retry = failure.is_passing();
            }
        })
        .then(|state, page| apply_newest(state, page.threads, page.next));
}

/// Applies the first page again. The listed threads keep their order, so that the selection stays on its thread.
fn apply_newest(state: &mut State, mut page: Vec<ThreadState>, next: Option<Ts>) {
    let Some(Panel::Threads(threads)) = &mut state.panel else {
        return;
    };
    let list = &mut threads.list;
    let unread = &state.attention.unread_threads;
    let chosen = list.chosen().map(|thread| thread.id.clone());
    list.found.retain_mut(|known| {
        if let Some(at) = page.iter().position(|thread| thread.id == known.id) {
            *known = page.remove(at);
            return true;
        }
        known.unread = unread
            .iter()
            .find(|thread| thread.id == known.id)
            .map_or(0, |thread| thread.unread);
        // A thread that the user has unfollowed here stays, so that they can undo that.
        !known.following || Some(known.last) <= next
    });
    list.found.splice(..0, page);
    list.at = list
        .found
        .iter()
        .position(|thread| Some(&thread.id) == chosen.as_ref())
        .unwrap_or(list.at);
    move_by(state, 0);
}

fn shown(state: &mut State) -> Option<&mut ThreadList> {
    match state.panel.as_mut()? {
        Panel::Threads(threads) => Some(threads),
        _ => None,
    }
}

/// Returns the open list, if it waits for the page before this time.
fn waiting(state: &mut State, before: Option<Ts>) -> Option<&mut ThreadList> {
    shown(state).filter(|threads| threads.is_loading && threads.next == before)
}

/// Adds a page. `next` is the time before which the following page begins.
fn apply_page(state: &mut State, before: Option<Ts>, page: Vec<ThreadState>, next: Option<Ts>) {
    let Some(threads) = waiting(state, before) else {
        return;
    };
    for thread in page {
        match threads
            .list
            .found
            .iter_mut()
            .find(|known| known.id == thread.id)
        {
            Some(known) => *known = thread,
            None => threads.list.found.push(thread),
        }
    }
    // A node whose pages do not advance must not keep the client asking.
    threads.next = next.filter(|next| before.is_none_or(|before| *next < before));
    threads.is_loading = false;
    move_by(state, 0);
}

fn failed(state: &mut State, before: Option<Ts>, why: String) {
    if let Some(threads) = waiting(state, before) {
        threads.is_loading = false;
        threads.next = None;
        threads.failure = Some(why);
    }
}

pub fn handle(state: &mut State, input: PanelInput<'_>) {
    let page = isize::try_from(layout::visible_results(state.window.size)).unwrap_or(1);
    match input {
        PanelInput::Key(key) => match (state.keys.choice(key), state.keys.message_action(key)) {
            (Some(ListAction::Take), _) => accept(state),
            (Some(ListAction::Up), _) | (_, Some(Action::Message(MessageAction::Up))) => {
                move_by(state, -1)
            }
            (Some(ListAction::Down), _) | (_, Some(Action::Message(MessageAction::Down))) => {
                move_by(state, 1)
            }
            (Some(ListAction::PageUp), _) => move_by(state, -page),
            (Some(ListAction::PageDown), _) => move_by(state, page),
            (_, Some(Action::Follow)) => {
                if let Some(thread) = chosen(state) {
                    let outcome = following::follow_or_ask(state, thread);
                    state.flash_if_failed(outcome);
                }
            }
            (_, Some(Action::Threads)) => state.panel = None,
            _ => {}
        },
        PanelInput::Wheel(by) => move_by(state, by),
        PanelInput::Click(at) => {
            let parts = layout::search(state.window.size);
            let rows = layout::result_rows(state.window.size);
            match shown(state).map(|threads| threads.list.click(at, &parts, rows)) {
                Some(PickerAction::Accept) => accept(state),
                Some(PickerAction::Close) => state.panel = None,
                _ => {}
            }
        }
        PanelInput::Paste(_) => {}
    }
}

fn chosen(state: &mut State) -> Option<ThreadState> {
    shown(state)?.list.chosen().cloned()
}

/// Moves the selection, and requests older threads before the user reaches the end of the list.
fn move_by(state: &mut State, by: isize) {
    let in_sight = layout::visible_results(state.window.size);
    let Some(threads) = shown(state) else { return };
    threads.list.move_by(by, in_sight);
    let is_near_end = threads.list.at + in_sight >= threads.list.found.len();
    if is_near_end && threads.next.is_some() && !threads.is_loading {
        threads.is_loading = true;
        let before = threads.next;
        if let Err(why) = request(state, before) {
            failed(state, before, why);
        }
    }
}

/// Opens the chosen thread in place of its room, whose other messages stay unread.
fn accept(state: &mut State) {
    let Some(thread) = chosen(state) else {
        return;
    };
    state.panel = None;
    state.monitor.open = false;
    pane::open_in(state, &thread.room, thread.id);
}
