//! The procedures around the table: what a ban says, the list of a person's credentials, and links that were used twice.

use super::*;
use crate::support::TestNode;
use crate::support::cluster::{cut_link, linked_pair, wait_until};
use crate::support::people::{
    LEADS, at_shell, data, mend, promote, ranked, room_with, wait_agreed,
};

#[tokio::test]
async fn a_ban_ends_the_team_link_only_if_the_person_knows_it_and_says_what_goes_on() {
    let node = TestNode::start().await;
    let at = node.node.listen;
    let mut olga = ranked(&node, "olga", "owner").await;
    member(at, "early").await;
    let create = json!({"type": "team_invitation", "action": "create"});
    let link = accepted(&mut olga, create).await["ticket"].clone();
    let by_link = |name: &str| json!({"ticket": link, "name": name, "password": PASSWORD});
    let banned = accepted(&mut olga, json!({"type": "ban", "user": "early"})).await;
    assert_ne!(banned["invitations"]["team_link"], true, "{banned}");

    let mut tom = connect(at, by_link("tom")).await;
    room_with(&mut tom, &["olga"]).await;
    for (name, room) in [("builds", "lobby"), ("pager", LEADS)] {
        let app = json!({"type": "app", "name": name, "rooms": [room]});
        accepted(&mut tom, app).await;
    }
    let banned = accepted(&mut olga, json!({"type": "ban", "user": "tom"})).await;
    assert_eq!(banned["invitations"]["team_link"], true, "{banned}");
    assert_eq!(banned["apps"], json!(["builds"]));
    assert_eq!(banned["stopped_apps"], json!(["pager"]));
    assert_eq!(try_join(at, by_link("tom2")).await["code"], "bad_token");
}

#[tokio::test]
async fn a_member_sees_what_acts_as_them_and_ends_one_entry_but_nobody_elses() {
    let node = TestNode::start().await;
    let mut ann = ranked(&node, "ann", "member").await;
    let mut bob = ranked(&node, "bob", "member").await;
    let app = json!({"type": "app", "name": "builds", "rooms": ["lobby"]});
    let token = accepted(&mut ann, app).await["token"].clone();
    let listed = accepted(&mut ann, json!({"type": "ways_in"})).await;
    let credentials = listed["ways"].as_array().unwrap();
    let kinds = credentials.iter().map(|credential| &credential["kind"]);
    assert!(kinds.eq(["app", "password"]));

    let end = json!({"type": "end_access", "id": credentials[0]["id"]});
    assert_eq!(bob.error_code(end.clone()).await, "bad_frame");
    let ended = accepted(&mut ann, end).await;
    assert_eq!(ended["ended"], json!([credentials[0]["text"]]));
    let refused = try_join(node.node.listen, json!({"token": token})).await;
    assert_eq!(refused["code"], "bad_token");
}

#[tokio::test]
async fn an_invitation_that_was_used_on_both_sides_of_a_cut_is_an_alarm_until_the_operator_decides()
{
    let (one, two) = linked_pair().await;
    let folder = &one.node.shared().config.data;
    let mut olga = one.user("olga").await;
    promote(folder, &mut olga, "olga", "owner").await;
    let invitation = accepted(&mut olga, json!({"type": "ticket", "for": "invite"})).await;
    wait_agreed(&[&one, &two]).await;
    cut_link(&one, &two).await;
    for (node, name) in [(&one, "dora"), (&two, "eve")] {
        let fields = json!({"ticket": invitation["ticket"], "name": name, "password": PASSWORD});
        connect(node.node.listen, fields).await;
    }
    mend(&one, &two).await;
    let mut health_says = async |words: &str| {
        let health = olga.request(json!({"type": "health"})).await;
        health.to_string().contains(words)
    };
    wait_until("the alarm names both", async || {
        health_says("dora at n1").await && health_says("eve at n2").await
    })
    .await;
    at_shell(
        folder,
        json!({"type": "tickets", "revoke": invitation["id"]}),
    )
    .await;
    wait_until("the alarm ends", async || !health_says("eve at n2").await).await;
}

#[tokio::test]
async fn a_renamed_members_former_name_is_reserved_only_if_the_administrator_says_so() {
    let node = TestNode::start().await;
    let at = node.node.listen;
    let mut olga = ranked(&node, "olga", "owner").await;
    member(at, "bob").await;
    for (user, name, keep) in [("bob", "rob", true), ("rob", "robert", false)] {
        let rename = json!({"type": "rename", "user": user, "name": name, "keep_former": keep});
        accepted(&mut olga, rename).await;
    }
    let saved_sign_in = json!({"name": "bob", "password": PASSWORD});
    assert_eq!(try_join(at, saved_sign_in).await["user"], "robert");
    let guest = try_join(at, json!({"name": "bob"})).await;
    assert_eq!(guest["code"], "name_taken");
    connect(at, json!({"name": "rob"})).await;
}

#[tokio::test]
async fn accounts_follow_their_provider_to_a_new_issuer_by_command_and_a_slash_changes_nothing() {
    let node = TestNode::start().await;
    let at_issuer = async |issuer: &str, choice: Value| {
        let mut question = sign_on("ann", 14, choice);
        question["issuer"] = json!(issuer);
        ask_as_bridge(node.node.listen, b's', question).await
    };
    let former = "https://id.example/o";
    let new = "https://sso.example";
    at_issuer(former, json!({"name": "ann"})).await;
    assert!(at_issuer("https://id.example/o/", Value::Null).await["token"].is_string());
    assert_eq!(at_issuer(new, Value::Null).await["new"], true);

    let folder = data(&node).to_owned();
    let moving = move || {
        let data = crate::support::programs::path_str(&folder);
        let arguments = ["signon", "move", former, new, "--data", data];
        let space = crate::support::programs::Workspace::new();
        space.run("chat", &arguments).assert_success()
    };
    tokio::task::spawn_blocking(moving).await.unwrap();
    let token = at_issuer(new, Value::Null).await["token"].clone();
    let ann = connect(node.node.listen, json!({"token": token})).await;
    assert_eq!(ann.session["user"], "ann");
    assert_eq!(at_issuer(former, Value::Null).await["new"], true);
}

#[tokio::test]
async fn ending_everybodys_access_is_refused_while_the_secret_is_the_same() {
    let node = TestNode::start().await;
    let ann = member(node.node.listen, "ann").await;
    let refused = at_shell(
        data(&node),
        json!({"control": "end_access", "dry_run": false}),
    )
    .await;
    assert_says(&refused, "rotate it first");
    connect(node.node.listen, json!({"token": ann.session["token"]})).await;
}

#[tokio::test]
async fn the_maker_of_the_teams_link_is_told_when_a_new_password_ends_it() {
    let node = TestNode::start().await;
    let mut olga = ranked(&node, "olga", "owner").await;
    accepted(
        &mut olga,
        json!({"type": "team_invitation", "action": "create"}),
    )
    .await;
    accepted(
        &mut olga,
        json!({"type": "password", "old": PASSWORD, "new": NEW_PASSWORD}),
    )
    .await;
    let told = olga.next("new_message").await;
    assert!(told["text"].to_string().contains("/team invite"), "{told}");
}
