//! Decides when to tell the peers that this node's presence or soft rows have changed, and when to request soft rows
//! from the peers. Soft rows are not in the event log: each node merges the other nodes' versions of a row with its
//! own. This module does no I/O.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use chat_protocol::Origin;
use chat_protocol::peer::PeerFrame;
use chat_protocol::soft::SoftPage;
use chat_protocol::time::SteadyTime;
use tokio::sync::Mutex;

use crate::replicator::{Announcement, NodeHandle};

/// Time between two `Beat` frames when nothing changes. A `Beat` frame tells the peers the latest revisions of this
/// node's presence and soft rows. Read markers wait for it, so that they travel in batches.
pub const BEAT_INTERVAL: Duration = Duration::from_secs(2);

/// Shortest time between two `Beat` frames, which tell the peers what has changed on this node. It limits the number of
/// frames if rooms or names change constantly.
pub const BEAT_INTERVAL_MIN: Duration = Duration::from_millis(100);

/// Maximum number of soft rows in one response. At 300 bytes for each row, a response is far smaller than the largest
/// frame.
pub const SOFT_ROWS_MAX: usize = 1000;

/// Time after which an unanswered request for soft rows counts as lost.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(5);

/// A peer's revision is saved when it has moved this far. Each saving is a commit, and a restart fetches fewer rows again.
const SAVE_EVERY_REVS: u64 = 256;

/// A rebooted peer's report arrives within this time after its first heartbeat.
const REPORT_WAIT: Duration = Duration::from_secs(1);

/// Returns the heartbeat frame. It contains the latest revisions of this node's presence, soft rows and account
/// facts, so that peers can request the changes that they lack. It also contains the URL of the web app that this
/// node's web bridges serve.
pub fn beat(node: &NodeHandle) -> PeerFrame {
    PeerFrame::Beat {
        presence: node.place(),
        soft: node.soft_rev(),
        facts: node.facts_held(),
        public_url: node.public_url().map(|url| url.to_string()),
    }
}

/// Returns what the frame says about the sender's data. `fetches_soft_rows` says whether this node requests the
/// sender's soft rows from the sender itself.
pub(crate) fn announcement(
    frame: &PeerFrame,
    fetches_soft_rows: impl FnOnce() -> bool,
) -> Option<Announcement<'_>> {
    match frame {
        PeerFrame::Vector { held, .. } => Some(Announcement::Events(held)),
        PeerFrame::Beat { facts, soft, .. } => {
            let soft_rev = fetches_soft_rows().then_some(*soft);
            Some(Announcement::State { facts, soft_rev })
        }
        _ => None,
    }
}

/// Tracks, for each peer, up to which revision this node has stored the peer's soft rows.
#[derive(Debug, Default)]
pub struct SoftProgress {
    nodes: BTreeMap<Origin, NodeProgress>,
}

#[derive(Debug, Default)]
struct NodeProgress {
    /// This node has stored the other node's soft rows up to this revision.
    stored_rev: u64,
    saved_rev: u64,
    /// The last revision at which this node had all of the peer's rows. A fetch that has stopped midway lacks those that have
    /// moved to a later revision, and a rollback moves them back.
    complete_rev: u64,
    /// Whether the peer has announced its revision on the present link.
    has_announced: bool,
    request_expires: Option<SteadyTime>,
    gathered: Arc<Mutex<SoftPage>>,
}

impl SoftProgress {
    pub(crate) fn new(saved: Vec<(Origin, u64)>) -> SoftProgress {
        let progress = |rev| NodeProgress {
            stored_rev: rev,
            saved_rev: rev,
            ..NodeProgress::default()
        };
        SoftProgress {
            nodes: saved
                .into_iter()
                .map(|(node, rev)| (node, progress(rev)))
                .collect(),
        }
    }

    pub(crate) fn stored_rev(&self, node: &Origin) -> u64 {
        self.nodes
            .get(node)
            .map_or(0, |progress| progress.stored_rev)
    }

    /// Takes over what this node has fetched from a peer under its `former` origins, which are `None` until the peer has
    /// reported them. Call it before [`SoftProgress::next_request`], with the same revision.
    pub(crate) fn continue_after_reboot(
        &mut self,
        now: SteadyTime,
        node: &Origin,
        rev: u64,
        former: Option<Vec<(Origin, u64)>>,
    ) {
        fn name(origin: &Origin) -> Option<&str> {
            origin.as_str().rsplit_once('-').map(|parts| parts.0)
        }
        if let Some(former) = former {
            // A disk that was rolled back gives the revisions after `end` again.
            let known = former
                .iter()
                .filter_map(|(origin, end)| Some(self.nodes.get(origin)?.complete_rev.min(*end)));
            let known = known.max().unwrap_or(0);
            let progress = self.nodes.entry(node.clone()).or_default();
            progress.stored_rev = progress.stored_rev.max(known);
        } else if rev > SOFT_ROWS_MAX as u64
            && !self.nodes.contains_key(node)
            && self.nodes.keys().any(|known| name(known) == name(node))
        {
            self.nodes.entry(node.clone()).or_default().request_expires = Some(now + REPORT_WAIT);
        }
    }

    /// Returns the peer's rows that have arrived and are not stored yet.
    pub(crate) fn gathered(&mut self, node: &Origin) -> Arc<Mutex<SoftPage>> {
        Arc::clone(&self.nodes.entry(node.clone()).or_default().gathered)
    }

    /// Returns the peer's revision if it is time to save it.
    pub(crate) fn take_unsaved(&mut self, node: &Origin) -> Option<u64> {
        let progress = self.nodes.get_mut(node)?;
        let is_near = (progress.saved_rev..progress.saved_rev + SAVE_EVERY_REVS)
            .contains(&progress.stored_rev);
        (!is_near).then(|| {
            progress.saved_rev = progress.stored_rev;
            progress.saved_rev
        })
    }

    /// Handles a peer's announcement that its soft rows have reached revision `rev`. Returns the revision after which
    /// to request rows. Returns `None` if this node has all rows, or if an earlier request is still open.
    pub fn next_request(&mut self, now: SteadyTime, node: &Origin, rev: u64) -> Option<u64> {
        let progress = self.nodes.entry(node.clone()).or_default();
        // A revision below the stored one shows that the node has lost soft rows without getting a new origin.
        if !std::mem::replace(&mut progress.has_announced, true) && rev < progress.stored_rev {
            progress.stored_rev = 0;
            progress.complete_rev = 0;
        }
        if rev == progress.stored_rev {
            progress.complete_rev = rev;
        }
        let waits = progress.request_expires.is_some_and(|until| now < until);
        let is_storing = progress.gathered.try_lock().is_err();
        if rev <= progress.stored_rev || waits || is_storing {
            return None;
        }
        progress.request_expires = Some(now + REQUEST_TIMEOUT);
        Some(progress.stored_rev)
    }

    /// Records that this node has stored the peer's soft rows up to revision `taken`. If the peer has further rows
    /// (`more`), returns the revision after which to request them.
    pub fn rows_stored(
        &mut self,
        now: SteadyTime,
        node: &Origin,
        taken: u64,
        more: bool,
    ) -> Option<u64> {
        let progress = self.nodes.entry(node.clone()).or_default();
        progress.stored_rev = progress.stored_rev.max(taken);
        if !more {
            progress.complete_rev = taken;
        }
        progress.request_expires = more.then_some(now + REQUEST_TIMEOUT);
        more.then_some(progress.stored_rev)
    }

    /// Forgets the open request for soft rows, because the link was lost. The peer's next `Beat` frame then causes a
    /// new request.
    pub fn link_lost(&mut self, node: &Origin) {
        if let Some(progress) = self.nodes.get_mut(node) {
            progress.request_expires = None;
            progress.has_announced = false;
        }
    }
}

/// Decides when to send the next `Beat` frame, which tells the peers what has changed on this node.
#[derive(Debug, Default)]
pub struct BeatTimer {
    last: SteadyTime,
}

impl BeatTimer {
    /// Returns whether to send a `Beat` frame to the peers now. The frame is due sooner if `changed` is true, which
    /// means that rows other than read markers have changed.
    pub fn take_due(&mut self, now: SteadyTime, changed: bool) -> bool {
        let pause = if changed {
            BEAT_INTERVAL_MIN
        } else {
            BEAT_INTERVAL
        };
        let due = now >= self.last + pause;
        if due {
            self.last = now;
        }
        due
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn second(number: u64) -> SteadyTime {
        SteadyTime::after_start(Duration::from_secs(number))
    }

    #[test]
    fn soft_state_is_requested_in_pages_from_the_last_stored_row() {
        let mut soft = SoftProgress::default();
        let node = Origin::parse("n2-0000").unwrap();
        assert_eq!(soft.next_request(second(1), &node, 0), None);
        assert_eq!(soft.next_request(second(1), &node, 7), Some(0));
        assert_eq!(
            soft.next_request(second(2), &node, 9),
            None,
            "asked already"
        );
        assert_eq!(soft.rows_stored(second(2), &node, 5, true), Some(5));
        assert_eq!(soft.next_request(second(3), &node, 9), None);
        assert_eq!(soft.rows_stored(second(3), &node, 9, false), None);
        assert_eq!(soft.next_request(second(3), &node, 9), None, "nothing new");
        assert_eq!(soft.next_request(second(3), &node, 10), Some(9));
        assert_eq!(
            soft.next_request(second(3) + REQUEST_TIMEOUT, &node, 10),
            Some(9)
        );
        soft.link_lost(&node);
        assert_eq!(soft.next_request(second(9), &node, 10), Some(9));
    }

    #[test]
    fn a_restart_continues_at_the_saved_revision_unless_the_peer_has_gone_back() {
        let node = Origin::parse("n2-0000").unwrap();
        for (announced, requested) in [(900, None), (950, Some(900)), (899, Some(0))] {
            let mut soft = SoftProgress::new(vec![(node.clone(), 900)]);
            assert_eq!(soft.next_request(second(1), &node, announced), requested);
        }
    }

    #[test]
    fn a_heartbeat_is_sent_every_two_seconds_and_sooner_after_a_change() {
        let mut beats = BeatTimer::default();
        assert!(!beats.take_due(second(1), false) && beats.take_due(second(2), false));
        assert!(!beats.take_due(second(2) + BEAT_INTERVAL_MIN / 2, true));
        assert!(beats.take_due(second(2) + BEAT_INTERVAL_MIN, true));
    }

    #[test]
    fn after_a_reboot_only_the_rows_that_may_differ_are_requested() {
        let [old, new] = ["n2-old", "n2-new"].map(|it| Origin::parse(it).unwrap());
        // The second disk was restored from an earlier state.
        for (found_at_start, since) in [(5010, 5000), (3000, 3000)] {
            let mut soft = SoftProgress::default();
            soft.rows_stored(second(1), &old, 5000, false);
            soft.rows_stored(second(1), &old, 5005, true);
            soft.continue_after_reboot(
                second(1),
                &new,
                6000,
                Some(vec![(old.clone(), found_at_start)]),
            );
            assert_eq!(soft.next_request(second(1), &new, 6000), Some(since));
        }
    }

    #[test]
    fn a_rebooted_node_that_reports_no_former_origin_is_asked_for_all_rows_after_a_moment() {
        let [old, new] = ["n2-old", "n2-new"].map(|it| Origin::parse(it).unwrap());
        let mut soft = SoftProgress::new(vec![(old, 5000)]);
        for (now, since) in [(second(1), None), (second(1) + BEAT_INTERVAL, Some(0))] {
            soft.continue_after_reboot(now, &new, 6000, None);
            assert_eq!(soft.next_request(now, &new, 6000), since);
        }
    }
}
