//! Tests the reads that pass over damage.

use super::*;

const TEXTS: [&str; 3] = ["first", "second", "third"];

async fn store_after(damage: &str) -> TestStore {
    let mut store = TestStore::start("n1");
    for text in TEXTS {
        store.send(text).await;
    }
    let first = id(ALICE, "first");
    store.apply("edit", edit_body(&first, "edited")).await;
    store
        .apply("react", reaction_body(&first, "✅", true))
        .await;
    store.restart_after(damage).await
}

/// Returns the texts that a webhook gets, and the number of skipped events.
fn replayed(store: &Store) -> (Vec<String>, u64) {
    let mut since = VersionVector::new();
    let mut messages = Vec::new();
    let mut skipped = 0;
    loop {
        let read = store.read_blocking(|it| it.replay_readable(&lobby(), &since, &store.held()));
        let (replay, unreadable) = read.unwrap();
        for item in replay.items {
            if let Outcome::Message(message) = item.outcome {
                messages.push(message);
            }
        }
        since = replay.since;
        skipped += unreadable;
        if !replay.more {
            return (texts(&messages), skipped);
        }
    }
}

#[tokio::test]
async fn an_unreadable_event_is_skipped_and_raises_the_alarm() {
    let node = store_after("UPDATE events SET uid = '?' WHERE text = 'second'").await;
    let (texts, skipped) = replayed(&node.store);
    assert_eq!((texts, skipped), (vec!["edited".into(), "third".into()], 1));
    assert!(node.store.is_damaged());
}

#[tokio::test]
async fn a_message_is_read_without_its_unreadable_reactions() {
    let node = store_after("UPDATE reactions SET ts = 'never'").await;
    assert_eq!(replayed(&node.store).0, ["edited", "second", "third"]);
    assert!(node.store.is_damaged());
}

#[tokio::test]
async fn damage_among_the_newest_messages_hides_no_later_one_and_passes_none_off_as_unknown() {
    let as_after_a_crash = "DELETE FROM identity; UPDATE origins SET identified = 0";
    let damage =
        format!("{as_after_a_crash}; UPDATE events SET ts = 'never' WHERE text = 'second'");
    let node = store_after(&damage).await.restart("n1").await;
    let read = |nonce| node.store.read_blocking(|it| it.message(&id(ALICE, nonce)));
    assert!(matches!(read("third"), Ok(Some(_))));
    assert!(matches!(read("second"), Err(StoreError::Damaged(_))));
}

#[tokio::test]
async fn the_newest_page_ends_before_an_unreadable_message() {
    let node = store_after("UPDATE events SET uid = '?' WHERE seq = 1").await;
    let held = node.store.held();
    let page = node
        .store
        .read_blocking(|it| it.newest_readable(&[lobby()], 50, &held));
    let page = page.unwrap();
    assert_eq!(
        (texts(&page.messages), page.more),
        (vec!["third".into()], true)
    );
}
