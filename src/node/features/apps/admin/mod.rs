//! The list of apps and webhooks, and the changes to one.

mod changes;
mod list;

pub(crate) use self::changes::{change_rooms, create, existing, replace, revoke};
pub(crate) use self::list::{item, list};
