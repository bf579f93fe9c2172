//! The options for https from a host name, which `chat-web` and `chat up` share.

use std::path::PathBuf;

use chat_web::acme::{Directory, HostName, Settings};
use clap::builder::ArgPredicate;
use clap::{Arg, Args};
use socket2::{Domain, Socket, Type};

use crate::cli::process::exit_error::{ExitError, failure, usage_error};
use crate::cli::settings::dirs;

#[derive(Debug, Args)]
#[command(mut_args(adapt_to_https))]
pub(crate) struct AcmeArgs {
    /// Serve https for this host name, on port 443 of all addresses unless another is given; gets and renews the
    /// certificate, and accepts the certificate authority's terms
    #[arg(long, value_name = "HOST", conflicts_with_all = ["tls_cert", "tls_key"])]
    https: Option<HostName>,
    /// The ACME directory of the certificate authority [default: Let's Encrypt]
    #[arg(long, value_name = "URL", requires = "https")]
    acme_directory: Option<Directory>,
    /// Where the certificate authority can reach you
    #[arg(long, value_name = "ADDRESS", requires = "https")]
    acme_email: Option<lettre::Address>,
    /// Leave port 80 alone; otherwise --https redirects from it, if it is free
    #[arg(long)]
    no_http_redirect: bool,
}

impl AcmeArgs {
    /// Returns `None` without `--https`.
    pub(crate) fn settings(&self) -> Result<Option<Settings>, ExitError> {
        let Some(host) = self.https.clone() else {
            return Ok(None);
        };
        if self.acme_directory.is_none() && !host.may_be_public() {
            return Err(usage_error(format!(
                "--https {host}: Let's Encrypt certifies only names of the public DNS; name your own certificate \
                 authority with --acme-directory, or use --tls-cert"
            )));
        }
        let directory = self.acme_directory.clone();
        Ok(Some(Settings {
            host,
            other_hosts: Vec::new(),
            redirects: !self.no_http_redirect,
            directory: directory.unwrap_or_else(Directory::lets_encrypt),
            email: self.acme_email.as_ref().map(ToString::to_string),
            folder: AcmeArgs::folder()?,
        }))
    }

    /// Returns the folder of the accounts and certificates.
    pub(crate) fn folder() -> Result<PathBuf, ExitError> {
        let state = dirs::state_dir().map_err(|_| {
            failure("there is no home folder for the certificate: set $HOME or $XDG_STATE_HOME")
        })?;
        Ok(state.join("acme"))
    }
}

/// Tells the other options of the command what `--https` means for them.
fn adapt_to_https(option: Arg) -> Arg {
    match option.get_id().as_str() {
        "listen" | "web" => option.default_value_if("https", ArgPredicate::IsPresent, everywhere()),
        "no_web" => option.conflicts_with_all(["https", "ssh", "irc", "irc_tls"]),
        _ => option,
    }
}

/// Returns port 443 of all addresses. That includes IPv6 if one socket can serve both kinds on this machine.
fn everywhere() -> &'static str {
    let socket = Socket::new(Domain::IPV6, Type::STREAM, None);
    match socket.and_then(|socket| socket.only_v6()) {
        Ok(false) => "[::]:443",
        Ok(true) | Err(_) => "0.0.0.0:443",
    }
}

#[cfg(test)]
mod tests {
    use std::net::SocketAddr;

    use clap::Parser;
    use clap::error::ErrorKind;

    use crate::cli::commands::{Chat, ChatCommand};
    use crate::cli::programs::web::options::Web;

    /// Returns where `chat-web` and `chat up` would listen. `PLACE` stands for the option that says so.
    fn addresses(options: &str) -> [Result<SocketAddr, ErrorKind>; 2] {
        let line = format!("chat-web {}", options.replace("PLACE", "--listen"));
        let web = Web::try_parse_from(line.split_whitespace());
        let line = format!("chat up {}", options.replace("PLACE", "--web"));
        let up = Chat::try_parse_from(line.split_whitespace()).map(|chat| {
            let ChatCommand::Up(up) = chat.command else {
                panic!("{line} is another command");
            };
            up.web
        });
        [web.map(|web| web.listen), up].map(|read| read.map_err(|error| error.kind()))
    }

    #[test]
    fn https_means_port_443_of_all_addresses_unless_an_address_is_given() {
        for address in addresses("--https chat.example.org").map(Result::unwrap) {
            assert!(address.ip().is_unspecified() && address.port() == 443);
        }
        let usual = Ok("127.0.0.1:8080".parse().unwrap());
        assert_eq!(addresses(""), [usual; 2]);
        let given = "--https chat.example.org PLACE 127.0.0.1:8080";
        assert_eq!(addresses(given), [usual; 2]);
    }

    #[test]
    fn options_that_would_have_no_effect_are_refused() {
        let conflict = Err(ErrorKind::ArgumentConflict);
        assert_eq!(addresses("--https a.org --tls-cert a.pem"), [conflict; 2]);
        assert_eq!(addresses("--https a.org --no-web")[1], conflict);
        let missing = Err(ErrorKind::MissingRequiredArgument);
        assert_eq!(addresses("--acme-email ops@example.org"), [missing; 2]);
    }

    #[test]
    fn a_name_of_a_private_network_needs_an_authority_of_its_own() {
        let is_accepted = |options: &str| {
            let web = Web::parse_from(format!("chat-web {options}").split(' '));
            web.bridge.acme.settings().is_ok()
        };
        assert!(!is_accepted("--https chat.internal"));
        assert!(!is_accepted("--https localhost"));
        let own = "--https chat.internal --acme-directory https://127.0.0.1/dir";
        assert!(is_accepted(own));
    }
}
