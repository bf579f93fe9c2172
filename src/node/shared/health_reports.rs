//! Gathers this node's alarms and the other nodes' reports, and has them judged.

use std::collections::BTreeMap;
use std::sync::{Arc, LazyLock};
use std::time::{Duration, Instant};

use chat_common::host::{clock_id, host_name};
use chat_common::lock::lock;
use chat_common::{crashes, output};
use chat_protocol::Ts;
use chat_protocol::extra_figures::ExtraFigures;
use chat_protocol::health::{
    Absence, Alarm, AlarmKind, Health, Member, NodeReport, Presence, Role, judge,
};
use chat_protocol::limits::SINCE_ORIGINS_MAX;
use chat_protocol::stats::NodeInfo;
use tokio::time::timeout;

use super::{SERVER, Shared};
use crate::features::notifications;
use crate::health::{DiskUsage, Sighting};
use crate::store::backup;

/// The node raises an alarm if a client has to name more than this many origins. The value is half the maximum number
/// of entries in a client's version vector. Each node has one origin, and gets a new one when its data is copied or
/// restored from a backup.
const ORIGINS_ALARM: usize = SINCE_ORIGINS_MAX / 2;

/// A report waits this long for a fresh measurement of the disk, and then uses the last one.
const MEASURING_WAIT_MAX: Duration = Duration::from_millis(200);

/// How long an engine that is not built in may take to fetch figures.
const FIGURES_WAIT_MAX: Duration = Duration::from_secs(5);

/// A shorter failure of the search index usually ends by itself.
const SEARCH_FAILS_MINUTES: u32 = 2;

static HOST: LazyLock<String> = LazyLock::new(host_name);
static CLOCK_ID: LazyLock<String> = LazyLock::new(clock_id);

/// Returns the troubles that this node itself has found, without the warnings about its load.
pub(crate) fn own_alarms(shared: &Shared) -> Vec<Alarm> {
    let mut alarms = shared.replicator().alarms();
    let disk = shared.health.disk_usage();
    let origins = shared.since_entries();
    if origins > ORIGINS_ALARM {
        let text = format!(
            "the log has {origins} origins that are not retired, and clients can name {SINCE_ORIGINS_MAX}: \
             nodes begin new ones too often; is /dev/shm kept between their starts?"
        );
        alarms.push(Alarm::new(AlarmKind::TooManyOrigins, text));
    }
    alarms.extend(shared.clock.alarms(shared.store.last_written()));
    alarms.extend(shared.catch_up.alarm());
    alarms.extend(shared.catch_up.data_missing());
    alarms.extend(shared.files().alarm(disk.free_bytes));
    let too_old = shared.accounts.gate.alarms(Instant::now());
    // A node that is too old ends its handshakes as one with another secret does.
    alarms.retain(|alarm| too_old.is_empty() || alarm.kind != AlarmKind::OtherSecret);
    alarms.extend(too_old);
    notifications::sweep_target_problems(shared);
    alarms.extend(shared.notifications().alarms(shared.now()));
    alarms.extend(shared.paging().alarms());
    alarms.extend(shared.health.job_alarms());
    alarms.extend(search_alarm(shared));
    alarms.extend(crashes::alarm());
    alarms.extend(output::alarm());
    if let Some(damage) = shared.store.damage_alarm() {
        alarms.push(Alarm::new(AlarmKind::LogDamaged, damage));
    } else {
        alarms.extend(disk.alarm(shared.store.disk_state()));
    }
    alarms
}

fn search_alarm(shared: &Shared) -> Option<Alarm> {
    let failure = shared.store.search_failure()?;
    (failure.since.elapsed() >= shared.health.minute() * SEARCH_FAILS_MINUTES).then(|| {
        let text = format!(
            "the search index cannot be written, so searches fail or miss new messages: {}",
            failure.reason
        );
        Alarm::new(AlarmKind::SearchFails, text)
    })
}

/// Measures the disk on another thread. A hung disk blocks only one such thread.
pub(crate) async fn measure_disk(shared: &Shared) {
    let measuring = Arc::clone(&shared.health.measuring).lock_owned().await;
    let store = shared.store.clone();
    let files = Arc::clone(shared.files());
    let data = shared.config.data.clone();
    let measured = tokio::task::spawn_blocking(move || {
        let _measuring = measuring;
        let store = store.figures();
        DiskUsage {
            free_bytes: files.free_bytes(),
            total_bytes: files.disk_bytes(),
            store_bytes: store.file_bytes + store.wal_bytes,
            last_backup: backup::last_time(&data),
        }
    });
    if let Ok(usage) = measured.await {
        *lock(&shared.health.disk) = usage;
    }
}

pub(crate) fn own_report(shared: &Shared) -> NodeReport {
    let now = shared.now();
    let mut alarms = own_alarms(shared);
    alarms.extend(lock(&shared.health.load).warnings.iter().cloned());
    let mut alarms = Vec::from_iter(
        alarms
            .into_iter()
            .map(|alarm| alarm.at(&shared.config.name)),
    );
    lock(&shared.health.own_onsets).stamp(&mut alarms, now);
    let linked = shared
        .replicator()
        .nodes()
        .into_iter()
        .filter(|node| node.up);
    let summaries = shared
        .health
        .peers
        .pick(|report| (report.node.name.clone(), report.summary()));
    let disk = shared.health.disk_usage();
    let mut report = NodeReport {
        origins: Some(shared.store.origin_history()),
        node: Member {
            name: shared.config.name.clone(),
            host: HOST.clone(),
            server: SERVER.to_owned(),
            started: shared.health.started(),
            process: shared.health.options().process,
            address: shared.listen.to_string(),
            peer_address: shared
                .replicator()
                .address()
                .map(|address| address.to_string())
                .unwrap_or_default(),
            ..Member::default()
        },
        server: SERVER.to_owned(),
        alarms,
        fitness: Some(shared.health.fitness()),
        backlog: shared.backlog(),
        is_damaged: Some(shared.store.is_damaged()),
        peers: BTreeMap::from_iter(summaries),
        linked: linked.map(|node| node.name).collect(),
        bridges: shared.metrics.bridges.reports(),
        figures: Some(extra_figures(shared)),
        clock_id: Some(CLOCK_ID.clone()),
        disk_bytes: disk.total_bytes,
        last_backup: disk.last_backup,
        has_former_secret: shared.config.secret.former().is_some(),
        ..NodeReport::default()
    };
    let record = lock(&shared.health.record);
    report.node.folder = Some(record.folder);
    report.absent = record.roster.missed(shared.now());
    report.forgotten = record.roster.forgotten();
    report.told = record.notices.told();
    report
}

fn extra_figures(shared: &Shared) -> ExtraFigures {
    ExtraFigures {
        notifications: shared.notifications().figures(),
        entrances: shared.metrics.bridges.entrances(),
        free_bytes: shared.health.disk_usage().free_bytes,
        ..shared.files().figures()
    }
}

/// Leaves out the nodes that are down.
pub(crate) async fn extra_figures_of_all(shared: &Shared) -> Vec<ExtraFigures> {
    let reports = fresh_reports(shared).await.into_iter();
    let mut all = Vec::from_iter(reports.filter_map(|report| report.figures));
    all.push(extra_figures(shared));
    all.sort_by(|one, other| one.node.cmp(&other.node));
    all.dedup_by(|one, other| one.node == other.node);
    all
}

/// Asks the linked nodes for their reports, and returns those that arrive in time.
pub(crate) async fn fresh_reports(shared: &Shared) -> Vec<NodeReport> {
    if shared.catch_up.has_built_in_engine() {
        return shared.health.peers.fresh().await;
    }
    if !shared.replicator().nodes().iter().any(|node| node.up) {
        return Vec::new();
    }
    let figures = timeout(FIGURES_WAIT_MAX, shared.replicator().figures(None)).await;
    let figures = figures.unwrap_or_default().into_iter();
    let reports = Vec::from_iter(figures.filter_map(|figures| Some(*figures.report?)));
    lock(&shared.health.polled).clone_from(&reports);
    reports
}

/// Judges by the reports that the nodes send after each change.
pub(crate) fn judge_health(shared: &Shared) -> Health {
    let now = shared.now();
    let nodes = shared.replicator().nodes();
    let mut reports = vec![own_report(shared)];
    reports.extend(shared.health.peers.last());
    reports.extend_from_slice(&lock(&shared.health.polled));
    let is_linked = |name: &str| nodes.iter().any(|node| node.up && node.name == name);
    reports.retain(|report| report.node.name == shared.config.name || is_linked(&report.node.name));
    let sighting = sighting(shared, &nodes, &reports, now);
    let mut record = lock(&shared.health.record);
    let gone = record.roster.observe(&sighting, now);
    // Nodes of two versions would not agree whether an alarm of an unknown kind is over.
    let told = reports.iter().flat_map(|report| &report.told);
    record
        .notices
        .merge(told.filter(|alarm| alarm.key.0 != AlarmKind::Other));
    let mut members = record.roster.members(now);
    members.push((sighting.own, Presence::Up));
    members.sort_by(|(one, _), (other, _)| one.name.cmp(&other.name));
    let mut health = judge(&members, &reports, now);
    record.journal.onsets.stamp(&mut health.alarms, now);
    health.events = record.journal.events();
    drop(record);
    for name in gone {
        shared.replicator().forget_node(&name);
    }
    health
}

/// Like [`judge_health`], with the present numbers in the texts.
pub(crate) async fn fresh_health(shared: &Shared) -> Health {
    let _ = tokio::join!(
        fresh_reports(shared),
        timeout(MEASURING_WAIT_MAX, measure_disk(shared))
    );
    judge_health(shared)
}

/// Returns the nodes that are down, also those that the engine no longer lists.
pub(crate) fn nodes_down(shared: &Shared) -> Vec<NodeInfo> {
    let now = shared.now();
    let down = lock(&shared.health.record).roster.nodes_down(now);
    let info = |node: Member| NodeInfo {
        down_s: node
            .absence
            .map(|absence| now.since(absence.since).as_secs()),
        name: node.name,
        address: node.address,
        up: false,
        rtt_us: None,
    };
    down.into_iter().map(info).collect()
}

/// Returns the names and addresses of the nodes that may only be restarting.
pub(crate) fn nodes_stopped(shared: &Shared) -> Vec<(String, String)> {
    let now = shared.now();
    let mut members = lock(&shared.health.record).roster.members(now);
    members.retain(|(member, presence)| {
        member.role == Role::Node && matches!(presence, Presence::Stopped | Presence::Awaited)
    });
    members
        .into_iter()
        .map(|(member, _)| (member.name, member.address))
        .collect()
}

/// `reports` begins with this node's own.
fn sighting(shared: &Shared, nodes: &[NodeInfo], reports: &[NodeReport], now: Ts) -> Sighting {
    let mut sighting = Sighting {
        own: reports[0].node.clone(),
        ..Sighting::default()
    };
    let peers = shared.replicator().peers();
    for node in nodes.iter().filter(|node| node.up) {
        let report = reports.iter().find(|report| report.node.name == node.name);
        let peer = peers.iter().find(|peer| peer.up && peer.name == node.name);
        // The addresses in a report may be those on which the node listens, such as 0.0.0.0.
        sighting.up.push(Member {
            name: node.name.clone(),
            address: node.address.clone(),
            peer_address: peer.map(|peer| peer.address.clone()).unwrap_or_default(),
            server: peer
                .map(|peer| peer.server.clone())
                .or(report.map(|report| report.server.clone()))
                .unwrap_or_default(),
            ..report.map(|report| report.node.clone()).unwrap_or_default()
        });
    }
    let lost = nodes.iter().filter(|node| !node.up);
    sighting.crashed = lost.map(|node| node.name.clone()).collect();
    add_hearsay(&mut sighting, reports);
    let stop = Absence {
        since: now,
        is_planned: true,
    };
    for report in reports {
        for bridge in &report.bridges {
            let member = Member {
                node: report.node.name.clone(),
                server: bridge.server.clone(),
                ..bridge.bridge.clone()
            };
            if bridge.is_stopping {
                sighting.absent.push(Member {
                    absence: Some(stop),
                    ..member
                });
            } else {
                sighting.up.push(member);
            }
        }
    }
    for report in &reports[1..] {
        sighting.absent.extend(report.absent.iter().cloned());
        sighting.forgotten.extend(report.forgotten.iter().cloned());
    }
    sighting
}

/// Adds the nodes that only other nodes reach, with their bridges.
fn add_hearsay(sighting: &mut Sighting, reports: &[NodeReport]) {
    let member = |role, name: &String| Member {
        role,
        name: name.clone(),
        ..Member::default()
    };
    for report in reports {
        for name in report
            .linked
            .iter()
            .filter(|name| **name != sighting.own.name)
        {
            if sighting
                .up
                .iter()
                .any(|up| up.role == Role::Node && up.name == *name)
            {
                continue;
            }
            sighting.up.push(member(Role::Node, name));
            match report.peers.get(name) {
                Some(peer) => sighting.up.extend(
                    peer.bridges
                        .iter()
                        .map(|bridge| member(Role::Bridge, bridge)),
                ),
                None => sighting.hides_bridges = true,
            }
        }
    }
}
