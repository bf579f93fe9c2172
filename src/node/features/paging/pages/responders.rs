//! Finds the people whom an urgent message pages, at first and after handovers, snoozes and escalation.

use std::collections::{BTreeSet, HashSet};
use std::time::Duration;

use chat_common::lock::lock;
use chat_markup::fold_name;
use chat_protocol::requests::UrgentAlert;
use chat_protocol::time::DAY;
use chat_protocol::{MessageId, RoomKey, Ts, Uid};

use super::wait::{Wait, WaitCause};
use crate::accounts::facts::Urgent;
use crate::features::paging::on_call::{NEVER, Reach};
use crate::features::paging::{ESCALATE_DEFAULT_S, Paging};
use crate::features::{mentions, notifications};

/// The groups and the single people that a message names.
#[derive(Default)]
pub(crate) struct Addressees {
    pub groups: Vec<String>,
    pub people: Vec<Uid>,
}

#[derive(Clone)]
pub(crate) struct Responders {
    /// Each person, with the time from which the message pages them.
    pub paged: Vec<(Uid, Ts)>,
    /// These people, and all in its groups and in those to which they pass pages. Nobody leaves this set, so an acknowledgement stays valid.
    pub may_acknowledge: HashSet<Uid>,
    /// The people whom one of its groups pages, whether or not it also names them.
    pub on_call: HashSet<Uid>,
}

impl Responders {
    pub(crate) fn pages(&self, uid: &Uid) -> bool {
        self.paged.iter().any(|(paged, _)| paged == uid)
    }
}

impl Paging<'_> {
    /// Leaves out the names that nobody has.
    pub(in crate::features::paging) fn addressees(
        &self,
        names: impl IntoIterator<Item = String>,
    ) -> Addressees {
        let mut found = Addressees::default();
        for name in BTreeSet::from_iter(names) {
            if self
                .shared
                .accounts
                .read(|accounts| accounts.groups.members_at(&name, NEVER).is_empty())
            {
                found
                    .people
                    .extend(mentions::user_named(self.shared, &name));
            } else {
                found.groups.push(fold_name(&name));
            }
        }
        found
    }

    /// Returns the people whom a new urgent message in the room would page at once.
    pub(in crate::features::paging) fn first_paged(
        &self,
        to: &Addressees,
        room: &RoomKey,
        author: &Uid,
    ) -> Vec<Uid> {
        let mut people = BTreeSet::from_iter(to.people.clone());
        let now = self.shared.now();
        for group in &to.groups {
            let reach = |uid: &Uid| self.page_reach(uid, author, room, None);
            let paged = self.roster(group).paged(now, now, now, reach);
            people.extend(paged.into_iter().map(|(uid, _)| uid));
        }
        people
            .into_iter()
            .filter(|uid| uid != author && mentions::can_be_notified(self.shared, uid, room))
            .collect()
    }

    pub(in crate::features::paging) fn responders(&self, urgent: &Urgent) -> Responders {
        let author = urgent.id.uid();
        let wait = self.wait_of(urgent);
        let now = self.shared.now().max(wait.since);
        let mut paged = Vec::new();
        let mut added = Vec::new();
        let mut on_call = Vec::new();
        match &wait.cause {
            WaitCause::Beginning => {
                paged.extend(urgent.people.iter().map(|uid| (uid.clone(), wait.since)));
                on_call = self.paged_by_groups(urgent, &wait, now);
            }
            WaitCause::Pause(_) => {
                added.extend(urgent.named().iter().map(|uid| (uid.clone(), wait.since)));
                on_call = self.paged_by_groups(urgent, &wait, now);
            }
            WaitCause::Deferral(deferral) => {
                added.push((deferral.to.clone(), wait.since));
                let lead_ends = wait.since + self.escalation_time(urgent, &wait, &deferral.to);
                if lead_ends <= now {
                    let others = [&deferral.by].into_iter().chain(urgent.named());
                    added.extend(others.map(|uid| (uid.clone(), lead_ends)));
                }
                // If the person is on call, their time to answer is the first step of the groups' escalation.
                if self.is_on_call_for(urgent, &deferral.to, wait.since) {
                    on_call = self.paged_by_groups(urgent, &wait, now);
                } else if lead_ends <= now {
                    let later = Wait {
                        since: lead_ends,
                        unanswered_since: lead_ends,
                        ..wait.clone()
                    };
                    on_call = self.paged_by_groups(urgent, &later, now);
                }
            }
        }
        let mut may_acknowledge = self.in_groups_ever(urgent);
        may_acknowledge.extend(urgent.people.iter().cloned());
        may_acknowledge.extend(
            urgent
                .deferrals
                .iter()
                .flat_map(|deferral| [deferral.by.clone(), deferral.to.clone()]),
        );
        may_acknowledge.extend(on_call.iter().map(|(uid, _)| uid.clone()));
        may_acknowledge.remove(&author);
        let mut responders = Responders {
            paged,
            may_acknowledge,
            on_call: on_call.iter().map(|(uid, _)| uid.clone()).collect(),
        };
        added.append(&mut on_call);
        added.sort_by_key(|(_, from)| *from);
        for (uid, from) in added {
            if uid != author
                && !responders.pages(&uid)
                && mentions::can_be_notified(self.shared, &uid, &urgent.room)
            {
                responders.paged.push((uid, from));
            }
        }
        responders
    }

    /// Returns the people whom the page's groups have paged in this wait, each with the time from which they do.
    fn paged_by_groups(&self, urgent: &Urgent, wait: &Wait, now: Ts) -> Vec<(Uid, Ts)> {
        let since = wait.since;
        let first_day_ends = since + DAY;
        let reach = |uid: &Uid| self.reach_in(urgent, wait, uid);
        let mut paged = Vec::new();
        for group in &urgent.cause.groups {
            let roster = self.roster(group);
            paged.extend(roster.paged(
                since,
                wait.unanswered_since,
                now.min(first_day_ends),
                reach,
            ));
            // Going through all shifts since then would cost more with each day. The group's versions have their people.
            if now > first_day_ends {
                let day_ago = now - DAY;
                paged.extend(roster.paged(day_ago, day_ago, now, reach));
            }
            self.shared.accounts.read(|accounts| {
                let present = accounts.groups.members_at(group, NEVER);
                for (uid, from) in accounts.groups.set_after(group, since) {
                    // A wrong clock may have dated changes in the future. Of those, only the present members count.
                    if from <= now {
                        paged.push((uid, from));
                    } else {
                        paged.extend(present.contains(&uid).then_some((uid, since)));
                    }
                }
            });
        }
        paged
    }

    /// Returns everybody who has been in the page's groups since it began, or in those to which they pass pages.
    fn in_groups_ever(&self, urgent: &Urgent) -> HashSet<Uid> {
        let since = urgent.since;
        let mut people = HashSet::new();
        for group in &urgent.cause.groups {
            let roster = self.roster(group);
            for name in roster.groups_since(since) {
                let schedule = roster.schedule_of(name);
                people.extend(schedule.everybody_since(since).cloned());
                people.extend(schedule.planned_to_cover(since).cloned());
                people.extend(
                    self.shared
                        .accounts
                        .read(|accounts| accounts.groups.members_since(name, since)),
                );
            }
        }
        people
    }

    /// After a snooze or a handover, a page first rings for one person. Returns how long it waits for them: as long as
    /// its rotations wait, or else the default of a rotation.
    fn escalation_time(&self, urgent: &Urgent, wait: &Wait, person: &Uid) -> Duration {
        let of_groups = urgent.cause.groups.iter().filter_map(|group| {
            let roster = self.roster(group);
            roster.schedule().rotation_at(self.shared.now())?.escalate_s
        });
        let usual = Duration::from_secs(of_groups.min().unwrap_or(ESCALATE_DEFAULT_S).into());
        match self.reach_in(urgent, wait, person) {
            Reach::Reachable => usual,
            Reach::Unreachable => Duration::ZERO,
            Reach::RejectedUntil(end) => end.since(wait.since).min(usual),
        }
    }

    pub(in crate::features::paging) fn is_on_call_for(
        &self,
        urgent: &Urgent,
        uid: &Uid,
        time: Ts,
    ) -> bool {
        let mut groups = urgent.cause.groups.iter();
        groups.any(|group| self.roster(group).on_call(time).people.contains(uid))
    }

    pub(in crate::features::paging) fn reach_in(
        &self,
        urgent: &Urgent,
        wait: &Wait,
        uid: &Uid,
    ) -> Reach {
        self.page_reach(uid, &urgent.id.uid(), &urgent.room, Some(&wait.id))
    }

    /// The one definition of whether a page reaches a person. `wait` is `None` before the message has become urgent.
    fn page_reach(
        &self,
        uid: &Uid,
        author: &Uid,
        room: &RoomKey,
        wait: Option<&MessageId>,
    ) -> Reach {
        let devices = Vec::from_iter(
            notifications::usable_targets(self.shared, uid)
                .into_iter()
                .map(|(id, _)| id),
        );
        if devices.is_empty() || self.alert_by_settings(uid, author, room) != UrgentAlert::Notify {
            return Reach::Unreachable;
        }
        wait.and_then(|wait| lock(&self.state.pager).rejected_until(wait, &devices))
            .map_or(Reach::Reachable, Reach::RejectedUntil)
    }
}
