//! Sends one request to a checked address, directly or through a proxy.

use std::net::SocketAddr;
use std::time::{Duration, SystemTime};

use bytes::Bytes;
use chat_protocol::text::clean;
use http::header::{AUTHORIZATION, DATE, HOST, PROXY_AUTHORIZATION, RETRY_AFTER, USER_AGENT};
use http::{HeaderMap, HeaderValue, Request, Response, StatusCode};
use http_body_util::{BodyExt, Full, Limited};
use hyper::body::Incoming;
use hyper_util::rt::TokioIo;
use tokio::net::TcpStream;
use tokio::time::timeout;
use url::{Host, Position};

use super::destination::Destination;
use super::pool::{self, Connection, Route};
use super::proxy::{NoTunnel, Proxy};
use super::stream::{self, BoxError, Stream};
use crate::dial;

/// Maximum bytes that are kept of a refusal's body. Services name their reason first.
const REASON_BYTES_MAX: usize = 200;

/// Maximum bytes that [`send`] reads of a body, and how long they may take. Beyond that, it gives up the connection.
const SHORT_BYTES_MAX: usize = 16 * 1024;
const SHORT_WAIT: Duration = Duration::from_millis(250);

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
        .header(USER_AGENT, AGENT);
    match &destination.login {
        Some(login) => request.header(AUTHORIZATION, login),
        None => request,
    }
}

/// Sends the request. Does not follow redirects, because their targets have not been checked.
pub async fn send(destination: &Destination, request: Request<Bytes>) -> Result<Answer, BoxError> {
    let (response, lease) = exchange(destination, request).await?;
    let (head, mut body) = response.into_parts();
    let mut bytes = Vec::new();
    if timeout(SHORT_WAIT, read_short(&mut body, &mut bytes)).await == Ok(true) {
        lease.give_back();
    }
    bytes.truncate(if head.status.is_client_error() {
        REASON_BYTES_MAX
    } else {
        0
    });
    Ok(Answer {
        status: head.status,
        retry_after: retry_after(&head.headers, SystemTime::now()),
        reason: clean(String::from_utf8_lossy(&bytes).trim(), false),
    })
}

/// Returns whether the body has come to its end.
async fn read_short(body: &mut Incoming, bytes: &mut Vec<u8>) -> bool {
    while bytes.len() <= SHORT_BYTES_MAX {
        match body.frame().await {
            Some(Ok(frame)) => bytes.extend(frame.into_data().unwrap_or_default()),
            end => return end.is_none(),
        }
    }
    false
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
    let whole = async {
        let (response, lease) = exchange(&destination, request).await?;
        let (head, body) = response.into_parts();
        let body = Limited::new(body, FETCH_BYTES_MAX).collect().await?;
        lease.give_back();
        Ok(Response::from_parts(head, body.to_bytes()))
    };
    let too_late = |_| format!("no answer within {} seconds", FETCH_WAIT.as_secs());
    timeout(FETCH_WAIT, whole).await.map_err(too_late)?
}

/// A response whose body is still to come.
pub type Download = Response<Incoming>;

/// Asks for a body of any size. Does not follow redirects, and has no time limit.
pub async fn download(destination: &Destination, headers: HeaderMap) -> Result<Download, BoxError> {
    let url = &destination.url;
    let mut request = Request::get(&url[Position::BeforePath..Position::AfterQuery])
        .header(HOST, &url[Position::BeforeHost..Position::AfterPort])
        .header(USER_AGENT, AGENT)
        .body(Bytes::new())?;
    request.headers_mut().extend(headers);
    Ok(exchange(destination, request).await?.0)
}

/// A connection whose response is being read. Dropping it closes the connection.
struct Lease(Option<Route>, Connection);

impl Lease {
    fn give_back(self) {
        if let Lease(Some(route), connection) = self {
            pool::put(route, connection);
        }
    }
}

/// Checks the addresses, also if a connection is open, and sends the request.
async fn exchange(
    destination: &Destination,
    mut request: Request<Bytes>,
) -> Result<(Response<Incoming>, Lease), BoxError> {
    let proxy = Proxy::from_environment(destination)?;
    let host = if proxy.is_some() && destination.allows_all() {
        None
    } else {
        Some(destination.resolve().await?)
    };
    let addresses = host
        .as_ref()
        .map_or(Vec::new(), |host| host.addresses.clone());
    let mut route = Route {
        origin: destination.url.origin(),
        addresses: addresses.clone(),
    };
    route.addresses.sort_unstable();
    if let Some(mut connection) = pool::take(&route)
        && connection.ready().await.is_ok()
    {
        match connection
            .try_send_request(request.clone().map(Full::new))
            .await
        {
            Ok(response) => return Ok((response, Lease(Some(route), connection))),
            // The service has closed the connection. A new one takes the request, unless the service may have acted.
            Err(error) if error.message().is_some() || request.method().is_safe() => {}
            Err(error) => return Err(error.into_error().into()),
        }
    }
    let (stream, peer) = match proxy.filter(|proxy| proxy.can_reach(&addresses)) {
        None => connect(destination, &addresses)
            .await
            .map(|(stream, peer)| (stream, Some(peer)))?,
        Some(proxy) => {
            let first = addresses.first().copied();
            (
                connect_by_proxy(destination, proxy, addresses, &mut request).await?,
                first,
            )
        }
    };
    if let Some((host, peer)) = host.zip(peer) {
        host.worked(peer);
    }
    let (mut connection, driver) =
        hyper::client::conn::http1::handshake(TokioIo::new(stream)).await?;
    tokio::spawn(driver);
    // A request with a whole URL was adapted to a proxy, and the next one would not be.
    let route = request.uri().scheme().is_none().then_some(route);
    let response = connection.send_request(request.map(Full::new)).await?;
    Ok((response, Lease(route, connection)))
}

/// Races the addresses up to the end of the TLS handshake, so that a frozen server or a wrong certificate cannot win.
async fn connect(
    destination: &Destination,
    addresses: &[SocketAddr],
) -> Result<(Stream, SocketAddr), BoxError> {
    let mut attempts = Vec::new();
    for &peer in addresses {
        attempts.push(async move {
            let stream = Box::new(TcpStream::connect(peer).await?);
            Ok((secure(destination, stream).await?, peer))
        });
    }
    dial::first_success(attempts).await
}

async fn secure(destination: &Destination, stream: Stream) -> Result<Stream, BoxError> {
    match destination.url.scheme() {
        "http" => Ok(stream),
        _ => stream::encrypt(stream, destination.host()).await,
    }
}

/// Opens the connection for a request, and adapts the request if a proxy is to follow its URL. Without `addresses`, the
/// proxy looks the name up.
async fn connect_by_proxy(
    destination: &Destination,
    proxy: Proxy,
    mut addresses: Vec<SocketAddr>,
    request: &mut Request<Bytes>,
) -> Result<Stream, BoxError> {
    let url = &destination.url;
    let is_unchecked = addresses.is_empty();
    let is_plain = url.scheme() == "http";
    let is_name = matches!(url.host(), Some(Host::Domain(_)));
    // Many proxies open tunnels only to port 443, so they get the whole URL if it cannot mislead them.
    let stream = if is_plain && (is_unchecked || !is_name) {
        let host = &url[Position::BeforeHost..Position::AfterPort];
        without_tunnel(&proxy, host, request).await?
    } else if is_unchecked {
        let port = url.port_or_known_default().unwrap_or_default();
        let target = format!("{}:{port}", url.host_str().unwrap_or_default());
        proxy.tunnel(&target).await?
    } else {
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
    };
    secure(destination, stream).await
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
    use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
    use tokio::net::TcpListener;

    use super::*;

    #[tokio::test]
    async fn requests_share_a_connection_until_the_service_closes_it() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("http://{}/", listener.local_addr().unwrap());
        let destination = Destination::parse(&url, &["127.0.0.0/8".to_owned()]).unwrap();
        let service = async {
            for requests in [3, 1] {
                let mut lines = BufReader::new(listener.accept().await.unwrap().0).lines();
                for left in (0..requests).rev() {
                    while !lines.next_line().await.unwrap().unwrap().is_empty() {}
                    let then = if left == 0 { "close" } else { "keep-alive" };
                    let answer = format!(
                        "HTTP/1.1 200 OK\r\nConnection: {then}\r\nContent-Length: 2\r\n\r\nok"
                    );
                    lines.get_mut().write_all(answer.as_bytes()).await.unwrap();
                }
            }
        };
        let requests = async {
            for _ in 0..4 {
                let request = post(&destination).body(Bytes::new()).unwrap();
                assert_eq!(send(&destination, request).await.unwrap().status, 200);
            }
        };
        let both = async { tokio::join!(service, requests) };
        timeout(Duration::from_secs(30), both).await.unwrap();
    }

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
