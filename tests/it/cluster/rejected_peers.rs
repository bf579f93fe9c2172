//! Tests programs that connect to a node's peer port but do not belong to the cluster. They must not change the node's
//! state, and the node must count their connection attempts.

use serde_json::{Value, json};

use crate::support::Client;
use crate::support::cluster::{ClusterNode, wait_linked, wait_until};

/// Returns a counter from the node's Prometheus metrics.
fn counter(member: &ClusterNode, name: &str) -> u64 {
    let text = member.node.metrics();
    let line = format!("chat_node_{name}_total{{node=\"{}\"}} ", member.node.name);
    let value = text.lines().find_map(|l| l.strip_prefix(&line));
    value
        .unwrap_or_else(|| panic!("no {name} in {text}"))
        .parse()
        .unwrap()
}

async fn node_figures(admin: &mut Client) -> Value {
    let stats = admin.request(json!({"type": "stats", "node": null})).await;
    stats["figures"][0].clone()
}

#[tokio::test]
async fn a_node_with_another_secret_is_refused_and_counted_in_the_statistics() {
    let one = ClusterNode::start("n1", &[]).await;
    let wrong = ClusterNode::start_with("n2", b'w', &[&one]).await;
    wait_until("both ways were refused on both sides", async || {
        counter(&one, "peer_links_refused") > 0 && counter(&wrong, "peer_links_refused") > 0
    })
    .await;
    let right = ClusterNode::start("n3", &[&one]).await;
    wait_linked(&[&one, &right]).await;
    for member in [&one, &wrong, &right] {
        let peers = member.node.shared().replicator().peers();
        let strangers = peers.iter().filter(|p| p.name != "n1" && p.name != "n3");
        assert_eq!(strangers.count(), 0, "{peers:?}");
    }
    assert_eq!(wrong.node.shared().replicator().peers(), []);
    let refused = node_figures(&mut one.admin("root").await).await;
    assert!(refused["links_refused"].as_u64().unwrap() > 0);
    for member in [one, wrong, right] {
        member.stop().await;
    }
}
