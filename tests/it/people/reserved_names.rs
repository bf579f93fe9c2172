//! Tests how long a name stays reserved for its user, and who gets it afterwards.

use chat_protocol::time::{DAY, MINUTE};
use serde_json::json;

use crate::support::TestNode;
use crate::support::cluster::{cut_link, linked_pair, wait_for_clock, wait_until};
use crate::support::people::{
    PASSWORD, accepted, mend, node_in_the_past, promote, ranked, sign_in,
};

#[tokio::test]
async fn a_members_name_is_reserved_after_ten_minutes_too() {
    let node = node_in_the_past(20 * MINUTE).await;
    ranked(&node, "alice", "member").await;
    node.user("guest").await;
    let node = node.restart().await;
    let taken = sign_in(&mut node.connect().await, json!({"name": "alice"})).await;
    assert_eq!(taken["code"], "name_taken", "{taken}");
    node.user("guest").await;
    node.stop().await;
}

#[tokio::test]
async fn a_former_name_is_free_after_90_days() {
    for (days, is_free) in [(89, false), (91, true)] {
        let node = node_in_the_past(days * DAY).await;
        let mut alice = ranked(&node, "alice", "member").await;
        accepted(&mut alice, json!({"type": "nick", "name": "alicia"})).await;
        drop(alice);
        let node = node.restart().await;
        let answer = sign_in(&mut node.connect().await, json!({"name": "alice"})).await;
        assert_eq!(answer["type"] == "session", is_free, "{days}: {answer}");
        node.stop().await;
    }
}

#[tokio::test]
async fn a_member_keeps_every_former_name() {
    let node = TestNode::start().await;
    let mut anna = ranked(&node, "anna", "administrator").await;
    let mut alice = ranked(&node, "alice", "member").await;
    alice.say("lobby", "quokka").await;
    for name in ["alicia", "alison", "rude"] {
        accepted(&mut alice, json!({"type": "nick", "name": name})).await;
    }
    let rename = json!({"type": "nick", "user": "rude", "name": "ally"});
    accepted(&mut anna, rename).await;
    for name in ["alice", "alicia", "alison"] {
        let taken = sign_in(&mut node.connect().await, json!({"name": name})).await;
        assert_eq!(taken["code"], "name_taken", "{taken}");
        assert_eq!(anna.say(&format!("@{name}"), "hi").await["room"], "@ally");
    }
    node.user("rude").await;
    let found = accepted(&mut anna, json!({"type": "search", "query": "from:ally"})).await;
    assert_eq!(found["messages"][0]["text"], "quokka", "{found}");
    node.stop().await;
}

#[tokio::test]
async fn a_name_that_an_administrator_takes_away_is_free_at_once() {
    let node = TestNode::start().await;
    let mut anna = ranked(&node, "anna", "administrator").await;
    let _bob = ranked(&node, "bob", "member").await;
    accepted(
        &mut anna,
        json!({"type": "nick", "user": "bob", "name": "robert"}),
    )
    .await;
    node.user("bob").await;
    node.stop().await;
}

#[tokio::test]
async fn who_registered_a_name_later_is_renamed_and_signs_in_by_it() {
    let (one, two) = linked_pair().await;
    cut_link(&one, &two).await;
    let mut first = one.user_in("alice", "lobby").await;
    promote(
        &one.node.shared().config.data,
        &mut first,
        "alice",
        "member",
    )
    .await;
    wait_for_clock(&two.node, &one.node).await;
    let mut second = two.user_in("alice", "lobby").await;
    let new = json!({"type": "password", "new": "coffee at nine"});
    let uid = accepted(&mut second, new).await["uid"].clone();
    mend(&one, &two).await;
    let renamed = second.next_where("the new name", |f| {
        f["type"] == "renamed" && f["to"] == "alice-2"
    });
    renamed.await;
    let claim = json!({"name": "alice", "password": "coffee at nine"});
    let session = sign_in(&mut one.connect().await, claim).await;
    assert_eq!(
        (&session["user"], &session["uid"]),
        (&json!("alice-2"), &uid),
        "{session}"
    );
    one.stop().await;
    two.stop().await;
}

#[tokio::test]
async fn people_on_the_same_node_see_a_new_name_and_a_new_device() {
    let node = TestNode::start().await;
    let mut alice = node.user_in("alice", "lobby").await;
    let mut bob = node.user_in("bob", "lobby").await;
    accepted(&mut alice, json!({"type": "nick", "name": "alicia"})).await;
    assert_eq!(bob.next("renamed").await["to"], "alicia");
    accepted(&mut alice, json!({"type": "password", "new": PASSWORD})).await;
    accepted(&mut alice, json!({"type": "nick", "name": "ann"})).await;
    assert_eq!(bob.next("renamed").await["to"], "ann");
    sign_in(
        &mut node.connect().await,
        json!({"name": "ann", "password": PASSWORD, "device": "phone"}),
    )
    .await;
    assert_eq!(alice.next("signed_in").await["device"], "phone");
    node.stop().await;
}

#[tokio::test]
async fn an_administrator_renames_a_guest_who_is_on_another_node() {
    let (one, two) = linked_pair().await;
    let data = one.node.shared().config.data.clone();
    let mut anna = one.user_in("anna", "lobby").await;
    promote(&data, &mut anna, "anna", "administrator").await;
    let mut gus = two.user_in("rude", "lobby").await;
    let rename = json!({"type": "nick", "user": "rude", "name": "gus"});
    wait_until("the first node knows the guest", async || {
        anna.request(rename.clone()).await["type"] == "ok"
    })
    .await;
    for person in [&mut gus, &mut anna] {
        assert_eq!(person.next("renamed").await["to"], "gus");
    }
    gus.say("lobby", "fine").await;
    assert_eq!(anna.next("new_message").await["from"], "gus");
    for node in [one, two] {
        node.stop().await;
    }
}

#[tokio::test]
async fn a_search_for_a_renamed_member_finds_what_they_wrote_before() {
    let node = TestNode::start().await;
    let mut bob = ranked(&node, "bob", "member").await;
    bob.say("lobby", "the ticket is 4711").await;
    accepted(&mut bob, json!({"type": "nick", "name": "robert"})).await;
    let search = json!({"type": "search", "query": "from:robert ticket"});
    let found = accepted(&mut bob, search).await;
    assert_eq!(found["messages"].as_array().unwrap().len(), 1, "{found}");
    let mut phone = node.connect().await;
    let claim = json!({"name": "robert", "password": PASSWORD});
    let session = sign_in(&mut phone, claim).await;
    assert_eq!(session["former"], "bob", "others may still write @bob");
    node.stop().await;
}
