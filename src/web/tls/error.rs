//! Error messages for operators about certificates and keys that cannot be used.

use std::path::PathBuf;

use chat_common::pem::PemError;

/// Why a certificate cannot be used, as one line for the user.
#[derive(Debug, thiserror::Error)]
pub enum TlsError {
    #[error("--tls-cert {}: {error}", path.display())]
    CertificateUnread { path: PathBuf, error: PemError },
    #[error("--tls-key {}: {error}", path.display())]
    KeyUnread { path: PathBuf, error: PemError },
    #[error("--tls-cert {}: there is no certificate in it; it takes a chain in PEM, with lines such as -----BEGIN CERTIFICATE-----", .0.display())]
    NoCertificate(PathBuf),
    #[error("--tls-key {}: there is no usable private key in it; it takes one in PEM, with all its line breaks and without a password. To remove a password: openssl pkey -in FILE -out key.pem", .0.display())]
    NoKey(PathBuf),
    #[error("--tls-cert {} holds a private key and --tls-key {} a certificate: exchange the two", certificate.display(), key.display())]
    Exchanged { certificate: PathBuf, key: PathBuf },
    #[error("--tls-key {}: this key cannot be used; it takes RSA of 2,048 bits or more, or ECDSA with the curve P-256 or P-384", path.display())]
    BadKey { path: PathBuf, error: rustls::Error },
    #[error("--tls-cert {}: this certificate cannot be used: {error}", path.display())]
    BadCertificate { path: PathBuf, error: rustls::Error },
    #[error("--tls-cert {}: certificate {number} in it is damaged; copy the file again, whole", path.display())]
    Damaged { path: PathBuf, number: usize },
    #[error("--tls-key {} is not the key of the certificate in --tls-cert {}; use a matching certificate and key", key.display(), certificate.display())]
    NotItsKey { certificate: PathBuf, key: PathBuf },
}
