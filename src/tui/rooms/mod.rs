//! Handlers for entering and leaving rooms and direct conversations.

pub(super) mod departure;
pub(super) mod links;
pub(super) mod list;
pub(super) mod membership;
pub(super) mod places;
pub(super) mod private_rooms;
pub(super) mod quotes;
pub(super) mod room_members;
pub(super) mod room_states;
pub(super) mod unknown_room;
pub(super) mod unknown_user;
