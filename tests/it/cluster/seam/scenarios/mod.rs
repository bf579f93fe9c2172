//! The tests that every engine must pass, by topic. (An engine is the part of a node that connects it with other
//! nodes.)

pub mod acknowledged_copies;
pub mod files;
pub mod lifecycle;
pub mod log;
pub mod nodes;
pub mod users;
