//! Work that belongs to no connection: publishing commits, periodic cleanup, retention, outgoing webhooks,
//! notifications and imports.

pub(super) mod access;
pub(crate) mod apps;
pub(super) mod erasing;
pub(super) mod external_members;
pub(super) mod files;
pub(super) mod forwarding;
pub mod health;
pub(super) mod housekeeping;
pub(super) mod import;
pub(super) mod mention_notices;
pub(super) mod notifying;
pub(crate) mod publish;
pub(super) mod restore_record;
pub(super) mod retention;
pub(super) mod room_changes;
pub(crate) mod standing;
pub(super) mod supervision;
pub(super) mod unused_rooms;
