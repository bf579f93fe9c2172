//! The part of the switcher that needs no table of commands: the rooms and people that match the typed text.

use std::cmp::Reverse;
use std::collections::HashSet;

use crate::protocol::server::RoomInfo;
use crate::protocol::{ClientFrame, RoomName, UserName};
use crate::tui::model::event::Effect;
use crate::tui::model::room::{TuiRoom, former_title, room_title};
use crate::tui::model::state::{Overlay, PendingRequest, State, same_name};
use crate::tui::model::switcher::EntryTarget;
pub use crate::tui::model::switcher::{Switcher, SwitcherEntry};
use crate::tui::text::fuzzy::FuzzyQuery;
use crate::tui::text::sanitize::sanitize_text;

/// Maximum number of entries that are listed. To find the others, the user types more letters.
pub const ENTRIES_MAX: usize = 300;

/// Opens the switcher with the input `#`, which lists the rooms.
pub fn open_at_rooms(state: &mut State) -> Vec<Effect> {
    let mut switcher = Box::<Switcher>::default();
    switcher.list.input.insert("#");
    let mut found = find_places(state, "#", &[]);
    found.truncate(ENTRIES_MAX);
    switcher.list.set_items(found);
    show(state, switcher)
}

/// Shows the switcher and requests the list of rooms.
pub fn show(state: &mut State, switcher: Box<Switcher>) -> Vec<Effect> {
    state.overlay = Overlay::Switcher(switcher);
    if state.is_online() {
        return vec![state.send_request(PendingRequest::Switcher, ClientFrame::Rooms)];
    }
    Vec::new()
}

/// Returns the rooms and people that match, the best first.
pub fn find_places(state: &State, wanted: &str, others: &[RoomInfo]) -> Vec<SwitcherEntry> {
    let mut all = open_rooms(state);
    all.extend(people(state, others));
    all.extend(other_rooms(state, others));
    let mut found = rank_matches(all, &FuzzyQuery::new(wanted));
    found.extend(unlisted_entry(wanted, &found));
    found
}

/// Returns the entries that match, the best first. Among entries with the same score, a shorter label comes first.
/// Remaining ties keep their order.
pub fn rank_matches(all: Vec<SwitcherEntry>, query: &FuzzyQuery) -> Vec<SwitcherEntry> {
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

pub fn entry(target: EntryTarget, label: &str) -> SwitcherEntry {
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
