//! Networks that lose large packets. A relay stands in for them.

use serde_json::Value;

use super::{SHORT_WAITS, health_where, node, person, wait_for_states};
use crate::support::programs::Workspace;
use crate::support::push_service::get;
use crate::support::relay::{Direction, Fault, Relay};

fn mtu_alarms(health: &Value) -> usize {
    let all = health["alarms"].as_array().unwrap().iter();
    let names_mtu = |alarm: &&Value| alarm["fix"].as_str().unwrap().contains("MTU");
    all.filter(|it| it["kind"] == "small_packets")
        .filter(names_mtu)
        .count()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_that_gets_only_small_packets_is_not_up_and_the_alarm_names_the_mtu() {
    let space = Workspace::new();
    let n1 = node(&space, "n1", &[]);
    let mut olga = person(&space, &n1, "olga", "owner").await;
    let relay = Relay::start(n1.peer_address().parse().unwrap()).await;
    relay.set_fault(Fault::LosesLargePackets(Direction::FromServer));
    let address = relay.address.to_string();
    let join = [&SHORT_WAITS[..], &["--join", &address]].concat();
    let _n2 = space.node("n2", &join);
    health_where(&mut olga, "the alarm", |it| mtu_alarms(it) == 1).await;
    wait_for_states(&mut olga, "nodes", &["up"]).await;
    relay.heal();
    wait_for_states(&mut olga, "nodes", &["up", "up"]).await;
    health_where(&mut olga, "no alarm", |it| mtu_alarms(it) == 0).await;
}

async fn assert_bridge_waits_for_large_packets(direction: Direction) {
    let space = Workspace::new();
    let n1 = node(&space, "n1", &[]);
    let relay = Relay::start(n1.address().parse().unwrap()).await;
    relay.set_fault(Fault::LosesLargePackets(direction));
    let address = relay.address.to_string();
    let bridge = space.start("chat-web", &["--listen", "127.0.0.1:0", "--node", &address]);
    let is_ready = async || {
        let answer = get(bridge.ready["web"].as_str().unwrap(), "/ready").await;
        answer.contains(r#""ready":true"#)
    };
    relay.stalled(2).await;
    assert!(!is_ready().await);
    relay.heal();
    crate::support::cluster::wait_until("the bridge is ready", is_ready).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_bridge_is_not_ready_while_large_packets_are_lost_in_either_direction() {
    tokio::join!(
        assert_bridge_waits_for_large_packets(Direction::ToServer),
        assert_bridge_waits_for_large_packets(Direction::FromServer)
    );
}
