//! Changes the team's settings, and the retention of the chat or of a room.

use chat_protocol::Refusal;
use chat_protocol::accounts::{Access, UserRef};
use chat_protocol::fact::{Change, Rank};
use chat_protocol::time_units::{DAY_US, HOUR_US};
use chat_protocol::times::parse_days;
use chat_protocol::{FIRST_ROOM, RoomKey, RoomName, RoomRef, Ts, counted, request};

use super::{
    Admin, Attempt, Outcome, invalid, line_with, parse_rooms, report, unchanged, unconfirmed_line,
};
use crate::dispatch::accounts::{external_members, moderation, second_factor, team};
use crate::dispatch::retention;
use crate::shared::Shared;

/// The question names this many guests who have to leave.
const GUESTS_NAMED_MAX: usize = 20;

pub(super) async fn set_name(attempt: &Attempt<'_>, name: String) -> Outcome {
    let change = request::SetTeam {
        name: Some(name),
        rooms: None,
        welcomed: None,
    };
    let team = team::set(attempt.admin.shared, attempt.admin.actor, change).await?;
    Ok(report(
        team.name
            .map_or("The team has no name.".to_owned(), |name| {
                format!("The team is named {name}.")
            }),
    ))
}

pub(super) async fn set_rooms(attempt: &Attempt<'_>, rooms: &[String]) -> Outcome {
    let change = request::SetTeam {
        name: None,
        rooms: Some(parse_rooms(rooms)?),
        welcomed: None,
    };
    let mut rooms = team::set(attempt.admin.shared, attempt.admin.actor, change)
        .await?
        .rooms;
    rooms.push(FIRST_ROOM.to_owned());
    Ok(report(format!("New members join {}.", rooms.join(", "))))
}

pub(super) async fn set_retention(
    attempt: &Attempt<'_>,
    room: Option<&RoomRef>,
    typed: &str,
    now: bool,
) -> Outcome {
    let Admin { shared, actor, .. } = attempt.admin;
    let name = match room {
        Some(room) => Some(retention::find_room(shared, actor, room).await?),
        None => None,
    };
    retention::author(shared, actor, name.as_ref())?;
    let days = parse_days(typed)
        .filter(|days| *days <= retention::DAYS_MAX)
        .ok_or_else(|| {
            invalid(format!(
                "the retention is a number of days from 1 to {}, or forever",
                retention::DAYS_MAX
            ))
        })?;
    let (before, of_chat) = shared.accounts.look(|accounts| {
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
    retention::set(shared, actor, change).await?;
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
        .look(|accounts| accounts.retention.of(room).map(|limit| limit.days));
    if present.is_some_and(|present| present <= days) {
        return Ok(false);
    }
    let cutoff = Ts(shared.now().0 + HOUR_US - DAY_US * i64::from(days));
    let room = room.cloned().map(RoomKey::Room);
    let found = shared
        .store
        .read(move |reader| reader.has_message_before(room.as_ref(), cutoff));
    Ok(found.await?)
}

pub(super) async fn open(attempt: &Attempt<'_>) -> Outcome {
    let Admin { shared, actor, .. } = attempt.admin;
    actor.require(Rank::Owner, "open the chat")?;
    // An owner can also decide that a chat stays open.
    if shared
        .accounts
        .look(|accounts| accounts.access().is_open() && accounts.team.is_access_decided)
    {
        return Ok(unchanged("the chat is open already"));
    }
    external_members::check_none(shared)?;
    attempt.confirm_severe("Open the chat", "Everybody who can reach the chat will get in without an invitation, and can read all public rooms with their whole history.")?;
    moderation::set_access(shared, actor, Access::Open, &[]).await?;
    Ok(report("The chat is open to everybody."))
}

/// The name of a guest who is offline leads nowhere, but the form offers it. Namesakes are written `name=id`.
pub(super) fn guest_ids(admin: &Admin<'_>, names: &[String]) -> Result<Vec<String>, Refusal> {
    let guests = moderation::guests(admin.shared);
    let id_of = |typed: &String| match Vec::from_iter(
        guests.iter().filter(|guest| guest.name == *typed),
    )[..]
    {
        [] => admin
            .find_user(&typed[typed.find('=').unwrap_or(0)..])
            .map(|user| user.0),
        [guest] => Ok(guest.uid.clone()),
        ref several => {
            let described = several.iter().map(|guest| {
                format!(
                    "{typed}={} (last seen {})",
                    guest.uid,
                    admin.format_time(guest.seen)
                )
            });
            Err(invalid(format!(
                "several guests have that name; choose {}",
                Vec::from_iter(described).join(" or ")
            )))
        }
    };
    names
        .iter()
        .map(|typed| Ok(format!("={}", id_of(typed)?)))
        .collect()
}

pub(super) async fn make_invite_only(attempt: &Attempt<'_>, keep: &[String]) -> Outcome {
    let Admin { shared, actor, .. } = attempt.admin;
    actor.require(Rank::Owner, "make the chat invite-only")?;
    let guests = moderation::guests(shared);
    let found = keep.iter().map(|id| {
        attempt
            .admin
            .find_user(id)
            .map(|(uid, name)| (uid, name.to_string()))
    });
    let (kept, names): (Vec<_>, Vec<_>) = found.collect::<Result<_, _>>()?;
    if moderation::is_closed_with(shared, &kept) {
        return Ok(unchanged("the chat is invite-only already"));
    }
    let is_open = shared.accounts.look(|accounts| accounts.access().is_open());
    let mut leaving = Vec::from_iter(
        guests
            .iter()
            .filter(|guest| is_open && !kept.contains(&guest.uid))
            .map(|guest| guest.name.clone()),
    );
    let count = counted(leaving.len(), "guest");
    leaving.truncate(GUESTS_NAMED_MAX);
    attempt.confirm("Make invite-only", &format!(
        "People will need a password or an invitation. All current invitations will be revoked.{}{}",
        line_with(&format!("{count} will be signed out"), &leaving), line_with("These guests may stay", &names)))?;
    moderation::set_access(
        shared,
        actor,
        Access::Closed,
        &Vec::from_iter(kept.into_iter().map(UserRef::Uid)),
    )
    .await?;
    let mut report = report(format!(
        "The chat is invite-only.{}",
        unconfirmed_line(&moderation::wait_for_confirmations(shared).await)
    ));
    if !leaving.is_empty() {
        report.lines.push(
            "To let a guest back in with their conversations, reset their password.".to_owned(),
        );
    }
    if shared
        .accounts
        .look(|accounts| accounts.members().next().is_none())
    {
        report.lines.push("Nobody has an account yet. `chat invitation create --owner` prints a link for the first owner.".to_owned());
    }
    Ok(report)
}

pub(super) async fn allow_offline_copies(attempt: &Attempt<'_>, on: bool) -> Outcome {
    let Admin { shared, actor, .. } = attempt.admin;
    actor.require(Rank::Owner, "turn offline copies on or off")?;
    let rule = if on { "on" } else { "off" };
    if shared
        .accounts
        .look(|accounts| accounts.team.forbids_offline_copies)
        != on
    {
        return Ok(unchanged(format!("offline copies are {rule} already")));
    }
    let effect = if on {
        "Members' devices will store their pinned, saved and newest messages."
    } else {
        "Each device will delete its stored messages when it next connects. An app that starts during an outage will then show none."
    };
    attempt.confirm(&format!("Turn {rule}"), effect)?;
    let change = Change::OfflineCopies { on };
    shared.decide(actor.author(), "", vec![change]).await?;
    Ok(report(format!(
        "Offline copies are {rule}.{}",
        unconfirmed_line(&moderation::wait_for_confirmations(shared).await)
    )))
}

pub(super) async fn require_two_factor(attempt: &Attempt<'_>, on: bool) -> Outcome {
    let Admin { shared, actor, .. } = attempt.admin;
    actor.require(Rank::Owner, "require two-factor authentication")?;
    let policy = |required| request::SecondFactorPolicy {
        required,
        reset: None,
    };
    let before = second_factor::policy(shared, actor, policy(None)).await?;
    let rule = if on { "required" } else { "optional" };
    if before.required == on {
        return Ok(unchanged(format!(
            "two-factor authentication is {rule} already"
        )));
    }
    attempt.confirm(&format!("Make it {rule}"), &if on {
format!("Nobody will be able to sign in or join with a password alone. {} without two-factor authentication will stay signed in, and be reminded.", counted(before.without, "member"))
} else {
"Members will be able to turn two-factor authentication off, and sign in with a password alone.".to_owned()
})?;
    second_factor::policy(shared, actor, policy(Some(on))).await?;
    Ok(report(format!("Two-factor authentication is {rule}.")))
}
