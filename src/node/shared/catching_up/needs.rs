//! Answers whether the node knows enough for a job, and how far it is behind.

use std::collections::BTreeSet;
use std::sync::MutexGuard;
use std::time::{Duration, Instant};

use chat_common::lock::lock;
use chat_common::ticks;
use chat_common::timers::Timer;
use chat_protocol::health::Backlog;
use chat_protocol::time::SteadyTime;
use chat_protocol::{Origin, Ts, VersionVector};

use super::progress::{Announcement, OwnState, PeerLink, Progress};
use crate::shared::Shared;
use crate::support::injected_faults::{InjectedFault, is_injected};

/// Time between two checks of a job that waits.
const POLL: Duration = Duration::from_millis(250);

/// A backlog is stuck after this long without progress. On NATS, soft rows may wait two minutes for a node.
const STUCK_AFTER: Timer = Timer("backlog-stuck", Duration::from_secs(180));

/// How up to date a node must be for some work. Deleting a message, bans and the end of access need nothing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Need {
    /// The node has caught up since its start or its last pause, or has tried that for some seconds. For sending, which
    /// a lone survivor must do too.
    CaughtUp,
    /// The node has the facts of the nodes in reach, and its data is no unconfirmed backup. For deleting on request.
    ReachableFacts,
    /// The time is not in doubt. For whatever is timed and cannot be undone; see [`Shared::expiry_time`].
    TrustedTime,
    /// Both of these, and current facts from a majority of the machines. For deleting by age.
    MajorityFacts,
    /// The same from all machines. For work that concludes something from the absence of data.
    AllFacts,
}

/// The questions about how far a node is up to date. The simulation has its own source of the answers.
pub(crate) trait Knowledge {
    fn lets_people_in(&self) -> bool;
    fn holds_jobs(&self) -> bool;
    fn has_reachable_facts(&self) -> bool;
    fn has_facts_of_majority(&self) -> bool;
    fn has_facts_of_all(&self) -> bool;
    fn trusts_time(&self) -> bool;
    /// A starting node may get the facts of its peers before their clocks have voted.
    fn knows_linked_clocks(&self) -> bool;
}

impl Need {
    pub(crate) fn is_met(self, node: &impl Knowledge) -> bool {
        let may_expire = || {
            Need::ReachableFacts.is_met(node)
                && node.knows_linked_clocks()
                && Need::TrustedTime.is_met(node)
        };
        match self {
            Need::CaughtUp => node.lets_people_in() && !node.holds_jobs(),
            Need::ReachableFacts => node.lets_people_in() && node.has_reachable_facts(),
            Need::TrustedTime => node.trusts_time() || is_injected(InjectedFault::TrustsAnyTime),
            Need::MajorityFacts if is_injected(InjectedFault::DeletesAlone) => may_expire(),
            Need::MajorityFacts => may_expire() && node.has_facts_of_majority(),
            Need::AllFacts => may_expire() && node.has_facts_of_all(),
        }
    }
}

impl Knowledge for Shared {
    fn lets_people_in(&self) -> bool {
        self.accounts.is_current()
    }

    fn holds_jobs(&self) -> bool {
        let is_held = self.lock_progress().holds_jobs();
        is_held && self.lock_compared_progress().holds_jobs()
    }

    fn has_reachable_facts(&self) -> bool {
        self.catch_up.alarm().is_none()
            && self.replicator().has_facts_of_peers(&self.accounts.held()) != Some(false)
    }

    fn has_facts_of_majority(&self) -> bool {
        self.lock_compared_progress().has_facts_of_majority()
    }

    fn has_facts_of_all(&self) -> bool {
        self.unconfirmed_nodes().is_empty() && self.reaches_all_seen_nodes()
    }

    fn trusts_time(&self) -> bool {
        self.expiry_time().is_some()
    }

    fn knows_linked_clocks(&self) -> bool {
        let linked = self.replicator().nodes().into_iter().filter(|node| node.up);
        let names = BTreeSet::from_iter(linked.map(|node| node.name));
        names.len() < self.clock.clock_count() || !self.catch_up.has_built_in_engine()
    }
}

/// The database and the files are watched separately, so that the progress of one does not hide a stall of the other.
#[derive(Default)]
pub(super) struct Stalls {
    database: LastChange<(Option<SteadyTime>, Backlog)>,
    files: LastChange<(Option<Instant>, u64)>,
}

#[derive(Default)]
struct LastChange<T>(Option<(T, Instant)>);

impl<T: PartialEq> LastChange<T> {
    fn unchanged_for(&mut self, state: T) -> Duration {
        self.0.take_if(|(before, _)| *before != state);
        self.0.get_or_insert((state, Instant::now())).1.elapsed()
    }
}

impl Shared {
    /// Ask this before reading the data that decides about the work, and again for each piece of work.
    pub(crate) fn is_up_to_date(&self, need: Need) -> bool {
        need.is_met(self)
    }

    /// Returns the time if [`Need::TrustedTime`] is met. No step can come between that check and the reading.
    pub(crate) fn expiry_time(&self) -> Option<Ts> {
        self.clock.trusted()
    }

    pub(crate) async fn up_to_date(&self, need: Need) {
        self.accounts.current().await;
        while !self.is_up_to_date(need) {
            ticks::pause(POLL).await;
        }
    }

    /// Returns the other machines' nodes that may have facts which this one lacks.
    pub(crate) fn unconfirmed_nodes(&self) -> Vec<String> {
        let progress = self.lock_compared_progress();
        progress.unconfirmed().into_iter().cloned().collect()
    }

    /// Returns whether other nodes would serve people better, because this one still fetches their data.
    pub(crate) fn is_filling(&self) -> bool {
        if self.lock_progress().is_filled() {
            return false;
        }
        let is_filling = self.lock_compared_progress().is_filling(self.steady());
        is_filling && self.backlog().is_some_and(|backlog| !backlog.is_stuck)
    }

    /// Returns `None` with an engine that is not built in, because it does not pass on what the peers have.
    pub(crate) fn backlog(&self) -> Option<Backlog> {
        let files = self.files().backlog();
        let now = self.steady();
        let progress = self.lock_compared_progress();
        let as_of = progress.up_to_date_as_of(now);
        let missing = progress.missing();
        drop(progress);
        let stalled_for = {
            let mut stalls = lock(&self.catch_up.stalls);
            let of_files = stalls
                .files
                .unchanged_for((files.complete_as_of, files.steps));
            stalls
                .database
                .unchanged_for((as_of, missing))
                .max(of_files)
        };
        let lag = as_of.zip(files.complete_as_of);
        let lag = lag.map(|(database, files)| now.since(database).max(files.elapsed()));
        let is_known = self.catch_up.has_built_in_engine() || self.replicator().nodes().is_empty();
        is_known.then(|| Backlog {
            lag_ms: lag.map(|lag| lag.as_millis() as u64),
            files: files.pending,
            unavailable_files: files.unavailable,
            is_stuck: stalled_for > self.timer(STUCK_AFTER),
            ..missing
        })
    }

    pub(crate) fn hear_announcement(&self, link: PeerLink, name: &str, news: Announcement<'_>) {
        self.lock_progress().hear(self.steady(), link, name, news);
    }

    pub(crate) fn note_soft_rows_stored(&self, peer: &Origin, rev: u64) {
        self.lock_progress().soft_rows_stored(peer, rev);
    }

    pub(crate) fn forget_announcements(&self, link: &PeerLink) {
        self.lock_progress().link_lost(link);
    }

    /// The engine remembers the nodes of the last 30 days even if the roster was lost.
    fn reaches_all_seen_nodes(&self) -> bool {
        // No node has this node's next fact, so the list has all of them.
        let origin = self.store.origin();
        let mut next = self.accounts.held();
        next.advance(&origin, next.get(&origin) + 1);
        let seen = self.replicator().nodes_missing_facts(&next);
        seen.iter().all(|node| node.down_s == 0)
            && self.replicator().nodes().iter().all(|node| node.up)
    }

    pub(super) fn lock_progress(&self) -> MutexGuard<'_, Progress> {
        let mut progress = lock(&self.catch_up.progress);
        progress.heartbeat(self.steady(), self.clock.wall());
        progress
    }

    pub(super) fn lock_compared_progress(&self) -> MutexGuard<'_, Progress> {
        let linked = self.replicator().nodes().into_iter().filter(|node| node.up);
        let roster = lock(&self.health.record).roster.nodes_of_other_processes();
        let own = OwnState {
            events: self.store.held(),
            facts: self.accounts.held(),
            linked: linked.map(|node| node.name).collect(),
            roster,
        };
        if !self.catch_up.has_built_in_engine() {
            own.linked
                .iter()
                .for_each(|name| self.assume_announcement(name));
        }
        let mut progress = self.lock_progress();
        progress.compare(self.steady(), own);
        progress
    }

    /// With another engine, a link has to stand for an announcement, and `has_facts_of_peers` tells the rest.
    fn assume_announcement(&self, name: &str) {
        let facts = &VersionVector::new();
        let soft_rev = None;
        for news in [
            Announcement::Events(facts),
            Announcement::State { facts, soft_rev },
        ] {
            self.hear_announcement(PeerLink::OtherEngine(name.to_owned()), name, news);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A node that knows everything but this.
    struct Lacking(&'static str);

    #[rustfmt::skip]
    impl Knowledge for Lacking {
        fn lets_people_in(&self) -> bool { self.0 != "start" }
        fn holds_jobs(&self) -> bool { self.0 == "backlog" }
        fn has_reachable_facts(&self) -> bool { self.0 != "reachable" }
        fn has_facts_of_majority(&self) -> bool { self.0 != "majority" }
        fn has_facts_of_all(&self) -> bool { !["majority", "all"].contains(&self.0) }
        fn trusts_time(&self) -> bool { self.0 != "time" }
        fn knows_linked_clocks(&self) -> bool { self.0 != "clocks" }
    }

    #[test]
    fn each_gap_in_a_nodes_knowledge_pauses_exactly_the_work_that_depends_on_it() {
        use Need::{AllFacts, CaughtUp, MajorityFacts, ReachableFacts, TrustedTime};
        for (lacking, paused) in [
            ("nothing", &[][..]),
            (
                "start",
                &[CaughtUp, ReachableFacts, MajorityFacts, AllFacts],
            ),
            ("backlog", &[CaughtUp]),
            ("reachable", &[ReachableFacts, MajorityFacts, AllFacts]),
            ("majority", &[MajorityFacts, AllFacts]),
            ("all", &[AllFacts]),
            ("time", &[TrustedTime, MajorityFacts, AllFacts]),
            ("clocks", &[MajorityFacts, AllFacts]),
        ] {
            let mut needs = vec![
                CaughtUp,
                ReachableFacts,
                TrustedTime,
                MajorityFacts,
                AllFacts,
            ];
            needs.retain(|need| !need.is_met(&Lacking(lacking)));
            assert_eq!(needs, paused, "{lacking}");
        }
    }
}
