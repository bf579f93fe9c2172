//! Rooms and conversations: who is in them, and how they begin, change their names and end.
//!
//! An open room exists once somebody joins it, and its members are registers. A private room and its members are facts.
//!
//! | file | job |
//! |---|---|
//! | `joining`, `presence` | a session enters and leaves a room; who is there, away or typing |
//! | `own_rooms`, `membership`, `landing` | the rooms that follow a user to every device, and those in which new members begin |
//! | `members`, `open_members` | the list of a room's members, and adding one |
//! | `private_rooms`, `managers`, `conversations` | private rooms, their moderators, and conversations of three or more |
//! | `rename_and_archive`, `removal`, `unused_rooms` | the later life of a room |
//! | `notices`, `room_changes` | what clients are told of changes |
//! | `admin` | the list of rooms for administrators, and its forms |
//!
//! `room_access` in the core decides who sees a room. `room_list` lists rooms for clients.

pub(crate) mod admin;
mod conversations;
mod joining;
mod landing;
mod managers;
mod members;
mod membership;
mod notices;
mod open_members;
mod own_rooms;
mod presence;
mod private_rooms;
mod removal;
mod rename_and_archive;
mod room_changes;
mod unused_rooms;

use std::sync::Arc;

pub(crate) use self::conversations::{conversation_label, conversation_people};
pub(crate) use self::joining::{create_room, leave_room, resume};
pub(crate) use self::landing::{add_to_rooms, land_newcomers, landing_rooms};
pub(crate) use self::managers::appoint_missing_managers;
pub(crate) use self::membership::{make_member, read_membership};
pub(crate) use self::notices::{
    announce_members, announce_membership, announce_room_states, count_open_rooms, show_joined,
    show_typing,
};
pub(crate) use self::open_members::open_room_members;
pub(crate) use self::rename_and_archive::{
    author_in_room, check_room_name_free, find_managed_room, state_of_room, webhooks_of,
};
use crate::handler::routes;
use crate::shared::Shared;
use crate::shared::supervision::start_job;

pub(super) fn start_jobs(shared: &Arc<Shared>) {
    start_job(shared, "unused rooms", unused_rooms::run);
    start_job(shared, "room changes", room_changes::run);
}

routes! {
    Away => pipelined presence::away,
    Typing => pipelined presence::typing,
    Join => pipelined joining::join,
    Create => member private_rooms::create,
    Leave => member joining::leave,
    Unsubscribe => member joining::unsubscribe,
    Who => member presence::who,
    RoomMembers => member members::page,
    AddMember => member members::add,
    Member => member private_rooms::set_member,
    Conversation => member conversations::open,
    CloseRoom => actor private_rooms::close,
    RenameRoom => actor rename_and_archive::rename,
    ArchiveRoom => actor rename_and_archive::archive,
    RemoveRoom => member removal::remove,
}
