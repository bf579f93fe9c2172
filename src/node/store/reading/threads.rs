//! Threads. A thread is a message with the messages of its own room whose chain of replies leads to it. A node does not
//! check what a message replies to, so a chain ends at a message that is missing, in another room, or newer.

use std::collections::{HashMap, HashSet};

use chat_protocol::limits::HISTORY_MAX;
use chat_protocol::names::name_from_stored;
use chat_protocol::{MessageId, Origin, RoomKey, Seq, Ts};

use super::current_message::MESSAGE_JOINS;
use super::pages::Page;
use super::reader::Reader;
use crate::store::error::StoreError;
use crate::store::tables::message_id_index::MessagePosition;

/// A reply that is not deleted.
pub(crate) struct ThreadMessage {
    pub id: MessageId,
    pub ts: Ts,
    /// The author's name at the time of writing.
    pub from: String,
    pub origin: Origin,
    pub seq: Seq,
    /// The present text, if it has an `@`.
    pub signed_text: Option<String>,
}

/// A message, and the one that it answers.
struct ThreadLink {
    id: MessageId,
    ts: Ts,
    reply_to: Option<MessageId>,
}

impl Reader {
    /// Returns the first message of the thread of each of these messages. Leaves out messages that are in none of the rooms.
    pub(crate) fn thread_roots(
        &self,
        rooms: &[RoomKey],
        ids: &[MessageId],
    ) -> Result<HashMap<MessageId, MessageId>, StoreError> {
        let mut roots: HashMap<MessageId, MessageId> = HashMap::new();
        for id in ids {
            let Some(mut message) = self.thread_link(rooms, id)? else {
                continue;
            };
            let mut chain = HashSet::from([id.clone()]);
            while !roots.contains_key(&message.id)
                && let Some(parent) = &message.reply_to
                && let Some(parent) = self.thread_link(rooms, parent)?
                && parent.ts <= message.ts
                && chain.insert(parent.id.clone())
            {
                message = parent;
            }
            let root = roots.get(&message.id).unwrap_or(&message.id).clone();
            roots.extend(chain.into_iter().map(|id| (id, root.clone())));
        }
        roots.retain(|id, _| ids.contains(id));
        Ok(roots)
    }

    fn thread_link(
        &self,
        rooms: &[RoomKey],
        id: &MessageId,
    ) -> Result<Option<ThreadLink>, StoreError> {
        let Some(MessagePosition { rid, position }) = self.message_position(id)? else {
            return Ok(None);
        };
        if !rooms.contains(&self.room(rid)?) {
            return Ok(None);
        }
        let target: Option<String> = self
            .conn()
            .prepare_cached("SELECT target FROM events WHERE oid = ?1 AND seq = ?2")?
            .query_row((position.oid, position.seq), |row| row.get(0))?;
        let reply_to = target.map(|target| MessageId::parse(&target)).transpose();
        Ok(Some(ThreadLink {
            id: id.clone(),
            ts: Ts(position.ts),
            reply_to: reply_to.map_err(StoreError::damaged("a message's id"))?,
        }))
    }

    /// Returns the replies in a thread, the oldest first. Stops looking once it has `enough`.
    pub(crate) fn thread_replies(
        &self,
        rooms: &[RoomKey],
        root: &MessageId,
        enough: usize,
    ) -> Result<Vec<ThreadMessage>, StoreError> {
        let mut select = self.conn().prepare_cached(&format!(
            "SELECT e.uid || '.' || e.nonce, e.ts, e.rid, e.name, c.deleted, e.oid, e.seq,
               iif(instr(coalesce(x.text, e.text), '@'), coalesce(x.text, e.text), NULL)
             FROM events e INDEXED BY replies
             CROSS JOIN timeline t ON t.rid = e.rid AND t.ts = e.ts AND t.oid = e.oid AND t.seq = e.seq {MESSAGE_JOINS}
             WHERE e.kind = 0 AND e.target = ?1 AND e.ts >= ?2"
        ))?;
        // Most messages have no reply, and need not be looked up.
        if !select.exists((root.as_str(), 0))? {
            return Ok(Vec::new());
        }
        let begin = self.message_position(root)?;
        let mut parents = Vec::from_iter(begin.map(|begin| (root.clone(), Ts(begin.position.ts))));
        let mut replies = Vec::new();
        while replies.len() < enough
            && let Some((parent, parent_ts)) = parents.pop()
        {
            let mut rows = select.query((parent.as_str(), parent_ts.0))?;
            while let Some(row) = rows.next()? {
                let id = MessageId::parse(&row.get::<_, String>(0)?);
                let id = id.map_err(StoreError::damaged("a message's id"))?;
                if id == *root || !rooms.contains(&self.room(row.get(2)?)?) {
                    continue;
                }
                let ts = Ts(row.get(1)?);
                parents.push((id.clone(), ts));
                if row.get::<_, Option<bool>>(4)? != Some(true) {
                    let from = name_from_stored(&row.get::<_, String>(3)?);
                    replies.push(ThreadMessage {
                        id,
                        ts,
                        from,
                        origin: self.origin(row.get(5)?)?,
                        seq: row.get::<_, i64>(6)? as Seq,
                        signed_text: row.get(7)?,
                    });
                }
            }
        }
        replies.sort_by(|one, other| (one.ts, &one.id).cmp(&(other.ts, &other.id)));
        Ok(replies)
    }

    /// Returns the first message of a thread and its replies, as far as they are later than `after`.
    pub(crate) fn thread_page(
        &self,
        rooms: &[RoomKey],
        root: &MessageId,
        after: Option<Ts>,
    ) -> Result<Page, StoreError> {
        let replies = self.thread_replies(rooms, root, usize::MAX)?;
        let replies = replies.iter().filter(|reply| Some(reply.ts) > after);
        let first = after.is_none().then_some(root);
        let ids = first.into_iter().chain(replies.map(|reply| &reply.id));
        let messages = ids.filter_map(|id| self.message(id).transpose());
        Page::fill(messages, HISTORY_MAX)
    }
}
