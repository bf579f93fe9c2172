//! Injects faults into the NATS servers and their stream. Each fault begins when the stream has three current copies.

use std::collections::BTreeMap;
use std::time::Duration;

use anyhow::{Context, Result};
use async_nats::jetstream::{self, stream::LastRawMessageErrorKind};
use futures_util::future::join_all;
use tokio::time::{Instant, sleep};
use tokio_util::sync::CancellationToken;

use crate::cluster::Cluster;
use crate::judge::Violation;
use crate::nats::{PROBE_STREAM, STREAM, retry};
use crate::network::{self, NetworkFault, SERVER_HOSTS};

/// How long two of the three servers stay away.
const MAJORITY_AWAY: Duration = Duration::from_secs(60);

/// Number of messages that the probe has on their way at a time.
const PROBE_WRITERS: usize = 16;

pub async fn kill_leader(world: &mut Cluster) -> Result<Option<Instant>> {
    let leader = world.nats()?.wait_healthy(STREAM).await?;
    world.nats()?.servers[leader].process.kill().await?;
    world.log(format!("leader    nats{} is killed", leader + 1));
    world.wait_random(2_000, 10_000).await;
    world.nats()?.servers[leader].start()?;
    world.log("leader    is back");
    Ok(None)
}

pub async fn pause_leader(world: &mut Cluster) -> Result<Option<Instant>> {
    let leader = world.nats()?.wait_healthy(STREAM).await?;
    world.nats()?.servers[leader].process.pause().await?;
    world.log(format!("leader    nats{} is held", leader + 1));
    world.wait_random(2_000, 10_000).await;
    world.nats()?.servers[leader].process.resume()?;
    world.log("leader    goes on");
    Ok(None)
}

/// Cuts the leader off from the other servers. The nodes that are connected to it stay there, and hear only each other.
pub async fn split(world: &mut Cluster) -> Result<Option<Instant>> {
    let leader = world.nats()?.wait_healthy(STREAM).await?;
    let host = world.nats()?.servers[leader].host;
    let others = SERVER_HOSTS.into_iter().filter(|other| *other != host);
    let cuts: Vec<_> = others
        .flat_map(|other| [NetworkFault::FromNode(other), NetworkFault::ToNode(other)])
        .collect();
    network::cut(host, &cuts)?;
    world.log(format!(
        "split     nats{} does not reach the other servers",
        leader + 1
    ));
    world.wait_random(2_000, 10_000).await;
    network::heal(host)?;
    world.log("split     healed");
    Ok(None)
}

pub async fn lose_majority(world: &mut Cluster) -> Result<Option<Instant>> {
    world.nats()?.wait_healthy(STREAM).await?;
    let stays = world.rng.below(3);
    let away = [(stays + 1) % 3, (stays + 2) % 3];
    for index in away {
        world.nats()?.servers[index].process.kill().await?;
    }
    world.log(format!("majority  only nats{} is left", stays + 1));
    sleep(MAJORITY_AWAY).await;
    for index in away {
        world.nats()?.servers[index].start()?;
    }
    world.log("majority  is back");
    Ok(None)
}

/// Replaces a server by one with the same name and an empty disk.
pub async fn replace(world: &mut Cluster) -> Result<Option<Instant>> {
    world.nats()?.wait_healthy(STREAM).await?;
    let index = world.rng.below(3);
    let server = &mut world.nats()?.servers[index];
    server.process.kill().await?;
    std::fs::remove_dir_all(server.disk.data())?;
    world.log(format!("replace   nats{} has lost its disk", index + 1));
    world.wait_random(1_000, 3_000).await;
    world.nats()?.servers[index].start()?;
    world.nats()?.wait_healthy(STREAM).await?;
    world.log("replace   the new server has a copy");
    Ok(None)
}

pub async fn delete_stream(world: &mut Cluster) -> Result<Option<Instant>> {
    world.nats()?.wait_healthy(STREAM).await?;
    let jetstream = world.nats()?.jetstream.clone();
    retry("deleting the stream", async || {
        jetstream.delete_stream(STREAM).await.ok()
    })
    .await?;
    world.log("delete    the stream is gone");
    let nodes = world.nodes.len() as u64;
    let is_rebuilt = async || {
        let stream = jetstream.get_stream(STREAM).await.ok()?;
        (stream.cached_info().state.subjects_count >= nodes).then_some(())
    };
    retry("waiting for the nodes to rebuild the stream", is_rebuilt).await?;
    world.log("delete    all nodes write into a new stream");
    Ok(None)
}

/// Cuts the power of all servers while the probe writes. JetStream counts as a copy, so it must keep every message that
/// it has acknowledged.
pub async fn cut_power(world: &mut Cluster) -> Result<Option<Instant>> {
    world.nats()?.wait_healthy(STREAM).await?;
    world.nats()?.wait_healthy(PROBE_STREAM).await?;
    let (jetstream, stop) = (world.nats()?.jetstream.clone(), CancellationToken::new());
    let writers =
        (0..PROBE_WRITERS).map(|_| tokio::spawn(write_probes(jetstream.clone(), stop.clone())));
    let writers: Vec<_> = writers.collect();
    world.wait_random(300, 800).await;
    let servers = &mut world.nats()?.servers;
    join_all(servers.iter().map(|server| server.process.pause()))
        .await
        .into_iter()
        .collect::<Result<()>>()?;
    stop.cancel();
    for server in servers.iter_mut() {
        let copy = server.disk.copy_at_power_cut("cut").await?;
        server.process.kill().await?;
        server
            .disk
            .replace_with(&copy)
            .with_context(|| format!("the disk of {}", server.name))?;
    }
    servers.iter_mut().try_for_each(|server| server.start())?;
    world.log("outage    all servers were without power");
    let mut acknowledged = BTreeMap::new();
    for writer in writers {
        acknowledged.extend(writer.await?);
    }
    world.nats()?.wait_healthy(PROBE_STREAM).await?;
    let lost = count_lost(&jetstream, &acknowledged).await?;
    let what = format!(
        "JetStream has lost {lost} of {} acknowledged messages",
        acknowledged.len()
    );
    world.log(format!("outage    {what}"));
    if lost > 0 || acknowledged.is_empty() {
        world.recorder.add_violation(Violation::new("lost", what));
    }
    Ok(None)
}

/// Writes into the probe's stream until `stop`. Returns the acknowledged messages by their number in the stream.
async fn write_probes(
    jetstream: jetstream::Context,
    stop: CancellationToken,
) -> BTreeMap<u64, String> {
    let mut acknowledged = BTreeMap::new();
    while !stop.is_cancelled() {
        let text = jetstream.client().new_inbox();
        if let Ok(ack) = jetstream.publish(PROBE_STREAM, text.clone().into()).await
            && let Ok(ack) = ack.await
        {
            acknowledged.insert(ack.sequence, text);
        }
    }
    acknowledged
}

async fn count_lost(
    jetstream: &jetstream::Context,
    acknowledged: &BTreeMap<u64, String>,
) -> Result<usize> {
    let stream = jetstream.get_stream_no_info(PROBE_STREAM).await?;
    // A new leader may answer before it has applied the last messages. It acknowledges a new one only after them.
    retry("writing after the outage", async || {
        jetstream
            .publish(PROBE_STREAM, "".into())
            .await
            .ok()?
            .await
            .ok()
    })
    .await?;
    let mut lost = 0;
    for (number, text) in acknowledged {
        let is_kept = async || match stream.get_raw_message(*number).await {
            Ok(message) => Some(message.payload == text.as_bytes()),
            Err(error) => {
                (error.kind() == LastRawMessageErrorKind::NoMessageFound).then_some(false)
            }
        };
        lost += usize::from(!retry("reading the probe's stream", is_kept).await?);
    }
    Ok(lost)
}
