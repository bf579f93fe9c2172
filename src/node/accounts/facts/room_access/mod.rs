//! The decisions about rooms beside their roles: names, archiving, and the open rooms of external members.

mod app_rooms;
pub(super) mod external_members;
pub(super) mod room_names;
