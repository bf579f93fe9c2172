//! Pending requests to the node. A response names its request only by an id, so this module remembers what each request
//! was for.

use chat_client::{ClientEvent, Command};
use chat_protocol::accounts::{TicketCode, UserRef};
use chat_protocol::requests::RoomCounts;
use chat_protocol::{ClientFrame, ErrorCode, MessageId, Re, Ts, UserName, answer, request};

use super::State;
use crate::model::event::Effect;
use crate::model::outcome::Outcome;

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

/// The purpose of a request about a room.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RoomRequest {
    /// Requests the page of messages before the loaded ones.
    Older,
    /// Requests the page of messages after the loaded ones.
    Newer,
    /// Requests the newest page, because no messages are loaded.
    Newest,
    /// Requests the loaded messages again after the client has moved to another node, which may have different edits
    /// and reactions.
    Refresh,
    /// Requests the page of history that ends with message `id`, because the user jumps to this message. The page may
    /// lack messages that arrive after the request. To add them, the client needs `mark`: the cursor of the timeline's
    /// live buffer at the time of the request.
    Around { id: MessageId, mark: u64 },
    /// Adds somebody to the room that the user has just created.
    AddMember,
    /// Requests the list of users in the room, to show it.
    Who,
    /// Requests the list of users in a private room that the client has just joined, to learn the room's members.
    Members,
    /// Requests the newest message by NAME for `/whois NAME`. The result appears in the room where the command was
    /// typed.
    Whois(UserName),
    /// Requests the list of rooms, to show it in the room where the user typed the command.
    Rooms,
    /// Sends the read marker. The client reacts only if this request fails or is lost.
    Read,
    /// Leaves the room. Until the response arrives, the client ignores events of the room, because the node sent them
    /// before it handled this request.
    Leaving,
    /// Removes the room for everybody, if the node agrees.
    Removing,
    /// Sets for how many days messages are kept, or without `days` only asks. The answer appears in the room where the
    /// command was typed, even if it is about the whole chat.
    Retention { days: Option<u32> },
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

fn is_room_request(asked: &PendingRequest, what: &RoomRequest) -> bool {
    matches!(asked, PendingRequest::In { about, .. } if about == what)
}

impl State {
    /// Sends a frame that needs no response, such as `typing`. Does not track it as a pending request.
    pub fn send_frame(&mut self, frame: ClientFrame) -> Effect {
        let re = self.next_request_id;
        self.next_request_id += 1;
        Effect::Net(Command::Ask { re, frame })
    }

    /// Returns the effect that sends a request, and remembers its purpose until the response arrives. It serves the
    /// functions that promise other programs such an effect; a new handler calls `ask_node`.
    pub fn send_request(&mut self, about: PendingRequest, frame: ClientFrame) -> Effect {
        let re = self.next_request_id;
        self.next_request_id += 1;
        self.remember_request(re, about);
        Effect::Net(Command::Ask { re, frame })
    }

    /// Like [`State::send_request`], but fails without a connection.
    pub(crate) fn request(&mut self, about: PendingRequest, frame: ClientFrame) -> Outcome {
        self.check_online()?;
        Ok(vec![self.send_request(about, frame)])
    }

    /// Asks for the list of rooms. Only `/rooms` shows its counts, and so has a user who waits for it.
    pub(crate) fn ask_rooms(&mut self, asked: PendingRequest) -> Vec<Effect> {
        if !self.has_current_node() {
            return vec![self.send_request(asked, ClientFrame::Rooms)];
        }
        let (after, counts, is_shown) = (None, RoomCounts::None, asked.room().is_some());
        let (old, same) = (ErrorCode::UnknownType, asked.clone());
        let whole = |state: &mut State| state.request(same, ClientFrame::Rooms);
        let keep = move |state: &mut State, all: answer::RoomsPage| {
            if !is_shown {
                state.directory.on_demand.lacks_rooms = all.partial == Some(true);
            }
            state.requests.room_list = Some((asked, all.rooms))
        };
        let sent = match is_shown {
            true => self
                .ask_node(request::ListRooms { after })
                .or_at(old, whole)
                .then_all_pages(keep),
            false => self
                .ask_node(request::BrowseRooms {
                    counts,
                    after,
                    bounded: Some(true),
                    prefix: None,
                })
                .quietly()
                .or_at(old, whole)
                .then_all_pages(keep),
        };
        sent.unwrap_or_default()
    }

    fn remember_request(&mut self, re: i64, about: PendingRequest) {
        if self.asked.len() >= PENDING_REQUESTS_MAX {
            self.asked
                .retain(|_, asked| is_room_request(asked, &RoomRequest::Leaving));
        }
        self.asked.insert(re, about);
    }

    /// Removes and returns the request that a response answers.
    pub fn take_request(&mut self, re: Option<&Re>) -> Option<PendingRequest> {
        match re {
            Some(Re::Number(re)) => self.asked.remove(re),
            Some(Re::Text(_)) | None => None,
        }
    }

    /// Returns whether an event is about a room that the user is leaving. Such events still arrive until both the
    /// client's network task and the node have handled the request to leave.
    pub fn is_for_left_room(&self, event: &ClientEvent) -> bool {
        let mut asked = self.asked.values();
        if !asked.any(|asked| is_room_request(asked, &RoomRequest::Leaving)) {
            return false;
        }
        let room = event.room();
        room.is_some_and(|room| {
            self.asked
                .values()
                .any(|asked| *asked == RoomRequest::Leaving.in_room(&room))
        })
    }

    /// Returns whether the client has sent a read marker for this room that the node has not confirmed yet. A room list
    /// that arrives before the confirmation has an outdated unread count for the room.
    pub fn has_pending_read(&self, room: &str) -> bool {
        let read = RoomRequest::Read.in_room(room);
        self.asked.values().any(|asked| *asked == read)
    }

    /// Drops the requests about a closed room. Otherwise, if the user reopened the room, a late page of history might
    /// not be contiguous with the newly loaded messages.
    pub fn drop_room_requests(&mut self, closed: &str) {
        self.asked.retain(|_, asked| match asked {
            PendingRequest::In { room, about } => {
                let of_it = !matches!(
                    about,
                    // Keep these requests: the user still waits for `Whois`, `Rooms` and `Retention`, and `Read` and
                    // `Leaving` matter even after the room has closed.
                    RoomRequest::Whois(_)
                        | RoomRequest::Rooms
                        | RoomRequest::Retention { .. }
                        | RoomRequest::Read
                        | RoomRequest::Leaving
                );
                !of_it || room != closed
            }
            _ => true,
        });
    }

    /// Drops a room's pending requests for older or newer pages. Call this when discarding the room's loaded messages,
    /// because those pages are contiguous only with the discarded messages.
    pub fn drop_page_requests(&mut self, of: &str) {
        self.asked.retain(|_, asked| match asked {
            PendingRequest::In { room, about } => {
                let next_to_it = matches!(
                    about,
                    RoomRequest::Older | RoomRequest::Newer | RoomRequest::Newest
                );
                !next_to_it || room != of
            }
            _ => true,
        });
    }
}
