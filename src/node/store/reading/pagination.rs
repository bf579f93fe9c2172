//! Reads the message history in pages, ordered by time. A page can cover one room or several.

use chat_protocol::limits::{HISTORY_MAX, PAGE_BYTES};
use chat_protocol::server::Message;
use chat_protocol::{MessageId, RoomKey, Ts, VersionVector};

use super::current_message::{self, MESSAGE_COLUMNS, MESSAGE_JOINS, message_bytes};
use super::reader::Reader;
use crate::store::error::StoreError;
use crate::store::tables::event_rows::StoredPosition;

/// Messages in order, oldest first.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Page {
    pub messages: Vec<Message>,
    /// Further messages exist in the direction in which the page was read.
    pub more: bool,
}

/// The direction in which a page is read, and the time at which it begins. Messages with exactly this time are not on
/// the page.
#[derive(Clone, Copy)]
enum Direction {
    Before(i64),
    After(i64),
}

impl Page {
    /// Takes messages until the page is full, and keeps their order. A page never ends between two messages with the
    /// same time, because the client asks for the next page by time.
    pub(crate) fn fill<E>(
        messages: impl Iterator<Item = Result<Message, E>>,
        limit: usize,
    ) -> Result<Page, E> {
        let mut page = Page::default();
        let mut bytes = 0;
        for message in messages {
            let message = message?;
            let is_full = page.messages.len() >= limit.min(HISTORY_MAX) || bytes >= PAGE_BYTES;
            let is_tie = page.messages.last().is_some_and(|m| m.ts == message.ts);
            if is_full && !is_tie {
                page.more = true;
                break;
            }
            bytes += message_bytes(&message);
            page.messages.push(message);
        }
        Ok(page)
    }
}

impl Reader {
    /// Returns the newest messages that the version vector `up_to` covers. A page ends after `limit` messages (200 at
    /// most) or about 256 KiB, but never between two messages with the same time. `limit` and `up_to` mean the same in
    /// all methods that return a [`Page`].
    pub fn newest(
        &self,
        rooms: &(impl AsRef<[RoomKey]> + ?Sized),
        limit: usize,
        up_to: &VersionVector,
    ) -> Result<Page, StoreError> {
        self.page(rooms.as_ref(), Direction::Before(i64::MAX), limit, up_to)
    }

    /// Returns the newest messages before `ts`.
    pub fn before(
        &self,
        rooms: &(impl AsRef<[RoomKey]> + ?Sized),
        ts: Ts,
        limit: usize,
        up_to: &VersionVector,
    ) -> Result<Page, StoreError> {
        self.page(rooms.as_ref(), Direction::Before(ts.0), limit, up_to)
    }

    /// Returns the oldest messages after `ts`.
    pub fn after(
        &self,
        rooms: &(impl AsRef<[RoomKey]> + ?Sized),
        ts: Ts,
        limit: usize,
        up_to: &VersionVector,
    ) -> Result<Page, StoreError> {
        self.page(rooms.as_ref(), Direction::After(ts.0), limit, up_to)
    }

    /// Returns the message `id` and the newest messages before it.
    ///
    /// # Errors
    /// `NoSuchMessage` if the message is not on this node, or in none of these rooms.
    pub fn up_to(
        &self,
        rooms: &(impl AsRef<[RoomKey]> + ?Sized),
        id: &MessageId,
        limit: usize,
        up_to: &VersionVector,
    ) -> Result<Page, StoreError> {
        let standing = self.message_position(id)?;
        let standing = standing.ok_or(StoreError::NoSuchMessage)?;
        if !rooms.as_ref().contains(&self.room(standing.rid)?) {
            return Err(StoreError::NoSuchMessage);
        }
        let end = Ts(standing.position.ts.saturating_add(1));
        self.before(rooms, end, limit, up_to)
    }

    fn page(
        &self,
        rooms: &[RoomKey],
        direction: Direction,
        limit: usize,
        up_to: &VersionVector,
    ) -> Result<Page, StoreError> {
        let mut messages = Vec::new();
        let mut more = false;
        for room in rooms {
            let page = self.page_of_room(room, direction, limit, up_to)?;
            messages.extend(page.messages);
            more |= page.more;
        }
        messages.sort_by_key(|message| match direction {
            Direction::Before(_) => -message.ts.0,
            Direction::After(_) => message.ts.0,
        });
        // If a room's page has `more` set, that page alone is full. So the merged page ends at or before its last
        // message, and skips none of the room's further messages.
        let mut page = Page::fill(messages.into_iter().map(Ok::<_, StoreError>), limit)?;
        page.more |= more;
        sort(&mut page.messages);
        Ok(page)
    }

    /// Returns a room's messages in the reading direction.
    fn page_of_room(
        &self,
        room: &RoomKey,
        direction: Direction,
        limit: usize,
        up_to: &VersionVector,
    ) -> Result<Page, StoreError> {
        let Some(rid) = self.rid(room)? else {
            return Ok(Page::default());
        };
        let bound = self.seq_limits(up_to)?;
        let (edge, sql) = match direction {
            Direction::Before(ts) => (ts, page_sql("<", "DESC")),
            Direction::After(ts) => (ts, page_sql(">", "ASC")),
        };
        let mut select = self.conn().prepare_cached(&sql)?;
        let messages = select.query_and_then((rid, edge), |row| {
            let place = StoredPosition::read(row, 0)?;
            if place.seq > bound.get(&place.oid).copied().unwrap_or(0) {
                return Ok(None);
            }
            current_message::read_message(self.conn(), self.interner(), row).map(Some)
        })?;
        Page::fill(messages.filter_map(Result::transpose), limit)
    }
}

pub(crate) fn page_sql(than: &str, order: &str) -> String {
    format!(
        "SELECT {MESSAGE_COLUMNS} FROM timeline t
         CROSS JOIN events e ON e.oid = t.oid AND e.seq = t.seq {MESSAGE_JOINS}
         WHERE t.rid = ?1 AND t.ts {than} ?2 ORDER BY t.ts {order}, t.oid {order}, t.seq {order}"
    )
}

/// Sorts messages by time, and those with the same time by origin. This order is the same on every node.
pub(crate) fn sort(messages: &mut [Message]) {
    messages.sort_by(|a, b| (a.ts, &a.origin, a.seq).cmp(&(b.ts, &b.origin, b.seq)));
}
