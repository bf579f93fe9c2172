//! Tests of renamed and archived rooms, and of external members.

mod archiving;
mod external_members;
mod renaming;
mod shell;

use serde_json::{Value, json};

use crate::support::people::{LEADS, PASSWORD, accepted, ranked, room_with};
use crate::support::{Client, TestNode, texts};

/// Starts a node whose owner has created these rooms.
async fn chat_with(rooms: &[&str]) -> (TestNode, Client) {
    let node = TestNode::start().await;
    let mut olga = ranked(&node, "olga", "owner").await;
    for room in rooms {
        olga.join(room).await;
    }
    (node, olga)
}

fn rename(room: &str, name: &str) -> Value {
    json!({"type": "rename_room", "room": room, "name": name})
}

fn archive(room: &str) -> Value {
    json!({"type": "archive_room", "room": room})
}

/// Returns the names in the answer's list of rooms.
async fn listed(client: &mut Client, request: &str) -> Vec<String> {
    let answer = accepted(client, json!({"type": request})).await;
    let rooms = answer["rooms"].as_array().unwrap().iter();
    rooms
        .map(|it| it["room"].as_str().unwrap().to_owned())
        .collect()
}

async fn hear(client: &mut Client, text: &str) -> Value {
    client.next_where(text, |frame| frame["text"] == text).await
}

async fn audit_log(client: &mut Client) -> String {
    let log = accepted(client, json!({"type": "audit_log"})).await;
    let entries = log["entries"].as_array().unwrap().iter();
    Vec::from_iter(entries.map(|it| it["text"].as_str().unwrap())).join("\n")
}

#[track_caller]
fn assert_refused(frame: &Value, code: &str, words: &str) {
    let message = frame["message"].as_str().unwrap_or_default();
    assert!(frame["code"] == code && message.contains(words), "{frame}");
}
