//! Tests public rooms, private rooms and direct conversations, and who may see them.

mod access;
mod conversations;
mod direct_messages;
mod joining;
mod own_rooms;
mod private_room_members;
mod private_rooms;
mod room_list;
