//! A bot gets each event once. `tests/e2e/bot-copies.test.mjs` restarts and kills real programs.

use serde_json::json;

use super::Team;
use super::socket_mode::Socket;
use crate::support::people::accepted;
use crate::support::web::bridge_to;

#[tokio::test]
async fn only_the_unconfirmed_event_comes_again_and_only_three_times() {
    let mut team = Team::start().await;
    let mut socket = Socket::open(&team.robot).await;
    team.ann.say("ops", "@robot restart").await;
    let unconfirmed = socket.read().await.unwrap();
    assert_eq!(socket.event().await["type"], "app_mention");
    for retry in 1..=4 {
        socket.close().await;
        socket = Socket::open(&team.robot).await;
        team.ann.say("ops", &format!("after {retry}")).await;
        if retry <= 3 {
            let again = socket.read().await.unwrap();
            assert_eq!(
                (&again["payload"], &again["retry_attempt"]),
                (&unconfirmed["payload"], &json!(retry))
            );
        }
        assert_eq!(socket.event().await["text"], format!("after {retry}"));
    }
    team.stop().await;
}

#[tokio::test]
async fn a_confirmation_outlasts_a_restart_of_the_only_bridge_and_node() {
    let mut team = Team::start().await;
    let mut socket = Socket::open(&team.robot).await;
    for text in ["unconfirmed", "confirmed", "unconfirmed too"] {
        team.ann.say("ops", text).await;
    }
    socket.read().await;
    assert_eq!(socket.event().await["text"], "confirmed");
    team.bridge.stop().await;
    team.node = team.node.restart().await;
    team.bridge = bridge_to(&[team.node.node.listen]).await;
    team.robot.bridge = team.bridge.address;
    let mut socket = Socket::open(&team.robot).await;
    for text in ["unconfirmed", "unconfirmed too"] {
        assert_eq!(socket.event().await["text"], text);
    }
    team.stop().await;
}

#[tokio::test]
async fn an_approval_counts_once_and_not_at_all_if_it_was_withdrawn() {
    let mut team = Team::start().await;
    team.robot
        .call(
            "chat.postMessage",
            json!({"channel": "ops", "text": "Deploy?"}),
        )
        .await;
    let id = team.messages().await[0]["id"].clone();
    let react =
        |emoji, on| json!({"type": "react", "room": "ops", "id": id, "emoji": emoji, "on": on});
    for (emoji, on) in [
        ("🚀", false),
        ("👍", true),
        ("👍", false),
        ("✅", true),
        ("✅", true),
    ] {
        accepted(&mut team.ann, react(emoji, on)).await;
    }
    let mut socket = Socket::open(&team.robot).await;
    for expected in [
        ["reaction_removed", "+1"],
        ["reaction_added", "white_check_mark"],
    ] {
        let event = socket.event().await;
        assert_eq!(json!([event["type"], event["reaction"]]), json!(expected));
    }
    accepted(&mut team.ann, react("✅", true)).await;
    team.ann.say("ops", "nothing else").await;
    assert_eq!(socket.event().await["text"], "nothing else");
    team.stop().await;
}
