//! The node's physical time: the machine's time, protected against jumps and errors.
//!
//! At the node's start, this time equals the wall clock. Afterwards it advances with the monotonic clock. It is slewed
//! towards the wall clock, and follows a step of the wall clock that has lasted half a minute. The node uses this clock
//! unless two other machines outvote it. The hybrid logical clock of the [store](super::store) builds on this time.
//!
//! The time can therefore jump in both directions. Use `now` for dates, and `steady` for timeouts and rate limits.
//! Whatever is timed and cannot be undone pauses while the time is in doubt. A stored time may lie in the future;
//! `unless_future` discards it.
//!
//! [`Discipline`] calculates the corrections and is pure; [`NodeClock`] reads the machine's clocks.

mod alarms;
mod discipline;
mod floor;
mod steps;
#[cfg(test)]
mod tests;

use std::collections::HashMap;
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, AtomicI64, AtomicUsize, Ordering};
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use chat_common::lock::lock;
use chat_protocol::limits::CLOCK_AHEAD_MAX;
use chat_protocol::time::{HOUR, SteadyTime, micros};
use chat_protocol::{MessageId, Ts};

pub(crate) use self::discipline::AGREEMENT;
pub use self::discipline::Discipline;
use self::discipline::Vote;
use self::floor::Floor;
use self::steps::RECORD_AGE_MAX;
pub(crate) use self::steps::{ClockRecord, Steps};
use super::store::Clock;

/// The node starts a new event log if the last event of its current log is dated further than this in the future.
/// Timestamps in a log always increase, so all later events in that log would be dated in the future too. In normal
/// operation, an event can be ahead by half of this limit, because a client may ask for a timestamp up to
/// `CLOCK_AHEAD_MAX` in the future.
pub const OWN_LOG_AHEAD: Duration = CLOCK_AHEAD_MAX.saturating_mul(2);

/// Maximum number of urgent messages whose beginning the clock remembers. The older half makes room, so reading
/// any number of old pages costs little, and leaves the newest ones.
const BEGINNINGS_MAX: usize = 8192;

/// The clock of a running node.
#[derive(Debug)]
pub struct NodeClock {
    started: Instant,
    wall_at_start: Ts,
    /// Artificial error of this machine's wall clock, in microseconds; for tests.
    error_us: AtomicI64,
    /// How far `own` and `now` are ahead of `base`. Each is one number, so no reader sees half a step.
    own_us: AtomicI64,
    now_us: AtomicI64,
    /// The least `now_us` so far.
    least_us: AtomicI64,
    /// True with `--trust-clock`.
    dates_by_clock: AtomicBool,
    /// When a peer last dated an event correctly while this node's log was in the future.
    peer_returned_at: Mutex<Option<SteadyTime>>,
    /// When messages became urgent.
    beginnings: Mutex<HashMap<MessageId, SteadyTime>>,
    /// Number of clocks in the last vote, this node's included.
    clock_count: AtomicUsize,
    discipline: Mutex<Discipline>,
    floor: Mutex<Floor>,
}

impl NodeClock {
    /// Creates a clock that begins at the machine's time.
    pub fn start() -> NodeClock {
        NodeClock::start_wrong(0)
    }

    /// Starts the clock on a machine whose wall clock is wrong by `error_us`; for tests.
    pub fn start_wrong(error_us: i64) -> NodeClock {
        NodeClock {
            started: Instant::now(),
            wall_at_start: wall().shifted(error_us),
            error_us: AtomicI64::new(error_us),
            own_us: AtomicI64::new(0),
            now_us: AtomicI64::new(0),
            least_us: AtomicI64::new(0),
            dates_by_clock: AtomicBool::new(false),
            peer_returned_at: Mutex::default(),
            beginnings: Mutex::default(),
            clock_count: AtomicUsize::new(1),
            discipline: Mutex::default(),
            floor: Mutex::default(),
        }
    }

    /// Returns the time since the node's start, by the monotonic clock. Use it for timeouts and rate limits.
    pub fn steady(&self) -> SteadyTime {
        SteadyTime::after_start(self.started.elapsed())
    }

    /// Returns the wall clock at the start plus the monotonic time since then. It makes no steps.
    pub(crate) fn base(&self) -> Ts {
        self.wall_at_start + self.started.elapsed()
    }

    /// Returns the time without the correction by a majority, for comparison with other nodes. If
    /// the nodes compared their corrected times, they would correct each other's corrections
    /// without end.
    pub fn own(&self) -> Ts {
        self.base().shifted(self.own_adjustment_us())
    }

    /// Returns the time, unless it is in doubt.
    pub(crate) fn trusted(&self) -> Option<Ts> {
        let discipline = lock(&self.discipline);
        discipline.is_trusted().then(|| self.now())
    }

    /// Takes the operator's word that it is about `time`. Returns false if the node's time is another one.
    pub(crate) fn confirm(&self, time: Ts) -> bool {
        let mut discipline = lock(&self.discipline);
        let is_right = time.abs_diff(self.now()) <= HOUR;
        if is_right {
            discipline.steps = Steps::default();
        }
        is_right
    }

    /// The record leaves out the artificial error, because tests change it between two starts to let time pass.
    pub(crate) fn record(&self) -> ClockRecord {
        let Floor {
            time: floor,
            verified,
            ..
        } = *lock(&self.floor);
        let record = ClockRecord {
            time: self.now(),
            steps: lock(&self.discipline).steps,
            floor,
            verified,
        };
        record.shifted(-self.error_us.load(Ordering::Relaxed))
    }

    /// Continues from the record of the node's last run, and from the time of that run's last event.
    pub(crate) fn resume(&self, record: ClockRecord, last_written: Ts) {
        let steps = Steps::after_restart(record, self.record().time);
        lock(&self.discipline).steps = steps;
        if !self.dates_by_clock.load(Ordering::Relaxed) {
            let record = record.shifted(self.error_us.load(Ordering::Relaxed));
            *lock(&self.floor) = Floor::after_restart(record, last_written);
        }
    }

    /// Returns the time before which no event may be dated, while the node's time is before that.
    pub(crate) fn floor(&self) -> Option<Ts> {
        let floor = lock(&self.floor).time;
        (floor > self.now()).then_some(floor)
    }

    /// Moves that time. Call this after [`NodeClock::keep`], with the time of the node's last event.
    pub(crate) fn keep_floor(&self, last_written: Ts) {
        let now = self.now();
        let is_right = self.may_date_earlier();
        let is_verified = lock(&self.discipline).vote == Vote::Verified;
        let mut floor = lock(&self.floor);
        if is_right {
            floor.lower_to(now);
        }
        if is_verified {
            floor.verified = floor.verified.max(now);
        }
        floor.follow(now, last_written);
    }

    /// Returns the time of the machine's clock.
    pub(crate) fn wall(&self) -> Ts {
        wall().shifted(self.error_us.load(Ordering::Relaxed))
    }

    /// Returns how far `own` is ahead of `base`.
    pub(crate) fn own_adjustment_us(&self) -> i64 {
        self.own_us.load(Ordering::Relaxed)
    }

    /// Returns how far `now` is ahead of `base`.
    pub(crate) fn adjustment_us(&self) -> i64 {
        self.now_us.load(Ordering::Relaxed)
    }

    /// Returns how far a clock that may be the right one is ahead of `now`; 0 with `--trust-clock`. If this machine's
    /// clock has gone back, its own earlier time is such a clock.
    pub(crate) fn peer_lead_us(&self) -> i64 {
        if self.dates_by_clock.load(Ordering::Relaxed) {
            return 0;
        }
        let now = self.now();
        let floor = self.floor().filter(|floor| is_future(*floor, now));
        let own_lead_us = floor.map_or(0, |floor| micros(floor.since(now) + RECORD_AGE_MAX));
        lock(&self.discipline).peer_lead_us().max(own_lead_us)
    }

    /// Returns whether ages that the machine's clock measures, such as those of files, may be too great.
    pub(crate) fn is_machine_ahead(&self) -> bool {
        is_future(self.wall(), self.now())
    }

    /// Returns the earliest date that this run can have given to something of this age.
    pub(crate) fn earliest_date(&self, age: Duration) -> Ts {
        self.base().shifted(self.least_us.load(Ordering::Relaxed)) - age
    }

    /// Returns when a message became urgent, by the present time. That is `recorded`, unless the time has jumped since
    /// the node first asked, or `recorded` was in the future then. So a step neither stops the rounds nor skips any.
    pub(crate) fn beginning_of(&self, id: &MessageId, recorded: Ts) -> Ts {
        let mut beginnings = lock(&self.beginnings);
        if beginnings.len() >= BEGINNINGS_MAX && !beginnings.contains_key(id) {
            let mut times = Vec::from_iter(beginnings.values().copied());
            let (_, median, _) = times.select_nth_unstable(BEGINNINGS_MAX / 2 - 1);
            beginnings.retain(|_, began| *began > *median);
        }
        let steady = self.steady();
        let now = self.date_at(steady);
        let first_seen = steady - now.since(recorded);
        let age = steady.since(*beginnings.entry(id.clone()).or_insert(first_seen));
        let began = now - age;
        if began.abs_diff(recorded) > AGREEMENT {
            began
        } else {
            recorded
        }
    }

    /// Takes the operator's settings. `minute` is that of the alarms, which tests shorten.
    pub(crate) fn prepare(&self, minute: Duration, dates_by_clock: bool) {
        lock(&self.discipline).set_step_wait(minute / 2);
        self.dates_by_clock.store(dates_by_clock, Ordering::Relaxed);
    }

    /// Records that a node runs on another machine than this one.
    pub(crate) fn record_machine(&self, node: &str, machine: &str) {
        lock(&self.discipline).record_machine(node, machine);
    }

    pub(crate) fn forget(&self, node: &str) {
        lock(&self.discipline).forget(node);
    }

    /// Takes the time of another node's new event. `last_written` is the time of this node's last event.
    pub(crate) fn record_peer_event(&self, ts: Ts, last_written: Ts) {
        let now = self.now();
        if is_future(last_written, now) && ts.abs_diff(now) <= CLOCK_AHEAD_MAX {
            *lock(&self.peer_returned_at) = Some(self.steady());
        }
    }

    /// Returns whether the node should start a new log, because the last event of its log is dated in the future.
    pub(crate) fn needs_new_log(&self, last_written: Ts) -> bool {
        is_future(last_written, self.now()) && self.may_date_earlier()
    }

    fn may_date_earlier(&self) -> bool {
        let has_peer_returned =
            lock(&self.peer_returned_at).is_some_and(|at| self.steady().since(at) < OWN_LOG_AHEAD);
        let is_before_verified = is_future(lock(&self.floor).verified, self.now());
        self.dates_by_clock.load(Ordering::Relaxed)
            || (!is_before_verified
                && lock(&self.discipline).may_date_earlier(self.steady(), has_peer_returned))
    }

    pub(crate) fn set_error(&self, error_us: i64) {
        self.error_us.store(error_us, Ordering::Relaxed);
    }

    /// Records that another node's clock is `offset_us` microseconds ahead of this node's clock. Both clocks are read
    /// before their correction by a majority.
    pub fn record_offset(&self, node: &str, offset_us: i64) {
        lock(&self.discipline).record_offset(self.steady(), node, offset_us);
    }

    /// Adjusts the time to the wall clock and to the clocks of the other nodes. Call it regularly.
    pub fn keep(&self) {
        let mut discipline = lock(&self.discipline);
        let now = self.steady();
        if let Some(step_us) = discipline.follow(now, self.wall().offset_us(self.own())) {
            tracing::warn!(
                seconds = step_us / 1_000_000,
                "this machine's clock was set"
            );
        }
        discipline.correct(now);
        let now_us = discipline.slewed_us() + discipline.correction_us();
        self.own_us.store(discipline.slewed_us(), Ordering::Relaxed);
        self.now_us.store(now_us, Ordering::Relaxed);
        self.least_us.fetch_min(now_us, Ordering::Relaxed);
        self.clock_count
            .store(discipline.clock_count(), Ordering::Release);
    }

    /// Returns the number of clocks that determine the time, this node's included.
    pub fn clock_count(&self) -> usize {
        self.clock_count.load(Ordering::Acquire)
    }

    /// Returns the date of a steady time, by the present adjustment.
    fn date_at(&self, steady: SteadyTime) -> Ts {
        (self.wall_at_start + steady.since_start()).shifted(self.adjustment_us())
    }
}

impl Clock for NodeClock {
    fn now(&self) -> Ts {
        self.date_at(self.steady())
    }
}

/// Returns whether `ts` is so far after `now` that one of them comes from a wrong clock.
pub(crate) fn is_future(ts: Ts, now: Ts) -> bool {
    ts.since(now) > OWN_LOG_AHEAD
}

/// Returns a stored time, or 0 if a wrong clock has put it after `latest`. A marker in the future would otherwise
/// silence notifications until its time has come.
pub(crate) fn unless_future(ts: Ts, latest: Ts) -> Ts {
    if is_future(ts, latest) { Ts(0) } else { ts }
}

/// Reads the machine's clock.
fn wall() -> Ts {
    let since = SystemTime::now().duration_since(UNIX_EPOCH);
    Ts(since.map_or(0, micros))
}
