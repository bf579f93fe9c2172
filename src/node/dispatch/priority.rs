//! Which requests a busy node serves first: those that stand between a user and their next message.

use chat_protocol::ClientFrame;
use chat_protocol::requests::{AnyRequest, ExtensionRequest, Rate};

use crate::session::{Handling, NodeSession, PendingReply, Rights};
use crate::store::in_background;

/// A client first joins the room that it shows, and those with waiting messages.
const FIRST_JOINS: usize = 3;

/// Requests of apps do not wait, because most of them lead up to an alert.
pub(super) fn can_wait(session: &NodeSession, request: &AnyRequest) -> bool {
    let Some(user) = session
        .user()
        .filter(|user| user.rights == Rights::Everything)
    else {
        return false;
    };
    match request {
        AnyRequest::Released(ClientFrame::Join { .. }) => user.rooms().len() >= FIRST_JOINS,
        AnyRequest::Released(ClientFrame::Account(_))
        | AnyRequest::Extension(ExtensionRequest::Acknowledge(_) | ExtensionRequest::Urgent(_)) => {
            false
        }
        other => other.rule().rate != Rate::Write,
    }
}

pub(super) fn defer(reply: PendingReply) -> PendingReply {
    match reply {
        PendingReply::Released(Handling::Alone(work)) => {
            PendingReply::Released(Handling::Alone(in_background(work)))
        }
        PendingReply::Extension(work) => PendingReply::Extension(in_background(work)),
        reply @ PendingReply::Released(_) => reply,
    }
}
