//! The list of the team's settings, and the changes to them.

mod changes;
mod settings;

pub(crate) use self::changes::{
    allow_offline_copies, guest_ids, make_invite_only, open, require_two_factor, set_name,
    set_rooms,
};
pub(crate) use self::settings::{setting, settings};
