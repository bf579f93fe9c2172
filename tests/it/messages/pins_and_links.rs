//! Pins, and links to messages.

use serde_json::{Value, json};

use crate::support::people::{accepted, ranked, room_with};
use crate::support::{Client, TestNode, texts};

async fn pin(client: &mut Client, room: &str, message: &Value) {
    let react =
        json!({"type": "react", "room": room, "id": message["id"], "emoji": "📌", "on": true});
    accepted(client, react).await;
}

async fn pins(client: &mut Client, room: &str) -> Vec<String> {
    texts(&accepted(client, json!({"type": "pins", "room": room})).await)
}

#[tokio::test]
async fn a_room_lists_its_own_pins_and_forgets_a_deleted_message() {
    let node = TestNode::start().await;
    let mut ann = node.user_in("ann", "ops").await;
    ann.join("dev").await;
    let mut said = Vec::new();
    for (room, text) in [
        ("ops", "runbook"),
        ("dev", "elsewhere"),
        ("ops", "rota"),
        ("ops", "old"),
    ] {
        said.push(ann.say(room, text).await);
        pin(&mut ann, room, said.last().unwrap()).await;
    }
    accepted(
        &mut ann,
        json!({"type": "delete", "room": "ops", "id": said[3]["id"]}),
    )
    .await;
    assert_eq!(pins(&mut ann, "ops").await, ["rota", "runbook"]);
}

#[tokio::test]
async fn only_a_moderator_removes_the_pin_of_somebody_else() {
    let node = TestNode::start().await;
    let mut olga = ranked(&node, "olga", "owner").await;
    let mut ann = node.user_in("ann", "lobby").await;
    let mut bob = node.user_in("bob", "lobby").await;
    let said = ann.say("lobby", "runbook").await;
    pin(&mut ann, "lobby", &said).await;
    pin(&mut bob, "lobby", &said).await;
    let unpin = json!({"type": "unpin", "room": "lobby", "id": said["id"]});
    assert_eq!(bob.error_code(unpin.clone()).await, "forbidden");
    assert_eq!(pins(&mut bob, "lobby").await, ["runbook"]);

    accepted(&mut olga, unpin).await;
    assert!(pins(&mut bob, "lobby").await.is_empty());
    let audit = accepted(&mut olga, json!({"type": "audit"})).await;
    assert_eq!(audit["entries"][0]["did"], "unpin");
}

#[tokio::test]
async fn a_link_leads_each_reader_to_their_name_of_the_room_and_others_nowhere() {
    let node = TestNode::start().await;
    let mut ann = node.user("ann").await;
    let mut bob = node.user("bob").await;
    let mut eve = node.user("eve").await;
    room_with(&mut ann, &["bob"]).await;
    let missing = json!({"type": "locate", "id": format!("{}.none", ann.uid())});
    let missing = eve.request(missing).await;
    for (room, for_bob) in [("&leads", "&leads"), ("@bob", "@ann")] {
        let locate = json!({"type": "locate", "id": ann.say(room, "look").await["id"]});
        assert_eq!(accepted(&mut bob, locate.clone()).await["room"], for_bob);
        let refused = eve.request(locate).await;
        assert_eq!(
            (&refused["code"], &refused["message"]),
            (&missing["code"], &missing["message"])
        );
    }
}
