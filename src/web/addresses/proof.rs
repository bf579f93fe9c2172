//! The proof that a name leads to a bridge of this chat. This code does no I/O.

use std::fmt;

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use chat_protocol::cluster_secret::Secret;
use ring::signature::{Ed25519KeyPair, KeyPair};

/// The key pair that all bridges derive from the cluster's secret. It signs nothing but these proofs.
pub struct ProofKey(Ed25519KeyPair);

impl ProofKey {
    pub fn of(secret: &Secret) -> ProofKey {
        let seed = blake3::derive_key("chat 2026 bridge name proof v1", &secret.bridge_key());
        ProofKey(Ed25519KeyPair::from_seed_unchecked(&seed).expect("a seed has 32 bytes"))
    }

    pub fn public(&self) -> String {
        BASE64_STANDARD.encode(self.0.public_key())
    }

    /// An origin has no line break, so no nonce can make the text that of another origin.
    pub fn prove(&self, origin: &str, nonce: &str) -> String {
        let text = format!("chat bridge proof v1\n{origin}\n{nonce}");
        BASE64_STANDARD.encode(self.0.sign(text.as_bytes()))
    }
}

impl fmt::Debug for ProofKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("ProofKey(…)")
    }
}
