//! `former_user`: a signed-in user claims a guest account that they used before. From then on, the claiming user can
//! also read the guest account's direct conversations, and people who write to the guest account are told the claiming
//! user's name. A claimed guest account is called a former user.

use std::cmp::Reverse;
use std::time::{Duration, Instant};

use chat_common::spawn::SpawnBoxed;
use chat_protocol::fact::{Author, Change};
use chat_protocol::{Refusal, RoomKey, ServerFrame, Uid, answer, request};

use super::login::check_device;
use crate::accounts::facts::Accounts;
use crate::accounts::tokens::TokenUser;
use crate::handler::{RequestContext, forbidden};
use crate::online::names::Stay;
use crate::session::Identity;
use crate::shared::Shared;

/// When a guest moves to another account, that account inherits the guest's direct conversations. The account's devices
/// open at most this many of them.
const CONVERSATIONS_OPENED: usize = 50;

/// When a guest moves to another account, that account can read the guest's direct conversations only once the guest is
/// offline. The node waits at most this long for that, and checks every `GUEST_LEAVES_POLL`. The session of a closed
/// browser tab that polled lasts for over a minute.
const GUEST_LEAVES_WITHIN: Duration = Duration::from_secs(120);

const GUEST_LEAVES_POLL: Duration = Duration::from_millis(250);

/// Records that the session's user is the successor of the guest account to which `token` belongs.
///
/// # Errors
/// `bad_token`; `forbidden`, if the token's user is not a guest; `unavailable`, if a node runs a version that cannot
/// store account facts.
pub(super) async fn claim(
    context: &RequestContext,
    request::FormerUser { token }: request::FormerUser,
) -> Result<answer::Ok, Refusal> {
    let shared = &context.shared;
    let user = &context.user.uid;
    let former = token_user(shared, &token.0)?.uid;
    if former == *user {
        return Err(Refusal::field("token", "is your own"));
    }
    let (is_guest, successor) = shared.accounts.read(|accounts| {
        let nobody = |_: &Uid| false;
        let successor = accounts.former_users().successor(&former, nobody);
        (accounts.is_guest(&former), successor.cloned())
    });
    if !is_guest {
        let message = "that user has a password, and remains a user of their own";
        return Err(forbidden(message.to_owned()));
    }
    // Stores nothing if the session's user has already claimed this guest account. That happens when a client retries a
    // request whose answer was lost.
    if successor.as_ref() != Some(user) {
        let change = Change::Successor {
            uid: former.clone(),
            successor: Some(user.clone()),
            name: {
                let people = shared.lock_people();
                let now = shared.now();
                let is_free = people.names.still_free(&former, &people.presence, now);
                let name = people.name(&former).cloned();
                name.filter(|_| is_free.is_ok())
            },
        };
        let by = Author::Self_ { uid: former };
        shared.decide(by, "", vec![change]).await?;
    }
    Ok(answer::Ok::default())
}

/// Returns the id of the guest account to which `identity` signs in, if another user has claimed that account. The
/// caller then cancels the claim. Returns `None` for `Stay::Brief`, which scripts use to just send a message.
pub(super) fn returning_guest(shared: &Shared, identity: &Identity, stay: Stay) -> Option<Uid> {
    let Identity::Token { token, .. } = identity else {
        return None;
    };
    if stay == Stay::Brief {
        return None;
    }
    let TokenUser { uid, .. } = token_user(shared, token).ok()?;
    returns_as_guest(shared, &uid).map(|_| uid)
}

/// If another user has claimed this guest account, returns the change that cancels the claim.
pub(super) fn returns_as_guest(shared: &Shared, uid: &Uid) -> Option<Change> {
    let is_former = |accounts: &Accounts| accounts.former_users().contains(uid);
    let change = Change::Successor {
        uid: uid.clone(),
        successor: None,
        name: None,
    };
    shared.accounts.read(is_former).then_some(change)
}

/// If another user has claimed this guest account, cancels the claim, so that the guest is a separate user again. Call
/// this when somebody signs in as the guest, before the session opens.
pub(super) async fn return_to_guest(shared: &Shared, guest: Uid) {
    let Some(change) = returns_as_guest(shared, &guest) else {
        return;
    };
    let by = Author::Self_ { uid: guest };
    // If the change cannot be stored, the guest can sign in nevertheless, because the node ignores the claim while the
    // guest is online. The next sign-in tries to store the change again.
    if let Err(refusal) = shared.decide(by, "", vec![change]).await {
        tracing::warn!(error = %refusal.message, "cannot record that a guest is back");
    }
}

fn token_user(shared: &Shared, token: &str) -> Result<TokenUser, Refusal> {
    let user = {
        let people = shared.lock_people();
        let last_seen = |uid: &Uid| people.names.last_seen(uid);
        shared.tokens.check(token, shared.now(), last_seen)?
    };
    check_device(shared, user)
}

/// Handles a person's move from the account `guest` to the account `user`, which may now read the guest's direct
/// conversations. Tells all devices of `user` to open the most recent of these conversations.
pub(crate) fn open_conversations_of(shared: &Shared, guest: &Uid, user: &Uid) {
    let Some(node) = shared.to_arc() else { return };
    let guest = guest.clone();
    let user = user.clone();
    shared.tasks.spawn_boxed(async move {
        // Waits until the guest account is offline, because the new account may not read its conversations before
        // that.
        let started = Instant::now();
        while node.lock_people().presence.is_here(&guest) {
            if started.elapsed() > GUEST_LEAVES_WITHIN || node.stop.is_cancelled() {
                return;
            }
            tokio::time::sleep(GUEST_LEAVES_POLL).await;
        }
        let read = node.store.read(move |reader| reader.directs(&guest));
        let mut conversations = read.await.unwrap_or_default();
        conversations.sort_by_key(|conversation| Reverse(conversation.last));
        let labels: Vec<String> = {
            let people = node.lock_people();
            let rooms = conversations.iter().map(|conversation| &conversation.room);
            let partners = rooms.filter_map(|room| people.shown_partner(room, &user));
            let partners = partners.filter(|partner| **partner != user);
            let label = |partner| people.direct_label(&RoomKey::direct(&user, partner), &user);
            partners.take(CONVERSATIONS_OPENED).map(label).collect()
        };
        for room in labels {
            node.notify_user(&user, ServerFrame::Joined { room }, None);
        }
    });
}
