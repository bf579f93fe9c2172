//! Makes a webhook's messages urgent: those that its address chooses by `?urgent=NAME` and `&when=`, and bodies with
//! Mattermost's `priority`.

use std::collections::BTreeSet;

use chat_protocol::cutting::cut_to_one_message;
use chat_protocol::paging::report::{Alert, Report};
use chat_protocol::requests::AlertKey;
use chat_protocol::{ErrorCode, Nonce, UserName, request};

use super::delivery::Hook;
use super::{BrokenJson, HookNotice, Post};
use crate::http_error::HttpError;

/// Nobody expects an alert of these severities to page. Any other word may be a team's name for an emergency.
const LOW_SEVERITIES: [&str; 11] = [
    "warning",
    "warn",
    "minor",
    "low",
    "ticket",
    "notice",
    "info",
    "information",
    "informational",
    "debug",
    "none",
];

const ALWAYS: &str = "always";

/// The people and groups in the address of a webhook, and the posts for which it pages them.
#[derive(Default)]
pub(super) struct PagingOptions {
    pub(super) names: Vec<String>,
    /// Severities in lower case, or [`ALWAYS`].
    pub(super) when: Vec<String>,
}

impl PagingOptions {
    /// # Errors
    /// If something in `page` or `urgent` is no name.
    pub(super) fn of_query(query: Option<&str>) -> Result<PagingOptions, HttpError> {
        let mut paged = PagingOptions::default();
        let wrong = |_| {
            HttpError::new(
                ErrorCode::BadName,
                "page= and urgent= need the names of people or groups",
            )
        };
        for (key, list) in url::form_urlencoded::parse(query.unwrap_or_default().as_bytes()) {
            for word in list.split(',') {
                match &*key {
                    "page" | "urgent" => paged.names.push(
                        UserName::parse(word.trim_start_matches('@'))
                            .map_err(wrong)?
                            .to_string(),
                    ),
                    "when" if !word.trim().is_empty() => {
                        paged.when.push(word.trim().to_lowercase())
                    }
                    _ => {}
                }
            }
        }
        Ok(paged)
    }

    /// Adds the URL's options to a report, and marks the alerts that page.
    pub(super) fn apply_to(&self, report: &mut Report) {
        report.url = self.key();
        report.urgent.clone_from(&self.names);
        // The senders of PagerDuty's API report only what should page.
        let is_event = report.is_event();
        for alert in &mut report.alerts {
            alert.pages = self.chooses(&severity(alert), is_event || !has_low_severity(alert));
        }
    }

    /// Returns whether a post pages that is shown as plain messages, which nothing resolves.
    pub(super) fn pages_for_text(&self, post: &Post) -> bool {
        match post.notice {
            HookNotice::Urgent(_) => true,
            // Its severity cannot be read, so it pages in doubt.
            HookNotice::Text(_) if post.broken == Some(BrokenJson::Trigger) => {
                !self.names.is_empty()
            }
            HookNotice::Text(_) => self.chooses("", false),
            HookNotice::Alerts { .. } | HookNotice::OtherEvent(_) => false,
        }
    }

    /// Identifies the URL, whatever the order and spelling of its options. Nodes store the result, so it must not change.
    fn key(&self) -> AlertKey {
        let names = self
            .names
            .iter()
            .filter_map(|name| UserName::parse(name).ok());
        let names: BTreeSet<String> = names.map(|name| name.key().as_str().to_owned()).collect();
        let when = BTreeSet::from_iter(&self.when);
        AlertKey::of(&serde_json::json!([names, when]).to_string())
    }

    /// `by_default` is the answer for a URL without `when`.
    fn chooses(&self, severity: &str, by_default: bool) -> bool {
        let is_chosen = self
            .when
            .iter()
            .any(|chosen| chosen == severity || chosen == ALWAYS);
        !self.names.is_empty() && (is_chosen || (self.when.is_empty() && by_default))
    }

    /// Returns the text below a line that names them.
    pub(super) fn before(&self, text: &str) -> String {
        let whole = if self.names.is_empty() {
            text.to_owned()
        } else {
            format!("@{}\n{text}", self.names.join(" @"))
        };
        cut_to_one_message(whole)
    }
}

/// In lower case; empty if the alert has none.
fn severity(alert: &Alert) -> String {
    let severity = alert.labels.get("severity");
    severity.map_or(String::new(), |severity| severity.to_lowercase())
}

pub(super) fn has_low_severity(alert: &Alert) -> bool {
    LOW_SEVERITIES.contains(&severity(alert).as_str())
}

impl Hook<'_> {
    /// If the node rejects it, the room hears of each reason once in an hour.
    ///
    /// # Errors
    /// If a retry may succeed.
    pub(super) async fn make_urgent(&self, message: &Nonce) -> Result<(), HttpError> {
        let asked = request::Urgent {
            id: self.id_of(message),
            on: Some(true),
            continued: None,
        };
        match self.session.ask(asked).await {
            Ok(_) => Ok(()),
            Err(error) if error.code.is_passing() => Err(error.into()),
            // The bridge has failed over to a node that has no copy yet. A retry sends the message there.
            Err(error) if error.code == ErrorCode::NoSuchMessage => {
                let message = "the message has not reached this node yet; try again";
                Err(HttpError::new(ErrorCode::Unavailable, message))
            }
            Err(error) => {
                let note = format!("That message is not urgent: `{}`", error.message);
                self.note_hourly(&note).await
            }
        }
    }
}
