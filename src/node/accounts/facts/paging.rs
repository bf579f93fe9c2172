//! The decisions about paging: the groups with all their earlier members and their schedules, the urgent
//! messages, the expected heartbeats, and the pauses of apps.

mod pauses;
mod unloading;

use std::collections::BTreeMap;
use std::ops::Bound::{Excluded, Included};
use std::ops::Range;

use chat_markup::fold_name;
use chat_protocol::fact::on_call::PageCause;
use chat_protocol::fact::on_call::{Deferral, Expectation, ScheduleChange, ScheduleEdit};
use chat_protocol::fact::{Author, Change, Fact};
use chat_protocol::register::alerts::AlertGroup;
use chat_protocol::{MessageId, RoomKey, Ts, Uid};

pub(crate) use self::pauses::Pauses;
use super::Accounts;
use super::decide::Decisions;

/// The key is the name in the form in which all its spellings are equal.
#[derive(Debug, Default, PartialEq)]
pub(crate) struct Groups(BTreeMap<String, GroupHistory>);

#[derive(Debug, Default, PartialEq)]
struct GroupHistory {
    name: String,
    /// The members from each time on, the oldest first. A group without members is gone.
    versions: Vec<(Ts, Vec<Uid>)>,
    schedule: Vec<ScheduleChange>,
    /// The people who have made those changes, by the changes' times. A shell is left out.
    schedulers: BTreeMap<Ts, Uid>,
    /// Whether the node that set the present members knew all of `schedule`.
    follows_schedule: bool,
    was_paged: bool,
}

#[derive(Debug, Default, PartialEq)]
pub(crate) struct UrgentMessages(BTreeMap<MessageId, Urgent>);

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Urgent {
    pub id: MessageId,
    pub room: RoomKey,
    pub people: Vec<Uid>,
    pub since: Ts,
    pub cause: PageCause,
    pub resolved_at: Option<Ts>,
    pub resolved_by: Option<Uid>,
    /// The snoozes and handovers, the oldest first. The last one counts.
    pub deferrals: Vec<Deferral>,
    /// Two nodes may have recorded the same one.
    pub deliveries: Vec<(Ts, Uid, Delivery)>,
}

/// The way in which a page has come to a person after its beginning, or has failed to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Delivery {
    Paged,
    Failed,
    Escalated,
}

impl Groups {
    pub(super) fn update(&mut self, key: &str, decisions: &Decisions) {
        let mut group = GroupHistory::default();
        let mut scheduling = Vec::new();
        let mut last_set = None;
        let mut last_stop = None::<&Fact>;
        for decision in &decisions.additions {
            match decision.change() {
                // A node that was cut off has gone on rotating, and no job would correct that.
                Change::Group { handover: true, .. }
                    if last_stop.is_some_and(|stop| !decision.fact.knew(stop)) => {}
                Change::Group { name, members, .. } => {
                    group.name.clone_from(name);
                    group.was_paged &= !members.is_empty();
                    group.versions.push((decision.fact.ts, members.clone()));
                    last_set = Some(&decision.fact);
                }
                Change::Schedule(change) => {
                    if change.edit == ScheduleEdit::Stop {
                        last_stop = Some(&decision.fact);
                    }
                    if let Author::Rank { uid, .. } | Author::Self_ { uid } = &decision.fact.by {
                        group.schedulers.insert(change.at, uid.clone());
                    }
                    group.schedule.push(ScheduleChange::clone(change));
                    scheduling.push(&decision.fact);
                }
                Change::GroupPaged { .. } => group.was_paged = true,
                _ => {}
            }
        }
        group.follows_schedule =
            last_set.is_some_and(|set| scheduling.iter().all(|fact| set.knew(fact)));
        self.0.insert(key.to_owned(), group);
    }

    /// Returns each group's name and present members.
    pub(crate) fn all(&self) -> impl Iterator<Item = (&str, &[Uid])> {
        let all = self
            .0
            .values()
            .map(|group| (group.name.as_str(), group.members_at(Ts(i64::MAX))));
        all.filter(|(_, members)| !members.is_empty())
    }

    pub(crate) fn members_at(&self, name: &str, ts: Ts) -> &[Uid] {
        self.0
            .get(&fold_name(name))
            .map_or(&[], |group| group.members_at(ts))
    }

    /// Returns everybody who has been in the group at this time or later.
    pub(crate) fn members_since(&self, name: &str, ts: Ts) -> Vec<Uid> {
        let later = self.set_after(name, ts).map(|(uid, _)| uid);
        later.chain(self.members_at(name, ts).to_vec()).collect()
    }

    /// Returns the members of each later version of the group, with its time.
    pub(crate) fn set_after(&self, name: &str, ts: Ts) -> impl Iterator<Item = (Uid, Ts)> {
        let versions = self.get(name).into_iter().flat_map(|group| &group.versions);
        let later = versions.rev().take_while(move |(since, _)| *since > ts);
        later.flat_map(|(since, members)| members.iter().map(|uid| (uid.clone(), *since)))
    }

    pub(crate) fn schedule(&self, name: &str) -> &[ScheduleChange] {
        self.get(name).map_or(&[], |group| &group.schedule)
    }

    /// Returns the person who has changed the group's schedule at this time.
    pub(crate) fn scheduler(&self, name: &str, at: Ts) -> Option<&Uid> {
        self.get(name)?.schedulers.get(&at)
    }

    /// Returns the group's members from each time on, the oldest first.
    pub(crate) fn versions(&self, name: &str) -> &[(Ts, Vec<Uid>)] {
        self.get(name).map_or(&[], |group| &group.versions)
    }

    /// Returns the name as it was typed when the group was last set.
    pub(crate) fn spelling<'a>(&'a self, name: &'a str) -> &'a str {
        self.get(name).map_or(name, |group| &group.name)
    }

    /// Returns whether the group has a rotation, which may not have begun yet.
    pub(crate) fn rotates(&self, name: &str) -> bool {
        let mut edits = self.schedule(name).iter().rev().map(|change| &change.edit);
        let last = edits.find(|edit| matches!(edit, ScheduleEdit::Rotate(_) | ScheduleEdit::Stop));
        matches!(last, Some(ScheduleEdit::Rotate(_)))
    }

    /// Returns when the members were set, unless the node that did so lacked a change of the schedule.
    pub(crate) fn handed_over_at(&self, name: &str) -> Option<Ts> {
        self.get(name)?
            .follows_schedule
            .then(|| self.changed_at(name))?
    }

    pub(crate) fn was_paged(&self, name: &str) -> bool {
        self.get(name).is_some_and(|group| group.was_paged)
    }

    /// Returns the names of the groups that have been paged or have ever rotated.
    pub(crate) fn for_paging(&self) -> Vec<String> {
        let used = self
            .0
            .values()
            .filter(|group| group.was_paged || !group.schedule.is_empty());
        used.map(|group| group.name.clone()).collect()
    }

    fn get(&self, name: &str) -> Option<&GroupHistory> {
        self.0.get(&fold_name(name))
    }

    /// Returns when the group's members last changed.
    pub(crate) fn changed_at(&self, name: &str) -> Option<Ts> {
        Some(self.0.get(&fold_name(name))?.versions.last()?.0)
    }

    /// Returns the groups in which the user has ever been, each with the times of that.
    pub(crate) fn of_user(&self, uid: &Uid) -> Vec<(String, Vec<Range<Ts>>)> {
        let groups = self.0.values().map(|group| {
            let ends = group.versions.iter().skip(1).map(|(since, _)| *since);
            let versions = group.versions.iter().zip(ends.chain([Ts(i64::MAX)]));
            let own = versions.filter(|((_, members), _)| members.contains(uid));
            (
                group.name.clone(),
                Vec::from_iter(own.map(|((since, _), end)| *since..end)),
            )
        });
        groups.filter(|(_, times)| !times.is_empty()).collect()
    }
}

impl Accounts {
    /// Returns the rooms in which the group is paged by a heartbeat, or was last paged by an app.
    pub(crate) fn alert_rooms(&self, group: &str) -> Vec<RoomKey> {
        let key = fold_name(group);
        let pages =
            self.urgent.0.values().filter(|urgent| {
                urgent.cause.groups.contains(&key) && self.is_app(&urgent.id.uid())
            });
        let apps = self
            .heartbeats
            .iter()
            .filter(|(_, expectation)| expectation.groups.contains(&key));
        let rooms = apps.filter_map(|(app, _)| self.app_account(app)?.rooms.first().cloned());
        rooms
            .map(RoomKey::Room)
            .chain(
                pages
                    .max_by_key(|urgent| urgent.since)
                    .map(|urgent| urgent.room.clone()),
            )
            .collect()
    }

    /// Returns the groups whose members are all banned, with those members.
    pub(crate) fn groups_of_banned(&self) -> impl Iterator<Item = (&str, &[Uid])> {
        self.groups
            .all()
            .filter(|(_, members)| members.iter().all(|uid| self.is_removed(uid)))
    }
}

impl GroupHistory {
    fn members_at(&self, ts: Ts) -> &[Uid] {
        let known = self.versions.partition_point(|(since, _)| *since <= ts);
        self.versions[..known]
            .last()
            .map_or(&[], |(_, members)| members)
    }
}

impl Urgent {
    /// Takes a message's changes with their times, the oldest first. If two nodes have made it urgent, the earlier one counts.
    /// A later change only adds what a page of the previous release lacks.
    pub(in crate::accounts) fn new<'a>(
        id: &MessageId,
        changes: impl Iterator<Item = (Ts, &'a Change)>,
    ) -> Option<Urgent> {
        let mut first = None;
        let mut resolved = None;
        let mut deferrals = Vec::new();
        let mut deliveries = Vec::new();
        for (ts, change) in changes {
            match change {
                Change::Urgent {
                    room,
                    people,
                    since,
                    cause,
                    ..
                } => {
                    let (.., counted) = first.get_or_insert_with(|| {
                        (
                            room.clone(),
                            people.clone(),
                            since.unwrap_or(ts),
                            cause.clone(),
                        )
                    });
                    counted.rings_on |= cause.rings_on;
                    counted.alerts = counted.alerts.take().or_else(|| cause.alerts.clone());
                }
                Change::UrgentResolved { by, .. } => {
                    resolved.get_or_insert((ts, by.clone()));
                }
                Change::UrgentDeferred { deferral, .. } => {
                    deferrals.push(Deferral::clone(deferral))
                }
                Change::UrgentReached {
                    at,
                    people,
                    escalated,
                    ..
                } => {
                    let delivery = if *escalated {
                        Delivery::Escalated
                    } else {
                        Delivery::Paged
                    };
                    deliveries.extend(people.iter().map(|uid| (*at, uid.clone(), delivery)));
                }
                Change::UrgentUndelivered { at, uid, .. } => {
                    deliveries.push((*at, uid.clone(), Delivery::Failed));
                }
                _ => {}
            }
        }
        let (room, people, since, mut cause) = first?;
        // A snoozed page has to ring again, also if it is from the previous release.
        cause.rings_on |= !deferrals.is_empty();
        let (resolved_at, resolved_by) = resolved.unzip();
        Some(Urgent {
            id: id.clone(),
            room,
            people,
            since,
            cause,
            resolved_at,
            resolved_by: resolved_by.flatten(),
            deferrals,
            deliveries,
        })
    }

    /// Returns the people whom it names by their own names.
    pub(crate) fn named(&self) -> &[Uid] {
        if self.cause.groups.is_empty() {
            &self.people
        } else {
            &self.cause.named
        }
    }

    /// Returns its author, or for a heartbeat the app that is overdue.
    pub(crate) fn source(&self) -> Uid {
        let overdue = self.cause.overdue.as_ref();
        overdue.map_or_else(|| self.id.uid(), |overdue| overdue.app.clone())
    }

    /// Returns since when nobody has answered this message, or those whose wait it has inherited.
    pub(crate) fn waiting_since(&self) -> Ts {
        let waited_us = self.cause.waited_us.unwrap_or(0);
        self.since.shifted(waited_us.saturating_neg())
    }

    /// Returns whether only a fact ends the page. Any other page is from before 0.8.0, and counts as resolved after a day.
    pub(crate) fn lasts(&self) -> bool {
        self.cause.rings_on || self.cause.alerts.is_some() || self.cause.overdue.is_some()
    }

    pub(crate) fn alert_group(&self) -> Option<AlertGroup> {
        Some(AlertGroup {
            key: self.cause.alerts.clone()?,
            room: self.room.clone(),
        })
    }

    pub(crate) fn is_resolved(&self) -> bool {
        self.resolved_at.is_some()
    }
}

/// Returns the apps whose heartbeats are expected.
pub(super) fn heartbeats(decisions: &Decisions) -> BTreeMap<Uid, Expectation> {
    let mut all = BTreeMap::new();
    for decision in &decisions.additions {
        if let Change::HeartbeatExpected { app, expectation } = decision.change() {
            all.remove(app);
            all.extend(
                expectation
                    .clone()
                    .map(|expectation| (app.clone(), expectation)),
            );
        }
    }
    all
}

impl UrgentMessages {
    pub(super) fn update(&mut self, id: &MessageId, decisions: &Decisions) {
        let urgent = Urgent::new(
            id,
            decisions
                .additions
                .iter()
                .map(|addition| (addition.fact.ts, addition.change())),
        );
        self.0.extend(urgent.map(|urgent| (id.clone(), urgent)));
    }

    pub(crate) fn get(&self, id: &MessageId) -> Option<&Urgent> {
        self.0.get(id)
    }

    pub(crate) fn of_author<'a>(&'a self, uid: &Uid) -> impl Iterator<Item = &'a Urgent> + use<'a> {
        // An id begins with its author's, and `/` follows the dot.
        let (first, end) = (format!("{uid}."), format!("{uid}/"));
        let own = self
            .0
            .range::<str, _>((Included(first.as_str()), Excluded(end.as_str())));
        own.map(|(_, urgent)| urgent)
    }

    pub(crate) fn about_alerts<'a>(
        &'a self,
        group: &'a AlertGroup,
    ) -> impl Iterator<Item = &'a Urgent> {
        let all = self.0.values();
        all.filter(|urgent| {
            urgent.cause.alerts.as_ref() == Some(&group.key) && urgent.room == group.room
        })
    }

    pub(crate) fn unresolved_alert_groups(&self) -> impl Iterator<Item = AlertGroup> {
        let unresolved = self.0.values().filter(|urgent| !urgent.is_resolved());
        unresolved.filter_map(Urgent::alert_group)
    }

    /// Returns the unresolved messages about overdue heartbeats, of any age.
    pub(crate) fn about_heartbeats(&self) -> Vec<Urgent> {
        let about = self
            .0
            .values()
            .filter(|urgent| urgent.cause.overdue.is_some() && !urgent.is_resolved());
        about.cloned().collect()
    }

    pub(in crate::accounts) fn unresolved_or_since(&self, time: Ts) -> Vec<Urgent> {
        let is_wanted =
            |page: &&Urgent| page.since >= time || (page.lasts() && !page.is_resolved());
        self.0.values().filter(is_wanted).cloned().collect()
    }

    /// Returns those that have begun after this time, and the lasting ones that were not resolved by then, the oldest first.
    pub(crate) fn current_after(&self, time: Ts) -> Vec<Urgent> {
        let is_current = |page: &&Urgent| {
            page.since > time || (page.lasts() && page.resolved_at.is_none_or(|at| at > time))
        };
        let mut current = Vec::from_iter(self.0.values().filter(is_current).cloned());
        current.sort_by_key(|page| page.since);
        current
    }
}
