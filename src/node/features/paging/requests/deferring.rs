//! The requests `snooze` and `hand_over`.

use chat_protocol::times::parse_future_time;
use chat_protocol::zones::find_zone;
use chat_protocol::{ErrorCode, Refusal, Ts, Uid, answer, request};
use jiff::tz::TimeZone;

use super::listing::answer;
use crate::features::mentions;
use crate::features::paging::on_call::NEVER;
use crate::handler::{RequestContext, RequestError};
use crate::shared::Shared;

pub(crate) async fn snooze(
    context: &RequestContext,
    request::Snooze { id, until, zone }: request::Snooze,
) -> Result<answer::UrgentMessages, RequestError> {
    let shared = &context.shared;
    let uid = &context.user.uid;
    let stored = || {
        find_zone(
            &shared
                .accounts
                .read(|accounts| accounts.settings(uid).zone)?,
        )
    };
    let zone = zone.map(|zone| zone.resolve()).or_else(stored);
    let until = parse_end(&until, &zone.unwrap_or(TimeZone::UTC), shared.now())?;
    let page = shared.paging().snooze(&id, uid, until).await?;
    answer(context, vec![page]).await
}

pub(crate) async fn hand_over(
    context: &RequestContext,
    request::HandOver { id, to }: request::HandOver,
) -> Result<answer::UrgentMessages, RequestError> {
    let shared = &context.shared;
    let uid = &context.user.uid;
    shared.paging().deferrable(&id, uid).await?;
    let to = find_receiver(shared, uid, &to)?;
    let page = shared.paging().hand_page_over(&id, uid, &to).await?;
    answer(context, vec![page]).await
}

pub(in crate::features::paging) fn parse_end(
    typed: &str,
    zone: &TimeZone,
    now: Ts,
) -> Result<Ts, Refusal> {
    parse_future_time(typed, zone, now).ok_or_else(|| {
        let message = format!(
            "cannot read {typed} as a time in the future. Write one such as 30m, 2h or 08:00"
        );
        Refusal::new(ErrorCode::BadFrame, message)
    })
}

pub(in crate::features::paging) fn find_receiver(
    shared: &Shared,
    by: &Uid,
    typed: &str,
) -> Result<Uid, Refusal> {
    let name = typed.trim().trim_start_matches('@');
    let person = mentions::user_named(shared, name);
    if let Some(uid) = person.filter(|uid| shared.access().may_know(by, uid)) {
        return Ok(uid);
    }
    let is_group = shared
        .accounts
        .read(|accounts| !accounts.groups.members_at(name, NEVER).is_empty());
    let message = if is_group && !shared.access().is_external(by) {
        format!("@{name} is a group: hand the page over to one person")
    } else {
        format!("nobody is named @{name}")
    };
    Err(Refusal::new(ErrorCode::NoSuchUser, message))
}
