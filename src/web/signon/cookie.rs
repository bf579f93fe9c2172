//! The cookie that carries a sign-on from one request to the next. It is encrypted with a key from the cluster's secret,
//! so any bridge can go on with it, and the browser can neither read nor change it. This code does no I/O.

use axum::http::{HeaderMap, header};
use serde::{Deserialize, Serialize};

use super::claims::Person;
use super::failure::Failure;
use crate::seal::{Seal, SealId};

/// How long a person may take at the provider, in seconds.
pub const STARTED_SECONDS: u64 = 600;

/// How long a person may take for the web app's questions, in seconds.
pub const RESULT_SECONDS: u64 = 300;

/// How far a sign-on has come.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Stage {
    Started(Attempt),
    Admitted(Person),
    Failed(Failure),
    /// The rules have refused an account, so the next start lets the person choose another.
    Refused(Prompt),
}

/// How the provider is asked for another account: the values of `prompt` in OpenID Connect.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Prompt {
    SelectAccount,
    /// For providers that refuse the other.
    Login,
}

/// The random values that bind the provider's answer to the browser that has asked for it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Attempt {
    pub state: String,
    pub nonce: String,
    /// The code verifier of PKCE.
    pub verifier: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub prompt: Option<Prompt>,
    /// The attempts of other tabs, the newest first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub earlier: Vec<Attempt>,
}

impl Attempt {
    /// Returns this attempt and the earlier ones.
    pub fn into_all(mut self) -> Vec<Attempt> {
        let mut all = std::mem::take(&mut self.earlier);
        all.insert(0, self);
        all
    }
}

pub type CookieId = SealId;

pub struct Cookies(Seal);

/// Whether the browser speaks https. Without it, Safari refuses a `Secure` cookie even from `localhost`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scheme {
    Https,
    Http,
}

impl Cookies {
    /// `audience` names the provider and the chat, so that a bridge with other settings does not accept the cookie.
    pub fn new(key: [u8; 32], audience: String) -> Cookies {
        Cookies(Seal::new(key, audience))
    }

    /// Returns the value of `Set-Cookie`. `id` must be random, and `now` is in seconds since 1970.
    pub fn seal(&self, scheme: Scheme, stage: &Stage, id: CookieId, now: u64) -> String {
        let seconds = match stage {
            Stage::Started(_) | Stage::Refused(_) => STARTED_SECONDS,
            Stage::Admitted(_) | Stage::Failed(_) => RESULT_SECONDS,
        };
        scheme.set_cookie(&self.0.close(stage, id, now + seconds), seconds)
    }

    /// Returns the request's cookie, unless it is missing, forged or too old.
    pub fn open(&self, scheme: Scheme, headers: &HeaderMap, now: u64) -> Option<(CookieId, Stage)> {
        let lines = headers.get_all(header::COOKIE).iter();
        // Other sites on the same domain may have set cookies that are not ASCII.
        let pairs = lines.flat_map(|line| line.as_bytes().split(|byte| *byte == b';'));
        let prefix = format!("{}=", scheme.cookie_name());
        pairs
            .filter_map(|pair| pair.trim_ascii().strip_prefix(prefix.as_bytes()))
            .find_map(|value| self.0.open(value, now))
    }
}

impl Scheme {
    /// Returns the value of `Set-Cookie` that deletes the cookie.
    pub fn clear_cookie(self) -> String {
        self.set_cookie("", 0)
    }

    /// `Lax` lets the browser send the cookie when the provider redirects it back, but not with another site's `POST`.
    fn set_cookie(self, value: &str, seconds: u64) -> String {
        let secure = if self == Scheme::Https {
            "; Secure"
        } else {
            ""
        };
        let name = self.cookie_name();
        format!("{name}={value}; Path=/; Max-Age={seconds}; HttpOnly; SameSite=Lax{secure}")
    }

    /// The prefix keeps other hosts of the same domain from setting the cookie.
    fn cookie_name(self) -> &'static str {
        match self {
            Scheme::Https => "__Host-chat-signon",
            Scheme::Http => "chat-signon",
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const NOW: u64 = 1_800_000_000;

    fn cookies() -> Cookies {
        Cookies::new([1; 32], "chat".to_owned())
    }

    fn admitted(text: &str) -> Stage {
        Stage::Admitted(Person {
            subject: text.repeat(512),
            name: text.repeat(256),
            full_name: Some(text.repeat(256)),
            email: Some(text.repeat(256)),
            admin: Some(false),
            external: Some(false),
        })
    }

    /// Returns the headers of a browser that has got this `Set-Cookie`, and has other cookies too.
    fn sent(set_cookie: &str) -> HeaderMap {
        let own = set_cookie.split(';').next().unwrap();
        let line = format!("city=Zürich; {own}; b=2");
        let line = header::HeaderValue::from_bytes(line.as_bytes()).unwrap();
        HeaderMap::from_iter([(header::COOKIE, line)])
    }

    #[test]
    fn a_result_lasts_five_minutes_and_a_start_ten() {
        let started = Stage::Started(Attempt {
            state: "s".to_owned(),
            nonce: "n".to_owned(),
            verifier: "v".to_owned(),
            ..Attempt::default()
        });
        for (stage, seconds) in [(admitted("a"), 300), (started, 600)] {
            let headers = sent(&cookies().seal(Scheme::Https, &stage, [7; 12], NOW));
            let open = |now| cookies().open(Scheme::Https, &headers, now);
            assert_eq!(open(NOW + seconds - 1), Some(([7; 12], stage)));
            assert_eq!(open(NOW + seconds), None);
        }
    }

    #[test]
    fn a_cookie_opens_only_unchanged_and_for_the_same_secret_and_chat() {
        let set = cookies().seal(Scheme::Https, &admitted("a"), [0; 12], NOW);
        let opens = |cookies: Cookies, set: &str| cookies.open(Scheme::Https, &sent(set), NOW);
        assert!(opens(Cookies::new([2; 32], "chat".to_owned()), &set).is_none());
        assert!(opens(Cookies::new([1; 32], "other".to_owned()), &set).is_none());
        assert!(opens(cookies(), &set.replacen("=A", "=B", 1)).is_none());
        assert!(opens(cookies(), "__Host-chat-signon=AAAA").is_none());
    }

    #[test]
    fn over_https_only_the_cookie_of_this_host_counts() {
        let set = cookies().seal(Scheme::Https, &admitted("a"), [0; 12], NOW);
        assert!(set.starts_with("__Host-chat-signon="));
        assert!(set.ends_with("; Path=/; Max-Age=300; HttpOnly; SameSite=Lax; Secure"));
        let of_a_neighbour = sent(&set.replace("__Host-", ""));
        assert_eq!(cookies().open(Scheme::Https, &of_a_neighbour, NOW), None);
    }

    #[test]
    fn the_largest_cookies_fit_into_a_browser() {
        let failed = Stage::Failed(Failure::unavailable("😀".repeat(10_000)));
        for stage in [admitted("\""), failed] {
            assert!(cookies().seal(Scheme::Https, &stage, [0; 12], NOW).len() < 4096);
        }
    }
}
