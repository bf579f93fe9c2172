//! Finds the messages of which the node has no record: those that another bridge has only just sent, and those that
//! version 0.5.0 has stored. For that, a message's nonce follows from one of its alerts, and so do the nonces of two kinds
//! of edit. Stored messages have these nonces, so they must not change.

use std::collections::HashSet;

use chat_protocol::Nonce;
use chat_protocol::requests::{AlertMessage, Urgency};

use super::Incident;
use crate::hooks::formats::alerts::Alert;
use crate::http_error::HttpError;

/// An alert needs a further message each time its page starts again. So many have a number of one byte in
/// their nonce.
const SHORT_NUMBERS: u32 = 16;

/// Maximum alerts of a report whose messages are looked for: half of them the oldest, and half the newest.
const SEARCHED_MAX: usize = 100;

/// Maximum messages of a report that are examined by trial edits, which count towards the rate of writes. Older ones count as open.
const EXAMINED_MAX: usize = 4;

impl Incident<'_> {
    /// Adds those messages to `open`, and records them. It asks nothing about an alert that the node knows.
    pub(super) async fn add_unrecorded(
        &self,
        open: &mut Vec<AlertMessage>,
    ) -> Result<(), HttpError> {
        let recorded = open
            .iter()
            .filter(|message| message.urgency != Some(Urgency::Resolved))
            .flat_map(|message| &message.alerts);
        let recorded: HashSet<_> = recorded.map(|alert| alert.labels.clone()).collect();
        let mut unknown = Vec::from_iter(
            self.report
                .newest_first()
                .rev()
                .filter(|alert| !recorded.contains(&alert.firing.labels)),
        );
        let mut searched = unknown.clone();
        if searched.len() > SEARCHED_MAX {
            searched.drain(SEARCHED_MAX / 2..searched.len() - SEARCHED_MAX / 2);
        }
        let mut found = Vec::new();
        for alert in searched.into_iter().rev() {
            let message = self
                .open_message_of(alert, open, found.len() < EXAMINED_MAX)
                .await?;
            found.extend(message.map(|nonce| (alert, nonce)));
        }
        unknown.retain(|alert| {
            alert.is_firing() && found.iter().all(|(owner, _)| owner.id != alert.id)
        });
        let first = open.len();
        for (place, (owner, nonce)) in found.into_iter().enumerate() {
            // In doubt, an alert pages once more. One that does not page has stood in the message of any newer alert.
            let pages = |alert: &Alert| self.hook.paged.pages_for(alert);
            let is_paging = owner.is_firing() && pages(owner);
            let urgency = if is_paging {
                self.hook.urgency(&nonce).await
            } else {
                None
            };
            let has_paged = is_paging
                && place < EXAMINED_MAX
                && !unknown.is_empty()
                && self.has_paged_for_all(owner).await?;
            let others = unknown.extract_if(.., |alert| {
                has_paged || (owner.is_firing() && !pages(alert) && alert.order() < owner.order())
            });
            let alerts = Vec::from_iter(others.chain([owner]).map(|alert| alert.firing.clone()));
            if owner.is_firing() {
                self.record(&nonce, alerts.clone(), true).await?;
            }
            open.insert(
                first,
                AlertMessage {
                    nonce,
                    alerts,
                    urgency,
                    age_s: None,
                    unchanged_s: None,
                },
            );
        }
        Ok(())
    }

    /// Sends a new message for the alert, and returns its nonce. Two bridges that get the same report choose the same one.
    pub(super) async fn send_new(&self, alert: &Alert, text: &str) -> Result<Nonce, HttpError> {
        let mut nonce = self.numbered(b"message", alert, self.count_messages(alert).await?);
        self.hook.send(&nonce, text).await?;
        // The nonce of an expired message seems unused, but sends nothing.
        if !self.hook.has_sent(&nonce).await? {
            nonce = self.hook.random_nonce();
            self.hook.send(&nonce, text).await?;
        }
        Ok(nonce)
    }

    /// Returns the nonce for the edit that ends a message.
    pub(super) fn end_nonce(&self, message: &AlertMessage) -> Nonce {
        let own: HashSet<_> = message.alerts.iter().map(|alert| &alert.labels).collect();
        match self.owner_of(&message.nonce, |alert| own.contains(&alert.firing.labels)) {
            Some((alert, number)) => self.numbered(b"end", alert, number),
            None => self.end_without_owner(&message.nonce),
        }
    }

    /// Stores an edit whose nonce says that all paging alerts of this report have paged.
    pub(super) async fn mark_paged_alerts(
        &self,
        message: &Nonce,
        text: &str,
    ) -> Result<(), HttpError> {
        let pages = |alert: &Alert| alert.is_firing() && self.hook.paged.pages_for(alert);
        if self
            .report
            .newest_first()
            .filter(|alert| pages(alert))
            .count()
            > 1
            && let Some((owner, _)) = self.owner_of(message, pages)
        {
            self.hook
                .edit(message, &self.paged_nonce(owner, Alert::is_firing), text)
                .await?;
        }
        Ok(())
    }

    /// The message of a resolved alert may have ended already, because ending it again is harmless.
    async fn open_message_of(
        &self,
        alert: &Alert,
        known: &[AlertMessage],
        examines: bool,
    ) -> Result<Option<Nonce>, HttpError> {
        let Some(number) = self.count_messages(alert).await?.checked_sub(1) else {
            return Ok(None);
        };
        let message = self.numbered(b"message", alert, number);
        let is_skipped = known.iter().any(|other| other.nonce == message)
            || (examines
                && alert.is_firing()
                && self
                    .has_either_edit([
                        self.numbered(b"end", alert, number),
                        self.end_without_owner(&message),
                    ])
                    .await?);
        Ok((!is_skipped).then_some(message))
    }

    /// The alerts that have just resolved were firing in the last report.
    async fn has_paged_for_all(&self, owner: &Alert) -> Result<bool, HttpError> {
        self.has_either_edit([
            self.paged_nonce(owner, Alert::is_firing),
            self.paged_nonce(owner, |_| true),
        ])
        .await
    }

    /// It doubles the number until one is unused, and then halves the range.
    async fn count_messages(&self, alert: &Alert) -> Result<u32, HttpError> {
        let mut at_least = 0_u32;
        let mut at_most = u32::MAX;
        while at_least < at_most {
            let number = at_least + at_least.min((at_most - at_least) / 2);
            if self
                .hook
                .has_sent(&self.numbered(b"message", alert, number))
                .await?
            {
                at_least = number + 1;
            } else {
                at_most = number;
            }
        }
        Ok(at_least)
    }

    /// It edits a message that does not exist, which a node accepts only as the repetition of a stored edit.
    async fn has_either_edit(&self, [one, other]: [Nonce; 2]) -> Result<bool, HttpError> {
        let none = self.hook.random_nonce();
        Ok(self.hook.edit(&none, &one, "?").await?
            || (one != other && self.hook.edit(&none, &other, "?").await?))
    }

    /// Returns the alert from which the message has its nonce, and the message's number.
    fn owner_of(&self, message: &Nonce, may_be: impl Fn(&Alert) -> bool) -> Option<(&Alert, u32)> {
        let alerts = Vec::from_iter(self.report.newest_first().filter(|alert| may_be(alert)));
        let mut all =
            (0..SHORT_NUMBERS).flat_map(|number| alerts.iter().map(move |alert| (*alert, number)));
        all.find(|(alert, number)| self.numbered(b"message", alert, *number) == *message)
    }

    fn numbered(&self, kind: &[u8], alert: &Alert, number: u32) -> Nonce {
        let width = if number < SHORT_NUMBERS { 1 } else { 4 };
        self.hook.nonce(&[
            kind,
            self.hook.hash(&[alert.id.as_bytes()]).as_bytes(),
            &number.to_le_bytes()[..width],
        ])
    }

    fn end_without_owner(&self, message: &Nonce) -> Nonce {
        self.hook.nonce(&[b"end", message.as_str().as_bytes()])
    }

    fn paged_nonce(&self, owner: &Alert, counts: fn(&Alert) -> bool) -> Nonce {
        let paging = self
            .report
            .newest_first()
            .filter(|alert| counts(alert) && self.hook.paged.pages_for(alert));
        let mut ids = Vec::from_iter(paging.map(|alert| *alert.id.as_bytes()));
        ids.sort_unstable();
        self.hook.nonce(&[
            b"paged",
            self.hook.hash(&[owner.id.as_bytes()]).as_bytes(),
            &ids.concat(),
        ])
    }
}
