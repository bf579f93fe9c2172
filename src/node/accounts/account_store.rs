//! This node's view of the accounts. It is computed from facts: stored decisions about people, such as a new password
//! or a removal. This module keeps the facts in memory and on disk. A new fact takes effect only after it is on disk.

mod affected_users;
mod fact_repair;
mod replaced_passwords;
mod unloaded_facts;

use std::collections::BTreeSet;
use std::future::Future;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex};

use affected_users::{AffectedUsers, affects_nobody};
use chat_common::lock::lock;
use chat_protocol::cluster_secret::Secret;
use chat_protocol::fact::index::IndexedFact;
use chat_protocol::fact::{Author, Change, Fact, PasswordHash};
use chat_protocol::{Origin, Ts, Uid, VersionVector};

use super::facts::StricterCause;
use crate::support::version_gate::VersionGate;
pub(crate) use fact_repair::DAMAGED_FACTS;
use fact_repair::{FactPool, FactRepair};
use replaced_passwords::ReplacedPasswords;
use tokio::sync::{Notify, watch};
use unloaded_facts::UnloadedFacts;

use super::daily_limits;
use super::facts::{Accounts, DecidedHere, Facts, State, plain};
use crate::store::{Store, StoreError};
use crate::support::injected_faults::{InjectedFault, is_injected};

/// Why a node does not store a fact.
#[derive(Debug, thiserror::Error)]
pub enum DecideError {
    #[error("an administrator has banned you from this chat")]
    AuthorRemoved,
    #[error("this chat has just become invite-only: ask an administrator for an invitation")]
    Closed,
    #[error("you have reached the daily limit for this; try again tomorrow")]
    TooMany,
    #[error(transparent)]
    Store(#[from] StoreError),
}

/// Maximum attempts to store a new fact. Each fact contains the id of the node's current event log, so an attempt fails
/// if the store starts a new log in between. A few attempts suffice, because the store does not start two logs in a
/// row.
const ATTEMPTS_MAX: usize = 3;

/// The storage interface through which the account store writes facts. [`Store`] implements it. The cluster simulation
/// has a second implementation, so that it can control when each write completes.
pub trait FactLog: Sync {
    /// Returns the id of the event log that this node currently writes to. Each new fact contains this id.
    fn origin(&self) -> Origin;

    /// Stores a fact that this node has created. Returns false if the node has started a new event log in the meantime.
    /// The caller must then recreate the fact with the new log's id.
    fn store_own_fact(
        &self,
        fact: Arc<Fact>,
    ) -> impl Future<Output = Result<bool, StoreError>> + Send;

    /// Stores facts that other nodes have made. A fact replaces a stored copy, which may be damaged or have a spent
    /// password hash.
    fn store_facts(
        &self,
        facts: Vec<Arc<Fact>>,
    ) -> impl Future<Output = Result<(), StoreError>> + Send;
}

impl FactLog for Store {
    fn origin(&self) -> Origin {
        Store::origin(self)
    }

    fn store_own_fact(
        &self,
        fact: Arc<Fact>,
    ) -> impl Future<Output = Result<bool, StoreError>> + Send {
        Store::store_own_fact(self, fact)
    }

    fn store_facts(
        &self,
        facts: Vec<Arc<Fact>>,
    ) -> impl Future<Output = Result<(), StoreError>> + Send {
        Store::store_facts(self, facts)
    }
}

#[derive(Debug, Default)]
pub struct AccountStore {
    facts: Mutex<Facts>,
    /// A revision number that increases whenever any account changes. A session rechecks its user's account only when
    /// the number has increased.
    changes: AtomicU64,
    /// Increases with each new fact, also with one that changes no account.
    fact_changes: AtomicU64,
    /// Locked under `facts`.
    affected: Mutex<AffectedUsers>,
    unloaded: Mutex<UnloadedFacts>,
    /// Wakes the tasks that wait for a change of any account.
    changed: Notify,
    /// True once this node has the decisions about people that other nodes made while it was down. Nobody can sign in
    /// before that, because another node may have removed the user meanwhile.
    current: watch::Sender<bool>,
    /// Locked while facts are written to the disk. Otherwise two new facts could get the same sequence number.
    writing: tokio::sync::Mutex<()>,
    /// The facts that other nodes have sent, and that the disk has not taken yet.
    unstored: Mutex<FactPool>,
    /// Set while facts on the disk are damaged. `facts` is empty then.
    repair: watch::Sender<Option<FactRepair>>,
    /// Locked after `facts`.
    replaced_passwords: Mutex<ReplacedPasswords>,
    /// It rises before another node can get the fact that raises it.
    pub(crate) gate: Arc<VersionGate>,
}

impl AccountStore {
    /// Reads all facts from the disk, and calculates the accounts from them. If a fact is damaged, nobody can sign in
    /// until [`AccountStore::take`] has got it again.
    ///
    /// # Errors
    /// `Unavailable`, `Damaged`, `Closed`.
    pub fn load(store: &Store) -> Result<AccountStore, StoreError> {
        let stored = store.read_blocking(|reader| reader.stored_facts())?;
        let mut accounts = AccountStore::new(stored.intact.clone());
        if !stored.damaged.is_empty() || lock(&accounts.facts).all().len() < stored.intact.len() {
            tracing::error!("{DAMAGED_FACTS}");
            accounts = AccountStore::default();
            accounts.raise_gate(&stored.intact);
            let repair = FactRepair::new(stored.intact, stored.damaged);
            accounts.repair.send_replace(Some(repair));
        }
        Ok(accounts)
    }

    /// Calculates the accounts from all facts on the disk.
    pub fn new(stored: Vec<Arc<Fact>>) -> AccountStore {
        let accounts = AccountStore::default();
        accounts.raise_gate(&stored);
        lock(&accounts.facts).add(stored);
        accounts
    }

    /// Names the secret of this node. From then on, only the credentials that it trusts count.
    pub(crate) fn set_secret(&self, secret: &Secret) {
        lock(&self.facts).set_secret(secret);
    }

    /// Compares the end dates with this time, which needs no disk. Returns the users whose access has changed.
    pub(crate) fn set_time(&self, now: Ts) -> BTreeSet<Uid> {
        let mut facts = lock(&self.facts);
        let users = facts.set_time(now);
        if !users.is_empty() {
            self.announce(None);
        }
        users
    }

    /// Returns the next stricter outcome that no fact states yet. An end date revokes keys and tokens for good, so it is
    /// left out unless `is_time_trusted`. The access has ended nevertheless.
    pub(crate) fn unstored_outcome(
        &self,
        now: Ts,
        is_time_trusted: bool,
        secret: &Secret,
    ) -> Option<(StricterCause, Vec<Change>)> {
        let keys = Vec::from_iter(
            std::iter::once(secret)
                .chain(secret.former())
                .map(Secret::sign_on_key),
        );
        let facts = lock(&self.facts);
        let mut outcomes = facts.unstored_outcomes(now, &keys);
        outcomes.find(|(cause, _)| is_time_trusted || *cause != StricterCause::EndDate)
    }

    fn raise_gate(&self, facts: &[Arc<Fact>]) {
        let of_nodes = facts.iter().filter(|fact| fact.by == Author::Machine);
        for change in of_nodes.flat_map(|fact| &fact.changes) {
            if let Change::VersionRequired(requirement) = change {
                self.gate.raise(*requirement);
            }
        }
    }

    /// Passes the accounts to the callback `look`, and holds their lock until the callback returns.
    pub fn read<T>(&self, look: impl FnOnce(&Accounts) -> T) -> T {
        look(lock(&self.facts).accounts())
    }

    /// Like [`AccountStore::read`], with the facts too.
    pub(crate) fn read_facts<T>(&self, look: impl FnOnce(&Facts) -> T) -> T {
        look(&lock(&self.facts))
    }

    pub(crate) fn decided_here(&self) -> Arc<DecidedHere> {
        lock(&self.facts).decided_here()
    }

    /// Returns the facts that are older than `before`, the newest first.
    pub fn facts_before(&self, before: Ts) -> Vec<Arc<Fact>> {
        let facts = lock(&self.facts);
        let earlier = facts.all().iter().rev().filter(|fact| fact.ts < before);
        earlier.cloned().collect()
    }

    /// Returns whether people may sign in on this node. They may not while the node still fetches the decisions about
    /// people that other nodes made while it was down.
    pub fn is_current(&self) -> bool {
        let is_current = *self.current.borrow();
        is_current && !self.is_damaged()
    }

    /// Returns whether this node waits for a fact that is damaged on its disk.
    pub(crate) fn is_damaged(&self) -> bool {
        self.repair.borrow().is_some()
    }

    /// Waits until no fact is damaged.
    pub(crate) async fn repaired(&self) {
        let _ = self.repair.subscribe().wait_for(Option::is_none).await;
    }

    /// Waits until people may sign in on this node.
    pub async fn current(&self) {
        self.repaired().await;
        // The sender lives as long as `self`, so this cannot fail.
        let _ = self.current.subscribe().wait_for(|current| *current).await;
    }

    /// Records that people may sign in on this node.
    pub fn set_current(&self) {
        self.current.send_replace(true);
    }

    /// Returns a number that grows with each change of the accounts.
    pub fn revision(&self) -> u64 {
        self.changes.load(Ordering::Acquire)
    }

    /// Returns a number that grows with each new fact.
    pub(crate) fn facts_revision(&self) -> u64 {
        self.fact_changes.load(Ordering::Acquire)
    }

    /// Returns whether a session of this user may have ended or lost a room since the revision `since`.
    pub(crate) fn may_affect(&self, uid: &Uid, since: u64) -> bool {
        let facts = lock(&self.facts);
        // Apps and guests also depend on the accounts of others.
        facts.accounts().is_guest(uid)
            || facts.accounts().is_app(uid)
            || lock(&self.affected).contains(uid, since)
    }

    /// Waits until an account has changed since [`AccountStore::revision`] returned this number.
    pub async fn changed_since(&self, revision: u64) {
        loop {
            // Creates the future before comparing the revision, so that a change between the comparison and the `await`
            // is not missed.
            let changed = self.changed.notified();
            if self.revision() != revision {
                return;
            }
            changed.await;
        }
    }

    /// Adds facts, which are already on the disk, to the accounts in memory. The caller must hold the lock `writing`.
    async fn add(&self, new: Vec<IndexedFact>) {
        self.raise_gate(&plain(&new));
        let known = {
            let mut facts = lock(&self.facts);
            if facts.apply(&new) {
                return self.announce(Some(&plain(&new)));
            }
            facts.all().to_vec()
        };
        // Calculating the accounts from thousands of facts takes many milliseconds, in which other tasks go on.
        let calculate = move || (State::calculate(known, &new), new);
        let (state, new) = run_blocking(calculate).await;
        let mut facts = lock(&self.facts);
        let earlier = facts.add_calculated(&new, state);
        self.announce(None);
        drop(facts);
        drop(earlier);
    }

    /// Raises the revisions after these facts, or after a recalculation. The caller holds the lock `facts`, so a task
    /// that sees the new accounts also sees the new numbers.
    fn announce(&self, new: Option<&[Arc<Fact>]>) {
        self.fact_changes.fetch_add(1, Ordering::Release);
        let is_quiet = |fact: &Arc<Fact>| fact.changes.iter().all(affects_nobody);
        let revision = self.revision() + 1;
        match new {
            Some(new) if new.iter().all(is_quiet) => return,
            Some(new) => lock(&self.affected).add(new, revision),
            None => lock(&self.affected).add_everybody(revision),
        }
        self.changes.store(revision, Ordering::Release);
        self.changed.notify_waiters();
    }

    /// Returns the version vector of this node's facts: the highest sequence number that it has from each event log.
    /// Damaged facts count, so that a new node does not take this one for an empty chat.
    pub fn held(&self) -> VersionVector {
        let needed = self
            .repair
            .borrow()
            .as_ref()
            .map(|repair| repair.needed.clone());
        needed.unwrap_or_else(|| lock(&self.facts).held().clone())
    }

    /// Returns the facts that this node need not request: those of [`AccountStore::held`] that are not damaged.
    pub(crate) fn at_hand(&self) -> VersionVector {
        let intact = self.repair.borrow().as_ref().map(FactRepair::at_hand);
        intact.unwrap_or_else(|| self.held())
    }

    /// Returns up to `limit` facts that another node lacks, in an order in which that node can apply them. `held` is
    /// that node's version vector. Old facts may have to be read from the disk.
    pub fn missing_from(&self, held: &VersionVector, limit: usize) -> Vec<Arc<Fact>> {
        let intact = self
            .repair
            .borrow()
            .as_ref()
            .map(|repair| repair.for_peer(held, limit));
        self.reloaded(intact.unwrap_or_else(|| lock(&self.facts).for_peer(held, limit)))
    }

    /// Stores a decision about people as a fact. Not cancel-safe: if the caller drops the future early, the fact may be
    /// on disk but not in memory.
    ///
    /// # Errors
    /// The author was removed, is locked out or has reached the daily limit of facts, or the store has failed. Nothing
    /// has changed then.
    pub async fn decide(
        &self,
        store: &impl FactLog,
        now: Ts,
        by: Author,
        why: &str,
        changes: Vec<Change>,
    ) -> Result<Arc<Fact>, DecideError> {
        let _writing = self.writing.lock().await;
        self.decide_locked(store, now, by, why, changes).await
    }

    /// Like [`AccountStore::decide`], but stores nothing and returns `None` if any account has changed since `revision`.
    pub(crate) async fn decide_unless_changed(
        &self,
        store: &impl FactLog,
        (now, revision): (Ts, u64),
        why: &str,
        changes: Vec<Change>,
    ) -> Result<Option<Arc<Fact>>, DecideError> {
        let _writing = self.writing.lock().await;
        if self.revision() != revision {
            return Ok(None);
        }
        let decided = self.decide_locked(store, now, Author::Machine, why, changes);
        decided.await.map(Some)
    }

    async fn decide_locked(
        &self,
        store: &impl FactLog,
        now: Ts,
        by: Author,
        why: &str,
        changes: Vec<Change>,
    ) -> Result<Arc<Fact>, DecideError> {
        if self.is_damaged() {
            return Err(StoreError::Damaged(DAMAGED_FACTS.to_owned()).into());
        }
        match &by {
            Author::Self_ { uid } => self.check_author(uid, now, &changes)?,
            // The daily limit does not apply to administrators. Otherwise, somebody who has stolen an administrator's
            // device could use up the limit, and so keep the administrator from locking the thief out.
            Author::Rank { uid, .. } if lock(&self.facts).accounts().is_removed(uid) => {
                return Err(DecideError::AuthorRemoved);
            }
            Author::Rank { .. } | Author::Machine => {}
        }
        for _ in 0..ATTEMPTS_MAX {
            let origin = store.origin();
            let fact = lock(&self.facts).draft(&origin, now, by.clone(), why, changes.clone());
            let Some(new) = lock(&self.facts).prepare_draft(fact) else {
                continue;
            };
            if store.store_own_fact(new.short_form()).await? {
                let fact = Arc::clone(&new.fact);
                self.add(vec![new]).await;
                return Ok(fact);
            }
        }
        Err(StoreError::Busy.into())
    }

    /// Checks that no administrator has removed the user or locked them out, and that the user has not made too many
    /// changes in the last 24 hours.
    fn check_author(&self, uid: &Uid, now: Ts, changes: &[Change]) -> Result<(), DecideError> {
        let facts = lock(&self.facts);
        if facts.accounts().is_removed(uid) {
            return Err(DecideError::AuthorRemoved);
        }
        // The session was checked before its password was hashed, and the chat may have been closed since.
        let sets_password = |change: &Change| matches!(change, Change::Password { .. });
        let uses_ticket = |change: &Change| matches!(change, Change::TicketUsed { .. });
        if changes.iter().any(sets_password)
            && !changes.iter().any(uses_ticket)
            && facts.accounts().is_locked_out(uid)
        {
            return Err(DecideError::Closed);
        }
        if daily_limits::is_exceeded(&facts, uid, now, changes) {
            return Err(DecideError::TooMany);
        }
        Ok(())
    }

    /// Keeps a part of a peer's facts for the next [`AccountStore::take`]. Returns the vector after which the peer
    /// should continue; `None` if nothing in the part is new.
    pub(crate) fn collect(&self, facts: &[Arc<Fact>]) -> Option<VersionVector> {
        let held = self.held();
        let new = facts
            .iter()
            .filter(|fact| !held.covers(&fact.origin, fact.seq));
        let mut unstored = lock(&self.unstored);
        let has_new = !self.is_damaged() && unstored.add(new.cloned());
        has_new.then(|| unstored.continuing(held))
    }

    /// Stores facts received from another node, and returns those that are new here. Skips a fact that depends on an
    /// earlier fact that this node lacks. Another node will send both facts later.
    ///
    /// # Errors
    /// `Unavailable`, `Closed`. In both cases none of the facts is stored, and [`AccountStore::unstored`] returns them.
    pub async fn take(
        &self,
        store: &impl FactLog,
        facts: Vec<Arc<Fact>>,
    ) -> Result<Vec<Arc<Fact>>, StoreError> {
        lock(&self.unstored).add(facts);
        let _writing = self.writing.lock().await;
        let received = self.unstored();
        let complete = self.complete(&received);
        let new = lock(&self.facts).prepare(complete);
        let taken = plain(&new);
        if !new.is_empty() {
            if !is_injected(InjectedFault::TakesUnstoredFacts) {
                store.store_facts(short_forms(&new)).await?;
            }
            self.add(new).await;
            if self.repair.send_replace(None).is_some() {
                tracing::warn!("another node has sent the damaged account changes again");
            }
        }
        lock(&self.unstored).remove(&received);
        Ok(taken)
    }

    /// Returns the facts to take after these have arrived. While facts are damaged, that is none, or all together.
    fn complete(&self, received: &[Arc<Fact>]) -> Vec<Arc<Fact>> {
        let mut complete = received.to_vec();
        self.repair.send_if_modified(|repair| {
            if let Some(repair) = repair {
                repair.intact.add(complete.drain(..));
                if repair.is_complete() {
                    complete = repair.intact.all();
                }
            }
            false
        });
        complete
    }

    /// Erases from the disk and from memory the password hashes that cannot count any more: those of `users`, or of
    /// everybody.
    ///
    /// # Errors
    /// `Unavailable`, `Closed`. The hashes stay then.
    pub(crate) async fn erase_spent_hashes(
        &self,
        store: &impl FactLog,
        users: Option<Vec<Uid>>,
        now: Ts,
    ) -> Result<(), StoreError> {
        let _writing = self.writing.lock().await;
        let users = users.unwrap_or_else(|| lock(&self.facts).users());
        let copies = {
            let facts = lock(&self.facts);
            lock(&self.replaced_passwords).update(&facts, &users, now);
            facts.without_spent_hashes(&users, now)
        };
        if !copies.is_empty() {
            store.store_facts(short_forms(&copies)).await?;
            lock(&self.facts).replace(copies);
        }
        Ok(())
    }

    /// Returns the password that the user's recent change has replaced. After a restart, the node no longer has it.
    pub(crate) fn replaced_password(&self, uid: &Uid, changed_at: Ts) -> Option<PasswordHash> {
        let facts = lock(&self.facts);
        let replaced = lock(&self.replaced_passwords);
        let hash = facts.password_before(uid, changed_at);
        hash.or_else(|| replaced.get(uid, changed_at)).cloned()
    }

    /// Returns the facts of other nodes that are not on the disk: they wait for the rest of their list, or for the disk.
    pub fn unstored(&self) -> Vec<Arc<Fact>> {
        lock(&self.unstored).all()
    }
}

fn short_forms(facts: &[IndexedFact]) -> Vec<Arc<Fact>> {
    facts.iter().map(IndexedFact::short_form).collect()
}

/// Runs `work` on a thread that may block. The simulation has no runtime, and runs it at once.
async fn run_blocking<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> T {
    let Ok(runtime) = tokio::runtime::Handle::try_current() else {
        return work();
    };
    match runtime.spawn_blocking(work).await {
        Ok(result) => result,
        Err(error) if error.is_panic() => std::panic::resume_unwind(error.into_panic()),
        // The runtime shuts down, and is about to drop this task.
        Err(_) => std::future::pending().await,
    }
}

#[cfg(test)]
mod tests {
    use chat_protocol::accounts::Access;
    use chat_protocol::fact::TicketId;

    use super::*;
    use crate::store::ManualClock;

    const NOW: Ts = Ts(1_763_800_000_000_000);

    #[tokio::test]
    async fn a_closed_chat_refuses_the_first_password_of_a_guest_without_an_invitation() {
        let folder = tempfile::tempdir().unwrap();
        let (store, _commits) =
            Store::open(folder.path(), folder.path(), "n1", ManualClock::at(NOW)).unwrap();
        let accounts = AccountStore::load(&store).unwrap();
        let [early, late] = ["uidann", "uidkim"].map(|uid| Uid::parse(uid).unwrap());
        let set_password = |uid: &Uid, mut changes: Vec<Change>| {
            changes.push(Change::Password {
                uid: uid.clone(),
                hash: PasswordHash("hash".to_owned()),
                replaces_lost_on: None,
            });
            let by = Author::Self_ { uid: uid.clone() };
            accounts.decide(&store, NOW, by, "", changes)
        };
        set_password(&early, Vec::new()).await.unwrap();
        let closing = vec![Change::Access {
            access: Access::Closed,
            kept: Vec::new(),
        }];
        let closed = accounts.decide(&store, NOW, Author::Machine, "", closing);
        closed.await.unwrap();

        let refused = set_password(&late, Vec::new()).await;
        assert!(matches!(refused, Err(DecideError::Closed)), "{refused:?}");
        assert!(accounts.read(|accounts| accounts.is_guest(&late)));

        // A member still changes their password, and an invited guest still sets one.
        set_password(&early, Vec::new()).await.unwrap();
        let invitation = Change::TicketUsed {
            id: TicketId("invitation".to_owned()),
            uid: late.clone(),
        };
        set_password(&late, vec![invitation]).await.unwrap();
    }
}
