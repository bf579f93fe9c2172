//! Accounts and ranks. They follow from facts ([`crate::protocol::fact`]): decisions about people, such as a new
//! password or a removal. This module holds the facts of all nodes, and calculates the accounts from them. It does no
//! I/O: the store writes the facts to the disk, and the mesh exchanges them with other nodes.
//!
//! Each fact lists the facts that its node already had when it created this fact. The comments here say that the fact
//! *knew* them.

mod accounts;
mod decide;
mod erasures;
mod former_users;
mod imported_people;
mod lost_passwords;
mod private_rooms;
mod retention;
mod room_roles;
mod sign_outs;
#[cfg(test)]
mod tests;

use std::sync::Arc;

pub use accounts::{Account, Accounts, Ticket};
pub use former_users::FormerUserRecords;
pub use imported_people::ImportedPeople;
pub use lost_passwords::NotReplaced;
pub use private_rooms::{PrivateRoom, PrivateRoomMember, PrivateRooms};
pub use retention::{Retention, RetentionLimit};
pub use sign_outs::{DeviceSignIn, SignedOut};

use crate::protocol::fact::{Author, Change, Fact};
use crate::protocol::{Origin, Ts, VersionVector};
use decide::decide;

/// All facts that this node has, and the accounts that follow from them.
#[derive(Debug, Default)]
pub struct Facts {
    /// All facts, sorted by [`Fact::position`]. In this order, each fact comes after all facts that it depends on.
    all: Vec<Arc<Fact>>,
    held: VersionVector,
    accounts: Accounts,
}

impl Facts {
    /// Returns the accounts, which are calculated from all facts.
    pub fn accounts(&self) -> &Accounts {
        &self.accounts
    }

    /// Clones the facts, but not the accounts that are calculated from them. This saves time if the caller then calls
    /// [`Facts::add`], which recalculates the accounts anyway.
    pub fn clone_without_accounts(&self) -> Facts {
        Facts {
            all: self.all.clone(),
            held: self.held.clone(),
            accounts: Accounts::default(),
        }
    }

    /// Returns all facts, the oldest first.
    pub fn all(&self) -> &[Arc<Fact>] {
        &self.all
    }

    /// Returns the highest sequence number of the facts that this node has from each node's log.
    pub fn held(&self) -> &VersionVector {
        &self.held
    }

    /// Creates the next fact in the log that `origin` identifies. The fact has no effect until the caller passes it to
    /// [`Facts::add`].
    pub fn draft(
        &self,
        origin: &Origin,
        now: Ts,
        by: Author,
        why: &str,
        changes: Vec<Change>,
    ) -> Fact {
        let last = self.all.last().map_or(Ts(0), |fact| fact.ts);
        Fact {
            origin: origin.clone(),
            seq: self.held.get(origin) + 1,
            ts: now.max(Ts(last.0 + 1)),
            knew: self.held.clone(),
            by,
            why: why.to_owned(),
            changes,
        }
    }

    /// Returns the facts that [`Facts::add`] would add, in order. Leaves out facts that this node already has, and
    /// facts that depend on an earlier fact which this node lacks.
    pub fn select_new(&self, facts: impl IntoIterator<Item = Arc<Fact>>) -> Vec<Arc<Fact>> {
        let mut facts: Vec<Arc<Fact>> = facts.into_iter().collect();
        facts.sort_by(|one, other| one.position().cmp(&other.position()));
        let mut held = self.held.clone();
        let is_next = |fact: &Arc<Fact>| {
            let is_next = fact.seq == held.get(&fact.origin) + 1 && held.includes(&fact.knew);
            if is_next {
                held.advance(&fact.origin, fact.seq);
            }
            is_next
        };
        facts.into_iter().filter(is_next).collect()
    }

    /// Adds facts from any node, given in any order, and returns those that were new. Skips a fact that depends on an
    /// earlier fact which this node lacks; a peer will send both later.
    pub fn add(&mut self, facts: impl IntoIterator<Item = Arc<Fact>>) -> Vec<Arc<Fact>> {
        let new = self.select_new(facts);
        if !new.is_empty() {
            for fact in &new {
                self.held.advance(&fact.origin, fact.seq);
            }
            self.all.extend(new.iter().cloned());
            self.all
                .sort_by(|one, other| one.position().cmp(&other.position()));
            self.accounts = Accounts::new(&decide(&self.all));
        }
        new
    }

    /// Returns the facts that another node lacks, in an order in which that node can add them. `held` is that node's
    /// version vector.
    pub fn missing_from(&self, held: &VersionVector) -> impl Iterator<Item = &Arc<Fact>> {
        let is_missing = |fact: &&Arc<Fact>| !held.covers(&fact.origin, fact.seq);
        self.all.iter().filter(is_missing)
    }
}
