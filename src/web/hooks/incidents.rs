//! Shows a report about a group of alerts in the room.
//!
//! Each firing alert belongs to the message that first announced it, and the node records that. New alerts get a new
//! message, because nobody should acknowledge alerts that they never saw. A message ends with the last of its alerts.
//! `plan` decides that, and this file carries it out. `unrecorded` finds the messages of which the node has no record.
//!
//! Each step can be repeated, so a report whose sender has hung up goes on at its next attempt.

mod plan;
mod unrecorded;

use std::sync::Arc;

use blake3::Hash;
use chat_markup::without_bot_mentions;
use chat_protocol::requests::{AlertMessage, Firing, RECORDED_ALERTS_MAX, Urgency};
use chat_protocol::{ErrorCode, Nonce, Refusal, request};

use self::plan::{Ending, Plan};
use super::delivery::Hook;
use super::formats::alerts::Report;
use super::urgency::Paging;
use crate::http_error::HttpError;

pub(super) async fn show(hook: &Hook<'_>, report: Report) -> Result<(), HttpError> {
    let incident = Incident {
        report: Arc::new(report),
        hook,
    };
    let report = &*incident.report;
    let asked = request::OpenAlerts {
        room: hook.room.clone(),
        group: report.group.clone(),
    };
    let mut open =
        unless_unable(hook.session.ask(asked).await)?.map_or(Vec::new(), |answer| answer.messages);
    incident.add_unrecorded(&mut open).await?;

    // A new alert that is left out shows only in the count.
    let group = hook.hash(&[
        report.group.as_str().as_bytes(),
        &report.sender.to_le_bytes(),
    ]);
    let has_grown = report.left_out > hook.memory.left_out(&group);
    let plan = loop {
        let plan = Plan::new(
            report,
            &open,
            |alert| hook.paged.pages_for(alert),
            has_grown,
        );
        match incident.show_firing(&plan).await? {
            Shown::Done => break plan,
            Shown::Deleted(nonce) => open
                .iter_mut()
                .filter(|message| message.nonce == nonce)
                .for_each(|message| message.urgency = Some(Urgency::Resolved)),
        }
    };
    hook.memory
        .note_left_out(group, if plan.is_firing { report.left_out } else { 0 });
    incident.show_ended(&plan).await
}

/// One report, on its way into a hook's room.
struct Incident<'a> {
    hook: &'a Hook<'a>,
    report: Arc<Report>,
}

enum Shown {
    Done,
    /// Somebody has deleted the message that was to be edited.
    Deleted(Nonce),
}

impl Incident<'_> {
    /// Sends or edits the one message that shows the whole group, and pages.
    async fn show_firing(&self, plan: &Plan<'_>) -> Result<Shown, HttpError> {
        let hook = self.hook;
        let Some(leading) = plan.leading else {
            return Ok(Shown::Done);
        };
        let news = leading.clone();
        let earlier = plan
            .current
            .as_ref()
            .map_or(Vec::new(), |nonce| self.earlier_names(nonce));
        let pages = hook.paged.pages_for(leading);
        let text = self
            .compose(move |report| report.message(Some(&news), &earlier))
            .await?;
        let text = if pages {
            hook.paged.before(&text)
        } else {
            text
        };
        let message = match plan.current.clone() {
            None => self.send_new(leading, &text).await?,
            Some(message) if hook.edit(&message, &hook.random_nonce(), &text).await? => message,
            Some(message) => return Ok(Shown::Deleted(message)),
        };
        self.record(
            &message,
            plan.news.iter().map(|alert| alert.firing.clone()).collect(),
            true,
        )
        .await?;
        if pages {
            let paging = if plan.is_continued {
                Paging::Continue
            } else {
                Paging::Begin
            };
            hook.set_urgent(&message, paging).await?;
            self.mark_paged_alerts(&message, &text).await?;
        }
        let others = self
            .report
            .newest_first()
            .filter(|alert| alert.id != leading.id);
        hook.memory.note_other_alerts(
            &message,
            others.map(|other| (other.id, other.name_beside(leading))),
        );
        Ok(Shown::Done)
    }

    async fn show_ended(&self, plan: &Plan<'_>) -> Result<(), HttpError> {
        let mut is_shown = plan.is_firing;
        for (message, alerts) in &plan.partly_ended {
            self.record(message, alerts.clone(), false).await?;
        }
        for (message, ending) in &plan.ended {
            let earlier = self.earlier_names(&message.nonce);
            let ended = ending.clone();
            let text = self.compose(move |report| match ended {
                _ if !is_shown => report.message(None, &earlier),
                Ending::Resolved(alert) => report.message_of_resolved(&alert, &earlier),
                Ending::Continued => report.continued_message(),
                Ending::Vanished => report.vanished_message(),
            });
            is_shown |= self
                .end(message, &text.await?, matches!(ending, Ending::Continued))
                .await?;
        }
        if !is_shown {
            let nonce = self.hook.nonce(&[b"resolved", self.report.id().as_bytes()]);
            self.hook
                .send(
                    &nonce,
                    &self.compose(|report| report.message(None, &[])).await?,
                )
                .await?;
        }
        Ok(())
    }

    /// Gives a message its last text, and ends its urgency. Returns false if the room lacks the message.
    async fn end(
        &self,
        message: &AlertMessage,
        text: &str,
        continued: bool,
    ) -> Result<bool, HttpError> {
        let hook = self.hook;
        let nonce = self.end_nonce(message);
        let ending = hook.session.ask(request::EndAlerts {
            room: hook.room.clone(),
            group: self.report.group.clone(),
            message: message.nonce.clone(),
            text: text.to_owned(),
            nonce: nonce.clone(),
            continued,
            replace: self.report.last_heading(message, continued),
        });
        match unless_unable(ending.await) {
            Ok(Some(_)) => Ok(true),
            Ok(None) => {
                hook.set_urgent(&message.nonce, Paging::End).await?;
                hook.edit(&message.nonce, &nonce, text).await
            }
            Err(error) if error.code == ErrorCode::NoSuchMessage => Ok(false),
            Err(error) => Err(error.into()),
        }
    }

    async fn record(
        &self,
        message: &Nonce,
        alerts: Vec<Firing>,
        on: bool,
    ) -> Result<(), HttpError> {
        for alerts in alerts.chunks(RECORDED_ALERTS_MAX) {
            let room = self.hook.room.clone();
            let group = self.report.group.clone();
            let asked = request::RecordAlerts {
                room,
                group,
                message: message.clone(),
                alerts: alerts.to_vec(),
                on,
            };
            unless_unable(self.hook.session.ask(asked).await)?;
        }
        Ok(())
    }

    /// Returns the names of the alerts that have stood in this message, and have ended or are silenced since.
    fn earlier_names(&self, message: &Nonce) -> Vec<String> {
        let is_listed = |id: &Hash| self.report.newest_first().any(|alert| alert.id == *id);
        let others = self.hook.memory.other_alerts(message).into_iter();
        others
            .filter(|(id, _)| !is_listed(id))
            .map(|(_, name)| name)
            .collect()
    }

    /// Writes a text on a blocking thread, because that takes long for a large report.
    async fn compose(
        &self,
        write: impl FnOnce(&Report) -> String + Send + 'static,
    ) -> Result<String, HttpError> {
        let report = Arc::clone(&self.report);
        let bots = self.hook.bots.clone();
        let text =
            tokio::task::spawn_blocking(move || without_bot_mentions(&write(&report), &bots)).await;
        text.map_err(|_| HttpError::new(ErrorCode::Internal, "the alerts could not be shown"))
    }
}

/// Returns `None` if the node keeps no records, because its database is damaged. Alerts page all the same.
fn unless_unable<T>(answer: Result<T, Refusal>) -> Result<Option<T>, Refusal> {
    match answer {
        Err(error) if error.code == ErrorCode::Internal => Ok(None),
        answer => answer.map(Some),
    }
}
