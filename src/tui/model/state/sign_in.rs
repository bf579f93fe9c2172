//! The state of a sign-in that is in progress.

use chat_protocol::UserName;
use chat_protocol::accounts::TicketCode;
use chat_protocol::password::Password;

use crate::model::former_user::FormerUsers;

#[derive(Clone, Debug, Default)]
pub(crate) struct SignIn {
    /// True at the user's first sign-in on this device. When the room list arrives, the client opens the rooms that the
    /// user has read on other devices, and resets this flag.
    pub is_new_device: bool,
    /// The one-time code, from another device or from an invitation, with which the user wants to sign in.
    pub ticket: Option<TicketCode>,
    /// The one-time code that was passed to the program at startup. Once the client is signed in, it asks a node what
    /// the code is for.
    pub code_at_start: Option<TicketCode>,
    /// The last user name that a node has refused. If the user then types an invitation code instead of another name,
    /// the client uses this name with the code.
    pub refused_name: Option<UserName>,
    /// The password that the user has just chosen. Some users type it a second time into the composer, and the client
    /// must not send it as a message.
    pub chosen_password: Option<Password>,
    /// Whether a sign-in with a password has ended an open session, to which the user returns by cancelling.
    pub has_left_session: bool,
    /// The guest account that the user has left by signing in with a code, if any.
    pub former: FormerUsers,
}
