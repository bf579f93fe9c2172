//! Starts, changes and stops a group's rotation.

pub(crate) mod covers;
mod links;

use chat_protocol::accounts::UserRef;
use chat_protocol::fact::Change;
use chat_protocol::fact::on_call::{Rotation, ScheduleChange, ScheduleEdit};
use chat_protocol::time::{MINUTE, micros};
use chat_protocol::zones::zone_name;
use chat_protocol::{ErrorCode, Refusal, Ts, Uid, UserName};
use jiff::civil::DateTime;
use jiff::tz::TimeZone;

use super::fields::{
    DAY_S, DAYS_DEFAULT, ESCALATE_DEFAULT_S, Rotating, parse_moment, parse_seconds, parse_zone,
};
use crate::features::groups::admin::find_group;
use crate::features::groups::{self, MEMBERS_MAX, check_new_group, device_warnings};
use crate::features::paging::on_call::{Basis, Duty, Roster, Schedule, continue_from};
use crate::handler::admin::{
    Admin, Attempt, Outcome, invalid, report, unchanged, unconfirmed_line,
};
use crate::handler::{find_person, find_recipient, wait_for_confirmations};

/// Maximum length of a shift or a cover.
const DAYS_MAX: u32 = 366;

const PREVIEWED_SHIFTS: usize = 5;

/// The options of a rotation, as they were typed. An empty one keeps its value, and `off` removes it.
pub(crate) struct Options {
    pub every: String,
    pub from: String,
    pub zone: String,
    pub escalate: String,
    pub then: String,
    pub hours: String,
    pub otherwise: String,
}

pub(crate) async fn rotate(
    attempt: &Attempt<'_>,
    name: &str,
    people: &[String],
    options: &Options,
) -> Outcome {
    let shared = attempt.admin.shared;
    let now = attempt.admin.shared.now();
    let (name, members) = match find_group(attempt.admin, name) {
        Ok(group) => (
            group.name,
            Vec::from_iter(group.members.into_iter().map(|member| member.uid)),
        ),
        Err(_) => {
            let name = UserName::parse(name.trim().trim_start_matches('@'))?.to_string();
            check_new_group(
                shared,
                &name,
                false,
                groups::groups_frame(shared).groups.len(),
            )?;
            (name, Vec::new())
        }
    };
    let present = shared.paging().roster(&name);
    let schedule = present.schedule();
    let people = match schedule.rotation() {
        Some(rotation) if people.is_empty() => rotation.people.clone(),
        _ => find_list(attempt, people).map_err(attempt.in_field("people"))?,
    };
    let planned = schedule
        .rotation()
        .filter(|rotation| rotation.start > now && schedule.rotation_at(now).is_some());
    if let Some(planned) = planned.filter(|_| options.from.trim().is_empty()) {
        let start = schedule.format_time(planned.start);
        let from = attempt.field_name("from");
        return Err(invalid(format!("another rotation is planned for {start}. Give the time of the first shift ({from}), which replaces that plan")).into());
    }
    let rotation = new_rotation(attempt, schedule, people, members, options)?;
    let edit = ScheduleEdit::Rotate(rotation.clone());
    let group = Rotating {
        roster: shared
            .accounts
            .read(|accounts| Roster::edited(accounts, &name, now, &edit)),
        name,
        rotation,
    };
    if schedule.rotation() == Some(&group.rotation) {
        return Ok(unchanged(attempt.admin.summary(&group)));
    }
    links::check(attempt, &group)?;
    let linked = Vec::from_iter(group.rotation.linked_groups().map(str::to_owned));
    let effects = preview(attempt.admin, &group);
    attempt.confirm("Rotate", &effects)?;
    // From now on, their members are warned when they lose their devices.
    shared.paging().mark_as_paged(&linked).await?;
    store(attempt, &group.name, edit, effects).await
}

fn preview(admin: &Admin<'_>, group: &Rotating) -> String {
    let shared = admin.shared;
    let now = shared.now();
    let mut lines = vec![admin.summary(group)];
    let duties = group.roster.duties(now);
    let is_before_rotation =
        |duty: &Duty| duty.basis == Basis::Members && duty.group == group.roster.group();
    for duty in duties.skip_while(is_before_rotation).take(PREVIEWED_SHIFTS) {
        let from = if duty.from <= now {
            "now".to_owned()
        } else {
            group.schedule().format_time(duty.from)
        };
        let names = Vec::from_iter(duty.people.iter().map(|uid| admin.person_label(uid)));
        lines.push(format!("{}: from {from}", names.join(", ")));
    }
    let mut people = group.rotation.people.clone();
    for linked in group.rotation.linked_groups() {
        let schedule = group.roster.schedule_of(linked);
        for uid in schedule.everybody_since(now) {
            if !people.contains(uid) && !schedule.is_banned(uid, now) {
                people.push(uid.clone());
            }
        }
    }
    lines.extend(device_warnings(shared, &people));
    lines.extend(people.iter().filter_map(|uid| {
        let end = group.schedule().format_time(admin.access_ends(uid)?);
        let name = admin.person_label(uid);
        Some(format!(
            "{name}'s access ends on {end}, and later shifts go to the next person"
        ))
    }));
    let of_others = group
        .schedule()
        .covers_after(now)
        .filter(|(_, cover)| !group.rotation.people.contains(&cover.uid));
    lines.extend(
        of_others.map(|(number, cover)| {
            format!("{} keeps cover {number}", admin.person_label(&cover.uid))
        }),
    );
    lines.join("\n")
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

/// It also takes a full name that only one person has.
fn find_member(attempt: &Attempt<'_>, typed: &str) -> Result<Uid, Refusal> {
    let admin = attempt.admin;
    let typed = typed.trim().trim_start_matches('@');
    let by_name = UserRef::parse(typed)
        .and_then(|user| find_person(admin.shared, &user))
        .map(|(uid, _)| uid);
    let by_full_name = || admin.find_by_full_name(typed);
    let found = match by_name {
        Ok(uid) if admin.may_know(&uid) => Ok(uid),
        Err(unknown) if !admin.is_external() => by_full_name().ok_or(unknown),
        Ok(_) | Err(_) => by_full_name().ok_or_else(|| {
            Refusal::new(ErrorCode::NoSuchUser, format!("there is no user {typed}"))
        }),
    };
    find_recipient(admin.shared, &UserRef::Uid(found?))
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
            })
            .map_err(attempt.in_field("every"))?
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
                })
                .map_err(attempt.in_field("escalate"))?,
        ),
    };
    let own_zone = zone_name(&attempt.admin.zone);
    let zone = match typed.zone.trim() {
        "" => old
            .map(|rotation| rotation.zone.as_str())
            .or(own_zone.as_deref())
            .ok_or_else(|| invalid("name the time zone, such as Europe/Berlin"))?,
        zone => zone,
    };
    let zone = parse_zone(zone).map_err(attempt.in_field("zone"))?;
    let kept = old.filter(|_| typed.from.trim().is_empty());
    let present = schedule
        .period_at(now)
        .filter(|_| kept.is_some_and(|rotation| rotation.start <= now));
    let from = match (kept, present) {
        // With another length, the handovers count from the present shift.
        (Some(old), Some(present)) if old.days != days => present.local_start,
        (Some(old), _) => old.from.parse().unwrap_or_default(),
        (None, _) => {
            local_start(typed.from.trim(), &zone, now).map_err(attempt.in_field("from"))?
        }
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
        zone: zone_name(&zone).unwrap_or_else(|| "UTC".to_owned()),
        escalate_s,
        members_before,
        then: links::then(attempt, old, typed)?,
        hours: links::hours(attempt, old, typed)?,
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
    let start = parse_moment(typed, zone, Ts(now.0 - now.0 % micros(MINUTE)))?;
    let as_typed = typed.parse().ok().filter(|local| {
        zone.to_timestamp(*local)
            .is_ok_and(|timestamp| timestamp.as_microsecond() == start.0)
    });
    Ok(as_typed
        .or(start.in_zone(zone).map(|zoned| zoned.datetime()))
        .unwrap_or_default())
}

pub(crate) async fn stop(attempt: &Attempt<'_>, name: &str) -> Outcome {
    let group = find_group(attempt.admin, name)?;
    let accounts = &attempt.admin.shared.accounts;
    if !accounts.read(|accounts| accounts.groups.rotates(&group.name)) {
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

/// Stores the change, and hands the group over if that is due. A job tells the people whose shifts have moved.
async fn store(
    attempt: &Attempt<'_>,
    group: &str,
    edit: ScheduleEdit,
    mut result: String,
) -> Outcome {
    let shared = attempt.admin.shared;
    let at = attempt.admin.shared.now();
    let mut changes = Vec::new();
    if let (ScheduleEdit::Rotate(new), Err(_)) = (&edit, find_group(attempt.admin, group)) {
        changes.push(Change::Group {
            name: group.to_owned(),
            members: new.members_before.clone(),
            handover: false,
        });
    }
    changes.push(Change::Schedule(Box::new(ScheduleChange {
        group: group.to_owned(),
        at,
        edit,
    })));
    shared
        .decide(attempt.admin.actor.author(), "", changes)
        .await?;
    if let Err(error) = shared.paging().hand_over(group).await {
        result += &format!(
            "\nThe change is stored, but the handover is delayed: {}",
            error.message
        );
    }
    Ok(report(
        result + &unconfirmed_line(&wait_for_confirmations(shared).await),
    ))
}
