//! Follows a change of the account: a sign-in as somebody else, or a sign-out by another program.

use chat_common::private_file::OnDisk;
use chat_protocol::Uid;

use super::Runtime;
use super::state_files::SavedItems;
use crate::model::state::account::Ending;
use crate::rooms::membership;

impl Runtime {
    /// Replaces the drafts and unsent messages of another member by those of this one, or with `None` of a guest.
    pub(super) fn change_account(&mut self, member: Option<&Uid>) {
        if self.config.account_files.is_none()
            || self.files_owner.as_ref() == member
            || self.notice_sign_out()
        {
            return;
        }
        self.save_unsent(&self.state.outbox.entries.clone());
        self.save_drafts(OnDisk::Now);
        let Some(files) = &self.config.account_files else {
            return;
        };
        let exchanged = files.hand_to(member);
        if std::mem::replace(&mut self.files_owner, files.owner()).is_some() {
            self.state.input.sent_lines = Default::default();
        }
        match exchanged {
            Ok(true) => self.reload_texts(),
            other => self.report_save_error("whose drafts these are", other.map(drop)),
        }
    }

    fn reload_texts(&mut self) {
        let state = &mut self.state;
        let kept = &self.config.kept;
        state.close_thread();
        state.drafts.threads.clear();
        (self.unsent, state.outbox.entries, _) = SavedItems::open(&kept.unsent);
        (self.drafts, state.drafts.unopened, _) = SavedItems::open(&kept.drafts);
        for at in 0..state.rooms.len() {
            let room = &mut state.rooms[at];
            (room.composer, room.draft) = Default::default();
            state.restore_drafts(at);
        }
        membership::open_drafted_conversations(state);
        // Only the first session sends what it finds. Later, the user decides.
        for own in state
            .outbox
            .entries
            .iter_mut()
            .filter(|own| state.me.is_some() && own.is_message())
        {
            own.failed = Some("you wrote this before you signed in".to_owned());
        }
        self.reload_attachments();
        membership::open_outbox_rooms(&mut self.state);
        self.run_effects(Vec::new());
    }

    /// Ends the client if another program has signed its account out. It would otherwise save the token and the texts again.
    /// Returns whether that has happened.
    pub(super) fn notice_sign_out(&mut self) -> bool {
        let is_signed_out = self.config.account_files.as_ref().is_some_and(|files| {
            let has_other_owner = self.files_owner.is_some() && files.owner() != self.files_owner;
            has_other_owner || files.last_sign_out() != self.last_sign_out
        });
        if is_signed_out {
            self.state.account.ending = Ending::SignedOutElsewhere;
            self.quit = true;
        }
        is_signed_out
    }
}
