//! Parses addresses as people type them: without a port or a host, with spaces around them, copied from a browser,
//! or in full-width characters.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};

use unicode_normalization::UnicodeNormalization;
use url::Url;

/// The default port on which a node accepts clients.
const CLIENT_PORT: u16 = 9001;

/// The ports on which nodes usually accept clients. People put `http://` before any address, so such a URL with one of
/// these ports is read as a node's address. Any other URL points to a web bridge.
const NODE_PORTS: std::ops::Range<u16> = CLIENT_PORT..9100;

/// The default port for links between nodes.
pub(crate) const PEER_PORT: u16 = 9999;

/// Quotation marks that may remain around a value, for example from `docker --env-file`.
pub(super) const QUOTES: [char; 10] = ['"', '\'', '`', '“', '”', '„', '‘', '’', '«', '»'];

const PORT_RANGE: &str = "the port is a number from 1 to 65535";
const IPV6_BRACKETS: &str = "put an IPv6 address in brackets: [::1]:9001";

/// The parts of an address. At least one of them is set.
struct ParsedAddress {
    /// An IPv6 address keeps its brackets.
    host: Option<String>,
    port: Option<u16>,
}

/// Parses the address at which a node accepts clients, and returns `host:port`. A port alone means this machine.
pub(crate) fn address(typed: &str) -> Result<String, String> {
    connect_address(typed, CLIENT_PORT)
}

/// Parses the address of a node or of a web bridge. Returns `host:port` for a node, and a URL without a trailing slash
/// for a bridge.
pub(crate) fn node_or_bridge_address(typed: &str) -> Result<String, String> {
    let text = typed.trim().trim_matches(QUOTES);
    let scheme = text
        .split_once("://")
        .map(|(scheme, _)| scheme.to_ascii_lowercase());
    if !matches!(scheme.as_deref(), Some("http" | "https")) {
        return address(typed);
    }
    let mut url =
        Url::parse(text).map_err(|error| format!("that is not a valid address: {error}"))?;
    if url.scheme() == "http" && url.port().is_some_and(|port| NODE_PORTS.contains(&port)) {
        return address(typed);
    }
    url.set_query(None);
    url.set_fragment(None);
    Ok(url.as_str().trim_end_matches('/').to_owned())
}

/// Returns the address at which a node accepts other nodes, as `host:port`.
pub(crate) fn peer_address(typed: &str) -> Result<String, String> {
    connect_address(typed, PEER_PORT)
}

fn connect_address(typed: &str, usual: u16) -> Result<String, String> {
    let ParsedAddress { host, port } = parse(typed)?;
    let host = host.unwrap_or_else(|| Ipv4Addr::LOCALHOST.to_string());
    match port.unwrap_or(usual) {
        0 => Err(PORT_RANGE.to_owned()),
        port => Ok(format!("{host}:{port}")),
    }
}

/// Parses an address to listen on. Port 0 means any free port.
pub(crate) fn listen_address(typed: &str) -> Result<SocketAddr, String> {
    let ParsedAddress { host, port } = parse(typed)?;
    let Some(host) = host else {
        let port = port.unwrap_or_default();
        // Refuses `:9001` as ambiguous: many programs take it for all network interfaces, but the user may mean only
        // loopback. A wrong guess could expose the port to other machines.
        if typed.contains([':', '：']) {
            return Err(format!(
                "write 127.0.0.1:{port} for this machine only, or 0.0.0.0:{port} for all networks"
            ));
        }
        return Ok(SocketAddr::new(Ipv4Addr::LOCALHOST.into(), port));
    };
    let ip: IpAddr = match host.as_str() {
        "localhost" => Ipv4Addr::LOCALHOST.into(),
        "*" => Ipv4Addr::UNSPECIFIED.into(),
        host => host.trim_matches(['[', ']']).parse().map_err(|_| {
            "expected an IP address of this machine with a port, such as 127.0.0.1:9001 or, for all networks, \
             0.0.0.0:9001"
        })?,
    };
    let port = port.ok_or_else(|| format!("the port is missing: write {host}:PORT"))?;
    Ok(SocketAddr::new(ip, port))
}

/// Splits a text into addresses at commas, semicolons and spaces. A port may follow its host after a space, as in
/// `telnet host 9001`.
pub(super) fn split_addresses(typed: &str) -> Vec<String> {
    let mut addresses: Vec<String> = Vec::new();
    let plain: String = typed.nfkc().collect();
    let separates = |c: char| matches!(c, ',' | ';' | '、') || c.is_whitespace();
    for part in plain.split(separates).filter(|part| !part.is_empty()) {
        match addresses.last_mut() {
            Some(host) if is_port(part) && !is_port(host) && !has_port(host) => {
                *host = format!("{}:{part}", host.trim_end_matches(':'));
            }
            _ => addresses.push(part.to_owned()),
        }
    }
    addresses
}

fn is_port(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

fn has_port(text: &str) -> bool {
    text.rsplit_once(':').is_some_and(|(_, port)| is_port(port))
}

fn parse(typed: &str) -> Result<ParsedAddress, String> {
    // NFKC turns full-width letters into plain ones and a no-break space into a space.
    let plain: String = typed.nfkc().collect::<String>().replace('。', ".");
    let surrounds = |c: char| {
        c.is_whitespace()
            || c.is_control()
            || QUOTES.contains(&c)
            || matches!(c, ',' | ';' | '\u{feff}')
    };
    let plain = plain.trim_matches(surrounds);
    let bare = plain.split_once("://").map_or(plain, |(_, rest)| rest);
    let bare = bare.split(['/', '?']).next().unwrap_or_default();
    if bare.is_empty() {
        return Err(
            "the address is empty: it has the form host:port, such as 127.0.0.1:9001".to_owned(),
        );
    }
    if is_port(bare) {
        return Ok(ParsedAddress {
            host: None,
            port: Some(port(bare)?),
        });
    }
    let (host, port_text) = match bare.strip_prefix('[') {
        Some(rest) => {
            let (ip, after) = rest.split_once(']').ok_or(IPV6_BRACKETS)?;
            // A link-local address may end with a zone, such as `%eth0`, which `Ipv6Addr` cannot parse.
            ip.split('%')
                .next()
                .and_then(|ip| ip.parse::<Ipv6Addr>().ok())
                .ok_or_else(|| format!("{ip} is not an IPv6 address"))?;
            (format!("[{ip}]"), after.strip_prefix(':'))
        }
        None if bare.matches(':').count() > 1 => return Err(IPV6_BRACKETS.to_owned()),
        None => match bare.split_once(':') {
            Some((host, port)) => (
                host.trim_end().to_ascii_lowercase(),
                Some(port.trim_start()),
            ),
            None => (bare.to_ascii_lowercase(), None),
        },
    };
    let port = port_text.map(port).transpose()?;
    if host.is_empty() {
        return Ok(ParsedAddress { host: None, port });
    }
    if let Some(wrong) = host.chars().find(|c| !is_host_char(*c)) {
        return Err(match wrong {
            c if c.is_whitespace() => {
                "an address cannot contain spaces: it has the form host:port".to_owned()
            }
            '@' => "an address cannot contain a user name: it has the form host:port".to_owned(),
            c => format!("a host has no {c:?} in its name"),
        });
    }
    Ok(ParsedAddress {
        host: Some(host),
        port,
    })
}

/// Accepts the letters of all writing systems, for internationalized host names.
fn is_host_char(c: char) -> bool {
    c.is_alphanumeric() || matches!(c, '.' | '-' | '_' | '*' | '[' | ']' | ':' | '%')
}

fn port(text: &str) -> Result<u16, String> {
    text.parse().map_err(|_| PORT_RANGE.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn node_addresses_are_accepted_in_common_spellings() {
        for (typed, expected) in [
            ("node-2.example:9002", "node-2.example:9002"),
            ("[::1]:9001", "[::1]:9001"),
            ("[::1]", "[::1]:9001"),
            ("[fe80::1%2]:9002", "[fe80::1%2]:9002"),
            ("chat.example", "chat.example:9001"),
            ("9002", "127.0.0.1:9002"),
            (":9002", "127.0.0.1:9002"),
            (" 10.0.0.1:9003\r", "10.0.0.1:9003"),
            ("10.0.0.1: 9003", "10.0.0.1:9003"),
            ("\"10.0.0.1:9003\"", "10.0.0.1:9003"),
            ("10.0.0.1\u{a0}", "10.0.0.1:9001"),
            ("127.0.0.1：9002", "127.0.0.1:9002"),
            ("１０。０。０。１：９００２", "10.0.0.1:9002"),
            ("LocalHost:9001", "localhost:9001"),
            ("tcp://chat.example:9002/", "chat.example:9002"),
            ("http://localhost:9001/#/room/ops", "localhost:9001"),
            ("büro.example", "büro.example:9001"),
        ] {
            assert_eq!(address(typed).as_deref(), Ok(expected), "{typed}");
        }
        assert_eq!(peer_address("10.0.0.1").as_deref(), Ok("10.0.0.1:9999"));
    }

    #[test]
    fn an_invalid_address_is_refused_with_the_reason() {
        for (typed, why) in [
            ("", "empty"),
            ("http://", "empty"),
            ("two words", "cannot contain spaces"),
            ("host:", "from 1 to 65535"),
            ("host:0", "from 1 to 65535"),
            ("host:70000", "from 1 to 65535"),
            ("99999", "from 1 to 65535"),
            ("::1", "brackets"),
            ("::1:9001", "brackets"),
            ("[::1", "brackets"),
            ("[host]:1", "not an IPv6 address"),
            ("alice@host", "cannot contain a user name"),
            ("a\\b", "no '\\\\'"),
        ] {
            let wrong = address(typed).unwrap_err();
            assert!(wrong.contains(why), "{typed}: {wrong}");
        }
    }

    #[test]
    fn listen_addresses_are_accepted_in_common_spellings() {
        for (typed, expected) in [
            ("127.0.0.1:0", "127.0.0.1:0"),
            ("localhost:9001", "127.0.0.1:9001"),
            ("9001", "127.0.0.1:9001"),
            ("*:9001", "0.0.0.0:9001"),
            ("[::]:9001", "[::]:9001"),
            ("http://10.0.0.1:8080/", "10.0.0.1:8080"),
        ] {
            assert_eq!(
                listen_address(typed),
                Ok(expected.parse().unwrap()),
                "{typed}"
            );
        }
        for (typed, why) in [
            (":9001", "0.0.0.0:9001 for all networks"),
            ("10.0.0.1", "the port is missing: write 10.0.0.1:PORT"),
            (
                "node.example:9001",
                "expected an IP address of this machine",
            ),
        ] {
            let wrong = listen_address(typed).unwrap_err();
            assert!(wrong.contains(why), "{typed}: {wrong}");
        }
    }

    #[test]
    fn address_lists_may_be_separated_by_commas_spaces_or_semicolons() {
        for (typed, expected) in [
            ("a:1, b:2,", &["a:1", "b:2"][..]),
            ("a:1 b:2;c:3", &["a:1", "b:2", "c:3"]),
            ("a:1，b:2", &["a:1", "b:2"]),
            ("10.0.0.1 9002", &["10.0.0.1:9002"]),
            ("9001 9002", &["9001", "9002"]),
            (" ", &[]),
        ] {
            assert_eq!(split_addresses(typed), expected, "{typed}");
        }
    }
}
