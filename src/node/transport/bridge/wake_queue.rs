//! The queue of those sessions of a web bridge that may have a response to send.
//!
//! A single task serves the link to the web bridge, and waits for the responses of thousands of sessions. Each session
//! has a waker that puts the session's id into the queue, so that the link polls only the sessions that were woken.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::task::{Wake, Waker};

use chat_common::lock::lock;
use chat_protocol::bridge::SessionId;
use tokio::sync::Notify;

/// The sessions that may have a response to send, and that the web bridge's link has not processed yet.
#[derive(Debug, Default)]
pub struct WakeQueue {
    woken: Mutex<Vec<SessionId>>,
    notify: Notify,
}

struct SessionWaker {
    id: SessionId,
    queue: Arc<WakeQueue>,
    is_queued: AtomicBool,
}

/// The handle that puts one session into the queue, so that the web bridge's link processes the session.
pub struct WakeHandle(Arc<SessionWaker>);

impl WakeQueue {
    pub fn register(self: &Arc<Self>, id: SessionId) -> WakeHandle {
        WakeHandle(Arc::new(SessionWaker {
            id,
            queue: Arc::clone(self),
            is_queued: AtomicBool::new(false),
        }))
    }

    /// Empties the queue, and returns the sessions that were in it.
    pub fn take(&self) -> Vec<SessionId> {
        std::mem::take(&mut *lock(&self.woken))
    }

    /// Waits until a session may have a response to send. Cancel-safe.
    pub async fn woken(&self) {
        self.notify.notified().await;
    }
}

impl WakeHandle {
    /// Clears the session's `is_queued` flag and returns its waker. Call this before processing the session: while the
    /// flag is set, wake-ups do not queue the session and are lost.
    pub fn arm(&self) -> Waker {
        self.0.is_queued.store(false, Ordering::Release);
        Waker::from(Arc::clone(&self.0))
    }
}

impl Wake for SessionWaker {
    fn wake(self: Arc<Self>) {
        self.wake_by_ref();
    }

    fn wake_by_ref(self: &Arc<Self>) {
        if !self.is_queued.swap(true, Ordering::AcqRel) {
            lock(&self.queue.woken).push(self.id);
            self.queue.notify.notify_one();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_session_woken_twice_is_queued_once_until_it_is_processed() {
        let ready = Arc::new(WakeQueue::default());
        let one = ready.register(1);
        let other = ready.register(2);
        let waker = one.arm();
        waker.wake_by_ref();
        waker.wake_by_ref();
        other.arm().wake_by_ref();
        ready.woken().await;
        assert_eq!(ready.take(), [1, 2]);
        waker.wake_by_ref();
        assert_eq!(ready.take(), [0; 0], "noted and not looked at");
        one.arm().wake_by_ref();
        assert_eq!(ready.take(), [1]);
    }
}
