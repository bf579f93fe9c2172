//! Tells members whose sign-on is about to run out, with the frame `sign_on_due`.

use std::collections::BTreeSet;
use std::sync::Arc;

use chat_protocol::fact::{Change, Fact};
use chat_protocol::{ServerFrame, Uid};

use crate::accounts::facts::SignOnLimit;
use crate::hub::{ChannelKey, RingLine};
use crate::shared::Shared;

/// Tells the user's sessions if the limit is near. Call it when a session has opened.
pub(crate) fn warn_of_sign_on_limit(shared: &Shared, uid: &Uid) {
    if let Some(limit) = near_sign_on_limit(shared, uid) {
        send_sign_on_due(shared, uid, Some(limit));
    }
}

/// Repeats the warning for sessions that stay open. Call it once an hour.
pub(crate) fn remind_of_sign_on_limits(shared: &Shared) {
    for key in shared.hub.keys() {
        if let ChannelKey::Personal(uid) = &key
            && let Some(limit) = near_sign_on_limit(shared, uid)
            && limit.is_reminder_due(shared.now())
        {
            send_sign_on_due(shared, uid, Some(limit));
        }
    }
}

/// Takes the warning back, or corrects it, for the users who have signed on or were unlinked.
pub(crate) fn announce_sign_ons(shared: &Shared, facts: &[Arc<Fact>]) {
    let changes = facts.iter().flat_map(|fact| &fact.changes);
    let users: BTreeSet<&Uid> = changes.filter_map(Change::sign_on_user).collect();
    for uid in users {
        send_sign_on_due(shared, uid, near_sign_on_limit(shared, uid));
    }
}

fn near_sign_on_limit(shared: &Shared, uid: &Uid) -> Option<SignOnLimit> {
    let limit = shared.accounts.read(|accounts| accounts.sign_on_limit(uid));
    limit.filter(|limit| limit.is_near(shared.now()))
}

fn send_sign_on_due(shared: &Shared, uid: &Uid, limit: Option<SignOnLimit>) {
    if let Some(channel) = shared.hub.find(&ChannelKey::Personal(uid.clone())) {
        let body = ServerFrame::SignOnDue {
            until: limit.as_ref().map(|limit| limit.until),
            url: limit.and_then(|limit| limit.url),
        };
        let line = body.encode();
        channel.push_passing(RingLine::passing(line, None));
    }
}
