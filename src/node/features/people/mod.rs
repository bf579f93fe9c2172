//! People: their names, profiles and roles, and what moderators can do about them.
//!
//! Each decision is a fact, which `accounts/facts` folds into the accounts. This feature checks who may decide, and tells the clients.
//!
//! | file | job |
//! |---|---|
//! | `directory`, `listing`, `notices` | people as everybody sees them, as administrators do, and what clients are told of changes |
//! | `names`, `profile` | renaming; full name, status and picture |
//! | `moderation`, `muting`, `erasing` | roles and bans; silencing; erasing a person |
//! | `external_members` | members who see only the rooms to which they were added |
//! | `standing`, `stricter_outcomes` | the job that ends access when its date has come, or when a partition has made it void |
//! | `admin` | the list of people for administrators, and its forms |
//!
//! `online` in the core knows who is online, and `sign_in` how people get in.

pub(crate) mod admin;
mod directory;
mod erasing;
mod external_members;
mod listing;
mod moderation;
mod muting;
mod names;
mod notices;
mod profile;
mod standing;
mod stricter_outcomes;

use std::sync::Arc;

pub(crate) use self::directory::find_users;
use self::external_members::requests;
pub(crate) use self::external_members::requests::{
    check_no_externals, find_rooms_to_add, invite_external, set_external,
};
pub(crate) use self::external_members::{
    announce_externals, apply_end_dates, check_external_possible, external_room_change,
    read_shared_rooms,
};
pub(crate) use self::listing::{guests, listed_people};
pub(crate) use self::moderation::{check_not_removed, end_access};
pub(crate) use self::muting::deletion_author;
pub(crate) use self::notices::{
    announce_claims, announce_people, announce_persons, send_directory_entries,
};
pub(crate) use self::stricter_outcomes::store_stricter_outcomes;
use crate::handler::routes;
use crate::shared::Shared;
use crate::shared::supervision::start_job;

pub(super) fn start_jobs(shared: &Arc<Shared>) {
    start_job(shared, "external members", external_members::job::run);
    start_job(shared, "standing", standing::run);
}

routes! {
    NickOf => actor names::rename_other,
    Nick => member names::rename_self,
    Profile => member profile::profile,
    SetPicture => member profile::set_picture,
    Directory => member directory::page,
    FindUsers => member directory::find_users,
    Picture => member profile::picture,
    People => actor listing::people,
    ListPeople => actor listing::people_page,
    InviteExternal => actor requests::invite_external,
    ExternalMembers => actor requests::page,
    SetExternal => actor requests::set_external,
    Rank => actor moderation::set_rank,
    Mute => actor muting::mute,
    Remove => actor moderation::remove,
    Ban => actor moderation::ban,
    Erase => actor erasing::erase,
    Rename => actor names::rename_keeping_former,
}
