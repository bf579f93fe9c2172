//! Changes the retention of the chat or of a room.

use chat_protocol::time::{DAY, HOUR};
use chat_protocol::times::parse_days;
use chat_protocol::{Refusal, RoomKey, RoomName, RoomRef, counted, request};

use super::requests;
use crate::handler::admin::{Admin, Attempt, Outcome, invalid, report, unchanged};
use crate::shared::Shared;

pub(crate) async fn set_retention(
    attempt: &Attempt<'_>,
    room: Option<&RoomRef>,
    typed: &str,
    now: bool,
) -> Outcome {
    let Admin { shared, actor, .. } = attempt.admin;
    let name = match room {
        Some(room) => Some(requests::find_room(shared, actor, room).await?),
        None => None,
    };
    requests::author(shared, actor, name.as_ref())?;
    let days = parse_days(typed)
        .filter(|days| *days <= requests::DAYS_MAX)
        .ok_or_else(|| {
            invalid(format!(
                "the retention is a number of days from 1 to {}, or forever",
                requests::DAYS_MAX
            ))
        })?;
    let (before, of_chat) = shared.accounts.read(|accounts| {
        let own = accounts
            .retention
            .all()
            .find(|(room, _)| *room == name.as_ref());
        (
            own.map_or((0, true), |(_, limit)| (limit.days, limit.at_once)),
            accounts.retention.of(None).map(|limit| limit.days),
        )
    });
    let place = room.map_or(
        "all rooms and direct messages".to_owned(),
        ToString::to_string,
    );
    let state = match of_chat.filter(|limit| room.is_some() && (days == 0 || *limit < days)) {
        Some(limit) => format!(
            "in {place} are kept for {}, because the team's retention is shorter",
            counted(limit, "day")
        ),
        None if days > 0 => format!("in {place} are kept for {}", counted(days, "day")),
        None if room.is_some() => format!("in {place} are kept forever"),
        None => "are kept forever, unless their room has its own retention".to_owned(),
    };
    if before.0 == days && (before.1 || !now) {
        return Ok(unchanged(format!("messages {state}")));
    }
    let start = if days == 0 {
        ""
    } else if now {
        "\nDeleting begins at once."
    } else {
        "\nDeleting begins in an hour. Until then, a longer retention cancels it."
    };
    if days > 0 {
        let deletes = deletes_messages(shared, name.as_ref(), days).await?;
        let affected = if deletes {
            " Some are that old already."
        } else {
            ""
        };
        let effects = format!(
            "Messages and files in {place} will be deleted when they are {} old.{affected} They cannot be restored.{start}",
            counted(days, "day")
        );
        attempt.ask("Set retention", &effects, deletes || now)?;
    }
    let change = request::Retention {
        room: room.cloned(),
        days: Some(days),
        now,
    };
    requests::set(shared, actor, change).await?;
    Ok(report(format!("Messages {state}.{start}")))
}

/// Returns whether a limit of `days` would delete messages within its first hour, which the present limit keeps.
async fn deletes_messages(
    shared: &Shared,
    room: Option<&RoomName>,
    days: u32,
) -> Result<bool, Refusal> {
    let present = shared
        .accounts
        .read(|accounts| accounts.retention.of(room).map(|limit| limit.days));
    if present.is_some_and(|present| present <= days) {
        return Ok(false);
    }
    let cutoff = shared.now() + HOUR - days * DAY;
    let room = room.cloned().map(RoomKey::Room);
    let found = shared
        .store
        .read(move |reader| reader.has_message_before(room.as_ref(), cutoff));
    Ok(found.await?)
}
