//! The switcher, a panel in which the user finds rooms, people, actions and commands by typing a few letters. The list
//! below its input line is built from the open rooms, the known people, the node's room list, the key bindings and the
//! slash commands.
//!
//! Typing rebuilds the list, but arriving messages do not, so that the selected entry stays in place.

use crossterm::event::KeyEvent;
use ratatui::layout::Position;

use self::entries::find_entries;
pub use crate::deprecated_aliases::shared_type_names::switcher::*;
pub use crate::deprecated_aliases::tui::switcher::*;
use crate::protocol::server::RoomInfo;
use crate::protocol::{ClientFrame, RoomRef, UserName};
use crate::tui::commands::{self, Outcome};
use crate::tui::input::keys::Action;
use crate::tui::input::picker::{Picker, PickerAction};
use crate::tui::model::event::Effect;
use crate::tui::model::layout;
use crate::tui::model::state::{Overlay, PendingRequest, State};
use crate::tui::monitor;
use crate::tui::reading::navigation;
use crate::tui::rooms::{conversation, membership};
use crate::tui::update::actions::perform;

mod entries;

pub use self::entries::{EntryTarget, SwitcherEntry};

#[derive(Clone, Debug, Default)]
pub struct Switcher {
    pub list: Picker<SwitcherEntry>,
    /// The rooms that the node has listed.
    server_rooms: Vec<RoomInfo>,
}

impl Switcher {
    /// Moves the selection. A single step past an end of the list wraps around.
    fn move_by(&mut self, by: isize, size: (u16, u16)) {
        let last = self.list.found.len().saturating_sub(1);
        match (by, self.list.at) {
            (-1, 0) => self.list.choose(last, in_sight(size)),
            (1, at) if at == last => self.list.choose(0, in_sight(size)),
            _ => self.list.move_by(by, in_sight(size)),
        }
    }

    /// Lists the entries that match the input.
    fn find(&mut self, state: &State) {
        let found = find_entries(state, &self.list.input.text(), &self.server_rooms);
        self.list.set_items(found);
    }
}

/// Returns the number of entries that fit on the screen.
pub fn in_sight(size: (u16, u16)) -> usize {
    usize::from(layout::switcher(size).list.height)
}

/// Opens the switcher and requests the list of rooms.
pub fn open(state: &mut State) -> Vec<Effect> {
    open_with(state, "")
}

/// Opens the switcher with an initial input.
pub fn open_with(state: &mut State, typed: &str) -> Vec<Effect> {
    let mut switcher = Box::<Switcher>::default();
    switcher.list.input.insert(typed);
    switcher.find(state);
    state.overlay = Overlay::Switcher(switcher);
    if state.is_online() {
        return vec![state.send_request(PendingRequest::Switcher, ClientFrame::Rooms)];
    }
    Vec::new()
}

/// Rebuilds the entries from the node's list of rooms. If the user has moved the selection away from the first row, the
/// same entry stays selected.
pub fn apply_rooms(state: &mut State, rooms: &[RoomInfo]) {
    update_switcher(state, |switcher, state| {
        switcher.server_rooms = rooms.to_vec();
        let chosen = switcher.list.chosen().filter(|_| switcher.list.at > 0);
        let chosen = chosen.map(|entry| entry.target.clone());
        switcher.find(state);
        let mut found = switcher.list.found.iter();
        let at = found.position(|entry| Some(&entry.target) == chosen.as_ref());
        switcher.list.choose(at.unwrap_or(0), in_sight(state.size));
    });
}

pub fn press(state: &mut State, key: &KeyEvent) -> Vec<Effect> {
    let Overlay::Switcher(switcher) = &mut state.overlay else {
        return Vec::new();
    };
    let pressed = if state.keys.action(key) == Some(Action::Switcher) {
        PickerAction::Close
    } else {
        let in_sight = in_sight(state.size);
        switcher.list.press(&state.keys, key, in_sight)
    };
    handle_pressed(state, pressed)
}

pub fn insert_text(state: &mut State, text: &str) -> Vec<Effect> {
    let Overlay::Switcher(switcher) = &mut state.overlay else {
        return Vec::new();
    };
    let pressed = switcher.list.insert(text);
    handle_pressed(state, pressed)
}

pub fn click(state: &mut State, at: Position) -> Vec<Effect> {
    let Overlay::Switcher(switcher) = &mut state.overlay else {
        return Vec::new();
    };
    let pressed = switcher.list.click(at, &layout::switcher(state.size), 1);
    handle_pressed(state, pressed)
}

fn handle_pressed(state: &mut State, pressed: PickerAction) -> Vec<Effect> {
    match pressed {
        PickerAction::Accept => return accept(state),
        PickerAction::Close => state.overlay = Overlay::None,
        PickerAction::Move(by) => {
            update_switcher(state, |switcher, state| switcher.move_by(by, state.size))
        }
        PickerAction::Typed => update_switcher(state, Switcher::find),
        PickerAction::Program(effect) => return vec![effect],
        PickerAction::Nothing => {}
    }
    Vec::new()
}

/// Calls `change` with the switcher and the state. The switcher is a part of the state, so this function takes it out
/// before the call and puts it back afterwards.
fn update_switcher(state: &mut State, change: impl FnOnce(&mut Switcher, &State)) {
    let mut overlay = std::mem::take(&mut state.overlay);
    if let Overlay::Switcher(switcher) = &mut overlay {
        change(switcher, state);
    }
    state.overlay = overlay;
}

fn accept(state: &mut State) -> Vec<Effect> {
    let Overlay::Switcher(switcher) = &mut state.overlay else {
        return Vec::new();
    };
    let Some(entry) = switcher.list.chosen() else {
        return Vec::new();
    };
    let target = entry.target.clone();
    let line = switcher.list.input.text();
    if let EntryTarget::Command(name) = target {
        let arguments = arguments(&line, name);
        if arguments.is_none() && wants_arguments(name) {
            switcher.list.input.set_text(&format!("/{name} "));
            update_switcher(state, Switcher::find);
            return Vec::new();
        }
    }
    state.overlay = Overlay::None;
    let outcome = open_target(state, &target, &line);
    state.flash_if_failed(outcome)
}

fn open_target(state: &mut State, target: &EntryTarget, line: &str) -> Outcome {
    let in_pane = matches!(
        target,
        EntryTarget::Act(Action::Monitor | Action::Help | Action::Redraw | Action::Quit)
    );
    if state.monitor.open && !in_pane {
        monitor::toggle(state);
    }
    match target {
        EntryTarget::Open(name) => match state.index_of(name) {
            Some(at) => Ok(navigation::show_room(state, at)),
            None => Err(format!("you are not in {name} any more")),
        },
        EntryTarget::Person(name) => {
            let name = UserName::parse(name).map_err(|refusal| refusal.message)?;
            Ok(membership::open_conversation(state, &name))
        }
        EntryTarget::Former { room, name } => Ok(conversation::show(state, |state| {
            let at = conversation::open(state, room, None);
            state.rooms[at].called = Some(name.clone());
            at
        })),
        EntryTarget::Enter(name) => {
            let name = RoomRef::parse(name).map_err(|refusal| refusal.message)?;
            Ok(membership::enter(state, &name))
        }
        EntryTarget::Act(action) => Ok(perform(state, *action)),
        EntryTarget::Command(name) => {
            let arguments = arguments(line, name).unwrap_or_default();
            commands::run(state, &format!("{name} {arguments}"))
        }
    }
}

/// Returns the arguments in `line`, if `line` has the form `/COMMAND ARGUMENTS` and COMMAND is `name` or one of its
/// aliases.
fn arguments<'a>(line: &'a str, name: &str) -> Option<&'a str> {
    let (typed, arguments) = line.strip_prefix('/')?.split_once(char::is_whitespace)?;
    let is_it = commands::find(typed)?.names[0] == name;
    is_it.then(|| arguments.trim())
}

fn wants_arguments(name: &str) -> bool {
    commands::find(name)
        .is_some_and(|command| !command.arguments.is_empty() && !command.arguments.starts_with('['))
}
