//! The members of private rooms. Only members can read a private room, and they stay members while offline.

use chat_protocol::RoomRef;
use chat_protocol::request;
use chat_protocol::server::MemberInfo;

use crate::model::state::{RoomRequest, State};
use crate::text::sanitize::sanitize_text;

/// Requests the members of a private room that this client has just joined.
pub fn request(state: &mut State, room: &str) {
    let Ok(reference @ RoomRef::Private(_)) = RoomRef::parse(room) else {
        return;
    };
    let _ = state
        .ask_in_background(request::Who { room: reference })
        .for_room(room, RoomRequest::Members);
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
