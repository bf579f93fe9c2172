//! Tests that the store writes each message of a local user once, in order and durably, and that the message becomes
//! visible only after the commit.

use std::time::Duration;

use super::*;

#[tokio::test]
async fn messages_are_still_there_after_a_restart() {
    let mut node = TestStore::start("n1");
    let first = node.send("one").await;
    node.send("two").await;
    let origin = node.store.origin();
    let mut node = node.restart("n1").await;
    assert_eq!(
        node.store.origin(),
        origin,
        "the same file in the same boot"
    );
    let third = node.send("three").await;
    assert_eq!(node.texts(), ["one", "two", "three"]);
    assert_eq!((first.place.seq, third.place.seq), (1, 3));
    assert!(third.place.ts > first.place.ts);
}

#[tokio::test]
async fn a_message_sent_again_with_the_same_nonce_is_stored_once() {
    let mut node = TestStore::start("n1");
    let first = node
        .submit(new_event(ALICE, "n", message_body("one")))
        .await
        .unwrap();
    let mut elsewhere = new_event(ALICE, "n", message_body("another text"));
    elsewhere.room = RoomKey::Room(RoomName::parse("ops").unwrap());
    let again = node.submit(elsewhere).await.unwrap();
    assert_eq!(
        again,
        WriteReceipt {
            repeated: true,
            ..first
        }
    );
    node.submit(new_event(BOB, "n", message_body("bob's")))
        .await
        .unwrap();
    assert_eq!(node.texts(), ["one", "bob's"]);
    assert_eq!(node.committed().len(), 2);
}

#[tokio::test]
async fn pipelined_messages_keep_the_order_in_which_they_were_handed_in() {
    let mut node = TestStore::start("n1");
    let nonces: Vec<String> = (0..3_000).map(|n| n.to_string()).collect();
    let tickets: Vec<PendingReceipt> = nonces
        .iter()
        .map(|nonce| {
            node.store
                .submit(new_event(ALICE, nonce, message_body(nonce)))
        })
        .collect();
    let mut last = 0;
    for ticket in tickets {
        let seq = ticket.await.unwrap().place.seq;
        assert_eq!(seq, last + 1);
        last = seq;
    }
    let committed = node.committed();
    let shown: Vec<_> = committed
        .iter()
        .map(|c| c.event.nonce.to_string())
        .collect();
    assert_eq!(shown, nonces);
    let figures = node.store.figures();
    assert!(
        figures.commits < 3_000 / 2,
        "grouped into {} transactions",
        figures.commits
    );
    assert_eq!((figures.events, figures.queue), (3_000, 0));
}

#[tokio::test]
async fn a_committed_message_comes_with_the_view_that_clients_get() {
    let mut node = TestStore::start("n1");
    let placed = node.send("hello").await;
    let committed = node.committed();
    let [item] = committed.as_slice() else {
        panic!("{committed:?}")
    };
    let Outcome::Message(view) = &item.outcome else {
        panic!("{item:?}")
    };
    assert!(item.local);
    assert_eq!(
        (&view.id, view.text.as_deref(), view.room.as_str()),
        (&placed.id, Some("hello"), "lobby")
    );
    assert_eq!(
        &node.newest(1).messages,
        std::slice::from_ref(view),
        "read back as it was shown"
    );
}

#[tokio::test]
async fn a_message_gets_a_later_timestamp_than_those_its_writer_has_seen() {
    let mut node = TestStore::start("n1");
    let mut answer = new_event(ALICE, "1", message_body("answer"));
    answer.after = Some(START + Duration::from_secs(7));
    let placed = node.submit(answer).await.unwrap();
    assert_eq!(placed.place.ts, START + Duration::from_micros(7_000_001));
    let next = node.send("next").await;
    assert!(next.place.ts > placed.place.ts);
}

#[tokio::test]
async fn a_full_queue_says_so_at_once_and_a_reserved_slot_waits() {
    let node = TestStore::start("n1");
    // The test does not drain the channel of commits yet, so the writer's thread blocks once that channel is full. Its
    // request queue then fills up, and the store refuses the next message as `Busy`.
    let mut tickets = Vec::new();
    let mut busy = false;
    for n in 0..QUEUE_MAX * 12 {
        let nonce = n.to_string();
        let mut ticket = node
            .store
            .submit(new_event(ALICE, &nonce, message_body("x")));
        let waker = std::task::Waker::noop();
        let first_look = Pin::new(&mut ticket).poll(&mut Context::from_waker(waker));
        if let Poll::Ready(Err(error)) = first_look {
            assert_eq!(error, StoreError::Busy);
            busy = true;
            break;
        }
        tickets.push(ticket);
    }
    assert!(busy, "{} new_events were queued", tickets.len());
    let TestStore {
        store, mut commits, ..
    } = node;
    let drain = tokio::spawn(async move { while commits.next().await.is_some() {} });
    let slot = store.reserve().await.unwrap();
    slot.submit(new_event(BOB, "b", message_body("waited")))
        .await
        .unwrap();
    for ticket in tickets {
        if let Err(error) = ticket.await {
            panic!("{error}");
        }
    }
    store.close().await;
    drain.await.unwrap();
}

#[tokio::test]
async fn events_submitted_together_are_stored_in_one_transaction() {
    let mut node = TestStore::start("n1");
    let new_events = (0..5_000).map(|n| new_event(ALICE, &n.to_string(), message_body("x")));
    let placed = node.store.submit_all(new_events.collect()).await.unwrap();
    assert_eq!(placed.len(), 5_000);
    assert_eq!(placed[4_999].as_ref().unwrap().place.seq, 5_000);
    assert_eq!(node.store.figures().commits, 1);
    assert_eq!(node.committed().len(), 5_000);
}

#[tokio::test]
async fn a_closed_store_takes_nothing_more() {
    let node = TestStore::start("n1");
    let queued = node
        .store
        .submit(new_event(ALICE, "1", message_body("just in time")));
    node.store.close().await;
    assert!(queued.await.is_ok());
    let late = node
        .store
        .submit(new_event(ALICE, "2", message_body("too late")))
        .await;
    assert_eq!(late, Err(StoreError::Closed));
    let read = node.store.read(|reader| reader.held()).await;
    assert_eq!(read, Err(StoreError::Closed));
}
