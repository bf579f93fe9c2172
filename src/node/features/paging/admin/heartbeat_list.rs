//! An app's heartbeat, for the list of apps.

use chat_protocol::admin::FieldKind::Text;
use chat_protocol::admin::{Action, Cell, Form};
use chat_protocol::health::units::duration;
use chat_protocol::register::Register;
use chat_protocol::{Refusal, Uid};

use super::fields::duration_text;
use crate::features::paging::on_call::silent_since;
use crate::handler::admin::Admin;

/// Returns `None` if no heartbeat has come and none is expected.
pub(crate) async fn describe(admin: &Admin<'_>, app: &Uid) -> Result<Option<Cell>, Refusal> {
    let shared = admin.shared;
    let register = Register::last_beat(app);
    let last = shared
        .store
        .read(move |reader| reader.or_empty(reader.register(&register)))
        .await?
        .time();
    let seconds_since = |time| shared.now().since(time).as_secs();
    let heard = (last.0 > 0).then(|| format!("last heard {} ago", duration(seconds_since(last))));
    let Some(expected) = shared
        .accounts
        .read(|accounts| accounts.heartbeats.get(app).cloned())
    else {
        return Ok(heard.map(|text| Cell::text(text + ", not expected")));
    };
    let text = format!(
        "{}, expected every {}",
        heard.as_deref().unwrap_or("never heard"),
        duration_text(expected.every_s)
    );
    Ok(Some(
        if seconds_since(silent_since(&expected, last, shared.now())) >= expected.every_s.into() {
            Cell::warning(format!("overdue: {text}"))
        } else {
            Cell::text(text)
        },
    ))
}

pub(crate) fn form(admin: &Admin<'_>, app: &Uid, name: String) -> Form {
    let expected = admin
        .shared
        .accounts
        .read(|accounts| accounts.heartbeats.get(app).cloned());
    let (every, urgent) = expected
        .map(|expectation| {
            (
                duration_text(expectation.every_s),
                admin.paged_names(&expectation).join(", "),
            )
        })
        .unwrap_or_default();
    Form::new(
        "Expect heartbeats",
        &Action::ExpectHeartbeat {
            name,
            every,
            urgent,
        },
    )
    .with(
        Text.field("every", "Page after a silence of")
            .hint("Such as 5m, or 25h for a nightly job, or off")
            .choices(["off"]),
    )
    .with(
        Text.field("urgent", "Groups or people to page")
            .hint("Such as oncall"),
    )
}
