//! The node's features. Each has a folder with its state, its requests, its administration and its jobs.
//!
//! A feature's `mod.rs` explains it, and is its whole interface: the functions that others may call, the handler of each request
//! (`routes!`), and the jobs. Its state is private, and [`Shared`] hands it out, as in `shared.apps()`.
//!
//! A feature uses only those before it in `src/architecture_tests/layers.rs`. That file lists the exceptions, each with
//! its reason. An `admin` module may use any feature, because one form shows what several of them know.

pub(crate) mod apps;
pub(crate) mod audit;
pub(crate) mod export;
pub mod files;
pub(crate) mod groups;
pub(crate) mod import;
pub(crate) mod mentions;
pub(crate) mod messages;
pub mod notifications;
pub(crate) mod offline_copy;
pub(crate) mod paging;
pub(crate) mod people;
pub(crate) mod retention;
pub(crate) mod room_list;
pub(crate) mod rooms;
pub(crate) mod search;
pub mod sign_in;
pub mod status;
pub mod team;
pub(crate) mod threads;
pub(crate) mod trial;
pub(crate) mod unread;

use std::sync::Arc;

use crate::shared::Shared;

/// `start.rs` itself starts the few tasks that get their work from the publishing task, or have to finish it when the node stops.
pub(crate) fn start_jobs(shared: &Arc<Shared>) {
    rooms::start_jobs(shared);
    people::start_jobs(shared);
    apps::start_jobs(shared);
    team::start_jobs(shared);
    notifications::start_jobs(shared);
    paging::start_jobs(shared);
    files::start_jobs(shared);
    retention::start_jobs(shared);
}
