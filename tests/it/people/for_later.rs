//! Tests the data that a person's devices share: favourites, saved messages and a profile picture.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use chat_protocol::time::{DAY, micros};
use serde_json::{Value, json};

use crate::messages::erasing::wait_gone;
use crate::support::cluster::{linked_pair, wait_until};
use crate::support::people::{LEADS, PASSWORD, accepted, at_shell, data, ranked, room_with};
use crate::support::programs::{Workspace, path_str};
use crate::support::{Client, TestNode};

fn jpeg(content: &str) -> String {
    STANDARD.encode([b"\xff\xd8\xff", content.as_bytes()].concat())
}

async fn saved_texts(client: &mut Client) -> Vec<Value> {
    let list = accepted(client, json!({"type": "saved"})).await;
    Vec::from_iter(
        list["entries"]
            .as_array()
            .unwrap()
            .iter()
            .map(|it| it["message"]["text"].clone()),
    )
}

/// Lets ann have a picture, a favourite, a saved message and a followed thread.
async fn keep_one_of_each(ann: &mut Client, message: &Value) {
    for request in [
        json!({"type": "set_picture", "data": jpeg("a face")}),
        json!({"type": "preferences", "room": "lobby", "favourite": true}),
        json!({"type": "save", "id": message["id"]}),
        json!({"type": "follow_thread", "id": message["id"], "on": true}),
    ] {
        accepted(ann, request).await;
    }
}

#[tokio::test]
async fn favourites_muting_and_saved_messages_follow_the_person_to_another_node() {
    let (one, two) = linked_pair().await;
    let mut laptop = one.user_in("ann", "ops").await;
    let mut phone = two.connect().await;
    phone
        .user_join(json!({"token": laptop.session["token"]}))
        .await;
    accepted(&mut phone, json!({"type": "preferences"})).await;
    accepted(
        &mut laptop,
        json!({"type": "preferences", "room": "ops", "favourite": true, "muted": true}),
    )
    .await;
    let is_changed =
        |it: &Value| it["favourites"] == json!(["ops"]) && it["muted"] == json!(["ops"]);
    phone.next_where("both choices", is_changed).await;
    let note = laptop.say("@ann", "buy milk").await;
    accepted(&mut laptop, json!({"type": "save", "id": note["id"]})).await;
    phone.next("saved_changed").await;
    wait_until("the phone has it", async || {
        saved_texts(&mut phone).await == ["buy milk"]
    })
    .await;
}

#[tokio::test]
async fn the_saved_list_has_pages_and_drops_what_one_may_not_read_any_more() {
    let node = TestNode::start().await;
    let mut ann = ranked(&node, "ann", "member").await;
    let mut bob = ranked(&node, "bob", "member").await;
    room_with(&mut bob, &["ann"]).await;
    for number in 0..25 {
        let sent = bob
            .say(
                if number == 0 { "lobby" } else { LEADS },
                &format!("task {number}"),
            )
            .await;
        accepted(&mut ann, json!({"type": "save", "id": sent["id"]})).await;
    }
    let first = accepted(&mut ann, json!({"type": "saved"})).await;
    let rest = accepted(&mut ann, json!({"type": "saved", "before": first["next"]})).await;
    assert_eq!(rest["entries"][4]["message"]["text"], "task 0");
    accepted(
        &mut bob,
        json!({"type": "member", "room": LEADS, "user": "ann", "on": false}),
    )
    .await;
    assert_eq!(saved_texts(&mut ann).await, ["task 0"]);
}

#[tokio::test]
async fn a_former_picture_is_overwritten_and_erasing_a_person_takes_all_that_they_kept() {
    let node = TestNode::start().await;
    let mut ann = ranked(&node, "ann", "member").await;
    let mut bob = ranked(&node, "bob", "member").await;
    let no_jpeg = json!({"type": "set_picture", "data": STANDARD.encode("<svg/>")});
    assert_eq!(ann.error_code(no_jpeg).await, "bad_frame");
    let former = jpeg("the former face");
    accepted(&mut ann, json!({"type": "set_picture", "data": former})).await;
    keep_one_of_each(&mut ann, &bob.say("lobby", "hello").await).await;
    assert_eq!(
        accepted(&mut bob, json!({"type": "picture", "user": "ann"})).await["data"],
        jpeg("a face")
    );
    wait_gone(data(&node), &former).await;

    at_shell(
        data(&node),
        json!({"type": "erase", "user": "ann", "confirm": true}),
    )
    .await;
    wait_gone(data(&node), &jpeg("a face")).await;
    let store = rusqlite::Connection::open(data(&node).join("log.sqlite3")).unwrap();
    let marks = "SELECT count(*) FROM soft_reads JOIN origins USING (oid) WHERE name GLOB 'mark:*' AND instr(uid, ?1)";
    wait_until("her marks are gone", async || {
        store.query_row(marks, [ann.uid()], |row| row.get(0)) == Ok(0)
    })
    .await;
}

#[tokio::test]
async fn a_backup_brings_back_pictures_groups_favourites_saved_messages_and_followed_threads() {
    let space = Workspace::new();
    let node = space.node("n1", &[]);
    let mut ann = Client::connect(node.address().parse().unwrap()).await;
    ann.user_join(json!({"name": "ann"})).await;
    ann.join("lobby").await;
    accepted(&mut ann, json!({"type": "password", "new": PASSWORD})).await;
    let message = ann.say("lobby", "hello").await;
    keep_one_of_each(&mut ann, &message).await;
    accepted(
        &mut ann,
        json!({"type": "follow_thread", "id": message["id"], "on": false}),
    )
    .await;
    at_shell(
        &space.path("n1"),
        json!({"type": "set_group", "name": "oncall", "users": ["ann"]}),
    )
    .await;
    let file = space.path("backup");
    let folder = space.path("n1");
    let chat = |command| {
        space
            .run(
                "chat",
                &[command, path_str(&file), "--data", path_str(&folder)],
            )
            .assert_success()
    };
    chat("backup");
    node.stop();
    std::fs::remove_dir_all(&folder).unwrap();
    chat("restore");

    let node = space.node("n1", &[]);
    let mut ann = Client::connect(node.address().parse().unwrap()).await;
    ann.user_join(json!({"name": "ann", "password": PASSWORD}))
        .await;
    assert_eq!(saved_texts(&mut ann).await, ["hello"]);
    for (request, pointer, wanted) in [
        (
            json!({"type": "picture", "user": "ann"}),
            "/data",
            json!(jpeg("a face")),
        ),
        (
            json!({"type": "preferences"}),
            "/favourites/0",
            json!("lobby"),
        ),
        (json!({"type": "groups"}), "/groups/0/name", json!("oncall")),
        (
            json!({"type": "thread_state", "id": message["id"]}),
            "/following",
            json!(false),
        ),
    ] {
        assert_eq!(
            accepted(&mut ann, request).await.pointer(pointer),
            Some(&wanted)
        );
    }
}

#[tokio::test]
async fn each_preference_changes_alone_and_leaves_the_others() {
    let node = TestNode::start().await;
    let mut ann = ranked(&node, "ann", "member").await;
    let keys = ["bare_names", "urgent_when_quiet", "alarms_when_quiet"];
    let mut expected = [true, true, false];
    for at in [2, 0, 1, 2, 0, 1] {
        expected[at] = !expected[at];
        let shown = accepted(
            &mut ann,
            json!({"type": "preferences", keys[at]: expected[at]}),
        )
        .await;
        assert_eq!(keys.map(|key| shown[key] == true), expected);
    }
}

#[tokio::test]
async fn a_member_keeps_a_picture_reminders_and_receipts_within_limits_and_a_guest_none() {
    let node = TestNode::start().await;
    let mut ann = ranked(&node, "ann", "member").await;
    let mut guest = node.user_in("guest", "lobby").await;
    let sent = ann.say("lobby", "hello").await;
    let now = node.node.shared().now().0;
    let picture =
        |bytes: usize| json!({"type": "set_picture", "data": jpeg(&"x".repeat(bytes - 3))});
    let reminder = |days: i64| json!({"type": "save", "id": sent["id"], "remind_at": now + days * micros(DAY)});
    let receipts = |room: &str| json!({"type": "receipts", "client": "c", "rooms": {room: {}}});
    for (within, beyond) in [
        (picture(8192), picture(8193)),
        (reminder(1), reminder(-1)),
        (reminder(5 * 366), reminder(5 * 366 + 1)),
        (receipts("lobby"), receipts(&"x".repeat(16 * 1024))),
    ] {
        assert_eq!(guest.error_code(within.clone()).await, "forbidden");
        accepted(&mut ann, within).await;
        assert_eq!(ann.error_code(beyond).await, "bad_frame");
    }
    let kept = accepted(&mut ann, json!({"type": "receipts", "client": "c"})).await;
    assert_eq!(kept["rooms"], json!({"lobby": {}}));
    assert_eq!(saved_texts(&mut ann).await, ["hello"]);
    accepted(
        &mut ann,
        json!({"type": "delete", "room": "lobby", "id": sent["id"]}),
    )
    .await;
    assert_eq!(saved_texts(&mut ann).await, [""; 0]);
}
