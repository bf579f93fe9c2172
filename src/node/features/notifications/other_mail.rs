//! Sends the mails that are no notifications: the operator's test, and the links of `chat import claim`.

use chat_protocol::accounts::TicketInfo;
use chat_protocol::control::{answer, request};
use chat_protocol::{ErrorCode, Refusal};
use jiff::tz::TimeZone;

use super::content::Content;
use super::delivery::mail::{check_mail_address, send_now};
use super::options::MailOptions;
use crate::handler::OperatorSession;
use crate::shared::Shared;

/// Tries the mail settings for the operator, who may see all that the server says.
async fn send_test_mail(shared: &Shared, to: &str) -> Result<(), Refusal> {
    let options = required_mail_options(shared)?;
    send_now(options, &check_mail_address(to)?, &Content::MailTest)
        .await
        .map_err(unavailable)
}

/// Checks that the node can mail the links of `chat import claim`.
pub(crate) fn check_claims_mailable(shared: &Shared) -> Result<&MailOptions, Refusal> {
    let options = required_mail_options(shared)?;
    let no_public_url = || {
        unavailable(
            "a link needs the web app's address: start the bridge with --public-url".to_owned(),
        )
    };
    shared
        .public_url()
        .map(|_| options)
        .ok_or_else(no_public_url)
}

pub(crate) async fn mail_claim(
    shared: &Shared,
    to: &str,
    ticket: TicketInfo,
) -> Result<(), Refusal> {
    let options = check_claims_mailable(shared)?;
    let content = Content::Claim {
        team: shared.team_name(),
        name: ticket.user.unwrap_or_default(),
        link: ticket.url.unwrap_or_default(),
        until: ticket.expires.format(&TimeZone::UTC, "%Y-%m-%d %H:%M UTC"),
    };
    send_now(options, &check_mail_address(to)?, &content)
        .await
        .map_err(unavailable)
}

fn required_mail_options(shared: &Shared) -> Result<&MailOptions, Refusal> {
    let message = "this node sends no mail: it needs --smtp and --mail-from, and no --no-push";
    mail_options(shared).ok_or_else(|| unavailable(message.to_owned()))
}

pub(super) fn mail_options(shared: &Shared) -> Option<&MailOptions> {
    let options = shared.notifications().options();
    options.mail.as_ref().filter(|_| !options.is_off)
}

fn unavailable(message: String) -> Refusal {
    Refusal::new(ErrorCode::Unavailable, message)
}

pub(super) async fn test_mail(
    session: &mut OperatorSession,
    request::TestMail { to }: request::TestMail,
) -> Result<answer::Done, Refusal> {
    send_test_mail(&session.shared, &to).await?;
    Ok(answer::Done {})
}
