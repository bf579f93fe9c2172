//! Reaches a receiver through the proxy that `$HTTPS_PROXY` or `$HTTP_PROXY` names.
//!
//! A proxy that gets a host name looks it up itself, and may find a private address. So the node gives the proxy the
//! address that it has checked.

use std::net::SocketAddr;

use http::{HeaderValue, StatusCode, Uri};
use hyper_util::client::proxy::matcher::{Intercept, Matcher};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use url::Position;

use super::destination::{Destination, names_this_machine};
use super::stream::{self, BoxError, Stream};
use crate::{dial, resolver};

/// Maximum bytes of the proxy's answer to `CONNECT`.
const ANSWER_BYTES_MAX: usize = 16 * 1024;

pub struct Proxy(Intercept);

/// The proxy's answer to `CONNECT`, if it opens no tunnel.
#[derive(Debug, thiserror::Error)]
#[error("the proxy {proxy} answers {status} to CONNECT {target}")]
pub struct NoTunnel {
    proxy: String,
    status: StatusCode,
    target: String,
}

impl NoTunnel {
    /// Returns whether the proxy offers no such tunnels, as opposed to having failed to reach the target.
    pub fn is_not_offered(&self) -> bool {
        matches!(
            self.status,
            StatusCode::FORBIDDEN | StatusCode::METHOD_NOT_ALLOWED | StatusCode::NOT_IMPLEMENTED
        )
    }
}

impl Proxy {
    /// Returns the proxy for the destination.
    ///
    /// # Errors
    /// If the variable names no proxy that the node can use.
    pub fn from_environment(destination: &Destination) -> Result<Option<Proxy>, String> {
        Proxy::find(destination, |name| std::env::var(name).ok())
    }

    fn find(
        destination: &Destination,
        variable: impl Fn(&str) -> Option<String>,
    ) -> Result<Option<Proxy>, String> {
        let either_case = |name: &str| {
            let values = [variable(name), variable(&name.to_lowercase())];
            let mut values = values.into_iter().flatten();
            values.find(|value| !value.trim().is_empty())
        };
        let url = &destination.url;
        let name = format!("{}_PROXY", url.scheme().to_uppercase());
        let Some(value) = either_case(&name) else {
            return Ok(None);
        };
        let origin = url[..Position::AfterPort].parse::<Uri>();
        let origin = origin.map_err(|error| error.to_string())?;
        let except = |hosts: &str| {
            let rules = Matcher::builder().all(value.trim()).no(hosts);
            rules.build_lossy().intercept(&origin)
        };
        let exceptions = either_case("NO_PROXY").unwrap_or_default();
        let proxy = except("").map(Proxy);
        // With `*`, not even a malformed value is an error.
        if exceptions.trim() == "*" || (proxy.is_some() && except(&exceptions).is_none()) {
            return Ok(None);
        }
        // The message leaves out the value, which may contain a password.
        let proxy = proxy.filter(|proxy| proxy.port().is_some());
        let proxy = proxy.ok_or_else(|| {
            format!(
                "the node's ${name} is not a URL such as http://USER:PASSWORD@proxy.example:3128"
            )
        })?;
        Ok((proxy.is_local() || !destination.is_loopback()).then_some(proxy))
    }

    /// Returns false if a loopback address would lead to the proxy's machine, and not to the node's.
    pub fn can_reach(&self, addresses: &[SocketAddr]) -> bool {
        self.is_local()
            || !addresses
                .iter()
                .any(|address| names_this_machine(address.ip()))
    }

    fn is_local(&self) -> bool {
        dial::is_loopback(&self.address())
    }

    /// Returns the value of the header `Proxy-Authorization`.
    pub fn login(&self) -> Option<&HeaderValue> {
        self.0.basic_auth()
    }

    /// Connects to the proxy itself.
    pub async fn connect(&self) -> Result<Stream, BoxError> {
        let uri = self.0.uri();
        let address = self.address();
        let connecting = async {
            let host = resolver::resolve_address(&address).await?;
            let socket = dial::connect(&host.addresses[..]).await?;
            host.worked(socket.peer_addr()?);
            let stream: Stream = Box::new(socket);
            match uri.scheme_str() {
                Some("https") => stream::encrypt(stream, uri.host().unwrap_or_default()).await,
                _ => Ok(stream),
            }
        };
        let stream = connecting.await;
        Ok(stream.map_err(|error| format!("the proxy {address} cannot be reached: {error}"))?)
    }

    /// Opens a tunnel to the first address that the proxy reaches. The error is that of the first attempt.
    pub async fn tunnel_to_any(&self, addresses: &[SocketAddr]) -> Result<Stream, BoxError> {
        let mut first_error = None;
        for address in addresses {
            match self.tunnel(&address.to_string()).await {
                Ok(stream) => return Ok(stream),
                Err(error) => first_error = first_error.or(Some(error)),
            }
        }
        Err(first_error.unwrap_or_else(|| "the host has no address".into()))
    }

    /// Opens a tunnel to `HOST:PORT`.
    pub async fn tunnel(&self, target: &str) -> Result<Stream, BoxError> {
        let mut stream = self.connect().await?;
        let proxy = self.address();
        match self.ask_for_tunnel(&mut stream, target).await {
            Ok(status) if status.is_success() => Ok(stream),
            Ok(status) => Err(Box::new(NoTunnel {
                proxy,
                status,
                target: target.to_owned(),
            })),
            Err(error) => Err(format!("the proxy {proxy} opens no tunnel: {error}").into()),
        }
    }

    async fn ask_for_tunnel(
        &self,
        stream: &mut Stream,
        target: &str,
    ) -> Result<StatusCode, BoxError> {
        let mut request = format!("CONNECT {target} HTTP/1.1\r\nHost: {target}\r\n");
        if let Some(login) = self.login() {
            request += &format!("Proxy-Authorization: {}\r\n", login.to_str()?);
        }
        stream.write_all((request + "\r\n").as_bytes()).await?;
        stream.flush().await?;
        // Reads single bytes, because all that follows the head belongs to the receiver.
        let mut head = Vec::new();
        while !head.ends_with(b"\n\r\n") && !head.ends_with(b"\n\n") {
            if head.len() == ANSWER_BYTES_MAX {
                return Err("its answer is too long".into());
            }
            head.push(stream.read_u8().await?);
        }
        let status = head.split(u8::is_ascii_whitespace).nth(1);
        Ok(StatusCode::from_bytes(status.unwrap_or_default())?)
    }

    /// Returns `HOST:PORT`, without the login.
    fn address(&self) -> String {
        let host = self.0.uri().host().unwrap_or_default();
        format!("{host}:{}", self.port().unwrap_or_default())
    }

    /// Returns `None` for a kind of proxy that the node does not speak, such as SOCKS.
    fn port(&self) -> Option<u16> {
        let default = match self.0.uri().scheme_str()? {
            "http" => 80,
            "https" => 443,
            _ => return None,
        };
        Some(self.0.uri().port_u16().unwrap_or(default))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the address of the proxy for `url`, in an environment such as `A=1 B=2`.
    fn proxy_for(url: &str, environment: &str) -> Result<Option<String>, String> {
        let variable = |name: &str| {
            let mut all = environment.split(' ');
            all.find_map(|entry| Some(entry.strip_prefix(name)?.strip_prefix('=')?.to_owned()))
        };
        let destination = Destination::parse(url, &[]).unwrap();
        Ok(Proxy::find(&destination, variable)?.map(|proxy| proxy.address()))
    }

    #[test]
    fn the_scheme_chooses_the_variable_and_no_proxy_makes_exceptions() {
        let both = "https_proxy=http://me:pw@a.example:3128/ HTTP_PROXY=b.example";
        for (url, no_proxy, proxy) in [
            ("https://ci.example/in", "", Some("a.example:3128")),
            ("http://ci.example", "other.example", Some("b.example:80")),
            ("https://ci.example", "localhost,.example", None),
            ("https://10.1.2.3", "10.0.0.0/8", None),
            ("https://10.1.2.3", "*", None),
        ] {
            let found = proxy_for(url, &format!("{both} no_proxy={no_proxy}")).unwrap();
            assert_eq!(found.as_deref(), proxy, "{url} {no_proxy}");
        }
    }

    #[test]
    fn a_loopback_address_never_goes_to_a_proxy_on_another_machine() {
        for url in ["http://127.0.0.1:81", "http://localhost", "http://[::1]"] {
            assert_eq!(proxy_for(url, "HTTP_PROXY=a.example:3128"), Ok(None));
        }
    }

    #[test]
    fn a_proxy_that_cannot_be_used_is_an_error_without_its_password() {
        for value in ["socks5://me:hunter2@a.example", "http://me:hunter2@[a"] {
            let error = proxy_for("https://ci.example", &format!("HTTPS_PROXY={value}"));
            let error = error.unwrap_err();
            assert!(error.contains("$HTTPS_PROXY") && !error.contains("hunter2"));
        }
    }
}
