//! Selects the handler of a request that came after version 0.2.0. The table of requests has admitted it already.

use std::sync::Arc;

use super::{RequestContext, RequestError, room_list};
use crate::node::session::{Handling, NodeSession, PendingReply, Reply};
use crate::protocol::requests::{ExtensionBody, ExtensionFrame, ExtensionRequest};
use crate::protocol::{Re, Refusal};

/// Runs the request, and returns the frame that answers it.
async fn answer(
    context: &RequestContext,
    request: ExtensionRequest,
) -> Result<ExtensionBody, RequestError> {
    match request {
        ExtensionRequest::ListRooms { after } => room_list::page(context, after).await,
    }
}

/// Starts the request. It runs alone, so it sees the effects of the session's earlier requests.
pub(super) fn handle(
    session: &NodeSession,
    re: Option<Re>,
    request: ExtensionRequest,
) -> PendingReply {
    let Some(user) = session.user().cloned() else {
        return PendingReply::Released(Handling::refused(re, Refusal::not_joined()));
    };
    let shared = Arc::clone(session.shared());
    let context = RequestContext { shared, user, re };
    PendingReply::Extension(Box::pin(async move {
        match answer(&context, request).await {
            Ok(body) => Reply::Extension(Box::new(ExtensionFrame {
                body,
                re: context.re,
            })),
            Err(error) => Reply::Released(context.error_response(error).await),
        }
    }))
}
