//! The counters and lists that the monitor and Prometheus show.

pub mod busy_rooms;
pub(super) mod linked_bridges;
pub mod metrics;
