//! Monitoring can raise and resolve thousands of urgent messages a year. Their facts stay on the disk, and the node reads
//! them again only for a peer that lacks them, for a list of pages, or when a sender repeats a request.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::fmt;
use std::hash::{BuildHasher, RandomState};
use std::sync::Arc;
use std::time::Duration;

use chat_common::lock::lock;
use chat_protocol::fact::{Change, ChangeList, Fact};
use chat_protocol::time::days;
use chat_protocol::{MessageId, Ts, VersionVector};

use super::AccountStore;
use crate::accounts::facts::Urgent;
use crate::store::{Reader, Store, StoreError};

/// A resolved message stays in memory for this long: two days, of which clients list one.
const LOADED_FOR: Duration = days(2);

#[derive(Default)]
pub(super) struct UnloadedFacts {
    /// Without a store, all facts stay in memory.
    store: Option<Store>,
    /// The hash of the message's id, and the time of each of its facts.
    times: BTreeSet<(u64, Ts)>,
    /// The time at which the message became urgent, and the hash of its id. If several facts name such a time, it has all.
    beginnings: BTreeSet<(Ts, u64)>,
    hasher: RandomState,
}

/// The iterator of [`AccountStore::urgent_newest_first`].
struct NewestFirst<'a> {
    accounts: &'a AccountStore,
    reader: &'a Reader,
    /// The unloaded messages that have begun from `since` to `until` are still unread.
    since: Ts,
    until: Ts,
    ready: BTreeMap<(Reverse<Ts>, MessageId), Urgent>,
}

impl UnloadedFacts {
    fn add(&mut self, hash: u64, fact: &Fact) {
        self.times.insert((hash, fact.ts));
        if let [Change::Urgent { since, .. }] = &fact.changes[..] {
            self.beginnings.insert((since.unwrap_or(fact.ts), hash));
        }
    }

    /// Returns the last time from `since` to `until` at which messages have begun, with the hashes of their ids.
    fn last_begun(&self, since: Ts, until: Ts) -> Option<(Ts, Vec<u64>)> {
        let earlier = self.beginnings.range(..=(until, u64::MAX)).rev();
        let (time, _) = earlier.clone().next().filter(|(time, _)| *time >= since)?;
        let of_time = earlier.take_while(|(other, _)| other == time);
        Some((*time, of_time.map(|(_, hash)| *hash).collect()))
    }
}

impl NewestFirst<'_> {
    /// Reads the unloaded messages that may come before the first one that is ready.
    fn read_ahead(&mut self) -> Result<(), StoreError> {
        loop {
            let first = self.ready.values().next();
            let since = first.map_or(self.since, |page| page.since.max(self.since));
            let unread = lock(&self.accounts.unloaded).last_begun(since, self.until);
            let Some((time, hashes)) = unread else {
                return Ok(());
            };
            self.until = time.just_before();
            for hash in hashes {
                let page = self.accounts.reload_by_hash(self.reader, hash)?;
                if let Some(page) = page.filter(|page| page.since == time) {
                    self.ready.insert(place_of(&page), page);
                }
            }
        }
    }
}

impl Iterator for NewestFirst<'_> {
    type Item = Result<Urgent, StoreError>;

    fn next(&mut self) -> Option<Self::Item> {
        if let Err(error) = self.read_ahead() {
            return Some(Err(error));
        }
        let (_, page) = self.ready.pop_first()?;
        // The message would otherwise come again, if it is unloaded now.
        self.until = self.until.min(page.since.just_before());
        Some(Ok(page))
    }
}

impl fmt::Debug for UnloadedFacts {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} unloaded facts", self.times.len())
    }
}

impl AccountStore {
    /// Like [`AccountStore::load`], but leaves the old, resolved urgent messages on the disk.
    pub(crate) fn load_recent(store: &Store, now: Ts) -> Result<AccountStore, StoreError> {
        let mut unloaded = UnloadedFacts {
            store: Some(store.clone()),
            ..UnloadedFacts::default()
        };
        let stored = store.read_blocking(|reader| {
            let mut resolved = HashSet::new();
            reader.visit_facts_containing("urgent_resolved", |fact| {
                if let Some((id, true)) = urgent_change(&fact)
                    && fact.ts < now - LOADED_FOR
                {
                    resolved.insert(unloaded.hasher.hash_one(id));
                }
            })?;
            reader.stored_facts_with(|fact| {
                let hash = urgent_change(fact).map(|(id, _)| unloaded.hasher.hash_one(id));
                if let Some(hash) = hash.filter(|hash| resolved.contains(hash)) {
                    unloaded.add(hash, fact);
                    fact.changes = ChangeList::default();
                }
            })
        })?;
        let count = stored.intact.len() + stored.damaged.len();
        let mut accounts = AccountStore::new(stored.intact);
        // A repair needs whole facts.
        if lock(&accounts.facts).all().len() < count {
            accounts = AccountStore::load(store)?;
            unloaded.times.clear();
            unloaded.beginnings.clear();
        }
        *lock(&accounts.unloaded) = unloaded;
        Ok(accounts)
    }

    /// Unloads the messages that have become old while the node was running.
    pub(crate) async fn unload_resolved(&self, now: Ts) {
        let _writing = self.writing.lock().await;
        let mut facts = lock(&self.facts);
        let unloaded = &mut *lock(&self.unloaded);
        if unloaded.store.is_some() {
            for (id, fact) in facts.unload_resolved(now - LOADED_FOR) {
                unloaded.add(unloaded.hasher.hash_one(id), &fact);
            }
        }
    }

    /// Returns an urgent message of any age.
    pub(crate) async fn urgent(&self, id: &MessageId) -> Result<Option<Urgent>, StoreError> {
        let loaded = self.read(|accounts| accounts.urgent.get(id).cloned());
        let stubs = self.stubs_of(id);
        let store = lock(&self.unloaded).store.clone();
        let Some(store) = store.filter(|_| loaded.is_none() && !stubs.is_empty()) else {
            return Ok(loaded);
        };
        let id = id.clone();
        store
            .read(move |reader| reload_urgent(reader, &id, stubs))
            .await
    }

    /// Like [`AccountStore::urgent`], for a caller that is reading the store.
    pub(crate) fn urgent_in(
        &self,
        reader: &Reader,
        id: &MessageId,
    ) -> Result<Option<Urgent>, StoreError> {
        match self.read(|accounts| accounts.urgent.get(id).cloned()) {
            None => reload_urgent(reader, id, self.stubs_of(id)),
            loaded => Ok(loaded),
        }
    }

    /// Returns the unresolved urgent messages, and all that have begun at this time or later. It reads the facts of those
    /// messages only.
    pub(crate) fn urgent_since(
        &self,
        reader: &Reader,
        time: Ts,
    ) -> Result<Vec<Urgent>, StoreError> {
        self.urgent_newest_first(reader, time, Ts(i64::MAX))
            .collect()
    }

    /// Returns those of [`AccountStore::urgent_since`] that have begun by `until`: the newest first, and those of one time
    /// by their ids. It reads a message's facts only when its turn comes.
    pub(crate) fn urgent_newest_first<'a>(
        &'a self,
        reader: &'a Reader,
        since: Ts,
        until: Ts,
    ) -> impl Iterator<Item = Result<Urgent, StoreError>> + 'a {
        // The messages in memory are copied first, so that none is missing if it is unloaded meanwhile.
        let loaded = self.read(|accounts| accounts.urgent.unresolved_or_since(since));
        let wanted = loaded.into_iter().filter(|page| page.since <= until);
        NewestFirst {
            accounts: self,
            reader,
            since,
            until,
            ready: wanted.map(|page| (place_of(&page), page)).collect(),
        }
    }

    /// Returns those of [`AccountStore::urgent_since`] that no fact has resolved, the newest first.
    pub(crate) fn unresolved_urgent(&self, since: Ts) -> Vec<Urgent> {
        let mut pages = self.read(|accounts| accounts.urgent.unresolved_or_since(since));
        pages.retain(|page| !page.is_resolved());
        pages.sort_by_cached_key(place_of);
        pages
    }

    /// Returns whether [`AccountStore::missing_from`] has to wait for the disk.
    pub(crate) fn lacks_unloaded(&self, held: &VersionVector, limit: usize) -> bool {
        lock(&self.facts)
            .missing_from(held)
            .take(limit)
            .any(|fact| is_stub(fact))
    }

    /// Replaces the stubs by their facts. Returns none after an error, so that the peer asks again, or asks another node.
    pub(super) fn reloaded(&self, facts: Vec<Arc<Fact>>) -> Vec<Arc<Fact>> {
        let store = lock(&self.unloaded).store.clone();
        let Some(store) = store.filter(|_| facts.iter().any(|fact| is_stub(fact))) else {
            return facts;
        };
        let whole = store.read_blocking(|reader| reload(reader, facts));
        whole
            .inspect_err(
                |error| tracing::warn!(%error, "cannot read old urgent messages for a peer"),
            )
            .unwrap_or_default()
    }

    fn reload_by_hash(&self, reader: &Reader, hash: u64) -> Result<Option<Urgent>, StoreError> {
        let facts = reload(reader, self.stubs_by_hash(hash))?;
        let changes = facts.iter().filter_map(|fact| urgent_change(fact));
        let id = changes.map(|(id, _)| id).find(|id| self.hash(id) == hash);
        Ok(id.and_then(|id| urgent_among(id, &facts)))
    }

    fn hash(&self, id: &MessageId) -> u64 {
        lock(&self.unloaded).hasher.hash_one(id)
    }

    fn stubs_of(&self, id: &MessageId) -> Vec<Arc<Fact>> {
        self.stubs_by_hash(self.hash(id))
    }

    /// It also returns other facts that have the same times.
    fn stubs_by_hash(&self, hash: u64) -> Vec<Arc<Fact>> {
        let facts = lock(&self.facts);
        let unloaded = lock(&self.unloaded);
        let all = facts.all();
        let times = unloaded
            .times
            .range((hash, Ts(i64::MIN))..=(hash, Ts(i64::MAX)));
        let of_time = |ts: Ts| {
            &all[all.partition_point(|stub| stub.ts < ts)
                ..all.partition_point(|stub| stub.ts <= ts)]
        };
        times.flat_map(|(_, ts)| of_time(*ts)).cloned().collect()
    }
}

fn place_of(page: &Urgent) -> (Reverse<Ts>, MessageId) {
    (Reverse(page.since), page.id.clone())
}

fn is_stub(fact: &Fact) -> bool {
    fact.changes.is_empty()
}

fn reload(reader: &Reader, mut facts: Vec<Arc<Fact>>) -> Result<Vec<Arc<Fact>>, StoreError> {
    for fact in facts.iter_mut().filter(|fact| is_stub(fact)) {
        Arc::make_mut(fact).changes = reader.fact(&fact.origin, fact.seq)?.changes;
    }
    Ok(facts)
}

fn reload_urgent(
    reader: &Reader,
    id: &MessageId,
    stubs: Vec<Arc<Fact>>,
) -> Result<Option<Urgent>, StoreError> {
    Ok(urgent_among(id, &reload(reader, stubs)?))
}

fn urgent_among(id: &MessageId, facts: &[Arc<Fact>]) -> Option<Urgent> {
    let own = facts
        .iter()
        .filter(|fact| urgent_change(fact).is_some_and(|(other, _)| other == id));
    Urgent::new(id, own.map(|fact| (fact.ts, &fact.changes[0])))
}

/// For a fact that is only about an urgent message, returns the message, and whether the fact resolves it.
fn urgent_change(fact: &Fact) -> Option<(&MessageId, bool)> {
    match &fact.changes[..] {
        [
            Change::Urgent { id, .. }
            | Change::UrgentDeferred { id, .. }
            | Change::UrgentReached { id, .. }
            | Change::UrgentUndelivered { id, .. },
        ] => Some((id, false)),
        [Change::UrgentResolved { id, .. }] => Some((id, true)),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::Ordering::Relaxed;

    use chat_protocol::fact::Author;
    use chat_protocol::{RoomKey, RoomName};

    use super::*;
    use crate::store::ManualClock;
    use crate::store::work_meter::WorkMeter;

    const START: Ts = Ts(1_763_800_000_000_000);

    #[tokio::test]
    async fn a_resolved_message_leaves_memory_but_peers_and_its_sender_still_get_it() {
        let folder = tempfile::tempdir().unwrap();
        let (store, _commits) =
            Store::open(folder.path(), folder.path(), "n1", ManualClock::at(START)).unwrap();
        let running = AccountStore::load_recent(&store, START).unwrap();
        let [open, resolved] = ["uidapp.1", "uidapp.2"].map(|id| MessageId::parse(id).unwrap());
        let raise = |id: &MessageId| Change::Urgent {
            cause: Default::default(),
            id: id.clone(),
            room: RoomKey::Room(RoomName::parse("ops").unwrap()),
            people: vec![id.uid()],
            since: None,
        };
        for change in [
            raise(&resolved),
            raise(&open),
            Change::UrgentResolved {
                by: None,
                id: resolved.clone(),
            },
        ] {
            running
                .decide(&store, START, Author::Machine, "", vec![change])
                .await
                .unwrap();
        }
        running.unload_resolved(START + LOADED_FOR).await;
        let nothing = VersionVector::new();
        let later = START + 2 * LOADED_FOR;
        let facts = running.missing_from(&nothing, 9);
        let urgent = running
            .read(|it| it.urgent.get(&resolved).cloned())
            .unwrap();

        running.unload_resolved(later).await;
        for accounts in [running, AccountStore::load_recent(&store, later).unwrap()] {
            assert_eq!(
                accounts.read(|it| [&open, &resolved].map(|id| it.urgent.get(id).is_some())),
                [true, false]
            );
            assert!(accounts.lacks_unloaded(&nothing, 9));
            assert_eq!(accounts.missing_from(&nothing, 9), facts);
            assert_eq!(accounts.urgent(&resolved).await.unwrap().unwrap(), urgent);
        }
    }

    fn raised(id: &str, since: i64) -> Change {
        Change::Urgent {
            cause: Default::default(),
            id: MessageId::parse(id).unwrap(),
            room: RoomKey::Room(RoomName::parse("ops").unwrap()),
            people: Vec::new(),
            since: Some(Ts(since)),
        }
    }

    fn resolved(id: &str) -> Change {
        Change::UrgentResolved {
            by: None,
            id: MessageId::parse(id).unwrap(),
        }
    }

    async fn decide_each(accounts: &AccountStore, store: &Store, changes: Vec<Change>) {
        for change in changes {
            let deciding = accounts.decide(store, START, Author::Machine, "", vec![change]);
            deciding.await.unwrap();
        }
    }

    #[tokio::test]
    async fn loaded_and_unloaded_messages_come_once_and_the_newest_first() {
        let folder = tempfile::tempdir().unwrap();
        let (store, _commits) =
            Store::open(folder.path(), folder.path(), "n1", ManualClock::at(START)).unwrap();
        let running = AccountStore::load_recent(&store, START).unwrap();
        let changes = vec![
            raised("uidapp.late", 9),
            raised("uidapp.c", 5),
            raised("uidapp.b", 5),
            raised("uidapp.a", 5),
            raised("uidapp.twice", 3),
            raised("uidapp.twice", 7),
            raised("uidapp.open", 4),
            raised("uidapp.early", 1),
        ];
        decide_each(&running, &store, changes).await;
        let ended = ["late", "c", "a", "twice", "early"];
        let ends = ended.map(|name| resolved(&format!("uidapp.{name}")));
        decide_each(&running, &store, ends.into()).await;
        let later = START + 2 * LOADED_FOR;
        running.unload_resolved(later).await;
        for accounts in [running, AccountStore::load_recent(&store, later).unwrap()] {
            let pages: Vec<Urgent> = store
                .read_blocking(|reader| {
                    accounts.urgent_newest_first(reader, Ts(2), Ts(8)).collect()
                })
                .unwrap();
            assert_eq!(
                Vec::from_iter(pages.iter().map(|page| page.id.nonce().to_string())),
                ["a", "b", "c", "open", "twice"]
            );
        }
    }

    #[tokio::test]
    async fn a_few_old_messages_cost_a_small_part_of_all() {
        let folder = tempfile::tempdir().unwrap();
        let meter = WorkMeter::install(folder.path());
        let (store, _commits) =
            Store::open(folder.path(), folder.path(), "n1", ManualClock::at(START)).unwrap();
        let accounts = AccountStore::load_recent(&store, START).unwrap();
        for number in 0..60 {
            let id = format!("uidapp.{number}");
            decide_each(&accounts, &store, vec![raised(&id, number), resolved(&id)]).await;
        }
        accounts.unload_resolved(START + 2 * LOADED_FOR).await;
        let allocated = |count: usize| {
            let read = |reader: &Reader| {
                let pages = accounts.urgent_newest_first(reader, Ts(0), Ts(49));
                pages.take(count).collect::<Result<Vec<_>, _>>()
            };
            let pages = meter.count(|| store.read_blocking(read)).unwrap();
            assert_eq!(pages.len(), count);
            meter.allocated.swap(0, Relaxed)
        };
        let all = allocated(50);
        let few = allocated(5);
        assert!(few * 5 < all, "{few} of {all} bytes");
    }

    #[tokio::test]
    async fn an_unloaded_fact_comes_back_with_its_unknown_fields() {
        let json = r#"[{"origin":"n2-a","seq":1,"ts":5,"by":{"as":"machine"},"changes":[{"id":"uidapp.1","kind":"urgent","later":1,"people":[],"room":"ops"}]},{"origin":"n2-a","seq":2,"ts":6,"knew":{"n2-a":1},"by":{"as":"machine"},"changes":[{"id":"uidapp.1","kind":"urgent_resolved","later":2}]}]"#;
        let folder = tempfile::tempdir().unwrap();
        let (store, _commits) =
            Store::open(folder.path(), folder.path(), "n1", ManualClock::at(START)).unwrap();
        let running = AccountStore::load_recent(&store, START).unwrap();
        running
            .take(&store, serde_json::from_str(json).unwrap())
            .await
            .unwrap();
        running.unload_resolved(START).await;
        let nothing = VersionVector::new();
        for accounts in [running, AccountStore::load_recent(&store, START).unwrap()] {
            assert!(accounts.lacks_unloaded(&nothing, 9));
            let sent = accounts.missing_from(&nothing, 9);
            assert_eq!(serde_json::to_string(&sent).unwrap(), json);
        }
    }
}
