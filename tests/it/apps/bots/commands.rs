//! Tests which texts command a bot, and how they arrive.

use serde_json::json;

use super::socket_mode::Socket;
use super::{Team, ts, user_id};
use crate::support::people::accepted;
use crate::support::web::request;

#[tokio::test]
async fn a_command_arrives_as_its_sender_has_written_it() {
    let mut team = Team::start().await;
    let mut socket = Socket::open(&team.robot).await;
    let text = "!silence job=~\".*api.*\" *prod*";
    let body = json!({"room": "ops", "channel": "ops", "text": text});
    let bearer = format!("Bearer xoxb-{}", team.cron.token);
    team.ann.say("ops", text).await;
    assert_eq!(socket.event().await["text"], text);
    for path in [
        "/send",
        "/api/chat.postMessage",
        &format!("/hook/{}", team.cron.token),
    ] {
        request(
            team.bridge.address,
            &format!("POST {path}"),
            &[("Authorization", &bearer)],
            &body.to_string(),
        )
        .await;
        assert_eq!(socket.event().await["text"], text, "{path}");
    }
    team.stop().await;
}

#[tokio::test]
async fn quoted_text_mentions_people_but_no_bot() {
    let mut team = Team::start().await;
    let mut socket = Socket::open(&team.robot).await;
    let title = "@ann explain @robot deploy";
    let hook = format!("/hook/{}", team.cron.token);
    let plain = json!({"channel": "ops", "blocks": [{"type": "section", "text": {"type": "plain_text", "text": title}}]});
    let alert = json!({"status": "firing", "labels": {"alertname": "Odd"}, "annotations": {"summary": title}, "startsAt": "2026-03-01T10:00:00Z"});
    let bearer = format!("Bearer {}", team.cron.token);
    let authorization = ("Authorization", bearer.as_str());
    let gitea = ("X-GitHub-Event", "push");
    for (path, header, body) in [
        ("/api/chat.postMessage", authorization, plain.clone()),
        (
            "/api/chat.postMessage",
            authorization,
            json!({"channel": "ops", "text": title, "link_names": false}),
        ),
        (
            "/send",
            authorization,
            json!({"room": "ops", "text": title, "plain": true}),
        ),
        (
            "/send",
            authorization,
            json!({"room": "ops", "text": format!("bob wrote:\n> {title}")}),
        ),
        (
            "/send",
            authorization,
            json!({"room": "ops", "text": format!(">>{title}")}),
        ),
        (&hook, authorization, plain),
        (
            &hook,
            authorization,
            json!({"embeds": [{"description": title}]}),
        ),
        (
            &hook,
            authorization,
            json!({"status": "firing", "groupKey": "a", "alerts": [alert]}),
        ),
        (&hook, gitea, json!({"text": title})),
    ] {
        let response = request(
            team.bridge.address,
            &format!("POST {path}"),
            &[header],
            &body.to_string(),
        )
        .await;
        assert_eq!(response.status, 200, "{body}");
        let text = socket.event().await["text"].to_string();
        assert!(
            text.contains(&user_id(&team.ann)) && text.contains("robot deploy"),
            "{body}: {text}"
        );
    }
    team.cron
        .call(
            "chat.postMessage",
            json!({"channel": "ops", "text": "@robot deploy"}),
        )
        .await;
    for kind in ["message", "app_mention"] {
        assert_eq!(socket.event().await["type"], kind);
    }
    team.ann.say("ops", "and nothing else").await;
    assert_eq!(socket.event().await["text"], "and nothing else");
    team.stop().await;
}

#[tokio::test]
async fn a_bot_answers_a_command_that_was_deleted_meanwhile() {
    let mut team = Team::start().await;
    let command = team.ann.say("ops", "@robot deploy").await;
    accepted(
        &mut team.ann,
        json!({"type": "delete", "room": "ops", "id": command["id"]}),
    )
    .await;
    team.robot
        .call(
            "chat.postMessage",
            json!({"channel": "ops", "thread_ts": ts(&command), "text": "FAILED"}),
        )
        .await;
    let thread = team
        .robot
        .call(
            "conversations.replies",
            json!({"channel": "ops", "ts": ts(&command)}),
        )
        .await;
    assert_eq!(thread["messages"][1]["text"], "FAILED");
    assert_eq!(thread["messages"][1]["parent_user_id"], user_id(&team.ann));
    team.stop().await;
}

#[tokio::test]
async fn a_button_shows_its_label_and_returns_a_warning() {
    let mut team = Team::start().await;
    let button = |label| json!({"type": "button", "text": {"type": "plain_text", "text": label}});
    let blocks = json!([{"type": "actions", "elements": [button("Approve"), button("Reject")]}]);
    let answer = team
        .cron
        .call(
            "chat.postMessage",
            json!({"channel": "ops", "text": "Deploy?", "blocks": blocks, "metadata": {}}),
        )
        .await;
    assert_eq!(
        answer["warning"],
        "controls_not_supported,metadata_not_supported"
    );
    assert_eq!(
        team.messages().await[0]["text"],
        "Deploy?\n[Approve] · [Reject]"
    );
    team.stop().await;
}
