//! Sends browsers from port 80 to the web app at https.

use std::convert::Infallible;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use axum::response::IntoResponse;
use chat_common::listen;
use chat_common::spawn::SpawnBoxed;
use chat_protocol::limits::ADDRESS_WEB_CONNECTIONS_MAX;
use http::{Request, StatusCode};
use hyper::body::Incoming;
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper_util::rt::TokioIo;
use tokio::net::TcpListener;
use tokio::time::timeout;

use crate::app::App;
use crate::location_header::location;

/// How long a connection may last. It serves one request.
const CONNECTION_MAX: Duration = Duration::from_secs(10);

/// The least that hyper allows.
const HEADER_BYTES_MAX: usize = 8 * 1024;

/// Redirects to `origin` until the bridge stops. Returns at once if the address is not free.
pub(super) async fn run(app: &App, address: SocketAddr, origin: &str) {
    let listener = match TcpListener::bind(address).await {
        Ok(listener) => listener,
        Err(error) => {
            return tracing::info!("http:// links do not lead to the web app: {address}: {error}");
        }
    };
    let origin: Arc<str> = origin.into();
    listen::accept_for(listener, CONNECTION_MAX, &app.stop, |stream, from| {
        let Some(counted) = app
            .open_per_address
            .enter(from.ip(), ADDRESS_WEB_CONNECTIONS_MAX)
        else {
            return;
        };
        let origin = Arc::clone(&origin);
        // The target never depends on `Host`, so nobody can make it lead elsewhere.
        let redirect = service_fn(move |request: Request<Incoming>| {
            let target = request.uri().path_and_query().map(|target| target.as_str());
            let to = format!(
                "{origin}{}",
                target
                    .filter(|target| target.starts_with('/'))
                    .unwrap_or("/")
            );
            let answer = (StatusCode::PERMANENT_REDIRECT, location(&to));
            std::future::ready(Ok::<_, Infallible>(answer.into_response()))
        });
        let mut http = http1::Builder::new();
        http.keep_alive(false).max_buf_size(HEADER_BYTES_MAX);
        let serving = timeout(
            CONNECTION_MAX,
            http.serve_connection(TokioIo::new(stream), redirect),
        );
        let serving = app.stop.clone().run_until_cancelled_owned(serving);
        app.tasks
            .spawn_boxed(async move { drop((serving.await, counted)) });
    })
    .await;
}
