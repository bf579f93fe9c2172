//! The provider's description of itself, by OpenID Connect Discovery. This code does no I/O.

use std::str::FromStr;

use serde::Deserialize;
use url::{Host, Url};

/// Maximum bytes of an issuer, as in the node.
const ISSUER_BYTES_MAX: usize = 512;

/// A provider's name, as the operator has written it. The provider's own spelling may differ by a last slash.
#[derive(Clone, Debug)]
pub struct Issuer {
    text: String,
    url: Url,
}

/// The document as the provider sends it.
#[derive(Deserialize)]
pub struct Document {
    issuer: String,
    authorization_endpoint: String,
    token_endpoint: String,
    jwks_uri: String,
    userinfo_endpoint: Option<String>,
    prompt_values_supported: Option<Vec<String>>,
    token_endpoint_auth_methods_supported: Option<Vec<String>>,
    authorization_response_iss_parameter_supported: Option<bool>,
}

#[derive(Debug)]
pub struct Endpoints {
    /// As the provider spells it, also in its tokens.
    pub issuer: String,
    pub authorization: Url,
    pub token: Url,
    pub keys: Url,
    pub userinfo: Option<Url>,
    /// The ways to show the client's secret, in the order in which to try them.
    pub logins: Vec<ClientLogin>,
    /// Whether each callback names the issuer (RFC 9207).
    pub names_issuer: bool,
    /// Whether it may know `prompt=select_account`. Few providers say.
    pub selects_accounts: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ClientLogin {
    Basic,
    Post,
}

impl FromStr for Issuer {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Issuer, &'static str> {
        let is_plain = text.len() <= ISSUER_BYTES_MAX
            && !text.contains(|c: char| c.is_whitespace() || c.is_control() || "?#".contains(c));
        let url = Url::parse(text).ok().filter(|_| is_plain);
        let url = url.filter(|url| url.username().is_empty() && url.password().is_none());
        let url = url.ok_or("expected a URL such as https://id.example.org/realms/team")?;
        if text.contains("/.well-known/") {
            return Err("leave out /.well-known/ and what follows it");
        }
        if !is_secure(&url) {
            return Err("a provider needs https://, unless it is on this machine");
        }
        Ok(Issuer {
            text: text.to_owned(),
            url,
        })
    }
}

impl Issuer {
    pub fn as_str(&self) -> &str {
        &self.text
    }

    pub fn host(&self) -> &str {
        self.url.host_str().unwrap_or_default()
    }

    pub fn document_url(&self) -> Url {
        let mut url = self.url.clone();
        let path = self.url.path().trim_end_matches('/');
        url.set_path(&format!("{path}/.well-known/openid-configuration"));
        url
    }

    /// Checks the document. Its endpoints may be on other hosts, as those of Google and Entra are.
    pub fn endpoints(&self, document: &Document) -> Result<Endpoints, String> {
        if document.issuer.contains("{tenantid}") {
            return Err(
                "--oidc-issuer needs the id of your tenant, and not common or organizations"
                    .to_owned(),
            );
        }
        if document.issuer.trim_end_matches('/') != self.text.trim_end_matches('/') {
            return Err(format!(
                "--oidc-issuer is {}, but the provider calls itself {}",
                self.text, document.issuer
            ));
        }
        let may_be_plain = self.url.scheme() == "http";
        let endpoint = |text: &str| {
            let url = Url::parse(text).ok().filter(is_secure);
            let url = url.filter(|url| may_be_plain || url.scheme() == "https");
            url.ok_or_else(|| format!("the provider's endpoint {text} is not an https URL"))
        };
        let logins = match &document.token_endpoint_auth_methods_supported {
            None => vec![ClientLogin::Basic],
            Some(listed) => [
                ("client_secret_basic", ClientLogin::Basic),
                ("client_secret_post", ClientLogin::Post),
            ]
            .into_iter()
            .filter(|(name, _)| listed.iter().any(|method| method == name))
            .map(|(_, login)| login)
            .collect(),
        };
        if logins.is_empty() {
            return Err("the provider accepts no client secrets".to_owned());
        }
        let userinfo = document.userinfo_endpoint.as_deref();
        Ok(Endpoints {
            issuer: document.issuer.clone(),
            authorization: endpoint(&document.authorization_endpoint)?,
            token: endpoint(&document.token_endpoint)?,
            keys: endpoint(&document.jwks_uri)?,
            userinfo: userinfo.map(endpoint).transpose()?,
            logins,
            selects_accounts: document
                .prompt_values_supported
                .as_ref()
                .is_none_or(|all| all.iter().any(|prompt| prompt == "select_account")),
            names_issuer: document.authorization_response_iss_parameter_supported == Some(true),
        })
    }
}

/// Returns whether nobody on the network can read what is sent to the URL.
pub fn is_secure(url: &Url) -> bool {
    let is_local = match url.host() {
        Some(Host::Domain(name)) => name == "localhost",
        Some(Host::Ipv4(address)) => address.is_loopback(),
        Some(Host::Ipv6(address)) => address.is_loopback(),
        None => false,
    };
    url.scheme() == "https" || (url.scheme() == "http" && is_local)
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    fn endpoints(field: &str, value: Value) -> Result<Endpoints, String> {
        let mut document = json!({
            "issuer": "https://id.example.org/o/chat/",
            "authorization_endpoint": "https://id.example.org/auth",
            "token_endpoint": "https://id.example.org/token",
            "jwks_uri": "https://keys.example.net/",
        });
        document[field] = value;
        let issuer: Issuer = "https://id.example.org/o/chat/".parse().unwrap();
        issuer.endpoints(&serde_json::from_value(document).unwrap())
    }

    #[test]
    fn the_document_is_below_the_issuer_with_or_without_a_slash() {
        for (issuer, folder) in [
            ("https://id.example.org", "https://id.example.org"),
            ("https://id.example.org/o/", "https://id.example.org/o"),
            ("http://[::1]:5556/dex", "http://[::1]:5556/dex"),
        ] {
            let url = issuer.parse::<Issuer>().unwrap().document_url();
            let expected = format!("{folder}/.well-known/openid-configuration");
            assert_eq!(url.as_str(), expected);
        }
    }

    #[test]
    fn the_provider_must_call_itself_as_the_operator_does() {
        assert!(endpoints("issuer", json!("https://id.example.org/o/chat")).is_ok());
        let error = endpoints("issuer", json!("https://id.example.org/o/wiki")).unwrap_err();
        assert!(error.ends_with("calls itself https://id.example.org/o/wiki"));
    }

    #[test]
    fn endpoints_may_be_on_other_hosts_but_not_without_https() {
        assert!(endpoints("userinfo_endpoint", json!("https://graph.example.net/me")).is_ok());
        for bad in [
            "http://id.example.org/",
            "http://127.0.0.1/",
            "javascript:1",
        ] {
            for field in ["authorization_endpoint", "token_endpoint", "jwks_uri"] {
                assert!(endpoints(field, json!(bad)).is_err(), "{field} {bad}");
            }
        }
    }

    #[test]
    fn the_secret_goes_only_in_ways_that_the_provider_lists() {
        let logins = |listed| endpoints("token_endpoint_auth_methods_supported", listed);
        assert_eq!(logins(Value::Null).unwrap().logins, [ClientLogin::Basic]);
        let only_post = logins(json!(["private_key_jwt", "client_secret_post"]));
        assert_eq!(only_post.unwrap().logins, [ClientLogin::Post]);
        assert!(logins(json!(["none"])).is_err());
    }
}
