//! The state of urgent messages, which follows from their facts, their reactions and the time.

use std::sync::Arc;

use chat_common::lock::lock;
use chat_markup::excerpt;
use chat_protocol::Uid;
use chat_protocol::requests::{ACKNOWLEDGED, Urgency, UrgentAlert, UrgentMessage};
use chat_protocol::server::Message;

use super::Shared;
use crate::accounts::facts::Urgent;
use crate::notify::round_at;
use crate::store::{Reader, StoreError};

pub(crate) const DAY_US: i64 = 86_400_000_000;

#[derive(Clone)]
pub(crate) struct UrgentState {
    pub urgent: Urgent,
    pub message: Message,
    pub state: Urgency,
    pub round: u32,
    pub acknowledged_by: Option<Uid>,
}

impl Shared {
    /// Returns the urgent messages of the last day. A forward step of the clock makes none of them older.
    pub(crate) fn recent_urgent(&self) -> Vec<Urgent> {
        let (now, earliest) = (self.now(), self.clock.earliest_date(DAY_US));
        let mut all = self.accounts.look(|it| it.urgent.after(earliest));
        all.retain(|it| self.clock.beginning_of(&it.id, it.since).0 > now.0 - DAY_US);
        all
    }

    /// Leaves out the messages that this node does not have.
    pub(crate) async fn urgent_states(
        self: Arc<Self>,
        all: Vec<Urgent>,
    ) -> Result<Vec<UrgentState>, StoreError> {
        let node = Arc::clone(&self);
        let read = move |reader: &Reader| {
            let states = all
                .into_iter()
                .map(|urgent| node.urgent_state(reader, urgent));
            states.filter_map(Result::transpose).collect()
        };
        self.store.read(read).await
    }

    fn urgent_state(
        &self,
        reader: &Reader,
        mut urgent: Urgent,
    ) -> Result<Option<UrgentState>, StoreError> {
        urgent.since = self.clock.beginning_of(&urgent.id, urgent.since);
        let Some(message) = reader.message(&urgent.id)? else {
            return Ok(None);
        };
        let mut acknowledged = reader
            .reacted_by(&urgent.id, ACKNOWLEDGED)?
            .into_iter()
            .map(|(uid, _)| uid);
        let stored = acknowledged.find(|uid| urgent.people.contains(uid));
        let heard = lock(&self.notifier.pager).news(&urgent.id);
        if stored.is_some() {
            lock(&self.notifier.pager).acknowledgement_is_stored(&urgent.id);
        }
        let acknowledged_by = stored.or(heard.acknowledged_by);
        let round = round_at(urgent.since, self.notifier.options().waits, self.now());
        let state = match round {
            _ if acknowledged_by.is_some() => Urgency::Acknowledged,
            _ if urgent.is_resolved || heard.is_resolved || message.deleted => Urgency::Resolved,
            Some(_) => Urgency::Open,
            None => Urgency::Unanswered,
        };
        let round = round.filter(|_| state == Urgency::Open).unwrap_or_default();
        Ok(Some(UrgentState {
            urgent,
            message,
            state,
            round,
            acknowledged_by,
        }))
    }

    /// Returns `None` if the user may not read the message.
    pub(crate) fn show_urgent(&self, it: &UrgentState, uid: &Uid) -> Option<UrgentMessage> {
        self.may_see(&it.urgent.room, uid).then(|| UrgentMessage {
            room: self.room_label(&it.urgent.room, uid),
            id: it.urgent.id.clone(),
            from: it.message.from.clone(),
            text: excerpt(it.message.text.as_deref().unwrap_or_default()),
            people: it
                .urgent
                .people
                .iter()
                .map(|uid| self.named_user(uid))
                .collect(),
            since: it.urgent.since,
            state: it.state,
            round: it.round,
            alert: Some(self.urgent_alert(it, uid)),
            acknowledged_by: it.acknowledged_by.as_ref().map(|uid| self.named_user(uid)),
        })
    }

    /// Decides how the message alerts the user, in all clients and on all devices.
    pub(crate) fn urgent_alert(&self, it: &UrgentState, uid: &Uid) -> UrgentAlert {
        if it.state != Urgency::Open
            || !it.urgent.people.contains(uid)
            || !self.can_be_called(uid, &it.urgent.room)
        {
            return UrgentAlert::None;
        }
        let settings = self.accounts.look(|it| it.settings(uid));
        if settings
            .ignore
            .iter()
            .flatten()
            .any(|ignored| ignored.uid == it.message.uid)
        {
            UrgentAlert::None
        } else if settings.forbids_urgent_when_quiet && self.undisturbed_until(uid).is_some() {
            UrgentAlert::Show
        } else {
            UrgentAlert::Notify
        }
    }
}
