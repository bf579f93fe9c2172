//! The one way in which commands make a request: on a node's control socket, or in a session.

use chat_protocol::requests::{Page, Paginated, TypedRequest};
use chat_protocol::{ClientFrame, ErrorCode, Refusal, ServerFrame};

use crate::cli::process::exit_error::{ExitError, failure};

const OLDER_NODE: &str = "the node runs an older version than this command: restart the node";
const UNKNOWN_ACTION: &str = "the node is too old for this change: upgrade the chat's machines";

/// The outer error is that of the connection, and the inner one is the node's refusal.
pub(crate) type Asked<A> = Result<Result<A, Refusal>, ExitError>;

pub(crate) trait Ask {
    /// Sends a request, and returns the frame that answers it.
    async fn exchange(&mut self, request: ClientFrame) -> Result<ServerFrame, ExitError>;

    async fn ask<R: TypedRequest>(&mut self, request: R) -> Asked<R::Answer> {
        Ok(self.exchange(request.into()).await?.into_answer())
    }

    async fn ask_all_pages<R: Paginated>(&mut self, request: R) -> Asked<R::Answer> {
        self.ask_pages(request, |next, _| Some(next)).await
    }

    /// Joins pages. `go_on` sees them before each further request, and may change that request or end the reading.
    async fn ask_pages<R: Paginated>(
        &mut self,
        mut request: R,
        go_on: impl Fn(R, &R::Answer) -> Option<R>,
    ) -> Asked<R::Answer> {
        let mut earlier = None;
        loop {
            let page = match self.ask(request.clone()).await? {
                Ok(page) => page,
                refused => return Ok(refused),
            };
            let next = request.after(&page);
            let all = page.with_earlier(earlier);
            match next.and_then(|next| go_on(next, &all)) {
                Some(next) => {
                    request = next;
                    earlier = Some(all);
                }
                None => return Ok(Ok(all)),
            }
        }
    }
}

pub(crate) fn refused(refusal: Refusal) -> ExitError {
    failure(match refusal.code {
        ErrorCode::UnknownType => OLDER_NODE,
        ErrorCode::BadFrame if is_unknown_action(&refusal.message) => UNKNOWN_ACTION,
        _ => &refusal.message,
    })
}

fn is_unknown_action(message: &str) -> bool {
    message.starts_with("field \"change\"") && message.contains("unknown variant")
}
