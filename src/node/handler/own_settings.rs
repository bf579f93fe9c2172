//! Checks and stores the changes that users make to their own settings.

use chat_protocol::fact::{Author, Change};
use chat_protocol::{ErrorCode, Refusal};

use super::context::RequestContext;

pub(crate) async fn decide_own_settings(
    context: &RequestContext,
    change: Change,
    what: &str,
) -> Result<(), Refusal> {
    check_member(context, what)?;
    let shared = &context.shared;
    let uid = context.user.uid.clone();
    let by = Author::Self_ { uid };
    shared.decide(by, "", vec![change]).await.map(drop)
}

pub(crate) fn check_member(context: &RequestContext, what: &str) -> Result<(), Refusal> {
    let accounts = &context.shared.accounts;
    if accounts.read(|accounts| accounts.is_guest(&context.user.uid)) {
        let message = format!("set a password first: only an account can have {what}");
        return Err(Refusal::new(ErrorCode::Forbidden, message));
    }
    Ok(())
}

pub(crate) fn check_secure(context: &RequestContext, what: &str) -> Result<(), Refusal> {
    let message = || format!("{what} are saved only over an encrypted connection");
    if context.is_secure {
        Ok(())
    } else {
        Err(Refusal::new(ErrorCode::Forbidden, message()))
    }
}
