//! Decides which messages a report about a group of alerts sends or edits.
//!
//! An app cannot read its room, and the web bridge may restart, so the nodes' nonces are the record. A report's firing
//! alerts stand in the message of the newest one, whose nonce follows from that alert's labels and start. So any bridge
//! finds the message again, and a new firing gets a new one. The edit that ends a message has such a nonce too.
//!
//! An alert needs a further message if its message was deleted, if that has ended and the alert is back with the same
//! start, or if more alerts are left out than before. Its messages are numbered for that.

mod critical;

use std::sync::Arc;

use blake3::Hash;
use chat_markup::without_bot_mentions;
use chat_protocol::ErrorCode;

use super::delivery::Hook;
use super::formats::alerts::{Alert, Report};
use super::memory::random_number;
use crate::http_error::HttpError;

/// Maximum number of messages of one alert that are found again. Beyond that, each report is a new message.
const MESSAGES_MAX: u8 = 16;

/// Maximum number of a report's resolved alerts for which the web bridge looks for a message that it does not remember.
/// Each try counts towards the session's rate, so at the default rate these take up to 20 seconds.
const SEARCHED_ALERTS_MAX: usize = 50;

/// Maximum number of messages that are remembered for a group whose reports leave out alerts.
const GROUP_MESSAGES_MAX: usize = 50;

pub(super) async fn show(hook: &Hook<'_>, report: Report) -> Result<(), HttpError> {
    let incident = Incident {
        group: hook.hash(&[report.group_id.as_bytes()]),
        report: Arc::new(report),
        hook,
    };
    let leading = incident
        .paging_alert()
        .await?
        .or_else(|| incident.leading_alert());
    if let Some(leading) = leading {
        incident.show_firing(leading).await?;
    }
    incident.show_resolved(leading).await
}

/// One report, on its way into a hook's room.
struct Incident<'a> {
    hook: &'a Hook<'a>,
    report: Arc<Report>,
    /// The key of the report's group in the memory.
    group: Hash,
}

impl Incident<'_> {
    /// Returns the alert whose message shows the group, or `None` if nothing fires.
    fn leading_alert(&self) -> Option<&Alert> {
        let (memory, report) = (self.hook.memory, &self.report);
        let firing = || report.newest_first().filter(|alert| alert.is_firing());
        // An older alert is news too if it has been silenced or inhibited so far.
        let unseen = firing().find(|alert| !memory.was_shown(&self.key(alert)));
        let listed = unseen.or_else(|| firing().next());
        if listed.is_some() || report.left_out_firing() == 0 {
            return listed;
        }
        // Only alerts that are left out still fire, so the message of a resolved one has to stand for them.
        let has_message = |alert: &&Alert| memory.has_message(&self.key(alert));
        let newest = report.newest_first().next();
        report.newest_first().find(has_message).or(newest)
    }

    async fn show_firing(&self, leading: &Alert) -> Result<(), HttpError> {
        let (memory, report, key) = (self.hook.memory, &self.report, self.key(leading));
        let (news, earlier) = (leading.clone(), self.earlier_names(leading));
        let text = self.compose(move |report| report.message(Some(&news), &earlier));
        let mut group = memory.group(&self.group);
        // A new alert that is left out shows only in the count.
        let last_text = (report.left_out > group.left_out)
            .then(|| without_bot_mentions(&report.continued_message(), &self.hook.bots));
        if leading.is_critical() && !self.hook.paged.is_empty() {
            self.show_critical(leading, text.await?, last_text.as_deref())
                .await?;
        } else {
            send_or_edit(self.hook, key, &text.await?, last_text.as_deref()).await?;
        }

        let others = report.newest_first().filter(|alert| alert.id != leading.id);
        let names = others.map(|other| (other.id, other.name_beside(leading)));
        memory.note_other_alerts(key, names);
        for alert in report.newest_first().filter(|alert| alert.is_firing()) {
            memory.note_shown(self.key(alert), alert.id == leading.id);
        }
        group.left_out = report.left_out;
        group.was_truncated |= report.left_out > 0;
        let kept = |other: &Hash| group.was_truncated && *other != key;
        group.with_message.retain(kept);
        group.with_message.push(key);
        if group.with_message.len() > GROUP_MESSAGES_MAX {
            group.with_message.remove(0);
        }
        memory.note_group(self.group, group);
        Ok(())
    }

    /// Ends the messages of the resolved alerts, except that of `leading`.
    async fn show_resolved(&self, leading: Option<&Alert>) -> Result<(), HttpError> {
        let (hook, report) = (self.hook, &self.report);
        let has_ended =
            |alert: &&Alert| !alert.is_firing() && leading.is_none_or(|it| it.id != alert.id);
        let resolved: Vec<&Alert> = report.newest_first().filter(has_ended).collect();
        let mut is_shown = leading.is_some();
        for (at, alert) in resolved.iter().enumerate() {
            let is_likely = at == 0 || hook.memory.has_message(&self.key(alert));
            // The oldest alert is among those searched, because it has the group's first message.
            if is_likely || at < SEARCHED_ALERTS_MAX - 1 || at == resolved.len() - 1 {
                let (ended, earlier) = ((*alert).clone(), self.earlier_names(alert));
                let text = self.compose(move |report| match is_shown {
                    true => report.message_of_resolved(&ended, &earlier),
                    false => report.message(None, &earlier),
                });
                let text = text.await?;
                is_shown |= end_messages(hook, self.key(alert), &text, is_likely).await?;
            }
        }
        if leading.is_none() {
            self.end_group(is_shown).await?;
        }
        for alert in resolved {
            hook.memory.forget(&self.key(alert));
        }
        Ok(())
    }

    /// Ends the messages of alerts that the report has left out, and shows the end unless a message has it already.
    async fn end_group(&self, mut is_shown: bool) -> Result<(), HttpError> {
        let (hook, report) = (self.hook, &self.report);
        let group = hook.memory.group(&self.group);
        let whole = self.compose(|report| report.message(None, &[])).await?;
        if group.was_truncated || report.left_out > 0 {
            let continued = without_bot_mentions(&report.continued_message(), &self.hook.bots);
            let is_listed = |key: &Hash| report.newest_first().any(|it| self.key(it) == *key);
            for key in group.with_message.into_iter().rev() {
                if !is_listed(&key) {
                    let text = if is_shown { &continued } else { &whole };
                    is_shown |= end_messages(hook, key, text, true).await?;
                    hook.memory.forget(&key);
                }
            }
        }
        if !is_shown {
            let nonce = hook.hash(&[b"resolved", report.id().as_bytes()]);
            hook.send(nonce, &whole).await?;
        }
        hook.memory.forget_group(&self.group);
        Ok(())
    }

    fn key(&self, alert: &Alert) -> Hash {
        self.hook.hash(&[alert.id.as_bytes()])
    }

    /// Returns the names of the alerts that have stood in this alert's message, and have ended or are silenced since.
    fn earlier_names(&self, alert: &Alert) -> Vec<String> {
        let mut others = self.hook.memory.other_alerts(&self.key(alert));
        others.retain(|(id, _)| self.report.newest_first().all(|alert| alert.id != *id));
        others.into_iter().map(|(_, name)| name).collect()
    }

    /// Writes a text on a blocking thread, because that takes long for a large report.
    async fn compose(
        &self,
        write: impl FnOnce(&Report) -> String + Send + 'static,
    ) -> Result<String, HttpError> {
        let (report, bots) = (Arc::clone(&self.report), self.hook.bots.clone());
        let text =
            tokio::task::spawn_blocking(move || without_bot_mentions(&write(&report), &bots)).await;
        text.map_err(|_| HttpError::new(ErrorCode::Internal, "the alerts could not be shown"))
    }
}

/// Edits the alert's open message, or sends one. With `last_text`, it ends an open message with that text, and sends a
/// new one. Returns the message's nonce.
async fn send_or_edit(
    hook: &Hook<'_>,
    alert: Hash,
    text: &str,
    last_text: Option<&str>,
) -> Result<Hash, HttpError> {
    for number in 0..MESSAGES_MAX {
        let (message, end) = nonces(hook, alert, number);
        let is_over = match last_text {
            Some(last_text) => end_message(hook, (message, end), last_text).await?,
            None => is_edit_stored(hook, end).await?,
        };
        if is_over {
            continue;
        }
        // Even an unchanged text is sent as an edit, because only an edit tells that the message has been deleted.
        if hook.edit(message, random_nonce(hook), text).await? {
            return Ok(message);
        }
        // `sent` also answers the nonce of a deleted message, with that message's time. Clocks may differ, so an
        // earlier time is only a reason to check.
        if hook.send(message, text).await? >= hook.opened
            || hook.edit(message, random_nonce(hook), text).await?
        {
            return Ok(message);
        }
    }
    let message = random_nonce(hook);
    hook.send(message, text).await.map(|_| message)
}

/// Returns whether the room has an edit with this nonce, and changes nothing. It edits a message that does not exist,
/// which a node accepts only as the repetition of a stored edit.
async fn is_edit_stored(hook: &Hook<'_>, nonce: Hash) -> Result<bool, HttpError> {
    hook.edit(random_nonce(hook), nonce, "?").await
}

/// Ends the alert's messages. Returns whether it has one. With `skips_deleted`, the search goes on after one missing
/// message, which somebody may have deleted.
async fn end_messages(
    hook: &Hook<'_>,
    alert: Hash,
    text: &str,
    skips_deleted: bool,
) -> Result<bool, HttpError> {
    let (mut is_found, mut skips_left) = (false, u8::from(skips_deleted));
    for number in 0..MESSAGES_MAX {
        if end_message(hook, nonces(hook, alert, number), text).await? {
            // If all numbers are in use, the newest message may have a random nonce.
            is_found = number + 1 < MESSAGES_MAX;
        } else if skips_left > 0 {
            skips_left -= 1;
        } else {
            break;
        }
    }
    Ok(is_found)
}

/// Gives a message its last text, and ends its urgency. Returns false if the room lacks the message.
async fn end_message(
    hook: &Hook<'_>,
    (message, end): (Hash, Hash),
    text: &str,
) -> Result<bool, HttpError> {
    let is_there = hook.edit(message, end, text).await?;
    if is_there && !hook.paged.is_empty() {
        hook.set_urgent(message, false).await?;
    }
    Ok(is_there)
}

fn random_nonce(hook: &Hook<'_>) -> Hash {
    hook.hash(&[&random_number().to_le_bytes()])
}

/// Returns the nonce of one of the alert's messages, and that of the edit that ends it.
fn nonces(hook: &Hook<'_>, alert: Hash, number: u8) -> (Hash, Hash) {
    let nonce = |kind: &[u8]| hook.hash(&[kind, alert.as_bytes(), &[number]]);
    (nonce(b"message"), nonce(b"end"))
}
