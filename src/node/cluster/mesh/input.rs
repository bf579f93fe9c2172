//! The queue of inputs for the driver, the task that owns the replication core. For changes that can wait, the driver
//! gets no input: other tasks set a flag, and the driver checks the flags regularly.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::time::Duration;

use chat_protocol::peer::PeerFrame;
use chat_protocol::presence::PresenceChanges;
use chat_protocol::stats::NodeFigures;
use chat_protocol::{Event, Origin, Seq};
use tokio::sync::{Notify, mpsc, oneshot};

use crate::cluster::replication::LinkId;
use crate::replicator::{Later, Typist};

/// Maximum number of inputs in the queue of the driver, the task that runs the replication.
const INPUTS_MAX: usize = 4096;

/// Maximum number of committed events in the driver's queue. Beyond this limit, commits are not queued. Instead, the
/// driver later asks the store for the last event of each log.
pub const EVENTS_WAITING_MAX: usize = 16 * 1024;

#[derive(Debug)]
pub enum MeshInput {
    /// The store has committed these events.
    Committed(Vec<Arc<Event>>),
    /// The store is about to commit these events of this node. The driver pushes them to the peers now, so that all
    /// nodes store them at the same time.
    Committing(Vec<Arc<Event>>),
    /// The store has hashed a section of an event log, or failed to. Nodes compare these hashes to find out whether
    /// their copies of the log differ.
    Hashed {
        piece: (Origin, Seq, Seq),
        of: Option<LinkId>,
        hash: Option<String>,
    },
    /// Requests the number of nodes that have an event. The driver answers when enough nodes have it, or after a
    /// timeout.
    Copies(CopiesRequest),
    /// Users have connected to this node or left it, or have changed their rooms, names or away states.
    Presence(PresenceChanges),
    Typing(Typist),
    /// The store has skipped events of these logs, because earlier ones are missing.
    Gaps(Vec<Origin>),
    /// The store has failed to store these events of peers.
    Refused(Vec<Arc<Event>>),
    /// The store has read the events that a peer requested.
    RangeRead {
        link: LinkId,
        origin: Origin,
        after: Seq,
        events: Vec<Arc<Event>>,
    },
    /// A separate task has finished work for a peer, and may have stored facts. `frame` is for that peer.
    JobDone {
        link: LinkId,
        frame: Option<PeerFrame>,
    },
    /// A request for the statistics of all other nodes, or of the named one.
    Figures {
        node: Option<String>,
        reply: mpsc::Sender<NodeFigures>,
    },
}

/// Asks how many nodes have an event on their disks. The node tells this number to the client that has written the
/// event.
#[derive(Debug)]
pub struct CopiesRequest {
    pub origin: Origin,
    pub seq: Seq,
    pub reply: oneshot::Sender<u32>,
}

/// Sends inputs to the driver, the task that runs the replication.
#[derive(Clone, Debug)]
pub struct InputSender {
    queue: mpsc::Sender<MeshInput>,
    /// The number of committed events in the queue, which [`EVENTS_WAITING_MAX`] limits.
    pub events_waiting: Arc<AtomicUsize>,
    /// True if the driver has missed commits, because the queue was full or no node was linked.
    pub commits_missed: Arc<AtomicBool>,
    /// True if rooms, names or read markers have changed, and this node has not told its peers yet.
    pub soft_changed: Arc<AtomicBool>,
    /// Wakes the driver after `soft_changed` was set.
    pub(super) wake: Arc<Notify>,
    /// True while at least one node is linked.
    pub has_peers: Arc<AtomicBool>,
}

/// Creates the queue and returns both ends.
pub fn input_channel() -> (InputSender, mpsc::Receiver<MeshInput>) {
    let (queue, waiting) = mpsc::channel(INPUTS_MAX);
    let inputs = InputSender {
        queue,
        events_waiting: Arc::default(),
        commits_missed: Arc::default(),
        soft_changed: Arc::default(),
        wake: Arc::default(),
        has_peers: Arc::default(),
    };
    (inputs, waiting)
}

impl InputSender {
    /// Sends an input if the queue is not full. Returns whether it was sent.
    pub fn try_send(&self, input: MeshInput) -> bool {
        self.queue.try_send(input).is_ok()
    }

    /// Returns true if the caller need not report its commit to the driver, because no other node is linked. When a
    /// link opens, the driver asks the store for the commits that it missed.
    pub fn skip_without_peers(&self) -> bool {
        if self.has_peers.load(Ordering::SeqCst) {
            return false;
        }
        self.commits_missed.store(true, Ordering::SeqCst);
        // If a link has opened since the first check, the driver may have read `commits_missed` before this function
        // set it. The caller then has to report the commit.
        !self.has_peers.load(Ordering::SeqCst)
    }

    /// Returns how many nodes have stored an event. The node needs this number to answer a client that has sent the
    /// same write again. Waits until enough nodes have the event, for `wait_max` at most.
    pub fn request_copies(&self, origin: Origin, seq: Seq, wait_max: Duration) -> Later<u32> {
        let inputs = self.clone();
        Box::pin(async move {
            let (reply, answer) = oneshot::channel();
            let ask = MeshInput::Copies(CopiesRequest { origin, seq, reply });
            let asked = async {
                inputs.send(ask).await;
                answer.await
            };
            match tokio::time::timeout(wait_max, asked).await {
                Ok(Ok(copies)) => copies,
                Ok(Err(_)) | Err(_) => 1,
            }
        })
    }

    /// Sends an input, and waits while the queue is full. The driver itself must not call this: it would wait for
    /// itself.
    pub async fn send(&self, input: MeshInput) {
        // Sending fails only if the driver has ended; then nobody needs the input.
        let _ = self.queue.send(input).await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_commit_without_linked_peers_is_noted_without_waking_the_mesh_task() {
        let (inputs, mut waiting) = input_channel();
        assert!(inputs.skip_without_peers());
        assert!(inputs.commits_missed.swap(false, Ordering::SeqCst));
        assert!(waiting.try_recv().is_err());
        inputs.has_peers.store(true, Ordering::SeqCst);
        assert!(!inputs.skip_without_peers());
        assert!(!inputs.commits_missed.load(Ordering::SeqCst));
    }
}
