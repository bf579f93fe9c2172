//! The requests that belong to an open room, and those for the list of rooms.

use chat_client::{ClientEvent, Priority};
use chat_protocol::requests::RoomCounts;
use chat_protocol::server::RoomInfo;
use chat_protocol::{MessageId, UserName, answer, request};

use super::State;
use super::asking::Handler;

/// Why the client asks for the list of rooms.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum ListPurpose {
    /// To open the user's rooms and conversations, and to complete names.
    Refresh,
    Switcher,
    /// `/rooms` was typed in this room.
    Command(String),
}

#[derive(Clone, Debug)]
pub(crate) struct RoomList {
    pub purpose: ListPurpose,
    pub rooms: Vec<RoomInfo>,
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

impl State {
    /// Asks for the list of rooms. Only `/rooms` shows its counts.
    pub(crate) fn ask_rooms(&mut self, purpose: ListPurpose) {
        let priority = (purpose == ListPurpose::Refresh).then_some(Priority::Normal);
        let is_shown = matches!(purpose, ListPurpose::Command(_));
        let keep = move |state: &mut State, all: answer::RoomsPage| {
            if !is_shown {
                let on_demand = &mut state.directory.on_demand;
                on_demand.lacks_rooms = all.partial == Some(true);
                let labels = all.rooms.iter().map(|info| &info.room);
                on_demand.nameless_conversations =
                    labels.filter(|it| it.starts_with("@=")).cloned().collect();
            }
            state.requests.room_list = Some(RoomList {
                purpose,
                rooms: all.rooms,
            });
        };
        let browse = request::BrowseRooms {
            counts: RoomCounts::None,
            bounded: Some(true),
            ..Default::default()
        };
        let _ = if is_shown {
            self.ask_node(request::ListRooms { after: None })
                .then_all_pages(keep)
        } else {
            self.ask_node(browse)
                .queued(priority)
                .quietly()
                .then_all_pages(keep)
        };
    }

    /// Returns whether an event is about a room that the user is leaving. Such events still arrive until both the
    /// client's network task and the node have handled the request to leave.
    pub fn is_for_left_room(&self, event: &ClientEvent) -> bool {
        self.rooms_asking(&RoomRequest::Leaving)
            .any(|room| event.room().as_ref() == Some(room))
    }

    pub(crate) fn is_leaving(&self, room: &str) -> bool {
        self.rooms_asking(&RoomRequest::Leaving)
            .any(|name| name == room)
    }

    /// Returns whether the client has sent a read marker for this room that the node has not confirmed yet. A room list
    /// that arrives before the confirmation has an outdated unread count for the room.
    pub fn has_pending_read(&self, room: &str) -> bool {
        self.rooms_asking(&RoomRequest::Read)
            .any(|name| name == room)
    }

    /// Drops the requests about a closed room. Otherwise, if the user reopened the room, a late page of history might
    /// not be contiguous with the newly loaded messages.
    pub fn drop_room_requests(&mut self, closed: &str) {
        // The user still waits for the first two, and the last two matter even after the room has closed.
        use RoomRequest::{Leaving, Read, Retention, Whois};
        self.retain_room_requests(|room, about| {
            room != closed || matches!(about, Whois(_) | Retention { .. } | Read | Leaving)
        });
    }

    /// Drops a room's pending requests for older or newer pages. Call this when discarding the room's loaded messages,
    /// because those pages are contiguous only with the discarded messages.
    pub fn drop_page_requests(&mut self, of: &str) {
        use RoomRequest::{Newer, Newest, Older};
        self.retain_room_requests(|room, about| {
            room != of || !matches!(about, Older | Newer | Newest)
        });
    }

    /// Cancels the requests for which `keep` returns false. It may change the room's name.
    pub(crate) fn retain_room_requests(
        &mut self,
        keep: impl Fn(&mut String, &RoomRequest) -> bool,
    ) {
        self.requests
            .pending
            .retain(|_, pending| match &mut pending.handler {
                Handler::Room(room, about) => keep(room, about),
                Handler::Function(_) => true,
            });
    }

    fn rooms_asking(&self, wanted: &RoomRequest) -> impl Iterator<Item = &String> {
        let pending = self.requests.pending.values();
        pending.filter_map(move |pending| match &pending.handler {
            Handler::Room(room, about) if about == wanted => Some(room),
            Handler::Room(..) | Handler::Function(_) => None,
        })
    }
}
