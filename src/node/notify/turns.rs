//! Decides when this node sends a round of an urgent message, or a reminder. It does no I/O and reads no clock.
//!
//! All nodes know when such a thing is due. Those that are up take turns, and each sends unless a register says that
//! another has. So a dead node only delays it, and a partition may double it.

use std::time::Duration;

use chat_protocol::Ts;

use super::Waits;

/// An urgent message is sent this often at most.
const ROUNDS: u32 = 12;

/// A node's place among the nodes that are up.
#[derive(Clone, Copy)]
pub(crate) struct Turn {
    pub place: u32,
    pub waits: Waits,
}

impl Turn {
    pub(crate) fn has_come(self, due: Ts, now: Ts) -> bool {
        now >= after(due, self.waits.turn * self.place)
    }

    /// Returns the round that this node sends now to a target which has got so many.
    pub(crate) fn round_to_send(self, since: Ts, got: u32, now: Ts) -> Option<u32> {
        let round = round_at(since, self.waits, now)?;
        (got <= round && self.has_come(after(since, self.waits.urgent * round), now))
            .then_some(round)
    }
}

/// Returns the round of a message that has become urgent at `since`; `None` after the last one.
pub(crate) fn round_at(since: Ts, waits: Waits, now: Ts) -> Option<u32> {
    let round = (now.0 - since.0).max(0) / (waits.urgent.as_micros() as i64).max(1);
    u32::try_from(round).ok().filter(|round| *round < ROUNDS)
}

pub(crate) fn end_of_rounds(since: Ts, waits: Waits) -> Ts {
    after(since, waits.urgent * ROUNDS)
}

fn after(time: Ts, wait: Duration) -> Ts {
    Ts(time.0.saturating_add(wait.as_micros() as i64))
}

#[cfg(test)]
mod simulation {
    use proptest::prelude::*;

    use super::*;

    const NODES: usize = 3;
    const REMINDER_DUE_S: i64 = 1000;

    /// What a node does during five minutes.
    #[derive(Clone, Copy, Debug, PartialEq)]
    enum State {
        Well,
        Dead,
        /// It can reach the push service, but no other node.
        CutOff,
        /// The others take it for up, but it cannot reach the push service.
        Mute,
    }

    /// The registers, as one node has them.
    #[derive(Clone, Copy, Default)]
    struct Known {
        rounds: u32,
        is_reminded: bool,
    }

    /// Returns the seconds at which each round was sent, and those at which the reminder was.
    fn run(periods: &[[State; NODES]]) -> (Vec<Vec<i64>>, Vec<i64>) {
        let (mut rounds, mut reminders) = (vec![Vec::new(); periods.len()], Vec::new());
        let mut known = [Known::default(); NODES];
        for second in 0..300 * periods.len() as i64 {
            let (states, now) = (periods[second as usize / 300], Ts(second * 1_000_000));
            let linked = Vec::from_iter(
                (0..NODES).filter(|at| matches!(states[*at], State::Well | State::Mute)),
            );
            let merged = Known {
                rounds: linked.iter().map(|at| known[*at].rounds).max().unwrap_or(0),
                is_reminded: linked.iter().any(|at| known[*at].is_reminded),
            };
            linked.iter().for_each(|at| known[*at] = merged);
            for at in (0..NODES).filter(|at| matches!(states[*at], State::Well | State::CutOff)) {
                let place = linked.iter().position(|other| *other == at).unwrap_or(0) as u32;
                let turn = Turn {
                    place,
                    waits: Waits::default(),
                };
                if let Some(round) = turn.round_to_send(Ts(0), known[at].rounds, now) {
                    rounds[round as usize].push(second);
                    known[at].rounds = round + 1;
                }
                if !known[at].is_reminded && turn.has_come(Ts(REMINDER_DUE_S * 1_000_000), now) {
                    reminders.push(second);
                    known[at].is_reminded = true;
                }
            }
        }
        (rounds, reminders)
    }

    proptest! {
        #[test]
        fn each_round_and_a_reminder_come_in_time_while_one_node_can_send_and_twice_only_across_a_cut(
            periods in prop::collection::vec(
                prop::array::uniform3(prop::sample::select(&[State::Well, State::Well, State::Dead, State::CutOff, State::Mute][..])),
                ROUNDS as usize + 2,
            ),
        ) {
            let (rounds, reminders) = run(&periods);
            let senders = |states: &[State; NODES]| {
                usize::from(states.contains(&State::Well)) + states.iter().filter(|it| **it == State::CutOff).count()
            };
            for (round, (sent, states)) in rounds.iter().zip(&periods).enumerate() {
                prop_assert_eq!(sent.len(), if round < ROUNDS as usize { senders(states) } else { 0 });
                prop_assert!(sent.iter().all(|second| second - 300 * round as i64 <= 20));
            }
            prop_assert!(reminders.iter().all(|second| *second >= REMINDER_DUE_S));
            if senders(&periods[REMINDER_DUE_S as usize / 300]) > 0 {
                prop_assert!(reminders.first().is_some_and(|second| *second <= REMINDER_DUE_S + 20));
            }
        }
    }
}
