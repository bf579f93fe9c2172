//! The addresses to which notifications go, and the key that signs Web Push. Clients see neither.

use serde::{Deserialize, Serialize};

use crate::notify::{TargetKind, TargetText};
use crate::{Ts, Uid};

/// The id of a target: 24 random hexadecimal digits, which tell nothing about its address. It has the form of a user's id,
/// because it names registers.
pub type TargetId = Uid;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Target {
    pub address: TargetAddress,
    pub text: TargetText,
    /// Whether it gets nothing but urgent messages.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub only_urgent: bool,
    /// The address of the web app, for links.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub page: Option<String>,
    /// Earlier messages are not sent to the target.
    pub added: Ts,
    /// The sign-in of the device that has added the target. The target ends with it.
    pub signed_in_at: Ts,
    pub password_at: Ts,
    /// Set if the device that has added the target has signed itself out, and has left the target behind. `signed_in_at`
    /// is then a sign-in that no device has, so that only a sign-out of all devices ends the target.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub former_device: Option<Ts>,
}

/// Keys are in base64url without padding.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "snake_case")]
pub enum TargetAddress {
    Web {
        url: String,
        p256dh: String,
        auth: String,
        /// The public half of the [`PushKey`] with which the browser has subscribed.
        key: String,
    },
    Ntfy {
        url: String,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        token: Option<String>,
    },
    Mail {
        to: String,
        /// The code that the user has yet to return.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        code: Option<String>,
    },
}

/// A P-256 key with which the nodes identify themselves to push services (RFC 8292), in base64url.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PushKey {
    pub public: String,
    pub pkcs8: String,
}

impl TargetAddress {
    pub fn kind(&self) -> TargetKind {
        match self {
            TargetAddress::Web { .. } => TargetKind::Web,
            TargetAddress::Ntfy { .. } => TargetKind::Ntfy,
            TargetAddress::Mail { .. } => TargetKind::Mail,
        }
    }

    /// Returns the URL or the mail address.
    pub fn as_str(&self) -> &str {
        match self {
            TargetAddress::Web { url, .. } | TargetAddress::Ntfy { url, .. } => url,
            TargetAddress::Mail { to, .. } => to,
        }
    }

    /// Returns the code, if the address has to be confirmed first.
    pub fn awaited_code(&self) -> Option<&str> {
        match self {
            TargetAddress::Mail { code, .. } => code.as_deref(),
            TargetAddress::Web { .. } | TargetAddress::Ntfy { .. } => None,
        }
    }

    /// Returns the host of a URL; `None` for a mail address.
    pub fn host(&self) -> Option<String> {
        let url = url::Url::parse(self.as_str()).ok();
        let url = url.filter(|_| self.kind() != TargetKind::Mail)?;
        url.host_str().map(str::to_owned)
    }

    /// Returns the kind with the short name, such as `ntfy (ntfy.sh)`.
    pub fn title(&self) -> String {
        let kind = match self.kind() {
            TargetKind::Web => "a browser",
            TargetKind::Ntfy => "ntfy",
            TargetKind::Mail => "e-mail",
        };
        format!("{kind} ({})", self.short_name())
    }

    /// Returns enough of the address for its owner to recognize it.
    pub fn short_name(&self) -> String {
        self.host().unwrap_or_else(|| {
            let (user, domain) = self.as_str().rsplit_once('@').unwrap_or_default();
            format!("{}…@{domain}", user.chars().take(1).collect::<String>())
        })
    }
}
