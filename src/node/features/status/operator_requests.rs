//! The handlers of the operator's checkup, and of the confirmation of a node's time.

use chat_protocol::Refusal;
use chat_protocol::control::{answer, request};

use super::stats;
use crate::handler::OperatorSession;
use crate::shared::timekeeping;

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
    timekeeping::confirm_time(&session.shared, time)?;
    Ok(answer::Done {})
}
