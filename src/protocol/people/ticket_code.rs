//! Tickets: codes that sign in another device, admit new members, or let a user choose a new password.

use std::fmt;

use serde::{Serialize, Serializer};

use crate::error::{ErrorCode, Refusal};

/// The characters of a ticket. 0, 1, I and O are left out, because people confuse them.
pub const TICKET_CHARS: &[u8; 32] = b"23456789ABCDEFGHJKLMNPQRSTUVWXYZ";

/// Number of characters in a code that signs in another device.
const SHORT_CODE_CHARS: usize = 8;

/// The secret text of a ticket, which is a code for signing in or an invitation. Codes that a person may have to type
/// have 8 characters; the others are longer. `Debug` hides the secret, so that no log contains it.
#[derive(Clone, PartialEq, Eq)]
#[cfg_attr(test, derive(ts_rs::TS), ts(type = "string"))]
pub struct TicketCode(String);

impl TicketCode {
    /// Parses a ticket as people type it: in any case, with spaces or dashes, or as the whole link.
    ///
    /// # Errors
    /// `bad_token`.
    pub fn parse(text: &str) -> Result<TicketCode, Refusal> {
        let is_filler = |c: char| c == '-' || c.is_whitespace();
        let text = text.rsplit("#code=").next().unwrap_or_default();
        let code: String = text.chars().filter(|c| !is_filler(*c)).collect();
        let code = code.to_ascii_uppercase();
        let is_valid =
            (8..=32).contains(&code.len()) && code.bytes().all(|b| TICKET_CHARS.contains(&b));
        if is_valid {
            Ok(TicketCode(code))
        } else {
            let message = "that is not a code or an invitation: a code looks like K7QF2M4Z";
            Err(Refusal::new(ErrorCode::BadToken, message))
        }
    }

    /// Detects a sign-in code that somebody has typed in place of a user name. As a name, the code would be public, and
    /// anybody could use it. Recognizes only the exact form in which clients show codes.
    pub fn typed_as_name(text: &str) -> Option<TicketCode> {
        let text = text.trim();
        let is_shown_so = text.len() == SHORT_CODE_CHARS
            && text.bytes().any(|b| b.is_ascii_digit())
            && text.bytes().all(|b| TICKET_CHARS.contains(&b));
        is_shown_so.then(|| TicketCode(text.to_owned()))
    }

    /// Makes a ticket from random bytes, one for each character.
    pub fn from_random(random: &[u8]) -> TicketCode {
        let char_of = |byte: &u8| char::from(TICKET_CHARS[usize::from(byte % 32)]);
        TicketCode(random.iter().map(char_of).collect())
    }

    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl fmt::Debug for TicketCode {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("TicketCode(…)")
    }
}

impl Serialize for TicketCode {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        to.serialize_str(&self.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_ticket_may_be_typed_in_any_case_with_spaces_and_dashes() {
        let code = TicketCode::parse("K7QF2M4Z").unwrap();
        assert_eq!(TicketCode::parse(" k7qf-2m4z ").unwrap(), code);
        let link = "https://chat.example/#code=K7QF2M4Z";
        assert_eq!(TicketCode::parse(link).unwrap(), code);
        assert_eq!(format!("{code:?}"), "TicketCode(…)");
        for wrong in ["", "K7QF2M4", "K7QF2M4O", "K7QF2M4Ä"] {
            assert_eq!(
                TicketCode::parse(wrong).unwrap_err().code,
                ErrorCode::BadToken
            );
        }
        let made = TicketCode::from_random(&[0, 31, 32, 63, 255, 1, 2, 3]);
        assert_eq!(TicketCode::parse(made.as_str()).unwrap(), made);
    }

    #[test]
    fn a_ticket_has_no_characters_that_look_alike() {
        let every_byte: Vec<u8> = (0..=u8::MAX).collect();
        let made = TicketCode::from_random(&every_byte);
        assert!(!made.as_str().contains(['0', 'O', '1', 'I']));
    }
}
