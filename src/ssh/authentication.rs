//! Chooses the key of a connection. SSH lets everybody in; the child then signs in to the chat with the key's token, or
//! asks the visitor. A key is looked up only after it has signed, so nobody can ask whose a public key is.

use std::ops::RangeInclusive;

use chat_protocol::UserName;
use chat_protocol::bridge::ssh_session::KeyFingerprint;
use russh::keys::{Algorithm, HashAlg, PublicKey};
use russh::server::{Auth, PublicKeyOffer};
use russh::{MethodKind, MethodSet};

use super::Server;

/// Maximum number of keys that one connection may offer. The visitor then gets in as one whose keys are not known.
pub(super) const KEYS_MAX: usize = 20;

/// Smaller RSA keys can be broken, and larger ones take too long to check.
const RSA_BITS: RangeInclusive<u32> = 2048..=8192;

/// Who has connected, as far as SSH can tell.
#[derive(Clone, Default)]
pub(super) struct Visitor {
    /// The login name, if a user could have it.
    pub name: Option<UserName>,
    pub key: Option<KeyFingerprint>,
}

#[derive(Default)]
pub(super) struct Authentication {
    keys_offered: usize,
    pub visitor: Visitor,
}

impl Authentication {
    /// Asks for the signature of any key that the server can check.
    pub(super) fn key_offered(&mut self, offer: PublicKeyOffer<'_>) -> Auth {
        self.keys_offered += 1;
        if self.keys_offered > KEYS_MAX {
            return Auth::Reject {
                proceed_with_methods: Some(MethodSet::from(&[MethodKind::KeyboardInteractive][..])),
                partial_success: false,
            };
        }
        let rsa = offer.public_key.key_data().rsa();
        let is_usable = match offer.algorithm {
            Algorithm::Ed25519 => true,
            // Without a hash, the signature uses SHA-1.
            Algorithm::Rsa { hash: Some(_) } => {
                rsa.is_some_and(|key| RSA_BITS.contains(&key.key_size()))
            }
            _ => false,
        };
        match is_usable {
            true => Auth::Accept,
            false => Auth::reject(),
        }
    }

    /// Accepts a known key. Refuses another one, so that the client offers its next, but notes the first of them.
    pub(super) async fn key_signed(
        &mut self,
        server: &Server,
        login: &str,
        key: &PublicKey,
    ) -> Auth {
        let fingerprint = key.fingerprint(HashAlg::Sha256).to_string();
        let Some(key) = KeyFingerprint::parse(&fingerprint) else {
            return Auth::reject();
        };
        let gateway = &server.entrance.gateway;
        if self.visitor.key.is_none() {
            // Otherwise a member would count as a stranger while the bridge starts or changes nodes.
            gateway.switchboard.wait_for_link().await;
        }
        let token = gateway.ssh_key_token(&key).await;
        if token.is_none() && !server.folders.has_token(&key) {
            self.visitor.key.get_or_insert(key);
            return Auth::reject();
        }
        self.visitor.key = Some(key);
        self.accept(login)
    }

    /// Lets the visitor in with the key that has been chosen so far, if any.
    pub(super) fn accept(&mut self, login: &str) -> Auth {
        self.visitor.name = UserName::parse(login).ok();
        Auth::Accept
    }
}
