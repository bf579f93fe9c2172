//! Multiplexes all sessions of the web bridge over one link to a node.
//!
//! [`core`] has the logic, without sockets. This module adds the lock, the waiting, and the session handles, which
//! close a session when they are dropped. The lock is never held across an `.await`.

mod cluster_stats;
pub mod core;
mod fitness;
mod frame_edit;
mod greeting;
mod node_lines;
mod open_asks;
pub mod outbox;
mod room_events;
mod session;
#[cfg(test)]
mod tests;

use std::net::IpAddr;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::{Duration, Instant};

use chat_common::lock::lock;
use chat_protocol::bridge::SessionId;
use chat_protocol::bridge::asks::Ask;
use chat_protocol::server::CloseReason;
use chat_protocol::stats::Stats;
use chat_protocol::{Refusal, Ts};
use tokio::sync::{Notify, oneshot, watch};
use tokio::time::timeout;
use ulid::Ulid;

use self::core::Core;
use self::core::unavailable;
pub use self::core::{LinkTerms, unavailable_frame};
pub use self::frame_edit::{add_field, without_token};
use self::outbox::{BrowserOutbox, Frame};
use self::session::ReplyTarget;
use crate::browser_name::BrowserName;

/// How long a request for stats may take. The linked node waits up to a second for the other nodes.
const STATS_TIMEOUT: Duration = Duration::from_secs(3);

/// How long a question may take, with the move to a node that knows it.
const ASK_TIMEOUT: Duration = Duration::from_secs(12);

/// Connects the sessions of all browsers with the one link to a node. All tasks of the web bridge share this value.
#[derive(Debug)]
pub struct Switchboard {
    /// `docs/dev/LOCKS.md` has the order of locks.
    core: Mutex<Core>,
    /// Notified when there is output for the node.
    pub output_ready: Notify,
    pub link: watch::Sender<LinkState>,
    /// Notified when the web bridge has a new question, which may need another node.
    pub asked: Notify,
}

/// The state of the link to a node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LinkState {
    /// No node can be reached.
    Down,
    /// Nodes can be reached, but reject this web bridge, because its secret differs from the cluster's.
    Refused,
    Up {
        /// The node's name.
        node: String,
        /// The address (`host:port`) that the web bridge dialed.
        address: String,
        /// Whether browsers may send passwords over the link.
        secure: bool,
    },
}

/// A browser's session. Dropping it closes the session.
#[derive(Debug)]
pub struct BrowserSession {
    switchboard: Arc<Switchboard>,
    id: SessionId,
    pub outbox: Arc<BrowserOutbox>,
}

/// Why a request got no answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RequestError {
    /// Too many requests of the session are waiting.
    Busy,
    /// The session has ended.
    Ended,
}

impl Default for Switchboard {
    fn default() -> Switchboard {
        Switchboard::new()
    }
}

impl Switchboard {
    pub fn new() -> Switchboard {
        Switchboard {
            core: Mutex::new(Core::new(Instant::now(), now)),
            output_ready: Notify::new(),
            link: watch::Sender::new(LinkState::Down),
            asked: Notify::new(),
        }
    }

    /// Opens a browser's session. Returns `None` if the web bridge already has the maximum number of sessions.
    pub fn open(
        self: &Arc<Self>,
        address: IpAddr,
        secure: bool,
        browser: Option<BrowserName>,
    ) -> Option<BrowserSession> {
        let outbox = Arc::new(BrowserOutbox::default());
        let id = self
            .lock()
            .open(address, secure, browser, Arc::clone(&outbox))?;
        self.output_ready.notify_one();
        Some(BrowserSession {
            switchboard: Arc::clone(self),
            id,
            outbox,
        })
    }

    /// Locks the switchboard's logic.
    pub fn lock(&self) -> MutexGuard<'_, Core> {
        lock(&self.core)
    }

    /// Tells every browser that the web bridge is stopping.
    pub fn end_all(&self) {
        for outbox in self.lock().outboxes() {
            outbox.end(CloseReason::ShuttingDown, "the bridge is being stopped");
        }
    }

    /// Returns the stats of all nodes, or `None` if no node responds.
    pub async fn cluster_stats(&self) -> Option<Arc<Stats>> {
        let mut response = self.lock().request_stats(Instant::now())?;
        self.output_ready.notify_one();
        let arrived = timeout(STATS_TIMEOUT, response.wait_for(Option::is_some));
        let (_, stats) = arrived.await.ok()?.ok()?.clone()?;
        Some(stats)
    }

    /// Asks a node a question of the web bridge itself, and returns the JSON of the answer.
    ///
    /// # Errors
    /// `unavailable`, `rate_limited`.
    pub async fn ask_node(&self, ask: Ask) -> Result<String, Refusal> {
        let answer = self.lock().asks.add(ask)?;
        self.output_ready.notify_one();
        self.asked.notify_one();
        let answered = timeout(ASK_TIMEOUT, answer).await;
        answered.ok().and_then(Result::ok).ok_or_else(unavailable)
    }
}

impl BrowserSession {
    pub fn id(&self) -> SessionId {
        self.id
    }

    /// Forwards a browser's frame. The answer arrives in the outbox. After `Busy`, [`BrowserOutbox::changed`] signals
    /// when to try again.
    pub fn request(&self, text: &str) -> Result<(), RequestError> {
        self.forward(text, ReplyTarget::Outbox)
    }

    /// Forwards a frame and waits for its answer. The switchboard always answers in the end, if necessary with
    /// `unavailable`. The caller sets its own timeout.
    pub async fn ask(&self, text: &str) -> Result<Frame, RequestError> {
        let (reply, answer) = oneshot::channel();
        self.forward(text, ReplyTarget::HttpRequest(reply))?;
        answer.await.map_err(|_| RequestError::Ended)
    }

    /// Forwards a frame, and drops its answer.
    pub fn send_unanswered(&self, text: &str) -> Result<(), RequestError> {
        self.forward(text, ReplyTarget::Discard)
    }

    fn forward(&self, text: &str, reply: ReplyTarget) -> Result<(), RequestError> {
        let switchboard = &self.switchboard;
        let nonce = Ulid::generate().to_string();
        let taken = switchboard
            .lock()
            .request(Instant::now(), self.id, text, &nonce, reply);
        switchboard.output_ready.notify_one();
        taken
    }
}

impl Drop for BrowserSession {
    fn drop(&mut self) {
        self.switchboard.lock().close(self.id);
        self.outbox.close();
        self.switchboard.output_ready.notify_one();
    }
}

/// Returns the time of the system clock.
pub fn now() -> Ts {
    Ts(jiff::Timestamp::now().as_microsecond())
}
