//! Injects faults that kill or suspend nodes.

use anyhow::Result;
use tokio::time::Instant;

use crate::alarms;
use crate::cluster::Cluster;

pub async fn kill(world: &mut Cluster) -> Result<Option<Instant>> {
    let at = world.random_node();
    world.nodes[at].process.kill().await?;
    world.log(format!("kill      {} is killed", world.nodes[at].name));
    world.wait_random(200, 2_000).await;
    alarms::expect_down(world, at).await;
    world.nodes[at].start().await?;
    world.log(format!("kill      {} is back", world.nodes[at].name));
    Ok(None)
}

pub async fn pause(world: &mut Cluster) -> Result<Option<Instant>> {
    let at = world.random_node();
    world.nodes[at].process.pause().await?;
    world.log(format!("pause     {} is held", world.nodes[at].name));
    // The pause may be longer than the time after which the other nodes consider a silent node dead.
    world.wait_random(500, 7_000).await;
    alarms::expect_down(world, at).await;
    world.nodes[at].process.resume()?;
    world.log(format!("pause     {} goes on", world.nodes[at].name));
    Ok(None)
}
