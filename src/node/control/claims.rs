//! The handlers for `chat import claim`.

use chat_protocol::Refusal;
use chat_protocol::accounts::UserRef;
use chat_protocol::control::{answer, request};
use chat_protocol::requests::Either;

use super::Session;
use crate::dispatch::imported_people;

pub(super) async fn people(
    session: &mut Session,
    _: request::ImportedPeople,
) -> Result<answer::ImportedPeople, Refusal> {
    let people = imported_people::imported_people(&session.shared);
    Ok(answer::ImportedPeople { people })
}

pub(super) async fn claim(
    session: &mut Session,
    request::Claim { person, by, days }: request::Claim,
) -> Result<Either<answer::Done, answer::Ticket>, Refusal> {
    let person = UserRef::parse(&person)?;
    let by = by.as_deref().map(UserRef::parse).transpose()?;
    let claiming = imported_people::claim(&session.shared, &person, by.as_ref(), days.unwrap_or(1));
    Ok(match claiming.await? {
        None => Either::First(answer::Done {}),
        Some(ticket) => Either::Second(answer::Ticket { ticket }),
    })
}

pub(super) async fn undo(
    session: &mut Session,
    request::UndoClaim { person }: request::UndoClaim,
) -> Result<answer::ClaimUndone, Refusal> {
    imported_people::undo_claim(&session.shared, &UserRef::parse(&person)?).await
}

pub(super) async fn obstacles(
    session: &mut Session,
    _: request::ClaimObstacles,
) -> Result<answer::ClaimObstacles, Refusal> {
    let external = session.shared.check_external_possible();
    let mail = session.shared.check_claims_mailable();
    Ok(answer::ClaimObstacles {
        external: external.err().map(|refusal| refusal.message),
        mail: mail.err().map(|refusal| refusal.message),
    })
}

pub(super) async fn mail(
    session: &mut Session,
    request::MailClaim { to, ticket }: request::MailClaim,
) -> Result<answer::Done, Refusal> {
    session.shared.mail_claim(&to, ticket).await?;
    Ok(answer::Done {})
}
