//! Admits the requests of [`chat_protocol::control`], which only the operator can make.

use chat_protocol::Refusal;
use chat_protocol::control::{ControlAnswer, ControlRequest};

use crate::handler::{Answering, OperatorSession};

pub(crate) async fn handle_operator_line(
    session: &mut OperatorSession,
    line: &str,
) -> ControlAnswer {
    let message = match serde_json::from_str(line) {
        Ok(request) => match execute(session, request).await {
            Ok(answer) => return answer,
            Err(refusal) => refusal.message,
        },
        Err(error) => {
            format!("the node cannot read the request; does it run the same version? {error}")
        }
    };
    ControlAnswer::Refused { message }
}

async fn execute(
    session: &mut OperatorSession,
    request: ControlRequest,
) -> Result<ControlAnswer, Refusal> {
    // A decision needs those of the other nodes. A checkup says why the node waits for them.
    if !matches!(request, ControlRequest::Checkup {}) {
        session.shared.wait_until_current().await?;
    }
    let answering: Answering<'_> = request.route(session);
    answering.await
}
