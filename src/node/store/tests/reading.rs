//! Tests of what clients and other nodes read from the store: pages of a room's history, messages that a client missed,
//! unread counts, and the list of rooms.

use std::time::Duration;

use chat_protocol::MessageId;
use chat_protocol::time::HOUR;

use super::*;

impl TestStore {
    async fn send_many(&mut self, count: usize) -> Vec<MessageId> {
        let texts = (0..count).map(|n| n.to_string());
        let new_events = texts
            .map(|text| new_event(ALICE, &text, message_body(&text)))
            .collect();
        self.submit_all(new_events).await
    }

    /// Stores all events in one transaction.
    async fn submit_all(&mut self, new_events: Vec<NewEvent>) -> Vec<MessageId> {
        self.clock.advance(Duration::from_secs(1));
        let placed = self.store.submit_all(new_events).await.unwrap();
        self.committed();
        placed.into_iter().map(|p| p.unwrap().id).collect()
    }

    fn since(&self, since: &VersionVector, limit: usize) -> SincePage {
        let held = self.store.held();
        let page = self
            .store
            .read_blocking(|reader| reader.since(&lobby(), since, limit, &held));
        page.unwrap()
    }

    /// Reads all pages of missed messages, and returns the messages' ids in the order in which they came.
    fn catch_up(&self, mut since: VersionVector, limit: usize) -> Vec<MessageId> {
        let mut ids = Vec::new();
        for _ in 0..1_000 {
            let page = self.since(&since, limit);
            assert!(
                page.since.includes(&since) && page.messages.len() <= limit,
                "{page:?}"
            );
            ids.extend(page.messages.into_iter().map(|m| m.id));
            since = page.since;
            if !page.more {
                assert_eq!(since, self.store.held());
                return ids;
            }
        }
        panic!("it does not come to an end");
    }

    fn before(&self, ts: Ts, limit: usize) -> Page {
        let held = self.store.held();
        let page = self
            .store
            .read_blocking(|reader| reader.before(&lobby(), ts, limit, &held));
        page.unwrap()
    }

    fn after(&self, ts: Ts, limit: usize) -> Page {
        let held = self.store.held();
        let page = self
            .store
            .read_blocking(|reader| reader.after(&lobby(), ts, limit, &held));
        page.unwrap()
    }
}

fn assert_unique(mut ids: Vec<MessageId>) -> usize {
    let all = ids.len();
    ids.sort();
    ids.dedup();
    assert_eq!(ids.len(), all, "something came twice");
    all
}

#[tokio::test]
async fn paging_back_and_forth_shows_each_message_once_and_in_order() {
    let mut node = TestStore::start("n1");
    node.send_many(25).await;
    let newest = node.newest(10);
    assert!(newest.more);
    assert_eq!(texts(&newest.messages)[..2], ["15", "16"]);
    let older = node.before(newest.messages[0].ts, 10);
    assert_eq!(texts(&older.messages)[..2], ["5", "6"]);
    let oldest = node.before(older.messages[0].ts, 10);
    assert_eq!((oldest.messages.len(), oldest.more), (5, false));
    let forth = node.after(oldest.messages[4].ts, 20);
    assert_eq!((forth.messages.len(), forth.more), (20, false));
    assert_eq!(texts(&forth.messages)[0], "5");
    assert_eq!(node.newest(0).messages.len(), 0);
    assert!(node.newest(0).more);
}

#[tokio::test]
async fn a_page_of_history_can_end_at_a_given_message() {
    let mut node = TestStore::start("n1");
    let ids = node.send_many(25).await;
    let held = node.store.held();
    let up_to = |room: RoomKey, id: &MessageId| {
        node.store
            .read_blocking(|reader| reader.up_to(&room, id, 10, &held))
    };
    let page = up_to(lobby(), &ids[12]).unwrap();
    assert_eq!(
        texts(&page.messages),
        ["3", "4", "5", "6", "7", "8", "9", "10", "11", "12"]
    );
    assert!(page.more);
    let elsewhere = RoomKey::Room(RoomName::parse("ops").unwrap());
    let unknown = MessageId::parse("k7q2m4.never").unwrap();
    for refused in [up_to(elsewhere, &ids[12]), up_to(lobby(), &unknown)] {
        assert_eq!(refused, Err(StoreError::NoSuchMessage));
    }
}

#[tokio::test]
async fn a_page_has_at_most_200_messages_and_never_splits_equal_timestamps() {
    let mut node = TestStore::start("n1");
    let ids = node.send_many(201).await;
    assert_eq!(node.newest(1_000).messages.len(), 200);
    // Three other nodes have written a message with the same timestamp as the last message here. A page contains all
    // four, even if the client requested fewer.
    let first = node.before(Ts(i64::MAX), 1).messages[0].ts;
    let mut events = Vec::new();
    for number in 2..5 {
        let mut event = Event::clone(&node.log()[0]);
        event.origin = Origin::parse(&format!("n{number}-x")).unwrap();
        event.ts = first;
        event.nonce = Nonce::parse(&format!("tie{number}")).unwrap();
        events.push(Arc::new(event));
    }
    node.store.ingest(events).await.unwrap();
    let tie = node.newest(2);
    assert_eq!((tie.messages.len(), tie.more), (4, true));
    assert_eq!(tie.messages[0].id, ids[200], "n1 before n2 before n3");
    assert_eq!(node.after(first.just_before(), 1).messages.len(), 4);
}

#[tokio::test]
async fn a_page_of_long_texts_ends_early() {
    let mut node = TestStore::start("n1");
    let long = "😀".repeat(4_000);
    for n in 0..40 {
        node.submit(new_event(ALICE, &n.to_string(), message_body(&long)))
            .await
            .unwrap();
    }
    for page in [node.newest(200), node.after(Ts(0), 200)] {
        assert_eq!((page.messages.len(), page.more), (17, true), "256 KiB");
    }
    let ids = node.catch_up(VersionVector::new(), 200);
    assert_eq!(assert_unique(ids), 40);
}

#[tokio::test]
async fn readers_see_no_messages_beyond_the_published_position() {
    let mut node = TestStore::start("n1");
    node.send_many(3).await;
    let bound = node.store.held();
    let id = node.send("not yet shown").await.id;
    let (newest, since, unread) = node
        .store
        .read_blocking(|reader| {
            Ok((
                reader.newest(&lobby(), 50, &bound)?,
                reader.since(&lobby(), &VersionVector::new(), 50, &bound)?,
                reader.unread(&lobby(), &uid(BOB), &VersionVector::new(), &bound, 1_000)?,
            ))
        })
        .unwrap();
    assert!(
        newest
            .messages
            .iter()
            .chain(&since.messages)
            .all(|m| m.id != id)
    );
    assert_eq!(
        (newest.messages.len(), since.messages.len(), unread),
        (3, 3, 3)
    );
    assert_eq!(since.since, bound);
}

#[tokio::test]
async fn old_messages_with_new_reactions_come_once_each_in_the_missed_pages() {
    let mut node = TestStore::start("n1");
    let ids = node.send_many(300).await;
    let seen = node.store.held();
    for (round, emoji) in ["👍", "🎉", "👀"].into_iter().enumerate() {
        let reactions = ids.iter().enumerate().map(|(n, id)| {
            let nonce = format!("{round}-{n}");
            new_event(BOB, &nonce, reaction_body(id, emoji, true))
        });
        node.submit_all(reactions.collect()).await;
    }
    for limit in [1, 7, 200] {
        assert_eq!(assert_unique(node.catch_up(seen.clone(), limit)), 300);
    }
    let page = node.since(&seen, 200);
    assert!(page.messages.iter().all(|m| m.reactions.len() == 3));
    assert_eq!(assert_unique(node.catch_up(VersionVector::new(), 50)), 300);
}

#[tokio::test]
async fn a_message_with_ten_thousand_reactions_does_not_delay_a_page() {
    let mut node = TestStore::start("n1");
    let id = node.send("popular").await.id;
    let seen = node.store.held();
    let reacts =
        (0..10_000).map(|n| new_event(BOB, &n.to_string(), reaction_body(&id, "👍", n % 2 == 0)));
    node.store.submit_all(reacts.collect()).await.unwrap();
    node.send("after").await;
    let first = node.since(&seen, 50);
    assert_eq!((first.messages.len(), first.more), (0, true));
    assert_eq!(assert_unique(node.catch_up(seen, 50)), 2);
}

#[tokio::test]
async fn a_late_message_with_an_old_timestamp_is_among_the_missed_messages() {
    let mut node = TestStore::start("n1");
    node.send_many(2).await;
    let seen = node.store.held();
    let other = TestStore::start("n2");
    other.clock.set(START - HOUR);
    let old = other
        .store
        .submit(new_event(BOB, "old", message_body("an hour ago")));
    old.await.unwrap();
    node.store.ingest(other.log()).await.unwrap();
    let page = node.since(&seen, 50);
    assert_eq!(texts(&page.messages), ["an hour ago"]);
    assert_eq!(node.texts(), ["an hour ago", "0", "1"]);
}

#[tokio::test]
async fn a_reader_may_be_ahead_of_the_node_without_an_error() {
    let mut node = TestStore::start("n1");
    node.send_many(2).await;
    let mut ahead = node.store.held();
    ahead.advance(&node.store.origin(), 100);
    ahead.advance(&Origin::parse("nobody-x").unwrap(), 7);
    let page = node.since(&ahead, 50);
    assert_eq!((page.messages.len(), page.more), (0, false));
    assert_eq!(page.since, ahead, "never less than the reader said itself");
}

#[tokio::test]
async fn a_message_that_arrives_after_its_edit_is_not_skipped_when_catching_up() {
    let writer = {
        let mut writer = TestStore::start("n2");
        writer.send("x").await;
        writer
    };
    let id = id(ALICE, "x");
    let mut node = TestStore::start("n1");
    let mut edit = Event::clone(&writer.log()[0]);
    edit.origin = Origin::parse("n3-x").unwrap();
    edit.ts += Duration::from_micros(5);
    edit.body = edit_body(&id, "y");
    node.store.ingest(vec![Arc::new(edit)]).await.unwrap();
    let seen = node.since(&VersionVector::new(), 50).since;
    node.store.ingest(writer.log()).await.unwrap();
    assert_eq!(texts(&node.since(&seen, 50).messages), ["y"]);
    node.committed();
}

#[tokio::test]
async fn a_replay_returns_the_missed_events_in_order() {
    let mut node = TestStore::start("n1");
    node.send_many(1).await;
    let seen = node.store.held();
    let id = node.send("helo").await.id;
    node.submit(new_event(ALICE, "e", edit_body(&id, "hello")))
        .await
        .unwrap();
    let topic = Body::Topic {
        topic: "deploys".to_owned(),
    };
    node.submit(new_event(BOB, "t", topic)).await.unwrap();
    node.send("last").await;
    let held = node.store.held();
    let mut since = seen.clone();
    let mut told = Vec::new();
    for _ in 0..4 {
        let part = node
            .store
            .read_blocking(|reader| reader.replay(&lobby(), &since, 1, &held))
            .unwrap();
        told.extend(part.items.into_iter().map(|item| match item.outcome {
            Outcome::Message(view) => view.text.unwrap(),
            Outcome::Updated { kind, .. } => format!("{kind:?}"),
            Outcome::Topic => "topic".to_owned(),
            Outcome::Early(_) | Outcome::Moved(_) | Outcome::Hidden => "?".to_owned(),
        }));
        assert_eq!(part.more, told.len() < 4);
        since = part.since;
    }
    assert_eq!(told, ["hello", "Edit", "topic", "last"]);
    assert_eq!(since, held);
    let missed = |max| {
        let count = |reader: &Reader| reader.missed(&lobby(), &seen, &held, max);
        node.store.read_blocking(count).unwrap()
    };
    assert_eq!((missed(100), missed(3)), (4, 3));
}

#[tokio::test]
async fn the_unread_count_covers_up_to_a_thousand_messages_after_the_marker() {
    let mut node = TestStore::start("n1");
    let id = node.send("0").await.id;
    let read = node.store.held();
    node.submit(new_event(BOB, "r", reaction_body(&id, "👍", true)))
        .await
        .unwrap();
    node.send("1").await;
    let unread = |node: &TestStore, max| {
        let held = node.store.held();
        let count = |reader: &Reader| reader.unread(&lobby(), &uid(BOB), &read, &held, max);
        node.store.read_blocking(count).unwrap()
    };
    assert_eq!(unread(&node, 1_000), 1, "a reaction is no message");
    let many = (2..1_500).map(|n| new_event(ALICE, &n.to_string(), message_body("x")));
    node.store.submit_all(many.collect()).await.unwrap();
    assert_eq!(unread(&node, 1_000), 1_000);
}

#[tokio::test]
async fn own_and_deleted_direct_messages_do_not_count_as_unread() {
    let mut node = TestStore::start("n1");
    let room = RoomKey::direct(&uid(ALICE), &uid(BOB));
    let direct = |by: &str, nonce: &str, body| {
        let mut direct = new_event(by, nonce, body);
        direct.room = room.clone();
        direct
    };
    let mut ids = Vec::new();
    for (by, nonce) in [(ALICE, "1"), (BOB, "2"), (ALICE, "3"), (BOB, "4")] {
        let placed = node
            .submit(direct(by, nonce, message_body("psst")))
            .await
            .unwrap();
        ids.push(placed.id);
    }
    let deleted = Body::Delete { id: ids[3].clone() };
    node.submit(direct(BOB, "5", deleted)).await.unwrap();
    let held = node.store.held();
    let unread = |by: &str| {
        let nothing = VersionVector::new();
        let count = |reader: &Reader| reader.unread(&room, &uid(by), &nothing, &held, 1_000);
        node.store.read_blocking(count).unwrap()
    };
    assert_eq!((unread(ALICE), unread(BOB)), (1, 2));
}

#[tokio::test]
async fn rooms_and_direct_conversations_are_listed() {
    let mut node = TestStore::start("n1");
    let mut direct = new_event(ALICE, "1", message_body("psst"));
    direct.room = RoomKey::direct(&uid(ALICE), &uid(BOB));
    let placed = node.submit(direct.clone()).await.unwrap();
    let ops = RoomName::parse("ops").unwrap();
    let news = vec![SoftRow::Room { room: ops.clone() }];
    node.store.merge_soft(news).await.unwrap();
    node.send("x").await;
    let (rooms, directs, none, exist) = node
        .store
        .read_blocking(|reader| {
            let nowhere = RoomKey::Room(RoomName::parse("nowhere").unwrap());
            Ok((
                reader.rooms()?,
                reader.directs(&uid(BOB))?,
                reader.directs(&uid("cccc4444"))?,
                [
                    reader.room_exists(&RoomKey::Room(ops))?,
                    reader.room_exists(&nowhere)?,
                ],
            ))
        })
        .unwrap();
    let names: Vec<_> = rooms.iter().map(|r| r.room.to_string()).collect();
    assert_eq!(names, ["lobby", "ops"]);
    assert_eq!(
        (&directs[0].room, directs[0].last),
        (&direct.room, placed.place.ts)
    );
    assert!(none.is_empty());
    assert_eq!(exist, [true, false]);
}

#[tokio::test]
async fn a_range_for_a_peer_is_bounded_in_events_and_bytes() {
    let mut node = TestStore::start("n1");
    node.send_many(20).await;
    let origin = node.store.origin();
    let range = |seq, limit, bytes| {
        let events = |reader: &Reader| reader.events_after(&origin, seq, limit, bytes);
        node.store.read_blocking(events).unwrap()
    };
    let seqs = |events: Vec<Arc<Event>>| events.iter().map(|e| e.seq).collect::<Vec<_>>();
    assert_eq!(seqs(range(17, 10, usize::MAX)), [18, 19, 20]);
    assert_eq!(seqs(range(3, 2, usize::MAX)), [4, 5]);
    assert_eq!(seqs(range(3, 10, 1)), [4], "one always comes");
    assert_eq!(range(0, 20, 10_000).len(), 9);
    assert!(range(20, 10, usize::MAX).is_empty());
}

/// Stores `count` messages in two direct conversations, a third of them in the first one. Returns both conversations.
async fn fill_two_rooms(node: &mut TestStore, count: usize) -> [RoomKey; 2] {
    let rooms = ["cccc4444", ALICE].map(|one| RoomKey::direct(&uid(one), &uid(BOB)));
    for n in 0..count {
        let mut event = new_event(BOB, &format!("b{n}"), message_body(&n.to_string()));
        // The second conversation gets two thirds of the messages.
        event.room = rooms[usize::from(n % 3 > 0)].clone();
        node.submit(event).await.unwrap();
    }
    rooms
}

#[tokio::test]
async fn pages_of_two_rooms_together_leave_out_nothing_and_repeat_nothing() {
    let mut node = TestStore::start("n1");
    let rooms = fill_two_rooms(&mut node, 40).await;
    let held = node.store.held();
    let expected: Vec<String> = (0..40).map(|n| n.to_string()).collect();
    for limit in [1, 7, 39, 40, 200] {
        let mut back = Vec::new();
        let mut end = Ts(i64::MAX);
        let mut forth = Vec::new();
        let mut start = Ts(0);
        for is_last in (0..40).map(|page| (page + 1) * limit >= 40) {
            let read = |reader: &Reader| {
                Ok((
                    reader.before(&rooms, end, limit, &held)?,
                    reader.after(&rooms, start, limit, &held)?,
                ))
            };
            let (before, after) = node.store.read_blocking(read).unwrap();
            assert_eq!((before.more, after.more), (!is_last, !is_last));
            end = before.messages[0].ts;
            start = after.messages.last().unwrap().ts;
            back.splice(0..0, texts(&before.messages));
            forth.extend(texts(&after.messages));
            if is_last {
                break;
            }
        }
        assert_eq!((&back, &forth), (&expected, &expected), "{limit}");
    }
    let read = |reader: &Reader| reader.up_to(&rooms, &id(BOB, "b3"), 3, &held);
    let page = node.store.read_blocking(read).unwrap();
    assert_eq!(texts(&page.messages), ["1", "2", "3"]);
}

#[tokio::test]
async fn missed_messages_of_two_rooms_come_in_one_sequence() {
    let mut node = TestStore::start("n1");
    let rooms = fill_two_rooms(&mut node, 200).await;
    let held = node.store.held();
    let mut since = VersionVector::new();
    let mut found = Vec::new();
    loop {
        let read = |reader: &Reader| reader.since(&rooms, &since, 30, &held);
        let page = node.store.read_blocking(read).unwrap();
        found.extend(texts(&page.messages));
        since = page.since;
        if !page.more {
            break;
        }
    }
    let expected: Vec<String> = (0..200).map(|n| n.to_string()).collect();
    assert_eq!((found, since), (expected, held));
}
