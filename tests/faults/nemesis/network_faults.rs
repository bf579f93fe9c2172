//! Injects network faults: blocked traffic and lost packets.

use anyhow::Result;
use tokio::time::Instant;

use crate::alarms;
use crate::cluster::Cluster;
use crate::network::{self, NetworkFault};

pub async fn partition(world: &mut Cluster) -> Result<Option<Instant>> {
    let (one, other) = world.two_random_nodes();
    let a = network::node_name(one);
    let b = network::node_name(other);
    let cuts = [NetworkFault::FromNode(other), NetworkFault::ToNode(other)];
    cut(
        world,
        one,
        &cuts,
        &format!("partition {a} and {b} do not hear each other"),
    )
    .await
}

pub async fn one_way(world: &mut Cluster) -> Result<Option<Instant>> {
    let (one, other) = world.two_random_nodes();
    let a = network::node_name(one);
    let b = network::node_name(other);
    let cuts = [NetworkFault::FromNode(other)];
    cut(
        world,
        one,
        &cuts,
        &format!("one-way   {a} does not hear {b}"),
    )
    .await
}

pub async fn isolate(world: &mut Cluster) -> Result<Option<Instant>> {
    let at = world.random_node();
    let name = network::node_name(at);
    cut(
        world,
        at,
        &[NetworkFault::Everything],
        &format!("isolate   {name} hears nobody"),
    )
    .await
}

pub async fn loss(world: &mut Cluster) -> Result<Option<Instant>> {
    let at = world.random_node();
    let percent = world.rng.between(5, 40) as u32;
    let name = network::node_name(at);
    let what = format!("loss      {name} loses {percent} of 100 packets");
    cut(world, at, &[NetworkFault::Loss(percent)], &what).await
}

async fn cut(
    world: &mut Cluster,
    at: usize,
    cuts: &[NetworkFault],
    what: &str,
) -> Result<Option<Instant>> {
    network::cut(at, cuts)?;
    world.log(what);
    world.wait_random(1_000, 6_000).await;
    match cuts[0] {
        NetworkFault::Everything => alarms::expect_down(world, at).await,
        NetworkFault::FromNode(_) => alarms::expect(world, at, &["no_link"]).await,
        // TCP mends the loss of some packets.
        _ => {}
    }
    network::heal(at)?;
    world.log(format!("{}healed", &what[..10]));
    Ok(None)
}
