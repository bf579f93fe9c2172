//! The other nodes, as far as files need them. An engine registers a [`PeerChannel`] for each link, and passes in the
//! frames that arrive. Any frame may be lost, so each request has a deadline.
//!
//! A node is known by its incarnation, so one that two engines reach counts once.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use chat_common::lock::lock;
use chat_protocol::files::FileKey;
use chat_protocol::files::peer::FileFrame;
use chat_protocol::peer::Incarnation;
use futures_util::stream::{self, BoxStream, StreamExt};
use tokio::sync::{Semaphore, mpsc};
use tokio::time::{Instant, timeout_at};

use crate::support::peer_channel::PeerChannel;

/// Maximum parts on their way from one peer, so that events do not wait behind them.
pub(super) const PARTS_IN_FLIGHT: usize = 2;

/// Maximum requests of one kind that wait. Further ones are dropped.
const REQUESTS_MAX: usize = 1024;

/// A frame with its sender.
pub(super) type Received = (Incarnation, FileFrame);

pub(crate) struct FilePeers {
    state: Mutex<State>,
    /// Copies take long, so requests for parts have their own queue.
    asks: Queue,
    keeps: Queue,
    has_new_link: AtomicBool,
}

#[derive(Default)]
struct State {
    last_id: u64,
    links: BTreeMap<u64, Link>,
    requests: HashMap<u64, OpenRequest>,
}

struct Link {
    peer: Incarnation,
    channel: Arc<dyn PeerChannel>,
    window: Arc<Semaphore>,
}

struct OpenRequest {
    file: FileKey,
    answers: mpsc::Sender<Received>,
    /// When the request was sent, or a peer last asked this node for a part of the file.
    active_at: Instant,
}

struct Queue {
    sender: mpsc::Sender<Received>,
    receiver: Mutex<Option<mpsc::Receiver<Received>>>,
}

/// Dropping it removes the link.
pub(crate) struct PeerRegistration {
    peers: Arc<FilePeers>,
    id: u64,
}

/// A request that was sent to some peers. Dropping it discards later answers.
pub(super) struct PeerRequest<'a> {
    peers: &'a FilePeers,
    id: u64,
    unanswered: BTreeSet<Incarnation>,
    answers: mpsc::Receiver<Received>,
}

impl FilePeers {
    pub(super) fn new() -> Arc<FilePeers> {
        Arc::new(FilePeers {
            state: Mutex::default(),
            asks: Queue::new(),
            keeps: Queue::new(),
            has_new_link: AtomicBool::new(false),
        })
    }

    pub(crate) fn register(
        self: &Arc<Self>,
        peer: Incarnation,
        channel: Arc<dyn PeerChannel>,
    ) -> PeerRegistration {
        let link = Link {
            peer,
            channel,
            window: Arc::new(Semaphore::new(PARTS_IN_FLIGHT)),
        };
        let mut state = lock(&self.state);
        let id = state.next_id();
        state.links.insert(id, link);
        self.has_new_link.store(true, Ordering::Relaxed);
        let peers = Arc::clone(self);
        PeerRegistration { peers, id }
    }

    /// Takes a frame of a peer. Does not block.
    pub(crate) fn receive(&self, from: Incarnation, frame: FileFrame) {
        let mut state = lock(&self.state);
        let queue = match &frame {
            FileFrame::Ask { file, length, .. } => {
                let requests = state.requests.values_mut();
                for request in requests.filter(|request| *length > 0 && request.file == *file) {
                    request.active_at = Instant::now();
                }
                &self.asks.sender
            }
            FileFrame::Keep { .. } => &self.keeps.sender,
            FileFrame::Part { id, file, .. }
            | FileFrame::Kept { id, file }
            | FileFrame::Missing { id, file } => match state.requests.get(id) {
                Some(request) if request.file == *file => &request.answers,
                Some(_) | None => return,
            },
        };
        let _ = queue.try_send((from, frame));
    }

    /// Returns the peers' requests for parts, and those to keep files. Only the first call gets any.
    pub(super) fn take_requests(&self) -> [BoxStream<'static, Received>; 2] {
        [&self.asks, &self.keeps].map(|queue| match lock(&queue.receiver).take() {
            Some(mut receiver) => {
                stream::poll_fn(move |context| receiver.poll_recv(context)).boxed()
            }
            None => stream::empty().boxed(),
        })
    }

    /// Returns whether a link has opened since the last call.
    pub(super) fn take_new_link(&self) -> bool {
        self.has_new_link.swap(false, Ordering::Relaxed)
    }

    pub(super) fn linked(&self) -> BTreeSet<Incarnation> {
        let state = lock(&self.state);
        state.links.values().map(|link| link.peer).collect()
    }

    /// Returns the permits for parts from this peer.
    pub(super) fn window(&self, peer: Incarnation) -> Option<Arc<Semaphore>> {
        let state = lock(&self.state);
        state.link_to(peer).map(|link| Arc::clone(&link.window))
    }

    pub(super) fn send(&self, to: Incarnation, frame: &FileFrame) {
        let state = lock(&self.state);
        let channel = state.link_to(to).map(|link| Arc::clone(&link.channel));
        drop(state);
        if let Some(channel) = channel {
            channel.send_frame(frame.encode());
        }
    }

    /// Sends a request about a file. `frame` makes it from its id and the file.
    pub(super) fn request(
        &self,
        to: BTreeSet<Incarnation>,
        file: &FileKey,
        frame: impl FnOnce(u64, FileKey) -> FileFrame,
    ) -> PeerRequest<'_> {
        let (sender, answers) = mpsc::channel(to.len().max(1));
        let request = OpenRequest {
            file: file.clone(),
            answers: sender,
            active_at: Instant::now(),
        };
        let mut state = lock(&self.state);
        let id = state.next_id();
        state.requests.insert(id, request);
        drop(state);
        let frame = frame(id, file.clone());
        for peer in &to {
            self.send(*peer, &frame);
        }
        PeerRequest {
            peers: self,
            id,
            unanswered: to,
            answers,
        }
    }
}

impl State {
    fn next_id(&mut self) -> u64 {
        self.last_id += 1;
        self.last_id
    }

    /// Returns the newest link, because an older one may be about to end.
    fn link_to(&self, peer: Incarnation) -> Option<&Link> {
        self.links.values().rfind(|link| link.peer == peer)
    }
}

impl Queue {
    fn new() -> Queue {
        let (sender, receiver) = mpsc::channel(REQUESTS_MAX);
        let receiver = Mutex::new(Some(receiver));
        Queue { sender, receiver }
    }
}

impl PeerRequest<'_> {
    /// Returns the next peer's answer; `None` when all have answered, or nothing has happened for `patience`.
    pub(super) async fn next(&mut self, patience: Duration) -> Option<Received> {
        while !self.unanswered.is_empty() {
            let active_at = self.active_at()?;
            match timeout_at(active_at + patience, self.answers.recv()).await {
                Ok(Some(answer)) if self.unanswered.remove(&answer.0) => return Some(answer),
                Ok(Some(_)) => {}
                Err(_) if self.active_at()? != active_at => {}
                Ok(None) | Err(_) => break,
            }
        }
        None
    }

    fn active_at(&self) -> Option<Instant> {
        let state = lock(&self.peers.state);
        state.requests.get(&self.id).map(|open| open.active_at)
    }
}

impl Drop for PeerRequest<'_> {
    fn drop(&mut self) {
        lock(&self.peers.state).requests.remove(&self.id);
    }
}

impl Drop for PeerRegistration {
    fn drop(&mut self) {
        lock(&self.peers.state).links.remove(&self.id);
    }
}
