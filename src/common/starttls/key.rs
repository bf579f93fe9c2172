//! The key pair that all nodes of a cluster use for TLS on their client ports.

use std::sync::Arc;

use chat_protocol::cluster_secret::Secret;
use data_encoding::HEXLOWER;
use ring::digest::{SHA256, digest};
use rustls::pki_types::{CertificateDer, PrivatePkcs8KeyDer};
use rustls::version::TLS13;
use rustls::{Error, ServerConfig};
use x509_parser::prelude::{FromDer, X509Certificate};

use super::verifier::public_key;
use crate::tls_provider::tls_provider;

/// The name in the certificate. Clients ignore the name, because they check the key.
pub const CERTIFICATE_NAME: &str = "chat";

/// The first 16 bytes of every Ed25519 private key in PKCS #8 (RFC 8410, section 7). The 32 bytes of the key's seed
/// follow them.
const PKCS8_PREFIX: [u8; 16] = [
    0x30, 0x2e, 0x02, 0x01, 0x00, 0x30, 0x05, 0x06, 0x03, 0x2b, 0x65, 0x70, 0x04, 0x22, 0x04, 0x20,
];

/// The settings with which a node serves TLS on its client port.
#[derive(Clone, Debug)]
pub struct ClusterKey {
    pub server: Arc<ServerConfig>,
    /// The fingerprint of the public key, which the node sends in its `connect` frame; see `fingerprint`.
    pub fingerprint: String,
}

/// A library has failed to create the key. This is not expected, because the inputs are always valid.
#[derive(Debug, thiserror::Error)]
pub enum KeyCreationError {
    #[error("the key of the client port is not accepted: {0}")]
    Key(#[from] rcgen::Error),
    #[error("the certificate of the client port is not accepted: {0}")]
    Tls(#[from] Error),
}

impl ClusterKey {
    /// Derives the key from the cluster's secret.
    ///
    /// # Errors
    /// If the libraries reject the key.
    pub fn new(secret: &Secret) -> Result<ClusterKey, KeyCreationError> {
        let (key, chain) = certify(secret)?;
        let fingerprint = fingerprint(&chain[0])?;
        let provider = tls_provider();
        let mut server = ServerConfig::builder_with_provider(provider)
            .with_protocol_versions(&[&TLS13])?
            .with_no_client_auth()
            .with_single_cert(chain, key.into())?;
        // Without session tickets, an idle connection needs less memory. Clients stay connected for hours, so resuming
        // a TLS session would save little.
        server.send_tls13_tickets = 0;
        Ok(ClusterKey {
            server: Arc::new(server),
            fingerprint,
        })
    }
}

/// Returns the fingerprint of the public key that all nodes of a cluster use for TLS. The key is derived from the
/// cluster's secret.
///
/// # Errors
/// If the libraries reject the key.
pub fn cluster_fingerprint(secret: &Secret) -> Result<String, KeyCreationError> {
    Ok(fingerprint(&certify(secret)?.1[0])?)
}

/// Returns the key of the cluster, and its chain of certificates. After a change of the secret, the chain contains two
/// certificates: that of the new key, signed by the former key, and that of the former key. So clients that trust the
/// former key can trust the new one.
fn certify(
    secret: &Secret,
) -> Result<(PrivatePkcs8KeyDer<'static>, Vec<CertificateDer<'static>>), KeyCreationError> {
    let (key, pair) = key_pair(&secret.client_port_seed())?;
    let params = rcgen::CertificateParams::new([CERTIFICATE_NAME.to_owned()])?;
    let Some(former) = secret.former() else {
        let certificate = params.self_signed(&pair)?.der().clone();
        return Ok((key, vec![certificate]));
    };
    let (_, former) = key_pair(&former.client_port_seed())?;
    let former_certificate = params.self_signed(&former)?.der().clone();
    let issuer = rcgen::Issuer::from_params(&params, &former);
    let certificate = params.signed_by(&pair, &issuer)?.der().clone();
    Ok((key, vec![certificate, former_certificate]))
}

/// Returns the Ed25519 key with this seed, in the forms for rustls and for rcgen.
pub fn key_pair(
    seed: &[u8; 32],
) -> Result<(PrivatePkcs8KeyDer<'static>, rcgen::KeyPair), rcgen::Error> {
    let pkcs8 = [&PKCS8_PREFIX[..], seed].concat();
    let key = PrivatePkcs8KeyDer::from(pkcs8);
    let pair = rcgen::KeyPair::try_from(&key)?;
    Ok((key, pair))
}

/// After a change of the cluster's secret, `chain` has the certificates of the current key and of the former one.
/// Returns the fingerprint of the former key, if that key has signed the certificate of the current one.
pub(super) fn former_fingerprint(chain: &[CertificateDer<'_>]) -> Option<String> {
    let [current, former] = chain else {
        return None;
    };
    let (_, signed) = X509Certificate::from_der(current).ok()?;
    let (_, issuer) = X509Certificate::from_der(former).ok()?;
    signed.verify_signature(Some(issuer.public_key())).ok()?;
    fingerprint(former).ok()
}

/// Returns the SHA-256 of the certificate's public key (as `SubjectPublicKeyInfo`) in 64 lower-case hexadecimal digits.
///
/// # Errors
/// If the certificate cannot be parsed.
pub(super) fn fingerprint(certificate: &CertificateDer<'_>) -> Result<String, Error> {
    Ok(fingerprint_of_key(&public_key(certificate)?))
}

pub(super) fn fingerprint_of_key(key_info: &[u8]) -> String {
    HEXLOWER.encode(digest(&SHA256, key_info).as_ref())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_former_key_vouches_for_the_new_one() {
        let secret = |byte| Secret::new(&[byte; 32]).unwrap();
        let former = secret(b'a');
        let new = secret(b'b').replacing(secret(b'a'));
        let chain = certify(&new).unwrap().1;
        let known = cluster_fingerprint(&former).unwrap();
        assert_eq!(former_fingerprint(&chain), Some(known));
        let fingerprint = cluster_fingerprint(&secret(b'b')).unwrap();
        assert_eq!(cluster_fingerprint(&new).unwrap(), fingerprint);
        // An attacker has the cluster's former certificate, but not its private key. The attacker builds a chain from a
        // certificate for another key and the former certificate.
        let forged = [
            certify(&secret(b'x')).unwrap().1[0].clone(),
            chain[1].clone(),
        ];
        assert_eq!(former_fingerprint(&forged), None);
    }

    #[test]
    fn nodes_with_one_secret_show_one_key_and_others_another() {
        let key = |byte| ClusterKey::new(&Secret::new(&[byte; 32]).unwrap()).unwrap();
        let one = key(b'a');
        let other = key(b'a');
        assert_eq!(one.fingerprint, other.fingerprint);
        assert_ne!(one.fingerprint, key(b'b').fingerprint);
        let secret = Secret::new(b"a".repeat(32).as_slice()).unwrap();
        assert_eq!(one.fingerprint, cluster_fingerprint(&secret).unwrap());
        let is_hex = |c: char| matches!(c, '0'..='9' | 'a'..='f');
        assert!(one.fingerprint.len() == 64 && one.fingerprint.chars().all(is_hex));
    }
}
