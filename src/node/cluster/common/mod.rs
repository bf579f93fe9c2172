//! The parts that the mesh and the engine for NATS share: the list of the other nodes with its alarms, and the rules by
//! which nodes exchange facts, soft rows and statistics.

pub mod alarms;
pub mod fact_gate;
pub mod fact_sync;
pub mod figures;
pub mod json_file;
pub mod known_nodes;
pub mod origin_renewal;
pub mod seen_nodes;
pub mod snapshot_parts;
pub mod soft_sync;
pub mod store_requests;
#[cfg(test)]
mod tests;
