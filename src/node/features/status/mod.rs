//! How the nodes and the chat are: figures for the monitor, and alarms for the owners.
//!
//! | file | job |
//! |---|---|
//! | `node_requests`, `stats` | `ping`, `stats` and the other requests about this node |
//! | `health_requests`, `operator_requests`, `admin` | the health of all machines, for clients, `chat doctor` and administrators |
//! | `jobs` | judging the health regularly, and telling the owners and members of problems |
//!
//! `health` in the core keeps the reports and the list of machines, because starting and taking turns depend on them.

pub(crate) mod admin;
mod health_requests;
mod jobs;
mod node_requests;
mod operator_requests;
mod stats;

pub(crate) use self::jobs::watch_health;
pub(crate) use self::node_requests::{pong, stats_frame};
pub(crate) use self::stats::admin_stats;
pub use self::stats::own_figures;
use crate::handler::{operator_routes, routes};

routes! {
    Ping => session node_requests::ping,
    KeepAlive => session node_requests::keep_alive,
    Stats => session node_requests::request_stats,
    Fitness => session node_requests::fitness,
    NodeState => anybody node_requests::state,
    AlarmCounts => anybody health_requests::alarm_counts,
    Health => member health_requests::health,
    ExtraFigures => member health_requests::extra_figures,
    LoadHistory => member health_requests::load_history,
    Forget => actor health_requests::forget_node,
}

operator_routes! {
    Checkup => operator_requests::checkup,
    ConfirmTime => operator_requests::confirm_time,
}
