//! The list of people, and the changes to a person.

mod changes;
mod list;
mod roles;

pub(crate) use self::changes::{
    ban, erase, rename, reset_password, reset_two_factor, sign_out, silence, unban,
};
pub(crate) use self::list::{item, list};
pub(crate) use self::roles::{set_external, set_role};
