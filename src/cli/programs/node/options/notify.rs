//! The options about notifications, which `chat-node` and `chat up` share.

use std::time::Duration;

use chat_common::outbound::parse_network;
use chat_common::timers::{Timer, Timers};
use chat_node::features::notifications::{MailOptions, MailServer, NotifyOptions, Waits};
use clap::Args;
use ipnet::IpNet;
use lettre::message::Mailbox;

#[derive(Debug, Args)]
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
    #[arg(long, value_name = "WAITS", hide = true, value_parser = changed_waits)]
    notify_waits: Option<ChangedWaits>,
}

#[derive(Clone, Debug)]
struct ChangedWaits(Vec<(Timer, Duration)>);

impl NotifyArgs {
    pub(crate) fn options(&self) -> NotifyOptions {
        let mail = self.smtp.clone().zip(self.mail_from.clone());
        NotifyOptions {
            is_off: self.no_push,
            allow: self.push_allow.clone(),
            contact: self.push_contact.clone(),
            mail: mail.map(|(server, from)| MailOptions { server, from }),
        }
    }

    /// Returns the timers with the changes that `--notify-waits` makes.
    pub(crate) fn set_timers(&self, mut timers: Timers) -> Timers {
        if let Some(ChangedWaits(changes)) = &self.notify_waits {
            for &(timer, length) in changes {
                timers = timers.with(timer, length);
            }
        }
        timers
    }
}

/// Parses a list such as `idle=50,turn=500`, in milliseconds.
fn changed_waits(text: &str) -> Result<ChangedWaits, String> {
    let mut changes = Vec::new();
    for item in text.split(',') {
        let wrong = || format!("{item} is not like idle=3000");
        let (name, ms) = item.split_once('=').ok_or_else(wrong)?;
        let timer = Waits::timer(name).ok_or_else(wrong)?;
        let ms: u32 = ms.parse().map_err(|_| wrong())?;
        changes.push((timer, Duration::from_millis(ms.into())));
    }
    Ok(ChangedWaits(changes))
}

fn contact(text: &str) -> Result<String, &'static str> {
    let is_contact = url::Url::parse(text).is_ok_and(|url| match url.scheme() {
        "mailto" => url.path().parse::<lettre::Address>().is_ok(),
        scheme => scheme == "https",
    });
    let contact = is_contact.then(|| text.to_owned());
    contact.ok_or("expected mailto:ops@example.org or https://example.org/")
}
