//! Finds events by their time. No index is needed for that, because the time rises with `seq` in each log but an
//! import's.

use std::sync::Arc;

use chat_protocol::{Body, Event, MessageId, Origin, RoomKey, Seq, Ts, VersionVector};

use super::reader::Reader;
use crate::store::error::StoreError;

/// One call reads at most this many events of each log, so that other readers do not wait long.
const EVENTS_OF_LOG_MAX: usize = 500;

impl Reader {
    /// Returns the next events that `since` does not cover and that are later than `after`, the oldest first, and
    /// whether more follow. Leaves out imported ones.
    pub(crate) fn events_by_time(
        &self,
        since: &VersionVector,
        after: Ts,
        held: &VersionVector,
    ) -> Result<(Vec<Arc<Event>>, bool), StoreError> {
        let mut events = Vec::new();
        let mut complete_until = None;
        for (origin, end) in held.iter().filter(|(origin, _)| !origin.is_of_import()) {
            let start = self.last_seq_until(origin, after, since.get(origin), end)?;
            let count = (end.saturating_sub(start) as usize).min(EVENTS_OF_LOG_MAX);
            if count == 0 {
                continue;
            }
            let read = self.events_after(origin, start, count, usize::MAX)?;
            if let Some(last) = read.last().filter(|last| last.seq < end) {
                complete_until = Some(last.ts.min(complete_until.unwrap_or(last.ts)));
            }
            events.extend(read);
        }
        events.retain(|event| complete_until.is_none_or(|until| event.ts <= until));
        events.sort_by(|one, other| (one.ts, &one.origin).cmp(&(other.ts, &other.origin)));
        Ok((events, complete_until.is_some()))
    }

    /// Returns whether the room has a message from before `ts`. `None` stands for all rooms and conversations.
    pub(crate) fn has_message_before(
        &self,
        room: Option<&RoomKey>,
        ts: Ts,
    ) -> Result<bool, StoreError> {
        let rid = match room.map(|room| self.rid(room)).transpose()? {
            Some(None) => return Ok(false),
            rid => rid.flatten(),
        };
        let mut select = self.conn().prepare_cached(
            "SELECT 1 FROM rooms WHERE (?1 IS NULL OR rid = ?1)
               AND EXISTS (SELECT 1 FROM timeline WHERE timeline.rid = rooms.rid AND ts < ?2)",
        )?;
        Ok(select.exists((rid, ts.0))?)
    }

    /// Returns the messages of these rooms that have this time. If there is none, returns those that had it when a node
    /// acknowledged them: a message that two nodes have accepted stands at the earlier of its two times.
    pub(crate) fn messages_at(
        &self,
        rooms: &[RoomKey],
        ts: Ts,
        held: &VersionVector,
    ) -> Result<Vec<MessageId>, StoreError> {
        let page = self
            .after(rooms, ts.just_before(), 1, held)?
            .messages
            .into_iter();
        let mut ids = Vec::from_iter(
            page.filter(|message| message.ts == ts)
                .map(|message| message.id),
        );
        if !ids.is_empty() {
            return Ok(ids);
        }
        for (origin, end) in held.iter().filter(|(origin, _)| !origin.is_of_import()) {
            let event = self.event(origin, self.last_seq_until(origin, ts, 0, end)?)?;
            let is_meant = |event: &Event| {
                event.ts == ts
                    && rooms.contains(&event.room)
                    && matches!(event.body, Body::Message { .. })
            };
            ids.extend(
                event
                    .filter(is_meant)
                    .map(|event| MessageId::new(&event.uid, &event.nonce)),
            );
        }
        Ok(ids)
    }

    /// Returns the last event between `low` and `high` that is not later than `ts`; `low` if there is none.
    fn last_seq_until(
        &self,
        origin: &Origin,
        ts: Ts,
        mut low: Seq,
        mut high: Seq,
    ) -> Result<Seq, StoreError> {
        // Most logs have ended long ago, so the search tries the end first.
        let mut next = high;
        while low < high {
            if self
                .event(origin, next)?
                .is_some_and(|event| event.ts <= ts)
            {
                low = next;
            } else {
                high = next - 1;
            }
            next = (low + high).div_ceil(2);
        }
        Ok(low)
    }
}
