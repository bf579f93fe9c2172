//! Derives ids from the source alone, so that a node recognizes what it has imported before. Any change here, or in the
//! parts that the readers pass, makes a repeated import store everything twice.

use std::collections::HashMap;

use chat_node::online::names::new_uid;
use chat_protocol::{Nonce, Uid};

use super::limits::out_of_memory;

/// 96 bits make a collision unlikely even among billions of messages.
const NONCE_HEX_DIGITS: usize = 24;

/// Numbers the messages of a source without message ids, in which two messages can look the same.
#[derive(Default)]
pub(super) struct Occurrences(HashMap<u64, u32>);

impl Occurrences {
    /// Returns how often `parts` have occurred, with this time.
    pub(super) fn count(&mut self, parts: &[&str]) -> Result<u32, String> {
        self.0.try_reserve(1).map_err(out_of_memory)?;
        let count = self.0.entry(short_hash(parts)).or_default();
        *count += 1;
        Ok(*count)
    }
}

/// Returns the nonce of the message that is this occurrence of `parts`.
pub(super) fn numbered_nonce(parts: &[&str], occurrence: u32) -> Nonce {
    nonce(&[nonce(parts).as_str(), &occurrence.to_string()])
}

/// Returns a key for a table that has a row for each message.
pub(super) fn short_hash(parts: &[&str]) -> u64 {
    let hash = hash(parts);
    u64::from_le_bytes(std::array::from_fn(|at| hash.as_bytes()[at]))
}

/// Returns the id of a person or a room.
pub(super) fn uid(parts: &[&str]) -> Uid {
    let hash = hash(parts);
    new_uid(std::array::from_fn(|at| hash.as_bytes()[at]))
}

pub(super) fn nonce(parts: &[&str]) -> Nonce {
    Nonce::parse(&hash(parts).to_hex()[..NONCE_HEX_DIGITS]).expect("hex digits are a nonce")
}

fn hash(parts: &[&str]) -> blake3::Hash {
    let mut hasher = blake3::Hasher::new();
    for part in parts {
        // The length keeps `["ab", "c"]` apart from `["a", "bc"]`.
        hasher.update(&(part.len() as u64).to_le_bytes());
        hasher.update(part.as_bytes());
    }
    hasher.finalize()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_borders_between_parts_count() {
        assert_ne!(uid(&["ab", "c"]), uid(&["a", "bc"]));
    }

    #[test]
    fn a_repeated_message_gets_another_nonce_that_is_the_same_in_each_run() {
        let run = || {
            let mut occurrences = Occurrences::default();
            [(); 2].map(|()| numbered_nonce(&["ok"], occurrences.count(&["ok"]).unwrap()))
        };
        assert_ne!(run()[0], run()[1]);
        assert_eq!(run(), run());
    }
}
