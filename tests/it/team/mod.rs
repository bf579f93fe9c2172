//! Tests of what a team needs beyond messages: unread counts, members who are offline, mentions, threads, pins and links.

mod conversations;
mod first_start;
mod followed_threads;
mod for_later;
mod groups;
mod members;
mod mentions;
mod offline_copy;
mod on_demand;
mod reachable;
mod room_list;
mod threads_and_pins;
mod unread;
mod unread_model;
mod welcome;
mod wide_search;

use serde_json::{Value, json};

use crate::people_support::accepted;
use crate::support::Client;

/// Returns the room's entry in the answer to `unread`; `null` if it has none.
async fn entry(client: &mut Client, room: &str) -> Value {
    let answer = accepted(client, json!({"type": "unread"})).await;
    let mut rooms = answer["rooms"].as_array().unwrap().iter();
    let found = rooms.find(|listed| listed["room"] == room);
    found.cloned().unwrap_or_default()
}

/// Returns the numbers of unread messages and of mentions in a room.
async fn counts(client: &mut Client, room: &str) -> (u64, u64) {
    let entry = entry(client, room).await;
    let number = |field: &str| entry[field].as_u64().unwrap_or(0);
    (number("count"), number("mentions"))
}

async fn reply(client: &mut Client, room: &str, text: &str, to: &Value) -> Value {
    let send = json!({"type": "send", "room": room, "text": text, "reply_to": to["id"]});
    accepted(client, send).await
}

/// Moves the read marker to the message that `sent` acknowledges.
async fn read_up_to(client: &mut Client, room: &str, sent: &Value) {
    let since = json!({sent["origin"].as_str().unwrap(): sent["seq"]});
    accepted(
        client,
        json!({"type": "read", "room": room, "since": since}),
    )
    .await;
}

/// Returns the names in a list of people, sorted.
fn names(list: &Value) -> Vec<&str> {
    let people = list.as_array().unwrap().iter();
    let mut names: Vec<&str> = people.map(|user| user["name"].as_str().unwrap()).collect();
    names.sort_unstable();
    names
}
