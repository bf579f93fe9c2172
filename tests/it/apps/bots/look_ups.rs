//! The methods by which ready-made bots learn about the team. `./test bots` runs the real programs.

use serde_json::json;

use super::{Team, column, user_id};
use crate::support::people::{accepted, ranked};
use crate::support::web::request;

#[tokio::test]
async fn a_bot_looks_up_roles_groups_and_only_its_own_channels() {
    let mut team = Team::start().await;
    let robot = team.robot.clone();
    let ann = user_id(&team.ann);
    let bob = user_id(&ranked(&team.node, "bob", "member").await);
    for (user, is_admin, rooms) in [(&ann, true, json!(["ops"])), (&bob, false, json!([]))] {
        assert_eq!(
            robot.call("users.info", json!({"user": user})).await["user"]["is_admin"],
            is_admin
        );
        assert_eq!(
            column(
                &robot
                    .call("users.conversations", json!({"user": user}))
                    .await["channels"],
                "name_normalized"
            ),
            rooms
        );
    }
    assert_eq!(
        robot.call("users.profile.get", json!({"user": bob})).await["profile"]["display_name"],
        "bob"
    );
    let cron = team.cron.call("auth.test", json!({})).await;
    assert_eq!(
        robot
            .call("bots.info", json!({"bot": cron["bot_id"]}))
            .await["bot"]["name"],
        "cron"
    );
    assert_eq!(
        robot.call("team.info", json!({})).await["team"]["id"],
        cron["team_id"]
    );
    team.ann.say("@robot", "help").await;
    assert_eq!(
        column(
            &robot
                .call("conversations.list", json!({"types": "im"}))
                .await["channels"],
            "user"
        ),
        json!([ann])
    );
    assert_eq!(
        robot.error("users.list", json!({"cursor": "?"})).await,
        "invalid_cursor"
    );

    accepted(
        &mut team.ann,
        json!({"type": "set_group", "name": "oncall", "users": ["bob"]}),
    )
    .await;
    let group = robot.call("usergroups.list", json!({})).await["usergroups"][0].clone();
    assert_eq!(group["users"], json!([bob]));
    let members = robot
        .call("usergroups.users.list", json!({"usergroup": group["id"]}))
        .await;
    assert_eq!(members["users"], json!([bob]));
    let text = format!("<!subteam^{}>", group["id"].as_str().unwrap());
    robot
        .call("chat.postMessage", json!({"channel": "ops", "text": text}))
        .await;
    assert_eq!(team.messages().await[0]["text"], "@oncall");
    for method in [
        "usergroups.list",
        "users.profile.get",
        "users.conversations",
        "files.info",
    ] {
        assert_eq!(
            team.cron
                .error(method, json!({"user": ann, "file": "F1"}))
                .await,
            "missing_scope"
        );
    }
    team.stop().await;
}

#[tokio::test]
async fn a_bot_reads_a_file_of_its_room_by_slacks_token_until_it_loses_the_room() {
    let mut team = Team::start().await;
    let robot = team.robot.clone();
    let bridge = team.bridge.address;
    let mut socket = super::socket_mode::Socket::open(&robot).await;
    let bearer = |token| format!("Bearer xoxb-{token}");
    request(
        bridge,
        "PUT /files/build.txt?room=ops&send=true",
        &[("Authorization", &bearer(&team.cron.token))],
        "all green",
    )
    .await;
    let history = robot
        .call(
            "conversations.history",
            json!({"channel": "ops", "latest": "9999999999"}),
        )
        .await;
    let file = &history["messages"][0]["files"][0];
    assert_eq!(
        json!([file["name"], file["mimetype"], file["size"]]),
        json!(["build.txt", "text/plain", 9])
    );
    assert_eq!(
        robot.call("files.info", json!({"file": file["id"]})).await["file"],
        *file
    );
    assert_eq!(socket.event().await["files"][0], *file);
    let path = file["url_private"]
        .as_str()
        .unwrap()
        .strip_prefix(&format!("http://{bridge}"))
        .unwrap();
    let download = request(
        bridge,
        &format!("GET {path}"),
        &[("Authorization", &bearer(&robot.token))],
        "",
    )
    .await;
    assert_eq!(download.status, 200);

    let moved = accepted(
        &mut team.ann,
        json!({"type": "app", "name": "robot", "rooms": ["finance"], "read": true}),
    )
    .await;
    team.robot.token = moved["token"].as_str().unwrap().to_owned();
    assert_eq!(
        team.robot
            .error("files.info", json!({"file": file["id"]}))
            .await,
        "file_not_found"
    );
    team.stop().await;
}

#[tokio::test]
async fn a_bot_finds_its_question_from_oldest_on_and_sees_who_has_approved_it() {
    let team = Team::start().await;
    let robot = &team.robot;
    let mut times = Vec::new();
    for text in ["staging?", "production?", "done"] {
        let mut posted = robot
            .call(
                "chat.postMessage",
                json!({"channel": "ops", "text": text, "reply_broadcast": true}),
            )
            .await;
        assert_eq!(posted["warning"], "reply_broadcast_not_supported");
        times.push(posted["ts"].take());
    }
    let mut asked = json!({"channel": "ops", "oldest": times[0], "inclusive": true, "limit": 2});
    for texts in [json!(["production?", "staging?"]), json!(["done"])] {
        let mut page = robot.call("conversations.history", asked.clone()).await;
        assert_eq!(column(&page["messages"], "text"), texts);
        asked["cursor"] = page["response_metadata"]["next_cursor"].take();
    }
    assert_eq!(asked["cursor"], "");

    let question = json!({"channel": "ops", "timestamp": times[0], "name": "+1"});
    robot.call("reactions.add", question.clone()).await;
    let found = robot.call("reactions.get", question).await;
    assert_eq!(
        found["message"]["reactions"][0]["users"],
        json!([found["message"]["user"]])
    );
}

#[tokio::test]
async fn a_broadcast_reply_is_in_the_history_of_its_room() {
    let team = Team::start().await;
    let post = async |arguments| team.robot.call("chat.postMessage", arguments).await;
    let first = post(json!({"channel": "ops", "text": "deploying"})).await["ts"].take();
    for (text, on) in [("halfway", false), ("deployed", true)] {
        let posted = post(
            json!({"channel": "ops", "text": text, "thread_ts": first, "reply_broadcast": on}),
        )
        .await;
        assert_eq!(posted.get("warning"), None);
    }
    let page = team
        .robot
        .call(
            "conversations.history",
            json!({"channel": "ops", "limit": 2}),
        )
        .await;
    assert_eq!(
        column(&page["messages"], "text"),
        json!(["deployed", "deploying"])
    );
    assert_eq!(page["messages"][0]["subtype"], "thread_broadcast");
    assert_eq!(page["messages"][0]["thread_ts"], first);
}
