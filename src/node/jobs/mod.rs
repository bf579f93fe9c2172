//! The core's work that belongs to no connection: publishing commits, periodic cleanup, and recording a restore.

pub(crate) mod housekeeping;
pub(crate) mod publish;
pub(crate) mod restore_record;
