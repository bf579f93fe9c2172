//! Single sign-on: gives an ordinary token to a person whom a web bridge vouches for.
//!
//! - [`claims`] finds out who an unknown person is.
//! - [`decision`] says what a sign-on changes.
//! - [`links`] removes the members who no longer sign on, and serves `chat signon`.

mod claims;
mod decision;
mod links;

use std::sync::Arc;

use chat_protocol::bridge::asks::{SignOn, SignOnAnswer};
use chat_protocol::presence::UserRecord;
use chat_protocol::soft::DeviceRecord;
use chat_protocol::text::device_name;
use chat_protocol::{ErrorCode, Refusal, Ts, Uid};
pub(crate) use links::{sign_on_links, unlink};

use self::claims::Claim;
use super::devices::make_room_for_device;
use super::password::not_secure;
use crate::SharedCatchUp;
use crate::accounts::facts::DeviceSignIn;
use crate::shared::Shared;

/// Maximum bytes of an issuer, a subject and the URL, which every node keeps for good. OpenID Connect allows a subject
/// 255.
const FIELD_BYTES_MAX: usize = 512;

/// Answers a bridge's question `sign_on`.
///
/// # Errors
/// `forbidden`, `bad_frame`, `unavailable`; for a choice also the errors of `user_join`.
pub(crate) async fn sign_on(
    shared: &Arc<Shared>,
    request: &SignOn,
) -> Result<SignOnAnswer, Refusal> {
    check_request(request)?;
    shared.wait_until_current().await?;
    shared.check_facts_possible()?;
    let secret = &shared.config.secret;
    // Somebody who was banned and erased before a change of the secret is known only by the former hash.
    for former in secret
        .former()
        .into_iter()
        .map(|it| claims::person_hash(it, request))
    {
        shared
            .accounts
            .look(|accounts| decision::linked_member(accounts, request, &former))?;
    }
    let person_hash = claims::person_hash(secret, request);
    let linked = shared
        .accounts
        .look(|accounts| decision::linked_member(accounts, request, &person_hash))?;
    let claim = match (linked, &request.choice) {
        (Some(uid), _) => Claim::Linked(uid),
        (None, Some(choice)) => claims::verify(shared, request, choice).await?,
        (None, None) => return Ok(claims::proposal(shared, request)),
    };
    let uid = store(shared, request, &person_hash, &claim).await?;
    links::remove_lapsed(shared, &request.issuer).await;
    issue_token(shared, request, &uid).map(SignOnAnswer::Token)
}

fn check_request(request: &SignOn) -> Result<(), Refusal> {
    if !request.secure {
        return Err(not_secure());
    }
    for (field, text) in [
        ("issuer", Some(&request.issuer)),
        ("subject", Some(&request.subject)),
        ("url", request.url.as_ref()),
    ] {
        let is_wrong = |text: &String| {
            !(1..=FIELD_BYTES_MAX).contains(&text.len()) || text.chars().any(char::is_control)
        };
        if text.is_some_and(is_wrong) {
            let rule = format!("has 1 to {FIELD_BYTES_MAX} bytes, and no control characters");
            return Err(Refusal::field(field, rule));
        }
    }
    Ok(())
}

/// Stores what the sign-on changes, and returns the member.
async fn store(
    shared: &Shared,
    request: &SignOn,
    person_hash: &str,
    claim: &Claim,
) -> Result<Uid, Refusal> {
    let sign_outs = match claim {
        Claim::Linked(uid) => make_room_for_device(shared, uid).await?,
        Claim::Member { .. } | Claim::NewMember { .. } => Vec::new(),
    };
    let _redeeming = shared.redeeming.lock().await;
    loop {
        // Somebody may ban the member meanwhile, and lifting the lapse would then lift the ban.
        let revision = shared.accounts.revision();
        if let Claim::NewMember { uid, name, .. } = claim {
            shared.check_name_free(uid, name)?;
        }
        let now = shared.now();
        let mut decided = shared
            .accounts
            .look(|accounts| decision::decide(accounts, request, person_hash, claim, now))?;
        decided.changes.extend(sign_outs.iter().cloned());
        if decided.changes.is_empty()
            || shared
                .decide_unless_changed(revision, &decided.why, decided.changes)
                .await?
        {
            return Ok(decided.uid);
        }
    }
}

fn issue_token(shared: &Shared, request: &SignOn, uid: &Uid) -> Result<String, Refusal> {
    let now = shared.now();
    let (name, sign_in) = shared.accounts.look(|accounts| {
        // A first sign-on on both sides of a partition sets two random passwords, and nodes of all versions sign out the
        // devices of the later one. This device has used neither, so it names a time just after its own.
        let after = i64::from(accounts.has_random_password(uid));
        let sign_in = DeviceSignIn {
            at: now.max(accounts.last_sign_out(uid)),
            password_at: Ts(accounts.password_at(uid).0 + after),
        };
        (accounts.get(uid).and_then(|it| it.name.clone()), sign_in)
    });
    let name = name.ok_or_else(|| Refusal::new(ErrorCode::NoSuchUser, "the user is gone"))?;
    let known = shared.people().names.record(uid).cloned();
    let record = known.unwrap_or_else(|| UserRecord {
        uid: uid.clone(),
        name,
        claimed_at: now,
        last_seen: now,
    });
    shared.learn_of(record.clone());
    shared.announce_device(&DeviceRecord {
        uid: uid.clone(),
        signed_in_at: sign_in.at,
        last_seen: now,
        address: request.address.to_canonical().to_string(),
        name: device_name(request.device.as_deref().unwrap_or_default()),
        exposed: false,
    });
    Ok(shared.tokens.renew(&record, now, sign_in))
}
