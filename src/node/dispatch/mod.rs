//! The handlers of all requests. `incoming` receives the lines, `handle` selects the handler of a released
//! request and `extensions` that of a newer one. The other modules in this folder contain the handlers by topic.
//!
//! A handler gets the session's data as a [`RequestContext`]. It returns a [`Handling`], which
//! contains the response or a future of it, or a [`RequestError`], which this module turns into the response.

mod accounts;
mod actor;
mod admin;
mod apps;
mod audit;
mod retention;

mod bots;
mod extensions;
pub(crate) mod files;
mod groups;
mod health;
mod incoming;
mod login;
mod message_links;
mod node_status;
mod pages;
mod pins;
mod priority;
mod published_changes;
mod questions;
mod reads;
mod room_list;
mod rooms;
mod search;
mod team;
pub(crate) mod team_export;
#[cfg(test)]
pub(super) mod tests;
mod threads;
mod trial;
mod uncalled;
mod unread;
mod urgent;
mod writes;

use std::sync::Arc;

use accounts::deleter;
pub use accounts::team::owner_link;
pub(super) use accounts::{administrate, imported_people, random_uid};
pub(super) use accounts::{
    end_everybodys, move_issuer, short_id, sign_on, sign_on_links, ssh_key, unlink,
};
pub(super) use actor::Actor;
use chat_protocol::accounts::{AccountRequest, UserRef};
use chat_protocol::server::{CloseReason, Done};
use chat_protocol::{
    Body, ClientFrame, ErrorCode, Re, Refusal, Request, RoomKey, RoomName, RoomRef, ServerFrame,
    Uid, UserName,
};
pub(super) use extensions::administrate_extension;
pub(crate) use incoming::{handle_line, handle_request, handle_skipped, repeated_stats};
pub(super) use login::sign_in;
pub(crate) use node_status::pong_frame;
pub(crate) use priority::look_ahead;
use rooms::room_removal;
pub(super) use rooms::{leave_room, resume};
pub(super) use unread::{
    ReplyEffect, count_mentions, is_read_apart, reply_effect, states_for_followers,
};
pub(super) use urgent::button::press_button;

use super::online::people::RoomView;
use super::session::{Answer, Handling, NodeSession, User};
use super::shared::Shared;
use super::store::StoreError;

/// The data of a session that the handler of a request needs. The future of a pending response owns it.
#[derive(Clone)]
struct RequestContext {
    shared: Arc<Shared>,
    user: Arc<User>,
    re: Option<Re>,
}

/// Executes a request, or starts to execute one that takes longer.
fn handle(session: &mut NodeSession, request: Request) -> Handling {
    let Request { re, frame } = request;
    let Some(user) = session.user().cloned() else {
        return handle_without_user(session, re, frame);
    };
    let shared = Arc::clone(session.shared());
    let context = RequestContext { shared, user, re };
    let handling = match frame {
        frame @ (ClientFrame::UserJoin { .. }
        | ClientFrame::UserJoinWithDevice { .. }
        | ClientFrame::Ping
        | ClientFrame::Stats { .. }
        | ClientFrame::Quit
        | ClientFrame::Account(AccountRequest::TicketLookup { .. })) => {
            return handle_without_user(session, context.re, frame);
        }
        ClientFrame::Account(request) => accounts::handle(session, &context, request),
        ClientFrame::Join { room, since, limit } => {
            let wanted = rooms::Wanted {
                since,
                limit,
                short_read: session.wants_short_read,
            };
            rooms::join(&context, room, wanted)
        }
        ClientFrame::Leave { room } => rooms::leave(&context, room),
        ClientFrame::RemoveRoom { room } => room_removal::remove(&context, room),
        ClientFrame::Send {
            room,
            text,
            nonce,
            reply_to,
            after,
        } => {
            let body = Body::Message { text, reply_to };
            return writes::write_event(context, room, body, nonce, after);
        }
        ClientFrame::Edit {
            room,
            id,
            text,
            nonce,
            after,
        } => return writes::write_event(context, room, Body::Edit { id, text }, nonce, after),
        ClientFrame::Delete {
            room,
            id,
            nonce,
            after,
        } => return writes::write_event(context, room, Body::Delete { id }, nonce, after),
        ClientFrame::React {
            room,
            id,
            emoji,
            on,
            nonce,
            after,
        } => {
            let body = Body::React { id, emoji, on };
            return writes::write_event(context, room, body, nonce, after);
        }
        ClientFrame::Topic {
            room,
            topic,
            nonce,
            after,
        } => return writes::write_event(context, room, Body::Topic { topic }, nonce, after),
        ClientFrame::History { room, range, limit } => reads::history(&context, room, range, limit),
        ClientFrame::Typing { room, on } => rooms::typing(&context, room, on),
        ClientFrame::Read { room, since } => reads::move_read_marker(&context, room, since),
        ClientFrame::Rooms => Ok(context.run_alone(room_list::rooms)),
        ClientFrame::Who { room } => rooms::who(&context, room),
        ClientFrame::Away { on } => Ok(rooms::away(&context, on)),
        ClientFrame::Search {
            query,
            room,
            before,
            limit,
        } => search::search(&context, &query, room, before, limit),
    };
    handling.unwrap_or_else(|error| context.deny(error))
}

/// Handles the requests that need no user, and refuses all others.
fn handle_without_user(session: &mut NodeSession, re: Option<Re>, frame: ClientFrame) -> Handling {
    match frame {
        ClientFrame::UserJoin {
            claim,
            admin,
            brief,
        } => {
            session.set_device_name(String::new());
            login::user_join(session, re, claim, admin, brief)
        }
        ClientFrame::UserJoinWithDevice {
            claim,
            admin,
            brief,
            device,
        } => {
            session.set_device_name(device);
            login::user_join(session, re, claim, admin, brief)
        }
        ClientFrame::Account(AccountRequest::TicketLookup { ticket }) => {
            login::look_up_ticket(session, re, ticket)
        }
        ClientFrame::Stats { every, node } => node_status::request_stats(session, re, every, node),
        ClientFrame::Quit => {
            session.close(chat_protocol::presence::LeaveReason::Quit);
            Handling::last(Answer::close(CloseReason::Quit, "good-bye"))
        }
        ClientFrame::Ping => node_status::pong(session.shared(), re),
        _ => Handling::refused(re, Refusal::not_joined()),
    }
}

impl RequestContext {
    /// Runs the rest of a request as a [`Handling::Alone`], and answers with an `error` frame if it fails.
    fn run_alone<F>(&self, rest: impl FnOnce(RequestContext) -> F) -> Handling
    where
        F: Future<Output = Result<Answer, RequestError>> + Send + 'static,
    {
        let context = self.clone();
        let rest = rest(self.clone());
        Handling::Alone(Box::pin(async move {
            match rest.await {
                Ok(answer) => answer,
                Err(error) => context.error_response(error).await,
            }
        }))
    }

    fn refuse(self, refusal: Refusal) -> Handling {
        Handling::refused(self.re, refusal)
    }

    /// Returns an `ok` frame, the response to a request that has stored no event.
    fn ok_frame(&self) -> ServerFrame {
        ServerFrame::Ok(Done {
            re: self.re.clone(),
            ..Done::default()
        })
    }

    /// Returns the response that tells the client about a store error. Logs the error if the disk or a bug has caused
    /// it.
    fn store_failure(self, error: StoreError) -> Answer {
        let refusal = Refusal::from(error);
        if matches!(refusal.code, ErrorCode::Internal | ErrorCode::Unavailable) {
            self.shared.metrics.faults.inc();
            tracing::error!(uid = %self.user.uid, error = %refusal.message, "a request failed");
        }
        self.refusal_response(refusal)
    }

    fn refusal_response(self, refusal: Refusal) -> Answer {
        tracing::debug!(code = ?refusal.code, "a request was rejected");
        self.shared.metrics.refusals.inc();
        Answer::refused(self.re, refusal)
    }

    /// Returns the room that the user refers to, if the user may read and write there.
    fn authorize_room(&self, room: &RoomRef) -> Result<RoomKey, RequestError> {
        match self.shared.access().find_room(room, &self.user.uid)? {
            RoomKey::Room(name) if !self.user.is_in(&name) => Err(RequestError::NotInRoom(name)),
            key => Ok(key),
        }
    }

    /// Returns the room's name as the session sees it. The two users of a direct conversation see
    /// different names.
    fn room_label(&self, room: &RoomKey) -> String {
        self.joined_name(room)
            .unwrap_or_else(|| self.shared.access().room_label(room, &self.user.uid))
    }

    /// Returns the name by which the session has joined the room, which may be a former one.
    fn joined_name(&self, room: &RoomKey) -> Option<String> {
        match room {
            RoomKey::Room(name) => self.user.channel(name)?.room_label(),
            RoomKey::Direct(..) => None,
        }
    }

    /// Finds a user who exists for this one.
    fn find_known_user(&self, user: &UserRef) -> Result<(Uid, UserName), Refusal> {
        let found = accounts::find_user(&self.shared, user)?;
        if self.shared.access().may_know(&self.user.uid, &found.0) {
            Ok(found)
        } else {
            Err(accounts::no_such_user(user))
        }
    }

    /// Checks once more that the user may see the room. Call it after reading a room for an answer, because meanwhile
    /// somebody may have taken the user out of it.
    fn check_still_visible(&self, room: &RoomKey) -> Result<(), Refusal> {
        if self.shared.access().may_see(room, &self.user.uid) {
            Ok(())
        } else {
            Err(Refusal::new(
                ErrorCode::NoSuchRoom,
                "you are not in this private room any more",
            ))
        }
    }

    /// Returns what is needed to show the room to this user: the room's name as the user sees it, and which message
    /// authors are the user's former guest accounts.
    fn view(&self, room: &RoomKey) -> RoomView {
        let joined = self
            .joined_name(room)
            .map(|name| self.shared.access().named_view(name));
        joined.unwrap_or_else(|| self.shared.access().view(room, &self.user.uid))
    }

    /// Returns the storage keys of the messages that the user sees in `room`. A direct conversation can have several
    /// keys: one for the user's current account, and more for guest accounts that the same person used earlier.
    fn stored_rooms(&self, room: &RoomKey) -> Vec<RoomKey> {
        self.shared.people().stored_rooms(room, &self.user.uid)
    }

    /// Refuses a request before any of its work has begun.
    fn deny(self, error: RequestError) -> Handling {
        match error {
            RequestError::Refused(refusal) => self.refuse(refusal),
            error => Handling::Alone(Box::pin(self.error_response(error))),
        }
    }

    async fn error_response(self, error: RequestError) -> Answer {
        let room = match error {
            RequestError::Refused(refusal) => return self.refusal_response(refusal),
            RequestError::Store(error) => return self.store_failure(error),
            RequestError::NotInRoom(room) => room,
        };
        let label = self.room_label(&RoomKey::Room(room.clone()));
        let refusal = match self.shared.room_exists(&room).await {
            Ok(true) => Refusal::new(
                ErrorCode::NotInRoom,
                format!("you are not in the room {label}; join it first"),
            ),
            Ok(false) => Refusal::new(
                ErrorCode::NoSuchRoom,
                format!("there is no room {label}; join it to create it"),
            ),
            Err(error) => return self.store_failure(error),
        };
        self.refusal_response(refusal)
    }
}

/// Why a request has failed.
enum RequestError {
    Refused(Refusal),
    /// The session is not in the room. The node has not looked up yet whether the room exists.
    NotInRoom(RoomName),
    Store(StoreError),
}

impl From<Refusal> for RequestError {
    fn from(refusal: Refusal) -> RequestError {
        RequestError::Refused(refusal)
    }
}

impl From<StoreError> for RequestError {
    fn from(error: StoreError) -> RequestError {
        RequestError::Store(error)
    }
}
