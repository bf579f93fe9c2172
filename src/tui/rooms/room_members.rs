//! The members of private rooms. Only members can read a private room, and they stay members while offline.

use std::collections::BTreeSet;

use chat_markup::{mentions_in, prose};
use chat_protocol::limits::ROOM_USERS_LISTED;
use chat_protocol::request;
use chat_protocol::server::MemberInfo;
use chat_protocol::{RoomRef, Uid};

use crate::model::event::Effect;
use crate::model::state::{RoomRequest, State, same_name};
use crate::text::sanitize::sanitize_text;

/// Requests the members of a private room that this client has just joined.
pub fn request(state: &mut State, room: &str) -> Option<Effect> {
    let Ok(reference @ RoomRef::Private(_)) = RoomRef::parse(room) else {
        return None;
    };
    state
        .ask_in_background(request::Who { room: reference })
        .for_room(room, RoomRequest::Members)
        .ok()?
        .pop()
}

/// Stores the list of members that a node has sent. If the client had an earlier list, adds notes to the timeline about
/// new and former members.
pub fn replace(state: &mut State, room: &str, members: Vec<MemberInfo>) {
    let now = state.now;
    let me = state.me.as_ref().map(|me| me.uid.clone());
    let Some(room) = state.find(room) else {
        return;
    };
    let former = room.members.replace(members.clone());
    let Some(former) = former else { return };
    let is_other = |person: &&MemberInfo| Some(&person.uid) != me.as_ref();
    let is_new = |person: &&MemberInfo| former.iter().all(|other| other.uid != person.uid);
    let is_gone = |person: &&MemberInfo| members.iter().all(|other| other.uid != person.uid);
    let added = members.iter().filter(is_new).filter(is_other);
    let removed = former.iter().filter(is_gone).filter(is_other);
    let added = added.map(|person| (person, "is a member now"));
    let removed = removed.map(|person| (person, "is not a member any more"));
    for (person, change) in added.chain(removed) {
        let name = sanitize_text(&person.name, false);
        room.timeline.remove_from_presence(&name);
        room.timeline
            .add_note(now, format!("{name} {change}"), false);
        if !room.people.list.contains_key(&person.uid) {
            room.announced_members.insert(person.uid.clone());
        }
    }
}

/// Returns a warning if `text` mentions people who are not members of the shown room and so cannot read it.
pub fn describe_missing_readers(state: &State, text: &str) -> Option<String> {
    let members = state.room()?.members.as_ref()?;
    // For larger rooms, nodes do not announce new members, so the list may be out of date.
    if members.len() >= ROOM_USERS_LISTED || !text.contains('@') {
        return None;
    }
    let pieces = prose(&sanitize_text(text, true));
    let is_mentioned = |name: &str| {
        let mut places = pieces.iter().flat_map(|piece| {
            let found = mentions_in(piece, name).into_iter();
            found.map(|place| &piece[place])
        });
        places.any(|mention| mention.starts_with('@'))
    };
    let is_member = |uid: Option<&Uid>, name: &str| {
        let mut members = members.iter();
        members.any(|member| Some(&member.uid) == uid || same_name(&member.name, name))
    };
    let rooms = state.rooms.iter();
    let present = rooms.clone().flat_map(|room| room.people.list.values());
    let present = present.map(|person| (Some(&person.uid), person.name.as_str()));
    let direct = rooms.filter_map(|room| Some((room.with.as_ref(), room.name.strip_prefix('@')?)));
    let listed = state
        .directory
        .people
        .values()
        .filter(|person| !person.guest);
    let listed = listed.map(|person| (Some(&person.uid), person.name.as_str()));
    let missing: BTreeSet<&str> = (present.chain(direct).chain(listed))
        .filter(|(uid, name)| is_mentioned(name) && !is_member(*uid, name))
        .map(|(_, name)| name)
        .collect();
    let verb = if missing.len() == 1 { "is" } else { "are" };
    let names = missing.into_iter().map(|name| sanitize_text(name, false));
    let names = names.collect::<Vec<_>>().join(", ");
    (!names.is_empty()).then(|| format!("{names} {verb} not in this room and cannot read this"))
}
