//! The team: its name, the rooms in which new members land, its invitation, its restores, and whether it has had an owner.

use std::sync::Arc;

use chat_protocol::fact::{Author, Change, Fact, Rank, TicketId};
use chat_protocol::requests::restore::Restore;
use chat_protocol::{Origin, RoomName, Seq, Ts};

use super::accounts::Accounts;
use super::decide::Decision;

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Team {
    /// The name from the first start with `--team`; empty if the chat has become invite-only without that option.
    first_name: Option<String>,
    /// The name that somebody has set; empty if they have removed it.
    set_name: Option<String>,
    pub rooms: Vec<RoomName>,
    /// The rooms that were created in the administration. They stay even if nobody uses them.
    pub created_rooms: std::collections::BTreeSet<RoomName>,
    /// Whether an owner has finished setting the team up.
    pub is_welcomed: bool,
    pub forbids_offline_copies: bool,
    pub began_as_trial: bool,
    /// Set if the chat becomes invite-only once others can reach it, unless its access is decided.
    pub began_locally_at: Option<Ts>,
    /// The oldest comes first.
    pub restores: Vec<Restore>,
    /// The ticket and the salt of each invitation for the whole team, the oldest first.
    pub invitations: Vec<(TicketId, String)>,
    /// Whether anybody has ever opened or closed the chat.
    pub is_access_decided: bool,
    /// The facts that have made somebody an owner.
    owner_facts: Vec<(Origin, Seq)>,
}

impl Team {
    /// Of the changes of each setting, the last one counts.
    pub(super) fn new(decisions: &[Decision]) -> Team {
        let mut team = Team {
            began_locally_at: local_beginning(decisions),
            ..Team::default()
        };
        for decision in decisions {
            match decision.change() {
                Change::Access { .. } => team.is_access_decided = true,
                Change::Rank { .. } => {
                    let fact = &decision.fact;
                    team.owner_facts.push((fact.origin.clone(), fact.seq));
                }
                Change::TeamStarted { name } => {
                    team.first_name.get_or_insert_with(|| name.clone());
                }
                Change::Team {
                    name,
                    rooms,
                    welcomed,
                } => {
                    team.set_name = name.clone().or(team.set_name);
                    team.rooms = rooms.clone().unwrap_or(team.rooms);
                    team.is_welcomed = welcomed.unwrap_or(team.is_welcomed);
                }
                Change::TeamInvitation { id, salt } => {
                    team.invitations.push((id.clone(), salt.clone()));
                }
                Change::TrialStarted {} => team.began_as_trial = true,
                Change::OfflineCopies { on } => team.forbids_offline_copies = !on,
                Change::Restored(restore) => team.restores.push(restore.clone()),
                Change::RoomCreated { room }
                    if !matches!(decision.fact.by, Author::Self_ { .. }) =>
                {
                    team.created_rooms.insert(room.clone());
                }
                _ => {}
            }
        }
        team
    }

    pub(crate) fn name(&self) -> Option<&str> {
        let name = self.set_name.as_deref().or(self.first_name.as_deref());
        name.filter(|name| !name.is_empty())
    }

    /// Returns whether the team has ever had a name.
    pub(crate) fn was_named(&self) -> bool {
        self.set_name.is_some() || self.name().is_some()
    }

    /// Returns whether a node of this chat has been started with `--team`, or has made the chat invite-only by itself.
    pub(crate) fn is_started(&self) -> bool {
        self.first_name.is_some()
    }

    pub(crate) fn has_invitation(&self, id: &TicketId) -> bool {
        self.invitations.iter().any(|(known, _)| known == id)
    }

    pub(crate) fn has_had_owner(&self) -> bool {
        !self.owner_facts.is_empty()
    }
}

/// An empty node takes itself for a new chat until the other nodes find it. So its beginning does not count for a chat
/// that has got an owner, or has run as a trial, without knowing of it.
fn local_beginning(decisions: &[Decision]) -> Option<Ts> {
    let (beginnings, others): (Vec<_>, Vec<_>) = decisions
        .iter()
        .partition(|decision| matches!(decision.change(), Change::BeganLocally {}));
    let mut signs_of_use = others.into_iter().filter(|decision| {
        let change = decision.change();
        makes_owner(change) || matches!(change, Change::TrialStarted {})
    });
    let knew_beginning = |sign: &Decision| {
        let mut beginnings = beginnings.iter();
        beginnings.any(|beginning| sign.fact.knew(&beginning.fact))
    };
    let first = beginnings.iter().map(|beginning| beginning.fact.ts).min();
    first.filter(|_| signs_of_use.all(knew_beginning))
}

impl Accounts {
    /// Returns whether an owner's link that the fact `made` has created still works. It ends for good with the next owner.
    pub(super) fn awaits_owner(&self, made: &Fact) -> bool {
        let is_earlier = |(origin, seq): &(Origin, Seq)| {
            if *origin == made.origin {
                *seq < made.seq
            } else {
                made.knew.covers(origin, *seq)
            }
        };
        self.team.owner_facts.iter().all(is_earlier) && !self.has_owner()
    }

    /// Counts the people with a password or single sign-on who are not banned.
    pub fn member_count(&self) -> usize {
        let accounts = self.users.values();
        accounts
            .filter(|account| account.password.is_some() && !account.removed)
            .count()
    }

    pub fn has_owner(&self) -> bool {
        let mut accounts = self.users.values();
        accounts.any(|account| account.rank == Rank::Owner && !account.removed)
    }
}

pub(super) fn makes_owner(change: &Change) -> bool {
    matches!(
        change,
        Change::Rank {
            rank: Rank::Owner,
            ..
        }
    )
}

/// Returns whether the fact closes a chat without an owner, because of `--team` or because others can reach it.
pub(super) fn is_closing_start(fact: &Fact) -> bool {
    let closes = |change: &Change| matches!(change, Change::Access { .. });
    let starts = |change: &Change| matches!(change, Change::TeamStarted { .. });
    fact.changes.iter().any(closes) && fact.changes.iter().any(starts)
}

/// Voids each start with `--team` that closed the chat without being part of it. A node that has lost its data takes the
/// chat for a new one until the other nodes find it. Its start must not undo what their owner decided. But if somebody
/// has become the owner after that start, they rely on a closed chat, and the start counts.
pub(super) fn void_starts_beside_an_owner(facts: &[Arc<Fact>], counts: &mut [bool]) {
    let judged = facts.iter().zip(&*counts);
    let owners = judged.filter(|(fact, counts)| **counts && fact.changes.iter().any(makes_owner));
    let mut first_owners: Vec<&Arc<Fact>> = Vec::new();
    for (owner, _) in owners {
        if !first_owners.iter().any(|earlier| owner.knew(earlier)) {
            first_owners.push(owner);
        }
    }
    if first_owners.is_empty() {
        return;
    }
    for (fact, counts) in facts.iter().zip(counts) {
        if is_closing_start(fact) && !first_owners.iter().any(|owner| owner.knew(fact)) {
            *counts = false;
        }
    }
}
