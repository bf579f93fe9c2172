//! Tests of nodes on real NATS servers. `./test nats` installs the server and runs these tests, together with the
//! scenarios for all engines in [`seam`](crate::cluster::seam).

mod access;
#[path = "../../../nats/documented_config.rs"]
mod documented_config;
mod keys;
mod migration;
mod notifications;
pub mod relay;
mod replication;
mod secrecy;
pub mod servers;
mod small_packets;
mod startup;
