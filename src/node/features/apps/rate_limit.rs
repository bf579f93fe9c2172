//! Limits the writes of each app in the whole chat. A session's limit cannot, because each HTTP request has a new session.

use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;

use chat_protocol::time::SteadyTime;
use chat_protocol::{MessageId, Uid};

use crate::online::presence::SessionId;

/// An app may use the allowance of this time at once. At the default rate, that is a storm of 1,000 alerts, whose senders
/// often do not retry.
const BURST: Duration = Duration::from_secs(200);

/// An app is reported for this long after a rejected write.
const REPORTED_FOR: Duration = Duration::from_secs(600);

/// Within this time, one session's writes to one message count once, because an urgent alert needs several.
const SAME_WRITE_WITHIN: Duration = Duration::from_secs(5);

/// More than the requests that one sender runs at a time.
const RECENT_WRITES_MAX: usize = 256;

pub(crate) struct RateLimits {
    /// The time in which an app earns one write. Zero turns the limit off.
    interval: Duration,
    apps: BTreeMap<Uid, Allowance>,
}

#[derive(Default)]
struct Allowance {
    /// When the app has its whole burst again.
    full_at: SteadyTime,
    /// The writes of which the other nodes do not know yet.
    untold: u32,
    recent: VecDeque<((SessionId, MessageId), SteadyTime)>,
    rejected: u64,
    reported_until: SteadyTime,
}

impl RateLimits {
    /// `rate` is in writes per second.
    pub(crate) fn new(rate: u32) -> RateLimits {
        let interval = Duration::from_secs(1).checked_div(rate).unwrap_or_default();
        RateLimits {
            interval,
            apps: BTreeMap::new(),
        }
    }

    /// Returns the time to wait as the error, if the app may not write now.
    pub(crate) fn check(&mut self, app: &Uid, now: SteadyTime) -> Result<(), Duration> {
        let Some(allowance) = self.apps.get_mut(app) else {
            return Ok(());
        };
        let wait = (allowance.full_at + self.interval).since(now + BURST);
        if wait.is_zero() {
            return Ok(());
        }
        allowance.rejected += 1;
        allowance.reported_until = now + REPORTED_FOR;
        Err(wait)
    }

    /// Returns whether the session has just written to this message, so that a further write to it is free.
    pub(crate) fn is_counted(
        &self,
        app: &Uid,
        write: &(SessionId, MessageId),
        now: SteadyTime,
    ) -> bool {
        let mut recent = self
            .apps
            .get(app)
            .into_iter()
            .flat_map(|allowance| &allowance.recent);
        recent.any(|(earlier, at)| earlier == write && now < *at + SAME_WRITE_WITHIN)
    }

    /// Counts a stored write.
    pub(crate) fn count(&mut self, app: &Uid, write: (SessionId, MessageId), now: SteadyTime) {
        let is_counted = self.is_counted(app, &write, now);
        let allowance = self.apps.entry(app.clone()).or_default();
        if self.interval.is_zero() || is_counted {
            return;
        }
        allowance.recent.truncate(RECENT_WRITES_MAX - 1);
        allowance.recent.push_front((write, now));
        allowance.untold += 1;
        self.spend(app.clone(), 1, now);
    }

    pub(crate) fn spend(&mut self, app: Uid, writes: u32, now: SteadyTime) {
        let allowance = self.apps.entry(app).or_default();
        // A node with a higher rate must not lock the app out of this one for hours.
        allowance.full_at =
            (allowance.full_at.max(now) + self.interval * writes).min(now + 2 * BURST);
    }

    /// Returns the writes since the last call, and forgets idle apps.
    pub(crate) fn take_untold(&mut self, now: SteadyTime) -> Vec<(Uid, u32)> {
        self.apps.retain(|_, allowance| {
            allowance.untold > 0 || now < allowance.full_at.max(allowance.reported_until)
        });
        let busy = self
            .apps
            .iter_mut()
            .filter(|(_, allowance)| allowance.untold > 0);
        busy.map(|(app, allowance)| (app.clone(), std::mem::take(&mut allowance.untold)))
            .collect()
    }

    /// Returns the apps that have recently hit the limit, each with the number of its rejected writes.
    pub(crate) fn limited(&self, now: SteadyTime) -> Vec<(Uid, u64)> {
        let limited = self
            .apps
            .iter()
            .filter(|(_, allowance)| now < allowance.reported_until);
        limited
            .map(|(app, allowance)| (app.clone(), allowance.rejected))
            .collect()
    }
}
