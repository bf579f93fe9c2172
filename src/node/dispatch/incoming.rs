//! Incoming lines of a session: parses them into requests, and enforces the limits.

use super::node_status::stats;
use crate::node::session::{Answer, Handling, Kind, NodeSession, StatsEvery, Verdict};
use crate::protocol::decode::{before_user_join, decode};
use crate::protocol::presence::LeaveReason;
use crate::protocol::server::CloseReason;
use crate::protocol::{ErrorCode, Re, Refusal, Request, ServerFrame};

/// Parses one line and handles the request in it.
pub(crate) fn handle_line(session: &mut NodeSession, line: &str) -> Handling {
    match decode(line) {
        Ok(taken) => handle_request(session, taken),
        Err((re, refusal)) if session.is_new() => {
            refuse_within_limits(session, re, before_user_join(line, refusal))
        }
        Err((re, refusal)) => refuse_within_limits(session, re, refusal),
    }
}

/// Refuses a line that was too long or not UTF-8.
pub(crate) fn handle_skipped(session: &mut NodeSession, refusal: Refusal) -> Handling {
    refuse_within_limits(session, None, refusal)
}

/// Handles a request that is already parsed.
pub(crate) fn handle_request(session: &mut NodeSession, request: Request) -> Handling {
    let kind = if request.frame.is_write() {
        Kind::Message
    } else {
        Kind::Request
    };
    match session.check_limit(kind) {
        Verdict::Pass => {}
        Verdict::Refuse(refusal) => return refuse(session, request.re, refusal),
        Verdict::Flood => return end_flood(session),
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
    stats(
        session.shared(),
        admin,
        every.re.clone(),
        every.node.clone(),
    )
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
