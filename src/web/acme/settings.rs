//! The operator's settings for the certificate: the host name and the certificate authority.

use std::fmt;
use std::net::IpAddr;
use std::path::PathBuf;
use std::str::FromStr;

use chat_protocol::public_url::PublicUrl;
use url::{Host, Url};

const LETS_ENCRYPT: &str = "https://acme-v02.api.letsencrypt.org/directory";

/// Maximum bytes between two dots of a host name, by RFC 1035.
const LABEL_BYTES_MAX: usize = 63;

/// Top-level domains that are reserved for private networks and examples, or commonly used for them.
const PRIVATE_DOMAINS: &str = "arpa corp example home internal invalid lan local localhost test";

#[derive(Debug)]
pub struct Settings {
    pub host: HostName,
    /// The certificate has these too: this machine's own name, and the chat's former names.
    pub other_hosts: Vec<HostName>,
    /// Whether to redirect from port 80, if the bridge has port 443.
    pub redirects: bool,
    pub directory: Directory,
    pub email: Option<String>,
    /// Where accounts and certificates are kept.
    pub folder: PathBuf,
}

/// A host name as certificates have it: in lower case and ASCII, without a dot at the end.
#[derive(Clone, Debug)]
pub struct HostName {
    name: String,
    url: PublicUrl,
}

#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum BadHostName {
    #[error("give the host name alone, such as chat.example.org, without https:// or a path")]
    Url,
    #[error("give the host name without a port; the certificate authority always asks at port 443")]
    Port,
    #[error("give the one name that people open; a wildcard certificate needs --tls-cert")]
    Wildcard,
    #[error(
        "give a host name that points to this address; a certificate for an IP address needs --tls-cert"
    )]
    Address,
    #[error("expected a host name such as chat.example.org")]
    Other,
}

/// The URL at which a certificate authority lists its ACME services.
#[derive(Clone, Debug)]
pub struct Directory(Url);

#[derive(Debug, thiserror::Error)]
#[error("expected an https URL such as https://ca.example.org/acme/directory")]
pub struct BadDirectory;

impl HostName {
    pub(super) fn as_str(&self) -> &str {
        &self.name
    }

    /// Returns `https://HOST/`.
    pub fn url(&self) -> &PublicUrl {
        &self.url
    }

    /// Returns false for a name that the public DNS cannot have.
    pub fn may_be_public(&self) -> bool {
        let top = self.name.rsplit_once('.').map(|(_, top)| top);
        top.is_some_and(|top| !PRIVATE_DOMAINS.split(' ').any(|private| private == top))
    }
}

impl FromStr for HostName {
    type Err = BadHostName;

    fn from_str(text: &str) -> Result<HostName, BadHostName> {
        if text.trim_matches(['[', ']']).parse::<IpAddr>().is_ok() {
            return Err(BadHostName::Address);
        }
        for (mark, error) in [
            ('/', BadHostName::Url),
            (':', BadHostName::Port),
            ('*', BadHostName::Wildcard),
        ] {
            if text.contains(mark) {
                return Err(error);
            }
        }
        let Ok(Host::Domain(name)) = Host::parse(text) else {
            return Err(BadHostName::Other);
        };
        let name = name.strip_suffix('.').unwrap_or(&name).to_owned();
        let url = format!("https://{name}/").parse().ok();
        let url = url.filter(|_| name.split('.').all(is_label));
        let url = url.ok_or(BadHostName::Other)?;
        Ok(HostName { name, url })
    }
}

fn is_label(label: &str) -> bool {
    (1..=LABEL_BYTES_MAX).contains(&label.len())
        && label.trim_matches('-') == label
        && label.chars().all(|c| c.is_ascii_alphanumeric() || c == '-')
}

impl fmt::Display for HostName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.name)
    }
}

impl Directory {
    pub fn lets_encrypt() -> Directory {
        LETS_ENCRYPT.parse().expect("a fixed URL is valid")
    }

    pub(super) fn as_str(&self) -> &str {
        self.0.as_str()
    }

    pub(super) fn host(&self) -> &str {
        self.0.host_str().unwrap_or_default()
    }
}

impl FromStr for Directory {
    type Err = BadDirectory;

    fn from_str(text: &str) -> Result<Directory, BadDirectory> {
        let url = Url::parse(text).map_err(|_| BadDirectory)?;
        let has_login = !url.username().is_empty() || url.password().is_some();
        let is_valid = is_private(&url) && !has_login;
        is_valid.then_some(Directory(url)).ok_or(BadDirectory)
    }
}

/// Returns whether nobody can read or change requests to the URL on their way.
pub(super) fn is_private(url: &Url) -> bool {
    let is_loopback = match url.host() {
        Some(Host::Ipv4(address)) => address.is_loopback(),
        Some(Host::Ipv6(address)) => address.is_loopback(),
        name => name == Some(Host::Domain("localhost")),
    };
    url.scheme() == "https" || (url.scheme() == "http" && is_loopback)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_host_name_is_brought_into_the_form_of_certificates() {
        for (typed, name) in [
            ("Chat.Example.org.", "chat.example.org"),
            ("büro.example.org", "xn--bro-hoa.example.org"),
        ] {
            let host: HostName = typed.parse().unwrap();
            assert_eq!(host.as_str(), name);
            assert_eq!(host.url().to_string(), format!("https://{name}/"));
        }
    }

    #[test]
    fn what_is_no_host_name_is_refused_with_the_reason() {
        let long = format!("{}.org", "a".repeat(LABEL_BYTES_MAX + 1));
        for (typed, error) in [
            ("https://chat.example.org", BadHostName::Url),
            ("../chat", BadHostName::Url),
            ("chat.example.org:443", BadHostName::Port),
            ("*.example.org", BadHostName::Wildcard),
            ("192.0.2.1", BadHostName::Address),
            ("[2001:db8::1]", BadHostName::Address),
            ("", BadHostName::Other),
            ("..", BadHostName::Other),
            ("a.org,b.org", BadHostName::Other),
            ("my_chat.example.org", BadHostName::Other),
            ("-chat.example.org", BadHostName::Other),
            (&long, BadHostName::Other),
        ] {
            assert_eq!(typed.parse::<HostName>().unwrap_err(), error, "{typed}");
        }
    }

    #[test]
    fn a_directory_has_https_unless_it_is_on_this_machine() {
        for (typed, is_valid) in [
            ("https://ca.example.org/dir", true),
            ("http://127.0.0.1:14000/dir", true),
            ("http://ca.example.org/dir", false),
            ("https://me:word@ca.example.org/dir", false),
            ("ca.example.org/dir", false),
        ] {
            assert_eq!(typed.parse::<Directory>().is_ok(), is_valid, "{typed}");
        }
    }
}
