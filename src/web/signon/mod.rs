//! Single sign-on. The bridge learns who somebody is from an OpenID Connect provider or a trusted proxy, and gets an
//! ordinary token for them from its node. After that the provider plays no part.
//!
//! - `routes` has the steps, and `cookie` carries a sign-on from one to the next.
//! - `provider` asks the provider, with `discovery`, `keys` and `id_token`. `proxy` reads a proxy's headers instead.
//! - `claims` decides who gets in, `limits` bounds the requests, and `failure` has the words for what goes wrong.
//!
//! The bridge never stores a provider's token, and never puts a token into a URL.

mod claims;
mod cookie;
mod discovery;
mod failure;
mod id_token;
mod keys;
mod limits;
mod provider;
mod proxy;
pub(super) mod routes;
mod trouble;

use std::fmt;
use std::sync::Mutex;

use chat_protocol::cluster_secret::Secret;
use chat_protocol::public_url::PublicUrl;

pub use self::claims::{Rule, Rules};
use self::cookie::Cookies;
pub use self::discovery::{Issuer, is_secure};
use self::limits::{RequestCounts, UsedCookies};
pub use self::provider::{Client, Provider};
pub use self::proxy::ProxyHeaders;
pub(crate) use self::trouble::watch_provider;

/// The operator's checked options.
#[derive(Debug)]
pub struct Settings {
    pub source: Source,
    pub rules: Rules,
    /// The word in "Sign in with …".
    pub label: String,
    /// How long a sign-on keeps somebody in the chat; 0 for good.
    pub days: u32,
    pub public_url: Option<PublicUrl>,
}

/// The service that vouches for people.
pub enum Source {
    Provider(Box<Provider>),
    Proxy(ProxyHeaders),
}

pub(crate) struct SignOn {
    settings: Settings,
    cookies: Cookies,
    requests: Mutex<RequestCounts>,
    used: Mutex<UsedCookies>,
}

impl SignOn {
    pub(super) fn new(settings: Settings, secret: &Secret) -> SignOn {
        let key = blake3::derive_key("chat 2026 sign-on cookie v1", &secret.bridge_key());
        let start_url = settings.start_url().unwrap_or_default();
        SignOn {
            cookies: Cookies::new(key, format!("{} {start_url}", settings.source.issuer())),
            settings,
            requests: Mutex::default(),
            used: Mutex::default(),
        }
    }

    pub(crate) fn issuer(&self) -> &str {
        self.settings.source.issuer()
    }
}

impl Settings {
    fn start_url(&self) -> Option<String> {
        let public_url = self.public_url.as_ref()?;
        Some(format!("{public_url}signon/start"))
    }
}

impl Source {
    fn issuer(&self) -> &str {
        match self {
            Source::Provider(provider) => provider.client.issuer.as_str(),
            Source::Proxy(_) => proxy::ISSUER,
        }
    }
}

/// Leaves out the secrets.
impl fmt::Debug for Source {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.issuer())
    }
}

impl fmt::Debug for SignOn {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.settings.fmt(f)
    }
}
