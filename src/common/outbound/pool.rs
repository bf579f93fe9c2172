//! Idle connections, which the next request to the same service takes.

use std::net::SocketAddr;
use std::sync::Mutex;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use bytes::Bytes;
use http_body_util::Full;
use hyper::client::conn::http1::SendRequest;

use crate::lock::lock;

/// A connection is closed after this long without a request, before routers forget it.
const IDLE_FOR: Duration = Duration::from_secs(30);

/// Maximum idle connections to all services.
const IDLE_MAX: usize = 64;

pub(super) type Connection = SendRequest<Full<Bytes>>;

/// A request takes a connection only if its own check has allowed the very same addresses.
#[derive(Clone, PartialEq)]
pub(super) struct Route {
    pub origin: url::Origin,
    /// Sorted.
    pub addresses: Vec<SocketAddr>,
}

/// Each has a number, by which its timer finds it.
static IDLE: Mutex<Vec<(u64, Route, Connection)>> = Mutex::new(Vec::new());
static LAST_NUMBER: AtomicU64 = AtomicU64::new(0);

pub(super) fn take(route: &Route) -> Option<Connection> {
    let mut idle = lock(&IDLE);
    idle.retain(|(.., connection)| !connection.is_closed());
    let at = idle.iter().rposition(|(_, other, _)| other == route)?;
    Some(idle.remove(at).2)
}

pub(super) fn put(route: Route, connection: Connection) {
    let number = LAST_NUMBER.fetch_add(1, Ordering::Relaxed);
    let mut idle = lock(&IDLE);
    if idle.len() >= IDLE_MAX {
        idle.remove(0);
    }
    idle.push((number, route, connection));
    tokio::spawn(async move {
        tokio::time::sleep(IDLE_FOR).await;
        lock(&IDLE).retain(|(other, ..)| *other != number);
    });
}
