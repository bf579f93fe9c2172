//! Replies in the counts, in the list of threads and in the offline copy.

use serde_json::Value::{self, Null};
use serde_json::json;

use super::small_team::{SmallTeam, texts};

async fn counts(team: &mut SmallTeam, who: &str, fields: &str) -> Value {
    let answer = team
        .ask(who, &format!(r#"unread "room":"ops"{fields}"#))
        .await;
    json!(["count", "mentions", "in_threads"].map(|it| &answer["rooms"][0][it]))
}

async fn pin(team: &mut SmallTeam, id: &Value) {
    team.ask(
        "bob",
        &format!(r#"react "room":"ops","id":{id},"emoji":"📌""#),
    )
    .await;
}

async fn copy(team: &mut SmallTeam, fields: &str) -> Value {
    team.ask("eve", &format!(r#"offline_copy "rooms":["ops"]{fields}"#))
        .await
}

#[tokio::test]
async fn of_folded_replies_only_mentions_and_broadcasts_count_for_the_room() {
    let mut team = SmallTeam::start().await;
    let question = team.say("bob", "why?", &Null).await;
    for text in ["dns", "@bob or the disk"] {
        team.say("cleo", text, &question).await;
    }
    let conclusion = team.say("cleo", "it was dns", &question).await;
    let folded = r#","folded":true"#;
    assert_eq!(counts(&mut team, "bob", folded).await, json!([1, 1, 1]));
    assert_eq!(counts(&mut team, "eve", folded).await, json!([1, 0, 0]));
    assert_eq!(
        counts(&mut team, "bob", r#","folded":false"#).await,
        json!([3, 3, 3])
    );

    team.ask("cleo", &format!(r#"broadcast_reply "id":{conclusion}"#))
        .await;
    assert_eq!(counts(&mut team, "bob", folded).await, json!([2, 1, 1]));
    assert_eq!(counts(&mut team, "eve", folded).await, json!([2, 0, 0]));
    assert_eq!(
        counts(&mut team, "bob", "").await,
        json!([3, 3, null]),
        "clients without threads count every reply"
    );
    team.stop().await;
}

#[tokio::test]
async fn only_its_author_broadcasts_a_reply() {
    let mut team = SmallTeam::start().await;
    let question = team.say("bob", "why?", &Null).await;
    let reply = team.say("bob", "dns", &question).await;
    for (who, id, answer) in [
        ("olga", &reply, "error"),
        ("bob", &question, "error"),
        ("bob", &reply, "done"),
        ("bob", &reply, "done"),
    ] {
        assert_eq!(
            team.ask(who, &format!(r#"broadcast_reply "id":{id}"#))
                .await["type"],
            answer
        );
    }
    let threads = team
        .ask(
            "eve",
            &format!(r#"threads "room":"ops","ids":[{question},{reply}]"#),
        )
        .await;
    assert_eq!(threads["broadcasts"], json!([reply]));
    team.stop().await;
}

#[tokio::test]
async fn the_list_of_threads_has_the_newest_reply_that_is_not_deleted() {
    let mut team = SmallTeam::start().await;
    let question = team.say("bob", "why?", &Null).await;
    let kept = team.say("cleo", "**dns**", &question).await;
    let secret = team.say("eve", "hunter2", &question).await;
    team.ask("eve", &format!(r#"delete "room":"ops","id":{secret}"#))
        .await;
    let list = team.ask("bob", "followed_threads").await;
    assert_eq!(
        list["threads"][0]["newest_reply"],
        json!({"id": kept, "from": "cleo", "text": "dns"})
    );
    team.stop().await;
}

#[tokio::test]
async fn a_busy_thread_displaces_neither_the_room_nor_the_replies_to_a_pin() {
    let mut team = SmallTeam::start().await;
    let runbook = team.say("bob", "runbook", &Null).await;
    let correction = team.say("bob", "correction", &runbook).await;
    let indirect = team.say("bob", "agreed", &correction).await;
    pin(&mut team, &runbook).await;
    let incident = team.say("bob", "incident", &Null).await;
    for n in 0..60 {
        team.say("bob", &format!("guess {n}"), &incident).await;
    }

    let room = &copy(&mut team, r#","threads":true"#).await["rooms"][0];
    assert_eq!(
        texts(room)[..5],
        ["runbook", "correction", "agreed", "incident", "guess 10"]
    );
    assert_eq!(room["threads"]["replies"][incident.as_str().unwrap()], 60);
    assert_eq!(
        room["threads"]["roots"],
        json!({indirect.as_str().unwrap(): runbook})
    );
    assert_eq!(
        texts(&copy(&mut team, "").await["rooms"][0])[..2],
        ["runbook", "guess 10"],
        "clients without threads get no gaps"
    );
    team.stop().await;
}

#[tokio::test]
async fn a_new_pin_on_an_old_message_brings_its_replies_into_the_copy() {
    let mut team = SmallTeam::start().await;
    let runbook = team.say("bob", "runbook", &Null).await;
    team.say("bob", "correction", &runbook).await;
    for _ in 0..60 {
        team.say("bob", "chatter", &Null).await;
    }
    let first = copy(&mut team, r#","threads":true"#).await;
    assert_eq!(texts(&first["rooms"][0]), ["chatter"; 50]);

    pin(&mut team, &runbook).await;
    let key = &first["rooms"][0]["reset"]["key"];
    let since = &first["since"];
    let changes = copy(
        &mut team,
        &format!(r#","threads":true,"have":[{key}],"since":{since}"#),
    )
    .await;
    assert_eq!(texts(&changes["rooms"][0]), ["runbook", "correction"]);
    team.stop().await;
}

#[tokio::test]
async fn a_copy_learns_of_a_broadcast_that_has_replaced_a_deleted_one() {
    let mut team = SmallTeam::start().await;
    let question = team.say("bob", "why?", &Null).await;
    let wrong = team.say("bob", "the disk", &question).await;
    let right = team.say("bob", "dns", &question).await;
    team.ask("bob", &format!(r#"broadcast_reply "id":{wrong}"#))
        .await;
    let first = copy(&mut team, r#","threads":true"#).await;

    team.ask("bob", &format!(r#"delete "room":"ops","id":{wrong}"#))
        .await;
    team.ask("bob", &format!(r#"broadcast_reply "id":{right}"#))
        .await;
    let key = &first["rooms"][0]["reset"]["key"];
    let since = &first["since"];
    let later = copy(
        &mut team,
        &format!(r#","threads":true,"have":[{key}],"since":{since}"#),
    )
    .await;
    assert_eq!(later["rooms"][0]["threads"]["broadcasts"], json!([right]));
    team.stop().await;
}
