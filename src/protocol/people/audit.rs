//! The entries of the audit log as data, and the one place that makes sentences of them.

use serde::{Deserialize, Serialize};

use crate::Ts;
use crate::account_text::{kept_for, rank_text};
use crate::accounts::{Access, AuditEntry};
use crate::fact::{Rank, RoomRole};

/// An entry of the audit log. The fields are those of [`AuditEntry`], with a [`Decision`] in place of its phrase.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct AuditRecord {
    pub ts: Ts,
    /// Absent for an operator at a shell.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub by: Option<String>,
    #[cfg_attr(test, ts(skip))]
    pub decision: Decision,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub user: Option<String>,
    /// The short id of the invitation or code that the entry is about.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub code: Option<String>,
    pub node: String,
    pub why: String,
    pub void: bool,
    /// A sentence that names the actor, the decision and the reason. Clients show this, so they need not know the kind.
    pub text: String,
}

/// The kind of a decision. Most kinds are about the entry's `user`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "snake_case")]
pub enum Decision {
    Banned,
    Unbanned,
    Erased,
    Ranked {
        rank: Rank,
    },
    Named {
        name: String,
    },
    AccessSet {
        access: Access,
    },
    Invited,
    OwnerLinkMade,
    PasswordCodeMade,
    CodeRevoked,
    /// The entry's author has used an invitation. `inviter` is absent for an operator.
    Joined {
        inviter: Option<String>,
        team_link: bool,
    },
    /// The entry's author has chosen a password by somebody's reset code.
    PasswordCodeUsed {
        creator: Option<String>,
    },
    AppCreated {
        name: String,
    },
    AppTokenMade {
        reads: bool,
    },
    AppTokenRevoked,
    AppRoomSet {
        room: String,
        on: bool,
    },
    SignedOut,
    RoleSet {
        role: RoomRole,
    },
    /// An administrator has created a public room.
    RoomCreated {
        room: String,
    },
    RoomClosed {
        room: String,
    },
    /// Without `from`, it is the private room whose log this is.
    RoomRenamed {
        from: Option<String>,
        to: String,
    },
    RoomArchived {
        room: String,
        on: bool,
    },
    /// Without `on`, the user is a full member again. `until` is the end date in words.
    ExternalSet {
        on: bool,
        until: Option<String>,
    },
    ExternalRoomSet {
        room: String,
        on: bool,
    },
    /// `rooms` leaves the private ones out.
    InvitedExternal {
        rooms: Vec<String>,
    },
    MessageDeleted,
    Unpinned,
    /// Without a room, in the whole chat or in the private room whose log this is.
    Muted {
        room: Option<String>,
        #[serde(default)]
        minutes: u32,
    },
    Unmuted {
        room: Option<String>,
    },
    /// `place` is a room's name, `the room` or `the chat`.
    RetentionSet {
        place: String,
        days: u32,
        at_once: bool,
    },
    /// Without a room, the webhook ends.
    OutgoingWebhookSet {
        name: String,
        room: Option<String>,
    },
    ImportUndone {
        run: String,
    },
    Claimed {
        person: String,
        owner: String,
    },
    ClaimUndone {
        person: String,
        owner: String,
    },
    ImportFinished {
        run: String,
    },
    TeamExported,
    /// With the backup's date.
    Restored {
        backup: String,
    },
    SignOnLinked {
        issuer: String,
    },
    SignOnUnlinked,
    SecondFactorReset,
    SecondFactorAdded,
    OfflineCopies {
        on: bool,
    },
    SecondFactorRequired {
        on: bool,
    },
    /// Without members, the group is gone.
    GroupSet {
        name: String,
        members: Vec<String>,
    },
    HandedOver {
        group: String,
        people: Vec<String>,
    },
    /// Without people, the rotation has ended. `terms` is a text for people.
    RotationSet {
        group: String,
        people: Vec<String>,
        terms: String,
    },
    /// `period` is a text for people. Without it, the user's cover is removed.
    CoverSet {
        group: String,
        period: Option<String>,
    },
    /// Without `every_s`, the app's heartbeat is no longer expected.
    HeartbeatSet {
        every_s: Option<u32>,
        paged: Vec<String>,
    },
    /// The times are text in UTC.
    AppPaused {
        from: String,
        until: String,
    },
    /// `version` is such as `version 0.7.0`.
    VersionRequired {
        version: String,
    },
    EverybodySignedOut,
    TeamStarted {
        name: String,
    },
    TeamSet {
        name: Option<String>,
        rooms: Option<Vec<String>>,
    },
    /// A kind of a later version.
    #[serde(other)]
    Other,
}

impl AuditRecord {
    /// Returns the entry for the answer to `audit`.
    pub fn into_entry(self) -> AuditEntry {
        AuditEntry {
            did: self
                .decision
                .phrase(self.user.as_deref().unwrap_or_default()),
            ts: self.ts,
            by: self.by,
            user: self.user,
            node: self.node,
            why: self.why,
            void: self.void,
        }
    }
}

/// Completes `words`, which follow the author's name.
pub fn sentence(by: Option<&str>, words: &str, why: &str, is_void: bool) -> String {
    let mut text = format!("{} {words}", by.unwrap_or("a shell"));
    if !why.is_empty() {
        text += &format!(": {why}");
    }
    if is_void {
        text += " (does not count: the author had lost the rank)";
    }
    text
}

fn or_operator(name: &Option<String>) -> &str {
    name.as_deref().unwrap_or("the operator")
}

impl Decision {
    /// Returns the words that follow the author's name, such as `removed bob`.
    pub fn words(&self, by: Option<&str>, user: Option<&str>) -> String {
        let is_own = user.is_some() && by == user;
        let user = user.unwrap_or("somebody");
        let place = |room: &Option<String>| {
            room.as_ref()
                .map_or(String::new(), |room| format!(" in {room}"))
        };
        match self {
            Decision::Banned => format!("removed {user}"),
            Decision::Unbanned => format!("let {user} in again"),
            Decision::Erased => format!("erased the messages, reactions and devices of {user}"),
            Decision::Ranked {
                rank: rank @ (Rank::Owner | Rank::Administrator),
            } => {
                format!("made {user} an {}", rank_text(*rank))
            }
            Decision::Ranked { rank } => format!("made {user} a {}", rank_text(*rank)),
            Decision::Named { name } if is_own => format!("took the name {name}"),
            Decision::Named { name } if name == user => format!("renamed somebody to {name}"),
            Decision::Named { name } => format!("gave {user} the name {name}"),
            Decision::AccessSet {
                access: Access::Open,
            } => "opened the chat to everybody".to_owned(),
            Decision::AccessSet { .. } => "made the chat invite-only".to_owned(),
            Decision::Invited => "made an invitation".to_owned(),
            Decision::Joined {
                inviter,
                team_link: true,
            } => format!("joined by {}'s team link", or_operator(inviter)),
            Decision::Joined { inviter, .. } => {
                format!("joined by {}'s invitation", or_operator(inviter))
            }
            Decision::PasswordCodeUsed { creator } => {
                format!("set a password by {}'s code", or_operator(creator))
            }
            Decision::PasswordCodeMade => format!("made a password reset code for {user}"),
            Decision::CodeRevoked => "revoked a code or an invitation".to_owned(),
            Decision::AppCreated { name } => format!("created the app {name}"),
            Decision::AppTokenMade { reads: false } => format!("made a token for the app {user}"),
            Decision::AppTokenMade { .. } => {
                format!("made a token for the app {user}, which can read")
            }
            Decision::AppTokenRevoked => format!("revoked the token of the app {user}"),
            Decision::RoleSet { role } => match (role, is_own) {
                (RoomRole::None, true) => "left the room".to_owned(),
                (RoomRole::None, false) => format!("removed {user} from the room"),
                (RoomRole::Member, true) => "stopped managing the room".to_owned(),
                (RoomRole::Member, false) => format!("added {user}"),
                (RoomRole::Manager, true) => "became the moderator".to_owned(),
                (RoomRole::Manager, false) => format!("made {user} a moderator"),
            },
            Decision::RoomCreated { room } => format!("created the room {room}"),
            Decision::RoomClosed { room } => format!("made {room} private"),
            Decision::RoomRenamed { from, to } => {
                format!("renamed {} to {to}", from.as_deref().unwrap_or("the room"))
            }
            Decision::RoomArchived { room, on: true } => format!("archived {room}"),
            Decision::RoomArchived { room, .. } => format!("unarchived {room}"),
            Decision::MessageDeleted => format!("deleted a message of {user}"),
            Decision::Unpinned => format!("removed a pin of {user}"),
            Decision::Muted { room, .. } => format!("muted {user}{}", place(room)),
            Decision::Unmuted { room } => format!("let {user} write again{}", place(room)),
            Decision::OutgoingWebhookSet { name, room: None } => {
                format!("ended the outgoing webhook {name}")
            }
            Decision::ImportUndone { run } => format!("set the import {run} to be undone"),
            Decision::SecondFactorReset => format!("reset the two-factor authentication of {user}"),
            Decision::EverybodySignedOut => {
                "ended everybody's access, after a change of the secret".to_owned()
            }
            Decision::Claimed { person, owner } if by == Some(owner) => {
                format!("claimed the imported {person}")
            }
            Decision::ClaimUndone { person, owner } => {
                format!("took the imported {person} back from {owner}")
            }
            Decision::TeamExported => {
                "exported the whole chat, with private rooms and direct messages".to_owned()
            }
            Decision::Restored { backup } => format!("restored the backup of {backup}"),
            Decision::ImportFinished { run } => format!("imported history, as the run {run}"),
            // These phrases are good sentences.
            _ => self.phrase(user),
        }
    }

    /// Returns the `did` of an [`AuditEntry`]. Scripts parse it, so its wording stays.
    fn phrase(&self, user: &str) -> String {
        let place = |room: &Option<String>| {
            room.as_ref()
                .map_or(String::new(), |room| format!(" in {room}"))
        };
        match self {
            Decision::Banned => "remove".to_owned(),
            Decision::Unbanned => "let in again".to_owned(),
            Decision::Erased => "erase".to_owned(),
            Decision::Ranked { rank } => format!("rank {}", rank_text(*rank)),
            Decision::Named { name } | Decision::AppCreated { name } => format!("name {name}"),
            Decision::AccessSet {
                access: Access::Open,
            } => "access open".to_owned(),
            Decision::AccessSet { .. } => "access closed".to_owned(),
            Decision::Invited => "invite".to_owned(),
            Decision::OwnerLinkMade => "set up a link for the first owner".to_owned(),
            Decision::PasswordCodeMade => "ticket for a new password".to_owned(),
            Decision::CodeRevoked => "revoke a code".to_owned(),
            Decision::AppTokenMade { reads: false } => "token for an app".to_owned(),
            Decision::AppTokenMade { .. } => "token for an app that reads".to_owned(),
            Decision::AppTokenRevoked => "revoke the token of the app".to_owned(),
            Decision::RoleSet {
                role: RoomRole::None,
            } => "take out of the room".to_owned(),
            Decision::RoleSet {
                role: RoomRole::Member,
            } => "add to the room".to_owned(),
            Decision::RoleSet { .. } => "make manager of the room".to_owned(),
            Decision::RoomClosed { room } => format!("close {room}"),
            Decision::MessageDeleted => "delete a message".to_owned(),
            Decision::Unpinned => "unpin".to_owned(),
            Decision::Muted { room, .. } => format!("mute{}", place(room)),
            Decision::Unmuted { room } => format!("end muting{}", place(room)),
            Decision::RetentionSet {
                place,
                days,
                at_once,
            } => {
                let when = if *at_once { ", at once" } else { "" };
                format!("set messages in {place} to be {}{when}", kept_for(*days))
            }
            Decision::OutgoingWebhookSet { name, room } => {
                format!(
                    "set the outgoing webhook {name} to post {}",
                    room.as_deref().unwrap_or("no room")
                )
            }
            Decision::ImportUndone { run } => format!("set the import {run} to be undone"),
            Decision::Claimed { person, owner } => {
                format!("set {owner} as the owner of the imported {person}")
            }
            Decision::SignOnLinked { issuer } => format!("set {user} to sign on at {issuer}"),
            Decision::SignOnUnlinked => format!("set {user} to no longer use single sign-on"),
            Decision::SecondFactorReset => {
                format!("set {user} to have no two-factor authentication")
            }
            Decision::SecondFactorAdded => format!("set {user} to have two-factor authentication"),
            Decision::GroupSet { name, members } => group_phrase(name, members),
            Decision::OfflineCopies { on } => format!(
                "set offline copies to be {}",
                if *on { "on" } else { "off" }
            ),
            Decision::SecondFactorRequired { on } => {
                let rule = if *on { "required" } else { "optional" };
                format!("set two-factor authentication to be {rule}")
            }
            Decision::VersionRequired { version } => {
                format!("set all nodes and bridges to need {version}")
            }
            Decision::EverybodySignedOut => "set everybody to be signed out".to_owned(),
            Decision::TeamStarted { name } if name.is_empty() => {
                "set up the team, because other machines can reach the chat".to_owned()
            }
            Decision::TeamStarted { name } => format!("set up the team {name}"),
            Decision::TeamSet { name, rooms } => team_phrase(name.as_deref(), rooms.as_deref()),
            _ => self.on_call_phrase(user),
        }
    }

    fn on_call_phrase(&self, user: &str) -> String {
        match self {
            Decision::HandedOver { group, people } => {
                format!("{}, by its schedule", group_phrase(group, people))
            }
            Decision::RotationSet { group, people, .. } if people.is_empty() => {
                format!("set the group @{group} to stop rotating")
            }
            Decision::RotationSet {
                group,
                people,
                terms,
            } => format!(
                "set the group @{group} to rotate among {}, {terms}",
                people.join(", ")
            ),
            Decision::CoverSet {
                group,
                period: Some(period),
            } => format!("set {user} to cover @{group} {period}"),
            Decision::CoverSet {
                group,
                period: None,
            } => format!("set a cover of @{group} by {user} to be removed"),
            Decision::HeartbeatSet {
                every_s: Some(seconds),
                paged,
            } => format!(
                "set {user} to page @{} after {seconds} s without a heartbeat",
                paged.join(", @")
            ),
            Decision::HeartbeatSet { every_s: None, .. } => {
                format!("set {user} to need no heartbeat")
            }
            Decision::AppPaused { from, until } if from == until => {
                format!("cancelled a pause of {user}")
            }
            Decision::AppPaused { from, until } => {
                format!("set {user} to be paused from {from} until {until}")
            }
            _ => self.room_access_phrase(user),
        }
    }

    fn room_access_phrase(&self, user: &str) -> String {
        match self {
            Decision::RoomRenamed { from, to } => format!(
                "set the name of {} to {to}",
                from.as_deref().unwrap_or("the room")
            ),
            Decision::RoomArchived { room, on: true } => format!("set {room} to be archived"),
            Decision::RoomArchived { room, .. } => format!("set {room} to be in use again"),
            Decision::ExternalSet { on: false, .. } => format!("set {user} to be a full member"),
            Decision::ExternalSet { until, .. } => {
                let until = until
                    .as_ref()
                    .map_or(String::new(), |time| format!(" until {time}"));
                format!("set {user} to be an external member{until}")
            }
            Decision::ExternalRoomSet { room, on } => {
                let sees = if *on { "see" } else { "no longer see" };
                format!("set the external member {user} to {sees} {room}")
            }
            Decision::InvitedExternal { rooms } if rooms.is_empty() => {
                "set up an invitation for external members".to_owned()
            }
            Decision::InvitedExternal { rooms } => {
                format!(
                    "set up an invitation for external members of {}",
                    rooms.join(", ")
                )
            }
            Decision::ClaimUndone { person, owner } => {
                format!("set {owner} to no longer own the imported {person}")
            }
            Decision::Restored { backup } => format!("set up a node from the backup of {backup}"),
            Decision::ImportFinished { run } => format!("set up the history of the import {run}"),
            Decision::AppRoomSet { room, on: true } => {
                format!("set the app {user} to be in {room}")
            }
            Decision::AppRoomSet { room, .. } => {
                format!("set the app {user} to no longer be in {room}")
            }
            Decision::SignedOut => format!("set {user} to be signed out on all devices"),
            _ => "set something".to_owned(),
        }
    }
}

fn group_phrase(name: &str, members: &[String]) -> String {
    match members {
        [] => format!("set the group @{name} to be removed"),
        _ => format!("set the group @{name} to {}", members.join(", ")),
    }
}

fn team_phrase(name: Option<&str>, rooms: Option<&[String]>) -> String {
    let name = name.map(|name| format!("the team's name to \"{name}\""));
    let rooms = rooms.map(|rooms| format!("the rooms of new members to {}", rooms.join(", ")));
    format!(
        "set {}",
        Vec::from_iter(name.into_iter().chain(rooms)).join(", and ")
    )
}
