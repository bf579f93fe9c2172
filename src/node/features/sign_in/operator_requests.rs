//! The handlers of the operator's requests about single sign-on, the owner's link, and signing everybody out.

use chat_protocol::Refusal;
use chat_protocol::accounts::UserRef;
use chat_protocol::control::{answer, request};

use super::sign_on::links;
use super::{sign_out_all, team_links};
use crate::handler::OperatorSession;

pub(super) async fn owner_link(
    session: &mut OperatorSession,
    _: request::OwnerLink,
) -> Result<answer::Ticket, Refusal> {
    let ticket = team_links::owner_link(&session.shared).await?;
    Ok(answer::Ticket { ticket })
}

pub(super) async fn sign_ons(
    session: &mut OperatorSession,
    _: request::SignOns,
) -> Result<answer::SignOns, Refusal> {
    let links = links::sign_on_links(&session.shared);
    Ok(answer::SignOns { links })
}

pub(super) async fn unlink(
    session: &mut OperatorSession,
    request::Unlink { user }: request::Unlink,
) -> Result<answer::Unlinked, Refusal> {
    links::unlink(&session.shared, &UserRef::parse(&user)?).await?;
    Ok(answer::Unlinked { user })
}

pub(super) async fn move_issuer(
    session: &mut OperatorSession,
    request::MoveIssuer { from, to }: request::MoveIssuer,
) -> Result<answer::IssuerMoved, Refusal> {
    links::move_issuer(&session.shared, &from, &to).await
}

pub(super) async fn end_access(
    session: &mut OperatorSession,
    request::EndAccess { dry_run }: request::EndAccess,
) -> Result<answer::AccessEnded, Refusal> {
    sign_out_all::sign_out_everybody(&session.shared, dry_run).await
}
