//! The interface between a node and the engine that links it with other nodes; [`Engine`] describes the contract.

pub(crate) mod direct_frames;
pub(super) mod engine;
pub(super) mod node_handle;

pub use self::engine::{Engine, EngineError};
pub use self::node_handle::NodeHandle;
pub(crate) use super::shared::catching_up::readiness::{ALONE_WAIT, PeerSearch};
#[cfg(test)]
pub(crate) use super::shared::catching_up::readiness::{
    PeerState, Readiness, Surroundings, Verdict,
};
pub(crate) use super::shared::catching_up::{Announcement, PeerLink};
#[cfg(test)]
pub(crate) use super::shared::catching_up::{
    Knowledge, KnownNames, Need, OwnState, Progress, survey, writers_of,
};
pub use super::shared::replicator_trait::{Alone, COPIES_WAIT_MAX, Later, Replicator, Typist};
