//! Judges whether this node is fit, and tells its clients and the other nodes of each change. Only the probes touch
//! the disk, and nothing waits for them.

use std::sync::Arc;
use std::time::{Duration, Instant};

use chat_common::lock::lock;
use chat_common::ticks;
use chat_protocol::health::{Fitness, NodeFrame, NodeReport, Presence};
use tokio::time::timeout_at;

use crate::shared::{Shared, health_reports};
use crate::store::DiskState;

const JUDGE_EVERY: Duration = Duration::from_millis(250);

/// A trouble with the other nodes counts after this time. A broken connection is made again sooner.
const PATIENCE: Duration = Duration::from_secs(2);

/// The time between two probes of a disk that works, and of a disk in trouble.
const PROBE_EVERY: Duration = Duration::from_secs(5);
const PROBE_AGAIN_AFTER: Duration = Duration::from_secs(1);

pub(super) async fn judge(shared: Arc<Shared>) {
    let mut in_touch_at = Instant::now();
    let mut disk_before = DiskState::Well;
    loop {
        let disk = shared.store.disk_state();
        if std::mem::replace(&mut disk_before, disk) == DiskState::Well && disk != DiskState::Well {
            shared.health.probe_wanted.notify_one();
            shared.health.peers.send_to_all(&NodeFrame::ProbeDisk {});
        }
        let mut fitness = match disk {
            // The probe of the disk passes, but the next message may need the bad page again.
            _ if shared.store.has_damage_failed_write() && has_sound_peer(&shared) => {
                Fitness::CannotStore
            }
            DiskState::Well | DiskState::Waiting => Fitness::Fit,
            DiskState::Stalled => Fitness::Stalled,
            DiskState::Hung | DiskState::Failing => Fitness::CannotStore,
        };
        match in_cluster(&shared) {
            Fitness::Fit => in_touch_at = Instant::now(),
            trouble if in_touch_at.elapsed() >= PATIENCE => fitness = fitness.min(trouble),
            _ => {}
        }
        // Clients take a new value for `Fit`. This question is also the heartbeat that reveals a pause.
        if shared.is_filling() {
            fitness = fitness.min(Fitness::Isolated);
        }
        if fitness != shared.health.fitness() {
            shared.health.fitness.send_replace(fitness);
            shared.health.changed.notify_one();
            shared.hub.wake_all();
            tracing::info!(?fitness, "the node's fitness has changed");
        }
        // The clients of a lone node have nowhere to go, so they need not learn of a trouble at once.
        let is_calm = disk == DiskState::Well
            && fitness == Fitness::Fit
            && lock(&shared.health.latest).nodes.len() == 1;
        ticks::pause(if is_calm { ticks::IDLE } else { JUDGE_EVERY }).await;
    }
}

fn has_sound_peer(shared: &Shared) -> bool {
    let is_sound = |report: &NodeReport| {
        report.is_damaged == Some(false) && report.fitness.is_some_and(Fitness::stores)
    };
    shared.health.peers.pick(is_sound).contains(&true)
}

/// A node that was shut down normally serves nobody, so this one is not cut off from anybody by its absence. If it has
/// started again behind a partition, it misses this node, and warns its own people.
fn in_cluster(shared: &Shared) -> Fitness {
    if shared
        .catch_up
        .alarm()
        .is_some_and(|alarm| alarm.kind.is_waiting())
    {
        return Fitness::CannotStore;
    }
    let health = lock(&shared.health.latest).clone();
    let shut_down = lock(&shared.health.record).roster.nodes_shut_down();
    let (up, absent): (Vec<_>, Vec<_>) = health
        .nodes
        .iter()
        .partition(|node| node.state == Presence::Up);
    let lost = absent.iter().filter(|node| !shut_down.contains(&node.name));
    Fitness::of_reach(up.len().saturating_sub(1), lost.count())
}

pub(super) async fn probe_disk(shared: Arc<Shared>) {
    loop {
        let pause = match shared.store.disk_state() {
            DiskState::Well => PROBE_EVERY,
            _ => PROBE_AGAIN_AFTER,
        };
        let _ = timeout_at(ticks::after(pause), shared.health.probe_wanted.notified()).await;
        shared.store.probe_disk().await;
    }
}

pub(super) async fn measure_disk(shared: Arc<Shared>) {
    loop {
        health_reports::measure_disk(&shared).await;
        ticks::pause(shared.health.minute() / 12).await;
    }
}
