//! This node's view of the accounts. It is computed from facts: stored decisions about people, such as a new password
//! or a removal. This module keeps all facts in memory and on disk. A new fact takes effect only after it is on disk.

use std::collections::BTreeMap;
use std::future::Future;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex};

use tokio::sync::{Notify, watch};

use super::daily_limits;
use super::facts::{Accounts, Facts};
use crate::lock::lock;
use crate::node::store::{Store, StoreError};
use crate::node::support::injected_faults::{InjectedFault, is_injected};
use crate::protocol::fact::{Author, Change, Fact};
use crate::protocol::{Origin, Seq, Ts, Uid, VersionVector};

/// Why a node does not store a fact.
#[derive(Debug, thiserror::Error)]
pub enum DecideError {
    #[error("an administrator has removed you from this chat")]
    AuthorRemoved,
    #[error("that is too often for one day; try again tomorrow")]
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

    /// Stores facts that other nodes have made.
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
    /// Wakes the tasks that wait for a change of any account.
    changed: Notify,
    /// True once this node has the decisions about people that other nodes made while it was down. Nobody can sign in
    /// before that, because another node may have removed the user meanwhile.
    current: watch::Sender<bool>,
    /// Locked while facts are written to the disk. Otherwise two new facts could get the same sequence number.
    writing: tokio::sync::Mutex<()>,
    /// The facts that other nodes have sent, and that the disk has not taken yet.
    unstored: Mutex<BTreeMap<(Origin, Seq), Arc<Fact>>>,
}

impl AccountStore {
    /// Reads all facts from the disk, and calculates the accounts from them.
    ///
    /// # Errors
    /// `Unavailable`, `Damaged`, `Closed`.
    pub fn load(store: &Store) -> Result<AccountStore, StoreError> {
        let stored = store.read_blocking(|reader| reader.facts())?;
        Ok(AccountStore::new(stored))
    }

    /// Calculates the accounts from all facts on the disk.
    pub fn new(stored: Vec<Arc<Fact>>) -> AccountStore {
        let accounts = AccountStore::default();
        lock(&accounts.facts).add(stored);
        accounts
    }

    /// Passes the accounts to the callback `look`, and holds their lock until the callback returns.
    pub fn look<T>(&self, look: impl FnOnce(&Accounts) -> T) -> T {
        look(lock(&self.facts).accounts())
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
        *self.current.borrow()
    }

    /// Waits until people may sign in on this node.
    pub async fn current(&self) {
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
    fn add(&self, new: Vec<Arc<Fact>>) {
        // Calculating the accounts from thousands of facts takes milliseconds. This happens on a copy, so that other
        // tasks need not wait for the lock.
        let mut changed = lock(&self.facts).clone_without_accounts();
        changed.add(new);
        let mut facts = lock(&self.facts);
        let earlier = std::mem::replace(&mut *facts, changed);
        // The revision number changes while the accounts are locked. So a task that sees the new accounts also sees the
        // new number.
        self.changes.fetch_add(1, Ordering::Release);
        self.changed.notify_waiters();
        drop(facts);
        drop(earlier);
    }

    /// Returns the version vector of this node's facts: the highest sequence number that it has from each event log.
    pub fn held(&self) -> VersionVector {
        lock(&self.facts).held().clone()
    }

    /// Returns up to `limit` facts that another node lacks, in an order in which that node can apply them. `held` is
    /// that node's version vector.
    pub fn missing_from(&self, held: &VersionVector, limit: usize) -> Vec<Arc<Fact>> {
        let facts = lock(&self.facts);
        facts.missing_from(held).take(limit).cloned().collect()
    }

    /// Stores a decision about people as a fact. Not cancel-safe: if the caller drops the future early, the fact may be
    /// on disk but not in memory.
    ///
    /// # Errors
    /// The author was removed or has reached the daily limit of facts, or the store has failed. Nothing has changed
    /// then.
    pub async fn decide(
        &self,
        store: &impl FactLog,
        now: Ts,
        by: Author,
        why: &str,
        changes: Vec<Change>,
    ) -> Result<Arc<Fact>, DecideError> {
        let _writing = self.writing.lock().await;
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
            let fact = Arc::new(fact);
            if store.store_own_fact(Arc::clone(&fact)).await? {
                self.add(vec![Arc::clone(&fact)]);
                return Ok(fact);
            }
        }
        Err(StoreError::Busy.into())
    }

    /// Checks that no administrator has removed the user, and that the user has not made too many changes in the last
    /// 24 hours.
    fn check_author(&self, uid: &Uid, now: Ts, changes: &[Change]) -> Result<(), DecideError> {
        let facts = lock(&self.facts);
        if facts.accounts().is_removed(uid) {
            return Err(DecideError::AuthorRemoved);
        }
        if daily_limits::is_exceeded(&facts, uid, now, changes) {
            return Err(DecideError::TooMany);
        }
        Ok(())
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
        let place = |fact: &Fact| (fact.origin.clone(), fact.seq);
        lock(&self.unstored).extend(facts.iter().map(|fact| (place(fact), Arc::clone(fact))));
        let _writing = self.writing.lock().await;
        let new = lock(&self.facts).select_new(facts.clone());
        if !new.is_empty() {
            if !is_injected(InjectedFault::TakesUnstoredFacts) {
                store.store_facts(new.clone()).await?;
            }
            self.add(new.clone());
        }
        for fact in facts {
            lock(&self.unstored).remove(&place(&fact));
        }
        Ok(new)
    }

    /// Returns the facts of other nodes that are on their way to the disk, or that the disk has refused.
    pub fn unstored(&self) -> Vec<Arc<Fact>> {
        lock(&self.unstored).values().cloned().collect()
    }
}
