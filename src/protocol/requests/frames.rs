//! A frame that came after version 0.2.0 as a line of JSON, and as text for people.

use serde::{Deserialize, Serialize};

use super::{EndedInvitations, ExtensionBody, Group, PeopleList, UrgentMessage, devices_answer};
use crate::accounts::UnconfirmedNode;
use crate::counted;
use crate::limits::SERVER_LINE_BYTES_MAX;
use crate::{Re, Ts, Uid, account_text};

/// The result of erasing a person, or of the dry run.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct Erased {
    pub user: String,
    pub uid: Uid,
    /// The names of the person's former guest accounts and imported accounts, which are erased too.
    pub former: Vec<String>,
    pub messages: u32,
    pub reactions: u32,
    pub devices: u32,
    /// False if the node has only counted.
    pub done: bool,
    /// The nodes that have not confirmed the decision. They erase their copies when they learn of it.
    pub nodes: Vec<UnconfirmedNode>,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[cfg_attr(test, ts(optional))]
    pub invitations: Option<EndedInvitations>,
}

impl Erased {
    fn lines(&self) -> Vec<String> {
        let what = format!(
            "{}, {} and {}",
            counted(self.messages, "message"),
            counted(self.reactions, "reaction"),
            counted(self.devices, "device")
        );
        let mut lines = vec![if self.done {
            format!("{} is removed; erased: {what}", self.user)
        } else {
            format!("this would remove {} and erase {what}, for good", self.user)
        }];
        if !self.former.is_empty() {
            let former = self.former.join(", ");
            lines.push(format!("that includes the former accounts {former}"));
        }
        lines.extend(
            self.invitations
                .iter()
                .flat_map(|invitations| invitations.lines(&self.user)),
        );
        let later = |node: &UnconfirmedNode| {
            format!(
                "{} has not confirmed; it erases its copy when it is reached",
                node.name
            )
        };
        lines.extend(self.nodes.iter().map(later));
        lines
    }
}

impl ExtensionBody {
    /// Returns the frame as lines for people to read. The lines are not sanitized.
    pub fn lines(&self, time: impl Fn(Ts) -> String) -> Vec<String> {
        match self {
            ExtensionBody::RoomsPage { rooms, .. } => {
                rooms.iter().map(|info| info.room.clone()).collect()
            }
            ExtensionBody::RoomState(state) => state.lines(),
            ExtensionBody::RoomArchived(archived) => archived.lines(),
            ExtensionBody::ExternalInvitation(invitation) => invitation.lines(time),
            ExtensionBody::ExternalSet(set) => set.lines(time),
            ExtensionBody::ExternalMembers { people, .. } => {
                people.iter().map(|person| person.line(&time)).collect()
            }
            ExtensionBody::NodeState { note, .. } => Vec::from_iter(note.clone()),
            ExtensionBody::PeoplePage { people, access, .. } => {
                account_text::lines(&PeopleList::Everybody.answer(people.clone(), *access), time)
            }
            ExtensionBody::DevicesPage {
                devices,
                undo_until,
                ..
            } => account_text::lines(&devices_answer(devices.clone(), *undo_until), time),
            ExtensionBody::AuditLog { entries, more } => account_text::audit_lines(
                entries.iter().map(|entry| (entry.ts, entry.text.clone())),
                *more,
                &time,
            ),
            ExtensionBody::Health(health) => health.lines(time),
            ExtensionBody::Team(team) => team.lines(),
            ExtensionBody::TeamInvitation(invitation) => invitation.lines(None, time),
            ExtensionBody::Erased(erased) => erased.lines(),
            ExtensionBody::Groups { groups, .. } if groups.is_empty() => {
                vec!["there are no groups".to_owned()]
            }
            ExtensionBody::Groups { groups, warning } => groups
                .iter()
                .map(Group::line)
                .chain(warning.clone())
                .collect(),
            ExtensionBody::Uncalled { words, .. } => {
                words.iter().map(|word| word.text.clone()).collect()
            }
            ExtensionBody::UrgentMessages { messages } => {
                messages.iter().map(UrgentMessage::line).collect()
            }
            ExtensionBody::Banned(banned) => banned.lines(time),
            ExtensionBody::WaysIn { ways, .. } => ways
                .iter()
                .map(|credential| credential.line(&time))
                .collect(),
            ExtensionBody::AccessEnded { ended, more, nodes } => ended_lines(ended, *more, nodes),
            ExtensionBody::SecondFactor(status) => status.lines(),
            ExtensionBody::SecondFactorPolicy(policy) => policy.lines(),
            ExtensionBody::Expired { room, before } => {
                let room = room.as_deref().unwrap_or("the chat");
                vec![format!(
                    "messages in {room} from before {} have expired",
                    time(*before)
                )]
            }
            ExtensionBody::SignOnDue { until, url } => {
                Vec::from_iter(until.map(|until| sign_on_due(&time(until), url.as_deref())))
            }
            // Clients show these frames in views of their own.
            _ => Vec::new(),
        }
    }
}

fn ended_lines(ended: &[String], more: u32, nodes: &[UnconfirmedNode]) -> Vec<String> {
    let lines = ended.iter().map(|text| format!("ended: {text}"));
    let unconfirmed = |node| account_text::unconfirmed(node, Some("others"));
    lines
        .chain((more > 0).then(|| format!("and {more} more")))
        .chain(nodes.iter().map(unconfirmed))
        .collect()
}

fn sign_on_due(date: &str, url: Option<&str>) -> String {
    let place = url.unwrap_or("open the web app");
    format!("your sign-on expires on {date}; to stay in the chat, sign on again: {place}")
}

/// A frame that came after version 0.2.0.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ExtensionFrame {
    #[serde(flatten)]
    pub body: ExtensionBody,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub re: Option<Re>,
}

impl ExtensionFrame {
    /// Returns one line of JSON with its line end. If a client could not read so long a line, returns an error instead.
    pub fn encode(&self) -> Vec<u8> {
        let line = super::to_line(self);
        if line.len() <= SERVER_LINE_BYTES_MAX {
            line
        } else {
            super::answer_too_long(self.re.clone()).encode()
        }
    }
}
