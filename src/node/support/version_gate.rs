//! Keeps out the nodes and bridges that are too old for a feature which the chat uses.
//!
//! The feature's first use stores the required version. The handshakes of the mesh and of bridges then reject older
//! programs. On NATS, the nodes change their key.

use std::collections::BTreeMap;
use std::sync::Mutex;
use std::sync::atomic::{AtomicU8, Ordering};
use std::time::{Duration, Instant};

use chat_common::lock::lock;
use chat_protocol::health::{Alarm, AlarmKind};
use chat_protocol::version::{Requirement, Version};

/// An alarm begins when refusals have gone on this long. On NATS, a new node looks old until it has heard another.
const ALARM_AFTER: Duration = Duration::from_secs(3);

/// It ends this long after the last refusal, which is more than any pause between two attempts.
const ALARM_FOR: Duration = Duration::from_secs(120);

/// Maximum programs that have an alarm.
const REFUSED_MAX: usize = 32;

#[derive(Debug, Default)]
pub(crate) struct VersionGate {
    required: Mutex<Version>,
    /// The data format that goes with the requirement; 0 without one.
    format: AtomicU8,
    /// The first and the last refusal of each program.
    refused: Mutex<BTreeMap<String, (Instant, Instant)>>,
}

impl VersionGate {
    pub(crate) fn raise(&self, requirement: Requirement) {
        let mut required = lock(&self.required);
        *required = requirement.version.max(*required);
        self.raise_format(requirement.format);
    }

    /// Call it alone if another node has shown the format, and the fact behind that is yet to come.
    pub(crate) fn raise_format(&self, format: u8) {
        self.format.fetch_max(format, Ordering::AcqRel);
    }

    pub(crate) fn required(&self) -> Version {
        *lock(&self.required)
    }

    pub(crate) fn format(&self) -> u8 {
        self.format.load(Ordering::Acquire)
    }

    /// `who` is such as `the node n2`.
    pub(crate) fn admits(&self, who: &str, version: Version) -> bool {
        let is_admitted = version >= self.required();
        if is_admitted {
            lock(&self.refused).remove(who);
        } else {
            self.note_refusal(who);
        }
        is_admitted
    }

    pub(crate) fn note_refusal(&self, who: &str) {
        let mut refused = lock(&self.refused);
        let now = Instant::now();
        refused.retain(|_, (_, last)| now - *last < ALARM_FOR);
        if refused.len() < REFUSED_MAX || refused.contains_key(who) {
            refused.entry(who.to_owned()).or_insert((now, now)).1 = now;
        }
    }

    pub(crate) fn alarms(&self) -> Vec<Alarm> {
        let required = self.required();
        let refused = lock(&self.refused).clone();
        let lasting = refused.into_iter().filter(|(_, (first, last))| {
            *last - *first >= ALARM_AFTER && last.elapsed() < ALARM_FOR
        });
        let alarm = |(who, _)| {
            let text = format!("{who} gets no link, because this chat needs {required}");
            Alarm::new(AlarmKind::TooOld, text).about(who)
        };
        lasting.map(alarm).collect()
    }
}
