//! The gate that keeps older programs out once a feature needs that. A bridge that names no version stands for one.

use super::*;
use crate::cluster::{linked_pair, wait_until};
use crate::people_support::data;
use crate::support::TestNode;

const OLD_BRIDGE: &str = "web-old";

#[tokio::test]
async fn the_first_use_waits_for_an_old_bridge_at_another_node_and_then_keeps_it_out() {
    let (one, two) = linked_pair().await;
    let mut ann = member(one.node.listen, "ann").await;
    let (old, ready) = Link::open_at(two.node.listen, b's', OLD_BRIDGE).await;
    assert_eq!(ready["type"], "bridge_ready");
    let begin = json!({"type": "second_factor", "action": "begin"});
    let refused = ann.request(begin.clone()).await;
    assert_eq!(refused["code"], "unavailable");
    assert_says(&refused, "still to be upgraded: the bridge");

    drop(old);
    wait_until("the old bridge is gone", async || {
        ann.request(begin.clone()).await["type"] != "error"
    })
    .await;
    Authenticator::set_up(&mut ann).await;
    for node in [&one, &two] {
        let (_, refused) = Link::open_at(node.node.listen, b's', OLD_BRIDGE).await;
        assert_says(&refused, "0.4.0");
    }
}

#[tokio::test]
async fn the_format_rises_with_the_first_use_and_the_gate_outlasts_a_restart() {
    let node = TestNode::start().await;
    let format = |node: &TestNode| {
        let store = rusqlite::Connection::open(data(node).join("log.sqlite3")).unwrap();
        let version = store.pragma_query_value(None, "user_version", |row| row.get::<_, u8>(0));
        version.unwrap()
    };
    let mut ann = member(node.node.listen, "ann").await;
    assert_eq!(format(&node), 5);
    Authenticator::set_up(&mut ann).await;
    assert_eq!(format(&node), 6);
    let node = node.restart().await;
    let (_, refused) = Link::open_at(node.node.listen, b's', OLD_BRIDGE).await;
    assert_says(&refused, "0.4.0");
}
