//! Since when each alarm lasts, and the alarms that have lately begun and ended.

use std::collections::{BTreeMap, VecDeque};

use chat_protocol::Ts;
use chat_protocol::health::{Alarm, AlarmKey, AlarmLevel, HealthEvent};
use serde::{Deserialize, Serialize};

/// Maximum events. They travel with each answer to `health`.
const EVENTS_MAX: usize = 50;

/// When each of the present alarms was first seen.
#[derive(Default)]
pub(crate) struct Onsets(BTreeMap<(AlarmKey, String), Ts>);

#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Journal {
    open: Vec<Alarm>,
    events: VecDeque<HealthEvent>,
    #[serde(skip)]
    pub onsets: Onsets,
    #[serde(skip)]
    is_changed: bool,
}

impl Onsets {
    /// Gives a time to the alarms that have none. `alarms` are all present ones.
    pub(crate) fn stamp(&mut self, alarms: &mut [Alarm], now: Ts) {
        let before = std::mem::take(&mut self.0);
        for alarm in alarms.iter_mut().filter(|alarm| alarm.since == Ts(0)) {
            let key = (alarm.key(), alarm.node.clone());
            alarm.since = before.get(&key).copied().unwrap_or(now);
            self.0.insert(key, alarm.since);
        }
    }
}

impl Journal {
    /// Records how the present alarms differ from those of the last call.
    pub(crate) fn record(&mut self, alarms: &[Alarm], now: Ts) {
        let mut present: Vec<Alarm> = Vec::new();
        let has = |list: &[Alarm], alarm: &Alarm| {
            let mut others = list.iter();
            others.any(|other| (other.kind, &other.subject) == (alarm.kind, &alarm.subject))
        };
        for alarm in alarms
            .iter()
            .filter(|alarm| alarm.level != AlarmLevel::Advice)
        {
            if !has(&present, alarm) {
                present.push(alarm.clone());
            }
        }
        let before = std::mem::take(&mut self.open);
        for alarm in before.iter().filter(|alarm| !has(&present, alarm)) {
            self.add(alarm, now, true);
        }
        for alarm in present.iter().filter(|alarm| !has(&before, alarm)) {
            self.add(alarm, now, false);
        }
        self.open = present;
    }

    fn add(&mut self, alarm: &Alarm, at: Ts, is_over: bool) {
        if self.events.len() >= EVENTS_MAX {
            // Warnings come and go with the load, and must not push the night's alarm out.
            let mut events = self.events.iter();
            let oldest_warning = events.position(|event| event.level != AlarmLevel::Alarm);
            let is_among_older = |at: &usize| *at < EVENTS_MAX * 3 / 4;
            self.events
                .remove(oldest_warning.filter(is_among_older).unwrap_or(0));
        }
        self.events.push_back(HealthEvent {
            at,
            node: alarm.node.clone(),
            level: alarm.level,
            text: alarm.text.clone(),
            is_over,
        });
        // A warning is not worth a write to the disk.
        self.is_changed |= alarm.level == AlarmLevel::Alarm;
    }

    pub(crate) fn events(&self) -> Vec<HealthEvent> {
        self.events.iter().cloned().collect()
    }

    pub(super) fn take_changed(&mut self) -> bool {
        std::mem::take(&mut self.is_changed)
    }
}

#[cfg(test)]
mod tests {
    use chat_protocol::health::AlarmKind;

    use super::*;

    #[test]
    fn warnings_that_come_and_go_leave_an_older_alarm_in_the_list() {
        let mut journal = Journal::default();
        journal.record(&[Alarm::new(AlarmKind::NodeDown, "down").at("n2")], Ts(1));
        let busy = [Alarm::new(AlarmKind::BusyProcessor, "busy").at("n1")];
        for second in 2..500 {
            journal.record(&busy[..second as usize % 2], Ts(second));
        }
        let events = journal.events();
        assert_eq!((events.len(), &*events[0].text), (EVENTS_MAX, "down"));
        assert_eq!(events[EVENTS_MAX - 1].at, Ts(499));
    }
}
