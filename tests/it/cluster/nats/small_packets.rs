//! A network between a node and NATS that loses large packets.

use serde_json::json;

use super::documented_config::server_url;
use super::servers::NatsServers;
use crate::notifications::several_nodes::wait_up;
use crate::support::Client;
use crate::support::cluster::wait_until;
use crate::support::programs::{RunningProgram, Workspace, path_str};
use crate::support::relay::{Direction, Fault, Relay};

fn node(space: &Workspace, name: &str, nats: &str) -> RunningProgram {
    let data = space.path(name);
    let place = [
        "--name",
        name,
        "--listen",
        "127.0.0.1:0",
        "--data",
        path_str(&data),
    ];
    space.start("chat-node", &[&place[..], &["--nats", nats]].concat())
}

async fn assert_cut_off_until_healed(direction: Direction) {
    let space = Workspace::new();
    let servers = NatsServers::started().await;
    let relay = Relay::start(servers.address(0)).await;
    relay.set_fault(Fault::LosesLargePackets(direction));
    let n1 = node(&space, "n1", &servers.urls());
    let n2 = node(&space, "n2", &server_url(relay.address));
    wait_up(&[&n1, &n2]).await;
    let sender = if direction == Direction::ToServer {
        &n2
    } else {
        &n1
    };
    let mut ann = Client::connect(sender.address().parse().unwrap()).await;
    ann.user_join(json!({"name": "ann"})).await;
    ann.join("ops").await;
    ann.say("ops", &"€".repeat(3000)).await;
    let token = std::fs::read_to_string(space.path("n2").join("admin-token")).unwrap();
    let mut client = Client::connect(n2.address().parse().unwrap()).await;
    client
        .user_join(json!({"name": "olga", "admin": token.trim()}))
        .await;
    wait_until("n2 names the MTU", async || {
        let health = client.request(json!({"type": "health"})).await;
        let mut alarms = health["alarms"].as_array().into_iter().flatten();
        alarms.any(|it| it["kind"] == "small_packets" && it["fix"].to_string().contains("MTU"))
    })
    .await;
    wait_until("n2 is isolated", async || {
        client.request(json!({"type": "fitness"})).await["state"] == "isolated"
    })
    .await;
    relay.heal();
    wait_up(&[&n1, &n2]).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs nats-server: ./test nats"]
async fn a_node_that_gets_only_small_packets_is_cut_off_until_the_network_is_fixed() {
    assert_cut_off_until_healed(Direction::FromServer).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs nats-server: ./test nats"]
async fn a_node_that_can_send_only_small_packets_is_cut_off_until_the_network_is_fixed() {
    assert_cut_off_until_healed(Direction::ToServer).await;
}
