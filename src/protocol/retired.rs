//! The entry `retired` of a version vector, which stands for all events before a certain day.
//!
//! A node begins a new log after each boot, so a large cluster soon has more logs than a `since` may name. Nodes then
//! replace the entries of old logs by this one. Clients need not understand it: they send it back like any other entry.

use std::sync::LazyLock;

use super::ids::{Origin, Seq, Ts, VersionVector};

/// The name of the entry. No log has it, because the name of a log contains a hyphen or a colon.
pub static RETIRED: LazyLock<Origin> =
    LazyLock::new(|| Origin::parse("retired").expect("a constant of the right form"));

const DAY_US: i64 = 24 * 60 * 60 * 1_000_000;

/// Days since the Unix epoch, UTC.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct EpochDay(pub u32);

impl EpochDay {
    pub fn of(ts: Ts) -> EpochDay {
        EpochDay((ts.0.max(0) / DAY_US) as u32)
    }

    pub fn start(self) -> Ts {
        Ts(i64::from(self.0).saturating_mul(DAY_US))
    }

    #[must_use]
    pub fn minus(self, days: u32) -> EpochDay {
        EpochDay(self.0.saturating_sub(days))
    }
}

/// The value of the entry. A later day gives a greater number, so vectors still merge by maximum.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RetiredEntry {
    pub before: EpochDay,
    /// The number of events before that day, modulo 2^32. It shows a node whether it has got further ones since.
    pub events: u32,
}

impl RetiredEntry {
    pub fn of(vector: &VersionVector) -> Option<RetiredEntry> {
        let seq = vector.get(&RETIRED);
        (seq > 0).then(|| RetiredEntry::from_seq(seq))
    }

    pub fn from_seq(seq: Seq) -> RetiredEntry {
        RetiredEntry {
            before: EpochDay((seq >> 32) as u32),
            events: seq as u32,
        }
    }

    pub fn to_seq(self) -> Seq {
        Seq::from(self.before.0) << 32 | Seq::from(self.events)
    }
}

impl VersionVector {
    /// Adds the `since` of a node's answer to a client's vector. If the node has retired further logs, drops their
    /// entries, so that the vector does not grow for as long as the client runs.
    pub fn take_answer(&mut self, answer: &VersionVector) {
        let day = |vector| RetiredEntry::of(vector).map(|entry| entry.before);
        if day(answer) > day(self) {
            *self = self.only_logs_of(answer);
        }
        self.merge(answer);
    }

    /// Returns the entries of the logs that `other` names too.
    #[must_use]
    pub fn only_logs_of(&self, other: &VersionVector) -> VersionVector {
        other
            .iter()
            .map(|(origin, _)| (origin.clone(), self.get(origin)))
            .collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn vector(day: u32, logs: &[(&str, Seq)]) -> VersionVector {
        let entry = RetiredEntry {
            before: EpochDay(day),
            events: 7,
        };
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
}
