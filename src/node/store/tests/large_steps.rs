//! Tests of the size of an import's transactions.

use chat_protocol::requests::PIN;
use futures_util::FutureExt;

use super::*;

/// Imports the events, and returns the number of events in each transaction. The writer's thread starts only after
/// `queue` has put its requests behind the import's first one.
async fn transactions(events: Vec<Arc<Event>>, queue: impl FnOnce(&Store)) -> Vec<usize> {
    let dir = tempfile::tempdir().unwrap();
    let marks = tempfile::tempdir().unwrap();
    let (writer, store, mut commits) =
        Store::open_with_writer(dir.path(), marks.path(), "n1", ManualClock::at(START)).unwrap();
    let count = events.len();
    let mut import = std::pin::pin!(store.ingest_in_steps(events));
    assert_eq!(import.as_mut().now_or_never(), None);
    queue(&store);
    writer::spawn(writer, dir.path()).unwrap();
    assert_eq!(import.await, Ok(count));
    store.close().await;
    let committed = std::iter::from_fn(|| commits.try_next());
    committed.map(|events| events.len()).collect()
}

fn send_message(store: &Store) {
    drop(store.submit(new_event(ALICE, "now", message_body("hello"))));
}

#[tokio::test]
async fn an_import_commits_in_large_steps_while_nobody_waits() {
    let probe = |store: &Store| assert_eq!(store.probe_disk().now_or_never(), None);
    let sizes = transactions(imported(16_500), probe).await;
    assert_eq!(sizes, [16_384, 116]);
}

#[tokio::test]
async fn a_persons_message_ends_the_step_and_is_committed_with_it() {
    let sizes = transactions(imported(4_000), send_message).await;
    assert_eq!(sizes, [1_024 + 1, 4_000 - 1_024]);
}

#[tokio::test]
async fn a_step_does_not_end_between_a_message_and_its_pin() {
    let mut events = imported(2_000);
    Arc::make_mut(&mut events[1_024]).body = reaction_body(&id(BOB, "old1024"), PIN, true);
    let sizes = transactions(events, send_message).await;
    assert_eq!(sizes, [1_025 + 1, 2_000 - 1_025]);
}

#[tokio::test]
async fn imported_messages_are_found_while_their_positions_wait_for_the_end_of_the_import() {
    let mut node = TestStore::start("n1");
    node.store.ingest_in_steps(imported(5_000)).await.unwrap();
    node.send("hello").await;
    assert_eq!(node.row_count("identity"), 0);
    let found = node.store.read(|reader| reader.message(&id(BOB, "old7")));
    assert!(found.await.unwrap().is_some());
    node.store.finish_steps().await;
    assert_eq!(node.row_count("identity"), 5_001);
}
