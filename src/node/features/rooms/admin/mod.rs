//! The list of rooms, and the changes to one.

mod changes;
mod list;

pub(crate) use self::changes::{archive, change_members, create, rename, unarchive};
pub(crate) use self::list::{find, item, list, members};
