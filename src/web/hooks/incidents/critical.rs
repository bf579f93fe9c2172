//! Chooses the urgent message for a group with critical alerts. A new critical alert joins a message that will page
//! again. If there is none, it gets a message of its own, which pages.
//!
//! An edit records for which critical alerts a message has paged: its nonce follows from them. So another bridge does
//! not page again for a repeated report. In doubt, it pages.

use blake3::Hash;

use super::{Incident, MESSAGES_MAX, is_edit_stored, nonces};
use crate::hooks::formats::alerts::Alert;
use crate::hooks::urgency::Paging;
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
        let (mut silent, mut without_message) = (Vec::new(), Vec::new());
        for (at, alert) in firing.iter().copied().enumerate() {
            let is_likely = at + 1 == firing.len() || memory.has_message(&self.key(alert));
            // The search goes on until it has found an alert that can get a new message.
            if is_likely || without_message.len() < SEARCHED_MAX {
                match self.paging_of(alert).await? {
                    Paging::Repeats => return Ok(Some(alert)),
                    Paging::Silent => silent.push(alert),
                    Paging::NoMessage | Paging::Resolved => without_message.push(alert),
                }
            }
        }
        for alert in &silent {
            if without_message.is_empty() || self.has_paged_for_all(alert, &firing).await? {
                return Ok(Some(alert));
            }
        }
        let unseen = without_message
            .iter()
            .find(|it| !memory.was_shown(&self.key(it)));
        Ok(unseen.or(without_message.first()).copied())
    }

    /// Records that the message of `leading` stands for the critical alerts that fire now.
    pub(super) async fn record_paged(
        &self,
        leading: &Alert,
        message: Hash,
        text: &str,
    ) -> Result<(), HttpError> {
        let firing = Vec::from_iter(self.critical().filter(|it| it.is_firing()));
        if firing.len() > 1 {
            self.hook
                .edit(message, self.paged_nonce(leading, &firing), text)
                .await?;
        }
        Ok(())
    }

    async fn has_paged_for_all(
        &self,
        leading: &Alert,
        firing: &[&Alert],
    ) -> Result<bool, HttpError> {
        let others = self.hook.memory.other_alerts(&self.key(leading));
        let is_known = |alert: &&Alert| {
            let has_joined = others.iter().any(|(id, _)| *id == alert.id);
            alert.id == leading.id || (has_joined && self.hook.memory.was_shown(&self.key(alert)))
        };
        // The alerts that have just resolved were firing in the last report.
        let before = Vec::from_iter(self.critical());
        Ok(firing.iter().all(is_known)
            || is_edit_stored(self.hook, self.paged_nonce(leading, firing)).await?
            || is_edit_stored(self.hook, self.paged_nonce(leading, &before)).await?)
    }

    /// Returns the state of the alert's latest message.
    async fn paging_of(&self, alert: &Alert) -> Result<Paging, HttpError> {
        for number in 0..MESSAGES_MAX {
            let (message, end) = nonces(self.hook, self.key(alert), number);
            match self.hook.paging_of(message).await? {
                Paging::Resolved => {}
                // An acknowledged message stays so when it ends.
                Paging::Silent if is_edit_stored(self.hook, end).await? => {}
                state => return Ok(state),
            }
        }
        Ok(Paging::NoMessage)
    }

    fn critical(&self) -> impl Iterator<Item = &Alert> {
        self.report
            .newest_first()
            .filter(|alert| alert.is_critical())
    }

    fn paged_nonce(&self, leading: &Alert, alerts: &[&Alert]) -> Hash {
        let mut ids = Vec::from_iter(alerts.iter().map(|alert| *alert.id.as_bytes()));
        ids.sort_unstable();
        self.hook
            .hash(&[b"paged", leading.id.as_bytes(), &ids.concat()])
    }
}
