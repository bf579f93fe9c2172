//! The public URL of the web app, which a web bridge (`chat-web`) serves.

use std::fmt;
use std::str::FromStr;

use url::Url;

use crate::accounts::TicketCode;

/// Greatest length of a public URL in bytes. The QR code for a longer link would be too tall for a terminal.
const PUBLIC_URL_BYTES_MAX: usize = 200;

/// The public URL of the web app, such as `https://chat.example/`. It ends with a slash.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PublicUrl(Url);

/// The error for a string that is not a valid URL for the web app.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("expected the web app's URL, such as https://chat.example/ or http://10.0.0.1:8080/chat/")]
pub struct BadPublicUrl;

impl PublicUrl {
    /// Returns the URL's origin as browsers send it in the HTTP header `Origin`: the scheme, the host, and the port
    /// unless it is the default.
    pub fn origin(&self) -> String {
        self.0.origin().ascii_serialization()
    }

    /// Returns the link that opens the web app with this ticket. The ticket is in the URL's fragment, so the browser sends
    /// it to no server.
    pub fn link_to(&self, ticket: &TicketCode) -> String {
        format!("{self}#code={}", ticket.as_str())
    }

    /// Returns the webhook URL through which other tools can post messages as an app. An app is a script with its own
    /// name and token.
    pub fn hook(&self, token: &str) -> String {
        format!("{self}hook/{token}")
    }

    /// Chooses one of several URLs: https before http, then the alphabetically first. So all nodes choose the same URL,
    /// whatever the order in which they have learned them.
    pub fn choose(urls: impl IntoIterator<Item = PublicUrl>) -> Option<PublicUrl> {
        let urls = urls.into_iter();
        urls.min_by_key(|url| (url.0.scheme() != "https", url.to_string()))
    }

    /// Returns the host name or IP address.
    pub fn host(&self) -> &str {
        self.0.host_str().unwrap_or_default()
    }

    /// Returns whether the URL leads only to the machine on which somebody opens it.
    pub fn is_local(&self) -> bool {
        match self.0.host() {
            Some(url::Host::Domain(name)) => name == "localhost",
            Some(url::Host::Ipv4(address)) => address.is_loopback(),
            Some(url::Host::Ipv6(address)) => address.is_loopback(),
            None => false,
        }
    }
}

impl FromStr for PublicUrl {
    type Err = BadPublicUrl;

    /// Parses a URL that may have been copied from a browser's address bar. Drops the query and the fragment.
    fn from_str(text: &str) -> Result<PublicUrl, BadPublicUrl> {
        let mut url = Url::parse(text).map_err(|_| BadPublicUrl)?;
        url.set_query(None);
        url.set_fragment(None);
        // Without a trailing slash, a browser would resolve the web app's relative URLs against the parent path.
        if !url.path().ends_with('/') {
            url.set_path(&format!("{}/", url.path()));
        }
        let is_valid = matches!(url.scheme(), "http" | "https")
            && url.username().is_empty()
            && url.password().is_none()
            && url.as_str().len() <= PUBLIC_URL_BYTES_MAX;
        is_valid.then_some(PublicUrl(url)).ok_or(BadPublicUrl)
    }
}

impl fmt::Display for PublicUrl {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn url(text: &str) -> PublicUrl {
        text.parse().unwrap()
    }

    #[test]
    fn a_public_address_may_have_a_port_and_a_path() {
        for (typed, link, origin) in [
            (
                "https://chat.example",
                "https://chat.example/#code=K7QF2M4Z",
                "https://chat.example",
            ),
            (
                "https://Chat.Example:443/#/room/ops",
                "https://chat.example/#code=K7QF2M4Z",
                "https://chat.example",
            ),
            (
                "http://10.0.0.1:8080/team/chat",
                "http://10.0.0.1:8080/team/chat/#code=K7QF2M4Z",
                "http://10.0.0.1:8080",
            ),
        ] {
            let ticket = TicketCode::parse("K7QF2M4Z").unwrap();
            assert_eq!(url(typed).link_to(&ticket), link);
            assert_eq!(TicketCode::parse(link).unwrap(), ticket);
            assert_eq!(url(typed).origin(), origin);
        }
    }

    #[test]
    fn other_texts_are_no_public_address() {
        let longest = "x".repeat(PUBLIC_URL_BYTES_MAX - "https://a/".len() - 1);
        assert!(format!("https://a/{longest}/").parse::<PublicUrl>().is_ok());
        for bad in [
            "",
            "chat.example",
            "localhost:8080",
            "ftp://chat.example/",
            "https://",
            "https://alice:secret@chat.example/",
            "https://chat example/",
            &format!("https://a/{longest}x/"),
        ] {
            assert_eq!(bad.parse::<PublicUrl>(), Err(BadPublicUrl), "{bad}");
        }
    }

    #[test]
    fn the_choice_among_several_addresses_does_not_depend_on_their_order() {
        let mut urls = [
            "http://a.example/",
            "https://c.example/",
            "https://b.example/",
        ]
        .map(url);
        for _ in 0..urls.len() {
            urls.rotate_left(1);
            assert_eq!(
                PublicUrl::choose(urls.clone()),
                Some(url("https://b.example/"))
            );
        }
        assert_eq!(PublicUrl::choose([]), None);
    }
}
