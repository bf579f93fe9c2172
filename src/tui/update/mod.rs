//! Handles the events of the terminal client, such as keys, clock ticks and messages from the node. Nearly all changes
//! to the state start here. The runtime ([`super::runtime`]) changes the state directly only when it starts the client,
//! collects the drafts, or shows that data could not be saved.

mod attention_sync;
pub(super) mod client_events;
mod files;
mod follow_ups;
pub(super) mod incoming;
mod live_lists;
pub(super) mod mouse;
mod node_frames;

pub(super) mod responses;
pub(super) mod retention;
mod room_answers;

pub(super) mod user_activity;

use std::time::Duration;

use chat_client::{ClientEvent, Command};
use chat_common::private_file::OnDisk;
use chat_protocol::ServerFrame;
use chat_protocol::accounts::TicketCode;
use chat_protocol::limits::NAME_CHARS_MAX;
use chat_protocol::request;
use chat_protocol::{Ts, UserName};
use crossterm::event::KeyCode;
use crossterm::event::{KeyEvent, KeyEventKind, KeyModifiers};

use super::controls::actions::{interrupt_twice, perform};
use super::controls::help;
use super::input::keys::{Action, ListAction, typed};
use super::model::event::{Effect, TuiEvent};
use crate::commands;
use crate::controls::typing;
use crate::controls::{back, message_actions, panel, removing, settling, switcher};
use crate::dialogs::{password_prompt, reaction_picker, search};
use crate::files::{attaching, opening, uploading};
use crate::model::files::FileEvent;
use crate::model::focus::FocusReports;
use crate::model::panel::PanelInput;
use crate::model::state::{ConnectionState, Destination, Overlay, State, flash};
use crate::model::unsent;
use crate::notifications::seen;
use crate::offline::{other_server, pinned_files, showing, sync};
use crate::people::{members, on_demand};
use crate::reading::replies;
use crate::reading::{
    attention, first_unread, on_screen, pagination, read_marker, reader, refresh, selection,
};
use crate::rooms::quotes;
use crate::rooms::{links, places};
use crate::rows::screen;
use crate::threads::{pane, summaries};
use crate::unread::{counts, marks};
use crate::writing::{changes, held_edits, outbox, pins, sending};
use crate::{conversation, monitor};

/// The time between two measurements of the round trip time to the node.
const PING_INTERVAL: Duration = Duration::from_secs(5);

/// If no clock tick comes for this long, the machine or the program was suspended.
const ASLEEP: Duration = Duration::from_secs(20);

/// The screen is redrawn for this long after a status has expired, which spans a clock tick.
const STATUS_END: Duration = Duration::from_secs(2);

/// Changed drafts are saved after this time, so that they survive a crash.
const SAVE_DRAFTS_AFTER: Duration = Duration::from_secs(2);

/// Handles an event: changes the state, and returns the effects that the handlers have added to `state.effects`, for
/// the caller to run.
pub fn update(state: &mut State, event: TuiEvent) -> Vec<Effect> {
    let is_frequent = is_frequent(&event);
    let is_input = matches!(
        event,
        TuiEvent::Key(_) | TuiEvent::Paste(_) | TuiEvent::Mouse(_)
    );
    if is_input || matches!(event, TuiEvent::Focus(true)) {
        state.window.has_slept = false;
        state.window.awaits_key = false;
        state.window.last_input_at = Some(state.now);
    }
    if is_input {
        seen::confirm(state);
    }
    let adds_alt = is_input && std::mem::take(&mut state.input.adds_alt);
    let covered_selection = state.has_dialog() && state.selection.is_some();
    match event {
        TuiEvent::Key(key) if key.kind == KeyEventKind::Release => {}
        TuiEvent::Key(key) if is_alt_prefix(state, &key) => perform(state, Action::AltPrefix),
        // On a slow line, Esc and a slash arrive together, and look like Alt+/.
        TuiEvent::Key(key)
            if (key.code, key.modifiers) == (KeyCode::Char('/'), KeyModifiers::ALT)
                && (state.has_dialog() || state.selection.is_some()) =>
        {
            handle_key(state, &KeyCode::Esc.into());
            handle_key(state, &key.code.into());
        }
        TuiEvent::Key(mut key) => {
            if adds_alt {
                key.modifiers |= KeyModifiers::ALT;
            }
            handle_key(state, &key);
        }
        TuiEvent::Paste(text) => {
            state.drafts.unsaved_since.get_or_insert(state.now);
            typing::make_way(state, PanelInput::Paste(&text));
            paste(state, &text);
        }
        TuiEvent::Mouse(mouse) => {
            state.intent.removal = None;
            mouse::handle_mouse(state, &mouse);
        }
        TuiEvent::Resize(columns, rows) => state.window.size = (columns, rows),
        TuiEvent::Focus(on) => {
            read_marker::mark_before_hiding(state);
            state.window.has_focus = on;
            if !on && state.window.focus_reports == FocusReports::Unproven {
                state.window.focus_reports = FocusReports::Proven;
            }
            state.window.focused_at = on.then_some(state.now);
        }
        TuiEvent::Net(event) => client_events::handle(state, event),
        TuiEvent::Copied { chars, arrives } => message_actions::copied(state, chars, arrives),
        TuiEvent::Zone(zone) => state.zone = zone,
        TuiEvent::Tick(now) => tick(state, now),
    }
    if covered_selection && !state.has_dialog() {
        selection::leave_marked(state);
    }
    follow_up(state, is_frequent);
    state.take_effects()
}

fn handle_key(state: &mut State, key: &KeyEvent) {
    if settling::ignores_key(state, key) {
        return;
    }
    state.drafts.unsaved_since.get_or_insert(state.now);
    let may_only_close =
        (state.has_dialog() || state.intent.removal.is_some()) && state.composer().is_empty();
    if removing::answer(state, key) {
        return;
    }
    typing::make_way(state, PanelInput::Key(key));
    before_key(state, key);
    press(state, key);
    // People close a panel with any letter, such as `q`. A slash replaces that letter, as it does a failed command.
    if may_only_close && typed(key).is_some_and(|c| c != '/') {
        state.input.refused_line = Some(state.composer().text());
    }
}

/// A list, or a selected message, may have another use for the key.
fn is_alt_prefix(state: &State, key: &KeyEvent) -> bool {
    let action = match state.selection {
        Some(_) => state.keys.message_action(key),
        None => state.keys.action(key),
    };
    action == Some(Action::AltPrefix) && !(state.has_dialog() && state.keys.choice(key).is_some())
}

/// Like [`update`], for the result of the runtime's work on a file.
pub(crate) fn update_with_file_event(state: &mut State, event: FileEvent) -> Vec<Effect> {
    files::handle(state, event);
    follow_up(state, false);
    state.take_effects()
}

/// Does what any event can make due.
fn follow_up(state: &mut State, is_frequent: bool) {
    switcher::accept_waiting(state);
    places::join_due(state);
    crate::rooms::room_states::close_archived(state);
    sync::follow_up(state);
    pinned_files::follow_up(state);
    showing::follow_up(state);
    replies::fold(state);
    links::follow_waiting(state);
    back::follow_up(state);
    pane::follow_up(state);
    uploading::follow_up(state);
    outbox::send_ready(state);
    held_edits::compare_topics(state);
    changes::write_notes(state);
    live_lists::follow_up(state);
    opening::follow_up(state);
    selection::keep_visible(state, is_frequent);
    pagination::prefetch(state);
    first_unread::open_room(state);
    replies::fold(state);
    refresh::request_page(state);
    commands::hold_target(state);
    settling::follow_up(state);
    on_screen::follow_up(state);
    read_marker::mark_read(state);
    marks::remember(state);
    members::request(state);
    on_demand::request(state);
    counts::request(state);
    summaries::request(state);
    pins::request(state);
    quotes::request(state);
    monitor::update_subscription(state);
    conversation::follow_up(state);
    state.number_rooms();
    attention_sync::request(state);
    attention::update_title(state);
}

/// Returns whether the event is a clock tick or a new message. These events are so frequent that the client does not
/// check the position of the selected message after each of them.
fn is_frequent(event: &TuiEvent) -> bool {
    match event {
        TuiEvent::Tick(_) => true,
        TuiEvent::Net(ClientEvent::Frame(response)) => {
            matches!(response.frame, ServerFrame::NewMessage(_))
        }
        _ => false,
    }
}

fn tick(state: &mut State, now: Ts) {
    state.window.has_slept |= now.since(state.now) > ASLEEP;
    state.now = now;
    flash::tick(state);
    node_frames::show_sign_on_reminder(state);
    for room in &mut state.rooms {
        room.typing.retain(|_, (_, until)| now < *until);
    }
    attention::catch_up(state);
    let unsaved_since = state.drafts.unsaved_since;
    if unsaved_since.is_some_and(|since| !since.is_within_last(SAVE_DRAFTS_AFTER, now)) {
        state.drafts.unsaved_since = None;
        state.effects.push(Effect::KeepDrafts(OnDisk::Later));
    }
    // Only the monitor and `/whoami` show the round trip.
    let is_typing_command = unsaved_since.is_some() && state.composer().text().starts_with('/');
    let ping_due = state.connection.last_ping_at.is_none_or(|pinged| {
        (state.monitor.open || is_typing_command) && !pinged.is_within_last(PING_INTERVAL, now)
    });
    if state.is_online() && ping_due {
        state.connection.last_ping_at = Some(now);
        let asking = state.ask_node(request::Ping {}).quietly();
        let _ = asking.then(move |state, _| responses::pong(state, now));
    }
}

/// Runs before a key is handled. For a key that does not edit the composer: marks the shown room as read, because the
/// key may hide the room. Also cancels any pending jump to a message, so that the view does not move later. For an
/// editing key: cancels only a jump to [`Destination::NewestMessage`]. That jump would select a message, and the
/// following keys would act on the message instead of typing text.
fn before_key(state: &mut State, key: &KeyEvent) {
    let writes = is_writing(state, state.keys.action(key));
    if !writes || state.destination == Some(Destination::NewestMessage) {
        reader::stop_seeking(state);
    }
    if !writes {
        read_marker::mark_before_hiding(state);
    }
}

fn press(state: &mut State, key: &KeyEvent) {
    let action = state.keys.action(key);
    let completed = state.input.completion.is_some();
    let acknowledges =
        action == Some(Action::AcknowledgeShown) && screen::has_page_on_bottom_line(state);
    if !matches!(action, Some(Action::Complete | Action::CompleteBack)) {
        state.input.completion = None;
    }
    if action != Some(Action::Attach) {
        state.files.pasted = None;
    }
    let refused = std::mem::take(&mut state.input.refused_line);
    flash::key_pressed(state, is_writing(state, action));
    if action != Some(Action::Interrupt) {
        state.input.interrupted_at = None;
    }
    if action != Some(Action::Send) {
        state.intent.to_confirm = None;
    }
    match &state.overlay {
        _ if acknowledges => perform(state, Action::AcknowledgeShown),
        Overlay::Help { .. } => help::press(state, key),
        Overlay::LostRoom { .. } => press_at_lost_room(state, action),
        Overlay::Link(_) => press_at_link(state, action),
        Overlay::Name { .. } => press_in_name(state, key, action),
        Overlay::Password(_) => {
            let is_taken = state.keys.choice(key) == Some(ListAction::Take);
            password_prompt::press(state, action, typed(key), is_taken);
        }
        Overlay::Switcher(_) => switcher::press(state, key),
        Overlay::Search if action == Some(Action::Back) && state.keys.choice(key).is_none() => {
            perform(state, Action::Back)
        }
        Overlay::Search => search::press(state, key),
        Overlay::Reactions(_) => reaction_picker::press(state, key),
        Overlay::None if state.panel.is_some() => panel::handle(state, PanelInput::Key(key)),
        Overlay::None if state.monitor.open => press_in_monitor(state, key),
        Overlay::None if state.selection.is_some() => crate::controls::selection::press(state, key),
        Overlay::None => match (action, typed(key)) {
            (Some(action), _) => perform(state, action),
            (None, Some('/'))
                if refused
                    .as_ref()
                    .is_some_and(|line| *line == state.composer().text()) =>
            {
                // The composer still holds a failed command. Typing a slash replaces it with a new command.
                state.composer_mut().set_text("/");
                state.intent.command = None;
            }
            // A completed word already ends with a space, so ignore the space that the user types.
            (None, Some(' ')) if completed => {}
            (None, Some(' '))
                if refused
                    .as_ref()
                    .is_some_and(|line| line.chars().count() <= 2 && !line.ends_with(' ')) =>
            {
                state.input.refused_line = refused.map(|letter| letter + " ");
                insert_text(state, " ");
            }
            (None, Some(c)) => insert_text(state, c.encode_utf8(&mut [0; 4])),
            (None, None) => {}
        },
    }
}

fn press_in_monitor(state: &mut State, key: &KeyEvent) {
    if state.monitor.is_typing_filter && monitor::edit_filter(state, key, typed(key)) {
        return;
    }
    match state.keys.pane_action(key) {
        Some(Action::Pane(action)) => monitor::perform(state, action),
        Some(Action::Cancel) | None => {}
        Some(Action::Interrupt) => interrupt_twice(state),
        Some(action) => perform(state, action),
    }
}

/// Handles a key in the prompt for a user name.
fn press_in_name(state: &mut State, key: &KeyEvent, action: Option<Action>) {
    let is_taken = state.keys.choice(key) == Some(ListAction::Take);
    let Overlay::Name {
        input,
        is_suggestion,
        ..
    } = &mut state.overlay
    else {
        return;
    };
    if std::mem::take(is_suggestion) && typed(key).is_some() && action.is_none() {
        input.set_text("");
    }
    match (action, typed(key)) {
        (Some(Action::Send), _) => submit_name(state),
        _ if is_taken => submit_name(state),
        (Some(Action::Interrupt | Action::Cancel), _) if state.offline.other_server.is_some() => {
            other_server::keep_waiting(state)
        }
        (Some(Action::Interrupt | Action::Quit), _) => state.effects.push(Effect::Quit),
        (Some(action), _) => input.apply_single_line(action),
        // No name contains a slash, so a typed slash clears the input and begins a command.
        (None, Some('/')) if !input.text().starts_with('/') => input.set_text("/"),
        (None, Some(c)) if input.chars() < NAME_CHARS_MAX => {
            input.insert(c.encode_utf8(&mut [0; 4]));
        }
        (None, _) => {}
    }
}

/// Returns whether the key edits the composer's text or moves the cursor in it.
fn is_writing(state: &State, action: Option<Action>) -> bool {
    let writes = action.is_none_or(Action::edits_text);
    writes && !state.has_dialog() && state.selection.is_none() && !state.monitor.open
}

fn press_at_lost_room(state: &mut State, action: Option<Action>) {
    let Overlay::LostRoom { typed, .. } = &mut state.overlay else {
        return;
    };
    match action {
        Some(Action::Send) if *typed => *typed = false,
        Some(Action::Send | Action::Cancel | Action::Interrupt) => state.overlay = Overlay::None,
        Some(Action::Quit) => state.effects.push(Effect::Quit),
        Some(_) => {}
        None => *typed = true,
    }
}

/// Handles a key in the panel that shows a sign-in or invitation link. Every key closes the panel.
fn press_at_link(state: &mut State, action: Option<Action>) {
    match (std::mem::take(&mut state.overlay), action) {
        (Overlay::Link(link), Some(Action::Send)) => state.effects.push(Effect::Copy(link.url)),
        (_, Some(Action::Quit)) => state.effects.push(Effect::Quit),
        _ => {}
    }
}

/// Submits the typed user name. Instead of a name, the user may have typed a line like `/code K7QF2M4Z` to sign in with
/// a one-time code.
fn submit_name(state: &mut State) {
    let Overlay::Name { input, .. } = &state.overlay else {
        return;
    };
    let text = input.text();
    let code = TicketCode::typed_as_name(&text);
    let code = code.as_ref().map(TicketCode::as_str);
    if let Some(code) = password_prompt::typed_code(&text).or(code) {
        let name = state.sign_in.refused_name.clone();
        let name = name.unwrap_or_else(|| UserName::parse("guest").expect("a valid name"));
        password_prompt::use_code(state, code, name);
        return;
    }
    let text = crate::people::team::accept_full_name(state, &text).unwrap_or(text);
    if let Some(ticket) = state.sign_in.ticket.clone()
        && let Ok(name) = UserName::parse(text.trim())
    {
        state.overlay = Overlay::None;
        state.tell_client([Command::UseTicket {
            ticket,
            name,
            password: None,
        }]);
        return;
    }
    // In the composer, `/nick NAME` and `/signin NAME` choose a name, so people type them into the name prompt too.
    let name = text.trim();
    let name = name
        .strip_prefix("/nick ")
        .or(name.strip_prefix("/signin "))
        .unwrap_or(name);
    match UserName::parse(name.trim()) {
        Ok(name) => {
            state.overlay = Overlay::None;
            state.tell_client([Command::Name(name)]);
        }
        Err(refusal) => {
            if let Overlay::Name { why, .. } = &mut state.overlay {
                *why = refusal.message;
            }
            propose_name(state, name.trim());
        }
    }
}

/// Puts a valid name that is close to the typed text into the prompt, so that Enter accepts it.
fn propose_name(state: &mut State, typed: &str) {
    let (Overlay::Name { why, .. }, Some(proposal)) = (&state.overlay, UserName::propose(typed))
    else {
        return;
    };
    let why = why.replacen("names", "Names", 1);
    state.ask_name(proposal.as_str(), why);
    // Without an invitation, the name may be that of an account which has a full name already.
    let full_name = UserName::full_name_in(typed).filter(|_| state.sign_in.ticket.is_some());
    state.directory.typed_full_name = full_name.map(|full_name| (proposal, full_name));
}

fn insert_text(state: &mut State, text: &str) {
    if !state.composer().has_room_for(text) {
        attaching::refuse_long_text(state);
        return;
    }
    state.composer_mut().insert(text);
    state.input.sent_lines.stop_browsing();
    sending::send_typing(state);
}

fn paste(state: &mut State, text: &str) {
    reader::stop_seeking(state);
    state.input.completion = None;
    state.intent.to_confirm = None;
    state.intent.last_enter = None;
    flash::key_pressed(state, true);
    if state.input.refused_line.take() == Some(state.composer().text())
        && !state.has_dialog()
        && commands::named_in(text).is_some()
    {
        state.composer_mut().set_text("");
        state.intent.command = None;
    }
    match &mut state.overlay {
        Overlay::Name {
            input,
            is_suggestion,
            ..
        } => {
            if std::mem::take(is_suggestion) {
                input.set_text("");
            }
            let line = text.lines().next().unwrap_or_default();
            if password_prompt::typed_code(line).is_some() {
                // A link with a code is longer than any name.
                input.set_text(line.trim());
            } else {
                let room = NAME_CHARS_MAX.saturating_sub(input.chars());
                input.insert(&line.chars().take(room).collect::<String>());
            }
        }
        Overlay::Password(prompt) => prompt.insert(text),
        Overlay::Switcher(_) => switcher::insert_text(state, text),
        Overlay::Search => {
            state.search.list.insert(text);
        }
        Overlay::Reactions(_) => reaction_picker::paste(state, text),
        Overlay::LostRoom { typed, .. } => *typed = true,
        Overlay::Help { .. } | Overlay::Link(_) => {}
        Overlay::None if state.panel.is_some() => panel::handle(state, PanelInput::Paste(text)),
        Overlay::None if state.monitor.open => {}
        Overlay::None => {
            selection::leave(state);
            let fits = state.composer().has_room_for(text);
            insert_text(state, text);
            attaching::offer_paste(state, text, fits);
        }
    }
}

/// Returns whether the screen changes as time passes, even without other events.
pub fn changes_with_time(state: &State) -> bool {
    let writers = state.room().is_some_and(|room| !room.typing.is_empty());
    let mut status_ends = state
        .directory
        .people
        .values()
        .filter_map(|person| person.status_until);
    flash::is_timed(state)
        || status_ends.any(|end| end.is_within_last(STATUS_END, state.now))
        || state.monitor.open
        || writers
        || unsent::changes(state).next().is_some()
        || state.offline.is_shown
        || matches!(state.connection.status, ConnectionState::Offline { .. })
}
