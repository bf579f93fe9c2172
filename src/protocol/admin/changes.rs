//! The changes that `admin_change` takes.

use serde::{Deserialize, Serialize};

use super::FormValues;
use crate::Refusal;
use crate::fact::Rank;

/// The texts are as people have typed them, so that all clients get the same errors. An empty one stands for the default.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "action", rename_all = "snake_case", deny_unknown_fields)]
#[rustfmt::skip]
pub enum Action {
    SetRole { user: String, role: Rank },
    RenameUser { user: String, name: String, #[serde(default)] free_old_name: bool },
    Ban { user: String, #[serde(default)] reason: String },
    Unban { user: String },
    Erase { user: String },
    /// 0 minutes let the person write again.
    Silence { user: String, minutes: String, #[serde(default)] reason: String },
    ResetPassword { user: String },
    ResetTwoFactor { user: String },
    SignOut { user: String },
    /// `until` is a date, a duration or `never`.
    SetExternal { user: String, #[serde(default)] add: Vec<String>, #[serde(default)] remove: Vec<String>, #[serde(default)] until: String },

    Invite { #[serde(default)] rooms: Vec<String>, #[serde(default)] days: String, #[serde(default)] uses: String },
    InviteExternal { rooms: Vec<String>, #[serde(default)] until: String, #[serde(default)] days: String, #[serde(default)] uses: String },
    /// Shows the team's link, and creates it if there is none.
    InviteTeam { #[serde(default)] replace: bool },
    RevokeInvitation { id: String },

    CreateRoom { room: String },
    RenameRoom { room: String, name: String },
    ArchiveRoom { room: String },
    UnarchiveRoom { room: String },
    ChangeMembers { room: String, #[serde(default)] add: Vec<String>, #[serde(default)] remove: Vec<String> },
    /// `days` is a number or `forever`.
    SetRoomRetention { room: String, days: String, #[serde(default)] now: bool },

    SetGroup { name: String, members: Vec<String> },
    ChangeGroup { name: String, #[serde(default)] add: Vec<String>, #[serde(default)] remove: Vec<String> },
    DeleteGroup { name: String },
    /// Empty values keep those of a group that rotates already.
    RotateGroup {
        name: String, people: Vec<String>, #[serde(default)] every: String, #[serde(default)] from: String,
        #[serde(default)] zone: String, #[serde(default)] escalate: String,
        #[serde(default, skip_serializing_if = "String::is_empty")] then: String,
        #[serde(default, skip_serializing_if = "String::is_empty")] hours: String,
        #[serde(default, skip_serializing_if = "String::is_empty")] otherwise: String,
    },
    StopRotation { name: String },
    /// The times are in `zone`, or else in the rotation's.
    Cover {
        name: String, person: String, #[serde(default)] from: String, #[serde(default)] until: String,
        #[serde(default, skip_serializing_if = "String::is_empty")] zone: String,
    },
    Uncover { name: String, number: String },
    /// Shows the user's own calendar link, and creates it if there is none.
    CalendarLink { #[serde(default)] replace: bool },

    /// `deferred_at` is the field of the request `acknowledge`, as a text.
    AcknowledgePage { id: String, #[serde(default)] deferred_at: String },
    SnoozePage { id: String, until: String },
    HandOverPage { id: String, person: String },
    ResolvePage { id: String },

    CreateApp { name: String, rooms: Vec<String>, kind: AppKind },
    ReplaceToken { name: String },
    ChangeAppRooms { name: String, #[serde(default)] add: Vec<String>, #[serde(default)] remove: Vec<String> },
    RevokeApp { name: String },
    /// `every` is a duration or `off`. `urgent` has names of groups and people, separated by commas.
    ExpectHeartbeat { name: String, every: String, #[serde(default)] urgent: String },
    /// `until` is a length, a time or `off`. With `off`, `matching` chooses the pause to end; without it, all end.
    PauseApp { name: String, until: String, #[serde(default)] from: String, #[serde(default)] matching: String },

    SetTeamName { name: String },
    SetTeamRooms { rooms: Vec<String> },
    SetTeamRetention { days: String, #[serde(default)] now: bool },
    OpenChat {},
    /// `keep` names the guests who may stay.
    MakeInviteOnly { #[serde(default)] keep: Vec<String> },
    AllowOfflineCopies { on: bool },
    RequireTwoFactor { on: bool },
}

/// A webhook and a script have the same rights. They differ in whether the URL or the token is shown first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum AppKind {
    Webhook,
    Script,
    Bot,
}

impl From<&Action> for FormValues {
    fn from(action: &Action) -> FormValues {
        serde_json::to_value(action)
            .and_then(serde_json::from_value)
            .expect("an action has only flags, texts and lists of texts")
    }
}

impl FormValues {
    pub fn parse(&self) -> Result<Action, Refusal> {
        let parsed = serde_json::to_value(self).and_then(serde_json::from_value);
        parsed.map_err(|error| Refusal::field("change", format!("is not valid: {error}")))
    }
}
