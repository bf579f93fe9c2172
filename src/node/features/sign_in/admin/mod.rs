//! The list of invitations, and the forms that create and revoke them.

mod invitation_list;
mod invitations;

pub(crate) use self::invitation_list::{forms, item, list};
pub(crate) use self::invitations::{invite, invite_external, revoke, team_link};
