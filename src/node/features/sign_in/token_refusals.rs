//! Tells a device whether its token is revoked, or whether this node merely cannot judge it.

use chat_protocol::requests::restore::Restore;
use chat_protocol::{ErrorCode, Refusal, Ts};

use crate::accounts::facts::SignedOut;
use crate::accounts::tokens::{TOKEN_VALID, TokenUser};
use crate::shared::{Shared, catching_up, timekeeping};

/// A client whose token this node cannot judge may try again after this many milliseconds.
const UNJUDGED_TOKEN_RETRY_MS: u64 = 1000;

const UNKNOWN_ACCOUNT: &str = "this server does not know your account: it may have started with an empty data folder, or from an old backup";

/// Adds `retry_after_ms` to the refusal of a token, unless this chat has revoked the token or it has expired. Clients then
/// keep the token and their offline copy. `user` is `None` if another secret has signed the token.
pub(super) fn unless_revoked(
    shared: &Shared,
    user: Option<&TokenUser>,
    refusal: Refusal,
) -> Refusal {
    let unjudged = |refusal| Refusal {
        retry_after_ms: Some(UNJUDGED_TOKEN_RETRY_MS),
        ..refusal
    };
    let Some(user) = user else {
        return unjudged(refusal);
    };
    let (has_no_account, removed_at) = shared.accounts.read(|accounts| {
        let verdict = accounts.check_device(&user.uid, user.sign_in);
        (
            accounts.is_guest(&user.uid) && matches!(verdict, Ok(()) | Err(SignedOut::Closed)),
            accounts
                .get(&user.uid)
                .and_then(|account| account.removed_at),
        )
    });
    let is_lost_in_restore = || {
        let has_lost_token =
            |restore: &Restore| (restore.backup_at..restore.restored_at).contains(&user.issued_at);
        catching_up::serves_backup(shared)
            || catching_up::unrecorded_restore(shared).is_some()
            || shared
                .accounts
                .read(|accounts| accounts.team.restores.iter().any(has_lost_token))
    };
    let is_unseen_guest = || {
        shared.lock_people().names.last_seen(&user.uid).is_none()
            && shared.now().since(user.issued_at) <= TOKEN_VALID
    };
    match refusal.code {
        ErrorCode::BadToken if has_no_account && user.sign_in.password_at > Ts(0) => {
            unjudged(Refusal::new(ErrorCode::BadToken, UNKNOWN_ACCOUNT))
        }
        ErrorCode::BadToken if has_no_account && is_unseen_guest() => unjudged(refusal),
        // The token is younger than the ban, so the ban was lifted after the backup.
        ErrorCode::Forbidden
            if removed_at.is_some_and(|at| at < user.issued_at) && is_lost_in_restore() =>
        {
            unjudged(refusal)
        }
        ErrorCode::Forbidden if timekeeping::has_expired_by_doubtful_time(shared, &user.uid) => {
            unjudged(refusal)
        }
        _ => refusal,
    }
}
