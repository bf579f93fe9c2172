//! The state of the prompt for a password.

use chat_protocol::UserName;
use chat_protocol::accounts::TicketCode;
use chat_protocol::password::Password;

use crate::text::sanitize::{sanitize_text, truncate};

/// Maximum number of characters of a typed password.
const CHARS_MAX: usize = 200;

#[derive(Clone, Debug)]
pub struct PasswordPrompt {
    pub purpose: PasswordPurpose,
    /// The reason for the prompt, or what was wrong with the last password.
    pub why: String,
    pub(crate) typed: String,
    /// Whether the user has chosen to show the password instead of dots.
    pub(crate) is_readable: bool,
    /// False if the prompt has appeared unexpectedly, so that the user may still be typing a message. The prompt then
    /// ignores all characters until Enter, so that the message does not become a password.
    pub(crate) is_ready: bool,
    /// A new password that has been typed once.
    pub(crate) first: Option<Password>,
}

/// The purpose of the typed password.
#[derive(Clone, Debug, PartialEq)]
pub enum PasswordPurpose {
    /// To sign in as the member who has this name. `free` is a similar, unused name to suggest in case the user is not
    /// that member.
    SignIn { name: UserName, free: UserName },
    /// To set the first password of a new user, who joins with an invitation code (`ticket`).
    Ticket { ticket: TicketCode, name: UserName },
    /// To change the password: the member types the current one first.
    Current,
    /// A new password. `old` is the current one, if there is one.
    New { old: Option<Password> },
}

impl PasswordPrompt {
    pub(crate) fn new(purpose: PasswordPurpose, why: impl Into<String>) -> Box<PasswordPrompt> {
        Box::new(PasswordPrompt {
            purpose,
            why: why.into(),
            typed: String::new(),
            is_readable: false,
            is_ready: true,
            first: None,
        })
    }

    /// Returns the password as the screen shows it, as dots or as text, fitted to `columns`.
    pub fn shown(&self, columns: usize) -> String {
        if self.is_readable {
            truncate(&sanitize_text(&self.typed, false), columns)
        } else {
            "•".repeat(self.chars().min(columns))
        }
    }

    fn chars(&self) -> usize {
        self.typed.chars().count()
    }

    pub fn insert(&mut self, text: &str) {
        let room = CHARS_MAX.saturating_sub(self.chars());
        let line = text.lines().next().unwrap_or_default();
        self.typed.extend(line.chars().take(room));
    }

    pub fn backspace(&mut self) {
        self.typed.pop();
    }

    pub fn clear(&mut self) {
        self.typed.clear();
    }
}
