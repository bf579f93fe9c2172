//! The audit log as a list, the newest entry first.

use std::time::Duration;

use chat_protocol::admin::FieldKind::{Date, OneOf, Person};
use chat_protocol::admin::{Cell, Row, Table};
use chat_protocol::audit::{AuditRecord, Decision};
use chat_protocol::dates::parse_time;
use chat_protocol::times::parse_last_day;
use chat_protocol::{Refusal, Ts, counted};

use super::entries;
use crate::handler::admin::{Admin, Query, invalid, parse_room};

const COLUMNS: &[(&str, &str)] = &[("time", "Time"), ("kind", "Kind"), ("event", "Event")];
const KINDS: [&str; 11] = [
    "account",
    "app",
    "ban",
    "group",
    "import",
    "invitation",
    "moderation",
    "retention",
    "role",
    "room",
    "team",
];

pub(crate) fn list(admin: &Admin<'_>, mut query: Query) -> Result<Table, Refusal> {
    let mut table = Table::new(COLUMNS);
    table.filters = vec![
        Person.field("person", "Person"),
        OneOf.field("kind", "Kind").choices(KINDS),
        Date.field("since", "From"),
        Date.field("until", "To"),
    ];
    let room = query.take("room").as_deref().map(parse_room).transpose()?;
    if room.is_none() {
        admin.require_administrator()?;
    }
    let person = take_person(admin, &mut query)?;
    let day = |typed: String| {
        parse_time(&typed, &admin.zone, admin.shared.now())
            .ok_or_else(|| invalid(format!("{typed} is not a date such as 2027-03-31")))
    };
    let since = query.take("since").map(day).transpose()?;
    let last_second = query
        .take("until")
        .map(day)
        .transpose()?
        .and_then(|time| parse_last_day(&admin.format_day(time), &admin.zone, time));
    let after = query
        .after
        .as_ref()
        .map(|cursor| {
            cursor
                .parse()
                .map_err(|_| Refusal::field("after", "is not from this list"))
        })
        .transpose()?;
    let before = after
        .map(Ts)
        .or(last_second.map(|time| time + Duration::from_secs(1)));
    let filter = query.filter(&table)?;
    let matches = |record: &AuditRecord| {
        Some(record.ts) >= since
            && person.as_ref().is_none_or(|name| concerns(record, name))
            && filter.matches(&row(record))
    };
    let (entries, more) = entries::page(
        admin.shared,
        admin.actor,
        before,
        Some(query.limit),
        room.as_ref(),
        matches,
    )?;
    table.next = entries
        .last()
        .filter(|_| more)
        .map(|record| record.ts.0.to_string());
    table.rows = entries.iter().map(row).collect();
    Ok(table)
}

/// Returns the user name of the person in the filter. A full name goes on in the words behind `person:`.
fn take_person(admin: &Admin<'_>, query: &mut Query) -> Result<Option<String>, Refusal> {
    let Some(at) = query
        .words
        .iter()
        .position(|word| word.starts_with("person:"))
    else {
        return Ok(None);
    };
    let Some(first) = query.take("person") else {
        return Ok(None);
    };
    let by_user_name = admin.find_user(&first);
    // A user name wins over a full name of one word.
    let shortest = at + usize::from(by_user_name.is_ok());
    for end in (shortest..=query.words.len()).rev() {
        let typed = format!("{first} {}", query.words[at..end].join(" "));
        if let Some(uid) = admin.find_by_full_name(typed.trim()) {
            query.words.drain(at..end);
            return Ok(Some(admin.shared.named_user(&uid).name));
        }
    }
    Ok(Some(by_user_name?.1.to_string()))
}

fn concerns(entry: &AuditRecord, name: &String) -> bool {
    entry
        .by
        .iter()
        .chain(&entry.user)
        .any(|other| other == name)
        || match &entry.decision {
            Decision::Joined { inviter: other, .. }
            | Decision::PasswordCodeUsed { creator: other } => other.as_ref() == Some(name),
            Decision::GroupSet { members, .. }
            | Decision::HandedOver {
                people: members, ..
            }
            | Decision::RotationSet {
                people: members, ..
            } => members.contains(name),
            Decision::Claimed { person, owner } | Decision::ClaimUndone { person, owner } => {
                person == name || owner == name
            }
            _ => false,
        }
}

fn row(entry: &AuditRecord) -> Row {
    let by = entry.by.as_deref();
    let user = entry.user.as_deref().unwrap_or("somebody");
    // The answers to `audit_log` have `Decision::words`, which scripts may match, so those keep their wording.
    let words = match &entry.decision {
        Decision::Banned => format!("banned {user}"),
        Decision::SecondFactorAdded if by == Some(user) => {
            "turned on their two-factor authentication".to_owned()
        }
        Decision::Unbanned => format!("unbanned {user}"),
        Decision::Muted { room, minutes } => {
            let place = room
                .as_ref()
                .map_or(String::new(), |room| format!(" in {room}"));
            format!("silenced {user}{place} for {}", counted(*minutes, "minute"))
        }
        Decision::Invited => "created an invitation".to_owned(),
        Decision::SignedOut => format!("signed {user} out on all devices"),
        Decision::AppRoomSet { room, on: true } => format!("added the app {user} to {room}"),
        Decision::AppRoomSet { room, .. } => format!("removed the app {user} from {room}"),
        other => other.words(by, entry.user.as_deref()),
    };
    let words = match &entry.code {
        Some(code) => format!("{words} ({code})"),
        None => words,
    };
    let machine = match entry.decision {
        Decision::VersionRequired { .. } | Decision::HandedOver { .. } => "the chat",
        _ => "the operator",
    };
    let text = chat_protocol::audit::sentence(by.or(Some(machine)), &words, &entry.why, entry.void);
    Row {
        id: None,
        cells: vec![
            Cell::time(entry.ts),
            Cell::text(kind(&entry.decision)),
            Cell::Text(text),
        ],
    }
}

#[rustfmt::skip]
fn kind(decision: &Decision) -> &'static str {
    use Decision as D;
    match decision {
        D::Named { .. } | D::PasswordCodeMade | D::SignedOut | D::SignOnLinked { .. } | D::SignOnUnlinked
        | D::SecondFactorReset | D::SecondFactorAdded | D::PasswordCodeUsed { .. } => "account",
        D::AppCreated { .. } | D::AppTokenMade { .. } | D::AppTokenRevoked | D::AppRoomSet { .. }
        | D::OutgoingWebhookSet { .. } | D::HeartbeatSet { .. } | D::AppPaused { .. } => "app",
        D::Banned | D::Unbanned | D::Erased => "ban",
        D::GroupSet { .. } | D::HandedOver { .. } | D::RotationSet { .. } | D::CoverSet { .. } => "group",
        D::ImportUndone { .. } | D::ImportFinished { .. } | D::Claimed { .. } | D::ClaimUndone { .. } => "import",
        D::Invited | D::InvitedExternal { .. } | D::OwnerLinkMade | D::CodeRevoked | D::Joined { .. } => "invitation",
        D::MessageDeleted | D::Unpinned | D::Muted { .. } | D::Unmuted { .. } => "moderation",
        D::RetentionSet { .. } => "retention",
        D::Ranked { .. } | D::ExternalSet { .. } => "role",
        D::RoleSet { .. } | D::RoomCreated { .. } | D::RoomClosed { .. } | D::RoomRenamed { .. } | D::RoomArchived { .. }
        | D::ExternalRoomSet { .. } => "room",
        D::AccessSet { .. } | D::SecondFactorRequired { .. } | D::VersionRequired { .. } | D::EverybodySignedOut
        | D::OfflineCopies { .. } | D::TeamExported | D::Restored { .. } | D::TeamStarted { .. } | D::TeamSet { .. } | D::Other => "team",
    }
}
