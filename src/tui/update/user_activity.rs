//! Activity of other users apart from messages: joining and leaving, typing, going away, new names and topics.

use chat_protocol::Uid;
use chat_protocol::requests::PersonPresence;
use chat_protocol::server::{
    AwayChanged, MemberInfo, Renamed, TopicChanged, Typing, UserJoined, UserLeft, UserListUpdate,
};

use super::responses;
use crate::conversation::{self, OtherUser};
use crate::model::directory::presence_of;
use crate::model::room::TYPING_ENDS;
use crate::model::state::State;
use crate::people::{directory, notify};
use crate::rooms::room_members;
use crate::text::sanitize::sanitize_text;

/// Returns whether the timeline should show a notice when the user `uid` comes or goes. It does so only for guests.
fn announces_presence(state: &State, uid: &Uid, name: &str) -> bool {
    let directory = &state.directory;
    let is_guest =
        directory.loaded_at.is_some() && directory.is_guest(uid) && !directory.apps.contains(uid);
    is_guest
        && !state.display.hides_joins
        && !state.is_me(uid)
        && !state.filters.ignored.hides(uid, name)
}

pub(super) fn user_join(state: &mut State, joined: UserJoined) {
    directory::came_online(state, &joined.user);
    let now = state.now;
    let told = announces_presence(state, &joined.user.uid, &joined.user.name);
    if let Some(room) = state.find(&joined.room) {
        let is_announced = room.announced_members.remove(&joined.user.uid);
        if told && !is_announced && !room.people.list.contains_key(&joined.user.uid) {
            let name = sanitize_text(&joined.user.name, false);
            room.timeline.add_presence(now, &name, true);
        }
        room.people.put(joined.user);
        room.people.total = joined.total;
    }
}

pub(super) fn user_leave(state: &mut State, left: UserLeft) {
    let has_left_room = left.reason == "leave";
    if !has_left_room {
        state
            .directory
            .set_presence(&left.uid, PersonPresence::Offline);
    }
    let now = state.now;
    let told = announces_presence(state, &left.uid, &left.user);
    if let Some(room) = state.find(&left.room) {
        // If the leaving user was removed from a private room, a note in the room already says so. Add no second
        // notice.
        let is_member = |members: &Vec<MemberInfo>| members.iter().any(|one| one.uid == left.uid);
        if told && room.members.as_ref().is_none_or(is_member) {
            let name = sanitize_text(&left.user, false);
            if has_left_room {
                room.timeline.remove_from_presence(&name);
                room.timeline
                    .add_note(now, format!("{name} left the room"), false);
            } else {
                room.timeline.add_presence(now, &name, false);
            }
        }
        room.people.remove(&left.uid);
        room.people.total = left.total;
        room.typing.remove(&left.uid);
    }
}

pub(super) fn user_list(state: &mut State, update: UserListUpdate, printed_in: Option<&str>) {
    update
        .joined
        .iter()
        .for_each(|user| directory::came_online(state, user));
    for uid in &update.left {
        state.directory.set_presence(uid, PersonPresence::Offline);
    }
    if let Some(room) = state.find(&update.room) {
        match update.users {
            Some(users) => room.people.replace(users, update.total),
            None => {
                update
                    .joined
                    .into_iter()
                    .for_each(|user| room.people.put(user));
                update.left.iter().for_each(|uid| room.people.remove(uid));
                room.people.total = update.total;
            }
        }
    }
    if let Some(room) = printed_in {
        responses::people_list(state, room, update.members.as_deref());
    }
    if let Some(members) = update.members {
        room_members::replace(state, &update.room, members);
    }
}

pub(super) fn away_changed(state: &mut State, away: &AwayChanged) {
    state
        .directory
        .set_presence(&away.uid, presence_of(away.on));
    let room = state.find(&away.room);
    if let Some(user) = room.and_then(|room| room.people.list.get_mut(&away.uid)) {
        user.away = away.on;
    }
}

pub(crate) fn user_renamed(state: &mut State, renamed: &Renamed) {
    let Renamed { uid, from, to } = renamed;
    let now = state.now;
    let mine = state.is_me(uid);
    for room in &mut state.rooms {
        // If the user of this client gets a new name, the node sends this frame twice: to everybody in the room, and to
        // the user's own devices. Add only one note.
        if let Some(user) = room.people.list.get_mut(uid)
            && user.name != *to
        {
            user.name.clone_from(to);
            let from = sanitize_text(from, false);
            let to = sanitize_text(to, false);
            let text = format!("{from} is called {to} now{}", rename_reason(&from, &to));
            room.timeline.add_note(now, text, false);
        }
    }
    if mine && let Some(me) = &mut state.me {
        if me.member {
            // The former name stays reserved for the user, and other people may still address the user by it. So that
            // name must still count as a mention.
            state.directory.own_former_names.push(from.clone());
        }
        me.name.clone_from(to);
        notify::update_own_words(state);
        state.flash_news(format!(
            "you are called {to} now{}",
            rename_reason(from, to)
        ));
        crate::people::team::keep_full_name(state);
    }
    directory::renamed(state, uid, from, to);
}

/// Returns an explanation for a rename such as `bob` to `bob-2`, by which a node resolves a name collision. Returns an
/// empty string for any other rename.
fn rename_reason(from: &str, to: &str) -> &'static str {
    let number = to
        .strip_prefix(from)
        .and_then(|rest| rest.strip_prefix('-'));
    match number {
        Some(number) if number.parse::<u32>().is_ok() => ": two had the same name",
        Some(_) | None => "",
    }
}

pub(super) fn topic_changed(state: &mut State, topic: TopicChanged) {
    let now = state.now;
    if let Some(room) = state.find(&topic.room) {
        // The user who set the topic receives the change twice: as the response and as the broadcast. Ignore the second
        // copy.
        if room.held.covers(&topic.origin, topic.seq) {
            return;
        }
        room.mark_received(&topic.origin, topic.seq);
        let user = sanitize_text(&topic.user, false);
        let has_set = format!("{user} set the topic: ");
        if !topic.topic.is_empty() {
            let text = has_set + &sanitize_text(&topic.topic, false);
            room.timeline.add_note(now, text, false);
        } else if !room.topic.is_empty() {
            // Erasing a person clears their topic in their name, and the frame does not tell the two cases apart.
            room.timeline.remove_notes_beginning_with(&has_set);
            let text = "the topic was cleared".to_owned();
            room.timeline.add_note(now, text, false);
        }
        room.topic = topic.topic;
    }
}

pub(super) fn user_typing(state: &mut State, typing: Typing) {
    if state.filters.ignored.hides(&typing.uid, &typing.user) {
        return;
    }
    let until = state.now + TYPING_ENDS;
    let mine = state.is_me(&typing.uid);
    let other = (!mine).then(|| OtherUser {
        uid: typing.uid.clone(),
        name: Some(typing.user.clone()),
    });
    if let Some(at) = conversation::resolve(state, &typing.room, other.as_ref()) {
        let room = &mut state.rooms[at];
        if typing.on && !mine {
            room.typing.insert(typing.uid, (typing.user, until));
        } else {
            room.typing.remove(&typing.uid);
        }
    }
}
