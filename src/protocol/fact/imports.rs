//! The profiles and rooms that an import records, and the undoing of an import.

use serde::{Deserialize, Serialize};

use crate::{Origin, RoomName, Ts, Uid, UserName};

/// The reason of the decisions that follow from an import's lists. A later import may change only these.
pub const BY_IMPORT: &str = "import";

/// Says who an imported person was in the other chat. The last profile counts.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportedProfile {
    pub uid: Uid,
    pub name: UserName,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub full_name: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub email: Option<String>,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub guest: bool,
    /// Set for bots, deactivated accounts, and people of other workspaces.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub inactive: bool,
    /// The end date of a guest's access.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub until: Option<Ts>,
}

/// The state of a channel or a group message of the other chat. The members are changes, because a fact has a limited
/// size.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportedRoom {
    /// For a room that was first imported as open, it follows from the channel's id. Otherwise it is the same as `room`.
    pub id: String,
    /// The name in the log of the room that has the messages.
    pub room: RoomName,
    pub name: RoomName,
    pub access: ImportedAccess,
    /// The time of the newest entry in the export. An older export does not change the room.
    pub as_of: Ts,
    /// False if people had the room before the import, which then neither renames nor archives it.
    pub is_own: bool,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub moderators: Vec<Uid>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub joined: Vec<Uid>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub left: Vec<Uid>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ImportedAccess {
    Open,
    Private,
    /// The messages appear in the conversation of the members' owners, and the room itself does not.
    Conversation,
}

/// An import is taken out again. The first change for a log has no people and no rooms. They follow in others, because a
/// fact has a limited size.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct UndoneImport {
    pub log: Origin,
    /// Imported people who are forgotten.
    pub people: Vec<Uid>,
    /// Rooms to which a claim no longer leads.
    pub rooms: Vec<RoomName>,
}
