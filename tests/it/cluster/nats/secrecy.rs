//! Tests what another user of the chat's NATS account can learn and do without the cluster's secret.

use async_nats::Message;
use futures_util::{FutureExt, StreamExt};
use serde_json::json;

use crate::cluster::seam::harness::{Cluster, nodes_up, wait_for_users, wait_same_history};
use crate::cluster::seam::nats::NatsUnderTest;
use crate::support::cluster::wait_until;

/// Records all messages of two nodes, on which two users type and talk. Then stops n2.
async fn record_talk(nats: &NatsUnderTest) -> (Cluster<NatsUnderTest>, Vec<Message>) {
    let client = nats.servers.client(0).await;
    let mut all = client.subscribe("chat.>").await.unwrap();
    let mut cluster = Cluster::start_nodes(nats.clone(), &["n1", "n2"]).await;
    let mut alice = cluster.user_in("n1", "alice", "merger").await;
    let mut bobby = cluster.user_in("n2", "bobby", "merger").await;
    bobby
        .send(json!({"type": "typing", "room": "merger", "on": true}))
        .await;
    bobby.say("merger", "confidential").await;
    alice.next("new_message").await;
    bobby
        .request(json!({"type": "leave", "room": "merger"}))
        .await;
    wait_for_users(&mut alice, "merger", |names| names == ["alice"]).await;
    cluster.stop("n2").await;
    let mut recorded = Vec::new();
    while let Some(Some(message)) = tokio::task::unconstrained(all.next()).now_or_never() {
        recorded.push(message);
    }
    assert!(
        recorded
            .iter()
            .any(|message| message.subject.contains(".events."))
    );
    (cluster, recorded)
}

#[tokio::test]
#[ignore = "needs nats-server: ./test nats"]
async fn no_message_on_nats_shows_a_text_a_user_or_a_room() {
    let (cluster, recorded) = record_talk(&NatsUnderTest::new().await).await;
    for message in recorded {
        let all = format!(
            "{} {}",
            message.subject,
            String::from_utf8_lossy(&message.payload)
        );
        for word in ["confidential", "alice", "bobby", "merger"] {
            assert!(!all.contains(word), "{all}");
        }
    }
    cluster.stop_all().await;
}

#[tokio::test]
#[ignore = "needs nats-server: ./test nats"]
async fn recorded_and_altered_messages_change_nothing_and_the_altered_ones_raise_an_alarm() {
    let nats = NatsUnderTest::new().await;
    let (cluster, recorded) = record_talk(&nats).await;
    let node = cluster.node("n1");
    wait_until("n2 has left", async || nodes_up(node).is_empty()).await;
    let mut carol = cluster.user_in("n1", "carol", "merger").await;
    let client = nats.servers.client(0).await;
    for message in &recorded {
        client
            .publish(message.subject.clone(), message.payload.clone())
            .await
            .unwrap();
    }
    for message in &recorded {
        let mut altered = message.payload.to_vec();
        *altered.last_mut().unwrap() ^= 1;
        client
            .publish(message.subject.clone(), altered.into())
            .await
            .unwrap();
    }
    wait_until("the alarm", async || {
        node.shared()
            .replicator()
            .alarms()
            .iter()
            .any(|alarm| alarm.text.contains("cannot be decrypted"))
    })
    .await;
    wait_same_history([&mut carol], "merger", 1).await;
    let shown = carol.drain_frames().await;
    assert!(
        shown
            .iter()
            .all(|frame| !frame.to_string().contains("bobby")),
        "{shown:?}"
    );
    assert_eq!(node.shared().replicator().nodes(), []);
    cluster.stop_all().await;
}

#[tokio::test]
#[ignore = "needs nats-server: ./test nats"]
async fn a_node_whose_messages_are_echoed_does_not_link_with_itself() {
    let nats = NatsUnderTest::new().await;
    let client = nats.servers.client(0).await;
    let mut all = client.subscribe("chat.>").await.unwrap();
    let cluster = Cluster::start_nodes(nats, &["n1"]).await;
    let mut echoed = Vec::new();
    // The node sends a heartbeat each second. It would answer the first echo with a request for a greeting.
    while echoed.len() < 3 {
        let message = all.next().await.unwrap();
        assert_eq!(message.subject.as_str(), "chat.main.all.n1");
        if !echoed.contains(&message.payload) {
            client
                .publish(message.subject, message.payload.clone())
                .await
                .unwrap();
            echoed.push(message.payload);
        }
    }
    cluster.stop_all().await;
}
