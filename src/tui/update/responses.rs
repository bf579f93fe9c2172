//! Handles the node's responses to the client's requests.

use chat_client::Command;
use chat_protocol::error::ErrorCode;
use chat_protocol::requests::PersonPresence;
use chat_protocol::server::{ErrorFrame, History, MemberInfo, RoomInfo};
use chat_protocol::{RoomRef, Ts};

use crate::controls::switcher;
use crate::dialogs::{former_user, password_prompt, search};
use crate::model::event::Effect;
use crate::model::room::former_title;
use crate::model::state::asking::CONNECTION_LOST;
use crate::model::state::{ConnectionState, Destination, PendingRequest, RoomRequest, State};
use crate::model::timeline::HistoryEdge;
use crate::model::unread::{CountSource, Opening};
use crate::people::members;
use crate::reading::replies;
use crate::reading::{jump, reader, refresh, selection, unread};
use crate::rooms::departure;
use crate::rooms::{membership, private_rooms, unknown_user};
use crate::text::sanitize::sanitize_text;
use crate::{conversation, monitor};

/// Maximum number of room names to remember for completion with Tab.
const KNOWN_ROOMS_MAX: usize = 500;

/// Maximum number of rooms that the client opens when the user first signs in on a device.
const RESTORED_ROOMS: usize = 20;

/// Maximum number of direct conversations that the client opens when the user first signs in on a device. It opens the
/// most recently active ones.
const RECENT_CONVERSATIONS: usize = 10;

/// Applies a page of history that the client has requested.
pub fn history_page(
    state: &mut State,
    at: usize,
    about: RoomRequest,
    page: History,
) -> Vec<Effect> {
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
            if page.with.is_some_and(|with| !with.here) {
                let title = room.title();
                let text =
                    format!("{title} is offline: they can read your messages when they come back");
                room.add_passing_note(now, text);
            }
        }
        RoomRequest::Refresh => {
            refresh::apply_page(room, page);
            return Vec::new();
        }
        RoomRequest::Around { .. }
        | RoomRequest::AddMember
        | RoomRequest::Who
        | RoomRequest::Members
        | RoomRequest::Whois(_)
        | RoomRequest::Rooms
        | RoomRequest::Read
        | RoomRequest::Leaving
        | RoomRequest::Removing
        | RoomRequest::Retention { .. } => return Vec::new(),
    }
    let top_item = room.top_item().cloned();
    room.timeline.trim(top_item.as_ref());
    replies::fold(state);
    reader::keep_top_row(state, top);
    if reader::is_seeking(state, at, &Destination::NewestMessage) {
        reader::stop_seeking(state);
        selection::begin(state);
    }
    Vec::new()
}

/// Handles the node's list of rooms. Shows the list if a command or the switcher requested it. A node of version 0.2.0
/// has no other way to say which rooms are the user's, and what is unread.
pub fn room_list(
    state: &mut State,
    asked: Option<PendingRequest>,
    list: &[RoomInfo],
) -> Vec<Effect> {
    let public = list.iter().filter(|info| {
        !info.room.starts_with('@') && !state.directory.groups.contains_key(&info.room)
    });
    let names = public.take(KNOWN_ROOMS_MAX).map(|info| info.room.clone());
    state.known_rooms = names.collect();
    // At the user's first sign-in on this device, the client opens the rooms that the user has read on other devices.
    let is_new_device =
        asked == Some(PendingRequest::Rooms) && std::mem::take(&mut state.is_new_device);
    let has_counts = state.counting.source == CountSource::RoomList;
    let mut effects = Vec::new();
    if has_counts && asked == Some(PendingRequest::Rooms) {
        effects = open_own_rooms(state, list, is_new_device);
    }
    for info in list
        .iter()
        .filter(|info| has_counts && !info.room.starts_with('@'))
    {
        if let Some(at) = state.index_of(&info.room) {
            unread::apply_listed(state, at, info);
        }
    }
    let reused = list.iter().filter_map(|info| info.user.clone());
    state.reused_names = reused.collect();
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
        if has_counts {
            unread::apply_listed(state, at, info);
        }
    }
    if asked == Some(PendingRequest::Switcher) {
        switcher::apply_rooms(state, list);
        return effects;
    }
    if let Some(PendingRequest::In { room, about }) = asked
        && about == RoomRequest::Rooms
    {
        let lines = list.iter().filter(|info| !is_ignored(state, info));
        let lines: Vec<String> = lines.map(|info| describe_room(state, info)).collect();
        let text = if lines.is_empty() {
            "there are no rooms yet: /join ROOM creates one".to_owned()
        } else {
            lines.join("\n")
        };
        state.add_note(&room, text);
    }
    effects
}

/// Opens the rooms that the user has joined on any device, and on a new device also those that the user has read.
fn open_own_rooms(state: &mut State, list: &[RoomInfo], is_new_device: bool) -> Vec<Effect> {
    let opens_own_rooms = std::mem::take(&mut state.opens_own_rooms);
    let is_missing = |info: &&RoomInfo| {
        let was_read = info.room.starts_with('&') || info.visited;
        let is_own = (opens_own_rooms && info.own) || (is_new_device && was_read);
        is_own && !info.room.starts_with('@') && state.index_of(&info.room).is_none()
    };
    let missing: Vec<&RoomInfo> = list
        .iter()
        .filter(is_missing)
        .take(RESTORED_ROOMS)
        .collect();
    let effects = missing
        .into_iter()
        .flat_map(|info| private_rooms::joined_elsewhere(state, &info.room));
    effects.collect()
}

/// Returns whether `info` describes a conversation with an ignored user.
fn is_ignored(state: &State, info: &RoomInfo) -> bool {
    let other = info.user.as_deref().or(info.room.strip_prefix('@'));
    other.is_some_and(|name| state.ignored.contains(name))
}

/// Prints the list of people in the room, if the user requested it with `/who`. The caller has already stored that
/// list. `members` is set only for a private room.
pub fn people_list(
    state: &mut State,
    asked: Option<PendingRequest>,
    members: Option<&[MemberInfo]>,
) {
    let Some(PendingRequest::In {
        room,
        about: RoomRequest::Who,
    }) = asked
    else {
        return;
    };
    let Some(at) = state.index_of(&room) else {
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
        state.rooms[at].people.total,
        names(false).join(", ")
    );
    let offline = names(true);
    if members.is_none() && !offline.is_empty() {
        text = match state.rooms[at].details.lacks_members {
            true => format!("{text}\nmany more members are offline"),
            false => format!("{text}\n{} offline: {}", offline.len(), offline.join(", ")),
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
    state.add_note(&room, text);
}

pub fn acknowledged(state: &mut State, asked: Option<PendingRequest>) -> Vec<Effect> {
    match asked {
        Some(PendingRequest::Away { on }) => {
            if let Some(me) = &mut state.me {
                me.away = on;
            }
            state.show_flash(if on {
                "you are away: /back when you are here again"
            } else {
                "you are here again"
            });
        }
        Some(
            PendingRequest::Account
            | PendingRequest::CreateRoom(_)
            | PendingRequest::LookUpCode(_)
            | PendingRequest::Nick(_),
        ) => {
            state.show_flash("done");
        }
        Some(PendingRequest::FormerUser) => former_user::accepted(state),
        Some(PendingRequest::In {
            room,
            about: RoomRequest::Removing,
        }) => return room_removed(state, &room),
        Some(_) | None => {}
    }
    Vec::new()
}

fn room_removed(state: &mut State, room: &str) -> Vec<Effect> {
    state.known_rooms.retain(|known| known != room);
    let (at, name) = match (state.index_of(room), RoomRef::parse(room)) {
        (Some(at), Ok(name)) => (at, name),
        _ => {
            state.show_flash(format!("#{room} is removed"));
            return Vec::new();
        }
    };
    if membership::check_closable(state, at).is_err() {
        state.show_flash(format!(
            "#{room} is created again: you have unsent text there"
        ));
        return vec![membership::join(&mut state.rooms[at], &name)];
    }
    let (_, mut effects) = membership::close(state, at, None);
    effects.extend([state.save_outbox(), state.save_rooms()]);
    // Without `Command::Leave`, the network client would rejoin the room on the next connection, which would recreate
    // it.
    effects.push(Effect::Net(Command::Leave { room: name }));
    state.show_flash(format!("#{room} is removed"));
    effects
}

pub fn pong(state: &mut State, asked: Option<PendingRequest>) {
    let now = state.now;
    if let (Some(PendingRequest::Ping { sent }), ConnectionState::Online { round_trip_us, .. }) =
        (asked, &mut state.link)
    {
        *round_trip_us = Some((now.0 - sent.0).max(0));
    }
}

pub fn error(state: &mut State, asked: Option<PendingRequest>, error: ErrorFrame) -> Vec<Effect> {
    match asked {
        Some(PendingRequest::In { room, about }) => {
            return room_request_failed(state, &room, &about, error);
        }
        Some(PendingRequest::Search { serial }) => search::refused(state, serial, &error),
        Some(PendingRequest::Password) => password_prompt::refused(state, &error),
        Some(PendingRequest::FormerUser) => former_user::refused(state, &error),
        Some(PendingRequest::Stats) => {
            monitor::stats_refused(state, &error);
            state.flash_news(error.message);
        }
        Some(PendingRequest::Ping { .. } | PendingRequest::Rooms | PendingRequest::Switcher) => {}
        Some(PendingRequest::LookUpCode(_))
            if let Some(me) = state.me.as_ref().filter(|me| me.member) =>
        {
            state.flash_news(format!(
                "you stay signed in as {}; {}",
                me.name, error.message
            ));
        }
        Some(PendingRequest::Nick(name)) if error.member => {
            // The user wants this member's account, not that of a code which was looked up earlier.
            state.ticket = None;
            password_prompt::ask_after_refusal(state, &name, &error);
        }
        Some(PendingRequest::CreateRoom(_)) => departure::interrupt_typing(state, error.message),
        Some(
            PendingRequest::Away { .. }
            | PendingRequest::Account
            | PendingRequest::LookUpCode(_)
            | PendingRequest::Nick(_),
        )
        | None => {
            state.flash_news(error.message);
        }
    }
    Vec::new()
}

/// Handles an error response to a request about a room.
fn room_request_failed(
    state: &mut State,
    name: &str,
    about: &RoomRequest,
    error: ErrorFrame,
) -> Vec<Effect> {
    if matches!(about, RoomRequest::Older | RoomRequest::Newest)
        && error.code == ErrorCode::NoSuchUser
        && let Some(effects) = unknown_user::close_conversation(state, name)
    {
        return effects;
    }
    let now = state.now;
    let room = state.find(name);
    match (about, room) {
        (RoomRequest::Older | RoomRequest::Newest, Some(room)) => {
            room.timeline.older = if is_final(error.code) {
                HistoryEdge::End
            } else {
                // Leave the state at `Requested`, which blocks further requests until the next connection. An immediate
                // retry could fail with the same error in an endless loop.
                HistoryEdge::Requested
            };
            room.timeline.add_note(now, error.message, true);
        }
        (RoomRequest::Read, Some(room)) => room.read_lost = error.code.is_passing(),
        (RoomRequest::Refresh, Some(room)) => refresh::page_refused(room),
        (
            RoomRequest::Older | RoomRequest::Newest | RoomRequest::Read | RoomRequest::Refresh,
            None,
        )
        | (RoomRequest::Leaving | RoomRequest::Members, _) => {}
        (RoomRequest::Newer, room) => {
            if let Some(room) = room {
                room.timeline.newer = HistoryEdge::Requested;
            }
            state.flash_news(error.message);
        }
        (RoomRequest::Retention { .. }, room) => {
            if let Some(room) = room {
                room.awaits_retention_notice = false;
            }
            state.flash_news(error.message);
        }
        (RoomRequest::AddMember, _) => state.add_note(name, error.message),
        (RoomRequest::Around { .. }, room) => {
            if let Some(room) = room {
                // The unread messages were not shown, so they stay unread.
                room.count.is_marked |= matches!(room.count.opening, Opening::Loading(_));
                room.count.opening = Opening::Done;
            }
            state.flash_news(error.message);
        }
        (
            RoomRequest::Who | RoomRequest::Whois(_) | RoomRequest::Rooms | RoomRequest::Removing,
            _,
        ) => {
            state.flash_news(error.message);
        }
    }
    Vec::new()
}

/// Handles a request whose response was lost with the connection. Allows a retry of history requests and read markers.
/// If the user is waiting for the response, tells the user that it was lost.
pub fn request_lost(state: &mut State, asked: PendingRequest) {
    match asked {
        PendingRequest::CreateRoom(_) => {
            departure::interrupt_typing(state, CONNECTION_LOST.to_owned())
        }
        PendingRequest::In { room, about } => match (&about, state.find(&room)) {
            (RoomRequest::Older | RoomRequest::Newest, Some(room)) => {
                room.timeline.older = HistoryEdge::More
            }
            (RoomRequest::Newer, Some(room)) => room.timeline.newer = HistoryEdge::More,
            (RoomRequest::Read, Some(room)) => room.read_lost = true,
            (RoomRequest::Around { .. }, _) => {
                state.flash_news("the connection was lost before the message came");
            }
            (
                RoomRequest::Who
                | RoomRequest::Whois(_)
                | RoomRequest::Rooms
                | RoomRequest::AddMember
                | RoomRequest::Removing
                | RoomRequest::Retention { .. },
                _,
            ) => {
                state.flash_news(CONNECTION_LOST);
            }
            (RoomRequest::Refresh | RoomRequest::Leaving | RoomRequest::Members, _) | (_, None) => {
            }
        },
        PendingRequest::Away { .. }
        | PendingRequest::Password
        | PendingRequest::Account
        | PendingRequest::LookUpCode(_)
        | PendingRequest::Nick(_) => {
            state.flash_news(CONNECTION_LOST);
        }
        PendingRequest::FormerUser => former_user::connection_lost(state),
        PendingRequest::Search { serial } => search::lost(state, serial),
        PendingRequest::Stats => monitor::connection_lost(state),
        // Nothing to do: after reconnecting, the client pings and requests the room list anyway, and the switcher also
        // works without that list.
        PendingRequest::Rooms | PendingRequest::Switcher | PendingRequest::Ping { .. } => {}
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

/// Returns whether the same request would fail again.
fn is_final(code: ErrorCode) -> bool {
    matches!(
        code,
        ErrorCode::NoSuchRoom
            | ErrorCode::NoSuchUser
            | ErrorCode::NotInRoom
            | ErrorCode::Forbidden
            | ErrorCode::BadRoom
    )
}
