//! Tests what happens to members who no longer sign on.

use chat_protocol::time::{DAY, micros};

use super::*;
use crate::entrances::text_mode::TextClient;
use crate::support::cluster::{ClusterNode, cut_link, history, wait_linked, wait_until};
use crate::support::people::{LEADS, accepted, mend, node_in_the_past, room_with, wait_agreed};
use crate::support::web::{Browser, bridge_to};

/// Makes a sign-on last one day, so that one restart passes the limit.
async fn for_a_day(node: &Node, subject: &str) -> Client {
    sign_on_with(node, subject, json!({"days": 1})).await
}

#[tokio::test]
async fn carol_lapses_when_alice_signs_on_and_her_own_sign_on_brings_everything_back() {
    let node = node_in_the_past(2 * DAY).await;
    let olga = for_a_day(&node.node, "olga").await.session["token"].clone();
    chat(&node.node, &["user", "role", "olga", "owner"]).await;
    let mut carol = for_a_day(&node.node, "carol").await;
    room_with(&mut carol, &["olga"]).await;
    let app = json!({"type": "app", "name": "reader", "rooms": [LEADS], "read": true});
    let app = accepted(&mut carol, app).await["token"].clone();
    let node = node.restart().await;
    let terminal = carol.session["token"].clone();
    let mut carol = connect_with(&node.node, &terminal).await;
    let mut reader = connect_with(&node.node, &app).await;

    let mut alice = for_a_day(&node.node, "alice").await;
    let advice = format!("your sign-on has run out: sign on again at {URL}");
    let ended = carol.next("disconnect").await;
    assert_eq!(ended["reason"], "banned");
    assert_says(&ended, &advice);
    reader.next("disconnect").await;
    let refused = try_token(&node.node, &terminal).await;
    assert_eq!(refused["code"], "forbidden");
    assert_says(&refused, &advice);
    assert_eq!(try_token(&node.node, &app).await["type"], "error");
    connect_with(&node.node, &olga).await;
    assert!(chat(&node.node, &["signon"]).await.contains("expired"));
    alice.say("@carol", "when you are back").await;

    for_a_day(&node.node, "carol").await;
    let mut carol = connect_with(&node.node, &terminal).await;
    assert_eq!(
        history(&mut carol, "@alice").await[0]["text"],
        "when you are back"
    );
    carol.join(LEADS).await;
    accepted(
        &mut carol,
        json!({"type": "member", "room": LEADS, "user": "alice"}),
    )
    .await;
    connect_with(&node.node, &app).await.join(LEADS).await;
    node.stop().await;
}

#[tokio::test]
async fn a_private_rooms_webhook_outlives_its_makers_holiday_but_not_her_ban() {
    let node = node_in_the_past(2 * DAY).await;
    let mut carol = for_a_day(&node.node, "carol").await;
    room_with(&mut carol, &[]).await;
    let app = json!({"type": "app", "name": "pager", "rooms": [LEADS]});
    let token = accepted(&mut carol, app).await["token"].clone();
    let node = node.restart().await;
    for_a_day(&node.node, "alice").await;
    assert!(chat(&node.node, &["signon"]).await.contains("expired"));
    let mut pager = connect_with(&node.node, &token).await;
    pager.join(LEADS).await;
    pager.say(LEADS, "the disk is full").await;

    let banned = shell(&node.node, json!({"type": "remove", "user": "carol"})).await;
    assert!(banned["apps"].is_null(), "{banned}");
    let send = json!({"type": "send", "room": LEADS, "text": "still full"});
    assert_eq!(pager.request(send).await["type"], "error");
    node.stop().await;
}

#[tokio::test]
async fn no_sign_on_and_no_unlink_lifts_a_ban_before_or_after_a_lapse() {
    let node = node_in_the_past(2 * DAY).await;
    for_a_day(&node.node, "bob").await;
    let carol = for_a_day(&node.node, "carol").await.session["token"].clone();
    chat(&node.node, &["user", "ban", "bob"]).await;
    let node = node.restart().await;
    let mut alice = sign_on_with(&node.node, "alice", json!({"days": 1, "admin": true})).await;
    assert_says(&try_token(&node.node, &carol).await, "has run out");
    accepted(&mut alice, json!({"type": "remove", "user": "carol"})).await;
    assert_says(
        &try_token(&node.node, &carol).await,
        "an administrator has banned you",
    );
    let anew = json!({"days": 1, "choice": {"name": "another"}});
    for subject in ["bob", "carol"] {
        assert_says(
            &ask(&node.node, subject, anew.clone()).await,
            "does not undo that",
        );
    }
    chat(&node.node, &["signon", "unlink", "carol"]).await;
    assert_says(&ask(&node.node, "carol", anew).await, "does not undo that");
    chat(&node.node, &["user", "unban", "bob"]).await;
    for_a_day(&node.node, "bob").await;
    node.stop().await;
}

#[tokio::test]
async fn erasing_keeps_a_ban_but_not_a_lapse_and_no_subject() {
    let mut node = node_in_the_past(2 * DAY).await;
    for name in ["bob", "carol", "dora"] {
        for_a_day(&node.node, name).await;
    }
    chat(&node.node, &["user", "ban", "bob"]).await;
    chat(&node.node, &["user", "ban", "dora"]).await;
    chat(&node.node, &["signon", "unlink", "dora"]).await;
    node = node.restart().await;
    for_a_day(&node.node, "alice").await;
    assert!(chat(&node.node, &["signon"]).await.contains("expired"));
    for name in ["bob", "carol", "dora"] {
        let erase = json!({"type": "erase", "user": name, "confirm": true});
        shell(&node.node, erase).await;
    }
    node = node.restart().await;
    for banned in ["bob", "dora"] {
        assert_says(
            &ask(&node.node, banned, json!({})).await,
            "does not undo that",
        );
    }
    assert_eq!(ask(&node.node, "carol", json!({})).await["new"], true);
    let facts = node
        .node
        .shared()
        .accounts
        .facts_before(chat_protocol::Ts(i64::MAX));
    let facts: String = facts.iter().map(|fact| json!(**fact).to_string()).collect();
    assert!(!facts.contains(r#""subject":"bob""#), "{facts}");
    assert_eq!(facts.matches("person_hash").count(), 3, "{facts}");
    node.stop().await;
}

#[tokio::test]
async fn a_lowered_limit_removes_nobody_before_three_days_of_warning() {
    for days in [0, 30] {
        let mut node = node_in_the_past(12 * DAY).await;
        let carol = sign_on_with(&node.node, "carol", json!({"days": days})).await;
        let carol = carol.session["token"].clone();
        node = restart_days_ago(node, 9).await;
        sign_on_with(&node.node, "alice", json!({"days": days})).await;
        for ago in [5, 3] {
            node = restart_days_ago(node, ago).await;
            for_a_day(&node.node, "alice").await;
            let due = connect_with(&node.node, &carol)
                .await
                .next("sign_on_due")
                .await;
            let left_us = due["until"].as_i64().unwrap() - node.node.shared().now().0;
            assert_eq!((left_us + micros(DAY) / 2) / micros(DAY), ago - 2);
        }
        node = restart_days_ago(node, 1).await;
        for_a_day(&node.node, "alice").await;
        assert_says(&try_token(&node.node, &carol).await, "has run out");
        node.stop().await;
    }
}

#[tokio::test]
async fn a_browser_is_warned_after_its_bridge_has_reopened_the_session() {
    let listen = crate::support::reusable_address();
    let past = TestNode::start_with(|config| config.listen = listen, days_ago(12)).await;
    let token = sign_on(&past.node, "carol").await.session["token"].clone();
    let bridge = bridge_to(&[listen]).await;
    let mut carol = Browser::connect(bridge.address).await;
    carol.user_join(json!({"token": token})).await;
    past.node.stop().await;
    let mut config = config(&past.folder);
    config.listen = listen;
    let node = Node::start(config).await.unwrap();
    let is_warning = |frame: &Value| frame["type"] == "sign_on_due" && frame["url"] == URL;
    carol.next_where("the warning", is_warning).await;
    bridge.stop().await;
    node.stop().await;
}

#[tokio::test]
async fn an_outage_of_the_provider_removes_nobody_until_sign_on_has_worked_for_three_days() {
    let node = node_in_the_past(24 * DAY).await;
    let carol = sign_on(&node.node, "carol").await.session["token"].clone();
    let node = restart_days_ago(node, 4).await;
    let mut laptop = connect_with(&node.node, &carol).await;
    let code = accepted(&mut laptop, json!({"type": "ticket", "for": "device"})).await;
    node.connect()
        .await
        .user_join(json!({"ticket": code["ticket"]}))
        .await;
    sign_on(&node.node, "alice").await;
    connect_with(&node.node, &carol).await;
    let node = node.restart().await;
    sign_on(&node.node, "alice").await;
    assert_says(&try_token(&node.node, &carol).await, "has run out");
    node.stop().await;
}

#[tokio::test]
async fn only_a_node_that_is_linked_with_all_others_removes_anybody() {
    let one = ClusterNode::start_with_tuning("n1", &[], days_ago(2)).await;
    let carol = for_a_day(&one.node, "carol").await.session["token"].clone();
    let one = one.stop().await.start(&[]).await;
    let two = ClusterNode::start("n2", &[&one]).await;
    wait_linked(&[&one, &two]).await;
    wait_agreed(&[&one, &two]).await;
    let mut on_two = connect_with(&two.node, &carol).await;
    cut_link(&one, &two).await;
    for_a_day(&one.node, "alice").await;
    connect_with(&one.node, &carol).await;
    mend(&one, &two).await;
    wait_until("a sign-on removes carol", async || {
        for_a_day(&one.node, "alice").await;
        try_token(&one.node, &carol).await["type"] == "error"
    })
    .await;
    assert_says(&on_two.next("disconnect").await, "has run out");
    one.stop().await;
    two.stop().await;
}

#[tokio::test]
async fn sessions_are_warned_from_three_days_before_the_limit_until_the_next_sign_on() {
    let node = node_in_the_past(12 * DAY).await;
    let token = sign_on(&node.node, "carol").await.session["token"].clone();
    let node = restart_days_ago(node, 2).await;
    let mut early = connect_with(&node.node, &token).await;
    early.send(json!({"type": "quit"})).await;
    let frames = early.read_to_end().await;
    assert!(
        frames.iter().all(|frame| frame["type"] != "sign_on_due"),
        "{frames:?}"
    );

    let node = node.restart().await;
    let mut carol = connect_with(&node.node, &token).await;
    let due = carol.next("sign_on_due").await;
    let left_us = due["until"].as_i64().unwrap() - node.node.shared().now().0;
    assert!(
        (micros(DAY)..=micros(2 * DAY)).contains(&left_us) && due["url"] == URL,
        "{due}"
    );
    let code = accepted(&mut carol, json!({"type": "ticket", "for": "device"})).await;
    let mut telnet = TextClient::connect(node.node.listen).await;
    telnet
        .type_line(&format!("/code {}", code["ticket"].as_str().unwrap()))
        .await;
    assert!(
        telnet
            .read_until("-- your sign-on expires on")
            .await
            .ends_with(URL)
    );
    sign_on(&node.node, "carol").await;
    let taken_back = |frame: &Value| *frame == json!({"type": "sign_on_due"});
    carol.next_where("the end of the warning", taken_back).await;
    node.stop().await;
}

#[tokio::test]
async fn a_direct_message_tells_a_member_that_their_sign_on_runs_out() {
    let TestNode { node, folder } = node_in_the_past(12 * DAY).await;
    let token = sign_on(&node, "carol").await.session["token"].clone();
    node.stop().await;
    let space = Workspace::new();
    let config = config(&folder);
    let secret = space.path("secret");
    std::fs::write(&secret, crate::support::test_secret_text(b's')).unwrap();
    std::fs::rename(config.data, space.path("n1")).unwrap();
    let node = space.node(
        "n1",
        &["--secret-file", path_str(&secret), "--alarm-minute", "400"],
    );
    let mut carol = Client::connect(node.address().parse().unwrap()).await;
    carol.user_join(json!({"token": token})).await;
    wait_until("the reminder comes", async || {
        let told = carol
            .request(json!({"type": "history", "room": "@alarms"}))
            .await;
        told.to_string().contains("expires within three days")
    })
    .await;
}
