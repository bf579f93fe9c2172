//! Limits the requests to push services. Pages have their own slots, so that they never wait behind other notifications.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, Weak};

use chat_common::lock::lock;
use tokio::sync::Semaphore;

/// Maximum requests at a time, in all and to one host. So a host that hangs leaves room for the others.
const REQUESTS_MAX: usize = 32;
const HOST_REQUESTS_MAX: usize = 8;

pub(crate) struct Slots {
    pub requests: Semaphore,
    by_host: Mutex<HashMap<String, Weak<Semaphore>>>,
    /// Lets the checks take one of the store's readers, and leaves the others to people.
    pub reading: Semaphore,
}

impl Slots {
    pub(crate) fn new() -> Slots {
        Slots {
            requests: Semaphore::new(REQUESTS_MAX),
            by_host: Mutex::default(),
            reading: Semaphore::new(1),
        }
    }

    pub(crate) fn of_host(&self, host: String) -> Arc<Semaphore> {
        let mut by_host = lock(&self.by_host);
        by_host
            .get(&host)
            .and_then(Weak::upgrade)
            .unwrap_or_else(|| {
                let slots = Arc::new(Semaphore::new(HOST_REQUESTS_MAX));
                by_host.retain(|_, slots| slots.strong_count() > 0);
                by_host.insert(host, Arc::downgrade(&slots));
                slots
            })
    }
}
