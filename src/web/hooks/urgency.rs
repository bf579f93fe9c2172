//! Makes a webhook's messages urgent: those that its address chooses by `?urgent=NAME` and `&when=`, and bodies with
//! Mattermost's `priority`. The sender of a webhook reads no answer, so mistakes are told in the room.

use chat_protocol::limits::TEXT_CHARS_MAX;
use chat_protocol::requests::Urgency;
use chat_protocol::{ErrorCode, Nonce, UserName, request};

use super::HookNotice;
use super::delivery::Hook;
use super::formats::alerts::Alert;
use crate::http_error::HttpError;

/// Nobody expects an alert of these severities to page.
const QUIET_SEVERITIES: [&str; 3] = ["warning", "info", "none"];

const ALWAYS: &str = "always";

/// The people and groups in the address of a webhook, and the posts for which it pages them.
#[derive(Default)]
pub(super) struct Paged {
    names: Vec<String>,
    /// Severities in lower case, or [`ALWAYS`]. Without any, critical alerts page.
    when: Vec<String>,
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
        self.pages_at(&alert.severity())
    }

    /// Returns whether a notice pages that is posted as plain messages, which nothing resolves.
    pub(super) fn pages_for_text(&self, notice: &HookNotice) -> bool {
        match notice {
            HookNotice::Urgent(_) => true,
            HookNotice::Text(_) => self.pages_at(""),
            // Released URLs have never paged for these.
            HookNotice::UndatedAlerts(_, report) => {
                !self.when.is_empty()
                    && report
                        .newest_first()
                        .any(|alert| alert.is_firing() && self.pages_for(alert))
            }
            HookNotice::Alerts(_) => false,
        }
    }

    /// Returns why a notice pages nobody, if its sender may well expect it to.
    pub(super) fn surprise(&self, notice: &HookNotice) -> Option<&'static str> {
        let is_loud =
            |alert: &&Alert| alert.is_firing() && !QUIET_SEVERITIES.contains(&&*alert.severity());
        match notice {
            _ if self.pages_for_text(notice) => None,
            _ if self.names.is_empty() => (!self.when.is_empty()).then_some("the URL has `when=`, but no `urgent=NAME`."),
            HookNotice::Text(_) | HookNotice::Urgent(_) => Some("it is no alert with a severity. To page for every post, add `&when=always` to the URL."),
            HookNotice::UndatedAlerts(_, report) => report.newest_first().find(is_loud).map(|_| {
                "an alert without `startsAt` pages only if the URL names its severity, as in `&when=critical`."
            }),
            HookNotice::Alerts(report) => {
                let pages = report.newest_first().any(|alert| alert.is_firing() && self.pages_for(alert));
                report.newest_first().find(is_loud).filter(|_| !pages).map(|_| {
                    "the URL does not page for its severity. Name the severities that should, as in `&when=page,critical`, or add `&when=always`."
                })
            }
        }
    }

    fn pages_at(&self, severity: &str) -> bool {
        let is_chosen = self
            .when
            .iter()
            .any(|chosen| chosen == severity || chosen == ALWAYS);
        !self.names.is_empty() && (is_chosen || (self.when.is_empty() && severity == "critical"))
    }

    /// Returns the text below a line that names them.
    pub(super) fn before(&self, text: &str) -> String {
        let whole = if self.names.is_empty() {
            text.to_owned()
        } else {
            format!("@{}\n{text}", self.names.join(" @"))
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

    /// Tells of a URL that will not page as meant, before the first outage shows it.
    pub(super) async fn warn_of_mistakes(&self, surprise: Option<&str>) -> Result<(), HttpError> {
        if let Some(why) = surprise {
            let note =
                format!("That post has paged nobody, because {why} This note appears only once.");
            self.send(
                &self.nonce(&[b"paged nobody", self.paged.when.join(",").as_bytes()]),
                &note,
            )
            .await?;
        }
        if self.paged.names.is_empty() {
            return Ok(());
        }
        let asked = request::Unpageable {
            room: self.room.clone(),
            names: self.paged.names.clone(),
        };
        for name in self.session.ask(asked).await?.names {
            self.note_once("", &format!("This webhook's URL has `urgent={name}`, but no person or group of that name can read this room.")).await?;
        }
        Ok(())
    }

    async fn note_once(&self, period: &str, note: &str) -> Result<(), HttpError> {
        self.send(
            &self.nonce(&[b"note", period.as_bytes(), note.as_bytes()]),
            note,
        )
        .await
    }
}
