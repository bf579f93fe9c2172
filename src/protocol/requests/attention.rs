//! The frames about whom messages notify: followed threads, groups, mentions of nobody, and urgent messages.

use jiff::tz::TimeZone;
use serde::{Deserialize, Serialize};

use super::NamedUser;
use crate::ClientFrame;
use crate::accounts::UserRef;
use crate::typed_line::words_of;
use crate::{MessageId, Refusal, Ts, Uid, request};

/// The reaction by which a person whom an urgent message names acknowledges it.
pub const ACKNOWLEDGED: &str = "✅";

/// The reaction that shows simple clients that a message is urgent. It does not make one so.
pub const URGENT_SIGN: &str = "🚨";

/// The `deferred_at` of an acknowledgement whose sender has seen no snooze and no handover of the page.
pub const NEVER_DEFERRED: Ts = Ts(0);

/// The number of a page's rounds in its first hour.
pub const URGENT_ROUNDS: u32 = 12;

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
    /// The replies that have notified the user, and are unread.
    pub unread: u32,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub first_unread: Option<MessageId>,
    /// Absent if the user ignores its author. Only the list of all followed threads has it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub newest_reply: Option<ReplyExcerpt>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct ReplyExcerpt {
    pub id: MessageId,
    pub from: String,
    /// Its beginning, as plain text.
    pub text: String,
}

/// A name such as `@oncall` that mentions several people.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct Group {
    /// Without the `@`.
    pub name: String,
    pub members: Vec<NamedUser>,
    /// Whether the group has a rotation, so that its members are the people on call now.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub rotates: Option<bool>,
}

/// A word with `@` that has notified nobody.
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
    /// A shorter text that begins with the alert's name, and with labels such as its host.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub headline: Option<String>,
    /// The people whom it names, also by a group.
    pub people: Vec<NamedUser>,
    pub since: Ts,
    pub state: Urgency,
    /// While it is open: 0 at first, and one more with each repetition.
    pub round: u32,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub acknowledged_by: Option<NamedUser>,
    /// How the user's client is to alert them.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub alert: Option<UrgentAlert>,
    /// Set if the user is in the rotation and so may acknowledge it, although it does not page them yet.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub may_acknowledge: Option<bool>,
    /// Set if it is unresolved, and the user may resolve it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub may_resolve: Option<bool>,
    /// Set if it is unresolved, and the user may snooze it or hand it over.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub may_snooze: Option<bool>,
    /// It is snoozed or paused, and rings at this time. Until then, its state is `acknowledged`.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub rings_at: Option<Ts>,
    /// It has paged nobody yet, because the person with this name has paused its app.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub paused_by: Option<String>,
    /// It is open because this person has handed it over.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub handed_over_by: Option<NamedUser>,
    /// The time of its last snooze or handover. An acknowledgement repeats it, to say what the user has seen.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub deferred_at: Option<Ts>,
}

/// A row of a page's timeline. It is no message: it notifies nobody, and is never unread.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct PageEvent {
    pub page: MessageId,
    pub at: Ts,
    /// `paged`, `paused`, `escalated`, `undelivered`, `acknowledged`, `snoozed`, `handed_over` or `resolved`. Later
    /// versions may add others.
    pub kind: String,
    /// Plain text such as `escalated to bo`.
    pub text: String,
}

/// How a client alerts its user to an urgent message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(test, derive(ts_rs::TS))]
pub enum UrgentAlert {
    /// The message is over or for others, or the user ignores its author.
    None,
    /// It waits for the user, but it is unanswered, or they do not want to be disturbed.
    Show,
    Notify,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(test, derive(ts_rs::TS))]
pub enum Urgency {
    /// It notifies its people again and again.
    Open,
    /// Somebody is working on it.
    Acknowledged,
    /// Its alert has ended, or somebody has resolved or deleted it. It may have been acknowledged before.
    Resolved,
    /// It is from a release before 0.8.0, whose pages stopped ringing after an hour.
    Unanswered,
}

impl Urgency {
    /// Returns whether somebody still has to acknowledge the message.
    pub fn waits(self) -> bool {
        matches!(self, Urgency::Open | Urgency::Unanswered)
    }
}

impl ClientFrame {
    /// Returns the request of the command `group [NAME PERSON…|NAME off]`. With a name alone, it lists all groups.
    ///
    /// # Errors
    /// If a person is no name.
    pub fn of_group_command(arguments: &str) -> Result<ClientFrame, Refusal> {
        let (name, people) = match words_of(arguments).as_slice() {
            [] | [_] => return Ok(request::Groups {}.into()),
            [name, "off"] => ((*name).to_owned(), Vec::new()),
            [name, people @ ..] => ((*name).to_owned(), people.to_vec()),
        };
        let users = people
            .iter()
            .map(|person| UserRef::parse(person.trim_start_matches('@')));
        Ok(request::SetGroup {
            name,
            users: users.collect::<Result<_, _>>()?,
        }
        .into())
    }
}

impl Group {
    /// Returns the people on call now. It is empty for a group without a rotation.
    pub fn on_call(&self) -> &[NamedUser] {
        if self.rotates == Some(true) {
            &self.members
        } else {
            &[]
        }
    }

    /// Returns a text such as `on call: ann`, if anybody is.
    pub fn on_call_label(&self) -> Option<String> {
        (!self.on_call().is_empty()).then(|| format!("on call: {}", names(self.on_call())))
    }

    pub fn line(&self) -> String {
        format!("@{}: {}", self.name, names(&self.members))
    }
}

impl UrgentMessage {
    /// Returns the words by which a banner or a confirmation names the message.
    pub fn name(&self) -> &str {
        self.headline.as_deref().unwrap_or(&self.text)
    }

    /// Returns the labels by which the headline tells a firing alert from its siblings, such as the host.
    pub fn labels(&self) -> Option<&str> {
        let (before_state, _) = self.name().split_once(" · 🔥")?;
        before_state.rsplit_once(" · ").map(|(_, labels)| labels)
    }

    /// Returns the text for a notification. That of an alert is its headline, because the labels stand far down in the message.
    pub fn summary(&self) -> &str {
        match self.labels() {
            Some(_) => self.name(),
            None => &self.text,
        }
    }

    /// Returns the `deferred_at` for an acknowledgement of the page in this state.
    pub fn seen_deferral(&self) -> Ts {
        self.deferred_at.unwrap_or(NEVER_DEFERRED)
    }

    /// Returns the node's decision. Without one, an open message alerts all whom it names.
    pub fn alert_for(&self, is_me: impl Fn(&Uid) -> bool) -> UrgentAlert {
        let is_named = self.people.iter().any(|person| is_me(&person.uid));
        self.alert.unwrap_or(match self.state {
            Urgency::Open if is_named => UrgentAlert::Notify,
            _ => UrgentAlert::None,
        })
    }

    /// Returns the state in words, such as `acknowledged by ann`.
    pub fn state_text(&self) -> String {
        if let Some(name) = &self.paused_by {
            return format!("not paged: paused by {name}");
        }
        match (self.state, &self.acknowledged_by) {
            (Urgency::Open, _) => {
                let waiting = format!("waiting for {}", names(&self.people));
                match &self.handed_over_by {
                    Some(user) => format!("handed over by {}, {waiting}", user.name),
                    None => waiting,
                }
            }
            (Urgency::Acknowledged, Some(user)) if self.rings_at.is_some() => {
                format!("snoozed by {}", user.name)
            }
            (Urgency::Unanswered, _) => "nobody has acknowledged it".to_owned(),
            (Urgency::Acknowledged, Some(user)) => format!("acknowledged by {}", user.name),
            (Urgency::Acknowledged, None) => "acknowledged".to_owned(),
            (Urgency::Resolved, Some(user)) => {
                format!("resolved after {} had acknowledged it", user.name)
            }
            (Urgency::Resolved, None) => "resolved".to_owned(),
        }
    }

    /// Like [`UrgentMessage::state_text`], with the end of a snooze or a pause: `snoozed by ann until 03:53`.
    pub fn state_text_in(&self, zone: &TimeZone, now: Ts) -> String {
        let Some(end) = self.rings_at else {
            return self.state_text();
        };
        let is_today = end.format(zone, "%F") == now.format(zone, "%F");
        let form = if is_today { "%H:%M" } else { "%a %H:%M" };
        format!("{} until {}", self.state_text(), end.format(zone, form))
    }

    pub fn line(&self) -> String {
        let state = self.state_text();
        let from = &self.from;
        let room = &self.room;
        let text = self.summary();
        format!("urgent, {state}: {from} in {room}: {text}")
    }
}

fn names(users: &[NamedUser]) -> String {
    Vec::from_iter(users.iter().map(|user| user.name.as_str())).join(", ")
}
