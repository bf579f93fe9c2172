//! Encrypts and authenticates everything that a node publishes, so that other users of the NATS servers can neither
//! read nor forge it.
//!
//! A message consists of a version byte, a random salt, and the content in ChaCha20-Poly1305. Each message has its own
//! key, which is derived from the cluster's secret and the salt. With one key for all, random nonces of 96 bits would be
//! safe for only 2^32 messages. The subject is authenticated too, so a message is valid on no other subject.
//!
//! The version byte is the data format that the chat requires, and a part of the key. So older nodes read nothing, and what
//! they publish is dropped. A node that is new enough takes the format from the first message that it gets: version 0.7.0
//! starts with the format of its data, and so joins the others within a heartbeat.

use std::sync::Arc;

use bytes::Bytes;
use chat_protocol::cluster_secret::Secret;
use chat_protocol::version::NEWEST_FORMAT;
use ring::aead::{Aad, CHACHA20_POLY1305, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};

use crate::support::version_gate::VersionGate;

/// With this version byte, the key depends only on the salt. Such a message is decrypted only to name its sender.
const WITHOUT_FORMAT: u8 = 1;
const SALT_BYTES: usize = 24;

#[derive(Clone)]
pub struct Cipher {
    key: [u8; 32],
    pub gate: Arc<VersionGate>,
}

impl Cipher {
    pub fn new(secret: &Secret) -> Cipher {
        Cipher {
            key: secret.nats_key(),
            gate: Arc::default(),
        }
    }

    /// Returns the message for this content; `None` if the system gives no random numbers.
    pub fn seal(&self, subject: &str, content: &[u8]) -> Option<Bytes> {
        self.encrypt(self.gate.format(), subject, content)
    }

    fn encrypt(&self, version: u8, subject: &str, content: &[u8]) -> Option<Bytes> {
        let mut message =
            Vec::with_capacity(1 + SALT_BYTES + content.len() + CHACHA20_POLY1305.tag_len());
        message.resize(1 + SALT_BYTES, version);
        getrandom::fill(&mut message[1..]).ok()?;
        message.extend_from_slice(content);
        let (salt, content) = message[1..].split_at_mut(SALT_BYTES);
        let key = self.message_key(version, salt)?;
        let tag = key.seal_in_place_separate_tag(zero_nonce(), Aad::from(subject), content);
        message.extend_from_slice(tag.ok()?.as_ref());
        Some(message.into())
    }

    /// Returns the content of a message; `None` unless a node of this cluster has made it for this subject.
    pub fn open(&self, subject: &str, message: &[u8]) -> Option<Vec<u8>> {
        let version = *message
            .first()
            .filter(|version| (self.gate.format()..=NEWEST_FORMAT).contains(version))?;
        let content = self.decrypt(subject, message)?;
        self.gate.raise_format(version);
        Some(content)
    }

    /// Returns whether a node of this cluster has made the message, but has an older format.
    pub fn is_outdated(&self, subject: &str, message: &[u8]) -> bool {
        message.first() < Some(&self.gate.format()) && self.decrypt(subject, message).is_some()
    }

    fn decrypt(&self, subject: &str, message: &[u8]) -> Option<Vec<u8>> {
        let (version, rest) = message.split_first()?;
        let (salt, sealed) = rest.split_at_checked(SALT_BYTES)?;
        let mut content = sealed.to_vec();
        let key = self.message_key(*version, salt)?;
        let opened = key.open_in_place(zero_nonce(), Aad::from(subject), &mut content);
        let length = opened.ok()?.len();
        content.truncate(length);
        Some(content)
    }

    fn message_key(&self, version: u8, salt: &[u8]) -> Option<LessSafeKey> {
        let key = match version {
            WITHOUT_FORMAT => blake3::keyed_hash(&self.key, salt),
            _ => blake3::keyed_hash(&self.key, &[&[version], salt].concat()),
        };
        let key = UnboundKey::new(&CHACHA20_POLY1305, key.as_bytes());
        key.ok().map(LessSafeKey::new)
    }
}

/// A key encrypts only one message, so the nonce can be constant.
fn zero_nonce() -> Nonce {
    Nonce::assume_unique_for_key([0; NONCE_LEN])
}

#[cfg(test)]
mod tests {
    use super::*;

    fn cipher(letter: u8) -> Cipher {
        Cipher::new(&Secret::new(&[letter; 32]).unwrap())
    }

    #[test]
    fn a_message_opens_only_with_its_secret_and_on_its_subject() {
        let message = cipher(b'a').seal("one", b"a secret").unwrap();
        assert_eq!(cipher(b'a').open("one", &message).unwrap(), b"a secret");
        assert_eq!(cipher(b'b').open("one", &message), None);
        assert_eq!(cipher(b'a').open("other", &message), None);
    }

    #[test]
    fn a_chat_without_facts_publishes_in_the_floors_format_and_drops_messages_in_a_lower_one() {
        let node = cipher(b'a');
        assert_eq!(node.seal("one", b"new").unwrap()[0], 9);
        for format in [WITHOUT_FORMAT, 6, 8] {
            let old = node.encrypt(format, "one", b"old").unwrap();
            assert_eq!(node.open("one", &old), None);
            assert!(node.is_outdated("one", &old));
            assert!(!cipher(b'b').is_outdated("one", &old));
        }
    }

    #[test]
    fn a_message_shows_neither_its_content_nor_that_it_repeats_another() {
        let [one, other] = [(); 2].map(|()| cipher(b'a').seal("one", b"a secret").unwrap());
        assert!(!one.windows(6).any(|part| part == b"secret"));
        assert_ne!(one[1 + SALT_BYTES..], other[1 + SALT_BYTES..]);
    }

    #[test]
    fn a_changed_or_shortened_message_does_not_open() {
        let message = cipher(b'a').seal("one", b"a secret").unwrap();
        for at in 0..message.len() {
            let mut changed = message.to_vec();
            changed[at] ^= 1;
            assert_eq!(cipher(b'a').open("one", &changed), None, "byte {at}");
            assert_eq!(cipher(b'a').open("one", &message[..at]), None, "{at} bytes");
        }
    }
}
