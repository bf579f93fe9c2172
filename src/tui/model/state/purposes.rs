//! [`State::request`], by which handlers send a request of any kind, and the purposes of the requests that await answers.

use std::collections::HashMap;
use std::sync::Arc;

use chat_client::Command;
use chat_client::extensions::AnyCommand;
use chat_protocol::accounts::AccountRequest;
use chat_protocol::accounts::{DeviceInfo, PersonInfo};
use chat_protocol::password::Password;
use chat_protocol::requests::{
    AnyRequest, ExtensionRequest, FactorSetup, NamedUser, PeopleList, Person, RoomCounts,
    RoomUnread, WayIn,
};
use chat_protocol::server::RoomInfo;
use chat_protocol::{ClientFrame, MessageId, Re, Ts, VersionVector};

use super::calls::CallRequest;
use super::personal::PersonalRequest;
use super::{PendingRequest, State};
use crate::model::event::Effect;

use crate::model::message_list::ListKind;
use crate::model::outcome::Outcome;

/// What the client does with the answer. `update/extensions.rs` has a case for each.
#[derive(Clone, Debug)]
pub(crate) enum Purpose {
    /// A purpose that other programs see in `State::asked`. `update/responses.rs` has a case for each.
    Released(PendingRequest),
    /// Shows the answer as a note in the current room.
    Show,
    /// Reads the list of rooms to its end, because the answer `cut` to the request `asked` may lack some.
    Rooms {
        asked: Option<PendingRequest>,
        cut: Vec<RoomInfo>,
        so_far: Vec<RoomInfo>,
    },
    /// Shows a list of people, which may come in pages.
    People {
        list: PeopleList,
        so_far: Vec<PersonInfo>,
    },
    /// These two read a list to its end, and show its lines.
    ArchivedRooms {
        so_far: Vec<String>,
    },
    ExternalMembers {
        so_far: Vec<String>,
    },
    /// Reads the user's devices to the end, and shows them.
    Devices {
        so_far: Vec<DeviceInfo>,
    },
    /// Reads to the end what else acts as the user, and shows it below the devices.
    WaysIn {
        so_far: Vec<WayIn>,
    },
    /// Learns whether `/signout all` begins with a new password.
    SecureAccount,
    /// After a refusal, the same setup is shown again.
    TurnFactorOn {
        setup: FactorSetup,
        password: Option<Password>,
    },
    /// After a refusal, the prompt opens again, so that the next code does not go to the room.
    TurnFactorOff,
    /// Shows what `/signout all` has ended.
    EndAccess,
    /// Shows the answer. A node that is too old gets this request instead.
    ShowOr(AccountRequest),
    /// Shows a page of the audit log. A node that is too old gets this request instead.
    Audit(AccountRequest),
    /// Brings the answer to this request into the monitoring pane.
    Monitor(ExtensionRequest),
    /// `update/team.rs` has a case for each of these.
    Team(Asked),
}

/// A request about unread messages, people, threads, pins or links. A `String` is the name of a room.
#[derive(Clone, Debug)]
pub(crate) enum Asked {
    /// The counts of one room or of all. `so_far` has the earlier pages, each entry with the `since` of its page.
    Unread {
        room: Option<String>,
        so_far: Vec<(RoomUnread, Arc<VersionVector>)>,
    },
    /// The list of rooms, for the purpose `asked`.
    Rooms {
        asked: PendingRequest,
        so_far: Vec<RoomInfo>,
    },
    /// Marks messages as read or unread.
    Mark,
    Directory {
        so_far: Vec<Person>,
    },
    Profile,
    /// Saves the full name that the user has typed while signing up.
    FullName,
    /// Asks for the team's name and settings.
    TeamInfo,
    /// A request of `/team`.
    TeamCommand,
    /// Asks for the notification settings.
    Notify,
    ChangeNotify,
    /// Asks for them after a change has failed.
    RestoreNotify,
    Target(TargetStep),
    /// Confirms that the user has noticed a notification.
    Seen,
    Members {
        room: String,
        so_far: Vec<NamedUser>,
    },
    /// Makes the user a member.
    Membership(String),
    /// Brings somebody else into the room.
    Invite {
        room: String,
        name: String,
    },
    /// Finds the conversation with these people, and sends `text` there unless it is empty.
    Conversation {
        names: String,
        text: String,
    },
    Threads {
        room: String,
        ids: Vec<MessageId>,
    },
    /// The messages of the open thread, which has this first message.
    Thread(MessageId),
    /// The pins for the room's heading.
    Pins(String),
    Unpin,
    /// A page for the open list of messages.
    List {
        kind: ListKind,
        before: Option<Ts>,
    },
    CopyLink,
    OpenLink,
    Calls(CallRequest),
    Personal(PersonalRequest),
}

/// A request about an address for notifications.
#[derive(Clone, Debug)]
pub(crate) enum TargetStep {
    /// Adds one, or confirms it with its code.
    Add,
    SetText,
    /// Removes the one with this title.
    Remove(String),
    /// Tests all. The titles are kept by id, because a test removes an address that is gone.
    Test(HashMap<String, String>),
}

/// The requests on their way to the node and back.
#[derive(Clone, Debug, Default)]
pub(crate) struct Requests {
    /// Whether somebody sends `outgoing`. Another program that calls `update` sends only the effects.
    pub are_sent: bool,
    /// The commands that the public `Effect` cannot hold. The runtime sends them after the effects of the same event.
    pub outgoing: Vec<AnyCommand>,
    /// The purposes by request id. The network client answers each request, or reports it as unanswered.
    pub pending: HashMap<i64, Purpose>,
}

impl<T: Into<Asked>> From<T> for Purpose {
    fn from(asked: T) -> Purpose {
        Purpose::Team(asked.into())
    }
}

impl From<PendingRequest> for Purpose {
    fn from(asked: PendingRequest) -> Purpose {
        Purpose::Released(asked)
    }
}

impl State {
    /// Sends a request, and remembers its purpose until the answer arrives. The caller passes the outcome on.
    pub(crate) fn request(
        &mut self,
        purpose: impl Into<Purpose>,
        request: impl Into<AnyRequest>,
    ) -> Outcome {
        self.check_online()?;
        let re = self.next_request_id;
        let mut effects = Vec::new();
        match request.into() {
            AnyRequest::Released(frame) => effects.push(Effect::Net(Command::Ask { re, frame })),
            AnyRequest::Extension(request) if self.requests.are_sent => {
                self.requests.outgoing.push(AnyCommand::Ask { re, request });
            }
            AnyRequest::Extension(_) => {
                return Err("this program cannot send that request".to_owned());
            }
        }
        self.next_request_id += 1;
        match purpose.into() {
            Purpose::Released(asked) => self.remember_request(re, asked),
            purpose => drop(self.requests.pending.insert(re, purpose)),
        }
        Ok(effects)
    }

    /// Sends a request that nobody waits for. Without a connection it is dropped, because a new session asks anew.
    pub(crate) fn ask_in_background(
        &mut self,
        asked: impl Into<Purpose>,
        request: ExtensionRequest,
    ) {
        let _ = self.request(asked, request);
    }

    /// Asks for the list of rooms.
    pub(crate) fn ask_rooms(&mut self, asked: PendingRequest) -> Vec<Effect> {
        if !self.has_current_node() {
            return vec![self.send_request(asked, ClientFrame::Rooms)];
        }
        self.ask_rooms_after(asked, Vec::new(), None);
        Vec::new()
    }

    /// Asks a current node for a page of rooms. Only `/rooms` shows the list's counts.
    pub(crate) fn ask_rooms_after(
        &mut self,
        asked: PendingRequest,
        so_far: Vec<RoomInfo>,
        after: Option<String>,
    ) {
        let request = match asked.room() {
            Some(_) => ExtensionRequest::ListRooms { after },
            None => ExtensionRequest::BrowseRooms {
                counts: RoomCounts::None,
                after,
            },
        };
        self.ask_in_background(Asked::Rooms { asked, so_far }, request);
    }

    /// Returns whether such a request is unanswered.
    pub(crate) fn is_asking(&self, is_it: impl Fn(&Asked) -> bool) -> bool {
        let mut pending = self.requests.pending.values();
        pending.any(|purpose| matches!(purpose, Purpose::Team(asked) if is_it(asked)))
    }

    /// Removes and returns the purpose of the request that a frame answers.
    pub(crate) fn take_purpose(&mut self, re: Option<&Re>) -> Option<Purpose> {
        match re {
            Some(Re::Number(re)) => self.requests.pending.remove(re),
            Some(Re::Text(_)) | None => None,
        }
    }
}
