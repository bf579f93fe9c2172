//! Replays the transcripts against a real node. The clients' tests replay them against their fake nodes.

#[path = "../../cases/transcripts/transcript.rs"]
mod transcript;

use std::path::Path;

use serde_json::{Value, json};

use self::transcript::{Bindings, Step};
use crate::support::TestNode;

#[tokio::test]
async fn a_real_node_answers_as_the_transcripts_say() {
    for steps in transcript::read_all(Path::new(env!("CARGO_MANIFEST_DIR"))) {
        let node = TestNode::start().await;
        replay(&node, &steps).await;
        node.stop().await;
    }
}

async fn replay(node: &TestNode, steps: &[Step]) {
    let mut alice = node.connect().await;
    let mut bob = node.connect().await;
    let mut bindings = Bindings::default();
    for step in steps {
        // A missing frame ends in the client's timeout, which does not name the step.
        println!("{}", step.place);
        let request = bindings.fill(&step.request);
        if step.user == "alice" {
            alice.send(request).await;
        } else {
            let answer = bob.request(request).await;
            assert_ne!(answer["type"], "error", "{}: {answer}", step.place);
            bind_ids(&mut bindings, &answer);
        }
        // A surplus frame fails this step or a later one.
        let mut received = Vec::new();
        for _ in &step.frames {
            received.extend(alice.next_any().await);
        }
        for frame in &received {
            bind_ids(&mut bindings, frame);
        }
        if let Err(difference) = bindings.check(step, &received) {
            panic!("{difference}");
        }
        if received.iter().any(|frame| frame["type"] == "disconnect") {
            return;
        }
    }
    assert_eq!(json!(alice.drain_frames().await), json!([]));
}

fn bind_ids(bindings: &mut Bindings, frame: &Value) {
    let text = |field: &str| frame[field].as_str().unwrap();
    if frame["type"] == "session" {
        bindings.bind(text("user"), text("uid"));
    } else if frame["origin"].is_string() {
        bindings.bind("origin", text("origin"));
    }
}
