//! The methods at `/api/METHOD`.

use serde_json::{Value, json};

use super::{Api, Team, column, ts, user_id};
use crate::support::people::accepted;
use crate::support::web::request;

#[tokio::test]
async fn a_tool_that_only_sends_posts_answers_itself_updates_and_deletes() {
    let mut team = Team::start().await;
    let cron = team.cron.clone();
    let posted = cron
        .call(
            "chat.postMessage",
            json!({"channel": "#ops", "text": "*syncing*"}),
        )
        .await;
    let channel = &posted["channel"];
    let first = &posted["ts"];
    let reply = cron
        .call(
            "chat.postMessage",
            json!({"channel": channel, "thread_ts": first, "text": "pod 1"}),
        )
        .await;
    cron.call(
        "chat.update",
        json!({"channel": channel, "ts": first, "text": "*synced*"}),
    )
    .await;
    let messages = team.messages().await;
    assert_eq!(
        column(&json!(messages), "text"),
        json!(["**synced**", "pod 1"])
    );
    assert_eq!(messages[1]["reply_to"], messages[0]["id"]);
    let link = cron
        .call(
            "chat.getPermalink",
            json!({"channel": channel, "message_ts": first}),
        )
        .await;
    assert_eq!(
        link["permalink"],
        format!(
            "http://{}/#message={}",
            cron.bridge,
            messages[0]["id"].as_str().unwrap()
        )
    );
    cron.call(
        "chat.delete",
        json!({"channel": channel, "ts": reply["ts"]}),
    )
    .await;
    assert_eq!(team.messages().await.len(), 1);
    team.stop().await;
}

#[tokio::test]
async fn the_post_of_a_tool_that_only_sends_loses_its_passwords() {
    let mut team = Team::start().await;
    let post = json!({"channel": "#ops", "text": "postgres://app:sesame@db1 is down"});
    team.cron.clone().call("chat.postMessage", post).await;
    let messages = team.messages().await;
    assert_eq!(messages[0]["text"], "postgres://app:(hidden)@db1 is down");
}

#[tokio::test]
async fn a_long_post_is_updated_and_deleted_as_one() {
    let mut team = Team::start().await;
    let cron = team.cron.clone();
    let text = |letter: &str, messages: usize| vec![letter.repeat(3_000); messages].join("\n");
    let posted = cron
        .call(
            "chat.postMessage",
            json!({"channel": "ops", "text": text("a", 3)}),
        )
        .await;
    let update = |text: String| json!({"channel": "ops", "ts": posted["ts"], "text": text});
    cron.call("chat.update", update(text("b", 2))).await;
    assert_eq!(team.messages().await.len(), 2);
    for (letter, count) in [("c", 4), ("d", 4), ("e", 1), ("f", 3)] {
        cron.call("chat.update", update(text(letter, count))).await;
        assert_eq!(
            column(&json!(team.messages().await), "text"),
            json!(vec![text(letter, 1); count])
        );
    }
    let messages = team.messages().await;
    assert_eq!(messages[2]["reply_to"], messages[0]["id"]);
    cron.call("chat.delete", update(String::new())).await;
    assert_eq!(team.messages().await.len(), 0);
    team.stop().await;
}

#[tokio::test]
async fn history_pages_leave_replies_to_their_thread_and_name_people_by_id() {
    let mut team = Team::start().await;
    let robot = team.robot.clone();
    let ann = user_id(&team.ann);
    let root = team.ann.say("ops", "one").await;
    for text in ["first reply", "second reply"] {
        accepted(
            &mut team.ann,
            json!({"type": "send", "room": "ops", "text": text, "reply_to": root["id"]}),
        )
        .await;
    }
    robot
        .call(
            "chat.postMessage",
            json!({"channel": "ops", "text": format!("two <@{ann}>")}),
        )
        .await;
    assert_eq!(team.messages().await[3]["text"], "two @ann");
    team.ann.say("ops", "three").await;
    robot
        .call(
            "reactions.add",
            json!({"channel": "ops", "timestamp": ts(&root), "name": "thumbsup"}),
        )
        .await;
    let me = robot.call("auth.test", json!({})).await;

    let page = robot
        .call(
            "conversations.history",
            json!({"channel": "ops", "limit": 2}),
        )
        .await;
    assert_eq!(
        column(&page["messages"], "text"),
        json!(["three", format!("two <@{ann}>")])
    );
    assert_eq!(
        column(&page["messages"], "bot_id"),
        json!([null, me["bot_id"]])
    );
    let cursor = &page["response_metadata"]["next_cursor"];
    let page = robot
        .call(
            "conversations.history",
            json!({"channel": "ops", "cursor": cursor}),
        )
        .await;
    assert_eq!(
        (column(&page["messages"], "reply_count"), &page["has_more"]),
        (json!([2]), &json!(false))
    );
    assert_eq!(
        page["messages"][0]["reactions"],
        json!([{"name": "+1", "count": 1, "users": [me["user_id"]]}])
    );
    let newer = robot
        .call(
            "conversations.history",
            json!({"channel": "ops", "oldest": ts(&root)}),
        )
        .await;
    assert_eq!(newer["messages"].as_array().unwrap().len(), 2);

    let mut cursor = Value::Null;
    for reply in ["first reply", "second reply"] {
        let asked = json!({"channel": "ops", "ts": ts(&root), "limit": 1, "cursor": cursor});
        let page = robot.call("conversations.replies", asked).await;
        assert_eq!(column(&page["messages"], "text"), json!(["one", reply]));
        cursor = page["response_metadata"]["next_cursor"].clone();
    }
    assert_eq!(cursor, "");
    team.stop().await;
}

#[tokio::test]
async fn a_bot_lists_people_and_writes_to_one() {
    let mut team = Team::start().await;
    let robot = team.robot.clone();
    let ann = user_id(&team.ann);
    accepted(
        &mut team.ann,
        json!({"type": "profile", "full_name": "Ann Berg"}),
    )
    .await;
    assert_eq!(
        robot.call("users.info", json!({"user": ann})).await["user"]["real_name"],
        "Ann Berg"
    );
    let all = robot.call("users.list", json!({})).await;
    assert_eq!(
        column(&all["members"], "is_bot"),
        json!([false, true, true])
    );
    assert_eq!(
        robot
            .call("conversations.members", json!({"channel": "ops"}))
            .await["members"],
        json!([ann])
    );
    let direct = robot
        .call("conversations.open", json!({"users": ann}))
        .await["channel"]["id"]
        .clone();
    robot
        .call(
            "chat.postMessage",
            json!({"channel": direct, "text": "your build is done"}),
        )
        .await;
    let heard = team
        .ann
        .next_where("the message", |frame| frame["text"] == "your build is done")
        .await;
    assert_eq!(heard["room"], "@robot");
    team.stop().await;
}

#[tokio::test]
async fn a_channel_keeps_its_id_and_its_former_name_until_it_is_archived() {
    let mut team = Team::start().await;
    let cron = team.cron.clone();
    let id = cron.call("conversations.list", json!({})).await["channels"][0]["id"].clone();
    accepted(
        &mut team.ann,
        json!({"type": "rename_room", "room": "ops", "name": "platform"}),
    )
    .await;
    let post = json!({"channel": "#ops", "text": "still here"});
    assert_eq!(
        cron.call("chat.postMessage", post.clone()).await["channel"],
        id
    );
    assert_eq!(
        cron.call("conversations.info", json!({"channel": id}))
            .await["channel"]["name"],
        "platform"
    );
    accepted(
        &mut team.ann,
        json!({"type": "archive_room", "room": "platform", "confirm": true}),
    )
    .await;
    assert_eq!(cron.error("chat.postMessage", post).await, "is_archived");
    team.stop().await;
}

#[tokio::test]
async fn each_wrong_call_gets_slacks_error_and_changes_nothing() {
    let mut team = Team::start().await;
    let of_ann = ts(&team.ann.say("ops", "hello").await);
    let token = team.ann.session["token"].as_str().unwrap().to_owned();
    let robot = &team.robot;
    let cron = &team.cron;
    let person = Api {
        token,
        ..robot.clone()
    };
    let post = |channel: &str, text: &str| json!({"channel": channel, "text": text});
    let about_ann = json!({"channel": "ops", "text": "x", "name": "eyes", "ts": of_ann, "timestamp": of_ann, "thread_ts": of_ann});
    #[rustfmt::skip]
    let calls = [
        (robot, "views.open", json!({}), "unknown_method"),
        (&person, "auth.test", json!({}), "invalid_auth"),
        (robot, "chat.postMessage", json!({"text": "x"}), "invalid_arguments"),
        (robot, "chat.postMessage", post("ops", " "), "no_text"),
        (robot, "chat.postMessage", post("finance", "x"), "channel_not_found"),
        (robot, "chat.postMessage", post("ops", &"x".repeat(128_001)), "msg_too_long"),
        (robot, "chat.postMessage", post("ops", &"x".repeat(256 * 1024)), "request_too_large"),
        (robot, "chat.update", about_ann.clone(), "cant_update_message"),
        (robot, "chat.delete", json!({"channel": "ops", "ts": "1798507240.670498"}), "message_not_found"),
        (robot, "reactions.add", json!({"channel": "ops", "timestamp": of_ann, "name": "no_such"}), "invalid_name"),
        (cron, "chat.postMessage", about_ann.clone(), "thread_not_found"),
        (cron, "chat.postMessage", post("@ann", "x"), "missing_scope"),
        (cron, "reactions.add", about_ann.clone(), "missing_scope"),
        (cron, "conversations.history", about_ann.clone(), "missing_scope"),
        (cron, "users.list", json!({}), "missing_scope"),
        (cron, "apps.connections.open", json!({}), "missing_scope"),
    ];
    for (app, method, arguments, error) in calls {
        assert_eq!(app.error(method, arguments).await, error, "{method}");
    }
    let elsewhere = async |channel| {
        robot
            .answer("conversations.info", json!({"channel": channel}))
            .await
    };
    assert_eq!(elsewhere("finance").await, elsewhere("nowhere").await);
    assert_eq!(
        column(&json!(team.messages().await), "text"),
        json!(["hello"])
    );
    team.stop().await;
}

#[tokio::test]
async fn arguments_and_token_may_come_in_either_kind_of_form() {
    let mut team = Team::start().await;
    let token = &team.cron.token;
    let blocks = "%5B%7B%22type%22%3A%22section%22%2C%22text%22%3A%7B%22type%22%3A%22mrkdwn%22%2C%22text%22%3A%22one%22%7D%7D%5D";
    let field = |(name, value)| {
        format!("--b\r\nContent-Disposition: form-data; name=\"{name}\"\r\n\r\n{value}\r\n")
    };
    for (kind, body) in [
        (
            "application/x-www-form-urlencoded",
            format!("token={token}&channel=ops&blocks={blocks}"),
        ),
        (
            "multipart/form-data; boundary=b",
            [("token", &token[..]), ("channel", "ops"), ("text", "two")]
                .map(field)
                .concat()
                + "--b--\r\n",
        ),
    ] {
        let answer = request(
            team.bridge.address,
            "POST /api/chat.postMessage",
            &[("Content-Type", kind)],
            &body,
        )
        .await;
        assert_eq!(answer.json()["ok"], true, "{}", answer.json());
    }
    let in_query = request(
        team.bridge.address,
        &format!("GET /api/auth.test?token={token}"),
        &[],
        "",
    )
    .await;
    assert_eq!(in_query.json()["error"], "not_authed");
    assert_eq!(
        column(&json!(team.messages().await), "text"),
        json!(["one", "two"])
    );
    team.stop().await;
}
