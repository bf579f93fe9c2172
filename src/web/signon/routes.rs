//! The steps of a sign-on: `/signon/start`, the provider's page, `/signon/callback`, the web app at `#signon`, and
//! `/signon/finish`. No URL has a token, or words that the web app shows: a link could put any words there.

use std::sync::Arc;

use axum::body::Body;
use axum::extract::{Query, RawQuery, State};
use axum::http::{HeaderMap, Response, StatusCode, Uri, header};
use axum::response::{AppendHeaders, IntoResponse};
use axum::routing::{get, post};
use axum::{Extension, Router};
use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use chat_common::lock::lock;
use chat_protocol::ErrorCode;
use chat_protocol::bridge::asks::{self, SignOnAnswer, SignOnChoice};
use jsonwebtoken::get_current_timestamp as now;
use serde_json::{Map, Value, json};

use super::claims::{Claims, Person};
use super::cookie::{Attempt, Prompt, Scheme, Stage};
use super::failure::Failure;
use super::provider::Callback;
use super::{SignOn, Source};
use crate::app::App;
use crate::body;
use crate::http_error::{HttpError, json_response};
use crate::trusted_proxies::{AddressSource, Caller};

/// The web app, as seen from `/signon/start` and `/signon/callback` below any path.
const WEB_APP: &str = "../#signon";

/// Maximum bytes of the body of `/signon/finish`: a name and a password, or a token.
const CHOICE_BYTES_MAX: usize = 8 * 1024;

/// Maximum sign-ons that other tabs of the browser have begun. Each adds to the cookie.
const OTHER_TABS_MAX: usize = 4;

type Answer = Result<Response<Body>, HttpError>;

/// One request of a sign-on.
struct Visit<'a> {
    app: &'a App,
    signon: &'a SignOn,
    caller: Caller,
    scheme: Scheme,
}

pub fn routes() -> Router<Arc<App>> {
    Router::new()
        .route("/signon", get(describe))
        .route("/signon/start", get(start))
        .route("/signon/callback", get(callback))
        .route("/signon/finish", post(finish))
}

/// Tells the web app the label, and where to start: the cookie must be set on the host to which the provider returns.
async fn describe(State(app): State<Arc<App>>, RawQuery(query): RawQuery) -> Answer {
    // Each sign-in page asks, and browsers log a 404 as an error.
    if app.signon.is_none() && query.as_deref() == Some("optional") {
        return Ok((
            StatusCode::NO_CONTENT,
            [(header::CACHE_CONTROL, "no-store")],
        )
            .into_response());
    }
    let settings = &app.signon.as_ref().ok_or_else(not_set_up)?.settings;
    let body = json!({"label": settings.label, "start": settings.start_url()});
    Ok(json_response(StatusCode::OK, body.to_string()))
}

async fn start(
    State(app): State<Arc<App>>,
    Extension(caller): Extension<Caller>,
    headers: HeaderMap,
) -> Answer {
    let visit = Visit::new(&app, caller)?;
    let provider = match &visit.signon.settings.source {
        Source::Provider(provider) => provider,
        Source::Proxy(proxy) => {
            let claims = visit.check_proxy().and_then(|()| proxy.identify(&headers));
            return visit.back_to_web_app(claims);
        }
    };
    if let Err(failure) = visit.count() {
        return visit.back_to_web_app(Err(failure));
    }
    let (prompt, mut earlier) = match visit.signon.cookies.open(visit.scheme, &headers, now()) {
        Some((_, Stage::Refused(prompt))) => (Some(prompt), Vec::new()),
        Some((_, Stage::Started(attempt))) => (attempt.prompt, attempt.into_all()),
        _ => (None, Vec::new()),
    };
    earlier.truncate(OTHER_TABS_MAX);
    let attempt = Attempt {
        prompt,
        earlier,
        state: random_text()?,
        nonce: random_text()?,
        verifier: random_text()?,
    };
    match provider.authorization_url(&attempt).await {
        Ok(url) => visit.redirect(url.as_str(), Some(Stage::Started(attempt))),
        Err(failure) => visit.back_to_web_app(Err(failure)),
    }
}

async fn callback(
    State(app): State<Arc<App>>,
    Extension(caller): Extension<Caller>,
    uri: Uri,
    headers: HeaderMap,
) -> Answer {
    let visit = Visit::new(&app, caller)?;
    // A repeated parameter makes the whole query count as empty.
    let back = Query::<Callback>::try_from_uri(&uri).map(|query| query.0);
    let back = back.unwrap_or_default();
    let attempts = match visit.signon.cookies.open(visit.scheme, &headers, now()) {
        Some((_, Stage::Started(attempt))) => attempt.into_all(),
        _ => Vec::new(),
    };
    let attempt = attempts
        .into_iter()
        .find(|attempt| back.state.as_ref() == Some(&attempt.state));
    match (&visit.signon.settings.source, attempt) {
        (_, Some(attempt))
            if attempt.prompt == Some(Prompt::SelectAccount) && back.refuses_prompt() =>
        {
            visit.redirect("start", Some(Stage::Refused(Prompt::Login)))
        }
        (Source::Provider(provider), Some(attempt)) => {
            let rules = &visit.signon.settings.rules;
            let claims = match visit.count() {
                Ok(()) => provider.identify(&attempt, back, rules).await,
                Err(failure) => Err(failure),
            };
            visit.back_to_web_app(claims)
        }
        // Any site can send a browser here. That reaches no provider, and does not spoil a sign-on that is under way.
        _ => visit.redirect(WEB_APP, None),
    }
}

async fn finish(
    State(app): State<Arc<App>>,
    Extension(caller): Extension<Caller>,
    headers: HeaderMap,
    body: Body,
) -> Answer {
    let visit = Visit::new(&app, caller)?;
    let choice = read_choice(&app, &headers, body).await?;
    let clear = [(header::SET_COOKIE, visit.scheme.clear_cookie())];
    let (id, person) = match visit.signon.cookies.open(visit.scheme, &headers, now()) {
        Some((id, Stage::Admitted(person))) => (id, person),
        Some((_, Stage::Failed(failure))) => {
            let cookie = if failure.is_of_account {
                visit.signon.cookies.seal(
                    visit.scheme,
                    &Stage::Refused(Prompt::SelectAccount),
                    random()?,
                    now(),
                )
            } else {
                visit.scheme.clear_cookie()
            };
            return Ok((
                [(header::SET_COOKIE, cookie)],
                HttpError::new(failure.code, failure.message),
            )
                .into_response());
        }
        Some((_, Stage::Started(_) | Stage::Refused(_))) | None => return Err(not_started()),
    };
    if !lock(&visit.signon.used).take(id, now()) {
        return Err(not_started());
    }
    let answer = app.gateway.sign_on(visit.question(person, choice)).await;
    if let Ok(token @ SignOnAnswer::Token(_)) = &answer {
        return Ok((clear, json_response(StatusCode::OK, token.encode())).into_response());
    }
    lock(&visit.signon.used).give_back(id);
    Ok(json_response(StatusCode::OK, answer?.encode()))
}

impl<'a> Visit<'a> {
    fn new(app: &'a App, caller: Caller) -> Result<Visit<'a>, HttpError> {
        let signon = app.signon.as_ref().ok_or_else(not_set_up)?;
        let is_https = match &signon.settings.public_url {
            Some(public_url) => public_url.origin().starts_with("https:"),
            None => caller.is_https.unwrap_or(app.tls.is_some()),
        };
        Ok(Visit {
            app,
            signon,
            caller,
            scheme: if is_https {
                Scheme::Https
            } else {
                Scheme::Http
            },
        })
    }

    fn check_proxy(&self) -> Result<(), Failure> {
        let address = self.caller.address;
        // Only a trusted proxy's report counts, and without a report the address is that of the connection.
        if self.caller.address_source == AddressSource::Proxy || self.app.proxies.trusts(address) {
            return Ok(());
        }
        let reason = format!("the request has come from {address}, which is not a --trusted-proxy");
        Err(Failure::untrusted(reason))
    }

    fn count(&self) -> Result<(), Failure> {
        let is_admitted = lock(&self.signon.requests).admit(self.caller.address, now());
        is_admitted.then_some(()).ok_or_else(Failure::too_many)
    }

    fn back_to_web_app(&self, claims: Result<Claims, Failure>) -> Answer {
        let person = claims.and_then(|claims| self.signon.settings.rules.admit(&claims));
        let stage = person.map_or_else(Stage::Failed, Stage::Admitted);
        self.redirect(WEB_APP, Some(stage))
    }

    fn redirect(&self, to: &str, stage: Option<Stage>) -> Answer {
        let cookies = &self.signon.cookies;
        let id = random()?;
        let cookie = stage.map(|stage| cookies.seal(self.scheme, &stage, id, now()));
        let cookie = AppendHeaders(cookie.map(|cookie| (header::SET_COOKIE, cookie)));
        let headers = [(header::LOCATION, to), (header::CACHE_CONTROL, "no-store")];
        Ok((StatusCode::SEE_OTHER, headers, cookie, ()).into_response())
    }

    fn question(&self, person: Person, choice: Option<SignOnChoice>) -> asks::SignOn {
        let settings = &self.signon.settings;
        asks::SignOn {
            issuer: settings.source.issuer().to_owned(),
            subject: person.subject,
            name: person.name,
            full_name: person.full_name,
            email: person.email,
            admin: person.admin,
            external: person.external,
            days: settings.days,
            url: settings.start_url(),
            choice,
            address: self.caller.address,
            secure: self.app.is_secure(&self.caller),
            device: self.caller.browser.map(|browser| browser.to_string()),
        }
    }
}

/// A choice must be JSON by its `Content-Type`. No other page can send that with the cookie, not even one that
/// `--origin` allows, so none can link the person to an account of its own.
async fn read_choice(
    app: &App,
    headers: &HeaderMap,
    body: Body,
) -> Result<Option<SignOnChoice>, HttpError> {
    let text = body::read(CHOICE_BYTES_MAX, headers, body, app.tuning.body).await?;
    let wrong = || {
        let message =
            r#"send application/json with {}, {"name"}, {"name","password"} or {"token"}"#;
        HttpError::new(ErrorCode::BadFrame, message)
    };
    let fields: Map<String, Value> = match text.trim() {
        "" => Map::new(),
        text => serde_json::from_str(text).map_err(|_| wrong())?,
    };
    if fields.is_empty() {
        return Ok(None);
    }
    let kind = headers.get(header::CONTENT_TYPE);
    let is_json = kind.is_some_and(|kind| kind.as_bytes().starts_with(b"application/json"));
    // A password that is no string would otherwise be overlooked, and a new member made.
    if !is_json || !fields.values().all(Value::is_string) {
        return Err(wrong());
    }
    serde_json::from_value(Value::Object(fields)).map_err(|_| wrong())
}

fn not_set_up() -> HttpError {
    HttpError::new(ErrorCode::BadFrame, "this chat has no single sign-on")
        .with_status(StatusCode::NOT_FOUND)
}

fn not_started() -> HttpError {
    let message = "this sign-in took too long, or did not begin in this browser. Try again; it needs cookies.";
    HttpError::new(ErrorCode::NotJoined, message)
}

/// Returns 256 random bits as 43 characters, which is what PKCE asks of a verifier.
fn random_text() -> Result<String, HttpError> {
    Ok(URL_SAFE_NO_PAD.encode(random::<32>()?))
}

fn random<const N: usize>() -> Result<[u8; N], HttpError> {
    let mut bytes = [0; N];
    getrandom::fill(&mut bytes).map_err(|error| {
        let message = format!("the bridge gets no random numbers: {error}");
        HttpError::new(ErrorCode::Internal, message)
    })?;
    Ok(bytes)
}
