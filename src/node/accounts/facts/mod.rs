//! Accounts and ranks. They follow from facts ([`chat_protocol::fact`]): decisions about people, such as a new
//! password or a removal. This module holds the facts of all nodes, and calculates the accounts from them. It does no
//! I/O: the store writes the facts to the disk, and the mesh exchanges them with other nodes.
//!
//! Each fact lists the facts that its node already had when it created this fact. The comments here say that the fact
//! *knew* them.
//!
//! A new fact nearly always counts, and leaves the verdicts on all others as they are. Then only the users, rooms and
//! tickets that it names are calculated again. Otherwise everything is, by the same code.

mod accounts;
mod calendar_links;
mod credentials;
mod decide;
mod erasures;
mod former_users;
mod history;
mod imported_people;
mod lapses;
mod lost_passwords;
mod paging;
mod password_requests;
mod personal_settings;
mod private_rooms;
mod retention;
mod room_access;
mod room_roles;
mod second_factors;
mod secrets;
mod sign_ons;
mod sign_outs;
mod spent_passwords;
mod ssh_keys;
mod standing;
mod team;
#[cfg(test)]
mod tests;
mod tickets;
mod update;

use std::collections::HashMap;
use std::sync::Arc;

pub(crate) use accounts::name_words::has_prefix;
pub use accounts::{Account, Accounts};
pub(crate) use accounts::{AppAccount, AppStop};
pub(crate) use calendar_links::calendar_ending;
use chat_protocol::cluster_secret::Secret;
use chat_protocol::fact::index::{FactIndex, IndexedFact, is_short_form};
use chat_protocol::fact::{Author, Change, Fact};
use chat_protocol::{Origin, Ts, Uid, VersionVector};
pub(crate) use credentials::{CredentialKind, Occasion, app_ending, link_ending};
use decide::Judge;
pub use former_users::FormerUserRecords;
use history::History;
pub use imported_people::ImportedPeople;
pub(crate) use imported_people::decided_here::{DecidedHere, Decider};
pub(crate) use lapses::SignOnLimit;
pub use lost_passwords::NotReplaced;
pub(crate) use paging::{Delivery, Urgent};
pub(crate) use personal_settings::PersonalSettings;
pub use private_rooms::{PrivateRoom, PrivateRoomMember, PrivateRooms};
pub use retention::{Retention, RetentionLimit};
pub(crate) use room_access::external_members::External;
pub(crate) use second_factors::{KnownFactor, SecondFactor};
pub(crate) use secrets::{SeedKey, name_secret};
pub(crate) use sign_ons::{is_same_issuer, person_hash};
pub use sign_outs::{DeviceSignIn, SignedOut};
pub(crate) use standing::sessions::Denial;
pub(crate) use standing::stricter_outcomes::StricterCause;
pub use tickets::Ticket;

/// Maximum facts that are applied one by one. That happens under the lock of the accounts, a recalculation does not.
const STEPS_MAX: usize = 500;

/// How many facts are searched, from the newest on, for those that a new fact did not know. If one lies further back,
/// nodes were cut off from each other, and a recalculation is cheaper than a search for each of their facts.
const SEARCHED_MAX: usize = 256;

/// All facts that this node has, and the accounts that follow from them.
#[derive(Debug, Default)]
pub struct Facts {
    /// All facts, sorted by [`Fact::position`]. In this order, each fact comes after all facts that it depends on.
    all: Vec<Arc<Fact>>,
    index: FactIndex,
    /// The facts that each user has made without using a rank, sorted like `all`.
    by_author: HashMap<Uid, Vec<Arc<Fact>>>,
    held: VersionVector,
    state: State,
    decided_here: Arc<DecidedHere>,
}

/// Everything that is calculated from the facts.
#[derive(Debug, Default)]
pub(super) struct State {
    /// `None` if the next fact needs a recalculation.
    judge: Option<Judge>,
    history: History,
    accounts: Accounts,
}

impl State {
    /// Calculates everything anew from `known`, which is [`Facts::all`], and the `new` facts.
    pub(super) fn calculate(mut known: Vec<Arc<Fact>>, new: &[IndexedFact]) -> State {
        known.extend(new.iter().map(|new| Arc::clone(&new.fact)));
        known.sort_by(|one, other| one.position().cmp(&other.position()));
        let (judge, counts) = Judge::of(&known);
        let mut history = History::default();
        let mut accounts = Accounts::default();
        for (fact, counts) in known.iter().zip(counts) {
            if counts {
                history.add(fact);
            } else {
                history.add_void(fact);
                accounts.void.push(Arc::clone(fact));
            }
        }
        accounts.update(&history, history.subjects().cloned().collect());
        State {
            judge: Some(judge),
            history,
            accounts,
        }
    }
}

impl Facts {
    /// Returns the accounts, which are calculated from all facts.
    pub fn accounts(&self) -> &Accounts {
        &self.state.accounts
    }

    pub(super) fn set_secret(&mut self, secret: &Secret) {
        self.state.accounts.secrets.set_own(secret);
    }

    /// Clones the facts, but not the accounts that are calculated from them. The next call of [`Facts::add`] with a
    /// new fact calculates them.
    pub fn clone_without_accounts(&self) -> Facts {
        Facts {
            all: self.all.clone(),
            held: self.held.clone(),
            index: self.index.clone(),
            by_author: self.by_author.clone(),
            state: State::default(),
            decided_here: Arc::default(),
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
            ts: now.max(last.just_after()),
            knew: self.held.clone(),
            by,
            why: why.to_owned(),
            changes: changes.into(),
        }
    }

    /// Returns the facts that [`Facts::add`] would add, in order. Leaves out facts that this node already has, and
    /// facts that depend on an earlier fact which this node lacks.
    pub fn select_new(&self, facts: impl IntoIterator<Item = Arc<Fact>>) -> Vec<Arc<Fact>> {
        plain(&self.index.select_new(facts))
    }

    /// Adds facts from any node, given in any order, and returns those that were new. Skips a fact that depends on an
    /// earlier fact which this node lacks; a peer will send both later.
    pub fn add(&mut self, facts: impl IntoIterator<Item = Arc<Fact>>) -> Vec<Arc<Fact>> {
        let new = self.prepare(facts);
        if !new.is_empty() && !self.apply(&new) {
            let state = State::calculate(self.all.clone(), &new);
            self.add_calculated(&new, state);
        }
        plain(&new)
    }

    /// Returns the facts that another node lacks, in an order in which that node can add them. `held` is that node's
    /// version vector.
    pub fn missing_from(&self, held: &VersionVector) -> impl Iterator<Item = &Arc<Fact>> {
        let behind = self.held.iter().filter_map(|(origin, ours)| {
            let theirs = held.get(origin);
            (theirs < ours).then(|| self.index.get(origin, theirs + 1))?
        });
        let first = behind.map(|next| place_of(&self.all, &next.fact)).min();
        let is_missing = |fact: &&Arc<Fact>| !held.covers(&fact.origin, fact.seq);
        let later = &self.all[first.unwrap_or(self.all.len())..];
        later.iter().filter(is_missing)
    }

    /// Returns the first `limit` facts of [`Facts::missing_from`], in the short form if `held` asks for it.
    pub(super) fn for_peer(&self, held: &VersionVector, limit: usize) -> Vec<Arc<Fact>> {
        let missing = self.missing_from(held).take(limit);
        if is_short_form(held) {
            missing.map(|fact| self.short_form(fact)).collect()
        } else {
            missing.cloned().collect()
        }
    }

    fn short_form(&self, fact: &Arc<Fact>) -> Arc<Fact> {
        let indexed = self.index.get(&fact.origin, fact.seq);
        indexed.map_or_else(|| Arc::clone(fact), IndexedFact::short_form)
    }

    /// Does the same as [`Facts::select_new`], for [`Facts::apply`].
    pub(super) fn prepare(&self, facts: impl IntoIterator<Item = Arc<Fact>>) -> Vec<IndexedFact> {
        self.index.select_new(facts)
    }

    /// Prepares a fact that [`Facts::draft`] has just made. Usually the last fact knew all others, which saves a look at
    /// each origin.
    pub(super) fn prepare_draft(&self, mut draft: Fact) -> Option<IndexedFact> {
        let last = self.all.last();
        let last = last.and_then(|last| self.index.get(&last.origin, last.seq));
        if let Some(last) = last.filter(|last| last.known + 1 == self.all.len() as u64) {
            draft.knew = last.as_knew();
        }
        self.prepare([Arc::new(draft)]).pop()
    }

    /// Adds the facts, and updates the accounts that they name. Returns false and adds none if they need a
    /// recalculation: the caller then passes the result of [`State::calculate`] to [`Facts::add_calculated`].
    pub(super) fn apply(&mut self, new: &[IndexedFact]) -> bool {
        let Some(mut judge) = self.state.judge.take().filter(|_| new.len() <= STEPS_MAX) else {
            return false;
        };
        let is_accepted = |(at, next): (usize, &IndexedFact)| {
            let concurrent = self.concurrent_with(next, &new[..at]);
            !self.accounts().has_ticket_of(&next.fact)
                && concurrent.is_some_and(|concurrent| judge.accepts(&next.fact, &concurrent))
        };
        if !new.iter().enumerate().all(is_accepted) {
            return false;
        }
        self.insert(new);
        let state = &mut self.state;
        state.judge = Some(judge);
        new.iter().for_each(|new| state.history.add(&new.fact));
        let subjects = new.iter().flat_map(|new| history::subjects_of(&new.fact));
        state.accounts.update(&state.history, subjects.collect());
        true
    }

    /// Adds the facts together with the state that follows from them. Returns the former state, which takes time to
    /// drop.
    pub(super) fn add_calculated(&mut self, new: &[IndexedFact], mut state: State) -> State {
        self.insert(new);
        state.accounts.secrets.copy_own(&self.accounts().secrets);
        let former = std::mem::replace(&mut self.state, state);
        self.set_time(former.accounts.time);
        former
    }

    /// Returns the facts that the user has made without using a rank, the oldest first.
    pub(super) fn made_by(&self, uid: &Uid) -> &[Arc<Fact>] {
        self.by_author.get(uid).map_or(&[], Vec::as_slice)
    }

    /// Returns the users about whom a decision is stored.
    pub(super) fn users(&self) -> Vec<Uid> {
        self.state.history.users().cloned().collect()
    }

    /// Returns the facts that `next` did not know, among the held ones and `earlier`; `None` if they lie too far back.
    fn concurrent_with<'a>(
        &'a self,
        next: &IndexedFact,
        earlier: &'a [IndexedFact],
    ) -> Option<Vec<&'a Arc<Fact>>> {
        let count = self.all.len() + earlier.len() - usize::try_from(next.known).ok()?;
        let all = self.all.iter().chain(earlier.iter().map(|new| &new.fact));
        let searched = all.rev().take(SEARCHED_MAX);
        let unknown = searched.filter(|other| !next.fact.knew(other));
        let found: Vec<_> = unknown.take(count).collect();
        (found.len() == count).then_some(found)
    }

    /// Adds facts that are sorted by position.
    fn insert(&mut self, new: &[IndexedFact]) {
        let Some(first) = new.first() else { return };
        let unsorted = place_of(&self.all, &first.fact);
        if unsorted < self.decided_here.fact_count {
            self.decided_here = Arc::default();
        }
        for new in new {
            self.held.advance(&new.fact.origin, new.fact.seq);
            self.all.push(Arc::clone(&new.fact));
            self.index.insert(new.clone());
            if let Author::Self_ { uid } = &new.fact.by {
                let own = self.by_author.entry(uid.clone()).or_default();
                own.insert(place_of(own, &new.fact), Arc::clone(&new.fact));
            }
        }
        self.held.share();
        self.all[unsorted..].sort_by(|one, other| one.position().cmp(&other.position()));
    }
}

/// Returns where a fact stands, or belongs, among sorted facts.
fn place_of(facts: &[Arc<Fact>], fact: &Fact) -> usize {
    facts.partition_point(|other| other.position() < fact.position())
}

pub(super) fn plain(facts: &[IndexedFact]) -> Vec<Arc<Fact>> {
    facts.iter().map(|new| Arc::clone(&new.fact)).collect()
}
