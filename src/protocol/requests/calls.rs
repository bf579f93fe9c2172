//! The frames about whom messages call: followed threads, groups, mentions of nobody, and urgent messages.

use serde::{Deserialize, Serialize};

use super::{ExtensionRequest, NamedUser};
use crate::accounts::UserRef;
use crate::{MessageId, Refusal, Ts};

/// The reaction by which a person whom an urgent message names acknowledges it.
pub const ACKNOWLEDGED: &str = "✅";

/// The reaction that shows older clients that a message is urgent. It does not make one so.
pub const URGENT_SIGN: &str = "🚨";

/// A thread as one user has it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct ThreadState {
    pub room: String,
    /// The first message.
    pub id: MessageId,
    pub from: String,
    /// The beginning of the first message, as plain text; empty if that is deleted.
    pub text: String,
    pub replies: u32,
    /// The time of the newest message.
    pub last: Ts,
    pub following: bool,
    /// The replies that have called the user, and are unread.
    pub unread: u32,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub first_unread: Option<MessageId>,
}

/// A name such as `@oncall` that calls several people.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct Group {
    /// Without the `@`.
    pub name: String,
    pub members: Vec<NamedUser>,
}

/// A word with `@` that has called nobody.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct UncalledWord {
    /// Without the `@`.
    pub word: String,
    /// The person or group that was probably meant.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub likely: Option<String>,
    /// A sentence that says why.
    pub text: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct UrgentMessage {
    pub room: String,
    pub id: MessageId,
    pub from: String,
    /// Its beginning, as plain text.
    pub text: String,
    /// The people whom it names, also by a group.
    pub people: Vec<NamedUser>,
    pub since: Ts,
    pub state: Urgency,
    /// While it is open: 0 at first, and one more with each repetition.
    pub round: u32,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub acknowledged_by: Option<NamedUser>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(test, derive(ts_rs::TS))]
pub enum Urgency {
    /// It notifies its people again and again.
    Open,
    Acknowledged,
    /// Its author has ended or deleted it.
    Resolved,
    /// Its hour is over.
    Unanswered,
}

impl ExtensionRequest {
    /// Returns the request of the command `group [NAME PERSON…|NAME off]`. With a name alone, it lists all groups.
    ///
    /// # Errors
    /// If a person is no name.
    pub fn of_group_command(arguments: &str) -> Result<ExtensionRequest, Refusal> {
        let (name, people) = match Vec::from_iter(
            arguments.split([' ', ',']).filter(|it| !it.is_empty()),
        )
        .as_slice()
        {
            [] | [_] => return Ok(ExtensionRequest::Groups {}),
            [name, "off"] => ((*name).to_owned(), Vec::new()),
            [name, people @ ..] => ((*name).to_owned(), people.to_vec()),
        };
        let users = people
            .iter()
            .map(|person| UserRef::parse(person.trim_start_matches('@')));
        Ok(ExtensionRequest::SetGroup {
            name,
            users: users.collect::<Result<_, _>>()?,
        })
    }
}

impl Group {
    pub fn line(&self) -> String {
        format!("@{}: {}", self.name, names(&self.members))
    }
}

impl UrgentMessage {
    pub fn line(&self) -> String {
        let state = match (self.state, &self.acknowledged_by) {
            (_, Some(user)) => format!("acknowledged by {}", user.name),
            (Urgency::Open, None) => format!("waiting for {}", names(&self.people)),
            (Urgency::Unanswered, None) => "nobody has acknowledged it".to_owned(),
            (Urgency::Acknowledged | Urgency::Resolved, None) => "resolved".to_owned(),
        };
        let (from, room, text) = (&self.from, &self.room, &self.text);
        format!("urgent, {state}: {from} in {room}: {text}")
    }
}

fn names(users: &[NamedUser]) -> String {
    Vec::from_iter(users.iter().map(|user| user.name.as_str())).join(", ")
}
