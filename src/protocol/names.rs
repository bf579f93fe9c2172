//! Names of users and rooms. A name is checked only once, when it is parsed. Two names count as the same if they look
//! the same to a reader. A private room has a random name in the event log; its members see a *label*, such as
//! `&leads`.

mod labels;
mod letters;
mod proposal;
mod stored_encoding;
#[cfg(test)]
mod tests;

use std::borrow::Cow;
use std::cmp::Ordering;
use std::fmt;
use std::sync::Arc;

use serde::{Deserialize, Deserializer, Serialize, Serializer, de};
use unicode_normalization::UnicodeNormalization;
use unicode_normalization::char::is_combining_mark;

use super::error::{ErrorCode, Refusal};
use super::ids::Uid;
use super::invisible::is_visible;
use super::limits::{NAME_CHARS_MAX, ROOM_CHARS_MAX};
use letters::{JOINER, NON_JOINER};
pub use letters::{is_letter, is_name_char};

/// The room that users enter if they have not chosen one.
pub const FIRST_ROOM: &str = "lobby";

/// The first character of a private room's label, such as `&leads`.
pub const PRIVATE_PREFIX: char = '&';

/// Begins the label of an open room that its readers know by another name than the log does.
const OPEN_LABEL_PREFIX: char = '#';

/// The visible name of a user, in normalized form. It may contain letters, combining marks, digits, `_`, `-` and `.`.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(test, derive(ts_rs::TS), ts(type = "string"))]
pub struct UserName(Arc<str>);

/// The form in which names are compared. Names that a reader could confuse have equal keys and count as one name: the
/// key ignores case, compatibility forms and look-alikes (the skeleton of Unicode TR 39). The store keeps the keys, so
/// a new version must not change the key of a name that was valid before.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(from = "String", into = "String")]
pub struct NameKey(Arc<str>);

/// A room's name. It may contain the same characters as a user's name, but capital letters become lower case.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct RoomName(Arc<str>);

/// A room, as a client names it in a request.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(test, derive(ts_rs::TS), ts(type = "string"))]
pub enum RoomRef {
    /// A public room, such as `lobby`.
    Room(RoomName),
    /// `@bob`: the direct conversation with the user who currently has that name.
    Direct(UserName),
    /// `@=k7q2m4`: the direct conversation with the user who has this id, whatever the user's current name.
    DirectUid(Uid),
    /// `&leads`: the private room that the user knows by this label.
    Private(RoomName),
}

/// The key of a room in the event log. For a room, this is its name, such as `lobby`. For a direct conversation, it is
/// `@` and both users' ids, with the smaller id first so that each conversation has only one key.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum RoomKey {
    /// A public or private room.
    Room(RoomName),
    /// A direct conversation between these two users.
    Direct(Uid, Uid),
}

impl UserName {
    /// Checks the length and the characters, and replaces special forms of letters, such as full-width ones, by the
    /// normal ones.
    pub fn parse(text: &str) -> Result<UserName, Refusal> {
        if is_plain_ascii(text, NAME_CHARS_MAX) {
            return Ok(UserName(text.into()));
        }
        UserName::parse_unicode(text)
    }

    fn parse_unicode(text: &str) -> Result<UserName, Refusal> {
        let name = letters::normalize(text);
        match name_error(&name, text, NAME_CHARS_MAX) {
            None => Ok(UserName(name.into())),
            Some(_)
                if let Some(other) = UserName::propose(text)
                    && let Some(question) = proposal::question("names", text, other.as_str()) =>
            {
                Err(Refusal::new(ErrorCode::BadName, question))
            }
            Some(wrong) => Err(Refusal::new(
                ErrorCode::BadName,
                format!("a user's name {wrong}"),
            )),
        }
    }

    /// Returns the name as text.
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// Returns the key by which the node compares this name with others.
    pub fn key(&self) -> NameKey {
        let folded: String = self.0.nfkc().flat_map(char::to_lowercase).collect();
        let skeleton: String = unicode_security::skeleton(&folded).collect();
        let key = skeleton.nfkc().flat_map(char::to_lowercase);
        // Drop zero-width joiners and non-joiners, because a reader easily confuses two names that differ only in
        // these.
        let key: String = key.filter(|c| !matches!(*c, JOINER | NON_JOINER)).collect();
        // The key often equals the name. Sharing one allocation then saves memory.
        if *self.0 == *key {
            return NameKey(Arc::clone(&self.0));
        }
        NameKey(key.into())
    }

    /// Compares names to sort a list. Names that differ only in case are equal here.
    pub fn cmp_folded(&self, other: &UserName) -> Ordering {
        let one = &*self.0;
        let other = &*other.0;
        if one.is_ascii() && other.is_ascii() {
            let [one, other] =
                [one, other].map(|name| name.bytes().map(|b| b.to_ascii_lowercase()));
            return one.cmp(other);
        }
        let [one, other] = [one, other].map(|name| name.chars().flat_map(char::to_lowercase));
        one.cmp(other)
    }

    /// Returns the name with `-number` appended, shortened if necessary. The server suggests it instead of a
    /// taken name.
    pub fn numbered(&self, number: u32) -> UserName {
        let tail = format!("-{number}");
        let kept = NAME_CHARS_MAX - tail.len();
        let kept: String = self.0.chars().take(kept).collect();
        // Truncation may leave a zero-width joiner at the end, where it has no letter to join.
        let kept = kept.trim_end_matches([JOINER, NON_JOINER]);
        UserName(format!("{kept}{tail}").into())
    }

    /// Parses a name in the encoded form in which nodes store and exchange it.
    pub fn from_stored(text: &str) -> Result<UserName, Refusal> {
        match parse_legacy(text, NAME_CHARS_MAX) {
            Some(name) => Ok(UserName(name.into())),
            None => UserName::parse(text),
        }
    }

    /// Returns the name in the encoded form in which nodes store and exchange it.
    pub fn stored(&self) -> Cow<'_, str> {
        stored_encoding::encode(&self.0)
    }
}

impl RoomName {
    /// Checks length and characters, normalizes the text, and converts it to lower case.
    pub fn parse(text: &str) -> Result<RoomName, Refusal> {
        if is_plain_ascii(text, ROOM_CHARS_MAX)
            && !text.bytes().any(|byte| byte.is_ascii_uppercase())
        {
            return Ok(RoomName(text.into()));
        }
        RoomName::parse_unicode(text)
    }

    fn parse_unicode(text: &str) -> Result<RoomName, Refusal> {
        // Lowercase the whole string, not each character: the Greek small sigma has a different form at the end of a
        // word.
        let name = letters::normalize(&letters::normalize(text).to_lowercase());
        match name_error(&name, text, ROOM_CHARS_MAX) {
            None => Ok(RoomName(name.into())),
            Some(_)
                if let Some(other) = proposal::joined(text, "-", ROOM_CHARS_MAX)
                    && let Some(question) = proposal::question("room names", text, &other) =>
            {
                Err(Refusal::new(ErrorCode::BadRoom, question))
            }
            Some(wrong) => Err(Refusal::new(
                ErrorCode::BadRoom,
                format!("a room's name {wrong}"),
            )),
        }
    }

    /// Parses a name in the encoded form in which nodes store and exchange it.
    pub(crate) fn from_stored(text: &str) -> Result<RoomName, Refusal> {
        match text.rsplit_once(PRIVATE_PREFIX) {
            None => {}
            Some(("", id)) => return Ok(RoomName::of_private_room(&Uid::parse(id)?)),
            Some((room, label)) => {
                let label = match label.strip_prefix(OPEN_LABEL_PREFIX) {
                    Some(name) => RoomName::from_stored(name)?.as_open_label(),
                    None => RoomName::from_stored(label)?,
                };
                return Ok(RoomName::from_stored(room)?.with_label(&label));
            }
        }
        match parse_legacy(text, ROOM_CHARS_MAX) {
            Some(name) => Ok(RoomName(name.into())),
            None => RoomName::parse(text),
        }
    }

    /// Returns the name in the encoded form in which nodes store and exchange it.
    pub(crate) fn stored(&self) -> Cow<'_, str> {
        stored_encoding::encode(&self.0)
    }

    /// Returns the name as text.
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl RoomRef {
    /// Parses `lobby`, `&leads`, `@bob` or `@=uid`.
    pub fn parse(text: &str) -> Result<RoomRef, Refusal> {
        if let Some(label) = text.strip_prefix(PRIVATE_PREFIX) {
            return RoomName::parse(label).map(RoomRef::Private);
        }
        let bad = |refusal: Refusal| Refusal {
            code: ErrorCode::BadRoom,
            ..refusal
        };
        match text.strip_prefix('@') {
            None => RoomName::parse(text).map(RoomRef::Room),
            Some(rest) => match rest.strip_prefix('=') {
                Some(uid) => Uid::parse(uid).map(RoomRef::DirectUid).map_err(bad),
                None => UserName::parse(rest).map(RoomRef::Direct).map_err(bad),
            },
        }
    }
}

impl RoomRef {
    /// Returns whether this is a direct conversation, which clients do not join.
    pub fn is_direct(&self) -> bool {
        matches!(self, RoomRef::Direct(_) | RoomRef::DirectUid(_))
    }
}

impl fmt::Display for RoomRef {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            RoomRef::Room(name) => write!(f, "{name}"),
            RoomRef::Direct(name) => write!(f, "@{name}"),
            RoomRef::DirectUid(uid) => write!(f, "@={uid}"),
            RoomRef::Private(label) => write!(f, "{PRIVATE_PREFIX}{label}"),
        }
    }
}

/// Serializes the room as users write it.
impl Serialize for RoomRef {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        to.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for RoomRef {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<RoomRef, D::Error> {
        let text = String::deserialize(from)?;
        RoomRef::parse(&text).map_err(|refusal| de::Error::custom(refusal.message))
    }
}

/// Lets functions that take several rooms take a single one too.
impl AsRef<[RoomKey]> for RoomKey {
    fn as_ref(&self) -> &[RoomKey] {
        std::slice::from_ref(self)
    }
}

impl RoomKey {
    /// Returns the direct conversation of two users, in either order.
    pub fn direct(one: &Uid, other: &Uid) -> RoomKey {
        let (low, high) = if one <= other {
            (one, other)
        } else {
            (other, one)
        };
        RoomKey::Direct(low.clone(), high.clone())
    }

    fn parse_pair(pair: &str) -> Result<RoomKey, Refusal> {
        let (low, high) = pair
            .split_once(':')
            .ok_or_else(|| Refusal::new(ErrorCode::BadRoom, "not a direct conversation"))?;
        Ok(RoomKey::direct(&Uid::parse(low)?, &Uid::parse(high)?))
    }

    /// If `uid` takes part in this direct conversation, returns the other participant. In a user's conversation with
    /// themselves, that is `uid` again.
    pub fn other_side(&self, uid: &Uid) -> Option<&Uid> {
        match self {
            RoomKey::Direct(low, high) if low == uid => Some(high),
            RoomKey::Direct(low, high) if high == uid => Some(low),
            RoomKey::Direct(..) | RoomKey::Room(_) => None,
        }
    }

    /// Parses a room's key in the form that nodes store and exchange.
    pub fn from_stored(text: &str) -> Result<RoomKey, Refusal> {
        match text.strip_prefix('@') {
            None => RoomName::from_stored(text).map(RoomKey::Room),
            Some(pair) => RoomKey::parse_pair(pair),
        }
    }

    /// Returns the key in the form that nodes store and exchange.
    pub fn stored(&self) -> String {
        match self {
            RoomKey::Room(name) => name.stored().into_owned(),
            RoomKey::Direct(..) => self.to_string(),
        }
    }
}

/// Returns whether a name is allowed and already normalized, without using Unicode tables. This is a fast path: nodes
/// parse the names in every event that they read or receive, and nearly all of them pass this check.
fn is_plain_ascii(name: &str, chars_max: usize) -> bool {
    let allowed = |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'_' | b'-' | b'.');
    name.len() <= chars_max
        && name.bytes().all(allowed)
        && name.bytes().any(|byte| byte.is_ascii_alphanumeric())
}

/// Parses the stored form of a name that is not ASCII. The rules are weaker than for new names: names that earlier
/// versions accepted stay valid, even if they have combining marks that this version rejects.
fn parse_legacy(stored: &str, chars_max: usize) -> Option<String> {
    if stored.is_ascii() {
        return None;
    }
    let name = match stored_encoding::decode(stored) {
        Some(name) => name,
        None if stored
            .chars()
            .all(|c| matches!(c, '_' | '-' | '.') || letters::is_allowed(c)) =>
        {
            stored.to_owned()
        }
        None => return None,
    };
    let is_name = name.chars().any(char::is_alphanumeric) && name.chars().count() <= chars_max;
    is_name.then_some(name)
}

/// Decodes a stored name into the name that users see. The log stores names in an encoded form, which
/// `stored_encoding` explains.
pub fn name_from_stored(stored: &str) -> String {
    stored_encoding::decode(stored).unwrap_or_else(|| stored.to_owned())
}

/// Returns the reason why a name is invalid, as the end of a sentence. `typed` is the name before its normalization.
fn name_error(name: &str, typed: &str, chars_max: usize) -> Option<String> {
    if name.is_empty() || name.chars().count() > chars_max {
        return Some(format!("must have 1 to {chars_max} characters"));
    }
    match letters::first_invalid(name) {
        Some(bad) => {
            // The message shows the character as the user typed it, not its normalized form.
            let becomes = |c: &char| {
                letters::normalize(&c.to_string())
                    .to_lowercase()
                    .contains(bad)
            };
            let typed = typed.chars().find(becomes).unwrap_or(bad);
            Some(format!(
                "can have only letters, digits, \"_\", \"-\" and \".\", not {}",
                describe_char(typed)
            ))
        }
        None if !name.chars().any(char::is_alphanumeric) => {
            Some("needs at least one letter or digit".to_owned())
        }
        None => None,
    }
}

/// Describes an invalid character of a name, so that the user can identify it. The description has the character
/// if it is visible, and its code point if it could be mistaken for another.
fn describe_char(c: char) -> String {
    let number = u32::from(c);
    match c {
        ' ' => "a space".to_owned(),
        '\t' => format!("a tab (U+{number:04X})"),
        '\n' | '\r' => format!("a line end (U+{number:04X})"),
        c if c.is_control() => format!("a control character (U+{number:04X})"),
        // These are fillers of Korean syllables. Unicode counts them as letters, but they are invisible.
        '\u{115f}' | '\u{1160}' | '\u{3164}' | '\u{ffa0}' => {
            format!("an invisible character (U+{number:04X})")
        }
        c if !is_visible(c) => format!("an invisible character (U+{number:04X})"),
        c if is_combining_mark(c) => {
            format!("a mark without its letter, or one too many (U+{number:04X})")
        }
        c if c.is_ascii() => format!("\"{c}\""),
        c => format!("\"{c}\" (U+{number:04X})"),
    }
}

macro_rules! as_text {
    ($name:ident) => {
        impl TryFrom<String> for $name {
            type Error = Refusal;
            fn try_from(text: String) -> Result<$name, Refusal> {
                $name::parse(&text)
            }
        }
        impl From<$name> for String {
            fn from(name: $name) -> String {
                name.0.as_ref().to_owned()
            }
        }
        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str(&self.0)
            }
        }
        impl fmt::Debug for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                write!(f, "{:?}", &*self.0)
            }
        }
    };
}

as_text!(UserName);
as_text!(RoomName);

/// Serializes names in the encoded form that nodes store and exchange. Clients never see this JSON.
macro_rules! as_stored {
    ($name:ident) => {
        impl Serialize for $name {
            fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
                to.serialize_str(&self.stored())
            }
        }
        impl<'de> Deserialize<'de> for $name {
            fn deserialize<D: Deserializer<'de>>(from: D) -> Result<$name, D::Error> {
                let text = String::deserialize(from)?;
                $name::from_stored(&text).map_err(de::Error::custom)
            }
        }
    };
}

as_stored!(UserName);
as_stored!(RoomName);
as_stored!(RoomKey);

impl NameKey {
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl From<String> for NameKey {
    fn from(key: String) -> NameKey {
        NameKey(key.into())
    }
}

impl From<NameKey> for String {
    fn from(key: NameKey) -> String {
        key.0.as_ref().to_owned()
    }
}

impl fmt::Display for RoomKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            RoomKey::Room(name) => f.write_str(name.as_str()),
            RoomKey::Direct(low, high) => write!(f, "@{low}:{high}"),
        }
    }
}

impl fmt::Debug for RoomKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "\"{self}\"")
    }
}

impl TryFrom<String> for RoomKey {
    type Error = Refusal;
    fn try_from(text: String) -> Result<RoomKey, Refusal> {
        match text.strip_prefix('@') {
            None if text.starts_with(PRIVATE_PREFIX) => {
                RoomName::from_stored(&text).map(RoomKey::Room)
            }
            None => RoomName::parse(&text).map(RoomKey::Room),
            Some(pair) => RoomKey::parse_pair(pair),
        }
    }
}

impl From<RoomKey> for String {
    fn from(room: RoomKey) -> String {
        room.to_string()
    }
}
