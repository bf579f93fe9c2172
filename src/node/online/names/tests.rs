use std::time::Duration;

use chat_protocol::presence::LeaveReason;
use chat_protocol::time::{SteadyTime, micros};

use super::*;
use crate::accounts::facts::DeviceSignIn;
use crate::online::presence::SessionId;

const MINUTE: i64 = 60 * 1_000_000;
const DAY: i64 = 24 * 60 * MINUTE;

fn steady(us: i64) -> SteadyTime {
    SteadyTime::after_start(Duration::from_micros(us.unsigned_abs()))
}

fn name(text: &str) -> UserName {
    UserName::parse(text).unwrap()
}

fn uid(text: &str) -> Uid {
    Uid::parse(text).unwrap()
}

/// A node's names and its list of online users, combined as in a real node.
struct NodeFixture {
    presence: Presence,
    names: Names,
    sessions: u64,
}

impl NodeFixture {
    fn new(node: &str) -> NodeFixture {
        NodeFixture {
            presence: Presence::new(node, 1),
            names: Names::default(),
            sessions: 0,
        }
    }

    fn join_guest(&mut self, id: &str, wanted: &str, now: i64) -> Result<UserRecord, Refusal> {
        let record =
            self.names
                .claim(&uid(id), &name(wanted), Stay::Kept, &self.presence, Ts(now))?;
        self.open(&record);
        Ok(record)
    }

    /// Starts a brief session (for a message or two), whose user is not among the online users.
    fn join_brief(&mut self, id: &str, wanted: &str, now: i64) -> Result<UserRecord, Refusal> {
        self.names.claim(
            &uid(id),
            &name(wanted),
            Stay::Brief,
            &self.presence,
            Ts(now),
        )
    }

    fn open(&mut self, record: &UserRecord) -> SessionId {
        self.sessions += 1;
        let session = SessionId(self.sessions);
        self.presence.open(session, record);
        session
    }

    fn close(&mut self, session: u64, now: i64) -> Option<UserRecord> {
        let uid = self.presence.user_of(SessionId(session)).unwrap().clone();
        self.presence.close(SessionId(session), LeaveReason::Quit);
        self.names.left(&uid, Ts(now))
    }

    fn reclaim(&mut self, record: &UserRecord, issued: i64, now: i64) -> UserRecord {
        let token = TokenUser {
            uid: record.uid.clone(),
            name: record.name.clone(),
            claimed_at: record.claimed_at,
            sign_in: DeviceSignIn::default(),
            issued_at: Ts(issued),
        };
        let record = self
            .names
            .reclaim(&token, None, Stay::Kept, &self.presence, Ts(now))
            .unwrap();
        self.open(&record);
        record
    }

    fn receive_snapshot(&mut self, other: &NodeFixture, node: &str, now: i64) {
        for part in other.presence.our_snapshot() {
            self.presence.snapshot(node, part, steady(now));
        }
    }

    fn resolve_conflicts(&mut self, now: i64) -> Vec<String> {
        let renamed = self.names.settle(&self.presence, Ts(now));
        for record in &renamed {
            self.presence
                .rename(&record.uid, record.name.clone(), record.claimed_at);
        }
        renamed.into_iter().map(|r| r.name.into()).collect()
    }

    fn name_of(&self, id: &str) -> &str {
        self.presence.face(&uid(id)).unwrap().name.as_str()
    }
}

#[test]
fn a_name_in_use_is_refused_with_a_free_suggestion() {
    let mut node = NodeFixture::new("n1");
    node.join_guest("aaaa", "alice", 0).unwrap();
    for wanted in ["alice", "ALICE", "аlice"] {
        let refusal = node.join_guest("bbbb", wanted, 1).unwrap_err();
        assert_eq!(refusal.code, ErrorCode::NameTaken);
        let suggestion = refusal.suggestion.unwrap();
        assert!(suggestion.ends_with("-2"), "{suggestion}");
    }
    node.join_guest("bbbb", "alice-2", 1).unwrap();
    let refusal = node.join_guest("cccc", "alice", 2).unwrap_err();
    assert_eq!(refusal.suggestion.as_deref(), Some("alice-3"));
    let refusal = node.join_guest("cccc", "alice-2", 2).unwrap_err();
    assert_eq!(refusal.suggestion.as_deref(), Some("alice-3"));
    assert_eq!(
        refusal.message,
        "the name alice-2 is taken; alice-3 is free. If you are alice-2 on another device, get a code there"
    );
}

#[test]
fn a_name_in_use_on_another_node_is_refused() {
    let mut n1 = NodeFixture::new("n1");
    let mut n2 = NodeFixture::new("n2");
    n1.join_guest("aaaa", "alice", 0).unwrap();
    n2.receive_snapshot(&n1, "n1", 1);
    let refusal = n2.join_guest("bbbb", "alice", 2).unwrap_err();
    assert_eq!(refusal.code, ErrorCode::NameTaken);
}

#[test]
fn a_name_is_kept_for_ten_minutes_and_is_free_the_moment_after() {
    let mut node = NodeFixture::new("n1");
    node.join_guest("aaaa", "alice", 0).unwrap();
    let record = node.close(1, 5).unwrap();
    assert_eq!(record.last_seen, Ts(5));
    let refusal = node
        .join_guest("bbbb", "alice", 5 + 10 * MINUTE)
        .unwrap_err();
    assert_eq!(refusal.code, ErrorCode::NameTaken);
    assert!(node.join_guest("bbbb", "alice", 6 + 10 * MINUTE).is_ok());
}

#[test]
fn a_restarted_node_still_reserves_the_names_of_recent_users() {
    let mut node = NodeFixture::new("n1");
    node.join_guest("aaaa", "alice", 0).unwrap();
    let record = node.close(1, 5).unwrap();
    let mut node = NodeFixture::new("n1");
    node.names = Names::new([record]);
    assert!(node.join_guest("bbbb", "alice", MINUTE).is_err());
    assert_eq!(node.names.name_of(&uid("aaaa")), Some(&name("alice")));
    assert_eq!(node.names.last_seen(&uid("aaaa")), Some(Ts(5)));
}

#[test]
fn a_returning_user_keeps_the_name_and_the_time_of_its_claim() {
    let mut node = NodeFixture::new("n1");
    let record = node.join_guest("aaaa", "alice", 7).unwrap();
    node.close(1, 5 * MINUTE);
    let back = node.reclaim(&record, 7, 9 * MINUTE);
    assert_eq!((back.name, back.claimed_at), (name("alice"), Ts(7)));
    // A second session of the same user changes neither the name nor the time at which the user claimed it.
    let again = node.reclaim(&record, 7, 30 * MINUTE);
    assert_eq!((again.name, again.claimed_at), (name("alice"), Ts(7)));
}

#[test]
fn a_user_who_returns_after_the_reservation_claims_the_name_anew() {
    let mut node = NodeFixture::new("n1");
    let record = node.join_guest("aaaa", "alice", 7).unwrap();
    node.close(1, MINUTE);
    let back = node.reclaim(&record, 7, 20 * MINUTE);
    let expected = (name("alice"), Ts(20 * MINUTE));
    assert_eq!((back.name, back.claimed_at), expected);
}

#[test]
fn a_user_whose_name_has_gone_to_somebody_else_gets_another() {
    let mut node = NodeFixture::new("n1");
    let record = node.join_guest("aaaa", "alice", 0).unwrap();
    node.close(1, 0);
    node.join_guest("bbbb", "alice", 11 * MINUTE).unwrap();
    let back = node.reclaim(&record, 0, 12 * MINUTE);
    assert_eq!(back.name, name("alice-2"));
    assert_eq!(node.name_of("aaaa"), "alice-2");
    // The user comes back once more, and keeps the name `alice-2`, although the old token still contains `alice`.
    node.close(3, 13 * MINUTE);
    assert_eq!(node.reclaim(&record, 0, 14 * MINUTE).name, name("alice-2"));
}

#[test]
fn a_token_signs_in_a_user_whom_this_node_does_not_know() {
    let mut node = NodeFixture::new("n2");
    let stranger = UserRecord {
        uid: uid("aaaa"),
        name: name("alice"),
        claimed_at: Ts(3),
        last_seen: Ts(4),
    };
    assert_eq!(node.reclaim(&stranger, 4, 5).claimed_at, Ts(3));
    assert_eq!(node.name_of("aaaa"), "alice");
}

#[test]
fn a_user_with_a_token_can_sign_in_under_a_new_name() {
    let mut node = NodeFixture::new("n1");
    let record = node.join_guest("aaaa", "cron", 0).unwrap();
    node.join_guest("bbbb", "backup", 0).unwrap();
    let token = TokenUser {
        uid: record.uid.clone(),
        name: record.name,
        claimed_at: record.claimed_at,
        sign_in: DeviceSignIn::default(),
        issued_at: Ts(0),
    };
    let taken = node.names.reclaim(
        &token,
        Some(&name("backup")),
        Stay::Kept,
        &node.presence,
        Ts(1),
    );
    assert_eq!(taken.unwrap_err().code, ErrorCode::NameTaken);
    let record = node
        .names
        .reclaim(
            &token,
            Some(&name("cron-2")),
            Stay::Kept,
            &node.presence,
            Ts(1),
        )
        .unwrap();
    node.open(&record);
    assert_eq!(node.name_of("aaaa"), "cron-2");
    assert!(
        node.join_guest("cccc", "cron", 2).is_ok(),
        "the old name is free"
    );
}

#[test]
fn a_name_leads_to_its_online_user_or_else_to_its_last_one() {
    let mut node = NodeFixture::new("n1");
    assert_eq!(node.names.resolve(&name("bob"), &node.presence), None);
    node.join_guest("aaaa", "bob", 0).unwrap();
    node.close(1, 0);
    node.join_guest("bbbb", "bob", 11 * MINUTE).unwrap();
    let bob = |node: &NodeFixture| node.names.resolve(&name("Bob"), &node.presence);
    assert_eq!(bob(&node), Some(uid("bbbb")));
    node.close(2, 30 * MINUTE);
    assert_eq!(bob(&node), Some(uid("bbbb")));
    let old = node.names.users[&uid("aaaa")].record.clone();
    assert_eq!(node.reclaim(&old, 0, 41 * MINUTE).name, name("bob"));
    assert_eq!(bob(&node), Some(uid("aaaa")));
}

#[test]
fn after_a_partition_the_earlier_claim_keeps_the_name_and_both_nodes_agree() {
    let mut n1 = NodeFixture::new("n1");
    let mut n2 = NodeFixture::new("n2");
    n1.join_guest("bbbb", "alice", 20).unwrap();
    n2.join_guest("aaaa", "alice", 10).unwrap();
    n1.receive_snapshot(&n2, "n2", 30);
    n2.receive_snapshot(&n1, "n1", 30);
    assert_eq!(
        n2.resolve_conflicts(31),
        Vec::<String>::new(),
        "n2's user was first"
    );
    assert_eq!(n1.resolve_conflicts(31), ["alice-2"]);
    n2.receive_snapshot(&n1, "n1", 32);
    for node in [&mut n1, &mut n2] {
        assert_eq!(
            (node.name_of("aaaa"), node.name_of("bbbb")),
            ("alice", "alice-2")
        );
        assert_eq!(node.presence.contested().count(), 0);
        assert_eq!(node.resolve_conflicts(33), Vec::<String>::new());
    }
}

#[test]
fn of_two_simultaneous_claims_to_a_name_the_smaller_user_id_wins() {
    let mut n1 = NodeFixture::new("n1");
    let mut n2 = NodeFixture::new("n2");
    n1.join_guest("bbbb", "alice", 10).unwrap();
    n2.join_guest("aaaa", "alice", 10).unwrap();
    n1.receive_snapshot(&n2, "n2", 30);
    n2.receive_snapshot(&n1, "n1", 30);
    assert_eq!(
        (n1.resolve_conflicts(31), n2.resolve_conflicts(31)),
        (vec!["alice-2".into()], vec![])
    );
}

#[test]
fn a_user_online_on_two_nodes_is_renamed_by_only_one() {
    let mut nodes = ["n1", "n2", "n3"].map(NodeFixture::new);
    let loser = nodes[0].join_guest("bbbb", "alice", 20).unwrap();
    let also = nodes[1].reclaim(&loser, 20, 21);
    assert_eq!(also.name, name("alice"));
    nodes[2].join_guest("aaaa", "alice", 10).unwrap();
    exchange_snapshots(&mut nodes, 30);
    let renamed: Vec<_> = nodes
        .iter_mut()
        .map(|node| node.resolve_conflicts(31))
        .collect();
    assert_eq!(renamed, [vec!["alice-2".to_owned()], vec![], vec![]]);
    exchange_snapshots(&mut nodes, 32);
    for node in &nodes {
        assert_eq!(
            (node.name_of("aaaa"), node.name_of("bbbb")),
            ("alice", "alice-2")
        );
    }
}

#[test]
fn users_renamed_on_several_nodes_end_up_with_different_names() {
    let mut nodes = ["n1", "n2", "n3"].map(NodeFixture::new);
    for (node, id) in nodes.iter_mut().zip(["aaaa", "bbbb", "cccc"]) {
        node.join_guest(id, "alice", 10).unwrap();
    }
    for round in 3..8 {
        exchange_snapshots(&mut nodes, round * 10);
        for node in &mut nodes {
            node.resolve_conflicts(round * 10 + 1);
        }
    }
    let shown = |node: &NodeFixture| ["aaaa", "bbbb", "cccc"].map(|id| node.name_of(id).to_owned());
    assert_eq!(shown(&nodes[0]), ["alice", "alice-2", "alice-3"]);
    assert_eq!(shown(&nodes[1]), shown(&nodes[0]));
    assert_eq!(shown(&nodes[2]), shown(&nodes[0]));
}

#[test]
fn two_users_renamed_on_one_node_get_different_names() {
    let mut n1 = NodeFixture::new("n1");
    let mut n2 = NodeFixture::new("n2");
    n1.join_guest("aaaa", "alice", 10).unwrap();
    // Three users each got the name alice on a different node. The two who claimed it later are now connected to n2, so
    // n2 must rename both.
    for (id, at) in [("bbbb", 20), ("cccc", 30)] {
        let session = n2.sessions + 1;
        n2.sessions = session;
        let record = UserRecord {
            uid: uid(id),
            name: name("alice"),
            claimed_at: Ts(at),
            last_seen: Ts(at),
        };
        n2.presence.open(SessionId(session), &record);
    }
    n2.receive_snapshot(&n1, "n1", 40);
    assert_eq!(n2.resolve_conflicts(41), ["alice-2", "alice-3"]);
    assert_eq!(n2.presence.contested().count(), 0);
}

#[test]
fn a_rename_takes_effect_even_if_the_clock_is_behind_the_claim() {
    let mut n1 = NodeFixture::new("n1");
    let mut n2 = NodeFixture::new("n2");
    n1.join_guest("aaaa", "alice", 10).unwrap();
    n2.join_guest("bbbb", "alice", DAY).unwrap();
    n2.receive_snapshot(&n1, "n1", 20);
    assert_eq!(n2.resolve_conflicts(21), ["alice-2"]);
    assert_eq!(n2.name_of("bbbb"), "alice-2");
}

#[test]
fn the_last_seen_time_of_online_users_is_stored_once_a_minute() {
    let mut n1 = NodeFixture::new("n1");
    let mut n2 = NodeFixture::new("n2");
    n1.join_guest("aaaa", "alice", 0).unwrap();
    n2.receive_snapshot(&n1, "n1", 0);
    assert_eq!(n1.names.seen(&n1.presence, Ts(MINUTE - 1)), []);
    let stored = n1.names.seen(&n1.presence, Ts(MINUTE));
    assert_eq!(stored.len(), 1);
    assert_eq!(stored[0].last_seen, Ts(MINUTE));
    assert_eq!(n1.names.seen(&n1.presence, Ts(MINUTE + 10)), []);
    // n2 knows the last-seen time too, but only the node with the user's session stores it.
    assert_eq!(n2.names.seen(&n2.presence, Ts(MINUTE)), []);
    assert_eq!(n2.names.last_seen(&uid("aaaa")), Some(Ts(MINUTE)));
    assert_eq!(n2.names.name_of(&uid("aaaa")), Some(&name("alice")));
}

#[test]
fn with_over_a_thousand_users_online_it_is_stored_every_two_minutes() {
    let mut node = NodeFixture::new("n1");
    for n in 0..1001 {
        node.join_guest(&format!("u{n:07}"), &format!("guest{n}"), 0)
            .unwrap();
    }
    assert_eq!(node.names.seen(&node.presence, Ts(2 * MINUTE - 1)), []);
    assert_eq!(node.names.seen(&node.presence, Ts(2 * MINUTE)).len(), 1001);
}

#[test]
fn a_user_record_from_another_node_is_merged_only_if_newer() {
    let mut names = Names::default();
    let record = |text: &str, claimed: i64, seen: i64| UserRecord {
        uid: uid("aaaa"),
        name: name(text),
        claimed_at: Ts(claimed),
        last_seen: Ts(seen),
    };
    let now = Ts(100);
    let first = record("alice", 5, 10);
    assert_eq!(names.merge(&first, now), Some(first.clone()));
    assert_eq!(names.merge(&first, now), None);
    assert_eq!(names.merge(&record("old", 4, 9), now), None);
    let merged = names.merge(&record("alice-2", 6, 8), now);
    assert_eq!(merged, Some(record("alice-2", 6, 10)));
    assert_eq!(names.by_key.len(), 1, "the old name leads nowhere");
    let ancient = UserRecord {
        uid: uid("bbbb"),
        ..record("bob", 0, 0)
    };
    assert_eq!(names.merge(&ancient, Ts(31 * DAY)), None);
}

#[test]
fn users_are_forgotten_when_their_tokens_have_run_out() {
    let mut node = NodeFixture::new("n1");
    node.join_guest("aaaa", "alice", 0).unwrap();
    node.join_guest("bbbb", "bob", 0).unwrap();
    node.close(1, 0);
    let never = Vec::<Uid>::new();
    assert_eq!(node.names.forget(&node.presence, Ts(30 * DAY)), never);
    let forgotten = node.names.forget(&node.presence, Ts(30 * DAY + 1));
    assert_eq!(forgotten, [uid("aaaa")], "bob is still here");
    assert_eq!(node.names.name_of(&uid("aaaa")), None);
    assert_eq!(node.names.by_key.len(), 1);
}

#[test]
fn past_the_limit_the_users_seen_least_recently_are_forgotten() {
    let record = |n: usize| UserRecord {
        uid: uid(&format!("u{n:07}")),
        name: name(&format!("guest{n}")),
        claimed_at: Ts(0),
        last_seen: Ts(n as i64),
    };
    let mut names = Names::new((0..100).map(record));
    let presence = Presence::new("n1", 1);
    let none = Vec::<Uid>::new();
    assert_eq!(names.forget_past(100, &presence, Ts(0)), none);
    names.merge(&record(100), Ts(0));
    assert_eq!(names.forget_past(100, &presence, Ts(0)), [record(0).uid]);
}

#[test]
fn a_thousand_users_of_one_name_all_get_a_suggestion_that_is_free() {
    let mut node = NodeFixture::new("n1");
    node.join_guest("aaaa0000", "bot", 0).unwrap();
    for n in 1..1000 {
        let id = format!("aaaa{n:04}");
        let suggestion = node
            .join_guest(&id, "bot", 0)
            .unwrap_err()
            .suggestion
            .unwrap();
        node.join_guest(&id, &suggestion, 0).unwrap();
    }
    let long = "x".repeat(32);
    node.join_guest("bbbb0000", &long, 0).unwrap();
    let suggestion = node
        .join_guest("bbbb0001", &long, 0)
        .unwrap_err()
        .suggestion;
    assert_eq!(suggestion.unwrap(), format!("{}-2", "x".repeat(30)));
}

#[test]
fn a_new_uid_has_twelve_letters_and_digits_and_all_sixty_bits() {
    assert_eq!(new_uid([0; 8]).as_str(), "aaaaaaaaaaaa");
    assert_eq!(new_uid([255; 8]).as_str(), "777777777777");
    assert_ne!(new_uid([1, 0, 0, 0, 0, 0, 0, 0]), new_uid([0; 8]));
    assert_ne!(new_uid([0, 0, 0, 0, 0, 0, 0, 8]), new_uid([0; 8]));
}

/// Sends the list of each node's online users to the other two nodes.
fn exchange_snapshots(nodes: &mut [NodeFixture; 3], now: i64) {
    for from in 0..3 {
        for to in 0..3 {
            if from != to {
                let parts = nodes[from].presence.our_snapshot();
                for part in parts {
                    let node = format!("n{}", from + 1);
                    nodes[to].presence.snapshot(&node, part, steady(now));
                }
            }
        }
    }
}

#[test]
fn the_name_of_a_brief_session_is_not_reserved_on_any_node() {
    let mut node = NodeFixture::new("n1");
    let first = node.join_brief("aaaa", "cron", 0).unwrap();
    // Another user gets the name at once, for example the same script after it has lost its token.
    let second = node.join_brief("bbbb", "cron", 1).unwrap();
    assert_eq!(second.name, first.name);
    // The name is also free on another node, which loads the first user's record from its store and gets the second
    // one's from a peer.
    let mut other = NodeFixture::new("n2");
    other.names = Names::new([first.clone()]);
    other.names.merge(&second, Ts(2));
    assert!(other.join_brief("cccc", "cron", 3).is_ok());
    assert!(other.join_guest("dddd", "cron", 4).is_ok());
    // A message to the name still finds its user, and the history still shows the name.
    assert_eq!(node.names.name_of(&uid("aaaa")), Some(&name("cron")));
    let found = node.names.resolve(&name("cron"), &node.presence);
    assert_eq!(found, Some(uid("bbbb")));
}

#[test]
fn a_brief_session_cannot_take_a_name_used_or_reserved_by_another_user() {
    let mut node = NodeFixture::new("n1");
    node.join_guest("aaaa", "alice", 0).unwrap();
    let taken = |node: &mut NodeFixture, now| {
        let refusal = node.join_brief("bbbb", "alice", now).unwrap_err();
        assert_eq!(refusal.code, ErrorCode::NameTaken);
    };
    taken(&mut node, 1);
    node.close(1, 2);
    taken(&mut node, 2 + micros(NAME_KEPT));
    assert!(
        node.join_brief("bbbb", "alice", 3 + micros(NAME_KEPT))
            .is_ok()
    );
}

#[test]
fn a_brief_session_loses_its_name_when_another_user_takes_it() {
    let mut node = NodeFixture::new("n1");
    node.join_brief("aaaa", "cron", 0).unwrap();
    let free =
        |node: &NodeFixture, now| node.names.still_free(&uid("aaaa"), &node.presence, Ts(now));
    assert_eq!(free(&node, 1), Ok(()));
    node.join_guest("bbbb", "cron", 2).unwrap();
    assert_eq!(free(&node, 3).unwrap_err().code, ErrorCode::NameTaken);
}

#[test]
fn a_brief_session_does_not_change_how_long_the_name_is_reserved() {
    let mut node = NodeFixture::new("n1");
    let record = node.join_guest("aaaa", "alice", 0).unwrap();
    node.close(1, 5 * MINUTE);
    let token = TokenUser {
        uid: record.uid,
        name: record.name,
        claimed_at: record.claimed_at,
        sign_in: DeviceSignIn::default(),
        issued_at: Ts(0),
    };
    let briefly = |node: &mut NodeFixture, now| {
        node.names
            .reclaim(&token, None, Stay::Brief, &node.presence, Ts(now))
            .unwrap()
    };
    assert_eq!(briefly(&mut node, 6 * MINUTE).last_seen, Ts(5 * MINUTE));
    assert!(node.join_guest("bbbb", "alice", 15 * MINUTE).is_err());
    briefly(&mut node, 15 * MINUTE);
    assert!(node.join_guest("bbbb", "alice", 15 * MINUTE + 1).is_ok());
}

#[test]
fn a_telnet_user_can_retake_a_name_at_once_from_the_same_address() {
    let mut node = NodeFixture::new("n1");
    let comes = |node: &mut NodeFixture, id: &str, wanted: &str, from: [u8; 4], now: i64| {
        let uid = uid(id);
        let wanted = name(wanted);
        let names = &mut node.names;
        let record =
            names.claim_in_text_mode(&uid, &wanted, from.into(), &node.presence, Ts(now))?;
        node.open(&record);
        Ok::<_, Refusal>(record)
    };
    let here = [127, 0, 0, 1];
    let there = [192, 0, 2, 1];
    comes(&mut node, "aaaa", "cron", here, 0).unwrap();
    let taken = comes(&mut node, "bbbb", "cron", here, 1).unwrap_err();
    assert_eq!(taken.suggestion.as_deref(), Some("cron-2"));
    node.close(1, 2);
    assert!(comes(&mut node, "bbbb", "cron", there, 3).is_err());
    assert!(
        node.join_guest("bbbb", "cron", 3).is_err(),
        "a program has a token"
    );
    comes(&mut node, "bbbb", "cron", here, 3).unwrap();
    node.close(2, 4);
    comes(&mut node, "cccc", "cron", here, 5).unwrap();
}
