//! Lets an app's new page inherit the wait of its open ones. An alert that moves between pods gets a new message each
//! time, and would otherwise never be old enough to escalate.

use chat_protocol::requests::ACKNOWLEDGED;
use chat_protocol::time::DAY;
use chat_protocol::{Ts, Uid};

use super::Addressees;
use crate::accounts::ALARMS_APP;
use crate::accounts::facts::Urgent;
use crate::features::paging::Paging;
use crate::features::paging::ringing::rhythm::end_of_first_hour;
use crate::store::{Reader, StoreError};

impl Paging<'_> {
    /// Returns for how many microseconds nobody has answered the app's open pages to the same addressees.
    ///
    /// An acknowledgement or a snooze of any of them starts the count again. So does the hour after which the owners are told:
    /// an older page still rings, but would make each new one wake the whole rotation at once.
    pub(in crate::features::paging) async fn inherited_wait(
        &self,
        app: &Uid,
        to: &Addressees,
    ) -> Option<i64> {
        let now = self.shared.now();
        let waits = self.shared.notifications().waits();
        let earliest = self.shared.clock.earliest_date(DAY);
        let mut earlier = self.shared.accounts.read(|accounts| {
            let own = accounts.urgent.of_author(app);
            Vec::from_iter(own.filter(|page| page.since > earliest).cloned())
        });
        for page in &mut earlier {
            page.since = self.shared.clock.beginning_of(&page.id, page.since);
        }
        earlier.retain(|page| {
            let has_same_people = || page.people.iter().all(|uid| to.people.contains(uid));
            now < end_of_first_hour(page.since, waits)
                && page.cause.pause.is_none()
                && page.cause.groups == to.groups
                && (!to.groups.is_empty() || has_same_people())
        });
        if earlier.iter().all(|page| page.is_resolved()) {
            return None;
        }
        let node = self.shared.to_arc()?;
        let read = move |reader: &Reader| node.paging().unanswered_since(reader, earlier, now);
        // A damaged database must not keep the message from paging.
        let start = self.shared.store.read(read).await.ok()??;
        Some(now.offset_us(start)).filter(|waited| *waited > 0)
    }

    /// A storm has hundreds of pages, so it reads only the messages that can decide.
    fn unanswered_since(
        &self,
        reader: &Reader,
        earlier: Vec<Urgent>,
        now: Ts,
    ) -> Result<Option<Ts>, StoreError> {
        let waits = self.shared.notifications().waits();
        let mut answered_after = Ts(0);
        let mut open = Vec::new();
        for page in earlier {
            let counts = |(uid, _)| {
                uid == *ALARMS_APP || self.responders(&page).may_acknowledge.contains(&uid)
            };
            if !page.deferrals.is_empty()
                || reader
                    .reacted_by(&page.id, ACKNOWLEDGED)?
                    .into_iter()
                    .any(counts)
            {
                answered_after = answered_after.max(page.since);
            } else if !page.is_resolved() {
                // The extra round lets a page be open when the owners are due to hear of it.
                let over = end_of_first_hour(page.waiting_since(), waits) + waits.urgent;
                let start = if now < over {
                    page.waiting_since()
                } else {
                    page.since
                };
                open.push((start, page.id));
            }
        }
        open.sort_unstable();
        for (start, id) in open {
            if reader
                .readable_message(&id)?
                .is_some_and(|message| !message.deleted)
            {
                return Ok(Some(start.max(answered_after)));
            }
        }
        Ok(None)
    }
}
