//! Monitoring can raise and resolve thousands of urgent messages a year. Their facts stay on the disk, and the node reads
//! them again only for a peer that lacks them, or when a sender repeats a request.

use std::collections::{BTreeSet, HashMap, HashSet};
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
    hasher: RandomState,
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
                    unloaded.times.insert((hash, fact.ts));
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
                unloaded
                    .times
                    .insert((unloaded.hasher.hash_one(id), fact.ts));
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

    /// Returns the unresolved urgent messages, and all that have begun at this time or later, in no order. It reads the
    /// facts of that time only.
    pub(crate) fn urgent_since(
        &self,
        reader: &Reader,
        time: Ts,
    ) -> Result<Vec<Urgent>, StoreError> {
        // Both come from one moment, or a message that is being unloaded could be missing.
        let (mut pages, stubs) = {
            let facts = lock(&self.facts);
            let all = facts.all();
            let recent = &all[all.partition_point(|fact| fact.ts < time)..];
            let stubs = recent.iter().filter(|fact| is_stub(fact)).cloned();
            (
                facts.accounts().urgent.unresolved_or_since(time),
                Vec::from_iter(stubs),
            )
        };
        let unloaded = reload(reader, stubs)?;
        let mut changes = HashMap::<_, Vec<_>>::new();
        for fact in &unloaded {
            if let Some((id, _)) = urgent_change(fact) {
                changes
                    .entry(id)
                    .or_default()
                    .push((fact.ts, &fact.changes[0]));
            }
        }
        // A message that has begun earlier lacks its first fact here.
        let reloaded = changes
            .into_iter()
            .filter_map(|(id, changes)| Urgent::new(id, changes.into_iter()));
        pages.extend(reloaded.filter(|page| page.since >= time));
        Ok(pages)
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

    fn stubs_of(&self, id: &MessageId) -> Vec<Arc<Fact>> {
        let facts = lock(&self.facts);
        let unloaded = lock(&self.unloaded);
        let all = facts.all();
        let hash = unloaded.hasher.hash_one(id);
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
    let mut facts = reload(reader, stubs)?;
    facts.retain(|fact| urgent_change(fact).is_some_and(|(other, _)| other == id));
    Ok(Urgent::new(
        id,
        facts.iter().map(|fact| (fact.ts, &fact.changes[0])),
    ))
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
    use chat_protocol::fact::Author;
    use chat_protocol::{RoomKey, RoomName};

    use super::*;
    use crate::store::ManualClock;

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
