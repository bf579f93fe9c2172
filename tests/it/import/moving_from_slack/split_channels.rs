//! A later import unites a channel that version 0.3.0 has put into two rooms.

use super::*;
use crate::import::command::{assert_contains, run_of, search};

/// Returns an export of the channel `C1`, with the first so many of its messages.
pub(super) fn export(name: &str, count: usize) -> Export {
    let texts = ["question", "typo", "secret", "answer", "thanks"];
    let messages = texts[..count].iter().map(|text| json!(["A", text]));
    let channel = json!({"id": "C1", "name": name, "members": ["A"]});
    Export::new().with("channels", channel, messages.collect())
}

/// Imports as version 0.3.0 does: the messages go to the room of the channel's name, and no list records its id.
async fn import_by_name(chat: &Move, export: &Export, room: &str) -> String {
    let other = Move::start().await;
    other.import(export, &[]).await;
    let path = other.space.path("export.jsonl");
    let all = other.run(&["export", "--room", room]).await;
    fs::write(&path, all).unwrap();
    chat.run(&["import", "json", path_str(&path)]).await
}

pub(super) async fn split_chat() -> Move {
    let chat = Move::start().await;
    import_by_name(&chat, &export("launch", 3), "launch").await;
    import_by_name(&chat, &export("liftoff", 4), "liftoff").await;
    chat
}

#[tokio::test]
async fn both_names_lead_to_one_room_with_all_that_people_did_to_its_messages() {
    let chat = split_chat().await;
    let mut ann = chat.claim("aash").await;
    let mut kim = chat.member("kim").await;
    let old = open(&mut ann, "launch").await["messages"].clone();
    assert_eq!(said(&mut kim, "launch").await.len(), 3);
    for change in [
        json!({"type": "react", "room": "launch", "id": old[0]["id"], "emoji": "📌"}),
        json!({"type": "edit", "room": "launch", "id": old[1]["id"], "text": "mended"}),
        json!({"type": "delete", "room": "launch", "id": old[2]["id"]}),
    ] {
        accepted(&mut ann, change).await;
    }

    let last = export("liftoff", 5);
    let plan = "(3) move from #launch to #liftoff; #launch closes";
    assert_contains(&chat.import(&last, &["--dry-run"]).await, &[plan]);
    assert_eq!(said(&mut ann, "liftoff").await, ["answer"]);
    let summary = chat.import(&last, &[]).await;
    assert_contains(&summary, &[plan, "messages: 1 new"]);
    assert_eq!(sidebar(&mut kim).await, ["liftoff"]);
    kim.join("liftoff").await;
    assert_eq!(search(&mut kim, "question").await, ["question"]);
    let pins = accepted(&mut ann, json!({"type": "pins", "room": "liftoff"})).await;
    assert_eq!(texts(&pins), ["question"]);
    assert!(!chat.import(&last, &[]).await.contains("move from"));

    assert!(!chat.run(&["import", "list"]).await.contains("moved"));
    chat.run(&["import", "undo", run_of(&summary), "--yes"])
        .await;
    let mut reader = chat.node.user("reader").await;
    for name in ["launch", "liftoff"] {
        let said = said(&mut reader, name).await;
        assert_eq!(said, ["question", "mended", "<deleted>", "answer"]);
    }
}

#[tokio::test]
async fn the_history_goes_where_people_write_and_no_message_of_theirs_moves() {
    let chat = split_chat().await;
    let mut kim = chat.node.user_in("kim", "launch").await;
    kim.say("launch", "ours").await;
    chat.import(&export("liftoff", 4), &[]).await;
    let whole = ["question", "typo", "secret", "answer", "ours"];
    assert_eq!(said(&mut kim, "liftoff").await, whole);

    let chat = split_chat().await;
    for room in ["launch", "liftoff"] {
        let mut writer = chat.node.user_in(room, room).await;
        let first = writer.join(room).await["messages"][0]["id"].clone();
        accepted(
            &mut writer,
            json!({"type": "send", "room": room, "text": "ours", "reply_to": first}),
        )
        .await;
    }
    let summary = chat.import(&export("liftoff", 4), &[]).await;
    assert_contains(&summary, &["#launch stays, with all that people"]);
    let mut reader = chat.node.user("reader").await;
    assert_eq!(said(&mut reader, "launch").await, ["question", "ours"]);
    assert_eq!(said(&mut reader, "liftoff").await, whole[1..]);
}

#[tokio::test]
async fn a_topic_keeps_its_room_and_a_run_whose_messages_have_moved_is_not_undone() {
    let chat = Move::start().await;
    let first = import_by_name(&chat, &export("launch", 3), "launch").await;
    import_by_name(&chat, &export("liftoff", 4), "liftoff").await;
    for room in ["launch", "liftoff"] {
        let topic = json!({"type": "topic", "room": room, "topic": "ours"});
        accepted(&mut chat.node.user_in(room, room).await, topic).await;
    }
    let summary = chat.import(&export("liftoff", 4), &[]).await;
    assert_contains(&summary, &["#launch stays, with all that people"]);
    let refusal = chat
        .try_run(&["import", "undo", run_of(&first), "--yes"])
        .await
        .err;
    assert_contains(&refusal, &["has moved its messages (3)"]);
}

#[tokio::test]
async fn no_message_leaves_a_private_room() {
    let chat = Move::start().await;
    let channel = json!({"id": "C1", "name": "leads", "members": ["A"]});
    let first = json!(["A", "inner"]);
    let private = Export::new().with("groups", channel.clone(), json!([first]));
    chat.import(&private, &[]).await;
    let public = Export::new().with("channels", channel, json!([first, ["A", "outer"]]));
    let summary = chat.import(&public, &[]).await;
    assert_contains(&summary, &["(1) stay in a private room"]);
    assert_eq!(
        said(&mut chat.node.user("kim").await, "leads").await,
        ["outer"]
    );
}
