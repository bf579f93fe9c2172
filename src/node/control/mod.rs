//! Answers the requests of [`chat_protocol::control`], which only the operator can make.
//!
//! `routes!` names the handler of each row. The compiler checks that none is missing, and that each returns its row's
//! answer. The handlers use the jobs for imports and outgoing webhooks, so they stand above `dispatch`.

mod claims;
mod exports;
mod imports;
mod operating;

use std::sync::Arc;

use chat_protocol::Refusal;
use chat_protocol::control::{ControlAnswer, ControlRequest, TypedControl, request};
use chat_protocol::requests::Route;
use futures_util::future::BoxFuture;

use crate::files::FileImport;
use crate::jobs::forwarding::Problems;
use crate::jobs::import::ImportState;
use crate::shared::Shared;

/// The state of one connection to the control socket. An import goes on from request to request.
pub(crate) struct Session {
    shared: Arc<Shared>,
    problems: Problems,
    import: ImportState,
    file: FileImport,
}

impl Session {
    pub(crate) fn new(shared: Arc<Shared>, problems: Problems) -> Session {
        Session {
            shared,
            problems,
            import: ImportState::default(),
            file: FileImport::default(),
        }
    }

    pub(crate) async fn answer(&mut self, line: &str) -> ControlAnswer {
        let message = match serde_json::from_str(line) {
            Ok(request) => match self.execute(request).await {
                Ok(answer) => return answer,
                Err(refusal) => refusal.message,
            },
            Err(error) => {
                format!("the node cannot read the request; does it run the same version? {error}")
            }
        };
        ControlAnswer::Refused { message }
    }

    async fn execute(&mut self, request: ControlRequest) -> Result<ControlAnswer, Refusal> {
        // A decision needs those of the other nodes. A checkup says why the node waits for them.
        if !matches!(request, ControlRequest::Checkup {}) {
            self.shared.wait_until_current().await?;
        }
        let answering: Answering<'_> = request.route(self);
        answering.await
    }
}

type Answering<'a> = BoxFuture<'a, Result<ControlAnswer, Refusal>>;

macro_rules! routes {
    ($($row:ident => $handler:path,)*) => {$(
        impl<'a> Route<request::$row, Answering<'a>> for &'a mut Session {
            fn route(self, request: request::$row) -> Answering<'a> {
                Box::pin(async move {
                    let answer: <request::$row as TypedControl>::Answer = $handler(self, request).await?;
                    Ok(answer.into())
                })
            }
        }
    )*};
}

routes! {
    ImportPeople => imports::add_people,
    FindRooms => imports::find_rooms,
    UsedRooms => imports::used_rooms,
    ClosableRooms => imports::closable_rooms,
    ImportRooms => imports::add_rooms,
    ImportProfiles => imports::add_profiles,
    SettleImport => imports::settle,
    ImportEvents => imports::add_events,
    FindImported => imports::find_messages,
    CurrentRun => imports::current_run,
    ImportRuns => imports::runs,
    UndoImport => imports::begin_undo,
    ContinueUndo => imports::continue_undo,
    FileRules => imports::file_rules,
    ImportFile => imports::add_file,

    ImportedPeople => claims::people,
    Claim => claims::claim,
    UndoClaim => claims::undo,
    ClaimObstacles => claims::obstacles,
    MailClaim => claims::mail,

    OpenRooms => exports::open_rooms,
    Messages => exports::messages,
    BeginExport => exports::begin,
    ExportMessages => exports::page,

    Checkup => operating::checkup,
    OwnerLink => operating::owner_link,
    Forward => operating::forward,
    EndForward => operating::end_forward,
    Forwards => operating::forwards,
    SignOns => operating::sign_ons,
    Unlink => operating::unlink,
    MoveIssuer => operating::move_issuer,
    EndAccess => operating::end_access,
    TestMail => operating::test_mail,
    ConfirmTime => operating::confirm_time,
}
