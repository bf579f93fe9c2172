//! Whether the chat is well: alarms as data, what nodes and bridges report, and the one function that judges it.
//!
//! Each node writes a [`NodeReport`] and sends it to the others in a [`NodeFrame`]. [`judge()`] makes the list of alarms
//! from all reports. The monitor, `chat status`, `chat doctor`, `/health`, `/metrics`, the web app and the messages to the
//! owners show that list. No code decides by the wording of an alarm.

mod alarm;
mod backlog;
mod fitness;
mod frame;
mod judge;
mod limits;
mod message;
mod report;
pub mod units;
mod verdict;

pub use self::alarm::{Alarm, AlarmCount, AlarmKey, AlarmKind, AlarmLevel};
pub use self::backlog::Backlog;
pub use self::fitness::Fitness;
pub use self::frame::{AppConnection, AppNews, NodeFrame, PagedTarget, PagingNews};
pub use self::judge::judge;
pub use self::limits::{
    CERTIFICATE_WARNING, COMMIT_P99_WARNING_US, CPU_WARNING, DELIVERY_P99_WARNING_US, LAG_WARNING,
    RecentLoad, STORE_QUEUE_WARNING, certificate_alarm, exceeded_limits,
};
pub use self::message::{ALARM_NONCE_PREFIX, ALARMS_APP_UID, is_alarm_message};
pub use self::report::{
    Absence, BridgeReport, CertificateOrder, Challenge, ClusterView, Forgotten, LoadSample, Member,
    NodeReport, OriginHistory, PeerSummary, Role, ToldAlarm,
};
pub use self::verdict::{BridgeStatus, Health, HealthEvent, NodeStatus, Presence};
