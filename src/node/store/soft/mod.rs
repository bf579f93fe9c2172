//! The tables of soft state: rooms, names, read markers and devices.

mod alert_rows;
pub(super) mod device_rows;
pub(super) mod mark_index;
pub(super) mod mark_lists;
pub(super) mod peer_revisions;
pub(super) mod read_markers;
pub(super) mod removed_rooms;
pub(super) mod soft_state;
pub(super) mod unread_logs;
