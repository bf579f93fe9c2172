//! The panel that lists the user's mentions and replies, saved or lost messages, or the pins or files of the shown room.

use chat_protocol::requests::{Page, Paginated};
use chat_protocol::server::{Message, MessageUpdate};
use chat_protocol::{MessageId, Ts, request};
use ratatui::layout::Position;

use crate::files::{opening, reading};
use crate::input::keys::{Action, ListAction, MessageAction};
use crate::layout;
use crate::model::message_list::{ListKind, MessageList};
use crate::model::outcome::Outcome;
use crate::model::panel::{Panel, PanelInput};
use crate::model::picker::Picker;
use crate::model::state::State;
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

fn request(state: &mut State, kind: ListKind, before: Option<Ts>) -> Outcome {
    let page = (kind.clone(), before);
    match kind {
        ListKind::Mentions => {
            let (words, ignore) = notify::for_counting(state);
            let request = request::Mentions {
                before,
                words,
                ignore,
            };
            load(state, page, request, |list, answer| {
                list.unread.extend(answer.unread);
                answer.messages
            })
        }
        ListKind::Saved => load(state, page, request::Saved { before }, |list, answer| {
            let entries = answer.entries.iter();
            let reminders =
                entries.filter_map(|entry| Some((entry.message.id.clone(), entry.remind_at?)));
            list.reminders.extend(reminders);
            answer
                .entries
                .into_iter()
                .map(|entry| entry.message)
                .collect()
        }),
        ListKind::Files(room) => {
            let request = request::RoomFiles { room, before };
            load(state, page, request, |list, answer| {
                list.is_incomplete |= !answer.indexed;
                answer.messages
            })
        }
        ListKind::Pins(room) => load(state, page, request::Pins { room, before }, |_, answer| {
            answer.messages
        }),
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

/// Asks for a page. `messages_of` returns its messages, and notes the rest of it in the list.
fn load<R: Paginated<Answer: Page<Position = Ts> + 'static>>(
    state: &mut State,
    (kind, before): (ListKind, Option<Ts>),
    request: R,
    messages_of: fn(&mut MessageList, R::Answer) -> Vec<Message>,
) -> Outcome {
    let same = kind.clone();
    let asking = state.ask_node(request).on_failure(move |state, failure| {
        let copy = copied(state, &same).filter(|_| failure.is_passing() && before.is_none());
        match (copy, waiting(state, &same, before)) {
            (Some(messages), Some(list)) => {
                list.list.set_items(messages);
                list.is_loading = false;
                list.is_copy = true;
            }
            _ => failed(state, &same, before, failure.why),
        }
    });
    asking.then(move |state, page| {
        if let Some(list) = waiting(state, &kind, before) {
            // A node whose pages do not advance must not keep the client asking.
            list.next = page
                .next()
                .filter(|next| before.is_none_or(|before| *next < before));
            let messages = messages_of(list, page);
            list.list.found.extend(messages);
            list.is_loading = false;
            move_by(state, 0);
        }
    })
}

fn shown(state: &mut State) -> Option<&mut MessageList> {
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

/// Applies an edit or a deletion, and removes a message that has lost its pin or its files.
pub fn message_changed(state: &mut State, update: &MessageUpdate) {
    reading::message_changed(state, update);
    let Some(list) = shown(state) else { return };
    list.list.found.retain_mut(|message| {
        if message.id == update.id {
            message.apply(update);
        }
        let belongs = match list.kind {
            ListKind::Mentions | ListKind::Saved | ListKind::Lost => true,
            ListKind::Pins(_) => pins::is_pinned(message),
            ListKind::Files(_) => !file_lines::files_of(message).is_empty(),
        };
        belongs && !message.deleted
    });
    move_by(state, 0);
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
        opening::show_text(state, message.from, &message.text.unwrap_or_default());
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
