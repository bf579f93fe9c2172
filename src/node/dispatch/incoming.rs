//! Incoming lines of a session: parses them into requests, and enforces the limits.

use std::sync::Arc;

use chat_protocol::accounts::{Access, AccountRequest};
use chat_protocol::decode::{Rejected, before_user_join};
use chat_protocol::fact::Rank;
use chat_protocol::presence::LeaveReason;
use chat_protocol::requests::{AnyRequest, ExtensionFrame, ExtensionRequest, Rate, Right, Rule};
use chat_protocol::server::CloseReason;
use chat_protocol::{
    Claim, ClientFrame, ClientFrameExt, ErrorCode, Re, Refusal, Request, RoomKey, RoomRef,
    ServerFrame,
};

use super::node_status::stats;
use super::{extensions, priority};
use crate::session::{
    Answer, Handling, Kind, NodeSession, PendingReply, Reply, Rights, StatsEvery, Verdict,
};

/// Parses one line and handles the request in it.
pub(crate) fn handle_line(session: &mut NodeSession, line: &str) -> PendingReply {
    let (re, request) = match AnyRequest::decode(line) {
        Ok(decoded) => decoded,
        Err(rejected) => return PendingReply::Released(handle_rejected(session, line, rejected)),
    };
    session.background_read = None;
    if priority::can_wait(session, &request) {
        let reply = start(session, re, request, line);
        priority::defer(session, reply)
    } else {
        start(session, re, request, line)
    }
}

fn start(
    session: &mut NodeSession,
    re: Option<Re>,
    request: AnyRequest,
    line: &str,
) -> PendingReply {
    PendingReply::Released(match request {
        AnyRequest::Released(frame) => {
            if session.is_new() && LaterFields::of(line).no_token {
                session.set_keeps_no_token();
            }
            session.wants_short_read =
                matches!(frame, ClientFrame::Join { .. }) && LaterFields::of(line).short_read;
            if takes_code(&frame) {
                return handle_with_code(session, Request { re, frame });
            }
            handle_request(session, Request { re, frame })
        }
        AnyRequest::Extension(request) => {
            let revokes = matches!(
                request,
                ExtensionRequest::Ban(_) | ExtensionRequest::EndAccess(_)
            );
            match admit(session, &re, &request.rule(), revokes) {
                Ok(()) => return extensions::handle(session, re, request),
                Err(refused) => refused,
            }
        }
    })
}

/// Returns whether the request shows or sets a password, and so may need the code of a second factor.
fn takes_code(frame: &ClientFrame) -> bool {
    match frame {
        ClientFrame::UserJoin { claim, .. } | ClientFrame::UserJoinWithDevice { claim, .. } => {
            matches!(
                claim,
                Claim::Name {
                    password: Some(_),
                    ..
                } | Claim::Ticket {
                    password: Some(_),
                    ..
                }
            )
        }
        frame => matches!(frame, ClientFrame::Account(AccountRequest::Password { .. })),
    }
}

/// If the handler asks for a code, its question precedes the error.
fn handle_with_code(session: &mut NodeSession, request: Request) -> PendingReply {
    let exchange = Arc::clone(session.code_exchange.get_or_insert_default());
    let handling = handle_request(session, request);
    session.code_exchange = None;
    let Handling::Alone(answering) = handling else {
        return PendingReply::Released(handling);
    };
    PendingReply::Extension(Box::pin(async move {
        let answer = answering.await;
        match exchange.take_question() {
            Some(body) => Reply::Explained(Box::new(ExtensionFrame { body, re: None }), answer),
            None => Reply::Released(answer),
        }
    }))
}

/// The fields of `user_join` and `join` that their public types lack.
#[derive(Default, serde::Deserialize)]
#[serde(default)]
struct LaterFields {
    no_token: bool,
    short_read: bool,
}

impl LaterFields {
    fn of(line: &str) -> LaterFields {
        serde_json::from_str(line).unwrap_or_default()
    }
}

/// Refuses a line that is no valid request.
pub(crate) fn handle_rejected(
    session: &mut NodeSession,
    line: &str,
    (re, refusal): Rejected,
) -> Handling {
    if session.is_new() {
        refuse_within_limits(session, re, before_user_join(line, refusal))
    } else {
        refuse_within_limits(session, re, refusal)
    }
}

/// Refuses a line that was too long or not UTF-8.
pub(crate) fn handle_skipped(session: &mut NodeSession, refusal: Refusal) -> Handling {
    refuse_within_limits(session, None, refusal)
}

/// Handles a request that is already parsed.
pub(crate) fn handle_request(session: &mut NodeSession, request: Request) -> Handling {
    let revokes = takes_access_away(&request.frame);
    if let Err(refused) = admit(session, &request.re, &request.frame.rule(), revokes) {
        return refused;
    }
    let handling = super::handle(session, request);
    let is_error = |frame: &ServerFrame| matches!(frame, ServerFrame::Error(_));
    if let Handling::Now(answer) = &handling
        && answer.frames.iter().any(is_error)
    {
        session.shared().metrics.refusals.inc();
    }
    handling
}

/// Returns the next frame for a client that asked for periodic `stats` frames.
pub(crate) fn repeated_stats(session: &NodeSession, every: &StatsEvery) -> Handling {
    let admin = session.user().is_some_and(|user| user.admin);
    stats(session, admin, every.re.clone(), every.node.clone())
}

/// Returns whether the request leaves something, or takes access away from somebody.
fn takes_access_away(frame: &ClientFrame) -> bool {
    use AccountRequest as A;
    match frame {
        ClientFrame::Leave { .. } | ClientFrame::Quit => true,
        ClientFrame::Account(request) => matches!(
            request,
            A::Member { on: false, .. }
                | A::App { on: false, .. }
                | A::Remove { on: true, .. }
                | A::Mute { minutes: 1.., .. }
                | A::Rank {
                    rank: Rank::Member,
                    ..
                }
                | A::Tickets { revoke: Some(_) }
                | A::Access {
                    access: Some(Access::Closed),
                    ..
                }
                | A::CloseRoom { close: true, .. }
                | A::SignOut { .. }
                | A::UndoPassword { .. }
        ),
        _ => false,
    }
}

/// Checks a request against its row in the table of requests: the rate limit, and the session's rights. An urgent request
/// passes the rate limit, but counts towards a flood like a refused one.
fn admit(
    session: &mut NodeSession,
    re: &Option<Re>,
    rule: &Rule<'_>,
    revokes: bool,
) -> Result<(), Handling> {
    let kind = match rule.rate {
        Rate::Write => Kind::Message,
        Rate::Other => Kind::Request,
    };
    let checked = match session.check_limit(kind) {
        Verdict::Pass => check_rights(session, rule).and_then(|()| check_app_rate(session, kind)),
        Verdict::Refuse(_) if revokes => check_rights(session, rule),
        Verdict::Refuse(refusal) => Err(refusal),
        Verdict::Flood => return Err(end_flood(session)),
    };
    checked.map_err(|refusal| refuse(session, re.clone(), refusal))
}

fn check_app_rate(session: &NodeSession, kind: Kind) -> Result<(), Refusal> {
    match session.user() {
        Some(user) if kind == Kind::Message && matches!(user.rights, Rights::App { .. }) => {
            session.shared().check_app_rate(&user.uid)
        }
        _ => Ok(()),
    }
}

pub(super) fn external_member_refusal() -> Refusal {
    let message = "an external member cannot do this: ask a team member";
    Refusal::new(ErrorCode::Forbidden, message)
}

/// Checks that the session may make this request: an app, for example, may only use the rooms that it was granted.
fn check_rights(session: &NodeSession, rule: &Rule<'_>) -> Result<(), Refusal> {
    let Some(user) = session.user() else {
        return match rule.right {
            Right::Anybody => Ok(()),
            _ => Err(Refusal::not_joined()),
        };
    };
    if rule.right == Right::Internal && session.shared().access().is_external(&user.uid) {
        return Err(external_member_refusal());
    }
    let find = |room: &RoomRef| match session.shared().access().find_room(room, &user.uid) {
        Ok(RoomKey::Room(name)) => Some(name),
        Ok(RoomKey::Direct(..)) | Err(_) => None,
    };
    match &user.rights {
        // An app's rooms can change while its session is open.
        Rights::App { .. } => session
            .shared()
            .accounts
            .look(|accounts| super::login::rights_of(accounts, &user.uid))
            .check_rule(rule, find),
        rights => rights.check_rule(rule, find),
    }
}

fn refuse_within_limits(session: &mut NodeSession, re: Option<Re>, refusal: Refusal) -> Handling {
    match session.check_limit(Kind::Request) {
        Verdict::Pass => refuse(session, re, refusal),
        Verdict::Refuse(refusal) => refuse(session, re, refusal),
        Verdict::Flood => end_flood(session),
    }
}

fn refuse(session: &NodeSession, re: Option<Re>, refusal: Refusal) -> Handling {
    let metrics = &session.shared().metrics;
    metrics.refusals.inc();
    if refusal.code == ErrorCode::RateLimited {
        metrics.throttled.inc();
    }
    Handling::refused(re, refusal)
}

fn end_flood(session: &mut NodeSession) -> Handling {
    session.shared().metrics.throttled.inc();
    let message = "too many requests after being told to slow down";
    session.close(LeaveReason::Flood);
    Handling::last(Answer::close(CloseReason::Flood, message))
}
