//! Sends one notification to a target, and acts on the result.

use std::sync::Arc;

use chat_protocol::Uid;
use chat_protocol::fact::targets::{Target, TargetAddress, TargetId};
use chat_protocol::fact::{Author, Change};
use chat_protocol::notify::TargetKind;
use chat_protocol::paging::AckToken;

use super::content::Content;
use super::delivery::{Failure, FailureKind, Sending};
use super::user_settings::announce_notify_settings;
use crate::shared::Shared;

/// Makes one attempt, and returns the service's answer. Removes the target if the service says that it has ended.
pub(crate) async fn send_to_target(
    shared: &Shared,
    uid: &Uid,
    (id, target): (&TargetId, &Target),
    content: &Content,
    unread: Option<u32>,
) -> Result<String, Failure> {
    let key = shared.accounts.read(|accounts| match &target.address {
        TargetAddress::Web { key, .. } => accounts
            .push_keys()
            .find(|known| known.public == *key)
            .cloned(),
        TargetAddress::Ntfy { .. } | TargetAddress::Mail { .. } => None,
    });
    let sending = Sending {
        target,
        content,
        web_url: web_url_for(shared, target, content.is_urgent()),
        ack_token: ack_token(shared, uid, id, content),
        key,
        unread,
        now: shared.now(),
    };
    let sent = shared.notifications().send(&sending).await;
    let health = &shared.notifications().health;
    let Err(failure) = &sent else {
        if health.succeed(id) {
            announce_notify_settings(shared, uid);
        }
        return sent;
    };
    let host = shared.notifications().host_of(target);
    let answer = &failure.answer;
    let is_new = health.fail(uid, id, &host, failure, shared.now());
    if failure.kind == FailureKind::Gone {
        tracing::info!(%uid, host, answer, "a notification device is no longer registered");
        shared.paging().tell_of_ended_device(uid, id, target).await;
        let removal = Change::target_removed(uid.clone(), id.clone());
        let removed = shared.decide(Author::Machine, "", vec![removal]);
        if let Err(error) = removed.await {
            tracing::warn!(%uid, host, %error, "cannot remove a notification device");
        }
    } else if is_new {
        tracing::warn!(%uid, host, answer, detail = failure.detail, "cannot send a notification");
        announce_notify_settings(shared, uid);
    }
    sent
}

/// The address at which ntfy or mail was added may be that of one machine, or of a VPN. So their pages lead to the
/// public address, which outlives a machine. A browser's notification has to open its own web app.
fn web_url_for(shared: &Shared, target: &Target, is_urgent: bool) -> Option<String> {
    let public = shared.public_url();
    let prefers_public = is_urgent
        && target.address.kind() != TargetKind::Web
        && public.as_ref().is_some_and(|url| !url.is_local());
    let own = target.page.clone().filter(|_| !prefers_public);
    own.or(public.map(|url| url.to_string()))
}

fn ack_token(shared: &Shared, uid: &Uid, device: &TargetId, content: &Content) -> Option<String> {
    if !content.is_urgent() {
        return None;
    }
    let token = AckToken::new(uid.clone(), device.clone(), shared.now(), &content.pages());
    Some(token.sign(&shared.config.secret.ack_key()))
}

/// Returns whether a test to the target would have a button that works.
pub(crate) fn can_be_confirmed(shared: &Shared, target: &Target) -> bool {
    target.address.kind() == TargetKind::Web || web_url_for(shared, target, true).is_some()
}

/// Leaves out the mail addresses that wait for their code.
pub(crate) fn usable_targets(shared: &Shared, uid: &Uid) -> Vec<(TargetId, Arc<Target>)> {
    let mut targets = shared.accounts.read(|accounts| accounts.targets(uid));
    targets.retain(|(_, target)| target.address.awaited_code().is_none());
    targets
}

/// Forgets the problems of targets that have ended.
pub(crate) fn sweep_target_problems(shared: &Shared) {
    for (uid, id) in shared.notifications().health.failing() {
        let target = shared
            .accounts
            .read(|accounts| accounts.target(&uid, id.as_str()));
        if target.is_none() {
            shared.notifications().health.forget(&id);
        }
    }
}
