//! Tests urgent messages.

use super::*;

fn outage() -> Message {
    message(1, "bob", "@oncall the shop is down")
}

fn urgent(state: &str, round: u32) -> Value {
    let mut urgent = json!({"room": "lobby", "id": outage().id, "from": "bob", "text": outage().text,
        "people": [named("alice"), named("ivo")], "since": outage().ts, "state": state, "round": round});
    if state == "acknowledged" {
        urgent["acknowledged_by"] = named("alice");
    }
    json!({"type": "urgent_messages", "messages": [urgent]})
}

/// Sends an urgent message, which a node then stores.
fn send(alice: &mut TestClient) {
    alice.hold(&["urgent"]);
    alice.submit("/urgent @ivo the shop is down");
    assert_eq!(alice.request("urgent"), None);
    let nonce = alice.pending_messages(0).last().unwrap().nonce.clone();
    alice.acknowledge(&nonce, 1);
}

#[test]
fn an_urgent_message_stays_in_sight_and_alerts_at_each_round_until_it_is_taken() {
    let mut alice = with_oncall_group(vec![outage()]).holding(&["acknowledge"]);
    alice.hear(update(&outage(), 5, "reactions", json!({"🚨": ["bob"]})));
    for (round, bells) in [(0, 1), (0, 0), (1, 1)] {
        alice.hear(urgent("open", round));
        assert_eq!(alice.bells(), bells);
    }
    insta::assert_snapshot!(alice.screen());

    alice.alt(KeyCode::Char('y'));
    alice.answer("acknowledge", urgent("acknowledged", 1));
    alice.does_not_see("URGENT");
    insta::assert_snapshot!(alice.last_rows(2), @"
    09:01    bob │ @oncall the shop is down
    │ urgent · acknowledged by alice
    ");
}

#[test]
fn the_key_acknowledges_only_the_shown_message_and_then_the_next_is_shown() {
    let mut alice = with_oncall_group(vec![outage()]).holding(&["acknowledge"]);
    let mut hidden = urgent("open", 0);
    hidden["messages"][0]["id"] = json!(message(2, "bob", "").id);
    hidden["messages"][0]["text"] = json!("the disk is full");
    alice.hear(urgent("open", 0));
    alice.hear(hidden);
    alice.does_not_see("the disk is full");
    alice.alt(KeyCode::Char('y'));
    assert_eq!(
        alice.request("acknowledge").unwrap()["id"],
        json!(outage().id)
    );
    alice.hear(urgent("acknowledged", 0));
    alice.sees("the disk is full");
}

#[test]
fn the_node_decides_whether_a_message_alerts() {
    for (alert, bells, is_shown) in [("notify", 1, true), ("show", 0, true), ("none", 0, false)] {
        let mut alice = with_oncall_group(vec![outage()]);
        let mut frame = urgent("open", 0);
        frame["messages"][0]["alert"] = json!(alert);
        alice.hear(frame);
        assert_eq!(
            (alice.bells(), alice.screen().contains("URGENT")),
            (bells, is_shown),
            "{alert}"
        );
    }
}

#[test]
fn a_pause_silences_urgent_messages_only_for_those_who_want_that() {
    let mut alice = with_oncall_group(vec![outage()]).holding(&["notify", "preferences"]);
    alice.submit("/dnd 1h");
    alice.hear(urgent("open", 0));
    assert_eq!(alice.bells(), 1);
    alice.submit("/notify urgent off");
    alice.answer(
        "preferences",
        with(preferences(), "urgent_when_quiet", json!(false)),
    );
    alice.hear(urgent("open", 1));
    assert_eq!(alice.bells(), 0);
    alice.sees("URGENT");
}

#[test]
fn a_message_becomes_urgent_after_a_lost_connection_and_after_a_restart() {
    let mut alice = with_oncall_group(Vec::new());
    send(&mut alice);
    let lost = alice.request("urgent").unwrap();
    alice.offline();
    alice.client_event(ClientEvent::Unanswered {
        re: lost["re"].as_i64().unwrap(),
    });
    alice.online("n2");
    alice.wait(3);
    assert_eq!(alice.request("urgent").unwrap()["id"], lost["id"]);

    let saved = serde_json::to_string(&alice.state.device).unwrap();
    let mut alice = with_oncall_group(Vec::new());
    alice.hold(&["urgent"]);
    alice.state.device = serde_json::from_str(&saved).unwrap();
    alice.wait(1);
    assert_eq!(alice.answer("urgent", urgent("open", 0))["id"], lost["id"]);
    alice.wait(10);
    assert_eq!(alice.request("urgent"), None);
}

#[test]
fn a_refusal_says_that_the_message_was_sent_all_the_same() {
    let mut alice = with_oncall_group(Vec::new());
    send(&mut alice);
    alice.refuse("urgent", "forbidden", "guests cannot");
    alice.sees("“@ivo the shop is down” was sent, but is not urgent:");
    alice.reads("guests cannot");
    alice.wait(10);
    assert_eq!(alice.request("urgent"), None);
}

#[test]
fn the_message_after_a_refused_one_is_made_urgent_at_once() {
    let mut alice = with_oncall_group(Vec::new());
    send(&mut alice);
    alice.refuse("urgent", "forbidden", "it names nobody");
    send(&mut alice);
    assert!(alice.request("urgent").is_some());
}

#[test]
fn an_urgent_text_that_names_nobody_stays_in_the_composer() {
    let mut alice = with_oncall_group(Vec::new());
    alice.submit("/urgent the shop is down");
    alice.sees("must mention a person");
    assert!(alice.sent_writes().is_empty());
}

#[test]
fn ack_all_takes_the_unanswered_page_too_but_none_that_arrives_during_typing() {
    let mut alice = with_oncall_group(vec![outage()]).holding(&["acknowledge"]);
    let id = |number| json!(message(number, "bob", "").id);
    let page = |number, state| {
        let mut frame = urgent(state, 0);
        frame["messages"][0]["id"] = id(number);
        frame["messages"][0]["alert"] = json!("show");
        frame
    };
    alice.hear(page(1, "unanswered"));
    alice.hear(page(2, "open"));
    alice.press(KeyCode::Char('/'));
    alice.hear(page(3, "open"));
    alice.submit("ack all");
    let mut taken =
        [(); 2].map(|()| alice.answer("acknowledge", urgent("acknowledged", 0))["id"].to_string());
    taken.sort();
    assert_eq!(taken, [1, 2].map(|it| id(it).to_string()));
    assert_eq!(alice.request("acknowledge"), None);
}

#[test]
fn a_page_stays_in_sight_while_the_shifts_fill_the_screen() {
    let mut alice = with_oncall_group(vec![outage()]).holding(&["admin_list"]);
    alice.submit("/oncall");
    assert_eq!(alice.request("admin_list").unwrap()["list"], "shifts");
    alice.hear(urgent("open", 0));
    alice.sees("URGENT (Esc");
}

/// Returns a page about an alert, as today's node tells it.
fn alert(number: u64, name: &str, state: &str) -> Value {
    let mut frame = urgent(state, 0);
    let page = &mut frame["messages"][0];
    page["id"] = json!(message(number, "bob", "").id);
    page["from"] = json!("alertmanager");
    page["text"] = json!(format!("@oncall 🔥 firing: {name} (critical)"));
    page["headline"] = json!(format!("{name} · 🔥 firing (critical)"));
    frame
}

fn paged_about(names: &[&str]) -> TestClient {
    let mut alice = with_oncall_group(Vec::new()).holding(&["acknowledge"]);
    for (name, number) in names.iter().zip(1..) {
        alice.hear(alert(number, name, "open"));
    }
    alice
}

#[test]
fn ack_takes_the_page_with_its_words_and_names_it() {
    let mut alice = paged_about(&["ShopDown", "CertExpiry"]);
    alice.submit("/ack certexpiry");
    let asked = alice.answer("acknowledge", alert(2, "CertExpiry", "acknowledged"));
    assert_eq!(asked["id"], json!(message(2, "bob", "").id));
    alice.sees("acknowledged: CertExpiry");
    alice.sees("URGENT ShopDown");
}

#[test]
fn words_that_fit_several_pages_list_them_and_stay_in_the_composer() {
    let mut alice = paged_about(&["ShopDown", "CertExpiry"]);
    alice.submit("/ack critical");
    assert_eq!(alice.request("acknowledge"), None);
    alice.sees("waiting: ShopDown");
    alice.sees("waiting: CertExpiry");
    assert_eq!(alice.state.composer().text(), "/ack critical");
}

#[test]
fn a_remark_takes_the_only_page_but_the_name_of_an_ended_one_does_not() {
    let mut alice = paged_about(&["ShopDown", "CertExpiry"]);
    alice.hear(alert(2, "CertExpiry", "resolved"));
    alice.submit("/ack CertExpiry");
    assert_eq!(alice.request("acknowledge"), None);
    alice.ctrl('u');
    alice.submit("/ack on it");
    assert_eq!(
        alice.request("acknowledge").unwrap()["id"],
        json!(outage().id)
    );
}

#[test]
fn resolve_takes_the_users_page_with_its_words_and_names_it() {
    let mut alice = with_oncall_group(Vec::new()).holding(&["urgent"]);
    let own = |number, text: &str, state| {
        let mut frame = urgent(state, 0);
        frame["messages"][0]["id"] = json!(message(number, "alice", "").id);
        frame["messages"][0]["text"] = json!(text);
        frame["messages"][0]["alert"] = json!("none");
        frame
    };
    alice.hear(own(1, "backup is late", "open"));
    alice.hear(own(2, "payments fail", "open"));
    alice.submit("/resolve backup");
    let asked = alice.answer("urgent", own(1, "backup is late", "resolved"));
    assert_eq!(asked["id"], json!(message(1, "alice", "").id));
    alice.sees("resolved: backup is late");
}

#[test]
fn an_acknowledged_page_stays_acknowledged_until_it_is_resolved() {
    let mut alice = with_oncall_group(vec![outage()]).holding(&["urgent"]);
    alice.hear(urgent("acknowledged", 0));
    alice.sees("urgent · acknowledged by alice");
    alice.submit("/resolve");
    let mut resolved = urgent("acknowledged", 0);
    resolved["messages"][0]["state"] = json!("resolved");
    assert_eq!(alice.answer("urgent", resolved)["id"], json!(outage().id));
    alice.sees("urgent · resolved after alice had acknowledged it");
}

#[test]
fn the_client_follows_the_cursor_and_keeps_all_unresolved_pages() {
    let mut alice = with_oncall_group(Vec::new()).holding(&["urgent_messages"]);
    alice.state.attention.is_due = true;
    alice.hear(alert(1, "Gone", "acknowledged"));
    let mut first = alert(2, "ShopDown", "open");
    first["next"] = json!("-");
    alice.answer("urgent_messages", first);
    alice.sees("URGENT ShopDown");
    let pages =
        (2..=1_000).map(|number| alert(number, "Disk", "acknowledged")["messages"][0].take());
    let rest = json!({"type": "urgent_messages", "messages": Vec::from_iter(pages)});
    assert_eq!(alice.answer("urgent_messages", rest)["after"], "-");
    assert_eq!(alice.state.attention.urgent.len(), 999);
}

#[test]
fn at_80_columns_the_banner_has_the_whole_name_of_the_alert() {
    let alice = paged_about(&["NodeHighNumberConntrackEntriesUsed", "TargetDown"]);
    alice.sees("URGENT NodeHighNumberConntrackEntriesUsed");
}
