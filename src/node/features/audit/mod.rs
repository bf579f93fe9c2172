//! The audit log: who decided what about whom, when, where and why. It is a view of the facts, and stores nothing.
//!
//! `entries` has the requests, `descriptions` and `on_call` put each kind of change into words, and `admin` shows them as a list.

pub(crate) mod admin;
mod descriptions;
mod entries;
mod on_call;

use crate::handler::routes;

routes! {
    Audit => actor entries::entries,
    AuditLog => actor entries::log,
}
