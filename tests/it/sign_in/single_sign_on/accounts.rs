//! Tests as which member a person signs on, and with which rank.

use chat_protocol::time::DAY;

use super::*;
use crate::support::cluster::{cut_link, history, linked_pair, wait_same_history};
use crate::support::people::{PASSWORD, accepted, mend, node_in_the_past, ranked};
use crate::support::web::{Browser, node_and_bridge, post};

#[tokio::test]
async fn an_unknown_person_chooses_a_name_and_needs_no_invitation() {
    let node = TestNode::start().await;
    let mut olga = ranked(&node, "olga", "owner").await;
    accepted(&mut olga, json!({"type": "access", "access": "closed"})).await;
    let asked = ask(&node.node, "1042", json!({"name": "alice@example.org"})).await;
    assert_eq!(asked, json!({"new": true, "name": "alice", "taken": false}));
    let chosen = json!({"choice": {"name": "alice"}, "full_name": "Alice Adams"});
    let mut alice = sign_on_with(&node.node, "1042", chosen).await;
    assert_eq!(alice.session["rank"], "member");
    let directory = accepted(&mut olga, json!({"type": "directory"})).await;
    assert!(directory.to_string().contains("Alice Adams"), "{directory}");

    let facts = node.node.shared().accounts.held();
    let again = sign_on(&node.node, "1042").await;
    assert_eq!(again.uid(), alice.uid());
    assert_eq!(alice.next("signed_in").await["device"], "Firefox on Linux");
    assert_eq!(node.node.shared().accounts.held(), facts);
    let elsewhere = ask(&node.node, "1042", json!({"issuer": "proxy"})).await;
    assert_eq!(elsewhere["new"], true);
    node.stop().await;
}

#[tokio::test]
async fn only_her_password_links_a_person_with_the_member_alice() {
    let node = TestNode::start().await;
    let alice = ranked(&node, "alice", "member").await;
    let mut bob = node.user("bob").await;
    bob.say("@alice", "lunch?").await;
    let stranger = ask(&node.node, "666", json!({"name": "alice"})).await;
    assert_eq!(
        stranger,
        json!({"new": true, "name": "alice", "taken": true})
    );
    for (choice, code) in [
        (json!({"name": "Alice"}), "name_taken"),
        (json!({"name": "a b"}), "bad_name"),
        (json!({"token": alice.session["token"]}), "bad_token"),
        (
            json!({"name": "alice", "password": "a wrong guess"}),
            "bad_password",
        ),
    ] {
        let refused = ask(&node.node, "666", json!({"choice": choice})).await;
        assert_eq!(refused["code"], code, "{refused}");
    }
    assert_eq!(chat(&node.node, &["signon", "--json"]).await, "[]\n");

    let by_password = json!({"choice": {"name": "alice", "password": PASSWORD}});
    sign_on_with(&node.node, "1042", by_password.clone()).await;
    let mut renamed = sign_on_with(&node.node, "1042", json!({"name": "alice.miller"})).await;
    assert_eq!(renamed.uid(), alice.uid());
    assert_eq!(history(&mut renamed, "@bob").await[0]["text"], "lunch?");
    assert_says(
        &ask(&node.node, "666", by_password).await,
        "chat signon unlink alice",
    );
    node.stop().await;
}

#[tokio::test]
async fn a_password_that_has_replaced_a_lost_one_links_nobody_for_seven_days() {
    let node = node_in_the_past(10 * DAY).await;
    ranked(&node, "alice", "member").await;
    let by_password = json!({"name": "alice", "password": PASSWORD});
    let token = node.connect().await.user_join(by_password).await["token"].clone();
    let node = restart_days_ago(node, 8).await;
    let mut device = connect_with(&node.node, &token).await;
    let by = |password: &Value| json!({"choice": {"name": "alice", "password": password}});
    let replace = json!({"type": "password", "new": "coffee at five"});
    let change = json!({"type": "password", "old": "coffee at five", "new": "cocoa at six"});
    for request in [&replace, &change] {
        accepted(&mut device, request.clone()).await;
        let refused = ask(&node.node, "1042", by(&request["new"])).await;
        assert_says(&refused, "cannot be linked yet");
    }
    let node = node.restart().await;
    let linked = sign_on_with(&node.node, "1042", by(&change["new"])).await;
    assert_eq!(linked.uid(), device.uid());
    node.stop().await;
}

#[tokio::test]
async fn a_guest_becomes_a_member_and_stays_the_same_user() {
    let node = TestNode::start().await;
    let mut guest = node.user("gus").await;
    let by_token = json!({"choice": {"token": guest.session["token"]}});
    let member = sign_on_with(&node.node, "1042", by_token).await;
    assert_eq!(member.uid(), guest.uid());
    assert_eq!(
        (&member.session["user"], &member.session["rank"]),
        (&json!("gus"), &json!("member"))
    );
    assert_says(
        &guest.next("disconnect").await,
        "you use single sign-on now",
    );
    node.stop().await;
}

#[tokio::test]
async fn each_sign_on_sets_the_rank_except_an_owner_s_and_the_audit_log_says_why() {
    let node = TestNode::start().await;
    for (admin, rank) in [
        (json!(false), "member"),
        (json!(true), "administrator"),
        (Value::Null, "administrator"),
        (json!(false), "member"),
    ] {
        let alice = sign_on_with(&node.node, "alice", json!({"admin": admin})).await;
        assert_eq!(alice.session["rank"], rank);
    }
    let log = chat(&node.node, &["audit-log"]).await;
    for entry in [
        "single sign-on set alice to sign on at https://id.example: sign-on as a new member",
        "single sign-on made alice an administrator: sign-on, with a claim that --signon-admin names",
        "single sign-on made alice a member: sign-on, without a claim that --signon-admin names",
    ] {
        assert_eq!(log.matches(entry).count(), 1, "{log}");
    }
    chat(&node.node, &["user", "role", "alice", "owner"]).await;
    for admin in [false, true] {
        let alice = sign_on_with(&node.node, "alice", json!({"admin": admin})).await;
        assert_eq!(alice.session["rank"], "owner");
    }
    node.stop().await;
}

#[tokio::test]
async fn a_first_sign_on_on_both_sides_of_a_partition_makes_one_user_whose_devices_stay() {
    let (one, two) = linked_pair().await;
    cut_link(&one, &two).await;
    let mut laptop = sign_on(&one.node, "dora").await;
    let mut phone = sign_on(&two.node, "dora").await;
    for (device, text) in [
        (&mut laptop, "from the laptop"),
        (&mut phone, "from the phone"),
    ] {
        device.join("lobby").await;
        device.say("lobby", text).await;
    }
    mend(&one, &two).await;
    for message in wait_same_history(&mut laptop, &mut phone, "lobby", 2).await {
        assert_eq!(
            (&message["from"], &message["uid"]),
            (&json!("dora"), &phone.session["uid"])
        );
    }
    connect_with(&one.node, &phone.session["token"]).await;
    connect_with(&two.node, &laptop.session["token"]).await;
    assert_eq!(
        chat(&two.node, &["signon"]).await.lines().skip(1).count(),
        1
    );
    one.stop().await;
    two.stop().await;
}

#[tokio::test]
async fn after_an_unlink_or_an_erasure_the_person_is_unknown_and_gets_another_account() {
    let node = TestNode::start().await;
    let first = sign_on(&node.node, "alice").await;
    let listed = chat(&node.node, &["signon"]).await;
    assert!(
        listed.contains(" active ") && listed.ends_with("  https://id.example\n"),
        "{listed}"
    );
    chat(&node.node, &["signon", "unlink", "alice"]).await;
    assert_eq!(ask(&node.node, "alice", json!({})).await["new"], true);
    connect_with(&node.node, &first.session["token"]).await;

    let second = sign_on_with(&node.node, "alice", json!({"choice": {"name": "ally"}})).await;
    shell(
        &node.node,
        json!({"type": "erase", "user": "ally", "confirm": true}),
    )
    .await;
    assert_eq!(chat(&node.node, &["signon", "--json"]).await, "[]\n");
    let facts = node
        .node
        .shared()
        .accounts
        .facts_before(chat_protocol::Ts(i64::MAX));
    let facts: String = facts.iter().map(|fact| json!(**fact).to_string()).collect();
    assert_eq!(facts.matches(r#""subject":"alice""#).count(), 1, "{facts}");
    let third = sign_on_with(&node.node, "alice", json!({"choice": {"name": "alicia"}})).await;
    assert!(first.uid() != second.uid() && ![first.uid(), second.uid()].contains(&third.uid()));
    node.stop().await;
}

#[tokio::test]
async fn a_member_without_a_known_password_can_choose_one_on_a_device_of_yesterday() {
    let node = node_in_the_past(2 * DAY).await;
    let mut alice = sign_on(&node.node, "alice").await;
    let choose = json!({"type": "password", "new": PASSWORD});
    assert_says(&alice.request(choose.clone()).await, "need no password");
    let change = json!({"type": "password", "new": PASSWORD, "old": "my provider's"});
    assert_says(&alice.request(change).await, "have no password yet");
    let node = node.restart().await;
    accepted(
        &mut connect_with(&node.node, &alice.session["token"]).await,
        choose,
    )
    .await;
    let by_password = json!({"name": "alice", "password": PASSWORD});
    assert_eq!(
        node.connect().await.user_join(by_password).await["uid"],
        alice.uid()
    );
    assert_eq!(sign_on(&node.node, "alice").await.uid(), alice.uid());
    node.stop().await;
}

#[tokio::test]
async fn a_bad_question_is_refused_and_the_link_stays() {
    let node = TestNode::start().await;
    for (more, words) in [
        (json!({"secure": false}), "use https"),
        (json!({"subject": ""}), "subject"),
        (json!({"subject": "x".repeat(513)}), "512 bytes"),
        (json!({"issuer": "a\nb"}), "issuer"),
        (json!({"days": -1}), "cannot read"),
    ] {
        assert_says(&ask(&node.node, "alice", more).await, words);
    }
    let (mut link, _) = Link::open_at(node.node.listen, b's').await;
    link.send("k1 {\"ask\":\"weather\"}\np2").await;
    assert!(link.next_line_starting("k1 ").await.contains("bad_frame"));
    link.next_line_starting("p2").await;
    node.stop().await;
}

#[tokio::test]
async fn no_client_can_ask_what_the_bridge_asks() {
    let (node, bridge) = node_and_bridge().await;
    let question = json!({
        "type": "sign_on", "ask": "sign_on", "issuer": ISSUER, "subject": "eve", "days": 14,
        "address": "127.0.0.1", "secure": true, "choice": {"name": "eve"},
    });
    let mut browser = Browser::user_in(bridge.address, "mallory", "lobby").await;
    for text in [
        question.to_string(),
        format!("k1 {question}"),
        format!("{{\"type\":\"ping\"}}\nk1 {question}"),
        format!("{{\"type\":\"ping\",\"x\":\r\nk1 {question}\n}}"),
    ] {
        browser
            .write(tokio_tungstenite::tungstenite::Message::text(text))
            .await;
        browser.next("error").await;
    }
    // A valid frame with line ends stays one line of its session.
    let spread = format!("{{\"type\":\"ping\",\"k1\":\n{question}\n}}");
    browser
        .write(tokio_tungstenite::tungstenite::Message::text(spread))
        .await;
    browser.next("pong").await;
    assert_eq!(
        post(bridge.address, question.clone()).await.json()["type"],
        "error"
    );
    let mut client = node.user("trudy").await;
    client.write(format!("k1 {question}\n").as_bytes()).await;
    client.next("error").await;
    assert_eq!(client.error_code(question).await, "unknown_type");
    assert!(node.node.shared().accounts.held().is_empty());
    bridge.stop().await;
    node.stop().await;
}
