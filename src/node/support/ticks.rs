//! Timers for jobs that run several times a second. They all fire on one grid, because to wake a sleeping thread costs more
//! than most of these jobs do.

use std::sync::LazyLock;
use std::time::Duration;

use tokio::time::{Instant, Interval, MissedTickBehavior, Sleep, interval_at, sleep_until};

const GRID: Duration = Duration::from_millis(50);
static GRID_START: LazyLock<std::time::Instant> = LazyLock::new(std::time::Instant::now);

/// Ticks at once, and then with this period. Skips the ticks that the job has missed.
pub(crate) fn every(period: Duration) -> Interval {
    let mut ticks = interval_at(round_down(Instant::now()), period);
    ticks.set_missed_tick_behavior(MissedTickBehavior::Skip);
    ticks
}

/// Sleeps for this time, or up to 50 ms less.
pub(crate) fn pause(time: Duration) -> Sleep {
    let end = Instant::now() + time;
    sleep_until(if time < GRID { end } else { round_down(end) })
}

fn round_down(moment: Instant) -> Instant {
    let since = moment.into_std().saturating_duration_since(*GRID_START);
    moment - Duration::from_nanos((since.as_nanos() % GRID.as_nanos()) as u64)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn pauses_that_begin_at_different_moments_end_together_and_never_late() {
        let (time, mut ends) = (Duration::from_secs(3600), BTreeSet::new());
        for _ in 0..7 {
            tokio::time::advance(Duration::from_millis(7)).await;
            let end = pause(time).deadline();
            assert!((time - GRID..=time).contains(&(end - Instant::now())));
            ends.insert(end);
        }
        assert!(ends.len() <= 2, "{ends:?}");
    }
}
