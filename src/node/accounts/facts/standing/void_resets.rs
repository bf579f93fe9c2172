//! An administrator who was demoted on the other side of a network partition can still reset a member's password. The
//! reset turns out void, but whoever has used it may have added another credential meanwhile. Such an account is locked until
//! its member gets a valid reset link.

use chat_protocol::fact::{Author, Change, Fact, PasswordHash, TicketId};
use chat_protocol::{Ts, Uid};

use crate::accounts::facts::decide::author_of;
use crate::accounts::facts::history::Subject;
use crate::accounts::facts::{Facts, Occasion};

struct VoidReset<'a> {
    uid: &'a Uid,
    /// The fact by which the link was used.
    fact: &'a Fact,
    /// The decisions that make the link void. A node that knows one has signed out whoever used it.
    demotions: Vec<&'a Fact>,
    /// The later locks and valid resets of the account.
    settlements: Vec<&'a Fact>,
}

impl VoidReset<'_> {
    /// Returns whether the fact was made where the link's user was still signed in.
    fn covers(&self, fact: &Fact) -> bool {
        let mut endings = self.demotions.iter().chain(&self.settlements);
        fact.knew(self.fact) && !endings.any(|ending| fact.knew(ending))
    }
}

impl Facts {
    /// Returns the members whose accounts have to be locked, each with the changes that do so.
    pub(super) fn lockings(&self, now: Ts) -> impl Iterator<Item = (&Uid, Vec<Change>)> {
        let resets = self
            .accounts()
            .void()
            .iter()
            .filter_map(|fact| self.void_reset(fact));
        resets
            .filter(move |reset| self.has_left_credential(reset, now))
            .map(move |reset| (reset.uid, self.locking(&reset, now)))
    }

    fn void_reset<'a>(&'a self, fact: &'a Fact) -> Option<VoidReset<'a>> {
        let void = self.accounts().void();
        let about = |uid: &Uid| self.state.history.counted(&Subject::User(uid.clone()));
        let (id, uid) = used_ticket(fact)?;
        let passwords = about(uid)
            .iter()
            .filter(|decision| matches!(decision.change(), Change::Password { .. }))
            .map(|decision| &*decision.fact);
        passwords.clone().find(|password| fact.knew(password))?;
        let creates_link =
            |change: &Change| matches!(change, Change::Ticket { id: made, .. } if made == id);
        let link = void
            .iter()
            .find(|candidate| candidate.changes.iter().any(creates_link))?;
        // The link's creator may have got their role from somebody who was demoted.
        let causes = void.iter().filter(|cause| link.knew(cause)).chain([link]);
        let demotions = causes
            .filter_map(|cause| author_of(cause))
            .flat_map(about)
            .filter(|decision| {
                matches!(
                    decision.change(),
                    Change::Rank { .. } | Change::Removed { .. }
                ) && decision.fact.is_concurrent_with(link)
            });
        let settles = |later: &&Fact| {
            later.knew(fact) && (later.by == Author::Machine || used_ticket(later).is_some())
        };
        Some(VoidReset {
            uid,
            fact,
            demotions: demotions.map(|demotion| &*demotion.fact).collect(),
            settlements: passwords.filter(settles).collect(),
        })
    }

    fn has_left_credential(&self, reset: &VoidReset<'_>, now: Ts) -> bool {
        let accounts = self.accounts();
        let uid = reset.uid;
        let still_works = |change: &Change| match change {
            Change::Password { .. } => true,
            Change::Ticket { id, .. } => {
                let mut uses = accounts
                    .tickets
                    .get(id)
                    .into_iter()
                    .flat_map(|ticket| ticket.uses());
                accounts.ticket(id, now).is_some() || uses.any(|(_, used)| !reset.covers(used))
            }
            Change::App { uid: app, .. } => accounts.is_bot(app),
            Change::SignOn(sign_on) => {
                sign_on.links && accounts.sign_on_links(uid).any(|link| link.by_password)
            }
            Change::SecondFactor { .. } => self.has_factor_from(reset),
            Change::AppRoom {
                uid: app,
                room,
                on: true,
                ..
            } => accounts.is_bot(app) && accounts.may_see(room, app),
            _ => false,
        };
        let subjects =
            [Subject::SignOns, Subject::SecondFactor].map(|subject| subject(uid.clone()));
        let by_nodes = subjects
            .iter()
            .flat_map(|subject| self.state.history.counted(subject))
            .map(|decision| &decision.fact);
        self.made_by(uid).iter().chain(by_nodes).any(|fact| {
            reset.covers(fact)
                && used_ticket(fact).is_none()
                && !reset
                    .settlements
                    .iter()
                    .any(|settlement| settlement.knew(fact))
                && fact.changes.iter().any(still_works)
        })
    }

    fn has_factor_from(&self, reset: &VoidReset<'_>) -> bool {
        let factor = self.accounts().second_factor(reset.uid);
        factor.is_some_and(|factor| reset.covers(&factor.made.fact))
    }

    /// Returns the changes that revoke all credentials of the account. No password has an empty hash.
    fn locking(&self, reset: &VoidReset<'_>, now: Ts) -> Vec<Change> {
        let uid = reset.uid.clone();
        let mut changes = self.accounts().endings(Occasion::Secure, &uid, None, now);
        if self.has_factor_from(reset) {
            changes.push(Change::SecondFactorRemoved { uid: uid.clone() });
        }
        changes.push(Change::Password {
            uid,
            hash: PasswordHash(String::new()),
            replaces_lost_on: None,
        });
        changes
    }
}

fn used_ticket(fact: &Fact) -> Option<(&TicketId, &Uid)> {
    fact.changes.iter().find_map(|change| match change {
        Change::TicketUsed { id, uid } => Some((id, uid)),
        _ => None,
    })
}
