//! The groups of alerts at which the job has to look, and when. It does no I/O and reads no clock.

use std::collections::BTreeMap;
use std::time::Duration;

use chat_protocol::register::alerts::AlertGroup;
use chat_protocol::time::SteadyTime;

/// The node that has changed a group needs a moment for its other steps, and they for their way here.
const GRACE: Duration = Duration::from_secs(1);

#[derive(Default)]
pub(super) struct Agenda(BTreeMap<AlertGroup, Entry>);

#[derive(Clone, Copy)]
struct Entry {
    /// Groups that are due together get free room in this order.
    since: SteadyTime,
    due: SteadyTime,
}

impl Agenda {
    pub(super) fn note_change(&mut self, group: AlertGroup, now: SteadyTime) {
        self.note(group, now, now + GRACE);
    }

    /// An earlier note of the group keeps its times.
    pub(super) fn note(&mut self, group: AlertGroup, since: SteadyTime, due: SteadyTime) {
        let entry = self.0.entry(group).or_insert(Entry { since, due });
        entry.since = entry.since.min(since);
        entry.due = entry.due.min(due);
    }

    /// Removes the groups whose time has come, and returns them with their `since`, the oldest first. `delay` is the
    /// time until this node's turn, so that the nodes before it can do the work.
    pub(super) fn take_due(
        &mut self,
        delay: Duration,
        now: SteadyTime,
    ) -> Vec<(SteadyTime, AlertGroup)> {
        let due = self.0.extract_if(.., |_, entry| entry.due + delay <= now);
        let mut due = Vec::from_iter(due.map(|(group, entry)| (entry.since, group)));
        due.sort();
        due
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}
