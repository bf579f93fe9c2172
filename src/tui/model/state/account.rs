//! The state that the account's commands and dialogs keep between two steps, and that of an SSH session.

use chat_protocol::accounts::{DeviceInfo, TicketCode};
use chat_protocol::{RoomRef, ServerFrame, Ts, Uid};

use crate::model::factor_prompt::FactorExchange;

#[derive(Clone, Debug, Default)]
pub(crate) struct Account {
    /// Whether the program that runs this client deletes the token and the files after `/logout`.
    pub can_sign_out: bool,
    pub ending: Ending,
    /// The time before which `/audit older` continues.
    pub audit_continues: Option<Ts>,
    /// The private room whose audit log was requested last; `None` for that of the chat.
    pub audit_room: Option<RoomRef>,
    /// When the client last reminded the user to sign on again, while that is due.
    pub sign_on_reminded: Option<Ts>,
    /// A reminder that waits until a room is loaded and can show it.
    pub sign_on_reminder: Option<ServerFrame>,
    pub factor: FactorExchange,
    /// The ids of what `/devices` has numbered after the devices.
    pub credential_ids: Vec<String>,
    /// Whether `end_access` follows the new password that the user is choosing.
    pub is_securing_account: bool,
    /// The code of the owner's link, while a guest chooses the password that an owner needs.
    pub owner_code: Option<TicketCode>,
    /// Whether the user had two-factor authentication at the start of `/signout all`.
    pub has_second_factor: bool,
    /// The user's devices, in the order in which `/devices` last numbered them. `/signout` takes such a
    /// number.
    pub devices: Vec<DeviceInfo>,
    /// Set if the user's password was reset from another device, without the old password. The client then tells the
    /// user.
    pub replaced_password: Option<PasswordNotice>,
}

/// The notice that the user's password was reset from another device, without the old password.
#[derive(Clone, Debug)]
pub struct PasswordNotice {
    /// Until this time, the user can restore the old password with `/password undo`.
    pub until: Ts,
    pub is_shown: bool,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Ssh {
    /// Leaves out the hints that lead nowhere over SSH. It forbids nothing: the runtime's `Confinement` does.
    pub is_in_use: bool,
    /// The user who has just agreed that their SSH key is remembered, until the runtime passes that on.
    pub key_accepted_by: Option<Uid>,
}

/// Why the client has ended.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Ending {
    #[default]
    Quit,
    /// The user has typed `/logout`. The caller deletes the token and the files.
    SignedOut { user: Uid, is_revoked: bool },
    /// Another program on this device has signed the account out.
    SignedOutElsewhere,
}
