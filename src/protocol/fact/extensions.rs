//! The kinds of change that came after version 0.2.0. [`Change`] is public and gets no new variant, so they travel in
//! [`Change::Unknown`], which older nodes store and pass on.

use serde::{Deserialize, Serialize};

use super::imports::{ImportedProfile, ImportedRoom};
use super::on_call::{Expectation, OverdueHeartbeat, ScheduleChange};
use super::targets::{PushKey, Target, TargetId};
use super::{Change, Fact, TicketId};
use crate::bridge::ssh_session::KeyFingerprint;
use crate::requests::restore::Restore;
use crate::version::Requirement;
use crate::{MessageId, Origin, RoomKey, RoomName, Ts, Uid, UserName};

/// Ends the id of an owner's link. Older nodes do not find such a ticket by its code, so they let nobody in with it.
const OWNER_LINK_MARK: &str = "-owner";

/// In the changes of a user's settings, an absent field stays as it is.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "snake_case")]
pub enum ExtensionChange {
    /// Everything that the user has written is erased.
    Erased {
        uid: Uid,
    },
    Profile {
        uid: Uid,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        full_name: Option<String>,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        status: Option<String>,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        status_until: Option<Ts>,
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
    PushKey(PushKey),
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
    /// The ticket `id` is the invitation for the whole team. Its code follows from the salt and the cluster's secret.
    TeamInvitation {
        id: TicketId,
        salt: String,
    },
    /// Records for the audit log that a moderator has removed the pin of the user `uid`.
    Unpinned {
        uid: Uid,
        room: RoomName,
    },
    ImportUndone(UndoneImport),
    ImportedProfile(ImportedProfile),
    ImportedRoom(Box<ImportedRoom>),
    /// Records for the audit log that the operator has begun `chat export --all`.
    TeamExported {},
    /// A node was restored from a backup, and has since fetched all that the other nodes had.
    Restored(Restore),
    /// Records for the audit log that a run has stored messages.
    ImportFinished {
        log: Origin,
    },
    /// The imported person `uid` is no longer the user `owner`'s. If the two are the same, the password of this fact
    /// makes no member.
    ClaimUndone {
        uid: Uid,
        owner: Uid,
    },
    SignOn(SignedOn),
    /// The user's links with providers of single sign-on end.
    SignOnUnlinked {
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
    /// An SSH key signs in as the device that has signed in at `device`, with the password that was set at `password_at`.
    SshKey {
        /// `None` once the user is erased.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        key: Option<KeyFingerprint>,
        uid: Uid,
        device: Ts,
        password_at: Ts,
    },
    /// The unlink in the same fact is the member's own doing, so their last sign-on still runs out.
    SignOnLimitKept {
        uid: Uid,
    },
    /// The name that an administrator takes from the user in the same fact stays reserved.
    FormerNameKept {
        uid: Uid,
    },
    /// The mail server has not taken a code, which so does not count towards the daily limit.
    CodeNotMailed {
        uid: Uid,
    },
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
    /// Older nodes and bridges get no link from now on.
    VersionRequired(Requirement),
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
    /// `data` is a JPEG in base64; `None` removes the picture.
    Picture {
        uid: Uid,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        data: Option<String>,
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
    /// The invitation of the same fact makes external members.
    ExternalInvitation(ExternalTerms),
    /// An administrator has created this open room, so it stays even if nobody uses it.
    RoomCreated {
        room: RoomName,
    },
    /// The app has this room, or no longer, for as long as it has this token.
    AppRoom {
        uid: Uid,
        token: super::TokenId,
        room: RoomName,
        on: bool,
    },
    /// Records for the audit log that the sign-out in the same fact is not the user's own.
    SignedOutByAdministrator {
        uid: Uid,
    },
}

/// The reason for an urgent message. Nodes up to version 0.5.0 ignore it.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct PageCause {
    /// The groups that it names. It also pages the people who join them later.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub groups: Vec<String>,
    /// It continues a message that nobody has answered, so it waits for each phone's next round.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub continued: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub overdue: Option<OverdueHeartbeat>,
    /// How long earlier pages had gone unanswered when it began. Its escalation counts that time too.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub waited_us: Option<i64>,
}

/// The rooms and the end date of the people who use an invitation for external members.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ExternalTerms {
    /// The names in the log, of open and private rooms.
    pub rooms: Vec<RoomName>,
    /// Those of them that were private when the invitation was made.
    pub private: Vec<RoomName>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub until: Option<Ts>,
}

/// A code of a second factor, which works once.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum UsedCode {
    /// The code of this time step (RFC 6238).
    Step(i64),
    /// The recovery code with this hash.
    Recovery(String),
}

/// The person whom `issuer` knows as `subject` has signed on as the member `uid`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct SignedOn {
    pub uid: Uid,
    pub issuer: String,
    pub subject: String,
    /// For how many days a sign-on at this issuer keeps somebody in the chat; 0 for good.
    pub days: u32,
    /// When `days` was last lowered.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lowered_at: Option<Ts>,
    /// Where people sign on again.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub url: Option<String>,
    /// Whether the person was unknown until now. The audit log shows only these sign-ons.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub links: bool,
    /// With `links`: a keyed hash of issuer and subject. A ban holds by it, also once the subject is erased.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub person_hash: Option<String>,
    /// Set if nobody has signed on, but the operator has moved the link from this issuer.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub moved_from: Option<String>,
}

/// An import is taken out again. The first change for a log has no people and no rooms. They follow in others, because a
/// fact has a limited size.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct UndoneImport {
    pub log: Origin,
    /// Imported people who are forgotten.
    pub people: Vec<Uid>,
    /// Rooms to which a claim no longer leads.
    pub rooms: Vec<RoomName>,
}

/// Somebody whom a user ignores.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ignored {
    pub uid: Uid,
    /// The name of a guest, who can come back under it with another id.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<UserName>,
}

impl ExtensionChange {
    pub fn target_removed(uid: Uid, id: TargetId) -> ExtensionChange {
        ExtensionChange::NotifyTarget {
            uid,
            id,
            to: None,
            mails_code: false,
        }
    }

    /// Returns the user, if this changes somebody's own settings.
    pub fn settings_of(&self) -> Option<&Uid> {
        match self {
            ExtensionChange::Profile { uid, .. }
            | ExtensionChange::NotifySettings { uid, .. }
            | ExtensionChange::CallSettings { uid, .. }
            | ExtensionChange::Picture { uid, .. }
            | ExtensionChange::NotifyTarget { uid, .. } => Some(uid),
            _ => None,
        }
    }

    /// Returns a sign-on, an SSH key, an imported profile or a change of somebody's own settings without its personal data.
    pub fn blank(&self) -> Option<ExtensionChange> {
        let mut blank = self.clone();
        match &mut blank {
            ExtensionChange::Profile {
                full_name,
                status,
                status_until,
                ..
            } => {
                *full_name = None;
                *status = None;
                *status_until = None;
            }
            ExtensionChange::NotifySettings {
                words,
                ignore,
                quiet,
                zone,
                ..
            } => {
                *words = None;
                *ignore = None;
                *quiet = None;
                *zone = None;
            }
            ExtensionChange::NotifyTarget { to, .. } => *to = None,
            ExtensionChange::Picture { data, .. } => *data = None,
            ExtensionChange::CallSettings {
                bare_names,
                urgent_when_quiet,
                alarms_when_quiet,
                ..
            } => {
                *bare_names = None;
                *urgent_when_quiet = None;
                *alarms_when_quiet = None;
            }
            ExtensionChange::SignOn(sign_on) => {
                sign_on.subject = String::new();
                sign_on.person_hash = None;
            }
            ExtensionChange::SshKey { key, .. } => *key = None,
            ExtensionChange::ImportedProfile(profile) => {
                profile.full_name = None;
                profile.email = None;
            }
            _ => return None,
        }
        Some(blank)
    }

    pub fn into_change(self) -> Change {
        Change::Unknown(serde_json::to_value(self).expect("plain data always becomes JSON"))
    }
}

impl TicketId {
    /// Returns the id of a ticket whose first user becomes the owner. `hash` is that of its code.
    pub fn of_owner_link(hash: &str) -> TicketId {
        TicketId(format!("{hash}{OWNER_LINK_MARK}"))
    }

    pub fn is_of_owner_link(&self) -> bool {
        self.0.ends_with(OWNER_LINK_MARK)
    }
}

impl Change {
    /// Returns `None` for a released kind of change, and for one that only a newer version knows.
    pub fn extension(&self) -> Option<ExtensionChange> {
        match self {
            Change::Unknown(fields) => ExtensionChange::deserialize(fields).ok(),
            _ => None,
        }
    }

    /// Returns the user who signs on by this change, or whose links it ends.
    pub fn sign_on_user(&self) -> Option<Uid> {
        match self.extension()? {
            ExtensionChange::SignOn(SignedOn { uid, .. })
            | ExtensionChange::SignOnUnlinked { uid } => Some(uid),
            _ => None,
        }
    }
}

impl Fact {
    /// Returns whether a sign-on has caused this fact: the member's own, or for a lapse somebody else's.
    pub fn is_of_sign_on(&self) -> bool {
        let mut changes = self.changes.iter().filter_map(Change::extension);
        changes.any(|change| {
            matches!(
                change,
                ExtensionChange::SignOn(_) | ExtensionChange::Lapsed { .. }
            )
        })
    }
}
