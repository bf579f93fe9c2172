//! Which requests a busy node serves first: those that stand between a user and their next message.

use chat_protocol::ClientFrame;
use chat_protocol::decode::decode;
use chat_protocol::requests::Lane;

use crate::session::{BackgroundRead, Handling, NodeSession, Rights};
use crate::store::in_background;

/// A client first joins the room that it shows, and those with waiting messages.
const FIRST_JOINS: usize = 3;

/// A client has two requests in flight, so its write is among the next lines. Each of them is parsed once more.
const LOOK_AHEAD_LINES: usize = 8;

/// Requests of apps do not wait, because most of them lead up to an alert. Nor do those of text mode, where no
/// later line could hurry them.
pub(super) fn can_wait(session: &NodeSession, request: &ClientFrame) -> bool {
    let Some(user) = session
        .user()
        .filter(|user| user.rights == Rights::Everything && !session.text_mode)
    else {
        return false;
    };
    match request {
        ClientFrame::Join { .. } => user.rooms().len() >= FIRST_JOINS,
        _ => session.lane == Lane::Other,
    }
}

pub(super) fn defer(session: &mut NodeSession, handling: Handling) -> Handling {
    let Handling::Alone(work) = handling else {
        return handling;
    };
    let read = session.background_read.insert(BackgroundRead::default());
    Handling::Alone(in_background(work, read.hurry.clone()))
}

/// Hurries the session's background read if a write is among the lines that wait behind it.
pub(crate) fn look_ahead<'a>(session: &mut NodeSession, lines: impl Iterator<Item = &'a str>) {
    let has_write_behind = |read: &mut BackgroundRead| {
        let mut new_lines = lines.take(LOOK_AHEAD_LINES).skip(read.lines_seen);
        new_lines.any(|line| {
            read.lines_seen += 1;
            decode(line)
                .is_ok_and(|request| matches!(request.frame.rule().lane, Lane::Write | Lane::Page))
        })
    };
    if let Some(read) = session.background_read.take_if(has_write_behind) {
        read.hurry.begin();
    }
}
