//! A later export changes the names of rooms and people, and its summary says what it has left alone.

use super::split_channels::{self, split_chat};
use super::*;
use crate::import::command::assert_contains;

/// Returns an export whose channels each have a listing, an id and a name. Ann has written the id there.
fn export(channels: &[(&str, &str, &str)]) -> Export {
    channels
        .iter()
        .fold(Export::new(), |export, (listing, id, name)| {
            let channel = json!({"id": id, "name": name, "creator": "A", "members": ["A"]});
            export.with(listing, channel, json!([["A", id]]))
        })
}

#[tokio::test]
async fn a_private_channel_has_its_newest_name_whether_it_is_renamed_before_or_after_the_claim() {
    let chat = Move::start().await;
    let named = |name| export(&[("groups", "G1", name)]);
    for name in ["leads", "heads"] {
        chat.import(&named(name), &[]).await;
    }
    let mut ann = chat.claim("aash").await;
    assert_eq!(sidebar(&mut ann).await, ["&heads"]);
    assert_contains(
        &chat.import(&named("board"), &[]).await,
        &["&heads to &board"],
    );
    assert_eq!(sidebar(&mut ann).await, ["&board"]);
    let with_bob = json!({"id": "G1", "name": "board", "members": ["A", "B"]});
    let summary = chat
        .import(
            &Export::new().with("groups", with_bob, json!([["A", "G1"]])),
            &[],
        )
        .await;
    assert!(
        summary.contains("new in &board: bberg") && !summary.contains("&heads"),
        "{summary}"
    );
}

#[tokio::test]
async fn a_room_keeps_its_name_if_it_was_renamed_here_or_the_new_one_is_taken() {
    let chat = Move::start().await;
    chat.import(
        &export(&[("channels", "C1", "ops"), ("channels", "C2", "sales")]),
        &[],
    )
    .await;
    chat.run(&["room", "rename", "ops", "ours"]).await;
    let mut kim = chat.node.user_in("kim", "taken").await;
    kim.say("taken", "mine").await;
    let later = export(&[("channels", "C1", "theirs"), ("channels", "C2", "taken")]);
    assert_contains(
        &chat.import(&later, &[]).await,
        &["taken is in the room sales, because its name is not free"],
    );
    assert_eq!(
        sidebar(&mut chat.claim("aash").await).await,
        ["ours", "sales"]
    );
    assert_eq!(said(&mut kim, "taken").await, ["mine"]);
}

#[tokio::test]
async fn a_channel_that_has_become_private_closes_its_room_for_good() {
    let chat = Move::start().await;
    let public = export(&[("channels", "C1", "plans")]);
    chat.import(&public, &[]).await;
    let mut ann = chat.claim("aash").await;
    let mut kim = chat.member("kim").await;
    kim.join("plans").await;
    let summary = chat
        .import(&export(&[("groups", "C1", "plans")]), &[])
        .await;
    assert_contains(
        &summary,
        &["#plans, which becomes a private room", "kim from #plans"],
    );
    assert!(!summary.contains("aash from"), "{summary}");
    assert_contains(
        &chat.import(&public, &[]).await,
        &["public in the export, but stays a private room"],
    );
    assert_eq!(said(&mut ann, "&plans").await, ["C1"]);
    assert_eq!(open(&mut kim, "plans").await["type"], "error");
}

#[tokio::test]
async fn an_unclaimed_person_gets_their_new_name_and_a_leaver_with_a_link_is_reported() {
    let chat = Move::start().await;
    let help = json!({"id": "C1", "name": "help"});
    let mut export = Export::new().with(
        "channels",
        help,
        json!([["A", "hello"], ["B", "hi <@A>"], ["C", "bye"]]),
    );
    chat.import(&export, &[]).await;
    chat.run(&["import", "claim", "bberg"]).await;
    let users = &mut export.0["users.json"];
    users[0]["profile"]["display_name"] = "kestrel".into();
    users[1]["deleted"] = true.into();
    users[2]["deleted"] = true.into();
    let summary = chat.import(&export, &[]).await;
    assert_contains(&summary, &["aash to kestrel", "bberg is deactivated"]);
    assert!(!summary.contains("carl is deactivated"), "{summary}");
    let page = open(&mut chat.node.user("kim").await, "help").await;
    assert_eq!(texts(&page), ["hello", "hi @kestrel", "bye"]);
    assert_eq!(page["messages"][0]["from"], "kestrel");
}

#[tokio::test]
async fn a_channel_in_two_rooms_is_united_with_its_members_and_both_names() {
    let chat = split_chat().await;
    let mut kim = chat.member("kim").await;
    let last = split_channels::export("liftoff", 4);
    kim.join("launch").await;
    let plan = [
        "(3) move from #launch to #liftoff; #launch closes",
        "get archived: 1",
    ];
    assert_contains(&chat.import(&last, &["--dry-run"]).await, &plan);
    assert_eq!(sidebar(&mut kim).await, ["launch"]);
    assert_contains(&chat.import(&last, &[]).await, &plan);
    assert_eq!(sidebar(&mut kim).await, ["liftoff"]);
    let mut reader = chat.node.user("reader").await;
    for name in ["launch", "liftoff"] {
        assert_eq!(
            said(&mut reader, name).await,
            ["question", "typo", "secret", "answer"]
        );
    }
}
