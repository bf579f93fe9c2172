//! Requests and answers about people: passwords, tickets, ranks, removing somebody, and closing the chat.

use std::fmt;

use serde::{Deserialize, Serialize, Serializer};

use crate::client::{Re, serialize_name};
use crate::error::{ErrorCode, Refusal};
use crate::fact::Rank;
use crate::ids::{Ts, Uid};
use crate::names::{RoomName, RoomRef, UserName};
use crate::password::Password;
pub use crate::ticket_code::{TICKET_CHARS, TicketCode};

/// A request about people.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(tag = "type", rename_all = "snake_case")]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub enum AccountRequest {
    /// Sets the user's password, and signs out the user's other devices. A guest who sets a password becomes a member,
    /// and the name is reserved. `old` is the current password, and is required if there is one. The exception is a
    /// lost password: a device that has been signed in for at least a day may omit `old`, and the other devices then
    /// stay signed in.
    Password {
        #[cfg_attr(test, ts(type = "string"))]
        new: Password,
        #[serde(skip_serializing_if = "Option::is_none")]
        #[cfg_attr(test, ts(optional, as = "Option<String>"))]
        old: Option<Password>,
    },
    /// Restores the former password after another device has reset it as lost.
    #[serde(rename = "password")]
    UndoPassword {
        /// Always true. The field distinguishes this request from the one that sets a password.
        undo: bool,
    },
    /// Changes the user's name, or the name of somebody else if `user` is set.
    Nick {
        #[serde(serialize_with = "serialize_name")]
        name: UserName,
        #[serde(skip_serializing_if = "Option::is_none")]
        user: Option<UserRef>,
    },
    /// Creates a ticket.
    Ticket(NewTicket),
    /// Lists the user's tickets that are still valid. Administrators also get all invitations and all password-reset
    /// codes.
    Tickets {
        /// The id of a ticket to revoke. The answer lists the remaining tickets.
        #[serde(skip_serializing_if = "Option::is_none")]
        revoke: Option<String>,
    },
    /// Asks what a ticket is for, without using it.
    #[serde(rename = "ticket")]
    TicketLookup {
        #[cfg_attr(test, ts(type = "string"))]
        ticket: TicketCode,
    },
    /// Lists the devices on which the user is signed in.
    Devices,
    /// Signs out a device of the user: this one, another one, or all others.
    SignOut {
        /// The device's id from the list of devices; `None` for this device.
        #[serde(skip_serializing_if = "Option::is_none")]
        device: Option<String>,
        #[serde(skip_serializing_if = "std::ops::Not::not")]
        #[cfg_attr(test, ts(optional, as = "Option<bool>"))]
        others: bool,
    },
    /// Links the signed-in account to a guest account that the same person used earlier. `token` is the guest account's
    /// session token. The signed-in account can then read the guest account's direct conversations, and people who
    /// write to the guest account are told the signed-in account's name.
    FormerUser {
        #[cfg_attr(test, ts(type = "string"))]
        token: SessionToken,
    },
    /// Creates a token for an app, and replaces the app's earlier token. The app may send to `rooms`, and may also read
    /// them if `read` is set.
    App {
        #[serde(serialize_with = "serialize_name")]
        name: UserName,
        #[cfg_attr(test, ts(as = "Vec<String>"))]
        rooms: Vec<RoomRef>,
        #[serde(skip_serializing_if = "std::ops::Not::not")]
        #[cfg_attr(test, ts(optional, as = "Option<bool>"))]
        read: bool,
        /// `false` revokes the token.
        on: bool,
    },
    /// Lists all members, and the guests who were online in the last 30 days.
    People,
    /// Gives a member another rank.
    Rank { user: UserRef, rank: Rank },
    /// Bans a user from the chat, or lifts the ban.
    Remove {
        user: UserRef,
        /// `false` lets the user in again.
        on: bool,
        #[serde(skip_serializing_if = "String::is_empty")]
        #[cfg_attr(test, ts(optional, as = "Option<String>"))]
        why: String,
    },
    /// Opens the chat to everybody, or closes it to people without a password or an invitation. Without `access`, the
    /// request only asks whether the chat is open.
    Access {
        #[serde(skip_serializing_if = "Option::is_none")]
        access: Option<Access>,
        /// Guests who stay signed in when the chat is closed.
        #[serde(skip_serializing_if = "Vec::is_empty")]
        #[cfg_attr(test, ts(optional, as = "Option<Vec<UserRef>>"))]
        keep: Vec<UserRef>,
    },
    /// Creates a private room, which only its members can see. The user becomes its manager.
    Create {
        #[cfg_attr(test, ts(type = "string"))]
        room: RoomRef,
    },
    /// Adds a user to a private room, removes a user from it, or makes a member a manager.
    Member {
        #[cfg_attr(test, ts(type = "string"))]
        room: RoomRef,
        user: UserRef,
        /// `false` removes the user from the room. Every member may remove themselves.
        on: bool,
        #[serde(skip_serializing_if = "std::ops::Not::not")]
        #[cfg_attr(test, ts(optional, as = "Option<bool>"))]
        manager: bool,
    },
    /// Makes an open room private. If `close` is false, the request only asks who would stay in the room.
    #[serde(rename = "access")]
    CloseRoom {
        #[cfg_attr(test, ts(type = "string"))]
        room: RoomRef,
        #[serde(serialize_with = "serialize_closing", rename = "access")]
        #[cfg_attr(test, ts(optional, as = "Option<Access>"))]
        close: bool,
        #[serde(skip_serializing_if = "Vec::is_empty")]
        #[cfg_attr(test, ts(optional, as = "Option<Vec<UserRef>>"))]
        keep: Vec<UserRef>,
    },
    /// Forbids `user` to write for the given number of minutes; 0 lifts an earlier mute. The mute applies to `room`, or
    /// to the whole chat if `room` is `None`.
    Mute {
        user: UserRef,
        minutes: u32,
        #[serde(skip_serializing_if = "Option::is_none")]
        #[cfg_attr(test, ts(type = "string", optional))]
        room: Option<RoomRef>,
        #[serde(skip_serializing_if = "String::is_empty")]
        #[cfg_attr(test, ts(optional, as = "Option<String>"))]
        why: String,
    },
    /// Forgets a node that is permanently gone, so that upgrades and removals of users no longer wait for it. This
    /// request requires shell access to a node's machine.
    Forget { node: String },
    /// Sets after how many days messages are deleted: in `room`, or without `room` in the whole chat. 0 days end the
    /// limit. Without `days`, the request only asks.
    Retention {
        #[serde(skip_serializing_if = "Option::is_none")]
        #[cfg_attr(test, ts(type = "string", optional))]
        room: Option<RoomRef>,
        #[serde(skip_serializing_if = "Option::is_none")]
        days: Option<u32>,
        /// Begins deleting without the usual hour's delay. Only an operator on a node's machine may set this.
        #[serde(skip_serializing_if = "std::ops::Not::not")]
        #[cfg_attr(test, ts(optional, as = "Option<bool>"))]
        now: bool,
    },
    /// Lists the decisions about people, such as new ranks and removals, the newest first.
    Audit {
        #[serde(skip_serializing_if = "Option::is_none")]
        before: Option<Ts>,
        #[serde(skip_serializing_if = "Option::is_none")]
        limit: Option<usize>,
        /// If set, lists the decisions made by the managers of this private room.
        #[serde(skip_serializing_if = "Option::is_none")]
        #[cfg_attr(test, ts(type = "string", optional))]
        room: Option<RoomRef>,
    },
}

/// Serializes `true` as `"closed"`, and `false` as `null`: the request then only asks who would stay in the room.
fn serialize_closing<S: Serializer>(close: &bool, to: S) -> Result<S::Ok, S::Error> {
    close.then_some(Access::Closed).serialize(to)
}

/// The token of a session. `Debug` hides the token, so that no log contains it.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct SessionToken(pub String);

impl fmt::Debug for SessionToken {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("SessionToken(…)")
    }
}

/// The purpose of a new ticket, which is a code for signing in or an invitation.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(tag = "for", rename_all = "snake_case")]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub enum NewTicket {
    /// A code that signs the user in on another device.
    Device,
    /// An invitation for new members, who automatically enter `rooms`.
    Invite {
        #[serde(skip_serializing_if = "Vec::is_empty")]
        #[cfg_attr(test, ts(optional, as = "Option<Vec<String>>"))]
        rooms: Vec<RoomName>,
        #[serde(skip_serializing_if = "Option::is_none")]
        days: Option<u32>,
        #[serde(skip_serializing_if = "Option::is_none")]
        uses: Option<u32>,
    },
    /// A code with which `user` can choose a new password.
    Password { user: UserRef },
}

/// Whether anybody may sign in, or only members and invited people.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(test, derive(ts_rs::TS))]
pub enum Access {
    /// Anybody who can connect to a node gets in, under any name that is free.
    #[default]
    Open,
    /// Only members and people with an invitation get in.
    Closed,
}

impl Access {
    pub fn is_open(&self) -> bool {
        *self == Access::Open
    }
}

/// A reference to a user in a request: a name, or `=` and an id, as in `=k7q2m4`. An id keeps referring to the same
/// user even if the name passes to somebody else.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(test, derive(ts_rs::TS), ts(type = "string"))]
pub enum UserRef {
    Name(UserName),
    Uid(Uid),
}

impl UserRef {
    /// Parses a name, or `=` and an id.
    ///
    /// # Errors
    /// `bad_name`, `bad_frame`.
    pub fn parse(text: &str) -> Result<UserRef, Refusal> {
        match text.strip_prefix('=') {
            Some(uid) => Uid::parse(uid).map(UserRef::Uid).map_err(|_| {
                let message = "a user is a name, or = and the user's id";
                Refusal::new(ErrorCode::BadFrame, message)
            }),
            None => UserName::parse(text.strip_prefix('@').unwrap_or(text)).map(UserRef::Name),
        }
    }
}

impl fmt::Display for UserRef {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            UserRef::Name(name) => name.fmt(f),
            UserRef::Uid(uid) => write!(f, "={uid}"),
        }
    }
}

impl Serialize for UserRef {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        to.collect_str(self)
    }
}

/// The prefix of every token for an app (bot). Session tokens never begin with it.
pub const APP_TOKEN_PREFIX: &str = "app-";

/// An answer to a request about people, or a notice about the user's account or rooms.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "snake_case")]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub enum AccountAnswer {
    Ticket(TicketInfo),
    /// Tells the user's devices that the user's rank has changed.
    Rank {
        rank: Rank,
    },
    /// Tells the user's other devices that a device has signed in.
    SignedIn {
        /// The client and the machine, such as `Firefox on Linux`.
        device: String,
        address: String,
    },
    /// Tells a user that somebody has added them to a private room, or made them a manager of it.
    Invited {
        room: String,
        /// The name of the user who has added them, or made them a manager.
        by: String,
        /// Whether the user was in the room already, and is one of its managers from now on.
        #[serde(skip_serializing_if = "std::ops::Not::not", default)]
        #[cfg_attr(test, ts(optional, as = "Option<bool>"))]
        manager: bool,
    },
    /// Tells the user's other devices that the user has joined a room, so that they open it too.
    Joined {
        room: String,
    },
    /// Tells a guest that the chat now admits only members and invited people. This guest may stay, but should choose a
    /// password.
    Kept,
    /// Tells a user that somebody has muted them (they may read, but not write), or that this has ended.
    Muted {
        /// `None` if the user is muted in the whole chat.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        room: Option<String>,
        /// `None` if the user may write again.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        until: Option<Ts>,
        #[serde(skip_serializing_if = "String::is_empty", default)]
        #[cfg_attr(test, ts(optional, as = "Option<String>"))]
        why: String,
    },
    /// Tells a session that its user can no longer see this room.
    Expelled {
        room: String,
        /// The room's new name, if the user can still see the room under another name. The client then joins it again.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        now: Option<String>,
    },
    /// Tells the sender of a direct message that its recipient, a guest, has moved to another account.
    Successor {
        /// The conversation with the guest.
        room: String,
        /// The conversation in which the user should write from now on.
        write_to: String,
    },
    /// Tells a user's devices that another device has reset the password as lost. Devices that were signed in before
    /// the reset can undo it until the given time.
    PasswordReplaced {
        until: Ts,
    },
    /// Says after how many days messages are deleted. Everybody in a room gets this frame when the number changes.
    Retention {
        #[serde(skip_serializing_if = "Option::is_none", default)]
        re: Option<Re>,
        /// `None` for the whole chat.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        room: Option<String>,
        /// For a room, the shorter of its own limit and the chat's. 0 if messages are kept for good.
        days: u32,
        /// If deleting has not begun yet, the earliest time at which it begins.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        from: Option<Ts>,
    },
    Tickets {
        #[serde(skip_serializing_if = "Option::is_none", default)]
        re: Option<Re>,
        tickets: Vec<TicketInfo>,
    },
    /// The devices on which the user is signed in, the most recently seen first.
    Devices {
        #[serde(skip_serializing_if = "Option::is_none", default)]
        re: Option<Re>,
        devices: Vec<DeviceInfo>,
        /// If another device has reset the password as lost, the deadline for undoing the reset from this device.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        undo_until: Option<Ts>,
    },
    /// An app and its new token. No later answer contains the token.
    App {
        #[serde(skip_serializing_if = "Option::is_none", default)]
        re: Option<Re>,
        name: String,
        token: String,
        /// The webhook URL through which other tools, such as Alertmanager, can post messages as this app. Absent if
        /// the node does not know the public URL of the web app.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        url: Option<String>,
    },
    People {
        #[serde(skip_serializing_if = "Option::is_none", default)]
        re: Option<Re>,
        people: Vec<PersonInfo>,
    },
    /// Confirms that a user was removed (banned) from the chat, or that the ban was lifted.
    Removed {
        #[serde(skip_serializing_if = "Option::is_none", default)]
        re: Option<Re>,
        user: String,
        /// `false` if the ban was lifted.
        removed: bool,
        /// Whether the chat is open to everybody. If so, the removed user can come back under another name.
        open: bool,
        /// The user's apps (bots or scripts) that can still send messages. The removal revokes only the tokens of apps
        /// that can also read rooms.
        #[serde(skip_serializing_if = "Vec::is_empty", default)]
        #[cfg_attr(test, ts(optional, as = "Option<Vec<String>>"))]
        apps: Vec<String>,
        /// The nodes that have not confirmed the removal yet. On such a node, the user may still be connected.
        nodes: Vec<UnconfirmedNode>,
    },
    Access {
        #[serde(skip_serializing_if = "Option::is_none", default)]
        re: Option<Re>,
        /// The room, if the answer is about a single room and not about the whole chat.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        room: Option<String>,
        access: Access,
        /// For an open chat: the guests who were online in the last 30 days. For a closed chat: the guests who may stay
        /// signed in. For a room: the people in it.
        keep: Vec<PersonInfo>,
        nodes: Vec<UnconfirmedNode>,
    },
    Audit {
        #[serde(skip_serializing_if = "Option::is_none", default)]
        re: Option<Re>,
        entries: Vec<AuditEntry>,
        /// Whether there are older entries.
        more: bool,
    },
}

/// A ticket: a code for signing in, or an invitation. The fields `ticket` and `url` are set only in the answer that
/// reports a newly created ticket.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct TicketInfo {
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub re: Option<Re>,
    /// The purpose of the ticket: `device` signs in another device, `invite` lets new members in, and `password` lets
    /// the user choose a new password.
    pub r#for: String,
    /// The id by which a `tickets` request can revoke the ticket.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub id: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub ticket: Option<String>,
    /// A link that opens the web app with this ticket. Absent if the nodes do not know the web app's public URL.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub url: Option<String>,
    /// For a sign-in or password code: the user whom it signs in. For an invitation: the user who created it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub user: Option<String>,
    pub expires: Ts,
}

/// A device in the list of a user's devices.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct DeviceInfo {
    /// The id by which a `sign_out` request names the device.
    pub device: String,
    /// The client and the machine, such as `Firefox on Linux`.
    pub name: String,
    /// The IP address from which the device last connected.
    pub address: String,
    pub seen: Ts,
    /// When the device signed in.
    #[serde(default)]
    pub since: Ts,
    /// Whether this is the device that sent the request.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    #[cfg_attr(test, ts(optional, as = "Option<bool>"))]
    pub this: bool,
    /// The notification devices and addresses that were added on this device, such as `ntfy (ntfy.sh)`. They are removed if
    /// another device signs it out.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    #[cfg_attr(test, ts(optional, as = "Option<Vec<String>>"))]
    pub targets: Vec<String>,
}

/// A user in the list of people.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct PersonInfo {
    pub name: String,
    pub uid: Uid,
    #[serde(skip_serializing_if = "Rank::is_guest", default)]
    #[cfg_attr(test, ts(optional, as = "Option<Rank>"))]
    pub rank: Rank,
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    #[cfg_attr(test, ts(optional, as = "Option<bool>"))]
    pub removed: bool,
    /// Whether the user is an app: a bot or script that signs in with a token.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    #[cfg_attr(test, ts(optional, as = "Option<bool>"))]
    pub app: bool,
    /// Whether the user is a script that signs in with only a name. Once the chat is closed to strangers, such a script
    /// needs an app token.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    #[cfg_attr(test, ts(optional, as = "Option<bool>"))]
    pub script: bool,
    /// The time until which the user may read, but not write. `None` if the user is not muted in the whole chat.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub muted: Option<Ts>,
    /// When the user was last online.
    pub seen: Ts,
}

/// A node that has not yet confirmed receiving a decision, such as the removal of a user. Only nodes that were
/// connected in the last 30 days are listed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct UnconfirmedNode {
    pub name: String,
    /// Seconds since the node last sent anything.
    pub down_s: u64,
}

/// An entry in the list of decisions about people and the chat, such as a new rank.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct AuditEntry {
    pub ts: Ts,
    /// The name of the user who decided; `null` if the decision was made from a shell on a node's machine.
    #[cfg_attr(test, ts(type = "string | null", optional = false))]
    pub by: Option<String>,
    /// The decision in the protocol's terms, such as `rank administrator`, `remove` or `access closed`.
    pub did: String,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub user: Option<String>,
    /// The node on which the decision was made, given as its origin id: the node's name, `-`, and a random suffix.
    pub node: String,
    #[serde(skip_serializing_if = "String::is_empty", default)]
    #[cfg_attr(test, ts(optional, as = "Option<String>"))]
    pub why: String,
    /// Whether the decision is void, because its author had already lost the necessary rank on another node.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    #[cfg_attr(test, ts(optional, as = "Option<bool>"))]
    pub void: bool,
}

impl AccountAnswer {
    /// Returns the id of the request to which this is the answer.
    pub fn re(&self) -> Option<&Re> {
        match self {
            AccountAnswer::Ticket(ticket) => ticket.re.as_ref(),
            AccountAnswer::Rank { .. }
            | AccountAnswer::SignedIn { .. }
            | AccountAnswer::Invited { .. }
            | AccountAnswer::Joined { .. }
            | AccountAnswer::Kept
            | AccountAnswer::Muted { .. }
            | AccountAnswer::Expelled { .. }
            | AccountAnswer::Successor { .. }
            | AccountAnswer::PasswordReplaced { .. } => None,
            AccountAnswer::Tickets { re, .. }
            | AccountAnswer::Devices { re, .. }
            | AccountAnswer::App { re, .. }
            | AccountAnswer::People { re, .. }
            | AccountAnswer::Removed { re, .. }
            | AccountAnswer::Access { re, .. }
            | AccountAnswer::Retention { re, .. }
            | AccountAnswer::Audit { re, .. } => re.as_ref(),
        }
    }

    /// Sets the id of the request to which this is the answer.
    #[must_use]
    pub fn answering(mut self, to: Option<Re>) -> AccountAnswer {
        match &mut self {
            AccountAnswer::Ticket(ticket) => ticket.re = to,
            AccountAnswer::Rank { .. }
            | AccountAnswer::SignedIn { .. }
            | AccountAnswer::Invited { .. }
            | AccountAnswer::Joined { .. }
            | AccountAnswer::Kept
            | AccountAnswer::Muted { .. }
            | AccountAnswer::Expelled { .. }
            | AccountAnswer::Successor { .. }
            | AccountAnswer::PasswordReplaced { .. } => {}
            AccountAnswer::Tickets { re, .. }
            | AccountAnswer::Devices { re, .. }
            | AccountAnswer::App { re, .. }
            | AccountAnswer::People { re, .. }
            | AccountAnswer::Removed { re, .. }
            | AccountAnswer::Access { re, .. }
            | AccountAnswer::Retention { re, .. }
            | AccountAnswer::Audit { re, .. } => *re = to,
        }
        self
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_wrong_user_id_is_called_a_user() {
        let refusal = UserRef::parse("=a b").unwrap_err();
        assert!(refusal.message.starts_with("a user is"), "{refusal:?}");
    }
}
