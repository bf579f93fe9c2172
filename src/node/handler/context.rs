//! The data of a session that a handler gets, and the ways in which a request fails.

use std::net::IpAddr;
use std::sync::Arc;

use chat_protocol::accounts::UserRef;
use chat_protocol::{
    ErrorCode, Re, Refusal, RoomKey, RoomName, RoomRef, ServerFrame, Uid, UserName,
};

use super::find_users;
use super::replies::{Reply, Started};
use crate::online::people::RoomView;
use crate::session::{NodeSession, User};
use crate::shared::Shared;
use crate::store::StoreError;

/// The data of a session that the handler of a request needs. The future of a pending response owns it.
#[derive(Clone)]
pub(crate) struct RequestContext {
    pub shared: Arc<Shared>,
    pub user: Arc<User>,
    /// The client's IP address.
    pub address: IpAddr,
    /// Whether the connection is safe from eavesdropping.
    pub is_secure: bool,
    pub re: Option<Re>,
}

impl RequestContext {
    /// Returns the id back if the session has no user yet.
    pub(crate) fn of(session: &NodeSession, re: Option<Re>) -> Result<RequestContext, Option<Re>> {
        let Some(user) = session.user().cloned() else {
            return Err(re);
        };
        Ok(RequestContext {
            shared: Arc::clone(session.shared()),
            user,
            address: session.address(),
            is_secure: session.is_secure(),
            re,
        })
    }

    /// Runs the rest of a request alone, and answers with an `error` frame if it fails.
    pub(crate) fn run_alone<A: 'static, F>(
        &self,
        rest: impl FnOnce(RequestContext) -> F,
    ) -> Started<A>
    where
        F: Future<Output = Result<Reply<A>, RequestError>> + Send + 'static,
    {
        let context = self.clone();
        let rest = rest(self.clone());
        Started::alone(async move {
            match rest.await {
                Ok(reply) => reply,
                Err(error) => context.error_reply(error).await,
            }
        })
    }

    pub(crate) fn reply<A: Into<ServerFrame>>(&self, answer: A) -> Reply<A> {
        Reply::to(self.re.clone(), answer)
    }

    pub(crate) fn refuse<A: 'static>(self, refusal: Refusal) -> Started<A> {
        Started::refused(self.re, refusal)
    }

    /// Returns the refusal that tells the client about a store error. Logs the error if the disk or a bug has caused it.
    pub(crate) fn store_failure(&self, error: StoreError) -> Refusal {
        let refusal = Refusal::from(error);
        if matches!(refusal.code, ErrorCode::Internal | ErrorCode::Unavailable) {
            self.shared.metrics.faults.inc();
            tracing::error!(uid = %self.user.uid, error = %refusal.message, "a request failed");
        }
        refusal
    }

    pub(crate) fn refusal_reply<A>(self, refusal: Refusal) -> Reply<A> {
        tracing::debug!(code = ?refusal.code, "a request was rejected");
        self.shared.metrics.refusals.inc();
        Reply::refused(self.re, refusal)
    }

    /// Returns the room that the user refers to, if the user sees it and has joined it. A write also needs
    /// `check_may_write`.
    pub(crate) fn authorize_room(&self, room: &RoomRef) -> Result<RoomKey, RequestError> {
        match self.shared.access().find_room(room, &self.user.uid)? {
            RoomKey::Room(name) if !self.user.is_in(&name) => Err(RequestError::NotInRoom(name)),
            key => Ok(key),
        }
    }

    /// Returns the room's name as the session sees it. The two users of a direct conversation see
    /// different names.
    pub(crate) fn room_label(&self, room: &RoomKey) -> String {
        self.joined_name(room)
            .unwrap_or_else(|| self.shared.access().room_label(room, &self.user.uid))
    }

    /// Returns the name by which the session has joined the room, which may be a former one.
    pub(crate) fn joined_name(&self, room: &RoomKey) -> Option<String> {
        match room {
            RoomKey::Room(name) => self.user.channel(name)?.room_label(),
            RoomKey::Direct(..) => None,
        }
    }

    /// Finds a user who exists for this one.
    pub(crate) fn find_known_user(&self, user: &UserRef) -> Result<(Uid, UserName), Refusal> {
        let found = find_users::find_user(&self.shared, user)?;
        if self.shared.access().may_know(&self.user.uid, &found.0) {
            Ok(found)
        } else {
            Err(find_users::no_such_user(user))
        }
    }

    /// Checks once more that the user may see the room. Call it after reading a room for an answer, because meanwhile
    /// somebody may have taken the user out of it.
    pub(crate) fn check_still_visible(&self, room: &RoomKey) -> Result<(), Refusal> {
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
    pub(crate) fn view(&self, room: &RoomKey) -> RoomView {
        let joined = self
            .joined_name(room)
            .map(|name| self.shared.access().named_view(name));
        joined.unwrap_or_else(|| self.shared.access().view(room, &self.user.uid))
    }

    /// Returns the storage keys of the messages that the user sees in `room`. A direct conversation can have several
    /// keys: one for the user's current account, and more for guest accounts that the same person used earlier.
    pub(crate) fn stored_rooms(&self, room: &RoomKey) -> Vec<RoomKey> {
        self.shared.lock_people().stored_rooms(room, &self.user.uid)
    }

    /// Refuses a request before any of its work has begun.
    pub(crate) fn deny<A: 'static>(self, error: RequestError) -> Started<A> {
        match error {
            RequestError::Refused(refusal) => self.refuse(refusal),
            error => Started::alone(self.error_reply(error)),
        }
    }

    pub(crate) async fn error_reply<A>(self, error: RequestError) -> Reply<A> {
        let refusal = match error {
            RequestError::Refused(refusal) => refusal,
            RequestError::Store(error) => self.store_failure(error),
            RequestError::NotInRoom(room) => self.not_in_room(room).await,
        };
        self.refusal_reply(refusal)
    }

    async fn not_in_room(&self, room: RoomName) -> Refusal {
        let label = self.room_label(&RoomKey::Room(room.clone()));
        match self.shared.room_exists(&room).await {
            Ok(true) => Refusal::new(
                ErrorCode::NotInRoom,
                format!("you are not in the room {label}; join it first"),
            ),
            Ok(false) => Refusal::new(
                ErrorCode::NoSuchRoom,
                format!("there is no room {label}; join it to create it"),
            ),
            Err(error) => self.store_failure(error),
        }
    }
}

/// Why a request has failed.
pub(crate) enum RequestError {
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
