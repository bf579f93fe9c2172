//! Says whom a page reaches as it gets older. Nothing about an escalation is stored: it follows from the page's age.
//!
//! Between two changes of who is on call, the schedules give a fixed list of steps. A page reaches everybody whom one of
//! those lists has reached, so a handover takes nobody away from it. A step waits from the time at which the page has
//! reached the previous one, so an incoming person has the usual time to answer.

use std::collections::BTreeSet;
use std::time::Duration;

use chat_protocol::{Ts, Uid};

use super::{NEVER, Roster, Schedule};

/// The longest wait for a group that stands in outside the working hours, if its devices reject a page.
const FALLBACK_WAIT: Duration = Duration::from_secs(600);

/// Whether a page can reach a person. That decides how long a step of its escalation waits for them.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Reach {
    Reachable,
    /// The person has no device, cannot read the page, or has silenced it.
    Unreachable,
    /// The person's devices have rejected the page, and the wait for them ends at this time.
    RejectedUntil(Ts),
}

struct Step<'a> {
    /// The time after the previous step, if that has reached somebody.
    wait: Duration,
    people: Vec<&'a Uid>,
}

/// The steps at one time, while they are collected.
struct Escalation<'a, 'r> {
    roster: &'a Roster,
    time: Ts,
    reach: &'r dyn Fn(&Uid) -> Reach,
    steps: Vec<Step<'a>>,
    visited: BTreeSet<&'a str>,
    /// The people whom the first step of a list does not choose: those who are covered, or whose shift has just ended.
    passed_over: Vec<&'a Uid>,
}

impl Roster {
    /// Returns the people whom a page from `since` has to reach by `now`, each with the time from which it does. The
    /// steps count from `waiting_since`.
    pub(crate) fn paged(
        &self,
        since: Ts,
        waiting_since: Ts,
        now: Ts,
        reach: impl Fn(&Uid) -> Reach,
    ) -> Vec<(Uid, Ts)> {
        let mut paged = Vec::<(Uid, Ts)>::new();
        let mut planned = Vec::<(&Uid, Ts)>::new();
        let mut were_on_call = Vec::new();
        let mut start = waiting_since.min(since);
        while start <= now {
            let end = self.next_boundary(start);
            let Escalation {
                steps, passed_over, ..
            } = self.escalation(start, &reach, were_on_call.clone());
            if (start..end).contains(&since) {
                // The page inherits the steps of its wait, but not the people whose shifts have ended meanwhile.
                let is_on_call = |uid: &Uid| is_in(&steps[..steps.len().min(1)], uid);
                paged.retain(|(uid, _)| {
                    is_on_call(uid) || (is_in(&steps, uid) && !passed_over.contains(&uid))
                });
            }
            were_on_call.extend(steps.iter().take(1).flat_map(|first| &first.people));
            planned.retain(|(uid, _)| !passed_over.contains(uid));
            planned = plan(&steps, start, &paged, &planned, &reach);
            for (uid, time) in &planned {
                if *time <= now && *time < end && time_of(&paged, uid).is_none() {
                    paged.push(((*uid).clone(), *time));
                }
            }
            start = end;
        }
        paged.sort_by_key(|(_, time)| *time);
        for (_, time) in &mut paged {
            *time = since.max(*time);
        }
        paged
    }

    /// Returns the people whom the first escalation of a page at this time adds.
    pub(crate) fn paged_next(&self, time: Ts, reach: impl Fn(&Uid) -> Reach) -> Vec<Uid> {
        let on_call = self.on_call(time).people;
        let steps = self.escalation(time, &reach, Vec::new()).steps;
        let mut added = steps.into_iter().map(|step| {
            let people = step.people.into_iter().filter(|uid| !on_call.contains(uid));
            Vec::from_iter(people.cloned())
        });
        added.find(|people| !people.is_empty()).unwrap_or_default()
    }

    fn escalation<'a, 'r>(
        &'a self,
        time: Ts,
        reach: &'r dyn Fn(&Uid) -> Reach,
        were_on_call: Vec<&'a Uid>,
    ) -> Escalation<'a, 'r> {
        let mut escalation = Escalation {
            roster: self,
            time,
            reach,
            steps: Vec::new(),
            visited: BTreeSet::new(),
            passed_over: were_on_call,
        };
        escalation.add_group(&self.group, FALLBACK_WAIT);
        escalation
    }

    fn next_boundary(&self, time: Ts) -> Ts {
        let schedules = self.schedules.values();
        let boundaries = schedules.flat_map(|schedule| schedule.boundaries(time));
        boundaries.filter(|at| *at > time).min().unwrap_or(NEVER)
    }
}

impl<'a> Escalation<'a, '_> {
    /// Adds the group's steps, the first of them after `wait`. Returns whether they reach anybody new.
    fn add_group(&mut self, group: &'a str, wait: Duration) -> bool {
        if !self.visited.insert(group) {
            return false;
        }
        let first_step = self.steps.len();
        let schedule = self.roster.schedule_of(group);
        let stand_in = schedule.stand_in_at(self.time);
        let uses_own_list = !stand_in.is_some_and(|other| self.add_group(other, wait));
        if uses_own_list {
            let mut people = schedule.holders(self.time).0;
            people.retain(|uid| !self.has(uid));
            self.steps.push(Step { wait, people });
            self.passed_over.extend(schedule.covered_at(self.time));
        }
        if let Some(rotation) = schedule.rotation_at(self.time)
            && let Some(seconds) = rotation.escalate_s
        {
            let wait = Duration::from_secs(seconds.into());
            let then = rotation.then.as_deref();
            let has_escalated = then.is_some_and(|next| self.add_group(next, wait));
            if uses_own_list && !has_escalated {
                self.add_rest_of_list(schedule, wait);
            }
        }
        let (earlier, added) = self.steps.split_at(first_step);
        let mut people = added.iter().flat_map(|step| &step.people);
        people.any(|uid| !is_in(earlier, uid) && (self.reach)(uid) == Reach::Reachable)
    }

    /// Adds the next person whom the page can reach, and then everybody.
    fn add_rest_of_list(&mut self, schedule: &'a Schedule, wait: Duration) {
        let mut rest = schedule.order_at(self.time);
        rest.retain(|uid| !self.has(uid));
        if rest.is_empty() {
            return;
        }
        let mut free = rest.clone();
        free.retain(|uid| !self.passed_over.contains(uid));
        let next = free
            .iter()
            .find(|uid| (self.reach)(uid) != Reach::Unreachable);
        let people = match (next, self.steps.last()) {
            (Some(next), _) => vec![*next],
            // The page waits for the same people once more, before it wakes somebody who is covered.
            (None, Some(last)) => [last.people.clone(), free].concat(),
            (None, None) => free,
        };
        rest.retain(|uid| !people.contains(uid));
        self.steps.push(Step { wait, people });
        if !rest.is_empty() {
            self.steps.push(Step { wait, people: rest });
        }
    }

    fn has(&self, uid: &Uid) -> bool {
        is_in(&self.steps, uid)
    }
}

fn is_in(steps: &[Step<'_>], uid: &Uid) -> bool {
    steps.iter().any(|step| step.people.contains(&uid))
}

fn time_of(paged: &[(Uid, Ts)], uid: &Uid) -> Option<Ts> {
    Some(paged.iter().find(|(other, _)| other == uid)?.1)
}

/// Returns when the page is due for the people whom it has yet to reach, which is not before `earliest`. A step whose people are `paged` already
/// takes no time. Nobody is due later than in the `earlier` plan, so that handovers cannot keep a page from its last step.
fn plan<'a>(
    steps: &[Step<'a>],
    earliest: Ts,
    paged: &[(Uid, Ts)],
    earlier: &[(&Uid, Ts)],
    reach: &impl Fn(&Uid) -> Reach,
) -> Vec<(&'a Uid, Ts)> {
    let mut planned = Vec::new();
    let mut time = Ts(0);
    let mut previous: &[&Uid] = &[];
    for step in steps {
        let times = Option::<Vec<Ts>>::from_iter(step.people.iter().map(|uid| time_of(paged, uid)));
        let waits_once_more = step.people.iter().any(|uid| previous.contains(uid));
        time = match times.and_then(|times| times.into_iter().max()) {
            Some(reached) if !waits_once_more => reached.max(time),
            Some(_) => end_of_wait(previous, time, step.wait, reach),
            None => end_of_wait(previous, time, step.wait, reach).max(earliest),
        };
        let mut last_due = None;
        for uid in step
            .people
            .iter()
            .filter(|uid| time_of(paged, uid).is_none())
        {
            let before = earlier.iter().filter(|(other, _)| other == uid);
            let due = before.fold(time, |due, (_, before)| due.min(*before));
            planned.push((*uid, due.max(earliest)));
            last_due = last_due.max(Some(due.max(earliest)));
        }
        time = last_due.unwrap_or(time);
        previous = &step.people;
    }
    planned
}

/// A step waits only as long as one of the previous step's people may still answer.
fn end_of_wait(people: &[&Uid], since: Ts, wait: Duration, reach: &impl Fn(&Uid) -> Reach) -> Ts {
    let usual_end = since + wait;
    let ends = people.iter().map(|uid| match reach(uid) {
        Reach::Reachable => usual_end,
        Reach::Unreachable => since,
        Reach::RejectedUntil(end) => end.clamp(since, usual_end),
    });
    ends.max().unwrap_or(since)
}
