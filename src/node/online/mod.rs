//! Who is online, in which rooms, and under which name.

pub mod names;
pub mod people;
pub mod presence;
pub(crate) mod receipts;
