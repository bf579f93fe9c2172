//! Decides when the client leaves a server that still answers.
//!
//! While its server is not fit, the client keeps the connection and looks for a strictly fitter one. It moves only if a
//! second look confirms the first, because machines that are equally slow stall within a moment of each other.

use std::time::Duration;

use chat_protocol::ServerFrame;
use chat_protocol::health::Fitness;

use super::{ClientPhase, Machine};
use crate::bridge_stream::NO_NODE;
use crate::event::{ClientEvent, Effect, Reached, Scouting};

/// Milliseconds between the look that finds a fitter server and the look that confirms it.
pub(super) const CONFIRM_AFTER_MS: u64 = 2_000;

/// Milliseconds between two looks that find nothing. The pause doubles from the minimum to the maximum.
const LOOK_PAUSE_MIN_MS: u64 = 2_000;
pub(super) const LOOK_PAUSE_MAX_MS: u64 = 15_000;

/// The fitness of the connected server, and the search for a fitter one.
#[derive(Debug)]
pub(super) struct ServerState {
    pub fitness: Fitness,
    /// How many IP addresses the server's name has.
    pub machines: usize,
    /// The fitness that the application shows.
    told: Fitness,
    search: Search,
    pause_ms: u64,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Search {
    Idle,
    Due { at_ms: u64, look: Scouting },
    Running(Scouting),
}

impl Default for ServerState {
    fn default() -> ServerState {
        ServerState {
            fitness: Fitness::Fit,
            machines: 1,
            told: Fitness::Fit,
            search: Search::Idle,
            pause_ms: LOOK_PAUSE_MIN_MS,
        }
    }
}

impl Machine {
    /// Takes the winner of the race for a new connection, which need not be at the dialed address.
    pub(super) fn reached(&mut self, server: &Reached) {
        self.nodes.select(&server.address);
        self.node_key = None;
        self.phase = ClientPhase::Greeting {
            since_ms: self.now.ms,
        };
        self.server = ServerState {
            fitness: server.fitness,
            machines: server.machines,
            ..ServerState::default()
        };
        if server.fitness != Fitness::Fit {
            self.stay();
        }
    }

    pub(super) fn set_fitness(&mut self, fitness: Fitness) {
        let before = std::mem::replace(&mut self.server.fitness, fitness);
        self.review_unreplicated();
        if fitness > before {
            self.advanced_ms = self.now.ms;
        }
        if fitness == Fitness::Fit {
            self.server.search = Search::Idle;
        } else if fitness < before {
            self.server.pause_ms = LOOK_PAUSE_MIN_MS;
            if let Search::Idle
            | Search::Due {
                look: Scouting::Look,
                ..
            } = self.server.search
            {
                self.plan(Scouting::Look, 0);
            }
        }
        // A server that is cut off acknowledges messages, so the user must know at once. At one that cannot store, the
        // messages wait, and the user hears of it only if the client has to stay.
        if fitness.stores() {
            self.tell_fitness();
        }
    }

    pub(super) fn look_due_ms(&self) -> Option<u64> {
        match self.server.search {
            Search::Due { at_ms, .. } => Some(at_ms),
            Search::Idle | Search::Running(_) => None,
        }
    }

    pub(super) fn look_if_due(&mut self) {
        if let Search::Due { at_ms, look } = self.server.search
            && at_ms <= self.now.ms
        {
            self.server.search = Search::Running(look);
            self.effects.push(Effect::Scout(look));
        }
    }

    /// Handles the result of a look: the fittest server that has answered.
    pub(super) fn scouted(&mut self, best: Option<Reached>) {
        let Search::Running(look) = self.server.search else {
            return;
        };
        match (best.filter(|best| best.fitness > self.server.fitness), look) {
            (None, _) => self.stay(),
            (Some(_), Scouting::Look) => {
                self.plan(Scouting::Confirm, CONFIRM_AFTER_MS);
                // A message that a cut-off server takes now would stay behind there.
                self.outbox.hold_until(self.now.ms + 2 * CONFIRM_AFTER_MS);
            }
            (Some(best), Scouting::Confirm) => self.move_to(best.address),
        }
    }

    fn move_to(&mut self, node: String) {
        let reason = match self.server.fitness {
            Fitness::Stalled => "its disk has stalled",
            Fitness::CannotStore => "it cannot write to its disk",
            Fitness::NoNode => NO_NODE,
            _ => "it is cut off from the other servers",
        };
        self.hang_up();
        let reason = reason.to_owned();
        let retry_in = Duration::ZERO;
        self.emit(ClientEvent::Offline { reason, retry_in });
        self.emit(ClientEvent::Connecting { node, attempt: 1 });
        self.effects.push(Effect::Move);
        self.phase = ClientPhase::Dialing;
    }

    fn stay(&mut self) {
        let pause_ms = self.server.pause_ms;
        self.server.pause_ms = (pause_ms * 2).min(LOOK_PAUSE_MAX_MS);
        // All clients of a server learn of its trouble at the same moment.
        let spread_ms = (self.rng.next_f64() * pause_ms as f64 / 4.0) as u64;
        self.plan(Scouting::Look, pause_ms - spread_ms);
        self.tell_fitness();
    }

    fn plan(&mut self, look: Scouting, after_ms: u64) {
        let at_ms = self.now.ms + after_ms;
        self.server.search = Search::Due { at_ms, look };
    }

    /// Applications count a server as fit from [`ClientEvent::Connecting`] until they are told otherwise.
    fn tell_fitness(&mut self) {
        let state = self.server.fitness;
        if std::mem::replace(&mut self.server.told, state) != state {
            self.emit_frame(ServerFrame::Fitness { state });
        }
    }
}
