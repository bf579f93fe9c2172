//! Tests with rooms of more than a hundred users, and with lists of users (snapshots) that a node sends in several
//! parts.

use super::*;

#[test]
fn joins_are_announced_singly_up_to_100_users_and_in_batches_above() {
    let mut n1 = node("n1");
    for n in 0..100 {
        let told = describe_all(&open_in(&mut n1, n as u64, &nth_user(n), &lobby()));
        assert_eq!(told, [format!("lobby: user{n} joined, {}", n + 1)]);
    }
    assert_eq!(open_in(&mut n1, 100, &nth_user(100), &lobby()), []);
    assert_eq!(open_in(&mut n1, 101, &nth_user(101), &lobby()), []);
    assert_eq!(n1.away(SessionId(5), true, Ts(1)), []);
    assert_eq!(
        describe_all(&n1.tick(steady(SECOND))),
        ["lobby: +3 -0, 102"]
    );
    assert_eq!(n1.tick(steady(3 * SECOND)), [], "nothing has changed");
    // The room shrinks to 99 users, so that it gets a separate notice of each change again. But the changes since the
    // last batch still come as a batch.
    n1.leave(SessionId(0), &lobby());
    n1.leave(SessionId(1), &lobby());
    n1.leave(SessionId(2), &lobby());
    assert_eq!(n1.total(&lobby()), 99);
    assert_eq!(
        describe_all(&n1.tick(steady(4 * SECOND))),
        ["lobby: +0 -3, 99"]
    );
    assert_eq!(
        describe_all(&n1.leave(SessionId(3), &lobby())),
        ["lobby: user3 left (leave), 98"]
    );
}

#[test]
fn a_user_who_leaves_before_the_next_batch_is_never_announced() {
    let mut n1 = node("n1");
    for n in 0..=100 {
        open_in(&mut n1, n as u64, &nth_user(n), &lobby());
    }
    n1.leave(SessionId(100), &lobby());
    assert_eq!(n1.tick(steady(SECOND)), []);
    assert_eq!(
        describe_all(&open_in(&mut n1, 200, &nth_user(200), &room("ops"))),
        ["ops: user200 joined, 1"]
    );
    assert_eq!(
        describe_all(&n1.leave(SessionId(99), &lobby())),
        ["lobby: user99 left (leave), 99"]
    );
}

#[test]
fn a_room_gets_at_most_one_batch_a_second() {
    let mut n1 = node("n1");
    for n in 0..=100 {
        open_in(&mut n1, n as u64, &nth_user(n), &lobby());
    }
    assert_eq!(n1.tick(steady(SECOND)).len(), 1);
    open_in(&mut n1, 101, &nth_user(101), &lobby());
    assert_eq!(n1.tick(steady(2 * SECOND - 1)), []);
    assert_eq!(n1.tick(steady(2 * SECOND)).len(), 1);
    open_in(&mut n1, 102, &nth_user(102), &lobby());
    assert_eq!(
        n1.tick(steady(0)).len(),
        1,
        "a clock set back holds nothing"
    );
}

#[test]
fn ten_thousand_joins_are_announced_in_batches_of_a_thousand() {
    let mut n1 = node("n1");
    let mut n2 = node("n2");
    send_snapshot(&n1, "n1", &mut n2, 0);
    let mut told = 0;
    for n in 0..10_000 {
        told += open_in(&mut n1, n as u64, &nth_user(n), &lobby()).len();
    }
    assert_eq!(told, 100);
    let (far, ask) = send_changes(&mut n1, "n1", &mut n2, 0);
    assert_eq!((far.len(), ask), (100, false));
    let batches: Vec<String> = (1..=12)
        .flat_map(|second| describe_all(&n1.tick(steady(second * SECOND))))
        .collect();
    let mut expected = vec!["lobby: +1000 -0, 10000"; 9];
    expected.push("lobby: +900 -0, 10000");
    assert_eq!(batches, expected);
}

#[test]
fn a_large_user_snapshot_takes_effect_when_its_last_part_arrives() {
    let mut n1 = node("n1");
    let mut n2 = node("n2");
    // A part of the list of users (the snapshot) has at most 10,000 entries. Each user takes two entries, one for the
    // user and one for the room, so 5,001 users need two parts.
    for n in 0..5_001 {
        open_in(&mut n1, n as u64, &nth_user(n), &lobby());
    }
    while n1.take_changes().is_some() {}
    let mut parts = n1.our_snapshot();
    assert_eq!(parts.len(), 2);
    let last = parts.pop().unwrap();
    let first = parts.pop().unwrap();
    assert_eq!((first.more, first.users.len()), (true, 5_000));
    n2.snapshot("n1", first.clone(), steady(0));
    assert_eq!(n2.total(&lobby()), 0);
    // The link breaks. On the next link, n1 sends its list of users (the snapshot) again from the first part.
    n2.lost("n1", steady(1));
    n2.snapshot("n1", first, steady(2));
    n2.snapshot("n1", last, steady(2));
    assert_eq!(n2.total(&lobby()), 5_001);
    assert!(!n2.heard("n1", Some(n1.our_place()), steady(3)));
}

#[test]
fn undelivered_presence_changes_do_not_pile_up_and_peers_request_a_snapshot() {
    let mut n1 = node("n1");
    let mut n2 = node("n2");
    send_snapshot(&n1, "n1", &mut n2, 0);
    n1.open(SessionId(1), &nth_user(1));
    for _ in 0..CHANGES_WAITING_MAX / 2 {
        n1.enter(SessionId(1), &lobby());
        n1.leave(SessionId(1), &lobby());
    }
    n1.enter(SessionId(1), &lobby());
    assert!(n1.pending_changes.len() < 10);
    assert!(send_changes(&mut n1, "n1", &mut n2, 1).1);
    send_snapshot(&n1, "n1", &mut n2, 2);
    assert_eq!(n2.total(&lobby()), 1);
}

#[test]
fn join_and_leave_notices_are_not_sent_to_their_own_user() {
    let mut n1 = node("n1");
    let notices = open_in(&mut n1, 1, &record("aaaa", "alice", 0), &lobby());
    let [joined] = &notices[..] else {
        panic!("{notices:?}")
    };
    assert_eq!(joined.except(), Some(&uid("aaaa")));
    assert_eq!(joined.rooms(), [lobby()]);
    let line = String::from_utf8(joined.to_frame("lobby".to_owned()).encode()).unwrap();
    assert_eq!(
        line.trim_end(),
        r#"{"type":"user_join","room":"lobby","user":{"name":"alice","uid":"aaaa"},"total":1}"#
    );
    let notices = n1.close(SessionId(1), LeaveReason::ShuttingDown);
    assert_eq!(notices[0].except(), Some(&uid("aaaa")));
    let line = String::from_utf8(notices[0].to_frame("lobby".to_owned()).encode()).unwrap();
    assert_eq!(
        line.trim_end(),
        r#"{"type":"user_leave","room":"lobby","user":"alice","uid":"aaaa","reason":"shutting_down","total":0}"#
    );
}
