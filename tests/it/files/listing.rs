//! Listing the files of a room, and searching for their names.

use serde_json::{Value, json};

use super::{at_node, start_chat};
use crate::support::cluster::wait_until;
use crate::support::people::{LEADS, accepted, room_with};
use crate::support::{Client, TestNode};

/// Repeats a request until the search index is complete, and returns the answer.
async fn indexed(client: &mut Client, request: Value) -> Value {
    let mut answer = Value::Null;
    wait_until("the index is complete", async || {
        answer = client.request(request.clone()).await;
        answer["indexed"] != false && answer["code"] != "unavailable"
    })
    .await;
    answer
}

fn nonces(answer: &Value) -> Vec<&str> {
    let messages = answer["messages"].as_array().expect("it has messages");
    let ids = messages.iter().map(|one| one["id"].as_str().unwrap());
    ids.map(|id| id.split_once('.').unwrap().1).collect()
}

#[tokio::test]
async fn a_room_lists_its_own_current_files_newest_first() {
    let node = TestNode::start().await;
    let mut ann = node.user_in("ann", "ops").await;
    let at = node.node.listen;
    let mut bob = node.user_in("bob", "ops").await;
    room_with(&mut ann, &[]).await;
    let mut posted = Vec::new();
    for (room, nonce) in [
        ("ops", "first"),
        ("ops", "deleted"),
        ("ops", "edited"),
        ("ops", "last"),
        (LEADS, "private"),
        ("@bob", "direct"),
    ] {
        posted.push(at_node::post(at, &mut ann, room, nonce, b"bytes").await);
    }
    for request in [
        json!({"type": "delete", "room": "ops", "id": posted[1].id}),
        json!({"type": "edit", "room": "ops", "id": posted[2].id, "text": "no files"}),
        json!({"type": "send", "room": "ops", "text": posted[0].link, "nonce": "copy"}),
    ] {
        accepted(&mut ann, request).await;
    }
    let list = |room: &str| json!({"type": "room_files", "room": room});
    let page = indexed(&mut bob, list("ops")).await;
    assert_eq!(nonces(&page), ["last", "first"]);
    assert_eq!(nonces(&indexed(&mut bob, list("@ann")).await), ["direct"]);
    let private = indexed(&mut ann, list(LEADS)).await;
    assert_eq!(nonces(&private), ["private"]);
    assert_eq!(private["messages"][0]["room"], LEADS);
    assert_eq!(bob.request(list(LEADS)).await["code"], "no_such_room");

    let mut older = list("ops");
    older["before"] = page["messages"][0]["ts"].clone();
    assert_eq!(nonces(&indexed(&mut bob, older).await), ["first"]);
    node.stop().await;
}

#[tokio::test]
async fn a_search_finds_a_file_by_its_name_and_not_by_its_address() {
    let chat = start_chat(&[]);
    let mut ann = chat.user("ann").await;
    let target = "Gr%C3%B6%C3%9Fe%20%282%29%20%5Bfinal%5D.pdf?room=ops&send=true&name=cron&nonce=a";
    chat.put(target, b"bytes", &[]);
    let send = json!({"type": "send", "room": "ops", "nonce": "b", "text": "[my files](http://a.example)"});
    accepted(&mut ann, send).await;
    for (query, found) in [
        ("größe", "a"),
        ("\"Größe (2) [final].pdf\"", "a"),
        ("fin*", "a"),
        ("pdf", "a"),
        ("files", "b"),
        ("http", "b"),
    ] {
        let answer = indexed(&mut ann, json!({"type": "search", "query": query})).await;
        assert_eq!(nonces(&answer), [found], "{query}");
    }
}

#[tokio::test]
async fn a_file_that_is_named_like_somebody_is_no_mention() {
    let chat = start_chat(&[]);
    let mut ann = chat.user("ann").await;
    chat.post("ann.txt", b"");
    let unread = accepted(&mut ann, json!({"type": "unread", "room": "ops"})).await;
    let room = &unread["rooms"][0];
    assert!(room["count"] == 1 && room["mentions"] == 0, "{unread}");
}
