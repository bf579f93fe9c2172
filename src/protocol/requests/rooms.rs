//! The frames about renamed and archived rooms, and about external members.

use std::ops::Not;

use serde::{Deserialize, Serialize};

use super::EndedInvitations;
use crate::ServerFrame;
use crate::accounts::TicketInfo;
use crate::{Ts, Uid, account_text};

/// The names of a room as one user knows them, and whether it is archived.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct RoomState {
    pub room: String,
    /// The other names that lead to the room.
    pub former: Vec<String>,
    pub archived: bool,
}

/// The result of archiving a room, or of bringing it back.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct RoomArchived {
    pub room: String,
    /// False also if the request needs `confirm`.
    pub archived: bool,
    /// The apps and webhooks that stop, or would stop.
    pub webhooks: Vec<String>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct ExternalInvitation {
    pub ticket: TicketInfo,
    pub rooms: Vec<String>,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub until: Option<Ts>,
}

/// Somebody who sees only the rooms to which they were added.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct ExternalMember {
    pub name: String,
    pub uid: Uid,
    /// Their open rooms, and the private ones that the asking user is in.
    pub rooms: Vec<String>,
    /// The end date.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub until: Option<Ts>,
    /// Whether they are banned, or their end date has come.
    #[serde(skip_serializing_if = "Not::not", default)]
    #[cfg_attr(test, ts(optional, as = "Option<bool>"))]
    pub removed: bool,
}

/// The result of `set_external`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct ExternalSet {
    pub user: String,
    /// Absent for a full member.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub external: Option<ExternalMember>,
    /// The invitations that have ended, because the person could have come back by them as a full member.
    pub invitations: EndedInvitations,
    /// The person's apps and webhooks that this change has stopped.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    #[cfg_attr(test, ts(as = "Option<Vec<String>>", optional))]
    pub stopped_apps: Vec<String>,
    /// The private rooms that the person has moderated until now, as far as the asking user is in them.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    #[cfg_attr(test, ts(as = "Option<Vec<String>>", optional))]
    pub no_longer_moderates: Vec<String>,
}

impl RoomState {
    pub(super) fn lines(&self) -> Vec<String> {
        let RoomState { room, former, .. } = self;
        let renamed = (!former.is_empty()).then(|| {
            format!(
                "the room is called {room}, and can still be reached as {}",
                former.join(", ")
            )
        });
        let archived = self
            .archived
            .then(|| format!("{room} is archived: you can read it, but not write"));
        renamed.into_iter().chain(archived).collect()
    }
}

impl RoomArchived {
    pub fn needs_confirmation(&self) -> bool {
        !self.archived && !self.webhooks.is_empty()
    }

    pub(super) fn lines(&self) -> Vec<String> {
        let room = &self.room;
        let webhooks = self.webhooks.join(", ");
        match (self.archived, webhooks.is_empty()) {
            (false, true) => vec![format!("{room} is in use again")],
            (false, false) => vec![format!(
                "archiving {room} would stop these apps and webhooks: {webhooks}"
            )],
            (true, true) => vec![format!("{room} is archived")],
            (true, false) => vec![format!(
                "{room} is archived, and these apps and webhooks have stopped there: {webhooks}"
            )],
        }
    }
}

impl ExternalInvitation {
    pub(super) fn lines(&self, time: impl Fn(Ts) -> String) -> Vec<String> {
        let until = self
            .until
            .map_or(String::new(), |until| format!(", until {}", time(until)));
        let mut lines = account_text::lines(&ServerFrame::Ticket(self.ticket.clone()), time);
        let rooms = self.rooms.join(", ");
        lines.insert(
            1,
            format!("it makes an external member, who sees only {rooms}{until}"),
        );
        lines
    }
}

impl ExternalMember {
    pub fn line(&self, time: impl Fn(Ts) -> String) -> String {
        let rooms = if self.rooms.is_empty() {
            "no open room".to_owned()
        } else {
            self.rooms.join(", ")
        };
        let until = self
            .until
            .map_or(String::new(), |until| format!("; until {}", time(until)));
        let removed = if self.removed { "; has no access" } else { "" };
        format!("{} is external: {rooms}{until}{removed}", self.name)
    }
}

impl ExternalSet {
    pub(super) fn lines(&self, time: impl Fn(Ts) -> String) -> Vec<String> {
        let mut lines = vec![match &self.external {
            Some(member) => member.line(time),
            None => format!("{} is a full member", self.user),
        }];
        if self
            .external
            .as_ref()
            .is_some_and(|external| external.removed)
        {
            let user = &self.user;
            lines.push(format!(
                "to let {user} in, set a later end date, or lift the ban: chat user unban {user}"
            ));
        }
        lines.extend(self.invitations.lines(&self.user));
        let user = &self.user;
        let apps = self.stopped_apps.join(", ");
        let rooms = self.no_longer_moderates.join(", ");
        lines.extend(
            (!apps.is_empty()).then(|| format!("apps of {user} that have stopped: {apps}")),
        );
        lines.extend((!rooms.is_empty()).then(|| format!("{user} no longer moderates {rooms}")));
        lines
    }
}
