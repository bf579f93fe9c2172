//! Proves to terminals and scripts that the address which they have dialed belongs to this chat.

use std::net::{Ipv4Addr, SocketAddr};

use axum::http::{HeaderMap, HeaderValue};
use chat_common::starttls::address_proof::CHALLENGE_HEADER;
use chat_protocol::Refusal;

use super::{NONCE_BYTES_MAX, is_own_name_checked};
use crate::app::App;
use crate::trusted_proxies::{AddressSource, Caller};

/// Returns the proof, if the request has a challenge for one of this bridge's own addresses. A stranger who passes a
/// client's challenge on gets none, because it names the stranger's address.
pub async fn answer(
    app: &App,
    caller: &Caller,
    headers: &HeaderMap,
) -> Result<Option<HeaderValue>, Refusal> {
    let Some(challenge) = own_challenge(app, caller, headers) else {
        return Ok(None);
    };
    let proof = app.gateway.prove_address(challenge).await?;
    Ok(proof.and_then(|proof| proof.try_into().ok()))
}

fn own_challenge(app: &App, caller: &Caller, headers: &HeaderMap) -> Option<String> {
    let challenge = headers.get(CHALLENGE_HEADER)?.to_str().ok()?;
    let (address, nonce) = challenge.split_once(' ')?;
    let is_own = configured(app, caller)
        .iter()
        .any(|own| own.trim_end_matches('/') == address);
    (is_own && nonce.len() <= NONCE_BYTES_MAX).then(|| challenge.to_owned())
}

fn configured(app: &App, caller: &Caller) -> Vec<String> {
    let public = app
        .gateway
        .public_url
        .borrow()
        .clone()
        .filter(|url| !url.is_local());
    let path = match &public {
        Some(url) => url.to_string().replacen(&url.origin(), "", 1),
        None => app
            .base_path
            .as_ref()
            .map(ToString::to_string)
            .unwrap_or_default(),
    };
    let mut origins = Vec::from_iter(public.iter().map(|url| url.origin()));
    origins.extend(
        app.cluster
            .own_origin()
            .filter(|_| is_own_name_checked(app))
            .map(str::to_owned),
    );
    // Every machine has the loopback addresses. With a public address, a proxy may make a stranger look local.
    let is_local = caller.address.to_canonical().is_loopback()
        && caller.address_source == AddressSource::Connection
        && caller.asks_for_localhost;
    let listen = app.addresses.listen;
    let socket = if listen.ip().is_unspecified() {
        SocketAddr::from((Ipv4Addr::LOCALHOST, listen.port()))
    } else {
        listen
    };
    if is_local && public.is_none() && socket.ip().is_loopback() {
        let scheme = if app.tls.is_some() { "https" } else { "http" };
        origins.push(format!("{scheme}://{socket}"));
    }
    // Clients insist on the proof at an address that has given it before.
    let former = app
        .addresses
        .former
        .0
        .iter()
        .filter(|address| !address.is_local())
        .map(ToString::to_string);
    origins
        .into_iter()
        .map(|origin| origin + &path)
        .chain(former)
        .collect()
}
