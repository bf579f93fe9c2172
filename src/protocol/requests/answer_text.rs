//! The frames of a server as text for people.

use serde::{Deserialize, Serialize};

use super::{EndedInvitations, Group, PeopleList, UrgentMessage, devices_answer};
use crate::accounts::UnconfirmedNode;
use crate::counted;
use crate::{ServerFrame, Ts, Uid, account_text};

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

impl ServerFrame {
    /// Returns the frame as lines for people to read. The lines are not sanitized. There are none for the frames that
    /// clients show in views of their own.
    pub fn lines(&self, time: impl Fn(Ts) -> String) -> Vec<String> {
        match self {
            ServerFrame::RoomsPage { rooms, .. } => {
                rooms.iter().map(|info| info.room.clone()).collect()
            }
            ServerFrame::RoomState(state) => state.lines(),
            ServerFrame::RoomArchived(archived) => archived.lines(),
            ServerFrame::ExternalInvitation(invitation) => invitation.lines(time),
            ServerFrame::ExternalSet(set) => set.lines(time),
            ServerFrame::ExternalMembers { people, .. } => {
                people.iter().map(|person| person.line(&time)).collect()
            }
            ServerFrame::NodeState { note, .. } => Vec::from_iter(note.clone()),
            ServerFrame::PeoplePage { people, access, .. } => {
                account_text::lines(&PeopleList::Everybody.answer(people.clone(), *access), time)
            }
            ServerFrame::DevicesPage {
                devices,
                undo_until,
                ..
            } => account_text::lines(&devices_answer(devices.clone(), *undo_until).into(), time),
            ServerFrame::AuditLog { entries, more } => account_text::audit_lines(
                entries.iter().map(|entry| (entry.ts, entry.text.clone())),
                *more,
                &time,
            ),
            ServerFrame::Health(health) => health.lines(time),
            ServerFrame::Team(team) => team.lines(),
            ServerFrame::TeamInvitation(invitation) => invitation.lines(None, time),
            ServerFrame::Erased(erased) => erased.lines(),
            ServerFrame::Groups { groups, .. } if groups.is_empty() => {
                vec!["there are no groups".to_owned()]
            }
            ServerFrame::Groups { groups, warning } => groups
                .iter()
                .map(Group::line)
                .chain(warning.clone())
                .collect(),
            ServerFrame::Uncalled { words, .. } => {
                words.iter().map(|word| word.text.clone()).collect()
            }
            ServerFrame::UrgentMessages { messages, .. } => {
                messages.iter().map(UrgentMessage::line).collect()
            }
            ServerFrame::Banned(banned) => banned.lines(time),
            ServerFrame::WaysIn { ways, .. } => ways
                .iter()
                .map(|credential| credential.line(&time))
                .collect(),
            ServerFrame::AccessEnded { ended, more, nodes } => ended_lines(ended, *more, nodes),
            ServerFrame::SecondFactor(status) => status.lines(),
            ServerFrame::SecondFactorPolicy(policy) => policy.lines(),
            ServerFrame::Expired { room, before } => {
                let room = room.as_deref().unwrap_or("the chat");
                vec![format!(
                    "messages in {room} from before {} have expired",
                    time(*before)
                )]
            }
            ServerFrame::SignOnDue { until, url } => {
                Vec::from_iter(until.map(|until| sign_on_due(&time(until), url.as_deref())))
            }
            other => account_text::lines(other, time),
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
