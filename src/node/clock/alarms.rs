//! Tells the operator what is wrong with the time, and blames a clock only if a majority contradicts it.

use chat_common::lock::lock;
use chat_protocol::Ts;
use chat_protocol::health::units::duration;
use chat_protocol::health::{Alarm, AlarmKind};
use chat_protocol::time::micros;
use jiff::tz::TimeZone;

use super::discipline::Vote;
use super::{AGREEMENT, NodeClock, is_future};
use crate::store::Clock;

const CHECK_CLOCK: &str = "date -u     # on that machine, shows its clock\n\
    timedatectl set-ntp true     # if the clock is wrong";

const PAUSED: &str = "retention and all other deleting by age is paused";

impl NodeClock {
    /// `last_written` is the time of this node's last event.
    pub(crate) fn alarms(&self, last_written: Ts) -> Vec<Alarm> {
        let all = [
            self.machine_alarm(),
            self.step_alarm(),
            self.dates_alarm(last_written),
        ];
        all.into_iter().flatten().collect()
    }

    pub(super) fn machine_alarm(&self) -> Option<Alarm> {
        let vote = lock(&self.discipline).vote;
        let ahead_us = self.wall().offset_us(self.now());
        let text = match vote {
            Vote::Disputed { .. } => format!(
                "this machine's clock differs from another one, and no majority tells which is right: {PAUSED}"
            ),
            Vote::Verified if ahead_us.saturating_abs() > micros(AGREEMENT) => {
                let side = if ahead_us > 0 { "ahead of" } else { "behind" };
                let seconds = ahead_us.unsigned_abs() as f64 / 1e6;
                format!("this machine's clock is {seconds:.1} s {side} the node's time: correct it")
            }
            Vote::Verified | Vote::Unopposed => return None,
        };
        Some(Alarm::new(AlarmKind::Clock, text))
    }

    fn step_alarm(&self) -> Option<Alarm> {
        let steps = Some(lock(&self.discipline).steps).filter(|steps| steps.sum_us > 0)?;
        let length = |us: i64| duration(us.unsigned_abs() / 1_000_000);
        let (cause, end) = match steps.pause_left_us() {
            Some(us) => ("", format!("for {}, or ", length(us))),
            None => (" or the node was off that long,", String::new()),
        };
        let text = format!(
            "this machine's clock has jumped {} forward,{cause} and no other machine confirms the time: {PAUSED} {end}\
             until you confirm it",
            length(steps.sum_us)
        );
        let fix = format!("{CHECK_CLOCK}\nchat machine confirm-time     # if the clock is right");
        Some(Alarm::new(AlarmKind::Clock, text).with_fix(fix))
    }

    fn dates_alarm(&self, last_written: Ts) -> Option<Alarm> {
        let (what, latest) = match self.floor().filter(|floor| *floor > last_written) {
            Some(floor) => ("this node's clock has already shown", floor),
            None => ("the newest message is dated", last_written),
        };
        is_future(latest, self.now()).then(|| {
            let date = latest.format(&TimeZone::UTC, "%Y-%m-%d %H:%M UTC");
            let text = format!(
                "{what} {date}, so a clock was ahead or is now behind: until that time, new \
                 messages get the same date, which keeps them in order"
            );
            let fix = format!("{CHECK_CLOCK}\nif it is right, wait, or follow \"Correct a wrong clock\" in BACKUP.md");
            Alarm::new(AlarmKind::Clock, text).with_fix(fix)
        })
    }
}
