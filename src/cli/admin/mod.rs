//! The operator's commands on a node's machine: backup, restore, import, adding a machine, and managing people.

pub(super) mod backup;
pub(crate) mod claim;
pub(super) mod control_client;
pub(super) mod files;
mod forget;
pub(super) mod import;

pub(super) mod machine;
pub(super) mod manage_people;
pub(super) mod operator;
pub(crate) mod rooms;
mod service;
pub(crate) mod team;
