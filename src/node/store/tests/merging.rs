//! Tests that events of other nodes produce the same state in any order and with any repetition.

use std::time::Duration;

use chat_protocol::VersionVector;
use chat_protocol::server::MessageUpdate;
use proptest::prelude::*;

use super::*;
use crate::support::sample_size::sample_size;

/// Returns an event that the node `n<node>` wrote, with the given `seq` and time (in microseconds after
/// `START`).
pub(super) fn event(node: u8, seq: u64, ts: i64, by: &str, nonce: &str, body: Body) -> Arc<Event> {
    let NewEvent {
        room, uid, name, ..
    } = new_event(by, nonce, message_body("x"));
    Arc::new(Event {
        origin: Origin::parse(&format!("n{node}-x")).unwrap(),
        seq,
        ts: START.shifted(ts),
        room,
        uid,
        name,
        nonce: Nonce::parse(nonce).unwrap(),
        body,
    })
}

impl TestStore {
    /// Stores events of other nodes. Returns what users see of each event: for example a new message, or nothing.
    async fn ingest(&mut self, events: Vec<Arc<Event>>) -> Vec<Outcome> {
        self.committed();
        self.store.ingest(events).await.unwrap();
        self.committed().into_iter().map(|c| c.outcome).collect()
    }

    pub(super) fn dump(&self) -> String {
        self.store.read_blocking(|reader| reader.dump()).unwrap()
    }
}

#[tokio::test]
async fn events_from_a_peer_are_stored_like_the_nodes_own() {
    let mut one = TestStore::start("n1");
    let mut two = TestStore::start("n2");
    let id = one.send("hello").await.id;
    one.submit(new_event(ALICE, "e", edit_body(&id, "hello!")))
        .await
        .unwrap();
    let report = two.store.ingest(one.log()).await.unwrap();
    assert_eq!(
        (report.held, report.stored, report.gaps.len()),
        (one.store.held(), 2, 0)
    );
    assert_eq!(one.dump(), two.dump());
    assert!(two.committed().iter().all(|c| !c.local));
    let again = two.ingest(one.log()).await;
    assert!(again.is_empty(), "what is held is passed over: {again:?}");
}

#[tokio::test]
async fn the_callback_for_ingested_events_runs_after_their_commit() {
    let mut one = TestStore::start("n1");
    let two = TestStore::start("n2");
    one.send("hello").await;
    let (tell, told) = tokio::sync::oneshot::channel();
    let held = two.store.clone();
    let handed = two.store.ingest_and_tell(one.log(), move |report| {
        // The store calls this function only after the commit. So the store's version vector, `held()`, must already
        // cover the events.
        let _ = tell.send((report, held.held()));
    });
    handed.unwrap();
    let (report, held) = told.await.unwrap();
    assert_eq!(report.unwrap().stored, 1);
    assert_eq!(held, one.store.held());
    assert_eq!(two.texts(), ["hello"]);
    two.store.close().await;
    let refused = two.store.ingest_and_tell(one.log(), |_| {});
    assert_eq!(refused.unwrap_err(), one.log(), "nobody is told");
}

#[tokio::test]
async fn events_of_an_origin_are_stored_only_in_order_and_without_gaps() {
    let mut node = TestStore::start("n1");
    let events: Vec<_> = (1..=4u64)
        .map(|n| event(2, n, n as i64, BOB, &n.to_string(), message_body("x")))
        .collect();
    let ahead = vec![events[0].clone(), events[2].clone(), events[3].clone()];
    let report = node.store.ingest(ahead).await.unwrap();
    let origin = events[0].origin.clone();
    assert_eq!(
        (report.held.get(&origin), report.stored, &report.gaps),
        (1, 1, &vec![origin.clone()])
    );
    let report = node.store.ingest(events).await.unwrap();
    assert_eq!(
        (report.held.get(&origin), report.stored, report.gaps),
        (4, 3, vec![])
    );
    assert_eq!(node.committed().len(), 4);
}

#[tokio::test]
async fn a_message_accepted_by_two_nodes_appears_once_at_the_earlier_position() {
    let mut node = TestStore::start("n1");
    let later = event(2, 1, 200, BOB, "n", message_body("once"));
    let sooner = event(3, 1, 100, BOB, "n", message_body("once"));
    let shown = node.ingest(vec![later.clone(), sooner.clone()]).await;
    let [Outcome::Message(first), Outcome::Moved(second)] = shown.as_slice() else {
        panic!("{shown:?}")
    };
    assert_eq!((&first.id, first.ts), (&second.id, later.ts));
    assert_eq!((second.ts, &second.origin), (sooner.ts, &sooner.origin));
    assert_eq!(node.texts(), ["once"]);

    let mut other = TestStore::start("n4");
    let shown = other.ingest(vec![sooner, later]).await;
    assert!(matches!(
        shown.as_slice(),
        [Outcome::Message(_), Outcome::Hidden]
    ));
    assert_eq!(node.dump(), other.dump());
}

#[tokio::test]
async fn messages_with_the_same_time_are_ordered_by_origin_name() {
    let mut node = TestStore::start("n1");
    // The events of node n3 arrive first, so n3 gets a smaller database id than n2. Messages with the same timestamp
    // must be sorted by the nodes' names, not by these ids.
    let shown = node
        .ingest(vec![
            event(3, 1, 100, BOB, "n", message_body("once")),
            event(3, 2, 101, BOB, "m", message_body("b")),
            event(2, 1, 100, BOB, "n", message_body("once")),
            event(2, 2, 101, ALICE, "m", message_body("a")),
        ])
        .await;
    assert!(matches!(shown[2], Outcome::Moved(_)), "{shown:?}");
    assert_eq!(node.texts(), ["once", "a", "b"]);
}

#[tokio::test]
async fn edits_and_reactions_wait_for_their_message_to_arrive() {
    let mut node = TestStore::start("n1");
    let id = id(BOB, "n");
    let shown = node
        .ingest(vec![
            event(2, 1, 200, BOB, "e", edit_body(&id, "new")),
            event(2, 2, 201, ALICE, "r", reaction_body(&id, "👍", true)),
        ])
        .await;
    // The message itself has not reached this node. Clients get the edit, because they may have the message from
    // another node. They do not get the reaction: a reaction is sent as the full list of the message's reactions, and
    // this node's list may be incomplete.
    let [Outcome::Early(update), Outcome::Hidden] = shown.as_slice() else {
        panic!("{shown:?}")
    };
    assert_eq!((&update.id, update.seq, update.deleted), (&id, 1, false));
    assert_eq!(update.text.as_deref(), Some("new"));
    assert_eq!(update.edited, Some(update.ts));
    let shown = node
        .ingest(vec![event(3, 1, 100, BOB, "n", message_body("old"))])
        .await;
    let [Outcome::Message(view)] = shown.as_slice() else {
        panic!("{shown:?}")
    };
    assert_eq!(view.text.as_deref(), Some("new"));
    assert_eq!(view.reactions["👍"], ["alice"]);
}

#[tokio::test]
async fn clients_get_edits_and_deletions_of_messages_that_the_node_lacks() {
    let mut node = TestStore::start("n1");
    let edited_id = id(BOB, "n");
    let deleted_id = id(BOB, "m");
    let shown = node
        .ingest(vec![
            event(2, 1, 200, BOB, "e1", edit_body(&edited_id, "first")),
            event(2, 2, 201, BOB, "e3", edit_body(&edited_id, "last")),
            event(3, 1, 200, BOB, "e2", edit_body(&edited_id, "between")),
            event(2, 3, 202, BOB, "d", deletion_body(&deleted_id)),
            event(2, 4, 203, BOB, "e4", edit_body(&deleted_id, "too late")),
            event(2, 5, 204, ALICE, "e5", edit_body(&deleted_id, "forged")),
            event(
                2,
                6,
                205,
                ALICE,
                "r",
                reaction_body(&deleted_id, "👍", true),
            ),
        ])
        .await;
    let told = |update: &MessageUpdate| (update.seq, update.text.clone(), update.deleted);
    let live = shown.iter().map(|outcome| match outcome {
        Outcome::Early(update) => Some(told(update)),
        outcome => {
            assert_eq!(*outcome, Outcome::Hidden);
            None
        }
    });
    let text = |text: &str| Some(text.to_owned());
    let last = (2, text("last"), false);
    let gone = (3, None, true);
    let first = Some((1, text("first"), false));
    assert_eq!(
        live.collect::<Vec<_>>(),
        [
            first,
            Some(last.clone()),
            None,
            Some(gone.clone()),
            None,
            None,
            None
        ]
    );
    // A client that reconnects receives the final state page by page, and only once.
    let held = node.store.held();
    let mut since = VersionVector::new();
    let mut paged = Vec::new();
    loop {
        let page = node
            .store
            .read_blocking(|reader| reader.since(&lobby(), &since, 1, &held))
            .unwrap();
        paged.extend(page.updates.iter().map(told));
        since = page.since;
        if !page.more {
            break;
        }
    }
    assert_eq!(paged, [last.clone(), gone.clone()]);
    // A client that reads live events too slowly gets missed events from the log. The result is the same final state.
    let replay = node
        .store
        .read_blocking(|reader| reader.replay(&lobby(), &VersionVector::new(), 100, &held))
        .unwrap();
    let replayed = replay.items.iter().map(|item| match &item.outcome {
        Outcome::Early(update) => told(update),
        outcome => panic!("{outcome:?}"),
    });
    assert_eq!(replayed.collect::<Vec<_>>(), [last, gone]);
}

#[tokio::test]
async fn a_page_contains_a_message_or_its_early_edit_but_never_both() {
    let mut node = TestStore::start("n1");
    let id = id(BOB, "n");
    node.ingest(vec![event(2, 1, 200, BOB, "e", edit_body(&id, "new"))])
        .await;
    let shown = node.store.held();
    node.ingest(vec![event(3, 1, 100, BOB, "n", message_body("old"))])
        .await;
    let page = |since: &VersionVector, up_to: &VersionVector| {
        let read = |reader: &Reader| reader.since(&lobby(), since, 10, up_to);
        let page = node.store.read_blocking(read).unwrap();
        (page.messages.len(), page.updates.len())
    };
    let nothing = VersionVector::new();
    let all = node.store.held();
    assert_eq!(page(&nothing, &shown), (0, 1));
    assert_eq!(page(&nothing, &all), (1, 0));
    assert_eq!(page(&shown, &all), (1, 0));
    // This client already has the message from another node, but not the edit. So it gets the whole edited message.
    let elsewhere = all.iter().filter(|(origin, _)| !shown.covers(origin, 1));
    let elsewhere = elsewhere
        .map(|(origin, seq)| (origin.clone(), seq))
        .collect();
    assert_eq!(page(&elsewhere, &shown), (1, 0));
}

#[tokio::test]
async fn the_latest_edit_counts_and_a_deletion_is_final() {
    let mut node = TestStore::start("n1");
    let id = id(BOB, "n");
    let shown = node
        .ingest(vec![
            event(2, 1, 100, BOB, "n", message_body("first")),
            event(2, 2, 300, BOB, "e3", edit_body(&id, "third")),
            event(3, 1, 200, BOB, "e2", edit_body(&id, "second")),
        ])
        .await;
    assert_eq!(shown[2], Outcome::Hidden, "it was outdone before it came");
    assert_eq!(node.texts(), ["third"]);
    let shown = node
        .ingest(vec![
            event(3, 2, 250, BOB, "d", deletion_body(&id)),
            event(2, 3, 400, BOB, "e4", edit_body(&id, "fourth")),
        ])
        .await;
    assert!(matches!(
        shown[0],
        Outcome::Updated {
            kind: UpdateKind::Delete,
            ..
        }
    ));
    assert_eq!(shown[1], Outcome::Hidden);
    assert_eq!(node.texts(), ["(deleted)"]);
}

#[tokio::test]
async fn edits_and_deletions_by_another_user_change_nothing() {
    let mut node = TestStore::start("n1");
    let id = id(BOB, "n");
    let shown = node
        .ingest(vec![
            event(2, 1, 100, BOB, "n", message_body("bob's")),
            event(2, 2, 200, ALICE, "e", edit_body(&id, "forged")),
            event(2, 3, 300, ALICE, "d", deletion_body(&id)),
        ])
        .await;
    assert_eq!(shown[1..], [Outcome::Hidden, Outcome::Hidden]);
    assert_eq!(node.texts(), ["bob's"]);
}

#[tokio::test]
async fn a_message_that_arrives_long_after_newer_ones_is_marked_late() {
    let mut node = TestStore::start("n1");
    node.clock.set(START + Duration::from_secs(10));
    node.send("newer").await;
    let now = node.clock.now().offset_us(START);
    let late = |outcome: &Outcome| matches!(outcome, Outcome::Message(view) if view.late);
    let shown = node
        .ingest(vec![
            event(2, 1, now - 5_000_001, BOB, "1", message_body("late")),
            event(
                2,
                2,
                now - 5_000_000,
                BOB,
                "2",
                message_body("just in time"),
            ),
        ])
        .await;
    assert!(late(&shown[0]) && !late(&shown[1]), "{shown:?}");
    let flags: Vec<bool> = node.newest(9).messages.iter().map(|m| m.late).collect();
    assert_eq!(flags, [true, false, false], "history says so too");

    let mut quiet = TestStore::start("n3");
    quiet.clock.set(START + Duration::from_secs(10));
    let shown = quiet
        .ingest(vec![event(2, 1, 0, BOB, "1", message_body("x"))])
        .await;
    assert!(!late(&shown[0]), "nothing newer is in the room");
}

#[tokio::test]
async fn a_message_from_an_hour_ahead_does_not_advance_the_nodes_clock() {
    let mut node = TestStore::start("n1");
    node.ingest(vec![event(
        2,
        1,
        3_600_000_000,
        BOB,
        "1",
        message_body("ahead"),
    )])
    .await;
    let placed = node.send("now").await;
    assert_eq!(placed.place.ts, node.clock.now());
    assert_eq!(node.texts(), ["now", "ahead"]);
    let mut node = node.restart("n1").await;
    let placed = node.send("still now").await;
    assert_eq!(placed.place.ts, node.clock.now());
}

#[tokio::test]
async fn after_a_restart_new_messages_still_sort_after_received_ones() {
    let mut node = TestStore::start("n1");
    let heard = event(
        2,
        1,
        9_000_000,
        BOB,
        "1",
        message_body("ahead, but not by much"),
    );
    node.ingest(vec![heard.clone()]).await;
    let mut node = node.restart("n1").await;
    let placed = node.send("after").await;
    assert_eq!(placed.place.ts, heard.ts.just_after());
}

/// A random action of one user. There are few users, messages and nonces, so that many actions concern the same
/// message or repeat a nonce.
#[derive(Clone, Debug)]
pub(super) struct Action {
    pub(super) node: u8,
    pub(super) gap: i64,
    pub(super) by: bool,
    pub(super) nonce: u8,
    pub(super) target: (bool, u8),
    pub(super) what: u8,
}

pub(super) fn actions() -> impl Strategy<Value = Vec<Action>> {
    let act = (
        0..3u8,
        1..4i64,
        any::<bool>(),
        0..4u8,
        (any::<bool>(), 0..4u8),
        0..8u8,
    );
    let act = act.prop_map(|(node, gap, by, nonce, target, what)| Action {
        node,
        gap,
        by,
        nonce,
        target,
        what,
    });
    prop::collection::vec(act, 1..40)
}

/// Returns the events that three nodes write for these random actions of users, as one list for each node.
fn logs(acts: &[Action]) -> Vec<Vec<Arc<Event>>> {
    let mut logs: Vec<Vec<Arc<Event>>> = vec![vec![], vec![], vec![]];
    let user = |first: bool| if first { ALICE } else { BOB };
    for act in acts {
        let log = &mut logs[usize::from(act.node)];
        let ts = log.last().map_or(0, |last| last.ts.offset_us(START)) + act.gap;
        let target = id(user(act.target.0), &act.target.1.to_string());
        let body = match act.what {
            0..=2 => message_body(&format!("{} says {}", act.node, act.gap)),
            3 => edit_body(&target, &format!("{} edits {}", act.node, act.gap)),
            4 => deletion_body(&target),
            5 | 6 => reaction_body(&target, "👍", act.what == 5),
            _ => Body::Topic {
                topic: format!("topic {}", act.gap),
            },
        };
        let seq = log.len() as u64 + 1;
        let nonce = act.nonce.to_string();
        let mut event = event(act.node, seq, ts, user(act.by), &nonce, body);
        if act.gap == 3 && act.what < 2 {
            // Sometimes a client reuses the nonce of an earlier write in another room. The store must treat the two
            // writes as one.
            Arc::make_mut(&mut event).room = RoomKey::Room(RoomName::parse("ops").unwrap());
        }
        log.push(event);
    }
    logs
}

/// Interleaves the events of all logs into one list, in which some events occur more than once. The events of each log
/// stay in order.
pub(super) fn interleaved(
    logs: &[Vec<Arc<Event>>],
    picks: &[prop::sample::Index],
) -> Vec<Arc<Event>> {
    let mut next = vec![0; logs.len()];
    let mut all = Vec::new();
    for turn in 0.. {
        if next.iter().zip(logs).all(|(next, log)| *next == log.len()) {
            break;
        }
        // Each element of `picks` selects the log that supplies the next event. The loop cycles through `picks`, and
        // shifts the selection by one log in each round, so that every log is eventually used up.
        let round = turn / picks.len();
        let at = turn % picks.len();
        let at = (picks[at].index(logs.len()) + round) % logs.len();
        if next[at] < logs[at].len() {
            all.push(logs[at][next[at]].clone());
            next[at] += 1;
        } else if let Some(event) = logs[at].first() {
            all.push(event.clone());
        }
    }
    all
}

proptest! {
    #![proptest_config(ProptestConfig { cases: sample_size(64), failure_persistence: None, ..ProptestConfig::default() })]
    #[test]
    fn the_same_events_in_any_order_make_the_same_state(
        acts in actions(),
        one in prop::collection::vec(any::<prop::sample::Index>(), 1..30),
        other in prop::collection::vec(any::<prop::sample::Index>(), 1..30),
        batch in 1..10usize,
    ) {
        let logs = logs(&acts);
        let runtime = tokio::runtime::Builder::new_current_thread().build().unwrap();
        let dumps = runtime.block_on(async {
            let a = TestStore::start("a");
            let b = TestStore::start("b");
            a.store.ingest(interleaved(&logs, &one)).await.unwrap();
            for some in interleaved(&logs, &other).chunks(batch) {
                b.store.ingest(some.to_vec()).await.unwrap();
            }
            (a.dump(), b.dump())
        });
        prop_assert_eq!(dumps.0, dumps.1);
    }
}
