//! The switcher, a panel in which the user finds rooms, people, actions and commands by typing a few letters. The list
//! below its input line is built from the open rooms, the known people, the node's room list, the key bindings and the
//! slash commands.
//!
//! Typing rebuilds the list, but arriving messages do not, so that the selected entry stays in place.

use chat_protocol::slash_commands::TerminalCommand;
use chat_protocol::{RoomRef, UserName};
use crossterm::event::KeyEvent;
use ratatui::layout::Position;

use super::actions::perform;
use super::submit::with_signs;
use super::switcher_list::update_switcher;
pub use super::switcher_list::{apply_rooms, in_sight};
use crate::input::keys::Action;
use crate::model::outcome::Outcome;
use crate::model::picker::PickerAction;
use crate::model::state::{Overlay, State};
use crate::model::switcher::{EntryTarget, Switcher};
use crate::people::{full_names, groups, on_demand};
use crate::reading::navigation;
use crate::rooms::{membership, unknown_room};
use crate::{commands, conversation, layout};

/// The commands that delete something or change somebody's access. They run only after a typed slash, so that no
/// sentence in the switcher can pick them.
const GUARDED_COMMANDS: &[TerminalCommand] = &[
    TerminalCommand::Access,
    TerminalCommand::Add,
    TerminalCommand::Also,
    TerminalCommand::App,
    TerminalCommand::Ban,
    TerminalCommand::Delete,
    TerminalCommand::Discard,
    TerminalCommand::Erase,
    TerminalCommand::Expel,
    TerminalCommand::External,
    TerminalCommand::LogOut,
    TerminalCommand::Lost,
    TerminalCommand::Moderator,
    TerminalCommand::Private,
    TerminalCommand::Remove,
    TerminalCommand::Rename,
    TerminalCommand::Reset,
    TerminalCommand::Resolve,
    TerminalCommand::Retain,
    TerminalCommand::Role,
    TerminalCommand::Room,
    TerminalCommand::Save,
    TerminalCommand::SignOut,
    TerminalCommand::Silence,
    TerminalCommand::Unban,
    TerminalCommand::Unfollow,
    TerminalCommand::Unpin,
];

pub fn press(state: &mut State, key: &KeyEvent) {
    let Overlay::Switcher(switcher) = &mut state.overlay else {
        return;
    };
    let pressed = if state.keys.action(key) == Some(Action::Switcher) {
        PickerAction::Close
    } else {
        let in_sight = in_sight(state.window.size);
        switcher.list.press(&state.keys, key, in_sight)
    };
    handle_pressed(state, pressed);
}

pub fn insert_text(state: &mut State, text: &str) {
    let Overlay::Switcher(switcher) = &mut state.overlay else {
        return;
    };
    let pressed = switcher.list.insert(text);
    handle_pressed(state, pressed);
}

pub fn click(state: &mut State, at: Position) {
    let Overlay::Switcher(switcher) = &mut state.overlay else {
        return;
    };
    let pressed = switcher
        .list
        .click(at, &layout::switcher(state.window.size), 1);
    handle_pressed(state, pressed);
}

fn handle_pressed(state: &mut State, pressed: PickerAction) {
    let is_searching = on_demand::is_searching(state);
    if let Overlay::Switcher(switcher) = &mut state.overlay {
        switcher.is_accepted =
            is_searching && switcher.list.at == 0 && matches!(pressed, PickerAction::Accept);
        if switcher.is_accepted {
            return;
        }
    }
    match pressed {
        PickerAction::Accept => accept(state),
        PickerAction::Close => state.overlay = Overlay::None,
        PickerAction::Move(by) => update_switcher(state, |switcher, state| {
            switcher.move_by(by, state.window.size)
        }),
        PickerAction::Typed => update_switcher(state, Switcher::find),
        PickerAction::Program(effect) => state.effects.push(effect),
        PickerAction::Nothing => {}
    }
}

/// Takes the best match once the node has answered. Until then, it may be somebody with a similar name.
pub(crate) fn accept_waiting(state: &mut State) {
    match &state.overlay {
        Overlay::Switcher(switcher) if switcher.is_accepted && state.is_online() => {
            handle_pressed(state, PickerAction::Accept)
        }
        _ => {}
    }
}

fn accept(state: &mut State) {
    let Overlay::Switcher(switcher) = &mut state.overlay else {
        return;
    };
    let Some(entry) = switcher.list.chosen() else {
        return;
    };
    let target = entry.target.clone();
    let line = switcher.list.input.text();
    if let EntryTarget::Command(command) = target {
        let name = command.row().name();
        if GUARDED_COMMANDS.contains(&command) && !line.starts_with('/') {
            state.show_flash(format!(
                "to run this command, type it with its slash: /{name}"
            ));
            return;
        }
        let arguments = arguments(&line, command);
        if arguments.is_none() && wants_arguments(command) {
            switcher.list.input.set_text(&format!("/{name} "));
            update_switcher(state, Switcher::find);
            return;
        }
    }
    let switcher = std::mem::take(&mut state.overlay);
    let outcome = open_target(state, &target, &line);
    let leads_elsewhere = match target {
        EntryTarget::Command(command) => matches!(
            command,
            TerminalCommand::Msg
                | TerminalCommand::Join
                | TerminalCommand::Create
                | TerminalCommand::Open
                | TerminalCommand::Urgent
        ),
        ref other => !matches!(other, EntryTarget::Act(_)),
    };
    // The user's next words are not meant for the shown room. A typed command stays, as it does in the composer.
    if outcome.is_err() && (leads_elsewhere || line.starts_with('/')) {
        state.overlay = switcher;
    }
    state.flash_if_failed(outcome);
}

fn open_target(state: &mut State, target: &EntryTarget, line: &str) -> Outcome {
    let in_pane = matches!(
        target,
        EntryTarget::Act(Action::Monitor | Action::Help | Action::Redraw | Action::Quit)
    );
    if !in_pane {
        state.monitor.open = false;
    }
    match target {
        EntryTarget::Open(name) => match state.index_of(name) {
            Some(at) => {
                navigation::show_room(state, at);
                Ok(())
            }
            None => Err(format!("you are not in {name} any more")),
        },
        EntryTarget::Person(names) if names.contains(',') => groups::open(state, names, ""),
        EntryTarget::Person(name) => {
            let name = UserName::parse(name).map_err(|refusal| refusal.message)?;
            membership::open_conversation(state, &name);
            Ok(())
        }
        EntryTarget::Former { room, name } => {
            membership::show_conversation(state, |state| {
                let at = conversation::open(state, room, None);
                state.rooms[at].called = Some(name.clone());
                at
            });
            Ok(())
        }
        EntryTarget::Enter(name) => {
            let name = RoomRef::parse(name).map_err(|refusal| refusal.message)?;
            unknown_room::join(state, name)
        }
        EntryTarget::Act(action) => {
            perform(state, *action);
            Ok(())
        }
        EntryTarget::Command(command) => {
            let name = command.row().name();
            let arguments = arguments(line, *command).unwrap_or_default();
            let line = with_signs(state, &format!("/{name} {arguments}"));
            let line = full_names::resolve(state, &line).map_err(|ambiguous| {
                format!(
                    "that name is ambiguous: write {}",
                    full_names::choices(state, &ambiguous)
                )
            })?;
            commands::run(state, &line[1..])
        }
    }
}

/// Returns the arguments in `line`, if `line` has the form `/COMMAND ARGUMENTS` and COMMAND is one of the names of
/// `command`.
fn arguments(line: &str, command: TerminalCommand) -> Option<&str> {
    let (typed, arguments) = line.strip_prefix('/')?.split_once(char::is_whitespace)?;
    let is_same_command = TerminalCommand::find(typed) == Some(command);
    is_same_command.then(|| arguments.trim())
}

fn wants_arguments(command: TerminalCommand) -> bool {
    let arguments = command.row().arguments;
    !arguments.is_empty() && !arguments.starts_with('[')
}
