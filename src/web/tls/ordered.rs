//! Serves a certificate that the bridge orders by itself, and answers the authority's check of the name (TLS-ALPN-01,
//! RFC 8737). Until the first certificate is there, browsers get none: a self-signed one would teach people to accept it.

use std::sync::{Arc, Mutex, OnceLock};
use std::{fmt, io};

use chat_common::lock::lock;
use chat_common::outbound::BoxError;
use chat_common::pem::PemFile;
use futures_util::future::BoxFuture;
use rcgen::{CertificateParams, CustomExtension, KeyPair, PKCS_ECDSA_P256_SHA256};
use rustls::ServerConfig;
use rustls::crypto::ring::sign::any_supported_type;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::server::{Acceptor, ClientHello};
use rustls::sign::{CertifiedKey, SingleCertAndKey};
use tokio::net::TcpStream;
use tokio::sync::{Notify, watch};
use tokio_rustls::LazyConfigAcceptor;
use x509_parser::certificate::X509Certificate;
use x509_parser::extensions::GeneralName;
use x509_parser::parse_x509_certificate;

use super::chain::{Chain, EXPIRY_WARNING_S};
use super::stream::TlsConnection;
use super::{CertificateResolver, LoadedCertificate, now, server_config};

/// The protocol that an authority names in ALPN when it checks the name.
const CHALLENGE_PROTOCOL: &[u8] = b"acme-tls/1";

/// How long a renewal may be overdue before the nodes raise their alarm even without a failure, in seconds.
const RENEWAL_GRACE_S: i64 = 3600;

/// Finds the digest with which the authority's check of a host name is answered, while an order waits for that check.
pub struct ChallengeSource(
    pub Box<dyn Fn(String) -> BoxFuture<'static, Option<[u8; 32]>> + Send + Sync>,
);

/// The state that the connections and the task that orders certificates share. Times are in seconds since the epoch.
#[derive(Debug)]
pub struct Ordered {
    host: String,
    resolver: Arc<CertificateResolver>,
    started_at: i64,
    renews_at: Mutex<Option<i64>>,
    /// With the host names whose checks this bridge answers.
    challenges: OnceLock<(Vec<String>, ChallengeSource)>,
    is_ordering: watch::Sender<bool>,
    /// Why the last order has failed.
    failure: Mutex<Option<String>>,
    /// The operator wants the next try at once.
    pub retry: Notify,
}

impl Ordered {
    pub(super) fn new(host: &str, resolver: Arc<CertificateResolver>) -> Ordered {
        Ordered {
            host: host.to_owned(),
            resolver,
            started_at: now(),
            renews_at: Mutex::default(),
            challenges: OnceLock::new(),
            is_ordering: watch::Sender::new(true),
            failure: Mutex::default(),
            retry: Notify::new(),
        }
    }

    /// Shows this key and chain to later connections. Returns when a third of the certificate's lifetime is left.
    ///
    /// # Errors
    /// If they are damaged, or for another name. The former certificate then stays.
    pub fn serve(&self, pem: &str) -> Result<i64, &'static str> {
        let damaged = "it is damaged";
        let file = PemFile::parse(pem).map_err(|_| damaged)?;
        let key = file.keys.first().ok_or(damaged)?;
        let key = any_supported_type(key).map_err(|_| damaged)?;
        let chain = Chain::build(&file.certificates, key.public_key().as_deref(), now());
        let chain = chain.map_err(|_| damaged)?;
        let (_, own) = parse_x509_certificate(&chain.certificates[0]).map_err(|_| damaged)?;
        if !has_name(&own, &self.host) {
            return Err("it is for another name");
        }
        let validity = own.validity();
        let from = validity.not_before.timestamp();
        let until = validity.not_after.timestamp();
        let renews_at = until - (until - from) / 3;
        self.resolver.replace(LoadedCertificate {
            key: Arc::new(CertifiedKey::new(chain.certificates.clone(), key)),
            expires_at: chain.expires_at,
            warns_at: chain.warns_at,
            warnings: chain.warnings,
        });
        *lock(&self.renews_at) = Some(renews_at);
        Ok(renews_at)
    }

    /// Returns `None` while there is no certificate.
    pub fn renews_at(&self) -> Option<i64> {
        *lock(&self.renews_at)
    }

    /// Returns when the certificate ends. Having none counts as one that ended at the start.
    pub fn expires(&self) -> i64 {
        let current = self.resolver.current();
        current.map_or(self.started_at, |current| current.expires_at)
    }

    /// Returns the end that the nodes are told. They raise their alarm two weeks before it, which for a short-lived
    /// certificate would be always. So until an order fails, they hear a time that is two weeks after the renewal at least.
    pub(super) fn end_for_alarms(&self) -> i64 {
        if self.is_failing() {
            return self.expires();
        }
        let due = self.renews_at().unwrap_or(self.started_at);
        self.expires().max(due + RENEWAL_GRACE_S + EXPIRY_WARNING_S)
    }

    pub fn is_failing(&self) -> bool {
        self.failure().is_some()
    }

    pub fn failure(&self) -> Option<String> {
        lock(&self.failure).clone()
    }

    pub fn set_failure(&self, failure: Option<String>) {
        *lock(&self.failure) = failure;
    }

    /// Returns the certificate that browsers get, without its issuers.
    pub fn certificate(&self) -> Option<CertificateDer<'static>> {
        self.resolver.current()?.key.cert.first().cloned()
    }

    pub fn is_for(&self, host: &str) -> bool {
        let is_for = |der: CertificateDer<'_>| {
            parse_x509_certificate(&der).is_ok_and(|(_, certificate)| has_name(&certificate, host))
        };
        self.certificate().is_some_and(is_for)
    }

    pub fn set_ordering(&self, is_ordering: bool) {
        self.is_ordering.send_replace(is_ordering);
    }

    pub fn answer_checks(&self, hosts: Vec<String>, source: ChallengeSource) {
        self.challenges.get_or_init(|| (hosts, source));
    }

    /// Returns the connection after its handshake, or `None` if it was the authority's check, which ends there.
    pub(super) async fn accept(
        &self,
        stream: TcpStream,
        usual: Arc<ServerConfig>,
    ) -> io::Result<Option<TlsConnection>> {
        let start = LazyConfigAcceptor::new(Acceptor::default(), stream).await?;
        let checked = checked_host(&start.client_hello());
        if let Some(challenge) = self.challenge_for(checked).await {
            drop(TlsConnection(start.into_stream(challenge).await?));
            return Ok(None);
        }
        // Somebody who opens the link right after the start waits for the certificate, and sees no error.
        if self.expires() <= now() {
            let mut is_ordering = self.is_ordering.subscribe();
            drop(is_ordering.wait_for(|is_ordering| !is_ordering).await);
        }
        Ok(Some(TlsConnection(start.into_stream(usual).await?)))
    }

    async fn challenge_for(&self, host: Option<String>) -> Option<Arc<ServerConfig>> {
        let (hosts, source) = self.challenges.get()?;
        let host = host.filter(|host| hosts.contains(host))?;
        let digest = source.0(host.clone()).await?;
        let answer = challenge_answer(host, &digest);
        answer
            .inspect_err(|error| tracing::warn!(%error, "a check cannot be answered"))
            .ok()
    }
}

impl fmt::Debug for ChallengeSource {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("ChallengeSource")
    }
}

fn has_name(certificate: &X509Certificate<'_>, host: &str) -> bool {
    let names = certificate.subject_alternative_name().ok().flatten();
    names.is_some_and(|names| {
        names
            .value
            .general_names
            .contains(&GeneralName::DNSName(host))
    })
}

/// Returns the host name, if the connection is an authority's check.
fn checked_host(hello: &ClientHello<'_>) -> Option<String> {
    let is_check = hello.alpn()?.eq([CHALLENGE_PROTOCOL]);
    is_check.then_some(hello.server_name()?.to_ascii_lowercase())
}

/// Returns a key on the curve P-256. The libraries would choose P-384, with which each handshake takes longer, and after a
/// failover all browsers connect at once.
pub(crate) fn new_key() -> Result<KeyPair, rcgen::Error> {
    KeyPair::generate_for(&PKCS_ECDSA_P256_SHA256)
}

fn challenge_answer(host: String, digest: &[u8; 32]) -> Result<Arc<ServerConfig>, BoxError> {
    let key = new_key()?;
    let mut params = CertificateParams::new([host])?;
    params.custom_extensions = vec![CustomExtension::new_acme_identifier(digest)];
    let certificate = params.self_signed(&key)?.der().clone();
    let key = any_supported_type(&PrivateKeyDer::Pkcs8(key.serialize_der().into()))?;
    let answer = SingleCertAndKey::from(CertifiedKey::new(vec![certificate], key));
    Ok(server_config(Arc::new(answer), CHALLENGE_PROTOCOL))
}

#[cfg(test)]
mod tests;
