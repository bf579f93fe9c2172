//! The table of the requests on the control socket. Each row becomes a variant of [`ControlRequest`] and a struct, which
//! names its answer. [`control`](crate::control) says who can send them.

use serde::{Deserialize, Serialize};

use super::Answer;
use crate::accounts::TicketInfo;
use crate::control::{ControlAnswer, ImportedEvent, RoomListing, answer};
use crate::fact::ImportedPerson;
use crate::fact::imports::ImportedProfile;
use crate::files::FileKey;
use crate::{MessageId, RoomKey, RoomName, Ts, Uid, UserName};

pub trait TypedControl: Into<ControlRequest> {
    type Answer: Answer<ControlAnswer>;
}

request_types! {
    #[derive(Serialize, Deserialize)]
    #[serde(tag = "control", rename_all = "snake_case")]
    enum ControlRequest: TypedControl;

    // Imports

    /// Records the people of another chat. Send them before their messages.
    ImportPeople { people: Vec<ImportedPerson>, dry_run: bool } -> Imported;
    /// Asks where open channels go, by their ids and names.
    FindRooms { channels: Vec<(String, RoomName)> } -> FoundRooms;
    /// Asks which of these rooms people have written in or have set up.
    UsedRooms { rooms: Vec<RoomName> } -> UsedRooms;
    /// Asks which of these private channels have a room from when they were open, which an import may make private. Each
    /// time is that of the channel's list.
    ClosableRooms { channels: Vec<(Uid, Ts)> } -> ClosableRooms;
    /// Records channels and their members, after the people.
    ImportRooms { rooms: Vec<RoomListing>, dry_run: bool } -> Done;
    /// Records who the people are, after the rooms.
    ImportProfiles { profiles: Vec<ImportedProfile>, dry_run: bool } -> Done;
    /// Gives the owners of imported people their rooms, once before the events and once after them. Repeat it until it is
    /// settled.
    SettleImport { has_messages: bool, dry_run: bool } -> Unfinished | Settled;
    /// Stores events of another chat. All events on one connection must be in the order of their times.
    ImportEvents { events: Vec<ImportedEvent>, dry_run: bool } -> Imported;
    /// Looks for messages by the ids that follow from their source.
    FindImported { ids: Vec<MessageId> } -> Found;
    /// Asks for the id of this connection's import.
    CurrentRun {} -> CurrentRun;
    /// Lists the imports that can be undone.
    ImportRuns {} -> ImportRuns;
    /// Decides that all nodes take an import out again.
    UndoImport { run: String, dry_run: bool } -> Undone;
    /// Removes events of undone imports for a moment. Repeat it until this node is done.
    ContinueUndo {} -> Undoing | Done;
    /// Asks what the links to imported files need.
    FileRules {} -> FileRules;
    /// Brings the next part of a file that a message links to, in Base64.
    ImportFile { file: FileKey, offset: u64, bytes: String } -> Done | FileNotWanted;

    // Imported people

    /// Lists the imported people.
    ImportedPeople {} -> ImportedPeople;
    /// Hands an imported person's messages to their owner. `person` is a name or `=` and an id. With `by`, the owner is
    /// that existing user. Without it, the answer is a ticket for choosing a password, which is valid for `days`, or one day.
    Claim { person: String, by: Option<String>, days: Option<u32> } -> Done | Ticket;
    /// Takes a person back from their owner.
    UndoClaim { person: String } -> ClaimUndone;
    /// Asks what would keep a claim from making an external member, or from being mailed.
    ClaimObstacles {} -> ClaimObstacles;
    /// Mails the link of a claim.
    MailClaim { to: String, ticket: TicketInfo } -> Done;

    // Exports

    /// Lists the open rooms.
    OpenRooms {} -> OpenRooms;
    /// Asks for the oldest messages of an open room after a time.
    Messages { room: RoomName, after: Ts } -> Messages;
    /// Records a whole export in the audit log.
    BeginExport {} -> ExportedTeam;
    /// Asks for the oldest messages after a time, in the `stored` rooms of an exported room.
    ExportMessages { rooms: Vec<RoomKey>, after: Ts } -> ExportedPage;

    // Operating the chat

    /// Asks what `chat doctor` needs to know. The node answers even while it waits for other nodes.
    Checkup {} -> Checkup;
    /// Makes a link whose first user becomes the owner.
    OwnerLink {} -> Ticket;
    /// Creates or replaces an outgoing webhook.
    Forward { name: UserName, room: RoomName, url: String, word: Option<String>, allow: Vec<String> } -> Forwarding;
    /// Ends an outgoing webhook.
    EndForward { name: UserName } -> Done;
    /// Lists the outgoing webhooks.
    Forwards {} -> Forwards;
    /// Lists the members who use single sign-on.
    SignOns {} -> SignOns;
    /// Ends a member's links with providers. `user` is a name or `=` and an id.
    Unlink { user: String } -> Unlinked;
    /// Links the members who sign on at `from` with the same people at `to`.
    MoveIssuer { from: String, to: String } -> IssuerMoved;
    /// Ends everybody's access, after a change of the secret.
    EndAccess { dry_run: bool } -> AccessEnded;
    /// Sends a mail with the node's settings.
    TestMail { to: String } -> Done;
    /// Says that `time`, which the operator has read in the `Checkup`, is right.
    ConfirmTime { time: Ts } -> Done;
}
