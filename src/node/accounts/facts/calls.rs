//! The decisions about whom messages call: the groups with all their earlier members, and the urgent messages.

mod unloading;

use std::collections::BTreeMap;
use std::ops::Range;

use chat_markup::fold_name;
use chat_protocol::fact::Change;
use chat_protocol::fact::extensions::ExtensionChange;
use chat_protocol::{ChangeExt, MessageId, RoomKey, Ts, Uid};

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
}

#[derive(Debug, Default, PartialEq)]
pub(crate) struct UrgentMessages(BTreeMap<MessageId, Urgent>);

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Urgent {
    pub id: MessageId,
    pub room: RoomKey,
    pub people: Vec<Uid>,
    pub since: Ts,
    pub is_resolved: bool,
}

impl Groups {
    pub(super) fn update(&mut self, key: &str, decisions: &Decisions) {
        let mut group = GroupHistory::default();
        for decision in &decisions.additions {
            if let Some(ExtensionChange::Group { name, members }) = decision.change().extension() {
                group.name = name;
                group.versions.push((decision.fact.ts, members));
            }
        }
        self.0.insert(key.to_owned(), group);
    }

    /// Returns each group's name and present members.
    pub(crate) fn all(&self) -> impl Iterator<Item = (&str, &[Uid])> {
        let all = self
            .0
            .values()
            .map(|it| (it.name.as_str(), it.members_at(Ts(i64::MAX))));
        all.filter(|(_, members)| !members.is_empty())
    }

    pub(crate) fn members_at(&self, name: &str, ts: Ts) -> &[Uid] {
        self.0
            .get(&fold_name(name))
            .map_or(&[], |it| it.members_at(ts))
    }

    /// Returns everybody who has been in the group at this time or later.
    pub(crate) fn members_since(&self, name: &str, ts: Ts) -> Vec<Uid> {
        let versions = self
            .0
            .get(&fold_name(name))
            .into_iter()
            .flat_map(|it| &it.versions);
        let later = versions
            .rev()
            .take_while(|(since, _)| *since > ts)
            .flat_map(|(_, members)| members);
        later.chain(self.members_at(name, ts)).cloned().collect()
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
    /// Returns the groups whose members are all banned, with those members.
    pub(crate) fn empty_groups(&self) -> impl Iterator<Item = (&str, &[Uid])> {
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
    pub(in crate::accounts) fn new<'a>(
        id: &MessageId,
        changes: impl Iterator<Item = (Ts, &'a Change)>,
    ) -> Option<Urgent> {
        let (mut first, mut is_resolved) = (None, false);
        for (ts, change) in changes {
            match change.extension() {
                Some(ExtensionChange::Urgent {
                    room,
                    people,
                    since,
                    ..
                }) => {
                    first = first.or(Some((room, people, since.unwrap_or(ts))));
                }
                _ => is_resolved = true,
            }
        }
        first.map(|(room, people, since)| Urgent {
            id: id.clone(),
            room,
            people,
            since,
            is_resolved,
        })
    }
}

impl UrgentMessages {
    pub(super) fn update(&mut self, id: &MessageId, decisions: &Decisions) {
        let urgent = Urgent::new(
            id,
            decisions
                .additions
                .iter()
                .map(|it| (it.fact.ts, it.change())),
        );
        self.0.extend(urgent.map(|urgent| (id.clone(), urgent)));
    }

    pub(crate) fn get(&self, id: &MessageId) -> Option<&Urgent> {
        self.0.get(id)
    }

    /// Returns those that have become urgent after this time, the oldest first.
    pub(crate) fn after(&self, time: Ts) -> Vec<Urgent> {
        let mut recent = Vec::from_iter(self.0.values().filter(|it| it.since > time).cloned());
        recent.sort_by_key(|it| it.since);
        recent
    }
}
