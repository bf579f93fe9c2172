//! Facts: decisions about people, such as a new password, a rank or a removal. Every node stores all of them, beside
//! the log of events. Clients never see them, because they contain password hashes.
//!
//! Each fact records which other facts were stored on its node when it was made. So every node can tell which of two
//! facts came later, even if the nodes' clocks are wrong. If neither fact records the other, two nodes decided without
//! knowing of each other: the facts are concurrent.

mod blanking;
mod change;
mod change_list;
mod credentials;
pub mod imports;
pub mod index;
pub mod on_call;
pub mod targets;
#[cfg(test)]
mod tests;
mod tickets;

use serde::{Deserialize, Serialize};

pub use self::change::Change;
pub use self::change_list::ChangeList;
pub use self::credentials::{PasswordHash, SignedOn, TokenId, UsedCode};
pub use self::tickets::{ExternalTerms, TicketId, TicketPurpose};
use super::ids::{Origin, Seq, Uid, VersionVector};
use super::names::{RoomName, UserName};
use super::time::Ts;

/// One decision about a person or the chat, such as a new rank. It never changes after it was made, except that nodes
/// erase password hashes and personal data that cannot count any more.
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
    /// The author, with the right by which they have decided.
    pub by: Author,
    /// A reason, in the author's words.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub why: String,
    /// The changes that this decision makes. They take effect atomically.
    pub changes: ChangeList,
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

/// Somebody whom a user ignores.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ignored {
    pub uid: Uid,
    /// The name of a guest, who can come back under it with another id.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<UserName>,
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

impl Fact {
    /// Returns whether the decision `other` was already stored on the node that made this one. If neither decision knew
    /// the other, they are concurrent.
    pub fn knew(&self, other: &Fact) -> bool {
        if self.origin == other.origin {
            return other.seq < self.seq;
        }
        self.knew.covers(&other.origin, other.seq)
    }

    /// Returns whether each of the two facts was made without knowledge of the other.
    pub fn is_concurrent_with(&self, other: &Fact) -> bool {
        let is_same = self.origin == other.origin && self.seq == other.seq;
        !is_same && !self.knew(other) && !other.knew(self)
    }

    /// Returns the key by which all nodes sort decisions. A decision sorts after every decision that its node had
    /// stored before making it.
    pub fn position(&self) -> (Ts, &Origin, Seq) {
        (self.ts, &self.origin, self.seq)
    }

    /// Returns whether a sign-on has caused this fact: the member's own, or for a lapse somebody else's.
    pub fn is_of_sign_on(&self) -> bool {
        let mut changes = self.changes.iter();
        changes.any(|change| matches!(change, Change::SignOn(_) | Change::Lapsed { .. }))
    }
}
