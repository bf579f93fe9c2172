//! Chooses the cryptography of TLS connections. Only the libraries for mail and NATS choose their own.

use std::sync::Arc;

use rustls::crypto::ring::kx_group::{SECP256R1, SECP384R1, X25519};
use rustls::crypto::{CryptoProvider, ring};

/// The provider has no post-quantum key exchange. rustls offers that only with AWS-LC, a large C library that would be
/// compiled beside `ring`, which the certificates, the tokens and SSH need in any case.
#[expect(
    deprecated,
    reason = "rustls warns of the missing post-quantum algorithms"
)]
pub fn tls_provider() -> Arc<CryptoProvider> {
    Arc::new(CryptoProvider {
        // A client begins with the first. The default is P-384, the slowest of the three.
        kx_groups: vec![X25519, SECP256R1, SECP384R1],
        ..ring::default_provider()
    })
}

#[cfg(test)]
mod tests {
    use rustls::NamedGroup;

    use super::*;

    #[test]
    fn a_handshake_begins_with_x25519() {
        assert_eq!(tls_provider().kx_groups[0].name(), NamedGroup::X25519);
    }
}
