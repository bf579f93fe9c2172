//! Message search: an input line with the results below it, the newest first. Scrolling down loads older ones. The
//! results stay after the search closes, so that the user can return to them.

use std::collections::HashSet;

use chat_protocol::dates::in_microseconds;
use chat_protocol::error::ErrorCode;
use chat_protocol::server::Message;
use chat_protocol::{MessageId, Ts, answer, request};
use crossterm::event::KeyEvent;
use ratatui::layout::Position;

use crate::input::keys::Action;
use crate::layout;
use crate::model::live_list::{Freshness, ListChange};
use crate::model::picker::PickerAction;
use crate::model::search::Phase;
use crate::model::state::asking::{Failure, Topic};
use crate::model::state::{Overlay, State};
use crate::rooms::links;
use crate::rows::list_rows::{search_layout, visible_search_results};

/// The number of results that the client requests at once.
const PAGE_SIZE: u32 = 30;

/// Maximum number of results in the list. A user who has scrolled this far is more likely to refine the query than to
/// read on.
const FOUND_MAX: usize = 1000;

/// The number of results to keep loaded below the selected one, so that the user can scroll down without waiting.
const PREFETCH_RESULTS: usize = 5;

/// Opens the search and searches for `words`. If `words` is empty, shows the last query and its results again.
pub fn open(state: &mut State, words: &str) {
    state.overlay = Overlay::Search;
    if words.trim().is_empty() {
        return;
    }
    state.search.list.input.reset();
    state.search.list.insert(words);
    start_search(state);
}

pub fn press(state: &mut State, key: &KeyEvent) {
    let in_sight = visible_search_results(state);
    let list = &mut state.search.list;
    let pressed = match state.keys.action(key) {
        Some(Action::Search) => PickerAction::Close,
        Some(Action::Interrupt) if !list.input.is_empty() => {
            list.input.reset();
            PickerAction::Typed
        }
        _ => list.press(&state.keys, key, in_sight),
    };
    perform(state, pressed);
}

pub fn click(state: &mut State, at: Position) {
    let parts = search_layout(state).1;
    let rows = layout::result_rows(state.window.size);
    match state.search.list.click(at, &parts, rows) {
        PickerAction::Accept => open_selected(state),
        pressed => perform(state, pressed),
    }
}

fn perform(state: &mut State, pressed: PickerAction) {
    match pressed {
        PickerAction::Accept => accept(state),
        PickerAction::Close => state.overlay = Overlay::None,
        PickerAction::Move(by) => go(state, by),
        PickerAction::Program(effect) => state.effects.push(effect),
        PickerAction::Typed | PickerAction::Nothing => {}
    }
}

/// Moves the selection, and requests older results before the user reaches the end of the list.
pub fn go(state: &mut State, by: isize) {
    let in_sight = visible_search_results(state);
    let search = &mut state.search;
    search.list.move_by(by, in_sight);
    let found = &search.list.found;
    let near_end = search.list.at + PREFETCH_RESULTS.max(in_sight) >= found.len();
    let wants = by > 0 && near_end && search.more && search.phase != Phase::Asked;
    match found.last() {
        Some(last) if wants && found.len() < FOUND_MAX => {
            let before = last.ts;
            request_page(state, Some(before));
        }
        Some(_) | None => {}
    }
}

/// Searches for the typed words. If the list already has the results for these words, opens the selected result
/// instead.
fn accept(state: &mut State) {
    let search = &state.search;
    let typed = search.list.input.text();
    let is_new = typed.trim() != search.query;
    if !is_new && search.phase == Phase::Asked && search.list.found.is_empty() {
        // The response to this search has not arrived yet, so do not search again.
        return;
    }
    if is_new || search.list.found.is_empty() {
        start_search(state);
        return;
    }
    open_selected(state);
}

fn open_selected(state: &mut State) {
    let Some(message) = state.search.list.chosen() else {
        return;
    };
    let room = message.room.clone();
    let id = message.id.clone();
    state.monitor.open = false;
    // The search closes after the jump, so that going back returns to its results.
    links::go_to(state, &room, &id);
    state.overlay = Overlay::None;
}

fn start_search(state: &mut State) {
    let search = &mut state.search;
    search.query = search.list.input.text().trim().to_owned();
    search.list.set_items(Vec::new());
    search.notes.clear();
    search.more = false;
    search.partial = false;
    search.phase = Phase::Idle;
    search.freshness = Freshness::default();
    if search.query.is_empty() {
        return;
    }
    request_page(state, None);
}

fn request_page(state: &mut State, before: Option<Ts>) {
    let online = state.is_online();
    let search = &mut state.search;
    search.request_id = search.request_id.wrapping_add(1);
    if !online {
        let why = "not connected: search again when the connection is back";
        search.phase = Phase::Failed(why.to_owned());
        return;
    }
    search.phase = Phase::Asked;
    let serial = search.request_id;
    let request = find(state, before);
    let asking = state
        .ask_node(request)
        .on_failure(move |state, failure| failed(state, serial, &failure));
    let _ = asking.then(move |state, found| apply_results(state, serial, found));
}

fn find(state: &State, before: Option<Ts>) -> request::Find {
    request::Find {
        query: in_microseconds(&state.search.query, &state.zone, state.now),
        room: None,
        before,
        limit: Some(PAGE_SIZE),
        exclude: Some(true),
    }
}

/// Applies a change to the results, also while the search is closed.
pub(crate) fn apply_change(state: &mut State, change: ListChange<'_>) {
    let is_loading = state.search.phase == Phase::Asked || state.is_asking(Topic::LiveList);
    let search = &mut state.search;
    let is_listed = |id: &MessageId| search.list.found.iter().any(|message| message.id == *id);
    search.freshness.is_stale |= change.outdates(is_loading, is_listed);
    search.list.retain(|message| change.apply(message));
}

/// Searches again, as far as the user has scrolled. The old results stay until then.
pub(crate) fn reload(state: &mut State) {
    reload_after(state, Vec::new());
}

fn reload_after(state: &mut State, mut all: Vec<Message>) {
    let serial = state.search.request_id;
    let request = find(state, all.last().map(|oldest| oldest.ts));
    let asking = state.ask_in_background(request).about(Topic::LiveList);
    let asking = asking
        .on_failure(|state, failure| state.search.freshness.needs_retry = failure.is_passing());
    let _ = asking.then(move |state, page| {
        if serial != state.search.request_id {
            // The user has scrolled on, or searches for something else.
            state.search.freshness.is_stale = true;
            return;
        }
        let count = all.len();
        for message in page.messages {
            if message.text.is_some() && all.iter().all(|known| known.id != message.id) {
                all.push(message);
            }
        }
        let more = page.more && all.len() > count;
        if more && all.len() <= state.search.list.at + visible_search_results(state) {
            return reload_after(state, all);
        }
        let search = &mut state.search;
        search.list.replace_items(all, |message| message.id.clone());
        search.more = more;
        search.partial = !page.indexed;
        search.phase = Phase::Done;
    });
}

/// Adds the node's results to the list, unless they answer an earlier request.
fn apply_results(state: &mut State, serial: u32, results: answer::Found) {
    let search = &mut state.search;
    if serial != search.request_id {
        return;
    }
    let known: HashSet<_> = search
        .list
        .found
        .iter()
        .map(|found| found.id.clone())
        .collect();
    let before = search.list.found.len();
    if before == 0 {
        search.notes = results.notes.unwrap_or_default();
    }
    let fresh = results.messages.into_iter();
    let fresh = fresh.filter(|message| !known.contains(&message.id) && message.text.is_some());
    search.list.found.extend(fresh);
    // If a response adds no result, request no older ones, even if the node says that there are more. Otherwise the
    // client could repeat the same request without end.
    search.more = results.more && search.list.found.len() > before;
    search.partial = !results.indexed;
    search.phase = Phase::Done;
}

fn failed(state: &mut State, serial: u32, failure: &Failure) {
    if serial != state.search.request_id {
        return;
    }
    let why = match failure.code {
        None => "no answer came: try again",
        Some(ErrorCode::RateLimited) => "too many searches at once: try again in a moment",
        Some(ErrorCode::Unavailable | ErrorCode::Internal) => {
            "searching does not work at the moment: try again later"
        }
        Some(_) => failure.why.trim_start_matches("field \"query\": "),
    };
    state.search.phase = Phase::Failed(why.to_owned());
}
