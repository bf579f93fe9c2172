//! The frames that list and revoke a person's credentials.

use serde::{Deserialize, Serialize};

use crate::accounts::UnconfirmedNode;
use crate::answer;
use crate::{Ts, account_text};

/// Something other than a device that acts as a member, or gets their messages.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct WayIn {
    pub id: String,
    /// `password`, `second_factor`, `sign_on`, `invitation`, `code`, `app`, `target` or `calendar`; later versions may add others.
    pub kind: String,
    /// For people. Clients show this, so they need not know the kind.
    pub text: String,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub until: Option<Ts>,
    /// Whether `end_access` takes its id.
    pub can_end: bool,
}

/// The result of a ban.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct Banned {
    pub user: String,
    /// Whether the chat is open, so that the person can come back under another name.
    pub open: bool,
    pub invitations: EndedInvitations,
    /// The person's webhooks that go on. The person knows their addresses, so somebody should replace them.
    pub apps: Vec<String>,
    pub stopped_apps: Vec<String>,
    /// The groups that notify nobody any more.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    #[cfg_attr(test, ts(as = "Option<Vec<String>>", optional))]
    pub emptied_groups: Vec<String>,
    /// The rotations in which the person has a place or a cover, and which go on without them.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    #[cfg_attr(test, ts(as = "Option<Vec<String>>", optional))]
    pub rotations: Vec<String>,
    pub nodes: Vec<UnconfirmedNode>,
}

/// The invitations that have ended because a person knows them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct EndedInvitations {
    pub team_link: bool,
    pub others: u32,
}

impl WayIn {
    pub fn line(&self, time: impl Fn(Ts) -> String) -> String {
        match self.until {
            Some(until) => format!("{}, until {}", self.text, time(until)),
            None => self.text.clone(),
        }
    }
}

impl Banned {
    /// Returns the answer to `remove`, which has fewer fields.
    pub fn into_removed(self, removed: bool) -> answer::Removed {
        answer::Removed {
            user: self.user,
            removed,
            open: self.open,
            apps: self.apps,
            nodes: self.nodes,
        }
    }

    pub(super) fn lines(&self, time: impl Fn(Ts) -> String) -> Vec<String> {
        let user = &self.user;
        let stopped = self.stopped_apps.join(", ");
        let mut lines = account_text::lines(&self.clone().into_removed(true).into(), time);
        if !stopped.is_empty() {
            lines.push(format!("apps of {user} that have stopped: {stopped}"));
        }
        if !self.apps.is_empty() {
            lines.push(format!(
                "{user} knows the addresses of those that still send; to replace one, make a webhook of the same name"
            ));
        }
        lines.extend(self.invitations.lines(user));
        lines.extend(
            self.emptied_groups
                .iter()
                .map(|group| format!("@{group} notifies nobody now: {user} was its last member")),
        );
        lines.extend(self.rotations.iter().map(|group| {
            format!("others in @{group} take over the shifts of {user}, and are told")
        }));
        lines
    }
}

impl EndedInvitations {
    pub(super) fn lines(self, user: &str) -> Vec<String> {
        let team = format!(
            "the team's link has ended, because {user} knows it; for a new one: /team invite, or chat invitation create --team in a shell"
        );
        let others = match self.others {
            0 => None,
            1 => Some(format!("an invitation that {user} knows has ended")),
            count => Some(format!("{count} invitations that {user} knows have ended")),
        };
        Vec::from_iter(self.team_link.then_some(team).into_iter().chain(others))
    }
}
