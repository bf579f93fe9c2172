//! Chooses the urgent message for a group with critical alerts. A report with new critical alerts gets a new
//! message, which pages. Adding them to an earlier message would let somebody acknowledge alerts that they never saw.
//!
//! An edit records for which critical alerts a message has paged: its nonce follows from them. So another bridge does
//! not page again for a repeated report. In doubt, it pages. Another such edit marks a message that continues an
//! acknowledged one, so that an incident does not page again while its alerts resolve one by one.

use blake3::Hash;
use chat_protocol::requests::Urgency;

use super::{Incident, MESSAGES_MAX, is_edit_stored, nonces, send_or_edit};
use crate::hooks::formats::alerts::Alert;
use crate::http_error::HttpError;

/// Maximum alerts for which the bridge looks for a message that it does not remember. The page waits for that.
const SEARCHED_MAX: usize = 10;

impl Incident<'_> {
    /// Returns the alert whose urgent message shows the group; `None` if the report pages nobody.
    pub(super) async fn paging_alert(&self) -> Result<Option<&Alert>, HttpError> {
        let memory = self.hook.memory;
        let firing = Vec::from_iter(
            self.critical()
                .filter(|it| it.is_firing() && !self.hook.paged.is_empty()),
        );
        let (mut with_message, mut without_message) = (Vec::new(), Vec::new());
        for (at, alert) in firing.iter().copied().enumerate() {
            let is_likely = at + 1 == firing.len() || memory.has_message(&self.key(alert));
            if is_likely || without_message.len() < SEARCHED_MAX {
                match self.message_of(self.key(alert)).await? {
                    Some(message) => with_message.push((alert, message)),
                    None => without_message.push(alert),
                }
            }
        }
        let Some((newest, _)) = with_message.first() else {
            return Ok(firing.last().copied());
        };
        for (alert, _) in with_message.iter().take(SEARCHED_MAX) {
            if self.has_paged_for_all(self.key(alert), &firing).await? {
                return Ok(Some(alert));
            }
        }
        if without_message.is_empty() {
            // An earlier attempt may have failed between sending a message and making it urgent.
            for (_, message) in &with_message {
                if !self.is_quiet(*message).await? {
                    self.hook.set_urgent(*message, true).await?;
                }
            }
            return Ok(Some(newest));
        }
        let unseen = without_message
            .iter()
            .find(|it| !memory.was_shown(&self.key(it)));
        Ok(unseen.or(without_message.first()).copied())
    }

    /// Sends or edits the message of `leading`, and records that it stands for the critical alerts that fire now.
    pub(super) async fn show_critical(
        &self,
        leading: &Alert,
        text: String,
        last_text: Option<&str>,
    ) -> Result<(), HttpError> {
        let (hook, firing) = (
            self.hook,
            Vec::from_iter(self.critical().filter(|it| it.is_firing())),
        );
        let is_quiet = last_text.is_none() && self.continues_acknowledged(leading, &firing).await?;
        let text = if is_quiet {
            text
        } else {
            hook.paged.before(&text)
        };
        let message = send_or_edit(hook, self.key(leading), &text, last_text).await?;
        if is_quiet {
            hook.edit(message, self.quiet_nonce(message), &text).await?;
        } else {
            hook.set_urgent(message, true).await?;
        }
        if firing.len() > 1 {
            hook.edit(message, self.paged_nonce(self.key(leading), &firing), &text)
                .await?;
        }
        Ok(())
    }

    async fn continues_acknowledged(
        &self,
        leading: &Alert,
        firing: &[&Alert],
    ) -> Result<bool, HttpError> {
        if let Some(message) = self.message_of(self.key(leading)).await? {
            return self.is_quiet(message).await;
        }
        let resolved = Vec::from_iter(
            self.critical()
                .filter(|it| !it.is_firing())
                .map(|it| self.key(it)),
        );
        // An alert that was silenced is missing from the report, so only this bridge's memory has it.
        let last_shown = self.hook.memory.group(&self.group).with_message.pop();
        for key in resolved
            .into_iter()
            .rev()
            .take(SEARCHED_MAX)
            .chain(last_shown)
        {
            if let Some(message) = self.message_of(key).await?
                && self.has_paged_for_all(key, firing).await?
            {
                return Ok(self.is_quiet(message).await?
                    || self.hook.urgency(message).await == Some(Urgency::Acknowledged));
            }
        }
        Ok(false)
    }

    async fn is_quiet(&self, message: Hash) -> Result<bool, HttpError> {
        is_edit_stored(self.hook, self.quiet_nonce(message)).await
    }

    async fn has_paged_for_all(&self, leading: Hash, firing: &[&Alert]) -> Result<bool, HttpError> {
        let others = self.hook.memory.other_alerts(&leading);
        let is_known = |alert: &&Alert| {
            let has_joined = others.iter().any(|(id, _)| *id == alert.id);
            self.key(alert) == leading
                || (has_joined && self.hook.memory.was_shown(&self.key(alert)))
        };
        // The alerts that have just resolved were firing in the last report.
        let before = Vec::from_iter(self.critical());
        Ok(firing.iter().all(is_known)
            || is_edit_stored(self.hook, self.paged_nonce(leading, firing)).await?
            || is_edit_stored(self.hook, self.paged_nonce(leading, &before)).await?)
    }

    /// Returns the nonce of the alert's message, unless that has ended.
    async fn message_of(&self, alert: Hash) -> Result<Option<Hash>, HttpError> {
        for number in 0..MESSAGES_MAX {
            let (message, end) = nonces(self.hook, alert, number);
            if !self.hook.has_sent(message).await? {
                break;
            }
            if !is_edit_stored(self.hook, end).await? {
                return Ok(Some(message));
            }
        }
        Ok(None)
    }

    fn critical(&self) -> impl Iterator<Item = &Alert> {
        self.report
            .newest_first()
            .filter(|alert| alert.is_critical())
    }

    fn quiet_nonce(&self, message: Hash) -> Hash {
        self.hook.hash(&[b"quiet", message.as_bytes()])
    }

    fn paged_nonce(&self, leading: Hash, alerts: &[&Alert]) -> Hash {
        let mut ids = Vec::from_iter(alerts.iter().map(|alert| *alert.id.as_bytes()));
        ids.sort_unstable();
        self.hook
            .hash(&[b"paged", leading.as_bytes(), &ids.concat()])
    }
}
