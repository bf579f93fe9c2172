//! Tests that real nodes store facts on disk, and exchange them.

use std::net::SocketAddr;
use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, Instant};

use chat_protocol::cluster_secret::Secret;
use chat_protocol::fact::{Author, Change, Fact, PasswordHash};
use chat_protocol::peer::Incarnation;
use chat_protocol::version::{FLOOR, Requirement, Version};
use chat_protocol::{Origin, Ts, Uid, VersionVector};

use crate::Node;
use crate::accounts::account_store::{DAMAGED_FACTS, FactLog};
use crate::config::{Config, PeerPort};
use crate::replicator::node_handle::NodeHandle;
use crate::shared::{catching_up, versions};
use crate::store::StoreError;

/// The test fails if a decision about a person takes longer than this to reach another node.
const DEADLINE: Duration = Duration::from_secs(10);

async fn start(folder: &Path, name: &str, join: Option<&Node>) -> Node {
    let loopback = SocketAddr::from(([127, 0, 0, 1], 0));
    let config = Config {
        name: name.to_owned(),
        listen: loopback,
        peer: Some(PeerPort {
            address: loopback,
            search: false,
        }),
        join: join
            .and_then(|node| node.peer)
            .iter()
            .map(SocketAddr::to_string)
            .collect(),
        data: folder.join(name),
        marks: folder.join("marks"),
        secret: Secret::new(&[b's'; 32]).unwrap(),
        copies: 1,
        rate: 0,
    };
    Node::start(config).await.unwrap()
}

fn uid(name: &str) -> Uid {
    Uid::parse(name).unwrap()
}

async fn remove(node: &Node, name: &str) {
    let change = Change::Removed {
        uid: uid(name),
        removed: true,
    };
    let shared = &node.shared;
    let made = shared.accounts.decide(
        &shared.store,
        shared.now(),
        Author::Machine,
        "",
        vec![change],
    );
    made.await.unwrap();
    shared.replicator().soft_changed();
}

async fn wait_until_removed(node: &Node, name: &str) {
    let until = Instant::now() + DEADLINE;
    while !node
        .shared
        .accounts
        .read(|accounts| accounts.is_removed(&uid(name)))
    {
        assert!(
            Instant::now() < until,
            "{} does not know of {name}",
            node.name
        );
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
}

#[tokio::test]
async fn facts_reach_all_nodes_and_stay_on_their_disks() {
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    let one = start(folder, "n1", None).await;
    let two = start(folder, "n2", Some(&one)).await;
    remove(&one, "mallory").await;
    wait_until_removed(&two, "mallory").await;
    one.stop().await;

    // The third node joins after the first one has stopped, and still gets the first node's decisions.
    let three = start(folder, "n3", Some(&two)).await;
    wait_until_removed(&three, "mallory").await;
    remove(&three, "trudy").await;
    wait_until_removed(&two, "trudy").await;
    two.stop().await;
    three.stop().await;

    let two = start(folder, "n2", None).await;
    for name in ["mallory", "trudy"] {
        wait_until_removed(&two, name).await;
    }
    two.stop().await;
}

#[tokio::test]
async fn the_floor_is_stored_once_and_is_never_the_first_fact() {
    let folder = tempfile::tempdir().unwrap();
    let node = start(folder.path(), "n1", None).await;
    let shared = &node.shared;
    versions::record_floor(shared).await;
    assert!(shared.accounts.held().is_empty());
    remove(&node, "mallory").await;
    versions::record_floor(shared).await;
    assert!(shared.accounts.gate.is_stored(FLOOR.version));
    let held = shared.accounts.held();
    versions::record_floor(shared).await;
    assert_eq!(shared.accounts.held(), held);
    node.stop().await;
}

#[tokio::test]
async fn a_feature_that_needs_a_later_version_names_the_node_that_lacks_it() {
    let folder = tempfile::tempdir().unwrap();
    let one = start(folder.path(), "n1", None).await;
    let two = start(folder.path(), "n2", Some(&one)).await;
    two.shared.accounts.current().await;
    let version = Version::of_server("chat/99.0.0");
    let needs = Requirement { version, ..FLOOR };
    let refusal = two.shared.require_versions(needs, "flying").await;
    assert!(
        refusal
            .unwrap_err()
            .message
            .contains("upgraded: the node n1")
    );
    assert!(two.shared.accounts.held().is_empty());
    two.stop().await;
    one.stop().await;
}

#[tokio::test]
async fn a_node_lets_nobody_in_before_it_has_the_facts_of_the_others() {
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    let one = start(folder, "n1", None).await;
    remove(&one, "mallory").await;
    let knows = |node: &Node, name: &str| {
        let removed = node.shared.accounts.read(|all| all.is_removed(&uid(name)));
        assert!(removed, "{} lets {name} in", node.name);
    };
    for number in 2..12 {
        let name = format!("n{number}");
        let new = start(folder, &name, Some(&one)).await;
        new.shared.accounts.current().await;
        knows(&new, "mallory");
        new.stop().await;
        let lately = format!("removed{number}");
        remove(&one, &lately).await;
        let restarted = start(folder, &name, Some(&one)).await;
        restarted.shared.accounts.current().await;
        knows(&restarted, &lately);
        restarted.stop().await;
    }
    one.stop().await;
}

#[tokio::test]
async fn a_node_hands_on_a_change_that_it_does_not_know_and_applies_it_after_its_upgrade() {
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    let one = start(folder, "n1", None).await;
    // The node holds this removal as an older version would, which does not know its kind. A node that reads it from a
    // link or from the disk acts as the upgraded version.
    let removal = Change::Removed {
        uid: uid("mallory"),
        removed: true,
    };
    let unknown = Change::Unknown(serde_json::to_value(removal).unwrap());
    let made = one.shared.decide(Author::Machine, "", vec![unknown]);
    made.await.unwrap();
    let two = start(folder, "n2", Some(&one)).await;
    wait_until_removed(&two, "mallory").await;
    two.stop().await;
    one.stop().await;

    let one = start(folder, "n1", None).await;
    wait_until_removed(&one, "mallory").await;
    one.stop().await;
}

#[tokio::test]
async fn unknown_fields_outlast_a_restart_and_reach_the_next_node() {
    let json = r#"{"origin":"n9-a","seq":1,"ts":5,"by":{"as":"machine"},"changes":[{"kind":"removed","uid":"mallory","removed":true,"later":1},{"kind":"imported","person":{"uid":"uidbob","name":"bob","later":[2]}},{"kind":"team","later":3},{"kind":"portrait","size":4}]}"#;
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    let one = start(folder, "n1", None).await;
    let facts = vec![serde_json::from_str(json).unwrap()];
    one.shared
        .accounts
        .take(&one.shared.store, facts)
        .await
        .unwrap();
    one.stop().await;

    let one = start(folder, "n1", None).await;
    let two = start(folder, "n2", Some(&one)).await;
    wait_until_removed(&two, "mallory").await;
    let origin = Origin::parse("n9-a").unwrap();
    let stored = two
        .shared
        .store
        .read(move |reader| reader.fact(&origin, 1))
        .await;
    assert_eq!(serde_json::to_string(&stored.unwrap()).unwrap(), json);
    two.stop().await;
    one.stop().await;
}

struct FullDisk;

impl FactLog for FullDisk {
    fn origin(&self) -> Origin {
        Origin::parse("n2-aaaa").unwrap()
    }

    async fn store_own_fact(&self, _: Arc<Fact>) -> Result<bool, StoreError> {
        Err(StoreError::Unavailable("the disk is full".to_owned()))
    }

    async fn store_facts(&self, _: Vec<Arc<Fact>>) -> Result<(), StoreError> {
        Err(StoreError::Unavailable("the disk is full".to_owned()))
    }
}

#[tokio::test]
async fn facts_that_a_full_disk_has_refused_are_stored_before_the_next_events() {
    let folder = tempfile::tempdir().unwrap();
    let one = start(folder.path(), "n1", None).await;
    let two = start(folder.path(), "n2", None).await;
    let handle = |node: &Node| NodeHandle::new(&node.shared, Incarnation(1));
    remove(&one, "uidbob").await;
    let facts = handle(&one).facts_missing_from(&VersionVector::new(), 10);
    let accounts = &two.shared.accounts;
    assert!(accounts.take(&FullDisk, facts).await.is_err());
    let knows = || accounts.read(|accounts| accounts.is_removed(&uid("uidbob")));
    assert!(!knows());
    handle(&two).ingest(Vec::new()).await.unwrap();
    assert!(knows());
    one.stop().await;
    two.stop().await;
}

/// Changes the bytes of a stopped node's log file, as a failing disk does.
fn damage(folder: &Path, name: &str, from: &str, to: &str) {
    let path = folder.join(name).join("log.sqlite3");
    let mut log = std::fs::read(&path).unwrap();
    let places = (0..log.len()).filter(|at| log[*at..].starts_with(from.as_bytes()));
    let places: Vec<usize> = places.collect();
    assert!(!places.is_empty(), "the log has no {from}");
    for at in places {
        log[at..at + to.len()].copy_from_slice(to.as_bytes());
    }
    std::fs::write(path, log).unwrap();
}

#[tokio::test]
async fn a_node_with_a_damaged_fact_serves_nobody_until_a_peer_has_sent_it_again() {
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    let one = start(folder, "n1", None).await;
    let two = start(folder, "n2", Some(&one)).await;
    remove(&one, "mallory").await;
    wait_until_removed(&two, "mallory").await;
    one.stop().await;
    // Only the damaged node has this fact, which depends on the damaged one.
    remove(&two, "trudy").await;
    two.stop().await;
    damage(folder, "n2", "mallory", "mallorx");

    let two = start(folder, "n2", None).await;
    let accounts = &two.shared.accounts;
    let store = &two.shared.store;
    accounts.set_current();
    assert!(!accounts.is_current());
    let decided = accounts.decide(store, two.shared.now(), Author::Machine, "", Vec::new());
    let refusal = decided.await.unwrap_err().to_string();
    assert!(refusal.contains("chat restore"), "{refusal}");
    catching_up::first_verdict(&two.shared).await;
    assert_eq!(two.shared.catch_up.alarm().unwrap().text, DAMAGED_FACTS);

    let one = start(folder, "n1", Some(&two)).await;
    wait_until_removed(&two, "mallory").await;
    wait_until_removed(&one, "trudy").await;
    two.shared.accounts.current().await;
    let on_disk = two.shared.store.read(|reader| reader.facts()).await;
    let is_removal = |fact: &Arc<Fact>| matches!(fact.changes[..], [Change::Removed { .. }]);
    assert_eq!(on_disk.unwrap().into_iter().filter(is_removal).count(), 2);
    one.stop().await;
    two.stop().await;
}

#[tokio::test]
async fn a_joining_node_calculates_the_accounts_once() {
    let folder = tempfile::tempdir().unwrap();
    let one = start(folder.path(), "n1", None).await;
    let origin = Origin::parse("n0-aaaa").unwrap();
    let removal = |seq: u64| Fact {
        origin: origin.clone(),
        seq,
        ts: Ts(seq as i64),
        knew: [(origin.clone(), seq - 1)].into_iter().collect(),
        by: Author::Machine,
        why: String::new(),
        changes: vec![Change::Removed {
            uid: uid(&format!("user{seq}")),
            removed: true,
        }]
        .into(),
    };
    let facts = (1..=1200).map(removal).map(Arc::new).collect();
    let accounts = &one.shared.accounts;
    let store = &one.shared.store;
    accounts.take(store, facts).await.unwrap();

    let two = start(folder.path(), "n2", None).await;
    let handle = NodeHandle::new(&two.shared, Incarnation(1));
    let mut received = VersionVector::new();
    for _ in 0..2 {
        let part = accounts.missing_from(&received, 500);
        received = handle.collect_facts(&part).unwrap();
        assert!(handle.collect_facts(&part).is_none() && handle.facts_held().is_empty());
    }
    let rest = accounts.missing_from(&received, 500);
    handle.take_facts(rest).await.unwrap();
    assert_eq!(handle.facts_held(), accounts.held());
    assert_eq!(handle.facts_revision(), 1);
    one.stop().await;
    two.stop().await;
}

#[tokio::test]
async fn a_replaced_password_hash_leaves_the_tables_of_all_nodes() {
    let folder = tempfile::tempdir().unwrap();
    let one = start(folder.path(), "n1", None).await;
    let two = start(folder.path(), "n2", Some(&one)).await;
    let password = |hash: &str| Change::Password {
        uid: uid("alice"),
        hash: PasswordHash(hash.to_owned()),
        replaces_lost_on: None,
    };
    for hash in ["first", "second"] {
        let by = Author::Self_ { uid: uid("alice") };
        one.shared
            .decide(by, "", vec![password(hash)])
            .await
            .unwrap();
        remove(&one, hash).await;
        wait_until_removed(&two, hash).await;
    }
    let until = Instant::now() + DEADLINE;
    for node in [one, two] {
        let stored = async || {
            node.shared
                .store
                .read(|reader| reader.facts())
                .await
                .unwrap()
        };
        while stored().await[0].changes[..] != [password("")] {
            assert!(Instant::now() < until, "{} keeps the hash", node.name);
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
        assert_eq!(stored().await[2].changes[..], [password("second")]);
        node.stop().await;
    }
}
