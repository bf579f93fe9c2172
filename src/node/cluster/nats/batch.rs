//! A batch is the content of a NATS message with events: one commit of a node's store, or a part of a large one.

use std::sync::Arc;

use chat_protocol::peer::event_bytes_max;
use chat_protocol::{Event, Origin, Seq, VersionVector};
use serde::{Deserialize, Serialize};

use super::packet::MESSAGE_BYTES_MAX;
use crate::cluster::replication::limits::SEQ_END;

/// Consecutive events of one log; at least one.
#[derive(Debug, Serialize, Deserialize)]
pub struct EventBatch {
    pub events: Vec<Arc<Event>>,
    /// The facts that a node must have before it stores the events. Those that earlier events need may be left out.
    #[serde(default, skip_serializing_if = "VersionVector::is_empty")]
    pub facts: VersionVector,
    /// The ids of the nodes that are to tell the sender when they have stored the events.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub confirmers: Vec<u64>,
}

impl EventBatch {
    /// Returns `None` unless the JSON is a batch with consecutive events of one log.
    pub fn parse(json: &[u8]) -> Option<EventBatch> {
        let batch: EventBatch = serde_json::from_slice(json).ok()?;
        let first = batch
            .events
            .first()
            .filter(|first| (1..SEQ_END).contains(&first.seq))?;
        let follows =
            |(seq, event): (Seq, &Arc<Event>)| event.seq == seq && event.origin == first.origin;
        (first.seq..)
            .zip(&batch.events)
            .all(follows)
            .then_some(batch)
    }

    pub fn to_json(&self) -> Vec<u8> {
        serde_json::to_vec(self).expect("all keys are strings")
    }

    pub fn origin(&self) -> &Origin {
        &self.events[0].origin
    }

    pub fn first(&self) -> Seq {
        self.events[0].seq
    }

    pub fn last(&self) -> Seq {
        self.events[self.events.len() - 1].seq
    }
}

/// Splits events into parts that each belong to one log and fit into a NATS message.
pub fn split(events: Vec<Arc<Event>>) -> Vec<Vec<Arc<Event>>> {
    let mut parts: Vec<Vec<Arc<Event>>> = Vec::new();
    let mut bytes = 0;
    for event in events {
        let size = event_bytes_max(&event);
        match parts
            .last_mut()
            .filter(|part| bytes + size <= MESSAGE_BYTES_MAX && part[0].origin == event.origin)
        {
            Some(part) => {
                bytes += size;
                part.push(event);
            }
            None => {
                bytes = size;
                parts.push(vec![event]);
            }
        }
    }
    parts
}

#[cfg(test)]
mod tests {
    use super::*;

    fn event(origin: &str, seq: Seq, text: &str) -> Arc<Event> {
        let event = serde_json::json!({
            "origin": origin, "seq": seq, "ts": seq, "room": "lobby", "uid": "k7q2m4", "name": "alice",
            "nonce": "n", "body": {"kind": "message", "text": text},
        });
        serde_json::from_value(event).unwrap()
    }

    fn batch(events: Vec<Arc<Event>>) -> EventBatch {
        EventBatch {
            events,
            facts: VersionVector::new(),
            confirmers: Vec::new(),
        }
    }

    #[test]
    fn a_large_commit_is_split_into_messages_of_256_kib_at_most() {
        let text = "👍".repeat(4000);
        let events: Vec<_> = (1..=100).map(|seq| event("n1-a", seq, &text)).collect();
        let parts = split(events.clone());
        assert_eq!(parts.concat(), events);
        assert_eq!(parts.len(), 7);
        for part in parts {
            assert!(batch(part).to_json().len() <= MESSAGE_BYTES_MAX);
        }
    }

    #[test]
    fn only_consecutive_events_of_one_log_are_a_batch() {
        let parses = |places: &[(&str, Seq)]| {
            let events = places.iter().map(|(origin, seq)| event(origin, *seq, "x"));
            EventBatch::parse(&batch(events.collect()).to_json()).is_some()
        };
        assert!(parses(&[("n1-a", 1), ("n1-a", 2)]));
        assert!(!parses(&[]));
        assert!(!parses(&[("n1-a", 0)]));
        assert!(!parses(&[("n1-a", 1), ("n1-a", 3)]));
        assert!(!parses(&[("n1-a", 1), ("n2-b", 2)]));
    }
}
