//! The former way to make a request, which only other programs still use. The answers go to the same handlers as those
//! of `State::ask_node`.

use std::sync::Arc;

use chat_protocol::accounts::{TicketCode, UserRef};
use chat_protocol::{ClientFrame, Re, ServerFrame, Ts, UserName};

use crate::commands::{administration, settings};
use crate::dialogs::{former_user, password_prompt, search};
use crate::model::event::Effect;
use crate::model::state::asking::{Failure, Handler, Pending, answer_in};
use crate::model::state::requests::{ListPurpose, RoomList};
use crate::model::state::{RoomRequest, State};
use crate::monitor;
use crate::rooms::{departure, private_rooms};
use crate::update::responses;

/// Maximum number of requests whose purpose the client remembers. This bounds the memory of a client that runs for
/// years, even if some responses never come.
const PENDING_REQUESTS_MAX: usize = 1000;

/// The purpose of a request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PendingRequest {
    /// A request about one room.
    In {
        room: String,
        about: RoomRequest,
    },
    /// Requests the list of rooms, from which the client learns how many direct messages are unread.
    Rooms,
    /// Requests the list of rooms for the switcher, the panel in which the user finds a room by a few letters.
    Switcher,
    /// Searches for messages.
    Search {
        serial: u32,
    },
    Away {
        on: bool,
    },
    Ping {
        sent: Ts,
    },
    /// Sets a new password.
    Password,
    /// Makes a request about accounts or people, such as an invitation. The answer appears in the room that is on the
    /// screen.
    Account,
    /// Creates a private room, to which the client then adds these people.
    CreateRoom(Vec<UserRef>),
    /// Asks whether this one-time code is valid.
    LookUpCode(TicketCode),
    /// Changes the user's name. If the name belongs to a member, the client offers to sign in as that member.
    Nick(UserName),
    /// Asks the node to transfer a guest account's direct conversations to the account that the guest has switched to.
    FormerUser,
    /// Subscribes to the nodes' statistics.
    Stats,
}

impl RoomRequest {
    pub fn in_room(self, room: impl Into<String>) -> PendingRequest {
        PendingRequest::In {
            room: room.into(),
            about: self,
        }
    }
}

impl PendingRequest {
    pub fn room(&self) -> Option<&String> {
        match self {
            PendingRequest::In { room, .. } => Some(room),
            _ => None,
        }
    }

    pub fn room_mut(&mut self) -> Option<&mut String> {
        match self {
            PendingRequest::In { room, .. } => Some(room),
            _ => None,
        }
    }
}

impl State {
    /// Returns the effect that sends a request, and remembers its purpose in `asked` until the response arrives.
    pub fn send_request(&mut self, about: PendingRequest, frame: ClientFrame) -> Effect {
        if self.asked.len() >= PENDING_REQUESTS_MAX {
            self.asked.retain(|_, pending| {
                matches!(
                    pending,
                    PendingRequest::In {
                        about: RoomRequest::Leaving,
                        ..
                    }
                )
            });
        }
        self.asked.insert(self.next_request_id, about);
        self.send_frame(frame)
    }

    /// Removes and returns the request that a response answers.
    pub fn take_request(&mut self, re: Option<&Re>) -> Option<PendingRequest> {
        match re {
            Some(Re::Number(re)) => self.asked.remove(re),
            Some(Re::Text(_)) | None => None,
        }
    }

    pub(crate) fn take_asked(&mut self, re: i64) -> Option<Pending> {
        let handler = match self.asked.remove(&re)? {
            PendingRequest::In { room, about } => Handler::Room(room, about),
            asked => Handler::Function(Arc::new(move |state, frame| match answer_in(frame) {
                Ok(frame) => answered(state, asked.clone(), frame),
                Err(failure) => {
                    failed(state, &asked, failure);
                    Vec::new()
                }
            })),
        };
        Some(Pending {
            topic: None,
            background: None,
            handler,
        })
    }

    pub(crate) fn asked_in_rooms(&self) -> impl Iterator<Item = (&String, &RoomRequest)> {
        self.asked.values().filter_map(|pending| match pending {
            PendingRequest::In { room, about } => Some((room, about)),
            _ => None,
        })
    }

    pub(crate) fn retain_asked(&mut self, keep: impl Fn(&mut String, &RoomRequest) -> bool) {
        self.asked.retain(|_, pending| match pending {
            PendingRequest::In { room, about } => keep(room, about),
            _ => true,
        });
    }
}

fn answered(state: &mut State, asked: PendingRequest, frame: ServerFrame) -> Vec<Effect> {
    use PendingRequest as Asked;
    match (asked, frame) {
        (asked, ServerFrame::Rooms(list)) => {
            let purpose = match asked {
                Asked::Switcher => ListPurpose::Switcher,
                _ => ListPurpose::Refresh,
            };
            state.requests.room_list = Some(RoomList {
                purpose,
                rooms: list.rooms,
                is_paged: false,
            });
        }
        (Asked::Search { serial }, ServerFrame::Results(results)) => {
            return search::answered(state, serial, results);
        }
        (Asked::Away { on }, _) => settings::away_set(state, on),
        (Asked::Ping { sent }, _) => responses::pong(state, sent),
        (Asked::Password, ServerFrame::Session(session)) => {
            password_prompt::stored(state, &session)
        }
        (Asked::CreateRoom(people), ServerFrame::Room(created)) => {
            return private_rooms::created(state, &created.room, people);
        }
        (Asked::LookUpCode(ticket), frame) => {
            return administration::code_found(state, ticket, frame);
        }
        (Asked::FormerUser, _) => former_user::accepted(state),
        (_, ServerFrame::Stats(stats)) => return monitor::update_stats(state, *stats),
        (_, frame) => return administration::answered(state, frame),
    }
    Vec::new()
}

fn failed(state: &mut State, asked: &PendingRequest, failure: Failure) {
    use PendingRequest as Asked;
    match asked {
        Asked::Search { serial } => search::failed(state, *serial, failure),
        Asked::Password => password_prompt::failed(state, failure),
        Asked::CreateRoom(_) => departure::interrupt_typing(state, failure.why),
        Asked::LookUpCode(_) => administration::code_failed(state, failure),
        Asked::Nick(name) => administration::nick_failed(state, name, failure),
        Asked::FormerUser => former_user::failed(state, failure),
        Asked::Stats => monitor::subscription_failed(state, failure),
        Asked::Away { .. } | Asked::Account | Asked::In { .. } => state.flash_news(failure.why),
        Asked::Ping { .. } | Asked::Rooms | Asked::Switcher => {}
    }
}
