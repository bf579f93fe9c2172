//! A member's calendar link, `calendar/UID.SECRET.ics`: its forms, its action, and the check of its token.

use chat_protocol::admin::{Action, Credential, Form, Table};
use chat_protocol::fact::{Author, Change};
use chat_protocol::version::WITH_CALENDARS;
use chat_protocol::{ErrorCode, Refusal, Uid};

use crate::handler::admin::{Admin, Attempt, Outcome, invalid, report, unconfirmed_line};
use crate::handler::{random_uid, wait_for_confirmations};
use crate::shared::Shared;

const EXPLANATION: &str = "Subscribe to this URL in your calendar program. It has your shifts of all rotations, and follows swaps.\n\
    Everybody who has the URL can see your shifts. Some programs, such as Google Calendar, take up to a day to show a change.";

/// Offers the link to the people who have shifts, or a link already.
pub(in crate::features::paging) fn add_forms(
    admin: &Admin<'_>,
    table: &mut Table,
    has_shifts: bool,
) {
    let has_link = (admin.actor.uid()).is_some_and(|uid| token_of(admin.shared, uid).is_some());
    let form = |label, replace| Form::new(label, &Action::CalendarLink { replace });
    if has_shifts || has_link {
        table.actions.push(form("Calendar link", false));
    }
    if has_link {
        table.actions.push(form("Replace calendar link", true));
    }
}

/// Creates the link if there is none.
pub(crate) async fn show(attempt: &Attempt<'_>, replaces: bool) -> Outcome {
    let shared = attempt.admin.shared;
    let uid = attempt.admin.actor.uid().ok_or_else(|| {
        invalid(
            "a calendar link belongs to a person: sign in with `chat login`, and add --chat NAME",
        )
    })?;
    attempt.require_secure()?;
    if token_of(shared, uid).is_none() {
        // An older node would not revoke the link when somebody secures the account there.
        shared
            .check_upgraded(WITH_CALENDARS, "a calendar link")
            .await?;
    }
    let alone = shared.exclusive_change.lock().await;
    let has_link = token_of(shared, uid).is_some();
    if has_link && replaces {
        attempt.confirm(
            "Replace calendar link",
            "The current link will stop working, so you have to subscribe again in each calendar program.",
        )?;
    }
    let mut text = EXPLANATION.to_owned();
    if replaces || !has_link {
        let change = Change::CalendarLink {
            uid: uid.clone(),
            salt: Some(random_uid()?.to_string()),
        };
        let author = Author::Self_ { uid: uid.clone() };
        shared.decide(author, "", vec![change]).await?;
        drop(alone);
        text += &unconfirmed_line(&wait_for_confirmations(shared).await);
    }
    let token = token_of(shared, uid).ok_or_else(|| {
        let message = "the link was revoked at the same moment: try again";
        Refusal::new(ErrorCode::Unavailable, message)
    })?;
    let file = format!("{token}.ics");
    let path = format!("calendar/{file}");
    let mut shown = report(text);
    shown.credentials.push(Credential {
        label: "Calendar link".to_owned(),
        value: file,
        url: shared.public_url().map(|url| format!("{url}{path}")),
        path: Some(path),
    });
    Ok(shown)
}

/// The error is the same whether the person exists or not.
pub(super) fn owner_of(shared: &Shared, token: &str) -> Result<Uid, Refusal> {
    let owner = token.split_once('.').and_then(|(uid, secret)| {
        let uid = Uid::parse(uid).ok()?;
        let expected = (shared.accounts).read(|accounts| accounts.calendar_secret(&uid))?;
        (blake3::Hash::from_hex(secret).ok()? == expected).then_some(uid)
    });
    owner.ok_or_else(|| {
        let message = "this calendar link is incomplete, or was replaced or revoked: type /oncall in the chat for yours";
        Refusal::new(ErrorCode::Forbidden, message)
    })
}

fn token_of(shared: &Shared, uid: &Uid) -> Option<String> {
    let secret = (shared.accounts).read(|accounts| accounts.calendar_secret(uid))?;
    Some(format!("{uid}.{secret}"))
}
