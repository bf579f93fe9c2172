//! Loads the directory, and follows people through new names.

use std::time::Duration;

use chat_protocol::requests::{Person, PersonPresence};
use chat_protocol::server::UserInfo;
use chat_protocol::{Uid, request};

use super::notify;
use crate::conversation;
use crate::model::directory::presence_of;
use crate::model::state::State;
use crate::model::state::asking::Topic;

/// The node reports presence only for shared rooms. So the switcher asks again after this time.
const PRESENCE_LASTS: Duration = Duration::from_mins(1);

pub fn request(state: &mut State) {
    let asking = state
        .ask_in_background(request::Directory {
            bounded: Some(true),
            ..Default::default()
        })
        .quietly();
    let _ = asking.about(Topic::Directory).then_all_pages(|state, all| {
        state.directory.apps.extend(all.apps);
        state.directory.is_new = true;
        let on_demand = &mut state.directory.on_demand;
        on_demand.lacks_people = all.partial == Some(true);
        (on_demand.watched, on_demand.prefix) = Default::default();
        // The known people stay until they are fetched again, so that the client notices their new names.
        let mut people = Vec::new();
        if on_demand.lacks_people {
            people.extend(
                state
                    .directory
                    .people
                    .values()
                    .filter(|person| !person.external)
                    .cloned(),
            );
        }
        people.extend(all.people);
        replace(state, people)
    });
}

/// Requests the directory again if its presence may be out of date.
pub fn refresh(state: &mut State) {
    let is_recent = state
        .directory
        .loaded_at
        .is_some_and(|loaded| loaded.is_within_last(PRESENCE_LASTS, state.now));
    if state.counting.has_answer
        && !state.directory.on_demand.lacks_people
        && !is_recent
        && !state.is_asking(Topic::Directory)
    {
        request(state);
    }
}

/// Requests the directory again if an external member meets somebody new, because theirs has only the people of their
/// rooms.
pub fn look_for(state: &mut State, people: Vec<Uid>) {
    let directory = &mut state.directory;
    let known = directory.looked_for.len();
    let unknown = Vec::from_iter(people.into_iter().filter(|uid| !directory.is_member(uid)));
    directory.looked_for.extend(unknown);
    if directory.looked_for.len() > known {
        request(state);
    }
}

/// Replaces the directory with the node's whole list.
fn replace(state: &mut State, people: Vec<Person>) {
    let (removed, people): (Vec<_>, Vec<_>) = people
        .into_iter()
        .partition(|person| person.presence == PersonPresence::Removed);
    state.directory.removed_externals = removed
        .into_iter()
        .filter(|person| person.external)
        .map(|person| person.uid)
        .collect();
    let former = std::mem::take(&mut state.directory.people);
    for person in people.iter().filter(|person| !person.guest) {
        if let Some(known) = former
            .get(&person.uid)
            .filter(|known| known.name != person.name)
        {
            rename(state, &person.uid, &known.name, &person.name);
        }
    }
    let names = people
        .iter()
        .map(|person| (&person.uid, person.name.as_str(), person.name.as_str()));
    notify::follow_names(state, names);
    state.directory.people = people
        .into_iter()
        .map(|person| (person.uid.clone(), person))
        .collect();
    state.directory.loaded_at = Some(state.now);
}

/// Applies the entries that have changed.
pub fn update(state: &mut State, people: Vec<Person>) {
    for person in people {
        let known = state.directory.people.remove(&person.uid);
        let is_removed = person.presence == PersonPresence::Removed;
        if is_removed
            || person.external
            || known
                .as_ref()
                .map_or(!state.directory.on_demand.lacks_people, |known| {
                    known.guest != person.guest
                })
        {
            state
                .rooms
                .iter_mut()
                .for_each(|room| room.details.has_members = false);
        }
        if let Some(known) = known.filter(|known| known.name != person.name && !is_removed) {
            renamed(state, &person.uid, &known.name, &person.name);
        }
        if !is_removed {
            state.directory.people.insert(person.uid.clone(), person);
        } else if person.external {
            state.directory.removed_externals.insert(person.uid);
        }
    }
}

/// Notes that somebody is online. The node announces each new member, so an unknown person is a guest.
pub fn came_online(state: &mut State, user: &UserInfo) {
    let directory = &mut state.directory;
    if directory.loaded_at.is_none() || directory.apps.contains(&user.uid) {
        return;
    }
    if directory.on_demand.lacks_people {
        return directory.set_presence(&user.uid, presence_of(user.away));
    }
    let person = directory
        .people
        .entry(user.uid.clone())
        .or_insert_with(|| Person {
            name: user.name.clone(),
            uid: user.uid.clone(),
            presence: PersonPresence::Online,
            guest: true,
            external: false,
            full_name: None,
            status: None,
            status_until: None,
            dnd_until: None,
            picture: None,
        });
    person.presence = presence_of(user.away);
}

/// Follows a person to a new name, in lists, reactions and conversations, and among the ignored people.
pub fn renamed(state: &mut State, uid: &Uid, from: &str, to: &str) {
    rename(state, uid, from, to);
    notify::follow_names(state, [(uid, from, to)]);
}

fn rename(state: &mut State, uid: &Uid, from: &str, to: &str) {
    if let Some(person) = state.directory.people.get_mut(uid) {
        to.clone_into(&mut person.name);
    }
    for person in state
        .directory
        .groups
        .values_mut()
        .flatten()
        .filter(|person| person.uid == *uid)
    {
        to.clone_into(&mut person.name);
    }
    for room in state.rooms_and_thread() {
        let repliers = room
            .details
            .threads
            .summaries
            .values_mut()
            .flat_map(|summary| &mut summary.people);
        let people = room
            .group
            .iter_mut()
            .flatten()
            .chain(&mut room.details.members)
            .chain(repliers);
        let people = people.map(|person| (&person.uid, &mut person.name));
        let members = room
            .members
            .iter_mut()
            .flatten()
            .map(|member| (&member.uid, &mut member.name));
        for (_, name) in people.chain(members).filter(|(known, _)| *known == uid) {
            to.clone_into(name);
        }
        let reactions = room
            .timeline
            .posts_mut()
            .flat_map(|post| post.message.reactions.values_mut());
        for name in reactions.flatten().filter(|name| *name == from) {
            to.clone_into(name);
        }
    }
    conversation::user_renamed(state, uid, to);
}
