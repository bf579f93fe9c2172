//! Tests what follows when a person cannot get in: for their private rooms, for messages to them, and after a reset.

use chat_node::features::sign_in::begin_sign_in;
use chat_protocol::UserName;
use serde_json::{Value, json};

use crate::support::cluster::{cut_link, linked_pair, wait_until};
use crate::support::people::{
    LEADS, accepted, at_shell, data, mend, promote, ranked, room_with, sign_in, wait_agreed,
};
use crate::support::{Client, TestNode};

fn close() -> Value {
    json!({"type": "access", "access": "closed"})
}

async fn managers(client: &mut Client) -> Vec<String> {
    client.join(LEADS).await;
    let who = accepted(client, json!({"type": "who", "room": LEADS})).await;
    let members = who["members"].as_array().unwrap().iter();
    let managers = members.filter(|member| member["manager"] == true);
    let mut names: Vec<String> = managers
        .map(|member| member["name"].as_str().unwrap().to_owned())
        .collect();
    names.sort();
    names
}

#[tokio::test]
async fn the_longest_member_who_can_get_in_follows_a_manager_who_is_shut_out() {
    let node = TestNode::start().await;
    let mut gail = node.user("gail").await;
    let _gus = node.user("gus").await;
    let mut cleo = ranked(&node, "cleo", "member").await;
    let mut dina = ranked(&node, "dina", "member").await;
    room_with(&mut gail, &["gus", "cleo", "dina"]).await;
    at_shell(data(&node), close()).await;
    assert_eq!(managers(&mut dina).await, ["cleo", "gail"]);

    let leave = json!({"type": "member", "room": LEADS, "user": "cleo", "on": false});
    accepted(&mut cleo, leave).await;
    let expel = json!({"type": "member", "room": LEADS, "user": "gail", "on": false});
    accepted(&mut dina, expel).await;
    assert_eq!(managers(&mut dina).await, ["dina"]);
    node.stop().await;
}

#[tokio::test]
async fn a_room_that_was_made_while_another_node_closed_the_chat_gets_a_manager() {
    let (one, two) = linked_pair().await;
    let mut cleo = one.user_in("cleo", "lobby").await;
    promote(&one.node.shared().config.data, &mut cleo, "cleo", "member").await;
    wait_agreed(&[&one, &two]).await;
    cut_link(&one, &two).await;
    room_with(&mut one.user_in("gail", "lobby").await, &["cleo"]).await;
    at_shell(&two.node.shared().config.data, close()).await;
    mend(&one, &two).await;
    assert_eq!(managers(&mut cleo).await, ["cleo", "gail"]);
    one.stop().await;
    two.stop().await;
}

#[tokio::test]
async fn the_sender_learns_that_the_recipient_cannot_get_in() {
    let node = TestNode::start().await;
    let mut cleo = ranked(&node, "cleo", "member").await;
    let _others = (ranked(&node, "max", "member").await, node.user("gus").await);
    at_shell(data(&node), json!({"type": "remove", "user": "max"})).await;
    at_shell(data(&node), close()).await;
    for (room, why) in [("@max", "max is banned"), ("@gus", "gus has had no access")] {
        let refusal = cleo
            .request(json!({"type": "send", "room": room, "text": "hi"}))
            .await;
        assert_eq!(refusal["code"], "forbidden");
        assert!(
            refusal["message"].as_str().unwrap().starts_with(why),
            "{refusal}"
        );
    }
    at_shell(
        data(&node),
        json!({"type": "remove", "user": "max", "on": false}),
    )
    .await;
    cleo.say("@max", "welcome back").await;
    node.stop().await;
}

#[tokio::test]
async fn a_removed_person_gets_no_code_and_no_rank() {
    let node = TestNode::start().await;
    ranked(&node, "max", "member").await;
    at_shell(data(&node), json!({"type": "remove", "user": "max"})).await;
    for request in [
        json!({"type": "ticket", "for": "password", "user": "max"}),
        json!({"type": "rank", "user": "max", "rank": "owner"}),
    ] {
        let refusal = at_shell(data(&node), request).await;
        assert_eq!(refusal["message"], "max is banned from this chat");
    }
    node.stop().await;
}

#[tokio::test]
async fn a_reset_ends_the_wait_for_wrong_passwords_on_every_node() {
    let (one, two) = linked_pair().await;
    let data = one.node.shared().config.data.clone();
    promote(
        &data,
        &mut one.user_in("lena", "lobby").await,
        "lena",
        "member",
    )
    .await;
    let name = UserName::parse("lena").unwrap().key();
    while begin_sign_in(two.node.shared(), &name).is_ok() {}
    let code = at_shell(
        &data,
        json!({"type": "ticket", "for": "password", "user": "lena"}),
    )
    .await;
    let claim = json!({"ticket": code["ticket"], "password": "a fresh phrase"});
    assert_eq!(
        sign_in(&mut one.connect().await, claim).await["type"],
        "session"
    );
    wait_until("two tries in a row need no wait", async || {
        (0..2).all(|_| begin_sign_in(two.node.shared(), &name).is_ok())
    })
    .await;
    one.stop().await;
    two.stop().await;
}

#[tokio::test]
async fn the_audit_log_says_who_ended_an_invitation_and_leaves_out_device_codes() {
    let node = TestNode::start().await;
    let mut olga = ranked(&node, "olga", "owner").await;
    for purpose in ["invite", "device"] {
        let made = accepted(&mut olga, json!({"type": "ticket", "for": purpose})).await;
        accepted(&mut olga, json!({"type": "tickets", "revoke": made["id"]})).await;
    }
    let audit = accepted(&mut olga, json!({"type": "audit", "limit": 2})).await;
    let entries = &audit["entries"];
    assert_eq!(
        [&entries[0]["by"], &entries[0]["did"], &entries[1]["did"]],
        ["olga", "revoke a code", "invite"]
    );
    node.stop().await;
}
