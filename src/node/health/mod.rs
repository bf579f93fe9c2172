//! A node's state for judging the chat's health. `shared::health_reports` gathers the reports and judges, and `features::status`
//! does that regularly, saves, and tells the owners.
//!
//! Reading order: `roster` (which nodes and bridges count), `peers` (the other nodes' reports), `journal` (since when
//! alarms last), `notices` (what the owners were told), `disk`, `load`. All but `peers` are pure.

mod disk;
mod journal;
mod load;
mod notices;
mod options;
mod peers;
mod roster;

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::{Arc, Mutex, OnceLock};
use std::time::Duration;

use chat_common::lock::lock;
use chat_common::private_file;
use chat_protocol::Ts;
use chat_protocol::health::{Alarm, Fitness, Health, NodeReport};
use serde::{Deserialize, Serialize};
use tokio::sync::{Notify, watch};

pub(crate) use self::disk::DiskUsage;
use self::journal::Journal;
pub(crate) use self::journal::Onsets;
use self::load::LoadHistory;
pub(crate) use self::notices::Notice;
use self::notices::Notices;
pub use self::options::{ALARM_MINUTE, AlarmRoom, HealthOptions};
pub(crate) use self::peers::{PeerReports, ReportLink};
use self::roster::Roster;
pub(crate) use self::roster::Sighting;
use crate::clock::ClockRecord;

/// The file in the data folder that has the [`Record`].
const FILE_NAME: &str = "health.json";

type AlarmSource = Box<dyn Fn() -> Vec<Alarm> + Send + Sync>;

#[derive(Default)]
pub(crate) struct HealthWatch {
    options: OnceLock<HealthOptions>,
    minute: OnceLock<Duration>,
    started: OnceLock<Ts>,
    pub peers: Arc<PeerReports>,
    /// The reports that have come with the figures of the linked nodes, through an engine that is not built in.
    pub polled: Mutex<Vec<NodeReport>>,
    pub record: Mutex<Record>,
    pub own_onsets: Mutex<Onsets>,
    pub load: Mutex<LoadHistory>,
    /// The last verdict of the job.
    pub latest: Mutex<Arc<Health>>,
    /// Makes the job judge, and tell the other nodes, before its next tick.
    pub changed: Notify,
    pub fitness: watch::Sender<Fitness>,
    /// Makes the node try its disk before the next regular probe.
    pub probe_wanted: Notify,
    /// The health was judged, so the record may have changed.
    pub judged: Notify,
    pub disk: Mutex<DiskUsage>,
    /// Locked while a measurement of the disk runs.
    pub measuring: Arc<tokio::sync::Mutex<()>>,
    /// The alarms that jobs have found at their last look, by the job's name.
    found: Mutex<BTreeMap<&'static str, Vec<Alarm>>>,
    jobs: Mutex<Vec<AlarmSource>>,
}

/// The state that is saved across restarts.
#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Record {
    /// Tells the data folder from all others. It is in no backup.
    pub folder: u64,
    pub roster: Roster,
    pub notices: Notices,
    pub journal: Journal,
    retention_paused_at: Option<Ts>,
    /// `None` at a first start, and after a restore or an upgrade. The node then believes its clock.
    pub clock: Option<ClockRecord>,
    #[serde(skip)]
    is_changed: bool,
    /// True until a normal shutdown. A node that finds it set has crashed.
    is_running: bool,
    #[serde(skip)]
    pub has_crashed: bool,
    /// True if there was no file, as after an upgrade.
    #[serde(skip)]
    pub is_new: bool,
}

impl HealthWatch {
    /// Takes the settings, and reads the record. Call it before the engine starts.
    pub(crate) fn prepare(&self, options: HealthOptions, minute: Duration, data: &Path, now: Ts) {
        self.minute.get_or_init(|| minute);
        let text = std::fs::read_to_string(data.join(FILE_NAME));
        let read = text.ok().map(|text| serde_json::from_str(&text));
        if let Some(Err(error)) = &read {
            tracing::warn!(%error, "{FILE_NAME} is damaged, so nodes that are already down raise no alarm");
        }
        let mut record = read.and_then(Result::ok).unwrap_or_else(|| Record {
            folder: getrandom::u64().unwrap_or(now.0.unsigned_abs()),
            is_new: true,
            ..Record::default()
        });
        record.has_crashed = std::mem::replace(&mut record.is_running, true);
        record.roster.begin(now, self.minute());
        record.notices.begin(now, self.minute());
        *lock(&self.record) = record;
        self.options.get_or_init(|| options);
        self.started.get_or_init(|| now);
    }

    pub(crate) fn started(&self) -> Ts {
        self.started.get().copied().unwrap_or_default()
    }

    pub(crate) fn options(&self) -> &HealthOptions {
        self.options.get_or_init(HealthOptions::default)
    }

    /// Returns the length of [`ALARM_MINUTE`] on this node.
    pub(crate) fn minute(&self) -> Duration {
        *self.minute.get_or_init(|| ALARM_MINUTE.get())
    }

    /// Returns the time for which one node may notify the owners, before the next one tries.
    pub(crate) fn turn(&self) -> Duration {
        self.minute() / 4
    }

    /// Returns how often the alarms are judged, unless a lone node is well: each second, and at least five times in a turn. With fewer ticks, two
    /// nodes would find that it is their turn at the same moment.
    pub(crate) fn tick(&self) -> Duration {
        (self.turn() / 5).min(Duration::from_secs(1))
    }

    /// Registers the alarms of a job, which is in a layer above. The function must not block.
    pub(crate) fn add_job(&self, alarms: impl Fn() -> Vec<Alarm> + Send + Sync + 'static) {
        lock(&self.jobs).push(Box::new(alarms));
    }

    /// Replaces the alarms of a job that looks for them regularly.
    pub(crate) fn set_alarms(&self, job: &'static str, alarms: impl IntoIterator<Item = Alarm>) {
        let alarms = Vec::from_iter(alarms);
        let count = alarms.len();
        let before = lock(&self.found).insert(job, alarms);
        if before.map_or(0, |before| before.len()) != count {
            self.changed.notify_one();
        }
    }

    /// Records whether retention is paused, and returns since when. The time outlasts restarts.
    pub(crate) fn note_retention_pause(&self, is_paused: bool, now: Ts) -> Option<Ts> {
        let mut record = lock(&self.record);
        let since = is_paused.then(|| record.retention_paused_at.unwrap_or(now).min(now));
        record.is_changed |= std::mem::replace(&mut record.retention_paused_at, since) != since;
        since
    }

    pub(crate) fn note_clock(&self, new: ClockRecord) {
        let mut record = lock(&self.record);
        if record.clock.is_none_or(|saved| new.outdates(&saved)) {
            record.clock = Some(new);
            record.is_changed = true;
        }
    }

    pub(crate) fn fitness(&self) -> Fitness {
        *self.fitness.borrow()
    }

    pub(crate) fn disk_usage(&self) -> DiskUsage {
        *lock(&self.disk)
    }

    pub(crate) fn job_alarms(&self) -> Vec<Alarm> {
        let found = Vec::from_iter(lock(&self.found).values().flatten().cloned());
        let jobs = lock(&self.jobs);
        jobs.iter()
            .flat_map(|alarms| alarms())
            .chain(found)
            .collect()
    }

    /// Returns the record as text, if it has changed since the last call.
    pub(crate) fn take_unsaved(&self) -> Option<String> {
        let mut record = lock(&self.record);
        let changes = [
            std::mem::take(&mut record.is_changed),
            record.roster.take_changed(),
            record.notices.take_changed(),
            record.journal.take_changed(),
        ];
        let text = || serde_json::to_string(&*record).expect("plain data always becomes JSON");
        changes.contains(&true).then(text)
    }

    /// Returns the record as text, for the last save before a normal shutdown.
    pub(crate) fn close_record(&self) -> String {
        let mut record = lock(&self.record);
        record.is_running = false;
        serde_json::to_string(&*record).expect("plain data always becomes JSON")
    }

    pub(crate) fn save(data: &Path, text: &str) -> std::io::Result<()> {
        private_file::replace(&data.join(FILE_NAME), text)
    }
}
