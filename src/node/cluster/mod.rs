//! Connects the node with other nodes. Read the modules in this order: [`replication`] decides which events to send and
//! which to request, without any I/O. [`links`] dials other nodes, authenticates them, and owns the sockets. [`mesh`]
//! connects these two modules with the rest of the node. It implements [`Replicator`], through which the node sends its
//! data to other nodes. [`nats`] is the second engine, for large clusters, and [`both_engines`] runs the two side by side.
//!
//! Invariants: The events of each node's log reach the store in order and without gaps. Users see an event, whether it
//! comes from this node or from another one, only after this node's store has committed it. Only nodes that know the
//! cluster's secret can change anything.
//!
//! [`Replicator`]: super::replicator::Replicator

pub mod both_engines;
pub mod common;
pub mod links;
pub mod mesh;
pub mod nats;
pub mod replication;
#[cfg(test)]
mod simulation;
