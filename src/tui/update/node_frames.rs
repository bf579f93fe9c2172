//! Handles the answers to the requests of [`State::ask_node`], and the node's notices.

use chat_client::fitness_text::fitness_notice;
use chat_protocol::requests::{AnyFrame, ExtensionBody, ExtensionFrame};

use super::{attention_sync, responses, retention, room_answers};
use crate::controls::switcher;
use crate::dialogs::{answers, factor_prompt};
use crate::model::event::Effect;
use crate::model::room::Membership;
use crate::model::state::asking::{Handler, Pending};
use crate::model::state::requests::ListPurpose;
use crate::model::state::{Overlay, State};
use crate::model::timeline::HistoryEdge;
use crate::notifications::settings;
use crate::offline::sync;
use crate::people::{directory, members, notify, team};
use crate::reading::refresh;
use crate::rooms::room_states;
use crate::threads::summaries;
use crate::unread::counts;

/// The node repeats `sign_on_due` whenever one of the user's devices connects. The client shows it again only after this
/// many microseconds.
const SIGN_ON_REMINDER_US: i64 = 12 * 3600 * 1_000_000;

pub(super) fn handle_frame(state: &mut State, frame: ExtensionFrame) -> Vec<Effect> {
    if let ExtensionBody::SecondFactorNeeded { setup } = frame.body {
        factor_prompt::needed(state, setup.map(|setup| *setup));
        return Vec::new();
    }
    match state.take_pending(frame.re.as_ref()) {
        Some(pending) => answer(state, pending, Some(AnyFrame::Extension(frame))),
        None if frame.re.is_none() => notice(state, frame.body),
        None => Vec::new(),
    }
}

/// Handles a frame that answers no request.
fn notice(state: &mut State, body: ExtensionBody) -> Vec<Effect> {
    use ExtensionBody as Body;
    sync::observe_notice(state, &body);
    match body {
        Body::Fitness { state: fitness } => state.server_notice = fitness_notice(fitness),
        Body::Expired { room, before } => {
            state.threads_may_have_fallen(room.as_deref());
            retention::drop_expired(state, room.as_deref(), before);
        }
        Body::SignOnDue { until, .. } => remind_of_sign_on(state, &body, until.is_some()),
        Body::UnreadChanged {
            room: Some(room),
            reply: Some(id),
            ..
        } => counts::count_reply_as_mention(state, room, id),
        Body::UnreadChanged {
            room: Some(room),
            only_read: Some(true),
            ..
        } => counts::fallen(state, room),
        Body::UnreadChanged { room, .. } => {
            state.threads_may_have_fallen(room.as_deref());
            counts::changed(state, room);
        }
        Body::ReplyBroadcast { room, id } => {
            summaries::broadcast(state, &room, id);
            counts::changed(state, Some(room));
        }
        Body::HistoryChanged {} => {
            (0..state.rooms.len()).for_each(|at| refresh::reload(state, at));
            if let Some(pane) = &mut state.thread {
                pane.reload_at = Some(state.now);
            }
            state.links.quoted.clear();
            state.threads_may_have_fallen(None);
            counts::changed(state, None);
        }
        Body::Mentioned { message } => return counts::mentioned(state, *message),
        Body::Called { message } if !state.is_in_room(&message.room) => {
            return counts::mentioned(state, *message);
        }
        // The switcher asks anew whenever it opens.
        Body::RoomsChanged {} if matches!(state.overlay, Overlay::Switcher(_)) => {
            state.ask_rooms(ListPurpose::Switcher);
        }
        Body::RoomState(told) => return room_states::apply(state, &told),
        Body::Team(info) => team::apply(state, info),
        Body::Notify(node) => return notify::apply_settings(state, node),
        Body::Directory { people, apps, .. } => {
            state.directory.apps.extend(apps);
            return directory::update(state, people);
        }
        Body::MemberChanged { room, user, member } => {
            return members::changed(state, &room, user, member);
        }
        body => return attention_sync::notice(state, body),
    }
    Vec::new()
}

/// `frame` is `None` if the answer was lost with the connection.
pub(super) fn answer(state: &mut State, pending: Pending, frame: Option<AnyFrame>) -> Vec<Effect> {
    let effects = match pending.handler {
        Handler::Function(finish) => finish(state, frame),
        Handler::Room(room, about) => room_answers::handle(state, &room, about, frame),
    };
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
    effects
}

fn remind_of_sign_on(state: &mut State, body: &ExtensionBody, is_due: bool) {
    let now = state.now;
    let reminded = &mut state.account.sign_on_reminded;
    if !is_due {
        if reminded.take().is_some() {
            state.account.sign_on_reminder = None;
            state.flash_news("your sign-on is renewed");
        }
    } else if reminded.is_none_or(|at| now.0 - at.0 >= SIGN_ON_REMINDER_US) {
        *reminded = Some(now);
        state.account.sign_on_reminder = Some(body.clone());
        show_sign_on_reminder(state);
    }
}

/// Shows a waiting reminder, if the current room can take a note. After the start, the frame comes before any room.
pub(super) fn show_sign_on_reminder(state: &mut State) {
    let is_loaded = state.room().is_some_and(|room| {
        room.membership == Membership::Joined && room.timeline.newer == HistoryEdge::End
    });
    if let Some(body) = state.account.sign_on_reminder.take_if(|_| is_loaded) {
        answers::show(state, body);
    }
}
