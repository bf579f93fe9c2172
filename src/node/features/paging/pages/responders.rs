//! Finds the people whom an urgent message pages, at first and after handovers and escalation.

use std::collections::{BTreeSet, HashSet};

use chat_common::lock::lock;
use chat_markup::fold_name;
use chat_protocol::requests::UrgentAlert;
use chat_protocol::time::DAY;
use chat_protocol::{MessageId, RoomKey, Ts, Uid};

use crate::accounts::facts::Urgent;
use crate::features::paging::Paging;
use crate::features::paging::on_call::{NEVER, Reach};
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
        let since = urgent.since;
        let room = &urgent.room;
        let author = urgent.id.uid();
        let now = self.shared.now().max(since);
        let first_day_ends = since + DAY;
        let mut added = Vec::new();
        let mut may_acknowledge = HashSet::from_iter(urgent.people.clone());
        for group in &urgent.cause.groups {
            let roster = self.roster(group);
            let reach = |uid: &Uid| self.page_reach(uid, &author, room, Some(&urgent.id));
            added.extend(roster.paged(
                since,
                urgent.waiting_since(),
                now.min(first_day_ends),
                reach,
            ));
            // Going through all shifts since then would cost more with each day. The group's versions have their people.
            if now > first_day_ends {
                let day_ago = now - DAY;
                added.extend(roster.paged(day_ago, day_ago, now, reach));
            }
            self.shared.accounts.read(|accounts| {
                let present = accounts.groups.members_at(group, NEVER);
                for (uid, from) in accounts.groups.set_after(group, since) {
                    // A wrong clock may have dated changes in the future. Of those, only the present members count.
                    if from <= now {
                        added.push((uid, from));
                    } else {
                        added.extend(present.contains(&uid).then_some((uid, since)));
                    }
                }
            });
            for name in roster.groups_since(since) {
                let schedule = roster.schedule_of(name);
                may_acknowledge.extend(schedule.everybody_since(since).cloned());
                may_acknowledge.extend(schedule.planned_to_cover(since).cloned());
                may_acknowledge.extend(
                    self.shared
                        .accounts
                        .read(|accounts| accounts.groups.members_since(name, since)),
                );
            }
        }
        may_acknowledge.extend(added.iter().map(|(uid, _)| uid.clone()));
        may_acknowledge.remove(&author);
        let paged = urgent
            .people
            .iter()
            .map(|uid| (uid.clone(), since))
            .collect();
        let mut responders = Responders {
            paged,
            may_acknowledge,
            on_call: added.iter().map(|(uid, _)| uid.clone()).collect(),
        };
        added.sort_by_key(|(_, from)| *from);
        for (uid, from) in added {
            if uid != author
                && !responders.pages(&uid)
                && mentions::can_be_notified(self.shared, &uid, room)
            {
                responders.paged.push((uid, from));
            }
        }
        responders
    }

    /// The one definition of whether a page reaches a person. `page` is `None` before the message has become urgent.
    fn page_reach(
        &self,
        uid: &Uid,
        author: &Uid,
        room: &RoomKey,
        page: Option<&MessageId>,
    ) -> Reach {
        let devices = Vec::from_iter(
            notifications::usable_targets(self.shared, uid)
                .into_iter()
                .map(|(id, _)| id),
        );
        if devices.is_empty() || self.alert_by_settings(uid, author, room) != UrgentAlert::Notify {
            return Reach::Unreachable;
        }
        page.and_then(|page| lock(&self.state.pager).rejected_until(page, &devices))
            .map_or(Reach::Reachable, Reach::RejectedUntil)
    }
}
