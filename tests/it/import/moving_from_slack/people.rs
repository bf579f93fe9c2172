//! A claimed person and their owner are one, and a claim can be undone.

use super::*;
use crate::import::command::{assert_contains, search};
use crate::support::cluster::{history, linked_pair, wait_until};

fn export() -> Export {
    let liked = json!({"user": "A", "text": "my old number", "reactions": [{"name": "eyes", "users": ["A", "B"]}]});
    Export::new()
        .with(
            "channels",
            json!({"id": "C1", "name": "ops", "members": ["A", "B"]}),
            json!([liked, ["A", "typo"]]),
        )
        .with(
            "groups",
            json!({"id": "G1", "name": "leads", "creator": "A", "members": ["A", "C"]}),
            json!([["A", "salaries"]]),
        )
        .with(
            "dms",
            json!({"id": "D1", "members": ["A", "B"]}),
            json!([["A", "question"], ["B", "answer"]]),
        )
        .with(
            "mpims",
            json!({"id": "M1", "name": "mpdm", "members": ["A", "B", "C"]}),
            json!([["C", "lunch?"]]),
        )
}

#[tokio::test]
async fn people_who_joined_before_the_import_have_one_history_with_each_other() {
    let chat = Move::start().await;
    let mut ann = chat.member("ann").await;
    let mut bob = chat.member("bob").await;
    let _carl = chat.member("carl").await;
    let three = conversation(&mut ann, &["bob", "carl"]).await;
    ann.join(&three).await;
    ann.say(&three, "here now").await;
    ann.say("@bob", "new question").await;
    chat.import(&export(), &[]).await;
    chat.run(&["import", "claim", "aash", "--by", "ann"]).await;
    chat.run(&["import", "claim", "bberg", "--by", "bob"]).await;
    assert_contains(
        &chat.run(&["import", "claim", "--joined", "--yes"]).await,
        &["carl: handed to carl"],
    );

    assert_eq!(
        sidebar(&mut ann).await,
        ["&leads", "@bob", "bob+carl", "ops"]
    );
    assert_eq!(sidebar(&mut bob).await, ["@ann", "ann+carl", "ops"]);
    for (client, other) in [(&mut ann, "@bob"), (&mut bob, "@ann")] {
        assert_eq!(
            said(client, other).await,
            ["question", "answer", "new question"]
        );
    }
    assert_eq!(said(&mut ann, &three).await, ["lunch?", "here now"]);
    let old = open(&mut bob, "ops").await["messages"][0].clone();
    assert_eq!(
        (&old["from"], &old["uid"]),
        (&json!("ann"), &json!(ann.uid()))
    );
    assert_eq!(old["reactions"], json!({"👀": ["ann", "bob"]}));
    assert_eq!(search(&mut bob, "from:ann number").await, ["my old number"]);
    accepted(
        &mut bob,
        json!({"type": "react", "room": "ops", "id": old["id"], "emoji": "👀", "on": false}),
    )
    .await;
    assert_eq!(
        open(&mut ann, "ops").await["messages"][0]["reactions"],
        json!({"👀": ["ann"]})
    );
    let directory = accepted(&mut bob, json!({"type": "directory"}))
        .await
        .to_string();
    assert!(
        directory.contains("Ann Ash") && !directory.contains("aash"),
        "{directory}"
    );
}

#[tokio::test]
async fn all_nodes_show_a_claimers_edits_and_a_later_import_leaves_them() {
    let space = Workspace::new();
    let (one, two) = linked_pair().await;
    let data = &one.node.shared().config.data;
    let mut ann = one.user_in("ann", "ops").await;
    let mut far = two.user_in("far", "ops").await;
    let import = async |export: Export| {
        chat(
            &space,
            data,
            &["import", "slack", path_str(&export.write(&space))],
        )
        .await
        .assert_success()
    };
    import(export()).await;
    chat(&space, data, &["import", "claim", "aash", "--by", "ann"])
        .await
        .assert_success();
    let old = history(&mut ann, "ops").await;
    accepted(
        &mut ann,
        json!({"type": "edit", "room": "ops", "id": old[0]["id"], "text": "my new number"}),
    )
    .await;
    accepted(
        &mut ann,
        json!({"type": "delete", "room": "ops", "id": old[1]["id"]}),
    )
    .await;
    wait_until("the other node has both changes", async || {
        let seen = history(&mut far, "ops").await;
        seen.len() == 2 && seen[0]["text"] == "my new number" && seen[1]["deleted"] == true
    })
    .await;
    let edit = json!({"type": "edit", "room": "ops", "id": old[0]["id"], "text": "mine"});
    assert_eq!(far.error_code(edit).await, "forbidden");

    let edited = json!({"user": "A", "text": "from Slack", "edited": {"ts": "1700000005.000000"}});
    let later = export().with(
        "channels",
        json!({"id": "C1", "name": "ops"}),
        json!([edited]),
    );
    assert_contains(&import(later).await, &["people have replaced here: 1"]);
    assert_eq!(history(&mut ann, "ops").await[0]["text"], "my new number");
}

#[tokio::test]
async fn a_conversation_goes_on_when_its_last_person_is_claimed_for_an_account() {
    let chat = Move::start().await;
    chat.import(&export(), &[]).await;
    let mut ann = chat.claim("aash").await;
    let mut bob = chat.claim("bberg").await;
    chat.run(&["import", "claim", "carl"]).await;
    let before = conversation(&mut ann, &["bberg", "carl"]).await;
    ann.join(&before).await;
    ann.say(&before, "where is Carl?").await;
    let mut carlos = chat.member("carlos").await;
    chat.run(&["import", "claim", "carl", "--by", "carlos"])
        .await;

    assert_eq!(sidebar(&mut bob).await, ["@aash", "aash+carlos", "ops"]);
    let after = conversation(&mut carlos, &["aash", "bberg"]).await;
    let page = open(&mut carlos, &after).await;
    assert_eq!(texts(&page), ["lunch?", "where is Carl?"]);
    let seen = conversation(&mut bob, &["aash", "carlos"]).await;
    bob.join(&seen).await;
    accepted(
        &mut carlos,
        json!({"type": "edit", "room": after, "id": page["messages"][0]["id"], "text": "dinner?"}),
    )
    .await;
    let update = bob.next("message_update").await;
    assert_eq!(
        (&update["room"], &update["text"]),
        (&json!(seen), &json!("dinner?"))
    );
}

#[tokio::test]
async fn a_mistaken_claim_for_an_account_is_undone_with_all_that_it_opened() {
    let chat = Move::start().await;
    chat.import(&export(), &[]).await;
    let mut intern = chat.member("intern").await;
    let mut bob = chat.claim("bberg").await;
    chat.run(&["import", "claim", "aash", "--by", "intern"])
        .await;
    assert_eq!(
        sidebar(&mut intern).await,
        ["&leads", "@bberg", "bberg+carl", "ops"]
    );

    chat.run(&["import", "claim", "aash", "--undo"]).await;
    assert_eq!(sidebar(&mut intern).await, [""; 0]);
    for word in ["salaries", "question", "lunch"] {
        assert_eq!(search(&mut bob, "question").await, ["question"]);
        let found = accepted(&mut intern, json!({"type": "find", "query": word})).await;
        assert_eq!(texts(&found), [""; 0], "{word}");
    }
    let mut ann = chat.claim("aash").await;
    assert_eq!(
        sidebar(&mut ann).await,
        ["&leads", "@bberg", "bberg+carl", "ops"]
    );
    assert_eq!(sidebar(&mut bob).await, ["@aash", "aash+carl", "ops"]);
    assert_contains(
        &chat.run(&["audit-log"]).await,
        &[
            "took the imported aash back from intern",
            "aash claimed the imported aash",
            "imported history",
        ],
    );
}

#[tokio::test]
async fn a_code_that_the_wrong_person_has_used_is_undone_and_the_right_one_gets_in() {
    let chat = Move::start().await;
    chat.import(&export(), &[]).await;
    let token = chat.claim("aash").await.session["token"].clone();
    chat.run(&["import", "claim", "aash", "--undo"]).await;
    for credential in [
        json!({"token": token}),
        json!({"name": "aash", "password": PASSWORD}),
    ] {
        let answer = sign_in(&mut chat.node.connect().await, credential).await;
        assert_eq!(answer["type"], "error", "{answer}");
    }

    let mut ann = chat.member("ann").await;
    chat.run(&["import", "claim", "aash", "--by", "ann"]).await;
    assert_eq!(said(&mut ann, "&leads").await, ["salaries"]);
}

#[tokio::test]
async fn erasing_and_undoing_leave_no_address_and_no_full_name() {
    let chat = Move::start().await;
    let summary = chat.import(&export(), &[]).await;
    let has = |text: &str| {
        let facts = chat
            .node
            .node
            .shared()
            .accounts
            .facts_before(chat_protocol::Ts(i64::MAX));
        format!("{facts:?}").contains(text)
    };
    chat.member("ann").await;
    chat.run(&["import", "claim", "aash", "--by", "ann"]).await;
    chat.run(&["user", "erase", "ann", "--yes"]).await;
    chat.import(&export(), &[]).await;
    assert!(!has("aash@example.org") && !has("Ann Ash") && has("bberg@example.org"));

    chat.run(&[
        "import",
        "undo",
        crate::import::command::run_of(&summary),
        "--yes",
    ])
    .await;
    assert!(!has("gus@example.org") && !has("Gus Guest"));
}

#[tokio::test]
async fn people_who_are_still_to_come_have_their_names_and_full_names() {
    let chat = Move::start().await;
    let dm = json!({"id": "D1", "members": ["A", "B"]});
    let export = Export::new().with("dms", dm, json!([["B", "psst"]])).with(
        "channels",
        json!({"id": "C1", "name": "silent"}),
        json!([]),
    );
    let summary = chat.import(&export, &[]).await;
    assert_contains(&summary, &["rooms without messages: 1 (silent)"]);
    let mut ann = chat.member("ann").await;
    chat.run(&["import", "claim", "aash", "--by", "ann"]).await;
    assert_eq!(open(&mut ann, "@bberg").await["room"], "@bberg");
    let directory = accepted(&mut ann, json!({"type": "directory"})).await;
    let people = directory["people"].as_array().unwrap().iter();
    let mut full_names = Vec::from_iter(people.map(|it| it["full_name"].as_str().unwrap()));
    full_names.sort_unstable();
    assert_eq!(
        full_names,
        ["=Carl, Jr.", "Ann Ash", "Bob Berg", "Gus Guest"]
    );
}

#[tokio::test]
async fn an_external_member_does_not_get_an_employees_rooms_by_their_name() {
    let chat = Move::start().await;
    let _carl = chat.member("carl").await;
    chat.import(&export(), &[]).await;
    chat.run(&["team", "set", "--access", "invite-only"]).await;
    chat.run(&["user", "external", "carl", "--add", "ops"])
        .await;
    assert!(
        !chat
            .run(&["import", "claim", "--joined", "--yes"])
            .await
            .contains("handed to")
    );
    chat.run(&["user", "role", "carl", "member"]).await;
    assert_contains(
        &chat.run(&["import", "claim", "--joined", "--yes"]).await,
        &["carl: handed to carl"],
    );
}

#[tokio::test]
async fn a_code_for_a_deactivated_person_lets_colleagues_reach_them_by_name() {
    let chat = Move::start().await;
    let dm = json!({"id": "D1", "members": ["A", "X"]});
    chat.import(&Export::new().with("dms", dm, json!([["X", "bye"]])), &[])
        .await;
    let mut kim = chat.node.user("kim").await;
    let send = json!({"type": "send", "room": "@gone", "text": "welcome back"});
    assert_eq!(kim.error_code(send.clone()).await, "no_such_user");
    let code: Value =
        serde_json::from_str(&chat.run(&["import", "claim", "gone", "--json"]).await).unwrap();
    accepted(&mut kim, send).await;
    let mut gone = chat
        .redeem(code["ticket"]["ticket"].as_str().unwrap())
        .await;
    assert_eq!(said(&mut gone, "@kim").await, ["welcome back"]);
}

#[tokio::test]
async fn an_unused_code_ends_when_it_is_undone_or_the_person_goes_to_an_account() {
    let chat = Move::start().await;
    chat.import(
        &Export::new().with(
            "dms",
            json!({"id": "D1", "members": ["A", "B"]}),
            json!([["A", "hi"]]),
        ),
        &[],
    )
    .await;
    let _ann = chat.node.user("ann").await;
    for (ending, repeated) in [
        (
            &["import", "claim", "aash", "--undo"][..],
            "nobody has claimed aash",
        ),
        (
            &["import", "claim", "aash", "--by", "ann"],
            "ann has claimed aash already",
        ),
    ] {
        let code: Value =
            serde_json::from_str(&chat.run(&["import", "claim", "aash", "--json"]).await).unwrap();
        chat.run(ending).await;
        let fields =
            json!({"ticket": code["ticket"]["ticket"].as_str().unwrap(), "password": PASSWORD});
        assert_eq!(
            sign_in(&mut chat.node.connect().await, fields).await["type"],
            "error"
        );
        assert_contains(&chat.try_run(ending).await.err, &[repeated]);
    }
}

#[tokio::test]
async fn an_imported_reaction_answers_no_question() {
    let chat = Move::start().await;
    let mut bob = chat.member("bob").await;
    chat.import(&export(), &[]).await;
    chat.run(&["import", "claim", "bberg", "--by", "bob"]).await;
    let id = open(&mut bob, "ops").await["messages"][0]["id"].clone();
    accepted(
        &mut bob,
        json!({"type": "react", "room": "ops", "id": id, "emoji": "🎉", "on": true}),
    )
    .await;
    let answers = accepted(
        &mut bob,
        json!({"type": "reactions", "id": id, "users": ["bob"]}),
    )
    .await;
    assert_eq!(
        answers["reactions"],
        json!([{"emoji": "🎉", "user": {"name": "bob", "uid": bob.uid()}}])
    );
}
