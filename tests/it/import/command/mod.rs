//! Tests `chat import` and `chat import claim` with real nodes.

mod undoing;

use std::fs::{self, File};
use std::io::Write;
use std::path::{Path, PathBuf};

use serde_json::{Value, json};
use zip::ZipWriter;
use zip::write::SimpleFileOptions;

use crate::support::cluster::{history, linked_pair, wait_until};
use crate::support::people::{PASSWORD, accepted, data, sign_in};
use crate::support::programs::{ProgramOutput, Workspace, path_str};
use crate::support::{Client, TestNode, texts};

/// Runs `chat` for the node with this data folder. The node runs in the test's runtime, so this must not block it.
pub async fn chat(space: &Workspace, data: &Path, arguments: &[&str]) -> ProgramOutput {
    let mut command = space.command("chat", &[arguments, &["--data", path_str(data)]].concat());
    let output = tokio::task::spawn_blocking(move || command.output().unwrap());
    ProgramOutput::from_output(&output.await.unwrap())
}

async fn import(space: &Workspace, data: &Path, format: &str, file: &Path) -> String {
    chat(space, data, &["import", format, path_str(file)])
        .await
        .assert_success()
}

/// Returns the summary and the error of an import of an IRC log that exits with 1.
async fn import_that_fails(space: &Workspace, data: &Path, log: &Path) -> String {
    let arguments = ["import", "irc", path_str(log), "--data", path_str(data)];
    let mut command = space.command("chat", &arguments);
    let output = tokio::task::spawn_blocking(move || command.output().unwrap());
    let output = output.await.unwrap();
    assert_eq!(output.status.code(), Some(1));
    String::from_utf8([output.stdout, output.stderr].concat()).unwrap()
}

/// Writes an export with an open channel, a private channel and a direct conversation, and with `more` files.
fn slack_export(space: &Workspace, more: &[(&str, &str)]) -> PathBuf {
    let files = [
        (
            "users.json",
            r#"[{"id": "U1", "name": "ann"}, {"id": "U2", "name": "bob"}]"#,
        ),
        (
            "channels.json",
            r#"[{"id": "C1", "name": "ops", "topic": {"value": "on call", "last_set": 1600000000}}]"#,
        ),
        (
            "groups.json",
            r#"[{"id": "G1", "name": "leads", "members": ["U1", "U2"]}]"#,
        ),
        ("dms.json", r#"[{"id": "D1", "members": ["U1", "U2"]}]"#),
        (
            "ops/2023-11-14.json",
            r#"[{"user": "U1", "ts": "1700000000.000100", "text": "the *disk* is full",
                 "edited": {"ts": "1700000030.000000"}, "reactions": [{"name": "eyes", "users": ["U2"], "count": 1}]},
                {"user": "U2", "ts": "1700000060.000200", "thread_ts": "1700000000.000100", "text": "freed, <@U1>"},
                {"user": "U2", "ts": "1700000090.000000", "subtype": "channel_leave", "text": "left"}]"#,
        ),
        (
            "leads/2023-11-14.json",
            r#"[{"user": "U1", "ts": "1700000100.000000", "text": "secret plan"}]"#,
        ),
        (
            "D1/2023-11-14.json",
            r#"[{"user": "U2", "ts": "1700000200.000000", "text": "secret lunch"}]"#,
        ),
    ];
    let path = space.path("slack.zip");
    let mut zip = ZipWriter::new(File::create(&path).unwrap());
    for (name, content) in files.iter().chain(more) {
        zip.start_file(*name, SimpleFileOptions::default()).unwrap();
        zip.write_all(content.as_bytes()).unwrap();
    }
    zip.finish().unwrap();
    path
}

/// Returns the number of events in all logs of the node.
fn stored_events(node: &TestNode) -> u64 {
    node.node
        .shared()
        .store
        .held()
        .iter()
        .map(|(_, seq)| seq)
        .sum()
}

async fn page(client: &mut Client, room: &str) -> Value {
    client
        .request(json!({"type": "history", "room": room}))
        .await
}

async fn listed_room(client: &mut Client, name: &str) -> Value {
    let list = client.request(json!({"type": "rooms"})).await;
    let mut rooms = list["rooms"].as_array().unwrap().iter();
    rooms.find(|room| room["room"] == name).unwrap().clone()
}

pub async fn search(client: &mut Client, query: &str) -> Vec<String> {
    let mut found = Value::Null;
    wait_until("the index is complete", async || {
        found = client
            .request(json!({"type": "search", "query": query}))
            .await;
        found["type"] == "results" && found["indexed"].is_null()
    })
    .await;
    texts(&found)
}

pub fn assert_contains(output: &str, parts: &[&str]) {
    for part in parts {
        assert!(output.contains(part), "{part:?} is not in:\n{output}");
    }
}

#[tokio::test]
async fn slack_history_reaches_every_node_with_its_times_and_notifies_nobody() {
    let space = Workspace::new();
    let (one, two) = linked_pair().await;
    let mut near = one.user_in("near", "ops").await;
    let mut far = two.user_in("far", "ops").await;
    near.say("ops", "today").await;
    for client in [&mut near, &mut far] {
        let today = client.next("new_message").await;
        let since = json!({today["origin"].as_str().unwrap(): today["seq"]});
        accepted(
            client,
            json!({"type": "read", "room": "ops", "since": since}),
        )
        .await;
    }

    let folder = &one.node.shared().config.data;
    let summary = import(&space, folder, "slack", &slack_export(&space, &[])).await;
    assert_contains(
        &summary,
        &[
            "open rooms: 1 (ops)",
            "private rooms: 1",
            "messages: 4 new",
            "chat import claim",
        ],
    );
    assert!(!summary.contains("leads"), "{summary}");

    for client in [&mut near, &mut far] {
        wait_until("the history has arrived", async || {
            history(client, "ops").await.len() == 3
        })
        .await;
        let messages = history(client, "ops").await;
        let root = &messages[0];
        let reply = &messages[1];
        assert_eq!(
            (&root["from"], &root["text"]),
            (&json!("ann"), &json!("the **disk** is full"))
        );
        assert_eq!(root["ts"], 1_700_000_000_000_100_i64);
        assert_eq!(root["edited"], 1_700_000_030_000_000_i64);
        assert_eq!(root["reactions"], json!({"👀": ["bob"]}));
        assert_eq!(
            (&reply["text"], &reply["reply_to"]),
            (&json!("freed, @ann"), &root["id"])
        );
        assert!(
            root["late"].is_null() && reply["late"].is_null(),
            "{messages:?}"
        );
        assert_eq!(search(client, "freed").await, ["freed, @ann"]);

        let ops = listed_room(client, "ops").await;
        assert_eq!(
            (&ops["unread"], &ops["topic"]),
            (&json!(0), &json!("on call"))
        );
        for frame in client.drain_frames().await {
            let kind = frame["type"].as_str().unwrap();
            assert!(
                !["new_message", "message_update", "topic"].contains(&kind),
                "{frame}"
            );
        }
    }
}

#[tokio::test]
async fn a_dry_run_stores_nothing_and_later_runs_add_only_what_is_new() {
    let space = Workspace::new();
    let node = TestNode::start().await;
    let export = slack_export(&space, &[]);
    let dry_run = chat(
        &space,
        data(&node),
        &["import", "slack", path_str(&export), "--dry-run"],
    )
    .await;
    assert_contains(
        &dry_run.assert_success(),
        &[
            "Will be imported",
            "people: 2 new",
            "messages: 4 new",
            "joining and leaving: 1",
        ],
    );
    assert_eq!(stored_events(&node), 0);
    let people = chat(&space, data(&node), &["import", "claim"])
        .await
        .assert_success();
    assert_eq!(people.lines().count(), 1, "{people}");

    import(&space, data(&node), "slack", &export).await;
    let stored = stored_events(&node);
    let again = import(&space, data(&node), "slack", &export).await;
    assert_contains(
        &again,
        &["people: 0 new, 2 already", "messages: 0 new, 4 already"],
    );
    assert_eq!(stored_events(&node), stored);

    let day = r#"[{"user": "U1", "ts": "1700090000.000000", "text": "next day"}]"#;
    let larger = slack_export(&space, &[("ops/2023-11-15.json", day)]);
    let later = import(&space, data(&node), "slack", &larger).await;
    assert_contains(&later, &["messages: 1 new, 4 already"]);
    assert_eq!(stored_events(&node), stored + 1);
    node.stop().await;
}

#[tokio::test]
async fn private_history_opens_only_to_those_who_claim_its_people() {
    let space = Workspace::new();
    let node = TestNode::start().await;
    let mut robert = node.user("robert").await;
    let mut stranger = node.user("stranger").await;
    import(&space, data(&node), "slack", &slack_export(&space, &[])).await;
    assert_eq!(page(&mut robert, "&leads").await["code"], "no_such_room");
    assert_eq!(search(&mut robert, "secret").await, [""; 0]);

    let claimed = chat(&space, data(&node), &["import", "claim", "ann", "--json"]).await;
    let answer: Value = serde_json::from_str(&claimed.assert_success()).unwrap();
    let mut ann = node.connect().await;
    let code = &answer["ticket"]["ticket"];
    let session = sign_in(&mut ann, json!({"ticket": code, "password": PASSWORD})).await;
    assert_eq!(session["user"], "ann", "{session}");
    ann.join("&leads").await;
    assert_eq!(texts(&page(&mut ann, "&leads").await), ["secret plan"]);
    listed_room(&mut ann, "@bob").await;
    assert_eq!(texts(&page(&mut ann, "@bob").await), ["secret lunch"]);

    chat(
        &space,
        data(&node),
        &["import", "claim", "bob", "--by", "robert"],
    )
    .await
    .assert_success();
    robert.join("&leads").await;
    assert_eq!(texts(&page(&mut robert, "&leads").await), ["secret plan"]);
    assert_eq!(texts(&page(&mut robert, "@ann").await), ["secret lunch"]);
    let audit = chat(&space, data(&node), &["audit-log"])
        .await
        .assert_success();
    assert_contains(&audit, &["set robert as the owner of the imported bob"]);
    let people = chat(&space, data(&node), &["import", "claim"])
        .await
        .assert_success();
    assert_contains(&people, &["claimed by robert"]);

    assert_eq!(page(&mut stranger, "&leads").await["code"], "no_such_room");
    assert_eq!(texts(&page(&mut stranger, "@ann").await), [""; 0]);
    assert_eq!(search(&mut stranger, "secret").await, [""; 0]);
    node.stop().await;
}

#[tokio::test]
async fn a_damaged_file_is_named_and_stores_nothing() {
    let space = Workspace::new();
    let node = TestNode::start().await;
    let export = slack_export(&space, &[("ops/2023-11-15.json", "[\n{\"user\": ")]);
    let arguments = ["import", "slack", path_str(&export)];
    let refused = chat(&space, data(&node), &arguments).await;
    refused.assert_error(
        1,
        &[
            "slack.zip/ops/2023-11-15.json",
            "line 2",
            "nothing was imported",
        ],
    );

    fs::write(&export, &fs::read(&export).unwrap()[..200]).unwrap();
    let refused = chat(&space, data(&node), &arguments).await;
    refused.assert_error(1, &["slack.zip", "not a complete ZIP file"]);
    assert_eq!(stored_events(&node), 0);
    let people = chat(&space, data(&node), &["import", "claim"])
        .await
        .assert_success();
    assert_eq!(people.lines().count(), 1, "{people}");
    node.stop().await;
}

#[tokio::test]
async fn a_file_without_messages_is_an_error() {
    let space = Workspace::new();
    let node = TestNode::start().await;
    let notes = space.path("notes.txt");
    fs::write(&notes, "buy milk\n").unwrap();
    let refused = chat(&space, data(&node), &["import", "irc", path_str(&notes)]).await;
    refused.assert_error(
        1,
        &["no message that can be imported", "notes.txt", "#channel"],
    );
    node.stop().await;
}

#[tokio::test]
async fn an_irc_log_that_grows_is_continued_in_order() {
    let space = Workspace::new();
    let node = TestNode::start().await;
    let log = space.path("#ops.log");
    // These lines fill more than two batches.
    let lines = "10:00 <kim> again\n".repeat(2500);
    let first = format!("--- Log opened Tue Jan 05 10:00:00 2021\n{lines}");
    fs::write(&log, &first).unwrap();
    assert_contains(
        &import(&space, data(&node), "irc", &log).await,
        &["messages: 2500 new"],
    );
    fs::write(&log, first + "10:00 <lee> enough\n").unwrap();
    let summary = import(&space, data(&node), "irc", &log).await;
    assert_contains(&summary, &["messages: 1 new, 2500 already"]);
    let mut reader = node.user_in("reader", "ops").await;
    assert_eq!(
        texts(&page(&mut reader, "ops").await).last().unwrap(),
        "enough"
    );
    node.stop().await;
}

#[tokio::test]
async fn an_export_adds_nothing_to_its_own_chat_and_everything_to_another() {
    let space = Workspace::new();
    let node = TestNode::start().await;
    let other = TestNode::start().await;
    let mut writer = node.user_in("writer", "ops").await;
    let mut fan = node.user_in("fan", "ops").await;
    let id = writer.say("ops", "teh plan").await["id"].clone();
    accepted(
        &mut writer,
        json!({"type": "edit", "room": "ops", "id": id, "text": "the plan"}),
    )
    .await;
    accepted(
        &mut writer,
        json!({"type": "topic", "room": "ops", "topic": "plans"}),
    )
    .await;
    accepted(
        &mut fan,
        json!({"type": "react", "room": "ops", "id": id, "emoji": "👍"}),
    )
    .await;
    let address = node.node.listen.to_string();
    let file = space.path("export.jsonl");
    let export = async || {
        let mut command =
            space.command("chat", &["export", "--node", &address, "--format", "json"]);
        let output = tokio::task::spawn_blocking(move || command.output().unwrap());
        fs::write(
            &file,
            ProgramOutput::from_output(&output.await.unwrap()).assert_success(),
        )
        .unwrap();
    };
    export().await;

    let stored = stored_events(&node);
    let summary = import(&space, data(&node), "json", &file).await;
    assert_contains(&summary, &["people: 0 new", "messages: 0 new, 1 already"]);
    assert_eq!(stored_events(&node), stored);

    import(&space, data(&other), "json", &file).await;
    writer.say("ops", "later").await;
    export().await;
    let summary = import(&space, data(&other), "json", &file).await;
    assert_contains(&summary, &["messages: 1 new, 1 already"]);
    let copies = history(&mut other.user_in("reader", "ops").await, "ops").await;
    let originals = history(&mut writer, "ops").await;
    for field in ["id", "from", "ts", "text", "edited", "reactions"] {
        assert_eq!(copies[0][field], originals[0][field], "{field}");
    }
    node.stop().await;
    other.stop().await;
}

pub fn run_of(summary: &str) -> &str {
    let (_, rest) = summary.split_once("chat import undo ").expect(summary);
    rest.split_once('`').unwrap().0
}

#[tokio::test]
async fn a_run_whose_messages_are_dated_in_the_future_fails() {
    let space = Workspace::new();
    let node = TestNode::start().await;
    let log = space.path("#ops.9000-01-05.log");
    fs::write(&log, "10:00 <kim> one\n").unwrap();
    let output = import_that_fails(&space, data(&node), &log).await;
    assert_contains(&output, &["in the future: 1", "only 0 of 1"]);
    node.stop().await;
}

#[tokio::test]
async fn a_run_that_understands_the_smaller_part_fails() {
    let space = Workspace::new();
    let node = TestNode::start().await;
    let log = space.path("#ops.2021-01-05.log");
    fs::write(&log, "10:00 <kim> one\n10:01 kim: two\n10:02 kim: three\n").unwrap();
    let output = import_that_fails(&space, data(&node), &log).await;
    assert_contains(
        &output,
        &["1 new", "unknown format: 2", "line 2", "only 1 of 3"],
    );
    node.stop().await;
}

#[tokio::test]
async fn history_that_came_under_other_names_does_not_come_again() {
    let space = Workspace::new();
    let node = TestNode::start().await;
    let export = space.path("import.jsonl");
    let log = space.path("irc.net.#dev.2021-01-05.weechatlog");
    let write_export = |display_name: &str, props: Value, replies: Value| {
        let channel = json!({"team": "t", "name": "test-2", "display_name": display_name, "type": "O", "header": "go"});
        let post = json!({"team": "t", "channel": "test-2", "user": "ann", "create_at": 5000, "message": "failed",
            "props": props, "replies": replies, "reactions": [{"user": "ann", "emoji_name": "eyes"}]});
        let lines = [
            json!({"version": 1}),
            json!({"channel": channel}),
            json!({"post": post}),
        ];
        fs::write(&export, lines.map(|line| format!("{line}\n")).concat()).unwrap();
    };
    // Version 0.2.0 read neither display names nor webhooks' names, and took the date for a part of the channel.
    write_export("", Value::Null, Value::Null);
    import(&space, data(&node), "mattermost", &export).await;
    let topic = "2021-01-05 10:01:00\t--\tkim has changed topic for #dev to \"new\"";
    fs::write(&log, format!("2021-01-05 10:00:00\tkim\thello\n{topic}\n")).unwrap();
    let as_before = ["import", "irc", path_str(&log), "--room", "dev.2021-01-05"];
    chat(&space, data(&node), &as_before).await.assert_success();
    let stored = stored_events(&node);

    let webhook = json!({"from_webhook": "true", "override_username": "builder"});
    write_export("Launch", webhook.clone(), Value::Null);
    for (format, file) in [("mattermost", &export), ("irc", &log)] {
        let summary = import(&space, data(&node), format, file).await;
        assert_contains(&summary, &["people: 0 new", "messages: 0 new, 1 already"]);
    }
    assert_eq!(stored_events(&node), stored);

    write_export(
        "Launch",
        webhook,
        json!([{"user": "ann", "create_at": 6000, "message": "mended"}]),
    );
    import(&space, data(&node), "mattermost", &export).await;
    let messages = history(&mut node.user_in("reader", "test-2").await, "test-2").await;
    assert_eq!(messages[1]["reply_to"], messages[0]["id"]);
    node.stop().await;
}
