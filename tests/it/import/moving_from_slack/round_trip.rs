//! A team leaves by `chat export --all`, and each person sees the same in a new chat. `$CHAT_EXPORT_SEED` tries another team.

use std::collections::BTreeMap;
use std::io::Read;
use std::os::unix::fs::PermissionsExt;

use chat_common::rng::Rng;

use super::*;
use crate::import::command::assert_contains;

const NAMES: [&str; 4] = ["aash", "bberg", "gus", "kim"];

const TEXTS: [&str; 6] = [
    "plain",
    "**bold** *it* `a<b` &amp; .*api.*",
    "@kim see #help and [this](https://a.example/?a&b)",
    "- one\n- two\n\n```sh\n\tls\n```",
    "a | b\n-|-\n1 | 2",
    "日本語 :smile: <@U1>",
];

/// Returns a chat that has come from Slack, and the people of `NAMES`. Carl has not arrived, and Max is banned.
async fn team() -> (Move, Vec<Client>) {
    let with_file =
        json!({"user": "A", "text": "see", "files": [{"id": "F1", "name": "größe 1.txt"}]});
    let mut export = Export::new()
        .with(
            "channels",
            json!({"id": "C1", "name": "help", "members": ["A", "B", "G"], "topic": "a_b *c*"}),
            json!([with_file]),
        )
        .with(
            "channels",
            json!({"id": "C2", "name": "finance", "members": ["A"]}),
            json!([["X", "budget"]]),
        )
        .with(
            "channels",
            json!({"id": "C3", "name": "old", "members": ["B"], "is_archived": true}),
            json!([["B", "done"]]),
        )
        .with(
            "groups",
            json!({"id": "G1", "name": "leads", "members": ["A", "C"], "creator": "A"}),
            json!([["C", "plan"]]),
        )
        .with(
            "mpims",
            json!({"id": "G2", "name": "mpdm", "members": ["A", "B", "C"]}),
            json!([["B", "lunch?"]]),
        )
        .with(
            "dms",
            json!({"id": "D1", "members": ["A", "G"]}),
            json!([["G", "invoice"]]),
        );
    export.0["__uploads/F1/größe 1.txt"] = "the plan".into();
    let chat = Move::start().await;
    let mut kim = chat.member("kim").await;
    let mut max = chat.member("max").await;
    max.say("@kim", "spam").await;
    for command in [
        &["user", "role", "kim", "owner"][..],
        &["team", "set", "--access", "invite-only"],
        &["user", "ban", "max"],
    ] {
        chat.run(command).await;
    }
    chat.import(&export, &[]).await;
    let mut people = vec![
        chat.claim("aash").await,
        chat.claim("bberg").await,
        chat.claim("gus").await,
    ];
    accepted(
        &mut kim,
        json!({"type": "set_external", "user": "gus", "until": 4_000_000_000_000_000_i64}),
    )
    .await;
    accepted(&mut kim, json!({"type": "create", "room": "&leads"})).await;
    accepted(
        &mut kim,
        json!({"type": "member", "room": "&leads", "user": "bberg", "on": true}),
    )
    .await;
    for room in [
        "&leads",
        "@bberg",
        &conversation(&mut kim, &["aash", "bberg"]).await,
    ] {
        open(&mut kim, room).await;
        kim.say(room, "first").await;
    }
    people.push(kim);
    (chat, people)
}

async fn rooms(client: &mut Client) -> Vec<Value> {
    let mut all = Vec::new();
    for kind in ["list_rooms", "archived_rooms"] {
        all.extend(
            accepted(client, json!({"type": kind})).await["rooms"]
                .as_array()
                .unwrap()
                .clone(),
        );
    }
    all
}

/// The chat itself reminds gus of his end date, at a time that the test does not choose.
fn is_with_chat(room: &Value) -> bool {
    // After an import, its sender is an imported person, whose name is in `user`.
    [&room["room"], &room["user"]]
        .iter()
        .any(|name| name.to_string().contains("alarms"))
}

/// Some of these requests are rejected, such as the edit of another person's message.
async fn act(client: &mut Client, random: &mut Rng) {
    let mut rooms = rooms(client).await;
    rooms.retain(|room| !is_with_chat(room));
    let room = rooms[random.index(rooms.len())]["room"].as_str().unwrap();
    let messages = open(client, room).await["messages"]
        .as_array()
        .unwrap()
        .clone();
    let target = messages
        .get(random.index(messages.len().max(1)))
        .unwrap_or(&Value::Null);
    let id = &target["id"];
    let text = TEXTS[random.index(TEXTS.len())];
    let is_changeable = !target["text"].to_string().contains("files/")
        && *target != messages.first().cloned().unwrap_or_default();
    let mut request = match random.index(10) {
        0..=2 => json!({"type": "send", "text": text, "reply_to": id}),
        3 => {
            json!({"type": "react", "id": id, "emoji": (["👍🏽", "❤", ":party:"][random.index(3)]), "on": true})
        }
        4 if target["reactions"]["📌"].is_null() => {
            json!({"type": "react", "id": id, "emoji": "📌", "on": true})
        }
        5 if is_changeable => json!({"type": "edit", "id": id, "text": text}),
        6 if is_changeable && target["reply_to"].is_null() => json!({"type": "delete", "id": id}),
        7 => {
            let reply = json!({"type": "send", "room": room, "text": text, "reply_to": id});
            json!({"type": "broadcast_reply", "id": client.request(reply).await["id"]})
        }
        _ => json!({"type": "send", "text": text}),
    };
    request["room"] = room.into();
    client.request(request).await;
}

/// Returns the rooms with their topics and messages, without the ids.
async fn view(client: &mut Client) -> BTreeMap<String, Value> {
    let mut all = BTreeMap::new();
    let mut listed = sidebar(client).await;
    for room in rooms(client).await {
        let name = room["room"].as_str().unwrap();
        if is_with_chat(&room) {
            listed.retain(|it| it != name);
            continue;
        }
        open(client, name).await;
        let page = accepted(
            client,
            json!({"type": "history", "room": name, "limit": 200}),
        )
        .await;
        let messages = page["messages"].as_array().unwrap();
        let is_shown = |it: &&Value| {
            it["deleted"] != true || messages.iter().any(|reply| reply["reply_to"] == it["id"])
        };
        let shown = Vec::from_iter(messages.iter().filter(is_shown));
        let ids = Vec::from_iter(shown.iter().map(|it| &it["id"]));
        let threads = accepted(client, json!({"type": "threads", "room": name, "ids": ids})).await;
        let broadcasts = threads["broadcasts"]
            .as_array()
            .cloned()
            .unwrap_or_default();
        let described = shown.iter().map(|it| {
            let text = it["text"]
                .as_str()
                .map(|text| text.replace(it["id"].as_str().unwrap(), "ID"));
            let parent = shown.iter().position(|other| other["id"] == it["reply_to"]);
            let is_edited = text.is_some() && it["edited"].is_number();
            json!([
                it["from"],
                it["ts"].as_i64().unwrap() / 60_000_000,
                text,
                is_edited,
                parent,
                broadcasts.contains(&it["id"]),
                it["reactions"]
            ])
        });
        all.insert(
            room["user"]
                .as_str()
                .map_or(name.to_owned(), |user| format!("@{user}")),
            json!([
                listed.iter().any(|it| it == name),
                room["topic"],
                Vec::from_iter(described)
            ]),
        );
    }
    all.insert("the length of the sidebar".to_owned(), listed.len().into());
    all
}

#[tokio::test]
async fn each_person_sees_the_same_after_an_export_and_an_import() {
    let seed = std::env::var("CHAT_EXPORT_SEED").unwrap_or_else(|_| "1".to_owned());
    let mut random = Rng::new(seed.parse().expect("the seed is a number"));
    let (old, mut people) = team().await;
    for _ in 0..300 {
        act(&mut people[random.index(NAMES.len())], &mut random).await;
    }
    let new = Move::invite_only().await;
    let path = old.space.path("team.zip");
    assert_contains(
        &old.run(&["export", "--all", path_str(&path)]).await,
        &["files: 1"],
    );
    new.run(&["import", "slack", path_str(&path)]).await;
    assert!(
        !new.run(&["import", "claim", "--links"])
            .await
            .contains("\nmax,")
    );
    people.push(old.claim("carl").await);
    for (name, before) in NAMES.into_iter().chain(["carl"]).zip(&mut people) {
        let mut after = new.claim(name).await;
        let expected = view(before).await;
        let found = view(&mut after).await;
        assert_eq!(
            Vec::from_iter(found.keys()),
            Vec::from_iter(expected.keys()),
            "{name}, seed {seed}"
        );
        for (room, content) in expected {
            assert_eq!(
                found[&room].to_string(),
                content.to_string(),
                "{name} in {room}, seed {seed}"
            );
        }
    }
    assert_contains(&new.run(&["user", "list"]).await, &["2096", "Ann Ash"]);
    let stored = crate::files::stored_in(data(&new.node));
    assert_eq!(fs::read_to_string(&stored[0]).unwrap(), "the plan");
}

#[tokio::test]
async fn an_export_is_private_audited_and_without_credentials() {
    let (chat, people) = team().await;
    let path = chat.space.path("team.zip");
    chat.run(&["export", "--all", path_str(&path)]).await;
    assert_eq!(
        fs::metadata(&path).unwrap().permissions().mode() & 0o777,
        0o600
    );
    assert_contains(
        &chat.run(&["audit-log"]).await,
        &["exported the whole chat"],
    );
    let mut zip = zip::ZipArchive::new(fs::File::open(&path).unwrap()).unwrap();
    let mut all = String::new();
    for at in 0..zip.len() {
        zip.by_index(at).unwrap().read_to_string(&mut all).unwrap();
    }
    assert_contains(&all, &[r#""is_owner":true"#, "aash@example.org"]);
    for secret in [
        "argon2",
        PASSWORD,
        people[0].session["token"].as_str().unwrap(),
    ] {
        assert!(!all.contains(secret), "{secret}");
    }
    for (command, error) in [
        (["export", "--all"], "exists already"),
        (["import", "slack"], "would get them twice"),
    ] {
        assert_contains(
            &chat
                .try_run(&[command[0], command[1], path_str(&path)])
                .await
                .err,
            &[error],
        );
    }
}
