//! Pinned messages: those with the reaction `PIN`.

use std::cmp::Reverse;

use chat_protocol::limits::HISTORY_MAX;
use chat_protocol::{MessageId, RoomKey, Ts, Uid, UserName};

use super::pagination::Page;
use super::reader::Reader;
use crate::store::error::StoreError;
use crate::store::tables::event_rows::kind;
use crate::store::tables::interner::Rid;

/// The pinned messages of all rooms.
pub(crate) struct AllPins(Vec<(Rid, MessageId)>);

impl Reader {
    /// Returns the pinned messages of these rooms that are older than `before`, the newest first.
    pub(crate) fn pins(&self, rooms: &[RoomKey], before: Option<Ts>) -> Result<Page, StoreError> {
        self.pins_among(&self.all_pins()?, rooms, before)
    }

    pub(crate) fn all_pins(&self) -> Result<AllPins, StoreError> {
        // The room of the message counts, because an import can move it out of the room of its pin.
        let mut select = self.conn().prepare_cached(
            "SELECT DISTINCT uid || '.' || nonce FROM reactions INDEXED BY pins WHERE emoji = '📌' AND active",
        )?;
        let mut all = Vec::new();
        for id in select.query_map([], |row| row.get::<_, String>(0))? {
            let id = MessageId::parse(&id?).map_err(StoreError::damaged("a message's id"))?;
            all.extend(self.message_position(&id)?.map(|place| (place.rid, id)));
        }
        Ok(AllPins(all))
    }

    /// Like [`Reader::pins`], for a caller that reads many rooms.
    pub(crate) fn pins_among(
        &self,
        all: &AllPins,
        rooms: &[RoomKey],
        before: Option<Ts>,
    ) -> Result<Page, StoreError> {
        let mut pinned = Vec::new();
        for room in rooms {
            let rid = self.rid(room)?;
            for (_, id) in all.0.iter().filter(|pin| Some(pin.0) == rid) {
                pinned.extend(self.message(id)?);
            }
        }
        pinned.retain(|message| !message.deleted && before.is_none_or(|end| message.ts < end));
        pinned.sort_by_key(|message| Reverse(message.ts));
        Page::fill(pinned.into_iter().map(Ok), HISTORY_MAX)
    }

    /// Returns when the user has given the message this reaction.
    pub(crate) fn reacted_at(
        &self,
        id: &MessageId,
        emoji: &str,
        by: &Uid,
    ) -> Result<Option<Ts>, StoreError> {
        let mut select = self.conn().prepare_cached(
            "SELECT max(ts) FROM reactions WHERE uid = ?1 AND nonce = ?2 AND emoji = ?3 AND by = ?4 AND active",
        )?;
        let uid = id.uid();
        let nonce = id.nonce();
        let ts: Option<i64> = select
            .query_row((uid.as_str(), nonce.as_str(), emoji, by.as_str()), |row| {
                row.get(0)
            })?;
        Ok(ts.map(Ts))
    }

    /// Returns who has reacted to a message with this emoji, and when, the earliest first.
    pub(crate) fn reaction_times(
        &self,
        id: &MessageId,
        emoji: &str,
    ) -> Result<Vec<(Uid, Ts)>, StoreError> {
        let mut select = self.conn().prepare_cached(
            "SELECT by, ts FROM reactions WHERE uid = ?1 AND nonce = ?2 AND emoji = ?3 AND active ORDER BY ts",
        )?;
        let uid = id.uid();
        let nonce = id.nonce();
        let times = select.query_and_then((uid.as_str(), nonce.as_str(), emoji), |row| {
            let by = Uid::parse(&row.get::<_, String>(0)?);
            Ok((
                by.map_err(StoreError::damaged("a user's id"))?,
                Ts(row.get(1)?),
            ))
        })?;
        times.collect()
    }

    /// Returns the author, the time and the nonce of each event that has added this reaction and was not taken back, the
    /// earliest first. The table `reactions` has only each person's last one.
    pub(crate) fn reaction_events(
        &self,
        id: &MessageId,
        emoji: &str,
    ) -> Result<Vec<(Uid, Ts, String)>, StoreError> {
        let mut select = self.conn().prepare_cached(
            "SELECT e.uid, e.ts, e.nonce, e.active
             FROM updates u CROSS JOIN events e ON e.oid = u.oid AND e.seq = u.seq
             WHERE u.target = ?1 AND e.kind = ?2 AND e.text = ?3 ORDER BY e.ts, e.active",
        )?;
        let mut rows = select.query((id.as_str(), kind::REACT, emoji))?;
        let mut events = Vec::new();
        while let Some(row) = rows.next()? {
            let by = Uid::parse(&row.get::<_, String>(0)?);
            let by = by.map_err(StoreError::damaged("a user's id"))?;
            let is_added: bool = row.get(3)?;
            if is_added {
                events.push((by, Ts(row.get(1)?), row.get(2)?));
            } else {
                events.retain(|(author, ..)| *author != by);
            }
        }
        Ok(events)
    }

    pub(crate) fn has_removed_reaction(
        &self,
        id: &MessageId,
        emoji: &str,
    ) -> Result<bool, StoreError> {
        let mut select = self.conn().prepare_cached(
            "SELECT 1 FROM reactions WHERE uid = ?1 AND nonce = ?2 AND emoji = ?3 AND NOT active",
        )?;
        Ok(select.exists((id.uid().as_str(), id.nonce().as_str(), emoji))?)
    }

    /// Returns who has reacted to a message with what, the earliest first. Imported reactions are left out.
    pub(crate) fn own_reactions(&self, id: &MessageId) -> Result<Vec<(Uid, String)>, StoreError> {
        let mut select = self.conn().prepare_cached(
            "SELECT by, emoji, oid FROM reactions WHERE uid = ?1 AND nonce = ?2 AND active ORDER BY ts",
        )?;
        let uid = id.uid();
        let nonce = id.nonce();
        let mut rows = select.query((uid.as_str(), nonce.as_str()))?;
        let mut reactions = Vec::new();
        while let Some(row) = rows.next()? {
            if !self.origin(row.get(2)?)?.is_of_import() {
                let by = Uid::parse(&row.get::<_, String>(0)?);
                reactions.push((by.map_err(StoreError::damaged("a user's id"))?, row.get(1)?));
            }
        }
        Ok(reactions)
    }

    /// Returns the users who have given the message this reaction, each with their name at that time.
    pub(crate) fn reacted_by(
        &self,
        id: &MessageId,
        emoji: &str,
    ) -> Result<Vec<(Uid, UserName)>, StoreError> {
        let mut select = self.conn().prepare_cached(
            "SELECT by, name FROM reactions WHERE uid = ?1 AND nonce = ?2 AND emoji = ?3 AND active ORDER BY ts",
        )?;
        let uid = id.uid();
        let nonce = id.nonce();
        let users = select.query_and_then((uid.as_str(), nonce.as_str(), emoji), |row| {
            let uid = Uid::parse(&row.get::<_, String>(0)?);
            let name = UserName::from_stored(&row.get::<_, String>(1)?);
            Ok((
                uid.map_err(StoreError::damaged("a user's id"))?,
                name.map_err(StoreError::damaged("a user's name"))?,
            ))
        })?;
        users.collect()
    }
}
