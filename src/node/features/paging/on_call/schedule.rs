//! One group's rotations and covers, past and planned. It knows nothing of other groups.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;

use chat_protocol::fact::on_call::{Rotation, ScheduleChange, ScheduleEdit};
use chat_protocol::zones::find_zone;
use chat_protocol::{Ts, Uid};
use jiff::tz::TimeZone;

use super::covers::{Cover, Covers};
use super::recurrence::{Period, Recurrence, period};
use super::{NEVER, format_time, spanning, unchanged_since, unchanged_until};
use crate::accounts::facts::Accounts;

/// A group without a rotation is known with so many of its last sets of members, for the pages that are still open.
const VERSIONS_MAX: usize = 8;

#[derive(Clone, Default)]
pub(crate) struct Schedule {
    /// The rotation from each time on, the oldest first.
    rotations: Vec<(Ts, Option<Arc<Recurrence>>)>,
    covers: Covers,
    /// The times in which people were banned. Somebody whose sign-on has expired counts as banned.
    pub(super) bans: BTreeMap<Uid, Vec<Range<Ts>>>,
    /// The members from each time on, if the group has no rotation.
    pub(super) members: Vec<(Ts, Vec<Uid>)>,
    /// The changes of the schedule, of those members and of those bans.
    changes: Vec<Change>,
}

#[derive(Clone)]
pub(super) struct Change {
    pub at: Ts,
    /// It moves no shift outside this time.
    pub affected: Range<Ts>,
}

/// The part of the facts from which a schedule is built.
pub(crate) struct Excerpt {
    /// The schedule lacks what has happened after this time.
    pub as_of: Ts,
    /// The schedule names the right people only during this time and at its edges, because it lacks all other covers.
    pub during: Range<Ts>,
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

impl Change {
    fn lasting(at: Ts) -> Change {
        Change {
            at,
            affected: at..NEVER,
        }
    }
}

impl Excerpt {
    pub(super) const WHOLE: Excerpt = Excerpt {
        as_of: NEVER,
        during: Ts(i64::MIN)..NEVER,
    };

    fn has(&self, change: &ScheduleChange) -> bool {
        let is_near = match change.edit {
            ScheduleEdit::Cover { from, until, .. } => {
                from <= self.during.end && self.during.start <= until
            }
            _ => true,
        };
        is_near && change.at <= self.as_of
    }
}

impl Schedule {
    /// A ban or a set of members that a wrong clock has dated after `now` counts already.
    pub(super) fn from_facts(
        accounts: &Accounts,
        group: &str,
        now: Ts,
        excerpt: &Excerpt,
    ) -> Schedule {
        let as_of = excerpt.as_of;
        let mut schedule = Schedule::default();
        let changes = accounts.groups.schedule(group).iter();
        for change in changes.filter(|change| excerpt.has(change)) {
            schedule.apply(change.at, change.edit.clone());
        }
        if schedule.rotation().is_none() {
            let versions = accounts.groups.versions(group);
            let known = &versions[..versions.partition_point(|(since, _)| *since <= as_of)];
            for (since, members) in &known[known.len().saturating_sub(VERSIONS_MAX)..] {
                schedule.members.push((now.min(*since), members.clone()));
                schedule.changes.push(Change::lasting(*since));
            }
        }
        for uid in Vec::from_iter(schedule.everybody_since(Ts(0)).cloned()) {
            if !schedule.bans.contains_key(&uid) {
                let bans = bans_of(accounts, &uid, now, as_of);
                let ends = bans.iter().flat_map(|ban| [ban.start, ban.end]);
                let ends = ends.filter(|end| *end < NEVER);
                schedule.changes.extend(ends.map(Change::lasting));
                schedule.bans.insert(uid, bans);
            }
        }
        schedule
    }

    /// No change rewrites the past.
    pub(crate) fn apply(&mut self, at: Ts, edit: ScheduleEdit) {
        let affected = self.affected_by(at, &edit);
        self.changes.push(Change { at, affected });
        if matches!(edit, ScheduleEdit::Rotate(_) | ScheduleEdit::Stop) {
            self.rotations.retain(|(since, _)| *since <= at);
        }
        match edit {
            ScheduleEdit::Rotate(new) => {
                let since = if self.rotations.is_empty() {
                    new.start
                } else {
                    new.start.max(at)
                };
                let recurrence = Arc::new(Recurrence::new(new));
                self.rotations.push((since, Some(recurrence)));
            }
            ScheduleEdit::Stop => {
                self.rotations.push((at, None));
                self.covers.end(at, |_| true);
            }
            ScheduleEdit::Cover { uid, from, until } => {
                // The other side of a partition may have stopped the rotation.
                let until = if self.rotation().is_some() { until } else { at };
                self.covers.add(uid, at, from.max(at)..until);
            }
            ScheduleEdit::Uncover { created, .. } => {
                self.covers.end(at, |cover| cover.created == created);
            }
        }
    }

    /// Returns the newest rotation, which may not have begun yet.
    pub(crate) fn rotation(&self) -> Option<&Rotation> {
        self.rotation_at(NEVER)
    }

    pub(crate) fn rotation_at(&self, time: Ts) -> Option<&Rotation> {
        self.recurrence_at(time).map(Recurrence::rotation)
    }

    /// Returns the rotation at this time, and those that follow it.
    pub(crate) fn rotations_since(&self, time: Ts) -> impl Iterator<Item = &Rotation> {
        let first = self.rotations.iter().rposition(|(since, _)| *since <= time);
        self.rotations[first.unwrap_or(0)..]
            .iter()
            .filter_map(|(_, recurrence)| recurrence.as_deref())
            .map(Recurrence::rotation)
    }

    /// Returns false for a group that was deleted, or that this node has not heard of.
    pub(crate) fn exists(&self) -> bool {
        self.rotation().is_some() || !self.members_at(NEVER).is_empty()
    }

    pub(super) fn changes(&self) -> &[Change] {
        &self.changes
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
        self.covers.next_number()
    }

    /// Returns the rotation's people who are not banned, beginning with the scheduled person. It ignores covers.
    pub(crate) fn order_at(&self, time: Ts) -> Vec<&Uid> {
        let Some(rotation) = self.rotation_at(time) else {
            return Vec::new();
        };
        let count = rotation.people.len();
        let number = self.period_at(time).map_or(0, |period| period.number);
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
        match (self.covers_at(time).pop(), self.period_at(time)) {
            (_, None) if rotates => (self.order_at(time), Basis::UnknownZone),
            (Some(cover), _) => (vec![&cover.uid], Basis::Cover(cover.number)),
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
        let covering = self.covers_at(time).into_iter().map(|cover| &cover.uid);
        let scheduled = self.order_at(time).into_iter().take(1);
        let mut layers = Vec::from_iter(scheduled.chain(covering));
        layers.pop();
        layers
    }

    /// Returns the group that is on call in place of this one: outside the working hours, or if all own people are banned.
    pub(super) fn stand_in_at(&self, time: Ts) -> Option<&str> {
        let recurrence = self.recurrence_at(time)?;
        let hours = recurrence.rotation().hours.as_ref()?;
        let is_own_time = recurrence.is_working_time(time)?;
        (!is_own_time || self.holders(time).0.is_empty()).then_some(&hours.otherwise)
    }

    pub(crate) fn period_at(&self, time: Ts) -> Option<Period> {
        self.recurrence_at(time)?.period_at(time)
    }

    /// Returns times at which the people may change, among them the nearest on each side of `time`.
    pub(super) fn boundaries(&self, time: Ts) -> Vec<Ts> {
        let recurrence = self.recurrence_at(time);
        let mut boundaries =
            recurrence.map_or_else(Vec::new, |recurrence| recurrence.boundaries(time));
        boundaries.extend(self.covers.boundaries(time));
        for ban in self.bans.values().flatten() {
            boundaries.extend([ban.start, ban.end]);
        }
        boundaries.extend(self.rotations.iter().map(|(since, _)| *since));
        boundaries.extend(self.members.iter().map(|(since, _)| *since));
        boundaries.retain(|boundary| *boundary < NEVER);
        boundaries
    }

    pub(crate) fn is_banned(&self, uid: &Uid, time: Ts) -> bool {
        let mut bans = self.bans.get(uid).into_iter().flatten();
        bans.any(|ban| ban.contains(&time))
    }

    fn recurrence_at(&self, time: Ts) -> Option<&Recurrence> {
        let (_, recurrence) = self.rotations.iter().rfind(|(since, _)| *since <= time)?;
        recurrence.as_deref()
    }

    /// Returns the covers that are in force. The last one wins.
    fn covers_at(&self, time: Ts) -> Vec<&Cover> {
        let mut covers = self.covers.at(time);
        covers.retain(|cover| !self.is_banned(&cover.uid, time));
        covers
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

    /// Returns the time in which an edit can move shifts.
    fn affected_by(&self, at: Ts, edit: &ScheduleEdit) -> Range<Ts> {
        let time = match edit {
            ScheduleEdit::Rotate(_) | ScheduleEdit::Stop => at..NEVER,
            ScheduleEdit::Cover { from, until, .. } => *from..*until,
            ScheduleEdit::Uncover { created, .. } => {
                let removed = self.covers.iter().filter(|cover| cover.created == *created);
                let times = removed.map(Cover::planned_time);
                times
                    .reduce(|one, other| spanning(&one, &other))
                    .unwrap_or(at..at)
            }
        };
        time.start.max(at)..time.end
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
