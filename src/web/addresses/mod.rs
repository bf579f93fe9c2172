//! The chat's addresses beside the public one: the bridges' own names, which a browser tab uses while its bridge is silent,
//! and former public addresses.
//!
//! The web app gets the own names in its HTML, so they always agree with its security policy, also in a browser's copy.
//! `web/src/transport/bridges.ts` is the other side.
//!
//! Before each connection, the web app races `GET /bridge` at its own address and, 300 ms later, at the other names.
//! Another name wins only by signing the web app's nonce and its own configured origin. The HTML has the public key, and a
//! proof lasts a minute. Other names get no cookie, so the web app fetches files there with its token. An open tab asks
//! for the names after each new connection and every five minutes, and reloads at a safe moment if one is new.
//!
//! The bridge never signs an origin merely because a request names it.

pub mod challenge;
mod former;
mod proof;

use std::net::SocketAddr;
use std::sync::Arc;

use axum::body::Body;
use axum::extract::{Query, State};
use axum::http::{HeaderMap, HeaderValue, Response, StatusCode, Uri, header};
use chat_gateway::switchboard::LinkState;
use chat_protocol::cluster_secret::Secret;
use chat_protocol::public_url::PublicUrl;
use chat_protocol::{ErrorCode, Refusal};
use serde::Deserialize;
use serde_json::json;

pub use self::former::FormerAddresses;
use self::proof::ProofKey;
use super::app::App;
use super::http_error::{HttpError, json_response};
use super::origin_guard::is_origin;
use super::router::CONTENT_SECURITY_POLICY;

/// Marks the HTML of a bridge that may not know the other bridges. The browser then keeps the names that it has.
const NO_NODE_HEADER: &str = "chat-no-node";

/// The web app's nonce is a UUID, which has 36 bytes.
const NONCE_BYTES_MAX: usize = 64;

#[derive(Debug)]
pub struct Addresses {
    key: ProofKey,
    listen: SocketAddr,
    pub former: FormerAddresses,
}

#[derive(Deserialize)]
struct BridgeQuery {
    nonce: Option<String>,
}

impl Addresses {
    pub fn new(secret: &Secret, listen: SocketAddr, former: Vec<PublicUrl>) -> Addresses {
        Addresses {
            key: ProofKey::of(secret),
            listen,
            former: FormerAddresses(former),
        }
    }
}

/// Handles `GET /bridge?nonce=…`, with which the web app finds a bridge that has a node and belongs to its chat.
pub async fn describe(
    State(app): State<Arc<App>>,
    uri: Uri,
    headers: HeaderMap,
) -> Result<Response<Body>, HttpError> {
    let query = Query::<BridgeQuery>::try_from_uri(&uri).ok();
    let fits = |nonce: &String| nonce.len() <= NONCE_BYTES_MAX;
    let Some(query) = query.filter(|query| query.nonce.iter().all(fits)) else {
        let problem = format!("is one text of {NONCE_BYTES_MAX} bytes at most");
        return Err(Refusal::field("nonce", &problem).into());
    };
    if !matches!(*app.gateway.switchboard.link.borrow(), LinkState::Up { .. }) {
        let message = "this bridge reaches no node";
        return Err(HttpError::new(ErrorCode::Unavailable, message));
    }
    let fitness = app.gateway.switchboard.lock().fitness();
    let mut answer = json!({ "fitness": fitness });
    // The origin is never taken from the request, or a stranger could get the proof for any name here.
    let origin = app
        .cluster
        .own_origin()
        .filter(|_| is_own_name_checked(&app));
    if let (Some(origin), Some(nonce)) = (origin, &query.nonce) {
        answer["proof"] = app.addresses.key.prove(origin, nonce).into();
    }
    let public_url = app.gateway.public_url.borrow().clone();
    if let (Some(_), Some(public_url)) = (app.addresses.former.asked_at(&headers), public_url) {
        answer["moved_to"] = public_url.to_string().into();
    }
    Ok(json_response(StatusCode::OK, answer.to_string()))
}

/// A stranger who holds the name could pass the proof on. With `--https`, the authority checks that the name leads here.
fn is_own_name_checked(app: &App) -> bool {
    let ordered = app.tls.as_ref().and_then(|tls| tls.as_ordered());
    ordered.is_none_or(|ordered| {
        app.cluster
            .own_host()
            .is_some_and(|host| ordered.is_for(&host))
    })
}

/// Returns the web app's HTML, with the key and the names of the bridges if they have any.
pub fn web_app(app: &App, asked: &HeaderMap) -> Option<Response<Body>> {
    let mut origins = app.cluster.own_origins();
    // They go into a header and into HTML.
    origins.retain(|origin| is_origin(origin));
    let origins = origins.join(" ");
    let mut response = if origins.is_empty() {
        app.assets.get("/", asked)?
    } else {
        let bridges = format!("{} {origins}", app.addresses.key.public());
        let mut response = app.assets.index_with_bridges(&bridges)?;
        let policy = HeaderValue::try_from(policy_with(&origins)).ok()?;
        let headers = response.headers_mut();
        headers.insert(header::CONTENT_SECURITY_POLICY, policy);
        response
    };
    if app.cluster.alarms().is_none() {
        let headers = response.headers_mut();
        headers.insert(NO_NODE_HEADER, HeaderValue::from_static("true"));
    }
    Some(response)
}

/// Lets the web app connect to these origins and play the files that it has fetched there. It loads no code from them.
fn policy_with(origins: &str) -> String {
    let sockets = origins.replace("http://", "ws://");
    let sockets = sockets.replace("https://", "wss://");
    CONTENT_SECURITY_POLICY
        .replace("connect-src", &format!("connect-src {origins} {sockets}"))
        .replace("media-src", "media-src blob:")
}
