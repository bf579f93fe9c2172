//! The figures at which a node or a certificate gets a warning.

use std::time::Duration;

use super::alarm::{Alarm, AlarmKind};
use super::units::{count, micros, percent};
use super::verdict::lasted;
use crate::Ts;
use crate::stats::NodeFigures;
use crate::time::days;

/// If a node needs more than this many microseconds to store a message (99th percentile), a warning says that its disk
/// may be slow.
pub const COMMIT_P99_WARNING_US: u64 = 100_000;

/// If a node needs more than this many microseconds to pass a message on to its clients (99th percentile), a warning
/// appears. Users notice longer delays.
pub const DELIVERY_P99_WARNING_US: u64 = 250_000;

/// A warning appears if a peer lags behind a node by more than this many replicated events.
pub const LAG_WARNING: u64 = 1_000;

/// A warning appears if more than this number of requests wait for the thread that writes to a node's disk.
pub const STORE_QUEUE_WARNING: u32 = 1_000;

/// If a node uses more than this percentage of a processor core, a warning appears.
pub const CPU_WARNING: f64 = 90.0;

/// A warning appears if the https certificate of a web bridge expires within this time.
pub const CERTIFICATE_WARNING: Duration = days(14);

/// A node's recent load, calculated from its earlier figures.
#[derive(Clone, Copy, Debug, Default)]
pub struct RecentLoad {
    /// Of one core, over the last ten seconds.
    pub cpu_percent: Option<f64>,
    /// In the last minute.
    pub throttled: u64,
    pub faults: u64,
}

/// Returns a warning for each figure that exceeds its limit.
pub fn exceeded_limits(figures: &NodeFigures, load: RecentLoad) -> Vec<Alarm> {
    let mut all = Vec::new();
    if figures.commit_us.p99 > COMMIT_P99_WARNING_US {
        let p99 = micros(figures.commit_us.p99);
        let text = format!("commits take {p99} at p99: is the disk slow?");
        all.push(Alarm::new(AlarmKind::SlowCommits, text));
    }
    if figures.delivery_us.p99 > DELIVERY_P99_WARNING_US {
        let text = format!("deliveries take {} at p99", micros(figures.delivery_us.p99));
        all.push(Alarm::new(AlarmKind::SlowDeliveries, text));
    }
    if figures.store_queue > STORE_QUEUE_WARNING {
        let text = format!("{} requests wait for the store", figures.store_queue);
        all.push(Alarm::new(AlarmKind::LongQueue, text));
    }
    let peers = figures.peers.iter();
    for peer in peers.filter(|peer| peer.up && peer.lag_events > LAG_WARNING) {
        let text = format!("{} is {} events behind", peer.name, count(peer.lag_events));
        all.push(Alarm::new(AlarmKind::PeerBehind, text).about(&peer.name));
    }
    if let Some(used) = load.cpu_percent.filter(|used| *used > CPU_WARNING) {
        let text = format!("its process uses {} of a core", percent(used));
        all.push(Alarm::new(AlarmKind::BusyProcessor, text));
    }
    let refused = "over the limit were rejected";
    let failed = "failed because of an internal error";
    for (kind, requests, what) in [
        (AlarmKind::Throttling, load.throttled, refused),
        (AlarmKind::InternalErrors, load.faults, failed),
    ] {
        if requests > 0 {
            let text = format!("{} requests {what} in the last minute", count(requests));
            all.push(Alarm::new(kind, text));
        }
    }
    all
}

/// Returns an alarm if a certificate has expired or expires soon. `certificate` begins the text.
pub fn certificate_alarm(certificate: &str, expires: Ts, now: Ts) -> Option<Alarm> {
    let left = expires.since(now);
    if left.as_secs() == 0 {
        let ago = lasted(expires, now);
        let text = format!("{certificate} expired {ago} ago: browsers cannot open the web app");
        return Some(Alarm::new(AlarmKind::CertificateExpired, text));
    }
    let text = format!("{certificate} expires in {}", lasted(now, expires));
    (left < CERTIFICATE_WARNING).then(|| Alarm::new(AlarmKind::CertificateExpires, text))
}
