//! Chooses the machine for a transfer, and gives it up for another.

use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use chat_common::dial::Race;

use super::{BytesDone, FileServers, Transfer, TransferError};
use crate::bridge_stream::{check_proof, is_bridge};
use crate::dialing::{self, Purpose, Route, attempt};
use crate::files::{FileConnection, FilesError};
use crate::node_stream::Expectations;
use crate::ssh_bridge::SshBridge;

/// The head start of each machine of a name. It is long, because the first is that of the session, and so the fittest.
const HEAD_START: Duration = Duration::from_secs(2);

/// A transfer ends if no byte moves for this long. That includes the time in which nodes copy the file.
const STALL_MAX: Duration = Duration::from_secs(120);
const STALL_CHECK_INTERVAL: Duration = Duration::from_secs(2);

/// A transfer that stands still leaves its machine after this many checks in a row have found a better one.
const CHECKS_BEFORE_LEAVING: u32 = 2;

impl FileServers {
    /// Runs a transfer with one machine after the other, until it succeeds or fails for good.
    pub(super) async fn try_each<T: Transfer>(
        &self,
        transfer: &mut T,
        done: &BytesDone,
    ) -> Result<T::Output, TransferError> {
        let mut errors = Vec::new();
        for address in &self.addresses {
            let mut routes = routes_to(address).await.unwrap_or_else(|error| {
                errors.push(unreachable(address, error.into()));
                Vec::new()
            });
            while let Some((route, connection)) =
                self.open_any(address, &mut routes, &mut errors).await
            {
                let outcome = tokio::select! {
                    outcome = transfer.attempt(self, connection) => outcome,
                    () = self.stall(address, route, done) => Err(TransferError::broken("the transfer has stalled")),
                };
                match outcome {
                    Ok(_) | Err(TransferError::Final(_)) => return outcome,
                    Err(error) => errors.push(error),
                }
            }
        }
        let first = errors.into_iter().next();
        Err(first.unwrap_or_else(|| TransferError::broken("the host has no address")))
    }

    /// Races the machines, and takes the winner out of `routes`.
    async fn open_any(
        &self,
        address: &str,
        routes: &mut Vec<Option<Route>>,
        errors: &mut Vec<TransferError>,
    ) -> Option<(Option<Route>, FileConnection)> {
        let mut attempts = Vec::new();
        for (at, route) in routes.iter().enumerate() {
            let peer = route.as_ref().map(|route| route.peer);
            attempts.push(async move {
                let opened = match peer {
                    None => FileConnection::to_ssh_bridge().await,
                    Some(peer) if is_bridge(address) => {
                        check_proof(address, peer, &self.token).await?;
                        FileConnection::to_bridge(address, peer).await
                    }
                    Some(peer) => {
                        FileConnection::to_node(&peer.to_string(), self.key.as_deref(), None).await
                    }
                };
                opened.map(|connection| (at, connection))
            });
        }
        let mut race = Race::new(attempts, HEAD_START);
        loop {
            match race.next_outcome().await? {
                Ok((at, connection)) => return Some((routes.remove(at), connection)),
                Err(error) => errors.push(unreachable(address, error)),
            }
        }
    }

    /// Returns once no byte has moved for too long, or sooner if the machine is at fault and another is not.
    async fn stall(&self, address: &str, route: Option<Route>, done: &AtomicU64) {
        let mut last = 0;
        let mut moved_at = Instant::now();
        let mut checks = 0;
        while moved_at.elapsed() < STALL_MAX && checks < CHECKS_BEFORE_LEAVING {
            tokio::time::sleep(STALL_CHECK_INTERVAL).await;
            let done = done.load(Ordering::Relaxed);
            if done != last {
                last = done;
                moved_at = Instant::now();
                checks = 0;
            } else if let Some(route) = &route
                && self.has_better_than(address, route).await
            {
                checks += 1;
            } else {
                checks = 0;
            }
        }
    }

    async fn has_better_than(&self, address: &str, route: &Route) -> bool {
        if self.addresses.len() == 1 && route.host.addresses.len() == 1 {
            return false;
        }
        let expected = Expectations::none(address);
        let own = attempt::at(route.clone(), &expected, Purpose::Comparison).await;
        if own.is_ok_and(|own| own.fitness.stores()) {
            return false;
        }
        let chat = self.key.as_deref().unwrap_or(address);
        let best = dialing::fittest_of(&self.addresses, &expected, Some(chat), None).await;
        let best = best
            .filter(|best| best.fitness.stores())
            .and_then(|best| best.route);
        best.is_some_and(|best| best.peer != route.peer)
    }
}

/// `None` stands for the bridge of an SSH session.
async fn routes_to(address: &str) -> std::io::Result<Vec<Option<Route>>> {
    if SshBridge::of_process().is_some() {
        return Ok(vec![None]);
    }
    let host = dialing::resolve(address).await?;
    Ok(Route::all(&host).into_iter().map(Some).collect())
}

fn unreachable(address: &str, error: FilesError) -> TransferError {
    TransferError::broken(format!("{address}: {error}"))
}
