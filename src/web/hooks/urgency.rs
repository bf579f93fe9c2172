//! Makes a webhook's messages urgent: critical alerts if its address has `?urgent=NAME`, and bodies with Mattermost's
//! `priority`.

use blake3::Hash;
use chat_protocol::limits::TEXT_CHARS_MAX;
use chat_protocol::requests::Urgency;
use chat_protocol::{ErrorCode, UserName, request};

use super::delivery::Hook;
use crate::http_error::HttpError;

/// The people and groups in the address of a webhook, each with its `@`.
#[derive(Default)]
pub(super) struct Paged(Vec<String>);

impl Paged {
    /// # Errors
    /// If something in `urgent` is no name.
    pub(super) fn of_query(query: Option<&str>) -> Result<Paged, HttpError> {
        let pairs = url::form_urlencoded::parse(query.unwrap_or_default().as_bytes());
        let mut names = Vec::new();
        for (_, list) in pairs.filter(|(key, _)| key == "urgent") {
            for name in list.split(',') {
                let wrong = |_| {
                    HttpError::new(
                        ErrorCode::BadName,
                        "urgent= needs the names of people or groups",
                    )
                };
                names.push(format!(
                    "@{}",
                    UserName::parse(name.trim_start_matches('@')).map_err(wrong)?
                ));
            }
        }
        Ok(Paged(names))
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the text below a line that names them.
    pub(super) fn before(&self, text: &str) -> String {
        let whole = if self.is_empty() {
            text.to_owned()
        } else {
            format!("{}\n{text}", self.0.join(" "))
        };
        match whole.chars().nth(TEXT_CHARS_MAX) {
            Some(_) => whole
                .chars()
                .take(TEXT_CHARS_MAX - 1)
                .chain(['…'])
                .collect(),
            None => whole,
        }
    }
}

impl Hook<'_> {
    /// Returns the state of an urgent message. An app cannot list those, so this repeats the request that has made it urgent.
    pub(super) async fn urgency(&self, message: Hash) -> Option<Urgency> {
        let (id, on) = (self.id_of(message), None);
        // A failure here must not keep the alert from being posted.
        let urgent = self.session.ask(request::Urgent { id, on }).await.ok()?;
        urgent.messages.first().map(|it| it.state)
    }

    /// Makes the message with this nonce urgent, or resolves it. A refusal is told in the room, since the sender of a
    /// webhook reads no answer.
    ///
    /// # Errors
    /// If a retry may succeed.
    pub(super) async fn set_urgent(&self, message: Hash, on: bool) -> Result<(), HttpError> {
        let id = self.id_of(message);
        match self.session.ask(request::Urgent { id, on: Some(on) }).await {
            Err(error) if error.code.is_passing() => Err(error.into()),
            Err(error) if on => {
                let note = format!("That message is not urgent: `{}`", error.message);
                self.send(self.hash(&[b"not urgent", message.as_bytes()]), &note)
                    .await
                    .map(drop)
            }
            _ => Ok(()),
        }
    }
}
