//! A group's schedule, together with those of the groups to which it passes pages.
//!
//! The commands reject cycles and missing groups, but the sides of a partition can still make them. So each calculation
//! visits a group once, and falls back to the group's own list.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::time::Duration;

use chat_markup::fold_name;
use chat_protocol::fact::on_call::{Rotation, ScheduleEdit};
use chat_protocol::{Ts, Uid};

use super::{Basis, Excerpt, NEVER, Schedule, spanning, unchanged_since, unchanged_until};
use crate::accounts::facts::Accounts;

/// Wrong clocks and old zone data move a node's handovers by less than this.
const DISAGREEMENT_MAX: Duration = Duration::from_secs(2 * 3600);

/// All names of groups in it are folded.
#[derive(Clone)]
pub(crate) struct Roster {
    pub(super) group: String,
    /// It has every group that one of these schedules names, also a missing one.
    pub(super) schedules: BTreeMap<String, Schedule>,
}

/// A time for which the same people are on call for the same reason. It includes `from`, but not `until`.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Duty {
    pub from: Ts,
    pub until: Ts,
    /// One person, unless the basis is all members or the whole list. It is empty if all are banned.
    pub people: Vec<Uid>,
    /// The group whose schedule names them. Outside the working hours, that is another one.
    pub group: String,
    pub basis: Basis,
}

/// The part of a [`Duty`] that is the same throughout.
#[derive(PartialEq)]
struct Holders<'a> {
    people: Vec<&'a Uid>,
    group: &'a str,
    basis: Basis,
    /// The periods of the lists whose people are all banned. They end a duty that would otherwise last for ever.
    vacant: Vec<Basis>,
}

impl Roster {
    pub(crate) fn from_facts(accounts: &Accounts, group: &str, now: Ts) -> Roster {
        Roster::excerpt(accounts, group, now, &Excerpt::WHOLE)
    }

    pub(crate) fn excerpt(accounts: &Accounts, group: &str, now: Ts, excerpt: &Excerpt) -> Roster {
        Roster::new(group, |name| {
            Schedule::from_facts(accounts, name, now, excerpt)
        })
    }

    /// Returns the roster as it will be after a change.
    pub(crate) fn edited(accounts: &Accounts, group: &str, now: Ts, edit: &ScheduleEdit) -> Roster {
        Roster::new(group, |name| {
            let mut schedule = Schedule::from_facts(accounts, name, now, &Excerpt::WHOLE);
            if name == fold_name(group) {
                schedule.apply(now, edit.clone());
            }
            schedule
        })
    }

    pub(crate) fn new(group: &str, schedule_of: impl Fn(&str) -> Schedule) -> Roster {
        let group = fold_name(group);
        let mut schedules = BTreeMap::new();
        let mut wanted = vec![group.clone()];
        while let Some(name) = wanted.pop() {
            schedules.entry(name).or_insert_with_key(|name| {
                let schedule = schedule_of(name);
                wanted.extend(links_since(&schedule, Ts(0)).map(str::to_owned));
                schedule
            });
        }
        Roster { group, schedules }
    }

    pub(crate) fn group(&self) -> &str {
        &self.group
    }

    /// Returns the schedule of the roster's own group.
    pub(crate) fn schedule(&self) -> &Schedule {
        self.schedule_of(&self.group)
    }

    /// `group` has to be a name that the roster has returned.
    pub(crate) fn schedule_of(&self, group: &str) -> &Schedule {
        &self.schedules[group]
    }

    /// Returns the groups to which `group` passes pages from this time on, directly or through others. It has `group`
    /// itself only if there is a cycle.
    pub(crate) fn linked_to(&self, group: &str, since: Ts) -> BTreeSet<&str> {
        let mut found = BTreeSet::new();
        let mut wanted = Vec::from_iter(links_since(self.schedule_of(group), since));
        while let Some(name) = wanted.pop() {
            if found.insert(name) {
                wanted.extend(links_since(self.schedule_of(name), since));
            }
        }
        found
    }

    /// Returns the own group, and all to which it passes pages from this time on.
    pub(crate) fn groups_since(&self, since: Ts) -> BTreeSet<&str> {
        let mut groups = self.linked_to(&self.group, since);
        groups.insert(&self.group);
        groups
    }

    /// Returns the time of each change that can have moved a shift, with the time in which those shifts are.
    pub(crate) fn changes(&self) -> BTreeMap<Ts, Range<Ts>> {
        let mut all = BTreeMap::new();
        for change in self.schedules.values().flat_map(Schedule::changes) {
            all.entry(change.at)
                .and_modify(|affected| *affected = spanning(affected, &change.affected))
                .or_insert_with(|| change.affected.clone());
        }
        all
    }

    pub(crate) fn is_banned(&self, uid: &Uid, time: Ts) -> bool {
        (self.schedules.values()).any(|schedule| schedule.is_banned(uid, time))
    }

    pub(crate) fn on_call(&self, time: Ts) -> Duty {
        let from = unchanged_since(time, |at| self.holders(at), |at| self.boundaries(at));
        Duty {
            from,
            ..self.duty_from(time)
        }
    }

    /// Returns the duty at this time, and all that follow it.
    pub(crate) fn duties(&self, from: Ts) -> impl Iterator<Item = Duty> {
        std::iter::successors(Some(self.on_call(from)), |last| {
            (last.until < NEVER).then(|| self.duty_from(last.until))
        })
    }

    /// Returns the [`Roster::duties`] that overlap this time.
    pub(crate) fn duties_during(&self, time: &Range<Ts>) -> impl Iterator<Item = Duty> {
        let end = time.end;
        self.duties(time.start)
            .take_while(move |duty| duty.from < end)
    }

    /// Returns whether any of the groups may put the person on call from this time on.
    pub(crate) fn includes(&self, uid: &Uid, since: Ts) -> bool {
        self.groups_since(since).into_iter().any(|group| {
            let mut people = self.schedule_of(group).everybody_since(since);
            people.any(|person| person == uid)
        })
    }

    /// Returns whether the duty is a shift or a cover of the roster's own list.
    pub(crate) fn is_own_shift(&self, duty: &Duty) -> bool {
        duty.group == self.group && matches!(duty.basis, Basis::List(_) | Basis::Cover(_))
    }

    /// Returns the members that the group should get, if it has others. `handed_over_at` is when a node that knew this
    /// schedule has set `members`. If that node was only early by this node's clock, its handover stays.
    pub(crate) fn handover(
        &self,
        members: &[Uid],
        handed_over_at: Option<Ts>,
        now: Ts,
    ) -> Option<Vec<Uid>> {
        self.schedule().rotation()?;
        let duty = self.on_call(now);
        if duty.people.is_empty() || duty.people == members || duty.basis == Basis::UnknownZone {
            return None;
        }
        let was_early = handed_over_at > Some(duty.from)
            && duty.until < now + DISAGREEMENT_MAX
            && self.on_call(duty.until).people == members;
        (!was_early).then_some(duty.people)
    }

    fn duty_from(&self, from: Ts) -> Duty {
        let holders = self.holders(from);
        Duty {
            from,
            until: unchanged_until(from, |at| self.holders(at), |at| self.boundaries(at)),
            people: holders.people.into_iter().cloned().collect(),
            group: holders.group.to_owned(),
            basis: holders.basis,
        }
    }

    fn boundaries(&self, time: Ts) -> Vec<Ts> {
        let path = self.path(time).into_iter();
        path.flat_map(|group| self.schedule_of(group).boundaries(time))
            .collect()
    }

    /// Returns the own group, the group that stands in for it at this time, that one's stand-in, and so on.
    fn path(&self, time: Ts) -> Vec<&str> {
        let mut path = vec![self.group.as_str()];
        let mut last = self.schedule();
        while let Some(next) = last.stand_in_at(time).filter(|next| !path.contains(next)) {
            path.push(next);
            last = self.schedule_of(next);
        }
        path
    }

    /// The last group of the path that has anybody is on call.
    fn holders(&self, time: Ts) -> Holders<'_> {
        let all = Vec::from_iter(self.path(time).into_iter().map(|group| {
            let (people, basis) = self.schedule_of(group).holders(time);
            (group, people, basis)
        }));
        let vacant = all.iter().filter(|(_, people, _)| people.is_empty());
        let (group, people, basis) = all
            .iter()
            .rfind(|(_, people, _)| !people.is_empty())
            .unwrap_or(&all[0]);
        Holders {
            people: people.clone(),
            group,
            basis: *basis,
            vacant: vacant.map(|(_, _, basis)| *basis).collect(),
        }
    }
}

fn links_since(schedule: &Schedule, time: Ts) -> impl Iterator<Item = &str> {
    schedule
        .rotations_since(time)
        .flat_map(Rotation::linked_groups)
}

/// Returns the groups that notify nobody because of bans, with their members. A rotation whose next person is about to
/// take over is not among them.
pub(crate) fn empty_groups(accounts: &Accounts, now: Ts) -> impl Iterator<Item = (&str, &[Uid])> {
    accounts.groups_of_banned().filter(move |(name, _)| {
        let roster = Roster::from_facts(accounts, name, now);
        roster.on_call(now).people.is_empty()
    })
}
