//! The part of the switcher that needs no table of commands: the rooms and people that match the typed text.

use std::cmp::Reverse;
use std::collections::{HashMap, HashSet};

use chat_protocol::requests::PersonPresence;
use chat_protocol::server::RoomInfo;
use chat_protocol::{RoomName, Uid, UserName};

use crate::model::directory::{group_title, presence_of};
use crate::model::room::{TuiRoom, former_title, room_title};
use crate::model::state::requests::ListPurpose;
use crate::model::state::{Overlay, State, same_name};
use crate::model::switcher::EntryTarget;
use crate::model::switcher::{Switcher, SwitcherEntry};
use crate::people::directory;
use crate::rooms::unknown_room;
use crate::text::fuzzy::FuzzyQuery;
use crate::text::sanitize::sanitize_text;

/// Maximum number of entries that are listed. To find the others, the user types more letters.
pub const ENTRIES_MAX: usize = 300;

/// Maximum number of people that are listed before the user has typed anything, so that rooms and actions follow.
const UNSOUGHT_PEOPLE_MAX: usize = 50;

/// Opens the switcher with the input `#`, which lists the rooms.
pub fn open_at_rooms(state: &mut State) {
    let mut switcher = Box::<Switcher>::default();
    switcher.list.input.insert("#");
    let mut found = find_places(state, "#", &[]);
    found.truncate(ENTRIES_MAX);
    switcher.list.set_items(found);
    show(state, switcher);
}

/// Shows the switcher and requests the list of rooms.
pub fn show(state: &mut State, switcher: Box<Switcher>) {
    state.overlay = Overlay::Switcher(switcher);
    directory::refresh(state);
    state.ask_rooms(ListPurpose::Switcher);
}

/// Returns the rooms and people that match, the best first.
pub fn find_places(state: &State, wanted: &str, others: &[RoomInfo]) -> Vec<SwitcherEntry> {
    if let Some((picked, last)) = wanted.rsplit_once(',') {
        return with_several(state, picked, last);
    }
    let query = FuzzyQuery::new(wanted);
    let mut people = people(state, others);
    if query.is_empty() {
        people.truncate(UNSOUGHT_PEOPLE_MAX);
    }
    let mut all = open_rooms(state);
    all.extend(people);
    all.extend(other_rooms(state, others));
    let nearest = unknown_room::nearest_place(state, wanted.trim()).map(|place| room_title(&place));
    let nearest = all
        .iter()
        .find(|candidate| Some(&candidate.label) == nearest.as_ref())
        .cloned();
    let mut found = rank_places(all, wanted);
    found.extend(by_full_name(state, wanted, &found));
    // In a large chat, a word without a sign may be the name of a person who is not loaded yet.
    let may_be_person =
        state.directory.on_demand.lacks_people && !wanted.trim().starts_with(['#', '@', '&']);
    let unlisted =
        unlisted_entry(wanted, &found).filter(|_| !state.is_external() && !may_be_person);
    found.extend(nearest.filter(|_| found.is_empty()));
    found.extend(unlisted);
    found
}

/// Returns the people whose full name contains the typed text, unless they were `found` by their name.
fn by_full_name(state: &State, wanted: &str, found: &[SwitcherEntry]) -> Vec<SwitcherEntry> {
    let wanted = wanted.trim().trim_start_matches('@').to_lowercase();
    let mut people: Vec<SwitcherEntry> = state
        .directory
        .people
        .values()
        .filter(|person| {
            !wanted.is_empty()
                && person
                    .full_name
                    .as_ref()
                    .is_some_and(|name| name.to_lowercase().contains(&wanted))
        })
        .map(|person| person_entry(state, &person.uid, &person.name, person.presence))
        .filter(|person| found.iter().all(|entry| entry.label != person.label))
        .collect();
    people.sort_by(|one, other| one.label.cmp(&other.label));
    people
}

/// Returns the conversations with the `picked` people and one more, whose name matches `last`.
fn with_several(state: &State, picked: &str, last: &str) -> Vec<SwitcherEntry> {
    let names = picked
        .split(',')
        .map(|name| name.trim().trim_start_matches('@'));
    let picked: Vec<&str> = names.filter(|name| !name.is_empty()).collect();
    let others = known_people(state)
        .into_iter()
        .filter(|(_, name, _)| !picked.iter().any(|picked| same_name(picked, name)));
    let others = others
        .map(|(uid, name, presence)| person_entry(state, uid, name, presence))
        .collect();
    let found = rank_places(others, last).into_iter().map(|other| {
        let names = format!(
            "{}, {}",
            picked.join(", "),
            other.label.trim_start_matches('@')
        );
        SwitcherEntry {
            note: "talk to these people".to_owned(),
            ..entry(EntryTarget::Person(names.replace(' ', "")), &names)
        }
    });
    found.collect()
}

/// Like [`rank_matches`], for rooms and people. An exact name beats every score.
fn rank_places(all: Vec<SwitcherEntry>, typed: &str) -> Vec<SwitcherEntry> {
    let mut found = rank_matches(all, &FuzzyQuery::new(typed));
    found.sort_by_key(|entry| !is_exact_name(entry, typed));
    found
}

/// Returns whether the typed text is the whole name of a room or a person, in any case, with or without its sign.
pub fn is_exact_name(entry: &SwitcherEntry, typed: &str) -> bool {
    let label = entry.label.to_lowercase();
    let typed = typed.trim().to_lowercase();
    label == typed || label.strip_prefix(['#', '&', '@']) == Some(typed.as_str())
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
/// ones, then favourites and the rest. The room on the screen comes last, because the user is already there.
fn open_rooms(state: &State) -> Vec<SwitcherEntry> {
    let mut rooms: Vec<(usize, &TuiRoom)> = state.rooms.iter().enumerate().collect();
    rooms.sort_by_key(|(at, room)| {
        (
            *at == state.active,
            room.personal_unread() == 0,
            room.attention_count() == 0,
            !state.device.favourites.contains(&room.name),
        )
    });
    let entries = rooms.into_iter().map(|(at, room)| SwitcherEntry {
        note: if at == state.active {
            "you are here".to_owned()
        } else if let Some(person) = room
            .with
            .as_ref()
            .and_then(|uid| state.directory.people.get(uid))
        {
            person_note(state, &person.uid, person.presence)
        } else {
            room.topic.clone()
        },
        unread: room.attention_count(),
        urgent: room.personal_unread(),
        ..entry(
            EntryTarget::Open(room.name.clone()),
            &group_label(state, &room.name).unwrap_or_else(|| room.title()),
        )
    });
    entries.collect()
}

/// Returns the label of a conversation of three or more. With `@`, it matches as a person does, and ranks behind one.
fn group_label(state: &State, room: &str) -> Option<String> {
    let people = state.directory.groups.get(room)?;
    Some(format!("@{}", group_title(people)))
}

/// Returns the other people whom the client knows, with those who are online first.
fn known_people(state: &State) -> Vec<(&Uid, &str, PersonPresence)> {
    let listed = state
        .directory
        .people
        .values()
        .map(|person| (&person.uid, (person.name.as_str(), person.presence)));
    let online = state
        .rooms
        .iter()
        .flat_map(|room| room.people.list.values());
    let online = online.map(|user| (&user.uid, (user.name.as_str(), presence_of(user.away))));
    let all: HashMap<_, _> = listed
        .chain(online)
        .filter(|(uid, _)| !state.is_me(uid))
        .collect();
    let mut people: Vec<_> = all
        .into_iter()
        .map(|(uid, (name, presence))| (uid, name, presence))
        .collect();
    people.sort_by_cached_key(|(_, name, presence)| {
        (
            *presence == PersonPresence::Offline,
            *presence == PersonPresence::Away,
            name.to_lowercase(),
        )
    });
    // Several guests may have had the same name, one after the other.
    let mut seen = HashSet::new();
    people.retain(|(_, name, _)| seen.insert(name.to_lowercase()));
    people
}

fn person_entry(state: &State, uid: &Uid, name: &str, presence: PersonPresence) -> SwitcherEntry {
    SwitcherEntry {
        note: person_note(state, uid, presence),
        ..entry(EntryTarget::Person(name.to_owned()), &format!("@{name}"))
    }
}

fn person_note(state: &State, uid: &Uid, presence: PersonPresence) -> String {
    let presence = match presence {
        PersonPresence::Online => "",
        PersonPresence::Away => "away",
        PersonPresence::Offline | PersonPresence::Removed => "offline",
    };
    let profile = state.beside_name(uid);
    let gap = if presence.is_empty() || profile.is_empty() {
        ""
    } else {
        " · "
    };
    format!("{presence}{gap}{profile}")
}

/// Returns the people with whom the user has no open direct conversation, and the user's earlier conversation partners.
fn people(state: &State, others: &[RoomInfo]) -> Vec<SwitcherEntry> {
    let open: HashSet<String> = state
        .rooms
        .iter()
        .filter_map(|room| Some(room.name.strip_prefix('@')?.to_lowercase()))
        .collect();
    let is_open = |name: &str| open.contains(&name.to_lowercase());
    let known = known_people(state);
    let earlier = others
        .iter()
        .filter(|info| info.user.is_none())
        .filter_map(|info| info.room.strip_prefix('@'));
    let earlier =
        earlier.filter(|name| !is_open(name) && known.iter().all(|(_, known, _)| known != name));
    let earlier = earlier.map(|name| SwitcherEntry {
        note: "an earlier conversation".to_owned(),
        ..entry(EntryTarget::Person(name.to_owned()), &format!("@{name}"))
    });
    let known = known.iter().filter(|(_, name, _)| !is_open(name));
    let known = known.map(|(uid, name, presence)| person_entry(state, uid, name, *presence));
    known
        .chain(earlier)
        .chain(former_conversations(state, others))
        .collect()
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
        let mut note = if state.directory.groups.contains_key(&info.room) {
            "an earlier conversation".to_owned()
        } else {
            format!("not joined, {} here", info.total)
        };
        if !info.topic.is_empty() {
            note = format!("{note}, {}", info.topic);
        }
        SwitcherEntry {
            note,
            ..entry(
                EntryTarget::Enter(info.room.clone()),
                &group_label(state, &info.room).unwrap_or_else(|| room_title(&info.room)),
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
        note: "join this room, or create it".to_owned(),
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
