//! The messages that a node gives to clients for reading without a server.

use serde_json::{Value, json};

use crate::support::people::{LEADS, accepted, ranked, room_with};
use crate::support::{Client, TestNode};

/// Returns all pages as one. With `known`, asks for the changes since that answer.
async fn copy(client: &mut Client, rooms: &[&str], known: Option<&Value>) -> Value {
    let mut request = json!({"type": "offline_copy", "rooms": rooms});
    if let Some(known) = known {
        request["have"] = entries(known)
            .iter()
            .filter_map(|it| it["reset"]["key"].as_str())
            .collect();
        request["since"] = known["since"].clone();
    }
    let mut all = accepted(client, request.clone()).await;
    while !all["next"].is_null() {
        request["after"] = all["next"].take();
        let page = accepted(client, request.clone()).await;
        assert!(
            page.to_string().len() < 48_000,
            "a slow connection can carry the page"
        );
        all["rooms"]
            .as_array_mut()
            .unwrap()
            .extend_from_slice(entries(&page));
        all["next"] = page["next"].clone();
    }
    all
}

fn entries(copy: &Value) -> &[Value] {
    copy["rooms"].as_array().unwrap()
}

fn texts(copy: &Value) -> Vec<&str> {
    let messages = entries(copy)
        .iter()
        .flat_map(|it| it["messages"].as_array().unwrap());
    messages
        .map(|it| it["text"].as_str().unwrap_or("(deleted)"))
        .collect()
}

async fn write(client: &mut Client, room: &str, text: &str) -> Value {
    accepted(client, json!({"type": "send", "room": room, "text": text})).await["id"].take()
}

#[tokio::test]
async fn the_copy_has_old_pins_saved_messages_and_the_newest_once_each_and_then_only_their_changes()
{
    let node = TestNode::start().await;
    let mut ann = node.user_in("ann", "ops").await;
    let runbook = write(&mut ann, "ops", "runbook").await;
    accepted(
        &mut ann,
        json!({"type": "react", "room": "ops", "id": runbook, "emoji": "📌", "on": true}),
    )
    .await;
    let note = write(&mut ann, "ops", "note").await;
    accepted(&mut ann, json!({"type": "save", "id": note})).await;
    let lines = Vec::from_iter((0..55).map(|n| format!("{n} {}", "x".repeat(2000))));
    for line in &lines {
        write(&mut ann, "ops", line).await;
    }
    let first = copy(&mut ann, &["ops"], None).await;
    assert_eq!(texts(&first)[..2], ["runbook", "note"]);
    assert_eq!(texts(&first)[2..], lines[5..]);
    assert_eq!(
        copy(&mut ann, &["ops"], Some(&first)).await["rooms"],
        json!([{"room": "ops", "messages": []}])
    );

    accepted(
        &mut ann,
        json!({"type": "delete", "room": "ops", "id": runbook}),
    )
    .await;
    accepted(
        &mut ann,
        json!({"type": "edit", "room": "ops", "id": note, "text": "corrected"}),
    )
    .await;
    assert_eq!(
        texts(&copy(&mut ann, &["ops"], Some(&first)).await),
        ["(deleted)", "corrected"]
    );
}

#[tokio::test]
async fn a_private_room_leaves_the_copy_and_the_previews_with_the_membership() {
    let node = TestNode::start().await;
    let mut ann = ranked(&node, "ann", "owner").await;
    let mut bob = ranked(&node, "bob", "member").await;
    room_with(&mut ann, &["bob"]).await;
    let id = write(&mut ann, LEADS, "salaries").await;
    accepted(&mut bob, json!({"type": "save", "id": id})).await;
    let first = copy(&mut bob, &[LEADS], None).await;
    let preview = json!({"type": "linked_message", "id": id});
    assert_eq!(texts(&first), ["salaries"]);
    assert_eq!(
        accepted(&mut bob, preview.clone()).await["message"]["room"],
        LEADS
    );

    accepted(
        &mut ann,
        json!({"type": "member", "room": LEADS, "user": "bob", "on": false}),
    )
    .await;
    assert_eq!(
        copy(&mut bob, &[LEADS], Some(&first)).await["rooms"],
        json!([])
    );
    assert_eq!(bob.request(preview).await["code"], "no_such_message");
}

#[tokio::test]
async fn a_new_retention_reaches_a_room_without_new_events() {
    let node = TestNode::start().await;
    let mut ann = ranked(&node, "ann", "owner").await;
    let first = copy(&mut ann, &["lobby"], None).await;
    accepted(&mut ann, json!({"type": "retention", "days": 7})).await;
    assert_eq!(
        copy(&mut ann, &["lobby"], Some(&first)).await["rooms"][0]["reset"]["retention"],
        7
    );
}

#[tokio::test]
async fn only_members_may_store_the_copy_and_only_an_owner_turns_that_off() {
    let node = TestNode::start().await;
    let mut ann = ranked(&node, "ann", "owner").await;
    let mut bob = ranked(&node, "bob", "administrator").await;
    assert_eq!(
        copy(&mut node.user_in("guest", "ops").await, &[], None).await["persist"],
        false
    );
    assert_eq!(copy(&mut bob, &[], None).await["persist"], true);
    let off = json!({"type": "admin_change", "change": {"action": "allow_offline_copies", "on": false}, "confirm": true});
    assert_eq!(bob.request(off.clone()).await["code"], "forbidden");
    accepted(&mut ann, off).await;
    bob.next("offline_copy_changed").await;
    assert_eq!(copy(&mut bob, &[], None).await["persist"], false);
}
