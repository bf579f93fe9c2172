//! Decides which of an app's connections gets its events.
//!
//! A connection keeps its turn until it closes or falls silent, also if its bridge moves to another node. Only that bridge
//! knows of the newest confirmations. A free turn goes to the node that leads the job order of all nodes with a waiting
//! connection, for the one that has waited longest there.

use std::time::Duration;

use chat_protocol::health::AppConnection;
use chat_protocol::requests::TurnState;
use chat_protocol::time::SteadyTime;
use chat_protocol::{Ts, Uid};

use crate::job_order::{Candidate, Candidates, JobOrder, Order};

/// A connection that has not asked for this long is gone. A bridge needs five seconds to notice a silent node.
const SILENCE_MAX: Duration = Duration::from_secs(10);

/// The time in which the other nodes hear of a new connection, and answer with what they know.
const SETTLE: Duration = Duration::from_secs(1);

/// Further connections wait without being recorded.
const CONNECTIONS_MAX: usize = 100;

/// In the order of their arrival.
#[derive(Default)]
pub(crate) struct Connections(Vec<Known>);

struct Known {
    connection: AppConnection,
    /// When it came to its present node.
    arrived_at: SteadyTime,
    heard_at: SteadyTime,
}

impl Connections {
    /// Returns the state of a connection that asks this node. `nodes` is `None` if the chat has no other node.
    pub(crate) fn ask(
        &mut self,
        app: &Uid,
        mut asking: AppConnection,
        nodes: Option<&Candidates>,
        now: SteadyTime,
    ) -> TurnState {
        self.0.retain(|known| known.is_alive(now));
        let is_known = self.0.iter().any(|known| known.connection.id == asking.id);
        let rival = self
            .with_state(TurnState::Active)
            .filter(|connection| !connection.node.is_empty())
            .map(|connection| connection.id.as_str())
            .filter(|id| *id != asking.id.as_str())
            .min();
        let is_free = self.active(now).is_none();
        // A connection that was silent has lost its turn. After a partition, the smaller id keeps it.
        if asking.state == TurnState::Active
            && rival.is_some_and(|id| !is_known || id < asking.id.as_str())
        {
            asking.state = TurnState::Closed;
        }
        self.hear(asking.clone(), now);
        let is_next = is_free && self.is_next(app, &asking, nodes);
        let Some(known) = self
            .0
            .iter_mut()
            .find(|known| known.connection.id == asking.id)
        else {
            return asking.state;
        };
        if is_next && (nodes.is_none() || known.arrived_at + SETTLE <= now) {
            known.connection.state = TurnState::Active;
        }
        known.connection.state
    }

    /// Returns whether the connection is new at its node.
    pub(super) fn hear(&mut self, connection: AppConnection, now: SteadyTime) -> bool {
        self.0.retain(|known| known.is_alive(now));
        let Some(known) = self
            .0
            .iter_mut()
            .find(|known| known.connection.id == connection.id)
        else {
            let fits = self.0.len() < CONNECTIONS_MAX;
            self.0.extend(fits.then_some(Known {
                connection,
                arrived_at: now,
                heard_at: now,
            }));
            return fits;
        };
        let has_moved = known.connection.node != connection.node;
        if has_moved {
            known.connection.node = connection.node;
            known.arrived_at = now;
        }
        known.connection.state = known.connection.state.max(connection.state);
        known.heard_at = now;
        has_moved
    }

    pub(crate) fn active(&self, now: SteadyTime) -> Option<&AppConnection> {
        let mut alive = self
            .0
            .iter()
            .filter(|known| known.is_alive(now))
            .map(|known| &known.connection);
        alive.rfind(|connection| connection.state == TurnState::Active)
    }

    fn is_next(&self, app: &Uid, asking: &AppConnection, nodes: Option<&Candidates>) -> bool {
        let waiting = || self.with_state(TurnState::Waiting);
        if waiting()
            .find(|connection| connection.node == asking.node)
            .is_none_or(|first| first.id != asking.id)
        {
            return false;
        }
        let candidate = |name: &String| {
            nodes
                .and_then(|all| all.get(name).copied())
                .unwrap_or(Candidate::FIT)
        };
        // The leader does not depend on the time.
        let any_time = Ts::default();
        let mut job_order = JobOrder::new(&asking.node, Duration::ZERO, any_time);
        job_order.observe(
            waiting()
                .map(|connection| (connection.node.clone(), candidate(&connection.node)))
                .collect(),
            any_time,
        );
        job_order.leads(Order::ForUser(app))
    }

    fn with_state(&self, state: TurnState) -> impl Iterator<Item = &AppConnection> {
        self.0
            .iter()
            .map(|known| &known.connection)
            .filter(move |connection| connection.state == state)
    }
}

impl Known {
    fn is_alive(&self, now: SteadyTime) -> bool {
        now < self.heard_at + SILENCE_MAX
    }
}
