//! Tells members whose sign-on is about to run out, with the frame `sign_on_due`.

use std::collections::BTreeSet;
use std::sync::Arc;

use chat_protocol::fact::{Change, Fact};
use chat_protocol::{ServerFrame, Uid};

use super::Shared;
use crate::accounts::facts::SignOnLimit;
use crate::rooms::{ChannelKey, RingLine};

impl Shared {
    /// Tells the user's sessions if the limit is near. Call it when a session has opened.
    pub(crate) fn warn_of_sign_on_limit(&self, uid: &Uid) {
        if let Some(limit) = self.near_sign_on_limit(uid) {
            self.send_sign_on_due(uid, Some(limit));
        }
    }

    /// Repeats the warning for sessions that stay open. Call it once an hour.
    pub(crate) fn remind_of_sign_on_limits(&self) {
        for key in self.hub.keys() {
            if let ChannelKey::Personal(uid) = &key
                && let Some(limit) = self.near_sign_on_limit(uid)
                && limit.is_reminder_due(self.now())
            {
                self.send_sign_on_due(uid, Some(limit));
            }
        }
    }

    /// Takes the warning back, or corrects it, for the users who have signed on or were unlinked.
    pub(super) fn announce_sign_ons(&self, facts: &[Arc<Fact>]) {
        let changes = facts.iter().flat_map(|fact| &fact.changes);
        let users: BTreeSet<&Uid> = changes.filter_map(Change::sign_on_user).collect();
        for uid in users {
            self.send_sign_on_due(uid, self.near_sign_on_limit(uid));
        }
    }

    fn near_sign_on_limit(&self, uid: &Uid) -> Option<SignOnLimit> {
        let limit = self.accounts.look(|accounts| accounts.sign_on_limit(uid));
        limit.filter(|limit| limit.is_near(self.now()))
    }

    fn send_sign_on_due(&self, uid: &Uid, limit: Option<SignOnLimit>) {
        if let Some(channel) = self.hub.find(&ChannelKey::Personal(uid.clone())) {
            let body = ServerFrame::SignOnDue {
                until: limit.as_ref().map(|limit| limit.until),
                url: limit.and_then(|limit| limit.url),
            };
            let line = body.encode();
            channel.push_passing(RingLine::passing(line, None));
        }
    }
}
