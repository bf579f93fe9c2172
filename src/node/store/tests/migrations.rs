//! Tests of the migrations on the files that `tests/releases/` lacks: formats without a release, damaged files, and files
//! that have gone back to an earlier version.

use std::path::PathBuf;

use rusqlite::Connection;

use super::*;
use crate::store::disk::data_folder::LOG_FILE;
use crate::store::migrations::open_unmigrated;

/// A fact as formats 3 and 4 stored it.
const REMOVAL: &str = r#"{"origin":"n2-a","seq":1,"ts":5,"by":{"as":"machine"},"changes":[{"kind":"removed","uid":"carol","removed":true}]}"#;

/// Returns a closed store, whose file `sql` has turned into one that has had no step.
async fn older_store(sql: &str) -> TestStore {
    let mut node = TestStore::start("n1");
    node.apply("first", message_body("ask @bob")).await;
    node.store.close().await;
    let conn = Connection::open(file(&node)).unwrap();
    conn.execute_batch("DELETE FROM meta WHERE key = 'migrations'")
        .unwrap();
    conn.execute_batch(sql).unwrap();
    node
}

async fn store_with_fact(json: &str) -> TestStore {
    older_store(&format!(
        "INSERT INTO origins (oid, name) VALUES (9, 'n2-a'); INSERT INTO facts VALUES (9, 1, '{json}');
         PRAGMA user_version = 3"
    ))
    .await
}

fn file(node: &TestStore) -> PathBuf {
    node.dir.path().join(LOG_FILE)
}

fn pragma(node: &TestStore, name: &str) -> i64 {
    let conn = Connection::open(file(node)).unwrap();
    conn.pragma_query_value(None, name, |row| row.get(0))
        .unwrap()
}

#[tokio::test]
async fn a_log_of_format_1_opens_and_knows_its_messages() {
    let node =
        older_store("ALTER TABLE origins DROP COLUMN identified; PRAGMA user_version = 1").await;
    let mut node = node.restart("n1").await;
    node.send("one").await;
    let mut node = node.restart("n1").await;
    assert!(node.send("one").await.repeated);
    assert!(node.apply("first", message_body("again")).await.repeated);
    assert_eq!(node.texts(), ["ask @bob", "one"]);
    assert_eq!(pragma(&node, "user_version"), 9);
}

#[tokio::test]
async fn the_devices_of_format_3_get_their_missing_column() {
    let node = older_store(
        "ALTER TABLE soft_devices DROP COLUMN exposed; PRAGMA user_version = 3;
         INSERT INTO soft_devices VALUES ('alice', 1, 2, '192.0.2.1', 'laptop', 99)",
    )
    .await;
    let node = node.restart("n1").await;
    let devices = node.store.read(|log| log.devices(&uid("alice"))).await;
    assert_eq!(devices.unwrap()[0].name, "laptop");
}

#[tokio::test]
async fn the_mentions_that_version_0_3_0_has_let_expire_are_forgotten() {
    let node =
        older_store("CREATE INDEX texts_with_at_sign ON events (rid, ts); DELETE FROM timeline")
            .await;
    assert_eq!(node.restart("n1").await.row_count("mentions"), 0);
}

#[tokio::test]
async fn a_fact_gets_a_checksum_only_if_it_shows_no_damage() {
    for (from, to, is_intact) in [
        ("", "", true),
        (r#":"removed""#, r#":"portrait""#, true),
        (r#""removed":"#, r#""removee":"#, false),
        (r#":"removed""#, r#":"removee""#, false),
        ("kind", "kine", false),
        ("n2-a", "n2-b", false),
        (r#""ts":5"#, r#""ts":5,"knew":{"n3-a":1}"#, false),
        ("]}", "]", false),
    ] {
        let node = store_with_fact(&REMOVAL.replace(from, to))
            .await
            .restart("n1")
            .await;
        let stored = node.store.read(|log| log.stored_facts()).await.unwrap();
        let counts = (stored.intact.len(), stored.damaged.len());
        assert_eq!(counts, if is_intact { (1, 0) } else { (0, 1) }, "{to}");
    }
}

#[tokio::test]
async fn a_step_runs_only_once() {
    let node = store_with_fact(REMOVAL).await.restart("n1").await;
    let node = node
        .restart_after(&format!("UPDATE facts SET json = '{REMOVAL}'"))
        .await;
    assert!(node.store.read(|log| log.facts()).await.is_err());
}

#[tokio::test]
async fn the_count_of_a_later_release_is_kept() {
    let node = older_store("INSERT INTO meta VALUES ('migrations', 1000)").await;
    let node = node.restart("n1").await;
    assert_eq!(
        node.row_count("meta WHERE key = 'migrations' AND value = '1000'"),
        1
    );
}

#[tokio::test]
async fn a_failed_step_leaves_the_file_as_it_was() {
    let node = older_store(
        "DROP TABLE facts; PRAGMA user_version = 2;
         CREATE TRIGGER full_disk BEFORE INSERT ON meta BEGIN SELECT raise(FAIL, 'full'); END",
    )
    .await;
    assert!(schema::open_writer(&file(&node)).is_err());
    assert_eq!(pragma(&node, "user_version"), 2);
    let conn = Connection::open(file(&node)).unwrap();
    assert!(!conn.table_exists(None, "facts").unwrap());
}

#[tokio::test]
async fn a_failed_rewrite_stops_no_start_and_is_tried_again() {
    let node = TestStore::start("n1");
    node.store.close().await;
    assert_eq!(pragma(&node, "auto_vacuum"), schema::INCREMENTAL_VACUUM);
    // The lock makes the rewrite fail, as a full disk does.
    let other = Connection::open(file(&node)).unwrap();
    other
        .execute_batch("PRAGMA auto_vacuum = NONE; VACUUM; BEGIN IMMEDIATE")
        .unwrap();
    schema::open_writer(&file(&node)).unwrap();
    drop(other);
    assert_eq!(pragma(&node, "auto_vacuum"), 0);
    let node = node.restart("n1").await;
    assert_eq!(pragma(&node, "auto_vacuum"), schema::INCREMENTAL_VACUUM);
}

#[tokio::test]
async fn the_facts_of_an_unmigrated_log_are_read_without_changing_it() {
    for (node, count) in [
        (older_store("DROP TABLE facts").await, 0),
        (store_with_fact(REMOVAL).await, 1),
    ] {
        let before = std::fs::read(file(&node)).unwrap();
        let facts = open_unmigrated(&file(&node)).unwrap().facts();
        assert_eq!(facts.unwrap().len(), count);
        assert!(std::fs::read(file(&node)).unwrap() == before);
    }
}
