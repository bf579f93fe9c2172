//! The list of who is on call, now and next.

use chat_protocol::admin::FieldKind::{OneOf, Text};
use chat_protocol::admin::{Action, Cell, Form, Row, RowDetails, Table};
use chat_protocol::{Refusal, Ts, TsExt, Uid};

use crate::dispatch::admin::filter::Query;
use crate::dispatch::admin::on_call::Rotating;
use crate::dispatch::admin::{Admin, invalid};
use crate::on_call::{NEVER, Shift};

const COLUMNS: &[(&str, &str)] = &[
    ("who", "Who"),
    ("from", "From"),
    ("until", "Until"),
    ("group", "Group"),
    ("note", "Note"),
    ("device_confirmed", "Device test"),
];

/// Each group has this many rows at least, and as many as it takes to show everybody. The covers beyond them follow.
const SHIFTS_MIN: usize = 10;

pub(super) fn list(admin: &Admin<'_>, mut query: Query) -> Result<Table, Refusal> {
    let mut table = Table::new(COLUMNS);
    let mut rows = Vec::new();
    let now = admin.shared.now();
    let all = Vec::from_iter(
        admin
            .shared
            .groups()
            .groups
            .iter()
            .filter_map(|group| admin.find_rotating(&group.name).ok()),
    );
    table.filters = vec![
        OneOf
            .field("group", "Group")
            .choices(all.iter().map(|group| group.name.to_lowercase())),
    ];
    let groups = query.take("group").map_or(Ok(all), |name| {
        admin.find_rotating(&name).map(|group| vec![group])
    })?;
    // A filter's words have no spaces.
    let at = query.take("at").unwrap_or_default().replace('_', " ");
    if groups.is_empty() {
        table.notes.push("No group rotates. An administrator starts a rotation under Groups, or with `chat group rotate`.".to_owned());
    }
    for group in &groups {
        let from = if at.is_empty() {
            now
        } else {
            group.parse_time(&at, now)?
        };
        let mut shifts = Vec::from_iter(
            group
                .schedule
                .shifts(from)
                .take(SHIFTS_MIN.max(group.rotation.people.len() + 1)),
        );
        let end = shifts.last().map_or(NEVER, |shift| shift.until);
        for (_, cover) in group.schedule.covers_after(end) {
            let shift = group.schedule.on_call(cover.from.max(end));
            shifts.extend((shift.cover.is_some() && !shifts.contains(&shift)).then_some(shift));
        }
        table.notes.push(group.summary() + ".");
        let unlisted = group
            .schedule
            .covers_after(from)
            .filter(|(number, _)| shifts.iter().all(|shift| shift.cover != Some(*number)));
        let unlisted = Vec::from_iter(unlisted.map(|(number, cover)| {
            format!(
                "cover {number} ({} from {})",
                admin.shared.named_user(&cover.uid).name,
                admin.format_time(cover.from)
            )
        }));
        table.notes.extend(
            (!unlisted.is_empty())
                .then(|| format!("Overridden or suspended: {}.", unlisted.join(", "))),
        );
        rows.extend(shifts.into_iter().map(|shift| {
            (
                format!("{} {:020}", group.name, shift.from.0),
                (group, shift),
            )
        }));
    }
    table.notes.extend(
        admin
            .zone
            .iana_name()
            .filter(|_| !rows.is_empty())
            .map(|zone| format!("The list is in your time zone, {zone}.")),
    );
    query.fill(&mut table, rows, |(group, shift)| row(admin, group, shift))?;
    Ok(table)
}

fn row(admin: &Admin<'_>, group: &Rotating, shift: &Shift) -> Row {
    let shared = admin.shared;
    let (people, remark) = match &shift.person {
        Some(uid) => (
            vec![uid],
            shift.cover.map(|number| format!("cover {number}")),
        ),
        None if group.schedule.rotation_at(shift.from).is_none() => (
            group.rotation.members_before.iter().collect(),
            Some("before the rotation".to_owned()),
        ),
        None if group.schedule.zone().is_none() => (
            group.schedule.order_at(shift.from),
            Some("unknown time zone".to_owned()),
        ),
        None => (Vec::new(), Some("all are banned".to_owned())),
    };
    let lacks_device = !people.iter().any(|uid| shared.has_device(uid));
    let is_now = (shift.from..shift.until).contains(&shared.now());
    let notes = [
        is_now.then_some("now"),
        remark.as_deref(),
        lacks_device.then_some("no device"),
    ];
    let device = device_cell(admin, &people);
    let note = Vec::from_iter(notes.into_iter().flatten()).join(" · ");
    Row {
        id: Some(format!("{} {}", group.name, shift.from.0)),
        cells: vec![
            Cell::text(
                Vec::from_iter(people.into_iter().map(|uid| shared.named_user(uid).name))
                    .join(", "),
            ),
            Cell::time(shift.from),
            Cell::time((shift.until < NEVER).then_some(shift.until)),
            Cell::text(&group.name),
            if lacks_device {
                Cell::warning(note)
            } else {
                Cell::text(note)
            },
            device,
        ],
    }
}

/// Says when one of these people has last confirmed a device.
fn device_cell(admin: &Admin<'_>, people: &[&Uid]) -> Cell {
    let shared = admin.shared;
    let confirmations = people
        .iter()
        .filter_map(|uid| shared.last_confirmation(uid));
    match confirmations.max() {
        Some(at) => Cell::text(admin.format_day(at)),
        None if people.iter().any(|uid| shared.has_device(uid)) => Cell::text("never"),
        None => Cell::Empty,
    }
}

pub(super) fn item(admin: &Admin<'_>, id: &str) -> Result<RowDetails, Refusal> {
    let parts = id
        .split_once(' ')
        .and_then(|(name, time)| Some((name, Ts(time.parse().ok()?))));
    let (name, time) = parts.ok_or_else(|| invalid(format!("there is no shift {id}")))?;
    let group = admin.find_rotating(name)?;
    let now = admin.shared.now();
    let shift = group.schedule.on_call(time);
    let mut item = Table::new(COLUMNS).details(
        format!("On call for @{}", group.name),
        row(admin, &group, &shift),
    );
    let Some(zone) = group
        .schedule
        .zone()
        .filter(|_| admin.may_cover(&group) && shift.until > now)
    else {
        return Ok(item);
    };
    let [from, until] = [shift.from, shift.until].map(|moment| {
        if moment <= now {
            "now".to_owned()
        } else {
            moment.format(&zone, "%Y-%m-%d %H:%M")
        }
    });
    let own = admin
        .actor
        .uid()
        .filter(|uid| Some(*uid) != shift.person.as_ref());
    let person = own
        .map(|uid| admin.shared.named_user(uid).name)
        .unwrap_or_default();
    let hint = format!("In the rotation's time zone, {}", group.rotation.zone);
    item.actions.push(
        Form::new(
            "Cover",
            &Action::Cover {
                name: group.name.clone(),
                person,
                from,
                until,
            },
        )
        .with(Text.field("person", "Who takes over").hint("A user name"))
        .with(Text.field("from", "From").hint(&hint))
        .with(Text.field("until", "Until").hint(&hint)),
    );
    item.actions.extend(shift.cover.map(|number| {
        Form::new(
            "Remove cover",
            &Action::Uncover {
                name: group.name,
                number: number.to_string(),
            },
        )
    }));
    Ok(item)
}
