//! Tests the pages of `unread_messages`.

use serde_json::{Value, json};

use crate::support::people::accepted;
use crate::support::{Client, TestNode, fill};

async fn page(client: &mut Client, skip: usize) -> Value {
    accepted(client, json!({"type": "unread_messages", "skip": skip})).await
}

#[tokio::test]
async fn a_further_page_continues_the_list_and_any_other_page_counts_anew() {
    let node = TestNode::start().await;
    let mut ann = node.user_in("ann", "ops").await;
    fill(&node.node, "ops", 0..700).await;
    assert_eq!(page(&mut ann, 200).await["count"], 700);
    fill(&node.node, "ops", 700..701).await;
    let continued = page(&mut ann, 400).await;
    assert_eq!(continued["count"], 700);
    assert_eq!(continued["entries"][0]["message"]["text"], "entry 299");
    assert_eq!(page(&mut ann, 400).await["count"], 701);
}

#[tokio::test]
async fn a_message_that_is_deleted_between_two_pages_is_not_listed() {
    let node = TestNode::start().await;
    let mut ann = node.user_in("ann", "ops").await;
    let mut bob = node.user_in("bob", "ops").await;
    let oldest = bob.say("ops", "a mistake").await;
    fill(&node.node, "ops", 0..450).await;
    assert_eq!(page(&mut ann, 200).await["count"], 451);
    let delete = json!({"type": "delete", "room": "ops", "id": oldest["id"]});
    accepted(&mut bob, delete).await;
    let last = page(&mut ann, 400).await;
    assert_eq!(last["count"], 450);
    assert_eq!(last["entries"].as_array().unwrap().len(), 50);
}
