//! Incoming lines of a session: parses them into requests, and enforces the limits.

use std::sync::Arc;

use chat_protocol::decode::{Rejected, before_user_join, decode};
use chat_protocol::fact::Rank;
use chat_protocol::presence::LeaveReason;
use chat_protocol::requests::{Lane, Right, Rule, Secrecy, ShellUse};
use chat_protocol::server::CloseReason;
use chat_protocol::{
    ClientFrame, ErrorCode, Re, Refusal, Request, Response, RoomKey, RoomRef, ServerFrame,
};

use super::priority;
use crate::features::apps;
use crate::features::status::stats_frame;
use crate::handler::{Call, Caller, external_member_refusal, needs_session, not_secure};
use crate::session::{Answer, Handling, Kind, NodeSession, Rights, StatsEvery, Verdict};
use crate::shared::Shared;

/// Parses one line and handles the request in it.
pub(crate) fn handle_line(session: &mut NodeSession, line: &str) -> Handling {
    match decode(line) {
        Ok(request) => handle_request(session, request),
        Err(rejected) => handle_rejected(session, line, rejected),
    }
}

/// Handles a request that is already parsed.
pub(crate) fn handle_request(
    session: &mut NodeSession,
    Request { re, frame }: Request,
) -> Handling {
    let rule = frame.rule();
    session.lane = rule.lane;
    session.background_read = None;
    if let Err(refused) = admit(session, &re, &rule) {
        return refused;
    }
    let can_wait = priority::can_wait(session, &frame);
    let caller = Caller::Session(session);
    let handling = frame.route(Call { caller, re });
    let is_error = |response: &Response| matches!(response.frame, ServerFrame::Error(_));
    if let Handling::Now(answer) = &handling
        && answer.frames.iter().any(is_error)
    {
        session.shared().metrics.refusals.inc();
    }
    if can_wait {
        priority::defer(session, handling)
    } else {
        handling
    }
}

/// Parses a line from a shell on the node's machine, and answers the request in it.
pub(crate) async fn handle_at_shell(shared: &Arc<Shared>, line: &str) -> Answer {
    let Request { re, frame } = match decode(line) {
        Ok(request) => request,
        Err((re, refusal)) => return Answer::refused(re, refusal),
    };
    if frame.rule().shell_use == ShellUse::NoShell {
        return Answer::refused(re, needs_session());
    }
    // A decision needs those of the other nodes. Only `forget` ends the wait for them.
    if !matches!(frame, ClientFrame::Forget { .. })
        && let Err(refusal) = shared.wait_until_current().await
    {
        return Answer::refused(re, refusal);
    }
    let caller = Caller::Shell(shared);
    let handling: Handling = frame.route(Call { caller, re });
    handling.answer().await
}

/// Refuses a line that is no valid request.
fn handle_rejected(session: &mut NodeSession, line: &str, (re, refusal): Rejected) -> Handling {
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

/// Returns the next frame for a client that asked for periodic `stats` frames.
pub(crate) fn repeated_stats(session: &NodeSession, every: &StatsEvery) -> Handling {
    stats_frame(session, every.re.clone(), every.node.clone()).into_handling()
}

/// Checks a request against its row in the table of requests: the rate limit, the session's rights, and the connection.
fn admit(session: &mut NodeSession, re: &Option<Re>, rule: &Rule<'_>) -> Result<(), Handling> {
    let kind = if rule.lane == Lane::Write {
        Kind::Message
    } else {
        Kind::Request
    };
    let checked = match session.check_limit(kind) {
        Verdict::Pass => check_rights(session, rule).and_then(|()| check_app_rate(session, kind)),
        Verdict::Refuse(_) if rule.lane == Lane::Revocation => check_rights(session, rule),
        Verdict::Refuse(refusal) => Err(refusal),
        Verdict::Flood => return Err(end_flood(session)),
    };
    checked
        .and_then(|()| check_secrecy(session, rule.secrecy))
        .map_err(|refusal| refuse(session, re.clone(), refusal))
}

fn check_secrecy(session: &NodeSession, secrecy: Secrecy) -> Result<(), Refusal> {
    let has_secret = match secrecy {
        Secrecy::Plain | Secrecy::SecretInPart => false,
        Secrecy::Secret => true,
        Secrecy::SecretOfMembers => session.user().is_some_and(|user| {
            session
                .shared()
                .accounts
                .read(|accounts| accounts.rank(&user.uid))
                >= Rank::Member
        }),
    };
    if has_secret && !session.is_secure() {
        return Err(not_secure());
    }
    Ok(())
}

fn check_app_rate(session: &NodeSession, kind: Kind) -> Result<(), Refusal> {
    match session.user() {
        Some(user) if kind == Kind::Message && matches!(user.rights, Rights::App { .. }) => {
            apps::check_app_rate(session.shared(), &user.uid)
        }
        _ => Ok(()),
    }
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
            .read(|accounts| crate::session::rights::rights_of(accounts, &user.uid))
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
