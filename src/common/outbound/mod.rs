//! HTTP requests to other services: outgoing webhooks, notifications, single sign-on and certificates.
//!
//! Reading order: `destination` (which addresses are allowed), `request` (one request and its answer), `pool`, `proxy`.
//!
//! A request never follows a redirect, and reaches a private address only if the operator has named it.
//! The exception is `fetch`, which is for services that the operator has chosen, and may reach any address.
//!
//! This is our own client on top of `hyper`, because `reqwest` gives a proxy the host's name. The proxy would look the
//! name up again, and might reach a private address. The manual promises that a proxy gets the address that was checked.

mod destination;
mod pool;
mod proxy;
mod request;
mod stream;

pub use destination::{Destination, DestinationError, is_public, parse_network};
pub use proxy::Proxy;
pub use request::{Answer, Download, download, fetch, post, retry_after, send};
pub use stream::BoxError;
