//! Holds back a peer's events until this node has the account facts that the peer had when it sent the events. For
//! example, one fact removes Bob from a private room, and then Alice writes in that room. If this node got Alice's
//! message before the fact, it would still show the message to Bob. This module does no I/O.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use chat_protocol::VersionVector;
use chat_protocol::peer::PeerFrame;
use chat_protocol::time::SteadyTime;

/// Longest time for which a peer's events wait for the peer's account facts. After this time, the node handles the
/// events anyway, because people must be able to talk even if a peer cannot send its facts.
const WAIT_MAX: Duration = Duration::from_secs(5);

/// Holds back the events of one link until this node has the account facts that they need.
#[derive(Debug, Default)]
pub struct FactGate {
    /// Set if the peer has account facts that this node lacks.
    missing: Option<MissingFacts>,
    /// The held-back frames in order of arrival, each with the account facts that it needs. A frame with `None` waits
    /// only for the frames before it.
    waiting: VecDeque<(PeerFrame, Option<MissingFacts>)>,
    /// True if the peer's account facts did not come in time. The gate then holds back no new frames until this node
    /// has received all of the peer's facts.
    has_given_up: bool,
}

#[derive(Clone, Debug)]
struct MissingFacts {
    /// The version vector of the peer's account facts.
    theirs: Arc<VersionVector>,
    /// At this time, the waiting frames pass even if this node still lacks facts of the peer.
    until: SteadyTime,
}

impl MissingFacts {
    fn are_missing(&self, now: SteadyTime, held: &VersionVector) -> bool {
        now < self.until && !held.includes(&self.theirs)
    }
}

impl FactGate {
    /// Handles a peer's announcement of the account facts that it has. If this node lacks some of them, the peer's
    /// events wait from now on. `held` is the version vector of this node's facts.
    pub fn announce(&mut self, now: SteadyTime, held: &VersionVector, theirs: &VersionVector) {
        if held.includes(theirs) {
            self.missing = None;
            self.has_given_up = false;
        } else if !self.has_given_up {
            let earlier = self.missing.as_ref();
            let earlier = earlier.filter(|missing| !held.includes(&missing.theirs));
            self.missing = Some(MissingFacts {
                theirs: Arc::new(theirs.clone()),
                until: earlier.map_or(now + WAIT_MAX, |missing| missing.until),
            });
        }
    }

    /// Returns the frame if this node may handle it now. Otherwise keeps the frame until [`FactGate::release`] returns
    /// it. A `Typing` frame is dropped instead of kept.
    pub fn pass(&mut self, frame: PeerFrame) -> Option<PeerFrame> {
        if !self.is_closed() || !needs_facts(&frame) {
            return Some(frame);
        }
        // A `Typing` frame is dropped, because it would be outdated by the time the facts arrive.
        if !matches!(frame, PeerFrame::Typing { .. }) {
            self.waiting.push_back((frame, self.missing.clone()));
        }
        None
    }

    /// Returns whether the held-back frames include the peer's list of online users or an update to that list. If so,
    /// this node need not request the list again.
    pub fn holds_presence(&self) -> bool {
        let mut waiting = self.waiting.iter();
        waiting
            .any(|(frame, _)| matches!(frame, PeerFrame::Presence(_) | PeerFrame::PresenceAll(_)))
    }

    /// Returns the held-back frames whose account facts have arrived, or whose timeout has expired.
    pub fn release(&mut self, now: SteadyTime, held: &VersionVector) -> Vec<PeerFrame> {
        let is_missing = |missing: &MissingFacts| missing.are_missing(now, held);
        let mut released = Vec::new();
        while let Some((frame, missing)) = self.waiting.pop_front() {
            if missing.as_ref().is_some_and(is_missing) {
                self.waiting.push_front((frame, missing));
                break;
            }
            released.push(frame);
        }
        if let Some(missing) = self.missing.take_if(|missing| !is_missing(missing)) {
            self.has_given_up = !held.includes(&missing.theirs);
        }
        released
    }

    pub fn is_closed(&self) -> bool {
        self.missing.is_some() || !self.waiting.is_empty()
    }
}

/// Returns whether the receiver of the frame must first have the sender's account facts, because the facts decide who
/// may see the frame's content.
pub fn needs_facts(frame: &PeerFrame) -> bool {
    match frame {
        PeerFrame::Push { .. }
        | PeerFrame::Range { .. }
        | PeerFrame::PresenceAll(_)
        | PeerFrame::Presence(_)
        | PeerFrame::Typing { .. } => true,
        // A `Vector` frame only lists which events the peer has, and users never see it. It is held back anyway,
        // because this node would answer it by requesting the missing events, and those events would be held back.
        PeerFrame::Vector { .. } => true,
        PeerFrame::Hello(_)
        | PeerFrame::Known { .. }
        | PeerFrame::Leaving {}
        | PeerFrame::Beat { .. }
        | PeerFrame::Stored { .. }
        | PeerFrame::Pull { .. }
        | PeerFrame::Piece(_)
        | PeerFrame::FactsAsk { .. }
        | PeerFrame::Facts { .. }
        | PeerFrame::PresenceAsk {}
        | PeerFrame::SoftAsk { .. }
        | PeerFrame::Soft(_)
        | PeerFrame::StatsAsk { .. }
        | PeerFrame::StatsAnswer { .. }
        | PeerFrame::Ping { .. }
        | PeerFrame::Pong { .. } => false,
    }
}

#[cfg(test)]
mod tests {
    use chat_protocol::presence::{PresenceChanges, PresencePlace};
    use chat_protocol::{Origin, RoomKey, RoomName, Uid, UserName};

    use super::*;

    const START: SteadyTime = SteadyTime::START;

    fn facts(count: u64) -> VersionVector {
        [(Origin::parse("n1-a").unwrap(), count)]
            .into_iter()
            .collect()
    }

    fn events(last: u64) -> PeerFrame {
        PeerFrame::Vector {
            held: facts(last),
            linked: Vec::new(),
        }
    }

    #[test]
    fn events_wait_until_this_node_has_the_decisions_that_came_before_them() {
        let mut gate = FactGate::default();
        gate.announce(START, &facts(1), &facts(1));
        assert!(gate.pass(events(1)).is_some());
        gate.announce(START, &facts(1), &facts(2));
        assert!(gate.pass(events(1)).is_none() && gate.is_closed());
        assert!(gate.release(START, &facts(1)).is_empty());
        assert_eq!(gate.release(START, &facts(2)).len(), 1);
        assert!(gate.pass(events(1)).is_some());
    }

    #[test]
    fn an_event_does_not_wait_for_decisions_that_came_after_it() {
        let mut gate = FactGate::default();
        gate.announce(START, &facts(1), &facts(2));
        assert!(gate.pass(events(1)).is_none());
        gate.announce(START, &facts(1), &facts(3));
        assert!(gate.pass(events(2)).is_none());
        let released = gate.release(START, &facts(2));
        assert!(matches!(&released[..], [PeerFrame::Vector { held, .. }] if *held == facts(1)));
        assert!(gate.is_closed());
        assert_eq!(gate.release(START, &facts(3)).len(), 1);
        assert!(!gate.is_closed());
    }

    #[test]
    fn changes_of_who_is_online_wait_and_notices_of_typing_are_dropped() {
        let mut gate = FactGate::default();
        gate.announce(START, &facts(1), &facts(2));
        let typing = PeerFrame::Typing {
            room: RoomKey::Room(RoomName::parse("ops").unwrap()),
            uid: Uid::parse("uidalice").unwrap(),
            name: UserName::parse("alice").unwrap(),
            on: true,
        };
        assert!(gate.pass(typing).is_none() && !gate.holds_presence());
        let arrived = PeerFrame::Presence(PresenceChanges {
            place: PresencePlace::default(),
            changes: Vec::new(),
        });
        assert!(gate.pass(arrived).is_none() && gate.holds_presence());
        let released = gate.release(START, &facts(2));
        assert!(matches!(&released[..], [PeerFrame::Presence(_)]));
        assert!(!gate.holds_presence());
    }

    #[test]
    fn events_pass_after_five_seconds_if_a_peer_cannot_send_its_decisions() {
        let mut gate = FactGate::default();
        gate.announce(START, &facts(1), &facts(2));
        assert!(gate.pass(events(1)).is_none());
        assert_eq!(gate.release(START + WAIT_MAX, &facts(1)).len(), 1);
        gate.announce(START + WAIT_MAX, &facts(1), &facts(2));
        assert!(!gate.is_closed());
        gate.announce(START + WAIT_MAX, &facts(2), &facts(2));
        gate.announce(START + WAIT_MAX, &facts(2), &facts(3));
        assert!(gate.is_closed());
    }
}
