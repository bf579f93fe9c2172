//! Keeps the saved sign-in and the offline copy from a server that answers in place of the user's chat.

use chat_client::token_verdict::{TokenOwner, TokenVerdict};
use chat_client::{ClientEvent, Command};

use super::confinement::session_of;
use super::{KeyEvent, Runtime};
use crate::model::offline_copy::OfflineCopy;

impl Runtime {
    /// Call this after loading the offline copy, and before the network client starts.
    pub(super) fn wait_for_own_chat(&mut self, is_expected: bool) {
        let mut user = self.config.token.as_deref().and_then(TokenOwner::of);
        let stamp = self.state.offline.copy.stamp.as_ref();
        // Only a member's copy is stored.
        let has_copy = stamp
            .zip(user.as_ref())
            .is_some_and(|(a, b)| a.uid == b.uid);
        user = user.filter(|_| is_expected || has_copy);
        if let Some(user) = &mut user {
            user.is_member |= has_copy;
        }
        if let Some(member) = user.as_ref().filter(|user| user.is_member) {
            self.change_account(Some(&member.uid));
        }
        // The operator has to see the statistics of an empty node too.
        if self.config.monitor {
            self.monitor_user = user;
            return;
        }
        self.state.offline.expected_user = user.as_ref().map(|user| user.uid.clone());
        // The command queue of a client that has not started has room.
        let _ = self.client.command(Command::WaitForOwnChat(user));
    }

    /// Call this when the user of `--monitor` first goes to the chat, where they can write.
    pub(super) fn enter_chat(&mut self) {
        let present = self.state.me.as_ref().map(|me| TokenOwner {
            uid: me.uid.clone(),
            is_member: me.member,
        });
        let user = self.monitor_user.take().or(present);
        self.commands
            .extend([Command::WaitForOwnChat(user), Command::Appear]);
    }

    /// Keeps the user's name for a sign-in at a server that does not know their token.
    pub(super) fn note_rejected_name(&mut self, event: &ClientEvent) {
        if matches!(event, ClientEvent::Token(_, verdict) if *verdict != TokenVerdict::Revoked) {
            let name = &self.config.name;
            self.state
                .sign_in
                .refused_name
                .get_or_insert_with(|| name.clone());
        }
    }

    /// Saves the token of a new session, and says whom the SSH key stands for.
    pub(super) fn save_sign_in(&mut self, event: &ClientEvent) {
        if let Some(session) = session_of(event).filter(|_| !self.notice_sign_out()) {
            let kept = (self.config.keep_session)(session);
            self.report_save_error("the session's token", kept);
            if !(self.config.monitor && session.guest) {
                self.change_account((!session.guest).then_some(&session.uid));
            }
            let has_copy = self.state.offline.copy.stamp.is_some();
            if self.config.monitor && session.guest && has_copy {
                // The monitor watches another server, so the member's file stays as it is.
                self.offline_file = None;
                self.state.offline.copy = OfflineCopy::default();
            }
        }
        match KeyEvent::of(event) {
            // A failed sign-in at another server says nothing about the key's token.
            Some(KeyEvent::Refused(_)) if self.state.offline.other_server.is_some() => {}
            Some(event) => self.tell_of_key(event),
            None => {}
        }
    }
}
