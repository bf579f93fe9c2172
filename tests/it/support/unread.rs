//! Reads the counts of unread messages, and sends the replies and read markers that change them.

use serde_json::{Value, json};

use crate::support::Client;
use crate::support::people::accepted;

/// Returns the room's entry in the answer to `unread`; `null` if it has none.
pub async fn entry(client: &mut Client, room: &str) -> Value {
    let answer = accepted(client, json!({"type": "unread"})).await;
    let mut rooms = answer["rooms"].as_array().unwrap().iter();
    let found = rooms.find(|listed| listed["room"] == room);
    found.cloned().unwrap_or_default()
}

/// Returns the numbers of unread messages and of mentions in a room.
pub async fn counts(client: &mut Client, room: &str) -> (u64, u64) {
    let entry = entry(client, room).await;
    let number = |field: &str| entry[field].as_u64().unwrap_or(0);
    (number("count"), number("mentions"))
}

pub async fn reply(client: &mut Client, room: &str, text: &str, to: &Value) -> Value {
    let send = json!({"type": "send", "room": room, "text": text, "reply_to": to["id"]});
    accepted(client, send).await
}

/// Moves the read marker to the message that `sent` acknowledges.
pub async fn read_up_to(client: &mut Client, room: &str, sent: &Value) {
    let since = json!({sent["origin"].as_str().unwrap(): sent["seq"]});
    accepted(
        client,
        json!({"type": "read", "room": room, "since": since}),
    )
    .await;
}
