//! The panel that lists the threads that the user follows.

use chat_protocol::requests::ThreadState;
use chat_protocol::{Ts, request};

use crate::input::bindings::{FeatureAction, KeyAction};
use crate::input::keys::{Action, ListAction, MessageAction};
use crate::layout;
use crate::model::event::Effect;
use crate::model::outcome::Outcome;
use crate::model::panel::{Panel, PanelInput, ThreadList};
use crate::model::picker::PickerAction;
use crate::model::state::State;
use crate::threads::{following, pane};

pub fn open(state: &mut State) -> Outcome {
    state.check_has_calls()?;
    request(state, None)?;
    let mut threads = ThreadList {
        is_loading: true,
        ..ThreadList::default()
    };
    threads.list.set_items(state.calls.unread_threads.clone());
    state.panel = Some(Panel::Threads(Box::new(threads)));
    Ok(Vec::new())
}

fn request(state: &mut State, before: Option<Ts>) -> Outcome {
    let unread = None;
    state
        .ask_node(request::FollowedThreads { before, unread })
        .on_failure(move |state, failure| failed(state, before, failure.why))
        .then(move |state, page| apply_page(state, before, page.threads, page.next))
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
        (threads.is_loading, threads.next, threads.failure) = (false, None, Some(why));
    }
}

pub fn handle(state: &mut State, input: PanelInput<'_>) -> Vec<Effect> {
    let page = isize::try_from(layout::visible_results(state.size)).unwrap_or(1);
    match input {
        PanelInput::Key(key) => match (state.keys.choice(key), state.keys.on_message(key)) {
            (Some(ListAction::Take), _) => return accept(state),
            (Some(ListAction::Up), _)
            | (_, Some(KeyAction::Released(Action::Deed(MessageAction::Up)))) => move_by(state, -1),
            (Some(ListAction::Down), _)
            | (_, Some(KeyAction::Released(Action::Deed(MessageAction::Down)))) => {
                move_by(state, 1)
            }
            (Some(ListAction::PageUp), _) => move_by(state, -page),
            (Some(ListAction::PageDown), _) => move_by(state, page),
            (_, Some(KeyAction::Feature(FeatureAction::Follow))) => {
                if let Some(thread) = chosen(state) {
                    let outcome = following::follow_or_ask(state, thread);
                    return state.flash_if_failed(outcome);
                }
            }
            (_, Some(KeyAction::Feature(FeatureAction::Threads))) => state.panel = None,
            _ => {}
        },
        PanelInput::Wheel(by) => move_by(state, by),
        PanelInput::Click(at) => {
            let (parts, rows) = (layout::search(state.size), layout::result_rows(state.size));
            match shown(state).map(|threads| threads.list.click(at, &parts, rows)) {
                Some(PickerAction::Accept) => return accept(state),
                Some(PickerAction::Close) => state.panel = None,
                _ => {}
            }
        }
        PanelInput::Paste(_) => {}
    }
    Vec::new()
}

fn chosen(state: &mut State) -> Option<ThreadState> {
    shown(state)?.list.chosen().cloned()
}

/// Moves the selection, and requests older threads before the user reaches the end of the list.
fn move_by(state: &mut State, by: isize) {
    let in_sight = layout::visible_results(state.size);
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
fn accept(state: &mut State) -> Vec<Effect> {
    let Some(thread) = chosen(state) else {
        return Vec::new();
    };
    (state.panel, state.monitor.open) = (None, false);
    pane::open_in(state, &thread.room, thread.id)
}
