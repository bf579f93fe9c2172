//! Serves files to the terminal client of an SSH session, which shows previews, and has a node copy forwarded files.

use std::net::IpAddr;
use std::sync::Arc;

use axum::extract::Request;
use axum::http::header;
use axum::middleware::map_request;
use axum::routing::get;
use axum::{Extension, Router};
use futures_util::future::BoxFuture;
use hyper::server::conn::http1;
use hyper_util::rt::TokioIo;
use hyper_util::service::TowerToHyperService;
use tokio::net::UnixStream;

use crate::Bridge;
use crate::trusted_proxies::{AddressSource, Caller};

impl Bridge {
    /// Returns a function that answers one request for `/files/…` on a connection, for the SSH client with this address.
    pub fn downloads_over_ssh(
        &self,
    ) -> impl Fn(UnixStream, IpAddr) -> BoxFuture<'static, ()> + use<> {
        let routes = Router::new().route("/files/{*path}", get(super::handle).put(super::handle));
        // The client's `Host` is not the web app's address, and must not get into the link to a copy.
        let routes = routes.layer(map_request(async |mut request: Request| {
            request.headers_mut().remove(header::HOST);
            request
        }));
        let routes = routes.with_state(Arc::clone(&self.app));
        move |stream, address| {
            let caller = Caller {
                address,
                address_source: AddressSource::Connection,
                is_first_hop: true,
                // SSH encrypts as https does.
                is_https: Some(true),
                from_https_page: false,
                asks_for_localhost: false,
                browser: None,
            };
            let service = TowerToHyperService::new(routes.clone().layer(Extension(caller)));
            let connection = http1::Builder::new()
                .keep_alive(false)
                .serve_connection(TokioIo::new(stream), service);
            Box::pin(async move {
                if let Err(error) = connection.await {
                    tracing::debug!(%error, "a download over SSH ended early");
                }
            })
        }
    }
}
