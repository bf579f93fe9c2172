//! Snoozes a page, or hands it over. One fact does either; [`Wait`](super::wait::Wait) says what follows from it.

use std::collections::BTreeSet;
use std::time::Duration;

use chat_protocol::fact::on_call::Deferral;
use chat_protocol::fact::{Author, Change};
use chat_protocol::requests::{ACKNOWLEDGED, Urgency};
use chat_protocol::time::days;
use chat_protocol::version::WITH_SNOOZING;
use chat_protocol::{ErrorCode, MessageId, Refusal, Ts, Uid};

use crate::accounts::ALARMS_APP;
use crate::accounts::facts::Urgent;
use crate::features::mentions;
use crate::features::paging::Paging;
use crate::features::paging::requests::messages::react;
use crate::handler::wait_for_confirmations;
use crate::shared::own_messages;

/// A longer snooze would outlast the shift of the person for whom it rings.
const SNOOZE_MAX: Duration = days(7);

/// Maximum snoozes and handovers of one page, because facts stay for good.
const DEFERRALS_MAX: usize = 200;

impl Paging<'_> {
    pub(in crate::features::paging) async fn snooze(
        &self,
        id: &MessageId,
        by: &Uid,
        until: Ts,
    ) -> Result<Urgent, Refusal> {
        if until.since(self.shared.now()) > SNOOZE_MAX {
            return Err(Refusal::new(
                ErrorCode::BadFrame,
                "a page can be snoozed for 7 days at most",
            ));
        }
        self.shared
            .check_upgraded(WITH_SNOOZING, "snoozing")
            .await?;
        self.defer(id, by, by, Some(until)).await
    }

    pub(in crate::features::paging) async fn hand_page_over(
        &self,
        id: &MessageId,
        by: &Uid,
        to: &Uid,
    ) -> Result<Urgent, Refusal> {
        if by == to {
            return Err(forbidden(
                "you cannot hand a page over to yourself: acknowledge it instead",
            ));
        }
        self.shared
            .check_upgraded(WITH_SNOOZING, "handing a page over")
            .await?;
        self.defer(id, by, to, None).await
    }

    /// Without `until`, the page rings at once. Returns it as it is now.
    async fn defer(
        &self,
        id: &MessageId,
        by: &Uid,
        to: &Uid,
        until: Option<Ts>,
    ) -> Result<Urgent, Refusal> {
        let shared = self.shared;
        let alone = self.state.changing_pages.lock().await;
        let mut page = self.deferrable(id, by).await?;
        self.check_receiver(&page, to)?;
        let replaced = self.acknowledgements_to_replace(&page).await?;
        let now = shared.now();
        let deferral = Deferral {
            by: by.clone(),
            at: now,
            to: to.clone(),
            until: until.unwrap_or(now),
            replaced,
        };
        let change = Change::UrgentDeferred {
            id: id.clone(),
            deferral: Box::new(deferral.clone()),
        };
        shared.decide(Author::Machine, "", vec![change]).await?;
        drop(alone);
        for uid in BTreeSet::from_iter(deferral.replaced.iter().map(|answer| &answer.by)) {
            self.remove_acknowledgement(&page, uid).await;
        }
        wait_for_confirmations(shared).await;
        page.deferrals.push(deferral);
        Ok(page)
    }

    /// Returns the page, if this person may snooze it or hand it over.
    pub(in crate::features::paging) async fn deferrable(
        &self,
        id: &MessageId,
        by: &Uid,
    ) -> Result<Urgent, Refusal> {
        let page = self.shared.accounts.urgent(id).await?;
        let page = page.filter(|page| self.shared.access().may_see(&page.room, by));
        let state = self
            .urgent_states(Vec::from_iter(page.clone()))
            .await?
            .pop();
        let (Some(page), Some(state)) = (page, state) else {
            return Err(Refusal::new(
                ErrorCode::NoSuchMessage,
                "there is no such page",
            ));
        };
        if state.state == Urgency::Resolved {
            return Err(forbidden("this page has already ended"));
        }
        if !state.responders.may_acknowledge.contains(by) {
            return Err(forbidden(
                "you can snooze or hand over only a page that somebody else has sent to you or your group",
            ));
        }
        if page.deferrals.len() >= DEFERRALS_MAX {
            return Err(forbidden(&format!(
                "this page was snoozed or handed over {DEFERRALS_MAX} times, which is the limit: acknowledge it, or resolve it"
            )));
        }
        Ok(page)
    }

    fn check_receiver(&self, page: &Urgent, uid: &Uid) -> Result<(), Refusal> {
        let name = self.shared.named_user(uid).name;
        if *uid == page.id.uid() {
            return Err(forbidden(&format!(
                "{name} has sent this page, so it cannot ring for them"
            )));
        }
        if !mentions::can_be_notified(self.shared, uid, &page.room) {
            return Err(forbidden(&format!(
                "{name} cannot be paged, or cannot read this page"
            )));
        }
        Ok(())
    }

    /// The reaction no longer counts, so it must not look as if it did. The fact is enough if this fails.
    async fn remove_acknowledgement(&self, page: &Urgent, uid: &Uid) {
        let removed = if *uid == *ALARMS_APP {
            own_messages::react_as_chat(
                self.shared,
                page.room.clone(),
                page.id.clone(),
                ACKNOWLEDGED,
                false,
            )
            .await
        } else {
            react(self.shared, uid, &page.room, &page.id, ACKNOWLEDGED, false).await
        };
        if let Err(error) = removed {
            tracing::warn!(%error, "cannot remove the acknowledgement of a snoozed page");
        }
    }
}

fn forbidden(message: &str) -> Refusal {
    Refusal::new(ErrorCode::Forbidden, message)
}
