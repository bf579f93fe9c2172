//! Continuously compares the node's logs with the peers' copies, one piece at a time. This detects copies that were
//! corrupted on disk or edited by hand.
//!
//! At each interval, a node hashes the next piece of a log and sends the hash to its peers. Each peer hashes the same
//! piece of its own copy, and raises an alarm if the two hashes differ. The nodes repair nothing: a person has to
//! decide which copy is right.

use std::collections::BTreeMap;
use std::time::Duration;

use chat_protocol::peer::Piece;
use chat_protocol::time::SteadyTime;
use chat_protocol::{Origin, Seq, VersionVector};

use super::LinkId;
use super::limits::PIECE_EVENTS;

#[derive(Debug)]
pub struct Scrub {
    every: Duration,
    due: SteadyTime,
    /// The log and sequence number at which the last hashed piece ended. The next piece begins there. At the end of a
    /// log, the comparison moves on to the next log, and wraps around after the last log.
    last: Option<(Origin, Seq)>,
    /// For each link, the piece that this node is comparing: the peer has sent its hash, and this node is calculating
    /// its own.
    comparing: BTreeMap<LinkId, Piece>,
}

impl Scrub {
    pub fn new(every: Duration) -> Scrub {
        Scrub {
            every,
            due: SteadyTime::START + every,
            last: None,
            comparing: BTreeMap::new(),
        }
    }

    /// Returns the next piece of a log to hash, if one is due, as `(origin, after, up_to)`. The piece consists of the
    /// events from `after + 1` to `up_to`.
    pub fn next_piece(
        &mut self,
        now: SteadyTime,
        held: &VersionVector,
    ) -> Option<(Origin, Seq, Seq)> {
        if now < self.due {
            return None;
        }
        self.due = now + self.every;
        let (origin, after) = match &self.last {
            Some((origin, end)) if held.get(origin) > *end => (origin.clone(), *end),
            Some((origin, _)) => {
                let mut later = held.iter().filter(|(other, _)| *other > origin);
                let next = later.next().or_else(|| held.iter().next())?;
                (next.0.clone(), 0)
            }
            None => (held.iter().next()?.0.clone(), 0),
        };
        let up_to = held.get(&origin).min(after + PIECE_EVENTS);
        self.last = Some((origin.clone(), up_to));
        Some((origin, after, up_to))
    }

    /// Records a peer's hash of a piece, and returns true if this node should hash the piece too. Does nothing and
    /// returns false if this node lacks some of the events, or is still hashing another piece for this peer.
    pub fn begin_compare(&mut self, link: LinkId, piece: &Piece, held: &VersionVector) -> bool {
        let whole = piece.after < piece.up_to
            && piece.up_to - piece.after <= PIECE_EVENTS
            && held.covers(&piece.origin, piece.up_to);
        let free = !self.comparing.contains_key(&link);
        if whole && free {
            self.comparing.insert(link, piece.clone());
        }
        whole && free
    }

    /// Compares this node's hash of a piece with the one that the peer behind `link` has sent. Returns the piece if the
    /// two hashes differ.
    pub fn finish_compare(&mut self, link: LinkId, hash: Option<&str>) -> Option<Piece> {
        let piece = self.comparing.remove(&link)?;
        hash.is_some_and(|hash| piece.differs_from(hash))
            .then_some(piece)
    }

    pub fn link_lost(&mut self, link: LinkId) {
        self.comparing.remove(&link);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SECOND: Duration = Duration::from_secs(1);

    fn origin(name: &str) -> Origin {
        Origin::parse(name).unwrap()
    }

    fn held(places: &[(&str, Seq)]) -> VersionVector {
        places
            .iter()
            .map(|(name, seq)| (origin(name), *seq))
            .collect()
    }

    #[test]
    fn the_scrub_checks_all_logs_piece_by_piece_and_then_starts_again() {
        let held = held(&[("n1-a", PIECE_EVENTS + 5), ("n2-b", 7)]);
        let mut scrub = Scrub::new(SECOND);
        assert_eq!(
            scrub.next_piece(SteadyTime::START, &held),
            None,
            "not at once"
        );
        let pieces: Vec<_> = (1..=4)
            .filter_map(|n| scrub.next_piece(SteadyTime::after_start(SECOND * n), &held))
            .collect();
        assert_eq!(
            pieces,
            [
                (origin("n1-a"), 0, PIECE_EVENTS),
                (origin("n1-a"), PIECE_EVENTS, PIECE_EVENTS + 5),
                (origin("n2-b"), 0, 7),
                (origin("n1-a"), 0, PIECE_EVENTS),
            ]
        );
    }

    #[test]
    fn copies_in_which_different_events_have_expired_raise_no_alarm() {
        let piece = Piece {
            origin: origin("n1-a"),
            after: 0,
            up_to: 10,
            hash: Piece::hash_with_expired("x", "1-3"),
        };
        assert!(!piece.differs_from("y"));
        assert!(!piece.differs_from(&Piece::hash_with_expired("y", "1-4")));
        assert!(piece.differs_from(&Piece::hash_with_expired("y", "1-3")));
    }

    #[test]
    fn the_scrub_compares_one_complete_piece_of_a_log_at_a_time() {
        let held = held(&[("n1-a", 10)]);
        let piece = |after, up_to| Piece {
            origin: origin("n1-a"),
            after,
            up_to,
            hash: "x".to_owned(),
        };
        let mut scrub = Scrub::new(SECOND);
        for wrong in [(0, 11), (5, 5), (9, 2), (0, u64::MAX)] {
            assert!(!scrub.begin_compare(LinkId(1), &piece(wrong.0, wrong.1), &held));
        }
        assert!(scrub.begin_compare(LinkId(1), &piece(0, 10), &held));
        assert!(!scrub.begin_compare(LinkId(1), &piece(0, 5), &held));
        assert_eq!(
            scrub.finish_compare(LinkId(1), Some("y")),
            Some(piece(0, 10))
        );
        assert!(scrub.begin_compare(LinkId(1), &piece(0, 10), &held));
        assert_eq!(scrub.finish_compare(LinkId(1), Some("x")), None);
    }
}
