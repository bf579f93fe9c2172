//! Looks for a fitter server while the connection stays open. The state machine says when, and whether to move.

use futures_util::future::BoxFuture;

use super::{ClientTask, SocketState};
use crate::bridge_stream::is_bridge;
use crate::dialing::{self, Candidate, Purpose, Route, attempt};
use crate::event::{Input, Reached, Scouting};

#[derive(Default)]
pub(super) struct Scout {
    /// The machine of the current connection, and its [`Candidate::chat`].
    pub route: Option<Route>,
    pub chat: Option<String>,
    pub looking: Option<BoxFuture<'static, Option<Candidate>>>,
    /// Where the last look has found the fittest server.
    best: Option<(String, Route)>,
    /// The connection to that server, while the state machine decides.
    offered: Option<Candidate>,
}

impl Scout {
    /// Waits for the end of the running look; without one it waits forever.
    pub(super) async fn result(&mut self) -> Option<Candidate> {
        let found = match &mut self.looking {
            Some(looking) => looking.await,
            None => std::future::pending().await,
        };
        self.looking = None;
        found
    }
}

impl ClientTask {
    pub(super) fn start_look(&mut self, look: Scouting) {
        let best = self.scout.best.take();
        let chat = self.scout.chat.clone();
        let machines = self
            .scout
            .route
            .as_ref()
            .map(|route| route.host.addresses.len());
        let expected = self.expectations();
        let mut addresses = self.machine.addresses();
        self.scout.looking = Some(Box::pin(async move {
            // An SSH session has no route, and cannot leave its bridge.
            let expected = expected.ok()?;
            let machines = machines?;
            if look == Scouting::Confirm {
                let (address, route) = best?;
                let found = attempt::at(route, &expected.at(&address), Purpose::Comparison).await;
                return found.ok().filter(|found| found.chat == chat);
            }
            // Even a single IP address may be that of a load balancer before several bridges.
            addresses.retain(|address| {
                *address != expected.address || machines > 1 || is_bridge(address)
            });
            dialing::fittest_of(&addresses, &expected, chat.as_deref(), None).await
        }));
    }

    pub(super) async fn finish_look(&mut self, found: Option<Candidate>) -> bool {
        let place = |found: &Candidate| Some((found.address.clone(), found.route.clone()?));
        self.scout.best = found.as_ref().and_then(place);
        let best = found.as_ref().map(describe);
        self.scout.offered = found;
        let goes_on = self.apply_input(Input::Scouted(best)).await;
        self.scout.offered = None;
        goes_on
    }

    pub(super) fn move_to_offered(&mut self) {
        let offered = self.scout.offered.take();
        let offered = offered.ok_or_else(|| std::io::ErrorKind::NotConnected.into());
        self.connection = SocketState::Opening(Box::pin(async { offered }));
    }
}

pub(super) fn describe(server: &Candidate) -> Reached {
    Reached {
        address: server.address.clone(),
        fitness: server.fitness,
        machines: server
            .route
            .as_ref()
            .map_or(1, |route| route.host.addresses.len()),
    }
}
