//! A later import repairs what an earlier one got wrong, and names what it cannot know.

use super::*;
use crate::import::command::assert_contains;

fn channel(name: &str) -> Value {
    json!({"id": format!("C{name}"), "name": name, "members": ["A"]})
}

#[tokio::test]
async fn a_sign_in_page_is_not_stored_as_a_file_and_a_stored_one_is_replaced() {
    let page = "<!DOCTYPE html><title>Slack</title>";
    let real = "the plan";
    let export = |content: &str, size: usize| {
        let message = json!({"user": "A", "text": "see", "files": [{"id": "F1", "name": "plan.txt", "size": size}]});
        let mut export = Export::new().with("channels", channel("help"), json!([message]));
        export.0["__uploads/F1/plan.txt"] = content.into();
        export
    };
    let chat = Move::start().await;
    assert_contains(
        &chat.import(&export(page, real.len()), &[]).await,
        &["sign-in page", "(plan.txt)"],
    );
    let mut kim = chat.member("kim").await;
    assert!(!said(&mut kim, "help").await[0].contains("files/"));
    // With its own size the page gets in, as it always did in version 0.4.0.
    for content in [page, real] {
        chat.import(&export(content, content.len()), &[]).await;
        let hash = blake3::hash(content.as_bytes()).to_hex();
        assert_contains(&said(&mut kim, "help").await[0], &[&hash[..32]]);
    }
}

#[tokio::test]
async fn people_get_their_display_names_unless_they_have_an_account() {
    let messages = json!([
        ["A", "hello"],
        ["B", "thanks <@A>, says <@B>"],
        ["B", "bye <@A>"]
    ]);
    let chat = Move::start().await;
    let mut export = Export::new().with("channels", channel("help"), messages);
    chat.import(&export, &[]).await;
    let mut bob = chat.claim("bberg").await;
    let id = open(&mut bob, "help").await["messages"][2]["id"].clone();
    accepted(
        &mut bob,
        json!({"type": "edit", "room": "help", "id": id, "text": "ciao @aash"}),
    )
    .await;
    for (at, name) in ["kestrel", "bobby"].into_iter().enumerate() {
        export.0["users.json"][at]["profile"]["display_name"] = name.into();
    }
    assert_contains(&chat.import(&export, &["--dry-run"]).await, &["kestrel"]);
    chat.import(&export, &[]).await;
    let page = open(&mut bob, "help").await;
    assert_eq!(
        texts(&page),
        ["hello", "thanks @kestrel, says @bberg", "ciao @aash"]
    );
    assert_eq!(
        json!([page["messages"][0]["from"], page["messages"][1]["from"]]),
        json!(["kestrel", "bberg"])
    );
    assert_eq!(chat.claim("kestrel").await.session["user"], "kestrel");
}

#[tokio::test]
async fn what_a_later_export_lacks_stays_and_is_named() {
    let trial = Export::new()
        .with(
            "channels",
            channel("help"),
            json!([["A", "hello"], ["B", "oops"]]),
        )
        .with("channels", channel("passwords"), json!([["A", "hunter2"]]));
    let last = Export::new().with("channels", channel("help"), json!([["A", "hello"]]));
    let chat = Move::start().await;
    for _ in 0..2 {
        assert!(
            !chat
                .import(&trial, &[])
                .await
                .contains("not in these files")
        );
    }
    for options in [&["--dry-run"][..], &[]] {
        let named = [
            "#passwords: the whole channel",
            "#help: messages: 1 (bberg on 2023-11-14",
        ];
        assert_contains(&chat.import(&last, options).await, &named);
    }
    assert_eq!(
        said(&mut chat.member("kim").await, "passwords").await,
        ["hunter2"]
    );
}

#[tokio::test]
async fn only_its_members_read_the_public_channels_of_a_closed_team() {
    // Version 0.4.0 imported every team as an open one.
    for runs in [&[false][..], &[true, false, false]] {
        let chat = Move::invite_only().await;
        let path = chat.space.path("import.jsonl");
        let mut people = Vec::new();
        for is_open in runs {
            let lines = [
                json!({"version": 1}),
                json!({"team": {"name": "board", "type": "O", "allow_open_invite": is_open}}),
                json!({"channel": {"team": "board", "name": "planning", "type": "O"}}),
                json!({"user": {"username": "ann", "teams": [{"name": "board", "channels": [{"name": "planning"}]}]}}),
                json!({"user": {"username": "cy", "teams": [{"name": "board"}]}}),
                json!({"user": {"username": "bob"}}),
                json!({"post": {"team": "board", "channel": "planning", "user": "ann", "message": "salaries", "create_at": 1_700_000_000_000_i64}}),
            ];
            fs::write(&path, lines.map(|it| it.to_string()).join("\n")).unwrap();
            chat.run(&["import", "mattermost", path_str(&path)]).await;
            if people.is_empty() {
                people = vec![chat.claim("bob").await, chat.claim("ann").await];
            }
        }
        people.push(chat.claim("cy").await);
        for room in ["planning", "&planning"] {
            assert!(
                !open(&mut people[0], room)
                    .await
                    .to_string()
                    .contains("salaries")
            );
        }
        for member in &mut people[1..] {
            assert_eq!(said(member, "&planning").await, ["salaries"]);
        }
    }
}

#[tokio::test]
async fn a_guest_reads_their_conversation_with_a_colleague_who_has_not_arrived() {
    let export = Export::new().with(
        "dms",
        json!({"id": "D1", "members": ["A", "G"]}),
        json!([["A", "welcome"]]),
    );
    let chat = Move::invite_only().await;
    chat.import(&export, &[]).await;
    assert_eq!(
        said(&mut chat.claim("gus").await, "@aash").await,
        ["welcome"]
    );
}

#[tokio::test]
async fn an_older_export_of_a_private_channel_stays_out_of_its_public_room() {
    let mut newer = Export::new().with("channels", channel("plans"), json!([["A", "clean"]]));
    newer.0["users.json"][0]["updated"] = 1_710_000_000.into();
    let older = Export::new().with(
        "groups",
        channel("plans"),
        json!([["A", "clean"], ["A", "secret"]]),
    );
    let chat = Move::start().await;
    for export in [newer, older] {
        chat.import(&export, &[]).await;
    }
    assert_eq!(
        said(&mut chat.member("kim").await, "plans").await,
        ["clean"]
    );
}
