//! Checks the `Host` that a request names and the `Origin` of the page that sends it.
//!
//! A browser lets any page send requests to any address. An attacker can make a page's host name point to the web
//! bridge (DNS rebinding); the `Host` check blocks such pages. The `Origin` check blocks all other foreign pages. This
//! code does no I/O.

use std::net::{IpAddr, SocketAddr};

/// The hosts and origins that a web bridge accepts.
#[derive(Clone, Debug)]
pub struct OriginGuard {
    listen: IpAddr,
    /// Whether the web bridge itself speaks https. If so, an `http://` origin cannot belong to the web app that the web
    /// bridge serves.
    is_https: bool,
    origins: Vec<Origin>,
}

/// A page's origin, as browsers send it.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Origin {
    scheme: String,
    host: String,
    port: u16,
}

impl OriginGuard {
    /// Creates the guard of a web bridge that listens at `listen`.
    ///
    /// # Errors
    /// Returns the first invalid entry of `origins`. Valid entries look like `https://chat.example` or
    /// `https://chat.example:8443`, without a path.
    pub fn new(
        listen: SocketAddr,
        is_https: bool,
        origins: &[String],
    ) -> Result<OriginGuard, String> {
        let origins = origins
            .iter()
            .map(|text| Origin::parse(text).ok_or_else(|| text.clone()))
            .collect::<Result<_, _>>()?;
        Ok(OriginGuard {
            listen: listen.ip(),
            is_https,
            origins,
        })
    }

    /// Returns whether the web bridge answers requests for this `Host`. It accepts loopback names and addresses, its
    /// listen address and the hosts of allowed origins. If it listens on a non-loopback address, it also accepts any IP
    /// address as `Host`. That is safe because DNS rebinding needs a host name.
    pub fn allows_host(&self, host: &str) -> bool {
        let (name, _) = split_port(host);
        let name = name.trim_end_matches('.').to_ascii_lowercase();
        if self.origins.iter().any(|origin| origin.host == name) {
            return true;
        }
        if let Some(address) = parse_ip(&name) {
            let open = self.listen.is_unspecified() || !self.listen.is_loopback();
            return open || address.is_loopback() || address == self.listen;
        }
        name == "localhost" || name.ends_with(".localhost")
    }

    /// Returns whether a page of this origin may use the web bridge. `host` is the `Host` of the page's request. The
    /// web bridge accepts the origins that the operator has allowed, and its own web app, whose origin matches `host`.
    ///
    /// An `http://` origin counts as the web bridge's own web app only if browsers reach the web bridge over plain http.
    /// `is_https` is the browser's scheme as a trusted proxy has reported it; if it is `None`, the web bridge's own
    /// scheme applies. An `https://` origin can count as the web bridge's web app under either scheme, because a proxy may
    /// terminate TLS.
    pub fn allows_origin(&self, origin: &str, host: &str, is_https: Option<bool>) -> bool {
        let Some(origin) = Origin::parse(origin) else {
            return false;
        };
        let (name, port) = split_port(host);
        let own = (origin.scheme == "https" || !is_https.unwrap_or(self.is_https))
            && origin.host == name.to_ascii_lowercase()
            && origin.port == port.unwrap_or(if origin.scheme == "https" { 443 } else { 80 });
        own || self.origins.contains(&origin)
    }

    /// Returns whether the operator has allowed this origin explicitly, for example with `--origin`. Responses to such
    /// an origin get CORS headers, so that its pages can read them.
    pub fn is_allowlisted(&self, origin: &str) -> bool {
        Origin::parse(origin).is_some_and(|origin| self.origins.contains(&origin))
    }
}

impl Origin {
    fn parse(text: &str) -> Option<Origin> {
        let (scheme, rest) = text.split_once("://")?;
        let scheme = scheme.to_ascii_lowercase();
        let usual = match scheme.as_str() {
            "http" => 80,
            "https" => 443,
            _ => return None,
        };
        let rest = rest.strip_suffix('/').unwrap_or(rest);
        let (host, port) = split_port(rest);
        let ok =
            |c: char| c.is_ascii_alphanumeric() || matches!(c, '.' | '-' | '_' | ':' | '[' | ']');
        if host.is_empty() || !rest.chars().all(ok) || (port.is_none() && rest != host) {
            return None;
        }
        Some(Origin {
            scheme,
            host: host.to_ascii_lowercase(),
            port: port.unwrap_or(usual),
        })
    }
}

/// Returns whether the text is an origin, and so has no character that means something in HTML or in a header.
pub fn is_origin(text: &str) -> bool {
    Origin::parse(text).is_some()
}

/// Splits `host:port` or `[::1]:port`; the port is optional. An invalid port stays part of the host.
fn split_port(text: &str) -> (&str, Option<u16>) {
    match text.rsplit_once(':') {
        Some((host, port)) if !host.contains(':') || host.ends_with(']') => {
            match port
                .parse()
                .ok()
                .filter(|_| port.bytes().all(|b| b.is_ascii_digit()))
            {
                Some(port) => (host, Some(port)),
                None => (text, None),
            }
        }
        _ => (text, None),
    }
}

fn parse_ip(name: &str) -> Option<IpAddr> {
    let bare = name
        .strip_prefix('[')
        .and_then(|name| name.strip_suffix(']'));
    match bare {
        Some(six) => six.parse().ok().map(IpAddr::V6),
        None => name.parse().ok().map(IpAddr::V4),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn guard(listen: &str) -> OriginGuard {
        let origins = [
            "https://chat.example".to_owned(),
            "http://ops:8080".to_owned(),
        ];
        OriginGuard::new(listen.parse().unwrap(), false, &origins).unwrap()
    }

    #[test]
    fn behind_a_local_proxy_an_ip_address_can_be_an_allowed_host() {
        let origins = ["http://10.0.0.5".to_owned(), "https://[fd00::5]".to_owned()];
        let guard = OriginGuard::new("127.0.0.1:8080".parse().unwrap(), false, &origins).unwrap();
        assert!(guard.allows_host("10.0.0.5") && guard.allows_host("[fd00::5]"));
        assert!(!guard.allows_host("10.0.0.6") && !guard.allows_host("[fd00::6]:8080"));
    }

    #[test]
    fn an_https_bridge_refuses_requests_from_plain_http_pages() {
        let secure = OriginGuard::new("0.0.0.0:443".parse().unwrap(), true, &[]).unwrap();
        for (origin, host) in [
            ("https://10.0.0.5", "10.0.0.5"),
            ("https://10.0.0.5", "10.0.0.5:443"),
            ("https://10.0.0.5:443", "10.0.0.5"),
            ("https://10.0.0.5:8443", "10.0.0.5:8443"),
            ("https://[::1]", "[::1]"),
        ] {
            assert!(secure.allows_origin(origin, host, None), "{origin} {host}");
        }
        for (origin, host) in [
            ("http://10.0.0.5", "10.0.0.5"),
            ("http://10.0.0.5:443", "10.0.0.5:443"),
            ("https://10.0.0.5", "10.0.0.5:8443"),
            ("https://10.0.0.5:8443", "10.0.0.5"),
        ] {
            assert!(!secure.allows_origin(origin, host, None), "{origin} {host}");
        }
        let plain = guard("0.0.0.0:80");
        assert!(
            plain.allows_origin("https://10.0.0.5", "10.0.0.5", None),
            "a proxy's"
        );
        // A trusted proxy has reported the browser's scheme.
        let told = |origin: &str, https| plain.allows_origin(origin, "10.0.0.5", Some(https));
        assert!(told("https://10.0.0.5", true) && !told("http://10.0.0.5", true));
        assert!(told("http://10.0.0.5", false) && told("https://10.0.0.5", false));
        assert!(secure.allows_origin("http://10.0.0.5", "10.0.0.5", Some(false)));
    }

    #[test]
    fn requests_for_a_foreign_host_name_are_refused() {
        let local = guard("127.0.0.1:8080");
        for ours in [
            "localhost",
            "localhost:8080",
            "LOCALHOST.",
            "a.localhost:1",
            "127.0.0.1:8080",
            "127.0.0.2",
            "[::1]:8080",
            "chat.example",
            "Chat.Example:443",
            "ops:8080",
        ] {
            assert!(local.allows_host(ours), "{ours}");
        }
        for foreign in [
            "evil.example",
            "evil.example:8080",
            "127.0.0.1.evil.example",
            "10.0.0.1:8080",
            "",
            "localhost.evil.example",
            "[fe80::1]:8080",
            "127.0.0.1:8080:evil",
            "::1",
        ] {
            assert!(!local.allows_host(foreign), "{foreign}");
        }
        let open = guard("0.0.0.0:8080");
        assert!(open.allows_host("10.0.0.1:8080") && open.allows_host("[fe80::1]:8080"));
        assert!(!open.allows_host("evil.example"));
        let lan = guard("10.0.0.1:8080");
        assert!(lan.allows_host("10.0.0.1:8080") && lan.allows_host("127.0.0.1"));
    }

    #[test]
    fn only_the_bridges_own_web_app_and_allowed_origins_may_send_requests() {
        let guard = guard("127.0.0.1:8080");
        let host = "localhost:8080";
        for ours in [
            "http://localhost:8080",
            "HTTP://LOCALHOST:8080",
            "https://chat.example",
        ] {
            assert!(guard.allows_origin(ours, host, None), "{ours}");
        }
        for foreign in [
            "null",
            "",
            "http://localhost",
            "http://localhost:9999",
            "https://localhost",
            "http://evil.example",
            "http://chat.example",
            "https://chat.example:8443",
            "https://chat.example.evil",
            "http://localhost:8080@evil.example",
            "file://",
        ] {
            assert!(!guard.allows_origin(foreign, host, None), "{foreign}");
        }
        assert!(guard.allows_origin("http://localhost", "localhost:80", None));
        assert!(guard.allows_origin("https://127.0.0.1", "127.0.0.1", None));
        assert!(guard.is_allowlisted("https://chat.example"));
        assert!(!guard.is_allowlisted("http://localhost:8080"));
    }

    #[test]
    fn an_invalid_allowed_origin_is_reported() {
        let listen = "127.0.0.1:8080".parse().unwrap();
        for bad in [
            "chat.example",
            "https://chat.example/path",
            "ftp://x",
            "https://",
        ] {
            assert_eq!(
                OriginGuard::new(listen, false, &[bad.to_owned()]).unwrap_err(),
                bad
            );
        }
    }
}
