//! The entry `retired` of a version vector, which stands for all events before a certain day.
//!
//! A node begins a new log after each boot, so a large cluster soon has more logs than a `since` may name. Nodes then
//! replace the entries of old logs by this one. Clients send it back like any other entry.

use std::sync::LazyLock;

use crate::ids::{Origin, Seq, VersionVector};
use crate::time::{DAY, Ts, days, micros};

/// The name of the entry. No log has it, because the name of a log contains a hyphen or a colon.
pub static RETIRED: LazyLock<Origin> =
    LazyLock::new(|| Origin::parse("retired").expect("a constant of the right form"));

/// Days since the Unix epoch, UTC.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct EpochDay(pub u32);

impl EpochDay {
    pub fn of(ts: Ts) -> EpochDay {
        EpochDay((ts.0.max(0) / micros(DAY)) as u32)
    }

    pub fn start(self) -> Ts {
        Ts(0) + days(self.0)
    }

    #[must_use]
    pub fn minus(self, days: u32) -> EpochDay {
        EpochDay(self.0.saturating_sub(days))
    }
}

/// Bits of the entry's number for the count of events, and for their checksum. The day has the 16 bits above them, which
/// makes the 53 bits that every JSON reader holds exactly.
const COUNT_BITS: u32 = 21;
const CHECKSUM_BITS: u32 = u16::BITS;

/// The value of the entry. A later day gives a greater number, so vectors still merge by maximum. By count and checksum, a
/// node tells whether it has the same events before that day as the node that made the entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RetiredEntry {
    pub before: EpochDay,
    /// The lowest [`COUNT_BITS`] of the number of events.
    count: u32,
    checksum: u16,
}

impl RetiredEntry {
    /// Makes the entry for these events: for each log, the last `seq` before the day.
    pub fn new(before: EpochDay, events: &VersionVector) -> RetiredEntry {
        let mut count = 0;
        let mut checksum = 0_u64;
        for (origin, seq) in events.iter() {
            count = (count + seq) % (1 << COUNT_BITS);
            checksum = checksum.wrapping_add(hash_position(origin, seq));
        }
        RetiredEntry {
            before,
            count: count as u32,
            checksum: (checksum >> (u64::BITS - CHECKSUM_BITS)) as u16,
        }
    }

    pub fn of(vector: &VersionVector) -> Option<RetiredEntry> {
        let seq = vector.get(&RETIRED);
        (seq > 0).then(|| RetiredEntry::from_seq(seq))
    }

    pub fn from_seq(seq: Seq) -> RetiredEntry {
        RetiredEntry {
            before: EpochDay((seq >> (COUNT_BITS + CHECKSUM_BITS)) as u32),
            count: (seq >> CHECKSUM_BITS) as u32 % (1 << COUNT_BITS),
            checksum: seq as u16,
        }
    }

    pub fn to_seq(self) -> Seq {
        (Seq::from(self.before.0) << COUNT_BITS | Seq::from(self.count)) << CHECKSUM_BITS
            | Seq::from(self.checksum)
    }

    /// Returns how many more events this entry counts than `other`; negative if fewer. Right up to a million.
    pub fn events_more_than(self, other: RetiredEntry) -> i32 {
        let unused_bits = u32::BITS - COUNT_BITS;
        (self.count.wrapping_sub(other.count) << unused_bits) as i32 >> unused_bits
    }
}

/// Hashes the position of an event. All versions must get the same number, and a node calculates thousands at each join.
/// The name goes through FNV-1a, and the result through the mixing steps of SplitMix64.
fn hash_position(origin: &Origin, seq: Seq) -> u64 {
    let add = |hash: u64, byte| (hash ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3);
    let hash = origin
        .as_str()
        .bytes()
        .fold(0xcbf2_9ce4_8422_2325, add)
        .wrapping_add(seq);
    let hash = (hash ^ hash >> 30).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    (hash ^ hash >> 27).wrapping_mul(0x94d0_49bb_1331_11eb)
}

impl VersionVector {
    /// Adds the `since` of a node's answer to a client's vector. If the answer has another entry `retired`, takes that
    /// entry and drops the logs that the answer leaves out. Otherwise the vector would grow for as long as the client runs.
    pub fn take_answer(&mut self, answer: &VersionVector) {
        if RetiredEntry::of(answer) != RetiredEntry::of(self) {
            let kept = self
                .iter()
                .filter(|(origin, _)| answer.get(origin) > 0 && **origin != *RETIRED);
            *self = kept.map(|(origin, seq)| (origin.clone(), seq)).collect();
        }
        self.merge(answer);
    }

    /// Returns this vector without the logs that `other` does not name.
    #[must_use]
    pub fn restricted_to(&self, other: &VersionVector) -> VersionVector {
        other
            .iter()
            .map(|(origin, _)| (origin.clone(), self.get(origin)))
            .collect()
    }

    /// Returns whether the entry `retired` covers an event with this time.
    pub fn has_retired(&self, ts: Ts) -> bool {
        RetiredEntry::of(self).is_some_and(|entry| ts < entry.before.start())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn vector(day: u32, logs: &[(&str, Seq)]) -> VersionVector {
        let entry = RetiredEntry::new(EpochDay(day), &VersionVector::new());
        let logs = logs
            .iter()
            .map(|(name, seq)| (Origin::parse(name).unwrap(), *seq));
        logs.chain([(RETIRED.clone(), entry.to_seq())]).collect()
    }

    #[test]
    fn a_client_drops_entries_only_when_the_node_retires_further_logs() {
        let mut since = vector(20_000, &[("n1-a", 5), ("n1-b", 9)]);
        since.take_answer(&vector(20_000, &[("n1-b", 8)]));
        assert_eq!(since, vector(20_000, &[("n1-a", 5), ("n1-b", 9)]));
        since.take_answer(&vector(20_001, &[("n1-b", 8), ("n1-c", 1)]));
        assert_eq!(since, vector(20_001, &[("n1-b", 9), ("n1-c", 1)]));
        assert!(
            since.check().is_ok(),
            "every JSON reader holds the number exactly"
        );
    }

    #[test]
    fn entries_tell_other_events_apart_and_count_the_difference() {
        let entry = |logs: &[(&str, Seq)]| {
            let logs = logs
                .iter()
                .map(|(name, seq)| (Origin::parse(name).unwrap(), *seq));
            let entry = RetiredEntry::new(EpochDay(20_000), &logs.collect());
            assert_eq!(RetiredEntry::from_seq(entry.to_seq()), entry);
            entry
        };
        assert_ne!(
            entry(&[("n1-a", 5), ("n2-b", 6)]),
            entry(&[("n1-a", 6), ("n2-b", 5)])
        );
        let fewer = entry(&[("n1-a", (1 << COUNT_BITS) - 1)]);
        let more = entry(&[("n1-a", (1 << COUNT_BITS) + 2)]);
        assert_eq!(
            (more.events_more_than(fewer), fewer.events_more_than(more)),
            (3, -3)
        );
    }
}
