//! The operator's commands on a node's machine: backup, restore, import, and adding or forgetting a machine.

pub(super) mod backup;
pub(super) mod catch_up;
pub(crate) mod claim;
pub(super) mod control_client;
pub(super) mod files;
pub(super) mod forget;
pub(super) mod import;

pub(super) mod machine;
pub(super) mod printing;
mod service;
