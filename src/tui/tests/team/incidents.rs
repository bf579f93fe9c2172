//! Tests snoozing and handing over, the timeline in a page's thread, and the list of pages.

use super::*;

fn outage() -> Message {
    message(1, "bob", "@oncall the shop is down")
}

/// Returns the frame with an open page for alice, in which these fields differ.
fn page(fields: Value) -> Value {
    let mut page = json!({"room": "lobby", "id": outage().id, "from": "bob", "text": outage().text, "may_snooze": true,
        "people": [named("alice")], "since": outage().ts, "state": "open", "round": 0, "alert": "notify"});
    for (key, value) in fields.as_object().unwrap() {
        page[key] = value.clone();
    }
    json!({"type": "urgent_messages", "messages": [page]})
}

fn other_page() -> Value {
    page(
        json!({"id": message(2, "bob", "").id, "text": "the disk is full", "since": message(2, "bob", "").ts}),
    )
}

fn snoozed() -> Value {
    let rings_at = message(45, "bob", "").ts;
    page(
        json!({"state": "acknowledged", "alert": "none", "acknowledged_by": named("alice"), "rings_at": rings_at}),
    )
}

fn paged() -> TestClient {
    let requests = [
        "acknowledge",
        "snooze",
        "hand_over",
        "thread",
        "thread_state",
        "read_thread",
        "admin_list",
        "admin_item",
        "locate",
    ];
    let mut alice = with_oncall_group(vec![outage()]).holding(&requests);
    alice.hear(page(json!({})));
    assert_eq!(alice.bells(), 1);
    alice
}

#[test]
fn a_snooze_says_when_the_page_rings_again_and_then_it_rings() {
    let mut alice = paged();
    alice.submit("/ack 30m");
    assert_eq!(alice.answer("snooze", snoozed())["until"], "30m");
    assert_eq!(alice.request("acknowledge"), None);
    assert!(alice.flash().starts_with("snoozed, rings again "));
    assert!(alice.flash().ends_with("09:45: @oncall the shop is down"));
    alice.sees("urgent · snoozed by alice until 09:45");
    alice.does_not_see("URGENT");
    assert_eq!(alice.bells(), 0);

    alice.hear(page(json!({})));
    assert_eq!(alice.bells(), 1);
    alice.sees("URGENT");
}

#[test]
fn a_page_rings_again_even_if_the_client_has_missed_its_snooze() {
    let mut alice = paged();
    alice.hear(page(json!({"round": 3})));
    alice.bells();
    alice.hear(page(json!({})));
    assert_eq!(alice.bells(), 1);
}

#[test]
fn a_paused_page_rings_when_the_pause_ends() {
    let mut alice = with_oncall_group(vec![outage()]);
    let rings_at = message(45, "bob", "").ts;
    alice.hear(page(
        json!({"state": "acknowledged", "alert": "none", "paused_by": "ivo", "rings_at": rings_at}),
    ));
    alice.sees("not paged: paused by ivo until 09:45");
    assert_eq!(alice.bells(), 0);
    alice.hear(page(json!({})));
    assert_eq!(alice.bells(), 1);
}

#[test]
fn words_before_the_time_choose_the_page() {
    let mut alice = paged();
    alice.hear(other_page());
    alice.sees("1 more: /pages");
    alice.submit("/ack disk 08:00");
    let asked = alice.request("snooze").unwrap();
    assert_eq!(asked["id"], json!(message(2, "bob", "").id));
    assert_eq!(asked["until"], "08:00");
}

#[test]
fn a_taken_page_can_be_handed_over() {
    let mut alice = paged();
    alice.hear(page(
        json!({"state": "acknowledged", "alert": "none", "acknowledged_by": named("alice")}),
    ));
    alice.submit("/ack @ivo");
    let handed =
        page(json!({"alert": "none", "handed_over_by": named("alice"), "people": [named("ivo")]}));
    assert_eq!(alice.answer("hand_over", handed)["to"], "ivo");
    assert_eq!(
        alice.flash(),
        "handed over, paging ivo: @oncall the shop is down"
    );
    alice.sees("handed over by alice, waiting for ivo");
}

#[test]
fn no_other_page_replaces_the_one_that_a_colleague_takes_during_typing() {
    let taken_by =
        |name| json!({"state": "acknowledged", "alert": "none", "acknowledged_by": named(name)});
    let mut taken_earlier = taken_by("alice");
    taken_earlier["id"] = json!(message(2, "bob", "").id);
    taken_earlier["text"] = json!("the disk is full");
    for other in [page(taken_earlier), other_page()] {
        for rest in ["ack @ivo", "ack 30m", "ack", "ack looking"] {
            let mut alice = paged();
            alice.hear(other.clone());
            alice.type_text("/");
            alice.hear(page(taken_by("ivo")));
            alice.submit(rest);
            for kind in ["hand_over", "snooze", "acknowledge"] {
                assert_eq!(alice.request(kind), None, "{rest}");
            }
            assert_eq!(alice.state.composer().text(), format!("/{rest}"));
        }
    }
}

#[test]
fn words_take_a_snoozed_page_for_good() {
    let mut alice = paged();
    alice.hear(snoozed());
    alice.submit("/ack shop");
    assert_eq!(
        alice.request("acknowledge").unwrap()["id"],
        json!(outage().id)
    );
}

#[test]
fn an_acknowledgement_names_the_snooze_that_the_user_has_seen() {
    let mut alice = paged();
    alice.hear(page(json!({"deferred_at": 7})));
    alice.submit("/ack");
    assert_eq!(alice.request("acknowledge").unwrap()["deferred_at"], 7);
}

#[test]
fn a_waiting_acknowledgement_names_no_later_snooze_and_its_refusal_is_shown() {
    let ways: [fn(&mut TestClient); 2] = [
        |alice| alice.submit("/ack"),
        |alice| {
            alice.submit("/react ✅");
            alice.confirm();
        },
    ];
    for acknowledge in ways {
        let mut alice = paged();
        alice.offline();
        acknowledge(&mut alice);
        alice.online("n1");
        alice.hear(page(json!({"deferred_at": 7})));
        alice.refuse("acknowledge", "unavailable", "the disk is full");
        assert_eq!(alice.request("acknowledge"), None);
        alice.wait(2);
        let request = alice.refuse("acknowledge", "forbidden", "ivo has snoozed the page");
        assert_eq!(request["deferred_at"], 0);
        alice.wait(60);
        alice.sees("ivo has snoozed the page");
        assert!(alice.state.outbox.entries.is_empty());
        assert_eq!(alice.sent_writes(), []);
    }
}

#[test]
fn a_waiting_acknowledgement_is_confirmed_when_a_node_has_taken_it() {
    let mut alice = paged();
    alice.offline();
    alice.submit("/ack");
    alice.online("n1");
    alice.answer(
        "acknowledge",
        page(json!({"state": "acknowledged", "alert": "none"})),
    );
    alice.sees("acknowledged: @oncall the shop is down");
    assert!(alice.state.outbox.entries.is_empty());
}

#[test]
fn a_page_that_arrives_during_typing_keeps_paging_while_the_user_reads_far_back() {
    let mut alice = paged();
    alice.state.rooms[0].timeline.newer = crate::model::timeline::HistoryEdge::More;
    alice.type_text("/");
    alice.hear(other_page());
    alice.submit("ack all");
    let acknowledged = page(json!({"state": "acknowledged", "alert": "none"}));
    assert_eq!(
        alice.answer("acknowledge", acknowledged)["id"],
        json!(outage().id)
    );
    assert_eq!(alice.request("acknowledge"), None);
}

#[test]
fn a_snooze_that_fails_says_so_and_acknowledges_nothing() {
    type Step = fn(&mut TestClient);
    let cases: [(Step, Step, &str); 3] = [
        (TestClient::offline, |_| (), "not snoozed: not connected"),
        (|_| (), |alice| alice.lose("snooze"), "maybe not snoozed"),
        (
            |_| (),
            |alice| _ = alice.refuse("snooze", "unknown_type", "snooze"),
            "not snoozed: this node is too old",
        ),
    ];
    for (before, after, flash) in cases {
        let mut alice = paged();
        before(&mut alice);
        alice.submit("/ack 30m");
        after(&mut alice);
        assert!(alice.flash().starts_with(flash), "{}", alice.flash());
        assert_eq!(alice.request("acknowledge"), None);
        assert_eq!(alice.sent_writes(), []);
        alice.sees("URGENT");
    }
}

/// Each row has its minute and its text.
fn thread(replies: &[Message], rows: &[(u64, &str)]) -> Value {
    let row = |(minute, text): &(u64, &str)| json!({"page": outage().id, "at": message(*minute, "bob", "").ts, "kind": "paged", "text": text});
    json!({"type": "thread", "room": "lobby", "id": outage().id, "more": false,
        "messages": ([&[outage()], replies].concat()), "timeline": Value::from_iter(rows.iter().map(row))})
}

#[test]
fn the_timeline_stands_between_the_replies_and_follows_the_page() {
    let mut alice = paged();
    alice.state.window.size = (80, 24);
    alice.submit("/thread");
    alice.answer("thread", thread(&[], &[(1, "paged alice")]));
    alice.sees("· paged alice");

    let replies = [reply(&outage(), message(5, "bob", "restarting"))];
    alice.receive_message(replies[0].clone());
    alice.hear(snoozed());
    let rows = [
        (1, "paged alice"),
        (3, "escalated to ivo"),
        (7, "alice snoozed it"),
    ];
    alice.answer("thread", thread(&replies, &rows));
    let screen = alice.screen();
    let rows = [
        "09:01",
        "· paged alice",
        "09:03",
        "· escalated to ivo",
        "restarting",
        "09:07",
        "· alice snoozed it",
    ];
    let places = rows.map(|row| screen.find(row).unwrap_or_else(|| panic!("{screen}")));
    assert!(places.is_sorted(), "{screen}");
    assert_eq!(screen.matches("paged alice").count(), 1);
    assert_eq!(alice.state.total_unread(), (0, 0));

    alice.hear(other_page());
    assert_eq!(alice.request("thread"), None);
}

#[test]
fn commands_about_the_newest_message_skip_the_timeline_which_goes_with_its_page() {
    let mut alice = paged();
    alice.submit("/thread");
    alice.answer("thread", thread(&[], &[(2, "paged alice")]));
    alice.submit("/react 👍");
    assert_eq!(json!(alice.sent_writes())[0]["id"], json!(outage().id));
    alice.hear(update(&outage(), 9, "deleted", json!(true)));
    alice.does_not_see("paged alice");
}

fn table(state: &str) -> Value {
    let titles = [
        "Page", "State", "Since", "Paged", "Taken by", "After", "Lasted", "Room", "From",
    ];
    let columns = titles.map(|title| json!({"key": title.to_lowercase(), "title": title}));
    let since = chat_protocol::admin::Cell::time(outage().ts);
    let name = "PostgresReplicaLag · db2.example.org · firing";
    let cells = json!([
        name,
        state,
        since,
        "ann, bo",
        "bo",
        "11 min",
        "48 min",
        "#lobby",
        "alertmanager"
    ]);
    json!({"type": "admin_table", "columns": columns, "rows": [{"id": outage().id, "cells": cells}],
        "filters": [], "actions": [], "notes": []})
}

#[test]
fn the_list_of_pages_fits_80_columns_and_follows_the_pages() {
    let mut alice = paged();
    alice.state.window.size = (80, 24);
    alice.submit("/pages db2");
    let asked = alice.answer("admin_list", table("open"));
    assert_eq!([&asked["list"], &asked["filter"]], ["pages", "db2"]);
    alice.hear(snoozed());
    alice.answer("admin_list", table("acknowledged"));
    for text in [
        "PostgresReplicaLag · db2",
        "acknowledged",
        " 09:01 ",
        "Taken by",
    ] {
        alice.sees(text);
    }
}

#[test]
fn a_row_of_the_list_opens_its_thread() {
    let mut alice = paged();
    alice.submit("/pages");
    alice.answer("admin_list", table("open"));
    alice.press(KeyCode::Enter);
    let details = json!({"type": "admin_details", "title": "Lag", "details": [], "actions": [], "thread": outage().id});
    alice.answer("admin_item", details.clone());
    alice.press(KeyCode::Down);
    alice.hear(snoozed());
    alice.answer("admin_item", details);
    alice.sees("› Open thread");
    alice.press(KeyCode::Enter);
    alice.answer(
        "locate",
        json!({"type": "located", "room": "lobby", "id": outage().id}),
    );
    alice.answer("thread", thread(&[], &[(1, "paged alice")]));
    alice.sees("· paged alice");
}

#[test]
fn without_a_connection_each_waiting_page_is_listed_and_can_be_acknowledged() {
    let mut alice = paged();
    alice.hear(other_page());
    alice.offline();
    alice.submit("/pages");
    alice.sees("waiting: @oncall the shop is down");
    alice.sees("waiting: the disk is full");
    alice.submit("/ack disk");
    assert!(alice.state.is_acknowledging(&message(2, "bob", "").id));
}

#[test]
fn with_a_node_that_lacks_the_list_the_known_pages_are_listed() {
    let mut alice = paged();
    alice.submit("/pages");
    alice.refuse("admin_list", "bad_frame", "unknown variant `pages`");
    alice.sees("needs an upgrade");
    alice.sees("waiting: @oncall the shop is down");
}
