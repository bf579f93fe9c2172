//! Opens the switcher, and fills its list: rooms and people, and below them the actions and commands.

use chat_protocol::server::RoomInfo;
use chat_protocol::slash_commands::TerminalCommand;

use crate::dialogs::switcher::{
    ENTRIES_MAX, entry, find_places, is_exact_name, rank_matches, show,
};
use crate::input::keys::{Action, HelpSection};
use crate::layout;
use crate::model::state::{Overlay, State};
use crate::model::switcher::{EntryTarget, Switcher, SwitcherEntry};
use crate::text::fuzzy::FuzzyQuery;

impl Switcher {
    /// Moves the selection. A single step past an end of the list wraps around.
    pub(super) fn move_by(&mut self, by: isize, size: (u16, u16)) {
        let last = self.list.found.len().saturating_sub(1);
        match (by, self.list.at) {
            (-1, 0) => self.list.choose(last, in_sight(size)),
            (1, at) if at == last => self.list.choose(0, in_sight(size)),
            _ => self.list.move_by(by, in_sight(size)),
        }
    }

    /// Lists the entries that match the input.
    pub(super) fn find(&mut self, state: &State) {
        let found = find_entries(state, &self.list.input.text(), &self.server_rooms);
        self.list.set_items(found);
    }
}

/// Returns the number of entries that fit on the screen.
pub fn in_sight(size: (u16, u16)) -> usize {
    usize::from(layout::switcher(size).list.height)
}

/// Opens the switcher and requests the list of rooms.
pub fn open(state: &mut State) {
    open_with(state, "")
}

/// Opens the switcher with an initial input.
pub fn open_with(state: &mut State, typed: &str) {
    let mut switcher = Box::<Switcher>::default();
    switcher.list.input.insert(typed);
    switcher.find(state);
    show(state, switcher);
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
        switcher
            .list
            .choose(at.unwrap_or(0), in_sight(state.window.size));
    });
}

/// Calls `change` with the switcher and the state. The switcher is a part of the state, so this function takes it out
/// before the call and puts it back afterwards.
pub(super) fn update_switcher(state: &mut State, change: impl FnOnce(&mut Switcher, &State)) {
    let mut overlay = std::mem::take(&mut state.overlay);
    if let Overlay::Switcher(switcher) = &mut overlay {
        change(switcher, state);
    }
    state.overlay = overlay;
}

/// Returns the matching rooms and people, the best first, and below them the matching actions and commands. The first
/// character of the line can restrict the search: `>` to actions and commands, `/` to commands, `#` to rooms, `@` to
/// people.
fn find_entries(state: &State, line: &str, others: &[RoomInfo]) -> Vec<SwitcherEntry> {
    let line = line.trim_start();
    let (places, doings, wanted) = match line.chars().next() {
        Some('>') => (false, true, &line[1..]),
        // The search uses only the command's name, not its arguments.
        Some('/') => (false, true, line.split(' ').next().unwrap_or(line)),
        Some('#' | '@') => (true, false, line),
        Some(_) | None => (true, true, line),
    };
    let query = FuzzyQuery::new(wanted);
    let mut found = Vec::new();
    if places {
        found = find_places(state, wanted, others);
    }
    if doings {
        let mut all = actions(state);
        let (called, others): (Vec<SwitcherEntry>, Vec<SwitcherEntry>) = slash_commands()
            .into_iter()
            .partition(|entry| is_typed_command(entry, wanted));
        // A command whose full name or alias the user has typed comes first, except after a place with that name.
        let exact = found
            .iter()
            .take_while(|entry| is_exact_name(entry, wanted))
            .count();
        found.splice(exact..exact, called);
        all.extend(others);
        found.extend(rank_matches(all, &query));
    }
    found.truncate(ENTRIES_MAX);
    found
}

/// Returns the actions from the table of key bindings, except those that edit the text being typed.
fn actions(state: &State) -> Vec<SwitcherEntry> {
    let listed = state.keys.labelled().filter(|(binding, _)| {
        let action = binding.action;
        let wanted = match binding.topic {
            HelpSection::Reading | HelpSection::Rooms | HelpSection::Program => true,
            HelpSection::Writing => matches!(
                action,
                Action::EditLast
                    | Action::Resend
                    | Action::Attach
                    | Action::Detach
                    | Action::Editor
            ),
            HelpSection::Monitoring | HelpSection::Choosing | HelpSection::Selecting => false,
        };
        let is_useless_here = matches!(
            action,
            Action::Switcher
                | Action::Cancel
                | Action::Interrupt
                | Action::NewestOrEnd
                | Action::Room(_)
                | Action::AltPrefix
        );
        wanted && !is_useless_here && !binding.help.is_empty()
    });
    let entries = listed.map(|(binding, keys)| SwitcherEntry {
        keys,
        ..entry(EntryTarget::Act(binding.action), binding.help)
    });
    entries.collect()
}

fn slash_commands() -> Vec<SwitcherEntry> {
    let entries = TerminalCommand::ALL.iter().map(|&command| {
        let row = command.row();
        SwitcherEntry {
            note: row.help.to_owned(),
            ..entry(EntryTarget::Command(command), &format!("/{}", row.usage()))
        }
    });
    entries.collect()
}

fn is_typed_command(entry: &SwitcherEntry, typed: &str) -> bool {
    let EntryTarget::Command(command) = entry.target else {
        return false;
    };
    let Some(typed) = typed.strip_prefix('/') else {
        return false;
    };
    TerminalCommand::find(typed) == Some(command)
}
