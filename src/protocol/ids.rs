//! Ids of users, messages and events.

mod entries;

use std::borrow::Borrow;
use std::fmt;
use std::sync::Arc;

use serde::{Deserialize, Serialize, Serializer};

use super::error::{ErrorCode, Refusal};
use super::limits::{NONCE_BYTES_MAX, SINCE_ORIGINS_MAX};
use entries::Entries;

/// An event's number in the log that contains it, counted from 1 without gaps. It stays below 2^53, so that every JSON
/// reader holds it exactly.
pub type Seq = u64;

/// Defines a string type that is cheap to clone and is checked only once, when it is parsed.
macro_rules! text_id {
    ($(#[$doc:meta])* $name:ident, $parse:expr) => {
        $(#[$doc])*
        #[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Deserialize)]
        #[serde(try_from = "String")]
        #[cfg_attr(test, derive(ts_rs::TS), ts(type = "string"))]
        pub struct $name(Arc<str>);

        impl $name {
            /// Checks the format of `text`.
            pub fn parse(text: &str) -> Result<$name, Refusal> {
                let check: fn(&str) -> Result<(), Refusal> = $parse;
                check(text).map(|()| $name(text.into()))
            }

            /// Returns the id as text.
            pub fn as_str(&self) -> &str {
                &self.0
            }
        }

        impl Serialize for $name {
            fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
                to.serialize_str(&self.0)
            }
        }

        impl TryFrom<String> for $name {
            type Error = Refusal;
            fn try_from(text: String) -> Result<$name, Refusal> {
                $name::parse(&text)
            }
        }

        impl From<$name> for String {
            fn from(id: $name) -> String {
                id.0.as_ref().to_owned()
            }
        }

        impl Borrow<str> for $name {
            fn borrow(&self) -> &str {
                &self.0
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

text_id!(
    /// The permanent id of a user: 4 to 32 lower-case letters and digits. The user's name may change.
    Uid,
    |text| {
        let ok = (4..=32).contains(&text.len())
            && text
                .bytes()
                .all(|b| b.is_ascii_lowercase() || b.is_ascii_digit());
        if ok {
            Ok(())
        } else {
            Err(Refusal::field("uid", "is not a user's id"))
        }
    }
);

text_id!(
    /// The id that a client gives to each of its writes (messages, edits, reactions and so on). If it sends a write
    /// again with the same nonce, the node stores it only once. A nonce has 1 to 64 bytes without control characters.
    Nonce,
    |text| {
        if text.is_empty() || text.len() > NONCE_BYTES_MAX {
            let message = format!("a nonce has 1 to {NONCE_BYTES_MAX} bytes, best a ULID or UUID");
            return Err(Refusal::new(ErrorCode::BadNonce, message));
        }
        if text.chars().any(char::is_control) {
            let message = "a nonce has no control characters";
            return Err(Refusal::new(ErrorCode::BadNonce, message));
        }
        Ok(())
    }
);

text_id!(
    /// The id of a log. Each node's store writes its own log; the id is the node's name, `-`, and random letters and
    /// digits.
    Origin,
    |text| {
        let ok = (1..=64).contains(&text.len()) && text.bytes().all(|b| b.is_ascii_graphic());
        if ok {
            Ok(())
        } else {
            Err(Refusal::field("origin", "is not an origin"))
        }
    }
);

text_id!(
    /// The id of a message: its author's id and its nonce, joined by a dot. So every node gives the message the same
    /// id, and can read author and nonce from it without a lookup.
    MessageId,
    |text| {
        let parts = text.split_once('.');
        let ok = parts.is_some_and(|(u, n)| Uid::parse(u).is_ok() && Nonce::parse(n).is_ok());
        if ok {
            Ok(())
        } else {
            Err(Refusal::new(
                ErrorCode::NoSuchMessage,
                "no message has that id",
            ))
        }
    }
);

/// The prefix of logs that hold another chat's history. No node's name contains a colon.
const IMPORT_PREFIX: &str = "import:";

impl Origin {
    /// Returns the name of the log into which one import writes. `id` makes the name unique.
    pub fn of_import(id: &Uid) -> Origin {
        Origin(format!("{IMPORT_PREFIX}{id}").into())
    }

    /// Returns the id from which [`Origin::of_import`] has made this name.
    pub fn import_id(&self) -> Option<&str> {
        self.0.strip_prefix(IMPORT_PREFIX)
    }

    /// Returns whether the log holds another chat's history. Its events appear in pages and searches, but they are not
    /// delivered live, and never count as missed or unread.
    pub fn is_of_import(&self) -> bool {
        self.0.starts_with(IMPORT_PREFIX)
    }
}

impl MessageId {
    /// Returns the id of the message that `uid` sent with `nonce`.
    pub fn new(uid: &Uid, nonce: &Nonce) -> MessageId {
        MessageId([uid.as_str(), nonce.as_str()].join(".").into())
    }

    /// Returns the id of the message's author.
    pub fn uid(&self) -> Uid {
        Uid(self.0.split_once('.').expect("checked when made").0.into())
    }

    /// Returns the nonce with which the author has sent the message.
    pub fn nonce(&self) -> Nonce {
        Nonce(self.0.split_once('.').expect("checked when made").1.into())
    }
}

/// Says which events a node or a client has. It maps each log (`Origin`) to a sequence number, and covers all events of
/// that log up to this number.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
#[cfg_attr(test, derive(ts_rs::TS), ts(type = "Record<string, number>"))]
pub struct VersionVector(Entries);

impl VersionVector {
    /// Creates a vector that covers no event.
    pub fn new() -> VersionVector {
        VersionVector::default()
    }

    /// Returns the highest sequence number that the vector covers in the log `origin`; 0 if it has no entry for this
    /// log.
    pub fn get(&self, origin: &Origin) -> Seq {
        self.0.get(origin)
    }

    /// Returns whether the vector includes the event at this position.
    pub fn covers(&self, origin: &Origin, seq: Seq) -> bool {
        seq <= self.get(origin)
    }

    /// Returns whether this vector covers all events that `other` covers.
    pub fn includes(&self, other: &VersionVector) -> bool {
        self.0.includes(&other.0)
    }

    /// Adds the events of the log `origin` up to number `seq` to the vector, unless it covers them already.
    pub fn advance(&mut self, origin: &Origin, seq: Seq) {
        self.0.advance(origin, seq);
    }

    /// Adds all events that `other` covers to this vector.
    pub fn merge(&mut self, other: &VersionVector) {
        for (origin, seq) in other.beyond(self).iter() {
            self.advance(origin, seq);
        }
    }

    /// Returns each log with the last event that the vector covers.
    pub fn iter(&self) -> impl Iterator<Item = (&Origin, Seq)> {
        self.0.iter()
    }

    /// Returns the number of logs.
    pub fn len(&self) -> usize {
        self.0.len()
    }

    /// Returns whether the vector names no log.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Checks a version vector from a client. Refuses it if it has more than [`SINCE_ORIGINS_MAX`] entries, or a
    /// sequence number of 2^53 or more. No real cluster reaches these limits.
    pub fn check(self) -> Result<VersionVector, Refusal> {
        self.check_up_to(SINCE_ORIGINS_MAX)
    }

    /// Checks a version vector that may name up to `origins_max` logs. A vector from another node may name more logs
    /// than one from a client, because nodes must tell each other about every log of the cluster.
    pub fn check_up_to(self, origins_max: usize) -> Result<VersionVector, Refusal> {
        if self.0.len() > origins_max {
            return Err(Refusal::field(
                "since",
                format!("names over {origins_max} origins"),
            ));
        }
        if self.iter().any(|(_, seq)| seq >= 1 << 53) {
            return Err(Refusal::field("since", "has a place of 2^53 or more"));
        }
        Ok(self)
    }

    /// Returns the entries that `other` does not cover.
    pub fn beyond(&self, other: &VersionVector) -> VersionVector {
        let entries = self.0.beyond(&other.0);
        entries.map(|(origin, seq)| (origin.clone(), seq)).collect()
    }

    /// Makes clones of this vector cheap: they share most entries with it.
    pub fn share(&mut self) {
        self.0.share();
    }
}

impl FromIterator<(Origin, Seq)> for VersionVector {
    fn from_iter<I: IntoIterator<Item = (Origin, Seq)>>(places: I) -> VersionVector {
        let mut vector = VersionVector::new();
        for (origin, seq) in places {
            vector.advance(&origin, seq);
        }
        vector
    }
}

impl fmt::Debug for VersionVector {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_map().entries(self.iter()).finish()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_message_id_leads_back_to_writer_and_nonce() {
        let uid = Uid::parse("k7q2m4").unwrap();
        let nonce = Nonce::parse("a.b-c").unwrap();
        let id = MessageId::new(&uid, &nonce);
        assert_eq!(id.as_str(), "k7q2m4.a.b-c");
        assert_eq!((id.uid(), id.nonce()), (uid, nonce));
        assert!(MessageId::parse("nodot").is_err());
    }

    #[test]
    fn a_nonce_of_64_bytes_passes_and_one_more_does_not() {
        assert!(Nonce::parse(&"x".repeat(64)).is_ok());
        for bad in ["", "a\nb", "a\u{7}", &"x".repeat(65)] {
            assert_eq!(
                Nonce::parse(bad).unwrap_err().code,
                ErrorCode::BadNonce,
                "{bad:?}"
            );
        }
    }

    #[test]
    fn a_version_vector_never_goes_back() {
        let origin = Origin::parse("n1-4f2a").unwrap();
        let mut vector = VersionVector::new();
        vector.advance(&origin, 5);
        vector.advance(&origin, 3);
        assert_eq!(vector.get(&origin), 5);
        assert!(vector.covers(&origin, 5) && !vector.covers(&origin, 6));
        assert_eq!(serde_json::to_string(&vector).unwrap(), r#"{"n1-4f2a":5}"#);
    }
}
