//! Removes the members whose sign-on has run out, and lists and ends links for `chat signon`.

use chat_protocol::accounts::UserRef;
use chat_protocol::control::{SignOnInfo, SignOnState};
use chat_protocol::fact::extensions::ExtensionChange;
use chat_protocol::fact::{Author, Change};
use chat_protocol::{Refusal, Uid};

use crate::dispatch::accounts::moderation::wait_for_confirmations;
use crate::dispatch::accounts::{find_user, forbidden};
use crate::dispatch::managers::appoint_in_rooms_of;
use crate::shared::Shared;

/// Maximum lapses in one fact, which has to fit into a frame between nodes.
const LAPSES_PER_FACT: usize = 100;

/// The reason that the audit log gives.
const WHY: &str = "sign-on has run out";

/// Removes the members who have not signed on at this issuer for too long. Call it after a sign-on, which shows that the
/// provider works.
pub(super) async fn remove_lapsed(shared: &Shared, issuer: &str) {
    while knows_all_sign_ons(shared) {
        let (revision, now) = (shared.accounts.revision(), shared.now());
        let mut users = shared.accounts.look(|it| it.lapsing(issuer, now));
        if users.is_empty() {
            return;
        }
        users.truncate(LAPSES_PER_FACT);
        let changes = users.iter().flat_map(lapse).collect();
        match shared.decide_unless_changed(revision, WHY, changes).await {
            Ok(true) => appoint_in_rooms_of(shared, &users).await,
            Ok(false) => {}
            // The next sign-on tries again.
            Err(error) => {
                return tracing::warn!(%error, "cannot remove the members whose sign-on has run out");
            }
        }
    }
}

fn lapse(uid: &Uid) -> [Change; 2] {
    let mark = ExtensionChange::Lapsed { uid: uid.clone() };
    let (uid, removed) = (uid.clone(), true);
    [Change::Removed { uid, removed }, mark.into_change()]
}

/// Returns whether this node is linked with all others and has their facts. Otherwise somebody may have signed on there.
fn knows_all_sign_ons(shared: &Shared) -> bool {
    let (replicator, held) = (shared.replicator(), shared.accounts.held());
    // No node has this node's next fact, so the list has all nodes of the last 30 days.
    let (origin, mut next) = (shared.store.origin(), held.clone());
    next.advance(&origin, held.get(&origin) + 1);
    let others = replicator.nodes_missing_facts(&next);
    shared.may_expire()
        && replicator.nodes().iter().all(|node| node.up)
        && others.iter().all(|node| node.down_s == 0)
        && (others.is_empty() || replicator.has_facts_of_peers(&held) == Some(true))
}

/// Lists the links in the order of the members' names.
pub(crate) fn sign_on_links(shared: &Shared) -> Vec<SignOnInfo> {
    let mut links: Vec<SignOnInfo> = shared.accounts.look(|accounts| {
        let links = accounts.all_sign_on_links().filter_map(|(uid, link)| {
            let state = match (accounts.has_lapsed(uid), accounts.is_removed(uid)) {
                (true, _) => SignOnState::Lapsed,
                (false, true) => SignOnState::Banned,
                (false, false) => SignOnState::Active,
            };
            Some(SignOnInfo {
                name: accounts.get(uid)?.name.clone()?,
                uid: uid.clone(),
                issuer: link.issuer.clone(),
                subject: link.subject.clone(),
                last: link.last(),
                until: accounts.sign_on_limit(uid).map(|limit| limit.until),
                state,
            })
        });
        links.collect()
    });
    links.sort_by(|one, other| one.name.cmp_folded(&other.name));
    links
}

/// Ends a member's links. Their devices stay signed in, and a removal stays too.
///
/// # Errors
/// `no_such_user`, `forbidden`, `unavailable`.
pub(crate) async fn unlink(shared: &Shared, user: &UserRef) -> Result<(), Refusal> {
    let (uid, name) = find_user(shared, user)?;
    if shared.accounts.look(|it| it.sign_on_links(&uid).count()) == 0 {
        return Err(forbidden(format!(
            "{name} does not use single sign-on; chat signon lists who does"
        )));
    }
    let change = ExtensionChange::SignOnUnlinked { uid }.into_change();
    shared.decide(Author::Machine, "", vec![change]).await?;
    wait_for_confirmations(shared).await;
    Ok(())
}
