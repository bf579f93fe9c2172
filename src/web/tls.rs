//! https: loads the certificate, and accepts TLS connections.
//!
//! The certificate and key files can be reloaded at any time. Open connections keep their certificate, and invalid
//! files are rejected. `ordered` serves a certificate that the bridge orders by itself.

mod chain;
mod error;
mod ordered;
mod stream;

use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};
use std::time::{Duration, SystemTime, UNIX_EPOCH};
use std::{fmt, io};

use chat_common::lock::lock;
use chat_common::pem::PemFile;
use chat_common::tls_provider::tls_provider;
use chat_gateway::Certificate;
use rustls::ServerConfig;
use rustls::crypto::CryptoProvider;
use rustls::pki_types::PrivateKeyDer;
use rustls::server::{ClientHello, ResolvesServerCert};
use rustls::sign::{CertifiedKey, SigningKey};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::time::timeout;
use tokio_rustls::TlsAcceptor;

use self::chain::{CertificateWarning, Chain, ChainError};
pub use self::error::TlsError;
pub(crate) use self::ordered::{ChallengeSource, Ordered, new_key};
use self::stream::TlsConnection;

/// The first byte of every TLS connection: the type of a handshake record.
const HANDSHAKE_RECORD: u8 = 22;

/// The response to plain HTTP on this port, as text that a browser shows.
const PLAIN_HTTP_RESPONSE: &[u8] = b"HTTP/1.1 400 Bad Request\r\n\
    Content-Type: text/plain; charset=utf-8\r\nContent-Length: 52\r\nConnection: close\r\n\r\n\
    this port speaks https: ask again with https://HOST\n";

/// Time and byte limits for draining the request of a rejected plain HTTP client. The web bridge drains the request
/// because closing a socket with unread data would discard the error response.
const PLAIN_HTTP_TIMEOUT: Duration = Duration::from_secs(1);
const PLAIN_HTTP_BYTES_MAX: u64 = 64 * 1024;

/// The web bridge's certificate and key. Clones share the certificate that was loaded last.
#[derive(Clone)]
pub struct Tls {
    source: Source,
    resolver: Arc<CertificateResolver>,
    acceptor: TlsAcceptor,
}

impl Certificate for Tls {
    fn expires(&self) -> i64 {
        match &self.source {
            Source::Files(_) => Tls::expires(self),
            Source::Ordered(ordered) => ordered.end_for_alarms(),
        }
    }
}

#[derive(Clone, Debug)]
enum Source {
    Files(Arc<Files>),
    Ordered(Arc<Ordered>),
}

#[derive(Debug)]
struct Files {
    certificate: PathBuf,
    key: PathBuf,
}

/// The certificate for new connections.
#[derive(Debug, Default)]
struct CertificateResolver(Mutex<Option<Arc<LoadedCertificate>>>);

/// A certificate and its key, as loaded from the files.
#[derive(Debug)]
struct LoadedCertificate {
    key: Arc<CertifiedKey>,
    /// When the certificate or one of its issuers expires, in seconds since the epoch.
    expires_at: i64,
    warns_at: i64,
    warnings: Vec<CertificateWarning>,
}

impl Tls {
    /// Loads the certificate chain and its key, both in PEM. It logs warnings about certificates that browsers may
    /// refuse.
    ///
    /// # Errors
    /// When a file cannot be used, or the key belongs to another certificate.
    pub fn load(certificate: &Path, key: &Path) -> Result<Tls, TlsError> {
        let files = Files {
            certificate: certificate.to_owned(),
            key: key.to_owned(),
        };
        let tls = Tls::new(Source::Files(Arc::new(files)), Arc::default());
        tls.reload()?;
        Ok(tls)
    }

    /// Begins without a certificate. Whoever orders certificates for `host` hands them to the second value.
    pub(super) fn ordered(host: &str) -> (Tls, Arc<Ordered>) {
        let resolver = Arc::default();
        let ordered = Arc::new(Ordered::new(host, Arc::clone(&resolver)));
        let tls = Tls::new(Source::Ordered(Arc::clone(&ordered)), resolver);
        (tls, ordered)
    }

    /// Returns whether a certificate from files is too fresh for a warning, even if it lasts only days.
    pub(super) fn is_fresh(&self) -> bool {
        matches!(self.source, Source::Files(_))
            && self
                .resolver
                .current()
                .is_some_and(|certificate| now() < certificate.warns_at)
    }

    fn new(source: Source, resolver: Arc<CertificateResolver>) -> Tls {
        let config = server_config(resolver.clone(), b"http/1.1");
        Tls {
            source,
            resolver,
            acceptor: TlsAcceptor::from(config),
        }
    }

    /// Reloads the files. Only later connections use the loaded certificate.
    ///
    /// # Errors
    /// When the files cannot be used. The previous certificate then stays in use.
    pub fn reload(&self) -> Result<(), TlsError> {
        if let Source::Files(files) = &self.source {
            let served = files.read(self.acceptor.config().crypto_provider())?;
            files.log_warnings(&served);
            self.resolver.replace(served);
        }
        Ok(())
    }

    /// Returns when the certificate or one of its issuers expires, whichever is first, in seconds since the epoch.
    pub fn expires(&self) -> i64 {
        match self.as_ordered() {
            Some(ordered) => ordered.expires(),
            None => self.resolver.current().map_or(0, |read| read.expires_at),
        }
    }

    /// Returns the connection after its TLS handshake. A client that does not speak TLS gets a plain HTTP error, and
    /// its connection ends.
    pub(super) async fn accept(
        &self,
        mut stream: TcpStream,
        deadline: Duration,
    ) -> Option<TlsConnection> {
        let handshake = async {
            let mut first = [0];
            if stream.peek(&mut first).await? == 1 && first[0] != HANDSHAKE_RECORD {
                let _ = timeout(PLAIN_HTTP_TIMEOUT, reject_plain_http(&mut stream)).await;
                return Ok(None);
            }
            if let Some(ordered) = self.as_ordered() {
                let usual = Arc::clone(self.acceptor.config());
                return ordered.accept(stream, usual).await;
            }
            let secured = self.acceptor.accept(stream).await?;
            io::Result::Ok(Some(TlsConnection(secured)))
        };
        match timeout(deadline, handshake).await {
            Ok(Ok(accepted)) => accepted,
            Ok(Err(error)) => {
                tracing::debug!(%error, "a handshake has failed");
                None
            }
            Err(_) => {
                tracing::debug!("a handshake took too long");
                None
            }
        }
    }

    /// Shows the same certificate on a port of another protocol, which has this name in ALPN.
    pub fn acceptor_for(&self, protocol: &[u8]) -> TlsAcceptor {
        TlsAcceptor::from(server_config(self.resolver.clone(), protocol))
    }

    /// Returns `None` if the certificate comes from the operator's files.
    pub fn as_ordered(&self) -> Option<&Ordered> {
        match &self.source {
            Source::Files(_) => None,
            Source::Ordered(ordered) => Some(ordered),
        }
    }
}

impl fmt::Debug for Tls {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Tls").field(&self.source).finish()
    }
}

fn server_config(resolver: Arc<dyn ResolvesServerCert>, protocol: &[u8]) -> Arc<ServerConfig> {
    let mut config = ServerConfig::builder_with_provider(tls_provider())
        .with_safe_default_protocol_versions()
        .expect("the library's own provider has its default versions")
        .with_no_client_auth()
        .with_cert_resolver(resolver);
    config.alpn_protocols = vec![protocol.to_vec()];
    Arc::new(config)
}

async fn reject_plain_http(stream: &mut TcpStream) -> io::Result<()> {
    stream.write_all(PLAIN_HTTP_RESPONSE).await?;
    stream.shutdown().await?;
    let mut rest = stream.take(PLAIN_HTTP_BYTES_MAX);
    let mut void = tokio::io::sink();
    tokio::io::copy(&mut rest, &mut void).await.map(drop)
}

impl Files {
    fn read(&self, provider: &CryptoProvider) -> Result<LoadedCertificate, TlsError> {
        let path = self.certificate.clone();
        let certificate =
            PemFile::read(&path).map_err(|error| TlsError::CertificateUnread { path, error })?;
        let path = self.key.clone();
        let key = PemFile::read(&path).map_err(|error| TlsError::KeyUnread { path, error })?;
        self.check_content(&certificate, &key)?;
        let certificates = certificate.certificates;
        let mut mismatch = TlsError::NotItsKey {
            certificate: self.certificate.clone(),
            key: self.key.clone(),
        };
        // A file may contain several keys. Uses the first one that belongs to a certificate.
        for key in key.keys {
            let key = match self.load_key(key, provider) {
                Ok(key) => key,
                Err(error) => {
                    mismatch = error;
                    continue;
                }
            };
            let chain = Chain::build(&certificates, key.public_key().as_deref(), now());
            match chain {
                Ok(chain) => {
                    return Ok(LoadedCertificate {
                        key: Arc::new(CertifiedKey::new(chain.certificates, key)),
                        expires_at: chain.expires_at,
                        warns_at: chain.warns_at,
                        warnings: chain.warnings,
                    });
                }
                Err(ChainError::Damaged(number)) => {
                    let path = self.certificate.clone();
                    return Err(TlsError::Damaged { path, number });
                }
                Err(ChainError::KeyMismatch) => {}
            }
        }
        Err(mismatch)
    }

    /// Checks that the files have a certificate and a key.
    fn check_content(&self, certificate: &PemFile, key: &PemFile) -> Result<(), TlsError> {
        let no_certificate = certificate.certificates.is_empty();
        let no_key = key.keys.is_empty();
        if no_certificate && no_key && !certificate.keys.is_empty() && !key.certificates.is_empty()
        {
            return Err(TlsError::Exchanged {
                certificate: self.certificate.clone(),
                key: self.key.clone(),
            });
        }
        if no_certificate {
            return Err(TlsError::NoCertificate(self.certificate.clone()));
        }
        if no_key {
            return Err(TlsError::NoKey(self.key.clone()));
        }
        Ok(())
    }

    fn load_key(
        &self,
        key: PrivateKeyDer<'static>,
        provider: &CryptoProvider,
    ) -> Result<Arc<dyn SigningKey>, TlsError> {
        let key = provider.key_provider.load_private_key(key);
        key.map_err(|error| TlsError::BadKey {
            path: self.key.clone(),
            error,
        })
    }

    fn log_warnings(&self, served: &LoadedCertificate) {
        for doubt in &served.warnings {
            tracing::warn!("--tls-cert {}: {doubt}", self.certificate.display());
        }
    }
}

/// Returns the seconds since the epoch.
pub(super) fn now() -> i64 {
    let since = SystemTime::now().duration_since(UNIX_EPOCH);
    i64::try_from(since.unwrap_or_default().as_secs()).unwrap_or(i64::MAX)
}

impl CertificateResolver {
    fn current(&self) -> Option<Arc<LoadedCertificate>> {
        lock(&self.0).clone()
    }

    fn replace(&self, certificate: LoadedCertificate) {
        *lock(&self.0) = Some(Arc::new(certificate));
    }
}

impl ResolvesServerCert for CertificateResolver {
    fn resolve(&self, _hello: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        Some(Arc::clone(&self.current()?.key))
    }
}

#[cfg(test)]
mod tests;
