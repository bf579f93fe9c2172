//! Groups, names without `@`, and mentions that notify nobody.

use serde_json::json;

use crate::support::people::{
    LEADS, PASSWORD, accepted, at_shell, data, promote, ranked, room_with,
};
use crate::support::programs::{Workspace, path_str};
use crate::support::unread::{counts, entry};
use crate::support::{Client, TestNode};

#[tokio::test]
async fn a_group_notifies_who_was_in_it_then_also_outside_the_room_but_nobody_who_may_not_read() {
    let node = TestNode::start().await;
    let mut ann = ranked(&node, "ann", "member").await;
    let mut bo = ranked(&node, "bo", "member").await;
    let mut maya = ranked(&node, "maya", "administrator").await;
    let set = |users: &[&str]| json!({"type": "set_group", "name": "oncall", "users": users});
    assert_eq!(ann.error_code(set(&["ann"])).await, "forbidden");
    entry(&mut ann, "ops").await;
    maya.join("ops").await;
    accepted(&mut maya, set(&["ann"])).await;
    assert_eq!(
        ann.next("groups").await["groups"][0]["members"][0]["name"],
        "ann"
    );
    maya.say("ops", "@OnCall the shop is down, says the oncall rota")
        .await;
    ann.next("mentioned").await;
    accepted(&mut maya, set(&["bo"])).await;
    maya.say("ops", "the oncall rota has changed").await;
    assert_eq!(
        (counts(&mut ann, "ops").await, counts(&mut bo, "ops").await),
        ((1, 1), (0, 0))
    );

    room_with(&mut maya, &[]).await;
    entry(&mut maya, LEADS).await;
    maya.say(LEADS, "@oncall the plan").await;
    let told = maya.next("uncalled").await;
    assert_eq!(
        told["words"][0]["text"],
        "@oncall was not notified: nobody in that group can read this room"
    );
    let mentions = accepted(&mut bo, json!({"type": "mentions"})).await;
    assert_eq!(mentions["messages"], json!([]));
}

#[tokio::test]
async fn the_sender_learns_which_words_mention_nobody_and_whom_they_probably_meant() {
    let node = TestNode::start().await;
    for name in ["noor.haddad", "benjamin", "tom", "ann"] {
        ranked(&node, name, "member").await;
    }
    at_shell(data(&node), json!({"type": "remove", "user": "tom"})).await;
    let mut maya = node.user_in("maya", "lobby").await;
    entry(&mut maya, "lobby").await;
    maya.say(
        "lobby",
        "@benjamin. @all, `@code` and a@example.org are fine",
    )
    .await;
    maya.say("lobby", "@noor, @anm, @benjamn, @tom and @xyzzy.")
        .await;
    let told = maya.next("uncalled").await;
    let words = told["words"].as_array().unwrap().iter();
    assert_eq!(
        Vec::from_iter(words.map(|word| word["text"].as_str().unwrap())),
        [
            "nobody is named @anm. Did you mean @ann?",
            "nobody is named @benjamn. Did you mean @benjamin?",
            "nobody is named @noor. Did you mean @noor.haddad?",
            "@tom was not notified: they are no longer in this chat",
            "nobody is named @xyzzy",
        ]
    );
}

#[tokio::test]
async fn chat_send_names_a_mistyped_mention_but_tells_an_app_no_other_name() {
    let space = Workspace::new();
    let node = space.node("n1", &[]);
    let address = node.address();
    let mut maya = Client::connect(address.parse().unwrap()).await;
    maya.user_join(json!({"name": "maya"})).await;
    maya.join("lobby").await;
    promote(&space.path("n1"), &mut maya, "maya", "member").await;
    let app = json!({"type": "app", "name": "cron", "rooms": ["lobby"]});
    let app = accepted(&mut maya, app).await;
    let token = space.path("token");
    std::fs::write(&token, app["token"].as_str().unwrap()).unwrap();
    let notices = |who: [&str; 2]| {
        let to = ["send", "--node", &address, "--room", "lobby"];
        let words = [&to[..], &who, &["@maya or @maja"]].concat();
        let output = space.run("chat", &words);
        let notices = output.err.clone();
        output.assert_success();
        notices
    };
    let to_person = notices(["--name", "ivo"]);
    assert!(to_person.contains("nobody is named @maja. Did you mean @maya?"));
    assert_eq!(
        notices(["--token-file", path_str(&token)]),
        "chat send: @maja notified nobody\n"
    );
}

#[tokio::test]
async fn in_a_team_a_new_members_name_within_a_sentence_needs_its_sign_until_they_choose_otherwise()
{
    let space = Workspace::new();
    let node = space.node("n1", &["--team", "Acme"]);
    let mut people = Vec::new();
    for name in ["will", "maya"] {
        let invitation = at_shell(
            &space.path("n1"),
            json!({"type": "ticket", "for": "invite"}),
        )
        .await;
        let mut client = Client::connect(node.address().parse().unwrap()).await;
        client
            .user_join(json!({"ticket": invitation["ticket"], "name": name, "password": PASSWORD}))
            .await;
        client.join("dev").await;
        people.push(client);
    }
    for text in ["I will check", "will do", "Will: can you?", "or @will"] {
        people[1].say("dev", text).await;
    }
    assert_eq!(counts(&mut people[0], "dev").await, (4, 2));
    accepted(
        &mut people[0],
        json!({"type": "preferences", "bare_names": true}),
    )
    .await;
    assert_eq!(counts(&mut people[0], "dev").await, (4, 4));

    let folder = space.path("n1");
    let chat =
        |words: &[&str]| space.run("chat", &[words, &["--data", path_str(&folder)]].concat());
    assert_eq!(
        chat(&["group", "set", "oncall", "will"]).assert_success(),
        "@oncall notifies will.\n"
    );
    chat(&["group", "set", "maya", "will"]).assert_error(1, &["another name"]);
    chat(&["group", "set", "oncall", "wil"]).assert_error(1, &["no user wil"]);
    assert!(
        chat(&["audit-log"])
            .assert_success()
            .contains("set the group @oncall to will")
    );
    assert_eq!(
        chat(&["group", "delete", "oncall"]).assert_success(),
        "Deleted the group @oncall.\n"
    );
}
