//! Timers for periodic jobs. They fire together, because to wake a sleeping thread costs more than most of these jobs do.
//! A job without work sleeps for whole seconds, so an idle node wakes once a second.
//! A bridge's timers use the same steps.

use std::sync::LazyLock;
use std::time::Duration;

use tokio::time::{Instant, Interval, MissedTickBehavior, Sleep, interval_at, sleep_until};

pub const IDLE: Duration = Duration::from_secs(1);

/// A timer fires at the multiples of the first of these that divides its time.
const GRIDS_MS: [u128; 4] = [1000, 500, 250, 50];
static GRID_START: LazyLock<std::time::Instant> = LazyLock::new(std::time::Instant::now);

/// Ticks at once, and then with this period. Skips the ticks that the job has missed.
pub fn every(period: Duration) -> Interval {
    let mut ticks = interval_at(round_down(Instant::now(), period), period);
    ticks.set_missed_tick_behavior(MissedTickBehavior::Skip);
    ticks
}

/// Sleeps for this time, or up to one step of its grid less.
pub fn pause(time: Duration) -> Sleep {
    sleep_until(after(time))
}

/// Returns when a [`pause`] would end.
pub fn after(time: Duration) -> Instant {
    round_down(Instant::now() + time, time)
}

fn round_down(moment: Instant, time: Duration) -> Instant {
    let mut grids_ns = GRIDS_MS.into_iter().map(|ms| ms * 1_000_000);
    let grid_ns = grids_ns
        .find(|grid| time.as_nanos().is_multiple_of(*grid))
        .unwrap_or(1);
    let since = moment.into_std().saturating_duration_since(*GRID_START);
    moment - Duration::from_nanos((since.as_nanos() % grid_ns) as u64)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn pauses_that_begin_at_different_moments_end_together_and_never_late() {
        let time = Duration::from_secs(3600);
        let mut ends = BTreeSet::new();
        for _ in 0..7 {
            tokio::time::advance(Duration::from_millis(137)).await;
            let end = pause(time).deadline();
            assert!((time - IDLE..=time).contains(&(end - Instant::now())));
            ends.insert(end);
        }
        assert!(ends.len() <= 2, "{ends:?}");
    }
}
