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

impl Shared {
    /// Returns the troubles that this node itself has found, without the warnings about its load.
    pub(crate) fn own_alarms(&self) -> Vec<Alarm> {
        let mut alarms = self.replicator().alarms();
        let disk = self.health.disk_usage();
        let origins = self.since_entries();
        if origins > ORIGINS_ALARM {
            let text = format!(
                "the log has {origins} origins that are not retired, and clients can name {SINCE_ORIGINS_MAX}: \
                 nodes begin new ones too often; is /dev/shm kept between their starts?"
            );
            alarms.push(Alarm::new(AlarmKind::TooManyOrigins, text));
        }
        alarms.extend(self.clock.alarms(self.store.last_written()));
        alarms.extend(self.catch_up.alarm());
        alarms.extend(self.catch_up.data_missing());
        alarms.extend(self.files().alarm(disk.free_bytes));
        let too_old = self.accounts.gate.alarms(Instant::now());
        // A node that is too old ends its handshakes as one with another secret does.
        alarms.retain(|alarm| too_old.is_empty() || alarm.kind != AlarmKind::OtherSecret);
        alarms.extend(too_old);
        notifications::sweep_target_problems(self);
        alarms.extend(self.notifications().alarms(self.now()));
        alarms.extend(self.paging().alarms());
        alarms.extend(self.health.job_alarms());
        alarms.extend(self.search_alarm());
        alarms.extend(crashes::alarm());
        alarms.extend(output::alarm());
        if let Some(damage) = self.store.damage_alarm() {
            alarms.push(Alarm::new(AlarmKind::LogDamaged, damage));
        } else {
            alarms.extend(disk.alarm(self.store.disk_state()));
        }
        alarms
    }

    fn search_alarm(&self) -> Option<Alarm> {
        let failure = self.store.search_failure()?;
        (failure.since.elapsed() >= self.health.minute() * SEARCH_FAILS_MINUTES).then(|| {
            let text = format!(
                "the search index cannot be written, so searches fail or miss new messages: {}",
                failure.reason
            );
            Alarm::new(AlarmKind::SearchFails, text)
        })
    }

    /// Measures the disk on another thread. A hung disk blocks only one such thread.
    pub(crate) async fn measure_disk(&self) {
        let measuring = Arc::clone(&self.health.measuring).lock_owned().await;
        let store = self.store.clone();
        let files = Arc::clone(self.files());
        let data = self.config.data.clone();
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
            *lock(&self.health.disk) = usage;
        }
    }

    pub(crate) fn own_report(&self) -> NodeReport {
        let now = self.now();
        let mut alarms = self.own_alarms();
        alarms.extend(lock(&self.health.load).warnings.iter().cloned());
        let mut alarms =
            Vec::from_iter(alarms.into_iter().map(|alarm| alarm.at(&self.config.name)));
        lock(&self.health.own_onsets).stamp(&mut alarms, now);
        let linked = self.replicator().nodes().into_iter().filter(|node| node.up);
        let summaries = self
            .health
            .peers
            .pick(|report| (report.node.name.clone(), report.summary()));
        let disk = self.health.disk_usage();
        let mut report = NodeReport {
            origins: Some(self.store.origin_history()),
            node: Member {
                name: self.config.name.clone(),
                host: HOST.clone(),
                server: SERVER.to_owned(),
                started: self.health.started(),
                process: self.health.options().process,
                address: self.listen.to_string(),
                peer_address: self
                    .replicator()
                    .address()
                    .map(|address| address.to_string())
                    .unwrap_or_default(),
                ..Member::default()
            },
            server: SERVER.to_owned(),
            alarms,
            fitness: Some(self.health.fitness()),
            backlog: self.backlog(),
            is_damaged: Some(self.store.is_damaged()),
            peers: BTreeMap::from_iter(summaries),
            linked: linked.map(|node| node.name).collect(),
            bridges: self.metrics.bridges.reports(),
            figures: Some(self.extra_figures()),
            clock_id: Some(CLOCK_ID.clone()),
            disk_bytes: disk.total_bytes,
            last_backup: disk.last_backup,
            has_former_secret: self.config.secret.former().is_some(),
            ..NodeReport::default()
        };
        let record = lock(&self.health.record);
        report.node.folder = Some(record.folder);
        report.absent = record.roster.missed(self.now());
        report.forgotten = record.roster.forgotten();
        report.told = record.notices.told();
        report
    }

    pub(crate) fn extra_figures(&self) -> ExtraFigures {
        ExtraFigures {
            notifications: self.notifications().figures(),
            entrances: self.metrics.bridges.entrances(),
            free_bytes: self.health.disk_usage().free_bytes,
            ..self.files().figures()
        }
    }

    /// Leaves out the nodes that are down.
    pub(crate) async fn extra_figures_of_all(&self) -> Vec<ExtraFigures> {
        let reports = self.fresh_reports().await.into_iter();
        let mut all = Vec::from_iter(reports.filter_map(|report| report.figures));
        all.push(self.extra_figures());
        all.sort_by(|one, other| one.node.cmp(&other.node));
        all.dedup_by(|one, other| one.node == other.node);
        all
    }

    /// Asks the linked nodes for their reports, and returns those that arrive in time.
    pub(crate) async fn fresh_reports(&self) -> Vec<NodeReport> {
        if self.catch_up.has_built_in_engine() {
            return self.health.peers.fresh().await;
        }
        if !self.replicator().nodes().iter().any(|node| node.up) {
            return Vec::new();
        }
        let figures = timeout(FIGURES_WAIT_MAX, self.replicator().figures(None)).await;
        let figures = figures.unwrap_or_default().into_iter();
        let reports = Vec::from_iter(figures.filter_map(|figures| Some(*figures.report?)));
        lock(&self.health.polled).clone_from(&reports);
        reports
    }

    /// Judges by the reports that the nodes send after each change.
    pub(crate) fn judge_health(&self) -> Health {
        let now = self.now();
        let nodes = self.replicator().nodes();
        let mut reports = vec![self.own_report()];
        reports.extend(self.health.peers.last());
        reports.extend_from_slice(&lock(&self.health.polled));
        let is_linked = |name: &str| nodes.iter().any(|node| node.up && node.name == name);
        reports
            .retain(|report| report.node.name == self.config.name || is_linked(&report.node.name));
        let sighting = self.sighting(&nodes, &reports, now);
        let mut record = lock(&self.health.record);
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
            self.replicator().forget_node(&name);
        }
        health
    }

    /// Like [`Shared::judge_health`], with the present numbers in the texts.
    pub(crate) async fn fresh_health(&self) -> Health {
        let _ = tokio::join!(
            self.fresh_reports(),
            timeout(MEASURING_WAIT_MAX, self.measure_disk())
        );
        self.judge_health()
    }

    /// Returns the nodes that are down, also those that the engine no longer lists.
    pub(crate) fn nodes_down(&self) -> Vec<NodeInfo> {
        let now = self.now();
        let down = lock(&self.health.record).roster.nodes_down(now);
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
    pub(crate) fn nodes_stopped(&self) -> Vec<(String, String)> {
        let now = self.now();
        let mut members = lock(&self.health.record).roster.members(now);
        members.retain(|(member, presence)| {
            member.role == Role::Node && matches!(presence, Presence::Stopped | Presence::Awaited)
        });
        members
            .into_iter()
            .map(|(member, _)| (member.name, member.address))
            .collect()
    }

    /// `reports` begins with this node's own.
    fn sighting(&self, nodes: &[NodeInfo], reports: &[NodeReport], now: Ts) -> Sighting {
        let mut sighting = Sighting {
            own: reports[0].node.clone(),
            ..Sighting::default()
        };
        let peers = self.replicator().peers();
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
