//! The cluster's secret and the keys derived from it. Any process that knows the secret is trusted as a node or a web
//! bridge (`chat-web`) of the cluster. Each purpose has a separate key, so that a signature for one purpose is not
//! valid for another.

use std::fmt;

/// Minimum length of a secret, in bytes.
pub const SECRET_BYTES_MIN: usize = 32;

/// The secret that all nodes and web bridges of a cluster share. It is never shown, logged or sent.
#[derive(Clone, PartialEq, Eq)]
pub struct Secret {
    bytes: Box<[u8]>,
    /// The previous secret, if the operator has changed it. Tokens that were signed with it stay valid.
    former: Option<Box<Secret>>,
}

impl Secret {
    /// Creates the secret from the content of a file or environment variable, with surrounding whitespace trimmed.
    /// Returns `None` if the secret is shorter than 32 bytes.
    pub fn new(bytes: &[u8]) -> Option<Secret> {
        let trimmed = bytes.trim_ascii();
        // A random secret may begin or end with a byte that looks like white space. So a binary secret is left
        // untrimmed if trimming would make it too short.
        let is_short = trimmed.len() < SECRET_BYTES_MIN;
        let secret = if is_short && !is_text(bytes) {
            bytes
        } else {
            trimmed
        };
        (secret.len() >= SECRET_BYTES_MIN).then(|| Secret {
            bytes: secret.into(),
            former: None,
        })
    }

    /// Adds the previous secret, `former`. Tokens that were signed with it stay valid.
    #[must_use]
    pub fn replacing(mut self, former: Secret) -> Secret {
        self.former = Some(Box::new(former));
        self
    }

    /// Returns the previous secret, whose tokens are still valid.
    pub fn former(&self) -> Option<&Secret> {
        self.former.as_deref()
    }

    /// Returns the key that signs session tokens.
    pub fn token_key(&self) -> [u8; 32] {
        self.derive("chat 2026 session token v1")
    }

    /// Returns the key with which nodes hash tickets.
    pub fn ticket_key(&self) -> [u8; 32] {
        self.derive("chat 2026 ticket v1")
    }

    /// Returns the key with which a web bridge and a node prove to each other that they know the secret.
    pub fn bridge_key(&self) -> [u8; 32] {
        self.derive("chat 2026 bridge link v1")
    }

    /// Returns the seed of a key pair that all nodes share. Each node uses this key pair in the TLS certificate that it
    /// shows to other nodes.
    pub fn peer_seed(&self) -> [u8; 32] {
        self.derive("chat 2026 peer link v1")
    }

    /// Returns the seed of a key pair that all nodes share. Each node uses this key pair in the TLS certificate that it
    /// shows to clients.
    pub fn client_port_seed(&self) -> [u8; 32] {
        self.derive("chat 2026 client port v1")
    }

    /// Returns 16 hexadecimal digits that identify the cluster without revealing its secret.
    pub fn fingerprint(&self) -> String {
        let key = blake3::Hash::from(self.derive("chat 2026 fingerprint v1"));
        key.to_hex().chars().take(16).collect()
    }

    fn derive(&self, context: &str) -> [u8; 32] {
        blake3::derive_key(context, &self.bytes)
    }

    /// Returns the seed of the SSH host key, which all bridges share.
    pub fn ssh_host_seed(&self) -> [u8; 32] {
        self.derive("chat 2026 ssh host key v1")
    }

    /// Returns the key that encrypts what nodes publish on NATS.
    pub fn nats_key(&self) -> [u8; 32] {
        self.derive("chat 2026 nats message v1")
    }

    /// Returns the key that a bridge shows to a node, inside TLS, on a connection for files.
    pub fn files_key(&self) -> blake3::Hash {
        self.derive("chat 2026 bridge files v1").into()
    }

    /// Returns the key from which the ids of members follow who come by single sign-on.
    pub fn sign_on_key(&self) -> [u8; 32] {
        self.derive("chat 2026 sign-on user v1")
    }

    /// Returns the key that signs the cookies with which browsers read files.
    pub fn file_pass_key(&self) -> [u8; 32] {
        self.derive("chat 2026 file pass v1")
    }

    /// Returns the key with which the nodes sign the requests of the outgoing webhook `id`.
    pub fn webhook_key(&self, id: &str) -> [u8; 32] {
        let key = self.derive("chat 2026 outgoing webhook v1");
        blake3::keyed_hash(&key, id.as_bytes()).into()
    }

    /// Returns the key from which the seeds of second factors follow.
    pub fn seed_key(&self) -> [u8; 32] {
        self.derive("chat 2026 second factor v1")
    }

    /// Returns the key that signs the tokens with which notifications acknowledge pages.
    pub fn ack_key(&self) -> [u8; 32] {
        self.derive("chat 2027 page acknowledgement v1")
    }

    /// Returns the secret itself, for a backup.
    pub fn as_bytes(&self) -> &[u8] {
        &self.bytes
    }
}

/// Returns whether the bytes look like text that a person has typed. 32 random bytes nearly always contain control
/// characters or invalid UTF-8.
fn is_text(bytes: &[u8]) -> bool {
    let is_typed = |c: char| !c.is_control() || c.is_ascii_whitespace();
    std::str::from_utf8(bytes).is_ok_and(|text| text.chars().all(is_typed))
}

impl fmt::Debug for Secret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Secret(…)")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_32_byte_secret_keeps_bytes_that_look_like_white_space() {
        let mut random = [0xd2; 32];
        random[0] = b'\t';
        random[31] = b'\n';
        let secret = Secret::new(&random).unwrap();
        assert_eq!(*secret.bytes, random);
        // A binary secret is still trimmed if at least 32 bytes remain, because existing clusters derived their keys
        // from the trimmed bytes.
        let longer = [&b"\n"[..], &[0xd2; 40]].concat();
        assert_eq!(*Secret::new(&longer).unwrap().bytes, [0xd2; 40]);
        assert!(Secret::new(format!("{}\n", "x".repeat(31)).as_bytes()).is_none());
    }

    #[test]
    fn a_secret_needs_32_bytes_and_yields_a_key_for_each_purpose() {
        assert!(Secret::new(&[b'x'; 31]).is_none());
        let secret = Secret::new(format!("{}\n", "x".repeat(32)).as_bytes()).unwrap();
        assert_ne!(secret.token_key(), secret.bridge_key());
        assert_ne!(secret.token_key(), secret.peer_seed());
        assert_ne!(secret.peer_seed(), secret.nats_key());
        assert_ne!(secret.peer_seed(), secret.client_port_seed());
        assert_eq!(secret.fingerprint().len(), 16);
        assert_eq!(format!("{secret:?}"), "Secret(…)");
    }
}
