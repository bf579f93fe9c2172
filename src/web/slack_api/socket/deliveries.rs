//! One connection's events, from their first sending until the app confirms them or their retries are used up. It does no
//! I/O and reads no clock.
//!
//! Bolt for Python confirms no event for which it has no listener, so an unconfirmed event is normal, and holds up nothing.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use chat_protocol::requests::{AppDelivery, AppEventKind, REPORTED_DELIVERIES_MAX};
use chat_protocol::{MessageId, VersionVector};
use tokio::time::Instant;

use super::envelopes::Envelope;

/// The pause before each retry. The first is longer than a frozen app stays connected, which would otherwise find an event
/// twice when it wakes up. A new connection retries at once.
const RETRY_PAUSES: [Duration; 3] = [
    Duration::from_secs(30),
    Duration::from_secs(60),
    Duration::from_secs(300),
];

/// A new connection sends last retries this far apart. An event that crashes the app would otherwise use up the attempts
/// of all events behind it.
const LAST_CHANCE_GAP: Duration = Duration::from_secs(1);

/// Beyond this many bytes of unconfirmed events, only the app's next connection retries the further ones.
const KEPT_BYTES_MAX: usize = 8 * 1024 * 1024;

/// Beyond this many unconfirmed events, the oldest gets no retry.
const UNCONFIRMED_MAX: usize = 20_000;

/// A message that two nodes have accepted can be read twice, within this many events.
const RECENT_IDS_MAX: usize = 1_000;

/// Some events, and the position after them.
pub(super) struct Batch {
    pub(super) envelopes: Vec<Envelope>,
    pub(super) since: VersionVector,
}

#[derive(Default)]
pub(super) struct Deliveries {
    unsent: VecDeque<Queued>,
    /// The oldest first.
    unconfirmed: VecDeque<Sent>,
    kept_bytes: usize,
    /// No retry is due before this time.
    next_retry: Option<Instant>,
    last_chance_at: Option<Instant>,
    /// The position after the last batch.
    since: Arc<VersionVector>,
    recent_ids: VecDeque<String>,
    /// The deliveries that have not been reported to a node yet.
    unreported: VecDeque<AppDelivery>,
}

struct Queued {
    envelope: Envelope,
    /// The position before its batch.
    before: Arc<VersionVector>,
}

struct Sent {
    queued: Queued,
    at: Instant,
    retry_at: Instant,
}

impl Deliveries {
    pub(super) fn wants_batch(&self) -> bool {
        self.unsent.is_empty()
    }

    pub(super) fn add(&mut self, batch: Batch) {
        let before = std::mem::replace(&mut self.since, Arc::new(batch.since));
        for envelope in batch.envelopes {
            if envelope.kind == AppEventKind::Deletion {
                self.stop_retrying_texts_of(&envelope.message);
            }
            if self.recent_ids.contains(&envelope.id) {
                self.note_new_position(envelope);
                continue;
            }
            self.recent_ids.truncate(RECENT_IDS_MAX - 1);
            self.recent_ids.push_front(envelope.id.clone());
            if !envelope.is_confirmed && envelope.attempts as usize <= RETRY_PAUSES.len() {
                self.unsent.push_back(Queued {
                    envelope,
                    before: Arc::clone(&before),
                });
            }
        }
    }

    /// Returns the next text for the socket. New events go before retries.
    pub(super) fn next_text(&mut self, now: Instant) -> Option<String> {
        while let Some(queued) = self.unsent.pop_front() {
            if self.unconfirmed.len() == UNCONFIRMED_MAX {
                self.remove(0);
            }
            let mut retry_at = now;
            if queued.envelope.attempts as usize == RETRY_PAUSES.len() {
                retry_at = self
                    .last_chance_at
                    .map_or(now, |at| now.max(at + LAST_CHANCE_GAP));
                self.last_chance_at = Some(retry_at);
            }
            self.kept_bytes += queued.envelope.payload.len();
            self.unconfirmed.push_back(Sent {
                queued,
                at: now,
                retry_at,
            });
            if retry_at == now || self.kept_bytes > KEPT_BYTES_MAX {
                return Some(self.attempt(self.unconfirmed.len() - 1, now));
            }
            self.next_retry = self.next_retry.into_iter().chain([retry_at]).min();
        }
        self.next_retry(now)
    }

    pub(super) fn next_retry_at(&self) -> Option<Instant> {
        self.next_retry
    }

    pub(super) fn confirm(&mut self, id: &str) {
        let at = self
            .unconfirmed
            .iter()
            .rposition(|sent| sent.queued.envelope.id == id);
        if let Some(mut envelope) = at.and_then(|at| self.remove(at)) {
            envelope.is_confirmed = true;
            self.unreported.extend(envelope.delivery());
        }
    }

    /// Returns when the app was last sent an event that it has not confirmed.
    pub(super) fn last_unconfirmed_at(&self) -> Option<Instant> {
        self.unconfirmed.iter().map(|sent| sent.at).max()
    }

    /// Returns the position up to which no event has to come again.
    pub(super) fn done(&self) -> VersionVector {
        let oldest = self
            .unconfirmed
            .front()
            .map(|sent| &sent.queued)
            .or(self.unsent.front());
        VersionVector::clone(oldest.map_or(&self.since, |queued| &queued.before))
    }

    /// Returns the next deliveries to report. They stay until [`Deliveries::note_reported`], because a request can fail.
    pub(super) fn unreported(&self) -> Vec<AppDelivery> {
        self.unreported
            .iter()
            .take(REPORTED_DELIVERIES_MAX)
            .cloned()
            .collect()
    }

    pub(super) fn has_unreported(&self) -> bool {
        !self.unreported.is_empty()
    }

    pub(super) fn note_reported(&mut self, count: usize) {
        self.unreported.drain(..count);
    }

    /// A retry would send the text of a deleted message again.
    fn stop_retrying_texts_of(&mut self, message: &MessageId) {
        let has_text = |sent: &Sent| {
            let envelope = &sent.queued.envelope;
            envelope.message == *message
                && matches!(envelope.kind, AppEventKind::Message | AppEventKind::Edit)
        };
        while let Some(at) = self.unconfirmed.iter().position(has_text) {
            self.remove(at);
        }
    }

    /// A successor reads only the copy of a message that has come last.
    fn note_new_position(&mut self, mut copy: Envelope) {
        let mut open = self
            .unconfirmed
            .iter_mut()
            .map(|sent| &mut sent.queued)
            .chain(&mut self.unsent);
        match open.find(|queued| queued.envelope.id == copy.id) {
            Some(queued) => queued.envelope.position = copy.position,
            None => {
                copy.is_confirmed = true;
                self.unreported.extend(copy.delivery());
            }
        }
    }

    fn next_retry(&mut self, now: Instant) -> Option<String> {
        self.next_retry.filter(|at| *at <= now)?;
        self.unconfirmed
            .retain(|sent| now < sent.retry_at || !sent.queued.envelope.payload.is_empty());
        let due = self
            .unconfirmed
            .iter()
            .position(|sent| sent.retry_at <= now);
        if due.is_none() {
            self.next_retry = self.unconfirmed.iter().map(|sent| sent.retry_at).min();
        }
        Some(self.attempt(due?, now))
    }

    fn attempt(&mut self, at: usize, now: Instant) -> String {
        let sent = &mut self.unconfirmed[at];
        let envelope = &mut sent.queued.envelope;
        let text = envelope.text();
        let pause = RETRY_PAUSES.get(envelope.attempts as usize);
        envelope.attempts += 1;
        self.unreported.extend(envelope.delivery());
        let Some(mut pause) = pause.copied() else {
            self.remove(at);
            return text;
        };
        if self.kept_bytes > KEPT_BYTES_MAX {
            self.kept_bytes -= std::mem::take(&mut envelope.payload).len();
            pause = RETRY_PAUSES.iter().sum();
        }
        sent.at = now;
        sent.retry_at = now + pause;
        self.next_retry = self.next_retry.into_iter().chain([sent.retry_at]).min();
        text
    }

    fn remove(&mut self, at: usize) -> Option<Envelope> {
        let envelope = self.unconfirmed.remove(at)?.queued.envelope;
        self.kept_bytes -= envelope.payload.len();
        Some(envelope)
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    fn since(seq: usize) -> VersionVector {
        serde_json::from_value(json!({"n1-4f2a": seq})).unwrap()
    }

    fn batch(seq: usize, bytes: usize) -> Batch {
        let payload = json!("x".repeat(bytes)).to_string();
        let envelope = Envelope {
            id: seq.to_string(),
            payload,
            message: MessageId::parse(&format!("k7q2m4zt5a3c.{seq}")).unwrap(),
            kind: AppEventKind::Message,
            position: serde_json::from_value(json!({"origin": "n1-4f2a", "seq": seq})).ok(),
            attempts: 0,
            is_confirmed: false,
        };
        Batch {
            envelopes: vec![envelope],
            since: since(seq),
        }
    }

    /// Returns the id and the number of the retry of each event that is due.
    fn sent(deliveries: &mut Deliveries, now: Instant) -> Value {
        let all = std::iter::from_fn(|| deliveries.next_text(now))
            .map(|text| serde_json::from_str::<Value>(&text).unwrap());
        all.map(|it| json!([it["envelope_id"], it["retry_attempt"]]))
            .collect()
    }

    #[test]
    fn an_unconfirmed_event_is_retried_three_times_and_holds_up_no_other() {
        let mut deliveries = Deliveries::default();
        let mut now = Instant::now();
        (1..=3).for_each(|seq| deliveries.add(batch(seq, 1)));
        assert_eq!(
            sent(&mut deliveries, now),
            json!([["1", 0], ["2", 0], ["3", 0]])
        );
        deliveries.confirm("3");
        deliveries.confirm("1");
        for (retry, pause) in (1..).zip(RETRY_PAUSES) {
            assert_eq!(deliveries.done(), since(1));
            assert_eq!(sent(&mut deliveries, now + pause / 2), json!([]));
            now += pause;
            assert_eq!(sent(&mut deliveries, now), json!([["2", retry]]));
        }
        assert_eq!(deliveries.done(), since(3));
        assert_eq!(
            sent(&mut deliveries, now + Duration::from_secs(3_600)),
            json!([])
        );
    }

    #[test]
    fn last_retries_come_one_by_one_and_new_events_pass_them() {
        let mut deliveries = Deliveries::default();
        let now = Instant::now();
        for (seq, attempts) in [(1, 3), (2, 3), (3, 0)] {
            let mut batch = batch(seq, 1);
            batch.envelopes[0].attempts = attempts;
            deliveries.add(batch);
        }
        assert_eq!(sent(&mut deliveries, now), json!([["1", 3], ["3", 0]]));
        assert_eq!(
            sent(&mut deliveries, now + LAST_CHANCE_GAP),
            json!([["2", 3]])
        );
    }

    #[test]
    fn a_deleted_message_is_not_sent_again() {
        let mut deliveries = Deliveries::default();
        let now = Instant::now();
        let message = batch(1, 1);
        let mut deletion = batch(2, 1);
        deletion.envelopes[0].message = message.envelopes[0].message.clone();
        deletion.envelopes[0].kind = AppEventKind::Deletion;
        for batch in [message, deletion] {
            deliveries.add(batch);
            sent(&mut deliveries, now);
        }
        assert_eq!(
            sent(&mut deliveries, now + RETRY_PAUSES[0]),
            json!([["2", 1]])
        );
    }

    #[test]
    fn an_event_that_is_read_twice_is_sent_once() {
        let mut deliveries = Deliveries::default();
        deliveries.add(batch(1, 1));
        deliveries.add(batch(1, 1));
        assert_eq!(sent(&mut deliveries, Instant::now()), json!([["1", 0]]));
    }

    #[test]
    fn an_event_that_does_not_fit_into_memory_is_left_to_the_next_connection() {
        let mut deliveries = Deliveries::default();
        let now = Instant::now();
        deliveries.add(batch(1, KEPT_BYTES_MAX));
        assert_eq!(sent(&mut deliveries, now), json!([["1", 0]]));
        assert_eq!(sent(&mut deliveries, now + RETRY_PAUSES[2]), json!([]));
        assert_eq!(deliveries.done(), VersionVector::new());
        assert_eq!(sent(&mut deliveries, now + 2 * RETRY_PAUSES[2]), json!([]));
        assert_eq!(deliveries.done(), since(1));
    }
}
