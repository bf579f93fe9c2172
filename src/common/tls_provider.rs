//! Chooses the cryptography of all TLS connections.

use std::sync::Arc;

use rustls::crypto::{CryptoProvider, ring};

/// The provider has no post-quantum key exchange. The one of rustls that has it compiles AWS-LC, a large C library, beside
/// `ring`, which the certificates, the tokens and SSH use too.
#[expect(
    deprecated,
    reason = "rustls warns of the missing post-quantum algorithms"
)]
pub fn tls_provider() -> Arc<CryptoProvider> {
    Arc::new(ring::default_provider())
}
