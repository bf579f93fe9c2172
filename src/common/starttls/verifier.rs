//! Checks the other side of a TLS handshake by its public key alone, on the client port and between nodes.

use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::crypto::verify_tls13_signature;
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::server::ParsedCertificate;
use rustls::server::danger::{ClientCertVerified, ClientCertVerifier};
use rustls::{
    CertificateError, DigitallySignedStruct, DistinguishedName, Error, PeerIncompatible,
    SignatureScheme,
};

use crate::tls_provider::tls_provider;

/// The public keys to accept. In each case, the other side must prove that it has the private key.
#[derive(Debug)]
pub enum KeyVerifier {
    /// Accepts every key. The caller decides after the handshake whether to trust it.
    Any,
    /// Accepts exactly this key, as [`public_key`] returns it, in a certificate without a chain.
    Only(Vec<u8>),
}

impl KeyVerifier {
    fn check(
        &self,
        certificate: &CertificateDer<'_>,
        chain: &[CertificateDer<'_>],
    ) -> Result<(), Error> {
        match self {
            KeyVerifier::Any => Ok(()),
            KeyVerifier::Only(key) if chain.is_empty() && public_key(certificate)? == *key => {
                Ok(())
            }
            KeyVerifier::Only(_) => Err(CertificateError::ApplicationVerificationFailure.into()),
        }
    }
}

/// Returns the certificate's public key as a DER structure (`SubjectPublicKeyInfo`).
pub fn public_key(certificate: &CertificateDer<'_>) -> Result<Vec<u8>, Error> {
    let parsed = ParsedCertificate::try_from(certificate)?;
    Ok(parsed.subject_public_key_info().as_ref().to_vec())
}

/// Implements the signature checks for two traits of rustls, which require the same methods: one trait for servers, one
/// for clients. The checks refuse TLS 1.2, which nodes do not offer, and accept only Ed25519 keys.
macro_rules! signatures_of_tls13 {
    () => {
        fn verify_tls12_signature(
            &self,
            _message: &[u8],
            _certificate: &CertificateDer<'_>,
            _signature: &DigitallySignedStruct,
        ) -> Result<HandshakeSignatureValid, Error> {
            Err(PeerIncompatible::Tls12NotOfferedOrEnabled.into())
        }

        fn verify_tls13_signature(
            &self,
            message: &[u8],
            certificate: &CertificateDer<'_>,
            signature: &DigitallySignedStruct,
        ) -> Result<HandshakeSignatureValid, Error> {
            let algorithms = &tls_provider().signature_verification_algorithms;
            verify_tls13_signature(message, certificate, signature, algorithms)
        }

        fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
            vec![SignatureScheme::ED25519]
        }
    };
}

impl ServerCertVerifier for KeyVerifier {
    fn verify_server_cert(
        &self,
        certificate: &CertificateDer<'_>,
        chain: &[CertificateDer<'_>],
        _name: &ServerName<'_>,
        _ocsp: &[u8],
        _now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        self.check(certificate, chain)
            .map(|()| ServerCertVerified::assertion())
    }

    signatures_of_tls13!();
}

impl ClientCertVerifier for KeyVerifier {
    fn root_hint_subjects(&self) -> &[DistinguishedName] {
        &[]
    }

    fn verify_client_cert(
        &self,
        certificate: &CertificateDer<'_>,
        chain: &[CertificateDer<'_>],
        _now: UnixTime,
    ) -> Result<ClientCertVerified, Error> {
        self.check(certificate, chain)
            .map(|()| ClientCertVerified::assertion())
    }

    signatures_of_tls13!();
}
