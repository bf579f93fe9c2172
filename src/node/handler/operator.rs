//! A connection to the control socket, and the macro that names the handlers of its requests. No client's session leads here.

use std::sync::Arc;

use chat_protocol::Refusal;
use chat_protocol::control::ControlAnswer;
use futures_util::future::BoxFuture;

use crate::features::files::FileImport;
use crate::features::import::ImportState;
use crate::shared::Shared;

/// The state of one connection to the control socket. An import goes on from request to request.
pub(crate) struct OperatorSession {
    pub shared: Arc<Shared>,
    pub import: ImportState,
    pub file: FileImport,
}

impl OperatorSession {
    pub(crate) fn new(shared: Arc<Shared>) -> OperatorSession {
        OperatorSession {
            shared,
            import: ImportState::default(),
            file: FileImport::default(),
        }
    }
}

pub(crate) type Answering<'a> = BoxFuture<'a, Result<ControlAnswer, Refusal>>;

/// Names the handlers of rows in [`chat_protocol::control`]. The compiler checks that none is missing, and that each returns
/// its row's answer.
macro_rules! operator_routes {
    ($($row:ident => $handler:path,)*) => {$(
        const _: () = {
            use chat_protocol::control::{TypedControl, request::$row as Request};
            use chat_protocol::requests::Route;
            use $crate::handler::{Answering, OperatorSession};

            impl<'a> Route<Request, Answering<'a>> for &'a mut OperatorSession {
                fn route(self, request: Request) -> Answering<'a> {
                    Box::pin(async move {
                        let answer: <Request as TypedControl>::Answer = $handler(self, request).await?;
                        Ok(answer.into())
                    })
                }
            }
        };
    )*};
}
pub(crate) use operator_routes;
