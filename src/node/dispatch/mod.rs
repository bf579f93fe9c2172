//! The handlers of all requests. `incoming` parses a line and admits it by its row in the table of requests, `routes` names
//! each row's handler, and `call` runs that. The other modules in this folder contain the handlers by topic.
//!
//! A handler takes its request's struct, and returns the answer that the table names, or a `RequestError`.

pub(crate) mod accounts;
mod actor;
pub(crate) mod admin;
pub(crate) mod apps;
mod audit;
mod bots;
mod call;
mod context;
pub(crate) mod files;
pub(crate) mod groups;
mod health;
mod incoming;
mod login;
pub(crate) mod message_links;
mod node_status;
mod pages;
mod pins;
mod priority;
mod published_changes;
mod questions;
mod reads;
mod replies;
mod retention;
mod room_list;
mod rooms;
mod routes;
mod search;
mod session_requests;
pub(crate) mod team;
pub(crate) mod team_export;
#[cfg(test)]
pub(super) mod tests;
mod threads;
mod trial;
mod uncalled;
mod unread;
pub(crate) mod writes;

use accounts::deleter;
pub use accounts::team::owner_link;
pub(super) use accounts::{
    end_everybodys, move_issuer, short_id, sign_on, sign_on_links, ssh_key, unlink,
};
pub(super) use accounts::{imported_people, random_uid};
use actor::Actor;
pub(crate) use context::{RequestContext, RequestError};
pub(crate) use incoming::{
    handle_at_shell, handle_line, handle_request, handle_skipped, repeated_stats,
};
pub(super) use login::sign_in;
pub(crate) use node_status::pong;
pub(crate) use priority::look_ahead;
use replies::{Reply, Started};
pub(super) use rooms::{leave_room, resume};
pub(super) use unread::{
    ReplyEffect, count_mentions, is_read_apart, reply_effect, states_for_followers,
};
