//! Tests an app's rights at a node, and that it learns nothing of other rooms.

use serde_json::{Value, json};

use super::{Api, Team};
use crate::support::people::{accepted, ranked};
use crate::support::web::request;
use crate::support::{Client, golden_requests};

async fn signed_in(team: &Team, app: &Api) -> Client {
    let mut client = team.node.connect().await;
    client.user_join(json!({"token": app.token})).await;
    client.join("ops").await;
    client
}

#[tokio::test]
async fn a_bot_reacts_reads_a_thread_lists_members_and_answers_a_direct_message() {
    let mut team = Team::start().await;
    let mut robot = signed_in(&team, &team.robot).await;
    let id = team.ann.say("ops", "@robot the disk is full").await["id"].clone();
    let uncalled = accepted(&mut team.ann, json!({"type": "uncalled", "id": id})).await;
    assert_eq!(uncalled["words"], json!([]));
    accepted(
        &mut robot,
        json!({"type": "react", "room": "ops", "id": id, "emoji": "👀", "on": true}),
    )
    .await;
    let thread = accepted(
        &mut robot,
        json!({"type": "thread", "room": "ops", "id": id}),
    )
    .await;
    assert_eq!(thread["messages"][0]["reactions"], json!({"👀": ["robot"]}));
    let members = accepted(&mut robot, json!({"type": "room_members", "room": "ops"})).await;
    assert_eq!(members["members"][0]["name"], "ann");

    let opened = accepted(
        &mut team.ann,
        json!({"type": "conversation", "users": ["robot"]}),
    )
    .await;
    team.ann.say(opened["room"].as_str().unwrap(), "help").await;
    robot
        .next_where("the question", |frame| frame["text"] == "help")
        .await;
    robot.say("@ann", "try !deploy").await;
    team.ann
        .next_where("the answer", |frame| frame["text"] == "try !deploy")
        .await;
    team.stop().await;
}

#[tokio::test]
async fn a_direct_message_to_an_app_that_cannot_read_it_is_refused() {
    let mut team = Team::start().await;
    accepted(
        &mut team.ann,
        json!({"type": "app", "name": "robot", "on": false}),
    )
    .await;
    for app in ["@cron", "@robot"] {
        let question = json!({"type": "send", "room": app, "text": "help"});
        assert_eq!(team.ann.error_code(question).await, "forbidden", "{app}");
    }
    team.stop().await;
}

#[tokio::test]
async fn a_bots_direct_messages_stay_with_its_maker_and_end_with_their_ban() {
    let mut team = Team::start().await;
    let mut bob = ranked(&team.node, "bob", "member").await;
    Api::of_new_app(&mut bob, team.bridge.address, "helper", true).await;
    team.node
        .user("cat")
        .await
        .say("@helper", "my secret")
        .await;
    let again = json!({"type": "app", "name": "helper", "rooms": ["ops"]});
    assert_eq!(team.ann.error_code(again).await, "forbidden");
    Api::of_new_app(&mut bob, team.bridge.address, "helper", true).await;

    accepted(&mut team.ann, json!({"type": "ban", "user": "bob"})).await;
    let question = json!({"type": "send", "room": "@helper", "text": "help"});
    assert_eq!(team.ann.error_code(question).await, "forbidden");
    team.stop().await;
}

#[tokio::test]
async fn a_private_room_lists_the_bots_that_read_it_and_no_others() {
    let mut team = Team::start().await;
    accepted(&mut team.ann, json!({"type": "create", "room": "&leads"})).await;
    accepted(
        &mut team.ann,
        json!({"type": "app", "name": "dep", "rooms": ["&leads"], "read": true}),
    )
    .await;
    for (user, on) in [("robot", true), ("dep", false)] {
        let change = json!({"type": "member", "room": "&leads", "user": user, "on": on});
        assert_eq!(team.ann.error_code(change).await, "forbidden", "{user}");
    }
    let who = accepted(&mut team.ann, json!({"type": "who", "room": "&leads"})).await;
    assert_eq!(
        super::column(&who["members"], "name"),
        json!(["ann", "dep"])
    );
    team.stop().await;
}

/// Sends each request of the protocol about a message, in each of these rooms. Returns all that comes back.
async fn ask_everything(client: &mut Client, rooms: &[&str], sent: &Value) -> String {
    let mut heard = Vec::new();
    for room in rooms {
        for mut request in golden_requests() {
            let values = [
                ("room", json!(room)),
                ("id", sent["id"].clone()),
                ("ids", json!([sent["id"]])),
                ("ts", sent["ts"].clone()),
                ("after", json!(1)),
                ("before", Value::Null),
            ];
            for (field, value) in values {
                if let Some(old) = request
                    .get_mut(field)
                    .filter(|old| field != "after" || old.is_number())
                {
                    *old = value;
                }
            }
            if !["quit", "leave", "typing", "stats"]
                .iter()
                .any(|kind| request["type"] == *kind)
            {
                heard.push(client.request(request).await);
            }
        }
    }
    heard.extend(client.drain_frames().await);
    Value::from(heard).to_string()
}

#[tokio::test]
async fn a_bot_learns_nothing_of_another_room_and_an_app_that_only_sends_reads_nothing() {
    let mut team = Team::start().await;
    let mut robot = signed_in(&team, &team.robot).await;
    let mut cron = signed_in(&team, &team.cron).await;
    accepted(&mut robot, json!({"type": "directory"})).await;
    accepted(
        &mut team.ann,
        json!({"type": "app", "name": "payroll", "rooms": ["finance"]}),
    )
    .await;
    let secret = team
        .ann
        .say("finance", "@robot @cron @room the takeover")
        .await;
    let heard = ask_everything(&mut robot, &["ops"], &secret).await;
    assert!(
        !heard.contains("finance") && !heard.contains("takeover"),
        "{heard}"
    );
    let heard = ask_everything(&mut robot, &["finance"], &secret).await;
    assert!(!heard.contains("takeover"), "{heard}");
    let found = accepted(
        &mut robot,
        json!({"type": "find_users", "users": ["payroll", "cron"]}),
    )
    .await;
    assert_eq!(super::column(&found["apps"], "name"), json!(["cron"]));

    accepted(
        &mut team.ann,
        json!({"type": "topic", "room": "ops", "topic": "takeover"}),
    )
    .await;
    let in_ops = team.ann.say("ops", "the takeover").await;
    let heard = ask_everything(&mut cron, &["ops"], &in_ops).await;
    assert!(
        !heard.contains("takeover") && !heard.contains(r#""ann""#),
        "{heard}"
    );
    team.stop().await;
}

#[tokio::test]
async fn a_script_edits_its_message_with_the_token_that_sent_it() {
    let mut team = Team::start().await;
    let bearer = format!("Bearer {}", team.cron.token);
    let headers = [("Authorization", bearer.as_str())];
    let post = async |frame: Value| {
        request(
            team.bridge.address,
            "POST /send",
            &headers,
            &frame.to_string(),
        )
        .await
    };
    let sent = post(json!({"room": "ops", "text": "deploying"}))
        .await
        .frames()
        .pop()
        .unwrap();
    let edit = json!({"type": "edit", "room": "ops", "id": sent["id"], "text": "deployed"});
    assert_eq!(post(edit).await.frames()[0]["type"], "ok");
    let history = post(json!({"type": "history", "room": "ops"})).await;
    assert_eq!(history.error(), (403, "forbidden".to_owned()));
    assert_eq!(team.messages().await[0]["text"], "deployed");
    team.stop().await;
}
