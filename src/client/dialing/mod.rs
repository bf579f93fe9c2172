//! Finds the fittest server that the client can reach.
//!
//! A machine may accept connections and still be useless: its bridge is frozen, has no node or shows a bad certificate,
//! or its node is not fit. So the machines behind a name race up to the point where the client could sign in. The first
//! fit one wins; if none is fit, the fittest does. The same race serves a new connection and the search for a better one.
//!
//! Dialing sends no secret, and never moves the client to another chat. A server whose version is too old fails like one
//! that is down, so the client goes on to the next.

pub(crate) mod attempt;
mod progress;

use std::io;
use std::net::SocketAddr;
use std::time::Duration;

use chat_common::dial::{ATTEMPT_DELAY, Race, is_loopback};
use chat_common::resolver::{self, Resolved};
use chat_protocol::health::Fitness;
use tokio::time::{Instant, timeout_at};
use url::Url;

pub(crate) use self::progress::{Progress, Watched};
use crate::bridge_stream::{host_of, is_bridge};
use crate::connection::describe_io_error;
use crate::machine::{NODES_MAX, is_reachable};
use crate::node_stream::{Expectations, NodeStream};
use crate::ssh_bridge::SshBridge;

/// Once a server that can store has answered, fitter ones get this long, plus the time that it has taken. So dead
/// machines do not keep the users of a lone survivor waiting.
const GRACE: Duration = Duration::from_millis(1500);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Purpose {
    /// A question without secrets, which any server with a node can answer.
    Query,
    Session,
    /// A session at a bridge whose name has one machine. Its fitness decides nothing, so the sign-in does not wait for it.
    SessionWithoutChoice,
    /// The client compares the server's fitness with another's, and needs no list of its nodes.
    Comparison,
}

/// A server that has answered, with the open connection.
pub(crate) struct Candidate {
    /// The address as the user or a node has given it.
    pub address: String,
    /// `None` in an SSH session.
    pub route: Option<Route>,
    /// The server's first line is still to be read from it.
    pub stream: NodeStream,
    /// Equal for servers that may see the same token: the nodes' key, or a bridge's address.
    pub chat: Option<String>,
    /// The lowest if the first line is no greeting. The reader of that line can say why. For
    /// [`Purpose::SessionWithoutChoice`], the server's own word follows that line.
    pub fitness: Fitness,
    /// The other nodes, if this node is not fit.
    listed_nodes: Vec<String>,
}

/// One of the machines behind a name.
#[derive(Clone)]
pub struct Route {
    pub peer: SocketAddr,
    pub(crate) host: Resolved,
}

impl Route {
    pub(crate) fn all(host: &Resolved) -> Vec<Route> {
        let route = |&peer| Route {
            peer,
            host: host.clone(),
        };
        host.addresses.iter().map(route).collect()
    }
}

/// Connects to `expected.address`. If that server is not fit, prefers a fitter one among `others` and the nodes that it
/// lists. `stays_here` is as in [`Options`](crate::Options).
pub(crate) async fn connect(
    expected: Expectations,
    mut others: Vec<String>,
    stays_here: bool,
) -> io::Result<Candidate> {
    let began = Instant::now();
    let first = fittest_at(&expected, Purpose::Session).await?;
    if first.fitness == Fitness::Fit {
        return Ok(first);
    }
    let is_here = is_loopback(&first.address);
    for listed in first.listed_nodes.iter().take(NODES_MAX) {
        let is_allowed = !(stays_here && is_here) || is_loopback(listed);
        if is_reachable(listed, is_here) && is_allowed && !others.contains(listed) {
            others.push(listed.clone());
        }
    }
    others.retain(|other| *other != first.address);
    let chat = first.chat.clone();
    let deadline = grace_after(&first, began);
    let best = fittest_of(&others, &expected, chat.as_deref(), deadline).await;
    Ok(best
        .filter(|best| best.fitness > first.fitness)
        .unwrap_or(first))
}

/// Holds the sentence of [`check_server`](chat_protocol::version::check_server).
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub(crate) struct TooOld(pub String);

pub(crate) fn is_too_old(error: &io::Error) -> bool {
    error.get_ref().is_some_and(|cause| cause.is::<TooOld>())
}

/// Returns the fittest server of `chat` that answers at any of the addresses by the deadline.
pub(crate) async fn fittest_of(
    addresses: &[String],
    expected: &Expectations,
    chat: Option<&str>,
    deadline: Option<Instant>,
) -> Option<Candidate> {
    let chat = chat?;
    let mut attempts = Vec::new();
    for address in addresses {
        if address == chat || !(is_bridge(address) || is_bridge(chat)) {
            attempts.push(async move {
                match fittest_at(&expected.at(address), Purpose::Comparison).await {
                    Ok(found) if found.chat.as_deref() == Some(chat) => Ok(found),
                    Ok(_) | Err(_) => Err(()),
                }
            });
        }
    }
    fittest(attempts, deadline).await.ok()
}

/// Returns the fittest of the machines behind `expected.address`.
pub(crate) async fn fittest_at(expected: &Expectations, purpose: Purpose) -> io::Result<Candidate> {
    if let Some(bridge) = SshBridge::of_process() {
        return attempt::at_ssh_bridge(bridge, &expected.address, purpose).await;
    }
    let host = resolve(&expected.address).await?;
    let error = match race_machines(&host, expected, purpose).await {
        Err(error) if host.is_remembered() && !is_too_old(&error) => error,
        outcome => return outcome,
    };
    match host.wait_for_dns().await {
        Ok(host) => race_machines(&host, expected, purpose).await,
        Err(_) => Err(io::Error::other(format!(
            "the name cannot be looked up (DNS), and its last known addresses fail: {}",
            describe_io_error(&error)
        ))),
    }
}

/// Looks up a node's `host:port`, or a bridge's URL.
pub(crate) async fn resolve(address: &str) -> io::Result<Resolved> {
    if !is_bridge(address) {
        return resolver::resolve_address(address).await;
    }
    let url = Url::parse(address).map_err(io::Error::other)?;
    resolver::resolve(
        host_of(&url),
        url.port_or_known_default().unwrap_or_default(),
    )
    .await
}

async fn race_machines(
    host: &Resolved,
    expected: &Expectations,
    purpose: Purpose,
) -> io::Result<Candidate> {
    // A node may list fitter ones, but a client never leaves the address of a bridge.
    let has_choice = host.addresses.len() > 1 || !is_bridge(&expected.address);
    let purpose = match purpose {
        Purpose::Session if !has_choice => Purpose::SessionWithoutChoice,
        purpose => purpose,
    };
    let mut attempts = Vec::new();
    for route in Route::all(host) {
        let peer = route.peer;
        let attempt = attempt::at(route, expected, purpose);
        attempts.push(async move { attempt.await.map_err(|error| (peer, error)) });
    }
    fittest(attempts, None).await.map_err(combine_errors)
}

/// Races the attempts. Of equally fit servers, the one that has answered first wins.
async fn fittest<E>(
    attempts: Vec<impl Future<Output = Result<Candidate, E>>>,
    mut deadline: Option<Instant>,
) -> Result<Candidate, Vec<E>> {
    let began = Instant::now();
    let mut race = Race::new(attempts, ATTEMPT_DELAY);
    let mut best = None::<Candidate>;
    let mut errors = Vec::new();
    loop {
        let ended = match deadline {
            Some(deadline) => timeout_at(deadline, race.next_outcome())
                .await
                .ok()
                .flatten(),
            None => race.next_outcome().await,
        };
        match ended {
            Some(Ok(found)) if found.fitness == Fitness::Fit => return Ok(found),
            Some(Ok(found)) => {
                deadline = deadline.or(grace_after(&found, began));
                best = best
                    .filter(|best| best.fitness >= found.fitness)
                    .or(Some(found));
            }
            Some(Err(error)) => errors.push(error),
            None => return best.ok_or(errors),
        }
    }
}

fn grace_after(found: &Candidate, began: Instant) -> Option<Instant> {
    found
        .fitness
        .stores()
        .then(|| Instant::now() + GRACE + began.elapsed())
}

/// Names each machine, unless all have failed for the same reason.
fn combine_errors(mut errors: Vec<(SocketAddr, io::Error)>) -> io::Error {
    if let Some(at) = errors.iter().position(|(_, error)| is_too_old(error)) {
        return errors.swap_remove(at).1;
    }
    // A network without IPv6 is no news, and neither is a server on this machine that listens on IPv4 only.
    let is_news = |(peer, error): &(SocketAddr, io::Error)| match error.kind() {
        io::ErrorKind::NetworkUnreachable | io::ErrorKind::AddrNotAvailable => peer.is_ipv4(),
        io::ErrorKind::ConnectionRefused => peer.is_ipv4() || !peer.ip().is_loopback(),
        _ => true,
    };
    if errors.iter().any(is_news) {
        errors.retain(is_news);
    }
    if errors
        .windows(2)
        .all(|pair| pair[0].1.to_string() == pair[1].1.to_string())
    {
        let last = errors.pop().map(|(_, error)| error);
        return last.unwrap_or_else(|| io::Error::other("the host has no address"));
    }
    errors.sort_by_key(|(peer, _)| *peer);
    let each = errors
        .iter()
        .map(|(peer, error)| format!("at {}, {}", peer.ip(), describe_io_error(error)));
    io::Error::other(Vec::from_iter(each).join("; "))
}
