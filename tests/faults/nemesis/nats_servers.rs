//! Injects faults into the NATS servers. A server keeps nothing on its disk, so killing it and starting it again is the
//! same as cutting its power, or replacing it.

use anyhow::{Result, ensure};
use tokio::time::Instant;

use crate::alarms;
use crate::cluster::Cluster;
use crate::network::{self, NetworkFault, SERVER_HOSTS};

/// The shortest and the longest time that most faults last, in milliseconds.
pub const BRIEFLY_MS: (u64, u64) = (2_000, 8_000);

pub const A_MINUTE_MS: (u64, u64) = (60_000, 60_000);

/// Kills this many servers, and starts them again after a time between the two `away_ms`.
pub async fn kill(
    world: &mut Cluster,
    count: usize,
    away_ms: (u64, u64),
) -> Result<Option<Instant>> {
    let first = random_server(world)?;
    let away: Vec<usize> = (first..first + count)
        .map(|index| index % SERVER_HOSTS.len())
        .collect();
    for &index in &away {
        world.servers[index].process.kill().await?;
        world.log(format!("server    {} is killed", world.servers[index].name));
    }
    world.wait_random(away_ms.0, away_ms.1).await;
    // While one server is left, the nodes move there.
    if count == SERVER_HOSTS.len() {
        alarms::expect(world, 0, &["nats_unreachable"]).await;
    }
    away.into_iter()
        .try_for_each(|index| world.servers[index].start())?;
    world.log("server    all are back");
    Ok(None)
}

pub async fn pause(world: &mut Cluster) -> Result<Option<Instant>> {
    let index = random_server(world)?;
    world.servers[index].process.pause().await?;
    world.log(format!("server    {} is held", world.servers[index].name));
    world.wait_random(BRIEFLY_MS.0, BRIEFLY_MS.1).await;
    world.servers[index].process.resume()?;
    world.log("server    goes on");
    Ok(None)
}

/// Cuts a server off from the other two. The nodes that are connected to it stay there, and hear only each other.
pub async fn split(world: &mut Cluster) -> Result<Option<Instant>> {
    let index = random_server(world)?;
    let host = world.servers[index].host;
    let others = SERVER_HOSTS.into_iter().filter(|other| *other != host);
    let cuts: Vec<_> = others
        .flat_map(|other| [NetworkFault::FromNode(other), NetworkFault::ToNode(other)])
        .collect();
    network::cut(host, &cuts)?;
    world.log(format!(
        "split     {} does not reach the other servers",
        world.servers[index].name
    ));
    world.wait_random(BRIEFLY_MS.0, BRIEFLY_MS.1).await;
    network::heal(host)?;
    world.log("split     healed");
    Ok(None)
}

fn random_server(world: &mut Cluster) -> Result<usize> {
    ensure!(!world.servers.is_empty(), "this fault needs --nats");
    Ok(world.rng.index(world.servers.len()))
}
