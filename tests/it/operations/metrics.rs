//! Tests `/metrics` of a web bridge, which contains the web bridge's counters and the metrics of all nodes.

use std::collections::BTreeSet;
use std::path::Path;

use crate::support::cluster::{linked_pair, wait_linked, wait_until};
use crate::support::programs::Workspace;
use crate::support::web::{bridge_to, bridge_with, get, node_and_bridge, request};
use crate::web::tls::{CertificateFiles, get as get_by_https};

async fn metrics(address: std::net::SocketAddr) -> String {
    let answer = get(address, "/metrics").await;
    assert_eq!(answer.status, 200);
    String::from_utf8(answer.body).unwrap()
}

#[tokio::test]
async fn the_metrics_of_a_bridge_include_those_of_all_nodes() {
    let (one, two) = linked_pair().await;
    wait_linked(&[&one, &two]).await;
    let mut alice = two.user_in("alice", "secret-plans").await;
    alice.say("secret-plans", "hello").await;
    let bridge = bridge_to(&[one.node.listen]).await;
    wait_until("the bridge is linked", async || {
        metrics(bridge.address).await.contains("chat_web_link_up 1")
    })
    .await;
    wait_until("all is told", async || {
        let text = metrics(bridge.address).await;
        [
            r#"chat_node_up{node="n1"} 1"#,
            r#"chat_node_up{node="n2"} 1"#,
            r#"chat_node_sessions{node="n2"} 1"#,
            r#"chat_node_messages_total{node="n1"} 1"#,
            r#"chat_node_messages_total{node="n2"} 1"#,
            r#"chat_node_peer_up{node="n1",peer="n2"} 1"#,
            r#"chat_node_build{node="n1",server="chat/"#,
        ]
        .iter()
        .all(|line| text.contains(line))
    })
    .await;
    let text = metrics(bridge.address).await;
    assert!(
        !text.contains("secret-plans"),
        "rooms are nobody's business: {text}"
    );
    assert!(text.ends_with("# EOF\n"));
    two.stop().await;
    bridge.stop().await;
    one.stop().await;
}

#[tokio::test]
async fn both_formats_have_the_same_samples_and_describe_counters_in_their_own_way() {
    let (node, bridge) = node_and_bridge().await;
    wait_until("the figures are there", async || {
        metrics(bridge.address).await.contains("chat_node_up")
    })
    .await;
    let open_metrics = "application/openmetrics-text;version=1.0.0,text/plain;q=0.5";
    for (accepted, counter) in [("*/*", "messages_total"), (open_metrics, "messages")] {
        let answer = request(bridge.address, "GET /metrics", &[("Accept", accepted)], "").await;
        let text = String::from_utf8(answer.body).unwrap();
        for line in [
            &format!("# TYPE chat_node_{counter} counter"),
            "chat_node_messages_total{node=",
            "# TYPE chat_node_commit_latency_seconds summary",
            r#"chat_node_commit_latency_seconds{node="n1",quantile="0.99"}"#,
        ] {
            assert!(text.contains(line), "no {line} in {text}");
        }
    }
    bridge.stop().await;
    node.stop().await;
}

/// Returns the names of the chat's metrics in a text. All of them begin with `chat_node_` or `chat_web_`.
fn metric_names(text: &str) -> BTreeSet<String> {
    let word = |c: char| !(c.is_ascii_alphanumeric() || c == '_');
    let ours = |name: &&str| name.starts_with("chat_node_") || name.starts_with("chat_web_");
    text.split(word).filter(ours).map(str::to_owned).collect()
}

#[tokio::test]
async fn every_metric_used_in_the_dashboard_and_the_alerts_exists() {
    // Uses two nodes, because a node has metrics about links only if it is linked with another node.
    let (one, two) = linked_pair().await;
    wait_linked(&[&one, &two]).await;
    let files = CertificateFiles::new();
    let certificate = files.renew();
    let bridge = bridge_with(&[one.node.listen], |config| config.tls = Some(files.load())).await;
    let metrics = async || {
        let answer = get_by_https(bridge.address, &certificate, "/metrics").await;
        String::from_utf8(answer.body).unwrap()
    };
    wait_until("the figures are there", async || {
        let text = metrics().await;
        text.contains("chat_node_peer_up{node=\"n2\"") && text.contains("bridge=\"web-")
    })
    .await;
    let text = metrics().await;
    let samples = text.lines().filter(|line| !line.starts_with('#'));
    let given: BTreeSet<String> = samples.flat_map(metric_names).collect();
    for file in ["grafana.json", "alerts.yml"] {
        let path = Path::new(env!("CARGO_MANIFEST_DIR"))
            .join("docs")
            .join(file);
        let used = metric_names(&std::fs::read_to_string(path).unwrap());
        assert!(used.len() > 5, "{used:?}");
        let missing: Vec<_> = used.difference(&given).collect();
        assert!(
            missing.is_empty(),
            "{file} names {missing:?}, not among {given:?}"
        );
    }
    bridge.stop().await;
    one.stop().await;
    two.stop().await;
}

#[test]
fn the_panels_of_the_dashboard_do_not_overlap() {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("docs/grafana.json");
    let text = std::fs::read_to_string(path).unwrap();
    let dashboard: serde_json::Value = serde_json::from_str(&text).unwrap();
    let mut taken = BTreeSet::new();
    for panel in dashboard["panels"].as_array().unwrap() {
        let at = |key: &str| panel["gridPos"][key].as_u64().unwrap();
        for x in at("x")..at("x") + at("w") {
            assert!(x < 24, "{panel}");
            assert!(
                (0..at("h")).all(|y| taken.insert((x, at("y") + y))),
                "{panel}"
            );
        }
        assert!(!panel["targets"].as_array().unwrap().is_empty());
    }
}

#[tokio::test]
async fn without_a_node_the_bridge_still_serves_its_own_metrics() {
    let (node, bridge) = node_and_bridge().await;
    node.stop().await;
    wait_until("the link is lost", async || {
        metrics(bridge.address).await.contains("chat_web_link_up 0")
    })
    .await;
    assert!(!metrics(bridge.address).await.contains("chat_node_"));
    bridge.stop().await;
}

#[tokio::test]
async fn a_node_without_a_bridge_serves_only_its_own_metrics() {
    let space = Workspace::new();
    let node = space.node("n7", &["--metrics", "127.0.0.1:0"]);
    let address = node.ready["metrics"].as_str().unwrap().parse().unwrap();
    wait_until("the figures are there", async || {
        let answer = get(address, "/metrics").await;
        let text = String::from_utf8(answer.body).unwrap();
        text.contains(r#"chat_node_up{node="n7"} 1"#) && !text.contains("chat_web_")
    })
    .await;
    assert_eq!(get(address, "/health").await.status, 200);
    assert_eq!(get(address, "/").await.status, 404);
    let taken = address.to_string();
    let other = ["--listen", "127.0.0.1:0", "--metrics", &taken];
    space
        .run("chat-node", &other)
        .assert_error(1, &[&taken, "--metrics"]);
}
