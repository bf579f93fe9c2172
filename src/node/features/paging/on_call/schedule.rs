//! One group's rotations and covers, past and planned. It knows nothing of other groups.

use std::collections::BTreeMap;
use std::ops::Range;

use chat_protocol::fact::on_call::{Rotation, ScheduleEdit, WorkingHours};
use chat_protocol::zones::find_zone;
use chat_protocol::{Ts, Uid};
use jiff::Span;
use jiff::civil::DateTime;
use jiff::tz::TimeZone;

use super::{NEVER, format_time, hours, unchanged_since, unchanged_until};
use crate::accounts::facts::Accounts;

/// A group without a rotation is known with so many of its last sets of members, for the pages that are still open.
const VERSIONS_MAX: usize = 8;

#[derive(Clone, Default)]
pub(crate) struct Schedule {
    /// The rotation from each time on, the oldest first.
    rotations: Vec<(Ts, Option<Rotation>)>,
    /// The oldest first.
    covers: Vec<Cover>,
    /// The times in which people were banned. Somebody whose sign-on has expired counts as banned.
    pub(super) bans: BTreeMap<Uid, Vec<Range<Ts>>>,
    /// The members from each time on, if the group has no rotation.
    pub(super) members: Vec<(Ts, Vec<Uid>)>,
    /// The time of each change of the schedule, of those members and of those bans.
    changed_at: Vec<Ts>,
}

#[derive(Clone)]
pub(crate) struct Cover {
    /// Its place among all covers of the group, from 1.
    number: usize,
    pub uid: Uid,
    pub created: Ts,
    pub from: Ts,
    pub until: Ts,
}

/// The reason for which people are on call.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Basis {
    /// It is their place in the list, in the period that begins at this time.
    List(Ts),
    /// With the cover's number.
    Cover(usize),
    /// The group has no rotation at that time.
    Members,
    /// This machine cannot tell whose shift it is, so the whole list is on call.
    UnknownZone,
}

/// The time between two handovers of a rotation.
#[derive(Clone, Copy)]
pub(crate) struct Period {
    pub number: usize,
    /// The wall-clock time of its start, also if daylight saving skips that.
    pub local_start: DateTime,
    pub from: Ts,
    pub until: Ts,
}

impl Schedule {
    /// It leaves out what has happened after `as_of`. A ban or a set of members that a wrong clock has dated after `now`
    /// counts already.
    pub(super) fn from_facts(accounts: &Accounts, group: &str, now: Ts, as_of: Ts) -> Schedule {
        let mut schedule = Schedule::default();
        let changes = accounts.groups.schedule(group).iter();
        for change in changes.filter(|change| change.at <= as_of) {
            schedule.apply(change.at, change.edit.clone());
        }
        if schedule.rotation().is_none() {
            let versions = accounts.groups.versions(group);
            let known = &versions[..versions.partition_point(|(since, _)| *since <= as_of)];
            for (since, members) in &known[known.len().saturating_sub(VERSIONS_MAX)..] {
                schedule.members.push((now.min(*since), members.clone()));
                schedule.changed_at.push(*since);
            }
        }
        for uid in Vec::from_iter(schedule.everybody_since(Ts(0)).cloned()) {
            if !schedule.bans.contains_key(&uid) {
                let bans = bans_of(accounts, &uid, now, as_of);
                let ends = bans.iter().flat_map(|ban| [ban.start, ban.end]);
                schedule.changed_at.extend(ends.filter(|end| *end < NEVER));
                schedule.bans.insert(uid, bans);
            }
        }
        schedule
    }

    /// No change rewrites the past.
    pub(crate) fn apply(&mut self, at: Ts, edit: ScheduleEdit) {
        self.changed_at.push(at);
        if matches!(edit, ScheduleEdit::Rotate(_) | ScheduleEdit::Stop) {
            self.rotations.retain(|(since, _)| *since <= at);
        }
        match edit {
            ScheduleEdit::Rotate(new) if self.rotations.is_empty() => {
                self.rotations.push((new.start, Some(new)))
            }
            ScheduleEdit::Rotate(new) => self.rotations.push((new.start.max(at), Some(new))),
            ScheduleEdit::Stop => {
                self.rotations.push((at, None));
                self.end_covers(at, |_| true);
            }
            ScheduleEdit::Cover { uid, from, until } => {
                // The other side of a partition may have stopped the rotation.
                let until = if self.rotation().is_some() { until } else { at };
                self.covers.push(Cover {
                    number: self.next_cover_number(),
                    uid,
                    created: at,
                    from: from.max(at),
                    until,
                });
            }
            ScheduleEdit::Uncover { created, .. } => {
                self.end_covers(at, |cover| cover.created == created)
            }
        }
    }

    /// Returns the newest rotation, which may not have begun yet.
    pub(crate) fn rotation(&self) -> Option<&Rotation> {
        self.rotation_at(NEVER)
    }

    pub(crate) fn rotation_at(&self, time: Ts) -> Option<&Rotation> {
        self.rotations
            .iter()
            .rfind(|(since, _)| *since <= time)?
            .1
            .as_ref()
    }

    /// Returns the rotation at this time, and those that follow it.
    pub(crate) fn rotations_since(&self, time: Ts) -> impl Iterator<Item = &Rotation> {
        let first = self.rotations.iter().rposition(|(since, _)| *since <= time);
        self.rotations[first.unwrap_or(0)..]
            .iter()
            .filter_map(|(_, rotation)| rotation.as_ref())
    }

    /// Returns false for a group that was deleted, or that this node has not heard of.
    pub(crate) fn exists(&self) -> bool {
        self.rotation().is_some() || !self.members_at(NEVER).is_empty()
    }

    pub(crate) fn changed_at(&self) -> &[Ts] {
        &self.changed_at
    }

    /// Returns `None` if the group does not rotate, or if this machine does not know the zone.
    pub(crate) fn zone(&self) -> Option<TimeZone> {
        find_zone(&self.rotation()?.zone)
    }

    /// Writes the time in the rotation's zone.
    pub(crate) fn format_time(&self, time: Ts) -> String {
        format_time(time, &self.zone().unwrap_or(TimeZone::UTC))
    }

    /// Returns the covers that have not ended, with their numbers.
    pub(crate) fn covers_after(&self, time: Ts) -> impl Iterator<Item = (usize, &Cover)> {
        let covers = self.covers.iter();
        covers
            .filter(move |cover| cover.until > time.max(cover.from))
            .map(|cover| (cover.number, cover))
    }

    /// Returns a copy that names the right people only during this time, because it lacks all other covers.
    pub(super) fn excerpt(&self, time: &Range<Ts>) -> Schedule {
        let overlaps = |cover: &&Cover| cover.from < time.end && time.start < cover.until;
        Schedule {
            rotations: self.rotations.clone(),
            covers: self.covers.iter().filter(overlaps).cloned().collect(),
            bans: self.bans.clone(),
            members: self.members.clone(),
            changed_at: Vec::new(),
        }
    }

    /// Returns the people whose covers were not over at this time, even if those were removed before they began.
    pub(crate) fn planned_to_cover(&self, time: Ts) -> impl Iterator<Item = &Uid> {
        let covers = self.covers.iter().filter(move |cover| cover.until > time);
        covers.map(|cover| &cover.uid)
    }

    /// Returns the time for which the same person has the shift or the cover, whatever the working hours are.
    pub(crate) fn shift_at(&self, time: Ts) -> Range<Ts> {
        let holders = |time| self.holders(time);
        let boundaries = |time| self.boundaries(time);
        unchanged_since(time, holders, boundaries)..unchanged_until(time, holders, boundaries)
    }

    /// Returns the next regular handover, or the start of a planned rotation. It ignores covers.
    pub(crate) fn next_handover(&self, time: Ts) -> Ts {
        let planned = self
            .rotations
            .iter()
            .map(|scheduled| scheduled.0)
            .filter(|since| *since > time);
        planned
            .chain(self.period_at(time).map(|period| period.until))
            .min()
            .unwrap_or(NEVER)
    }

    pub(crate) fn next_cover_number(&self) -> usize {
        self.covers.len() + 1
    }

    /// Returns the rotation's people who are not banned, beginning with the scheduled person. It ignores covers.
    pub(crate) fn order_at(&self, time: Ts) -> Vec<&Uid> {
        let Some(rotation) = self.rotation_at(time) else {
            return Vec::new();
        };
        let count = rotation.people.len();
        let number = period(rotation, time).map_or(0, |period| period.number);
        let order =
            (0..count).map(|place| &rotation.people[(rotation.first + number + place) % count]);
        order.filter(|uid| !self.is_banned(uid, time)).collect()
    }

    /// Returns the people of all rotations from this time on.
    pub(crate) fn people_since(&self, time: Ts) -> impl Iterator<Item = &Uid> {
        self.rotations_since(time)
            .flat_map(|rotation| &rotation.people)
    }

    /// Returns whether the person has a place in the list or a cover, from this time on.
    pub(crate) fn takes_part(&self, uid: &Uid, time: Ts) -> bool {
        self.people_since(time).any(|person| person == uid)
            || self.covers_after(time).any(|(_, cover)| cover.uid == *uid)
    }

    /// Returns all who may be on call from this time on, also if they are banned. It may name a person twice.
    pub(crate) fn everybody_since(&self, time: Ts) -> impl Iterator<Item = &Uid> {
        let later = self.members.iter().filter(move |(since, _)| *since > time);
        let members = self
            .rotation_at(time)
            .is_none()
            .then(|| self.members_at(time));
        self.people_since(time)
            .chain(self.covers_after(time).map(|(_, cover)| &cover.uid))
            .chain(members.unwrap_or_default())
            .chain(later.flat_map(|(_, members)| members))
    }

    /// Returns the group's own people who are on call, whatever the working hours are. It is empty if all are banned.
    pub(super) fn holders(&self, time: Ts) -> (Vec<&Uid>, Basis) {
        let rotates = self.rotation_at(time).is_some();
        match (self.covers_at(time).last(), self.period_at(time)) {
            (_, None) if rotates => (self.order_at(time), Basis::UnknownZone),
            (Some((number, cover)), _) => (vec![&cover.uid], Basis::Cover(number)),
            (None, Some(period)) => {
                let first = self.order_at(time).into_iter().take(1);
                (first.collect(), Basis::List(period.from))
            }
            (None, None) => {
                let members = self.members_at(time).iter();
                let present = members.filter(|uid| !self.is_banned(uid, time));
                (present.collect(), Basis::Members)
            }
        }
    }

    /// Returns the people who would be on call, if nobody covered for them.
    pub(super) fn covered_at(&self, time: Ts) -> Vec<&Uid> {
        let covering = self.covers_at(time).map(|(_, cover)| &cover.uid);
        let scheduled = self.order_at(time).into_iter().take(1);
        let mut layers = Vec::from_iter(scheduled.chain(covering));
        layers.pop();
        layers
    }

    /// Returns the group that is on call in place of this one: outside the working hours, or if all own people are banned.
    pub(super) fn stand_in_at(&self, time: Ts) -> Option<&str> {
        let (hours, zone) = self.hours_at(time)?;
        let is_own_time = hours::contains(&hours.windows, &zone, time);
        (!is_own_time || self.holders(time).0.is_empty()).then_some(&hours.otherwise)
    }

    pub(crate) fn period_at(&self, time: Ts) -> Option<Period> {
        period(self.rotation_at(time)?, time)
    }

    /// Returns the times at which the people may change. Of those that recur, it has the ones around `time`.
    pub(super) fn boundaries(&self, time: Ts) -> Vec<Ts> {
        let covers = self.covers.iter().map(|cover| cover.from..cover.until);
        let period = self.period_at(time).map(|period| period.from..period.until);
        let hours = self.hours_at(time).into_iter();
        let ranges = covers
            .chain(period)
            .chain(hours.flat_map(|(hours, zone)| hours::around(&hours.windows, &zone, time)))
            .chain(self.bans.values().flatten().cloned());
        ranges
            .flat_map(|range| [range.start, range.end])
            .chain(self.rotations.iter().map(|(since, _)| *since))
            .chain(self.members.iter().map(|(since, _)| *since))
            .filter(|boundary| *boundary < NEVER)
            .collect()
    }

    pub(crate) fn is_banned(&self, uid: &Uid, time: Ts) -> bool {
        let mut bans = self.bans.get(uid).into_iter().flatten();
        bans.any(|ban| ban.contains(&time))
    }

    fn hours_at(&self, time: Ts) -> Option<(&WorkingHours, TimeZone)> {
        let rotation = self.rotation_at(time)?;
        Some((rotation.hours.as_ref()?, find_zone(&rotation.zone)?))
    }

    /// Returns the covers that are in force, with their numbers. The last one wins.
    fn covers_at(&self, time: Ts) -> impl Iterator<Item = (usize, &Cover)> {
        self.covers_after(time)
            .filter(move |(_, cover)| cover.from <= time && !self.is_banned(&cover.uid, time))
    }

    /// Returns the members at a time without a rotation.
    fn members_at(&self, time: Ts) -> &[Uid] {
        if let Some(planned) = self.rotation() {
            return &planned.members_before;
        }
        let version = self.members.iter().rfind(|(since, _)| *since <= time);
        version
            .or(self.members.first())
            .map_or(&[], |(_, members)| members)
    }

    fn end_covers(&mut self, at: Ts, is_meant: impl Fn(&Cover) -> bool) {
        for cover in self.covers.iter_mut().filter(|cover| is_meant(cover)) {
            cover.until = cover.until.min(at);
        }
    }
}

fn bans_of(accounts: &Accounts, uid: &Uid, now: Ts, as_of: Ts) -> Vec<Range<Ts>> {
    let Some(account) = accounts.get(uid) else {
        return Vec::new();
    };
    let mut bans = Vec::new();
    for removal in &account.removals {
        match removal.lifted_at {
            Some(end) if end <= now => bans.push(removal.at..end),
            None if account.removed => bans.push(removal.at..NEVER),
            Some(_) | None => {}
        }
    }
    if account.removed {
        let since = account.removed_at.filter(|at| *at <= now);
        bans.push(since.unwrap_or_default()..NEVER);
    }
    bans.retain(|ban| ban.start <= as_of);
    for ban in bans.iter_mut().filter(|ban| ban.end > as_of) {
        ban.end = NEVER;
    }
    bans
}

/// Returns `None` if this machine does not know the zone. Each handover counts from the first one, so that a time which
/// daylight saving has moved does not move the later ones.
fn period(rotation: &Rotation, time: Ts) -> Option<Period> {
    let zone = find_zone(&rotation.zone)?;
    let first = rotation.from.parse::<DateTime>().ok()?;
    let days = i64::from(rotation.days.max(1));
    let local = |number: i64| {
        first
            .checked_add(Span::new().try_days(number * days).ok()?)
            .ok()
    };
    let start = |number| Some(Ts(zone.to_timestamp(local(number)?).ok()?.as_microsecond()));
    // Where clocks go back over midnight, the date alone can be a period short.
    let latest = i64::from((time.in_zone(&zone)?.date() - first.date()).get_days()) / days + 1;
    let number = (1..=latest)
        .rfind(|number| start(*number) <= Some(time))
        .unwrap_or(0);
    Some(Period {
        number: number as usize,
        local_start: local(number)?,
        from: start(number)?,
        until: start(number + 1)?,
    })
}

/// Makes a rotation without a new start go on from the present shift of `schedule`. That shift stays with its person,
/// or goes to the first of the new list.
pub(crate) fn continue_from(schedule: &Schedule, new: &mut Rotation, now: Ts) {
    // Somebody who stays in the list keeps their place while another stands in for them.
    let without_bans = Schedule {
        bans: BTreeMap::new(),
        ..schedule.clone()
    };
    let place_in_new = |old: &Schedule| {
        new.people
            .iter()
            .position(|uid| old.order_at(now).first() == Some(&uid))
    };
    let place = place_in_new(&without_bans)
        .or(place_in_new(schedule))
        .unwrap_or(0);
    let count = new.people.len();
    let number = period(new, now).map_or(0, |period| period.number);
    new.first = (place + count - number % count) % count;
}
