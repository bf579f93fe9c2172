//! The frames about two-factor authentication.

use std::fmt;

use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(test, derive(ts_rs::TS))]
pub enum FactorAction {
    /// Makes a setup, and stores nothing.
    Begin,
    On,
    Off,
}

/// A password or a code in a request. `Debug` hides it, so that no log contains it.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct Hidden(pub String);

/// All that a person needs to set up an authenticator app. It counts once a code of that app has come back with `id`.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct FactorSetup {
    pub id: String,
    /// The seed in Base32, for people who cannot scan.
    pub key: String,
    /// The `otpauth:` address for the QR code.
    pub url: String,
    pub recovery_codes: Vec<String>,
}

/// A member's own second factor.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct FactorStatus {
    pub on: bool,
    pub recovery_codes_left: u32,
    /// Whether the member should set it up: the chat requires it, or their seed has ended with the cluster's secret.
    pub due: bool,
    /// False for a member who has only ever used single sign-on.
    pub has_password: bool,
    /// Answers the action `begin`.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub setup: Option<FactorSetup>,
}

/// The chat's policy for second factors, and the members' use of them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct FactorPolicy {
    pub required: bool,
    /// How many members have one, and how many have only a password.
    pub with: u32,
    pub without: u32,
    /// The first names of those without.
    pub names: Vec<String>,
}

impl FactorStatus {
    pub(super) fn lines(&self) -> Vec<String> {
        let left = self.recovery_codes_left;
        vec![match (self.on, self.due) {
            (true, false) => format!("two-factor authentication is on; recovery codes left: {left}"),
            (true, true) => {
                "your authenticator app's codes stopped working when the chat's secret was rotated; /2fa on sets it up again"
                    .to_owned()
            }
            (false, false) => "two-factor authentication is off; /2fa on sets it up".to_owned(),
            (false, true) => "this chat requires two-factor authentication; /2fa on sets it up".to_owned(),
        }]
    }
}

impl FactorPolicy {
    pub(super) fn lines(&self) -> Vec<String> {
        let rule = if self.required {
            "required"
        } else {
            "optional"
        };
        let mut lines = vec![format!(
            "two-factor authentication is {rule}; members with it: {}; with only a password: {}",
            self.with, self.without
        )];
        if !self.names.is_empty() {
            let more = if self.names.len() < self.without as usize {
                ", …"
            } else {
                ""
            };
            lines.push(format!("without it: {}{more}", self.names.join(", ")));
        }
        lines
    }
}

impl fmt::Debug for Hidden {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("…")
    }
}

impl fmt::Debug for FactorSetup {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("FactorSetup(…)")
    }
}
