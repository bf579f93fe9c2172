//! Adds and removes covers.

use std::ops::Range;

use chat_protocol::fact::on_call::ScheduleEdit;
use chat_protocol::time::DAY;
use chat_protocol::{ErrorCode, Refusal, Ts};
use jiff::tz::TimeZone;

use super::{DAYS_MAX, find_member, store};
use crate::features::groups::device_warnings;
use crate::features::paging::admin::fields::{Rotating, parse_moment, parse_zone};
use crate::features::paging::on_call::{Basis, Roster, format_time, hours};
use crate::handler::admin::{Admin, Attempt, Outcome, invalid, unchanged};

/// Maximum changes of one schedule in a day, because members can make them, and facts stay for good.
const CHANGES_PER_DAY_MAX: usize = 200;

/// The times are read and shown in `zone`, or in the rotation's zone if that is empty.
pub(crate) async fn add(
    attempt: &Attempt<'_>,
    name: &str,
    person: &str,
    from: &str,
    until: &str,
    zone: &str,
) -> Outcome {
    let admin = attempt.admin;
    let shared = admin.shared;
    let group = coverable(attempt, name)?;
    let uid = find_member(attempt, person).map_err(attempt.in_field("person"))?;
    let zone = match zone.trim() {
        "" => parse_zone(&group.rotation.zone)?,
        zone => parse_zone(zone)?,
    };
    let time = parse_period(attempt, &group, from, until, &zone)?;
    if shared.accounts.read(|accounts| accounts.is_removed(&uid)) {
        return Err(invalid(format!(
            "the sign-on of {person} has expired, so no page would reach them"
        ))
        .into());
    }
    if let Some(end) = admin.access_ends(&uid).filter(|end| *end < time.end) {
        let end = format_time(end, &zone);
        return Err(invalid(format!(
            "the access of {person} ends on {end}, so the cover has to end by then"
        ))
        .into());
    }
    // A retry after a lost answer must not leave a second cover, which would stay when the first is removed.
    let newest = group.schedule().next_cover_number() - 1;
    let is_repeat = group
        .schedule()
        .covers_after(time.start)
        .any(|(number, cover)| {
            number == newest
                && cover.uid == uid
                && cover.from <= time.start
                && cover.until == time.end
        });
    if is_repeat {
        let name = admin.person_label(&uid);
        return Ok(unchanged(format!(
            "{name} has that time already, as cover {newest}"
        )));
    }
    let edit = ScheduleEdit::Cover {
        uid: uid.clone(),
        from: time.start,
        until: time.end,
    };
    let period_in = |zone| {
        let [start, end] = [time.start, time.end].map(|end| format_time(end, zone));
        format!("from {start} until {end}")
    };
    let mut lines = vec![format!(
        "Cover {}: {} is on call for @{} {}.",
        group.schedule().next_cover_number(),
        admin.person_label(&uid),
        group.name,
        period_in(&zone)
    )];
    if period_in(&admin.zone) != period_in(&zone) {
        lines.push(format!(
            "In your time zone, that is {}.",
            period_in(&admin.zone)
        ));
    }
    lines.extend(check_hours(admin, &group, &edit, &time)?);
    lines.extend(device_warnings(shared, &[uid]));
    attempt.confirm("Cover", &lines.join("\n"))?;
    store(attempt, &group.name, edit, lines.join("\n")).await
}

fn parse_period(
    attempt: &Attempt<'_>,
    group: &Rotating,
    from: &str,
    until: &str,
    zone: &TimeZone,
) -> Result<Range<Ts>, Refusal> {
    let now = attempt.admin.shared.now();
    let from = parse_moment(from, zone, now).map_err(attempt.in_field("from"))?;
    if from < now - DAY {
        return Err(invalid(format!(
            "{} is in the past",
            format_time(from, zone)
        )));
    }
    let until = match until.trim().to_lowercase().as_str() {
        "" => group.schedule().next_handover(from),
        until
            if ["now", "today", "tomorrow"]
                .iter()
                .any(|day| until.contains(day)) =>
        {
            parse_moment(until, zone, now).map_err(attempt.in_field("until"))?
        }
        // A duration, a weekday, or a time of day alone counts from the cover's start.
        until => parse_moment(until, zone, from).map_err(attempt.in_field("until"))?,
    };
    let from = from.max(now);
    if until <= from || until.since(from) > (DAYS_MAX + 1) * DAY {
        let [start, end] = [from, until].map(|time| format_time(time, zone));
        return Err(invalid(format!(
            "a cover from {start} cannot end on {end}: it has to end later, and within a year"
        )));
    }
    Ok(from..until)
}

/// Returns a line for the confirmation if the cover reaches beyond the working hours, and fails if it misses them.
fn check_hours(
    admin: &Admin<'_>,
    group: &Rotating,
    cover: &ScheduleEdit,
    time: &Range<Ts>,
) -> Result<Option<String>, Refusal> {
    let Some(rotation) = group.schedule().rotation_at(time.start) else {
        return Ok(None);
    };
    let Some(working) = &rotation.hours else {
        return Ok(None);
    };
    let now = admin.shared.now();
    let roster = admin
        .shared
        .accounts
        .read(|accounts| Roster::edited(accounts, &group.name, now, cover));
    let basis = Basis::Cover(group.schedule().next_cover_number());
    let (covered, others): (Vec<_>, Vec<_>) = roster
        .duties_during(time)
        .partition(|duty| duty.basis == basis && duty.group == roster.group());
    let windows = format!("{} ({})", hours::to_text(&working.windows), rotation.zone);
    let otherwise = admin.group_label(&roster, &working.otherwise);
    if covered.is_empty() {
        return Err(invalid(format!(
            "that time is outside the hours of @{}, {windows}. Add the cover to {otherwise}, which is on call then",
            group.name
        )));
    }
    Ok((!others.is_empty()).then(|| {
        format!(
            "It applies only in the hours {windows}. At other times, {otherwise} stays on call."
        )
    }))
}

pub(crate) async fn remove(attempt: &Attempt<'_>, name: &str, number: &str) -> Outcome {
    let group = coverable(attempt, name)?;
    let shared = attempt.admin.shared;
    let found = group
        .schedule()
        .covers_after(shared.now())
        .find(|(candidate, _)| number.trim().parse() == Ok(*candidate));
    let (number, cover) = found.ok_or_else(|| {
        let name = &group.name;
        let list = attempt
            .admin
            .actor
            .advice("/oncall".to_owned(), format!("`chat group shifts {name}`"));
        invalid(format!(
            "@{name} has no current or planned cover {number}. {list} lists the covers"
        ))
    })?;
    let which = format!(
        "{}'s cover {number} of @{}",
        attempt.admin.person_label(&cover.uid),
        group.name
    );
    attempt.confirm(
        "Remove cover",
        &format!(
            "This removes {which}, which lasts until {}.",
            format_time(cover.until, &attempt.admin.zone)
        ),
    )?;
    let edit = ScheduleEdit::Uncover {
        uid: cover.uid.clone(),
        created: cover.created,
    };
    store(attempt, &group.name, edit, format!("Removed {which}.")).await
}

fn coverable(attempt: &Attempt<'_>, name: &str) -> Result<Rotating, Refusal> {
    let group = attempt.admin.find_rotating(name)?;
    let now = attempt.admin.shared.now();
    let day_ago = now - DAY;
    let changes = attempt.admin.shared.accounts.read(|accounts| {
        accounts
            .groups
            .schedule(&group.name)
            .iter()
            .filter(|change| change.at > day_ago)
            .count()
    });
    let why = if !attempt.admin.may_cover(&group) {
        let linked = group
            .roster
            .linked_to(group.roster.group(), now)
            .into_iter();
        let mut own =
            linked.filter(|other| attempt.admin.takes_part(group.roster.schedule_of(other)));
        let advice = own.next().map_or(String::new(), |other| {
            format!(". Your shifts belong to @{other}")
        });
        format!(
            "only administrators and the people in the rotation of @{} can change its covers{advice}",
            group.name
        )
    } else if changes >= CHANGES_PER_DAY_MAX && attempt.admin.require_administrator().is_err() {
        format!("this schedule has changed {changes} times within a day: ask an administrator")
    } else {
        return Ok(group);
    };
    Err(Refusal::new(ErrorCode::Forbidden, why))
}
