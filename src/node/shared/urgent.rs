//! The state of urgent messages, which follows from their facts, their reactions and the time.

use std::sync::Arc;

use chat_markup::excerpt;
use chat_protocol::requests::{ACKNOWLEDGED, Urgency, UrgentMessage};
use chat_protocol::server::Message;
use chat_protocol::{Ts, Uid};

use super::Shared;
use crate::accounts::facts::Urgent;
use crate::notify::{Turn, round_at};
use crate::store::{Reader, StoreError};

const DAY_US: i64 = 86_400_000_000;

#[derive(Clone)]
pub(crate) struct UrgentState {
    pub urgent: Urgent,
    pub message: Message,
    pub state: Urgency,
    pub round: u32,
    pub acknowledged_by: Option<Uid>,
}

impl Shared {
    /// Returns the urgent messages of the last day.
    pub(crate) fn recent_urgent(&self) -> Vec<Urgent> {
        let day_ago = Ts(self.now().0 - DAY_US);
        self.accounts
            .look(|accounts| accounts.urgent.after(day_ago))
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
        urgent: Urgent,
    ) -> Result<Option<UrgentState>, StoreError> {
        let Some(message) = reader.message(&urgent.id)? else {
            return Ok(None);
        };
        let mut acknowledged = reader
            .reacted_by(&urgent.id, ACKNOWLEDGED)?
            .into_iter()
            .map(|(uid, _)| uid);
        let acknowledged_by = acknowledged.find(|uid| urgent.people.contains(uid));
        let round = round_at(urgent.since, self.notifier.options().waits, self.now());
        let state = match round {
            _ if acknowledged_by.is_some() => Urgency::Acknowledged,
            _ if urgent.is_resolved || message.deleted => Urgency::Resolved,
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
            acknowledged_by: it.acknowledged_by.as_ref().map(|uid| self.named_user(uid)),
        })
    }

    /// Returns this node's turn among those that are up.
    pub(crate) fn own_turn(&self) -> Turn {
        let nodes = self.replicator().nodes().into_iter();
        Turn {
            place: nodes
                .filter(|node| node.up && node.name < self.config.name)
                .count() as u32,
            waits: self.notifier.options().waits,
        }
    }
}
