//! The options for IRC, which `chat-web` and `chat up` share.

use std::net::SocketAddr;
use std::sync::OnceLock;

use chat_irc::Settings;
use clap::Args;

use super::Reached;
use crate::cli::settings::value_parsers::listen_address;

const DEFAULT_NAME: &str = "chat.internal";

/// Maximum bytes of a server's name (RFC 2812).
const NAME_BYTES_MAX: usize = 63;

#[derive(Debug, Args)]
pub(crate) struct IrcArgs {
    /// Where IRC clients connect with TLS, such as 0.0.0.0:6697; needs --https or --tls-cert
    #[arg(long, value_name = "ADDR:PORT", value_parser = listen_address)]
    pub irc_tls: Option<SocketAddr>,
    /// Where IRC clients connect without TLS, such as 127.0.0.1:6667
    #[arg(long, value_name = "ADDR:PORT", value_parser = listen_address)]
    pub irc: Option<SocketAddr>,
    /// The server's name that IRC clients show [default: the host of --public-url if it has a dot, or chat.internal]
    #[arg(long, value_name = "NAME", value_parser = server_name)]
    pub irc_name: Option<String>,
    /// Both ports belong to one server.
    #[arg(skip)]
    server: OnceLock<Settings>,
}

impl IrcArgs {
    pub(crate) fn settings(&self, reached: &Reached) -> Settings {
        let name = || server_name(reached.public_url.as_ref()?.host()).ok();
        let name = self.irc_name.clone().or_else(name);
        let name = name.unwrap_or_else(|| DEFAULT_NAME.to_owned());
        let public_url = reached.public_url.as_ref().map(ToString::to_string);
        self.server
            .get_or_init(|| Settings::new(name, public_url))
            .clone()
    }
}

/// Clients tell a server from a nick by the dot in its name.
fn server_name(text: &str) -> Result<String, String> {
    let is_label = |label: &str| {
        !label.is_empty()
            && label
                .bytes()
                .all(|b| b.is_ascii_alphanumeric() || b == b'-')
    };
    if text.len() <= NAME_BYTES_MAX && text.contains('.') && text.split('.').all(is_label) {
        Ok(text.to_owned())
    } else {
        Err(format!(
            "give a host name with a dot and {NAME_BYTES_MAX} characters at most, such as irc.example.org"
        ))
    }
}
