//! The handlers for checkups, outgoing webhooks, single sign-on, and the other work of an operator.

use chat_protocol::Refusal;
use chat_protocol::accounts::UserRef;
use chat_protocol::control::{answer, request};

use super::Session;
use crate::jobs::forwarding;
use crate::{dispatch, stats};

pub(super) async fn checkup(
    session: &mut Session,
    _: request::Checkup,
) -> Result<answer::Checkup, Refusal> {
    Ok(Box::new(stats::checkup(&session.shared).await))
}

pub(super) async fn owner_link(
    session: &mut Session,
    _: request::OwnerLink,
) -> Result<answer::Ticket, Refusal> {
    let ticket = dispatch::owner_link(&session.shared).await?;
    Ok(answer::Ticket { ticket })
}

pub(super) async fn forward(
    session: &mut Session,
    request::Forward {
        name,
        room,
        url,
        word,
        allow,
    }: request::Forward,
) -> Result<answer::Forwarding, Refusal> {
    let secret = forwarding::create(&session.shared, name, room, url, word, allow).await?;
    Ok(answer::Forwarding { secret })
}

pub(super) async fn end_forward(
    session: &mut Session,
    request::EndForward { name }: request::EndForward,
) -> Result<answer::Done, Refusal> {
    forwarding::end(&session.shared, name).await?;
    Ok(answer::Done {})
}

pub(super) async fn forwards(
    session: &mut Session,
    _: request::Forwards,
) -> Result<answer::Forwards, Refusal> {
    let forwards = forwarding::list(&session.shared, &session.problems);
    Ok(answer::Forwards { forwards })
}

pub(super) async fn sign_ons(
    session: &mut Session,
    _: request::SignOns,
) -> Result<answer::SignOns, Refusal> {
    let links = dispatch::sign_on_links(&session.shared);
    Ok(answer::SignOns { links })
}

pub(super) async fn unlink(
    session: &mut Session,
    request::Unlink { user }: request::Unlink,
) -> Result<answer::Unlinked, Refusal> {
    dispatch::unlink(&session.shared, &UserRef::parse(&user)?).await?;
    Ok(answer::Unlinked { user })
}

pub(super) async fn move_issuer(
    session: &mut Session,
    request::MoveIssuer { from, to }: request::MoveIssuer,
) -> Result<answer::IssuerMoved, Refusal> {
    dispatch::move_issuer(&session.shared, &from, &to).await
}

pub(super) async fn end_access(
    session: &mut Session,
    request::EndAccess { dry_run }: request::EndAccess,
) -> Result<answer::AccessEnded, Refusal> {
    dispatch::end_everybodys(&session.shared, dry_run).await
}

pub(super) async fn test_mail(
    session: &mut Session,
    request::TestMail { to }: request::TestMail,
) -> Result<answer::Done, Refusal> {
    session.shared.send_test_mail(&to).await?;
    Ok(answer::Done {})
}

pub(super) async fn confirm_time(
    session: &mut Session,
    request::ConfirmTime { time }: request::ConfirmTime,
) -> Result<answer::Done, Refusal> {
    session.shared.confirm_time(time)?;
    Ok(answer::Done {})
}
