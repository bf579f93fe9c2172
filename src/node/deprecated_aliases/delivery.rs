//! Stand-ins for the delivery threads of version 0.1.0, which wrote to all clients. The node's own connections do not
//! use them. A program's own [`Link`] still gets its calls, from one task for each link.
#![allow(deprecated)]

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::{Arc, Mutex, OnceLock, Weak};
use std::task::{Wake, Waker};

use tokio::runtime::Handle;
use tokio::sync::Notify;
use tokio_util::sync::CancellationToken;
use tokio_util::task::AbortOnDropHandle;

use super::node::rooms::{Together, When};
use super::node::store::Answering;
use crate::Shared;
use crate::jobs::publish;
use crate::rooms::{Signal, lock};
use crate::store::Commits;

#[doc(hidden)]
#[deprecated = "let a task wait in `Signal::woken`, and write there"]
pub trait Link: Send + Sync + 'static {
    /// Writes the pending output. Must not block.
    fn deliver(self: Arc<Self>) -> Delivered;

    /// Called after `deliver` has panicked.
    fn give_up(&self);

    /// Called when the node stops.
    fn stop(&self);
}

/// The result of [`Link::deliver`].
#[doc(hidden)]
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Delivered {
    Done,
    /// The link has more output, and wants another call.
    Part,
}

#[doc(hidden)]
#[derive(Debug, Default)]
pub struct Delivery {
    /// The links that have a ticket. Each ticket owns its entry.
    links: Mutex<Vec<Weak<Weak<dyn Link>>>>,
    /// The node's runtime, for tickets that a program makes on another thread.
    runtime: OnceLock<Handle>,
}

impl Delivery {
    /// Publishes the commits. The token is cancelled when the store has closed.
    #[deprecated = "use `Node::start`"]
    pub fn start(shared: &Arc<Shared>, mut commits: Commits) -> CancellationToken {
        shared.hub.delivery.use_current_runtime();
        let shared = Arc::downgrade(shared);
        let ended = CancellationToken::new();
        let guard = ended.clone().drop_guard();
        tokio::spawn(async move {
            while let Some(batch) = commits.next().await
                && let Some(shared) = shared.upgrade()
            {
                publish::publish_waiting(&shared, batch, &mut commits);
            }
            drop(guard);
        });
        ended
    }

    pub(crate) fn use_current_runtime(&self) {
        self.runtime.get_or_init(Handle::current);
    }

    pub fn stop_links(&self) {
        let links = lock(&self.links).clone();
        for link in links.iter().filter_map(|entry| entry.upgrade()?.upgrade()) {
            link.stop();
        }
    }

    #[deprecated = "answers are written as they come"]
    pub fn answer_together(&self) -> Together {
        Together
    }

    /// Starts the task that calls `link`. Without a node or a runtime, nothing calls it.
    #[deprecated = "let a task wait in `Signal::woken`, and write there"]
    pub fn ticket(&self, link: Weak<dyn Link>) -> Ticket {
        let queued = Arc::new(Notify::new());
        let calls = call_link(link.clone(), Arc::clone(&queued));
        let entry = Arc::new(link);
        let mut links = lock(&self.links);
        links.retain(|other| other.strong_count() > 0);
        links.push(Arc::downgrade(&entry));
        let runtime = self.runtime.get().cloned().or(Handle::try_current().ok());
        Ticket {
            queued,
            _entry: entry,
            _task: runtime.map(|runtime| AbortOnDropHandle::new(runtime.spawn(calls))),
        }
    }
}

async fn call_link(link: Weak<dyn Link>, queued: Arc<Notify>) {
    loop {
        queued.notified().await;
        let Some(link) = link.upgrade() else {
            continue;
        };
        match catch_unwind(AssertUnwindSafe(|| Arc::clone(&link).deliver())) {
            Ok(Delivered::Done) => {}
            Ok(Delivered::Part) => queued.notify_one(),
            Err(_) => link.give_up(),
        }
        tokio::task::yield_now().await;
    }
}

/// Requests calls of one [`Link`].
#[doc(hidden)]
#[derive(Debug)]
pub struct Ticket {
    queued: Arc<Notify>,
    _entry: Arc<Weak<dyn Link>>,
    _task: Option<AbortOnDropHandle<()>>,
}

impl Ticket {
    pub fn queue(&self, _: When) {
        self.queued.notify_one();
    }

    /// Does nothing: `queue` needs no reset any more.
    pub fn begin(&self) {}
}

impl Wake for Ticket {
    fn wake(self: Arc<Self>) {
        self.queue(When::Now);
    }
}

#[doc(hidden)]
impl Signal {
    #[deprecated = "let a task wait in `woken`, and write there"]
    pub fn to_delivery(ticket: Ticket) -> Signal {
        let mut signal = Signal::default();
        signal.ticket = Some(Arc::new(ticket));
        signal.begin();
        signal
    }

    /// Lets the next line request a call of the link again.
    #[deprecated = "only a signal from `to_delivery` needs it"]
    pub fn begin(&self) {
        if let Some(ticket) = &self.ticket {
            self.task.register(&Waker::from(Arc::clone(ticket)));
        }
    }
}

/// An empty stand-in for the queue of a delivery thread. Programs could create such a queue, but not fill it.
#[doc(hidden)]
#[derive(Debug, Default)]
pub struct Desk {}

impl Answering for Desk {
    fn begin(&self) {}
    fn end(&self, _events: usize) {}
}

/// Publishes commits whenever its owner asks.
#[doc(hidden)]
#[deprecated = "use `Node::start`"]
pub struct Publisher {
    shared: Weak<Shared>,
    commits: Commits,
}

impl Publisher {
    pub fn new(shared: Weak<Shared>, commits: Commits) -> Publisher {
        Publisher { shared, commits }
    }

    pub fn is_due(&self) -> bool {
        self.commits.is_due()
    }

    /// Returns whether there was something to publish, or `None` once the store has closed.
    pub fn publish(&mut self) -> Option<bool> {
        let Some(batch) = self.commits.try_next() else {
            return (!self.commits.is_closed()).then_some(false);
        };
        publish::publish_waiting(&*self.shared.upgrade()?, batch, &mut self.commits);
        Some(true)
    }
}
