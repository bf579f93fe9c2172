//! Decides from which peer to request missing events. The node requests the events of one log from only one peer at a
//! time.

use std::collections::BTreeMap;

use chat_protocol::time::SteadyTime;
use chat_protocol::{Origin, Seq};

use super::LinkId;
use super::limits::{AVOID_EMPTY_FOR, AVOID_FOR, FIRST_HAND_GRACE, PULL_TIMEOUT, PULLS_MAX};

#[derive(Debug, Default)]
pub struct Pulls {
    pending: BTreeMap<Origin, PendingPull>,
    /// Peers that did not answer a request for events of a log, or answered without any events. The node does not ask
    /// the peer for this log again before the given time.
    avoided: BTreeMap<(Origin, LinkId), SteadyTime>,
    /// For each log with missing events, the time at which this node began to wait for the log's writer to announce
    /// them. After `FIRST_HAND_GRACE`, this node requests them from other peers.
    waiting_since: BTreeMap<Origin, SteadyTime>,
}

#[derive(Debug)]
struct PendingPull {
    link: LinkId,
    after: Seq,
    until: SteadyTime,
}

/// A peer from which this node could get the missing events of a log.
#[derive(Debug)]
pub struct PullSource {
    pub link: LinkId,
    /// True if the peer is the node that writes the log.
    pub is_origin_node: bool,
}

impl Pulls {
    /// Chooses the peer to ask for the events of the log `origin` after sequence number `after`. Returns `None` if no
    /// peer should be asked now. The node that writes the log is the first choice. If the writer is linked but has not
    /// announced the events yet, other peers are asked only after `FIRST_HAND_GRACE`.
    pub fn choose(
        &mut self,
        now: SteadyTime,
        origin: &Origin,
        after: Seq,
        candidates: &[PullSource],
        linked_with_origin: bool,
    ) -> Option<LinkId> {
        if candidates.is_empty() {
            self.waiting_since.remove(origin);
            return None;
        }
        if self.pending.contains_key(origin) || self.pending.len() >= PULLS_MAX {
            return None;
        }
        let free = |c: &&PullSource| !self.avoided.contains_key(&(origin.clone(), c.link));
        let own = candidates.iter().find(|c| c.is_origin_node);
        let of = match own.filter(free) {
            Some(own) => own.link,
            None => {
                let since = *self.waiting_since.entry(origin.clone()).or_insert(now);
                if linked_with_origin && own.is_none() && now < since + FIRST_HAND_GRACE {
                    return None;
                }
                candidates.iter().find(free)?.link
            }
        };
        let until = now + PULL_TIMEOUT;
        self.pending.insert(
            origin.clone(),
            PendingPull {
                link: of,
                after,
                until,
            },
        );
        Some(of)
    }

    pub(super) fn is_pending(&self, origin: &Origin) -> bool {
        self.pending.contains_key(origin)
    }

    /// Handles a peer's answer to the request for events of the log `origin` after sequence number `after`. `useful`
    /// says whether the answer contained valid events. If it did, this node may ask the peer again at once, even if the
    /// answer came after the timeout: the network may just be slow.
    pub fn handle_response(
        &mut self,
        now: SteadyTime,
        link: LinkId,
        origin: &Origin,
        after: Seq,
        useful: bool,
    ) {
        let asked = |ask: &PendingPull| ask.link == link && ask.after == after;
        let asked = self.pending.get(origin).is_some_and(asked);
        if asked {
            self.pending.remove(origin);
            self.waiting_since.remove(origin);
        }
        if useful {
            self.avoided.remove(&(origin.clone(), link));
        } else if asked {
            // Avoid the peer only briefly, because it may have the events in a moment.
            self.avoided
                .insert((origin.clone(), link), now + AVOID_EMPTY_FOR);
        }
    }

    /// Forgets a peer whose link has ended.
    pub fn link_lost(&mut self, link: LinkId) {
        self.pending.retain(|_, ask| ask.link != link);
        self.avoided.retain(|(_, avoided), _| *avoided != link);
    }

    /// Gives up the requests that have timed out. For a while, this node does not ask the same peer for the same log
    /// again.
    pub fn expire(&mut self, now: SteadyTime) {
        self.avoided.retain(|_, until| now < *until);
        let avoided = &mut self.avoided;
        self.pending.retain(|origin, ask| {
            let waits = now < ask.until;
            if !waits {
                avoided.insert((origin.clone(), ask.link), now + AVOID_FOR);
            }
            waits
        });
    }
}
