//! One order of a certificate, by RFC 8555: the account, the authority's check of the name, and the certificate.

use std::net::SocketAddr;
use std::time::Duration;

use instant_acme::{
    Account, AccountCredentials, AuthorizationStatus, ChallengeType, Error, Identifier, Key,
    NewAccount, NewOrder, Order, OrderStatus, Problem, RetryPolicy,
};
use rustls::pki_types::PrivatePkcs8KeyDer;

use super::folder::{self, Folder, Unwritten};
use super::http::Http;
use super::settings::Settings;
use crate::tls::Ordered;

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
    #[error("the answer to the certificate authority's check cannot be made: {0}")]
    NoAnswer(String),
    #[error("the certificate authority has not accepted the name, and gives no reason")]
    Invalid,
}

/// Returns an order for which the authority has accepted the name. It has issued nothing yet.
pub(super) async fn prepare(
    settings: &Settings,
    folder: &Folder,
    tls: &Ordered,
    http: &Http,
) -> Result<Order, OrderError> {
    match prepare_once(settings, folder, tls, http).await {
        // An authority may refuse any nonce, and the library gives up after three in a row.
        Err(OrderError::Acme(Error::Api(problem))) if kind(&problem) == "badNonce" => {
            prepare_once(settings, folder, tls, http).await
        }
        outcome => outcome,
    }
}

/// Has the certificate issued, and returns the new key and its chain, in PEM. After an error it may be issued too.
pub(super) async fn finalize(mut order: Order) -> Result<String, OrderError> {
    let key = order.finalize().await?;
    let chain = order.poll_certificate(&POLLING).await?;
    Ok(format!("{key}{chain}"))
}

async fn prepare_once(
    settings: &Settings,
    folder: &Folder,
    tls: &Ordered,
    http: &Http,
) -> Result<Order, OrderError> {
    let account = account(settings, folder, http).await?;
    let names = [Identifier::Dns(settings.host.to_string())];
    let mut order = account.new_order(&NewOrder::new(&names)).await?;
    let proven = prove_name(&mut order, tls).await;
    tls.end_challenge();
    proven.map(|()| order)
}

/// Returns the stored account if the authority still knows it, and otherwise makes one.
async fn account(settings: &Settings, folder: &Folder, http: &Http) -> Result<Account, OrderError> {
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
                    "the certificate authority no longer knows the account: making a new one"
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

/// Lets the authority check that the name leads to this bridge, unless it remembers an earlier check.
async fn prove_name(order: &mut Order, tls: &Ordered) -> Result<(), OrderError> {
    let mut authorizations = order.authorizations();
    while let Some(authorization) = authorizations.next().await {
        let mut authorization = authorization?;
        if authorization.status != AuthorizationStatus::Pending {
            continue;
        }
        let challenge = authorization.challenge(ChallengeType::TlsAlpn01);
        let mut challenge = challenge.ok_or(OrderError::NoChallenge)?;
        tls.begin_challenge(challenge.key_authorization().digest().as_ref())
            .map_err(|error| OrderError::NoAnswer(error.to_string()))?;
        challenge.set_ready().await?;
    }
    if order.poll_ready(&POLLING).await? == OrderStatus::Ready {
        return Ok(());
    }
    // Some authorities give the reason only with the challenge.
    let mut authorizations = order.authorizations();
    while let Some(authorization) = authorizations.next().await {
        let mut authorization = authorization?;
        let challenges = &authorization.refresh().await?.challenges;
        if let Some(problem) = challenges.iter().find_map(|one| one.error.clone()) {
            return Err(Error::Api(problem).into());
        }
    }
    Err(OrderError::Invalid)
}

impl OrderError {
    /// Says what went wrong, and what to do. `listen` is the bridge's address.
    pub fn explain(&self, listen: SocketAddr) -> String {
        match self {
            OrderError::Acme(Error::Api(problem)) => {
                let detail = problem.detail.as_deref().unwrap_or(kind(problem));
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
        "rateLimited" => "That is one of its rate limits",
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
