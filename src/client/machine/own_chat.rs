//! Keeps the user's sign-in while another server answers in place of their chat, and keeps trying. Meanwhile the user may
//! sign in there: [`Command::Name`], `SignIn` and `UseTicket` set the token aside, and [`Command::Retry`] takes it up again.
//!
//! [`Command::Name`]: crate::Command::Name
//! [`Command::Retry`]: crate::Command::Retry

use chat_protocol::UserName;
use chat_protocol::server::Session;

use super::Machine;
use crate::event::ClientEvent;
use crate::token_verdict::{TokenOwner, TokenVerdict};

#[derive(Debug, Default)]
pub(super) struct OwnChat {
    is_awaited: bool,
    user: Option<TokenOwner>,
    /// The sign-in that a server has not known, until the next session or revocation.
    kept: Option<(UserName, String)>,
}

impl Machine {
    pub(super) fn wait_for_own_chat(&mut self, user: Option<TokenOwner>) {
        self.own_chat.is_awaited = true;
        self.own_chat.user = user;
    }

    pub(super) fn keeps_sign_in(&self) -> bool {
        self.own_chat.kept.is_some()
    }

    /// Returns whether this is a member's script. Nobody would see that it has gone on as a guest.
    pub(super) fn must_stay_member(&self) -> bool {
        let user = self.own_chat.user.as_ref();
        self.brief && user.is_some_and(|user| user.is_member)
    }

    /// Reports what the server has made of the token. Returns true if the client has left the server and kept the token.
    pub(super) fn follow_verdict(&mut self, verdict: TokenVerdict) -> bool {
        let Some(token) = self.options.token.clone() else {
            return false;
        };
        let Some(uid) = TokenOwner::of(&token)
            .map(|owner| owner.uid)
            .or(self.uid.clone())
        else {
            return false;
        };
        if verdict == TokenVerdict::Revoked {
            self.own_chat.kept = None;
            self.emit(ClientEvent::Token(uid, verdict));
            return false;
        }
        if self
            .own_chat
            .user
            .as_ref()
            .is_none_or(|user| user.uid != uid)
        {
            return false;
        }
        self.own_chat.kept = Some((self.options.name.clone(), token));
        self.emit(ClientEvent::Token(uid, verdict));
        self.connection_lost(verdict.text().to_owned(), 0);
        true
    }

    /// Takes the token of a session, or leaves the server and returns false. An open chat that has the secret, but not the
    /// account, lets a member in as a guest.
    pub(super) fn accept_session(&mut self, session: &Session) -> bool {
        let own = self.own_chat.user.as_ref();
        let was_member = own.is_some_and(|user| user.uid == session.uid && user.is_member);
        if was_member && session.guest && self.follow_verdict(TokenVerdict::UnknownAccount) {
            return false;
        }
        self.own_chat.kept = None;
        self.own_chat.user = self.own_chat.is_awaited.then(|| TokenOwner {
            uid: session.uid.clone(),
            is_member: !session.guest,
        });
        self.options.token = Some(session.token.clone());
        true
    }

    /// Gives up the user's attempt to sign in at the other server.
    pub(super) fn return_to_kept_sign_in(&mut self) {
        if let Some((name, token)) = self.own_chat.kept.clone() {
            self.options.name = name;
            self.options.token = Some(token);
            self.password = None;
            self.ticket = None;
            self.hang_up();
            self.dial();
        }
    }
}
