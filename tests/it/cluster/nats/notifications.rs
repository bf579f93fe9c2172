//! Notifications from nodes that replicate through NATS.

use super::servers::NatsServers;
use crate::notifications::several_nodes::a_hundred_mentions_give_a_hundred_pushes_although_a_node_is_killed;

#[tokio::test]
#[ignore = "needs nats-server: ./test nats"]
async fn each_mention_is_pushed_once() {
    let servers = NatsServers::started().await;
    a_hundred_mentions_give_a_hundred_pushes_although_a_node_is_killed(Some(&servers.urls())).await;
}
