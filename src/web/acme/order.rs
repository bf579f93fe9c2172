//! One order of a certificate, by RFC 8555: the account, the authority's check of the name, and the certificate.

use std::net::{IpAddr, SocketAddr};
use std::time::Duration;

use chat_protocol::health::Challenge;
use instant_acme::{
    Account, AccountCredentials, AuthorizationStatus, CertificateIdentifier, ChallengeType, Error,
    Identifier, Key, NewAccount, NewOrder, Order, OrderStatus, Problem, RetryPolicy,
};
use rcgen::{CertificateParams, CertificateSigningRequest, DistinguishedName, KeyPair};
use rustls::pki_types::PrivatePkcs8KeyDer;
use serde::{Deserialize, Serialize};

use super::folder::{self, Folder, Unwritten};
use super::http::Http;
use super::settings::Settings;
use super::turns::Turn;
use crate::tls::new_key;

/// How often, and for how long, the bridge asks whether the authority has finished a step.
const POLLING: RetryPolicy = RetryPolicy::new()
    .backoff(1.5)
    .timeout(Duration::from_secs(120));

/// Maximum characters of an authority's explanation that reach the log.
const DETAIL_CHARS_MAX: usize = 500;

#[derive(Debug, thiserror::Error)]
pub(super) enum OrderError {
    #[error(transparent)]
    Acme(#[from] Error),
    #[error(transparent)]
    Unwritten(#[from] Unwritten),
    #[error("the certificate authority does not offer the check tls-alpn-01 for this name")]
    NoChallenge,
    /// The authority's check of a name has failed.
    #[error("{host}: {problem}")]
    Check { host: String, problem: Problem },
    #[error("the certificate authority has not accepted the name, and gives no reason")]
    Invalid,
}

/// The certificate that a bridge requests from the authority.
pub(super) struct Wish<'a> {
    pub hosts: Vec<String>,
    /// A renewal that names its predecessor is exempt from rate limits.
    pub replaces: Option<CertificateIdentifier<'static>>,
    pub turn: &'a Turn<'a>,
}

/// An order that the authority has taken. It counts against its limits, so it is kept until the certificate is here.
#[derive(Deserialize, Serialize)]
pub(super) struct Issued {
    url: String,
    /// In PEM.
    key: String,
}

/// Returns an order for which the authority has accepted the names. It has issued nothing yet.
pub(super) async fn prepare(account: &Account, wish: &Wish<'_>) -> Result<Order, OrderError> {
    match prepare_once(account, wish).await {
        // An authority may refuse any nonce, and the library gives up after three in a row.
        Err(OrderError::Acme(Error::Api(problem))) if kind(&problem) == "badNonce" => {
            prepare_once(account, wish).await
        }
        outcome => outcome,
    }
}

/// Has the certificate issued. After an error it may be issued too, unless the authority itself has refused.
pub(super) async fn finalize(order: &mut Order, hosts: &[String]) -> Result<Issued, OrderError> {
    let (key, request) = signing_request(hosts).map_err(|error| Error::Other(error.into()))?;
    order.finalize_csr(request.der()).await?;
    Ok(Issued {
        url: order.url().to_owned(),
        key: key.serialize_pem(),
    })
}

fn signing_request(hosts: &[String]) -> Result<(KeyPair, CertificateSigningRequest), rcgen::Error> {
    let key = new_key()?;
    let mut params = CertificateParams::new(hosts)?;
    // The default has a made-up common name, which an authority would refuse.
    params.distinguished_name = DistinguishedName::new();
    let request = params.serialize_request(&key)?;
    Ok((key, request))
}

/// Returns the key and its chain, in PEM.
pub(super) async fn download(account: &Account, issued: &Issued) -> Result<String, OrderError> {
    let mut order = account.order(issued.url.clone()).await?;
    let chain = order.poll_certificate(&POLLING).await?;
    Ok(format!("{}{chain}", issued.key))
}

async fn prepare_once(account: &Account, wish: &Wish<'_>) -> Result<Order, OrderError> {
    let names = Vec::from_iter(wish.hosts.iter().cloned().map(Identifier::Dns));
    let mut new = NewOrder::new(&names);
    if let Some(former) = &wish.replaces {
        new = new.replaces(former.clone());
    }
    let mut order = account.new_order(&new).await?;
    prove_names(&mut order, wish.turn).await?;
    Ok(order)
}

pub(super) async fn account(
    settings: &Settings,
    folder: &Folder,
    http: &Http,
) -> Result<Account, OrderError> {
    match find_account(settings, folder, http).await {
        Err(OrderError::Acme(Error::Api(problem))) if kind(&problem) == "badNonce" => {
            find_account(settings, folder, http).await
        }
        outcome => outcome,
    }
}

/// Returns the stored account if the authority still knows it, and otherwise makes one.
async fn find_account(
    settings: &Settings,
    folder: &Folder,
    http: &Http,
) -> Result<Account, OrderError> {
    let builder = || Account::builder_with_http(Box::new(http.clone()));
    let directory = || settings.directory.as_str().to_owned();
    let mailto = settings.email.as_ref().map(|to| format!("mailto:{to}"));
    let contact: Vec<&str> = mailto.as_deref().into_iter().collect();
    if let Some((key, der)) = folder::read(&folder.account, account_key) {
        match builder().from_key((key, der.into()), directory()).await {
            Ok((account, _)) => {
                if !contact.is_empty()
                    && let Err(error) = account.update_contacts(&contact).await
                {
                    tracing::warn!("--acme-email was not accepted: {error}");
                }
                return Ok(account);
            }
            // An account that was deactivated is `unauthorized`.
            Err(Error::Api(problem))
                if matches!(kind(&problem), "accountDoesNotExist" | "unauthorized") =>
            {
                tracing::info!(
                    "the certificate authority no longer knows the account: creating a new one"
                );
            }
            Err(error) => return Err(error.into()),
        }
    }
    let new = NewAccount {
        contact: &contact,
        terms_of_service_agreed: true,
        only_return_existing: false,
    };
    let (account, credentials) = builder().create(&new, directory(), None).await?;
    let text = serde_json::to_string(&credentials).map_err(Error::Json)?;
    folder::write(&folder.account, &text)?;
    Ok(account)
}

fn account_key(text: &str) -> Result<(Key, PrivatePkcs8KeyDer<'static>), &'static str> {
    let credentials = serde_json::from_str::<AccountCredentials>(text);
    let credentials = credentials.map_err(|_| "it is damaged")?;
    let der = credentials.private_key().clone_key();
    let key = Key::from_pkcs8_der(der.clone_key()).map_err(|_| "its key is damaged")?;
    Ok((key, der))
}

/// Lets the authority check that the names lead to the chat, unless it remembers an earlier check.
async fn prove_names(order: &mut Order, turn: &Turn<'_>) -> Result<(), OrderError> {
    let mut authorizations = order.authorizations();
    while let Some(authorization) = authorizations.next().await {
        let mut authorization = authorization?;
        if authorization.status != AuthorizationStatus::Pending {
            continue;
        }
        let host = authorization.identifier().to_string();
        let challenge = authorization.challenge(ChallengeType::TlsAlpn01);
        let mut challenge = challenge.ok_or(OrderError::NoChallenge)?;
        let digest = challenge.key_authorization().digest().as_ref().try_into();
        let digest = digest.expect("SHA-256 has 32 bytes");
        turn.publish(Challenge { host, digest }).await;
        challenge.set_ready().await?;
    }
    let outcome = match order.poll_ready(&POLLING).await {
        Ok(OrderStatus::Ready) => return Ok(()),
        Ok(_) => OrderError::Invalid,
        Err(error @ Error::Api(_)) => error.into(),
        Err(error) => return Err(error.into()),
    };
    // Only the challenge tells which name has failed.
    let mut authorizations = order.authorizations();
    while let Some(authorization) = authorizations.next().await {
        let mut authorization = authorization?;
        let host = authorization.identifier().to_string();
        let challenges = &authorization.refresh().await?.challenges;
        if let Some(problem) = challenges.iter().find_map(|one| one.error.clone()) {
            return Err(OrderError::Check { host, problem });
        }
    }
    Err(outcome)
}

impl OrderError {
    /// Says what went wrong, and what to do. `listen` is the bridge's address.
    pub async fn explain(&self, listen: SocketAddr) -> String {
        match self {
            OrderError::Check { problem, .. } | OrderError::Acme(Error::Api(problem)) => {
                let detail = problem.detail.as_deref().unwrap_or(kind(problem));
                if let OrderError::Check { host, .. } = self
                    && let Some(address) = one_of_several(host, detail).await
                {
                    return format!(
                        "the certificate authority's check has failed at {address}. If no bridge will run there \
                         again, delete the DNS record of {host} that points to {address}"
                    );
                }
                let detail: String = detail.chars().take(DETAIL_CHARS_MAX).collect();
                let advice = match kind(problem) {
                    // This is how Pebble reports a name without an address.
                    "malformed" if detail.contains("not resolve") => advice("dns", listen),
                    kind => advice(kind, listen),
                };
                format!("the certificate authority says \"{detail}\"{advice}")
            }
            OrderError::Acme(Error::Json(error)) => {
                format!("the answer is not ACME ({error}); check --acme-directory")
            }
            OrderError::Acme(Error::Timeout(_)) => {
                "the certificate authority has not finished in time".to_owned()
            }
            other => other.to_string(),
        }
    }

    /// Returns whether the authority has said no, for another reason than its load.
    pub fn is_final(&self) -> bool {
        let is_passing = |problem: &Problem| {
            problem
                .status
                .is_some_and(|status| status == 429 || status >= 500)
        };
        matches!(self, OrderError::Acme(Error::Api(problem)) if !is_passing(problem))
    }

    pub fn is_refusal(&self) -> bool {
        matches!(self, OrderError::Acme(Error::Api(_)))
    }
}

/// If the host has several addresses, returns the one that the authority's explanation names. Let's Encrypt tries a
/// single IPv4 address, so one dead machine fails some of the checks.
async fn one_of_several(host: &str, detail: &str) -> Option<IpAddr> {
    let found = tokio::net::lookup_host((host, 443)).await.ok()?;
    let addresses = Vec::from_iter(found.map(|address| address.ip()));
    let words = detail.split(|c: char| !c.is_ascii_hexdigit() && !".:".contains(c));
    let mut named = words
        .map(|word| word.trim_end_matches([':', '.']))
        .filter_map(|word| {
            let with_port = || Some(word.parse::<SocketAddr>().ok()?.ip());
            word.parse().ok().or_else(with_port)
        });
    let address = named.find(|named| addresses.contains(named))?;
    let is_other = |other: &IpAddr| *other != address && other.is_ipv4() == address.is_ipv4();
    addresses.iter().any(is_other).then_some(address)
}

/// Returns the name of the error, as in section 6.7 of RFC 8555.
fn kind(problem: &Problem) -> &str {
    let urn = problem.r#type.as_deref().unwrap_or_default();
    urn.trim_start_matches("urn:ietf:params:acme:error:")
}

fn advice(kind: &str, listen: SocketAddr) -> String {
    // Authorities differ in which of these they give for a closed port, and for another server's answer.
    let is_unreached = matches!(
        kind,
        "connection" | "tls" | "unauthorized" | "incorrectResponse"
    );
    let advice = match kind {
        _ if is_unreached => {
            "Check that the name's A and AAAA records point to this machine, and that no firewall or proxy blocks port 443"
        }
        "dns" => "Give the name an A or AAAA record in the DNS, with this machine's public address",
        "caa" => "Allow this authority in the name's CAA record",
        "rateLimited" => {
            "That is one of its rate limits. With more than five machines, give each an --own-name"
        }
        "rejectedIdentifier" => "Give --https a name of your own domain",
        "invalidContact" | "unsupportedContact" => "Check --acme-email",
        "externalAccountRequired" => {
            "Get the certificate with another ACME client, and use --tls-cert"
        }
        _ => return String::new(),
    };
    if is_unreached && (listen.port() != 443 || listen.ip().is_loopback()) {
        return format!(
            ". {advice}. The bridge listens on {listen}, so port 443 must be forwarded there"
        );
    }
    format!(". {advice}")
}
