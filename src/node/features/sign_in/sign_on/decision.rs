//! Says what a sign-on changes in the accounts.

use chat_protocol::bridge::asks::SignOn;
use chat_protocol::fact::{Change, Rank, SignedOn};
use chat_protocol::limits::FULL_NAME_CHARS_MAX;
use chat_protocol::text::parse_line;
use chat_protocol::{ErrorCode, Refusal, Ts, Uid};

use super::claims::Claim;
use crate::accounts::facts::Accounts;
use crate::handler::forbidden;

/// The member who has signed on, and the fact to store. A repeated sign-on often has no changes.
pub(super) struct Decided {
    pub uid: Uid,
    /// The reason that the audit log gives.
    pub why: String,
    pub changes: Vec<Change>,
}

/// Returns the member as whom the person signs on; `None` for an unknown person.
///
/// # Errors
/// `forbidden`, if the person is banned.
pub(super) fn linked_member(
    accounts: &Accounts,
    request: &SignOn,
    person_hash: &str,
) -> Result<Option<Uid>, Refusal> {
    match accounts.signs_on_as(&request.issuer, &request.subject) {
        Some(uid) if accounts.is_banned(uid) => {
            let checked =
                accounts.check_session(uid, Default::default(), accounts.second_factors.known(uid));
            Err(checked
                .err()
                .and_then(|denial| denial.message)
                .map_or_else(banned, forbidden))
        }
        None if accounts
            .sign_ons
            .names_of(&request.issuer)
            .iter()
            .any(|issuer| accounts.is_barred(issuer, &request.subject)) =>
        {
            Err(banned())
        }
        None if accounts.was_linked_with_banned(person_hash) => Err(banned()),
        Some(uid) if accounts.has_link_around_factor(uid) => {
            let message = "this account was linked without its second factor: try again in a minute, to link it again";
            Err(forbidden(message.to_owned()))
        }
        linked => Ok(linked.cloned()),
    }
}

/// # Errors
/// `forbidden`; `unavailable`, if the accounts have changed since the claim was checked.
pub(super) fn decide(
    accounts: &Accounts,
    request: &SignOn,
    person_hash: &str,
    claim: &Claim,
    now: Ts,
) -> Result<Decided, Refusal> {
    let linked = linked_member(accounts, request, person_hash)?;
    let links = linked.is_none();
    let mut decided = match linked {
        Some(uid) => Decided {
            uid,
            why: "sign-on".to_owned(),
            changes: Vec::new(),
        },
        None => link(accounts, request, claim, now)?,
    };
    let Decided { uid, why, changes } = &mut decided;
    if accounts.has_lapsed(uid) {
        let uid = uid.clone();
        let removed = false;
        changes.push(Change::Removed { uid, removed });
    }
    let external = accounts.external_by_sign_on(uid, request.external, now);
    if !external.is_empty() {
        why.push_str(", by --signon-external");
        changes.extend(external);
    }
    // An external member has no rank.
    let stays_external = accounts
        .external(uid)
        .is_some_and(|existing| !existing.is_by_sign_on || request.external.is_none());
    let admin = if stays_external || request.external == Some(true) {
        Some(false)
    } else {
        request.admin
    };
    if let Some(rank) = new_rank(accounts.rank(uid), admin) {
        why.push_str(match rank {
            Rank::Administrator => ", with a claim that --signon-admin names",
            _ => ", without a claim that --signon-admin names",
        });
        let uid = uid.clone();
        changes.push(Change::Rank { uid, rank });
    }
    let terms = accounts.sign_ons.terms(&request.issuer);
    if !changes.is_empty()
        || terms.is_none_or(|terms| terms.days != request.days)
        || accounts.is_sign_on_stale(uid, &request.issuer, now)
    {
        let signed_on = SignedOn {
            uid: uid.clone(),
            issuer: request.issuer.clone(),
            subject: request.subject.clone(),
            days: request.days,
            lowered_at: terms.and_then(|terms| terms.lowered_at(request.days, now)),
            url: request.url.clone(),
            links,
            person_hash: links.then(|| person_hash.to_owned()),
            moved_from: None,
        };
        changes.push(Change::SignOn(signed_on));
    }
    Ok(decided)
}

/// Checks that an unknown person can be linked with the claimed user, and returns the changes that make a member.
fn link(accounts: &Accounts, request: &SignOn, claim: &Claim, now: Ts) -> Result<Decided, Refusal> {
    let (uid, why, changes) = match claim {
        // A stolen token can replace a lost password, and a link would outlast the undo.
        Claim::Member { uid, .. } if accounts.is_password_in_doubt(uid, now) => {
            let message = "a lost password of this account was replaced in the last 7 days, so it cannot be linked \
                           yet: sign in with the password until then";
            return Err(forbidden(message.to_owned()));
        }
        Claim::Member { uid, password_at } if accounts.password_at(uid) == *password_at => {
            (uid, "sign-on with the member's password", Vec::new())
        }
        Claim::NewMember { uid, name, hash } if accounts.is_guest(uid) => {
            let password = Change::Password {
                uid: uid.clone(),
                hash: hash.clone(),
                replaces_lost_on: None,
            };
            let name = Change::Name {
                uid: uid.clone(),
                name: name.clone(),
            };
            let changes = [password, name].into_iter().chain(profile(uid, request));
            (uid, "sign-on as a new member", changes.collect())
        }
        Claim::Linked(_) | Claim::Member { .. } | Claim::NewMember { .. } => {
            let message = "the account has just changed; try again";
            return Err(Refusal::new(ErrorCode::Unavailable, message));
        }
    };
    if accounts.is_banned(uid) {
        return Err(banned());
    }
    if accounts.sign_on_link(uid, &request.issuer).is_some() {
        let name = accounts.name_of(uid);
        return Err(forbidden(format!(
            "{name} already signs on as somebody else of this provider: the operator can disconnect them with \
             chat signon unlink {name}"
        )));
    }
    Ok(Decided {
        uid: uid.clone(),
        why: why.to_owned(),
        changes,
    })
}

/// A full name that a profile cannot hold must not keep anybody out. The member can enter another.
fn profile(uid: &Uid, request: &SignOn) -> Option<Change> {
    let text = request.full_name.as_deref()?;
    let full_name = parse_line(text, "full_name", "full name", FULL_NAME_CHARS_MAX).ok()?;
    let profile = Change::Profile {
        uid: uid.clone(),
        full_name: Some(full_name),
        status: None,
        status_until: None,
    };
    Some(profile)
}

fn new_rank(current: Rank, admin: Option<bool>) -> Option<Rank> {
    match (current, admin?) {
        (Rank::Guest | Rank::Member, true) => Some(Rank::Administrator),
        (Rank::Administrator, false) => Some(Rank::Member),
        _ => None,
    }
}

fn banned() -> Refusal {
    let message =
        "an administrator has banned you from this chat, and signing on does not undo that";
    forbidden(message.to_owned())
}
