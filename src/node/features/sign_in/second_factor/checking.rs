//! Asks for a code where a password alone must not be enough, and checks it.

use std::time::Duration;

use chat_protocol::fact::{Author, Change, Fact, UsedCode};
use chat_protocol::requests::FactorSetup;
use chat_protocol::time::{DAY, micros};
use chat_protocol::{ErrorCode, NameKey, Refusal, Uid, UserName};
use tokio::time::{Instant, sleep};

use super::totp::{self, CODE_CHARS, Enrolment, RECOVERY_CODES};
use crate::accounts::facts::SecondFactor;
use crate::features::sign_in::limits::{begin_sign_in, end_sign_in, has_used_free_tries};
use crate::handler::{random_code, wait_for_confirmations};
use crate::session::CodeExchange;
use crate::shared::{Shared, own_messages};

/// How long a node waits for the facts that the others have announced, and the pause between two looks.
const FETCH_WAIT: Duration = Duration::from_secs(1);
const FETCH_POLL: Duration = Duration::from_millis(20);

const GUESSES_NOTICE: &str = "Somebody has typed many wrong codes of two-factor authentication for your account. If that \
    was not you, they have your password, a reset link or one of your devices: type `/signout all`.";

/// Checks a person who has shown a password or a link. Returns the changes that set up a factor which the chat requires.
///
/// # Errors
/// `bad_password`, with a question in `exchange`; `rate_limited`.
pub(crate) async fn at_sign_in(
    shared: &Shared,
    uid: &Uid,
    name: &UserName,
    exchange: &CodeExchange,
) -> Result<Vec<Change>, Refusal> {
    let must_set_up = shared.accounts.read(|accounts| {
        accounts.second_factors.is_required && accounts.second_factor(uid).is_none()
    });
    if !must_set_up {
        return check(shared, uid, exchange).await.map(|()| Vec::new());
    }
    if let Some((code, Some(id))) = exchange.take_code() {
        return enrolment(shared, uid, &id, &code).inspect_err(|_| exchange.ask(None));
    }
    exchange.ask(Some(new_setup(shared, name.as_str())?));
    Err(refused(
        "this chat requires two-factor authentication: set it up in the web app or the terminal client",
    ))
}

/// Takes the code of the user's second factor, if they have one.
///
/// # Errors
/// `bad_password`, with a question in `exchange`; `rate_limited`.
pub(crate) async fn check(
    shared: &Shared,
    uid: &Uid,
    exchange: &CodeExchange,
) -> Result<(), Refusal> {
    let Some(factor) = shared
        .accounts
        .read(|accounts| accounts.second_factor(uid).cloned())
    else {
        return Ok(());
    };
    let checked = match exchange.take_code() {
        Some((typed, _)) => spend(shared, uid, &factor, &typed).await,
        None => Err(refused(
            "this account has two-factor authentication: enter the code from the authenticator app, or a recovery \
             code; IRC and scripts sign in with a token",
        )),
    };
    if checked
        .as_ref()
        .is_err_and(|refusal| refusal.code == ErrorCode::BadPassword)
    {
        exchange.ask(None);
    }
    checked
}

async fn spend(
    shared: &Shared,
    uid: &Uid,
    factor: &SecondFactor,
    typed: &str,
) -> Result<(), Refusal> {
    // No name has this key. A new password does not end the wait, and a new factor does.
    let guesses = NameKey::from(format!("={uid} {}", factor.salt));
    if let Err(limit) = begin_sign_in(shared, &guesses) {
        let seconds = limit.retry_after_ms.unwrap_or_default().div_ceil(1000);
        let message = format!("too many wrong codes; try again in {seconds} s");
        return Err(Refusal { message, ..limit });
    }
    let key = shared
        .accounts
        .read(|accounts| accounts.secrets.seed_key(&factor.made));
    let code = key.and_then(|key| totp::find_step(&key, &factor.salt, typed, shared.now()));
    let Some(code) =
        code.or_else(|| totp::find_recovery_code(&factor.salt, &factor.recovery, typed))
    else {
        if has_used_free_tries(shared, &guesses) {
            let topic = format!("guesses {}", shared.now().0 / micros(DAY));
            own_messages::tell_member(shared, uid, &topic, GUESSES_NOTICE).await?;
        }
        return Err(refused(match key {
            Some(_) => "that code is wrong; if the next one is too, check the clock of the phone",
            None => {
                "your authenticator app's codes stopped working when the chat's secret was rotated: enter a recovery code, or ask the operator"
            }
        }));
    };
    let used = || refused("that code was used already: each works once, so take the next one");
    if factor.first_use(&code).is_some() {
        return Err(used());
    }
    let fact = shared
        .decide(Author::Machine, "", vec![use_of(uid, code.clone())])
        .await?;
    if !is_first_use(shared, uid, &code, &fact).await {
        return Err(used());
    }
    end_sign_in(shared, &guesses);
    Ok(())
}

/// A node that confirms this use has announced any other that it made before, so both nodes name the same first one.
async fn is_first_use(shared: &Shared, uid: &Uid, code: &UsedCode, fact: &Fact) -> bool {
    wait_for_confirmations(shared).await;
    let until = Instant::now() + FETCH_WAIT;
    while shared
        .replicator()
        .has_facts_of_peers(&shared.accounts.held())
        == Some(false)
        && Instant::now() < until
    {
        sleep(FETCH_POLL).await;
    }
    shared.accounts.read(|accounts| {
        let first = accounts
            .second_factor(uid)
            .and_then(|factor| factor.first_use(code));
        first.is_some_and(|first| first.position() == fact.position())
    })
}

pub(super) fn new_setup(shared: &Shared, name: &str) -> Result<FactorSetup, Refusal> {
    let recovery = (0..RECOVERY_CODES).map(|_| random_code(CODE_CHARS));
    let recovery = recovery.collect::<Result<Vec<_>, _>>()?;
    let key = shared.config.secret.seed_key();
    let team = shared.team_name();
    let issuer = team.as_deref().unwrap_or("chat");
    Ok(totp::setup(
        &key,
        &random_code(CODE_CHARS)?,
        &recovery,
        issuer,
        name,
    ))
}

/// Returns the changes that give the user the factor of the setup `id`, if the code shows that their app has it.
pub(super) fn enrolment(
    shared: &Shared,
    uid: &Uid,
    id: &str,
    typed: &str,
) -> Result<Vec<Change>, Refusal> {
    let key = shared.config.secret.seed_key();
    let Enrolment { salt, recovery } = Enrolment::parse(&key, id)
        .ok_or_else(|| Refusal::field("setup", "is not the id of a setup"))?;
    let code = totp::find_step(&key, &salt, typed, shared.now());
    let code = code.ok_or_else(|| refused("that is not the code which the app shows for this QR code; check the clock of the phone"))?;
    let factor = Change::SecondFactor {
        uid: uid.clone(),
        salt,
        recovery,
    };
    Ok(vec![factor, use_of(uid, code)])
}

fn use_of(uid: &Uid, code: UsedCode) -> Change {
    let uid = uid.clone();
    Change::SecondFactorUsed { uid, code }
}

fn refused(message: &str) -> Refusal {
    Refusal::new(ErrorCode::BadPassword, message)
}
