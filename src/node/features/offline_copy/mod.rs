//! The offline copy: the pinned, saved and newest messages that a client keeps for an outage.
//!
//! `requests` says what a client has to add or replace, and `threads` chooses the replies.

mod requests;
mod threads;

use crate::handler::routes;

routes! {
    OfflineCopy => member requests::page,
}
