//! The certificate authorities that all outgoing TLS trusts: the system's, and those in `$SSL_CERT_FILE` and
//! `$SSL_CERT_DIR`. Elsewhere these variables replace the system's, so a private authority would end all other trust.

use std::path::Path;
use std::sync::LazyLock;

use rustls::pki_types::CertificateDer;
use rustls::{ClientConfig, RootCertStore};
use rustls_native_certs::{load_certs_from_paths, load_native_certs};

use crate::tls_provider::tls_provider;

/// Where macOS has its authorities as a file.
const SYSTEM_FILE: &str = "/etc/ssl/cert.pem";

static CERTIFICATES: LazyLock<Vec<CertificateDer<'static>>> = LazyLock::new(|| {
    let mut all = load_native_certs().certs;
    let variables = [openssl_probe::ENV_CERT_FILE, openssl_probe::ENV_CERT_DIR];
    if variables
        .iter()
        .any(|name| std::env::var_os(name).is_some())
    {
        all.extend(load_certs_from_paths(Some(Path::new(SYSTEM_FILE)), None).certs);
        for folder in openssl_probe::candidate_cert_dirs() {
            all.extend(load_certs_from_paths(None, Some(folder)).certs);
        }
    }
    all.sort_unstable_by(|one, other| one.as_ref().cmp(other));
    all.dedup();
    all.retain(|certificate| RootCertStore::empty().add(certificate.clone()).is_ok());
    all
});

pub fn certificates() -> &'static [CertificateDer<'static>] {
    &CERTIFICATES
}

pub fn client_config() -> ClientConfig {
    let mut roots = RootCertStore::empty();
    roots.add_parsable_certificates(certificates().iter().cloned());
    ClientConfig::builder_with_provider(tls_provider())
        .with_safe_default_protocol_versions()
        .expect("ring supports the default versions of TLS")
        .with_root_certificates(roots)
        .with_no_client_auth()
}
