//! Tests `chat import undo`.

use super::*;

async fn undo(space: &Workspace, data: &Path, run: &str) -> String {
    let unconfirmed = chat(space, data, &["import", "undo", run]).await;
    assert!(
        unconfirmed.code == Some(2) && unconfirmed.err.contains("--yes"),
        "{unconfirmed:?}"
    );
    chat(space, data, &["import", "undo", run, "--yes"])
        .await
        .assert_success()
}

async fn imported_names(space: &Workspace, data: &Path) -> Vec<String> {
    let people = chat(space, data, &["import", "claim"])
        .await
        .assert_success();
    let names = people
        .lines()
        .skip(1)
        .filter_map(|line| line.split(' ').next());
    names.map(str::to_owned).collect()
}

async fn wait_for_texts(client: &mut Client, room: &str, expected: &[&str]) {
    wait_until(&format!("{room} has {expected:?}"), async || {
        texts(&page(client, room).await) == expected
    })
    .await;
}

#[tokio::test]
async fn an_undone_import_leaves_all_nodes_keeps_what_people_wrote_and_can_come_again() {
    let space = Workspace::new();
    let (one, two) = linked_pair().await;
    let first = &one.node.shared().config.data;
    let second = &two.node.shared().config.data;
    let mut far = two.user_in("far", "ops").await;
    let export = slack_export(&space, &[]);
    let summary = import(&space, first, "slack", &export).await;
    let imported = ["the **disk** is full", "freed, @ann"];
    wait_for_texts(&mut far, "ops", &imported).await;
    let root = history(&mut far, "ops").await[0]["id"].clone();
    let reply = json!({"type": "send", "room": "ops", "text": "I remember", "reply_to": root, "nonce": "n"});
    accepted(&mut far, reply).await;

    let run = run_of(&summary);
    let listed = chat(&space, second, &["import", "list"])
        .await
        .assert_success();
    assert_contains(&listed, &[&format!("{run}  4 "), "ops"]);
    let counted = chat(&space, first, &["import", "undo", run, "--dry-run"]).await;
    assert_contains(
        &counted.assert_success(),
        &["messages: 4", "unclaimed people: 2"],
    );
    assert_eq!(history(&mut far, "ops").await.len(), 3);

    undo(&space, first, run).await;
    wait_for_texts(&mut far, "ops", &["I remember"]).await;
    assert_eq!(search(&mut far, "freed").await, [""; 0]);
    assert_eq!(listed_room(&mut far, "ops").await["topic"], "");
    assert_eq!(imported_names(&space, first).await, [""; 0]);
    let audit_log = chat(&space, first, &["audit-log"]).await.assert_success();
    assert_contains(&audit_log, &["undone"]);

    let again = import(&space, first, "slack", &export).await;
    assert_contains(&again, &["people: 2 new", "messages: 4 new"]);
    wait_for_texts(&mut far, "ops", &[imported[0], imported[1], "I remember"]).await;
    let messages = history(&mut far, "ops").await;
    assert_eq!(messages[1]["reply_to"], messages[0]["id"]);
    assert_eq!(messages[0]["reactions"], json!({"👀": ["bob"]}));
    assert_eq!(listed_room(&mut far, "ops").await["topic"], "on call");
    let stored = import(&space, first, "slack", &export).await;
    assert!(
        stored.contains("0 new, 4 already") && !stored.contains("import undo"),
        "{stored}"
    );
}

#[tokio::test]
async fn an_undo_takes_only_its_own_run_with_its_rooms_and_unclaimed_people() {
    let space = Workspace::new();
    let node = TestNode::start().await;
    let mut reader = node.user_in("reader", "ops").await;
    let earlier = import(&space, data(&node), "slack", &slack_export(&space, &[])).await;
    let more = [
        (
            "b/users.json",
            r#"[{"id": "U3", "name": "cy"}, {"id": "U4", "name": "silent"}, {"id": "U5", "name": "eve"}]"#,
        ),
        (
            "b/channels.json",
            r#"[{"id": "C2", "name": "wrong"}, {"id": "C1", "name": "ops", "topic": {"value": "wrong", "last_set": 1700000300}}]"#,
        ),
        (
            "b/wrong/2023-11-14.json",
            r#"[{"user": "U3", "ts": "1700000300.000000", "text": "oops"}]"#,
        ),
        (
            "b/ops/2023-11-14.json",
            r#"[{"user": "U1", "ts": "1700000000.000100", "text": "edited again",
            "edited": {"ts": "1700000040.000000"}, "reactions": [{"name": "tada", "users": ["U3"]}]}]"#,
        ),
    ];
    let later = import(&space, data(&node), "slack", &slack_export(&space, &more)).await;
    chat(
        &space,
        data(&node),
        &["import", "claim", "eve", "--by", "reader"],
    )
    .await
    .assert_success();

    let undone = undo(&space, data(&node), run_of(&later)).await;
    assert_contains(&undone, &["messages: 1", "rooms: 1", "unclaimed people: 2"]);
    let messages = history(&mut reader, "ops").await;
    assert_eq!(
        (messages.len(), &messages[0]["text"]),
        (2, &json!("edited again"))
    );
    assert_eq!(messages[0]["reactions"], json!({"👀": ["bob"]}));
    let rooms = reader.request(json!({"type": "rooms"})).await.to_string();
    assert!(
        rooms.contains("on call") && !rooms.contains("wrong"),
        "{rooms}"
    );
    let names = imported_names(&space, data(&node)).await;
    assert_eq!(names, ["ann", "bob", "eve"]);

    let listed = chat(&space, data(&node), &["import", "list"])
        .await
        .assert_success();
    assert!(listed.contains(run_of(&earlier)) && !listed.contains(run_of(&later)));
    let unknown = chat(&space, data(&node), &["import", "undo", "nothing"]).await;
    unknown.assert_error(1, &["there is no run nothing"]);
    node.stop().await;
}

#[tokio::test]
async fn an_undo_keeps_the_people_of_an_export_that_came_again() {
    let space = Workspace::new();
    let node = TestNode::start().await;
    let silent = [("b/users.json", r#"[{"id": "U4", "name": "silent"}]"#)];
    let export = slack_export(&space, &silent);
    let first = import(&space, data(&node), "slack", &export).await;
    undo(&space, data(&node), run_of(&first)).await;
    import(&space, data(&node), "slack", &export).await;

    let log = space.path("#ops.2021-01-05.log");
    fs::write(&log, "10:00 <kim> oops\n").unwrap();
    let other = import(&space, data(&node), "irc", &log).await;
    undo(&space, data(&node), run_of(&other)).await;
    let names = imported_names(&space, data(&node)).await;
    assert_eq!(names, ["ann", "bob", "silent"]);
    node.stop().await;
}

#[tokio::test]
async fn the_code_for_a_claim_still_works_after_an_undo() {
    let space = Workspace::new();
    let node = TestNode::start().await;
    let summary = import(&space, data(&node), "slack", &slack_export(&space, &[])).await;
    let claimed = chat(&space, data(&node), &["import", "claim", "ann", "--json"]).await;
    let answer: Value = serde_json::from_str(&claimed.assert_success()).unwrap();
    undo(&space, data(&node), run_of(&summary)).await;

    let mut ann = node.connect().await;
    let code = &answer["ticket"]["ticket"];
    let session = sign_in(&mut ann, json!({"ticket": code, "password": PASSWORD})).await;
    assert_eq!(session["user"], "ann", "{session}");
    node.stop().await;
}
