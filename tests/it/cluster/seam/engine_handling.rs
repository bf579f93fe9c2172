//! Tests how a node uses its engine, the part that connects it with other nodes. The engines here fail to start, or
//! find no other node.

use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::{Duration, Instant};

use chat_node::replicator::{Alone, Engine, EngineError, Later, NodeHandle, Replicator, Typist};
use chat_node::store::{Committed, SoftRow, WriteReceipt};
use chat_node::{Config, Node, StartError, Tuning};
use chat_protocol::health::{Alarm, AlarmKind};
use chat_protocol::presence::PresenceChanges;
use chat_protocol::stats::{NodeFigures, NodeInfo, PeerFigures};

use crate::support::{Client, config, reusable_address};

/// An engine that fails either in `claim` or in `start`. A node calls `claim` before it opens its data folder, and
/// `start` afterwards.
struct FailingEngine {
    at_claim: bool,
}

impl Engine for FailingEngine {
    async fn claim(&mut self) -> Result<(), EngineError> {
        if self.at_claim {
            return Err(EngineError::new("no port\n  for this one"));
        }
        Ok(())
    }

    async fn start(self, node: NodeHandle) -> Result<Arc<dyn Replicator>, EngineError> {
        assert!(node.config().data.exists());
        Err(EngineError::new("no broker\n  for this one"))
    }
}

async fn start_error(config: Config, at_claim: bool) -> String {
    match Node::start_with(config, Tuning::default(), FailingEngine { at_claim }).await {
        Err(error @ StartError::Engine(_)) => error.to_string(),
        Err(other) => panic!("{other}"),
        Ok(_) => panic!("it started"),
    }
}

#[tokio::test]
async fn an_engine_that_fails_to_start_leaves_the_folder_and_port_free() {
    let folder = tempfile::tempdir().unwrap();
    let listen = reusable_address();
    let config = Config {
        listen,
        ..config(&folder)
    };
    assert_eq!(
        start_error(config.clone(), true).await,
        "no port for this one"
    );
    assert!(!config.data.exists(), "nothing was touched");
    assert_eq!(
        start_error(config.clone(), false).await,
        "no broker for this one"
    );
    let node = Node::start_with(config, Tuning::default(), Alone)
        .await
        .unwrap();
    assert_eq!(
        (node.listen, node.peer, node.mesh().is_none()),
        (listen, None, true)
    );
    node.stop().await;
}

/// An engine without contact to other nodes. It counts how often the node stops it, and the changes of soft rows.
#[derive(Clone, Default)]
struct IsolatedEngine {
    stopped: Arc<AtomicU32>,
    written: Arc<AtomicU32>,
    urgent: Arc<AtomicU32>,
}

impl Engine for IsolatedEngine {
    async fn start(self, _: NodeHandle) -> Result<Arc<dyn Replicator>, EngineError> {
        Ok(Arc::new(self))
    }
}

impl Replicator for IsolatedEngine {
    fn committed(&self, _: &[Committed]) {}

    fn copies(&self, _: &WriteReceipt) -> Later<u32> {
        Box::pin(std::future::ready(1))
    }

    fn presence(&self, _: PresenceChanges) {}

    fn typing(&self, _: Typist) {}

    fn soft_written(&self, _: &[SoftRow]) {
        self.written.fetch_add(1, Ordering::Relaxed);
    }

    fn soft_changed(&self) {
        self.urgent.fetch_add(1, Ordering::Relaxed);
    }

    fn nodes(&self) -> Vec<NodeInfo> {
        Vec::new()
    }

    fn peers(&self) -> Vec<PeerFigures> {
        Vec::new()
    }

    fn alarms(&self) -> Vec<Alarm> {
        vec![Alarm::new(AlarmKind::Other, "nobody is near")]
    }

    fn figures(&self, _: Option<&str>) -> Later<Vec<NodeFigures>> {
        Box::pin(std::future::ready(Vec::new()))
    }

    fn first_contact(&self) -> Later<()> {
        Box::pin(std::future::pending())
    }

    fn stop(&self) -> Later<()> {
        self.stopped.fetch_add(1, Ordering::Relaxed);
        Box::pin(std::future::ready(()))
    }
}

#[tokio::test]
async fn a_node_starts_after_half_a_second_without_contact_to_other_nodes() {
    let folder = tempfile::tempdir().unwrap();
    let engine = IsolatedEngine::default();
    let began = Instant::now();
    let node = Node::start_with(config(&folder), Tuning::default(), engine.clone());
    let node = node.await.unwrap();
    assert!(began.elapsed() >= Duration::from_millis(500));
    let mut client = Client::connect(node.listen).await;
    client.user_join(serde_json::json!({"name": "alice"})).await;
    let token = std::fs::read_to_string(folder.path().join("n1/admin-token")).unwrap();
    let mut root = Client::connect(node.listen).await;
    root.user_join(serde_json::json!({"name": "root", "admin": token.trim()}))
        .await;
    let stats = root
        .request(serde_json::json!({"type": "stats", "node": "n1"}))
        .await;
    assert_eq!(
        stats["figures"][0]["alarms"],
        serde_json::json!(["nobody is near"])
    );
    node.stop().await;
    assert_eq!(engine.stopped.load(Ordering::Relaxed), 1);
}

#[tokio::test]
async fn an_engine_gets_each_read_marker_and_is_not_urged_to_send_it_at_once() {
    let folder = tempfile::tempdir().unwrap();
    let engine = IsolatedEngine::default();
    let node = Node::start_with(config(&folder), Tuning::default(), engine.clone());
    let node = node.await.unwrap();
    let mut alice = Client::connect(node.listen).await;
    alice.user_join(serde_json::json!({"name": "alice"})).await;
    alice.join("lobby").await;
    let counts = || [&engine.written, &engine.urgent].map(|count| count.swap(0, Ordering::Relaxed));
    counts();
    for _ in 0..20 {
        let sent = alice.say("lobby", "read me").await;
        let since = serde_json::json!({sent["origin"].as_str().unwrap(): sent["seq"]});
        let read = serde_json::json!({"type": "read", "room": "lobby", "since": since});
        assert_eq!(alice.request(read).await["type"], "ok");
    }
    // The rows of signing in and joining may come late.
    let [written, urgent] = counts();
    assert!(written >= 20 && urgent < 5, "{written} and {urgent}");
    node.stop().await;
}
