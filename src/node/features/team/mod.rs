//! The team: its name, the rooms of new members, and whether the chat is open or invite-only.
//!
//! | file | job |
//! |---|---|
//! | `requests`, `info` | the team's settings, and what each user is told of them |
//! | `access_request` | a person opens or closes the chat |
//! | `admission`, `access_job` | the node closes a chat that other machines can reach, as long as no person has decided |
//! | `admin` | the settings as a list, and their forms |
//!
//! `sign_in` has the invitations and the owner's link.

mod access_job;
mod access_request;
pub(crate) mod admin;
mod admission;
mod info;
mod requests;

use std::sync::atomic::AtomicBool;
use std::sync::{Arc, OnceLock};

use tokio::sync::Notify;

pub(crate) use self::admission::{announced_access, note_exposure, prepare_team, start_team};
pub(crate) use self::info::{
    announce_team, is_reachable, newcomer_defaults, newcomers, set_reachable, team_info,
};
pub use self::info::{awaits_owner, is_exposed, is_invite_only};
use crate::handler::routes;
use crate::shared::Shared;
use crate::shared::supervision::start_job;

#[derive(Default)]
pub(crate) struct TeamState {
    /// The value of `--team`.
    name: OnceLock<String>,
    /// False for a node that another program embeds, which has no `--open` and so leaves the access alone.
    decides_access: AtomicBool,
    /// True once the node knows that other machines can reach it, or one of its bridges.
    is_reachable_here: AtomicBool,
    /// True if the node, or one of its bridges, has `--open`.
    stays_open: AtomicBool,
    /// Tells the job that one of these two has changed.
    exposure_changed: Notify,
    /// True once the node has found guests from before the chat's recorded beginning.
    has_older_guests: AtomicBool,
}

pub(super) fn start_jobs(shared: &Arc<Shared>) {
    start_job(shared, "access", access_job::run);
}

routes! {
    Team => anybody requests::show,
    SetTeam => actor requests::set,
    Access => actor access_request::access,
}
