//! The operator's settings for notifications.

use chat_protocol::notify::TargetKind;
use ipnet::IpNet;
use lettre::message::Mailbox;

use super::delivery::mail::MailServer;

#[derive(Clone, Debug, Default)]
pub struct NotifyOptions {
    pub is_off: bool,
    /// The networks in which targets may lie although they are private, or not https on port 443.
    pub allow: Vec<IpNet>,
    /// The address at which push services can reach the operator.
    pub contact: Option<String>,
    pub mail: Option<MailOptions>,
}

#[derive(Clone, Debug)]
pub struct MailOptions {
    pub server: MailServer,
    pub from: Mailbox,
}

impl NotifyOptions {
    pub fn kinds(&self) -> Vec<TargetKind> {
        let mut kinds = vec![TargetKind::Web, TargetKind::Ntfy, TargetKind::Mail];
        kinds.retain(|kind| self.offers(*kind));
        kinds
    }

    pub fn offers(&self, kind: TargetKind) -> bool {
        !self.is_off && (kind != TargetKind::Mail || self.mail.is_some())
    }
}
