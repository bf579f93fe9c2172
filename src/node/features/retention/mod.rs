//! Retention and erasing: how messages leave the disk. Each node deletes its own copies, so that needs no frame and no
//! agreement. Nodes compare only pieces of a log in which the same events are erased.
//!
//! | file | job |
//! |---|---|
//! | `requests`, `admin` | setting the number of days for which messages are kept |
//! | `limits` | which limits are in force, and what the people in a room are told |
//! | `expiry` | the job that deletes expired messages, and those of undone imports |
//! | `erasing` | the job that overwrites deleted texts and erased people |

pub(crate) mod admin;
mod erasing;
mod expiry;
mod limits;
mod requests;

use std::sync::Arc;

pub(crate) use self::expiry::undone_imports;
pub(crate) use self::limits::{announce_retention, retention_cutoffs};
use crate::handler::routes;
use crate::shared::Shared;
use crate::shared::supervision::start_job;

pub(super) fn start_jobs(shared: &Arc<Shared>) {
    start_job(shared, "retention", expiry::run);
    start_job(shared, "erasing", erasing::run);
}

routes! {
    Retention => actor requests::set,
}
