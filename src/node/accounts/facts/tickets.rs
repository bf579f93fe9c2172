//! Tickets: invitations, sign-in codes and reset links, with their uses and what ends them.

use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;

use chat_protocol::fact::ExternalTerms;
use chat_protocol::fact::{Change, Fact, Rank, TicketId, TicketPurpose};
use chat_protocol::{RoomName, Ts, Uid};

use super::accounts::Accounts;
use super::credentials::CredentialKind;
use super::decide::winner;
use super::decide::{Decision, Decisions, author_of};
use super::secrets::Made;
use super::team::is_closing_start;
use crate::support::injected_faults::{InjectedFault, is_injected};

/// A ticket: a secret with which somebody can sign in another device, join the chat, or choose a new password.
#[derive(Clone, Debug, PartialEq)]
pub struct Ticket {
    pub purpose: TicketPurpose,
    pub expires: Ts,
    /// The user who created the ticket; `None` if an operator created it from a shell on a node's machine.
    pub by: Option<Uid>,
    pub uses_left: u32,
    pub(super) made: Made,
    uses_allowed: usize,
    /// The oldest first.
    uses: Arc<[(Uid, Arc<Fact>)]>,
}

/// The tickets that a decision invalidates.
#[derive(Debug, PartialEq, Eq, Hash)]
pub(super) enum TicketEnding {
    /// The user's tickets for signing in another device or for choosing a new password.
    OfUser(Uid),
    OfInvitations,
    OfExternalInvitations,
    Of(TicketId),
}

impl Ticket {
    /// Returns the user into whose account the ticket leads; `None` for an invitation.
    pub(crate) fn user(&self) -> Option<&Uid> {
        match &self.purpose {
            TicketPurpose::Device { uid } | TicketPurpose::Password { uid } => Some(uid),
            TicketPurpose::Invite { .. } => None,
        }
    }

    /// Returns `None` unless the ticket is an invitation for external members.
    pub(crate) fn external_terms(&self) -> Option<ExternalTerms> {
        super::room_access::external_members::terms_of(&self.made.fact)
    }

    pub(crate) fn created_at(&self) -> Ts {
        self.made.fact.ts
    }

    pub(crate) fn uses(&self) -> &[(Uid, Arc<Fact>)] {
        &self.uses
    }

    pub(super) fn was_used_by(&self, uid: &Uid) -> bool {
        self.uses.iter().any(|(user, _)| user == uid)
    }
}

impl Accounts {
    pub(super) fn add_ticket(&mut self, decision: &Decision) {
        if let Change::Ticket {
            id,
            purpose,
            expires,
            uses,
        } = decision.change()
        {
            let ticket = Ticket {
                purpose: purpose.clone(),
                expires: *expires,
                by: author_of(&decision.fact).cloned(),
                uses_left: *uses,
                made: Made::by(&decision.fact),
                uses_allowed: *uses as usize,
                uses: Arc::default(),
            };
            self.tickets.insert(id.clone(), ticket);
        }
    }

    /// Counts the uses of each ticket. During a network partition, a ticket for signing in a device can be used more
    /// often than allowed. All devices that used such a ticket are signed out, because one of them may be a stranger's.
    pub(super) fn count_ticket_uses(&mut self, uses: &[Decision]) {
        let mut by_ticket: HashMap<&TicketId, Vec<(Uid, Arc<Fact>)>> = HashMap::new();
        for used in uses {
            if let Change::TicketUsed { id, uid } = used.change() {
                by_ticket
                    .entry(id)
                    .or_default()
                    .push((uid.clone(), Arc::clone(&used.fact)));
            }
        }
        for (id, used) in by_ticket {
            let Some(ticket) = self.tickets.get_mut(id) else {
                continue;
            };
            let count = u32::try_from(used.len()).unwrap_or(u32::MAX);
            let is_overused = count > ticket.uses_left;
            ticket.uses_left = ticket.uses_left.saturating_sub(count);
            ticket.uses = used.as_slice().into();
            if is_overused && matches!(ticket.purpose, TicketPurpose::Device { .. }) {
                for (uid, fact) in used {
                    let account = self.users.entry(uid).or_default();
                    account.sign_outs.used_ticket_twice.insert(fact.ts);
                }
            }
        }
    }

    /// Finds the decisions that invalidate tickets. For example, a new password invalidates the user's earlier tickets,
    /// because strangers may have them.
    pub(super) fn find_ticket_endings(&mut self, decisions: &Decisions) {
        let mut endings: HashMap<TicketEnding, Vec<Arc<Fact>>> = HashMap::new();
        for decision in decisions.current.values().chain(&decisions.additions) {
            let ending = match decision.change() {
                Change::Password { uid, .. }
                | Change::PasswordUndone { uid, .. }
                | Change::DeviceSignedOut { uid, .. }
                | Change::OtherDevicesSignedOut { uid, .. } => TicketEnding::OfUser(uid.clone()),

                Change::TicketRevoked { id } => TicketEnding::Of(id.clone()),
                _ => continue,
            };
            let facts = endings.entry(ending).or_default();
            facts.push(Arc::clone(&decision.fact));
        }
        self.ticket_endings.extend(endings);
    }

    /// Closing the chat revokes all invitations, and opening it revokes those for external members. A later decision does
    /// not bring them back. `all` has every decision about the access to the chat.
    pub(super) fn find_invitation_endings(&mut self, all: &[Decision]) {
        let facts = |open: bool| {
            let found = all.iter().filter(|decision| match decision.change() {
                Change::Access { access, .. } => access.is_open() == open,
                _ => false,
            });
            Vec::from_iter(found.map(|decision| Arc::clone(&decision.fact)))
        };
        if !(is_injected(InjectedFault::RevivesInvitations) && self.opening.is_some()) {
            // Each node that starts with `--team` closes a new chat, and only the winner among those closings revokes.
            let last = winner(all.iter().collect()).map(|decision| decision.fact.position());
            let mut closings = facts(false);
            closings
                .retain(|closing| !is_closing_start(closing) || Some(closing.position()) == last);
            self.ticket_endings
                .insert(TicketEnding::OfInvitations, closings);
        }
        self.ticket_endings
            .insert(TicketEnding::OfExternalInvitations, facts(true));
    }

    /// Returns the tickets that are dead although no fact revokes them, or that would work again if their creator
    /// got a role back. `closing` is the fact that keeps the chat closed.
    pub(super) fn tickets_to_revoke(&self, closing: Option<&Fact>, now: Ts) -> Vec<TicketId> {
        let is_due = |(id, ticket): &(&TicketId, &Ticket)| {
            if now >= ticket.expires
                || ticket.uses_left == 0
                || self
                    .ticket_endings
                    .contains_key(&TicketEnding::Of((*id).clone()))
            {
                return false;
            }
            if self.is_ended(id, ticket) {
                ticket.user().is_none()
                    && closing.is_none_or(|closing| ticket.made.fact.knew(closing))
            } else {
                self.bypasses_second_factor(ticket)
                    || (!self.may_still(ticket)
                        && ticket.by.as_ref().is_some_and(|by| !self.is_removed(by)))
            }
        };
        let mut ids = Vec::from_iter(self.tickets.iter().filter(is_due).map(|(id, _)| id.clone()));
        ids.sort_unstable();
        ids
    }

    /// A session that has skipped the second factor must not pass its access on by a code or a link.
    fn bypasses_second_factor(&self, ticket: &Ticket) -> bool {
        let made = &ticket.made.fact;
        ticket
            .by
            .as_ref()
            .is_some_and(|by| self.second_factors.was_missed_by(by, made, made.ts))
    }

    /// Returns whether a decision has invalidated the ticket. A ticket stays valid only if its node had already
    /// received the decision when it created the ticket.
    fn is_ended(&self, id: &TicketId, ticket: &Ticket) -> bool {
        let of_purpose = match &ticket.purpose {
            TicketPurpose::Device { uid } | TicketPurpose::Password { uid } => {
                TicketEnding::OfUser(uid.clone())
            }
            // Several nodes may close a new chat at the same time, which must not end their links.
            TicketPurpose::Invite { .. } if id.is_of_owner_link() => TicketEnding::Of(id.clone()),
            TicketPurpose::Invite { .. } => TicketEnding::OfInvitations,
        };
        let endings = [TicketEnding::Of(id.clone()), of_purpose];
        let of_external = ticket
            .external_terms()
            .map(|_| TicketEnding::OfExternalInvitations);
        let facts = endings
            .iter()
            .chain(&of_external)
            .filter_map(|ending| self.ticket_endings.get(ending));
        facts.flatten().any(|fact| !ticket.made.fact.knew(fact))
    }

    /// Returns whether the fact creates a ticket whose id is in use.
    pub(super) fn has_ticket_of(&self, fact: &Fact) -> bool {
        let mut changes = fact.changes.iter();
        changes.any(
            |change| matches!(change, Change::Ticket { id, .. } if self.tickets.contains_key(id)),
        )
    }

    /// Returns the ticket with this id, if it can still be used.
    pub fn ticket(&self, id: &TicketId, now: Ts) -> Option<&Ticket> {
        let ticket = self.tickets.get(id)?;
        self.is_valid(id, ticket, now).then_some(ticket)
    }

    /// Returns all tickets that can still be used.
    pub fn tickets(&self, now: Ts) -> impl Iterator<Item = (&TicketId, &Ticket)> {
        let tickets = self.tickets.iter();
        tickets.filter(move |(id, ticket)| self.is_valid(id, ticket, now))
    }

    /// Returns the invitations for external members that would work again if their terms held again.
    pub(crate) fn paused_invitations(&self, now: Ts) -> impl Iterator<Item = (&TicketId, &Ticket)> {
        self.unspent_tickets(now).filter(|(_, ticket)| {
            self.may_still(ticket)
                && ticket
                    .external_terms()
                    .is_some_and(|terms| !self.terms_hold(ticket, &terms))
        })
    }

    /// Returns the changes that end the invitations by which an external member has come into one of these rooms.
    pub(crate) fn ending_invitations_to(
        &self,
        rooms: &[RoomName],
        uid: &Uid,
        now: Ts,
    ) -> Vec<Change> {
        let used = self.unspent_tickets(now).filter(|(_, ticket)| {
            let leads_there =
                |terms: ExternalTerms| terms.rooms.iter().any(|room| rooms.contains(room));
            ticket.uses.iter().any(|(user, _)| user == uid)
                && ticket.external_terms().is_some_and(leads_there)
        });
        used.map(|(id, _)| Change::TicketRevoked { id: id.clone() })
            .collect()
    }

    /// Like [`Accounts::tickets`], with those that would work again if their maker came back, or got a rank back.
    pub(super) fn unspent_tickets(&self, now: Ts) -> impl Iterator<Item = (&TicketId, &Ticket)> {
        let tickets = self.tickets.iter();
        tickets.filter(move |(id, ticket)| self.is_unspent(id, ticket, now))
    }

    fn is_unspent(&self, id: &TicketId, ticket: &Ticket, now: Ts) -> bool {
        now < ticket.expires && ticket.uses_left > 0 && !self.is_ended(id, ticket)
    }

    fn is_valid(&self, id: &TicketId, ticket: &Ticket, now: Ts) -> bool {
        self.is_unspent(id, ticket, now)
            && self.may_still(ticket)
            && ticket
                .external_terms()
                .is_none_or(|terms| self.terms_hold(ticket, &terms))
            && self.secrets.can_recognise(&ticket.made)
            && !self.bypasses_second_factor(ticket)
            && (!id.is_of_owner_link() || self.awaits_owner(&ticket.made.fact))
    }

    /// Returns whether an invitation for external members may still lead into its rooms. It may not once the chat is
    /// open, a room has become private, its maker no longer moderates a private one, or one of its users is out of one and
    /// could come back.
    fn terms_hold(&self, ticket: &Ticket, terms: &ExternalTerms) -> bool {
        !self.access().is_open()
            && terms.rooms.iter().all(|room| {
                let is_allowed = self.rooms.get(room).is_none_or(|private| {
                    terms.private.contains(room)
                        && ticket.by.as_ref().is_none_or(|by| private.is_manager(by))
                });
                is_allowed && ticket.uses.iter().all(|(uid, _)| self.may_see(room, uid))
            })
    }

    /// Returns whether the creator of the ticket would still be allowed to create it now.
    fn may_still(&self, ticket: &Ticket) -> bool {
        let Some(by) = &ticket.by else {
            return true;
        };
        let rank = self.rank(by);
        let kind = ticket
            .user()
            .map_or(CredentialKind::OwnInvitations, |_| CredentialKind::Codes);
        !self.is_stopped(kind, by)
            && match &ticket.purpose {
                TicketPurpose::Device { uid } => uid == by,
                TicketPurpose::Invite { .. } => rank >= Rank::Administrator,
                TicketPurpose::Password { uid } => {
                    rank >= Rank::Administrator && rank > self.rank(uid)
                }
            }
    }

    /// Returns the invitations and reset links that were used too often, at nodes that did not know of each other. One
    /// is settled once few enough of its users are left, or the password is newer, or somebody has revoked it since.
    pub(crate) fn overused_tickets(&self) -> impl Iterator<Item = (&TicketId, &Ticket)> {
        let all = self.tickets.iter();
        all.filter(|(_, ticket)| ticket.uses.len() > ticket.uses_allowed)
            .filter(|(id, ticket)| {
                let users = ticket.uses.iter().map(|(uid, _)| uid);
                let left: BTreeSet<&Uid> = users.filter(|uid| !self.is_banned(uid)).collect();
                let last = ticket.uses.last().map(|(_, fact)| fact.ts);
                let is_open = match &ticket.purpose {
                    TicketPurpose::Invite { .. } => left.len() > ticket.uses_allowed,
                    TicketPurpose::Password { uid } => {
                        !left.is_empty() && Some(self.password_at(uid)) <= last
                    }
                    TicketPurpose::Device { .. } => false,
                };
                let revocations = self.ticket_endings.get(&TicketEnding::Of((*id).clone()));
                let mut revocations = revocations.into_iter().flatten();
                is_open
                    && !revocations
                        .any(|revocation| ticket.uses.iter().all(|(_, used)| revocation.knew(used)))
            })
    }
}
