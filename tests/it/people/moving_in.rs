//! Tests that nobody loses anything when a team migrates a chat that is open to everybody. The team adds a node,
//! its people choose passwords, and then it closes the chat to strangers.

use serde_json::{Value, json};

use crate::support::cluster::{ClusterNode, wait_linked, wait_until};
use crate::support::people::at_shell;
use crate::support::{Client, texts};

const PASSWORD: &str = "tea at four";

async fn choose_password(client: &mut Client) -> Value {
    client
        .request(json!({"type": "password", "new": PASSWORD}))
        .await
}

async fn history(client: &mut Client, room: &str) -> Vec<String> {
    texts(
        &client
            .request(json!({"type": "history", "room": room}))
            .await,
    )
}

#[tokio::test]
async fn an_open_chat_gets_a_second_node_everybody_claims_their_name_and_it_is_closed() {
    let one = ClusterNode::start("n1", &[]).await;
    let mut alice = one.user_in("alice", "ops").await;
    let mut bob = one.user_in("bob", "ops").await;
    alice.say("ops", "the door code is 4711").await;
    bob.say("@alice", "lunch?").await;
    let topic = json!({"type": "topic", "room": "ops", "topic": "on call: bob"});
    assert_eq!(bob.request(topic).await["type"], "topic");
    let tokens = [&alice, &bob].map(|person| person.session["token"].clone());
    let uids = [alice.uid(), bob.uid()];
    let data = one.node.shared().config.data.clone();

    let one = one.stop().await.start(&[]).await;
    let mut alice = one.connect().await;
    alice.user_join(json!({"token": tokens[0]})).await;
    let two = ClusterNode::start("n2", &[&one]).await;
    wait_linked(&[&one, &two]).await;
    let mut bob = two.connect().await;
    bob.user_join(json!({"token": tokens[1]})).await;
    for (person, uid) in [&mut alice, &mut bob].into_iter().zip(&uids) {
        let session = choose_password(person).await;
        assert_eq!(
            (&session["rank"], &session["uid"]),
            (&json!("member"), &json!(uid))
        );
    }
    wait_until("the first node knows bob's password", async || {
        one.node.shared().accounts.held() == two.node.shared().accounts.held()
    })
    .await;
    let owner = json!({"type": "rank", "user": "alice", "rank": "owner"});
    assert_eq!(at_shell(&data, owner).await["type"], "ok");
    let close = json!({"type": "access", "access": "closed"});
    assert_eq!(alice.request(close).await["access"], "closed");

    let mut stranger = two.connect().await;
    let join = json!({"type": "user_join", "name": "mallory"});
    assert_eq!(stranger.request(join).await["code"], "bad_password");
    let nodes = [&two, &one];
    for ((name, uid), node) in ["alice", "bob"].into_iter().zip(&uids).zip(nodes) {
        let mut person = node.connect().await;
        let session = person
            .user_join(json!({"name": name, "password": PASSWORD}))
            .await;
        assert_eq!(session["uid"], *uid, "{name} is the same person");
        let room = person.join("ops").await;
        assert_eq!(
            (texts(&room), &room["topic"]),
            (
                vec!["the door code is 4711".to_owned()],
                &json!("on call: bob")
            )
        );
        let other = if name == "alice" { "@bob" } else { "@alice" };
        assert_eq!(history(&mut person, other).await, ["lunch?"]);
    }
    for node in [one, two] {
        node.stop().await;
    }
}
