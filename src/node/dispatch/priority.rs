//! Which requests a busy node serves first: those that stand between a user and their next message.

use chat_protocol::ClientFrame;
use chat_protocol::requests::{AnyRequest, ExtensionRequest, Rate};

use crate::session::{BackgroundRead, Handling, NodeSession, PendingReply, Rights};
use crate::store::in_background;

/// A client first joins the room that it shows, and those with waiting messages.
const FIRST_JOINS: usize = 3;

/// A client has two requests in flight, so its write is among the next lines. Each of them is parsed once more.
const LOOK_AHEAD_LINES: usize = 8;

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
        AnyRequest::Released(ClientFrame::Account(_)) => false,
        other => !is_write(other),
    }
}

fn is_write(request: &AnyRequest) -> bool {
    let is_about_page = matches!(
        request,
        AnyRequest::Extension(ExtensionRequest::Acknowledge(_) | ExtensionRequest::Urgent(_))
    );
    is_about_page || request.rule().rate == Rate::Write
}

pub(super) fn defer(session: &mut NodeSession, reply: PendingReply) -> PendingReply {
    let mut hurry = || {
        let read = session.background_read.insert(BackgroundRead::default());
        read.hurry.clone()
    };
    match reply {
        PendingReply::Released(Handling::Alone(work)) => {
            PendingReply::Released(Handling::Alone(in_background(work, hurry())))
        }
        PendingReply::Extension(work) => PendingReply::Extension(in_background(work, hurry())),
        reply @ PendingReply::Released(_) => reply,
    }
}

/// Hurries the session's background read if a write is among the lines that wait behind it.
pub(crate) fn look_ahead<'a>(session: &mut NodeSession, lines: impl Iterator<Item = &'a str>) {
    let has_write_behind = |read: &mut BackgroundRead| {
        let mut new_lines = lines.take(LOOK_AHEAD_LINES).skip(read.lines_seen);
        new_lines.any(|line| {
            read.lines_seen += 1;
            AnyRequest::decode(line).is_ok_and(|(_, request)| is_write(&request))
        })
    };
    if let Some(read) = session.background_read.take_if(has_write_behind) {
        read.hurry.begin();
    }
}
