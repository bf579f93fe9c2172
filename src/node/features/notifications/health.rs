//! How this node's notifications fare: the figures, each target's last problem, and the alarms.

use std::collections::{BTreeMap, HashMap};
use std::sync::Mutex;
use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use chat_common::lock::lock;
use chat_protocol::extra_figures::NotifyFigures;
use chat_protocol::fact::targets::TargetId;
use chat_protocol::health::{Alarm, AlarmKind};
use chat_protocol::{Ts, Uid};

use super::delivery::{Failure, FailureKind};

/// A target that has failed for this long raises an alarm. A service's restart takes less.
const FAILING_ALARM: Duration = Duration::from_mins(5);

/// An alarm ends this long after the last failure.
const ALARM_LASTS: Duration = Duration::from_hours(1);

/// Maximum alarms, because members choose the hosts.
const ALARMS_MAX: usize = 5;

const FIX: &str = "journalctl -u chat-node     # on that machine, has the service's answer\n\
                   for mail, check --smtp and its password";

#[derive(Default)]
pub struct Health {
    sent: AtomicU64,
    failed: AtomicU64,
    /// Notes that were too many, or have become too old.
    pub dropped: AtomicU64,
    pub waiting: AtomicU64,
    problems: Mutex<HashMap<TargetId, Problem>>,
}

struct Problem {
    uid: Uid,
    host: String,
    answer: String,
    is_unauthorized: bool,
    /// The first and the last of the failures in a row.
    since: Ts,
    last: Ts,
}

impl Health {
    /// Returns whether that has ended a problem.
    pub fn succeed(&self, target: &TargetId) -> bool {
        self.sent.fetch_add(1, Relaxed);
        lock(&self.problems).remove(target).is_some()
    }

    /// Returns whether the problem is new.
    pub fn fail(
        &self,
        uid: &Uid,
        target: &TargetId,
        host: &str,
        failure: &Failure,
        now: Ts,
    ) -> bool {
        self.failed.fetch_add(1, Relaxed);
        let mut problems = lock(&self.problems);
        let earlier = problems
            .remove(target)
            .filter(|earlier| earlier.is_recent(now));
        let problem = Problem {
            uid: uid.clone(),
            host: host.to_owned(),
            answer: failure.answer.clone(),
            is_unauthorized: failure.kind == FailureKind::Unauthorized,
            since: earlier.as_ref().map_or(now, |earlier| earlier.since),
            last: now,
        };
        problems.insert(target.clone(), problem);
        earlier.is_none_or(|earlier| earlier.answer != failure.answer)
    }

    pub fn problem(&self, target: &TargetId) -> Option<String> {
        Some(lock(&self.problems).get(target)?.answer.clone())
    }

    /// Returns the targets that have a problem, each with its user.
    pub fn failing(&self) -> Vec<(Uid, TargetId)> {
        let problems = lock(&self.problems);
        let failing = problems
            .iter()
            .map(|(id, problem)| (problem.uid.clone(), id.clone()));
        failing.collect()
    }

    /// Forgets the problem of a target that has ended.
    pub fn forget(&self, target: &TargetId) {
        lock(&self.problems).remove(target);
    }

    pub fn figures(&self) -> NotifyFigures {
        NotifyFigures {
            sent: self.sent.load(Relaxed),
            failed: self.failed.load(Relaxed),
            dropped: self.dropped.load(Relaxed),
            waiting: self.waiting.load(Relaxed),
            failing_targets: lock(&self.problems).len() as u64,
        }
    }

    /// Returns one alarm for each host. They name no user.
    pub fn alarms(&self, now: Ts) -> Vec<Alarm> {
        let problems = lock(&self.problems);
        let mut by_host: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
        for problem in problems.values().filter(|problem| problem.is_alarming(now)) {
            by_host
                .entry(&problem.host)
                .or_default()
                .push(&problem.answer);
        }
        let alarm = |(host, answers): (&&str, &Vec<&str>)| {
            let answer = answers.iter().min().unwrap_or(&"");
            let targets = if answers.len() == 1 {
                "device or address"
            } else {
                "devices or addresses"
            };
            let text = format!(
                "notifications through {host} fail for {} {targets}: {answer}",
                answers.len()
            );
            Alarm::new(AlarmKind::NotificationsFail, text)
                .about(*host)
                .with_fix(FIX)
        };
        let mut alarms: Vec<Alarm> = by_host.iter().take(ALARMS_MAX).map(alarm).collect();
        if by_host.len() > ALARMS_MAX {
            let more = by_host.len() - ALARMS_MAX;
            let text = format!("notifications fail at more hosts ({more}); the log names them");
            alarms.push(Alarm::new(AlarmKind::NotificationsFail, text));
        }
        alarms
    }
}

impl Problem {
    fn is_recent(&self, now: Ts) -> bool {
        now.since(self.last) < ALARM_LASTS
    }

    fn is_alarming(&self, now: Ts) -> bool {
        self.is_recent(now)
            && (self.is_unauthorized || self.last.since(self.since) >= FAILING_ALARM)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn five_minutes_of_failures_raise_an_alarm_until_a_success_or_for_an_hour() {
        let health = Health::default();
        let id = Uid::parse("k7q2m4zt5a3c").unwrap();
        let fail = |at| health.fail(&id, &id, "push.example", &Failure::unreachable(""), at);
        let due = Ts(0) + FAILING_ALARM;
        assert!(fail(Ts(0)) && !fail(due.just_before()));
        assert!(health.alarms(due).is_empty());
        fail(due);
        assert_eq!(
            health.alarms(due)[0].text,
            "notifications through push.example fail for 1 device or address: cannot be reached"
        );
        assert!(health.alarms(due + ALARM_LASTS).is_empty());
        health.succeed(&id);
        assert!(health.alarms(due).is_empty());
    }
}
