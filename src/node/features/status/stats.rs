//! Builds the responses to `stats` requests: basic statistics for any user, and detailed ones for operators and owners.
//!
//! They never name a private room.

use std::sync::{Mutex, OnceLock};
use std::time::Duration;

use chat_common::lock::lock;
use chat_protocol::RoomName;
use chat_protocol::checkup::{AlarmDelivery, Checkup, OwnerReach};
use chat_protocol::fact::Rank;
use chat_protocol::notify::TargetKind;
use chat_protocol::stats::{NodeFigures, NodeInfo, Quantiles, RoomFigures, Stats};
use rustix::time::{ClockId, clock_gettime};
use sysinfo::{Pid, ProcessRefreshKind, ProcessesToUpdate, System};

use crate::features::{notifications, team};
use crate::health::AlarmRoom;
use crate::session::{Rights, User};
use crate::shared::{SERVER, Shared, catching_up, health_reports};

/// Maximum rooms in the list of the busiest ones.
const TOP_ROOMS: usize = 20;

/// Returns whether a session sees the detailed statistics: it has the node's administrator token, or is an owner's.
pub(super) fn sees_figures(shared: &Shared, user: &User) -> bool {
    let rank = shared.accounts.read(|accounts| accounts.rank(&user.uid));
    user.admin || (user.rights == Rights::Everything && rank == Rank::Owner)
}

/// Returns the statistics that every user may see: the names and addresses of this node and of the other known nodes.
pub fn for_anyone(shared: &Shared) -> Stats {
    let mut nodes = vec![NodeInfo {
        name: shared.config.name.clone(),
        address: shared.listen.to_string(),
        up: true,
        rtt_us: None,
        down_s: None,
    }];
    nodes.extend(shared.replicator().nodes());
    for missed in health_reports::nodes_down(shared) {
        if nodes.iter().all(|node| node.name != missed.name) {
            nodes.push(missed);
        }
    }
    nodes.sort_by(|one, other| one.name.cmp(&other.name));
    Stats {
        node: shared.config.name.clone(),
        server: SERVER.to_owned(),
        uptime_s: shared.started.elapsed().as_secs(),
        nodes,
        figures: Vec::new(),
    }
}

/// Returns the statistics for an administrator, which include those of [`for_anyone`].
pub async fn admin_stats(shared: &Shared, node: Option<&str>) -> Stats {
    let mut stats = for_anyone(shared);
    stats.figures = figures(shared, node).await;
    stats
}

/// Returns the figures of all nodes, and the settings of this one that `chat doctor` checks.
pub(super) async fn checkup(shared: &Shared) -> Checkup {
    let (stats, health, extra_figures) = tokio::join!(
        admin_stats(shared, Some("*")),
        health_reports::fresh_health(shared),
        health_reports::extra_figures_of_all(shared)
    );
    let files = shared.files().settings();
    let is_open = team::announced_access(shared).is_open();
    Checkup {
        stats,
        health,
        extra_figures,
        peer: shared.replicator().address().map(|peer| peer.to_string()),
        join: catching_up::dialed_join(shared),
        public_url: shared.public_url().map(|url| url.to_string()),
        is_open,
        is_exposed: team::is_exposed(shared),
        file_max: files.max,
        keep_free: files.keep_free,
        alarm_delivery: alarm_delivery(shared),
        erases_slowly: !crate::store::has_page_access(),
    }
}

fn alarm_delivery(shared: &Shared) -> AlarmDelivery {
    let mut owners: Vec<_> = shared.accounts.read(|accounts| {
        let owners = accounts
            .users()
            .filter(|(_, account)| account.rank == Rank::Owner && !account.removed);
        owners
            .filter_map(|(uid, account)| Some((account.name.as_ref()?.to_string(), uid.clone())))
            .collect()
    });
    owners.sort_by(|one, other| one.0.cmp(&other.0));
    let owners = owners.into_iter().map(|(name, uid)| {
        let mut targets = notifications::usable_targets(shared, &uid);
        let has_mail = shared.notifications().options().mail.is_some();
        targets.retain(|(_, target)| has_mail || target.address.kind() != TargetKind::Mail);
        let problems = targets
            .iter()
            .filter_map(|(id, _)| shared.notifications().problem(id));
        let failing = problems.count();
        let settings = shared.accounts.read(|accounts| accounts.settings(&uid));
        let has_quiet_times =
            settings.quiet_hours().is_some() || notifications::paused_until(shared, &uid).is_some();
        OwnerReach {
            name,
            working: targets.len() - failing,
            failing,
            silences_alarms: has_quiet_times && !settings.alarms_when_quiet,
        }
    });
    AlarmDelivery {
        owners: owners.collect(),
        is_alarm_room_off: shared.health.options().room == AlarmRoom::Off,
        is_push_off: shared.notifications().options().is_off,
    }
}

/// Returns detailed statistics. `node` selects the nodes: `None` for this node, a name for that node, and `*` for all
/// nodes that respond.
async fn figures(shared: &Shared, node: Option<&str>) -> Vec<NodeFigures> {
    let mut all = match node {
        None => vec![own_figures(shared)],
        Some(name) if name == shared.config.name => vec![own_figures(shared)],
        Some("*") => {
            let mut all = vec![own_figures(shared)];
            all.extend(shared.replicator().figures(None).await);
            all.sort_by(|one, other| one.node.cmp(&other.node));
            all
        }
        Some(name) => shared.replicator().figures(Some(name)).await,
    };
    for figures in &mut all {
        figures.report = None;
    }
    all
}

/// Returns the detailed statistics of this node.
pub fn own_figures(shared: &Shared) -> NodeFigures {
    let metrics = &shared.metrics;
    // The lock on `People` must be released at the end of the block below, because the later calls to the replicator
    // may take it too.
    let busy = metrics.busy_rooms.top(TOP_ROOMS);
    let top_rooms = {
        let people = shared.lock_people();
        let figures = |(room, messages): (RoomName, u64)| RoomFigures {
            users: people.presence.total(&room),
            room: shared.access().open_name(&room).to_string(),
            messages,
        };
        let open = busy
            .into_iter()
            .filter(|(room, _)| !shared.access().is_private(room));
        open.map(figures).collect()
    };
    let alarms = health_reports::own_alarms(shared).into_iter();
    NodeFigures {
        memory_bytes: memory_bytes(),
        alarms: alarms.map(|alarm| alarm.text).collect(),
        top_rooms,
        bridges: metrics.bridges.figures(),
        ..counted_figures(shared)
    }
}

/// Returns those of the figures that only have to be read from a counter.
pub(super) fn counted_figures(shared: &Shared) -> NodeFigures {
    let metrics = &shared.metrics;
    let store = shared.store.counts();
    let (messages_per_s, deliveries_per_s) = metrics.rates();
    let count = |value: i64| u32::try_from(value).unwrap_or(0);
    NodeFigures {
        node: shared.config.name.clone(),
        uptime_s: shared.started.elapsed().as_secs(),
        sessions: count(metrics.sessions.get()),
        connections: count(metrics.connections.get()),
        rooms: count(metrics.open_rooms.get()),
        messages_per_s,
        deliveries_per_s,
        commit_us: Quantiles {
            p50: store.commit_us_p50,
            p99: store.commit_us_p99,
        },
        delivery_us: metrics.delivery.quantiles(),
        store_queue: u32::try_from(store.queue).unwrap_or(u32::MAX),
        slow_readers: count(metrics.slow_readers.get()),
        cpu_ms: cpu_ms(),
        store_bytes: shared.health.disk_usage().store_bytes,
        events: store.events,
        peers: shared.replicator().peers(),
        links_refused: metrics.peer_port.links.get(),
        server: SERVER.to_owned(),
        messages: metrics.messages.get(),
        deliveries: metrics.deliveries.get(),
        late: metrics.late.get(),
        merged: metrics.merged.get(),
        refused: metrics.refusals.get(),
        throttled: metrics.throttled.get(),
        faults: metrics.faults.get(),
        replays: metrics.replays.get(),
        gaps: metrics.gaps.get(),
        commits_failed: store.failed_commits,
        ..NodeFigures::default()
    }
}

/// Nodes that share a process report the same time, and the same memory.
fn cpu_ms() -> u64 {
    let used = Duration::try_from(clock_gettime(ClockId::ProcessCPUTime));
    used.unwrap_or_default().as_millis() as u64
}

/// Reads several files of `/proc`.
pub(super) fn memory_bytes() -> u64 {
    static SYSTEM: OnceLock<Option<Mutex<System>>> = OnceLock::new();
    let Some(system) = SYSTEM.get_or_init(|| System::new().ok().map(Mutex::new)) else {
        return 0;
    };
    let mut system = lock(system);
    let pid = Pid::from_u32(std::process::id());
    let what = ProcessRefreshKind::nothing().without_tasks().with_memory();
    system.refresh_processes_specifics(ProcessesToUpdate::Some(&[pid]), false, what);
    system.process(pid).map_or(0, sysinfo::Process::memory)
}
