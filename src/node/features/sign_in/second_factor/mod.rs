//! Two-factor authentication: the requests `second_factor` and `second_factor_policy`.
//!
//! - `totp` makes and recognises codes.
//! - `checking` asks for one at a sign-in, and sees that it works once.
//! - `tokens` keeps out the devices that were not asked.

pub(super) mod checking;
pub(super) mod tokens;
mod totp;

use chat_protocol::accounts::UserRef;
use chat_protocol::fact::{Author, Change, Rank};
use chat_protocol::password::Password;
use chat_protocol::requests::{FactorAction, FactorPolicy, FactorStatus, Hidden};
use chat_protocol::{ErrorCode, Refusal, Uid, answer, request};

use self::checking::check;
use crate::features::people::end_access;
use crate::handler::{Actor, RequestContext, find_user, forbidden, wait_for_confirmations};
use crate::session::CodeExchange;
use crate::shared::{Shared, own_messages};

const FEATURE: &str = "two-factor authentication";

const TURNED_ON_NOTICE: &str = "Two-factor authentication is on for your account now. If that was not you, type `/signout all`, and \
    ask the operator to run `chat user reset-2fa` with your name.";

pub(super) const TURNED_OFF_NOTICE: &str = "Two-factor authentication was turned off for your account. If that was not you, \
    type `/signout all`, and then `/2fa on`.";

const RESET_NOTICE: &str = "The operator has reset two-factor authentication for your account, so your password alone signs \
    you in. Type `/2fa on` to set it up again. If you did not ask for the reset, tell the operator.";

/// Maximum names in the answer to `second_factor_policy`.
const NAMES_MAX: usize = 200;

/// Answers `second_factor`.
pub(super) async fn change(
    context: &RequestContext,
    request: request::SecondFactor,
) -> Result<answer::SecondFactor, Refusal> {
    let shared = &context.shared;
    let uid = &context.user.uid;
    Actor::of(context).require_password("use two-factor authentication")?;
    let mut setup = None;
    match request.action {
        None => {}
        Some(FactorAction::Begin) => {
            check_lacks_factor(shared, uid)?;
            let name = shared.accounts.read(|accounts| accounts.name_of(uid));
            setup = Some(checking::new_setup(shared, &name)?);
        }
        Some(FactorAction::On) => turn_on(context, request).await?,
        Some(FactorAction::Off)
            if shared
                .accounts
                .read(|accounts| accounts.second_factor(uid).is_none()) => {}
        Some(FactorAction::Off) => {
            let Hidden(code) = request.code.ok_or_else(|| missing("code"))?;
            check(shared, uid, &CodeExchange::with(code, None)).await?;
            end_access(
                shared,
                Author::Self_ { uid: uid.clone() },
                vec![removal(uid)],
            )
            .await?;
            tell(shared, uid, TURNED_OFF_NOTICE).await;
        }
    }
    let status = shared.accounts.read(|accounts| {
        let factor = accounts.second_factor(uid);
        FactorStatus {
            on: factor.is_some(),
            recovery_codes_left: factor.map_or(0, |factor| factor.recovery_codes_left() as u32),
            due: accounts.is_second_factor_due(uid),
            has_password: accounts.has_chosen_password(uid),
            setup,
        }
    });
    Ok(Box::new(status))
}

/// It needs the password, or a thief with a device could lock the member out.
async fn turn_on(context: &RequestContext, request: request::SecondFactor) -> Result<(), Refusal> {
    let from = context.address;
    let shared = &context.shared;
    let uid = &context.user.uid;
    let id = request.setup.ok_or_else(|| missing("setup"))?;
    let Hidden(code) = request.code.ok_or_else(|| missing("code"))?;
    // A client tells by the error code which of the two to ask for again.
    let of_code = |refusal: Refusal| match refusal.code {
        ErrorCode::BadPassword => Refusal {
            code: ErrorCode::BadToken,
            ..refusal
        },
        _ => refusal,
    };
    let mut changes = checking::enrolment(shared, uid, &id, &code).map_err(of_code)?;
    if shared
        .accounts
        .read(|accounts| accounts.has_chosen_password(uid))
    {
        let Hidden(password) = request.password.ok_or_else(|| missing("password"))?;
        context
            .check_current_password(Password::parse(&password)?, from)
            .await?;
    }
    let alone = shared.exclusive_change.lock().await;
    check_lacks_factor(shared, uid)?;
    if shared
        .accounts
        .read(|accounts| accounts.second_factor(uid).is_some())
    {
        changes.insert(0, removal(uid));
    }
    shared
        .decide(Author::Self_ { uid: uid.clone() }, "", changes)
        .await?;
    drop(alone);
    wait_for_confirmations(shared).await;
    tell(shared, uid, TURNED_ON_NOTICE).await;
    Ok(())
}

/// The change is made, so its answer does not fail with the notice.
pub(super) async fn tell(shared: &Shared, uid: &Uid, notice: &str) {
    let topic = format!("second factor {}", shared.now().0);
    if let Err(error) = own_messages::tell_member(shared, uid, &topic, notice).await {
        tracing::warn!(%uid, %error, "cannot notify a member that their second factor has changed");
    }
}

/// A factor whose seed has ended can be replaced.
fn check_lacks_factor(shared: &Shared, uid: &Uid) -> Result<(), Refusal> {
    if shared.accounts.read(|accounts| {
        accounts.second_factor(uid).is_some() && !accounts.is_second_factor_due(uid)
    }) {
        Err(forbidden(format!(
            "{FEATURE} is on already; for another phone, turn it off first"
        )))
    } else {
        Ok(())
    }
}

/// Answers `second_factor_policy`.
pub(crate) async fn second_factor_policy(
    shared: &Shared,
    actor: &Actor,
    request::SecondFactorPolicy { required, reset }: request::SecondFactorPolicy,
) -> Result<answer::SecondFactorPolicy, Refusal> {
    actor.require(
        Rank::Administrator,
        "see who uses two-factor authentication",
    )?;
    if let Some(user) = reset {
        reset_factor(shared, actor, &user).await?;
    }
    if let Some(on) = required {
        set_required(shared, actor, on).await?;
    }
    Ok(shared.accounts.read(|accounts| {
        let members = accounts
            .users()
            .filter(|(_, account)| !account.removed)
            .map(|(uid, _)| uid);
        let (with, others): (Vec<_>, Vec<_>) = members.partition(|uid| {
            accounts.second_factor(uid).is_some() && !accounts.is_second_factor_due(uid)
        });
        let without = others
            .into_iter()
            .filter(|uid| accounts.has_chosen_password(uid));
        let mut names: Vec<String> = without.map(|uid| accounts.name_of(uid)).collect();
        let without = names.len() as u32;
        names.sort_unstable();
        names.truncate(NAMES_MAX);
        FactorPolicy {
            required: accounts.second_factors.is_required,
            with: with.len() as u32,
            without,
            names,
        }
    }))
}

/// Administrators make reset links, so they must not be able to take the second factor too.
async fn reset_factor(shared: &Shared, actor: &Actor, user: &UserRef) -> Result<(), Refusal> {
    if actor.user.is_some() {
        return Err(forbidden(format!(
            "to reset {FEATURE}, run chat user reset-2fa NAME on a node's machine"
        )));
    }
    let (uid, name) = find_user(shared, user)?;
    if shared
        .accounts
        .read(|accounts| accounts.second_factor(&uid).is_none())
    {
        return Err(forbidden(format!("{name} has no {FEATURE}")));
    }
    end_access(shared, Author::Machine, vec![removal(&uid)]).await?;
    tell(shared, &uid, RESET_NOTICE).await;
    Ok(())
}

async fn set_required(shared: &Shared, actor: &Actor, on: bool) -> Result<(), Refusal> {
    actor.require(Rank::Owner, "require two-factor authentication")?;
    if on
        == shared
            .accounts
            .read(|accounts| accounts.second_factors.is_required)
    {
        return Ok(());
    }
    let change = Change::SecondFactorRequired { on };
    end_access(shared, actor.author(), vec![change]).await
}

pub(super) fn removal(uid: &Uid) -> Change {
    Change::SecondFactorRemoved { uid: uid.clone() }
}

fn missing(field: &str) -> Refusal {
    Refusal::field(field, "is missing")
}
