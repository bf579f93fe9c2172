//! The decisions that count, by what they are about. So a new fact needs only the earlier decisions about the same
//! user, room or ticket.

use std::collections::HashMap;
use std::sync::Arc;

use chat_markup::fold_name;
use chat_protocol::fact::{Author, RoomRole};
use chat_protocol::fact::{Change, Fact, SignedOn, TicketId};
use chat_protocol::{MessageId, RoomName, Uid};

use super::decide::register_of;
use super::decide::{Decision, Decisions, decisions};
use super::team::makes_owner;

/// A part of the accounts that is calculated as a whole. A part may depend on those above it in this list.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Subject {
    Access,
    User(Uid),
    Ticket(TicketId),
    Mutes(Uid),
    Settings(Uid),
    SignOns(Uid),
    SshKeys(Uid),
    CalendarLink(Uid),
    SecondFactor(Uid),
    SecondFactorRequired,
    Secrets,
    PushKeys,
    Team,
    /// The name is folded.
    Group(String),
    Urgent(MessageId),
    Heartbeats,
    /// The pauses of an app.
    Pauses(Uid),
    Successors,
    Imports,
    Erasures,
    Retention,
    Forwards,
    /// The renames of all open rooms.
    RoomNames,
    Archived(RoomName),
    /// The renames of a private room.
    PrivateNames(RoomName),
    /// The names under which a user sees private rooms.
    Labels(Uid),
    Room(RoomName),
}

#[derive(Debug, Default)]
pub(super) struct History {
    /// Each list is sorted by [`Fact::position`].
    counted: HashMap<Subject, Vec<Decision>>,
    void_passwords: HashMap<Uid, Vec<Decision>>,
    void_revocations: Vec<Decision>,
}

impl History {
    pub(super) fn add(&mut self, fact: &Arc<Fact>) {
        decisions(fact).for_each(|decision| self.count(&decision));
    }

    fn count(&mut self, decision: &Decision) {
        for subject in subjects(decision.change()) {
            let list = self.counted.entry(subject).or_default();
            let at =
                list.partition_point(|other| other.fact.position() <= decision.fact.position());
            list.insert(at, decision.clone());
        }
    }

    /// A void fact grants nothing, but what it has revoked stays revoked: the link or the token may have leaked.
    pub(super) fn add_void(&mut self, fact: &Arc<Fact>) {
        for decision in decisions(fact) {
            let revokes = match decision.change() {
                Change::Password { uid, .. } => {
                    self.void_passwords
                        .entry(uid.clone())
                        .or_default()
                        .push(decision.clone());
                    false
                }
                Change::TicketRevoked { .. } | Change::Forward { to: None, .. } => true,
                Change::App {
                    uid, token: None, ..
                } => self.has_known(Subject::User(uid.clone()), fact),
                Change::RoomRole {
                    room,
                    role: RoomRole::None,
                    ..
                } => {
                    matches!(fact.by, Author::Rank { .. })
                        && self.has_known(Subject::Room(room.clone()), fact)
                }
                // A promotion clears the list of rooms, but revokes nothing.
                Change::ExternalRoom { on: false, .. } => {
                    let mut others = fact.changes.iter();
                    !others.any(|other| matches!(other, Change::External { on: false, .. }))
                }
                _ => false,
            };
            if revokes {
                self.count(&decision);
                self.void_revocations.push(decision);
            }
        }
    }

    fn has_known(&self, subject: Subject, fact: &Fact) -> bool {
        self.counted(&subject)
            .iter()
            .any(|decision| fact.knew(&decision.fact))
    }

    /// Returns the revocations in void facts that no later decision has repeated or replaced.
    pub(super) fn standing_void_revocations(&self) -> impl Iterator<Item = &Change> {
        let standing = self.void_revocations.iter().filter(|revocation| {
            let mut related =
                subjects(revocation.change()).flat_map(|subject| self.counted(&subject));
            !related.any(|other| {
                other.fact.knew(&revocation.fact) && replaces(other.change(), revocation.change())
            })
        });
        standing.map(Decision::change)
    }

    /// Puts another copy of a fact in the place of the one that is here.
    pub(super) fn replace(&mut self, fact: &Arc<Fact>) {
        let replace = |list: Option<&mut Vec<Decision>>| {
            let list = list.into_iter().flatten();
            for decision in list.filter(|decision| decision.fact.position() == fact.position()) {
                decision.fact = Arc::clone(fact);
            }
        };
        for subject in subjects_of(fact) {
            replace(self.counted.get_mut(&subject));
            if let Subject::User(uid) = &subject {
                replace(self.void_passwords.get_mut(uid));
            }
        }
    }

    pub(super) fn remove(&mut self, subject: &Subject) -> Vec<Decision> {
        self.counted.remove(subject).unwrap_or_default()
    }

    pub(super) fn subjects(&self) -> impl Iterator<Item = &Subject> {
        self.counted.keys()
    }

    pub(super) fn users(&self) -> impl Iterator<Item = &Uid> {
        self.subjects().filter_map(|subject| match subject {
            Subject::User(uid) => Some(uid),
            _ => None,
        })
    }

    pub(super) fn counted(&self, subject: &Subject) -> &[Decision] {
        self.counted.get(subject).map_or(&[], Vec::as_slice)
    }

    pub(super) fn void_passwords(&self, uid: &Uid) -> &[Decision] {
        self.void_passwords.get(uid).map_or(&[], Vec::as_slice)
    }

    pub(super) fn decide(&self, subject: &Subject) -> Decisions {
        let void = match subject {
            Subject::User(uid) => self.void_passwords(uid),
            _ => &[],
        };
        let void = void.iter().map(|decision| Arc::clone(&decision.fact));
        Decisions::new(self.counted(subject), void.collect())
    }
}

pub(super) fn subjects_of(fact: &Fact) -> impl Iterator<Item = Subject> {
    fact.changes.iter().flat_map(subjects)
}

fn subjects(change: &Change) -> impl Iterator<Item = Subject> + use<> {
    let second = match change {
        Change::RoomRole { uid, .. } => Some(Subject::Labels(uid.clone())),
        Change::Access { .. } => Some(Subject::Team),
        change if makes_owner(change) => Some(Subject::Team),
        _ => None,
    };
    subject_of(change).into_iter().chain(second)
}

fn subject_of(change: &Change) -> Option<Subject> {
    Some(match change {
        Change::Password { uid, .. }
        | Change::PasswordUndone { uid, .. }
        | Change::Name { uid, .. }
        | Change::Rank { uid, .. }
        | Change::Removed { uid, .. }
        | Change::External { uid, .. }
        | Change::ExternalRoom { uid, .. }
        | Change::App { uid, .. }
        | Change::AppRoom { uid, .. }
        | Change::DeviceSignedOut { uid, .. }
        | Change::OtherDevicesSignedOut { uid, .. } => Subject::User(uid.clone()),
        Change::Access { .. } => Subject::Access,
        Change::Ticket { id, .. }
        | Change::TicketRevoked { id }
        | Change::TicketUsed { id, .. } => Subject::Ticket(id.clone()),
        Change::RoomRole { room, .. } | Change::RoomClosed { room } => Subject::Room(room.clone()),
        Change::Muted { uid, .. } => Subject::Mutes(uid.clone()),
        Change::Successor { .. } => Subject::Successors,
        Change::Retention { .. } => Subject::Retention,
        Change::Forward { .. } => Subject::Forwards,
        Change::Imported { .. }
        | Change::ImportUndone(_)
        | Change::ImportedProfile(_)
        | Change::ImportedRoom(_)
        | Change::ClaimUndone { .. } => Subject::Imports,
        Change::Erased { .. } => Subject::Erasures,
        Change::Profile { uid, .. }
        | Change::NotifySettings { uid, .. }
        | Change::CallSettings { uid, .. }
        | Change::Picture { uid, .. }
        | Change::NotifyTarget { uid, .. }
        | Change::TargetConfirmed { uid, .. } => Subject::Settings(uid.clone()),
        Change::TeamStarted { .. }
        | Change::Team { .. }
        | Change::OfflineCopies { .. }
        | Change::TrialStarted {}
        | Change::BeganLocally {}
        | Change::Restored(_)
        | Change::TeamInvitation { .. }
        | Change::RoomCreated { .. } => Subject::Team,
        Change::Group { name, .. } | Change::GroupPaged { name } => Subject::Group(fold_name(name)),
        Change::Schedule(schedule) => Subject::Group(fold_name(&schedule.group)),
        Change::HeartbeatExpected { .. } => Subject::Heartbeats,
        Change::AppPaused(pause) => Subject::Pauses(pause.app.clone()),
        Change::Urgent { id, .. }
        | Change::UrgentResolved { id, .. }
        | Change::UrgentDeferred { id, .. }
        | Change::UrgentReached { id, .. }
        | Change::UrgentUndelivered { id, .. } => Subject::Urgent(id.clone()),
        Change::SshKey { uid, .. } => Subject::SshKeys(uid.clone()),
        Change::CalendarLink { uid, .. } => Subject::CalendarLink(uid.clone()),
        Change::PushKey(_) => Subject::PushKeys,
        Change::SignOn(SignedOn { uid, .. })
        | Change::SignOnUnlinked { uid }
        | Change::SignOnBarred { uid, .. } => Subject::SignOns(uid.clone()),
        Change::SecondFactor { uid, .. }
        | Change::SecondFactorUsed { uid, .. }
        | Change::SecondFactorRemoved { uid } => Subject::SecondFactor(uid.clone()),
        Change::SecondFactorRequired { .. } => Subject::SecondFactorRequired,
        Change::SecretReplaced { .. } | Change::SecretsRetired {} => Subject::Secrets,
        Change::RoomRenamed {
            room,
            private: true,
            ..
        } => Subject::PrivateNames(room.clone()),
        Change::RoomRenamed { .. } => Subject::RoomNames,
        Change::RoomArchived { room, .. } => Subject::Archived(room.clone()),
        Change::MessageDeleted { .. }
        | Change::Unpinned { .. }
        | Change::SignedOutByAdministrator { .. }
        | Change::ImportFinished { .. }
        | Change::TeamExported {}
        | Change::ExternalInvitation(_)
        | Change::Lapsed { .. }
        | Change::SignOnLimitKept { .. }
        | Change::FormerNameKept { .. }
        | Change::CodeNotMailed { .. }
        | Change::MadeWithSecret { .. }
        | Change::VersionRequired(_)
        | Change::Unknown(_) => return None,
    })
}

/// Returns whether a later change of the same subject decides about the same thing as a revocation.
fn replaces(later: &Change, revocation: &Change) -> bool {
    match revocation {
        Change::RoomRole { .. } | Change::App { .. } | Change::Forward { .. } => {
            register_of(later) == register_of(revocation)
        }
        Change::TicketRevoked { .. } => later == revocation,
        Change::ExternalRoom { room, .. } => {
            matches!(later, Change::ExternalRoom { room: other, .. } if other == room)
        }
        _ => false,
    }
}
