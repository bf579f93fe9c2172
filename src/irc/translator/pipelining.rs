//! Sends the lines of a paste to the node together, so that one commit stores them, and readers get them in one write.
//!
//! If the node refused one of them for its rate and took the next, their order would change. So messages go ahead only
//! while the default limit allows them, or once the node has shown that it has none; and never again after a refusal.
//! A node does not tell its limit, so another `--rate` leaves that chance for the first refusal of a connection.

use std::time::{Duration, Instant};

use chat_protocol::requests::{AnyRequest, Rate};
use chat_protocol::{ClientFrame, Text};

use super::Translator;
use super::sending::{Outgoing, is_nickserv};
use crate::line::Command;

/// Maximum messages that wait for their acknowledgements; half of what the switchboard takes from a session.
const IN_FLIGHT_MAX: usize = 32;

/// A node's usual limit: a write every 200 ms, and 20 at once. A few are left for differences between the clocks.
const WRITE_INTERVAL: Duration = Duration::from_millis(200);
const BURST: u32 = 20;
const SAFE_BURST: u32 = 16;

/// Follows the node's rate limit for this session.
pub(super) struct Pace {
    limit: Limit,
    is_last_request_a_message: bool,
}

enum Limit {
    /// The default limit is assumed. It will allow a whole burst again at this time.
    Assumed(Instant),
    /// The node has taken far more than the default limit allows.
    Lifted,
    Reached,
}

impl Pace {
    pub(super) fn new(now: Instant) -> Pace {
        Pace {
            limit: Limit::Assumed(now),
            is_last_request_a_message: false,
        }
    }

    pub(super) fn note_request(&mut self, request: &AnyRequest, now: Instant) {
        self.is_last_request_a_message =
            matches!(request, AnyRequest::Released(ClientFrame::Send { .. }));
        if let (Rate::Write, Limit::Assumed(rested_at)) = (request.rule().rate, &mut self.limit) {
            *rested_at = now.max(*rested_at) + WRITE_INTERVAL;
            if *rested_at > now + WRITE_INTERVAL * 2 * BURST {
                self.limit = Limit::Lifted;
            }
        }
    }

    pub(super) fn note_refusal(&mut self) {
        self.limit = Limit::Reached;
    }

    fn allows_another(&self, now: Instant) -> bool {
        self.is_last_request_a_message
            && match self.limit {
                Limit::Assumed(rested_at) => rested_at < now + WRITE_INTERVAL * SAFE_BURST,
                Limit::Lifted => true,
                Limit::Reached => false,
            }
    }
}

impl Translator {
    /// Sends the messages that follow the one that has just been sent.
    pub(super) fn send_ahead(&mut self) {
        let now = self.now.instant;
        while self.steps.is_empty()
            && !self.out.is_labeled()
            && self.pace.allows_another(now)
            && self
                .requests
                .count_made_at(now)
                .is_some_and(|count| count < IN_FLIGHT_MAX)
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
