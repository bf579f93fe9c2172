//! Writes the content of all rooms as text, so that tests can compare stores that hold the same events.

use super::current_message::{self, MESSAGE_COLUMNS, MESSAGE_JOINS};
use super::pagination::sort;
use super::reader::Reader;
use crate::store::error::StoreError;

impl Reader {
    /// Returns each room with its topic and its messages in order, and the highest `seq` of each node's log. Two stores
    /// that hold the same events return the same text, whatever the order and the source of the events. The dump omits
    /// the flag `late`, because a message can arrive late at one node and in time at another.
    ///
    /// # Errors
    /// `Unavailable`, `Damaged`.
    pub fn dump(&self) -> Result<String, StoreError> {
        let mut lines = vec![format!("held {:?}", self.held()?)];
        let mut rids: Vec<i64> = self
            .conn()
            .prepare_cached("SELECT DISTINCT rid FROM events")?
            .query_map([], |row| row.get(0))?
            .collect::<Result<_, _>>()?;
        let mut rooms = Vec::new();
        for rid in rids.drain(..) {
            rooms.push((self.room(rid)?, rid));
        }
        rooms.sort();
        for (room, rid) in rooms {
            lines.push(format!("room {room} topic {:?}", self.topic(&room)?));
            let mut select = self.conn().prepare_cached(&format!(
                "SELECT {MESSAGE_COLUMNS} FROM timeline t
                 CROSS JOIN events e ON e.oid = t.oid AND e.seq = t.seq {MESSAGE_JOINS}
                 WHERE t.rid = ?1 ORDER BY t.ts"
            ))?;
            let mut rows = select.query([rid])?;
            let mut messages = Vec::new();
            while let Some(row) = rows.next()? {
                let mut message = current_message::read_message(self.conn(), self.interner(), row)?;
                message.late = false;
                messages.push(message);
            }
            sort(&mut messages);
            lines.extend(messages.iter().map(|message| format!("{message:?}")));
        }
        Ok(lines.join("\n"))
    }
}
