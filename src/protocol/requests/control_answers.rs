//! The table of the answers on the control socket. Each row becomes a variant of [`ControlAnswer`] and a type.

use serde::Deserialize;

use super::Answer;
use crate::accounts::TicketInfo;
use crate::control::{self, ForwardInfo, FoundRoom, ImportRun, ImportedPersonInfo, SignOnInfo};
use crate::server::{Message, RoomInfo};
use crate::{RoomKey, RoomName, checkup};

/// The error for an answer that the command does not expect, or cannot read.
const OTHER_VERSION: &str = "the node runs a different version than this command: restart the node";

frames! {
    #[serde(tag = "control")]
    enum ControlAnswer, rows [];

    "done" Done {},
    "refused" Refused { message: String },
    "checkup" Checkup(Box<checkup::Checkup>),
    "imported" Imported(control::ImportCounts),
    "found_rooms" FoundRooms { rooms: Vec<FoundRoom> },
    "used_rooms" UsedRooms { rooms: Vec<RoomName> },
    "closable_rooms" ClosableRooms { rooms: Vec<Option<RoomName>> },
    "exported_team" ExportedTeam(control::ExportedTeam),
    "exported_page" ExportedPage(control::ExportedPage),
    "unfinished" Unfinished {},
    "settled" Settled(control::ImportReport),
    /// Without `owner`, only codes have ended.
    "claim_undone" ClaimUndone { owner: Option<String>, by_code: bool },
    "claim_obstacles" ClaimObstacles(control::ClaimObstacles),
    /// `max` is the size of the largest file in bytes, and `page` the base of links.
    "file_rules" FileRules { max: u64, page: String },
    /// Each room has the name by which `Messages` asks for it.
    "open_rooms" OpenRooms { rooms: Vec<(RoomName, RoomInfo)> },
    "messages" Messages { messages: Vec<Message>, more: bool },
    /// No message links to the file, or the node has it already.
    "file_not_wanted" FileNotWanted {},
    /// The room of each message; `None` if the chat lacks the message.
    "found" Found { rooms: Vec<Option<RoomKey>> },
    /// `run` is `None` if the connection has stored no event.
    "current_run" CurrentRun { run: Option<String> },
    "import_runs" ImportRuns { runs: Vec<ImportRun> },
    "undone" Undone(control::UndoCounts),
    "undoing" Undoing {},
    "imported_people" ImportedPeople { people: Vec<ImportedPersonInfo> },
    "ticket" Ticket { ticket: TicketInfo },
    /// `secret` is the key with which the receiver checks signatures.
    "forwarding" Forwarding { secret: String },
    "forwards" Forwards { forwards: Vec<ForwardInfo> },
    "sign_ons" SignOns { links: Vec<SignOnInfo> },
    "unlinked" Unlinked { user: String },
    /// `skipped` has the members who stay behind, because they or their person are linked at the new issuer already.
    "issuer_moved" IssuerMoved { moved: usize, skipped: Vec<String> },
    "access_ended" AccessEnded(control::EndedAccess),
}

impl ControlAnswer {
    /// Parses a line from the node.
    ///
    /// # Errors
    /// A sentence for the operator, if this version cannot read the line.
    pub fn decode(line: &str) -> Result<ControlAnswer, String> {
        #[derive(Deserialize)]
        struct Head {
            control: String,
        }

        let head = serde_json::from_str::<Head>(line);
        let answer = head.and_then(|head| ControlAnswer::read(&head.control, line));
        answer.map_err(|_| OTHER_VERSION.to_owned())
    }

    /// Returns the answer in the type that its request's row names.
    ///
    /// # Errors
    /// The node's refusal, or a sentence for the operator if the answer has another type.
    pub fn into_answer<A: Answer<ControlAnswer>>(self) -> Result<A, String> {
        match self {
            ControlAnswer::Refused { message } => Err(message),
            answer => A::from_frame(answer).ok_or_else(|| OTHER_VERSION.to_owned()),
        }
    }
}
