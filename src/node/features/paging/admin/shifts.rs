//! The list of who is on call, now and next. The list, its form and that form's confirmation are in the viewer's zone.

use std::collections::HashSet;

use chat_protocol::admin::FieldKind::{DateTime, OneOf, Person};
use chat_protocol::admin::{Action, Cell, Form, Row, RowDetails, Table};
use chat_protocol::time::DAY;
use chat_protocol::zones::zone_name;
use chat_protocol::{Refusal, Ts, Uid};

use super::fields::{Rotating, parse_moment, parse_zone};
use super::pausing;
use crate::features::paging::calendar;
use crate::features::paging::on_call::{Basis, Duty, NEVER, Reach};
use crate::handler::admin::{Admin, Query, invalid};

/// New columns go last, because scripts read the earlier ones by their position.
const COLUMNS: &[(&str, &str)] = &[
    ("who", "Who"),
    ("from", "From"),
    ("until", "Until"),
    ("group", "Group"),
    ("note", "Note"),
    ("then", "Then"),
    ("device_confirmed", "Device test"),
];

/// Within these bounds, each group has as many rows as it takes to show everybody. The covers beyond them follow.
const ROWS_MIN: usize = 10;
const ROWS_MAX: usize = 100;

pub(crate) fn list(admin: &Admin<'_>, mut query: Query) -> Result<Table, Refusal> {
    let mut table = Table::new(COLUMNS);
    let mut rows = Vec::new();
    let now = admin.shared.now();
    let all = admin.all_rotating();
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
    if groups.is_empty() && admin.is_external() {
        table.notes.push("You are in no rotation.".to_owned());
    } else if groups.is_empty() {
        table.notes.push("No group rotates. An administrator starts a rotation under Groups, or with `chat group rotate`.".to_owned());
    }
    for group in &groups {
        let from = if at.is_empty() {
            now
        } else {
            parse_moment(&at, &parse_zone(&group.rotation.zone)?, now)?
        };
        let duties = listed_duties(group, from);
        table.notes.push(admin.summary(group) + ".");
        table
            .notes
            .extend(unlisted_covers(admin, group, &duties, from));
        // The first rows say who is on call for each group now.
        rows.extend(duties.into_iter().map(|duty| {
            let part = if duty.from <= from { "first" } else { "later" };
            let order = format!("{part} {} {:020}", group.name, duty.from.0);
            (order, (group, duty))
        }));
    }
    if !rows.is_empty() {
        let zone =
            zone_name(&admin.zone).map(|zone| format!(" The list is in your time zone, {zone}."));
        table.notes.push(format!(
            "\"Then\" is paged if nobody answers.{}",
            zone.unwrap_or_default()
        ));
    }
    let has_shifts = groups.iter().any(|group| {
        let viewer = admin.actor.uid();
        viewer.is_some_and(|uid| group.roster.includes(uid, now))
    });
    pausing::add_to(admin, &mut table);
    calendar::link::add_forms(admin, &mut table, has_shifts);
    query.fill(&mut table, rows, |(group, duty)| row(admin, group, duty))?;
    Ok(table)
}

fn listed_duties(group: &Rotating, from: Ts) -> Vec<Duty> {
    let round = (group.rotation.days * DAY).saturating_mul(group.rotation.people.len() as u32);
    let round_ends = from.max(group.rotation.start) + round;
    let next = group.roster.duties(from).take(ROWS_MAX).enumerate();
    let next = next.take_while(|(place, duty)| *place < ROWS_MIN || duty.from < round_ends);
    let mut duties = Vec::from_iter(next.map(|(_, duty)| duty));
    let end = duties.last().map_or(NEVER, |duty| duty.until);
    for (number, cover) in group.schedule().covers_after(end) {
        let time = cover.from.max(end)..cover.until;
        let mut during = group.roster.duties_during(&time);
        duties.extend(during.find(|duty| cover_number(group, duty) == Some(number)));
    }
    duties
}

/// Returns `None` unless the duty is a cover of the group itself.
fn cover_number(group: &Rotating, duty: &Duty) -> Option<usize> {
    match duty.basis {
        Basis::Cover(number) if duty.group == group.roster.group() => Some(number),
        _ => None,
    }
}

fn unlisted_covers(
    admin: &Admin<'_>,
    group: &Rotating,
    duties: &[Duty],
    from: Ts,
) -> Option<String> {
    let listed =
        HashSet::<_>::from_iter(duties.iter().filter_map(|duty| cover_number(group, duty)));
    let unlisted = group
        .schedule()
        .covers_after(from)
        .filter(|(number, _)| !listed.contains(number));
    let unlisted = Vec::from_iter(unlisted.map(|(number, cover)| {
        format!(
            "cover {number} ({} from {})",
            admin.person_label(&cover.uid),
            admin.format_time(cover.from)
        )
    }));
    (!unlisted.is_empty()).then(|| format!("Overridden or suspended: {}.", unlisted.join(", ")))
}

fn row(admin: &Admin<'_>, group: &Rotating, duty: &Duty) -> Row {
    let shared = admin.shared;
    let now = shared.now();
    let is_own = duty.group == group.roster.group();
    let mut notes = Vec::new();
    if (duty.from..duty.until).contains(&now) {
        notes.push("now".to_owned());
    }
    if !is_own {
        notes.push(format!(
            "via {}",
            admin.group_label(&group.roster, &duty.group)
        ));
    }
    notes.extend(match duty.basis {
        _ if duty.people.is_empty() => Some("all are banned".to_owned()),
        Basis::Cover(number) => Some(format!("cover {number}")),
        Basis::Members if is_own => Some("before the rotation".to_owned()),
        Basis::UnknownZone => Some("unknown time zone".to_owned()),
        Basis::Members | Basis::List(_) => None,
    });
    let leaves = |uid: &Uid| admin.access_ends(uid).is_some_and(|end| end < duty.until);
    let note = if duty
        .people
        .iter()
        .any(|uid| admin.may_know(uid) && leaves(uid))
    {
        notes.push("access ends".to_owned());
        Cell::warning(notes.join(" · "))
    } else if duty
        .people
        .iter()
        .any(|uid| shared.paging().has_device(uid))
    {
        Cell::text(notes.join(" · "))
    } else {
        notes.push("no device".to_owned());
        Cell::warning(notes.join(" · "))
    };
    let reach = |uid: &Uid| {
        if shared.paging().has_device(uid) {
            Reach::Reachable
        } else {
            Reach::Unreachable
        }
    };
    let then = group
        .roster
        .paged_next(now.clamp(duty.from, duty.until.just_before()), reach);
    Row {
        id: Some(format!("{} {}", group.name, duty.from.0)),
        cells: vec![
            people_cell(admin, &duty.people),
            Cell::time(duty.from),
            Cell::time((duty.until < NEVER).then_some(duty.until)),
            Cell::text(&group.name),
            note,
            people_cell(admin, &then),
            device_cell(admin, &duty.people),
        ],
    }
}

fn people_cell(admin: &Admin<'_>, people: &[Uid]) -> Cell {
    let mut names = Vec::from_iter(people.iter().map(|uid| admin.person_label(uid)));
    names.dedup();
    Cell::text(names.join(", "))
}

/// Says when one of these people has last confirmed a device.
fn device_cell(admin: &Admin<'_>, people: &[Uid]) -> Cell {
    let shared = admin.shared;
    let known = || people.iter().filter(|uid| admin.may_know(uid));
    match known()
        .filter_map(|uid| shared.paging().last_confirmation(uid))
        .max()
    {
        Some(at) => Cell::text(admin.format_day(at)),
        None if known().any(|uid| shared.paging().has_device(uid)) => Cell::text("never"),
        None => Cell::Empty,
    }
}

pub(crate) fn item(admin: &Admin<'_>, id: &str) -> Result<RowDetails, Refusal> {
    let parts = id
        .split_once(' ')
        .and_then(|(name, time)| Some((name, Ts(time.parse().ok()?))))
        .filter(|(_, time)| (Ts(0)..NEVER).contains(time));
    let (name, time) = parts.ok_or_else(|| invalid(format!("there is no shift {id}")))?;
    let group = admin.find_rotating(name)?;
    let duty = group.roster.on_call(time);
    let mut item = Table::new(COLUMNS).details(
        format!("On call for @{}", group.name),
        row(admin, &group, &duty),
    );
    // Outside the working hours, a cover belongs to the group that stands in.
    if let Ok(owner) = admin.find_rotating(&duty.group)
        && admin.may_cover(&owner)
        && duty.basis != Basis::UnknownZone
        && duty.until > admin.shared.now()
    {
        item.actions.push(cover_form(admin, &owner, &duty));
        if let Basis::Cover(number) = duty.basis {
            let action = Action::Uncover {
                name: owner.name,
                number: number.to_string(),
            };
            item.actions.push(Form::new("Remove cover", &action));
        }
    }
    Ok(item)
}

fn cover_form(admin: &Admin<'_>, group: &Rotating, duty: &Duty) -> Form {
    let now = admin.shared.now();
    let is_free = |uid: &&Uid| !duty.people.contains(uid) && admin.may_know(uid);
    let order = group.schedule().order_at(duty.from.max(now)).into_iter();
    let suggested = order.filter(is_free).map(|uid| admin.person_label(uid));
    let zone = zone_name(&admin.zone).unwrap_or_else(|| "UTC".to_owned());
    let hint = format!("In your time zone, {zone}");
    let own = admin.actor.uid().filter(is_free);
    let action = Action::Cover {
        name: group.name.clone(),
        person: own.map(|uid| admin.person_label(uid)).unwrap_or_default(),
        from: admin.format_time(duty.from.max(now)),
        until: admin.format_time(duty.until),
        zone,
    };
    Form::new("Cover", &action)
        .with(Person.field("person", "Who takes over").choices(suggested))
        .with(DateTime.field("from", "From").hint(&hint))
        .with(DateTime.field("until", "Until").hint(&hint))
}
