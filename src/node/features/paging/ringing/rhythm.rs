//! The rounds of a page: one every five minutes in its first hour, and then one every half hour.

use std::time::Duration;

use chat_protocol::Ts;
use chat_protocol::requests::URGENT_ROUNDS;

use crate::features::notifications::Waits;

/// A round after the first hour is as long as this many of the first hour.
const SLOWDOWN: u32 = 6;

/// Returns the round of a page that has begun at `since`, from 0.
pub(crate) fn round_at(since: Ts, waits: Waits, now: Ts) -> u32 {
    let short_rounds = now.since(since).as_micros() / waits.urgent.as_micros().max(1);
    let short_rounds = u32::try_from(short_rounds).unwrap_or(u32::MAX);
    match short_rounds.checked_sub(URGENT_ROUNDS) {
        Some(later) => URGENT_ROUNDS + later / SLOWDOWN,
        None => short_rounds,
    }
}

pub(crate) fn start_of_round(since: Ts, waits: Waits, round: u32) -> Ts {
    let short = round.min(URGENT_ROUNDS);
    let long = round - short;
    since + waits.urgent * short + long_round(waits) * long
}

pub(crate) fn end_of_first_hour(since: Ts, waits: Waits) -> Ts {
    start_of_round(since, waits, URGENT_ROUNDS)
}

pub(super) fn long_round(waits: Waits) -> Duration {
    waits.urgent * SLOWDOWN
}

#[cfg(test)]
mod tests {
    use chat_protocol::time::MINUTE;

    use super::*;

    #[test]
    fn rounds_take_five_minutes_for_an_hour_and_then_half_an_hour() {
        let waits = Waits::default();
        let three_years = 3 * 365 * 24 * 60;
        for (round, minute) in [(1, 5), (12, 60), (13, 90), (52_570, three_years)] {
            let start = Ts(0) + minute * MINUTE;
            assert_eq!(start_of_round(Ts(0), waits, round), start);
            assert_eq!(round_at(Ts(0), waits, start), round);
            assert_eq!(round_at(Ts(0), waits, start.just_before()), round - 1);
        }
    }
}
