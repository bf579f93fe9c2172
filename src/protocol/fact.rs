//! Facts: decisions about people, such as a new password, a rank or a removal. Every node stores all of them, beside
//! the log of events. Clients never see them, because they contain password hashes.
//!
//! Each fact records which other facts were stored on its node when it was made. So every node can tell which of two
//! facts came later, even if the nodes' clocks are wrong. If neither fact records the other, two nodes decided without
//! knowing of each other: the facts are concurrent.

pub mod extensions;
pub mod imports;
pub mod index;
pub mod on_call;
pub mod targets;

use serde::{Deserialize, Serialize};

use super::accounts::Access;
use super::ids::{MessageId, Origin, Seq, Ts, Uid, VersionVector};
use super::names::{RoomName, UserName};

/// One decision about a person or the chat, such as a new rank. It never changes after it was made, except that nodes
/// erase password hashes that cannot count any more.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Fact {
    /// The node that made this decision, identified by the id of its event log. Decisions only share this id with the
    /// log; they are not stored in it.
    pub origin: Origin,
    /// The sequence number of this decision on its node, counted from 1 without gaps. Events have a separate sequence.
    pub seq: Seq,
    /// The time of the decision. It is always later than the time of every decision that `knew` covers.
    pub ts: Ts,
    /// The decisions that were stored on the node when it made this one: for each origin, the highest `seq`.
    #[serde(default, skip_serializing_if = "VersionVector::is_empty")]
    pub knew: VersionVector,
    pub by: Author,
    /// A reason, in the author's words.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub why: String,
    /// The changes that this decision makes. They take effect atomically.
    pub changes: Vec<Change>,
}

/// The person who decided, and what gave that person the right to decide.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "as", rename_all = "snake_case")]
pub enum Author {
    /// Somebody at a shell on a node's machine.
    Machine,
    /// A user whose rank allows the decision.
    Rank { uid: Uid, rank: Rank },
    /// A user who decided about their own account.
    Self_ { uid: Uid },
}

/// The rights of a user in the chat. A greater rank includes the rights of the smaller ones.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(test, derive(ts_rs::TS))]
pub enum Rank {
    /// A user with a name but no password.
    #[default]
    Guest,
    /// A user with a password. Nobody else can take the user's name.
    Member,
    Administrator,
    Owner,
}

impl Rank {
    pub(crate) fn is_guest(&self) -> bool {
        *self == Rank::Guest
    }
}

/// One change to a user's account or to the settings of the chat.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "snake_case")]
pub enum Change {
    /// The user has this password from now on. The first password makes a guest a member.
    Password {
        uid: Uid,
        hash: PasswordHash,
        /// Set if the user reset a lost password from a device that was still signed in. The value is that device's
        /// sign-in time, which serves as its id. After such a reset, the user's other devices stay signed in.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        replaces_lost_on: Option<Ts>,
    },
    /// The user undoes the reset of a lost password, so the former password is valid again. `device` is the sign-in
    /// time (the id) of the device that made the reset. All passwords chosen on that device become void. That device is
    /// signed out, as is every device that signed in with a void password.
    PasswordUndone { uid: Uid, device: Ts },
    /// The user has this name from now on. The name is reserved for as long as the user has a password.
    Name { uid: Uid, name: UserName },
    /// The user has this rank from now on. A user without a password is always a guest, whatever this change says.
    Rank { uid: Uid, rank: Rank },
    /// The user is banned from the chat or, if `removed` is false, the ban is lifted.
    Removed { uid: Uid, removed: bool },
    /// The chat is closed to strangers, or open again. Guests in `kept` stay signed in.
    Access {
        access: Access,
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        kept: Vec<Uid>,
    },
    /// A new ticket. Anybody who knows its secret can use it.
    Ticket {
        id: TicketId,
        purpose: TicketPurpose,
        expires: Ts,
        uses: u32,
    },
    /// The ticket cannot be used any more.
    TicketRevoked { id: TicketId },
    /// The user has used the ticket to sign in on a device. The `ts` of the enclosing [`Fact`] is the time of the
    /// sign-in.
    TicketUsed { id: TicketId, uid: Uid },
    /// The user `uid` is an app (bot), which belongs to the author of this decision. `token` is the id of the token
    /// with which the app signs in. If `token` is `None`, the app cannot sign in.
    App {
        uid: Uid,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        token: Option<TokenId>,
        /// The rooms to which the program may send.
        rooms: Vec<RoomName>,
        /// Whether the program may also read these rooms.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        read: bool,
    },
    /// One of the user's devices is signed out: the one that signed in at the time `signed_in_at`.
    DeviceSignedOut { uid: Uid, signed_in_at: Ts },
    /// All devices that the user had at the time of this decision are signed out, except the device whose sign-in time
    /// equals `kept`.
    OtherDevicesSignedOut { uid: Uid, kept: Ts },
    /// The user has this role in a private room from now on.
    RoomRole {
        room: RoomName,
        uid: Uid,
        role: RoomRole,
        /// The name under which this user sees the room. Other members may see it under another name. A user who leaves
        /// the room and comes back gets the same name for it again.
        label: RoomName,
    },
    /// The room was open to everybody, and is private from now on. Other changes in the same decision name the people
    /// who stay in the room.
    RoomClosed { room: RoomName },
    /// Records for the audit log that somebody has deleted another user's message. The deletion itself is a separate
    /// event in the event log.
    MessageDeleted { id: MessageId, room: RoomName },
    /// The user may not write until this time: in `room`, or in the whole chat if `room` is `None`.
    Muted {
        uid: Uid,
        until: Ts,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        room: Option<RoomName>,
    },
    /// Links the guest account `uid` to the account `successor`, which the same person uses now. `successor: None`
    /// removes the link, after somebody has signed in to the guest account again.
    Successor {
        uid: Uid,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        successor: Option<Uid>,
        /// The guest's name, which stays reserved for 90 days. `None` if somebody else had already taken the name at
        /// the time of this change, or if `successor` is `None`.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        name: Option<UserName>,
    },
    /// Messages are deleted after this many days: in `room`, or everywhere if `room` is `None`. 0 ends the limit.
    Retention {
        #[serde(default, skip_serializing_if = "Option::is_none")]
        room: Option<RoomName>,
        days: u32,
        /// Whether deleting begins without the delay in which a mistake can be undone.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        at_once: bool,
    },
    /// The outgoing webhook `name` has these settings from now on; `None` ends it.
    Forward {
        name: UserName,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        to: Option<Box<Forward>>,
    },
    /// This person's messages were imported from another chat.
    Imported { person: ImportedPerson },
    /// A kind of change that was added in a newer version. This node stores it and passes it on to other nodes.
    #[serde(untagged)]
    Unknown(serde_json::Value),
}

/// An outgoing webhook: the nodes post the messages of a room to a URL.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Forward {
    /// A random id. The signing key follows from it, and the read marker of this id records the last delivery.
    pub id: Uid,
    pub room: RoomName,
    pub url: String,
    /// If set, only messages that begin with this word are posted.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub word: Option<String>,
    /// The private networks that the URL may lead to, such as `10.0.0.0/8`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub allow: Vec<String>,
    /// The name of the node that posts while it is up.
    pub node: String,
    /// The events that existed when the webhook was created. They are not posted.
    pub since: VersionVector,
}

/// A person of another chat, whose messages were imported.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportedPerson {
    pub uid: Uid,
    pub name: UserName,
    /// The private rooms that the person was in: each room's name in the log, and its label. The user who claims the
    /// person becomes a member of them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub rooms: Vec<(RoomName, RoomName)>,
}

/// The rights of a user in a private room.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RoomRole {
    /// The user is not in the room any more, and sees nothing of it.
    None,
    Member,
    /// A manager adds and removes members, deletes their messages and mutes them.
    Manager,
}

/// The id of a ticket: a hash of its code, keyed with the cluster's secret.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct TicketId(pub String);

/// A hash of the token with which an app (bot) signs in. The hash is keyed with the cluster's secret.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct TokenId(pub String);

/// The purpose of a ticket.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "for", rename_all = "snake_case")]
pub enum TicketPurpose {
    /// The ticket signs another device in as this user.
    Device { uid: Uid },
    /// The ticket lets new members in. They automatically enter `rooms`.
    Invite {
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        rooms: Vec<RoomName>,
    },
    /// The ticket lets this user choose a new password.
    Password { uid: Uid },
}

/// An argon2id hash in the usual text form (`$argon2id$v=19$…`). It is empty once a node has erased it, and then matches
/// no password.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct PasswordHash(pub String);

impl std::fmt::Debug for PasswordHash {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("PasswordHash(…)")
    }
}

impl Change {
    /// Returns the user whom the change concerns.
    pub fn uid(&self) -> Option<&Uid> {
        match self {
            Change::Password { uid, .. }
            | Change::PasswordUndone { uid, .. }
            | Change::Name { uid, .. }
            | Change::Rank { uid, .. }
            | Change::Removed { uid, .. }
            | Change::TicketUsed { uid, .. }
            | Change::App { uid, .. }
            | Change::RoomRole { uid, .. }
            | Change::Muted { uid, .. }
            | Change::DeviceSignedOut { uid, .. }
            | Change::OtherDevicesSignedOut { uid, .. }
            | Change::Successor { uid, .. } => Some(uid),
            Change::RoomClosed { .. }
            | Change::MessageDeleted { .. }
            | Change::Retention { .. }
            | Change::Forward { .. }
            | Change::Imported { .. }
            | Change::Access { .. }
            | Change::Ticket { .. }
            | Change::TicketRevoked { .. }
            | Change::Unknown(_) => None,
        }
    }

    /// If the change resets a lost password, returns the user and the sign-in time of the device that made the reset.
    pub fn replaced_lost_password(&self) -> Option<(&Uid, Ts)> {
        match self {
            Change::Password {
                uid,
                replaces_lost_on: Some(device),
                ..
            } => Some((uid, *device)),
            _ => None,
        }
    }
}

impl Fact {
    /// Returns whether the decision `other` was already stored on the node that made this one. If neither decision knew
    /// the other, they are concurrent.
    pub fn knew(&self, other: &Fact) -> bool {
        if self.origin == other.origin {
            return other.seq < self.seq;
        }
        self.knew.covers(&other.origin, other.seq)
    }

    pub fn is_concurrent_with(&self, other: &Fact) -> bool {
        let is_same = self.origin == other.origin && self.seq == other.seq;
        !is_same && !self.knew(other) && !other.knew(self)
    }

    /// Returns the key by which all nodes sort decisions. A decision sorts after every decision that its node had
    /// stored before making it.
    pub fn position(&self) -> (Ts, &Origin, Seq) {
        (self.ts, &self.origin, self.seq)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_change_of_an_unknown_kind_is_passed_on_as_it_came() {
        let text = r#"{"kind":"portrait","uid":"k7q2m4","size":3}"#;
        let change: Change = serde_json::from_str(text).unwrap();
        assert!(matches!(change, Change::Unknown(_)));
        let again: serde_json::Value = serde_json::to_value(&change).unwrap();
        assert_eq!(
            again,
            serde_json::from_str::<serde_json::Value>(text).unwrap()
        );
    }
}
