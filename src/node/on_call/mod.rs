//! Says who is on call, and whom a page reaches as it gets older. All pages and displays ask [`Schedule::on_call`], which
//! depends only on the facts, the time zones and the time. So both sides of a partition name the same person.

#[cfg(test)]
pub(crate) mod tests;

use std::collections::BTreeMap;
use std::time::Duration;

use chat_protocol::fact::on_call::{Expectation, Rotation, ScheduleChange, ScheduleEdit};
use chat_protocol::{Ts, TsExt, Uid};
use jiff::Span;
use jiff::civil::DateTime;
use jiff::tz::TimeZone;

use crate::clock::AGREEMENT_US;
use crate::job_order::after;

/// The end of a shift that nothing follows.
pub(crate) const NEVER: Ts = Ts(i64::MAX);

/// Wrong clocks and old zone data move a node's handovers by less than this.
const DISAGREEMENT_MAX: Duration = Duration::from_secs(2 * 3600);

/// One group's rotations and covers, past and planned.
#[derive(Clone, Default)]
pub(crate) struct Schedule {
    /// The rotation from each time on, the oldest first.
    rotations: Vec<(Ts, Option<Rotation>)>,
    /// A cover's number is its place in this list, from 1.
    covers: Vec<Cover>,
    banned_since: BTreeMap<Uid, Ts>,
}

#[derive(Clone)]
pub(crate) struct Cover {
    pub uid: Uid,
    pub created: Ts,
    pub from: Ts,
    pub until: Ts,
}

/// A time for which one person is on call. It includes `from`, but not `until`.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Shift {
    pub from: Ts,
    pub until: Ts,
    /// `None` outside a rotation, if all its people are banned, or if its zone is unknown.
    pub person: Option<Uid>,
    pub cover: Option<usize>,
}

/// Whether a page can reach a person. That decides how long a step of its escalation waits for them.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Reach {
    Reachable,
    /// The person has no device, cannot read the page, or has silenced it.
    Unreachable,
    /// The person's devices have rejected the page, and the wait for them ends at this time.
    RejectedUntil(Ts),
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
    pub(crate) fn new(
        changes: &[ScheduleChange],
        banned_since: impl Fn(&Uid) -> Option<Ts>,
    ) -> Schedule {
        let mut schedule = Schedule::default();
        changes
            .iter()
            .for_each(|change| schedule.apply(change.at, change.edit.clone()));
        let people = schedule
            .people_since(Ts(0))
            .chain(schedule.covers.iter().map(|cover| &cover.uid));
        schedule.banned_since = people
            .filter_map(|uid| Some((uid.clone(), banned_since(uid)?)))
            .collect();
        schedule
    }

    /// No change rewrites the past.
    pub(crate) fn apply(&mut self, at: Ts, edit: ScheduleEdit) {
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

    /// Returns `None` if the group does not rotate, or if this machine does not know the zone.
    pub(crate) fn zone(&self) -> Option<TimeZone> {
        TimeZone::get(&self.rotation()?.zone).ok()
    }

    /// Returns a text such as `Mon 29 Mar 2027 09:00 CEST`.
    pub(crate) fn format_time(&self, time: Ts) -> String {
        time.format(
            &self.zone().unwrap_or(TimeZone::UTC),
            "%a %-d %b %Y %H:%M %Z",
        )
    }

    /// Returns the covers that have not ended, with their numbers.
    pub(crate) fn covers_after(&self, time: Ts) -> impl Iterator<Item = (usize, &Cover)> {
        (1..)
            .zip(&self.covers)
            .filter(move |(_, cover)| cover.until > time.max(cover.from))
    }

    pub(crate) fn on_call(&self, time: Ts) -> Shift {
        let holder = self.holder(time);
        let start_of = |time| {
            self.boundaries(time)
                .filter(|boundary| *boundary <= time)
                .max()
        };
        let end_of = |time| {
            self.boundaries(time)
                .filter(|boundary| *boundary > time)
                .min()
        };
        let mut starts = std::iter::successors(start_of(time), |start| start_of(Ts(start.0 - 1)));
        let mut ends = std::iter::successors(end_of(time), |end| end_of(*end));
        Shift {
            from: starts
                .find(|start| self.holder(Ts(start.0 - 1)) != holder)
                .unwrap_or_default(),
            until: ends
                .find(|end| self.holder(*end) != holder)
                .unwrap_or(NEVER),
            person: holder.0.cloned(),
            cover: holder.1,
        }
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

    /// Returns the shift at this time, and all that follow it.
    pub(crate) fn shifts(&self, from: Ts) -> impl Iterator<Item = Shift> {
        std::iter::successors(Some(self.on_call(from)), |last| {
            (last.until < NEVER).then(|| self.on_call(last.until))
        })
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
        let first = self.rotations.iter().rposition(|(since, _)| *since <= time);
        let rotations = self.rotations[first.unwrap_or(0)..]
            .iter()
            .filter_map(|scheduled| scheduled.1.as_ref());
        rotations.flat_map(|rotation| &rotation.people)
    }

    /// Returns the people whom a page from `since` has to reach by `now`, each with the time from which it does.
    pub(crate) fn paged(
        &self,
        since: Ts,
        now: Ts,
        reach: impl Fn(&Uid) -> Reach,
    ) -> Vec<(Uid, Ts)> {
        let shifts = self.shifts(since).take_while(|shift| shift.from <= now);
        let mut paged =
            Vec::from_iter(shifts.filter_map(|shift| Some((shift.person?, shift.from.max(since)))));
        let wait = self
            .rotation_at(now)
            .and_then(|rotation| match period(rotation, now) {
                Some(_) => rotation.escalate_s,
                None => Some(0),
            });
        let Some(wait) = wait else {
            return paged;
        };
        let order = self.order_at(now);
        // A handover or a ban brings a new successor. The nodes' turns for that person count from then.
        let changed = self
            .boundaries(now)
            .filter(|boundary| *boundary <= now)
            .max()
            .unwrap_or(since);
        let mut time = since;
        let mut last_step = paged.clone();
        for step in [order.get(1..2).unwrap_or_default(), &order] {
            let usual_end = after(time, Duration::from_secs(wait.into()));
            for (uid, from) in std::mem::take(&mut last_step) {
                // Somebody who takes over after the page has escalated does not undo that.
                if from > time {
                    break;
                }
                match reach(&uid) {
                    Reach::Reachable => time = usual_end,
                    Reach::Unreachable => {}
                    Reach::RejectedUntil(end) => time = end.clamp(time, usual_end),
                }
            }
            for uid in step.iter().filter(|_| time <= now) {
                let known = paged.iter().find(|(other, _)| other == *uid);
                let paged_from = known.map(|(_, from)| *from);
                if paged_from.is_none() {
                    paged.push(((*uid).clone(), time.max(changed)));
                }
                // Somebody who has taken over only later was reached by this step first.
                if paged_from.is_none_or(|from| from > time) {
                    last_step.push(((*uid).clone(), time));
                }
            }
        }
        paged
    }

    /// Returns the members that the group should get, if it has others. `handed_over_at` is when a node that knew this
    /// schedule has set `members`. If that node was only early by this node's clock, its handover stays.
    pub(crate) fn handover(
        &self,
        members: &[Uid],
        handed_over_at: Option<Ts>,
        now: Ts,
    ) -> Option<Vec<Uid>> {
        let members_at = |time| match self.holder(time).0 {
            Some(person) => Some(vec![person.clone()]),
            None => self
                .rotation()
                .filter(|_| self.rotation_at(time).is_none())
                .map(|rotation| rotation.members_before.clone()),
        };
        let wanted = members_at(now).filter(|wanted| wanted != members)?;
        let shift = self.on_call(now);
        let was_early = handed_over_at > Some(shift.from)
            && shift.until < after(now, DISAGREEMENT_MAX)
            && members_at(shift.until).as_deref() == Some(members);
        (!was_early).then_some(wanted)
    }

    /// Returns the person, and the number of their cover or else the start of their period.
    fn holder(&self, time: Ts) -> (Option<&Uid>, Option<usize>, Option<Ts>) {
        let covers = self
            .covers_after(time)
            .filter(|(_, cover)| cover.from <= time && !self.is_banned(&cover.uid, time));
        match (covers.last(), self.period_at(time)) {
            (Some((number, cover)), _) => (Some(&cover.uid), Some(number), None),
            (None, Some(period)) => (
                self.order_at(time).first().copied(),
                None,
                Some(period.from),
            ),
            (None, None) => (None, None, None),
        }
    }

    pub(crate) fn period_at(&self, time: Ts) -> Option<Period> {
        period(self.rotation_at(time)?, time)
    }

    /// Returns the times at which the person may change. Of the regular handovers, it has the two around `time`.
    fn boundaries(&self, time: Ts) -> impl Iterator<Item = Ts> {
        let covers = self.covers.iter().map(|cover| [cover.from, cover.until]);
        let pairs = covers.chain(
            self.period_at(time)
                .map(|period| [period.from, period.until]),
        );
        pairs
            .flatten()
            .chain(self.rotations.iter().map(|scheduled| scheduled.0))
            .chain(self.banned_since.values().copied())
    }

    fn is_banned(&self, uid: &Uid, time: Ts) -> bool {
        self.banned_since
            .get(uid)
            .is_some_and(|since| *since <= time)
    }

    fn end_covers(&mut self, at: Ts, is_meant: impl Fn(&Cover) -> bool) {
        for cover in self.covers.iter_mut().filter(|cover| is_meant(cover)) {
            cover.until = cover.until.min(at);
        }
    }
}

/// Returns `None` if this machine does not know the zone. Each handover counts from the first one, so that a time which
/// daylight saving has moved does not move the later ones.
pub(crate) fn period(rotation: &Rotation, time: Ts) -> Option<Period> {
    let zone = TimeZone::get(&rotation.zone).ok()?;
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
        banned_since: BTreeMap::new(),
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

/// Returns the time from which an app's silence counts. A wrong clock may have dated the expectation in the future.
pub(crate) fn silent_since(expected: &Expectation, last_beat: Ts, now: Ts) -> Ts {
    if last_beat.0 > 0 && expected.at.0 - now.0 > AGREEMENT_US {
        last_beat
    } else {
        last_beat.max(expected.at)
    }
}
