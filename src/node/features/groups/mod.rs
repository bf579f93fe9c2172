//! Groups, such as `@oncall`: a name that mentions several people.
//!
//! `requests` lists and sets them, and `admin` has their list and forms. `mentions` resolves a group's name, and `paging` lets its
//! members take turns.

pub(crate) mod admin;
mod requests;

pub(crate) use self::requests::{MEMBERS_MAX, check_new_group, device_warnings, groups_frame};
use crate::handler::routes;

routes! {
    Groups => actor requests::list,
    SetGroup => actor requests::set,
}
