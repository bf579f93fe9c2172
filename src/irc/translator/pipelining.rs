//! Sends the lines of a paste to the node together, so that one commit stores them, and readers get them in one write.
//!
//! If the node refused one of them for its rate and took the next, their order would change. So messages go ahead only
//! while the node's limit is sure to allow them. The strictest limit is assumed until the node has told its own.

use std::time::{Duration, Instant};

use chat_protocol::{Text, request};

use super::Translator;
use super::sending::{Outgoing, is_nickserv};
use crate::line::Command;

/// Maximum messages that wait for their acknowledgements; half of what the switchboard takes from a session.
const IN_FLIGHT_MAX: usize = 32;

/// A node takes as many writes at once as its rate allows in this time.
const BURST: Duration = Duration::from_secs(4);

/// The time between two writes at `--rate 1`, the strictest limit.
const SLOWEST_INTERVAL: Duration = Duration::from_secs(1);

/// Follows the node's rate limit for this session.
pub(super) struct Pace {
    limit: Limit,
    /// The node allows a whole burst again at this time, or earlier.
    rested_at: Instant,
    pub(super) is_last_request_a_message: bool,
}

#[derive(Clone, Copy, PartialEq)]
enum Limit {
    Unknown,
    /// The node was asked.
    Asked,
    /// Writes in a second; 0 without a limit.
    Told(u32),
}

impl Pace {
    pub(super) fn new(now: Instant) -> Pace {
        Pace {
            limit: Limit::Unknown,
            rested_at: now,
            is_last_request_a_message: false,
        }
    }

    pub(super) fn learn(&mut self, rate: Option<u32>, now: Instant) {
        if let (Limit::Asked, Some(rate)) = (self.limit, rate) {
            let used = self.used(now).checked_div(rate).unwrap_or_default();
            self.limit = Limit::Told(rate);
            self.rested_at = now + used;
        }
    }

    /// Begins anew at another node, which may have another limit.
    pub(super) fn forget(&mut self, now: Instant) {
        self.limit = Limit::Unknown;
        self.rested_at = now + BURST;
    }

    fn interval(&self) -> Duration {
        match self.limit {
            Limit::Told(rate) => SLOWEST_INTERVAL.checked_div(rate).unwrap_or_default(),
            Limit::Unknown | Limit::Asked => SLOWEST_INTERVAL,
        }
    }

    fn used(&self, now: Instant) -> Duration {
        self.rested_at.saturating_duration_since(now)
    }

    fn allows_another(&self, in_flight: usize, now: Instant) -> bool {
        self.is_last_request_a_message
            && in_flight < IN_FLIGHT_MAX
            && self.used(now) + self.interval() * (in_flight as u32 + 1) <= BURST
    }
}

impl Translator {
    /// Counts a write at the time of its answer, which is the latest at which the node can have counted it. Only a client
    /// that writes fast costs the question for the limit.
    pub(super) fn note_write(&mut self) {
        let pace = &mut self.pace;
        let now = self.now.instant;
        pace.rested_at = now + (pace.used(now) + pace.interval());
        if pace.limit == Limit::Unknown && pace.used(now) + SLOWEST_INTERVAL > BURST {
            pace.limit = Limit::Asked;
            self.send_unanswered(request::NodeState {});
        }
    }

    /// Sends the messages that follow the one that has just been sent.
    pub(super) fn send_ahead(&mut self) {
        let now = self.now.instant;
        while self.steps.is_empty()
            && !self.out.is_labeled()
            && let Some(in_flight) = self.requests.count_made_at(now)
            && self.pace.allows_another(in_flight, now)
            && let Some(command) = self.next_command()
        {
            let Some(outgoing) = self.plain_message(&command) else {
                self.next = Some(Box::new(command));
                return;
            };
            self.send_message(command.param(0).to_owned(), outgoing);
        }
    }

    /// Returns the command's message if only the node can answer it, so that no reply overtakes an earlier one.
    fn plain_message(&self, command: &Command) -> Option<Outgoing> {
        let is_plain = matches!(&*command.name, "PRIVMSG" | "NOTICE")
            && !is_nickserv(command.param(0))
            && command.fault.is_none()
            && command.tag("label").is_none()
            && command.tag("batch").is_none();
        self.reachable_room(command.param(0)).filter(|_| is_plain)?;
        let outgoing = Outgoing::of(command);
        Text::parse(&outgoing.convert()?.1).ok().map(|_| outgoing)
    }
}
