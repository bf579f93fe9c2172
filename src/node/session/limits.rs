//! The rate limits of a session, and the number of refused requests after which the session ends.

use std::num::NonZeroU32;
use std::time::{Duration, Instant};

use chat_protocol::{ErrorCode, Refusal};
use governor::clock::{Clock, DefaultClock};
use governor::{DefaultDirectRateLimiter, Quota, RateLimiter};

/// The maximum burst of messages, as a multiple of the allowed messages per second.
pub const MESSAGE_BURST: NonZeroU32 = NonZeroU32::new(4).expect("not 0");

/// Maximum requests per second. Messages have a separate limit.
pub const REQUESTS_PER_S: NonZeroU32 = NonZeroU32::new(100).expect("not 0");

/// Maximum burst of requests other than messages. A session can be in up to 200 rooms, and the client must be able to
/// join them all at once.
pub const REQUEST_BURST: NonZeroU32 = NonZeroU32::new(400).expect("not 0");

/// The node closes a session that has more than this many requests refused within [`FLOOD_WINDOW`], because even a
/// refusal costs the node a response.
pub const FLOOD_REFUSALS: u32 = 1000;

/// The period within which the refused requests are counted.
pub const FLOOD_WINDOW: Duration = Duration::from_secs(10);

/// The limit that a frame counts towards.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// The frame creates an event in the log.
    Message,
    Request,
}

/// The outcome of checking a frame against the limits.
#[derive(Debug, PartialEq, Eq)]
pub enum Verdict {
    Pass,
    Refuse(Refusal),
    /// The node has refused too many frames of the session, so the session must end.
    Flood,
}

/// One session's limits. Its functions have no argument for the current time, because `governor` reads the clock
/// itself.
pub struct SessionLimits {
    messages: DefaultDirectRateLimiter,
    requests: DefaultDirectRateLimiter,
    refusals: u32,
    window_began: Instant,
}

impl SessionLimits {
    /// Creates limits of `rate` messages per second; `None` for 0, which disables all limits.
    pub fn new(rate: u32) -> Option<Box<SessionLimits>> {
        let messages = NonZeroU32::new(rate)?;
        let burst = messages.saturating_mul(MESSAGE_BURST);
        Some(Box::new(SessionLimits {
            messages: RateLimiter::direct(Quota::per_second(messages).allow_burst(burst)),
            requests: RateLimiter::direct(
                Quota::per_second(REQUESTS_PER_S).allow_burst(REQUEST_BURST),
            ),
            refusals: 0,
            window_began: Instant::now(),
        }))
    }

    /// Counts a frame towards its limit, and returns whether the node may handle it.
    pub fn check(&mut self, kind: Kind) -> Verdict {
        let limiter = match kind {
            Kind::Message => &self.messages,
            Kind::Request => &self.requests,
        };
        let Err(until) = limiter.check() else {
            return Verdict::Pass;
        };
        let wait = until.wait_time_from(DefaultClock::default().now());
        self.count_refusal(Instant::now()).unwrap_or_else(|| {
            let retry_after_ms = u64::try_from(wait.as_millis()).unwrap_or(u64::MAX).max(1);
            let message = format!("too many requests; try again in {retry_after_ms} ms");
            Verdict::Refuse(Refusal {
                retry_after_ms: Some(retry_after_ms),
                ..Refusal::new(ErrorCode::RateLimited, message)
            })
        })
    }

    fn count_refusal(&mut self, now: Instant) -> Option<Verdict> {
        if now.duration_since(self.window_began) > FLOOD_WINDOW {
            self.window_began = now;
            self.refusals = 0;
        }
        self.refusals += 1;
        (self.refusals > FLOOD_REFUSALS).then_some(Verdict::Flood)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_message_beyond_the_allowed_burst_is_refused_with_a_waiting_time() {
        let mut limits = SessionLimits::new(5).unwrap();
        for n in 0..20 {
            assert_eq!(limits.check(Kind::Message), Verdict::Pass, "message {n}");
        }
        let Verdict::Refuse(refusal) = limits.check(Kind::Message) else {
            panic!("the 21st passed")
        };
        assert_eq!(refusal.code, ErrorCode::RateLimited);
        assert!(
            refusal
                .retry_after_ms
                .is_some_and(|ms| (1..=200).contains(&ms))
        );
        assert_eq!(limits.check(Kind::Request), Verdict::Pass);
    }

    #[test]
    fn a_thousand_refusals_pass_and_one_more_is_a_flood() {
        let mut limits = SessionLimits::new(1).unwrap();
        let mut verdicts = std::iter::repeat_with(|| limits.check(Kind::Message));
        let refused = verdicts
            .by_ref()
            .skip_while(|v| *v == Verdict::Pass)
            .take_while(|v| *v != Verdict::Flood)
            .count();
        assert!((1000..1010).contains(&refused), "{refused}");
    }

    #[test]
    fn a_rate_of_0_lifts_the_limits() {
        assert!(SessionLimits::new(0).is_none());
    }
}
