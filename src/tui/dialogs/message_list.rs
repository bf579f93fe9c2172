//! The panel that lists the user's mentions and replies, saved or lost messages, or the pins or files of the shown room.

use std::collections::HashMap;

use chat_client::Priority;
use chat_protocol::requests::{Page, Paginated};
use chat_protocol::server::Message;
use chat_protocol::{MessageId, Ts, request};
use ratatui::layout::Position;

use crate::files::{opening, reading};
use crate::input::keys::{Action, ListAction, MessageAction};
use crate::layout;
use crate::model::live_list::{Freshness, ListChange};
use crate::model::message_list::{ListKind, MessageList};
use crate::model::outcome::Outcome;
use crate::model::panel::{Panel, PanelInput};
use crate::model::picker::Picker;
use crate::model::state::State;
use crate::model::state::asking::{Failure, Keepable, Topic};
use crate::model::state::intent::Removal;
use crate::model::timeline::position_of;
use crate::people::notify;
use crate::personal::saved;
use crate::rooms::links;
use crate::rows::list_rows;
use crate::rows::scrolling::position_at;
use crate::text::file_lines;
use crate::threads::pane;
use crate::writing::pins;

/// One or more pages of a list, as the node has sent them.
#[derive(Clone, Default)]
struct ListPage {
    messages: Vec<Message>,
    unread: Vec<MessageId>,
    reminders: HashMap<MessageId, Ts>,
    is_incomplete: bool,
    next: Option<Ts>,
}

/// The request for one page of a list.
#[derive(Clone)]
struct PageRequest {
    kind: ListKind,
    before: Option<Ts>,
    /// Whether the list is loaded again, so that the user is not waiting for it.
    is_reload: bool,
}

pub fn open_mentions(state: &mut State) -> Outcome {
    open(state, ListKind::Mentions)
}

pub fn open_pins(state: &mut State) -> Outcome {
    let room = state.room().and_then(|room| room.to_room_ref());
    open(
        state,
        ListKind::Pins(room.ok_or("no room is open: /join ROOM opens one")?),
    )
}

pub fn open_files(state: &mut State) -> Outcome {
    let room = state.room().and_then(|room| room.to_room_ref());
    open(
        state,
        ListKind::Files(room.ok_or("no room is open: /join ROOM opens one")?),
    )
}

pub fn open_saved(state: &mut State) -> Outcome {
    open(state, ListKind::Saved)
}

pub fn open_lost(state: &mut State) -> Outcome {
    open(state, ListKind::Lost)
}

fn open(state: &mut State, kind: ListKind) -> Outcome {
    let copy = copied(state, &kind).filter(|_| !state.has_node() || kind == ListKind::Lost);
    if copy.is_none() {
        request(state, kind.clone(), None)?;
    }
    let mut list = MessageList {
        kind,
        list: Picker::default(),
        unread: Default::default(),
        reminders: Default::default(),
        next: None,
        is_loading: copy.is_none(),
        is_copy: copy.is_some(),
        is_incomplete: false,
        failure: None,
        freshness: Freshness::default(),
    };
    list.list.set_items(copy.unwrap_or_default());
    state.panel = Some(Panel::Messages(Box::new(list)));
    Ok(())
}

/// Returns the list as the offline copy has it.
fn copied(state: &State, kind: &ListKind) -> Option<Vec<Message>> {
    let copy = &state.offline.copy;
    match kind {
        ListKind::Lost => Some(copy.lost.messages.clone()),
        _ if copy.stamp.is_none() => None,
        ListKind::Pins(_) => Some(state.copy_of(state.room()?)?.pins().cloned().collect()),
        ListKind::Saved => Some(copy.saved()),
        ListKind::Mentions | ListKind::Files(_) => None,
    }
}

/// Updates an open list that comes from the offline copy. The user keeps their place unless that message is gone.
pub fn refresh_copied(state: &mut State) {
    let Some(kind) = shown(state)
        .filter(|list| list.is_copy)
        .map(|list| list.kind.clone())
    else {
        return;
    };
    let messages = copied(state, &kind).unwrap_or_default();
    let is_current = state.has_node() && state.offline.sync.is_current && kind != ListKind::Lost;
    let Some(list) = shown(state) else { return };
    let at = list.list.chosen().and_then(|chosen| {
        messages
            .iter()
            .position(|message| message.id == chosen.id && message.text == chosen.text)
    });
    list.list.set_items(messages);
    list.list.at = at.unwrap_or(0);
    list.is_copy = !is_current;
    if let Some(text) = state
        .panel
        .take_if(|panel| at.is_none() && matches!(panel, Panel::Text(..)))
    {
        state.panel = text.below();
    }
}

/// Asks for the page that continues the list.
fn request(state: &mut State, kind: ListKind, before: Option<Ts>) -> Outcome {
    let asked = PageRequest {
        kind: kind.clone(),
        before,
        is_reload: false,
    };
    request_page(state, asked, move |state, page| match page {
        Ok(page) => {
            if let Some(list) = waiting(state, &kind, before) {
                list.is_loading = false;
                let messages = page.note_in(list);
                list.list.found.extend(messages);
                move_by(state, 0);
            }
        }
        Err(failure) => {
            let copy = copied(state, &kind).filter(|_| failure.is_passing() && before.is_none());
            match (copy, waiting(state, &kind, before)) {
                (Some(messages), Some(list)) => {
                    list.list.set_items(messages);
                    list.is_loading = false;
                    list.is_copy = true;
                }
                _ => failed(state, &kind, before, failure.why),
            }
        }
    })
}

/// Loads the open list again, as far as the user has scrolled. The old entries stay until then.
pub(crate) fn reload(state: &mut State, kind: ListKind) {
    reload_after(state, kind, ListPage::default());
}

fn reload_after(state: &mut State, kind: ListKind, mut all: ListPage) {
    let asked = PageRequest {
        kind: kind.clone(),
        before: all.next,
        is_reload: true,
    };
    let _ = request_page(state, asked, move |state, page| {
        let in_sight = layout::visible_results(state.window.size);
        let Some(list) = shown(state).filter(|list| list.kind == kind) else {
            return;
        };
        match page {
            Ok(page) => all.extend(page),
            Err(failure) => {
                list.freshness.needs_retry = failure.is_passing();
                return;
            }
        }
        if all.next.is_some() && all.messages.len() <= list.list.at + in_sight {
            return reload_after(state, kind, all);
        }
        list.unread.clear();
        list.reminders.clear();
        list.is_incomplete = false;
        list.is_loading = false;
        list.failure = None;
        let messages = all.note_in(list);
        list.list
            .replace_items(messages, |message| message.id.clone());
    });
}

fn request_page(
    state: &mut State,
    asked: PageRequest,
    handle: impl FnOnce(&mut State, Result<ListPage, Failure>) + Keepable,
) -> Outcome {
    let before = asked.before;
    match asked.kind.clone() {
        ListKind::Mentions => {
            let (words, ignore) = notify::for_counting(state);
            let request = request::Mentions {
                before,
                words,
                ignore,
            };
            load(state, &asked, request, handle, |answer| ListPage {
                unread: answer.unread,
                ..ListPage::of(answer.messages)
            })
        }
        ListKind::Saved => load(state, &asked, request::Saved { before }, handle, |answer| {
            let mut page = ListPage::default();
            for entry in answer.entries {
                let reminder = entry.remind_at.map(|at| (entry.message.id.clone(), at));
                page.reminders.extend(reminder);
                page.messages.push(entry.message);
            }
            page
        }),
        ListKind::Files(room) => {
            let request = request::RoomFiles { room, before };
            load(state, &asked, request, handle, |answer| ListPage {
                is_incomplete: !answer.indexed,
                ..ListPage::of(answer.messages)
            })
        }
        ListKind::Pins(room) => {
            let request = request::Pins { room, before };
            load(state, &asked, request, handle, |answer| {
                ListPage::of(answer.messages)
            })
        }
        ListKind::Lost => Ok(()),
    }
}

fn failed(state: &mut State, kind: &ListKind, before: Option<Ts>, why: String) {
    if let Some(list) = waiting(state, kind, before) {
        list.is_loading = false;
        list.next = None;
        list.failure = Some(why);
    }
}

/// Sends a request, and passes its answer through `page_of` to `handle`.
fn load<R: Paginated<Answer: Page<Position = Ts> + 'static>>(
    state: &mut State,
    asked: &PageRequest,
    request: R,
    handle: impl FnOnce(&mut State, Result<ListPage, Failure>) + Keepable,
    page_of: fn(R::Answer) -> ListPage,
) -> Outcome {
    let before = asked.before;
    let mut asking = state.ask_node(request);
    if asked.is_reload {
        asking = asking.about(Topic::LiveList).queued(Some(Priority::Normal));
    }
    let fail = handle.clone();
    let asking = asking.on_failure(move |state, failure| fail(state, Err(failure)));
    asking.then(move |state, answer| {
        // A node whose pages do not advance must not keep the client asking.
        let next = answer
            .next()
            .filter(|next| before.is_none_or(|before| *next < before));
        let page = page_of(answer);
        handle(state, Ok(ListPage { next, ..page }))
    })
}

impl ListPage {
    fn of(messages: Vec<Message>) -> ListPage {
        ListPage {
            messages,
            ..ListPage::default()
        }
    }

    fn extend(&mut self, older: ListPage) {
        self.messages.extend(older.messages);
        self.unread.extend(older.unread);
        self.reminders.extend(older.reminders);
        self.is_incomplete |= older.is_incomplete;
        self.next = older.next;
    }

    /// Adds all but the messages to the list, and returns the messages.
    fn note_in(self, list: &mut MessageList) -> Vec<Message> {
        list.unread.extend(self.unread);
        list.reminders.extend(self.reminders);
        list.is_incomplete |= self.is_incomplete;
        list.next = self.next;
        self.messages
    }
}

/// Returns the open list, also if a viewer covers it.
pub(crate) fn shown(state: &mut State) -> Option<&mut MessageList> {
    match state.panel.as_mut()? {
        Panel::Messages(list) => Some(list),
        Panel::Image(viewer) => viewer.list.as_deref_mut(),
        Panel::Text(_, below) => match below.as_deref_mut()? {
            Panel::Messages(list) => Some(list),
            _ => None,
        },
        Panel::KeyQuestion(..)
        | Panel::SecondFactor(_)
        | Panel::Threads(_)
        | Panel::Links(_)
        | Panel::Admin(_)
        | Panel::Card(_) => None,
    }
}

/// Returns the open list, if it waits for the page before this time.
fn waiting<'a>(
    state: &'a mut State,
    kind: &ListKind,
    before: Option<Ts>,
) -> Option<&'a mut MessageList> {
    shown(state).filter(|list| list.is_loading && list.kind == *kind && list.next == before)
}

/// Applies a change, and removes a message that has lost its pin or its files.
pub(crate) fn apply_change(state: &mut State, change: ListChange<'_>) {
    let is_reloading = state.is_asking(Topic::LiveList);
    let Some(list) = shown(state) else { return };
    let is_listed = |id: &MessageId| list.list.found.iter().any(|message| message.id == *id);
    let is_newly_pinned = matches!(
        (&list.kind, change),
        (ListKind::Pins(room), ListChange::Updated(update))
            if update.room == room.to_string() && pins::has_pin(update) && !is_listed(&update.id)
    );
    list.freshness.is_stale |=
        is_newly_pinned || change.outdates(list.is_loading || is_reloading, is_listed);
    list.list.retain(|message| {
        change.apply(message)
            && match list.kind {
                ListKind::Mentions | ListKind::Saved | ListKind::Lost => true,
                ListKind::Pins(_) => pins::is_pinned(message),
                ListKind::Files(_) => !file_lines::files_of(message).is_empty(),
            }
    });
    move_by(state, 0);
}

/// Notes a new message, which may belong in the open list.
pub(crate) fn message_arrived(state: &mut State, message: &Message) {
    let is_mention = match shown(state) {
        Some(_) => state.is_addressed_by(message, true),
        None => return,
    };
    if let Some(list) = shown(state) {
        list.freshness.is_stale |= match &list.kind {
            ListKind::Mentions => is_mention,
            ListKind::Files(room) => {
                message.room == room.to_string() && !file_lines::files_of(message).is_empty()
            }
            ListKind::Pins(_) | ListKind::Saved | ListKind::Lost => false,
        };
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
            (_, Some(Action::Bare)) => show_text(state),
            (_, Some(Action::Pin)) => ask_to_remove(state, Removal::Pin),
            (_, Some(Action::SaveForLater)) => ask_to_remove(state, Removal::Saved),
            (_, Some(Action::Save)) => {
                let outcome = reading::save(state);
                state.flash_if_failed(outcome);
            }
            (_, Some(Action::View)) => {
                let outcome = opening::view(state);
                state.flash_if_failed(outcome);
            }
            (_, Some(Action::Open)) => {
                let outcome = opening::open_chosen(state);
                state.flash_if_failed(outcome);
            }
            (_, Some(Action::Mentions | Action::Pins)) => state.panel = None,
            _ => {}
        },
        PanelInput::Wheel(by) => move_by(state, by),
        PanelInput::Click(at) => click(state, at),
        PanelInput::Paste(_) => {}
    }
}

/// Moves the selection, and requests older messages before the user reaches the end of the list.
fn move_by(state: &mut State, by: isize) {
    let in_sight = layout::visible_results(state.window.size);
    let Some(list) = shown(state) else { return };
    list.list.move_by(by, in_sight);
    let is_near_end = list.list.at + in_sight >= list.list.found.len();
    if is_near_end && list.next.is_some() && !list.is_loading {
        list.is_loading = true;
        let kind = list.kind.clone();
        let before = list.next;
        if let Err(why) = request(state, kind.clone(), before) {
            failed(state, &kind, before, why);
        }
    }
}

fn click(state: &mut State, at: Position) {
    let parts = layout::search(state.window.size);
    state.panel.take_if(|_| !parts.frame.contains(at));
    if let Some(Panel::Messages(list)) = &state.panel
        && parts.list.contains(at)
        && let Some(&entry) = list_rows::lay_out(state, list)
            .entries
            .get(usize::from(at.y - parts.list.y))
        && let Some(list) = shown(state)
    {
        list.list.at = entry;
        accept(state);
    }
}

fn show_text(state: &mut State) {
    if let Some(message) = shown(state).and_then(|list| list.list.chosen().cloned()) {
        opening::show_message(state, message);
    }
}

fn accept(state: &mut State) {
    if let Some(Panel::Messages(list)) = &state.panel
        && let Some(pin) = list.list.chosen()
        && let Some((_, root)) = state.copied_thread(list, pin)
    {
        let root = root.clone();
        let position = position_at(&position_of(pin), 0);
        state.panel = None;
        let outcome = pane::open_at(state, root, position);
        state.flash_if_failed(outcome);
        return;
    }
    // The copy lacks the messages around an old one.
    if shown(state).is_some_and(|list| list.is_copy) {
        show_text(state);
        return;
    }
    let Some(message) = shown(state).and_then(|list| list.list.chosen().cloned()) else {
        return;
    };
    state.panel = None;
    links::go_to(state, &message.room, &message.id);
}

fn ask_to_remove(state: &mut State, removal: Removal) {
    let list = shown(state).filter(|list| {
        matches!(
            (&list.kind, removal),
            (ListKind::Pins(_), Removal::Pin) | (ListKind::Saved, Removal::Saved)
        )
    });
    let Some(id) = list.and_then(|list| Some(list.list.chosen()?.id.clone())) else {
        return;
    };
    let outcome = state.ask_to_remove(removal, id);
    state.flash_if_failed(outcome);
}

/// Unsaves a message, and takes it off the open list.
pub fn forget(state: &mut State, id: MessageId) -> Outcome {
    let outcome = saved::forget(state, id.clone());
    if let Some(list) = shown(state).filter(|_| outcome.is_ok()) {
        list.list.found.retain(|message| message.id != id);
        move_by(state, 0);
    }
    outcome
}
