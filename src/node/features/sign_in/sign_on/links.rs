//! Removes the members whose sign-on has run out, and lists, ends and moves links for `chat signon`.

use std::collections::HashSet;

use chat_protocol::accounts::UserRef;
use chat_protocol::control::{SignOnInfo, SignOnState, answer};
use chat_protocol::fact::{Author, Change, SignedOn};
use chat_protocol::{Refusal, Uid};

use crate::accounts::facts::{Accounts, is_same_issuer};
use crate::features::rooms::appoint_missing_managers;
use crate::handler::{find_user, forbidden, wait_for_confirmations};
use crate::shared::Shared;
use crate::shared::catching_up::Need;

/// Maximum lapses or moved links in one fact, which has to fit into a frame between nodes.
const MEMBERS_PER_FACT: usize = 100;

/// The reason that the audit log gives.
const WHY: &str = "sign-on has run out";

/// Removes the members who have not signed on at this issuer for too long. Call it after a sign-on, which shows that the
/// provider works.
pub(super) async fn remove_lapsed(shared: &Shared, issuer: &str) {
    // Somebody may have signed on at any other node.
    while shared.is_up_to_date(Need::AllFacts)
        && let Some(now) = shared.expiry_time()
    {
        let revision = shared.accounts.revision();
        let mut users = shared
            .accounts
            .read(|accounts| accounts.lapsing(issuer, now));
        if users.is_empty() {
            return;
        }
        users.truncate(MEMBERS_PER_FACT);
        let changes = users.iter().flat_map(lapse).collect();
        match shared.decide_unless_changed(revision, WHY, changes).await {
            Ok(true) => appoint_missing_managers(shared, &users).await,
            Ok(false) => {}
            // The next sign-on tries again.
            Err(error) => {
                return tracing::warn!(%error, "cannot remove the members whose sign-on has expired");
            }
        }
    }
}

fn lapse(uid: &Uid) -> [Change; 2] {
    let mark = Change::Lapsed { uid: uid.clone() };
    let uid = uid.clone();
    let removed = true;
    [Change::Removed { uid, removed }, mark]
}

/// Lists the links in the order of the members' names.
pub(crate) fn sign_on_links(shared: &Shared) -> Vec<SignOnInfo> {
    let mut links: Vec<SignOnInfo> = shared.accounts.read(|accounts| {
        let lasting = accounts
            .users()
            .filter_map(|(uid, _)| Some((uid, accounts.lasting_link(uid)?)));
        let links = accounts
            .all_sign_on_links()
            .chain(lasting.filter(|(_, link)| link.is_ended));
        let links = links.filter_map(|(uid, link)| {
            let state = match (accounts.has_lapsed(uid), accounts.is_removed(uid)) {
                (true, _) => SignOnState::Lapsed,
                (false, true) => SignOnState::Banned,
                (false, false) if link.is_ended => SignOnState::Unlinked,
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
    if shared
        .accounts
        .read(|accounts| accounts.lasting_link(&uid).is_none())
    {
        return Err(forbidden(format!(
            "{name} does not use single sign-on; chat signon lists who does"
        )));
    }
    let change = Change::SignOnUnlinked { uid };
    shared.decide(Author::Machine, "", vec![change]).await?;
    wait_for_confirmations(shared).await;
    Ok(())
}

/// Links the members who sign on at `from` with the same people at `to`. That counts as a sign-on, but lifts no removal.
///
/// # Errors
/// `forbidden`, `bad_frame`, `unavailable`.
pub(crate) async fn move_issuer(
    shared: &Shared,
    from: &str,
    to: &str,
) -> Result<answer::IssuerMoved, Refusal> {
    if is_same_issuer(from, to) {
        return Err(forbidden(
            "these are the same issuer; a last slash makes no difference".to_owned(),
        ));
    }
    if !(1..=super::FIELD_BYTES_MAX).contains(&to.len()) || to.contains(char::is_whitespace) {
        return Err(forbidden(format!(
            "{to} is not an issuer: copy it from --oidc-issuer"
        )));
    }
    let _alone = shared.exclusive_change.lock().await;
    let (changes, skipped) = shared
        .accounts
        .read(|accounts| moved_links(accounts, from, to));
    if changes.is_empty() && skipped.is_empty() {
        return Err(forbidden(format!(
            "nobody signs on at {from}; chat signon lists the issuers"
        )));
    }
    for changes in changes.chunks(MEMBERS_PER_FACT) {
        shared
            .decide(
                Author::Machine,
                &format!("moved from {from}"),
                changes.to_vec(),
            )
            .await?;
    }
    wait_for_confirmations(shared).await;
    Ok(answer::IssuerMoved {
        moved: changes.len(),
        skipped,
    })
}

/// Returns the new links, and the names of the members who cannot get one.
fn moved_links(accounts: &Accounts, from: &str, to: &str) -> (Vec<Change>, Vec<String>) {
    let mut changes = Vec::new();
    let mut skipped = Vec::new();
    let at = |issuer| {
        accounts
            .all_sign_on_links()
            .filter(move |(_, link)| is_same_issuer(&link.issuer, issuer))
    };
    let (members, subjects): (HashSet<_>, HashSet<_>) =
        at(to).map(|(uid, link)| (uid, &link.subject)).unzip();
    let spelling = accounts.known_issuer(to, "");
    for (uid, link) in at(from) {
        let issuer = spelling.clone();
        let is_taken = members.contains(uid) || subjects.contains(&link.subject);
        let terms = accounts
            .sign_ons
            .terms(&issuer)
            .or(accounts.sign_ons.terms(&link.issuer));
        let Some(terms) = terms.filter(|_| !is_taken) else {
            skipped.push(accounts.name_of(uid));
            continue;
        };
        let moved = SignedOn {
            uid: uid.clone(),
            issuer,
            subject: link.subject.clone(),
            days: terms.days,
            lowered_at: None,
            url: terms.url.clone(),
            links: true,
            person_hash: None,
            moved_from: Some(link.issuer.clone()),
        };
        changes.push(Change::SignOn(moved));
    }
    (changes, skipped)
}
