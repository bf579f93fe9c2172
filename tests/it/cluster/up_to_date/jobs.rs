//! Jobs of a node that was paused or absent. `src/architecture_tests/job_needs.rs` lists the need of every job.

use std::time::Duration;

use chat_node::config::PeerPort;
use chat_node::{Node, Tuning};
use chat_protocol::time::{DAY, micros};
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::time::sleep;

use super::{member, sign_in, status_wait};
use crate::support::cluster::{history, wait_until};
use crate::support::people::{accepted, at_shell};
use crate::support::programs::Workspace;
use crate::support::push_service::Service;
use crate::support::{Client, config, test_secret};

#[tokio::test(flavor = "multi_thread")]
async fn a_paused_node_does_not_push_a_message_that_was_deleted_meanwhile() {
    let space = Workspace::new();
    let service = Service::start().await;
    let pushing = [
        "--push-allow",
        "127.0.0.0/8",
        "--notify-waits",
        "idle=8000,active=8000,turn=500,settle=0,room=0,request=30000",
    ];
    let one = space.node("n1", &pushing);
    let mut two = space.node(
        "n2",
        &[&pushing[..], &["--join", &one.peer_address()]].concat(),
    );
    let mut ann = member(&one, "ann").await;
    let mut bob = member(&one, "bob").await;
    accepted(
        &mut ann,
        json!({"type": "notify_target", "kind": "ntfy", "url": service.url("ann")}),
    )
    .await;
    status_wait(&space, &one);
    let mut carol = sign_in(&two, json!({"name": "carol"})).await;
    let id = bob.say("ops", "@ann the password is hunter2").await["id"].clone();
    carol.next("new_message").await;

    two.signal("-STOP");
    accepted(&mut bob, json!({"type": "delete", "room": "ops", "id": id})).await;
    // The push becomes overdue.
    sleep(Duration::from_secs(9)).await;
    two.signal("-CONT");

    bob.say("ops", "@ann never mind").await;
    assert_eq!(service.take().await.text, "@ann never mind");
}

/// A data folder, whose node can start on any day.
struct Machine(&'static str, TempDir);

impl Machine {
    async fn start(&self, day: i64, join: Option<&Node>) -> Node {
        let mut config = config(&self.1);
        config.name = self.0.to_owned();
        config.secret = test_secret(b's');
        config.join = Vec::from_iter(join.map(|node| node.peer.unwrap().to_string()));
        config.peer = Some(PeerPort {
            address: crate::support::reusable_address(),
            search: false,
        });
        let tuning = Tuning {
            clock_error_us: (day - 50) * micros(DAY),
            ..Tuning::default()
        };
        Node::start_built_in(config, tuning, &[]).await.unwrap()
    }
}

async fn operate(node: &Node, request: Value) -> Value {
    let answer = at_shell(&node.shared().config.data, request).await;
    assert_ne!(answer["type"], "error", "{answer}");
    answer
}

async fn guest(node: &Node, name: &str) -> Client {
    let mut client = Client::connect(node.listen).await;
    client.user_join(json!({"name": name})).await;
    client.join("ops").await;
    client
}

async fn has_pause_alarm(node: &Node) -> bool {
    let checkup = operate(node, json!({"control": "checkup"})).await;
    let mut alarms = checkup["health"]["alarms"].as_array().unwrap().iter();
    alarms.any(|it| {
        it["kind"] == "retention_paused" && it["fix"].to_string().contains("chat machine forget")
    })
}

#[tokio::test(flavor = "multi_thread")]
async fn a_machine_that_returns_alone_deletes_nothing_and_raises_an_alarm_until_the_other_is_forgotten()
 {
    let [alder, cedar] = ["alder", "cedar"].map(|name| Machine(name, tempfile::tempdir().unwrap()));
    let first = alder.start(0, None).await;
    let node = cedar.start(0, Some(&first)).await;
    guest(&node, "ann").await.say("ops", "the runbook").await;
    operate(
        &node,
        json!({"type": "retention", "room": "ops", "days": 30}),
    )
    .await;
    assert!(!has_pause_alarm(&node).await);
    node.stop().await;
    first.stop().await;

    let node = cedar.start(40, None).await;
    let record = node.shared().config.data.join("health.json");
    wait_until("the pause is recorded", async || {
        let record: Value = std::fs::read_to_string(&record).unwrap().parse().unwrap();
        record["retention_paused_at"].is_number()
    })
    .await;
    node.stop().await;

    let node = cedar.start(42, None).await;
    let mut bob = guest(&node, "bob").await;
    wait_until("the alarm comes", async || has_pause_alarm(&node).await).await;
    assert_eq!(history(&mut bob, "ops").await.len(), 1);

    operate(&node, json!({"type": "forget", "node": "alder"})).await;
    wait_until("the message has expired", async || {
        history(&mut bob, "ops").await.is_empty()
    })
    .await;
    wait_until("the alarm ends", async || !has_pause_alarm(&node).await).await;
    node.stop().await;
}
