//! Handles the answers to the requests of [`State::ask_node`], and the node's notices.

use std::time::Duration;

use chat_client::fitness_text::fitness_notice;
use chat_protocol::accounts::Access;
use chat_protocol::{Re, Response, ServerFrame};

use super::{attention_sync, incoming, responses, retention, room_answers, user_activity};
use crate::controls::{submit, switcher};
use crate::dialogs::{answers, factor_prompt};
use crate::model::room::Membership;
use crate::model::state::asking::{Handler, Pending};
use crate::model::state::requests::ListPurpose;
use crate::model::state::{ConnectionState, Overlay, State};
use crate::model::timeline::HistoryEdge;
use crate::monitor;
use crate::notifications::settings;
use crate::people::{directory, members, notify, team};
use crate::reading::{read_marker, refresh, unread};
use crate::rooms::{private_rooms, room_states};
use crate::threads::summaries;
use crate::unread::counts;

/// The node repeats `sign_on_due` whenever one of the user's devices connects. The client shows it again only after
/// this time.
const SIGN_ON_REMINDER: Duration = Duration::from_hours(12);

pub(super) fn handle(state: &mut State, Response { frame, re }: Response) {
    if let Some(pending) = state.take_pending(re.as_ref()) {
        let is_rejected = matches!(frame, ServerFrame::Error(_));
        let flash = state.flash.clone();
        answer(state, pending, Some(frame));
        // A handler that shows no reason has found another way, or has a place of its own for the error.
        if let Some(Re::Number(id)) = re
            && is_rejected
            && state.flash != flash
        {
            submit::return_rejected(state, id);
        }
        return;
    }
    let is_subscription = re == state.monitor.subscription.map(Re::Number);
    match frame {
        frame if re.is_none() => notice(state, frame),
        // These answer the network client's own requests, or the monitor's subscription.
        ServerFrame::Room(_)
        | ServerFrame::History(_)
        | ServerFrame::Topic(_)
        | ServerFrame::Stats(_) => notice(state, frame),
        // A subscription can still fail after its first answer.
        ServerFrame::Error(error) if is_subscription => {
            monitor::stats_refused(state, &error);
            state.flash_news(error.message);
        }
        // Nothing waits for this answer any more.
        _ => {}
    }
}

/// Handles a frame that no handler has asked for.
fn notice(state: &mut State, frame: ServerFrame) {
    match frame {
        ServerFrame::Connect(connect) => {
            state.connection.is_secure = connect.secure;
            state.shell.is_chat_open = connect.access == Access::Open;
        }
        ServerFrame::Session(session) => moved(state, session.node),
        ServerFrame::SecondFactorNeeded { setup } => {
            factor_prompt::needed(state, setup.map(|setup| *setup));
        }
        ServerFrame::Error(error) => state.flash_news(error.message),
        ServerFrame::Room(room) => incoming::room_entered(state, *room),
        ServerFrame::NewMessage(message) => incoming::new_message(state, message),
        ServerFrame::MessageUpdate(update) => incoming::message_update(state, &update),
        ServerFrame::History(history) => incoming::history_page(state, history, None),
        ServerFrame::UserJoin(joined) => user_activity::user_join(state, joined),
        ServerFrame::UserLeave(left) => user_activity::user_leave(state, left),
        ServerFrame::UserListUpdate(update) => user_activity::user_list(state, update, None),
        ServerFrame::Away(away) => user_activity::away_changed(state, &away),
        ServerFrame::Renamed(renamed) => user_activity::user_renamed(state, &renamed),
        ServerFrame::Topic(topic) => user_activity::topic_changed(state, topic),
        ServerFrame::Typing(typing) => user_activity::user_typing(state, typing),
        ServerFrame::Read(read) => unread::read_in_other_session(state, &read),
        ServerFrame::Gap(gap) => {
            state.threads_may_have_fallen(Some(&gap.room));
            if let Some(room) = state.find(&gap.room) {
                room.caught_up = false;
                room.holes = true;
                room.count.is_stale = true;
            }
        }
        ServerFrame::Stats(stats) => monitor::update_stats(state, *stats),
        ServerFrame::Invited { room, by, manager } => {
            private_rooms::invited(state, &room, &by, manager)
        }
        ServerFrame::Joined { room } => private_rooms::joined_elsewhere(state, &room),
        ServerFrame::Expelled { room, now } => {
            private_rooms::expelled(state, &room, now.as_deref());
        }
        ServerFrame::Retention { .. } => retention::handle_frame(state, &frame, None),
        ServerFrame::Rank { rank } => {
            state.rank = rank;
            answers::show(state, frame);
        }
        ServerFrame::PasswordReplaced { until } => answers::password_replaced(state, until),
        ServerFrame::SignedIn { .. }
        | ServerFrame::Kept {}
        | ServerFrame::Muted { .. }
        | ServerFrame::Successor { .. } => answers::show(state, frame),
        ServerFrame::Fitness { state: fitness } => {
            state.connection.server_notice = fitness_notice(fitness)
        }
        ServerFrame::Expired { room, before } => {
            state.threads_may_have_fallen(room.as_deref());
            retention::drop_expired(state, room.as_deref(), before);
        }
        ServerFrame::SignOnDue { until, .. } => remind_of_sign_on(state, &frame, until.is_some()),
        ServerFrame::UnreadChanged {
            room: Some(room),
            reply: Some(id),
            ..
        } => counts::count_reply_as_mention(state, room, id),
        ServerFrame::UnreadChanged {
            room: Some(room),
            only_read: Some(true),
            ..
        } => counts::fallen(state, room),
        ServerFrame::UnreadChanged { room, .. } => {
            state.threads_may_have_fallen(room.as_deref());
            counts::changed(state, room);
        }
        ServerFrame::ReplyBroadcast { room, id } => {
            summaries::broadcast(state, &room, id);
            counts::changed(state, Some(room));
        }
        ServerFrame::HistoryChanged {} => {
            (0..state.rooms.len()).for_each(|at| refresh::reload(state, at));
            if let Some(pane) = &mut state.thread {
                pane.reload_at = Some(state.now);
            }
            state.threads_may_have_fallen(None);
            counts::changed(state, None);
        }
        ServerFrame::Mentioned { message } => counts::mentioned(state, *message),
        ServerFrame::Called { message } if !state.is_in_room(&message.room) => {
            counts::mentioned(state, *message)
        }
        // The switcher asks anew whenever it opens.
        ServerFrame::RoomsChanged {} if matches!(state.overlay, Overlay::Switcher(_)) => {
            state.ask_rooms(ListPurpose::Switcher);
        }
        ServerFrame::RoomState(told) => room_states::apply(state, &told),
        ServerFrame::Team(info) => team::apply(state, info),
        ServerFrame::Notify(node) => notify::apply_settings(state, node),
        ServerFrame::Directory { people, apps, .. } => {
            state.directory.apps.extend(apps);
            directory::update(state, people);
        }
        ServerFrame::MemberChanged { room, user, member } => {
            members::changed(state, &room, user, member)
        }
        frame => attention_sync::notice(state, frame),
    }
}

/// `frame` is `None` if the answer was lost with the connection.
pub(super) fn answer(state: &mut State, pending: Pending, frame: Option<ServerFrame>) {
    match pending.handler {
        Handler::Function(finish) => finish(state, frame),
        Handler::Room(room, about) => room_answers::handle(state, &room, about, frame),
    }
    if let Some(list) = state.requests.room_list.take() {
        responses::room_list(state, &list.purpose, &list.rooms);
    }
    let is_new = std::mem::take(&mut state.directory.is_new);
    if is_new {
        settings::request(state);
    }
    if (std::mem::take(&mut state.directory.on_demand.has_matches) || is_new)
        && let Overlay::Switcher(open) = &state.overlay
    {
        let rooms = open.server_rooms.clone();
        switcher::apply_rooms(state, &rooms);
    }
}

/// Handles the move of the session to another node by a web bridge, while the connection to the bridge stays open.
fn moved(state: &mut State, to: String) {
    let ConnectionState::Online { node, .. } = &mut state.connection.status else {
        return;
    };
    let before = std::mem::replace(node, to.clone());
    let is_another = before != to;
    if is_another {
        state.flash_news(format!("moved from {before} to {to}"));
    }
    state.connection.last_node = Some(to);
    refresh::session_resumed(state, is_another);
    counts::session_started(state);
    read_marker::resend_markers(state, is_another);
}

fn remind_of_sign_on(state: &mut State, frame: &ServerFrame, is_due: bool) {
    let now = state.now;
    let reminded = &mut state.account.sign_on_reminded;
    if !is_due {
        if reminded.take().is_some() {
            state.account.sign_on_reminder = None;
            state.flash_news("your sign-on is renewed");
        }
    } else if reminded.is_none_or(|at| now.since(at) >= SIGN_ON_REMINDER) {
        *reminded = Some(now);
        state.account.sign_on_reminder = Some(frame.clone());
        show_sign_on_reminder(state);
    }
}

/// Shows a waiting reminder, if the current room can take a note. After the start, the frame comes before any room.
pub(super) fn show_sign_on_reminder(state: &mut State) {
    let is_loaded = state.room().is_some_and(|room| {
        room.membership == Membership::Joined && room.timeline.newer == HistoryEdge::End
    });
    if let Some(frame) = state.account.sign_on_reminder.take_if(|_| is_loaded) {
        answers::show(state, frame);
    }
}
