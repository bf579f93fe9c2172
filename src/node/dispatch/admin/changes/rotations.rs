//! Starts, changes and stops a group's rotation, and adds and removes covers.

use std::collections::BTreeSet;

use chat_protocol::accounts::UserRef;
use chat_protocol::fact::extensions::ExtensionChange;
use chat_protocol::fact::on_call::{Rotation, ScheduleChange, ScheduleEdit};
use chat_protocol::time_units::DAY_US;
use chat_protocol::version::FOR_ON_CALL;
use chat_protocol::{ErrorCode, Refusal, Ts, TsExt, Uid, UserName};
use jiff::civil::DateTime;
use jiff::tz::TimeZone;

use super::{Attempt, Outcome, invalid, report, unchanged, unconfirmed_line};
use crate::dispatch::accounts::wait_for_confirmations;
use crate::dispatch::admin::lists::find_group;
use crate::dispatch::admin::on_call::{
    DAY_S, DAYS_DEFAULT, ESCALATE_DEFAULT_S, Rotating, parse_moment, parse_seconds, parse_zone,
};
use crate::dispatch::groups::{MEMBERS_MAX, check_new, device_warnings};
use crate::dispatch::team::find_recipient;
use crate::on_call::{Schedule, continue_from};

const FEATURE: &str = "an on-call rotation";

/// Maximum length of a shift or a cover.
const DAYS_MAX: u32 = 366;

/// Maximum changes of one schedule in a day, because members can make them, and facts stay for good.
const CHANGES_PER_DAY_MAX: usize = 200;

const PREVIEWED_SHIFTS: usize = 5;

/// The search for a person's next shift ends after so many.
const SEARCHED_SHIFTS: usize = 3 * MEMBERS_MAX;

/// The options of a rotation, as they were typed.
pub(super) struct Options {
    pub every: String,
    pub from: String,
    pub zone: String,
    pub escalate: String,
}

pub(super) async fn rotate(
    attempt: &Attempt<'_>,
    name: &str,
    people: &[String],
    options: &Options,
) -> Outcome {
    let shared = attempt.admin.shared;
    let now = attempt.admin.shared.now();
    let people = find_list(attempt, people)?;
    let (name, members) = match find_group(attempt.admin, name) {
        Ok(group) => (
            group.name,
            Vec::from_iter(group.members.into_iter().map(|member| member.uid)),
        ),
        Err(_) => {
            let name = UserName::parse(name.trim().trim_start_matches('@'))?.to_string();
            check_new(shared, &name, false, shared.groups().groups.len())?;
            (name, Vec::new())
        }
    };
    let mut schedule = shared.schedule(&name);
    let planned = schedule
        .rotation()
        .filter(|rotation| rotation.start > now && schedule.rotation_at(now).is_some());
    if let Some(planned) = planned.filter(|_| options.from.trim().is_empty()) {
        let start = schedule.format_time(planned.start);
        return Err(invalid(format!("another rotation is planned for {start}. Give the time of the first shift (--from), which replaces that plan")).into());
    }
    let rotation = new_rotation(attempt, &schedule, people, members, options)?;
    let is_same = schedule.rotation() == Some(&rotation);
    schedule.apply(now, ScheduleEdit::Rotate(rotation.clone()));
    let group = Rotating {
        name,
        schedule,
        rotation,
    };
    if is_same {
        return Ok(unchanged(group.summary()));
    }
    shared.check_versions(FOR_ON_CALL, FEATURE).await?;
    let shifts = group
        .schedule
        .shifts(now)
        .take(SEARCHED_SHIFTS)
        .filter_map(|shift| {
            let from = if shift.from <= now {
                "now".to_owned()
            } else {
                group.schedule.format_time(shift.from)
            };
            Some(format!(
                "{}: from {from}",
                shared.named_user(&shift.person?).name
            ))
        });
    let mut lines = vec![group.summary()];
    lines.extend(
        shifts
            .take(PREVIEWED_SHIFTS)
            .chain(device_warnings(shared, &group.rotation.people)),
    );
    let of_others = group
        .schedule
        .covers_after(now)
        .filter(|(_, cover)| !group.rotation.people.contains(&cover.uid));
    lines.extend(of_others.map(|(number, cover)| {
        format!(
            "{} keeps cover {number}",
            shared.named_user(&cover.uid).name
        )
    }));
    let effects = lines.join("\n") + &attempt.downgrade_line(FOR_ON_CALL);
    attempt.confirm("Rotate", &effects)?;
    shared.require_versions(FOR_ON_CALL, FEATURE).await?;
    store(
        attempt,
        &group.name,
        ScheduleEdit::Rotate(group.rotation),
        effects,
    )
    .await
}

fn find_list(attempt: &Attempt<'_>, typed: &[String]) -> Result<Vec<Uid>, Refusal> {
    if !(1..=MEMBERS_MAX).contains(&typed.len()) {
        return Err(invalid(format!(
            "a rotation needs 1 to {MEMBERS_MAX} people"
        )));
    }
    let mut people = Vec::new();
    for name in typed {
        match find_member(attempt, name)? {
            uid if people.contains(&uid) => {
                return Err(invalid(format!("{name} is in the list twice")));
            }
            uid => people.push(uid),
        }
    }
    Ok(people)
}

fn find_member(attempt: &Attempt<'_>, typed: &str) -> Result<Uid, Refusal> {
    find_recipient(
        attempt.admin.shared,
        &UserRef::parse(typed.trim().trim_start_matches('@'))?,
    )
}

fn new_rotation(
    attempt: &Attempt<'_>,
    schedule: &Schedule,
    people: Vec<Uid>,
    members: Vec<Uid>,
    typed: &Options,
) -> Result<Rotation, Refusal> {
    let old = schedule.rotation();
    let now = attempt.admin.shared.now();
    let days = match typed.every.trim() {
        "" => old.map_or(DAYS_DEFAULT, |rotation| rotation.days),
        every => parse_seconds(every)
            .filter(|seconds| seconds.is_multiple_of(DAY_S) && seconds / DAY_S <= DAYS_MAX)
            .ok_or_else(|| {
                invalid(format!(
                    "a shift lasts 1 to {DAYS_MAX} whole days, such as 1d or 7d, and not {every}"
                ))
            })?
            / DAY_S,
    };
    let escalate_s = match typed.escalate.trim() {
        "" => old.map_or(Some(ESCALATE_DEFAULT_S), |rotation| rotation.escalate_s),
        "off" => None,
        wait => Some(
            parse_seconds(wait)
                .filter(|seconds| *seconds < 3600)
                .ok_or_else(|| {
                    invalid(format!(
                        "escalation takes a time under an hour, such as 10m, or off, and not {wait}"
                    ))
                })?,
        ),
    };
    let zone = match typed.zone.trim() {
        "" => old
            .map(|rotation| rotation.zone.as_str())
            .or(attempt.admin.zone.iana_name())
            .ok_or_else(|| invalid("name the time zone, such as Europe/Berlin"))?,
        zone => zone,
    };
    let zone = parse_zone(zone)?;
    let kept = old.filter(|_| typed.from.trim().is_empty());
    let present = schedule
        .period_at(now)
        .filter(|_| kept.is_some_and(|rotation| rotation.start <= now));
    let from = match (kept, present) {
        // With another length, the handovers count from the present shift.
        (Some(old), Some(present)) if old.days != days => present.local_start,
        (Some(old), _) => old.from.parse().unwrap_or_default(),
        (None, _) => local_start(typed.from.trim(), &zone, now)?,
    };
    let members_before = match old {
        Some(old) => old.members_before.clone(),
        None if members.is_empty() => people[..1].to_vec(),
        None => members,
    };
    let mut new = Rotation {
        people,
        first: 0,
        days,
        from: from.to_string(),
        start: zone
            .to_timestamp(from)
            .map_or(now, |timestamp| Ts(timestamp.as_microsecond())),
        zone: zone.iana_name().unwrap_or("UTC").to_owned(),
        escalate_s,
        members_before,
    };
    if present.is_some() {
        // In another zone, the first shift may begin later.
        new.start = new.start.min(now);
        continue_from(schedule, &mut new, now);
    }
    Ok(new)
}

/// Returns the wall-clock time of the first shift. A time that daylight saving skips on that day stays as it was typed.
fn local_start(typed: &str, zone: &TimeZone, now: Ts) -> Result<DateTime, Refusal> {
    let start = parse_moment(typed, zone, Ts(now.0 - now.0 % 60_000_000))?;
    let as_typed = typed.parse().ok().filter(|local| {
        zone.to_timestamp(*local)
            .is_ok_and(|timestamp| timestamp.as_microsecond() == start.0)
    });
    Ok(as_typed
        .or(start.in_zone(zone).map(|zoned| zoned.datetime()))
        .unwrap_or_default())
}

pub(super) async fn stop(attempt: &Attempt<'_>, name: &str) -> Outcome {
    let group = find_group(attempt.admin, name)?;
    if attempt
        .admin
        .shared
        .schedule(&group.name)
        .rotation()
        .is_none()
    {
        return Ok(unchanged(format!("@{} has no rotation", group.name)));
    }
    attempt.confirm(
        "Stop rotation",
        &format!(
            "The handovers, covers and escalation will end. The group keeps its members: {}",
            group.line()
        ),
    )?;
    store(
        attempt,
        &group.name,
        ScheduleEdit::Stop,
        format!("Stopped the rotation. {}", group.line()),
    )
    .await
}

pub(super) async fn cover(
    attempt: &Attempt<'_>,
    name: &str,
    person: &str,
    from: &str,
    until: &str,
) -> Outcome {
    let group = coverable(attempt, name)?;
    let shared = attempt.admin.shared;
    let now = attempt.admin.shared.now();
    let uid = find_member(attempt, person)?;
    let from = group.parse_time(from, now)?;
    if from.0 < now.0 - DAY_US {
        return Err(invalid(format!(
            "{} is in the past",
            group.schedule.format_time(from)
        ))
        .into());
    }
    if shared.accounts.look(|accounts| accounts.is_removed(&uid)) {
        return Err(invalid(format!(
            "the sign-on of {person} has expired, so no page would reach them"
        ))
        .into());
    }
    let until = match until.trim() {
        "" => group.schedule.next_handover(from),
        // A duration, or a time of day alone, counts from the cover's start.
        until => group.parse_time(
            until,
            if until.starts_with(char::is_numeric) {
                from
            } else {
                now
            },
        )?,
    };
    let from = from.max(now);
    let [start, end] = [from, until].map(|time| group.schedule.format_time(time));
    if until <= from || until.0 - from.0 > i64::from(DAYS_MAX + 1) * DAY_US {
        return Err(invalid(format!(
            "a cover from {start} cannot end on {end}: it has to end later, and within a year"
        ))
        .into());
    }
    let person = shared.named_user(&uid).name;
    let number = group.schedule.next_cover_number();
    let mut lines = vec![format!(
        "Cover {number}: {person} is on call for @{} from {start} until {end}.",
        group.name
    )];
    lines.extend(device_warnings(shared, std::slice::from_ref(&uid)));
    attempt.confirm("Cover", &lines.join("\n"))?;
    store(
        attempt,
        &group.name,
        ScheduleEdit::Cover { uid, from, until },
        lines.join("\n"),
    )
    .await
}

pub(super) async fn uncover(attempt: &Attempt<'_>, name: &str, number: &str) -> Outcome {
    let group = coverable(attempt, name)?;
    let shared = attempt.admin.shared;
    let found = group
        .schedule
        .covers_after(shared.now())
        .find(|(candidate, _)| number.trim().parse() == Ok(*candidate));
    let (number, cover) = found.ok_or_else(|| {
        invalid(format!("@{0} has no current or planned cover {number}. `chat group shifts {0}` lists the covers", group.name))
    })?;
    let which = format!(
        "{}'s cover {number} of @{}",
        shared.named_user(&cover.uid).name,
        group.name
    );
    attempt.confirm(
        "Remove cover",
        &format!(
            "This removes {which}, which lasts until {}.",
            group.schedule.format_time(cover.until)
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
    let day_ago = Ts(attempt.admin.shared.now().0 - DAY_US);
    let changes = attempt.admin.shared.accounts.look(|accounts| {
        accounts
            .groups
            .schedule(&group.name)
            .iter()
            .filter(|change| change.at > day_ago)
            .count()
    });
    let why = if !attempt.admin.may_cover(&group) {
        format!(
            "only administrators and the people in the rotation of @{} can change its covers",
            group.name
        )
    } else if changes >= CHANGES_PER_DAY_MAX && attempt.admin.require_administrator().is_err() {
        format!("this schedule has changed {changes} times within a day: ask an administrator")
    } else {
        return Ok(group);
    };
    Err(Refusal::new(ErrorCode::Forbidden, why))
}

/// Stores the change, hands the group over if that is due, and tells the people whose next shift has moved.
async fn store(
    attempt: &Attempt<'_>,
    group: &str,
    edit: ScheduleEdit,
    mut result: String,
) -> Outcome {
    let shared = attempt.admin.shared;
    let at = attempt.admin.shared.now();
    let before = shared.schedule(group);
    let mut changes = Vec::new();
    if let (ScheduleEdit::Rotate(new), Err(_)) = (&edit, find_group(attempt.admin, group)) {
        changes.push(ExtensionChange::Group {
            name: group.to_owned(),
            members: new.members_before.clone(),
            handover: false,
        });
    }
    changes.push(ExtensionChange::Schedule(Box::new(ScheduleChange {
        group: group.to_owned(),
        at,
        edit,
    })));
    shared.check_facts_possible()?;
    shared
        .decide(
            attempt.admin.actor.author(),
            "",
            changes
                .into_iter()
                .map(ExtensionChange::into_change)
                .collect(),
        )
        .await?;
    if let Err(error) = tell_moved(attempt, group, &before, at)
        .await
        .and(shared.hand_over(group).await)
    {
        result += &format!(
            "\nThe change is stored, but the people may not have been told: {}",
            error.message
        );
    }
    Ok(report(
        result + &unconfirmed_line(&wait_for_confirmations(shared).await),
    ))
}

/// It compares each person's next shift, and their covers, which may lie beyond it.
async fn tell_moved(
    attempt: &Attempt<'_>,
    group: &str,
    before: &Schedule,
    now: Ts,
) -> Result<(), Refusal> {
    let shared = attempt.admin.shared;
    let after = attempt.admin.shared.schedule(group);
    let shifts =
        [before, &after].map(|schedule| Vec::from_iter(schedule.shifts(now).take(SEARCHED_SHIFTS)));
    let incoming = shared.due_handover(group, &after).unwrap_or_default();
    let people = BTreeSet::from_iter(
        shifts
            .iter()
            .flatten()
            .filter_map(|shift| shift.person.as_ref()),
    );
    for uid in people.into_iter().filter(|uid| !incoming.contains(uid)) {
        let [old, new] = shifts.each_ref().map(|all| {
            let own = all
                .iter()
                .filter(|shift| shift.person.as_ref() == Some(uid));
            let next = own
                .clone()
                .position(|shift| shift.from > now && shift.cover.is_none())
                .unwrap_or(usize::MAX);
            let told = own
                .enumerate()
                .filter(|(place, shift)| *place <= next || shift.cover.is_some());
            Vec::from_iter(told.map(|(_, shift)| [shift.from.max(now), shift.until]))
        });
        if old == new {
            continue;
        }
        let listed = new.iter().take(2 * PREVIEWED_SHIFTS).map(|period| {
            format!(
                "\n- {}",
                period.map(|time| after.format_time(time)).join(" until ")
            )
        });
        let next = if new.is_empty() {
            "You have no shift now.".to_owned()
        } else {
            format!("Next, you are on call:{}", String::from_iter(listed))
        };
        let text = format!(
            "The schedule of `@{group}` was changed by `{}`. {next}",
            attempt.admin.creator(attempt.admin.actor.uid())
        );
        shared
            .tell_member(uid, &format!("schedule {group} {}", now.0), &text)
            .await?;
    }
    Ok(())
}
