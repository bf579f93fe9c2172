//! The handlers of the operator's checkup, and of the confirmation of a node's time.

use chat_protocol::Refusal;
use chat_protocol::control::{answer, request};

use super::stats;
use crate::handler::OperatorSession;

pub(super) async fn checkup(
    session: &mut OperatorSession,
    _: request::Checkup,
) -> Result<answer::Checkup, Refusal> {
    Ok(Box::new(stats::checkup(&session.shared).await))
}

pub(super) async fn confirm_time(
    session: &mut OperatorSession,
    request::ConfirmTime { time }: request::ConfirmTime,
) -> Result<answer::Done, Refusal> {
    session.shared.confirm_time(time)?;
    Ok(answer::Done {})
}
