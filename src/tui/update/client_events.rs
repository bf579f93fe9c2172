//! Handles the events from the network client ([`chat_client`]), such as changes of the connection.

use std::sync::Arc;

use chat_client::ClientEvent;
use chat_protocol::Re;
use chat_protocol::error::ErrorCode;
use chat_protocol::server::{ErrorFrame, Role, Session};
use chat_protocol::{FIRST_ROOM, RoomRef, UserName, VersionVector};

use super::{incoming, live_lists, node_frames};
use crate::dialogs::{former_user, password_prompt};
use crate::model::live_list::ListChange;
use crate::model::room::Membership;
use crate::model::state::{ConnectionState, Me, State};
use crate::model::timeline::HistoryEdge;
use crate::offline::{other_server, sync};
use crate::people::notify;
use crate::reading::{navigation, read_marker, refresh};
use crate::rooms::departure::Departure;
use crate::rooms::{membership, places, private_rooms, unknown_room};
use crate::text::sanitize::sanitize_text;
use crate::unread::counts;
use crate::writing::{changes, held_edits, outbox, sending};
use crate::{commands, monitor};

pub fn handle(state: &mut State, event: ClientEvent) {
    sync::observe(state, &event);
    live_lists::observe(state, &event);
    if state.is_for_left_room(&event) {
        return;
    }
    match event {
        ClientEvent::Connecting { node, attempt } => {
            state.connection.server_notice = None;
            state.connection.status = ConnectionState::Connecting {
                address: node,
                attempt,
            };
        }
        ClientEvent::Online { session, address } => {
            state.shell.address = address;
            connected(state, *session);
        }
        ClientEvent::NameRefused { name, error } => name_refused(state, &name, error),
        ClientEvent::Offline { reason, retry_in } => {
            monitor::attempt_failed(state, retry_in);
            if !retry_in.is_zero() {
                other_server::round_ended(state);
            }
            let retry_at = state.now + retry_in;
            let reason = match &state.connection.status {
                // If the client has never been connected, the user may have mistyped the address, so the message shows
                // the address.
                ConnectionState::Connecting { address, .. }
                    if state.connection.last_node.is_none() =>
                {
                    format!("{reason} ({address})")
                }
                _ => reason,
            };
            disconnected(state, ConnectionState::Offline { reason, retry_at });
        }
        // The status line has no room for the sentence, and would soon show the failure at the next address.
        ClientEvent::TooOld { reason } => state.flash_news(reason),
        ClientEvent::Closed { reason } => disconnected(state, ConnectionState::Closed { reason }),
        ClientEvent::Frame(response) => node_frames::handle(state, *response),
        ClientEvent::Token(uid, verdict) => other_server::judged(state, &uid, verdict),
        ClientEvent::CaughtUp { room } => {
            if let Some(room) = state.find(&room.to_string()) {
                room.caught_up = true;
                room.holes = false;
            }
        }
        ClientEvent::Sent(sent) => sending::sent(state, sent),
        ClientEvent::Done { nonce, place } => changes::acknowledged(state, &nonce, place),
        // The network client retries the message or change automatically. A rate limit ends soon, so tell the user only
        // about other errors.
        ClientEvent::PutOff { error, .. } if error.code != ErrorCode::RateLimited => {
            state.flash_news(format!("not stored yet: {}", error.message));
        }
        ClientEvent::Failed { nonce, error } => sending::failed(state, &nonce, error),
        ClientEvent::JoinRefused { room, error } => join_refused(state, &room, error),
        ClientEvent::Unanswered { re } => {
            if let Some(pending) = state.take_pending(Some(&Re::Number(re))) {
                node_frames::answer(state, pending, None);
            }
        }
        _ => {}
    }
}

fn connected(state: &mut State, session: Session) {
    let first = state.me.is_none();
    state.offline.passed_rooms.clear();

    state.connection.status = ConnectionState::Online {
        node: session.node.clone(),
        round_trip: None,
    };
    // After a guest has signed in with a code, this asks to move their direct conversations to the new account. That
    // request goes first, so that the answers to the later ones include these conversations.
    former_user::session_opened(state, &session);
    let away = state.me.as_ref().is_some_and(|me| me.away);
    let renamed = state.me.as_ref().is_some_and(|me| me.name != session.user);
    let is_other_user = state.me.as_ref().is_some_and(|me| me.uid != session.uid);
    password_prompt::session_opened(state, &session);
    if other_server::session_opened(state, &session.uid) || is_other_user {
        forget_previous_user(state);
    }
    state.me = Some(Me {
        name: session.user.clone(),
        uid: session.uid.clone(),
        away,
        member: !session.guest,
        admin: session.role == Role::Admin,
        words: Arc::default(),
    });
    state.directory.own_former_names = session.former.iter().cloned().collect();
    notify::update_own_words(state);

    let another = state
        .connection
        .last_node
        .as_ref()
        .is_some_and(|before| *before != session.node);
    if state.connection.last_node.is_some() {
        refresh::session_resumed(state, another || is_other_user);
    }
    announce_session(state, &session, first);
    if renamed {
        state.flash_news(format!("you are {} now", session.user));
    }

    state.connection.node_key = session.node_key;
    state.rank = session.rank;
    state.sign_in.ticket = None;
    state.account.factor = Default::default();
    state.sign_in.has_left_session = false;
    state.connection.last_ping_at = None;
    // The answer to each `join` says it again.
    for room in &mut state.rooms {
        room.is_archived = false;
    }
    // Pending history requests were lost with the old connection. Clear them for direct conversations, so that the
    // client can repeat them. A room's requests are cleared later, when the client has rejoined that room.
    let direct = state.rooms.iter_mut().filter(|room| room.is_direct());
    direct.for_each(incoming::clear_page_requests);
    if first {
        outbox::send_all(state);
        look_up_code_at_start(state);
    }
    held_edits::compare_messages(state);
    // Send the read markers before the request for the unread counts, which the node computes from them.
    read_marker::resend_markers(state, another);
    counts::session_started(state);
    crate::people::team::keep_full_name(state);
    if is_other_user {
        membership::retry_refused(state);
    }
    for room in &session.rooms {
        membership::enter(state, room);
    }
    if let Some(at) = session
        .rooms
        .first()
        .and_then(|room| state.index_of(&room.to_string()))
    {
        navigation::show_room(state, at);
    }
    if away {
        let _ = commands::settings::set_away(state, true);
    }
}

/// Says where the client is connected. Afterwards, the bottom line shows only a dot for a good connection.
fn announce_session(state: &mut State, session: &Session, is_first: bool) {
    let node = &session.node;
    let text = match state.connection.last_node.replace(node.clone()) {
        Some(before) if before != *node => format!("moved from {before} to {node}"),
        Some(_) => format!("connected to {node} again"),
        None if state.monitor.open => return,
        None if is_first && state.sign_in.is_new_device && session.guest => {
            format!("connected to {node} as a guest; /signin NAME if you have an account")
        }
        None if state.flash.is_some() => return,
        None => format!("connected to {node}"),
    };
    state.flash_news(text);
}

/// Clears the read markers and the loaded direct messages, because the new session belongs to another user.
fn forget_previous_user(state: &mut State) {
    state.sign_in.is_new_device = true;
    live_lists::forget_all(state);
    state.close_thread();
    state.directory.groups.clear();
    (state.attention, state.personal) = Default::default();
    for room in &mut state.rooms {
        room.read = VersionVector::new();
        room.read_lost = false;
        if room.is_direct() {
            room.timeline.reset(HistoryEdge::More, HistoryEdge::End);
            room.scroll_to_newest();
        }
    }
}

fn disconnected(state: &mut State, link: ConnectionState) {
    state.connection.status = link;
    monitor::connection_lost(state);
    for room in &mut state.rooms {
        room.typing.clear();
        room.typing_sent = None;
        room.caught_up = room.is_direct();
        if room.membership == Membership::Joined {
            room.membership = Membership::Joining;
        }
    }
}

fn name_refused(state: &mut State, name: &UserName, error: ErrorFrame) {
    state.sign_in.refused_name = Some(name.clone());
    // Without an invitation, the name may be that of an account which has a full name already.
    if state.sign_in.ticket.is_none() {
        state.directory.typed_full_name = None;
    }
    if error.code == ErrorCode::Forbidden && state.me.is_some() {
        // An administrator has removed the user from the chat, so drop the messages of private rooms.
        live_lists::forget_all(state);
        private_rooms::forget_all(state);
    }
    // The node has refused the saved sign-in. If the user has started the program with a sign-in code or link, try that
    // instead.
    if let Some(ticket) = state.sign_in.code_at_start.take() {
        password_prompt::use_code(state, ticket.as_str(), name.clone());
        return;
    }
    let has_prompt = password_prompt::ask_after_refusal(state, name, &error);
    if state.sign_in.ticket.is_none() {
        former_user::stay(state);
    }
    if has_prompt {
        state.connection.status = ConnectionState::NeedsName;
        return;
    }
    let is_own_guest_name = state
        .me
        .as_ref()
        .is_some_and(|me| !me.member && me.name == name.as_str());
    let why = if error.code == ErrorCode::NameTaken
        && state.sign_in.ticket.is_some()
        && is_own_guest_name
    {
        format!(
            "An invitation makes a new account, which needs another name than your guest account {name}. To keep that name, start again and type /password."
        )
    } else {
        error.message
    };
    let suggested = error.suggestion.as_deref().map(UserName::parse);
    let name = suggested.and_then(Result::ok).unwrap_or(name.clone());
    state.ask_name(name.as_str(), why);
    state.connection.status = ConnectionState::NeedsName;
}

/// Handles the node's refusal to let the user into a room. Closes the refused room, and shows the reason in the
/// previously shown room. If the refused room has messages or unsent text, it stays open and shows the reason itself.
fn join_refused(state: &mut State, room: &RoomRef, error: ErrorFrame) {
    let now = state.now;
    let Some(at) = state.index_of(&room.to_string()) else {
        return;
    };
    let is_full = places::is_session_full(state, &error);
    if is_full && at != state.active {
        places::give_up(state, at);
        return;
    }
    if error.code == ErrorCode::NoSuchRoom && has_lost_access(state, at, room) {
        live_lists::publish(state, ListChange::RoomLost(&room.to_string()));
        private_rooms::expelled(state, &room.to_string(), None);
        return;
    }
    // Only an external member lacks an open room. The counts of unread messages open their rooms instead.
    if matches!(room, RoomRef::Room(_))
        && error.code == ErrorCode::NoSuchRoom
        && !state.rooms[at].wants_membership
        && membership::check_closable(state, at).is_ok()
    {
        if room.to_string() != FIRST_ROOM {
            state.flash_news(format!("you are not in #{room}"));
        }
        state.room_list.opens_own_rooms = true;
        membership::close(state, at, None);
        state.save_rooms();
        return;
    }
    let refused = &mut state.rooms[at];
    refused.membership = Membership::Refused;
    let why = sanitize_text(&error.message, false);
    let text = format!("{} cannot be joined: {why}", refused.title());
    let has_messages = refused.timeline.messages_newest_first().next().is_some();
    if is_full
        || has_messages
        || state.rooms.len() == 1
        || membership::check_closable(state, at).is_err()
    {
        state.rooms[at].timeline.add_note(now, text, true);
        return;
    }
    let was_chosen = at == state.active && state.rooms[at].wants_membership;
    let back = state.shown_before.clone();
    membership::close(state, at, back.as_deref());
    state.save_rooms();
    if was_chosen {
        let meant = unknown_room::did_you_mean(state, &room.to_string());
        Departure::begin(state, &format!("/join {room}")).fail(
            state,
            "",
            format!("{text}.{meant}"),
        );
    } else if let Some(shown) = state.room_mut() {
        shown.timeline.add_note(now, text, true);
    }
}

/// Returns whether the client has loaded a room that the node now denies, so that it has missed an expulsion.
fn has_lost_access(state: &State, at: usize, reference: &RoomRef) -> bool {
    let room = &state.rooms[at];
    match reference {
        RoomRef::Private(_) => {
            !room.fresh || room.timeline.messages_newest_first().next().is_some()
        }
        RoomRef::Room(_) => {
            !room.fresh && !room.wants_membership && membership::check_closable(state, at).is_ok()
        }
        RoomRef::Direct(_) | RoomRef::DirectUid(_) => false,
    }
}

/// If a one-time code was passed to the program at startup, asks the node what the code is for.
fn look_up_code_at_start(state: &mut State) {
    let Some(ticket) = state.sign_in.code_at_start.take() else {
        return;
    };
    let _ = commands::run(state, &format!("code {}", ticket.as_str()));
}
