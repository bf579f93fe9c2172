//! In a large chat, asks for the people whom the screen shows, and for the people and rooms whose names the user types.

use std::collections::BTreeSet;
use std::time::Duration;

use chat_protocol::accounts::UserRef;
use chat_protocol::requests::FOUND_USERS_MAX;
use chat_protocol::server::RoomInfo;
use chat_protocol::{Uid, request};

use super::{directory, full_names, members};
use crate::model::state::asking::{Failure, Topic};
use crate::model::state::{Overlay, State};

/// Beyond this many people, the client names those on the screen again, because the node forgets the oldest.
const WATCHED_MAX: usize = 2 * FOUND_USERS_MAX;

/// After a failure, the client waits this long.
const RETRY_AFTER: Duration = Duration::from_secs(2);

/// These commands take a name without a sign. Others may take a secret, which must not leave before the user sends it.
const NAMING_COMMANDS: [&str; 7] = [
    "/msg ", "/whois ", "/join ", "/invite ", "/add ", "/ignore ", "/ban ",
];

/// The client calls this after each event.
pub fn request(state: &mut State) {
    let on_demand = &state.directory.on_demand;
    let waits = on_demand
        .failed_at
        .is_some_and(|at| at.is_within_last(RETRY_AFTER, state.now));
    if (on_demand.lacks_people || on_demand.lacks_rooms)
        && !waits
        && state.is_online()
        && !state.is_asking(Topic::OnDemand)
    {
        find_typed(state);
        if state.directory.on_demand.lacks_people {
            watch_shown(state);
        }
    }
}

/// Returns whether the node may still find more for the typed name.
pub fn is_searching(state: &State) -> bool {
    let on_demand = &state.directory.on_demand;
    let word = typed_name(state);
    (on_demand.lacks_people || on_demand.lacks_rooms)
        && state.is_online()
        && !word.is_empty()
        && (on_demand.prefix != word || state.is_asking(Topic::OnDemand))
}

fn watch_shown(state: &mut State) {
    let shown = shown_people(state);
    let watched = &mut state.directory.on_demand.watched;
    if watched.len() > WATCHED_MAX {
        watched.clear();
    }
    let users = Vec::from_iter(
        shown
            .into_iter()
            .filter(|uid| watched.insert(uid.clone()))
            .map(UserRef::Uid),
    );
    if !users.is_empty() {
        let asking = state.ask_in_background(request::FindUsers {
            users,
            watch: Some(true),
        });
        let _ = asking
            .about(Topic::OnDemand)
            .on_failure(retry)
            .then(|state, found| directory::update(state, found.people));
    }
}

fn shown_people(state: &State) -> BTreeSet<Uid> {
    let rows = usize::from(state.window.size.1);
    let mut shown = Vec::from_iter(state.me.iter().map(|me| &me.uid));
    if let Some(room) = state.room() {
        shown.extend(&room.with);
        shown.extend(
            room.timeline
                .messages_newest_first()
                .take(rows)
                .map(|message| &message.uid),
        );
        shown.extend(
            members::listed(state, room)
                .iter()
                .take(rows)
                .map(|member| member.uid),
        );
    }
    shown.extend(state.rooms.iter().filter_map(|room| room.with.as_ref()));
    shown.into_iter().take(FOUND_USERS_MAX).cloned().collect()
}

fn find_typed(state: &mut State) {
    let word = typed_name(state);
    let on_demand = &mut state.directory.on_demand;
    let name = word.trim_start_matches(['@', '#', '&']);
    if std::mem::replace(&mut on_demand.prefix, word.clone()) == word || name.is_empty() {
        return;
    }
    let lacks_people = on_demand.lacks_people;
    let lacks_rooms = on_demand.lacks_rooms;
    let prefix = Some(name.to_owned());
    if lacks_people && !word.starts_with(['#', '&']) {
        let asking = state.ask_node(request::Directory {
            prefix: prefix.clone(),
            ..Default::default()
        });
        let _ = asking
            .about(Topic::OnDemand)
            .on_failure(retry)
            .then(|state, found| {
                state.directory.on_demand.has_matches = true;
                directory::update(state, found.people)
            });
    }
    if lacks_rooms && !word.starts_with(['@', '&']) {
        let asking = state.ask_node(request::BrowseRooms {
            prefix,
            ..Default::default()
        });
        let _ = asking
            .about(Topic::OnDemand)
            .on_failure(retry)
            .then(|state, found| add_rooms(state, found.rooms));
    }
}

/// Returns the switcher's input unless it is a command, or the word before the cursor if it has a sign or follows a command.
fn typed_name(state: &State) -> String {
    if let Overlay::Switcher(switcher) = &state.overlay {
        let line = switcher.list.input.text();
        let name = line
            .rsplit(',')
            .next()
            .filter(|_| !line.trim_start().starts_with(['/', '>']));
        return name.unwrap_or_default().trim().to_owned();
    }
    let text = state
        .room()
        .map(|room| room.composer.before_cursor())
        .unwrap_or_default();
    let word = text.rsplit([' ', '\n', ',']).next().unwrap_or_default();
    let is_argument = NAMING_COMMANDS
        .iter()
        .any(|command| text.starts_with(command) && text.len() == command.len() + word.len());
    let is_name = word.starts_with(['@', '#']) || is_argument;
    if is_name {
        word.to_owned()
    } else {
        // Only the continuation of a known first name leaves the client before the text is sent.
        let has_first_name = |begun: &&str| {
            begun.split_once(' ').is_some_and(|(first, rest)| {
                !rest.contains(' ')
                    && !full_names::beginning_with(state, &format!("{} ", &first[1..])).is_empty()
            })
        };
        full_names::begun_in(&text)
            .filter(has_first_name)
            .unwrap_or_default()
            .to_owned()
    }
}

fn add_rooms(state: &mut State, mut rooms: Vec<RoomInfo>) {
    rooms.retain(|info| !info.private);
    state
        .room_list
        .names
        .retain(|known| rooms.iter().all(|info| info.room != *known));
    state
        .room_list
        .names
        .extend(rooms.iter().map(|info| info.room.clone()));
    if let Overlay::Switcher(switcher) = &mut state.overlay {
        switcher
            .server_rooms
            .retain(|known| rooms.iter().all(|info| info.room != known.room));
        switcher.server_rooms.extend(rooms);
        state.directory.on_demand.has_matches = true;
    }
}

fn retry(state: &mut State, _: Failure) {
    let on_demand = &mut state.directory.on_demand;
    (on_demand.watched, on_demand.prefix) = Default::default();
    on_demand.failed_at = Some(state.now);
}
