//! The options about notifications, which `chat-node` and `chat up` share.

use chat_common::outbound::parse_network;
use chat_node::notify::{MailOptions, MailServer, NotifyOptions, Waits};
use clap::Args;
use ipnet::IpNet;
use lettre::message::Mailbox;

// It has no doc comment, which would replace the help of its commands.
#[derive(Debug, Default, Args)]
pub(crate) struct NotifyArgs {
    /// Send no Web Push, no ntfy messages and no mail from this node
    #[arg(long)]
    no_push: bool,
    /// Let notifications go to this private address or network, also by http and to other ports; repeatable
    #[arg(long, value_name = "NETWORK", value_delimiter = ',', value_parser = parse_network)]
    push_allow: Vec<IpNet>,
    /// Where push services can reach you: mailto:ADDRESS, or an https URL [default: the web app's address]
    #[arg(long, value_name = "URL", value_parser = contact)]
    push_contact: Option<String>,
    /// Mail unseen mentions through this server: smtp://USER:PASSWORD@HOST:PORT (STARTTLS), or smtps://…
    #[arg(long, value_name = "URL", requires = "mail_from")]
    smtp: Option<MailServer>,
    /// The sender of these mails, such as chat@example.org
    #[arg(long, value_name = "ADDRESS", requires = "smtp")]
    mail_from: Option<Mailbox>,
    /// For tests: shorter waits in milliseconds, such as idle=50,turn=500
    #[arg(long, value_name = "WAITS", hide = true)]
    notify_waits: Option<Waits>,
}

impl NotifyArgs {
    pub(crate) fn options(&self) -> NotifyOptions {
        let mail = self.smtp.clone().zip(self.mail_from.clone());
        NotifyOptions {
            is_off: self.no_push,
            allow: self.push_allow.clone(),
            contact: self.push_contact.clone(),
            mail: mail.map(|(server, from)| MailOptions { server, from }),
            waits: self.notify_waits.unwrap_or_default(),
        }
    }
}

fn contact(text: &str) -> Result<String, &'static str> {
    let is_contact = url::Url::parse(text).is_ok_and(|url| match url.scheme() {
        "mailto" => url.path().parse::<lettre::Address>().is_ok(),
        scheme => scheme == "https",
    });
    let contact = is_contact.then(|| text.to_owned());
    contact.ok_or("expected mailto:ops@example.org or https://example.org/")
}
