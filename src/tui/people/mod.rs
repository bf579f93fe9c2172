//! The people of the chat: the directory, the members of rooms, keywords and ignored people, and conversations of three
//! or more.

pub(super) mod directory;
pub(super) mod full_names;
pub(super) mod groups;
pub(super) mod members;
pub(super) mod notify;
pub(super) mod on_demand;
pub(super) mod team;
