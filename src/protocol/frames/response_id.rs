//! Tells which request a frame from a server answers.

use crate::client::Re;
use crate::server::ServerFrame;

impl ServerFrame {
    /// Returns the id of the request that the frame responds to.
    pub fn re(&self) -> Option<&Re> {
        match self {
            ServerFrame::Session(answer) => answer.re.as_ref(),
            ServerFrame::Room(answer) => answer.re.as_ref(),
            ServerFrame::Ok(answer) => answer.re.as_ref(),
            ServerFrame::UserListUpdate(answer) => answer.re.as_ref(),
            ServerFrame::Rooms(answer) => answer.re.as_ref(),
            ServerFrame::Topic(answer) => answer.re.as_ref(),
            ServerFrame::Sent(answer) => answer.re.as_ref(),
            ServerFrame::History(answer) => answer.re.as_ref(),
            ServerFrame::Results(answer) => answer.re.as_ref(),
            ServerFrame::Pong(answer) => answer.re.as_ref(),
            ServerFrame::Stats(answer) => answer.re.as_ref(),
            ServerFrame::Error(answer) => answer.re.as_ref(),
            ServerFrame::Account(answer) => answer.re(),
            ServerFrame::Connect(_)
            | ServerFrame::UserJoin(_)
            | ServerFrame::UserLeave(_)
            | ServerFrame::Away(_)
            | ServerFrame::Renamed(_)
            | ServerFrame::NewMessage(_)
            | ServerFrame::MessageUpdate(_)
            | ServerFrame::Gap(_)
            | ServerFrame::Typing(_)
            | ServerFrame::Read(_)
            | ServerFrame::Disconnect(_) => None,
        }
    }
}
