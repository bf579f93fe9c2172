//! Tells the operator what is wrong with the time, and blames a clock only if a majority contradicts it.

use chat_common::lock::lock;
use chat_protocol::health::{Alarm, AlarmKind};
use chat_protocol::{Ts, TsExt};
use jiff::tz::TimeZone;

use super::{AGREEMENT_US, NodeClock, is_future};
use crate::store::Clock;

const CHECK_CLOCK: &str = "date -u     # on that machine, shows its clock\n\
    timedatectl set-ntp true     # if the clock is wrong";

impl NodeClock {
    /// `last_written` is the time of this node's last event.
    pub(crate) fn alarms(&self, last_written: Ts) -> Vec<Alarm> {
        let all = [
            self.difference_alarm(),
            self.step_alarm(),
            self.dates_alarm(last_written),
        ];
        all.into_iter().flatten().collect()
    }

    pub(super) fn difference_alarm(&self) -> Option<Alarm> {
        let discipline = lock(&self.discipline);
        let ahead_us = self.wall_us() - self.now().0;
        if ahead_us.abs() <= AGREEMENT_US {
            return None;
        }
        let side = if ahead_us > 0 { "ahead of" } else { "behind" };
        let seconds = ahead_us.unsigned_abs() as f64 / 1e6;
        let alarm = |why: &str| {
            let text =
                format!("this machine's clock is {seconds:.1} s {side} the node's time: {why}");
            Alarm::new(AlarmKind::Clock, text)
        };
        Some(
            if discipline.is_step_pending() || discipline.clock_count() == 1 {
                alarm("it has just been set, and counts after half a minute").with_fix(CHECK_CLOCK)
            } else if discipline.has_majority() {
                alarm("correct it")
            } else {
                alarm("of two nodes' clocks the earlier one counts, and either may be wrong").with_fix(
                "date -u     # on both machines, shows which clock is wrong\n\
                 timedatectl set-ntp true     # on the machine with the wrong clock\n\
                 systemctl restart chat-node     # on the remaining machine, if the wrong one is gone",
            )
            },
        )
    }

    fn step_alarm(&self) -> Option<Alarm> {
        let seconds = lock(&self.discipline).held_back_us() / 1_000_000;
        (seconds > 0).then(|| {
            let text = format!(
                "this machine's clock has jumped {seconds} s forward, and no other machine confirms that: messages and \
                 notifications use the new time, but retention, end dates and the expiry of sign-ins keep the old time"
            );
            let fix = format!("{CHECK_CLOCK}\nsystemctl restart chat-node     # only if the clock is right, confirms it");
            Alarm::new(AlarmKind::Clock, text).with_fix(fix)
        })
    }

    fn dates_alarm(&self, last_written: Ts) -> Option<Alarm> {
        is_future(last_written, self.now()).then(|| {
            let date = last_written.format(&TimeZone::UTC, "%Y-%m-%d %H:%M UTC");
            let text = format!(
                "the newest message is dated {date}, so a clock was ahead or is now behind: until that time, new \
                 messages get the same date, which keeps them in order"
            );
            let fix = format!("{CHECK_CLOCK}\nif it is right, wait, or follow \"Correct a wrong clock\" in reference/REPAIR.md");
            Alarm::new(AlarmKind::Clock, text).with_fix(fix)
        })
    }
}
