//! Delays the acknowledgement of a client's write until enough nodes have the event. The replication core decides when
//! this is the case, and this module passes its decisions to the tasks that answer the clients.

use std::collections::BTreeMap;
use std::sync::Mutex;

use chat_common::lock::lock;
use chat_protocol::{Origin, Seq};
use tokio::sync::oneshot;

use crate::cluster::replication::Acknowledged;

/// Holds the last acknowledged event of each log, and the tasks that wait to acknowledge a client's write.
#[derive(Debug, Default)]
pub struct Acks(Mutex<AckState>);

#[derive(Debug, Default)]
struct AckState {
    /// For each log that this node has written: the last acknowledged event, and the number of nodes that have it.
    acknowledged: BTreeMap<Origin, (Seq, u32)>,
    waiting: BTreeMap<(Origin, Seq), Vec<oneshot::Sender<u32>>>,
}

/// The number of nodes that have stored a given event, or a receiver that will get this number.
#[derive(Debug)]
pub enum AckWait {
    Ready(u32),
    Pending(oneshot::Receiver<u32>),
}

impl Acks {
    /// Returns how many nodes have stored event `seq` of this node's log `origin`. If the event is not acknowledged
    /// yet, returns a receiver that gets the number later.
    pub fn wait(&self, origin: &Origin, seq: Seq) -> AckWait {
        let mut state = lock(&self.0);
        match state.acknowledged.get(origin) {
            // A node that has a later event of a log also has all earlier ones.
            Some((up_to, copies)) if *up_to >= seq => AckWait::Ready(*copies),
            Some(_) | None => {
                let (reply, answer) = oneshot::channel();
                let waiting = state.waiting.entry((origin.clone(), seq));
                let waiting = waiting.or_default();
                waiting.retain(|reply| !reply.is_closed());
                waiting.push(reply);
                AckWait::Pending(answer)
            }
        }
    }

    /// Records that the replication core allows the node to acknowledge all events up to `word.up_to`, and answers the
    /// tasks that wait for these acknowledgements.
    pub fn acknowledge(&self, word: &Acknowledged) {
        let mut state = lock(&self.0);
        let reached = (word.up_to, word.copies);
        state.acknowledged.insert(word.origin.clone(), reached);
        let events = (word.origin.clone(), 0)..=(word.origin.clone(), word.up_to);
        let released = state.waiting.extract_if(events, |_, _| true);
        for reply in released.flat_map(|(_, replies)| replies) {
            // Ignore errors: sending fails only if the task no longer waits.
            let _ = reply.send(word.copies);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn origin(name: &str) -> Origin {
        Origin::parse(name).unwrap()
    }

    fn word(name: &str, up_to: Seq, copies: u32) -> Acknowledged {
        let origin = origin(name);
        Acknowledged {
            origin,
            up_to,
            copies,
        }
    }

    fn answer(wait: &mut AckWait) -> Option<u32> {
        match wait {
            AckWait::Ready(copies) => Some(*copies),
            AckWait::Pending(answer) => answer.try_recv().ok(),
        }
    }

    #[test]
    fn an_acknowledgement_releases_only_earlier_waiters_of_the_same_log() {
        let acks = Acks::default();
        let mut first = acks.wait(&origin("n1-a"), 1);
        let mut third = acks.wait(&origin("n1-a"), 3);
        let mut other = acks.wait(&origin("n1-b"), 1);
        acks.acknowledge(&word("n1-a", 2, 2));
        assert_eq!(answer(&mut first), Some(2));
        assert_eq!((answer(&mut third), answer(&mut other)), (None, None));
        acks.acknowledge(&word("n1-a", 3, 1));
        assert_eq!((answer(&mut third), answer(&mut other)), (Some(1), None));
    }

    #[test]
    fn a_waiter_for_an_already_acknowledged_event_is_answered_at_once() {
        let acks = Acks::default();
        acks.acknowledge(&word("n1-a", 7, 2));
        assert_eq!(answer(&mut acks.wait(&origin("n1-a"), 7)), Some(2));
        assert_eq!(answer(&mut acks.wait(&origin("n1-a"), 8)), None);
    }
}
