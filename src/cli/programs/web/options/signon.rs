//! The options for single sign-on, which `chat-web` and `chat up` share.

#![allow(rustdoc::bare_urls, reason = "the comments are the help texts")]

use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};

use chat_common::text_file;
use chat_web::signon::{
    Client, Issuer, Provider, ProxyHeaders, Rule, Rules, Settings, Source, is_secure,
};
use clap::Args;
use http::HeaderName;
use url::Url;

use super::Reached;
use crate::cli::process::exit_error::{ExitError, usage_error};

const DAYS_DEFAULT: u32 = 14;

/// Maximum characters of the label, which has to fit on a phone's button.
const LABEL_CHARS_MAX: usize = 40;

/// Minimum bytes of a proxy's secret. Local programs can guess without a limit.
const PROXY_SECRET_BYTES_MIN: usize = 16;

/// The claims of OpenID Connect that hold a name. Most providers let people edit them.
const CHOSEN_CLAIMS: [&str; 6] = [
    "name",
    "given_name",
    "middle_name",
    "family_name",
    "nickname",
    "preferred_username",
];

#[derive(Debug, Args)]
pub(crate) struct SignOnArgs {
    /// Single sign-on with this OpenID Connect provider; register PUBLIC_URL/signon/callback there
    #[arg(long, value_name = "URL", help_heading = HEADING)]
    oidc_issuer: Option<Issuer>,
    /// The chat's client ID at the provider
    #[arg(long, value_name = "ID", help_heading = HEADING)]
    oidc_client_id: Option<String>,
    /// File with the chat's client secret
    #[arg(long, value_name = "FILE", help_heading = HEADING)]
    oidc_secret_file: Option<PathBuf>,
    /// A scope beyond "openid profile email", such as groups; repeatable
    #[arg(long, value_name = "SCOPE", value_delimiter = ',', help_heading = HEADING)]
    oidc_scope: Vec<String>,
    /// Single sign-on by a --trusted-proxy instead: the header in which it names the user
    #[arg(long, value_name = "NAME", help_heading = HEADING)]
    signon_header: Option<HeaderName>,
    /// The proxy's header with the user's groups, separated by commas (by | in X-authentik-groups)
    #[arg(long, value_name = "NAME", help_heading = HEADING)]
    signon_groups_header: Option<HeaderName>,
    /// File with the secret that the proxy sends as Chat-Proxy-Secret
    #[arg(long, value_name = "FILE", help_heading = HEADING)]
    signon_proxy_secret_file: Option<PathBuf>,
    /// The claim that lets a person in, such as groups=staff, or "any"; repeatable, one match is enough
    #[arg(long, value_name = "CLAIM=VALUE", help_heading = HEADING)]
    signon_allow: Vec<Rule>,
    /// A rule that appoints administrators, such as groups=admins; repeatable [default: sign-on changes no role]
    #[arg(long, value_name = "CLAIM=VALUE", help_heading = HEADING)]
    signon_admin: Vec<Rule>,
    /// A rule that admits external members, who see only the rooms to which they are added; repeatable
    #[arg(long, value_name = "CLAIM=VALUE", help_heading = HEADING)]
    signon_external: Vec<Rule>,
    /// Let a verified e-mail address claim the imported person who has it
    #[arg(long, help_heading = HEADING)]
    signon_claim: bool,
    /// Days until a sign-on expires; 0 for never [default: 14]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(..=3650), help_heading = HEADING)]
    signon_days: Option<u32>,
    /// The word in "Sign in with …" [default: the provider's host]
    #[arg(long, value_name = "TEXT", value_parser = label, help_heading = HEADING)]
    signon_label: Option<String>,
}

const HEADING: &str = "Single sign-on";

impl SignOnArgs {
    /// Checks the options together, and reads their files. Returns `None` without single sign-on.
    pub(crate) fn settings(&self, reached: &Reached) -> Result<Option<Settings>, ExitError> {
        self.checked(reached).map_err(usage_error)
    }

    fn checked(&self, reached: &Reached) -> Result<Option<Settings>, String> {
        self.check_unused()?;
        let (source, label) = match (&self.oidc_issuer, &self.signon_header) {
            (None, None) => return Ok(None),
            (Some(issuer), None) => (self.provider(issuer, reached)?, issuer.host()),
            (None, Some(user)) => (self.proxy(user, reached)?, "single sign-on"),
            (Some(_), Some(_)) => {
                return Err("give --oidc-issuer or --signon-header, not both".into());
            }
        };
        if let Some(public_url) = &reached.public_url
            && !Url::parse(&public_url.origin()).is_ok_and(|url| is_secure(&url))
        {
            return Err(format!(
                "single sign-on needs https, and --public-url is {public_url}"
            ));
        }
        if self.signon_allow.is_empty() {
            return Err(
                "single sign-on needs --signon-allow, such as groups=staff; \
                 \"any\" admits everybody whom the provider knows"
                    .into(),
            );
        }
        if self.signon_admin.contains(&Rule::Any) {
            return Err("--signon-admin needs a claim, such as groups=admins".into());
        }
        if self.signon_external.contains(&Rule::Any) {
            return Err("--signon-external needs a claim, such as groups=contractors".into());
        }
        Ok(Some(Settings {
            source,
            rules: Rules {
                allow: self.signon_allow.clone(),
                admin: self.signon_admin.clone(),
                external: self.signon_external.clone(),
                claims_imported: self.signon_claim,
            },
            label: self.signon_label.as_deref().unwrap_or(label).to_owned(),
            days: self.signon_days.unwrap_or(DAYS_DEFAULT),
            public_url: reached.public_url.clone(),
        }))
    }

    fn rules(&self) -> impl Iterator<Item = &Rule> {
        self.signon_allow
            .iter()
            .chain(&self.signon_admin)
            .chain(&self.signon_external)
    }

    /// Refuses options that would have no effect.
    fn check_unused(&self) -> Result<(), String> {
        let provider = (self.oidc_issuer.is_some(), "--oidc-issuer");
        let proxy = (self.signon_header.is_some(), "--signon-header");
        let either = (provider.0 || proxy.0, "--oidc-issuer or --signon-header");
        let has_groups = self.signon_groups_header.is_some();
        let has_secret = self.signon_proxy_secret_file.is_some();
        for (option, is_given, (is_met, needed)) in [
            ("oidc-client-id", self.oidc_client_id.is_some(), provider),
            (
                "oidc-secret-file",
                self.oidc_secret_file.is_some(),
                provider,
            ),
            ("oidc-scope", !self.oidc_scope.is_empty(), provider),
            ("signon-groups-header", has_groups, proxy),
            ("signon-proxy-secret-file", has_secret, proxy),
            ("signon-allow", !self.signon_allow.is_empty(), either),
            ("signon-admin", !self.signon_admin.is_empty(), either),
            ("signon-external", !self.signon_external.is_empty(), either),
            ("signon-claim", self.signon_claim, provider),
            ("signon-days", self.signon_days.is_some(), either),
            ("signon-label", self.signon_label.is_some(), either),
        ] {
            if is_given && !is_met {
                return Err(format!("--{option} needs {needed}"));
            }
        }
        Ok(())
    }

    fn provider(&self, issuer: &Issuer, reached: &Reached) -> Result<Source, String> {
        let public_url = reached.public_url.as_ref();
        let public_url =
            public_url.ok_or("--oidc-issuer needs --public-url, to which people return")?;
        let id = self.oidc_client_id.clone().filter(|id| !id.is_empty());
        let id = id.ok_or("--oidc-issuer needs --oidc-client-id")?;
        let file = self.oidc_secret_file.as_deref();
        let file = file.ok_or("--oidc-issuer needs --oidc-secret-file")?;
        let is_chosen = |rule: &&Rule| {
            rule.claim()
                .is_some_and(|claim| CHOSEN_CLAIMS.contains(&claim))
        };
        let mut rules = self.rules();
        if let Some(rule) = rules.find(is_chosen) {
            return Err(format!(
                "{rule} is not safe, because people choose their names: use a group, email=ADDRESS or sub=ID"
            ));
        }
        let has_wildcard =
            |rule: &&Rule| matches!(rule, Rule::Claim { value, .. } if value.contains('*'));
        for rule in self.rules().filter(has_wildcard) {
            tracing::warn!(
                "{rule} has no wildcard, and probably matches nobody: use a group, or with Google hd=DOMAIN"
            );
        }
        let scopes = self.oidc_scope.iter().flat_map(|s| s.split_whitespace());
        Ok(Source::Provider(Box::new(Provider::new(Client {
            issuer: issuer.clone(),
            id,
            secret: read_secret("--oidc-secret-file", file)?,
            scopes: scopes.map(str::to_owned).collect(),
            redirect_uri: format!("{public_url}signon/callback"),
        }))))
    }

    fn proxy(&self, user: &HeaderName, reached: &Reached) -> Result<Source, String> {
        if reached.trusted_proxy.is_empty() {
            return Err("--signon-header needs --trusted-proxy with the proxy's address".into());
        }
        let file = self.signon_proxy_secret_file.as_deref().ok_or(
            "--signon-header needs --signon-proxy-secret-file, because other programs may have the proxy's address",
        )?;
        let secret = read_secret("--signon-proxy-secret-file", file)?;
        if secret.len() < PROXY_SECRET_BYTES_MIN {
            return Err(format!(
                "--signon-proxy-secret-file needs {PROXY_SECRET_BYTES_MIN} bytes or more; \
                 `openssl rand -hex 32` generates a secret"
            ));
        }
        for rule in self.rules() {
            match rule.claim() {
                Some("groups") if self.signon_groups_header.is_none() => {
                    return Err(format!("{rule} needs --signon-groups-header"));
                }
                None | Some("groups" | "sub" | "preferred_username") => {}
                Some(_) => {
                    return Err(format!(
                        "{rule} never matches: with a proxy, use groups=GROUP or sub=USER"
                    ));
                }
            }
        }
        Ok(Source::Proxy(ProxyHeaders {
            user: user.clone(),
            groups: self.signon_groups_header.clone(),
            secret: blake3::hash(secret.as_bytes()),
        }))
    }
}

/// Reads a secret that is one line of text.
pub(crate) fn read_secret(option: &str, path: &Path) -> Result<String, String> {
    let shown = path.display();
    let text = text_file::read(path)
        .map_err(|error| format!("{option} {shown}: cannot be read: {error}"))?;
    let secret = text.trim();
    if secret.is_empty() || secret.contains(char::is_control) {
        return Err(format!("{option} {shown}: expected one line, the secret"));
    }
    if std::fs::metadata(path).is_ok_and(|file| file.permissions().mode() & 0o004 != 0) {
        tracing::warn!("all users may read the secret of {option}: chmod o-r {shown}");
    }
    Ok(secret.to_owned())
}

fn label(text: &str) -> Result<String, String> {
    let text = text.trim();
    let fits = (1..=LABEL_CHARS_MAX).contains(&text.chars().count());
    if fits && !text.contains(char::is_control) {
        Ok(text.to_owned())
    } else {
        Err(format!("a label has 1 to {LABEL_CHARS_MAX} characters"))
    }
}

#[cfg(test)]
mod tests {
    use clap::Parser;

    use super::*;

    #[derive(Parser)]
    struct Line {
        #[command(flatten)]
        signon: SignOnArgs,
        #[command(flatten)]
        reached: Reached,
    }

    const PROVIDER: &str = "--oidc-issuer=https://id.example.org --oidc-client-id=chat --oidc-secret-file=FILE \
                            --public-url=https://chat.example.org --signon-allow=any";
    const PROXY: &str = "--signon-header=Remote-User --signon-proxy-secret-file=FILE \
                         --trusted-proxy=127.0.0.1 --signon-allow=any";

    /// Checks `line` without the option that begins with `without`, and with `more`. `FILE` contains `secret`.
    fn check(line: &str, without: &str, more: &str, secret: &str) -> Result<Settings, String> {
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(&file, secret).unwrap();
        let kept = line.split_whitespace().filter(|o| !o.starts_with(without));
        let words = ["chat"]
            .into_iter()
            .chain(kept)
            .chain(more.split_whitespace());
        let words = words.map(|word| word.replace("FILE", file.path().to_str().unwrap()));
        let line = Line::try_parse_from(words).map_err(|error| error.to_string())?;
        line.signon.checked(&line.reached).map(Option::unwrap)
    }

    #[test]
    fn the_defaults_are_the_providers_host_and_two_weeks() {
        let settings = check(PROVIDER, "_", "", "hunter2\r\n").unwrap();
        assert_eq!((&*settings.label, settings.days), ("id.example.org", 14));
        assert!(!format!("{settings:?}").contains("hunter2"));
    }

    #[test]
    fn each_wrong_combination_says_what_is_needed() {
        let long_label = format!("--signon-label={}", "x".repeat(LABEL_CHARS_MAX + 1));
        #[rustfmt::skip]
        let cases = [
            (PROVIDER, "--oidc-issuer", "", "--oidc-client-id needs --oidc-issuer"),
            (PROVIDER, "--oidc-issuer", "--oidc-issuer=http://id.example.org", "needs https://"),
            (PROVIDER, "--oidc-issuer", "--oidc-issuer=https://a.example/.well-known/x", "leave out"),
            (PROVIDER, "--oidc-client", "", "needs --oidc-client-id"),
            (PROVIDER, "--oidc-secret", "", "needs --oidc-secret-file"),
            (PROVIDER, "--oidc-secret", "--oidc-secret-file=FILE.gone", "cannot be read"),
            (PROVIDER, "--public-url", "", "needs --public-url"),
            (PROVIDER, "--public-url", "--public-url=http://chat.example.org", "needs https"),
            (PROVIDER, "--signon-allow", "", "needs --signon-allow"),
            (PROVIDER, "_", "--signon-admin=any", "needs a claim"),
            (PROVIDER, "_", "--signon-admin=preferred_username=alice", "people choose their names"),
            (PROVIDER, "_", "--signon-allow=name=Alice", "people choose their names"),
            (PROVIDER, "_", "--signon-allow=nickname=al", "people choose their names"),
            (PROVIDER, "_", "--signon-header=User", "not both"),
            (PROVIDER, "_", "--signon-groups-header=Groups", "needs --signon-header"),
            (PROVIDER, "_", &long_label, "1 to 40 characters"),
            (PROXY, "--trusted", "", "needs --trusted-proxy"),
            (PROXY, "--signon-proxy", "", "needs --signon-proxy-secret-file"),
            (PROXY, "_", "--signon-admin=groups=ops", "needs --signon-groups-header"),
            (PROXY, "_", "--signon-allow=hd=example.org", "never matches"),
            ("", "_", "--signon-days=7", "needs --oidc-issuer or --signon-header"),
        ];
        for (line, without, more, expected) in cases {
            let error = check(line, without, more, "sixteen bytes ok").unwrap_err();
            assert!(error.contains(expected), "{expected}: {error}");
        }
    }

    #[test]
    fn a_secret_is_one_line_and_a_proxys_is_long() {
        assert!(check(PROXY, "_", "", "sixteen bytes ok\n").is_ok());
        assert!(check(PROXY, "_", "", "fifteen bytes..\n").is_err());
        assert!(check(PROVIDER, "_", "", "\n").is_err());
        assert!(check(PROVIDER, "_", "", "id\nsecret\n").is_err());
    }
}
