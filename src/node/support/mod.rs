//! Small tools for all parts of the node. They know nothing about rooms or users.

pub(super) mod critical_task;
pub(super) mod injected_faults;
pub(super) mod latencies;
pub(super) mod peer_channel;
#[cfg(test)]
#[path = "../../../tests/cases/sample_size.rs"]
pub(super) mod sample_size;
pub(super) mod version_gate;
pub(super) mod warning_limiter;
