//! Handles the node's responses to the client's requests.

use chat_protocol::health::ALARMS_APP_UID;
use chat_protocol::requests::PersonPresence;
use chat_protocol::server::{History, MemberInfo, RoomInfo};
use chat_protocol::{Ts, Uid};

use crate::controls::switcher;
use crate::conversation;
use crate::model::room::former_title;
use crate::model::state::requests::ListPurpose;
use crate::model::state::{ConnectionState, Destination, RoomRequest, State};
use crate::people::members;
use crate::reading::replies;
use crate::reading::{jump, reader, refresh, selection};
use crate::text::sanitize::sanitize_text;

/// Maximum number of room names to remember for completion with Tab.
const KNOWN_ROOMS_MAX: usize = 500;

/// Maximum number of direct conversations that the client opens when the user first signs in on a device. It opens the
/// most recently active ones.
const RECENT_CONVERSATIONS: usize = 10;

/// Applies a page of history that the client has requested.
pub fn history_page(state: &mut State, at: usize, about: RoomRequest, page: History) {
    if let RoomRequest::Around { id, mark } = &about {
        return jump::apply_page(state, at, id, *mark, page);
    }

    let top = reader::rows_at_top(state);
    let now = state.now;
    let room = &mut state.rooms[at];
    match about {
        RoomRequest::Older => room.timeline.insert_older(page.messages, page.more),
        RoomRequest::Newer => room.timeline.insert_newer(page.messages, page.more),
        RoomRequest::Newest => {
            for message in &page.messages {
                room.held.advance(&message.origin, message.seq);
            }
            room.timeline.insert_newest(page.messages, page.more);
            // An app has no session, and reads nothing later.
            let is_app =
                |uid: &Uid| state.directory.apps.contains(uid) || uid.as_str() == ALARMS_APP_UID;
            if page
                .with
                .is_some_and(|with| !with.here && !is_app(&with.uid))
            {
                let title = room.title();
                let text =
                    format!("{title} is offline: they can read your messages when they come back");
                room.add_passing_note(now, text);
            }
        }
        RoomRequest::Refresh => {
            refresh::apply_page(room, page);
            return;
        }
        RoomRequest::Around { .. }
        | RoomRequest::AddMember
        | RoomRequest::Who
        | RoomRequest::Members
        | RoomRequest::Whois(_)
        | RoomRequest::Read
        | RoomRequest::Leaving
        | RoomRequest::Removing
        | RoomRequest::Retention { .. } => return,
    }
    let top_item = room.top_item().cloned();
    room.timeline.trim(top_item.as_ref());
    replies::fold(state);
    reader::keep_top_row(state, top);
    if reader::is_seeking(state, at, &Destination::NewestMessage) {
        reader::stop_seeking(state);
        selection::begin(state);
    }
}

/// Handles the node's list of rooms. Shows the list if a command or the switcher requested it.
pub fn room_list(state: &mut State, purpose: &ListPurpose, list: &[RoomInfo]) {
    let public = list.iter().filter(|info| {
        !info.room.starts_with('@') && !state.directory.groups.contains_key(&info.room)
    });
    let names = public.take(KNOWN_ROOMS_MAX).map(|info| info.room.clone());
    state.room_list.names = names.collect();
    // At the user's first sign-in on this device, the client opens the most recent conversations.
    let is_new_device =
        *purpose == ListPurpose::Refresh && std::mem::take(&mut state.sign_in.is_new_device);
    let reused = list.iter().filter_map(|info| info.user.clone());
    state.directory.reused_names = reused.collect();
    let mut direct: Vec<&RoomInfo> = list
        .iter()
        .filter(|info| info.room.starts_with('@'))
        .collect();
    direct.sort_by_key(|info| std::cmp::Reverse(info.last));
    for (rank, info) in direct.into_iter().enumerate() {
        if is_ignored(state, info) {
            continue;
        }
        let is_recent = is_new_device && rank < RECENT_CONVERSATIONS && info.last != Ts(0);
        if let Some(name) = &info.user {
            conversation::warn_if_name_reused(state, name);
        }
        let at = match conversation::resolve(state, &info.room, None) {
            None if !is_recent && (info.unread == 0 || state.has_pending_read(&info.room)) => {
                continue;
            }
            None => conversation::open(state, &info.room, None),
            Some(at) => at,
        };
        if state.rooms[at].called.is_none() {
            state.rooms[at].called.clone_from(&info.user);
        }
    }
    if *purpose == ListPurpose::Switcher {
        switcher::apply_rooms(state, list);
        return;
    }
    if let ListPurpose::Command(room) = purpose {
        let lines = list.iter().filter(|info| !is_ignored(state, info));
        let lines: Vec<String> = lines.map(|info| describe_room(state, info)).collect();
        let text = if lines.is_empty() {
            "there are no rooms yet: /join ROOM creates one".to_owned()
        } else {
            lines.join("\n")
        };
        state.add_note(room, text);
    }
}

/// Returns whether `info` describes a conversation with an ignored user.
fn is_ignored(state: &State, info: &RoomInfo) -> bool {
    let other = info.user.as_deref().or(info.room.strip_prefix('@'));
    other.is_some_and(|name| state.filters.ignored.contains(name))
}

/// Prints the list of people in the room for `/who`. The caller has already stored that
/// list. `members` is set only for a private room.
pub fn people_list(state: &mut State, room: &str, members: Option<&[MemberInfo]>) {
    let Some(at) = state.index_of(room) else {
        return;
    };
    let listed = members::listed(state, &state.rooms[at]);
    let names = |offline: bool| {
        let people = listed
            .iter()
            .filter(|person| (person.presence == PersonPresence::Offline) == offline);
        let named = people.map(|person| {
            let away = (person.presence == PersonPresence::Away).then(|| "away".to_owned());
            let profile = Some(state.beside_name(person.uid)).filter(|profile| !profile.is_empty());
            let details: Vec<String> = away.into_iter().chain(profile).collect();
            let details = if details.is_empty() {
                String::new()
            } else {
                format!(" ({})", details.join(" · "))
            };
            sanitize_text(&format!("{}{details}", person.name), false)
        });
        named.collect::<Vec<_>>()
    };
    let mut text = format!(
        "{} here: {}",
        members::online_count(&state.rooms[at], &listed),
        names(false).join(", ")
    );
    let offline = names(true);
    if members.is_none() && !offline.is_empty() {
        text = if state.rooms[at].details.lacks_members {
            format!("{text}\nmany more members are offline")
        } else {
            format!("{text}\n{} offline: {}", offline.len(), offline.join(", "))
        };
    }
    if let Some(members) = members {
        let named = members.iter().map(|member| {
            let name = sanitize_text(&member.name, false);
            if member.manager {
                format!("{name} (moderator)")
            } else {
                name
            }
        });
        let names = named.collect::<Vec<_>>().join(", ");
        text = format!("{text}\n{} can read this room: {names}", members.len());
    }
    state.add_note(room, text);
}

pub fn pong(state: &mut State, sent: Ts) {
    if let ConnectionState::Online { round_trip, .. } = &mut state.connection.status {
        *round_trip = Some(state.now.since(sent));
    }
}

/// Returns the line for a room in the list that the command `/rooms` shows.
fn describe_room(state: &State, room: &RoomInfo) -> String {
    let title = match &room.user {
        Some(former) => former_title(former),
        None => state.title_of(&room.room),
    };
    let mut line = format!("{title}  {} here", room.total);
    // The count of an open room includes the messages since the node's answer.
    let open = state
        .index_of(&room.room)
        .map(|at| state.rooms[at].all_unread());
    let unread = open.unwrap_or(room.unread);
    if unread > 0 {
        line.push_str(&format!(", {unread} unread"));
    }
    if !room.topic.is_empty() {
        line.push_str(&format!("  {}", room.topic));
    }
    sanitize_text(&line, false)
}
