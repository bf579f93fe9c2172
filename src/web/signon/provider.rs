//! The authorization code flow with PKCE: all requests to the OpenID Connect provider.

use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use base64::Engine;
use base64::engine::general_purpose::{STANDARD, URL_SAFE_NO_PAD};
use bytes::Bytes;
use chat_common::lock::lock;
use chat_common::outbound;
use http::header::{ACCEPT, AUTHORIZATION, CONTENT_TYPE, LOCATION};
use http::{Method, Request, Response, StatusCode};
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use ring::digest::{SHA256, digest};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use url::Url;

use super::claims::{ClaimSet, Claims, Rules};
use super::cookie::{Attempt, Prompt};
use super::discovery::{ClientLogin, Endpoints, Issuer};
use super::failure::Failure;
use super::id_token::{self, BadToken, Expected};
use super::keys::KeySet;
use super::trouble::Trouble;

/// A start asks the provider again after this time. So the web app can say that the provider is down, where the browser
/// would show only its own error.
const ENDPOINTS_FRESH: Duration = Duration::from_secs(10);

/// How long endpoints and keys are used at most. A key that the provider has withdrawn counts no longer than this.
const KEPT_MAX: Duration = Duration::from_secs(600);

/// The pause between two reloads of the keys for tokens with an unknown key.
const KEY_RELOAD_PAUSE: Duration = Duration::from_secs(60);

const REDIRECTS_MAX: usize = 3;

/// RFC 6749 wants the id and the secret form-encoded inside Basic authentication. Some providers do not decode them, so
/// all characters that may stay, stay: the secrets that providers generate then look the same either way.
const ENCODED: &AsciiSet = &NON_ALPHANUMERIC
    .remove(b'-')
    .remove(b'.')
    .remove(b'_')
    .remove(b'~');

/// The client that the operator has registered with the provider.
pub struct Client {
    pub issuer: Issuer,
    pub id: String,
    pub secret: String,
    /// The scopes beyond the usual three.
    pub scopes: Vec<String>,
    pub redirect_uri: String,
}

pub struct Provider {
    pub client: Client,
    endpoints: Cached<Endpoints>,
    keys: Cached<KeySet>,
    keys_reloaded: Cached<()>,
    pub(super) trouble: Trouble,
}

/// The query with which the provider sends the browser back.
#[derive(Default, Deserialize)]
pub struct Callback {
    pub state: Option<String>,
    code: Option<String>,
    iss: Option<String>,
    error: Option<String>,
    error_description: Option<String>,
}

#[derive(Deserialize)]
struct Tokens {
    id_token: String,
    access_token: String,
}

#[derive(Deserialize)]
struct OAuthError {
    error: String,
    error_description: Option<String>,
}

struct Cached<T>(Mutex<Option<(Instant, Arc<T>)>>);

impl Provider {
    /// Sends no request, so a bridge starts while its provider is down.
    pub fn new(client: Client) -> Provider {
        Provider {
            client,
            endpoints: Cached::empty(),
            keys: Cached::empty(),
            keys_reloaded: Cached::empty(),
            trouble: Trouble::default(),
        }
    }

    /// Returns the provider's page to which the browser goes.
    pub async fn authorization_url(&self, attempt: &Attempt) -> Result<Url, Failure> {
        let endpoints = self.endpoints(ENDPOINTS_FRESH).await?;
        let mut url = endpoints.authorization.clone();
        let prompt = attempt.prompt.map(|prompt| match prompt {
            Prompt::SelectAccount if endpoints.selects_accounts => ("prompt", "select_account"),
            Prompt::SelectAccount | Prompt::Login => ("prompt", "login"),
        });
        let mut scopes = vec!["openid", "profile", "email"];
        for scope in &self.client.scopes {
            if !scopes.contains(&scope.as_str()) {
                scopes.push(scope);
            }
        }
        let challenge = URL_SAFE_NO_PAD.encode(digest(&SHA256, attempt.verifier.as_bytes()));
        url.query_pairs_mut()
            .append_pair("response_type", "code")
            .append_pair("client_id", &self.client.id)
            .append_pair("redirect_uri", &self.client.redirect_uri)
            .append_pair("scope", &scopes.join(" "))
            .append_pair("state", &attempt.state)
            .append_pair("nonce", &attempt.nonce)
            .append_pair("code_challenge", &challenge)
            .append_pair("code_challenge_method", "S256")
            .extend_pairs(prompt);
        Ok(url)
    }

    /// Learns who has come back. The caller has compared `state`. The provider's tokens end here.
    pub async fn identify(
        &self,
        attempt: &Attempt,
        back: Callback,
        rules: &Rules,
    ) -> Result<Claims, Failure> {
        let endpoints = self.endpoints(KEPT_MAX).await?;
        let is_from_provider = match &back.iss {
            Some(issuer) => *issuer == endpoints.issuer,
            None => !endpoints.names_issuer,
        };
        if !is_from_provider {
            return Err(Failure::untrusted("the answer is from another issuer"));
        }
        if let Some(error) = back.error {
            let error = OAuthError {
                error,
                error_description: back.error_description,
            };
            return Err(Failure::declined(&error.text()));
        }
        let no_code = || Failure::untrusted("the provider's answer has no code");
        let code = back.code.ok_or_else(no_code)?;
        let tokens = self.redeem(&endpoints, &code, attempt).await?;
        let signed = self.verify(&endpoints, &tokens.id_token, attempt).await;
        self.trouble.token_checked(signed.as_ref().err());
        let signed = signed?;
        let Some(url) = &endpoints.userinfo else {
            return Ok(Claims(vec![signed]));
        };
        let bearer = format!("Bearer {}", tokens.access_token);
        let answer = fetch(url, Some(bearer), None).await;
        let more: ClaimSet = match answer
            .and_then(|answer| read_json(url, &without_signature(answer)))
        {
            Ok(more) => more,
            // The ID token alone proves who the person is. But a claim that it lacks must not count as empty: that
            // would turn people away, and demote administrators.
            Err(_) if rules.can_judge(&signed) => {
                tracing::warn!(
                    "the sign-on continues without userinfo, because the ID token has the claims for all rules"
                );
                return Ok(Claims(vec![signed]));
            }
            Err(failure) => return Err(failure),
        };
        if more.get("sub") != signed.get("sub") {
            let reason = "the provider's userinfo is about another person than its ID token";
            return Err(Failure::untrusted(reason));
        }
        Ok(Claims(vec![signed, more]))
    }

    async fn endpoints(&self, age_max: Duration) -> Result<Arc<Endpoints>, Failure> {
        if let Some(endpoints) = self.endpoints.get(age_max) {
            return Ok(endpoints);
        }
        let loaded = self.load_endpoints().await;
        self.trouble.reached(loaded.as_ref().err());
        loaded
    }

    /// Asks again whether the provider answers.
    pub(super) async fn probe(&self) {
        self.trouble
            .reached(self.load_endpoints().await.as_ref().err());
    }

    async fn load_endpoints(&self) -> Result<Arc<Endpoints>, Failure> {
        let issuer = &self.client.issuer;
        let url = self.client.issuer.document_url();
        let document = read_json(&url, &fetch(&url, None, None).await?)?;
        let endpoints = issuer.endpoints(&document).map_err(Failure::unavailable)?;
        Ok(self.endpoints.set(endpoints))
    }

    /// Some providers list both ways to show the secret, but accept only the one that is registered for the client.
    async fn redeem(
        &self,
        endpoints: &Endpoints,
        code: &str,
        attempt: &Attempt,
    ) -> Result<Tokens, Failure> {
        let mut said = String::new();
        for login in &endpoints.logins {
            let (authorization, form) = self.client.token_request(*login, code, attempt);
            let answer = fetch(&endpoints.token, authorization, Some(form)).await;
            self.trouble.reached(answer.as_ref().err());
            let answer = answer?;
            let error = OAuthError::of(&answer);
            let is_client_refused = answer.status() == StatusCode::UNAUTHORIZED
                || error.as_ref().is_some_and(OAuthError::blames_client);
            if !is_client_refused {
                return read_json(&endpoints.token, &answer);
            }
            if said.is_empty() {
                said = error.map_or_else(|| answer.status().to_string(), |error| error.text());
            }
        }
        let failure = Failure::unavailable(format!(
            "the provider rejects --oidc-client-id or the secret in --oidc-secret-file: {said}"
        ));
        self.trouble.client_refused(&failure);
        Err(failure)
    }

    async fn verify(
        &self,
        endpoints: &Endpoints,
        token: &str,
        attempt: &Attempt,
    ) -> Result<ClaimSet, Failure> {
        let check = |keys: &KeySet| {
            let expected = Expected {
                issuer: &endpoints.issuer,
                client_id: &self.client.id,
                nonce: &attempt.nonce,
                now: jsonwebtoken::get_current_timestamp(),
            };
            id_token::verify(token, keys, &expected)
        };
        let checked = match self.keys.get(KEPT_MAX).map(|keys| check(&keys)) {
            None => check(&*self.load_keys(endpoints).await?),
            Some(Err(BadToken::UnknownKey))
                if self.keys_reloaded.get(KEY_RELOAD_PAUSE).is_none() =>
            {
                let keys = self.load_keys(endpoints).await;
                self.keys_reloaded.set(());
                check(&*keys?)
            }
            Some(checked) => checked,
        };
        checked.map_err(|bad| Failure::untrusted(format!("the provider's ID token {bad}")))
    }

    async fn load_keys(&self, endpoints: &Endpoints) -> Result<Arc<KeySet>, Failure> {
        let document = read_json(&endpoints.keys, &fetch(&endpoints.keys, None, None).await?)?;
        Ok(self.keys.set(KeySet::new(&document)))
    }
}

impl Client {
    /// Returns the header `Authorization` and the form that redeem a code.
    fn token_request(
        &self,
        login: ClientLogin,
        code: &str,
        attempt: &Attempt,
    ) -> (Option<String>, String) {
        let mut form = form_urlencoded::Serializer::new(String::new());
        form.append_pair("grant_type", "authorization_code")
            .append_pair("code", code)
            .append_pair("redirect_uri", &self.redirect_uri)
            .append_pair("code_verifier", &attempt.verifier);
        match login {
            ClientLogin::Basic => {
                let [id, secret] =
                    [&self.id, &self.secret].map(|s| utf8_percent_encode(s, ENCODED));
                let basic = STANDARD.encode(format!("{id}:{secret}"));
                (Some(format!("Basic {basic}")), form.finish())
            }
            ClientLogin::Post => {
                form.append_pair("client_id", &self.id)
                    .append_pair("client_secret", &self.secret);
                (None, form.finish())
            }
        }
    }
}

impl Callback {
    /// Returns whether the provider may have refused the request for its `prompt`.
    pub fn refuses_prompt(&self) -> bool {
        matches!(
            self.error.as_deref(),
            Some("invalid_request" | "account_selection_required")
        )
    }
}

impl OAuthError {
    fn of(answer: &Response<Bytes>) -> Option<OAuthError> {
        serde_json::from_slice(answer.body()).ok()
    }

    fn blames_client(&self) -> bool {
        self.error == "invalid_client"
    }

    fn text(&self) -> String {
        match &self.error_description {
            Some(description) => format!("{} ({description})", self.error),
            None => self.error.clone(),
        }
    }
}

impl<T> Cached<T> {
    fn empty() -> Cached<T> {
        Cached(Mutex::new(None))
    }

    fn get(&self, age_max: Duration) -> Option<Arc<T>> {
        let (since, value) = lock(&self.0).clone()?;
        (since.elapsed() < age_max).then_some(value)
    }

    fn set(&self, value: T) -> Arc<T> {
        let value = Arc::new(value);
        *lock(&self.0) = Some((Instant::now(), Arc::clone(&value)));
        value
    }
}

/// Sends a `GET`, or a `POST` with the form. A `GET` follows redirects within its origin, which Nextcloud needs.
async fn fetch(
    url: &Url,
    authorization: Option<String>,
    form: Option<String>,
) -> Result<Response<Bytes>, Failure> {
    let mut at = url.clone();
    let mut answer = fetch_once(url, authorization.clone(), form.clone()).await?;
    for _ in 0..REDIRECTS_MAX {
        let location = answer
            .headers()
            .get(LOCATION)
            .filter(|_| answer.status().is_redirection() && form.is_none());
        match location.and_then(|header| at.join(header.to_str().ok()?).ok()) {
            Some(next) if next.origin() == url.origin() => at = next,
            Some(_) | None => break,
        }
        answer = fetch_once(&at, authorization.clone(), None).await?;
    }
    Ok(answer)
}

/// Takes the claims out of a signed userinfo. They count for as much as plain ones, which have come the same way.
fn without_signature(answer: Response<Bytes>) -> Response<Bytes> {
    let kind = answer.headers().get(CONTENT_TYPE);
    let is_signed = kind.is_some_and(|kind| kind.as_bytes().starts_with(b"application/jwt"));
    let payload = answer
        .body()
        .split(|byte| *byte == b'.')
        .nth(1)
        .filter(|_| is_signed);
    match payload.and_then(|payload| URL_SAFE_NO_PAD.decode(payload).ok()) {
        Some(claims) => answer.map(|_| claims.into()),
        None => answer,
    }
}

async fn fetch_once(
    url: &Url,
    authorization: Option<String>,
    form: Option<String>,
) -> Result<Response<Bytes>, Failure> {
    let mut request = Request::builder()
        .uri(url.as_str())
        .header(ACCEPT, "application/json");
    if let Some(authorization) = authorization {
        request = request.header(AUTHORIZATION, authorization);
    }
    if form.is_some() {
        request = request
            .method(Method::POST)
            .header(CONTENT_TYPE, "application/x-www-form-urlencoded");
    }
    let answer = match request.body(Bytes::from(form.unwrap_or_default())) {
        Ok(request) => outbound::fetch(request).await,
        Err(error) => Err(error.into()),
    };
    answer.map_err(|error| {
        let host = url.host_str().unwrap_or_default();
        Failure::unavailable(format!("the provider at {host} cannot be reached: {error}"))
    })
}

fn read_json<T: DeserializeOwned>(url: &Url, answer: &Response<Bytes>) -> Result<T, Failure> {
    let status = answer.status();
    if !status.is_success() {
        let said = OAuthError::of(answer).map_or_else(|| status.to_string(), |error| error.text());
        return Err(Failure::unavailable(format!("{url} answers {said}")));
    }
    serde_json::from_slice(answer.body()).map_err(|error| {
        // Other errors of the parser may quote a token.
        let text = error.to_string();
        let what = if text.starts_with("missing field") {
            text.split(" at line").next().unwrap_or_default()
        } else {
            "not the JSON of OpenID Connect"
        };
        Failure::unavailable(format!("the answer of {url} is not valid: {what}"))
    })
}
