//! The events of Socket Mode, and what an app gets after it was away.

use std::time::Duration;

use chat_protocol::time::MINUTE;
use futures_util::{SinkExt, StreamExt};
use serde_json::{Value, json};
use tokio::net::TcpStream;
use tokio::time::timeout;
use tokio_tungstenite::tungstenite::Message;
use tokio_tungstenite::tungstenite::client::IntoClientRequest;
use tokio_tungstenite::{MaybeTlsStream, WebSocketStream, connect_async};

use super::{Api, Team, ts, user_id};
use crate::support::fill;
use crate::support::people::{accepted, node_in_the_past, ranked};
use crate::support::web::bridge_to;

const DEADLINE: Duration = Duration::from_secs(30);

pub(super) struct Socket(WebSocketStream<MaybeTlsStream<TcpStream>>);

impl Socket {
    pub(super) async fn open(app: &Api) -> Socket {
        let url = app.call("apps.connections.open", json!({})).await["url"].clone();
        let mut request = url.as_str().unwrap().into_client_request().unwrap();
        // Slack's Python client sends no port.
        request
            .headers_mut()
            .insert("host", "127.0.0.1".parse().unwrap());
        let mut socket = Socket(connect_async(request).await.unwrap().0);
        assert_eq!(socket.read().await.unwrap()["type"], "hello");
        socket
    }

    pub(super) async fn read(&mut self) -> Option<Value> {
        let next = async {
            loop {
                if let Message::Text(text) = self.0.next().await?.ok()? {
                    return Some(serde_json::from_str(&text).unwrap());
                }
            }
        };
        timeout(DEADLINE, next).await.unwrap()
    }

    /// Confirms the next event, and returns it.
    pub(super) async fn event(&mut self) -> Value {
        let envelope = self.read().await.unwrap();
        let confirmation = json!({"envelope_id": envelope["envelope_id"]});
        self.0
            .send(Message::text(confirmation.to_string()))
            .await
            .unwrap();
        envelope["payload"]["event"].clone()
    }

    /// Returns when the bridge has given up the connection.
    pub(super) async fn close(mut self) {
        self.0.close(None).await.unwrap();
        while self.read().await.is_some() {}
    }
}

#[tokio::test]
async fn a_bot_hears_of_messages_mentions_reactions_edits_and_deletions_in_its_rooms_only() {
    let mut team = Team::start().await;
    let me = team.robot.call("auth.test", json!({})).await["user_id"]
        .as_str()
        .unwrap()
        .to_owned();
    let mut socket = Socket::open(&team.robot).await;
    let ann = user_id(&team.ann);
    team.ann.say("finance", "@robot the takeover").await;
    let root = team.ann.say("ops", &format!("<@{me}> is no mention")).await;
    let event = socket.event().await;
    assert_eq!(
        (&event["text"], &event["user"]),
        (&json!(format!("&lt;@{me}&gt; is no mention")), &json!(ann))
    );

    let reply =
        json!({"type": "send", "room": "ops", "text": "@robot **why**?", "reply_to": root["id"]});
    let reply = accepted(&mut team.ann, reply).await;
    for kind in ["message", "app_mention"] {
        let event = socket.event().await;
        assert_eq!(
            (&event["type"], &event["text"]),
            (&json!(kind), &json!(format!("<@{me}> **why**?")))
        );
        assert_eq!(
            (&event["ts"], &event["thread_ts"]),
            (&json!(ts(&reply)), &json!(ts(&root)))
        );
    }
    for (on, kind) in [(true, "reaction_added"), (false, "reaction_removed")] {
        accepted(
            &mut team.ann,
            json!({"type": "react", "room": "ops", "id": root["id"], "emoji": "✅", "on": on}),
        )
        .await;
        let event = socket.event().await;
        assert_eq!(
            json!([event["type"], event["user"], event["reaction"]]),
            json!([kind, ann, "white_check_mark"])
        );
        assert_eq!(event["item"]["ts"], ts(&root));
    }
    accepted(
        &mut team.ann,
        json!({"type": "edit", "room": "ops", "id": root["id"], "text": "edited"}),
    )
    .await;
    assert_eq!(socket.event().await["message"]["text"], "edited");
    accepted(
        &mut team.ann,
        json!({"type": "delete", "room": "ops", "id": reply["id"]}),
    )
    .await;
    assert_eq!(socket.event().await["deleted_ts"], ts(&reply));

    team.ann.say("@robot", "help").await;
    let question = socket.event().await;
    assert_eq!(question["channel_type"], "im");
    team.robot
        .call(
            "chat.postMessage",
            json!({"channel": question["channel"], "text": "try !deploy"}),
        )
        .await;
    team.ann
        .next_where("the answer", |frame| frame["text"] == "try !deploy")
        .await;
    let own = json!({"channel": "ops", "timestamp": ts(&root), "name": "eyes"});
    team.robot.call("reactions.add", own).await;
    team.ann.say("ops", "none of its own").await;
    assert_eq!(socket.event().await["text"], "none of its own");
    let online = accepted(&mut team.ann, json!({"type": "who", "room": "ops"})).await;
    assert_eq!(
        super::column(&online["users"], "name"),
        json!(["ann", "robot"])
    );

    accepted(
        &mut team.ann,
        json!({"type": "app", "name": "robot", "on": false}),
    )
    .await;
    assert_eq!(socket.read().await, None);
    team.stop().await;
}

#[tokio::test]
async fn a_new_bridge_repeats_an_unconfirmed_event_with_its_id_and_no_confirmed_one() {
    let mut team = Team::start().await;
    let mut socket = Socket::open(&team.robot).await;
    team.ann.say("ops", "confirmed").await;
    socket.event().await;
    team.ann.say("ops", "unconfirmed").await;
    let unconfirmed = socket.read().await.unwrap();
    socket.close().await;
    let node = team.node.node.listen;
    std::mem::replace(&mut team.bridge, bridge_to(&[node]).await)
        .stop()
        .await;
    team.ann.say("@robot", "missed").await;

    team.robot.bridge = team.bridge.address;
    let mut socket = Socket::open(&team.robot).await;
    assert_eq!(
        socket.read().await.unwrap()["payload"],
        unconfirmed["payload"]
    );
    assert_eq!(socket.event().await["text"], "missed");
    team.stop().await;
}

#[tokio::test]
async fn a_second_connection_takes_over_when_the_first_is_gone() {
    let mut team = Team::start().await;
    let mut first = Socket::open(&team.robot).await;
    team.ann.say("ops", "one").await;
    first.event().await;
    let mut second = Socket::open(&team.robot).await;
    team.ann.say("ops", "two").await;
    assert_eq!(first.event().await["text"], "two");
    first.close().await;
    team.ann.say("ops", "three").await;
    assert_eq!(second.event().await["text"], "three");
    team.stop().await;
}

#[tokio::test]
async fn a_bot_gets_a_long_backlog_in_order_and_nothing_from_before_its_ten_minutes() {
    let node = node_in_the_past(11 * MINUTE).await;
    let mut ann = ranked(&node, "ann", "member").await;
    ann.join("ops").await;
    let robot = Api::of_new_app(&mut ann, node.node.listen, "robot", true).await;
    ann.say("ops", "!deploy of long ago").await;
    let node = node.restart().await;
    fill(&node.node, "elsewhere", 0..700).await;
    fill(&node.node, "ops", 1_000..2_200).await;
    let bridge = bridge_to(&[node.node.listen]).await;
    let mut socket = Socket::open(&Api {
        bridge: bridge.address,
        ..robot
    })
    .await;
    for number in 1_000..2_200 {
        let text = socket.event().await["text"].clone();
        assert!(
            text.as_str().unwrap().contains(&number.to_string()),
            "{text} for {number}"
        );
    }
    bridge.stop().await;
    node.stop().await;
}

#[tokio::test]
async fn a_new_bot_does_not_obey_earlier_commands() {
    let mut team = Team::start().await;
    team.ann.say("ops", "!deploy").await;
    let later = Api::of_new_app(&mut team.ann, team.bridge.address, "later", true).await;
    team.ann.say("ops", "welcome").await;
    assert_eq!(Socket::open(&later).await.event().await["text"], "welcome");
    team.stop().await;
}
