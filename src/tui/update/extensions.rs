//! Handles the answers to the requests of [`State::request`], and the frames that came after version 0.2.0.

use chat_client::fitness_text::fitness_notice;
use chat_protocol::accounts::AccountRequest;
use chat_protocol::requests::WayIn;
use chat_protocol::requests::{
    AnyFrame, AnyRequest, Erased, ExtensionBody, ExtensionFrame, ExtensionRequest, devices_answer,
    may_be_cut,
};
use chat_protocol::server::RoomInfo;
use chat_protocol::{ClientFrame, ErrorCode, ServerFrame};

use super::{responses, retention, room_states, team};
use crate::dialogs::{factor_prompt, password_prompt};
use crate::model::event::Effect;
use crate::model::room::Membership;
use crate::model::state::purposes::{Asked, Purpose};
use crate::model::state::{PendingRequest, State};
use crate::model::timeline::HistoryEdge;
use crate::monitor;
use crate::text::sanitize::sanitize_text;

/// The node repeats `sign_on_due` whenever one of the user's devices connects. The client shows it again only after this
/// many microseconds.
const SIGN_ON_REMINDER_US: i64 = 12 * 3600 * 1_000_000;

/// Handles a frame that came after version 0.2.0.
pub(super) fn handle_frame(state: &mut State, frame: ExtensionFrame) -> Vec<Effect> {
    if let ExtensionBody::Fitness { state: fitness } = frame.body {
        state.server_notice = fitness_notice(fitness);
        return Vec::new();
    }
    if let ExtensionBody::Expired { room, before } = &frame.body {
        retention::drop_expired(state, room.as_deref(), *before);
        return Vec::new();
    }
    if let ExtensionBody::SignOnDue { until, .. } = &frame.body {
        remind_of_sign_on(state, &frame.body, until.is_some());
        return Vec::new();
    }
    if let ExtensionBody::SecondFactorNeeded { setup } = frame.body {
        factor_prompt::needed(state, setup.map(|it| *it));
        return Vec::new();
    }
    match state.take_purpose(frame.re.as_ref()) {
        Some(purpose) => answer(state, purpose, AnyFrame::Extension(frame)),
        None if frame.re.is_none() => team::notice(state, frame.body),
        None => Vec::new(),
    }
}

/// Handles the answer to a request that had a purpose.
pub(super) fn answer(state: &mut State, purpose: Purpose, frame: AnyFrame) -> Vec<Effect> {
    let body = match frame {
        AnyFrame::Extension(frame) if room_states::is_answer(&purpose, &frame.body) => {
            return room_states::answer(state, purpose, frame.body);
        }
        AnyFrame::Extension(frame) => frame.body,
        AnyFrame::Released(frame) => return released_answer(state, purpose, frame),
    };
    match (purpose, body) {
        (
            Purpose::Rooms {
                asked,
                cut,
                mut so_far,
            },
            ExtensionBody::RoomsPage { rooms, next },
        ) => {
            so_far.extend(rooms);
            match next {
                None => responses::room_list(state, asked, &so_far),
                after => ask_next(
                    state,
                    Purpose::Rooms { asked, cut, so_far },
                    ExtensionRequest::ListRooms { after },
                ),
            }
        }
        (
            Purpose::People { list, mut so_far },
            ExtensionBody::PeoplePage {
                people,
                access,
                next,
            },
        ) => {
            so_far.extend(people);
            if next.is_some() {
                return ask_next(state, Purpose::People { list, so_far }, list.page(next));
            }
            responses::account_answer(state, &list.answer(so_far, access));
            Vec::new()
        }
        (
            Purpose::Devices { mut so_far },
            ExtensionBody::DevicesPage {
                devices,
                undo_until,
                next,
            },
        ) => {
            so_far.extend(devices);
            if next.is_some() {
                let request = ExtensionRequest::ListDevices { after: next };
                return ask_next(state, Purpose::Devices { so_far }, request);
            }
            responses::account_answer(state, &devices_answer(so_far, undo_until));
            ask_next(
                state,
                Purpose::WaysIn { so_far: Vec::new() },
                ExtensionRequest::WaysIn { after: None },
            )
        }
        (Purpose::Audit(_), body) => {
            if let ExtensionBody::AuditLog { entries, more } = &body {
                state.account.audit_continues = entries.last().filter(|_| *more).map(|it| it.ts);
            }
            show(state, &body);
            Vec::new()
        }
        (Purpose::Monitor(_), body) => {
            monitor::take_answer(state, body);
            Vec::new()
        }
        (Purpose::Team(asked), body) => team::answer(state, asked, body),
        (purpose, body) => answer_about_account(state, purpose, body),
    }
}

fn answer_about_account(state: &mut State, purpose: Purpose, body: ExtensionBody) -> Vec<Effect> {
    match (purpose, body) {
        (Purpose::WaysIn { mut so_far }, ExtensionBody::WaysIn { ways, next }) => {
            so_far.extend(ways);
            if next.is_some() {
                return ask_next(
                    state,
                    Purpose::WaysIn { so_far },
                    ExtensionRequest::WaysIn { after: next },
                );
            }
            show_ways_in(state, so_far);
        }
        (Purpose::SecureAccount, ExtensionBody::SecondFactor(status)) => {
            state.account.has_second_factor = status.on;
            password_prompt::secure_account(state, status.has_password)
        }
        (Purpose::EndAccess, body) => {
            state.show_flash("done");
            show(state, &body);
            if let Some(me) = state
                .me
                .as_ref()
                .filter(|_| state.account.has_second_factor)
            {
                let text = format!(
                    "two-factor authentication stays on; if it is not yours, the operator removes it with: chat 2fa --reset {}",
                    me.name
                );
                show_lines(state, &[text]);
            }
        }
        (_, ExtensionBody::SecondFactor(status)) if let Some(setup) = status.setup.clone() => {
            factor_prompt::set_up(state, setup, status.has_password, None);
        }
        (_, ExtensionBody::Done {}) => state.show_flash("done"),
        (_, body) => {
            if matches!(body, ExtensionBody::AccessEnded { .. }) {
                state.show_flash("done");
            }
            show(state, &body);
        }
    }
    Vec::new()
}

/// Continues the numbers of the devices for all that `/signout` can end.
fn show_ways_in(state: &mut State, ways: Vec<WayIn>) {
    let (numbered, others): (Vec<_>, Vec<_>) = ways.into_iter().partition(|way| way.can_end);
    let line = |way: &WayIn| way.line(|ts| state.format_time(ts, "%Y-%m-%d %H:%M"));
    let numbers = (state.devices.len() + 1..).zip(&numbered);
    let mut lines = Vec::from_iter(numbers.map(|(number, way)| format!("{number}  {}", line(way))));
    lines.extend(others.iter().map(|way| format!("-  {}", line(way))));
    lines.push("/signout NUMBER ends one; /signout all ends everything but this device".to_owned());
    state.account.ways_in = numbered.into_iter().map(|way| way.id).collect();
    show_lines(state, &lines);
}

fn remind_of_sign_on(state: &mut State, body: &ExtensionBody, is_due: bool) {
    let (now, reminded) = (state.now, &mut state.account.sign_on_reminded);
    if !is_due {
        if reminded.take().is_some() {
            state.account.sign_on_reminder = None;
            state.flash_news("your sign-on no longer runs out soon");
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
        show(state, &body);
    }
}

/// Shows the frame as a note in the current room.
fn show(state: &mut State, body: &ExtensionBody) {
    let mut lines = body.lines(|ts| state.format_time(ts, "%Y-%m-%d %H:%M"));
    if let ExtensionBody::Erased(Erased {
        done: false, uid, ..
    }) = body
    {
        lines.push(format!("to do it, type /erase ={uid} confirm"));
    }
    if let ExtensionBody::AuditLog { more: true, .. } = body {
        lines.push("/audit older shows them".to_owned());
    }
    show_lines(state, &lines);
}

fn show_lines(state: &mut State, lines: &[String]) {
    if let Some(room) = state
        .room()
        .filter(|_| !lines.is_empty())
        .map(|room| room.name.clone())
    {
        state.add_note(&room, sanitize_text(&lines.join("\n"), true));
    }
}

fn released_answer(state: &mut State, purpose: Purpose, frame: ServerFrame) -> Vec<Effect> {
    match (purpose, frame) {
        (Purpose::Monitor(request), _) => monitor::take_refusal(state, &request),
        (Purpose::WaysIn { .. }, ServerFrame::Error(error))
            if error.code == ErrorCode::UnknownType => {}
        (Purpose::TurnFactorOn { setup, password }, ServerFrame::Error(error)) => {
            factor_prompt::setup_refused(state, setup, password, &error);
        }
        (Purpose::TurnFactorOff, ServerFrame::Error(error))
            if error.code != ErrorCode::UnknownType =>
        {
            factor_prompt::ask_to_turn_off(state, Some(&error.message));
        }
        (Purpose::Audit(request) | Purpose::ShowOr(request), ServerFrame::Error(error))
            if error.code == ErrorCode::UnknownType =>
        {
            return ask_next(state, Purpose::Show, ClientFrame::Account(request));
        }
        (Purpose::Rooms { asked, cut, .. }, _) => {
            state.flash_news("the list of rooms may be incomplete: the node has not sent the rest");
            return responses::room_list(state, asked, &cut);
        }
        (Purpose::People { list, so_far }, ServerFrame::Error(error))
            if error.code == ErrorCode::LineTooLong =>
        {
            return ask_next(state, Purpose::People { list, so_far }, list.page(None));
        }
        (Purpose::Devices { .. }, ServerFrame::Error(error))
            if error.code == ErrorCode::UnknownType =>
        {
            let whole_list = ClientFrame::Account(AccountRequest::Devices);
            return ask_next(state, Purpose::Show, whole_list);
        }
        (Purpose::Team(Asked::Rooms { asked, .. }), ServerFrame::Error(error))
            if error.code == ErrorCode::UnknownType =>
        {
            return vec![state.send_request(asked, ClientFrame::Rooms)];
        }
        (purpose, ServerFrame::Error(mut error)) => {
            if error.code == ErrorCode::UnknownType {
                "this node is too old for that: it has to be upgraded"
                    .clone_into(&mut error.message);
            }
            let Purpose::Team(asked) = purpose else {
                return responses::error(state, Some(PendingRequest::Account), error);
            };
            team::failed(state, asked, Some(error.code), error.message);
        }
        (Purpose::Team(asked), _) => {
            let why = "this node does not understand that".to_owned();
            team::failed(state, asked, Some(ErrorCode::UnknownType), why);
        }
        (_, ServerFrame::Account(answer)) => responses::account_answer(state, &answer),
        (_, _) => state.show_flash("done"),
    }
    Vec::new()
}

/// Handles the answer to `rooms`. If the node may have left rooms out, first reads the whole list in pages.
pub(super) fn room_list(
    state: &mut State,
    asked: Option<PendingRequest>,
    cut: Vec<RoomInfo>,
) -> Vec<Effect> {
    if !may_be_cut(&cut) || !state.requests.are_sent {
        return responses::room_list(state, asked, &cut);
    }
    let so_far = Vec::new();
    ask_next(
        state,
        Purpose::Rooms { asked, cut, so_far },
        ExtensionRequest::ListRooms { after: None },
    )
}

fn ask_next(state: &mut State, purpose: Purpose, request: impl Into<AnyRequest>) -> Vec<Effect> {
    state.request(purpose, request).unwrap_or_else(|problem| {
        state.flash_news(problem);
        Vec::new()
    })
}
