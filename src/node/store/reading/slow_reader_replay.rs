//! Replays events from the log, one by one, for a client that has missed live events because it reads too slowly.

use std::sync::Arc;

use chat_protocol::limits::PAGE_BYTES;
use chat_protocol::{Event, RoomKey, VersionVector};

use super::current_message::{self, message_bytes, update_bytes};
use super::missed_events::{MissedEvent, MissedEvents, VisibleChange};
use super::reader::{Reader, event_at};
use crate::store::error::StoreError;
use crate::store::tables::event_rows::kind;
use crate::store::writing::commit::{Outcome, UpdateKind};
use crate::store::writing::registers;

/// Maximum number of events that one call scans, so that the call stays short. This includes events that are skipped
/// because they have no visible effect.
const EVENTS_SCANNED_MAX: usize = 4 * 1024;

/// A part of the missed events.
#[derive(Clone, Debug, Default)]
pub struct Replay {
    pub items: Vec<Replayed>,
    /// The version vector of the events that the client has after this part. The next call continues from here.
    pub since: VersionVector,
    pub more: bool,
}

/// A missed event and its effect for users. The effect shows the message in its current state, with later edits and
/// deletions applied. The replay skips events that have no visible effect.
#[derive(Clone, Debug)]
pub struct Replayed {
    pub event: Arc<Event>,
    pub outcome: Outcome,
}

impl Reader {
    /// Returns the next batch of the room's events that the version vector `since` does not cover, in order, each with
    /// the current state of its message. A batch has at most `limit` events and about 256 KiB. After the last batch,
    /// the client has all events that `up_to` covers.
    pub fn replay(
        &self,
        room: &RoomKey,
        since: &VersionVector,
        limit: usize,
        up_to: &VersionVector,
    ) -> Result<Replay, StoreError> {
        let mut replay = Replay {
            since: since.clone(),
            ..Replay::default()
        };
        let rooms = std::slice::from_ref(room);
        let mut missed = MissedEvents::open(self, rooms, since, up_to)?;
        let mut bytes = 0;
        for _ in 0..EVENTS_SCANNED_MAX {
            if replay.items.len() >= limit.max(1) || bytes >= PAGE_BYTES {
                break;
            }
            let Some((_, event)) = missed.peek() else {
                break;
            };
            if let Some(outcome) = self.current_outcome(&missed, event)? {
                bytes += match &outcome {
                    Outcome::Message(view)
                    | Outcome::Moved(view)
                    | Outcome::Updated { view, .. } => message_bytes(view),
                    Outcome::Early(update) => update_bytes(update),
                    Outcome::Topic | Outcome::Hidden => 0,
                };
                let place = event.position;
                let event = event_at(self.conn(), self.interner(), place.oid, place.seq)?
                    .ok_or_else(|| StoreError::Damaged(format!("no event at {place:?}")))?;
                replay.items.push(Replayed {
                    event: Arc::new(event),
                    outcome,
                });
            }
            missed.advance(&mut replay.since)?;
        }
        replay.more = missed.peek().is_some();
        if !replay.more {
            replay.since.merge(up_to);
        }
        Ok(replay)
    }

    fn current_outcome(
        &self,
        missed: &MissedEvents<'_>,
        event: &MissedEvent,
    ) -> Result<Option<Outcome>, StoreError> {
        if event.kind == kind::TOPIC {
            let counts = registers::topic_position(self.conn(), event.rid)? == Some(event.position);
            return Ok(counts.then_some(Outcome::Topic));
        }
        let standing = match missed.visible_change(event)? {
            VisibleChange::Nothing => return Ok(None),
            VisibleChange::OrphanUpdate(update) => return Ok(Some(Outcome::Early(update))),
            VisibleChange::Message(standing) => standing,
        };
        let view = current_message::message_at(self.conn(), self.interner(), standing.position)?;
        let Some(kind) = event.update_kind() else {
            return Ok(Some(Outcome::Message(view)));
        };
        if view.deleted && kind != UpdateKind::Delete {
            return Ok(None);
        }
        Ok(Some(Outcome::Updated { kind, view }))
    }
}
