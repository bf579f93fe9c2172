//! Single sign-on: gives an ordinary token to a person whom a web bridge vouches for.
//!
//! - [`claims`] finds out who an unknown person is.
//! - [`decision`] says what a sign-on changes.
//! - [`links`] removes the members who no longer sign on, and serves `chat signon`.

mod claims;
mod decision;
pub(super) mod links;
pub(super) mod notices;

use std::sync::Arc;

use chat_protocol::bridge::asks::{SignOn, SignOnAnswer, SignOnChoice};
use chat_protocol::presence::UserRecord;
use chat_protocol::soft::DeviceRecord;
use chat_protocol::text::device_name;
use chat_protocol::{ErrorCode, Refusal, Uid};

use self::claims::Claim;
use super::devices::make_room_for_device;
use super::open_devices::announce_device;
use super::second_factor::tokens;
use crate::accounts::facts::DeviceSignIn;
use crate::features::{import, people};
use crate::handler::not_secure;
use crate::session::CodeExchange;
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
    let issuer = shared
        .accounts
        .read(|accounts| accounts.known_issuer(&request.issuer, &request.subject));
    let request = &SignOn {
        issuer,
        ..request.clone()
    };
    let person_hash = claims::person_hash(&shared.config.secret, &request.issuer, &request.subject);
    let imported = match &request.email {
        Some(address) => import::person_with_address(shared, address),
        None => None,
    };
    let claim = match (linked_member(shared, request)?, &request.choice) {
        (Some(uid), _) => Claim::Linked(uid),
        (None, Some(choice)) => {
            let exchange = match choice {
                SignOnChoice::Password {
                    code: Some(code), ..
                } => CodeExchange::with(code.clone(), None),
                _ => CodeExchange::default(),
            };
            match claims::verify(shared, request, choice, &exchange, imported.as_ref()).await {
                Err(refusal) if exchange.take_question().is_some() => {
                    return Ok(SignOnAnswer::CodeNeeded(refusal.message));
                }
                claim => claim?,
            }
        }
        (None, None) => return Ok(claims::proposal(shared, request, imported.as_ref())),
    };
    if request.external == Some(true) {
        people::check_external_possible(shared)?;
    }
    let imported = imported.map(|person| person.uid);
    if let Claim::NewMember { uid, .. } = &claim
        && imported.as_ref() == Some(uid)
    {
        import::prepare_sign_on(shared, uid).await?;
    }
    let uid = store(shared, request, &person_hash, &claim).await?;
    if let Some(person) = imported.filter(|person| *person != uid) {
        import::hand_over(shared, &person, &uid, "sign-on with the person's address").await?;
    }
    links::remove_lapsed(shared, &request.issuer).await;
    issue_token(shared, request, &uid).map(SignOnAnswer::Token)
}

/// Somebody who was banned and erased is known only by a hash, which may be of a former secret or a former issuer.
fn linked_member(shared: &Shared, request: &SignOn) -> Result<Option<Uid>, Refusal> {
    let secret = &shared.config.secret;
    shared.accounts.read(|accounts| {
        let mut linked = None;
        for issuer in accounts.sign_ons.names_of(&request.issuer) {
            for secret in std::iter::once(secret).chain(secret.former()) {
                let hash = claims::person_hash(secret, &issuer, &request.subject);
                linked = decision::linked_member(accounts, request, &hash)?;
            }
        }
        Ok(linked)
    })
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
        Claim::Linked(uid) | Claim::Member { uid, .. } => make_room_for_device(shared, uid).await?,
        Claim::NewMember { .. } => Vec::new(),
    };
    let _alone = shared.exclusive_change.lock().await;
    loop {
        // Somebody may ban the member meanwhile, and lifting the lapse would then lift the ban.
        let revision = shared.accounts.revision();
        if let Claim::NewMember { uid, name, .. } = claim {
            shared.check_name_free(uid, name)?;
        }
        let now = shared.now();
        let mut decided = shared
            .accounts
            .read(|accounts| decision::decide(accounts, request, person_hash, claim, now))?;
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
    let (name, sign_in) = shared.accounts.read(|accounts| {
        // A first sign-on on both sides of a partition sets two random passwords, and the nodes sign out the
        // devices of the later one. This device has used neither, so it names a time just after its own.
        let after = i64::from(accounts.has_random_password(uid));
        let sign_in = DeviceSignIn {
            at: accounts.next_sign_in(uid, now),
            password_at: accounts.password_at(uid).shifted(after),
        };
        (
            accounts.get(uid).and_then(|account| account.name.clone()),
            sign_in,
        )
    });
    let name =
        name.ok_or_else(|| Refusal::new(ErrorCode::NoSuchUser, "this account no longer exists"))?;
    let known = shared.lock_people().names.record(uid).cloned();
    let record = known.unwrap_or_else(|| UserRecord {
        uid: uid.clone(),
        name,
        claimed_at: now,
        last_seen: now,
    });
    shared.learn_of(record.clone());
    announce_device(
        shared,
        &DeviceRecord {
            uid: uid.clone(),
            signed_in_at: sign_in.at,
            last_seen: now,
            address: request.address.to_canonical().to_string(),
            name: device_name(request.device.as_deref().unwrap_or_default()),
            exposed: false,
        },
    );
    Ok(tokens::issue_token(
        shared,
        &shared.tokens,
        &record,
        sign_in,
    ))
}
