//! Tests with users of other nodes.

use super::*;

#[test]
fn users_on_another_node_are_shown_joining_and_leaving() {
    let mut n1 = node("n1");
    let mut n2 = node("n2");
    assert_eq!(send_snapshot(&n1, "n1", &mut n2, 0), NONE);
    open_in(&mut n1, 1, &record("aaaa", "alice", 0), &lobby());
    let (told, ask) = send_changes(&mut n1, "n1", &mut n2, 1);
    assert_eq!((told, ask), (vec!["lobby: alice joined, 1".into()], false));
    assert_eq!(
        describe_all(&open_in(&mut n2, 1, &record("bbbb", "bob", 0), &lobby())),
        ["lobby: bob joined, 2"]
    );
    n1.close(SessionId(1), LeaveReason::Quit);
    let (told, _) = send_changes(&mut n1, "n1", &mut n2, 2);
    assert_eq!(told, ["lobby: alice left (quit), 1"]);
    assert!(!n2.is_here(&uid("aaaa")));
}

#[test]
fn a_repeated_snapshot_announces_only_the_changes_since_the_last_one() {
    let mut n1 = node("n1");
    let mut n2 = node("n2");
    open_in(&mut n1, 1, &record("aaaa", "alice", 0), &lobby());
    open_in(&mut n1, 2, &record("bbbb", "bob", 0), &lobby());
    let told = send_snapshot(&n1, "n1", &mut n2, 0);
    assert_eq!(told.len(), 2, "{told:?}");
    assert_eq!(send_snapshot(&n1, "n1", &mut n2, 0), NONE);
    n1.close(SessionId(1), LeaveReason::Quit);
    n1.enter(SessionId(2), &room("ops"));
    n1.leave(SessionId(2), &lobby());
    while n1.take_changes().is_some() {}
    let mut told = send_snapshot(&n1, "n1", &mut n2, 1);
    told.sort();
    let expected = [
        "lobby: alice left (lost), 0",
        "lobby: bob left (leave), 1",
        "ops: bob joined, 1",
    ];
    assert_eq!(told, expected);
}

#[test]
fn a_node_notices_a_lost_presence_change_and_recovers_with_a_snapshot() {
    let mut n1 = node("n1");
    let mut n2 = node("n2");
    send_snapshot(&n1, "n1", &mut n2, 0);
    open_in(&mut n1, 1, &record("aaaa", "alice", 0), &lobby());
    let lost = n1.take_changes().unwrap();
    open_in(&mut n1, 2, &record("bbbb", "bob", 0), &lobby());
    let (told, ask) = send_changes(&mut n1, "n1", &mut n2, 1);
    assert_eq!((told, ask), (vec![], true));
    open_in(&mut n1, 3, &record("cccc", "carol", 0), &lobby());
    let (_, again) = send_changes(&mut n1, "n1", &mut n2, 2);
    assert!(!again, "it has been asked for already");
    assert!(
        n2.heard("n1", Some(n1.our_place()), steady(3)),
        "but may be lost"
    );
    assert_eq!(send_snapshot(&n1, "n1", &mut n2, 4).len(), 3);
    assert!(!n2.heard("n1", Some(n1.our_place()), steady(5)));
    // The missed batch arrives late and has no effect, because the snapshot already contained its changes.
    let heard = n2.change("n1", lost, steady(6));
    assert_eq!(heard, Heard::default());
    assert_eq!(n2.total(&lobby()), 3);
}

#[test]
fn a_lost_last_change_is_noticed_when_the_peer_reports_its_position() {
    let mut n1 = node("n1");
    let mut n2 = node("n2");
    send_snapshot(&n1, "n1", &mut n2, 0);
    open_in(&mut n1, 1, &record("aaaa", "alice", 0), &lobby());
    n1.take_changes().unwrap();
    assert!(n2.heard("n1", Some(n1.our_place()), steady(1)));
}

#[test]
fn the_snapshot_of_a_restarted_node_replaces_its_earlier_users() {
    let mut n1 = node("n1");
    let mut n2 = node("n2");
    for n in 0..3 {
        open_in(&mut n1, n as u64, &nth_user(n), &lobby());
        while n1.take_changes().is_some() {}
    }
    send_snapshot(&n1, "n1", &mut n2, 0);
    let mut again = Presence::new("n1", 2);
    open_in(&mut again, 1, &nth_user(2), &lobby());
    let (_, ask) = send_changes(&mut again, "n1", &mut n2, 1);
    assert!(ask, "its numbers are of another incarnation");
    let told = send_snapshot(&again, "n1", &mut n2, 1);
    assert_eq!(told.len(), 2, "only who is gone is told of: {told:?}");
    assert_eq!(names(&n2, &lobby()), ["user2"]);
}

#[test]
fn an_older_snapshot_changes_nothing() {
    let mut n1 = node("n1");
    let mut n2 = node("n2");
    let old = n1.our_snapshot();
    open_in(&mut n1, 1, &record("aaaa", "alice", 0), &lobby());
    while n1.take_changes().is_some() {}
    send_snapshot(&n1, "n1", &mut n2, 0);
    for part in old {
        assert_eq!(n2.snapshot("n1", part, steady(1)), []);
    }
    assert_eq!(n2.total(&lobby()), 1);
}

#[test]
fn users_of_a_node_silent_for_ten_seconds_leave_until_it_returns() {
    let mut n1 = node("n1");
    let mut n2 = node("n2");
    open_in(&mut n1, 1, &record("aaaa", "alice", 0), &lobby());
    send_snapshot(&n1, "n1", &mut n2, 0);
    n2.heard("n1", None, steady(5 * SECOND));
    assert_eq!(n2.tick(steady(15 * SECOND - 1)), []);
    assert_eq!(
        describe_all(&n2.tick(steady(15 * SECOND))),
        ["lobby: alice left (lost), 0"]
    );
    assert!(!n2.is_here(&uid("aaaa")));
    assert!(n2.heard("n1", Some(n1.our_place()), steady(20 * SECOND)));
    assert_eq!(
        send_snapshot(&n1, "n1", &mut n2, 20 * SECOND),
        ["lobby: alice joined, 1"]
    );
}

#[test]
fn a_link_restored_within_ten_seconds_shows_nobody_leaving() {
    let mut n1 = node("n1");
    let mut n2 = node("n2");
    open_in(&mut n1, 1, &record("aaaa", "alice", 0), &lobby());
    send_snapshot(&n1, "n1", &mut n2, 0);
    n2.lost("n1", steady(SECOND));
    assert_eq!(n2.tick(steady(9 * SECOND)), []);
    assert_eq!(send_snapshot(&n1, "n1", &mut n2, 9 * SECOND), NONE);
    assert_eq!(n2.tick(steady(12 * SECOND)), []);
    n2.lost("n1", steady(12 * SECOND));
    assert_eq!(n2.tick(steady(19 * SECOND)).len(), 1, "last heard at 9 s");
}

#[test]
fn a_user_who_moves_to_another_node_is_not_seen_to_leave() {
    let mut n1 = node("n1");
    let mut n2 = node("n2");
    let alice = record("aaaa", "alice", 0);
    open_in(&mut n1, 1, &alice, &lobby());
    send_snapshot(&n1, "n1", &mut n2, 0);
    // n1 is lost, and Alice reconnects to n2 within a second. So no notice may say that she has left.
    n2.lost("n1", steady(SECOND));
    assert_eq!(open_in(&mut n2, 1, &alice, &lobby()), []);
    assert_eq!(n2.tick(steady(15 * SECOND)), []);
    assert_eq!((n2.total(&lobby()), n2.is_local(&uid("aaaa"))), (1, true));
    assert_eq!(
        describe_all(&n2.close(SessionId(1), LeaveReason::Quit)),
        ["lobby: alice left (quit), 0"]
    );
}

#[test]
fn a_users_latest_away_state_applies_on_all_nodes() {
    let mut n1 = node("n1");
    let mut n2 = node("n2");
    let alice = record("aaaa", "alice", 0);
    open_in(&mut n1, 1, &alice, &lobby());
    open_in(&mut n2, 1, &alice, &lobby());
    send_snapshot(&n1, "n1", &mut n2, 0);
    send_snapshot(&n2, "n2", &mut n1, 0);
    let notices = n1.away(SessionId(1), true, Ts(5));
    assert_eq!(describe_all(&notices), ["lobby: alice away true"]);
    assert_eq!(n1.away(SessionId(1), true, Ts(6)), [], "it is no news");
    assert_eq!(
        send_changes(&mut n1, "n1", &mut n2, 7).0,
        ["lobby: alice away true"]
    );
    assert!(n2.users(&lobby(), 1)[0].away);
    // Alice clears her away state on n2. The change wins on both nodes, although the clock of n2 is behind.
    assert_eq!(
        describe_all(&n2.away(SessionId(1), false, Ts(2))),
        ["lobby: alice away false"]
    );
    assert_eq!(
        send_changes(&mut n2, "n2", &mut n1, 8).0,
        ["lobby: alice away false"]
    );
    // n1 is lost. Alice must not fall back to the older away state that n1 had reported.
    assert_eq!(n2.tick(steady(30 * SECOND)), []);
    assert!(!n2.users(&lobby(), 1)[0].away);
}

#[test]
fn a_node_learns_a_users_away_state_from_any_remaining_node() {
    let mut n1 = node("n1");
    let mut n2 = node("n2");
    let mut n3 = node("n3");
    let alice = record("aaaa", "alice", 0);
    open_in(&mut n1, 1, &alice, &lobby());
    open_in(&mut n2, 1, &alice, &lobby());
    n1.away(SessionId(1), true, Ts(5));
    send_snapshot(&n1, "n1", &mut n2, 5);
    // n1 goes down before it has sent the away state to n3, so n3 learns it from n2.
    assert!(n2.take_changes().is_some());
    send_snapshot(&n2, "n2", &mut n3, 6);
    assert!(n3.users(&lobby(), 1)[0].away);
}

#[test]
fn an_away_state_that_reached_no_other_node_ends_with_its_session() {
    let mut n1 = node("n1");
    let mut n2 = node("n2");
    let alice = record("aaaa", "alice", 0);
    open_in(&mut n1, 1, &alice, &lobby());
    send_snapshot(&n1, "n1", &mut n2, 0);
    open_in(&mut n2, 1, &alice, &lobby());
    n2.away(SessionId(1), true, Ts(5));
    // Now only n1 has a session of Alice, and n1 never learned that she was away. So she is no longer away on n2
    // either.
    let notices = n2.close(SessionId(1), LeaveReason::Quit);
    assert_eq!(describe_all(&notices), ["lobby: alice away false"]);
    assert_eq!(n1.face(&uid("aaaa")), n2.face(&uid("aaaa")));
}

#[test]
fn a_rename_is_announced_in_all_rooms_and_reorders_the_user_lists() {
    let mut n1 = node("n1");
    let mut n2 = node("n2");
    open_in(&mut n1, 1, &record("aaaa", "alice", 0), &lobby());
    open_in(&mut n1, 2, &record("bbbb", "bob", 0), &lobby());
    n1.enter(SessionId(1), &room("ops"));
    send_snapshot(&n1, "n1", &mut n2, 0);
    while n1.take_changes().is_some() {}
    let place = n1.our_place();
    let notices = n1.rename(&uid("aaaa"), name("zoe"), Ts(9));
    let expected = [r#"["lobby", "ops"]: alice is zoe"#];
    assert_eq!(describe_all(&notices), expected);
    assert_eq!(names(&n1, &lobby()), ["bob", "zoe"]);
    n2.heard("n1", Some(place), steady(1));
    for part in n1.our_snapshot() {
        assert_eq!(describe_all(&n2.snapshot("n1", part, steady(2))), expected);
    }
    assert_eq!(names(&n2, &lobby()), ["bob", "zoe"]);
    assert_eq!(n2.bearers(&name("alice").key()).count(), 0);
    assert_eq!(n2.bearers(&name("ZOE").key()).count(), 1);
    assert_eq!(n1.rename(&uid("cccc"), name("x"), Ts(1)), []);
}

#[test]
fn a_name_used_by_two_users_is_contested_until_one_is_renamed() {
    let mut n1 = node("n1");
    n1.open(SessionId(1), &record("aaaa", "alice", 1));
    n1.open(SessionId(2), &record("bbbb", "ALICE", 2));
    let contested: Vec<_> = n1.contested().cloned().collect();
    assert_eq!(contested, [name("alice").key()]);
    n1.rename(&uid("bbbb"), name("alice-2"), Ts(3));
    assert_eq!(n1.contested().count(), 0);
    n1.open(SessionId(3), &record("cccc", "alice", 3));
    n1.close(SessionId(1), LeaveReason::Quit);
    assert_eq!(n1.contested().count(), 0);
}
