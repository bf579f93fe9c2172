//! The address of a NATS server, as the operator gives it.

use std::fmt;
use std::path::Path;
use std::str::FromStr;

use url::Url;

use super::credentials::NatsCredentials;

/// The port on which NATS servers accept clients by default.
const DEFAULT_PORT: u16 = 4222;

/// A NATS server: `nats://HOST:PORT`, or `tls://HOST:PORT` for TLS. `USER:PASSWORD@` or `TOKEN@` may stand before the
/// host. `Display` and `Debug` leave these credentials out.
#[derive(Clone, PartialEq, Eq)]
pub struct NatsServer {
    /// The URL without the credentials.
    address: String,
    pub(super) credentials: Option<NatsCredentials>,
}

impl FromStr for NatsServer {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<NatsServer, &'static str> {
        const EXPECTED: &str = "expected the URL of a NATS server, such as nats://10.0.0.5:4222; \
                                in a password, write / as %2F and # as %23";
        let url = if text.contains("://") {
            Url::parse(text)
        } else {
            Url::parse(&format!("nats://{text}"))
        };
        let url = url.map_err(|_| EXPECTED)?;
        if !matches!(url.scheme(), "nats" | "tls") {
            return Err("the URL of a NATS server begins with nats:// or tls://");
        }
        let has_more = url.path().len() > 1 || url.query().is_some() || url.fragment().is_some();
        let port = url.port().unwrap_or(DEFAULT_PORT);
        let host = url.host_str().filter(|_| !has_more && port != 0);
        let host = host.ok_or(EXPECTED)?;
        let credentials = match (url.username(), url.password()) {
            ("", None) => None,
            (token, None) => Some(NatsCredentials::Token(decode(token)?)),
            (user, Some(password)) => Some(NatsCredentials::Password {
                user: decode(user)?,
                password: decode(password)?,
            }),
        };
        Ok(NatsServer {
            address: format!("{}://{host}:{port}", url.scheme()),
            credentials,
        })
    }
}

fn decode(text: &str) -> Result<String, &'static str> {
    match percent_encoding::percent_decode_str(text).decode_utf8() {
        Ok(text) => Ok(text.into_owned()),
        Err(_) => Err("the user or the password in the URL is not UTF-8"),
    }
}

impl NatsServer {
    /// Returns the server's `HOST:PORT`.
    pub fn host_and_port(&self) -> &str {
        self.address.rsplit('/').next().unwrap_or_default()
    }

    /// Makes the node sign in with the login in this file.
    ///
    /// # Errors
    /// If the URL has a login too, or the file has none.
    pub fn use_credentials_file(&mut self, path: &Path) -> Result<(), String> {
        if self.credentials.is_some() {
            return Err(format!(
                "{}: --nats has a login too; remove one of them",
                path.display()
            ));
        }
        let credentials = NatsCredentials::File(path.to_owned());
        credentials.answer(&[])?;
        self.credentials = Some(credentials);
        Ok(())
    }
}

impl fmt::Display for NatsServer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.address)
    }
}

impl fmt::Debug for NatsServer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.address)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn scheme_and_port_may_be_left_out() {
        for (given, meant) in [
            ("10.0.0.5", "nats://10.0.0.5:4222"),
            ("nats.example.org:4300", "nats://nats.example.org:4300"),
            ("tls://[::1]/", "tls://[::1]:4222"),
        ] {
            assert_eq!(given.parse::<NatsServer>().unwrap().to_string(), meant);
        }
    }

    #[test]
    fn a_password_is_decoded_and_never_shown() {
        let server: NatsServer = "nats://chat:a%40b+c@10.0.0.5".parse().unwrap();
        let user = "chat".to_owned();
        let password = "a@b+c".to_owned();
        assert!(server.credentials == Some(NatsCredentials::Password { user, password }));
        let shown = format!("{server} {server:?}");
        assert_eq!(shown, "nats://10.0.0.5:4222 nats://10.0.0.5:4222");
    }

    #[test]
    fn other_urls_are_refused() {
        for bad in ["", "http://a", "nats://", "a:0", "a:99999", "a/b", "a?b"] {
            assert!(bad.parse::<NatsServer>().is_err(), "{bad}");
        }
    }
}
