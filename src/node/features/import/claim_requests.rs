//! The handlers for `chat import claim`.

use chat_protocol::Refusal;
use chat_protocol::accounts::UserRef;
use chat_protocol::control::{answer, request};
use chat_protocol::requests::Either;

use super::people::{claims, overview};
use crate::features::{notifications, people};
use crate::handler::OperatorSession;

pub(super) async fn people(
    session: &mut OperatorSession,
    _: request::ImportedPeople,
) -> Result<answer::ImportedPeople, Refusal> {
    let people = overview::imported_people(&session.shared);
    Ok(answer::ImportedPeople { people })
}

pub(super) async fn claim(
    session: &mut OperatorSession,
    request::Claim { person, by, days }: request::Claim,
) -> Result<Either<answer::Done, answer::Ticket>, Refusal> {
    let person = UserRef::parse(&person)?;
    let by = by.as_deref().map(UserRef::parse).transpose()?;
    let claiming = claims::claim(&session.shared, &person, by.as_ref(), days.unwrap_or(1));
    Ok(match claiming.await? {
        None => Either::First(answer::Done {}),
        Some(ticket) => Either::Second(answer::Ticket { ticket }),
    })
}

pub(super) async fn undo(
    session: &mut OperatorSession,
    request::UndoClaim { person }: request::UndoClaim,
) -> Result<answer::ClaimUndone, Refusal> {
    claims::undo_claim(&session.shared, &UserRef::parse(&person)?).await
}

pub(super) async fn obstacles(
    session: &mut OperatorSession,
    _: request::ClaimObstacles,
) -> Result<answer::ClaimObstacles, Refusal> {
    let external = people::check_external_possible(&session.shared);
    let mail = notifications::check_claims_mailable(&session.shared);
    Ok(answer::ClaimObstacles {
        external: external.err().map(|refusal| refusal.message),
        mail: mail.err().map(|refusal| refusal.message),
    })
}

pub(super) async fn mail(
    session: &mut OperatorSession,
    request::MailClaim { to, ticket }: request::MailClaim,
) -> Result<answer::Done, Refusal> {
    notifications::mail_claim(&session.shared, &to, ticket).await?;
    Ok(answer::Done {})
}
