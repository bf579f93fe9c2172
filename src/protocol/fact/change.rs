//! The kinds of change that a fact can make.
//!
//! Nodes store their JSON for good, so a kind or a field keeps its name, and a new field needs a default.

use serde::{Deserialize, Serialize};

use super::imports::{ImportedProfile, ImportedRoom, UndoneImport};
use super::on_call::{Deferral, Expectation, PageCause, Pause, ScheduleChange};
use super::targets::{PushKey, Target, TargetId};
use super::{
    ExternalTerms, Forward, Ignored, ImportedPerson, PasswordHash, Rank, RoomRole, SignedOn,
    TicketId, TicketPurpose, TokenId, UsedCode,
};
use crate::accounts::Access;
use crate::bridge::ssh_session::KeyFingerprint;
use crate::requests::restore::Restore;
use crate::version::Requirement;
use crate::{MessageId, Origin, RoomKey, RoomName, Ts, Uid, UserName};

/// One change to a user's account or to the settings of the chat.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "snake_case")]
pub enum Change {
    // Accounts.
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
    PasswordUndone {
        uid: Uid,
        device: Ts,
    },
    /// The user has this name from now on. The name is reserved for as long as the user has a password.
    Name {
        uid: Uid,
        name: UserName,
    },
    /// The name that an administrator takes from the user in the same fact stays reserved.
    FormerNameKept {
        uid: Uid,
    },
    /// The user has this rank from now on. A user without a password is always a guest, whatever this change says.
    Rank {
        uid: Uid,
        rank: Rank,
    },
    /// The user is banned from the chat or, if `removed` is false, the ban is lifted.
    Removed {
        uid: Uid,
        removed: bool,
    },
    /// Everything that the user has written is erased.
    Erased {
        uid: Uid,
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
    /// The user may not write until this time: in `room`, or in the whole chat if `room` is `None`.
    Muted {
        uid: Uid,
        until: Ts,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        room: Option<RoomName>,
    },

    // Admission to the chat.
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
    TicketRevoked {
        id: TicketId,
    },
    /// The user has used the ticket to sign in on a device. The `ts` of the enclosing fact is the time of the
    /// sign-in.
    TicketUsed {
        id: TicketId,
        uid: Uid,
    },
    /// The ticket `id` is the invitation for the whole team. Its code follows from the salt and the cluster's secret.
    TeamInvitation {
        id: TicketId,
        salt: String,
    },
    /// The invitation of the same fact makes external members.
    ExternalInvitation(ExternalTerms),
    /// The user is an external member from now on, or a full member again.
    External {
        uid: Uid,
        on: bool,
        /// The end date.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        until: Option<Ts>,
    },
    /// An external member may see this open room, or no longer.
    ExternalRoom {
        uid: Uid,
        room: RoomName,
        on: bool,
    },

    // Devices and second factors.
    /// One of the user's devices is signed out: the one that signed in at the time `signed_in_at`.
    DeviceSignedOut {
        uid: Uid,
        signed_in_at: Ts,
    },
    /// All devices that the user had at the time of this decision are signed out, except the device whose sign-in time
    /// equals `kept`.
    OtherDevicesSignedOut {
        uid: Uid,
        kept: Ts,
    },
    /// Records for the audit log that the sign-out in the same fact is not the user's own.
    SignedOutByAdministrator {
        uid: Uid,
    },
    /// An SSH key signs in as the device that has signed in at `device`, with the password that was set at `password_at`.
    SshKey {
        /// `None` once the user is erased.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        key: Option<KeyFingerprint>,
        uid: Uid,
        device: Ts,
        password_at: Ts,
    },
    /// The seed follows from the salt and the cluster's secret. `recovery` has the hashes of the recovery codes.
    SecondFactor {
        uid: Uid,
        salt: String,
        recovery: Vec<String>,
    },
    SecondFactorUsed {
        uid: Uid,
        code: UsedCode,
    },
    SecondFactorRemoved {
        uid: Uid,
    },
    SecondFactorRequired {
        on: bool,
    },

    // Single sign-on.
    SignOn(SignedOn),
    /// The user's links with providers of single sign-on end.
    SignOnUnlinked {
        uid: Uid,
    },
    /// The unlink in the same fact is the member's own doing, so their last sign-on still runs out.
    SignOnLimitKept {
        uid: Uid,
    },
    /// The user was banned and erased. `hashes` recognise the people who signed on as the user. They are keyed with
    /// `key`, so the ban outlasts the cluster's secret.
    SignOnBarred {
        uid: Uid,
        key: [u8; 32],
        hashes: Vec<String>,
    },
    /// The removal of the user in the same fact is a lapse, which their next sign-on lifts.
    Lapsed {
        uid: Uid,
    },

    // Apps and webhooks.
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
    /// The app has this room, or no longer, for as long as it has this token.
    AppRoom {
        uid: Uid,
        token: TokenId,
        room: RoomName,
        on: bool,
    },
    /// The outgoing webhook `name` has these settings from now on; `None` ends it.
    Forward {
        name: UserName,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        to: Option<Box<Forward>>,
    },

    // Rooms.
    /// The author has created this open room. If they did so as an administrator, it stays even if nobody uses it.
    RoomCreated {
        room: RoomName,
    },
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
    RoomClosed {
        room: RoomName,
    },
    /// The room has this name from now on. Its name in the log stays, and its former names still lead to it.
    RoomRenamed {
        room: RoomName,
        name: RoomName,
        /// Whether the name is a label, which only the members of a private room know.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        private: bool,
    },
    RoomArchived {
        room: RoomName,
        on: bool,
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
    /// Records for the audit log that somebody has deleted another user's message. The deletion itself is a separate
    /// event in the event log.
    MessageDeleted {
        id: MessageId,
        room: RoomName,
    },
    /// Records for the audit log that a moderator has removed the pin of the user `uid`.
    Unpinned {
        uid: Uid,
        room: RoomName,
    },

    // A user's own settings. An absent field stays as it is.
    Profile {
        uid: Uid,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        full_name: Option<String>,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        status: Option<String>,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        status_until: Option<Ts>,
    },
    /// `data` is a JPEG in base64; `None` removes the picture.
    Picture {
        uid: Uid,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        data: Option<String>,
    },
    NotifySettings {
        uid: Uid,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        words: Option<Vec<String>>,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        ignore: Option<Vec<Ignored>>,
        /// Empty if the user has turned the quiet hours off.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        quiet: Option<String>,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        zone: Option<String>,
    },
    CallSettings {
        uid: Uid,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        bare_names: Option<bool>,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        urgent_when_quiet: Option<bool>,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        alarms_when_quiet: Option<bool>,
    },
    /// The user's target `id` is this from now on; `None` removes it.
    NotifyTarget {
        uid: Uid,
        id: TargetId,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        to: Option<Box<Target>>,
        /// Whether the node has mailed a code for it, which has a daily limit.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        mails_code: bool,
    },
    /// The user has pressed a notification's button on this target. It does not bring back a removed target.
    TargetConfirmed {
        uid: Uid,
        id: TargetId,
        /// The node's time. That of the fact may be later, after a clock has been ahead.
        at: Ts,
    },
    /// The mail server has not taken a code, which so does not count towards the daily limit.
    CodeNotMailed {
        uid: Uid,
    },

    // Groups and paging.
    /// The group has these members from now on.
    Group {
        name: String,
        members: Vec<Uid>,
        /// Whether a rotation has set them.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        handover: bool,
    },
    /// The group is used for paging, so somebody in it should have a notification device.
    GroupPaged {
        name: String,
    },
    Schedule(Box<ScheduleChange>),
    /// `None` ends the app's heartbeat.
    HeartbeatExpected {
        app: Uid,
        expectation: Option<Expectation>,
    },
    /// The secret of the member's calendar link follows from this salt and the cluster's secret. `None` revokes the link.
    CalendarLink {
        uid: Uid,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        salt: Option<String>,
    },
    AppPaused(Box<Pause>),
    /// The message notifies these people again and again.
    Urgent {
        id: MessageId,
        room: RoomKey,
        people: Vec<Uid>,
        /// The node's time. That of the fact may be later, after a clock has been ahead.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        since: Option<Ts>,
        #[serde(flatten)]
        cause: PageCause,
    },
    UrgentResolved {
        id: MessageId,
        /// Absent unless a person has resolved it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        by: Option<Uid>,
    },
    UrgentDeferred {
        id: MessageId,
        deferral: Box<Deferral>,
    },
    /// The page has begun to ring for further people. Only its timeline depends on this.
    UrgentReached {
        id: MessageId,
        at: Ts,
        people: Vec<Uid>,
        /// The reason is that nobody has answered, and not that a shift has begun or a snooze has ended.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        escalated: bool,
    },
    /// None of the person's devices has accepted the page. Only its timeline depends on this.
    UrgentUndelivered {
        id: MessageId,
        at: Ts,
        uid: Uid,
    },

    // The team.
    /// A node was started with `--team`. The name counts until somebody sets one.
    TeamStarted {
        name: String,
    },
    /// An absent field stays as it is.
    Team {
        #[serde(default, skip_serializing_if = "Option::is_none")]
        name: Option<String>,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        rooms: Option<Vec<RoomName>>,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        welcomed: Option<bool>,
    },
    /// A trial has offered its visitor to become the owner, so having one does not mean that the chat is meant to be open.
    TrialStarted {},
    /// A node has begun a chat that only its own machine can reach. The chat is open, but becomes invite-only once others
    /// can reach it. Chats from before version 0.8.0 lack this change, and keep their access.
    BeganLocally {},
    /// Whether clients may store messages on their devices.
    OfflineCopies {
        on: bool,
    },
    /// Records for the audit log that the operator has begun `chat export --all`.
    TeamExported {},

    // Imports.
    /// This person's messages were imported from another chat.
    Imported {
        person: ImportedPerson,
    },
    ImportedProfile(ImportedProfile),
    ImportedRoom(Box<ImportedRoom>),
    /// Records for the audit log that a run has stored messages.
    ImportFinished {
        log: Origin,
    },
    ImportUndone(UndoneImport),
    /// The imported person `uid` is no longer the user `owner`'s. If the two are the same, the password of this fact
    /// makes no member.
    ClaimUndone {
        uid: Uid,
        owner: Uid,
    },

    // The cluster.
    PushKey(PushKey),
    /// The credentials of the same fact were made while the cluster had the secret with this fingerprint.
    MadeWithSecret {
        secret: String,
    },
    /// A node had both secrets, so the operator trusts what was made with the former one. `seed_key` is the former
    /// secret's key for the seeds of second factors, encrypted with the new secret.
    SecretReplaced {
        former: String,
        secret: String,
        seed_key: [u8; 32],
    },
    /// Somebody knows the former secrets, so nothing counts that was made with a secret before this fact.
    SecretsRetired {},
    /// Nodes and bridges below this version cannot connect from now on.
    VersionRequired(Requirement),
    /// A node was restored from a backup, and has since fetched all that the other nodes had.
    Restored(Restore),

    /// A change from a later version, whose kind this version does not know or whose fields it cannot read. It has no
    /// effect here, but the node stores it and passes it on.
    #[serde(untagged)]
    Unknown(serde_json::Value),
}

impl Change {
    pub fn target_removed(uid: Uid, id: TargetId) -> Change {
        Change::NotifyTarget {
            uid,
            id,
            to: None,
            mails_code: false,
        }
    }

    /// Returns the user whose name, password, rank, devices or rights the change sets. The node then checks that user's
    /// name and sessions again. The other kinds return `None`, even if they name a user.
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
            _ => None,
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

    /// Returns the user who signs on by this change, or whose links it ends.
    pub fn sign_on_user(&self) -> Option<&Uid> {
        match self {
            Change::SignOn(SignedOn { uid, .. }) | Change::SignOnUnlinked { uid } => Some(uid),
            _ => None,
        }
    }

    /// Returns the user, if this changes somebody's own settings.
    pub fn settings_of(&self) -> Option<&Uid> {
        match self {
            Change::Profile { uid, .. }
            | Change::NotifySettings { uid, .. }
            | Change::CallSettings { uid, .. }
            | Change::Picture { uid, .. }
            | Change::NotifyTarget { uid, .. } => Some(uid),
            _ => None,
        }
    }
}
