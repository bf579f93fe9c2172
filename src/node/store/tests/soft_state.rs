//! Tests of soft state, which nodes exchange outside the event log.

use chat_protocol::Seq;
use chat_protocol::presence::UserRecord;
use proptest::prelude::*;

use super::*;

fn user(uid: &str, name: &str, claimed_at: i64, last_seen: i64) -> SoftRow {
    SoftRow::User(UserRecord {
        uid: Uid::parse(uid).unwrap(),
        name: UserName::parse(name).unwrap(),
        claimed_at: Ts(claimed_at),
        last_seen: Ts(last_seen),
    })
}

fn read(by: &str, origin: &str, seq: Seq) -> SoftRow {
    SoftRow::Read {
        uid: uid(by),
        room: lobby(),
        origin: Origin::parse(origin).unwrap(),
        seq,
    }
}

fn room(name: &str) -> SoftRow {
    SoftRow::Room {
        room: RoomName::parse(name).unwrap(),
    }
}

impl TestStore {
    async fn merge(&self, rows: Vec<SoftRow>) -> Vec<SoftRow> {
        self.store.merge_soft(rows).await.unwrap()
    }

    fn soft_since(&self, rev: u64, limit: usize) -> SoftPage {
        let page = self
            .store
            .read_blocking(|reader| reader.soft_since(rev, limit));
        page.unwrap()
    }
}

#[tokio::test]
async fn merging_soft_state_returns_only_the_rows_that_changed_it() {
    let node = TestStore::start("n1");
    let mut rev = node.store.soft_rev();
    let rows = vec![
        room("ops"),
        user(ALICE, "alice", 5, 5),
        read(ALICE, "n2-x", 7),
    ];
    assert_eq!(node.merge(rows.clone()).await, rows);
    assert!(rev.has_changed().unwrap());
    assert_eq!(*rev.borrow_and_update(), 3);
    assert!(node.merge(rows.clone()).await.is_empty());
    assert!(node.merge(vec![read(ALICE, "n2-x", 6)]).await.is_empty());
    assert!(!rev.has_changed().unwrap());
    let page = node.soft_since(0, 10);
    assert_eq!((page.rows, page.rev, page.more), (rows, 3, false));
}

#[tokio::test]
async fn a_peer_gets_only_the_soft_state_changed_since_its_last_request() {
    let node = TestStore::start("n1");
    node.merge(vec![room("a"), room("b"), user(BOB, "bob", 1, 1)])
        .await;
    let first = node.soft_since(0, 2);
    assert_eq!((first.rows.len(), first.more), (2, true));
    let second = node.soft_since(first.rev, 2);
    assert_eq!((second.rows.len(), second.more), (1, false));
    node.merge(vec![user(BOB, "bob", 1, 9)]).await;
    let third = node.soft_since(second.rev, 2);
    assert_eq!(third.rows, [user(BOB, "bob", 1, 9)]);
    let node = node.restart("n1").await;
    assert_eq!(node.soft_since(third.rev, 2).rows.len(), 0);
    node.merge(vec![room("c")]).await;
    assert_eq!(node.soft_since(third.rev, 2).rows, [room("c")]);
}

#[tokio::test]
async fn the_latest_name_and_last_seen_time_of_a_user_are_kept() {
    let node = TestStore::start("n1");
    node.merge(vec![user(BOB, "bob", 10, 50)]).await;
    node.merge(vec![
        user(BOB, "robert", 20, 40),
        user(ALICE, "alice", 1, 1),
    ])
    .await;
    node.merge(vec![user(BOB, "bob", 15, 45)]).await;
    let named = |name: &str| {
        let key = UserName::parse(name).unwrap().key();
        let found = node.store.read_blocking(|reader| reader.users_named(&key));
        found
            .unwrap()
            .into_iter()
            .map(|user| user.uid)
            .collect::<Vec<_>>()
    };
    assert_eq!((named("ROBERT"), named("bob")), (vec![uid(BOB)], vec![]));
    let bob = node.store.read_blocking(|reader| reader.user(&uid(BOB)));
    assert_eq!(bob.unwrap().unwrap().last_seen, Ts(50));
}

#[tokio::test]
async fn a_read_marker_keeps_the_highest_position_for_each_origin() {
    let node = TestStore::start("n1");
    let said = vec![
        read(ALICE, "n1-x", 5),
        read(ALICE, "n2-x", 3),
        read(ALICE, "n1-x", 4),
    ];
    node.merge(said).await;
    let marker = |by: &str| {
        let found = node
            .store
            .read_blocking(|reader| reader.read_marker(&uid(by), &lobby()));
        found.unwrap()
    };
    let vector = [("n1-x", 5), ("n2-x", 3)].map(|(o, seq)| (Origin::parse(o).unwrap(), seq));
    assert_eq!(marker(ALICE), vector.into_iter().collect());
    assert!(marker(BOB).is_empty());
    let exists = node
        .store
        .read_blocking(|reader| reader.room_exists(&lobby()));
    assert!(!exists.unwrap(), "a marker makes no room");
}

#[tokio::test]
async fn a_removed_room_returns_when_another_node_has_a_message_for_it() {
    let one = TestStore::start("n1");
    let mut other = TestStore::start("n2");
    let listed = |node: &TestStore| {
        let rooms = node.store.read_blocking(Reader::rooms).unwrap();
        rooms.len()
    };
    for node in [&one, &other] {
        node.merge(vec![room("lobby")]).await;
    }
    let lobby = RoomName::parse("lobby").unwrap();
    one.merge(vec![SoftRow::removals(lobby, 1)]).await;
    assert_eq!(listed(&one), 0);
    other.send("still here").await;
    other.merge(one.soft_since(0, 10).rows).await;
    assert_eq!(listed(&other), 1);
    one.store.ingest(other.log()).await.unwrap();
    assert_eq!(listed(&one), 1);
    // Merging the same rows again changes nothing.
    assert_eq!(one.merge(other.soft_since(0, 10).rows).await, []);
}

fn rows() -> impl Strategy<Value = Vec<SoftRow>> {
    let row = (0..4u8, any::<bool>(), 0..4i64, 0..4i64).prop_map(|(what, first, a, b)| {
        let who = if first { ALICE } else { BOB };
        match what {
            0 => room(["a", "b", "c", "d"][a as usize]),
            1 => read(who, ["n1-x", "n2-x"][(b % 2) as usize], a as u64),
            _ => user(
                who,
                ["ann", "ben", "cid", "dee"][b as usize],
                a,
                (a * b) % 5,
            ),
        }
    });
    prop::collection::vec(row, 1..20)
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 32, failure_persistence: None, ..ProptestConfig::default() })]
    #[test]
    fn soft_state_is_the_same_whatever_order_its_rows_arrive_in(rows in rows(), seed: u64) {
        let mut shuffled = rows.clone();
        // A Fisher-Yates shuffle with numbers from the seed.
        let mut state = seed | 1;
        for at in (1..shuffled.len()).rev() {
            state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
            shuffled.swap(at, (state >> 33) as usize % (at + 1));
        }
        let runtime = tokio::runtime::Builder::new_current_thread().build().unwrap();
        let (one, other) = runtime.block_on(async {
            let a = TestStore::start("a");
            let b = TestStore::start("b");
            a.merge(rows).await;
            b.merge(shuffled).await;
            // Store `b` sends everything to store `a`, which changes nothing there.
            let told = a.merge(b.soft_since(0, 100).rows).await;
            assert!(told.is_empty(), "{told:?}");
            let sorted = |node: &TestStore| {
                let mut all: Vec<String> = node.soft_since(0, 100).rows.iter().map(|r| format!("{r:?}")).collect();
                all.sort();
                all
            };
            (sorted(&a), sorted(&b))
        });
        prop_assert_eq!(one, other);
    }
}

#[tokio::test]
async fn a_rollback_of_soft_rows_alone_makes_both_sides_fetch_everything() {
    let node = TestStore::start("n1");
    let origin = node.store.origin();
    let peer = Origin::parse("n2-0000").unwrap();
    let saved = |node: &TestStore| node.store.read_blocking(Reader::peer_revisions).unwrap();
    node.merge(vec![read(ALICE, "n2-0000", 5)]).await;
    node.store
        .save_peer_revision(peer.clone(), 900)
        .await
        .unwrap();
    let node = node.restart("n1").await;
    assert_eq!(
        (node.store.origin(), saved(&node)),
        (origin.clone(), vec![(peer, 900)])
    );

    let node = node.restart_after("DELETE FROM soft_reads").await;
    assert_ne!(node.store.origin(), origin);
    assert_eq!(saved(&node), []);
}

#[tokio::test]
async fn peers_reach_the_announced_revision_although_its_device_was_dropped_at_once() {
    let node = TestStore::start("n1");
    let device = |at: i64| {
        SoftRow::Device(chat_protocol::soft::DeviceRecord {
            uid: uid(ALICE),
            signed_in_at: Ts(at),
            last_seen: Ts(at),
            address: "192.0.2.1".to_owned(),
            name: "script".to_owned(),
            exposed: false,
        })
    };
    let kept = 2 * chat_protocol::limits::ABANDONED_DEVICE_SIGN_INS as i64;
    node.merge((2..kept + 2).map(device).collect()).await;
    let before = *node.store.soft_rev().borrow();
    node.merge(vec![device(1)]).await;
    let page = node.soft_since(before, 10);
    assert_eq!(
        (page.rows, page.rev),
        (vec![], *node.store.soft_rev().borrow())
    );
}

#[tokio::test]
async fn a_read_marker_counts_at_once_and_its_revision_after_the_next_sync() {
    let mut node = TestStore::start("n1");
    let synced = node.store.soft_rev();
    let marker = |seq| vec![read(ALICE, "n1-a", seq)];
    node.store.merge_read_markers(marker(1)).await.unwrap();
    assert_eq!(
        (node.soft_since(0, 9).rows, *synced.borrow()),
        (marker(1), 0)
    );
    node.send("any commit syncs it").await;
    assert_eq!(*synced.borrow(), 1);

    node.store.merge_read_markers(marker(2)).await.unwrap();
    let mut waiting = synced.clone();
    tokio::select! {
        () = node.store.keep_synced() => {}
        _ = waiting.wait_for(|rev| *rev == 2) => {}
    }
    node.store.merge_read_markers(marker(3)).await.unwrap();
    node.store.close().await;
    assert_eq!(*synced.borrow(), 3);
}

#[tokio::test]
async fn a_store_remembers_at_which_revision_a_reboot_has_ended_its_origin() {
    let node = TestStore::start("n1");
    node.merge(vec![room("ops"), room("dev")]).await;
    let former = node.store.origin();
    let node = node
        .restart_after("UPDATE meta SET value = value || '0' WHERE key = 'file'")
        .await;
    node.merge(vec![room("later")]).await;
    let history = node.restart("n1").await.store.origin_history();
    assert_ne!(history.origin, former);
    assert_eq!(history.former, [(former, 2)]);
}
