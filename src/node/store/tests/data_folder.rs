//! Tests of the data folder, and of folders that the store must reject.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::PathBuf;

use chat_protocol::fact::{Author, Fact};

use super::*;
use crate::store::disk::data_folder::LOG_FILE;
use crate::store::tables::schema::NEWEST_VERSION;

fn open_error(dir: &Path) -> StoreError {
    match Store::open(dir, dir, "n1", ManualClock::at(START)) {
        Ok(_) => panic!("it opens"),
        Err(error) => error,
    }
}

#[tokio::test]
async fn a_second_store_in_the_same_folder_is_refused() {
    let mut node = TestStore::start("n1");
    node.send("one").await;
    let error = open_error(node.dir.path());
    assert_eq!(error, StoreError::InUse(node.dir.path().to_owned()));
    assert!(error.to_string().contains("--data"), "{error}");
    node.send("two").await;
    assert_eq!(node.texts(), ["one", "two"]);
    node.restart("n1").await;
}

#[tokio::test]
async fn only_the_owner_can_access_the_data_folder_and_its_files() {
    let outside = tempfile::tempdir().unwrap();
    let dir = outside.path().join("chat").join("n1");
    let (store, mut commits) =
        Store::open(&dir, outside.path(), "n1", ManualClock::at(START)).unwrap();
    store
        .submit(new_event(ALICE, "1", message_body("x")))
        .await
        .unwrap();
    assert!(commits.next().await.is_some());
    let mode = |path: &Path| fs::metadata(path).unwrap().permissions().mode() & 0o777;
    assert_eq!(mode(&dir), 0o700);
    let files: Vec<PathBuf> = fs::read_dir(&dir)
        .unwrap()
        .map(|entry| entry.unwrap().path())
        .collect();
    assert!(files.len() >= 3, "{files:?}");
    for file in files {
        assert_eq!(mode(&file), 0o600, "{}", file.display());
    }
    store.close().await;
}

#[test]
fn the_error_names_a_data_folder_that_cannot_be_created() {
    let outside = tempfile::tempdir().unwrap();
    let file = outside.path().join("file");
    fs::write(&file, "").unwrap();
    let error = open_error(&file.join("n1"));
    assert!(matches!(error, StoreError::NotWritable { .. }), "{error}");
    assert!(error.to_string().contains("file/n1"), "{error}");
}

#[tokio::test]
async fn a_newer_log_or_another_programs_file_is_refused_and_not_changed() {
    let node = TestStore::start("n1");
    node.store.close().await;
    let log = node.dir.path().join(LOG_FILE);
    let conn = rusqlite::Connection::open(&log).unwrap();
    conn.pragma_update(None, "user_version", NEWEST_VERSION + 1)
        .unwrap();
    drop(conn);
    let error = open_error(node.dir.path());
    assert!(matches!(error, StoreError::Newer { .. }), "{error}");

    let dir = tempfile::tempdir().unwrap();
    let log = dir.path().join(LOG_FILE);
    let conn = rusqlite::Connection::open(&log).unwrap();
    conn.execute_batch("CREATE TABLE recipes (name)").unwrap();
    drop(conn);
    let error = open_error(dir.path());
    assert!(matches!(error, StoreError::NotALog { .. }), "{error}");

    let noise = "not a database, and long enough to be seen as none ".repeat(20);
    fs::write(&log, &noise).unwrap();
    let error = open_error(dir.path());
    assert!(matches!(error, StoreError::NotALog { .. }), "{error}");
    assert_eq!(fs::read_to_string(&log).unwrap(), noise);
}

#[tokio::test]
async fn a_copied_log_begins_a_new_origin_and_keeps_its_history() {
    let mut node = TestStore::start("n1");
    node.send("one").await;
    let origin = node.store.origin();
    node.store.close().await;
    let copy = tempfile::tempdir().unwrap();
    for file in fs::read_dir(node.dir.path()).unwrap() {
        let file = file.unwrap();
        fs::copy(file.path(), copy.path().join(file.file_name())).unwrap();
    }
    let mut copied = TestStore::at(copy, "n1");
    assert_ne!(copied.store.origin(), origin);
    assert_eq!(copied.send("two").await.place.seq, 1);
    assert_eq!(copied.texts(), ["one", "two"]);
    assert_eq!(copied.store.held().get(&origin), 1);
    let second = copied.store.origin();
    let copied = copied.restart("n1").await;
    assert_eq!(copied.store.origin(), second, "and goes on under that one");
}

#[tokio::test]
async fn an_older_log_put_back_into_the_same_file_begins_a_new_origin() {
    let mut node = TestStore::start("n1");
    node.send("one").await;
    let origin = node.store.origin();
    node.store.close().await;
    let log = node.dir.path().join(LOG_FILE);
    let older = fs::read(&log).unwrap();
    let mut node = node.restart("n1").await;
    node.send("two").await;
    assert_eq!(node.store.origin(), origin);
    node.store.close().await;
    fs::write(&log, &older).unwrap();
    let mut node = node.restart("n1").await;
    assert_ne!(
        node.store.origin(),
        origin,
        "somebody may have seen its second place"
    );
    assert_eq!(node.send("three").await.place.seq, 1);
    assert_eq!(node.texts(), ["one", "three"]);
}

#[tokio::test]
async fn an_older_log_that_lacks_only_a_decision_about_people_begins_a_new_origin() {
    let node = TestStore::start("n1");
    let origin = node.store.origin();
    node.store.close().await;
    let log = node.dir.path().join(LOG_FILE);
    let older = fs::read(&log).unwrap();
    let node = node.restart("n1").await;
    let fact = Fact {
        origin: origin.clone(),
        seq: 1,
        ts: START,
        knew: VersionVector::new(),
        by: Author::Machine,
        why: String::new(),
        changes: Vec::new().into(),
    };
    assert!(node.store.store_own_fact(Arc::new(fact)).await.unwrap());
    let node = node.restart("n1").await;
    assert_eq!(node.store.origin(), origin);
    node.store.close().await;
    fs::write(&log, &older).unwrap();
    let node = node.restart("n1").await;
    assert_ne!(
        node.store.origin(),
        origin,
        "another node may have the lost decision"
    );
}

#[test]
fn a_position_that_was_reserved_but_not_committed_is_never_reused() {
    let disk = simulated::SimulatedDisk::new();
    let clock = Arc::new(ManualClock::at(START));
    for killed in [true, false] {
        let mut store = disk.start("n1", clock.clone());
        let origin = store.origin();
        store.begin();
        store
            .submit(new_event(ALICE, "1", message_body("x")))
            .unwrap();
        store.reserve_positions();
        if killed {
            drop(store);
            store = disk.start("n1", clock.clone());
        } else {
            store.roll_back();
        }
        store.begin();
        let (placed, _) = store
            .submit(new_event(ALICE, "1", message_body("x")))
            .unwrap();
        assert_ne!(placed.place.origin, origin, "killed: {killed}");
        assert_eq!((placed.place.seq, placed.repeated), (1, false));
    }
}

#[tokio::test]
async fn another_boot_of_the_machine_begins_a_new_origin() {
    let mut node = TestStore::start("n1");
    node.send("one").await;
    let origin = node.store.origin();
    node.store.close().await;
    let log = node.dir.path().join(LOG_FILE);
    let conn = rusqlite::Connection::open(&log).unwrap();
    conn.execute(
        "UPDATE meta SET value = value || 'x' WHERE key = 'file'",
        [],
    )
    .unwrap();
    drop(conn);
    let node = node.restart("n1").await;
    assert_ne!(node.store.origin(), origin);
}

#[tokio::test]
async fn a_store_can_begin_a_new_origin_if_its_own_log_is_behind() {
    let mut node = TestStore::start("n1");
    node.send("one").await;
    let mut lost = Event::clone(&node.log()[0]);
    lost.seq = 2;
    lost.ts = lost.ts.just_after();
    lost.nonce = Nonce::parse("lost").unwrap();
    let lost = Arc::new(lost);
    let report = node.store.ingest(vec![lost.clone()]).await.unwrap();
    assert!(report.own_ahead && report.stored == 0, "{report:?}");
    let origin = node.store.begin_new_origin().await.unwrap();
    assert_eq!(node.store.origin(), origin);
    let report = node.store.ingest(vec![lost]).await.unwrap();
    assert_eq!((report.own_ahead, report.stored), (false, 1));
    let placed = node.send("two").await;
    assert_eq!((placed.place.origin, placed.place.seq), (origin, 1));
    assert_eq!(node.texts(), ["one", "one", "two"]);
}

#[tokio::test]
async fn a_log_that_was_cut_after_a_crash_is_refused() {
    let mut node = TestStore::start("n1");
    let long = |number: usize| {
        new_event(
            ALICE,
            &number.to_string(),
            message_body(&"long ".repeat(500)),
        )
    };
    node.store
        .submit_all((0..200).map(long).collect())
        .await
        .unwrap();
    node = node.restart("n1").await;
    node.send("only in the write-ahead log").await;
    let crashed = tempfile::tempdir().unwrap();
    for (name, share) in [("log.sqlite3", 2), ("log.sqlite3-wal", 1)] {
        let bytes = std::fs::read(node.dir.path().join(name)).unwrap();
        std::fs::write(crashed.path().join(name), &bytes[..bytes.len() / share]).unwrap();
    }
    let opened = Store::open(
        crashed.path(),
        node.marks_dir.path(),
        "n1",
        node.clock.clone(),
    );
    assert!(matches!(opened, Err(StoreError::Damaged(why)) if why.contains("cut short")));
}
