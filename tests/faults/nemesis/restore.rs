//! Replaces a node's data by an old copy. The node must fetch all events that the copy lacks from the other nodes.
//!
//! This works only if the other nodes hold these events. So before the restore, the test blocks the node's clients and
//! waits until the other nodes have received all events of this node.

use std::time::Duration;

use anyhow::Result;
use tokio::time::Instant;

use super::wait_for;
use crate::cluster::Cluster;
use crate::judge::Violation;
use crate::judge::history::covers;
use crate::network::{self, NetworkFault};
use crate::shell;
use crate::store;

/// Before a node is restored, the other nodes must receive all its events within this time.
const SYNC_DEADLINE: Duration = Duration::from_secs(10);

/// After stopping a node, the test waits up to this long for the other nodes to finish writing to their disks.
const DISK_IDLE_DEADLINE: Duration = Duration::from_secs(2);

/// Restores the data folder, as from a backup. The restored files usually get new inode numbers, from which the node
/// can detect the restore.
pub async fn restore_folder(world: &mut Cluster) -> Result<Option<Instant>> {
    let at = world.random_node();
    let data = world.nodes[at].disk.data().display().to_string();
    // The copy lies outside the node's disk, in a place that is never full.
    let copy = world.nodes[at]
        .disk
        .copy_name("backup")
        .display()
        .to_string();
    world.nodes[at].process.stop().await?;
    shell::run_line(&format!("rm -rf {copy}"))?;
    shell::run_line(&format!("cp -a {data} {copy}"))?;
    world.nodes[at].start().await?;
    world.log(format!("restore   {} has a backup", world.nodes[at].name));
    world.wait_random(1_500, 3_000).await;
    if stop_when_replicated(world, at, "restore  ").await? {
        shell::run_line(&format!("rm -rf {data}"))?;
        shell::run_line(&format!("cp -a {copy} {data}"))?;
        // Flushes the restored files, as an operator should, because the next fault may cut this disk's power.
        shell::run_line(&format!("sync -f {data}"))?;
    }
    world.nodes[at].start().await?;
    world.log(format!(
        "restore   {} runs on its backup",
        world.nodes[at].name
    ));
    Ok(None)
}

/// Restores the whole disk, as a virtual machine's snapshot does. The files keep their inode numbers, so the node
/// cannot detect the restore from these numbers.
pub async fn restore_disk(world: &mut Cluster) -> Result<Option<Instant>> {
    let at = world.random_node();
    world.nodes[at].process.stop().await?;
    let copy = world.nodes[at].disk.copy_name("snapshot");
    world.nodes[at].disk.unmount()?;
    world.nodes[at].disk.copy_image(&copy)?;
    world.nodes[at].disk.mount()?;
    world.nodes[at].start().await?;
    world.log(format!("rollback  {} has a snapshot", world.nodes[at].name));
    world.wait_random(1_500, 3_000).await;
    if stop_when_replicated(world, at, "rollback ").await? {
        world.nodes[at].disk.replace_with(&copy)?;
    }
    world.nodes[at].start().await?;
    world.log(format!(
        "rollback  {} runs on its snapshot",
        world.nodes[at].name
    ));
    Ok(None)
}

/// Waits until the other nodes hold all events of this node, and then stops the node. Returns false if the other nodes
/// do not get the events in time; in that case the caller must not restore the old copy.
pub(super) async fn stop_when_replicated(
    world: &mut Cluster,
    at: usize,
    fault: &str,
) -> Result<bool> {
    network::cut(at, &[NetworkFault::FromClients])?;
    let settled = wait_for(SYNC_DEADLINE, || is_replicated(world, at)).await?;
    world.nodes[at].process.stop().await?;
    network::heal(at)?;
    if settled.is_none() {
        let name = &world.nodes[at].name;
        let what = format!("others do not have what {name} has after {SYNC_DEADLINE:?}");
        world
            .recorder
            .add_violation(Violation::new("unsettled", what));
        return Ok(false);
    }
    // Checks again after the stop. A peer may have sent this node an event before writing it to disk. If that write
    // fails, only this node has the event, and restoring the old copy would lose it.
    let settled = wait_for(DISK_IDLE_DEADLINE, || is_replicated(world, at)).await?;
    let but = if settled.is_some() {
        ""
    } else {
        ", and keeps its disk"
    };
    world.log(format!("{fault} {} is stopped{but}", world.nodes[at].name));
    Ok(settled.is_some())
}

fn is_replicated(world: &Cluster, at: usize) -> Result<bool> {
    // Reads the version vector of this node first. If it were read last, it could include events that the other nodes
    // received only after their vectors were read.
    let here = store::vector(&world.nodes[at].disk.data())?;
    for (other, node) in world.nodes.iter().enumerate() {
        if other == at {
            continue;
        }
        let held = store::vector(&node.disk.data())?;
        if !here.iter().all(|(origin, seq)| covers(&held, origin, *seq)) {
            return Ok(false);
        }
    }
    Ok(true)
}
