//! Finds the signs that a webhook will not page as meant, or cannot end its pages. Nobody reads the answers to a webhook,
//! so the room gets a note, once for each kind of mistake.

use chat_protocol::paging::report::Report;
use chat_protocol::request;
use chat_protocol::requests::StoredReport;

use super::delivery::Hook;
use super::formats::monitors::Monitor;
use super::urgency::{PagingOptions, has_low_severity};
use super::{HookNotice, Post};
use crate::http_error::HttpError;

const INVALID_JSON: &str = "its JSON is not valid. The sender's template has to escape quotation marks, backslashes and line breaks.";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Mistake {
    NobodyNamed,
    OtherSeverity,
    BrokenJson {
        has_paged: bool,
    },
    /// The post is a chat message, and no alert.
    PlainText {
        has_paged: bool,
        monitor: Option<Monitor>,
    },
    AcknowledgeEvent,
    EventWithoutAction,
}

impl Mistake {
    /// A report must have got its URL's options before.
    pub(super) fn of(post: &Post, paged: &PagingOptions) -> Option<Mistake> {
        let has_paged = paged.pages_for_text(post);
        let monitor = post.monitor;
        match &post.notice {
            HookNotice::OtherEvent(event) if event.is_acknowledge => {
                Some(Mistake::AcknowledgeEvent)
            }
            HookNotice::OtherEvent(_) => Some(Mistake::EventWithoutAction),
            // A script that asks for an urgent message expects no end.
            HookNotice::Urgent(_) if monitor.is_none() => None,
            _ if paged.names.is_empty() && !has_paged => {
                (!paged.when.is_empty()).then_some(Mistake::NobodyNamed)
            }
            _ if post.broken.is_some() => Some(Mistake::BrokenJson { has_paged }),
            HookNotice::Text(_) | HookNotice::Urgent(_) => {
                Some(Mistake::PlainText { has_paged, monitor })
            }
            HookNotice::Alerts { report, .. } => Mistake::of_alerts(report),
        }
    }

    fn of_alerts(report: &Report) -> Option<Mistake> {
        let firing = || report.alerts.iter().filter(|alert| alert.is_firing());
        if firing().any(|alert| alert.pages) {
            return None;
        }
        let has_loud_alert = firing().any(|alert| !has_low_severity(alert));
        has_loud_alert.then_some(Mistake::OtherSeverity)
    }

    fn note(self) -> String {
        let nobody_paged = |why: &str| format!("That post has paged nobody, because {why}");
        match self {
            Mistake::NobodyNamed => nobody_paged("the URL has `when=`, but no `urgent=NAME`."),
            Mistake::OtherSeverity => nobody_paged(
                "the URL does not page for its severity. Name the severities that should, as in `&when=page,critical`, or add `&when=always`.",
            ),
            Mistake::BrokenJson { has_paged: true } => {
                format!("A recovery cannot end that page, because {INVALID_JSON}")
            }
            Mistake::BrokenJson { has_paged: false } => nobody_paged(INVALID_JSON),
            Mistake::PlainText {
                has_paged: true,
                monitor,
            } => format!(
                "In this format, a recovery cannot end that page, and pages again. {}",
                advice(monitor)
            ),
            Mistake::PlainText { monitor, .. } => {
                let for_scripts = match monitor {
                    Some(_) => "",
                    None => " To page for every post of a script, add `&when=always` to the URL.",
                };
                let advice = advice(monitor);
                nobody_paged(&format!("it is no alert. {advice}{for_scripts}"))
            }
            Mistake::AcknowledgeEvent => {
                "The monitor has sent `acknowledge`, which the chat ignores: acknowledge pages here. \
                 If that was a recovery, let the monitor send `resolve`. In Uptime Kuma, choose auto resolve."
                    .to_owned()
            }
            Mistake::EventWithoutAction => {
                "The monitor has sent an event whose `event_action` is neither `trigger` nor `resolve`, \
                 so no page has begun or ended. In Uptime Kuma, choose auto resolve."
                    .to_owned()
            }
        }
    }
}

fn advice(monitor: Option<Monitor>) -> String {
    match monitor {
        Some(monitor) => format!(
            "Use {}, as the recipe for {} in the manual's `WEBHOOKS.md` shows.",
            monitor.recipe(),
            monitor.name()
        ),
        None => "Let a monitor send PagerDuty's format to this URL. The manual's `WEBHOOKS.md` has recipes \
                 for Uptime Kuma, Gatus, Healthchecks, Zabbix, Netdata and Icinga."
            .to_owned(),
    }
}

impl Hook<'_> {
    /// Tells of a URL that will not page as meant, before the first outage shows it. `stored` is the answer to a report.
    pub(super) async fn warn_of_mistakes(
        &self,
        mistake: Option<Mistake>,
        stored: Option<StoredReport>,
    ) -> Result<(), HttpError> {
        if let Some(reason) = stored.as_ref().and_then(|stored| stored.waiting.as_ref()) {
            let note =
                format!("That alert has not paged yet: `{reason}`. It pages as soon as it can.");
            self.note_hourly(&note).await?;
        }
        if let Some(mistake) = mistake {
            let note = format!("{} This note appears only once.", mistake.note());
            self.note_once(&self.paged.when.join(","), &note).await?;
        }
        let unpageable = match stored {
            Some(stored) => stored.unpageable,
            None => self.unpageable().await?,
        };
        for name in unpageable {
            self.note_once("", &format!("This webhook's URL has `urgent={name}`, but no person or group of that name can read this room.")).await?;
        }
        Ok(())
    }

    pub(super) async fn note_hourly(&self, note: &str) -> Result<(), HttpError> {
        self.note_once(&present_hour(), note).await
    }

    async fn unpageable(&self) -> Result<Vec<String>, HttpError> {
        if self.paged.names.is_empty() {
            return Ok(Vec::new());
        }
        self.join().await?;
        let asked = request::Unpageable {
            room: self.room.clone(),
            names: self.paged.names.clone(),
        };
        Ok(self.session.ask(asked).await?.names)
    }

    /// The same note appears again only in another `period`. Its nonce ensures that, and the memory saves the requests.
    async fn note_once(&self, period: &str, note: &str) -> Result<(), HttpError> {
        let parts: [&[u8]; 3] = [b"note", period.as_bytes(), note.as_bytes()];
        let key = self.hash(&parts);
        if !self.memory.has_sent_note(&key) {
            self.send(&self.nonce(&parts), note).await?;
            self.memory.remember_note(key);
        }
        Ok(())
    }
}

/// Returns the number of hours since 1970, as a part for a nonce.
pub(super) fn present_hour() -> String {
    (jiff::Timestamp::now().as_second() / 3600).to_string()
}
