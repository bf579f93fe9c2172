//! Tests that files travel through the engine.

use serde_json::json;

use crate::cluster::seam::harness::{Cluster, EngineUnderTest};
use crate::files::{at_node, content, stored_in};
use crate::support::cluster::wait_until;

pub async fn a_file_is_on_two_disks_and_reaches_nodes_that_come_later(
    engine: impl EngineUnderTest,
) {
    let mut cluster = Cluster::start_nodes(engine, &["n1", "n2"]).await;
    let stored = |node: &chat_node::Node| stored_in(&node.shared().config.data).len();
    let mut ann = cluster.user_in("n1", "ann", "ops").await;
    let bytes = content(1_000_001);
    let file = at_node::post(cluster.node("n1").listen, &mut ann, "ops", "a", &bytes).await;
    assert_eq!((file.copies, stored(cluster.node("n2"))), (2, 1));

    cluster.stop("n1").await;
    let served = at_node::get(cluster.node("n2").listen, &file.path).await;
    assert!(served.status == 200 && served.body == bytes);
    cluster.start("n3").await;
    wait_until("n3 has fetched the file unasked", async || {
        stored(cluster.node("n3")) == 1
    })
    .await;
    assert!(
        at_node::get(cluster.node("n3").listen, &file.path)
            .await
            .body
            == bytes
    );

    let mut ann = cluster.same_user_in("n3", &ann, "ops").await;
    let delete = json!({"type": "delete", "room": "ops", "id": file.id});
    assert_eq!(ann.request(delete).await["type"], "ok");
    cluster.start("n1").await;
    wait_until("no node has the deleted file", async || {
        ["n1", "n2", "n3"].map(|name| stored(cluster.node(name))) == [0; 3]
    })
    .await;
    cluster.stop_all().await;
}
