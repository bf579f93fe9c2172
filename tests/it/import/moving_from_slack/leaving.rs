//! Tests what `chat export --all` writes about people, rooms and threads.

use super::*;

/// Exports the chat. The result gives the entries of the files with a prefix, with names in the place of user ids.
async fn exported(chat: &Move) -> impl Fn(&str) -> Vec<Value> {
    let path = chat.space.path("team.zip");
    chat.run(&["export", "--all", path_str(&path)]).await;
    let mut zip = zip::ZipArchive::new(fs::File::open(path).unwrap()).unwrap();
    let users: Vec<Value> = serde_json::from_reader(zip.by_name("users.json").unwrap()).unwrap();
    let files = Vec::from_iter((0..zip.len()).map(|at| {
        let file = zip.by_index(at).unwrap();
        let name = file.name().unwrap().into_owned();
        let text = std::io::read_to_string(file).unwrap();
        let named = |text: String, user: &Value| {
            text.replace(&user["id"].to_string(), &user["name"].to_string())
        };
        (name, users.iter().fold(text, named))
    }));
    move |prefix| {
        let found = files
            .iter()
            .filter(|(name, _)| name.starts_with(prefix) && name.ends_with(".json"));
        found
            .flat_map(|(_, text)| serde_json::from_str::<Vec<Value>>(text).unwrap())
            .collect()
    }
}

/// Returns these fields of each entry. The entries and their lists are sorted, because ids decide about their order.
fn fields(entries: &[Value], paths: &[&str]) -> Value {
    let sorted = |mut value: Value| {
        if let Some(list) = value.as_array_mut() {
            list.sort_by_key(Value::to_string);
        }
        value
    };
    let row = |entry: &Value| {
        Value::from_iter(
            paths
                .iter()
                .map(|path| sorted(entry.pointer(path).cloned().unwrap_or_default())),
        )
    };
    sorted(entries.iter().map(row).collect())
}

#[tokio::test]
async fn an_export_lists_claimed_and_expected_people_in_their_rooms_and_banned_ones_only_in_conversations()
 {
    let chat = Move::start().await;
    let hello = || json!([["A", "hello"]]);
    let export = Export::new()
        .with(
            "channels",
            json!({"id": "C1", "name": "ops", "members": ["A", "C", "G"]}),
            hello(),
        )
        .with(
            "groups",
            json!({"id": "G1", "name": "leads", "creator": "A", "members": ["A", "B", "C"]}),
            hello(),
        )
        .with(
            "groups",
            json!({"id": "G2", "name": "later", "creator": "B", "members": ["B"]}),
            hello(),
        )
        .with(
            "mpims",
            json!({"id": "M1", "name": "mpdm", "members": ["A", "B", "C"]}),
            hello(),
        )
        .with("dms", json!({"id": "D1", "members": ["A", "B"]}), hello());
    chat.import(&export, &[]).await;
    let _ann = chat.member("ann").await;
    for command in [
        &["import", "claim", "aash", "--by", "ann"][..],
        &["import", "claim", "carl"],
        &["user", "ban", "carl"],
    ] {
        chat.run(command).await;
    }

    let file = exported(&chat).await;
    assert_eq!(
        fields(
            &file("users"),
            &["/name", "/profile/email", "/deleted", "/is_restricted"]
        ),
        json!([
            ["ann", "aash@example.org", false, false],
            ["bberg", "bberg@example.org", false, false],
            ["carl", "carl@example.org", true, false],
            ["gus", "gus@example.org", false, true],
        ])
    );
    assert_eq!(
        fields(&file("groups"), &["/name", "/members", "/creator"]),
        json!([
            ["later", ["bberg"], "bberg"],
            ["leads", ["ann", "bberg"], "ann"]
        ])
    );
    let mut channels = file("channels");
    channels.retain(|it| it["name"] == "ops");
    assert_eq!(fields(&channels, &["/members"]), json!([[["ann", "gus"]]]));
    assert_eq!(
        fields(&file("mpims"), &["/members"]),
        json!([[["ann", "bberg", "carl"]]])
    );
    assert_eq!(
        fields(&file("dms"), &["/members", "/chat_hidden_from"]),
        json!([[["ann", "bberg"], []]])
    );
    assert_eq!(
        fields(&file("ops/"), &["/user", "/text"]),
        json!([["ann", "hello"]])
    );
}

#[tokio::test]
async fn an_export_keeps_a_thread_together_without_its_deleted_messages() {
    let chat = Move::start().await;
    let mut ann = chat.node.user_in("ann", "ops").await;
    let mut bob = chat.node.user_in("bob", "ops").await;
    let mut ids = Vec::<Value>::new();
    for text in ["question", "mistake", "answer", "thanks"] {
        let send = json!({"type": "send", "room": "ops", "text": text, "reply_to": ids.last()});
        ids.push(accepted(&mut ann, send).await["id"].clone());
    }
    for id in &ids[..2] {
        accepted(&mut ann, json!({"type": "delete", "room": "ops", "id": id})).await;
    }
    accepted(
        &mut bob,
        json!({"type": "react", "room": "ops", "id": ids[2], "emoji": "👀"}),
    )
    .await;
    for client in [&mut ann, &mut bob] {
        accepted(client, json!({"type": "leave", "room": "ops"})).await;
    }

    let paths = [
        "/text",
        "/user",
        "/reply_count",
        "/chat_reply_to",
        "/reactions/0/users",
    ];
    assert_eq!(
        fields(&exported(&chat).await("ops/"), &paths),
        json!([
            ["This message was deleted.", "ann", 2, null, null],
            ["answer", "ann", null, ids[0], ["bob"]],
            ["thanks", "ann", null, ids[2], null],
        ])
    );
}
