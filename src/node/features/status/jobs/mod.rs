//! Judges the chat's health, sends this node's report to the others, and saves what must outlast a restart.
//! `fitness` judges this node. `owners` posts the messages about alarms, and `reminders` those to single members.
//! `credentials` finds alarms in the accounts.

mod credentials;
mod fitness;
mod owners;
mod reminders;

use std::sync::Arc;
use std::time::{Duration, Instant};

use chat_common::lock::lock;
use chat_common::ticks;
use chat_protocol::health::{NodeFrame, NodeReport, Presence};
use tokio::time::sleep;

use super::stats;
use crate::health::HealthWatch;
use crate::shared::supervision::start_job;
use crate::shared::{Shared, health_reports};

const TICK: Duration = Duration::from_secs(1);

/// While all is well, a lone node judges only this often, unless something tells it of a change.
const JUDGE_ALONE_EVERY: Duration = Duration::from_secs(5);

/// An unchanged report is sent again after this time, because frames may be lost.
const REPEAT_AFTER: Duration = Duration::from_secs(30);

/// Pause after a failed attempt to save, as on a full disk.
const SAVE_RETRY: Duration = Duration::from_secs(10);

/// If the data folder has no list of machines, the nodes count that this one had a link to within this many seconds.
const INHERITED_WITHIN_S: u64 = 86_400;

/// Watches until the node stops.
pub async fn watch_health(shared: Arc<Shared>) {
    inherit_nodes(&shared);
    start_job(&shared, "health", watch);
    start_job(&shared, "fitness", fitness::judge);
    start_job(&shared, "disk probes", fitness::probe_disk);
    start_job(&shared, "disk usage", fitness::measure_disk);
    if !shared.catch_up.has_built_in_engine() {
        start_job(&shared, "health of other nodes", poll_reports);
    }
    start_job(&shared, "account alarms", credentials::watch);
    start_job(&shared, "account reminders", reminders::send);
    start_job(&shared, "alarm messages", owners::tell);
    start_job(&shared, "crash notice", owners::tell_of_crash);
    shared.stop.run_until_cancelled(keep_saved(&shared)).await;
    // A bridge may just have said goodbye.
    send_report(&shared, health_reports::own_report(&shared));
    save(&shared, &mut Some(shared.health.close_record())).await;
}

fn inherit_nodes(shared: &Shared) {
    let mut nodes = shared
        .replicator()
        .nodes_missing_facts(&shared.accounts.held());
    nodes.retain(|node| node.down_s < INHERITED_WITHIN_S);
    let now = shared.now();
    let mut record = lock(&shared.health.record);
    if record.is_new {
        for node in nodes {
            record
                .roster
                .inherit(&node.name, now - Duration::from_secs(node.down_s));
        }
    }
}

async fn watch(shared: Arc<Shared>) {
    let watch = &shared.health;
    let mut ticks = ticks::every(TICK);
    let judge_every = watch.tick();
    let mut sent = NodeReport::default();
    let mut sent_at = Instant::now();
    let mut rests_until = Instant::now();
    loop {
        tokio::select! {
            () = watch.changed.notified() => {}
            () = sleep(judge_every), if judge_every < TICK => {}
            _ = ticks.tick() => {
                let figures = stats::counted_figures(&shared);
                lock(&watch.load).add(&figures, shared.now(), stats::memory_bytes);
                if Instant::now() < rests_until && shared.replicator().nodes().is_empty() {
                    continue;
                }
            }
        }
        let health = health_reports::judge_health(&shared);
        let is_calm = health.nodes.len() == 1
            && health.alarms.is_empty()
            && (health.bridges.iter()).all(|bridge| bridge.state == Presence::Up);
        let rest = if is_calm {
            JUDGE_ALONE_EVERY - TICK / 2
        } else {
            Duration::ZERO
        };
        rests_until = Instant::now() + rest;
        // The alarms of a start are over within moments.
        if shared.started.elapsed() >= watch.minute() / 4 {
            lock(&watch.record)
                .journal
                .record(&health.alarms, health.time);
        }
        *lock(&watch.latest) = Arc::new(health);
        watch.judged.notify_one();
        if shared.replicator().nodes().is_empty() {
            sent = NodeReport::default();
            continue;
        }
        let report = health_reports::own_report(&shared);
        let essence = without_numbers(report.clone());
        if essence != sent || sent_at.elapsed() >= REPEAT_AFTER {
            sent = essence;
            sent_at = Instant::now();
            send_report(&shared, report);
        }
    }
}

fn send_report(shared: &Shared, report: NodeReport) {
    let answers = 0;
    let report = Box::new(report);
    shared
        .health
        .peers
        .send_to_all(&NodeFrame::Report { answers, report });
}

/// Removes what changes all the time, and is no reason to send the report.
fn without_numbers(mut report: NodeReport) -> NodeReport {
    let of_bridges = report
        .bridges
        .iter_mut()
        .flat_map(|bridge| &mut bridge.alarms);
    for alarm in report.alarms.iter_mut().chain(of_bridges) {
        alarm.text.clear();
    }
    report.figures = None;
    report.backlog = None;
    report
}

async fn keep_saved(shared: &Shared) {
    let mut unsaved = None;
    loop {
        save(shared, &mut unsaved).await;
        match unsaved {
            Some(_) => sleep(SAVE_RETRY).await,
            None => shared.health.judged.notified().await,
        }
    }
}

async fn save(shared: &Shared, unsaved: &mut Option<String>) {
    *unsaved = shared.health.take_unsaved().or(unsaved.take());
    let Some(text) = unsaved.clone() else {
        return;
    };
    let data = shared.config.data.clone();
    match shared
        .tasks
        .spawn_blocking(move || HealthWatch::save(&data, &text))
        .await
    {
        Ok(Ok(())) => *unsaved = None,
        Ok(Err(error)) => {
            tracing::debug!(%error, "the list of nodes and bridges cannot be saved yet")
        }
        Err(_) => {}
    }
}

/// An engine that is not built in carries no reports by itself, so the nodes have to be asked.
async fn poll_reports(shared: Arc<Shared>) {
    loop {
        ticks::pause(shared.health.minute() / 12).await;
        health_reports::fresh_reports(&shared).await;
    }
}
