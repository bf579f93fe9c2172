//! Error messages for operators about certificates and keys that cannot be used.

use std::io;
use std::path::PathBuf;

/// Why a certificate cannot be used, as one line for the user.
#[derive(Debug, thiserror::Error)]
pub enum TlsError {
    #[error("--tls-cert {}: cannot be read: {error}", path.display())]
    CertificateUnread { path: PathBuf, error: io::Error },
    #[error("--tls-key {}: cannot be read: {error}", path.display())]
    KeyUnread { path: PathBuf, error: io::Error },
    #[error("--tls-cert {}: there is no certificate in it; it takes a chain in PEM, the server's own first", .0.display())]
    NoCertificate(PathBuf),
    #[error("--tls-key {}: there is no private key in it; it takes one in PEM, without a password", .0.display())]
    NoKey(PathBuf),
    #[error("--tls-cert {}: {content}", path.display())]
    WrongCertificateFile { path: PathBuf, content: FileContent },
    #[error("--tls-key {}: {content}", path.display())]
    WrongKeyFile { path: PathBuf, content: FileContent },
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

/// Describes what a file contains instead of the expected certificate or key. If the content can be converted, the
/// message tells the user how.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum FileContent {
    #[error("the file is empty")]
    Empty,
    #[error(
        "this certificate is binary (DER), not PEM; convert it: openssl x509 -inform der -in FILE -out cert.pem"
    )]
    DerCertificate,
    #[error(
        "this key is binary (DER), not PEM; convert it: openssl pkey -inform der -in FILE -out key.pem"
    )]
    DerKey,
    #[error(
        "this is a PKCS#12 bundle; take certificate and key out of it, into one file for both options: openssl pkcs12 -in FILE -nodes -out both.pem"
    )]
    Pkcs12,
    #[error(
        "this is a PKCS#7 bundle; convert it: openssl pkcs7 -print_certs -in FILE -out cert.pem (with -inform der if it is binary)"
    )]
    Pkcs7,
    #[error(
        "this is a certificate signing request (CSR); use the certificate that the authority has issued"
    )]
    Request,
    #[error("this key has a password; remove it: openssl pkey -in FILE -out key.pem")]
    Encrypted,
    #[error("this is an SSH key; use the certificate's private key")]
    Ssh,
    #[error("this is the public key; give the private one")]
    PublicKey,
}
