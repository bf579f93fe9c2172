//! Passwords as clients send them, and the rules for new ones.

use std::fmt;

use serde::{Serialize, Serializer};
use unicode_normalization::UnicodeNormalization;

use crate::error::{ErrorCode, Refusal};
use crate::limits::PASSWORD_BYTES_MAX;
use crate::names::UserName;

/// The least length of a new password, in characters.
pub const PASSWORD_CHARS_MIN: usize = 10;

/// The least length of a password without letters, in characters. A digit is much easier to guess than a letter.
const DIGITS_MIN: usize = 20;

/// Common passwords, without the digits at their end: `football` matches `football2026`.
const COMMON: [&str; 23] = [
    "abcdefghij",
    "adminadmin",
    "administrator",
    "changemenow",
    "chatchatchat",
    "computer",
    "football",
    "iloveyou",
    "iloveyouforever",
    "letmeinplease",
    "letmeinnow",
    "mypassword",
    "passw0rd",
    "password",
    "passwordpassword",
    "princess",
    "qwertyqwerty",
    "qwertyuiop",
    "secretsecret",
    "sunshine",
    "superman",
    "welcome",
    "welcomehome",
];

/// A password. `Debug` hides the text, so that no log contains it.
#[derive(Clone, PartialEq, Eq)]
#[cfg_attr(test, derive(ts_rs::TS), ts(type = "string"))]
pub struct Password(String);

impl Password {
    /// Normalizes a password, so that different Unicode representations of the same characters compare equal (RFC 8265,
    /// section 4).
    ///
    /// # Errors
    /// `bad_password`, if it is too long.
    pub fn parse(text: &str) -> Result<Password, Refusal> {
        let is_space = |c: char| c != ' ' && c.is_whitespace() && !c.is_control();
        let spaced = text.chars().map(|c| if is_space(c) { ' ' } else { c });
        let normalized: String = spaced.nfc().collect();
        // Normalizing makes a few letters longer, and a password that was chosen with them must stay valid.
        if normalized.len().min(text.len()) > PASSWORD_BYTES_MAX {
            let message = format!("a password can have at most {PASSWORD_BYTES_MAX} bytes");
            return Err(refusal(message));
        }
        Ok(Password(normalized))
    }

    /// Checks that a user with this name may choose the password.
    ///
    /// # Errors
    /// `bad_password`, with the rule that the password breaks.
    pub fn check_new(&self, user: &UserName) -> Result<(), Refusal> {
        self.check_new_with(user, PASSWORD_CHARS_MIN)
    }

    pub fn as_str(&self) -> &str {
        &self.0
    }

    pub fn as_bytes(&self) -> &[u8] {
        self.0.as_bytes()
    }

    /// Does the same with another least length.
    pub fn check_new_with(&self, user: &UserName, chars_min: usize) -> Result<(), Refusal> {
        if self.0.chars().count() < chars_min {
            let message = format!(
                "a password needs at least {chars_min} characters; try a few words in a row"
            );
            return Err(refusal(message));
        }
        let lower = self.0.to_lowercase();
        let word = lower.trim_end_matches(|c: char| c.is_ascii_digit() || "!?.".contains(c));
        let first = lower.chars().next();
        if COMMON.contains(&word)
            || lower.chars().all(|c| Some(c) == first)
            || word.is_empty() && is_pattern(lower.as_bytes())
        {
            return Err(refusal(
                "that password is too easy to guess; try a few words in a row".to_owned(),
            ));
        }
        if word.is_empty() && lower.len() < DIGITS_MIN {
            return Err(refusal(format!(
                "a password without letters needs at least {DIGITS_MIN} characters; try a few words in a row"
            )));
        }
        if word == user.as_str().to_lowercase() {
            return Err(refusal("a password may not be your own name".to_owned()));
        }
        Ok(())
    }
}

/// Returns whether the digits count up or down, or repeat a group of up to five. There must be more than five.
fn is_pattern(digits: &[u8]) -> bool {
    let counts = |pair: &[u8]| matches!(pair[0].abs_diff(pair[1]), 0 | 1 | 9);
    let repeats = |period: usize| digits[period..] == digits[..digits.len() - period];
    digits.windows(2).all(counts) || (1..=5).any(repeats)
}

fn refusal(message: String) -> Refusal {
    Refusal::new(ErrorCode::BadPassword, message)
}

impl fmt::Debug for Password {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Password(…)")
    }
}

impl Serialize for Password {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        to.serialize_str(&self.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(password: &str) -> Result<(), String> {
        let alice = UserName::parse("Alice-of-Wonderland").unwrap();
        let checked = Password::parse(password).and_then(|password| password.check_new(&alice));
        checked.map_err(|refusal| refusal.message)
    }

    #[test]
    fn a_new_password_is_long_enough_and_no_obvious_one() {
        assert_eq!(check("tea at four"), Ok(()));
        assert_eq!(check("пароль для чата"), Ok(()));
        assert_eq!(check("83920175648302917465"), Ok(()));
        for (password, rule) in [
            ("8392017564830291746", "without letters needs at least 20"),
            ("12345678901234567890123", "too easy to guess"),
            ("20262026202620262026", "too easy to guess"),
            ("tea at 4!", "at least 10"),
            ("Password2026", "too easy to guess"),
            ("1234567890", "too easy to guess"),
            ("xxxxxxxxxxxx", "too easy to guess"),
            ("alice-of-wonderland1", "own name"),
        ] {
            let message = check(password).unwrap_err();
            assert!(message.contains(rule), "{password}: {message}");
        }
        assert!(check(&"long ".repeat(60)).is_err());
    }

    #[test]
    fn a_password_is_the_same_however_a_keyboard_composes_its_letters() {
        let composed = Password::parse("caf\u{e9} au\u{a0}lait").unwrap();
        let decomposed = Password::parse("cafe\u{301} au lait").unwrap();
        assert_eq!(composed, decomposed);
        assert_eq!(format!("{composed:?}"), "Password(…)");
    }

    #[test]
    fn the_length_of_a_password_does_not_depend_on_how_its_letters_are_composed() {
        let parse = |syllables: usize| {
            let decomposed: String = "한".repeat(syllables).nfd().collect();
            Password::parse(&decomposed)
        };
        assert_eq!(parse(85), Password::parse(&"한".repeat(85)));
        assert!(parse(85).is_ok() && parse(86).is_err());
    }
}
