//! Makes a webhook's messages urgent: those that its address chooses by `?urgent=NAME` and `&when=`, and bodies with
//! Mattermost's `priority`.

use chat_protocol::cutting::cut_to_one_message;
use chat_protocol::requests::Urgency;
use chat_protocol::{ErrorCode, Nonce, UserName, request};

use super::HookNotice;
use super::delivery::Hook;
use super::formats::alerts::Alert;
use crate::http_error::HttpError;

const ALWAYS: &str = "always";

/// The people and groups in the address of a webhook, and the posts for which it pages them.
#[derive(Default)]
pub(super) struct Paged {
    pub(super) names: Vec<String>,
    /// Severities in lower case, or [`ALWAYS`].
    pub(super) when: Vec<String>,
}

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Paging {
    Begin,
    /// The message replaces one that nobody has answered.
    Continue,
    End,
}

impl Paged {
    /// # Errors
    /// If something in `urgent` is no name.
    pub(super) fn of_query(query: Option<&str>) -> Result<Paged, HttpError> {
        let mut paged = Paged::default();
        let wrong = |_| {
            HttpError::new(
                ErrorCode::BadName,
                "urgent= needs the names of people or groups",
            )
        };
        for (key, list) in url::form_urlencoded::parse(query.unwrap_or_default().as_bytes()) {
            for word in list.split(',') {
                match &*key {
                    "urgent" => paged.names.push(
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

    pub(super) fn pages_for(&self, alert: &Alert) -> bool {
        self.chooses(
            &alert.severity(),
            alert.is_event || !alert.has_low_severity(),
        )
    }

    /// Returns whether a notice pages that is posted as plain messages, which nothing resolves.
    pub(super) fn pages_for_text(&self, notice: &HookNotice) -> bool {
        match notice {
            HookNotice::Urgent(_) => true,
            HookNotice::Text(_) => self.chooses("", false),
            HookNotice::Alerts(_) | HookNotice::OtherEvent(_) => false,
        }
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

impl Hook<'_> {
    /// Makes the message urgent if it is not, and returns its state. After a failure, the caller tries [`Hook::set_urgent`].
    pub(super) async fn urgency(&self, message: &Nonce) -> Option<Urgency> {
        let asked = request::Urgent {
            id: self.id_of(message),
            on: None,
            continued: None,
        };
        Some(self.session.ask(asked).await.ok()?.messages.first()?.state)
    }

    /// If the node rejects it, the room hears of each reason once in an hour.
    ///
    /// # Errors
    /// If a retry may succeed.
    pub(super) async fn set_urgent(
        &self,
        message: &Nonce,
        paging: Paging,
    ) -> Result<(), HttpError> {
        let asked = request::Urgent {
            id: self.id_of(message),
            on: Some(paging != Paging::End),
            continued: (paging == Paging::Continue).then_some(true),
        };
        match self.session.ask(asked).await {
            Err(error) if error.code.is_passing() => Err(error.into()),
            // The bridge has failed over to a node that has no copy yet. A retry sends the message there.
            Err(error) if error.code == ErrorCode::NoSuchMessage && paging != Paging::End => {
                let message = "the message has not reached this node yet; try again";
                Err(HttpError::new(ErrorCode::Unavailable, message))
            }
            Err(error) if paging != Paging::End => {
                let hour = jiff::Timestamp::now().as_second() / 3600;
                self.note_once(
                    &hour.to_string(),
                    &format!("That message is not urgent: `{}`", error.message),
                )
                .await
            }
            _ => Ok(()),
        }
    }
}
