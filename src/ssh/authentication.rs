//! Chooses the key of a connection. SSH lets everybody in; the child then signs in to the chat with the key's token, or
//! asks the visitor. A key is looked up only after it has signed, so nobody can ask whose a public key is.

use std::ops::RangeInclusive;

use chat_protocol::UserName;
use chat_protocol::bridge::ssh_session::KeyFingerprint;
use russh::keys::ssh_key::public::KeyData;
use russh::keys::{Algorithm, EcdsaCurve, HashAlg};
use russh::server::{Auth, PublicKeyOffer};
use russh::{MethodKind, MethodSet};

use super::connection::Connection;

/// Maximum number of keys that one connection may offer. The visitor then gets in as one whose keys are not known.
pub(super) const KEYS_MAX: usize = 20;

/// The signatures that count, as the server announces them. RSA without a hash would use SHA-1.
#[rustfmt::skip]
pub(super) const ALGORITHMS: &[Algorithm] = &[
    Algorithm::Ed25519,
    Algorithm::Ecdsa { curve: EcdsaCurve::NistP256 },
    Algorithm::Ecdsa { curve: EcdsaCurve::NistP384 },
    Algorithm::Ecdsa { curve: EcdsaCurve::NistP521 },
    Algorithm::SkEd25519,
    Algorithm::SkEcdsaSha2NistP256,
    Algorithm::Rsa { hash: Some(HashAlg::Sha512) },
    Algorithm::Rsa { hash: Some(HashAlg::Sha256) },
];

/// Smaller RSA keys can be broken, and larger ones take too long to check.
const RSA_BITS: RangeInclusive<u32> = 2048..=8192;

/// The person who has connected, as far as SSH can tell.
#[derive(Clone, Default)]
pub(super) struct Visitor {
    /// The login name, if a user could have it.
    pub name: Option<UserName>,
    pub key: Option<KeyFingerprint>,
    /// Why the first of the refused keys cannot be used.
    refusal: Option<&'static str>,
    /// Whether the client has more keys than the server tries.
    has_more_keys: bool,
}

#[derive(Default)]
pub(super) struct Authentication {
    keys_offered: usize,
    /// Whether the chat knows the visitor's key.
    pub is_known: bool,
    pub visitor: Visitor,
}

impl Visitor {
    /// Returns why the visitor has no key, or perhaps the wrong one, although the client has offered some.
    pub(super) fn key_problem(&self) -> Option<String> {
        if self.has_more_keys {
            return Some(format!(
                "ssh offers more than {KEYS_MAX} keys: choose one with -o IdentitiesOnly=yes -i KEY"
            ));
        }
        let why = self.refusal.filter(|_| self.key.is_none())?;
        Some(format!("your SSH key cannot be used: {why}"))
    }
}

impl Authentication {
    /// Asks for the signature of any key that the server can check.
    pub(super) fn key_offered(&mut self, offer: PublicKeyOffer<'_>) -> Auth {
        self.keys_offered += 1;
        if self.keys_offered > KEYS_MAX {
            self.visitor.has_more_keys = true;
            return Auth::Reject {
                proceed_with_methods: Some(MethodSet::from(&[MethodKind::KeyboardInteractive][..])),
                partial_success: false,
            };
        }
        let Some(why) = refusal(offer.public_key.key_data(), offer.algorithm) else {
            return Auth::Accept;
        };
        tracing::debug!(why, "an SSH key cannot be used");
        self.visitor.refusal.get_or_insert(why);
        Auth::reject()
    }

    /// Accepts a known key. Refuses another one, so that the client offers its next, but notes the first of them.
    pub(super) async fn key_signed(
        &mut self,
        connection: &Connection,
        login: &str,
        key: &KeyData,
    ) -> Auth {
        let fingerprint = key.fingerprint(HashAlg::Sha256).to_string();
        let Some(key) = KeyFingerprint::parse(&fingerprint) else {
            return Auth::reject();
        };
        let server = &connection.server;
        let gateway = &server.entrance.gateway;
        if self.visitor.key.is_none() {
            // Otherwise a member would count as a stranger while the bridge starts or changes nodes.
            gateway.switchboard.wait_for_link().await;
        }
        let token = gateway.ssh_key_token(&key).await;
        self.is_known = token.is_some() || server.folders.has_token(&key);
        if !self.is_known && connection.client.can_try_again() {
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

/// Returns why the key cannot be used with this algorithm. The whole notice has to fit 80 columns.
fn refusal(key: &KeyData, algorithm: &Algorithm) -> Option<&'static str> {
    match (key.rsa(), ALGORITHMS.contains(algorithm)) {
        (Some(rsa), _) if !RSA_BITS.contains(&rsa.key_size()) => {
            Some("RSA needs 2,048 to 8,192 bits")
        }
        (Some(_), false) => Some("your client signs RSA with SHA-1"),
        (None, false) => Some("it is not Ed25519, ECDSA, FIDO or RSA"),
        (_, true) => None,
    }
}
