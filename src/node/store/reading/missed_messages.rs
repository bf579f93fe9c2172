//! Returns the messages that a client has missed. Each message comes only once, in its current state.

use std::collections::HashMap;
use std::collections::hash_map::Entry;

use chat_protocol::limits::{HISTORY_MAX, PAGE_BYTES};
use chat_protocol::server::{Message, MessageUpdate};
use chat_protocol::{RoomKey, Seq, Ts, VersionVector};

use super::current_message::{self, message_bytes, update_bytes};
use super::missed_events::{MissedEvents, VisibleChange};
use super::pagination::sort;
use super::reader::Reader;
use crate::store::error::StoreError;
use crate::store::soft::read_markers::HeldLogs;
use crate::store::tables::event_rows::StoredPosition;
use crate::store::tables::interner::Rid;
use crate::store::tables::message_id_index::MessagePosition;
use crate::store::writing::registers;
use crate::support::injected_faults::{InjectedFault, is_injected};

/// Maximum events that are scanned for one page, so that a page is built quickly. A scan of many events can yield few
/// messages, for example if one message has thousands of reactions.
const EVENTS_SCANNED_MAX: usize = 4 * 1024;

/// A part of the missed messages.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct SincePage {
    /// The messages, oldest first. A page may have none even if more pages follow.
    pub messages: Vec<Message>,
    /// Edits and deletions that reached this node before the messages that they change. The client may have received
    /// those messages from another node.
    pub updates: Vec<MessageUpdate>,
    /// The version vector of the events that the client has after this page. The next call continues from here.
    pub since: VersionVector,
    pub more: bool,
}

impl Reader {
    /// Returns a page of the messages that were written or changed after the version vector `since`, in one room or in
    /// several together. The page ends after `limit` messages (200 at most) or about 256 KiB. A message that changed
    /// several times appears only once, on the page that covers its last change.
    ///
    /// If an edit or deletion has reached this node before its message, the page lists it in `updates`, where it counts
    /// towards `limit`. After the last page, the client has all events that `up_to` covers.
    pub fn since(
        &self,
        rooms: &(impl AsRef<[RoomKey]> + ?Sized),
        since: &VersionVector,
        limit: usize,
        up_to: &VersionVector,
    ) -> Result<SincePage, StoreError> {
        Ok(self.missed_page(rooms.as_ref(), since, limit, up_to)?.0)
    }

    /// Returns the page for [`Reader::since`], and the time of the first event after it.
    fn missed_page(
        &self,
        rooms: &[RoomKey],
        since: &VersionVector,
        limit: usize,
        up_to: &VersionVector,
    ) -> Result<(SincePage, Option<Ts>), StoreError> {
        let limit = limit.clamp(1, HISTORY_MAX);
        let mut page = SincePage {
            since: since.clone(),
            ..SincePage::default()
        };
        let mut bytes = 0;
        let mut looked_at = 0;
        // Maps each message to the position of the last missed event that created or changed it. The loop adds a
        // message to the page only at that event, so that the client gets each message once.
        let mut last_places = HashMap::new();
        let mut missed = MissedEvents::open(self, rooms, since, up_to)?;
        while let Some((_, event)) = missed.peek() {
            if looked_at == EVENTS_SCANNED_MAX {
                page.more = true;
                break;
            }
            looked_at += 1;
            let shows = match missed.visible_change(event)? {
                VisibleChange::Message(standing) => {
                    let last = match last_places.entry(standing.position) {
                        Entry::Occupied(known) => *known.get(),
                        Entry::Vacant(new) => {
                            *new.insert(self.last_position(standing, since, up_to)?)
                        }
                    };
                    if last == Some(event.position) {
                        VisibleChange::Message(standing)
                    } else {
                        VisibleChange::Nothing
                    }
                }
                shows => shows,
            };
            let is_full = page.messages.len() + page.updates.len() == limit || bytes >= PAGE_BYTES;
            if is_full && !matches!(shows, VisibleChange::Nothing) {
                page.more = true;
                if is_injected(InjectedFault::SinceRunsAhead) {
                    missed.advance(&mut page.since)?;
                }
                break;
            }
            match shows {
                VisibleChange::Nothing => {}
                VisibleChange::Message(standing) => {
                    let message = current_message::message_at(
                        self.conn(),
                        self.interner(),
                        standing.position,
                    )?;
                    bytes += message_bytes(&message);
                    page.messages.push(message);
                }
                VisibleChange::OrphanUpdate(update) => {
                    bytes += update_bytes(&update);
                    page.updates.push(update);
                }
            }
            missed.advance(&mut page.since)?;
        }
        if !page.more {
            page.since.merge(up_to);
        }
        sort(&mut page.messages);
        Ok((page, missed.peek().map(|(_, next)| Ts(next.position.ts))))
    }

    /// Like [`Reader::since`], but the page's `since` is shortened for a client.
    pub fn since_for_client(
        &self,
        rooms: &(impl AsRef<[RoomKey]> + ?Sized),
        since: &VersionVector,
        limit: usize,
        logs: &HeldLogs,
    ) -> Result<SincePage, StoreError> {
        let (mut page, next) = self.missed_page(rooms.as_ref(), since, limit, &logs.held)?;
        if let Some(next) = next {
            logs.retirement
                .add_days_before(&mut page.since, next, &logs.held);
        }
        page.since = logs.retirement.shorten(&page.since);
        Ok(page)
    }

    /// Returns the position of the last missed event that created or changed the message. When [`Reader::since`]
    /// reaches this event, it adds the message to the page.
    fn last_position(
        &self,
        standing: MessagePosition,
        since: &VersionVector,
        up_to: &VersionVector,
    ) -> Result<Option<StoredPosition>, StoreError> {
        let missed = |place: StoredPosition| -> Result<bool, StoreError> {
            let origin = self.origin(place.oid)?;
            let seq = place.seq as Seq;
            Ok(!since.covers(&origin, seq) && up_to.covers(&origin, seq) && !origin.is_of_import())
        };
        let (uid, nonce): (String, String) = self
            .conn()
            .prepare_cached("SELECT uid, nonce FROM events WHERE oid = ?1 AND seq = ?2")?
            .query_row((standing.position.oid, standing.position.seq), |row| {
                Ok((row.get(0)?, row.get(1)?))
            })?;
        let mut places = vec![standing.position];
        if let Some(changed) = registers::message_changes(self.conn(), &uid, &nonce)? {
            if missed(changed.last_update)? && self.is_in_room(changed.last_update, standing.rid)? {
                places.push(changed.last_update);
            } else {
                // The message's last update is not a missed event of this room: the client already has it or will
                // receive it live, or it names another room. The client may still have missed an earlier update, so
                // check them all.
                places.extend(self.updates_of(&format!("{uid}.{nonce}"), standing.rid)?);
            }
        }
        let mut last: Option<StoredPosition> = None;
        for place in places {
            let later = match last {
                Some(last) => last.is_before(place, self.conn(), self.interner())?,
                None => true,
            };
            if later && missed(place)? {
                last = Some(place);
            }
        }
        Ok(last)
    }

    fn is_in_room(&self, place: StoredPosition, rid: Rid) -> Result<bool, StoreError> {
        let found: Rid = self
            .conn()
            .prepare_cached("SELECT rid FROM events WHERE oid = ?1 AND seq = ?2")?
            .query_row((place.oid, place.seq), |row| row.get(0))?;
        Ok(found == rid)
    }

    fn updates_of(&self, target: &str, rid: Rid) -> Result<Vec<StoredPosition>, StoreError> {
        let places = self
            .conn()
            .prepare_cached(
                "SELECT u.ts, u.oid, u.seq FROM updates u
                 CROSS JOIN events e ON e.oid = u.oid AND e.seq = u.seq
                 WHERE u.target = ?1 AND e.rid = ?2",
            )?
            .query_map((target, rid), |row| StoredPosition::read(row, 0))?
            .collect::<Result<_, _>>()?;
        Ok(places)
    }
}
