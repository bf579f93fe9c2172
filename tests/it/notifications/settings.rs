//! Levels, pauses and quiet hours follow a person to all devices and nodes.

use chat_protocol::time::{HOUR, MINUTE, micros};
use serde_json::{Value, json};

use crate::support::cluster::{cut_link, linked_pair, wait_until};
use crate::support::notifications::{hours_from_now, notify};
use crate::support::people::{LEADS, PASSWORD, accepted, mend, ranked, room_with, wait_agreed};
use crate::support::{Client, TestNode};

/// Waits for the notice that says whether ann wants no disturbance, and returns until when.
async fn ann_undisturbed(bob: &mut Client, is_on: bool) -> Value {
    let is_notice = |frame: &Value| {
        let person = &frame["people"][0];
        frame["type"] == "directory"
            && person["name"] == "ann"
            && person["dnd_until"].is_i64() == is_on
    };
    bob.next_where("the notice", is_notice).await["people"][0]["dnd_until"].clone()
}

#[tokio::test]
async fn settings_reach_a_device_at_another_node_and_others_see_a_pause_and_quiet_hours() {
    let (one, two) = linked_pair().await;
    let mut page = one.user_in("ann", "ops").await;
    accepted(&mut page, json!({"type": "password", "new": PASSWORD})).await;
    wait_agreed(&[&one, &two]).await;
    let mut terminal = two.connect().await;
    let mut bob = two.user("bob").await;
    terminal
        .user_join(json!({"name": "ann", "password": PASSWORD}))
        .await;
    notify(&mut terminal, json!({})).await;
    accepted(&mut bob, json!({"type": "directory"})).await;

    let set = notify(
        &mut page,
        json!({"room": "ops", "level": "all", "words": ["oncall"], "pause": 60}),
    )
    .await;
    let left_us = set["paused_until"].as_i64().unwrap() - one.node.shared().now().0;
    assert!((micros(59 * MINUTE)..=micros(60 * MINUTE)).contains(&left_us));
    assert_eq!(set["levels"], json!({"ops": "all"}));
    let has_all = |frame: &Value| {
        ["levels", "words", "paused_until"]
            .iter()
            .all(|field| frame[field] == set[field])
    };
    terminal.next_where("the settings", has_all).await;
    assert_eq!(ann_undisturbed(&mut bob, true).await, set["paused_until"]);

    bob.discard_waiting();
    assert_eq!(
        notify(&mut page, json!({"pause": 0})).await["paused_until"],
        Value::Null
    );
    ann_undisturbed(&mut bob, false).await;
    bob.discard_waiting();
    notify(&mut page, hours_from_now(-1)).await;
    assert_eq!(
        ann_undisturbed(&mut bob, true).await.as_i64().unwrap() % micros(HOUR),
        0
    );
    assert!(
        terminal
            .drain_frames()
            .await
            .iter()
            .all(|frame| frame["type"] != "read")
    );
}

#[tokio::test]
async fn two_changes_in_a_partition_end_as_the_later() {
    let (one, two) = linked_pair().await;
    let mut first = one.user_in("ann", "ops").await;
    let session = accepted(&mut first, json!({"type": "password", "new": PASSWORD})).await;
    wait_agreed(&[&one, &two]).await;
    let mut second = two.connect().await;
    second.user_join(json!({"token": session["token"]})).await;
    second.join("ops").await;
    cut_link(&one, &two).await;

    let earlier =
        json!({"room": "ops", "level": "none", "pause": 600, "quiet": "22-7", "zone": "UTC"});
    let earlier = notify(&mut first, earlier).await;
    let changed_at = one.node.shared().now().0;
    wait_until("the other clock is later", async || {
        two.node.shared().now().0 > changed_at + 1000
    })
    .await;
    let later = json!({"room": "ops", "level": "all", "pause": 5, "quiet": "23-6", "zone": "UTC"});
    let later = notify(&mut second, later).await;
    mend(&one, &two).await;

    assert_ne!(earlier["key"], later["key"]);
    for ann in [&mut first, &mut second] {
        wait_until("the later change has won", async || {
            let now = notify(ann, json!({})).await;
            ["levels", "paused_until", "quiet"]
                .iter()
                .all(|field| now[field] == later[field])
        })
        .await;
        assert_eq!(notify(ann, json!({})).await["key"], earlier["key"]);
    }
}

#[tokio::test]
async fn levels_and_a_pause_outlast_a_restart_and_name_no_room_that_ann_has_lost() {
    let node = TestNode::start().await;
    let mut ann = node.user_in("ann", "ops").await;
    let mut bob = ranked(&node, "bob", "member").await;
    room_with(&mut bob, &["ann"]).await;
    for (room, level) in [
        ("ops", "all"),
        ("ops", "mentions"),
        (LEADS, "all"),
        ("@bob", "mentions"),
    ] {
        notify(&mut ann, json!({"room": room, "level": level})).await;
    }
    let before = notify(&mut ann, json!({"pause": 43_200})).await;
    assert_eq!(before["levels"], json!({LEADS: "all", "@bob": "mentions"}));
    accepted(
        &mut bob,
        json!({"type": "member", "room": LEADS, "user": "ann", "on": false}),
    )
    .await;

    let node = node.restart().await;
    let mut again = node.connect().await;
    again
        .user_join(json!({"token": ann.session["token"]}))
        .await;
    let after = notify(&mut again, json!({})).await;
    assert_eq!(after["levels"], json!({"@bob": "mentions"}));
    assert_eq!(after["paused_until"], before["paused_until"]);
}

#[tokio::test]
async fn a_wrong_field_refuses_the_whole_change() {
    let node = TestNode::start().await;
    let mut ann = ranked(&node, "ann", "member").await;
    let before = notify(&mut ann, json!({})).await;
    for (code, mut fields) in [
        ("bad_frame", json!({"level": "all"})),
        ("bad_frame", json!({"room": "lobby"})),
        ("bad_frame", json!({"room": "lobby", "level": "loud"})),
        ("no_such_room", json!({"room": "nowhere", "level": "all"})),
        ("bad_frame", json!({"words": ["oncall"], "pause": 43_201})),
        ("bad_frame", json!({"pause": 5, "quiet": "22-7"})),
        (
            "bad_frame",
            json!({"pause": 5, "quiet": "night", "zone": "UTC"}),
        ),
        (
            "bad_frame",
            json!({"quiet": "22-7", "zone": "Europe/Atlantis"}),
        ),
    ] {
        fields["type"] = json!("notify");
        assert_eq!(ann.error_code(fields.clone()).await, code, "{fields}");
    }
    let mut after = notify(&mut ann, json!({})).await;
    after["re"] = before["re"].clone();
    assert_eq!(after, before);
}

#[tokio::test]
async fn repeating_the_settings_writes_nothing() {
    let node = TestNode::start().await;
    let mut ann = ranked(&node, "ann", "member").await;
    let shared = node.node.shared();
    let settings = json!({"words": ["oncall"], "quiet": "22-7", "zone": "Europe/Berlin"});
    assert_eq!(
        notify(&mut ann, settings.clone()).await["quiet"],
        "22:00-07:00"
    );
    let held = shared.accounts.held();
    notify(&mut ann, settings).await;
    assert_eq!(shared.accounts.held(), held);
}
