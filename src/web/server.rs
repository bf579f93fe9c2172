//! Accepts connections to the web bridge's port, and serves HTTP on them.
//!
//! This replaces `axum::serve`, which has no deadline for headers, and retries without a pause when the process has
//! no free file descriptors.

mod lingering_close;

use std::convert::Infallible;
use std::net::IpAddr;
use std::sync::Arc;

use axum::Router;
use axum::response::{IntoResponse, Response};
use chat_common::listen::{self, CountedConnection};
use chat_common::spawn::SpawnBoxed;
use chat_protocol::ErrorCode;
use chat_protocol::limits::ADDRESS_WEB_CONNECTIONS_MAX;
use hyper::body::Incoming;
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper_util::rt::{TokioIo, TokioTimer};
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::Notify;
use tokio::time::timeout;
use tower::ServiceExt;
use tracing::Instrument;

use self::lingering_close::LingeringClose;
use super::app::App;
use super::base_path;
use super::http_error::HttpError;
use super::tls::Tls;
use super::trusted_proxies::{AddressSource, Caller};

/// Maximum number of bytes of a request's headers.
const HEADER_BYTES_MAX: usize = 32 * 1024;

/// Accepts connections until the web bridge stops.
pub async fn run(app: Arc<App>, listener: TcpListener, router: Router) {
    let vanished_after = app.tuning.vanished_after;
    listen::accept_for(listener, vanished_after, &app.stop, |stream, address| {
        let address = address.ip();
        let max = if app.proxies.trusts(address) {
            usize::MAX
        } else {
            connections_max(address)
        };
        let Some(counted) = app.open_per_address.enter(address, max) else {
            // Closes the connection without a response, because answering would use the resources that the limit
            // protects.
            app.proxy_warnings.connection_limit(address, max);
            return;
        };
        let app = Arc::clone(&app);
        let router = router.clone();
        let tasks = app.tasks.clone();
        let span = tracing::debug_span!("connection", %address);
        match app.tls.clone() {
            None => drop(tasks.spawn_boxed(serve(app, stream, router, counted).instrument(span))),
            Some(tls) => drop(
                tasks.spawn_boxed(serve_tls(app, tls, stream, router, counted).instrument(span)),
            ),
        }
    })
    .await;
}

/// Returns the maximum number of connections from this address. Behind a trusted proxy, a client's address may have that
/// many requests at the same time.
fn connections_max(address: IpAddr) -> usize {
    if address.to_canonical().is_loopback() {
        usize::MAX
    } else {
        ADDRESS_WEB_CONNECTIONS_MAX
    }
}

/// Serves a TLS connection. It counts towards the connection limit even during the handshake, because slow handshakes
/// cost as much as slow requests.
async fn serve_tls(
    app: Arc<App>,
    tls: Tls,
    stream: TcpStream,
    router: Router,
    counted: CountedConnection,
) {
    let accepted = tokio::select! {
        () = app.stop.cancelled() => return,
        accepted = tls.accept(stream, app.tuning.handshake) => accepted,
    };
    if let Some(stream) = accepted {
        serve(app, stream, router, counted).await;
    }
}

async fn serve<S>(app: Arc<App>, stream: S, router: Router, counted: CountedConnection)
where
    S: AsyncRead + AsyncWrite + Unpin + Send + 'static,
{
    let _open = app.counts.connection();
    let asked = Arc::new(Notify::new());
    let service = {
        let app = Arc::clone(&app);
        let asked = Arc::clone(&asked);
        let peer = counted.address;
        service_fn(move |request| {
            asked.notify_one();
            respond(Arc::clone(&app), router.clone(), peer, request)
        })
    };
    let stream = LingeringClose::new(stream, app.stop.clone());
    // The timeout for reading headers starts after the previous response, so it also limits the idle time of a
    // connection.
    let connection = http1::Builder::new()
        .timer(TokioTimer::new())
        .header_read_timeout(app.tuning.idle)
        .max_buf_size(HEADER_BYTES_MAX)
        .serve_connection(TokioIo::new(stream), service)
        .with_upgrades();
    let says_nothing = async {
        if timeout(app.tuning.first_request, asked.notified())
            .await
            .is_ok()
        {
            std::future::pending::<()>().await;
        }
    };
    let mut connection = std::pin::pin!(connection);
    let ended = tokio::select! {
        ended = connection.as_mut() => ended,
        () = says_nothing => return,
        () = app.abort.cancelled() => return,
        () = app.stop.cancelled() => {
            connection.as_mut().graceful_shutdown();
            tokio::select! {
                ended = connection => ended,
                () = app.abort.cancelled() => return,
            }
        }
    };
    if let Err(error) = ended {
        tracing::debug!(%error, "a connection ended early");
    }
    drop(counted);
}

async fn respond(
    app: Arc<App>,
    router: Router,
    peer: IpAddr,
    mut request: hyper::Request<Incoming>,
) -> Result<Response, Infallible> {
    match prepare_request(&app, peer, &mut request) {
        Ok(_counted) => router.oneshot(request).await,
        Err(refused) if request.uri().path().starts_with("/hook") => {
            Ok(refused.into_text_response())
        }
        Err(refused) => Ok(refused.into_response()),
    }
}

/// Identifies the caller, and removes the base path from the URI for all later handlers. A request through a trusted
/// proxy counts towards the per-address limit of the client behind the proxy, until the returned [`CountedConnection`]
/// is dropped.
fn prepare_request(
    app: &App,
    peer: IpAddr,
    request: &mut hyper::Request<Incoming>,
) -> Result<Option<CountedConnection>, HttpError> {
    let caller = app
        .proxies
        .identify_caller(peer, request.version(), request.headers());
    if let Some(uri) = base_path::internal_uri(app.base_path.as_ref(), request.uri()) {
        *request.uri_mut() = uri;
    }
    request.extensions_mut().insert(caller);
    match caller.address_source {
        AddressSource::Proxy => count_request(app, &caller).map(Some),
        AddressSource::Connection => Ok(None),
        AddressSource::Unknown => {
            if !app.proxies.trusts(peer) {
                app.proxy_warnings.untrusted_proxy(peer);
            }
            Ok(None)
        }
    }
}

fn count_request(app: &App, caller: &Caller) -> Result<CountedConnection, HttpError> {
    let max = connections_max(caller.address);
    app.open_per_address
        .enter(caller.address, max)
        .ok_or_else(|| {
            let message = format!("{max} requests at a time from one address at most");
            HttpError::new(ErrorCode::TooManyConnections, message)
        })
}

#[cfg(test)]
mod tests {
    use chat_common::listen::Counts;

    use super::*;

    #[test]
    fn an_address_has_a_limit_of_connections_and_this_machine_none() {
        let max = ADDRESS_WEB_CONNECTIONS_MAX;
        let more = ADDRESS_WEB_CONNECTIONS_MAX + 1;
        let open = |address: &str| {
            let counts = Counts::default();
            let address = address.parse().unwrap();
            let taken = (0..more).map(|_| counts.enter(address, connections_max(address)));
            let taken: Vec<Option<CountedConnection>> = taken.collect();
            taken.iter().flatten().count()
        };
        assert_eq!((open("10.0.0.1"), open("::ffff:10.0.0.1")), (max, max));
        assert_eq!((open("127.0.0.1"), open("::1")), (more, more));
        assert_eq!(open("::ffff:127.0.0.1"), more);
    }
}
