//! The online users, with their rooms and names.

pub mod names;
pub mod people;
pub mod presence;
