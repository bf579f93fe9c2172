//! People go on in their channels, and a later export changes only what imports have decided.

use super::*;
use crate::import::command::assert_contains;

fn channel(id: &str, name: &str, members: &[&str]) -> Value {
    json!({"id": id, "name": name, "creator": "A", "members": members})
}

async fn pins(client: &mut Client, room: &str) -> Vec<String> {
    client.join(room).await;
    texts(&accepted(client, json!({"type": "pins", "room": room})).await)
}

#[tokio::test]
async fn the_newest_export_decides_about_members_but_not_over_people_here() {
    let chat = Move::start().await;
    let trial = Export::new()
        .with(
            "channels",
            channel("C1", "ops", &["A", "B"]),
            json!([["A", "hello"]]),
        )
        .with(
            "channels",
            channel("C2", "sales", &["A", "B"]),
            json!([["A", "hello"]]),
        )
        .with(
            "groups",
            channel("G1", "leads", &["A", "B", "C"]),
            json!([["A", "welcome"]]),
        );
    chat.import(&trial, &[]).await;
    let mut bob = chat.claim("bberg").await;
    assert_eq!(sidebar(&mut bob).await, ["&leads", "ops", "sales"]);
    bob.join("&leads").await;
    assert_eq!(
        bob.error_code(
            json!({"type": "member", "room": "&leads", "user": "bberg", "manager": true})
        )
        .await,
        "forbidden"
    );
    let mut ann = chat.claim("aash").await;
    let mut carl = chat.claim("carl").await;
    accepted(
        &mut ann,
        json!({"type": "member", "room": "&leads", "user": "carl", "manager": true}),
    )
    .await;
    ann.join("sales").await;
    accepted(&mut ann, json!({"type": "leave", "room": "sales"})).await;

    let last = trial
        .clone()
        .with(
            "channels",
            channel("C1", "ops", &["A"]),
            json!([["A", "hello"]]),
        )
        .with(
            "groups",
            channel("G1", "leads", &["A"]),
            json!([["A", "welcome"], ["A", "about Bob"]]),
        );
    let listed = chat.import(&last, &["--dry-run"]).await;
    assert_contains(
        &listed,
        &[
            "Will be removed:\n  bberg from &leads\n  bberg from ops\n",
            "carl has left &leads, but stays",
        ],
    );
    assert_eq!(sidebar(&mut bob).await, ["&leads", "ops", "sales"]);
    chat.import(&last, &[]).await;
    assert_contains(
        &chat.import(&trial, &[]).await,
        &["a newer export was imported before"],
    );
    assert_eq!(sidebar(&mut bob).await, ["sales"]);
    assert_eq!(open(&mut bob, "&leads").await["code"], "no_such_room");
    assert_eq!(sidebar(&mut ann).await, ["&leads", "ops"]);
    assert_eq!(said(&mut carl, "&leads").await, ["welcome", "about Bob"]);
}

#[tokio::test]
async fn a_renamed_channel_keeps_its_room_and_a_new_one_of_its_former_name_gets_another() {
    let chat = Move::start().await;
    let trial = Export::new().with(
        "channels",
        channel("C1", "launch", &["A"]),
        json!([["A", "question"]]),
    );
    chat.import(&trial, &[]).await;
    let last = trial
        .with(
            "channels",
            channel("C1", "launch-2024", &["A"]),
            json!([{"subtype": "channel_name"}, ["A", "answer"]]),
        )
        .with(
            "channels",
            channel("C2", "launch", &["A"]),
            json!([["A", "next year"]]),
        );
    assert_contains(&chat.import(&last, &[]).await, &["#launch to #launch-2024"]);
    let mut ann = chat.claim("aash").await;
    assert_eq!(sidebar(&mut ann).await, ["launch-2", "launch-2024"]);
    assert_eq!(said(&mut ann, "launch-2024").await, ["question", "answer"]);
    assert_eq!(said(&mut ann, "launch-2").await, ["next year"]);
}

#[tokio::test]
async fn archived_channels_are_archived_unless_people_use_the_room_or_have_decided() {
    let chat = Move::start().await;
    let archived = |id: &str, name: &str| json!({"id": id, "name": name, "members": ["A"], "is_archived": true});
    chat.node
        .user_in("kim", "used")
        .await
        .say("used", "we are here")
        .await;
    let export = Export::new()
        .with("channels", archived("C1", "old"), json!([["A", "bye"]]))
        .with("channels", archived("C2", "used"), json!([["A", "bye"]]));
    assert_contains(
        &chat.import(&export, &[]).await,
        &[
            "get archived: 1",
            "used is archived in the export, but stays",
        ],
    );
    assert_contains(&chat.run(&["room", "list", "--archived"]).await, &["old"]);
    assert_eq!(sidebar(&mut chat.claim("aash").await).await, ["used"]);

    chat.run(&["room", "unarchive", "old"]).await;
    assert!(!chat.import(&export, &[]).await.contains("get archived"));
}

#[tokio::test]
async fn real_pins_are_pins_and_follow_the_export_until_somebody_unpins_here() {
    let chat = Move::start().await;
    let export = |pinned: [bool; 2]| {
        let post = |text: &str, is_pinned: bool| json!({"user": "A", "text": text, "pinned_to": &["C1"][..usize::from(is_pinned)]});
        let fake = json!({"user": "A", "text": "fake", "reactions": [{"name": "pushpin", "users": ["B"]}]});
        Export::new().with(
            "channels",
            channel("C1", "ops", &["A"]),
            json!([post("one", pinned[0]), post("two", pinned[1]), fake]),
        )
    };
    chat.import(&export([true, false]), &[]).await;
    let mut ann = chat.member("ann").await;
    chat.run(&["import", "claim", "aash", "--by", "ann"]).await;
    assert_eq!(pins(&mut ann, "ops").await, ["one"]);
    assert_contains(
        &chat.import(&export([false, true]), &[]).await,
        &["the pin of what aash wrote in ops"],
    );
    assert_eq!(pins(&mut ann, "ops").await, ["two"]);

    let two = open(&mut ann, "ops").await["messages"][1]["id"].clone();
    accepted(&mut ann, json!({"type": "unpin", "room": "ops", "id": two})).await;
    chat.import(&export([true, true]), &[]).await;
    assert_eq!(pins(&mut ann, "ops").await, ["one"]);
}

#[tokio::test]
async fn somebody_in_very_many_channels_can_still_open_a_room() {
    let chat = Move::start().await;
    let export = (0..220).fold(Export::new(), |export, number| {
        let listing = ["channels", "groups"][number % 2];
        let id = format!("C{number}");
        export.with(
            listing,
            channel(&id, &format!("room{number}"), &["A"]),
            json!([["A", "hello"]]),
        )
    });
    chat.import(&export, &[]).await;
    assert_eq!(sidebar(&mut chat.claim("aash").await).await.len(), 170);
    assert_contains(&chat.import(&export, &[]).await, &["join the 50 quietest"]);
}

#[tokio::test]
async fn a_guest_sees_only_their_channels() {
    let chat = Move::invite_only().await;
    let export = Export::new()
        .with(
            "channels",
            channel("C1", "shared", &["A", "G"]),
            json!([["A", "hello Gus"]]),
        )
        .with(
            "channels",
            channel("C2", "inner", &["A"]),
            json!([["A", "about Gus"]]),
        );
    chat.import(&export, &[]).await;
    let mut gus = chat.claim("gus").await;
    assert_eq!(sidebar(&mut gus).await, ["shared"]);
    assert_eq!(open(&mut gus, "inner").await["code"], "no_such_room");

    let export = export.with(
        "channels",
        channel("C1", "shared", &["A"]),
        json!([["A", "hello Gus"]]),
    );
    assert_contains(&chat.import(&export, &[]).await, &["gus from shared"]);
    assert_eq!(open(&mut gus, "shared").await["code"], "no_such_room");
    chat.run(&["user", "role", "gus", "member"]).await;
    chat.import(&export, &[]).await;
    assert_eq!(said(&mut gus, "inner").await, ["about Gus"]);
}
