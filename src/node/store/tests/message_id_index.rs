//! Tests that the store finds a message by its author's id and its nonce. The table `identity` has the positions of
//! older messages, and a cache has those of the newest ones.

use std::time::Duration;

use super::*;
use crate::store::disk::data_folder::LOG_FILE;
use crate::store::simulated::{SimulatedDisk, SimulatedStore};

/// Starts a store that flushes cached message positions to the table `identity` as soon as it has a few. It writes one
/// or two positions at a time.
fn start(disk: &SimulatedDisk) -> SimulatedStore {
    disk.start("n1", Arc::new(ManualClock::at(START)))
}

fn message(n: usize) -> NewEvent {
    let by = if n.is_multiple_of(2) { ALICE } else { BOB };
    new_event(by, &format!("n{n}"), message_body(&format!("message {n}")))
}

fn message_id(n: usize) -> MessageId {
    let NewEvent { uid, nonce, .. } = message(n);
    MessageId::new(&uid, &nonce)
}

fn store_message(running: &mut SimulatedStore, n: usize) -> WriteReceipt {
    running.begin();
    let (placed, _) = running.submit(message(n)).unwrap();
    running.commit();
    placed
}

/// Checks that both the writer and a reader find every message at its position in the log. The writer must recognize a
/// resent message as a duplicate.
fn assert_positions(running: &mut SimulatedStore, places: &[WriteReceipt], reader: &Reader) {
    running.begin();
    for (n, placed) in places.iter().enumerate() {
        let (again, appended) = running.submit(message(n)).unwrap();
        assert!(again.repeated && appended.is_none(), "message {n}");
        assert_eq!(again.place, placed.place, "message {n}");
    }
    running.roll_back();
    reader
        .in_snapshot(|reader| {
            for (n, placed) in places.iter().enumerate() {
                let message = reader.message(&message_id(n)).unwrap();
                let message = message.unwrap_or_else(|| panic!("no message {n}"));
                assert_eq!(message.seq, placed.place.seq);
            }
            assert_eq!(reader.message(&message_id(places.len())), Ok(None));
            Ok(())
        })
        .unwrap();
}

#[test]
fn messages_are_found_before_and_after_their_positions_reach_the_table() {
    let disk = SimulatedDisk::new();
    let mut running = start(&disk);
    let reader = disk.reader();
    let mut places = Vec::new();
    let mut seen = Vec::new();
    for n in 0..40 {
        places.push(store_message(&mut running, n));
        seen.push(running.unflushed_positions());
        if n % 8 == 7 {
            // `assert_positions` also rolls back a transaction. The store then rebuilds its cache, so this tests the
            // rebuilt cache too.
            assert_positions(&mut running, &places, &reader);
        }
    }
    assert!(seen.iter().any(|(_, merging)| *merging), "{seen:?}");
    let most = seen.iter().map(|(recent, _)| *recent).max();
    assert!(most < Some(16), "{seen:?}");
}

#[test]
fn messages_are_found_after_a_kill_between_two_writes_to_the_table() {
    let disk = SimulatedDisk::new();
    let mut running = start(&disk);
    let reader = disk.reader();
    let mut places = Vec::new();
    let mut kills = 0;
    for n in 0..60 {
        places.push(store_message(&mut running, n));
        if running.unflushed_positions().1 && n % 3 == 0 {
            kills += 1;
            drop(running);
            running = start(&disk);
            assert_positions(&mut running, &places, &reader);
        }
    }
    assert!(kills > 3, "{kills}");
}

#[test]
fn repeated_early_kills_do_not_accumulate_unwritten_positions() {
    let disk = SimulatedDisk::new();
    let mut most = 0;
    for life in 0..40 {
        let mut running = start(&disk);
        for n in 0..2 {
            store_message(&mut running, 2 * life + n);
        }
        most = most.max(running.unflushed_positions().0);
    }
    assert!((5..16).contains(&most), "{most}");
}

#[test]
fn positions_are_written_to_the_table_again_after_a_failed_commit() {
    let disk = SimulatedDisk::new();
    let mut running = start(&disk);
    let reader = disk.reader();
    let mut places = Vec::new();
    let mut vain = 0;
    for n in 0..60 {
        if running.unflushed_positions().0 >= 5 {
            vain += 1;
            running.begin();
            running.submit(message(1_000)).unwrap();
            running.fail_commit();
            assert_positions(&mut running, &places, &reader);
        }
        places.push(store_message(&mut running, n));
    }
    assert!(vain > 3, "{vain}");
    drop(running);
    assert_positions(&mut start(&disk), &places, &reader);
}

#[test]
fn a_message_stored_twice_keeps_its_earliest_position() {
    // Another node has accepted the same messages. Its copy of message `n` arrives after this node has stored message
    // `n + distance`.
    for distance in [1, 3, 6, 9, 20] {
        let disk = SimulatedDisk::new();
        let mut running = start(&disk);
        let reader = disk.reader();
        let mut peers = Peers::default();
        let mut stands = Vec::new();
        for n in 0..60 {
            stands.push(store_message(&mut running, n).place);
            if let Some(other) = n.checked_sub(distance) {
                // For half of the messages, the other node's copy has an earlier timestamp than the local one.
                let earlier = other % 4 < 2;
                let event = peers.event(other, stands[other].ts, earlier);
                running.begin();
                let (_, committed) = running.ingest(vec![event.clone()]);
                running.commit();
                assert_eq!(
                    matches!(committed[0].outcome, Outcome::Moved(_)),
                    earlier,
                    "distance {distance}, message {other}: {:?}",
                    committed[0].outcome
                );
                if earlier {
                    stands[other] = place(&event);
                }
            }
            if n % 20 == 19 {
                drop(running);
                running = start(&disk);
            }
            for (n, place) in stands.iter().enumerate() {
                let message = reader.message(&message_id(n)).unwrap().unwrap();
                let found = (&message.origin, message.seq);
                assert_eq!(found, (&place.origin, place.seq), "message {n}");
            }
        }
        let held = reader.held().unwrap();
        let all = reader.newest(&lobby(), 200, &held).unwrap().messages;
        assert_eq!(all.len(), 60, "each once");
        let missed = reader.since(&lobby(), &VersionVector::new(), 200, &held);
        assert_eq!(missed.unwrap().messages, all);
    }
}

/// Two other nodes that accepted the same messages, one always earlier than this node and the other always
/// later.
#[derive(Default)]
struct Peers {
    earlier: u64,
    later: u64,
}

impl Peers {
    /// Returns another node's copy of message `n`. The copy's timestamp is before or after `here`, the timestamp of the
    /// local copy.
    fn event(&mut self, n: usize, here: Ts, earlier: bool) -> Arc<Event> {
        let (origin, seq) = if earlier {
            ("n2-earlier", &mut self.earlier)
        } else {
            ("n3-later", &mut self.later)
        };
        *seq += 1;
        let ts = if earlier {
            START - Duration::from_secs(1) + Duration::from_micros(*seq)
        } else {
            here.just_after()
        };
        let NewEvent {
            room,
            uid,
            name,
            nonce,
            body,
            ..
        } = message(n);
        Arc::new(Event {
            origin: Origin::parse(origin).unwrap(),
            seq: *seq,
            ts,
            room,
            uid,
            name,
            nonce,
            body,
        })
    }
}

fn place(event: &Event) -> chat_protocol::server::Place {
    chat_protocol::server::Place {
        ts: event.ts,
        origin: event.origin.clone(),
        seq: event.seq,
    }
}

#[test]
fn a_readers_snapshot_stays_the_same_while_positions_reach_the_table() {
    let disk = SimulatedDisk::new();
    let mut running = start(&disk);
    let places: Vec<WriteReceipt> = (0..5).map(|n| store_message(&mut running, n)).collect();
    let reader = disk.reader();
    reader
        .in_snapshot(|reader| {
            for n in 5..30 {
                // The first of these queries fixes the snapshot that the reader sees until its transaction ends. In
                // this snapshot, the table lacks the positions of these messages, so the reader finds them with its
                // cache.
                for (n, placed) in places.iter().enumerate() {
                    let message = reader.message(&message_id(n)).unwrap().unwrap();
                    assert_eq!(message.seq, placed.place.seq);
                }
                assert_eq!(reader.message(&message_id(n)), Ok(None));
                store_message(&mut running, n);
            }
            Ok(())
        })
        .unwrap();
    let later = reader.in_snapshot(|reader| reader.message(&message_id(29)));
    assert!(later.unwrap().is_some());
}

#[tokio::test]
async fn the_number_of_events_reread_at_a_start_stays_bounded() {
    let node = TestStore::start("n1");
    let TestStore {
        store,
        mut commits,
        dir,
        ..
    } = node;
    let drain = tokio::spawn(async move { while commits.next().await.is_some() {} });
    let conn = crate::store::tables::schema::open_reader(&dir.path().join(LOG_FILE)).unwrap();
    let behind = || -> i64 {
        let sql = "SELECT sum((SELECT max(seq) FROM events e WHERE e.oid = o.oid) - identified)
                   FROM origins o WHERE EXISTS (SELECT 1 FROM events e WHERE e.oid = o.oid)";
        conn.query_row(sql, [], |row| row.get(0)).unwrap()
    };
    let target = id(ALICE, "0-0");
    let mut most = 0;
    for round in 0..60 {
        let new_events = (0..300).map(|n| {
            let nonce = format!("{round}-{n}");
            match round {
                0..30 => new_event(ALICE, &nonce, message_body("hello")),
                _ => new_event(BOB, &nonce, reaction_body(&target, "👍", n % 2 == 0)),
            }
        });
        store.submit_all(new_events.collect()).await.unwrap();
        most = most.max(behind());
    }
    assert!((4_000..8_000).contains(&most), "{most}");
    store.close().await;
    assert_eq!(behind(), 0);
    drain.await.unwrap();
}
