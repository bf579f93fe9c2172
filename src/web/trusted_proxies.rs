//! Reads what trusted proxies report about a request: the client's address and the scheme. RFC 7239 defines
//! `Forwarded` for this; most proxies send `X-Forwarded-For` and `X-Forwarded-Proto`. This code does no I/O.
//!
//! Any client can send these headers, so they count only from a proxy that the operator has configured.

use std::net::{IpAddr, SocketAddr};

use axum::http::header::{self, HeaderName, HeaderValue};
use axum::http::uri::Authority;
use axum::http::{HeaderMap, Version};
use chat_gateway::browser_name::BrowserName;
use ipnet::IpNet;

const FORWARDED_FOR: HeaderName = HeaderName::from_static("x-forwarded-for");
const FORWARDED_PROTO: HeaderName = HeaderName::from_static("x-forwarded-proto");

/// Headers that show that a request has passed a proxy.
const PROXY_HEADERS: [HeaderName; 6] = [
    header::FORWARDED,
    FORWARDED_FOR,
    FORWARDED_PROTO,
    HeaderName::from_static("x-forwarded-host"),
    HeaderName::from_static("x-real-ip"),
    header::VIA,
];

/// The addresses of the proxies that the operator trusts to report a client's address and scheme.
#[derive(Clone, Debug, Default)]
pub struct TrustedProxies(Vec<IpNet>);

/// The client that sent a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Caller {
    /// The address of the browser or script if it is known, else that of the proxy that connected to the web bridge.
    pub address: IpAddr,
    pub address_source: AddressSource,
    /// Whether the address is the first in the chain of forwarders, and belongs to no known proxy.
    pub is_first_hop: bool,
    /// Whether the browser speaks https with the proxy, if the proxy reports it.
    pub is_https: Option<bool>,
    /// Whether `Origin` names an https page. The browser itself sets `Origin`, so the flag works even behind a proxy
    /// that adds no forwarding headers. The flag only decides whether the client may send passwords, so a client that
    /// forges the header endangers only its own password.
    pub from_https_page: bool,
    /// Whether `Host` names the client's own machine, for example as `localhost`. Plain http counts as secure only
    /// within one machine. A loopback address alone does not prove that the client is local: a program on the web
    /// bridge's machine may forward connections from other machines.
    pub asks_for_localhost: bool,
    pub browser: Option<BrowserName>,
}

impl Caller {
    /// Returns whether the caller's connection is secure, so that nobody can eavesdrop on it. `speaks_tls` tells
    /// whether the web bridge itself speaks https.
    pub fn is_secure(&self, speaks_tls: bool) -> bool {
        let is_direct = self.address_source == AddressSource::Connection;
        self.from_https_page
            || self.is_https == Some(true)
            || (is_direct
                && (speaks_tls || (self.address.is_loopback() && self.asks_for_localhost)))
    }
}

/// How the address of a [`Caller`] is known.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AddressSource {
    /// It is the peer address of the TCP connection.
    Connection,
    /// A trusted proxy reported it.
    Proxy,
    /// The client's address is unknown. The known address is that of a proxy, which many clients may share.
    Unknown,
}

impl TrustedProxies {
    /// Creates the list from addresses and networks.
    pub fn new(trusted: Vec<IpNet>) -> TrustedProxies {
        TrustedProxies(trusted)
    }

    /// Returns whether this address belongs to a trusted proxy.
    pub fn trusts(&self, address: IpAddr) -> bool {
        let address = address.to_canonical();
        self.0.iter().any(|network| network.contains(&address))
    }

    /// Returns the caller of a request that arrived on a connection from `peer`.
    pub fn identify_caller(&self, peer: IpAddr, version: Version, headers: &HeaderMap) -> Caller {
        let peer = peer.to_canonical();
        let origin = headers.get(header::ORIGIN).map(HeaderValue::as_bytes);
        let from_https_page = origin.is_some_and(|origin| origin.starts_with(b"https://"));
        let agent = headers.get(http::header::USER_AGENT);
        let browser = agent.and_then(|agent| BrowserName::of(agent.to_str().ok()?));
        let asks_for_localhost = asks_for_localhost(headers);
        if !self.trusts(peer) {
            // HTTP/1.0 also suggests a proxy: nginx uses it by default, often without any proxy header.
            let by_proxy = version < Version::HTTP_11
                || PROXY_HEADERS.iter().any(|name| headers.contains_key(name));
            return Caller {
                address: peer,
                address_source: if by_proxy {
                    AddressSource::Unknown
                } else {
                    AddressSource::Connection
                },
                is_first_hop: !by_proxy,
                is_https: None,
                from_https_page,
                asks_for_localhost,
                browser,
            };
        }
        let hops = hops(headers);
        let (address, told_by) = match self.nearest_untrusted(&hops) {
            Some(address) => (address, AddressSource::Proxy),
            None => (peer, AddressSource::Unknown),
        };
        Caller {
            address,
            address_source: told_by,
            is_first_hop: !self.trusts(address)
                && hops.iter().rposition(|hop| *hop == Some(address)) == Some(0),
            is_https: is_https(headers),
            from_https_page,
            asks_for_localhost,
            browser,
        }
    }

    /// Returns the client's address from the headers. Each proxy appends the address from which it got the request. So
    /// the client's address is the last one that belongs to no trusted proxy. The client may have forged all addresses
    /// before that one. If all addresses belong to trusted proxies, the first one counts.
    ///
    /// Returns `None` if no header names an address.
    fn nearest_untrusted(&self, hops: &[Option<IpAddr>]) -> Option<IpAddr> {
        let mut nearest = None;
        for hop in hops.iter().rev() {
            nearest = *hop;
            if !self.trusts(nearest?) {
                break;
            }
        }
        nearest
    }
}

/// If a request has both `X-Forwarded-For` and `Forwarded`, only `X-Forwarded-For` counts. Nearly all proxies write
/// `X-Forwarded-For`, but pass `Forwarded` through unchanged, so the client could forge it.
fn hops(headers: &HeaderMap) -> Vec<Option<IpAddr>> {
    let hops = header_entries(headers, &FORWARDED_FOR, |entry| Some(parse_address(entry)));
    if !hops.is_empty() {
        return hops;
    }
    header_entries(headers, &header::FORWARDED, |element| {
        parameter(element, "for").map(parse_address)
    })
}

/// Returns whether `Host` names the client's own machine.
fn asks_for_localhost(headers: &HeaderMap) -> bool {
    let host = headers
        .get(header::HOST)
        .and_then(|host| host.to_str().ok());
    let authority: Option<Authority> = host.and_then(|host| host.parse().ok());
    authority.is_some_and(|authority| {
        let name = authority.host().trim_matches(['[', ']']);
        let is_loopback = |address: IpAddr| address.is_loopback();
        name == "localhost" || name.ends_with(".localhost") || name.parse().is_ok_and(is_loopback)
    })
}

/// Returns whether the last proxy in the chain received the request over https. Returns `None` if the headers do not
/// report the scheme.
fn is_https(headers: &HeaderMap) -> Option<bool> {
    let told = header_entries(headers, &FORWARDED_PROTO, |entry| Some(entry.to_owned()));
    let told = told.into_iter().next_back().or_else(|| {
        let elements = header_entries(headers, &header::FORWARDED, |element| {
            parameter(element, "proto").map(str::to_owned)
        });
        elements.into_iter().next_back()
    })?;
    match told.to_ascii_lowercase().as_str() {
        "https" | "wss" => Some(true),
        "http" | "ws" => Some(false),
        _ => None,
    }
}

/// Returns the entries of a header that contains a list separated by commas, each parsed with `read`. The header may
/// occur several times.
fn header_entries<T>(
    headers: &HeaderMap,
    name: &HeaderName,
    read: impl Fn(&str) -> Option<T>,
) -> Vec<T> {
    let lines = headers.get_all(name).iter();
    lines
        .flat_map(|line| split_unquoted(line.to_str().unwrap_or("unreadable"), ','))
        .filter_map(read)
        .collect()
}

/// Returns the value of the parameter `name` from a text such as `for=…;proto=…`, without quotes.
fn parameter<'a>(element: &'a str, name: &str) -> Option<&'a str> {
    split_unquoted(element, ';').into_iter().find_map(|pair| {
        let (key, value) = pair.split_once('=')?;
        let has_name = key.trim().eq_ignore_ascii_case(name);
        has_name.then(|| value.trim().trim_matches('"'))
    })
}

/// Splits the text at each separator that is not within quotes. Leaves out empty parts.
fn split_unquoted(text: &str, at: char) -> Vec<&str> {
    let mut quoted = false;
    let parts = text.split(|c: char| {
        quoted ^= c == '"';
        c == at && !quoted
    });
    let parts = parts.map(str::trim);
    parts.filter(|part| !part.is_empty()).collect()
}

/// Parses an address as proxies write it; the port is optional. Returns `None` for `unknown` and for obfuscated
/// identifiers such as `_hidden`.
fn parse_address(text: &str) -> Option<IpAddr> {
    let with_port = || text.parse::<SocketAddr>().ok().map(|address| address.ip());
    let bare = text
        .strip_prefix('[')
        .and_then(|text| text.strip_suffix(']'));
    let address = bare.unwrap_or(text).parse().ok().or_else(with_port)?;
    Some(address.to_canonical())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn proxies(trusted: &[&str]) -> TrustedProxies {
        TrustedProxies::new(trusted.iter().map(|text| text.parse().unwrap()).collect())
    }

    fn headers(lines: &[(&'static str, &str)]) -> HeaderMap {
        let mut headers = HeaderMap::new();
        for (name, value) in lines {
            headers.append(*name, value.parse().unwrap());
        }
        headers
    }

    fn from(
        trusted: &[&str],
        peer: &str,
        lines: &[(&'static str, &str)],
    ) -> (String, AddressSource) {
        let caller = proxies(trusted).identify_caller(
            peer.parse().unwrap(),
            Version::HTTP_11,
            &headers(lines),
        );
        (caller.address.to_string(), caller.address_source)
    }

    #[test]
    fn the_callers_address_is_the_nearest_one_outside_the_trusted_proxies() {
        let trusted = ["10.0.0.0/8", "::1/128"];
        let cases: &[(&[(&'static str, &str)], &str)] = &[
            (&[("x-forwarded-for", "192.0.2.7")], "192.0.2.7"),
            // The client itself may have written the first entry, so it does not count.
            (
                &[("x-forwarded-for", "1.1.1.1, 192.0.2.7, 10.0.0.9")],
                "192.0.2.7",
            ),
            (
                &[
                    ("x-forwarded-for", "1.1.1.1"),
                    ("x-forwarded-for", "192.0.2.7"),
                ],
                "192.0.2.7",
            ),
            (&[("x-forwarded-for", "192.0.2.7:51234")], "192.0.2.7"),
            (&[("x-forwarded-for", "::ffff:192.0.2.7")], "192.0.2.7"),
            (&[("x-forwarded-for", "10.1.2.3, 10.0.0.9")], "10.1.2.3"),
            (
                &[("forwarded", "for=192.0.2.7;proto=https;by=10.0.0.2")],
                "192.0.2.7",
            ),
            (
                &[("forwarded", "for=1.1.1.1, For=\"[2001:db8::17]:4711\"")],
                "2001:db8::17",
            ),
            // With both headers, `x-forwarded-for` counts. The client or a second proxy may have written `forwarded`.
            (
                &[
                    ("forwarded", "for=192.0.2.8"),
                    ("x-forwarded-for", "192.0.2.7"),
                ],
                "192.0.2.7",
            ),
            (
                &[
                    ("forwarded", "for=_hidden"),
                    ("x-forwarded-for", "192.0.2.7"),
                ],
                "192.0.2.7",
            ),
        ];
        for (lines, expected) in cases {
            let told = from(&trusted, "10.0.0.2", lines);
            assert_eq!(
                told,
                ((*expected).to_owned(), AddressSource::Proxy),
                "{lines:?}"
            );
        }
        let mapped = from(
            &trusted,
            "::ffff:10.0.0.2",
            &[("x-forwarded-for", "192.0.2.7")],
        );
        assert_eq!(mapped.0, "192.0.2.7");
    }

    #[test]
    fn without_a_reliable_header_the_callers_address_is_the_proxys_own() {
        for lines in [
            &[][..],
            &[("x-forwarded-for", "unknown")],
            &[("x-forwarded-for", "192.0.2.7, what")],
            &[("forwarded", "for=_hidden")],
            // The client may have forged `Forwarded`, so the web bridge ignores it even if `X-Forwarded-For` is
            // unusable.
            &[
                ("forwarded", "for=192.0.2.8"),
                ("x-forwarded-for", "unknown"),
            ],
        ] {
            let told = from(&["10.0.0.2/32"], "10.0.0.2", lines);
            assert_eq!(
                told,
                ("10.0.0.2".to_owned(), AddressSource::Unknown),
                "{lines:?}"
            );
        }
    }

    #[test]
    fn forwarding_headers_from_untrusted_addresses_are_ignored() {
        let plain = from(&["10.0.0.2/32"], "192.0.2.1", &[("host", "chat")]);
        assert_eq!(plain, ("192.0.2.1".to_owned(), AddressSource::Connection));
        for name in [
            "x-forwarded-for",
            "forwarded",
            "via",
            "x-real-ip",
            "x-forwarded-proto",
        ] {
            let told = from(&["10.0.0.2/32"], "192.0.2.1", &[(name, "192.0.2.7")]);
            assert_eq!(
                told,
                ("192.0.2.1".to_owned(), AddressSource::Unknown),
                "{name}"
            );
        }
        let old =
            proxies(&[]).identify_caller([127, 0, 0, 1].into(), Version::HTTP_10, &headers(&[]));
        assert_eq!(old.address_source, AddressSource::Unknown);
    }

    #[test]
    fn only_clients_that_ask_for_localhost_are_on_this_machine() {
        let is_secure = |host: &str| {
            let headers = headers(&[("host", host)]);
            let here = [127, 0, 0, 1].into();
            let caller = proxies(&[]).identify_caller(here, Version::HTTP_11, &headers);
            caller.is_secure(false)
        };
        for host in [
            "localhost:8080",
            "chat.localhost",
            "127.0.0.1:8080",
            "[::1]:8080",
        ] {
            assert!(is_secure(host), "{host}");
        }
        for host in ["chat.example", "10.0.0.5:8080", "localhost.example"] {
            assert!(!is_secure(host), "{host}");
        }
    }

    #[test]
    fn a_trusted_proxy_reports_whether_the_browser_used_https() {
        let scheme = |peer: [u8; 4], lines: &[(&'static str, &str)]| {
            let headers = headers(lines);
            let caller =
                proxies(&["10.0.0.2/32"]).identify_caller(peer.into(), Version::HTTP_11, &headers);
            caller.is_https
        };
        let proxy = [10, 0, 0, 2];
        assert_eq!(scheme(proxy, &[("x-forwarded-proto", "https")]), Some(true));
        assert_eq!(scheme(proxy, &[("x-forwarded-proto", "HTTP")]), Some(false));
        assert_eq!(
            scheme(proxy, &[("forwarded", "for=x;proto=https")]),
            Some(true)
        );
        assert_eq!(scheme(proxy, &[]), None);
        assert_eq!(
            scheme([10, 0, 0, 3], &[("x-forwarded-proto", "https")]),
            None
        );
    }
}
