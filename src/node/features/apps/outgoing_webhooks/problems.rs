//! Why this node cannot post a webhook's messages, for `chat app show` and for the alarms.

use std::collections::HashMap;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use chat_common::lock::lock;
use chat_protocol::health::{Alarm, AlarmKind};
use chat_protocol::{Uid, UserName};

/// The node raises an alarm if a message has to wait this long for its receiver. A receiver's restart takes less.
const STUCK_AFTER: Duration = Duration::from_secs(60);

/// The problems of all webhooks. Clones share them.
#[derive(Clone, Default)]
pub struct Problems(Arc<Mutex<HashMap<Uid, Arc<WebhookStatus>>>>);

/// The problem of one webhook, which its task keeps up to date.
pub struct WebhookStatus {
    name: UserName,
    problem: Mutex<Option<Problem>>,
}

struct Problem {
    reason: String,
    /// How long the next message waits at least, from its first failed attempt to the next attempt.
    wait: Duration,
    since: Instant,
}

impl Problems {
    /// Returns the status for a new task of the webhook. What an earlier task reports no longer counts.
    pub(super) fn add(&self, webhook: Uid, name: UserName) -> Arc<WebhookStatus> {
        let problem = Mutex::default();
        let status = Arc::new(WebhookStatus { name, problem });
        lock(&self.0).insert(webhook, Arc::clone(&status));
        status
    }

    pub(super) fn retain(&self, exists: impl Fn(&Uid) -> bool) {
        lock(&self.0).retain(|webhook, _| exists(webhook));
    }

    pub(super) fn get(&self, webhook: &Uid) -> Option<String> {
        let status = lock(&self.0).get(webhook).cloned()?;
        let problem = lock(&status.problem);
        problem.as_ref().map(|problem| problem.reason.clone())
    }

    pub(super) fn alarms(&self) -> Vec<Alarm> {
        let all: Vec<Arc<WebhookStatus>> = lock(&self.0).values().cloned().collect();
        let mut alarms: Vec<Alarm> = all.iter().filter_map(|status| status.alarm()).collect();
        alarms.sort_by(|one, other| one.subject.cmp(&other.subject));
        alarms
    }
}

impl WebhookStatus {
    /// Records that an attempt has failed at `now`, and that the next one follows after `pause`. Returns whether the
    /// reason is new.
    pub fn fail(&self, reason: &str, now: Instant, pause: Duration) -> bool {
        let mut problem = lock(&self.problem);
        let since = problem.as_ref().map_or(now, |earlier| earlier.since);
        let earlier = problem.replace(Problem {
            reason: reason.to_owned(),
            wait: now - since + pause,
            since,
        });
        earlier.is_none_or(|earlier| earlier.reason != reason)
    }

    /// Records that no message waits. Returns whether one did.
    pub fn clear(&self) -> bool {
        lock(&self.problem).take().is_some()
    }

    fn alarm(&self) -> Option<Alarm> {
        let problem = lock(&self.problem);
        let stuck = problem
            .as_ref()
            .filter(|problem| problem.wait >= STUCK_AFTER)?;
        let name = &self.name;
        let reason = &stuck.reason;
        let text = format!("the outgoing webhook {name} is stuck: {reason}");
        let fix = format!(
            "chat app show {name}/outgoing     # shows its receiver\n\
             chat app revoke {name} --outgoing     # if it is no longer needed"
        );
        Some(
            Alarm::new(AlarmKind::WebhookStopped, text)
                .about(name.as_str())
                .with_fix(fix),
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_wait_of_a_minute_is_an_alarm_whatever_its_reasons_are() {
        let problems = Problems::default();
        let start = Instant::now();
        let id = Uid::parse("k7q2m4zt5a3c").unwrap();
        let status = problems.add(id, UserName::parse("bot").unwrap());
        let seconds = Duration::from_secs;
        status.fail("no answer in time", start, seconds(1));
        status.fail("connection refused", start + seconds(30), seconds(29));
        assert!(problems.alarms().is_empty());
        status.fail("connection refused", start + seconds(59), seconds(1));
        assert_eq!(
            problems.alarms()[0].text,
            "the outgoing webhook bot is stuck: connection refused"
        );
        status.clear();
        assert!(problems.alarms().is_empty());
    }
}
