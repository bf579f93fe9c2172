//! The entries of the switcher: rooms, people, actions and commands that match the typed text.

use std::cmp::Reverse;
use std::collections::HashSet;

use crate::protocol::server::RoomInfo;
use crate::protocol::{RoomName, UserName};
use crate::tui::commands::{self, COMMANDS};
use crate::tui::input::keys::{Action, HelpSection};
use crate::tui::model::room::{TuiRoom, former_title, room_title};
use crate::tui::model::state::{State, same_name};
use crate::tui::text::fuzzy::FuzzyQuery;
use crate::tui::text::sanitize::sanitize_text;

/// Maximum number of entries that are listed. To find the others, the user types more letters.
const ENTRIES_MAX: usize = 300;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SwitcherEntry {
    pub target: EntryTarget,
    /// The entry's name, already sanitized for display, so that the indexes in `marks` refer to the shown text.
    pub label: String,
    /// The indexes of the label's visible characters that match the query.
    pub marks: Vec<usize>,
    /// A short description.
    pub note: String,
    /// The keyboard shortcut of the entry's action; empty if there is none.
    pub keys: String,
    pub unread: u32,
    /// The number of unread messages that are meant for this user, such as mentions.
    pub urgent: u32,
}

/// The place or action that an entry leads to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum EntryTarget {
    /// A room or conversation that is already open in the client.
    Open(String),
    Person(String),
    /// A direct conversation with a user whose `name` now belongs to somebody else.
    Former {
        room: String,
        name: String,
    },
    /// A room that the user has yet to join.
    Enter(String),
    Act(Action),
    /// A slash command, by its name.
    Command(&'static str),
}

/// Returns the matching rooms and people, the best first, and below them the matching actions and commands. The first
/// character of the line can restrict the search: `>` to actions and commands, `/` to commands, `#` to rooms, `@` to
/// people.
pub(super) fn find_entries(state: &State, line: &str, others: &[RoomInfo]) -> Vec<SwitcherEntry> {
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
        let mut all = open_rooms(state);
        all.extend(people(state, others));
        all.extend(other_rooms(state, others));
        found = rank_matches(all, &query);
        found.extend(unlisted_entry(wanted, &found));
    }
    if doings {
        let mut all = actions(state);
        let (called, others): (Vec<SwitcherEntry>, Vec<SwitcherEntry>) = slash_commands()
            .into_iter()
            .partition(|entry| is_typed_command(entry, wanted));
        // A command comes first if the user has typed its full name or alias.
        found.splice(0..0, called);
        all.extend(others);
        found.extend(rank_matches(all, &query));
    }
    found.truncate(ENTRIES_MAX);
    found
}

/// Returns the entries that match, the best first. Among entries with the same score, a shorter label comes first.
/// Remaining ties keep their order.
fn rank_matches(all: Vec<SwitcherEntry>, query: &FuzzyQuery) -> Vec<SwitcherEntry> {
    if query.is_empty() {
        return all;
    }
    let fits = all.into_iter().filter_map(|mut entry| {
        let fit = query.match_name(&entry.label)?;
        entry.marks = fit.positions;
        Some((fit.score, entry))
    });
    let mut fits: Vec<(u32, SwitcherEntry)> = fits.collect();
    fits.sort_by_key(|(score, entry)| (Reverse(*score), entry.label.chars().count()));
    fits.into_iter().map(|(_, entry)| entry).collect()
}

/// Returns the open rooms and conversations, sorted: those with unread mentions or direct messages, then other unread
/// ones, then the rest. The room on the screen comes last, because the user is already there.
fn open_rooms(state: &State) -> Vec<SwitcherEntry> {
    let mut rooms: Vec<(usize, &TuiRoom)> = state.rooms.iter().enumerate().collect();
    rooms.sort_by_key(|(at, room)| {
        (
            *at == state.active,
            room.personal_unread() == 0,
            room.attention_count() == 0,
        )
    });
    let entries = rooms.into_iter().map(|(at, room)| SwitcherEntry {
        note: if at == state.active {
            "you are here".to_owned()
        } else {
            room.topic.clone()
        },
        unread: room.attention_count(),
        urgent: room.personal_unread(),
        ..entry(EntryTarget::Open(room.name.clone()), &room.title())
    });
    entries.collect()
}

/// Returns the people with whom the user has no open direct conversation. The candidates are the people in the open
/// rooms and the user's earlier conversation partners.
fn people(state: &State, others: &[RoomInfo]) -> Vec<SwitcherEntry> {
    let is_open = |name: &str| {
        let mut open = state
            .rooms
            .iter()
            .filter_map(|room| room.name.strip_prefix('@'));
        open.any(|other| same_name(other, name))
    };
    let mut seen = HashSet::new();
    let mut people: Vec<(String, &'static str)> = Vec::new();
    for user in state
        .rooms
        .iter()
        .flat_map(|room| room.people.list.values())
    {
        if !state.is_me(&user.uid) && seen.insert(user.uid.clone()) {
            people.push((user.name.clone(), if user.away { "away" } else { "" }));
        }
    }
    let conversations = others.iter().filter(|info| info.user.is_none());
    let conversations = conversations.filter_map(|info| info.room.strip_prefix('@'));
    for name in conversations {
        if !people.iter().any(|(known, _)| same_name(known, name)) {
            people.push((name.to_owned(), "an earlier conversation"));
        }
    }
    people.retain(|(name, _)| !is_open(name));
    people.sort_by_cached_key(|(name, note)| (*note, name.to_lowercase()));
    let entries = people.into_iter().map(|(name, note)| SwitcherEntry {
        note: note.to_owned(),
        ..entry(EntryTarget::Person(name.clone()), &format!("@{name}"))
    });
    entries.chain(former_conversations(state, others)).collect()
}

/// Returns earlier conversations with people whose names now belong to somebody else.
fn former_conversations<'a>(
    state: &'a State,
    others: &'a [RoomInfo],
) -> impl Iterator<Item = SwitcherEntry> + 'a {
    let closed = others
        .iter()
        .filter(|info| state.index_of(&info.room).is_none());
    closed.filter_map(|info| {
        let name = info.user.as_ref()?;
        let target = EntryTarget::Former {
            room: info.room.clone(),
            name: name.clone(),
        };
        Some(SwitcherEntry {
            note: "an earlier conversation".to_owned(),
            ..entry(target, &former_title(name))
        })
    })
}

/// Returns the rooms that this user has not joined, those with the most people first.
fn other_rooms(state: &State, others: &[RoomInfo]) -> Vec<SwitcherEntry> {
    let mut rooms: Vec<&RoomInfo> = others
        .iter()
        .filter(|info| !info.room.starts_with('@') && state.index_of(&info.room).is_none())
        .collect();
    rooms.sort_by_key(|info| (Reverse(info.total), info.room.as_str()));
    let entries = rooms.into_iter().map(|info| {
        let mut note = format!("{} here", info.total);
        if !info.topic.is_empty() {
            note = format!("{note}, {}", info.topic);
        }
        SwitcherEntry {
            note,
            ..entry(
                EntryTarget::Enter(info.room.clone()),
                &room_title(&info.room),
            )
        }
    });
    entries.collect()
}

/// Returns an entry for a room or person that the client does not know, so that the user can go there anyway. Returns
/// `None` if `wanted` is not a valid name, or if `found` already has an entry with that name. A name without the prefix
/// `#` or `@` gets an entry only if `found` is empty.
fn unlisted_entry(wanted: &str, found: &[SwitcherEntry]) -> Option<SwitcherEntry> {
    let wanted = wanted.trim_end();
    let known = |title: &str| found.iter().any(|entry| entry.label == title);
    if let Some(name) = wanted.strip_prefix('@') {
        let name = UserName::parse(name).ok()?.to_string();
        let title = format!("@{name}");
        return (!known(&title)).then(|| SwitcherEntry {
            note: "talk to this person".to_owned(),
            ..entry(EntryTarget::Person(name), &title)
        });
    }
    if !found.is_empty() && !wanted.starts_with('#') {
        return None;
    }
    let name = RoomName::parse(wanted.trim_start_matches('#')).ok()?;
    let title = room_title(name.as_str());
    (!known(&title)).then(|| SwitcherEntry {
        note: "enter this room, or create it".to_owned(),
        ..entry(EntryTarget::Enter(name.to_string()), &title)
    })
}

/// Returns the actions from the table of key bindings, except those that edit the text being typed.
fn actions(state: &State) -> Vec<SwitcherEntry> {
    let listed = state.keys.labelled().filter(|(binding, _)| {
        let wanted = match binding.topic {
            HelpSection::Reading | HelpSection::Rooms | HelpSection::Program => true,
            HelpSection::Writing => matches!(binding.action, Action::EditLast | Action::Resend),
            HelpSection::Monitoring | HelpSection::Choosing | HelpSection::Selecting => false,
        };
        let here = matches!(
            binding.action,
            Action::Switcher
                | Action::Cancel
                | Action::Interrupt
                | Action::NewestOrEnd
                | Action::Room(_)
        );
        wanted && !here && !binding.help.is_empty()
    });
    let entries = listed.map(|(binding, keys)| SwitcherEntry {
        keys,
        ..entry(EntryTarget::Act(binding.action), binding.help)
    });
    entries.collect()
}

fn slash_commands() -> Vec<SwitcherEntry> {
    let entries = COMMANDS.iter().map(|command| {
        let label = format!("/{} {}", command.names[0], command.arguments);
        SwitcherEntry {
            note: command.help.to_owned(),
            ..entry(EntryTarget::Command(command.names[0]), label.trim_end())
        }
    });
    entries.collect()
}

fn entry(target: EntryTarget, label: &str) -> SwitcherEntry {
    SwitcherEntry {
        target,
        label: sanitize_text(label, false),
        marks: Vec::new(),
        note: String::new(),
        keys: String::new(),
        unread: 0,
        urgent: 0,
    }
}

fn is_typed_command(entry: &SwitcherEntry, typed: &str) -> bool {
    let EntryTarget::Command(name) = &entry.target else {
        return false;
    };
    let Some(typed) = typed.strip_prefix('/') else {
        return false;
    };
    commands::find(typed).is_some_and(|command| command.names[0] == *name)
}
