//! The tools from which features build the handlers of requests.
//!
//! A handler takes its request's struct, and returns the answer that the table of requests names, or a [`RequestError`].
//! `routes` lists the kinds of handlers, and `call` runs one. `admin` has the tools for lists and forms.

mod actor;
pub(crate) mod admin;
mod call;
mod codes;
mod confirmations;
mod context;
mod find_messages;
mod find_rooms;
mod find_users;
mod operator;
mod own_settings;
pub(crate) mod pagination;
mod published_changes;
mod refusals;
mod replies;
mod routes;

pub(crate) use self::actor::Actor;
pub(crate) use self::call::{Call, Caller};
pub(crate) use self::codes::{
    hash, hash_of, hashes_of, new_nonce, random_code, random_uid, short_id,
};
pub(crate) use self::confirmations::wait_for_confirmations;
pub(crate) use self::context::{RequestContext, RequestError};
pub(crate) use self::find_messages::{no_such_message, readable_message, visible_message};
pub(crate) use self::find_rooms::{check_invitation_rooms, existing_room, room_of};
pub(crate) use self::find_users::{
    check_internal, find_imported, find_person, find_recipient, find_user,
};
pub(crate) use self::operator::operator_routes;
pub(crate) use self::operator::{Answering, OperatorSession};
pub(crate) use self::own_settings::{check_member, check_secure, decide_own_settings};
pub(crate) use self::published_changes::PublishedChanges;
pub(crate) use self::refusals::{external_member_refusal, forbidden, needs_session, not_secure};
pub(crate) use self::replies::{IntoReply, Reply, Started};
pub(crate) use self::routes::routes;
