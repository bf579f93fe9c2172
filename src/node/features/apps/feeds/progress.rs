//! Which events an app has handled. One position cannot tell, because an app confirms events in any order, and some never.

use std::collections::BTreeMap;

use chat_protocol::VersionVector;
use chat_protocol::requests::{AppDelivery, EventPosition};

/// Enough for 40 events a second while one of them waits for its retries. Beyond it, an event may come again.
pub(super) const DELIVERIES_MAX: usize = 20_000;

#[derive(Default)]
pub(crate) struct Progress {
    /// No event up to here comes again. The database has this position too.
    done: VersionVector,
    /// The deliveries beyond `done`.
    deliveries: BTreeMap<(EventPosition, String), AppDelivery>,
    has_new_confirmation: bool,
}

impl Progress {
    pub(crate) fn done(&self) -> &VersionVector {
        &self.done
    }

    pub(crate) fn merge(&mut self, done: &VersionVector, deliveries: Vec<AppDelivery>) {
        if !self.done.includes(done) {
            self.done.merge(done);
            self.deliveries
                .retain(|(at, _), _| !done.covers(&at.origin, at.seq));
        }
        for new in deliveries {
            if self.done.covers(&new.position.origin, new.position.seq) {
                continue;
            }
            self.has_new_confirmation |= new.confirmed;
            let known = self
                .deliveries
                .entry((new.position.clone(), new.id.clone()));
            let known = known.or_insert_with(|| new.clone());
            known.attempts = known.attempts.max(new.attempts);
            known.confirmed |= new.confirmed;
        }
        // A lost count only allows further retries, but a lost confirmation repeats a command.
        if self.deliveries.len() > DELIVERIES_MAX {
            self.deliveries.retain(|_, delivery| delivery.confirmed);
        }
        while self.deliveries.len() > DELIVERIES_MAX {
            self.deliveries.pop_first();
        }
    }

    pub(crate) fn of_event(&self, position: &EventPosition) -> Vec<AppDelivery> {
        let from_here = self
            .deliveries
            .range((position.clone(), String::new())..)
            .map(|(_, delivery)| delivery);
        from_here
            .take_while(|delivery| delivery.position == *position)
            .cloned()
            .collect()
    }

    pub(super) fn all(&self) -> impl Iterator<Item = &AppDelivery> {
        self.deliveries.values()
    }

    pub(super) fn take_unsaved(&mut self) -> bool {
        std::mem::take(&mut self.has_new_confirmation)
            && self.all().any(|delivery| delivery.confirmed)
    }
}
