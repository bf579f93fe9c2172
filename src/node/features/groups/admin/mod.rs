//! The list of groups, and the changes to one.

mod changes;
mod list;

pub(crate) use self::changes::{change, delete, set};
pub(crate) use self::list::{find_group, item, list};
