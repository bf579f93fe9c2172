//! The requests that only the operator can make, their answers, and the data in both.
//!
//! Only a shell can call these rows. They travel on the control socket in a node's data folder, which never leaves the
//! machine, so they need no columns for rights and secrets. Each is one line of JSON. They are not part of the client
//! protocol, but a command must reach a running node of the previous version, so their JSON does not change.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

pub use super::team_export::*;
use crate::fact::imports::ImportedAccess;
pub use crate::requests::control_answers::{self as answer, ControlAnswer};
pub use crate::requests::control_requests::{self as request, ControlRequest, TypedControl};
use crate::{Body, Nonce, RoomKey, RoomName, Ts, Uid, UserName};

/// Maximum bytes of a request's line.
pub const REQUEST_BYTES_MAX: usize = 8 * 1024 * 1024;

/// The credentials that end when the operator ends everybody's access.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct EndedAccess {
    pub members: usize,
    pub second_factors: usize,
    /// The members whose link with single sign-on was made with a password.
    pub sign_on_links: usize,
    pub apps: Vec<UserName>,
    /// Each outgoing webhook as `NAME: ROOM to HOST`.
    pub outgoing_webhooks: Vec<String>,
    /// The owners and administrators, whom the operator should check.
    pub administrators: Vec<UserName>,
    /// The nodes that have not confirmed.
    pub nodes: Vec<String>,
}

/// A message, an edit, a reaction or a topic from another chat, with its original time. `uid` and `nonce` must follow
/// from the source alone, so that a second import recognizes the event.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ImportedEvent {
    pub ts: Ts,
    pub room: RoomKey,
    pub uid: Uid,
    pub name: UserName,
    pub nonce: Nonce,
    pub body: Body,
    #[serde(default)]
    pub pin: ImportedPin,
    /// Whether the message is a reply that was also sent to the room.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_broadcast: bool,
}

/// Whether the other chat had pinned a message.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ImportedPin {
    /// The source has no pins, or the event is no message.
    #[default]
    Unknown,
    No,
    By(Uid, UserName),
}

/// A channel or a group message of an export. [`ImportedRoom`](crate::fact::imports::ImportedRoom) explains the
/// fields that it has too.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct RoomListing {
    pub id: String,
    pub room: RoomName,
    pub name: RoomName,
    pub access: ImportedAccess,
    /// `None` if the export does not say.
    pub members: Option<BTreeSet<Uid>>,
    pub moderators: BTreeSet<Uid>,
    pub archived: bool,
    pub as_of: Ts,
    /// Without messages in the export, the listing counts only for a room that was imported before.
    pub has_messages: bool,
    pub other_rooms: Vec<OtherRoom>,
}

/// A room in which an earlier run has stored some messages of a channel that now goes elsewhere.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct OtherRoom {
    /// The name in the log.
    pub room: RoomName,
    pub messages: usize,
    /// Whether another channel of the export goes there.
    pub has_other_channel: bool,
}

/// Where an open channel can go. The first two are names in the log.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct FoundRoom {
    /// The room into which it was imported before.
    pub earlier: Option<RoomName>,
    /// The room to which its name leads.
    pub named: RoomName,
    /// The present name of `earlier`, or else of `named`.
    pub shown: RoomName,
}

/// The changes of an import or its dry run, apart from added people and messages.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct ImportReport {
    pub conversations: usize,
    pub archived: usize,
    pub pins: usize,
    /// The number of earlier messages that have got their files, or the present names in their mentions.
    pub completed: usize,
    /// The number of edits and topics that would have replaced those of people in this chat.
    pub overruled: usize,
    pub renamed: Vec<(String, String)>,
    pub removals: Vec<String>,
    /// A line for each room with messages of earlier runs that this one lacks.
    #[serde(default)]
    pub vanished: Vec<String>,
    pub notes: Vec<String>,
}

/// Says why guests cannot become external members, and why links cannot be mailed.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ClaimObstacles {
    pub external: Option<String>,
    pub mail: Option<String>,
}

/// Counts imported people or messages by their outcome, also in a dry run. Of events, only messages count.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportCounts {
    pub new: usize,
    /// The chat had them already.
    pub known: usize,
    /// They are older than the time for which their room keeps messages.
    pub expired: usize,
    /// Their times are in the future.
    pub future: usize,
}

/// The summary of one run of `chat import`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportRun {
    pub id: String,
    pub messages: usize,
    /// The times of the oldest event and of the newest.
    pub first: Ts,
    pub last: Ts,
    /// The number of all rooms and conversations.
    pub rooms: usize,
    pub open_rooms: Vec<RoomName>,
}

/// The counts of the items that an undo removes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct UndoCounts {
    pub messages: usize,
    /// The rooms and conversations that have nothing else.
    pub rooms: usize,
    pub people: usize,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportedPersonInfo {
    pub uid: Uid,
    pub name: UserName,
    /// The current name of the user who has claimed this person.
    pub claimed_by: Option<UserName>,
    /// When the first import brought this person. It tells namesakes from different imports apart.
    pub imported_at: Ts,
    pub full_name: Option<String>,
    pub email: Option<String>,
    #[serde(default)]
    pub guest: bool,
    /// Set for bots, and for people who are deactivated, banned or of another workspace.
    #[serde(default)]
    pub inactive: bool,
    #[serde(default)]
    pub has_code: bool,
    #[serde(default)]
    pub is_name_taken: bool,
    /// A member with the same name or full name, who has claimed nobody.
    pub namesake: Option<UserName>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ForwardInfo {
    pub name: UserName,
    pub room: RoomName,
    /// The scheme, host and port of the URL. The path is left out, because it often contains a secret.
    pub to: String,
    pub word: Option<String>,
    /// The node that delivers the messages while it is up.
    pub node: String,
    /// Why the answering node cannot deliver at the moment.
    pub problem: Option<String>,
}

/// A member's link with a provider of single sign-on.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SignOnInfo {
    pub name: UserName,
    pub uid: Uid,
    pub issuer: String,
    pub subject: String,
    /// The last sign-on that was stored. A later one on the same day is not.
    pub last: Ts,
    /// When the sign-on runs out; `None` if it never does.
    pub until: Option<Ts>,
    pub state: SignOnState,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum SignOnState {
    Active,
    /// The member is removed until their next sign-on.
    Lapsed,
    /// A new password has ended the link, and the last sign-on still runs out.
    Unlinked,
    Banned,
}

impl ImportCounts {
    pub fn add(&mut self, other: ImportCounts) {
        self.new += other.new;
        self.known += other.known;
        self.expired += other.expired;
        self.future += other.future;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::requests::Either;

    #[test]
    fn requests_keep_their_lines() {
        let claim = request::Claim {
            person: "bob".to_owned(),
            by: None,
            days: Some(1),
        };
        let lines: [(ControlRequest, &str); 3] = [
            (request::Checkup {}.into(), r#"{"control":"checkup"}"#),
            (
                request::EndAccess { dry_run: true }.into(),
                r#"{"control":"end_access","dry_run":true}"#,
            ),
            (
                claim.into(),
                r#"{"control":"claim","person":"bob","by":null,"days":1}"#,
            ),
        ];
        for (request, line) in lines {
            assert_eq!(serde_json::to_string(&request).unwrap(), line);
            assert_eq!(
                serde_json::from_str::<ControlRequest>(line).unwrap(),
                request
            );
        }
    }

    #[test]
    fn answers_keep_their_lines() {
        for line in [
            r#"{"control":"done"}"#,
            r#"{"control":"file_not_wanted"}"#,
            r#"{"control":"refused","message":"no"}"#,
            r#"{"control":"undone","messages":4,"rooms":1,"people":2}"#,
            r#"{"control":"claim_undone","owner":null,"by_code":true}"#,
        ] {
            let answer = ControlAnswer::decode(line).unwrap();
            assert_eq!(serde_json::to_string(&answer).unwrap(), line);
        }
    }

    #[test]
    fn a_refusal_and_the_answer_of_another_row_are_errors() {
        type Undo = <request::ContinueUndo as TypedControl>::Answer;
        let read = |line| ControlAnswer::decode(line).unwrap().into_answer::<Undo>();
        assert_eq!(
            read(r#"{"control":"done"}"#),
            Ok(Either::Second(answer::Done {}))
        );
        assert_eq!(
            read(r#"{"control":"refused","message":"no"}"#),
            Err("no".to_owned())
        );
        assert!(read(r#"{"control":"unfinished"}"#).is_err());
    }
}
