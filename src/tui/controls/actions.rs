//! Performs the actions that keys trigger in the chat, while no dialog is open.

use std::time::Duration;

use super::submit::submit;
use super::{back, completion, message_actions, switcher_list};
use crate::commands;
use crate::dialogs::{message_list, search};
use crate::files::{attaching, opening, reading};
use crate::input::composer::Purpose;
use crate::input::keys::Action;
use crate::model::event::Effect;
use crate::model::outcome::Outcome;
use crate::model::room::TuiRoom;
use crate::model::state::State;
use crate::monitor;
use crate::reading::{folding, jump, navigation, reader, selection};
use crate::rooms::list;
use crate::rows::screen;
use crate::threads::next_unread;
use crate::urgent::alerts;
use crate::writing::{editor, sending};

/// A second Ctrl+C within this time quits.
const DOUBLE_INTERRUPT: Duration = Duration::from_secs(2);

/// Performs an action that a key or the room switcher requests.
pub(crate) fn perform(state: &mut State, action: Action) {
    let outcome = try_to_perform(state, action);
    state.flash_if_failed(outcome);
}

fn try_to_perform(state: &mut State, action: Action) -> Outcome {
    super::settling::check(state, action)?;
    match action {
        Action::Send => submit(state),
        Action::Resend => attaching::resend(state),
        Action::EditLast => {
            selection::leave(state);
            sending::begin_edit(state);
        }
        Action::Edit(edit) => state.composer_mut().apply(edit),
        Action::Complete => completion::complete_next(state, false),
        Action::CompleteBack => completion::complete_next(state, true),
        Action::Up => line_up(state),
        Action::Down => line_down(state),
        Action::Attach => return attaching::attach(state),
        Action::Detach => return attaching::detach(state),
        Action::Editor => editor::begin(state),

        Action::PageUp => {
            reader::scroll(state, -screen::page_rows(state));
            navigation::flash_if_cut_off(state);
        }
        Action::PageDown => reader::scroll(state, screen::page_rows(state)),
        Action::ScrollUp => reader::scroll(state, -1),
        Action::ScrollDown => reader::scroll(state, 1),
        Action::Newest => reader::to_newest(state),
        Action::NewestOrEnd => newest_or_end(state),
        Action::FirstUnread => jump::to_first_unread(state),
        Action::Search => search::open(state, ""),
        Action::Select => selection::begin(state),
        Action::Mentions => return message_list::open_mentions(state),
        Action::Pins => return message_list::open_pins(state),
        Action::Links => return opening::list_room(state),
        Action::Threads => return commands::run(state, "threads"),
        Action::NewestThread if state.thread.is_some() => state.close_thread(),
        Action::NewestThread | Action::Thread => return commands::run(state, "thread"),
        Action::MarkRead => return commands::run(state, "read"),
        Action::AcknowledgeShown => return alerts::acknowledge(state, None),

        Action::Unfold => folding::toggle(state),
        Action::Pin => return message_actions::toggle_pin(state),
        Action::CopyLink => return commands::run(state, "link"),
        Action::MarkUnread => return commands::run(state, "unread"),
        Action::Follow => return message_actions::toggle_follow(state),
        Action::Acknowledge => {
            commands::run(state, "ack")?;
            selection::leave(state);
        }
        Action::SaveForLater => {
            commands::run(state, "save")?;
            selection::leave(state);
        }
        Action::Remind => return message_actions::begin_command(state, "/remind "),
        Action::Forward => return message_actions::begin_command(state, "/forward "),
        Action::Card => return message_actions::show_author(state),
        Action::Save => {
            reading::save(state)?;
            selection::leave(state);
        }
        Action::View => return opening::view(state),
        Action::Open => return opening::open_chosen(state),
        Action::Bare => return opening::show_bare(state),

        Action::PreviousRoom => navigation::show_adjacent(state, -1),
        Action::NextRoom => navigation::show_adjacent(state, 1),
        Action::ActiveRoom => next_unread::show(state),
        Action::LastRoom => navigation::show_previous(state),
        Action::Room(number) => list::show_numbered(state, number),
        Action::Back => return back::go(state),
        Action::FoldRooms => return list::toggle_shown_section(state),
        Action::OnlyUnread => return list::toggle_only_unread(state),
        Action::SideLists => return list::toggle_side_lists(state),

        Action::Switcher => switcher_list::open(state),
        Action::Help | Action::PaneHelp => state.open_help(""),
        Action::PaneLeave if state.monitor.is_whole_program => state.effects.push(Effect::Quit),
        Action::Monitor | Action::PaneLeave => monitor::toggle(state),
        Action::PaneFilter => {
            state.monitor.is_typing_filter = true;
            state.monitor.detail = None;
        }
        Action::AltPrefix => {
            state.input.adds_alt = true;
            state.show_flash("the next key counts as pressed with Alt");
        }
        Action::Suspend => state.shell.wants_suspend = true,
        Action::Redraw => state.effects.push(Effect::Redraw),
        Action::Cancel if state.composer().purpose == Purpose::New => state.close_thread(),
        Action::Cancel => state.composer_mut().leave(),
        Action::Interrupt => interrupt(state),
        Action::Quit => state.effects.push(Effect::Quit),
        // Other modules handle these actions, because their keys work only in the monitoring pane, in a list, while a
        // message is selected, or after a question.
        Action::Pane(_) | Action::Choice(_) | Action::Message(_) | Action::Confirm => {}
    }
    Ok(())
}

/// Handles the Up key, which normally moves the cursor one line up. In an empty composer, it starts editing the user's
/// last message. Otherwise, with the cursor on the first line, it recalls the previous entry of the input history,
/// unless that would discard an unsaved edit of a message.
fn line_up(state: &mut State) {
    let last_is_stored = !sending::has_pending(state);
    let last_own = sending::last_own(state).ok().filter(|_| last_is_stored);
    let browses = state.input.sent_lines.is_browsing();
    let composer = state.composer_mut();
    if composer.up() {
        return;
    }
    match (&composer.purpose, last_own) {
        (Purpose::Edit(_), _) if !composer.is_unchanged() => return,
        (Purpose::New, Some(id)) if composer.is_empty() && !browses => {
            return sending::edit_in_composer(state, id);
        }
        (Purpose::New | Purpose::Edit(_) | Purpose::Reply(_), _) => {}
    }
    let waits = !last_is_stored && composer.is_empty() && !browses;
    let shown = composer.text();
    let Some(at) = state.input.sent_lines.previous(&shown) else {
        return;
    };
    if waits {
        state.show_flash("your last message is not sent yet: this will be another one");
    }
    if let Some(line) = state.input.sent_lines.recall(at) {
        state.composer_mut().recall(&line);
    }
}

fn line_down(state: &mut State) {
    let composer = state.composer_mut();
    if composer.down() || matches!(composer.purpose, Purpose::Edit(_)) {
        return;
    }
    let composer = state.composer();
    if !state.input.sent_lines.is_browsing() || !(composer.is_empty() || composer.is_recalled()) {
        return;
    }
    match state.input.sent_lines.forward() {
        Some(line) => state.composer_mut().recall(&line),
        None => state.composer_mut().reset(),
    }
}

fn newest_or_end(state: &mut State) {
    let elsewhere = |room: &TuiRoom| room.top_item().is_some() || room.found.is_some();
    if state.room().is_some_and(elsewhere) {
        return reader::to_newest(state);
    }
    state.composer_mut().line_end();
}

/// Handles Ctrl+C. Does only the first of these that applies: cancel an edit, clear the text (undo restores it), cancel
/// a reply, or quit on the second press.
fn interrupt(state: &mut State) {
    let composer = state.composer_mut();
    match composer.purpose {
        Purpose::Edit(_) => composer.leave(),
        Purpose::New if composer.has_only_stashed_text() => {
            composer.reset();
            state.input.sent_lines.stop_browsing();
        }
        Purpose::New | Purpose::Reply(_) if !composer.is_empty() => {
            composer.set_text("");
            state.input.sent_lines.stop_browsing();
        }
        Purpose::Reply(_) => composer.leave(),
        Purpose::New => interrupt_twice(state),
    }
}

pub(crate) fn interrupt_twice(state: &mut State) {
    let now = state.now;
    let again = state
        .input
        .interrupted_at
        .is_some_and(|before| before.is_within_last(DOUBLE_INTERRUPT, now));
    if again {
        state.effects.push(Effect::Quit);
        return;
    }
    state.input.interrupted_at = Some(now);
    let key = state.keys.first(Action::Interrupt);
    let word = format!("{} again quits", key.unwrap_or_default());
    state.show_flash_for(DOUBLE_INTERRUPT, word);
}
