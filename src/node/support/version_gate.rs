//! Keeps out the nodes and bridges that are older than [`FLOOR`], or too old for a feature which the chat uses.
//!
//! A feature's first use stores the required version. The handshakes of the mesh and of bridges then reject older
//! programs. On NATS, the nodes change their key.

use std::collections::BTreeMap;
use std::sync::Mutex;
use std::sync::atomic::{AtomicU8, Ordering};
use std::time::{Duration, Instant};

use chat_common::lock::lock;
use chat_protocol::health::{Alarm, AlarmKind};
use chat_protocol::version::{FLOOR, Requirement, Version};

/// An alarm begins when refusals have gone on this long. On NATS, a node that has just started can look old until it
/// has heard another.
const ALARM_AFTER: Duration = Duration::from_secs(3);

/// It ends this long after the last refusal, which is more than any pause between two attempts.
const ALARM_FOR: Duration = Duration::from_secs(120);

/// Maximum programs that have an alarm.
const REFUSED_MAX: usize = 32;

#[derive(Debug, Default)]
pub(crate) struct VersionGate {
    /// The highest version that a fact requires.
    stored: Mutex<Version>,
    /// The highest data format that a fact or another node has named.
    format: AtomicU8,
    /// The first and the last refusal of each program.
    refused: Mutex<BTreeMap<String, (Instant, Instant)>>,
}

/// The refusal of a program, as a sentence for the operator.
#[derive(Debug, thiserror::Error)]
#[error("{who} is too old for this chat: upgrade it to {required} or later")]
pub struct TooOld {
    who: String,
    required: Version,
}

impl VersionGate {
    pub(crate) fn raise(&self, requirement: Requirement) {
        let mut stored = lock(&self.stored);
        *stored = requirement.version.max(*stored);
        self.raise_format(requirement.format);
    }

    /// Call it alone if another node has shown the format, and the fact behind that is yet to come.
    pub(crate) fn raise_format(&self, format: u8) {
        self.format.fetch_max(format, Ordering::AcqRel);
    }

    pub(crate) fn required(&self) -> Version {
        FLOOR.version.max(*lock(&self.stored))
    }

    /// Returns whether a fact requires this version, so that all other nodes do so too.
    pub(crate) fn is_stored(&self, version: Version) -> bool {
        *lock(&self.stored) >= version
    }

    pub(crate) fn format(&self) -> u8 {
        FLOOR.format.max(self.format.load(Ordering::Acquire))
    }

    /// `who` is such as `the node n2`.
    pub(crate) fn admit(&self, who: &str, version: Version) -> Result<(), TooOld> {
        if version < self.required() {
            self.note_refusal(who, Instant::now());
            return Err(self.too_old(who));
        }
        lock(&self.refused).remove(who);
        Ok(())
    }

    /// Returns the refusal if it is the one that begins an alarm.
    pub(crate) fn note_refusal(&self, who: &str, now: Instant) -> Option<TooOld> {
        let mut refused = lock(&self.refused);
        refused.retain(|_, (_, last)| now - *last < ALARM_FOR);
        if refused.len() >= REFUSED_MAX && !refused.contains_key(who) {
            return None;
        }
        let (first, last) = refused.entry(who.to_owned()).or_insert((now, now));
        let begins_alarm = *last - *first < ALARM_AFTER && now - *first >= ALARM_AFTER;
        *last = now;
        begins_alarm.then(|| self.too_old(who))
    }

    pub(crate) fn alarms(&self, now: Instant) -> Vec<Alarm> {
        let refused = lock(&self.refused).clone();
        let lasting = refused
            .into_iter()
            .filter(|(_, (first, last))| *last - *first >= ALARM_AFTER && now - *last < ALARM_FOR);
        let alarm = |(who, _): (String, _)| {
            Alarm::new(AlarmKind::TooOld, self.too_old(&who).to_string()).about(who)
        };
        lasting.map(alarm).collect()
    }

    fn too_old(&self, who: &str) -> TooOld {
        TooOld {
            who: who.to_owned(),
            required: self.required(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const NODE: &str = "the node n2";

    #[test]
    fn a_stored_requirement_raises_the_gate_but_never_lowers_it_below_the_floor() {
        let gate = VersionGate::default();
        let require = |server, format| {
            let version = Version::of_server(server);
            gate.raise(Requirement { version, format });
        };
        require("chat/0.0.1", 6);
        assert_eq!(
            (gate.required(), gate.format()),
            (FLOOR.version, FLOOR.format)
        );
        assert!(gate.admit(NODE, Version::default()).is_err());
        assert!(gate.admit(NODE, FLOOR.version).is_ok() && !gate.is_stored(FLOOR.version));
        require("chat/9.0.0", 20);
        assert!(gate.admit(NODE, FLOOR.version).is_err() && gate.is_stored(FLOOR.version));
        assert_eq!(gate.format(), 20);
    }

    #[test]
    fn lasting_refusals_begin_one_alarm_which_ends_with_the_upgrade() {
        let gate = VersionGate::default();
        let start = Instant::now();
        let later = start + ALARM_AFTER;
        assert!(gate.note_refusal(NODE, start).is_none() && gate.alarms(later).is_empty());
        assert!(gate.note_refusal(NODE, later).is_some());
        assert!(gate.note_refusal(NODE, later).is_none());
        assert_eq!(
            gate.alarms(later)[0].text,
            "the node n2 is too old for this chat: upgrade it to version 0.7.0 or later"
        );
        assert!(gate.alarms(later + ALARM_FOR).is_empty());
        gate.admit(NODE, FLOOR.version).unwrap();
        assert!(gate.alarms(later).is_empty());
    }
}
