//! The node's physical time: the machine's time, protected against jumps and errors.
//!
//! At the node's start, this time equals the wall clock. Afterwards it advances with the monotonic clock and is slewed
//! towards the wall clock, so slowly that a jump of the wall clock by an hour or a day causes no wrong timestamps. The
//! node also corrects this time to the median of all nodes' clocks, so that one machine's wrong clock neither misdates
//! nor reorders messages. The hybrid logical clock of the [store](super::store) builds on this time.
//!
//! [`Discipline`] calculates the corrections and is pure; [`NodeClock`] reads the machine's clocks.

use std::collections::BTreeMap;
use std::sync::Mutex;
use std::sync::atomic::{AtomicI64, AtomicUsize, Ordering};
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use chat_common::lock::lock;
use chat_protocol::Ts;
use chat_protocol::limits::CLOCK_AHEAD_MAX_US;

use super::store::Clock;

/// Time since the node's start.
type Moment = Duration;

/// Maximum speed at which the time is adjusted to the wall clock, in parts per million. NTP uses
/// the same limit, and the drift of a quartz clock is ten times smaller.
const SLEW_PPM: i64 = 500;

/// How long the last known clock offset of an unreachable node still counts in the median. Without this offset, the
/// loss of one of three nodes would leave only two clocks, and nobody could tell which of them is wrong.
const PEER_OFFSET_KEPT: Duration = Duration::from_secs(24 * 60 * 60);

/// The node starts a new event log if the last event of its current log is dated more than this many microseconds in
/// the future. Timestamps in a log always increase, so all later events in that log would be dated in the future too.
/// In normal operation, an event can be ahead by half of this limit, because a client may ask for a timestamp up to
/// `CLOCK_AHEAD_MAX_US` in the future.
pub const OWN_LOG_AHEAD_US: i64 = 2 * CLOCK_AHEAD_MAX_US;

/// Difference between the wall clock and the node's time that causes an alarm, in microseconds.
const WALL_ALARM_US: i64 = 2_000_000;

/// Calculates how far the node's time differs from its base, which is the wall clock at the start
/// plus the monotonic time since then.
#[derive(Debug, Default)]
pub struct Discipline {
    slew_us: i64,
    slewed_at: Moment,
    correction: i64,
    /// For each other node: by how many microseconds its clock is ahead of this node's clock, and when this was
    /// measured. Both clocks are read before their correction to the cluster's median.
    peer_offsets: BTreeMap<String, (i64, Moment)>,
}

impl Discipline {
    /// Adjusts the time slowly to the wall clock, which is `ahead_us` microseconds ahead of the node's time.
    pub fn slew_towards(&mut self, now: Moment, ahead_us: i64) {
        let passed_us = (now - self.slewed_at.min(now)).as_micros() as i64;
        let most = passed_us.saturating_mul(SLEW_PPM) / 1_000_000;
        self.slew_us += ahead_us.clamp(-most, most);
        self.slewed_at = now;
    }

    /// Records that another node's clock is `offset_us` microseconds ahead of this node's clock. Both clocks are read
    /// before their correction to the cluster's median.
    pub fn record_offset(&mut self, now: Moment, node: &str, offset_us: i64) {
        self.peer_offsets.insert(node.to_owned(), (offset_us, now));
    }

    /// Corrects the time to the median of all nodes' clocks. With an even number of clocks, the median is the earlier
    /// of the two middle clocks, because a timestamp in the future does more harm than one in the past.
    pub fn correct(&mut self, now: Moment) {
        self.peer_offsets
            .retain(|_, (_, heard)| now < *heard + PEER_OFFSET_KEPT);
        let mut offsets: Vec<i64> = self
            .peer_offsets
            .values()
            .map(|(offset, _)| *offset)
            .collect();
        offsets.push(0);
        offsets.sort_unstable();
        self.correction = offsets[(offsets.len() - 1) / 2];
    }

    /// Returns the number of clocks in the median, this node's included.
    pub fn clock_count(&self) -> usize {
        self.peer_offsets.len() + 1
    }

    /// Returns by how many microseconds the slow adjustment to the wall clock has changed the time.
    pub fn slewed_us(&self) -> i64 {
        self.slew_us
    }

    pub fn correction_us(&self) -> i64 {
        self.correction
    }

    #[deprecated(note = "renamed to `record_offset`")]
    pub fn heard(&mut self, now: Moment, node: &str, offset_us: i64) {
        self.record_offset(now, node, offset_us);
    }

    #[deprecated(note = "renamed to `clock_count`")]
    pub fn voices(&self) -> usize {
        self.clock_count()
    }

    #[deprecated(note = "renamed to `slew_towards`")]
    pub fn draw(&mut self, now: Moment, ahead_us: i64) {
        self.slew_towards(now, ahead_us);
    }

    #[deprecated(note = "renamed to `slewed_us`")]
    pub fn drawn_us(&self) -> i64 {
        self.slewed_us()
    }
}

/// The clock of a running node.
#[derive(Debug)]
pub struct NodeClock {
    started: Instant,
    wall_at_start: i64,
    /// Artificial error of this machine's wall clock, in microseconds; for tests.
    error_us: i64,
    slew_us: AtomicI64,
    correction_us: AtomicI64,
    /// Number of clocks, this node's included, whose median determines the time.
    clock_count: AtomicUsize,
    discipline: Mutex<Discipline>,
}

impl NodeClock {
    pub fn start() -> NodeClock {
        NodeClock::start_wrong(0)
    }

    /// Starts the clock on a machine whose wall clock is wrong by `error_us`; for tests.
    pub fn start_wrong(error_us: i64) -> NodeClock {
        NodeClock {
            started: Instant::now(),
            wall_at_start: wall_us() + error_us,
            error_us,
            slew_us: AtomicI64::new(0),
            correction_us: AtomicI64::new(0),
            clock_count: AtomicUsize::new(1),
            discipline: Mutex::default(),
        }
    }

    /// Returns a time that advances with the monotonic clock and is never set back. Use it for
    /// durations.
    pub fn steady(&self) -> Ts {
        Ts(self.wall_at_start + self.elapsed().as_micros() as i64)
    }

    /// Returns the time without the correction to the median, for comparison with other nodes. If
    /// the nodes compared their corrected times, they would correct each other's corrections
    /// without end.
    pub fn own(&self) -> Ts {
        Ts(self.steady().0 + self.slew_us.load(Ordering::Relaxed))
    }

    /// Records that another node's clock is `offset_us` microseconds ahead of this node's clock. Both clocks are read
    /// before their correction to the cluster's median.
    pub fn record_offset(&self, node: &str, offset_us: i64) {
        lock(&self.discipline).record_offset(self.elapsed(), node, offset_us);
    }

    /// Adjusts the time to the wall clock and to the clocks of the other nodes. Call it regularly.
    pub fn keep(&self) {
        let ahead_us = self.wall_us() - self.own().0;
        let mut discipline = lock(&self.discipline);
        let now = self.elapsed();
        discipline.slew_towards(now, ahead_us);
        discipline.correct(now);
        self.slew_us
            .store(discipline.slewed_us(), Ordering::Relaxed);
        self.correction_us
            .store(discipline.correction_us(), Ordering::Relaxed);
        self.clock_count
            .store(discipline.clock_count(), Ordering::Release);
    }

    /// Returns the number of clocks that determine the time, this node's included.
    pub fn clock_count(&self) -> usize {
        self.clock_count.load(Ordering::Acquire)
    }

    #[deprecated(note = "renamed to `record_offset`")]
    pub fn heard(&self, node: &str, offset_us: i64) {
        self.record_offset(node, offset_us);
    }

    #[deprecated(note = "renamed to `clock_count`")]
    pub fn voices(&self) -> usize {
        self.clock_count()
    }

    /// Returns a warning if the wall clock is far from the node's time.
    pub fn alarm(&self) -> Option<String> {
        let ahead_us = self.wall_us() - self.now().0;
        (ahead_us.abs() > WALL_ALARM_US).then(|| {
            let side = if ahead_us > 0 { "ahead of" } else { "behind" };
            let seconds = ahead_us.unsigned_abs() as f64 / 1e6;
            format!("this machine's clock is {seconds:.1} s {side} the node's time: correct it")
        })
    }

    fn elapsed(&self) -> Moment {
        self.started.elapsed()
    }

    fn wall_us(&self) -> i64 {
        wall_us() + self.error_us
    }
}

impl Clock for NodeClock {
    fn now(&self) -> Ts {
        Ts(self.own().0 + self.correction_us.load(Ordering::Relaxed))
    }
}

/// Returns the microseconds since 1970.
fn wall_us() -> i64 {
    let since = SystemTime::now().duration_since(UNIX_EPOCH);
    since.map_or(0, |since| since.as_micros() as i64)
}

#[cfg(test)]
mod tests {
    use super::*;

    const HOUR_US: i64 = 3_600_000_000;
    const SECOND: Duration = Duration::from_secs(1);

    #[test]
    fn after_a_wall_clock_jump_the_node_adjusts_its_time_slowly() {
        let mut time = Discipline::default();
        time.slew_towards(SECOND, 24 * HOUR_US);
        assert_eq!(time.slewed_us(), 500);
        time.slew_towards(SECOND * 3, -24 * HOUR_US);
        assert_eq!(time.slewed_us(), 500 - 1000);
        // In the 97 seconds since the last call, the node's time may be adjusted by up to 48,500 µs. The wall clock is
        // only 500 µs ahead, so the node's time catches up with it.
        time.slew_towards(SECOND * 100, 500);
        assert_eq!(time.slewed_us(), 0);
    }

    #[test]
    fn one_wrong_clock_of_three_is_corrected_and_corrects_nobody() {
        for wrong in [-HOUR_US, 24 * HOUR_US] {
            let mut good = Discipline::default();
            good.record_offset(SECOND, "n2", 300);
            good.record_offset(SECOND, "n3", wrong);
            good.correct(SECOND);
            assert!((0..=300).contains(&good.correction_us()), "{good:?}");
            let mut bad = Discipline::default();
            bad.record_offset(SECOND, "n1", -wrong);
            bad.record_offset(SECOND, "n2", -wrong + 300);
            bad.correct(SECOND);
            assert!(
                (0..=300).contains(&(bad.correction_us() + wrong)),
                "{bad:?}"
            );
        }
    }

    #[test]
    fn of_two_clocks_the_earlier_one_is_used() {
        let mut time = Discipline::default();
        time.record_offset(SECOND, "n2", HOUR_US);
        time.correct(SECOND);
        assert_eq!(time.correction_us(), 0);
        time.record_offset(SECOND, "n2", -HOUR_US);
        time.correct(SECOND);
        assert_eq!(time.correction_us(), -HOUR_US);
    }

    #[test]
    fn the_clock_of_an_absent_node_counts_for_a_day() {
        let mut time = Discipline::default();
        time.record_offset(SECOND, "n2", -HOUR_US);
        time.record_offset(SECOND, "n3", -HOUR_US);
        time.correct(SECOND + PEER_OFFSET_KEPT - SECOND);
        assert_eq!(time.correction_us(), -HOUR_US);
        time.correct(SECOND + PEER_OFFSET_KEPT);
        assert_eq!((time.correction_us(), time.clock_count()), (0, 1));
    }

    #[test]
    fn a_wrong_machine_clock_raises_an_alarm_once_other_nodes_disagree() {
        let clock = NodeClock::start_wrong(HOUR_US);
        clock.keep();
        assert_eq!((clock.clock_count(), clock.alarm()), (1, None));
        clock.record_offset("n2", -HOUR_US);
        clock.record_offset("n3", -HOUR_US);
        clock.keep();
        assert_eq!(clock.clock_count(), 3);
        assert!((clock.now().0 - wall_us()).abs() < 1_000_000);
        assert_eq!(
            clock.alarm().as_deref(),
            Some("this machine's clock is 3600.0 s ahead of the node's time: correct it")
        );
    }
}
