//! Alerts: what monitors report, the messages that show it, and the pages that follow from it.
//!
//! A node stores which alerts fire at which URL, when each was last reported, and when each has ended, also if it never
//! saw the trigger (`chat_protocol::register::alerts`). The later of a report and an end wins, on every node and in any
//! order. Messages and pages follow from that: whenever a group's state changes, a node loads it (`group`), decides what
//! is missing (`decide`), and does that (`applying`).
//!
//! A report starts these steps at once. `job` starts them for all other changes: another node's registers and facts,
//! room for an alert that waits, and a restart. Each step can be repeated on any node, so no node has to finish anything.
//!
//! `text` and `headings` write the messages, `parts` joins a long report, and `stored` reads a group from this node.

mod agenda;
mod applying;
mod decide;
mod group;
mod headings;
pub(super) mod job;
mod parts;
#[cfg(test)]
mod samples;
#[cfg(test)]
mod simulation;
mod stored;
mod text;

use std::sync::Mutex;

use chat_common::lock::lock;
use chat_protocol::register::alerts::AlertGroup;
use chat_protocol::time::SteadyTime;
use tokio::sync::Notify;

use self::agenda::Agenda;
pub(super) use self::applying::GroupOfApp;
use self::parts::Parts;
pub(super) use self::stored::open_firings;
use super::Paging;
use crate::features::apps::RateLimits;

/// Groups share this many locks, by their keys.
const LOCKS: usize = 256;

/// An app that is over its rate limit may still end this many times as many alerts that the node does not know.
const UNKNOWN_ENDS_FACTOR: u32 = 10;

pub(super) struct AlertState {
    /// A node decides about a group, and carries that out, before it reads the group again.
    locks: [tokio::sync::Mutex<()>; LOCKS],
    agenda: Mutex<Agenda>,
    agenda_changed: Notify,
    pub parts: Mutex<Parts>,
    unknown_ends: Mutex<RateLimits>,
}

impl AlertState {
    /// `rate` is that of an app's writes.
    pub(super) fn new(rate: u32) -> AlertState {
        AlertState {
            locks: std::array::from_fn(|_| Default::default()),
            agenda: Mutex::default(),
            agenda_changed: Notify::new(),
            parts: Mutex::default(),
            unknown_ends: Mutex::new(RateLimits::new(rate.saturating_mul(UNKNOWN_ENDS_FACTOR))),
        }
    }

    pub(super) async fn lock_group(&self, group: &AlertGroup) -> tokio::sync::MutexGuard<'_, ()> {
        let key = u64::from_str_radix(group.key.as_str(), 16).unwrap_or_default();
        self.locks[key as usize % LOCKS].lock().await
    }
}

impl Paging<'_> {
    /// Lets the job look at groups that have changed without a decision of this node.
    pub(super) fn look_at_alerts(&self, groups: impl IntoIterator<Item = AlertGroup>) {
        let alerts = &self.state.alerts;
        for group in groups {
            lock(&alerts.agenda).note_change(group, self.shared.steady());
            alerts.agenda_changed.notify_one();
        }
    }

    /// Lets the job try again after a pause. `since` is the steady time from which the group has been waiting.
    fn look_again(&self, group: &AlertGroup, since: SteadyTime) {
        let alerts = &self.state.alerts;
        let due = self.shared.steady() + self.shared.notifications().waits().retry;
        lock(&alerts.agenda).note(group.clone(), since, due);
        alerts.agenda_changed.notify_one();
    }
}
