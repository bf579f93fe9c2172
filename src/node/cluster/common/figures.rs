//! Collects the statistics of all nodes for a client, which is connected with only one of them.

use std::collections::BTreeMap;
use std::time::Duration;

use chat_protocol::stats::NodeFigures;
use chat_protocol::time::SteadyTime;
use tokio::sync::mpsc;
use tokio::time::timeout;

use crate::replicator::Later;

/// Longest time to wait for the statistics of other nodes.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(1);

/// Maximum number of nodes whose statistics one request collects.
const RESPONSES_MAX: usize = 256;

/// Maximum number of requests for statistics that peers have not answered.
const REQUESTS_MAX: usize = 1024;

/// Collects the statistics of other nodes that arrive in time. `ask` gets the sender for the responses, and returns
/// whether it has passed the request on.
pub fn collect_figures(
    ask: impl FnOnce(mpsc::Sender<NodeFigures>) -> bool,
) -> Later<Vec<NodeFigures>> {
    let (reply, mut answers) = mpsc::channel(RESPONSES_MAX);
    let asked = ask(reply);
    Box::pin(async move {
        let mut all = Vec::new();
        if !asked {
            return all;
        }
        // After the timeout, the result lacks the nodes that have not responded.
        let _ = timeout(RESPONSE_TIMEOUT, async {
            while let Some(figures) = answers.recv().await {
                all.push(figures);
            }
        })
        .await;
        all
    })
}

/// The requests for statistics that peers have not answered yet.
#[derive(Debug, Default)]
pub struct FigureRequests {
    next: u64,
    open: BTreeMap<u64, (mpsc::Sender<NodeFigures>, SteadyTime)>,
}

impl FigureRequests {
    /// Registers a request whose response goes to `reply`, and returns its id; `None` if too many requests are open.
    pub fn open(&mut self, now: SteadyTime, reply: &mpsc::Sender<NodeFigures>) -> Option<u64> {
        if self.open.len() >= REQUESTS_MAX {
            return None;
        }
        self.next += 1;
        let until = now + RESPONSE_TIMEOUT;
        self.open.insert(self.next, (reply.clone(), until));
        Some(self.next)
    }

    /// Passes a peer's statistics to the caller whose request has this id.
    pub fn handle_response(&mut self, id: u64, figures: NodeFigures) {
        if let Some((reply, _)) = self.open.remove(&id) {
            // Sending fails if the caller no longer waits, or already has the statistics of `RESPONSES_MAX` nodes.
            // These statistics are then not needed.
            let _ = reply.try_send(figures);
        }
    }

    pub fn expire(&mut self, now: SteadyTime) {
        self.open.retain(|_, (_, until)| now < *until);
    }
}
