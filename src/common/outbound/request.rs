//! Sends one request to a checked address, directly or through a proxy.

use std::net::SocketAddr;
use std::time::{Duration, SystemTime};

use bytes::Bytes;
use chat_protocol::text::clean;
use http::header::{
    AUTHORIZATION, CONNECTION, DATE, HOST, PROXY_AUTHORIZATION, RETRY_AFTER, USER_AGENT,
};
use http::{HeaderMap, HeaderValue, Request, Response, StatusCode};
use http_body_util::{BodyExt, Full, Limited};
use hyper::body::Incoming;
use hyper_util::rt::TokioIo;
use tokio::time::timeout;
use url::{Host, Position};

use super::destination::Destination;
use super::proxy::{NoTunnel, Proxy};
use super::stream::{self, BoxError, Stream};
use crate::dial;

/// Maximum bytes that are read of a refusal's body, and how long they may take. Services name their reason first.
const REASON_BYTES_MAX: usize = 200;
const REASON_WAIT: Duration = Duration::from_millis(250);

/// Maximum bytes of the body that [`fetch`] reads, and how long the whole request may take.
const FETCH_BYTES_MAX: usize = 1 << 20;
const FETCH_WAIT: Duration = Duration::from_secs(15);

const AGENT: &str = concat!("chat/", env!("CARGO_PKG_VERSION"));

pub struct Answer {
    pub status: StatusCode,
    /// The pause that the service asks for.
    pub retry_after: Option<Duration>,
    /// The beginning of the body, if the status is from 400 to 499.
    pub reason: String,
}

/// Begins a request with the headers that all have.
pub fn post(destination: &Destination) -> http::request::Builder {
    let url = &destination.url;
    let request = Request::post(&url[Position::BeforePath..Position::AfterQuery])
        .header(HOST, &url[Position::BeforeHost..Position::AfterPort])
        .header(USER_AGENT, AGENT)
        .header(CONNECTION, "close");
    match &destination.login {
        Some(login) => request.header(AUTHORIZATION, login),
        None => request,
    }
}

/// Sends the request. Does not follow redirects, because their targets have not been checked.
pub async fn send(
    destination: &Destination,
    mut request: Request<Bytes>,
) -> Result<Answer, BoxError> {
    let stream = connect(destination, &mut request).await?;
    exchange(stream, request, short_answer).await
}

async fn short_answer(response: Response<Incoming>) -> Result<Answer, BoxError> {
    let (head, body) = response.into_parts();
    let reason = match head.status.is_client_error() {
        true => timeout(REASON_WAIT, reason_in(body)).await.ok().flatten(),
        false => None,
    };
    Ok(Answer {
        status: head.status,
        retry_after: retry_after(&head.headers, SystemTime::now()),
        reason: reason.unwrap_or_default(),
    })
}

/// Sends a request that has a whole URL, and returns the whole response. It may go to any address, so the URL must be
/// that of a service which the operator has chosen. Does not follow redirects.
pub async fn fetch(mut request: Request<Bytes>) -> Result<Response<Bytes>, BoxError> {
    let anywhere = ["0.0.0.0/0".to_owned(), "::/0".to_owned()];
    let destination = Destination::parse(&request.uri().to_string(), &anywhere)?;
    let url = &destination.url;
    *request.uri_mut() = url[Position::BeforePath..Position::AfterQuery].parse()?;
    let headers = request.headers_mut();
    headers.insert(
        HOST,
        url[Position::BeforeHost..Position::AfterPort].parse()?,
    );
    headers.insert(USER_AGENT, HeaderValue::from_static(AGENT));
    headers.insert(CONNECTION, HeaderValue::from_static("close"));
    let whole = async {
        let stream = connect(&destination, &mut request).await?;
        exchange(stream, request, whole_response).await
    };
    let too_late = |_| format!("no answer within {} seconds", FETCH_WAIT.as_secs());
    timeout(FETCH_WAIT, whole).await.map_err(too_late)?
}

async fn whole_response(response: Response<Incoming>) -> Result<Response<Bytes>, BoxError> {
    let (head, body) = response.into_parts();
    let body = Limited::new(body, FETCH_BYTES_MAX).collect().await?;
    Ok(Response::from_parts(head, body.to_bytes()))
}

/// Opens the connection for a request, and adapts the request if a proxy is to follow its URL.
async fn connect(
    destination: &Destination,
    request: &mut Request<Bytes>,
) -> Result<Stream, BoxError> {
    let (url, proxy) = (&destination.url, Proxy::from_environment(destination)?);
    let is_unchecked = proxy.is_some() && destination.allows_all();
    let mut addresses = match is_unchecked {
        true => Vec::new(),
        false => destination.resolve().await?,
    };
    let is_plain = url.scheme() == "http";
    let is_name = matches!(url.host(), Some(Host::Domain(_)));
    let stream: Stream = match proxy.filter(|proxy| proxy.can_reach(&addresses)) {
        None => Box::new(dial::connect(&addresses[..]).await?),
        // Many proxies open tunnels only to port 443, so they get the whole URL if it cannot mislead them.
        Some(proxy) if is_plain && (is_unchecked || !is_name) => {
            let host = &url[Position::BeforeHost..Position::AfterPort];
            without_tunnel(&proxy, host, request).await?
        }
        Some(proxy) if is_unchecked => {
            let port = url.port_or_known_default().unwrap_or_default();
            let target = format!("{}:{port}", url.host_str().unwrap_or_default());
            proxy.tunnel(&target).await?
        }
        Some(proxy) => {
            // The proxy tries one address at a time, and many proxies have no IPv6.
            addresses.sort_by_key(SocketAddr::is_ipv6);
            let is_not_offered = |error: &BoxError| {
                let answer = error.downcast_ref::<NoTunnel>();
                answer.is_some_and(NoTunnel::is_not_offered)
            };
            // The tunnel comes first, because without one a proxy replaces the header `Host` by the URL's address.
            match (proxy.tunnel_to_any(&addresses).await, addresses.first()) {
                (Err(error), Some(address)) if is_plain && is_not_offered(&error) => {
                    without_tunnel(&proxy, &address.to_string(), request).await?
                }
                (tunnel, _) => tunnel?,
            }
        }
    };
    if is_plain {
        return Ok(stream);
    }
    stream::encrypt(stream, destination.host()).await
}

/// Connects to the proxy, and gives the request a whole URL with this host and port, which the proxy then follows.
async fn without_tunnel(
    proxy: &Proxy,
    host: &str,
    request: &mut Request<Bytes>,
) -> Result<Stream, BoxError> {
    *request.uri_mut() = format!("http://{host}{}", request.uri()).parse()?;
    if let Some(login) = proxy.login() {
        let headers = request.headers_mut();
        headers.insert(PROXY_AUTHORIZATION, login.clone());
    }
    proxy.connect().await
}

/// Sends the request, and keeps the connection going while `read` takes the response.
async fn exchange<T, F: Future<Output = Result<T, BoxError>>>(
    stream: Stream,
    request: Request<Bytes>,
    read: fn(Response<Incoming>) -> F,
) -> Result<T, BoxError> {
    let (mut sender, connection) =
        hyper::client::conn::http1::handshake(TokioIo::new(stream)).await?;
    let mut answer =
        std::pin::pin!(async { read(sender.send_request(request.map(Full::new)).await?).await });
    tokio::select! {
        answer = &mut answer => answer,
        // The connection has ended. It may have delivered the answer just before.
        _ = connection => answer.await,
    }
}

async fn reason_in(mut body: Incoming) -> Option<String> {
    let first = body.frame().await?.ok()?.into_data().ok()?;
    let text = String::from_utf8_lossy(&first[..first.len().min(REASON_BYTES_MAX)]);
    Some(clean(text.trim(), false))
}

/// Reads the header `Retry-After`, which has seconds or a date. A date counts from the answer's own `Date`, because the
/// receiver's clock may be wrong.
pub fn retry_after(headers: &HeaderMap, now: SystemTime) -> Option<Duration> {
    let asked = headers.get(RETRY_AFTER)?.to_str().ok()?.trim();
    if let Ok(seconds) = asked.parse() {
        return Some(Duration::from_secs(seconds));
    }
    let sent = headers.get(DATE).and_then(|date| date.to_str().ok());
    let sent = sent.and_then(|date| httpdate::parse_http_date(date).ok());
    let until = httpdate::parse_http_date(asked).ok()?;
    until.duration_since(sent.unwrap_or(now)).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn retry_after_has_seconds_or_a_date_in_any_of_its_three_forms() {
        let now = httpdate::parse_http_date("Sun, 01 Nov 2026 08:00:00 GMT").unwrap();
        let wrong_clock = Some("Sun, 01 Nov 2026 08:09:00 GMT");
        for (asked, sent, seconds) in [
            ("900", None, Some(900)),
            ("Sun, 01 Nov 2026 08:10:00 GMT", None, Some(600)),
            ("Sunday, 01-Nov-26 08:10:00 GMT", None, Some(600)),
            ("Sun Nov  1 08:10:00 2026", wrong_clock, Some(60)),
            ("Sun, 01 Nov 2026 07:00:00 GMT", None, None),
            ("soon", None, None),
        ] {
            let mut headers = HeaderMap::new();
            headers.insert(RETRY_AFTER, asked.parse().unwrap());
            if let Some(sent) = sent {
                headers.insert(DATE, sent.parse().unwrap());
            }
            let pause = retry_after(&headers, now);
            assert_eq!(pause, seconds.map(Duration::from_secs), "{asked}");
        }
    }
}
