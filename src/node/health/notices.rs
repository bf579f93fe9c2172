//! Decides when the owners are told that an alarm lasts, and that it is over.
//!
//! Every node decides alike, but they take turns, and pass on what they have told. So the first one tells, and the
//! others only if it fails to.

use std::collections::BTreeMap;
use std::time::Duration;

use chat_protocol::Ts;
use chat_protocol::health::{Alarm, AlarmKey, AlarmKind, AlarmLevel, Health, Presence, ToldAlarm};
use serde::{Deserialize, Serialize};

/// For how many minutes an alarm must be gone before its end is told: the first time, and after each return. So a
/// flapping alarm causes five messages at most until it has been gone for hours.
const CALM_MINUTES: [u32; 3] = [1, 15, 240];

/// An alarm that begins within this many minutes after its end has returned.
const RETURN_MINUTES: u32 = 24 * 60;

/// An alarm with pauses shorter than this many minutes lasts through them.
const PAUSE_MINUTES: u32 = 2;

/// Maximum troubles that are remembered.
const TOLD_MAX: usize = 128;

/// One message to the owners.
#[derive(Debug, Default)]
pub(crate) struct Notice {
    pub begun: Vec<(Alarm, ToldAlarm)>,
    /// Each with the time at which it was last seen.
    pub ended: Vec<(Ts, ToldAlarm)>,
}

#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Notices {
    told: Vec<ToldAlarm>,
    #[serde(skip)]
    episodes: BTreeMap<AlarmKey, Episode>,
    #[serde(skip)]
    looked_at: Ts,
    #[serde(skip)]
    minute: Duration,
    #[serde(skip)]
    is_changed: bool,
}

#[derive(Clone, Copy)]
struct Episode {
    /// How long the alarm was there, without its pauses.
    lasted: Duration,
    seen_at: Ts,
}

impl Notices {
    pub(super) fn begin(&mut self, now: Ts, minute: Duration) {
        self.looked_at = now;
        self.minute = minute;
    }

    /// Call this every second. Returns the message that is due, which [`Notices::merge`] then records. `delay` is
    /// the time until this node's turn, if it has one.
    pub(crate) fn due(&mut self, health: &Health, delay: Option<Duration>) -> Option<Notice> {
        let now = health.time;
        let mut alarms: BTreeMap<AlarmKey, &Alarm> = BTreeMap::new();
        for alarm in health.alarms.iter().filter(|alarm| is_for_owners(alarm)) {
            alarms.entry(alarm.key()).or_insert(alarm);
        }
        // A node that is cut off knows nothing about the others, and must not call them down. That time does not count
        // afterwards either, because its links come back one by one.
        if alarms.keys().any(|(kind, _)| *kind == AlarmKind::Isolated) {
            alarms.retain(|(kind, _), _| {
                !matches!(kind, AlarmKind::NodeDown | AlarmKind::BridgeDown)
            });
        }
        self.follow(&alarms, health);
        let delay = delay?;
        // The share of its wait that each has behind it. One message takes along all that are half way there, such as
        // the node and the bridge of one machine.
        let mut notice = Notice::default();
        let mut is_due = false;
        let mut takes = |passed: Duration, needed: Duration| {
            is_due |= passed >= needed + delay;
            passed >= needed / 2
        };
        for (key, alarm) in &alarms {
            if !self.is_open(key) && takes(self.episodes[key].lasted, self.minute) {
                notice
                    .begun
                    .push(((*alarm).clone(), self.beginning(alarm, now)));
            }
        }
        for told in self.told.iter().filter(|told| !told.is_over) {
            let seen_at = self.episodes[&told.key].seen_at;
            let minutes = CALM_MINUTES[(told.returns as usize).min(CALM_MINUTES.len() - 1)];
            if takes(now.since(seen_at), minutes * self.minute) {
                let told_at = next_time(told, now);
                let is_over = true;
                notice.ended.push((
                    seen_at,
                    ToldAlarm {
                        told_at,
                        is_over,
                        ..told.clone()
                    },
                ));
            }
        }
        is_due.then_some(notice)
    }

    /// Records what this node or another has told.
    pub(crate) fn merge<'a>(&mut self, all: impl IntoIterator<Item = &'a ToldAlarm>) {
        for new in all {
            match self.told.iter().position(|known| known.key == new.key) {
                Some(at) if self.told[at].told_at < new.told_at => self.told[at] = new.clone(),
                Some(_) => continue,
                None => self.told.push(new.clone()),
            }
            self.is_changed = true;
        }
        // Ends are kept too, because a node may return after weeks and believe that the alarm still lasts.
        self.told
            .sort_by_key(|told| (told.is_over, std::cmp::Reverse(told.told_at)));
        self.told.truncate(TOLD_MAX);
    }

    pub(crate) fn told(&self) -> Vec<ToldAlarm> {
        self.told.clone()
    }

    /// Returns whether the owners know of this trouble, or have heard of its end since that time.
    pub(crate) fn has_told(&self, key: &AlarmKey, since: Ts) -> bool {
        self.told
            .iter()
            .any(|alarm| alarm.key == *key && (!alarm.is_over || alarm.told_at >= since))
    }

    pub(super) fn take_changed(&mut self) -> bool {
        std::mem::take(&mut self.is_changed)
    }

    fn follow(&mut self, alarms: &BTreeMap<AlarmKey, &Alarm>, health: &Health) {
        let now = health.time;
        // A jump of the clock, or a suspend, is no time in which an alarm has lasted.
        let passed = now.since(self.looked_at).min(Duration::from_secs(5));
        self.looked_at = now;
        let fresh = Episode {
            lasted: Duration::ZERO,
            seen_at: now,
        };
        for key in alarms.keys() {
            let episode = self.episodes.entry(key.clone());
            let more = |episode: &mut Episode| {
                episode.lasted += passed;
                episode.seen_at = now;
            };
            episode.and_modify(more).or_insert(fresh);
        }
        for told in self.told.iter().filter(|told| !told.is_over) {
            let episode = self.episodes.entry(told.key.clone()).or_insert(fresh);
            // The alarm of a node that says nothing is not over.
            if is_unheard(&told.node, health) || episode.seen_at > now {
                episode.seen_at = now;
            }
        }
        let mut episodes = std::mem::take(&mut self.episodes);
        let pause = PAUSE_MINUTES * self.minute;
        episodes.retain(|key, episode| self.is_open(key) || now.since(episode.seen_at) < pause);
        for (key, episode) in &mut episodes {
            // A return has to last as long as the first time.
            if self.is_open(key) {
                episode.lasted = Duration::ZERO;
            }
        }
        self.episodes = episodes;
    }

    fn beginning(&self, alarm: &Alarm, now: Ts) -> ToldAlarm {
        let before = self.told.iter().find(|told| told.key == alarm.key());
        ToldAlarm {
            key: alarm.key(),
            node: alarm.node.clone(),
            since: alarm.since,
            told_at: before.map_or(now, |before| next_time(before, now)),
            is_over: false,
            returns: before
                .filter(|before| !self.is_long_ago(before.told_at))
                .map_or(0, |before| before.returns.saturating_add(1)),
        }
    }

    fn is_open(&self, key: &AlarmKey) -> bool {
        self.told
            .iter()
            .any(|alarm| !alarm.is_over && alarm.key == *key)
    }

    fn is_long_ago(&self, at: Ts) -> bool {
        self.looked_at.since(at) > RETURN_MINUTES * self.minute
    }
}

impl Notice {
    pub(crate) fn told(&self) -> impl Iterator<Item = &ToldAlarm> {
        let ended = self.ended.iter().map(|(_, told)| told);
        self.begun.iter().map(|(_, told)| told).chain(ended)
    }
}

/// Of the warnings, only this one gets worse by waiting.
fn is_for_owners(alarm: &Alarm) -> bool {
    alarm.level == AlarmLevel::Alarm || alarm.kind == AlarmKind::CertificateExpires
}

fn is_unheard(name: &str, health: &Health) -> bool {
    let mut nodes = health.nodes.iter();
    let mut bridges = health.bridges.iter();
    nodes.any(|node| node.name == name && node.server.is_none())
        || bridges.any(|bridge| bridge.name == name && bridge.state != Presence::Up)
}

/// Returns a time that wins against `before`, even if the clock was set back.
fn next_time(before: &ToldAlarm, now: Ts) -> Ts {
    now.max(before.told_at.just_after())
}

#[cfg(test)]
mod tests;
