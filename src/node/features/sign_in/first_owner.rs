//! `become_owner`: somebody who is in the chat already uses the owner's link, and keeps their account.

use chat_protocol::accounts::TicketCode;
use chat_protocol::{ErrorCode, Refusal, answer, request};

use super::tickets::{find, grant};
use crate::handler::RequestContext;

pub(super) async fn become_owner(
    context: &RequestContext,
    request::BecomeOwner { ticket }: request::BecomeOwner,
) -> Result<answer::Done, Refusal> {
    let shared = &context.shared;
    let uid = &context.user.uid;
    if !shared.accounts.read(|accounts| accounts.is_member(uid)) {
        return Err(Refusal::new(
            ErrorCode::Forbidden,
            "set a password first: an owner needs one",
        ));
    }
    let _alone = shared.exclusive_change.lock().await;
    // Short codes get the same answer whether they exist or not, because nothing limits the guesses here.
    let found = find(shared, &TicketCode::parse(&ticket.0)?)
        .ok()
        .filter(|(id, _)| id.is_of_owner_link());
    let (id, _) = found.ok_or_else(|| {
        Refusal::new(
            ErrorCode::Forbidden,
            "this is not the owner's link, or it was used or has expired",
        )
    })?;
    let mut changes = Vec::new();
    let by = grant(shared, &id, uid, None, &mut changes);
    shared.decide(by, "", changes).await?;
    Ok(answer::Done {})
}
