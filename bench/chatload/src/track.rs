//! Tracks every delivery: loss, duplicates, order and latency.
//!
//! A stream is the sequence of messages that one publisher sends to one room. Each message should arrive exactly once
//! at each of the stream's receivers. A seat is the index of a receiver among the receivers of a stream.

use std::collections::VecDeque;
use std::io::Write;
use std::ops::Range;

use hdrhistogram::Histogram;
use memchr::memmem;

/// The minimum payload size in bytes. A payload begins with `@T` and four hexadecimal fields: run number, send time,
/// stream number and message number.
pub const PAYLOAD_BYTES_MIN: usize = 2 + 8 + 16 + 4 + 8;

/// Maximum number of streams, because the stream number in a payload has four hexadecimal digits.
pub const STREAMS_MAX: usize = 1 << 16;

#[derive(Default)]
struct Stream {
    /// The number of the next message, counted from 0.
    next: u32,
    /// The number of the oldest message that has not reached all receivers.
    base: u32,
    /// How many receivers each message has reached. The first entry belongs to message number `base`.
    delivered: VecDeque<u32>,
}

/// Records which messages of one stream have reached one receiver. `next` is the highest received number plus 1. `bits`
/// has one bit for each of the 64 numbers before `next`, set if that message has arrived.
#[derive(Clone, Copy, Default)]
struct Seen {
    next: u32,
    bits: u64,
}

pub struct Tracker {
    run: u32,
    seats: usize,
    streams: Vec<Stream>,
    seen: Vec<Seen>,
    /// The period of the measurement. `latency` records only messages that were sent within it.
    pub timed_ns: Range<u64>,
    /// The time from sending a message to its delivery, in nanoseconds.
    pub latency: Histogram<u64>,
    /// The number of deliveries to receivers, without duplicates.
    pub delivered: u64,
    /// The number of deliveries to connections that only publish. Some servers also send a message back to its sender.
    pub echoed: u64,
    pub duplicated: u64,
    pub out_of_order: u64,
}

impl Tracker {
    pub fn new(run: u32, streams: usize, seats: usize) -> Self {
        Tracker {
            run,
            seats,
            streams: (0..streams).map(|_| Stream::default()).collect(),
            seen: vec![Seen::default(); seats * streams],
            timed_ns: 0..0,
            latency: histogram(),
            delivered: 0,
            echoed: 0,
            duplicated: 0,
            out_of_order: 0,
        }
    }

    /// Writes the next message of the stream into `out`: `size` bytes, which contain `at_ns` as the send time.
    pub fn payload(&mut self, stream: usize, at_ns: u64, size: usize, out: &mut Vec<u8>) {
        let counted = &mut self.streams[stream];
        out.clear();
        // Writing to a Vec cannot fail.
        let _ = write!(
            out,
            "@T{:08x}{at_ns:016x}{stream:04x}{:08x}",
            self.run, counted.next
        );
        out.resize(size, b'x');
        counted.next += 1;
        counted.delivered.push_back(0);
    }

    /// Returns how many messages of the stream have not reached all receivers.
    pub fn in_flight(&self, stream: usize) -> u32 {
        self.streams[stream].next - self.streams[stream].base
    }

    pub fn published(&self) -> u64 {
        self.streams.iter().map(|s| u64::from(s.next)).sum()
    }

    pub fn due(&self) -> u64 {
        self.published() * self.seats as u64
    }

    /// Records a message that arrived. `seat` is the receiver's index, or `None` for a connection that only publishes.
    pub fn arrived(&mut self, seat: Option<usize>, data: &[u8], now_ns: u64) {
        let Some(stamp) = Stamp::find(data) else {
            return;
        };
        if stamp.run != self.run || stamp.stream >= self.streams.len() {
            return;
        }
        let Some(seat) = seat else {
            self.echoed += 1;
            return;
        };
        if !self.is_new(stamp.stream * self.seats + seat, stamp.number) {
            self.duplicated += 1;
            return;
        }
        self.delivered += 1;
        if self.timed_ns.contains(&stamp.at_ns) {
            self.latency
                .saturating_record(now_ns.saturating_sub(stamp.at_ns));
        }
        let stream = &mut self.streams[stamp.stream];
        let behind = stamp.number.checked_sub(stream.base);
        if let Some(count) = behind.and_then(|i| stream.delivered.get_mut(i as usize)) {
            *count += 1;
        }
        while stream
            .delivered
            .front()
            .is_some_and(|&count| count as usize >= self.seats)
        {
            stream.delivered.pop_front();
            stream.base += 1;
        }
    }

    fn is_new(&mut self, place: usize, number: u32) -> bool {
        let seen = &mut self.seen[place];
        if number >= seen.next {
            let step = number + 1 - seen.next;
            seen.bits = seen.bits.checked_shl(step).unwrap_or(0) | 1;
            seen.next = number + 1;
            return true;
        }
        let bit = 1u64.checked_shl(seen.next - 1 - number).unwrap_or(0);
        if bit == 0 || seen.bits & bit != 0 {
            return false;
        }
        seen.bits |= bit;
        self.out_of_order += 1;
        true
    }
}

/// The upper end of the latency histogram, in nanoseconds: no run lasts longer.
const LATENCY_NS_MAX: u64 = 120_000_000_000;

/// Returns an empty histogram for nanoseconds with a precision of three digits.
pub fn histogram() -> Histogram<u64> {
    Histogram::new_with_max(LATENCY_NS_MAX, 3).expect("three digits are a precision that it has")
}

struct Stamp {
    run: u32,
    at_ns: u64,
    stream: usize,
    number: u32,
}

impl Stamp {
    fn find(data: &[u8]) -> Option<Stamp> {
        let at = memmem::find(data, b"@T")? + 2;
        let digits = data.get(at..at + PAYLOAD_BYTES_MIN - 2)?;
        Some(Stamp {
            run: hex(&digits[..8])? as u32,
            at_ns: hex(&digits[8..24])?,
            stream: hex(&digits[24..28])? as usize,
            number: hex(&digits[28..36])? as u32,
        })
    }
}

fn hex(digits: &[u8]) -> Option<u64> {
    digits.iter().try_fold(0, |value, &byte| {
        let digit = char::from(byte).to_digit(16)?;
        Some(value << 4 | u64::from(digit))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_tracker_counts_lost_duplicate_and_reordered_messages_separately() {
        let mut tracker = Tracker::new(7, 1, 2);
        let mut messages = Vec::new();
        for _ in 0..4 {
            let mut message = Vec::new();
            tracker.payload(0, 1, 50, &mut message);
            assert_eq!(message.len(), 50);
            messages.push(message);
        }
        for i in [0, 2, 1, 1, 3] {
            tracker.arrived(Some(0), &messages[i], 2);
        }
        let counted = (tracker.delivered, tracker.duplicated, tracker.out_of_order);
        assert_eq!(counted, (4, 1, 1));
        tracker.arrived(Some(1), &messages[0], 2);
        tracker.arrived(Some(1), &messages[3], 2);
        assert_eq!(tracker.in_flight(0), 3);
        assert_eq!(tracker.due() - tracker.delivered, 2);
        tracker.arrived(None, &messages[3], 2);
        tracker.arrived(Some(1), b"@Tother", 2);
        assert_eq!((tracker.echoed, tracker.delivered), (1, 6));
    }

    #[test]
    fn latency_is_measured_from_the_time_stamped_into_the_message() {
        let mut tracker = Tracker::new(7, 1, 1);
        tracker.timed_ns = 0..1000;
        let mut message = Vec::new();
        tracker.payload(0, 500, 50, &mut message);
        tracker.arrived(Some(0), &message, 20_000_500);
        assert_eq!(tracker.latency.max() / 1_000_000, 20);
    }
}
