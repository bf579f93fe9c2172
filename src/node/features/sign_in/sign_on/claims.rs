//! Finds out who a person is who signs on for the first time. A name or a mail address never decides that, because many
//! providers let people choose them. Only the operator can let a verified address claim an imported person.

use std::net::IpAddr;

use chat_protocol::bridge::asks::{SignOn, SignOnAnswer, SignOnChoice};
use chat_protocol::cluster_secret::Secret;
use chat_protocol::fact::{ImportedPerson, PasswordHash};
use chat_protocol::password::Password;
use chat_protocol::{ErrorCode, Refusal, Ts, Uid, UserName};

use crate::accounts::facts::{self, Accounts};
use crate::features::sign_in::login::{check_device, check_password};
use crate::features::sign_in::password::when_queue_has_room;
use crate::features::sign_in::second_factor::checking;
use crate::handler::random_code;
use crate::online::names::new_uid;
use crate::session::CodeExchange;
use crate::shared::Shared;

/// Characters of the password that nobody knows.
const RANDOM_PASSWORD_CHARS: usize = 32;

/// The user who a person has proved to be.
pub(super) enum Claim {
    Linked(Uid),
    /// The person knows the member's password, which was set at `password_at`.
    Member {
        uid: Uid,
        password_at: Ts,
    },
    /// A new user or a guest. In the facts, only a password makes a member, so `hash` is that of a random one.
    NewMember {
        uid: Uid,
        name: UserName,
        hash: PasswordHash,
    },
}

/// Returns the name that the web app offers to an unknown person.
pub(super) fn proposal(
    shared: &Shared,
    request: &SignOn,
    imported: Option<&ImportedPerson>,
) -> SignOnAnswer {
    let (uid, name) = match imported {
        Some(person) => (person.uid.clone(), Some(person.name.clone())),
        None => (uid_of_new(shared, request), proposed_name(&request.name)),
    };
    let is_taken = |name| shared.check_name_free(&uid, name).is_err();
    SignOnAnswer::New {
        taken: name.as_ref().is_some_and(is_taken),
        name: name.as_ref().map(ToString::to_string).unwrap_or_default(),
    }
}

/// Checks the person's choice. A new member becomes the `imported` person.
///
/// # Errors
/// `bad_name`, `name_taken`, `bad_password`, `bad_token`, `forbidden`, `rate_limited`.
pub(super) async fn verify(
    shared: &Shared,
    request: &SignOn,
    choice: &SignOnChoice,
    exchange: &CodeExchange,
    imported: Option<&ImportedPerson>,
) -> Result<Claim, Refusal> {
    let from = request.address;
    let (uid, name) = match choice {
        SignOnChoice::Password { name, password, .. } => {
            let name = UserName::parse(name)?;
            let password = Password::parse(password)?;
            let member = check_password(shared, name, password, from).await?;
            let uid = member.uid;
            let password_at = member.password_at;
            if shared.accounts.read(|accounts| {
                accounts.second_factors.is_required && accounts.second_factor(&uid).is_none()
            }) {
                let message = "this chat requires two-factor authentication: sign in with your password and \
                    set it up first, then link the account";
                return Err(Refusal::new(ErrorCode::Forbidden, message));
            }
            checking::check(shared, &uid, exchange).await?;
            return Ok(Claim::Member { uid, password_at });
        }
        SignOnChoice::Guest { token } => guest_of(shared, token)?,
        SignOnChoice::Name { name } => {
            let uid =
                imported.map_or_else(|| uid_of_new(shared, request), |person| person.uid.clone());
            (uid, UserName::parse(name)?)
        }
    };
    shared.check_name_free(&uid, &name)?;
    let hash = random_password(shared, from).await?;
    Ok(Claim::NewMember { uid, name, hash })
}

/// Refuses a member's token, because a stolen one would become a lasting key.
fn guest_of(shared: &Shared, token: &str) -> Result<(Uid, UserName), Refusal> {
    let last_seen = |uid: &Uid| shared.lock_people().names.last_seen(uid);
    let user = shared.tokens.check(token, shared.now(), last_seen)?;
    if !shared
        .accounts
        .read(|accounts| accounts.is_guest(&user.uid))
    {
        let message = "this token is a member's: give that member's name and password";
        return Err(Refusal::new(ErrorCode::BadToken, message));
    }
    let user = check_device(shared, user)?;
    let name = shared.lock_people().name(&user.uid).cloned();
    Ok((user.uid, name.unwrap_or(user.name)))
}

/// Returns the id of a new member. It follows from the person, so both sides of a partition make the same user. After an
/// unlink or an erasure the first id is used, and the next one counts.
fn uid_of_new(shared: &Shared, request: &SignOn) -> Uid {
    let key = shared.config.secret.sign_on_key();
    let uid_of = |earlier: u32| {
        // Neither text has a line end.
        let person = format!("{}\n{}\n{earlier}", request.issuer, request.subject);
        let mut bytes = [0; 8];
        bytes.copy_from_slice(&blake3::keyed_hash(&key, person.as_bytes()).as_bytes()[..8]);
        new_uid(bytes)
    };
    let is_used = |accounts: &Accounts, earlier| !accounts.is_guest(&uid_of(earlier));
    let earlier = shared
        .accounts
        .read(|accounts| (0..u32::MAX).find(|earlier| !is_used(accounts, *earlier)));
    uid_of(earlier.unwrap_or_default())
}

/// Returns a hash that recognises the person, but names them only to somebody who has the cluster's secret.
pub(super) fn person_hash(secret: &Secret, issuer: &str, subject: &str) -> String {
    facts::person_hash(&secret.sign_on_key(), issuer, subject)
}

async fn random_password(shared: &Shared, from: IpAddr) -> Result<PasswordHash, Refusal> {
    let password = Password::parse(random_code(RANDOM_PASSWORD_CHARS)?.as_str())?;
    when_queue_has_room(|| shared.sign_in().passwords.hash(password.clone(), from)).await
}

/// Makes a user's name of a name or a mail address at the provider.
fn proposed_name(at_provider: &str) -> Option<UserName> {
    let local = at_provider.split('@').next()?.trim();
    let as_it_is = UserName::parse(local).ok();
    as_it_is.or_else(|| UserName::propose(local))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_at_the_provider_becomes_a_valid_name_or_none() {
        let proposed = |text: &str| proposed_name(text).map(|name| name.to_string());
        for (at_provider, name) in [
            ("Alice", "Alice"),
            ("alice@example.org", "alice"),
            ("Jürgen Müller", "jürgen.müller"),
            ("bob+chat@example.org", "bob.chat"),
            ("Pat O'Brien", "pat.obrien"),
        ] {
            assert_eq!(proposed(at_provider).as_deref(), Some(name));
        }
        for at_provider in ["", "@example.org", " + ", &"x".repeat(100)] {
            assert_eq!(proposed(at_provider), None);
        }
    }
}
