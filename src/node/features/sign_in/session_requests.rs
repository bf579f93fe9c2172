//! `one_time_code` and `quit`, which only change the session.

use std::sync::Arc;

use chat_protocol::presence::LeaveReason;
use chat_protocol::server::CloseReason;
use chat_protocol::{Re, answer, request};

use crate::handler::{Reply, Started};
use crate::session::{Answer, CodeExchange, NodeSession};

pub(super) fn one_time_code(
    session: &mut NodeSession,
    re: Option<Re>,
    request: request::OneTimeCode,
) -> Started<answer::Done> {
    session.code_exchange = Some(Arc::new(CodeExchange::with(request.code.0, request.setup)));
    Started::now(Reply::to(re, answer::Done {}))
}

/// The frame `disconnect` has no `re`. The node takes no further request of the session.
pub(super) fn quit(
    session: &mut NodeSession,
    _: Option<Re>,
    _: request::Quit,
) -> Started<answer::Disconnect> {
    session.close(LeaveReason::Quit);
    let farewell = Reply::none().followed_by(Answer::close(CloseReason::Quit, "good-bye"));
    Started::alone(std::future::ready(farewell))
}
