//! The request `find`.

use serde_json::json;

use crate::support::cluster::wait_until;
use crate::support::people::{accepted, at_shell, data, ranked};
use crate::support::{Client, TestNode, texts};

async fn found(client: &mut Client, query: &str) -> Vec<String> {
    let mut answer = json!({});
    wait_until("the index is complete", async || {
        answer = accepted(client, json!({"type": "find", "query": query})).await;
        answer["indexed"] == true
    })
    .await;
    texts(&answer)
}

#[tokio::test]
async fn rooms_that_one_is_not_in_are_searched_with_longer_forms_and_the_filters_of_slack() {
    let node = TestNode::start().await;
    let mut maya = node.user_in("maya", "dev").await;
    let mut noor = node.user_in("noor.haddad", "apollo").await;
    let long = "Migrations: https://wiki.example/db";
    let short = "the migration is done";
    noor.say("apollo", long).await;
    maya.say("dev", short).await;
    wait_until("both are found", async || {
        found(&mut maya, "migration").await == [short, long]
    })
    .await;
    let today = jiff::Timestamp::now().strftime("%F");
    for (query, wanted) in [
        ("\"migration\"", &[short][..]),
        ("from:me", &[short]),
        ("from:noor", &[long]),
        ("has:link", &[long]),
        ("has:file", &[]),
        ("migration in:apollo", &[long]),
        ("migration on:2020-01-01", &[]),
        (&format!("migration on:{today}"), &[short, long]),
    ] {
        assert_eq!(found(&mut maya, query).await, wanted, "{query}");
    }
    assert_eq!(
        maya.error_code(json!({"type": "find", "query": "has:wings"}))
            .await,
        "bad_frame"
    );
    let plain = accepted(&mut maya, json!({"type": "search", "query": "migration"})).await;
    assert_eq!(texts(&plain), [short]);
}

#[tokio::test]
async fn a_conversation_of_three_is_found_and_opened_after_one_of_them_was_banned() {
    let node = TestNode::start().await;
    let mut maya = ranked(&node, "maya", "member").await;
    let _others = (
        ranked(&node, "lena", "member").await,
        ranked(&node, "tom", "member").await,
    );
    let open = json!({"type": "conversation", "users": ["lena", "tom"]});
    let room = accepted(&mut maya, open.clone()).await["room"].clone();
    maya.join(room.as_str().unwrap()).await;
    maya.say(room.as_str().unwrap(), "the keys are in the safe")
        .await;
    accepted(&mut maya, json!({"type": "leave", "room": room})).await;
    at_shell(data(&node), json!({"type": "remove", "user": "tom"})).await;
    wait_until("it is found", async || {
        found(&mut maya, "keys").await.len() == 1
    })
    .await;
    assert_eq!(accepted(&mut maya, open).await["room"], room);
}
