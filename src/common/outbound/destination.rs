//! Decides which addresses a node's requests may reach. A host name can be made to point anywhere, so without this
//! check its owner could direct a node's requests at services that are reachable only from the node's machine.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::sync::LazyLock;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use ipnet::IpNet;
use percent_encoding::percent_decode_str;
use url::Url;

use crate::resolver::{self, Resolved};

/// Networks that are not on the public internet: the special-purpose ranges of IANA, multicast, and the IPv6 ranges that
/// embed IPv4 addresses.
static NOT_PUBLIC: LazyLock<Vec<IpNet>> = LazyLock::new(|| {
    "0.0.0.0/8 10.0.0.0/8 100.64.0.0/10 127.0.0.0/8 169.254.0.0/16 172.16.0.0/12 192.0.0.0/24 192.0.2.0/24 \
     192.168.0.0/16 198.18.0.0/15 198.51.100.0/24 203.0.113.0/24 224.0.0.0/3 \
     ::/3 2001::/23 2001:db8::/32 2002::/16 4000::/2 8000::/1"
        .split_whitespace()
        .map(|network| network.parse().expect("a network in CIDR notation"))
        .collect()
});

/// A URL, and the private networks that the operator has allowed for it.
pub struct Destination {
    /// The URL without its user and password.
    pub url: Url,
    /// The value of the header `Authorization`, if the URL had a user or a password.
    pub login: Option<String>,
    allowed: Vec<IpNet>,
    /// False if only the allowed networks may be reached.
    may_be_public: bool,
}

#[derive(Debug, thiserror::Error)]
pub enum DestinationError {
    #[error(
        "expected a URL that begins with http:// or https://; in a password, write / as %2F, ? as %3F and # as %23"
    )]
    NoHttpUrl,
    #[error("{0} is neither an IP address nor a network such as 10.0.0.0/8")]
    NoNetwork(String),
    #[error("cannot find the host {0}: {1}")]
    UnknownHost(String, std::io::Error),
    #[error("{0} is private, or an address of this machine; if you mean it, add --allow {0}")]
    NotAllowed(IpAddr),
}

impl Destination {
    /// Parses a URL that the operator has chosen.
    pub fn parse(url: &str, allow: &[String]) -> Result<Destination, DestinationError> {
        let allowed = allow.iter().map(|network| parse_network(network));
        let mut destination = Destination::new(url, Vec::new())?;
        destination.allowed = allowed.collect::<Result<_, _>>()?;
        Ok(destination)
    }

    /// Parses a URL that a member has chosen. Outside the `allowed` networks, it must be https on port 443, so that
    /// nobody can use a node to speak to other kinds of servers.
    pub fn of_member(url: &str, allowed: &[IpNet]) -> Result<Destination, DestinationError> {
        let mut destination = Destination::new(url, allowed.to_vec())?;
        let url = &destination.url;
        destination.may_be_public = url.scheme() == "https" && url.port().is_none();
        Ok(destination)
    }

    fn new(url: &str, allowed: Vec<IpNet>) -> Result<Destination, DestinationError> {
        let url = Url::parse(url).ok();
        let url = url.filter(|url| matches!(url.scheme(), "http" | "https"));
        let mut url = url.ok_or(DestinationError::NoHttpUrl)?;
        Ok(Destination {
            login: take_login(&mut url),
            url,
            allowed,
            may_be_public: true,
        })
    }

    /// Returns the host without the brackets of an IPv6 address.
    pub fn host(&self) -> &str {
        let host = self.url.host_str().unwrap_or_default();
        host.trim_matches(['[', ']'])
    }

    /// Returns whether the URL names the machine that uses it, and so a different one on each node.
    pub fn is_loopback(&self) -> bool {
        match self.host().parse() {
            Ok(address) => names_this_machine(address),
            Err(_) => self.host() == "localhost",
        }
    }

    /// Returns whether the operator has allowed every address, so that nobody needs to check where the name leads.
    pub fn allows_all(&self) -> bool {
        let everything = self.allowed.iter().filter(|net| net.prefix_len() == 0);
        let mut kinds = everything.map(|network| network.addr().is_ipv4());
        kinds.clone().any(|is_v4| is_v4) && kinds.any(|is_v4| !is_v4)
    }

    /// Returns the host's addresses that are allowed. Connect to these, and do not look the name up again, because it
    /// could have other addresses by then. While DNS fails, they are those that last worked, under the same rules.
    pub async fn resolve(&self) -> Result<Resolved, DestinationError> {
        let port = self.url.port_or_known_default().unwrap_or_default();
        let unknown = |error| DestinationError::UnknownHost(self.host().to_owned(), error);
        let mut found = resolver::resolve(self.host(), port)
            .await
            .map_err(unknown)?;
        if !self.may_use_remembered(&found.addresses) {
            found = found.wait_for_dns().await.map_err(unknown)?;
        }
        let own = own_addresses();
        let (allowed, refused): (Vec<SocketAddr>, Vec<SocketAddr>) = found
            .addresses
            .iter()
            .partition(|address| self.allows(address.ip(), &own));
        if allowed.is_empty() {
            let first = refused
                .first()
                .map_or(Ipv4Addr::UNSPECIFIED.into(), SocketAddr::ip);
            return Err(DestinationError::NotAllowed(first.to_canonical()));
        }
        found.addresses = allowed;
        Ok(found)
    }

    /// A public address may have passed to a stranger, which only a certificate would show.
    fn may_use_remembered(&self, addresses: &[SocketAddr]) -> bool {
        self.url.scheme() == "https" || !addresses.iter().any(|address| is_public(address.ip()))
    }

    fn allows(&self, address: IpAddr, own: &[IpAddr]) -> bool {
        let address = address.to_canonical();
        let is_in = |networks: &[IpNet]| networks.iter().any(|network| network.contains(&address));
        let is_public = is_public(address) && !own.contains(&address);
        is_in(&self.allowed) || (is_public && self.may_be_public)
    }
}

/// Parses a network such as `10.0.0.0/8`, or a single address.
pub fn parse_network(text: &str) -> Result<IpNet, DestinationError> {
    let network = text.parse();
    let network = network.or_else(|_| text.parse::<IpAddr>().map(IpNet::from));
    network.map_err(|_| DestinationError::NoNetwork(text.to_owned()))
}

pub fn is_public(address: IpAddr) -> bool {
    !NOT_PUBLIC
        .iter()
        .any(|network| network.contains(&address.to_canonical()))
}

/// Returns whether the address leads to whichever machine uses it.
pub fn names_this_machine(address: IpAddr) -> bool {
    let address = address.to_canonical();
    address.is_loopback() || address.is_unspecified()
}

/// Removes the user and the password from the URL, and returns them in the form for Basic authentication.
fn take_login(url: &mut Url) -> Option<String> {
    let login = format!("{}:{}", url.username(), url.password().unwrap_or_default());
    url.set_password(None).and(url.set_username("")).ok()?;
    let bytes: Vec<u8> = percent_decode_str(&login).collect();
    (login != ":").then(|| format!("Basic {}", STANDARD.encode(bytes)))
}

/// Returns the addresses of this machine's network interfaces.
fn own_addresses() -> Vec<IpAddr> {
    let interfaces = nix::ifaddrs::getifaddrs().into_iter().flatten();
    let addresses = interfaces.filter_map(|interface| interface.address);
    addresses
        .filter_map(|address| {
            let v4 = address.as_sockaddr_in().map(|v4| IpAddr::from(v4.ip()));
            v4.or_else(|| address.as_sockaddr_in6().map(|v6| v6.ip().into()))
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    const OWN: &str = "9.9.9.9";

    fn allows(allow: &[&str], address: &str) -> bool {
        let allow: Vec<String> = allow.iter().map(ToString::to_string).collect();
        let destination = Destination::parse("https://hooks.example/", &allow).unwrap();
        destination.allows(address.parse().unwrap(), &[OWN.parse().unwrap()])
    }

    #[test]
    fn private_addresses_and_the_machines_own_need_the_operators_word() {
        let v4 = "0.0.0.0 127.0.0.2 10.1.2.3 172.31.0.1 192.168.1.1 169.254.0.1 100.64.0.1 255.255.255.255";
        let v6 = ":: ::1 ::ffff:10.1.2.3 64:ff9b::a01:203 2002:a01:203:: fd00::1 fe80::1 ff02::1";
        for address in v4.split(' ').chain(v6.split(' ')).chain([OWN]) {
            assert!(!allows(&[], address), "{address}");
        }
        for address in ["9.9.9.10", "172.32.0.1", "2620:fe::fe"] {
            assert!(allows(&[], address), "{address}");
        }
    }

    #[test]
    fn naming_one_network_allows_no_other() {
        assert!(allows(&["10.0.0.0/8"], "10.1.2.3") && allows(&[OWN], OWN));
        assert!(allows(&["10.1.2.3"], "::ffff:10.1.2.3"));
        assert!(!allows(&["10.0.0.0/8", "127.0.0.1"], "127.0.0.2"));
    }

    #[test]
    fn a_members_url_is_https_on_port_443_unless_its_network_is_allowed() {
        let allowed = [parse_network("10.0.0.0/8").unwrap()];
        for (url, address, is_allowed) in [
            ("https://push.example/a", "9.9.9.10", true),
            ("https://push.example:443/a", "2620:fe::fe", true),
            ("https://push.example:8443/a", "9.9.9.10", false),
            ("http://push.example/a", "9.9.9.10", false),
            ("http://push.example:443/a", "9.9.9.10", false),
            ("https://push.example/a", "192.168.1.1", false),
            ("https://push.example/a", "169.254.0.1", false),
            ("https://push.example/a", OWN, false),
            ("http://push.example:2586/a", "10.1.2.3", true),
        ] {
            let destination = Destination::of_member(url, &allowed).unwrap();
            let found = destination.allows(address.parse().unwrap(), &[OWN.parse().unwrap()]);
            assert_eq!(found, is_allowed, "{url} at {address}");
        }
    }

    #[test]
    fn a_remembered_public_address_needs_a_certificate() {
        for (url, address, may) in [
            ("https://push.example/", "9.9.9.10:443", true),
            ("http://push.example/", "9.9.9.10:80", false),
            ("http://push.example/", "10.1.2.3:80", true),
        ] {
            let destination = Destination::parse(url, &[]).unwrap();
            assert_eq!(
                destination.may_use_remembered(&[address.parse().unwrap()]),
                may,
                "{url} at {address}"
            );
        }
    }

    #[test]
    fn only_http_and_https_are_urls() {
        for url in ["hooks.example", "file:///etc/hosts", "me:pw@hooks.example"] {
            assert!(Destination::parse(url, &[]).is_err(), "{url}");
        }
    }

    #[test]
    fn a_login_leaves_the_url_and_is_decoded() {
        for (written, meant) in [("me:a%2Fb@c@", "me:a/b@c"), ("token@", "token:")] {
            let url = format!("https://{written}hooks.example/in");
            let destination = Destination::parse(&url, &[]).unwrap();
            assert_eq!(destination.url.as_str(), "https://hooks.example/in");
            let login = format!("Basic {}", STANDARD.encode(meant));
            assert_eq!(destination.login, Some(login));
        }
        let without = Destination::parse("https://hooks.example/a@b", &[]);
        assert_eq!(without.unwrap().login, None);
    }
}
