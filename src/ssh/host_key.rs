//! The host key. It follows from the cluster's secret, so any bridge may answer for the chat's name.

use chat_protocol::cluster_secret::Secret;
use russh::keys::ssh_key::private::Ed25519Keypair;
use russh::keys::{HashAlg, PrivateKey};

#[derive(Debug)]
pub struct HostKey(pub(super) PrivateKey);

impl HostKey {
    pub fn of(secret: &Secret) -> HostKey {
        HostKey(Ed25519Keypair::from_seed(&secret.ssh_host_seed()).into())
    }

    /// Returns `ssh-ed25519` and the public key in base64.
    pub(super) fn public_line(&self) -> String {
        let line = self.0.public_key().to_openssh();
        line.expect("an Ed25519 key can be encoded")
    }

    /// Returns the fingerprint that `ssh` shows at the first connection.
    pub(super) fn fingerprint(&self) -> String {
        self.0.fingerprint(HashAlg::Sha256).to_string()
    }
}
