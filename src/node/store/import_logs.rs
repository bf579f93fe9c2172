//! Says what the logs of imports hold, and takes one out again.

use std::collections::HashSet;

use chat_protocol::control::ImportRun;
use chat_protocol::requests::PIN;
use chat_protocol::{Event, MessageId, Nonce, Origin, RoomKey, Ts, Uid, UserName, VersionVector};

use super::erasing::duplicates;
use super::reading::reader::event_at;
use super::tables::event_rows::kind;
use super::tables::interner::{Oid, Rid, all_oids};
use super::writing::merge::update_position;
use super::writing::registers::message_changes;
use super::writing::writer::WriteRequest;
use super::{Expired, Reader, Store, StoreError};

/// The rooms with a message or a topic, and the authors of events: in one log, and in the others that stay.
#[derive(Debug, Default)]
pub(crate) struct LogUse {
    pub messages: usize,
    pub rooms: HashSet<RoomKey>,
    pub authors: HashSet<Uid>,
    pub other_rooms: HashSet<RoomKey>,
    pub other_authors: HashSet<Uid>,
}

/// Where the messages of a room come from.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Writers {
    Nobody,
    Imports,
    /// At least one was written in this chat.
    People,
}

/// The last time that a user has pinned or unpinned a message.
pub(crate) struct PinState {
    pub uid: Uid,
    pub name: UserName,
    pub is_on: bool,
    pub ts: Ts,
    pub is_imported: bool,
}

impl Store {
    /// Removes the next few hundred events of an import's log. Call it again while the result says that there are more.
    ///
    /// # Errors
    /// `Unavailable`, `Damaged`, `Closed`.
    pub(crate) async fn undo_import(&self, log: Origin) -> Result<Expired, StoreError> {
        self.send_request(|reply| WriteRequest::UndoImport(log, reply))
            .await
    }
}

impl Reader {
    /// Returns how many events of imports this node has undone.
    pub(crate) fn undone_events(&self) -> Result<i64, StoreError> {
        let sql =
            "SELECT coalesce(sum(CAST(value AS INTEGER)), 0) FROM meta WHERE key GLOB 'undone/*'";
        Ok(self
            .conn()
            .prepare_cached(sql)?
            .query_row([], |row| row.get(0))?)
    }

    /// Returns the log and the room of the message, if this node has it.
    pub(crate) fn message_log(
        &self,
        id: &MessageId,
    ) -> Result<Option<(Origin, RoomKey)>, StoreError> {
        let Some(found) = self.message_position(id)? else {
            return Ok(None);
        };
        Ok(Some((
            self.origin(found.position.oid)?,
            self.room(found.rid)?,
        )))
    }

    /// Returns the event that has created the message. Its text is erased once the message is edited or deleted.
    pub(crate) fn message_event(&self, id: &MessageId) -> Result<Option<Event>, StoreError> {
        match self.message_position(id)?.map(|place| place.position) {
            Some(at) => event_at(self.conn(), self.interner(), at.oid, at.seq),
            None => Ok(None),
        }
    }

    /// Counts the messages of the log `moves` that have their earlier copy in `log`.
    pub(crate) fn moved_from(&self, log: &Origin, moves: &Origin) -> Result<usize, StoreError> {
        let oid = |origin| self.interner().oid(self.conn(), origin);
        let mut select = self
            .conn()
            .prepare("SELECT uid || '.' || nonce FROM events WHERE oid = ?1 AND kind = ?2")?;
        let log = oid(log)?;
        let mut count = 0;
        for id in select.query_map((oid(moves)?, kind::MESSAGE), |row| row.get::<_, String>(0))? {
            let id = MessageId::parse(&id?).map_err(StoreError::damaged("a message's id"))?;
            count += usize::from(
                duplicates(self.conn(), &id)?
                    .iter()
                    .any(|copy| Some(copy.0) == log),
            );
        }
        Ok(count)
    }

    /// Returns whether somebody has replied here in the thread of this message.
    pub(crate) fn is_answered_here(
        &self,
        room: &RoomKey,
        id: &MessageId,
    ) -> Result<bool, StoreError> {
        let thread = self.thread(std::slice::from_ref(room), id)?;
        Ok(thread.is_some_and(|thread| thread.is_native))
    }

    /// Includes the direct conversations.
    pub(crate) fn rooms_with_messages(&self) -> Result<Vec<RoomKey>, StoreError> {
        let sql = "SELECT rid FROM rooms r WHERE EXISTS (SELECT 1 FROM timeline t WHERE t.rid = r.rid) ORDER BY key";
        let mut select = self.conn().prepare(sql)?;
        select
            .query_and_then([], |row| self.room(row.get(0)?))?
            .collect()
    }

    /// Returns the time and the author of each wanted message of these logs that is not deleted, the oldest first.
    pub(crate) fn imported_messages(
        &self,
        room: &RoomKey,
        logs: &[Origin],
        is_wanted: impl Fn(&MessageId) -> bool,
    ) -> Result<Vec<(Ts, Uid)>, StoreError> {
        let mut select = self.conn().prepare_cached(
            "SELECT t.oid, t.ts, e.uid || '.' || e.nonce FROM timeline t
             CROSS JOIN events e ON e.oid = t.oid AND e.seq = t.seq WHERE t.rid = ?1 ORDER BY t.ts",
        )?;
        let mut rows = select.query([self.rid(room)?])?;
        let mut found = Vec::new();
        while let Some(row) = rows.next()? {
            let id = MessageId::parse(&row.get::<_, String>(2)?)
                .map_err(StoreError::damaged("a message's id"))?;
            if logs.contains(&self.origin(row.get(0)?)?)
                && is_wanted(&id)
                && !message_changes(self.conn(), id.uid().as_str(), id.nonce().as_str())?
                    .is_some_and(|changes| changes.deleted)
            {
                found.push((Ts(row.get(1)?), id.uid()));
            }
        }
        Ok(found)
    }

    pub(crate) fn message_count(&self, room: &RoomKey) -> Result<usize, StoreError> {
        let mut select = self
            .conn()
            .prepare_cached("SELECT count(*) FROM timeline WHERE rid = ?1")?;
        Ok(select.query_row([self.rid(room)?], |row| row.get::<_, u32>(0))? as usize)
    }

    /// Returns the log and the target of the edit, deletion, reaction or topic, if this node has it.
    pub(crate) fn update_log(
        &self,
        uid: &Uid,
        nonce: &Nonce,
    ) -> Result<Option<(Origin, String)>, StoreError> {
        match update_position(self.conn(), uid.as_str(), nonce.as_str())? {
            Some((position, target)) => Ok(Some((self.origin(position.oid)?, target))),
            None => Ok(None),
        }
    }

    /// Returns whether somebody has edited or deleted the message in this chat.
    pub(crate) fn is_changed_here(&self, id: &MessageId) -> Result<bool, StoreError> {
        let changes = message_changes(self.conn(), id.uid().as_str(), id.nonce().as_str())?;
        Ok(
            match changes.map(|changes| (changes.deleted, changes.edit)) {
                Some((true, _)) => true,
                Some((_, Some(edit))) => !self.origin(edit.oid)?.is_of_import(),
                _ => false,
            },
        )
    }

    pub(crate) fn pin_states(&self, id: &MessageId) -> Result<Vec<PinState>, StoreError> {
        let mut select = self.conn().prepare_cached(
            "SELECT by, name, active, ts, oid FROM reactions WHERE uid = ?1 AND nonce = ?2 AND emoji = ?3",
        )?;
        let uid = id.uid();
        let nonce = id.nonce();
        let states = select.query_and_then((uid.as_str(), nonce.as_str(), PIN), |row| {
            let uid: String = row.get(0)?;
            let name: String = row.get(1)?;
            Ok(PinState {
                uid: Uid::parse(&uid).map_err(StoreError::damaged("a user's id"))?,
                name: UserName::from_stored(&name).map_err(StoreError::damaged("a user's name"))?,
                is_on: row.get(2)?,
                ts: Ts(row.get(3)?),
                is_imported: self.origin(row.get(4)?)?.is_of_import(),
            })
        })?;
        states.collect()
    }

    pub(crate) fn writers(&self, room: &RoomKey) -> Result<Writers, StoreError> {
        let mut select = self
            .conn()
            .prepare("SELECT DISTINCT oid FROM timeline WHERE rid = ?1")?;
        let mut writers = Writers::Nobody;
        for oid in select.query_map([self.rid(room)?], |row| row.get(0))? {
            let is_imported = self.origin(oid?)?.is_of_import();
            writers = writers.max(if is_imported {
                Writers::Imports
            } else {
                Writers::People
            });
        }
        Ok(writers)
    }

    /// Describes each import that still has events. Its `open_rooms` are all rooms but direct conversations.
    pub(crate) fn import_runs(&self, undone: &[Origin]) -> Result<Vec<ImportRun>, StoreError> {
        let mut runs = Vec::new();
        let mut oids = all_oids(self.conn())?;
        oids.sort_unstable();
        for oid in oids {
            let log = self.origin(oid)?;
            if let Some(id) = log.import_id().filter(|_| !undone.contains(&log)) {
                runs.extend(self.import_run(id, oid)?);
            }
        }
        Ok(runs)
    }

    /// Reads the whole log. The logs in `undone` count on neither side.
    pub(crate) fn log_use(&self, log: &Origin, undone: &[Origin]) -> Result<LogUse, StoreError> {
        let mut used = LogUse::default();
        for oid in all_oids(self.conn())? {
            let origin = self.origin(oid)?;
            let (rooms, authors) = if origin == *log {
                used.messages = self.import_run("", oid)?.map_or(0, |run| run.messages);
                (&mut used.rooms, &mut used.authors)
            } else if undone.contains(&origin) {
                continue;
            } else {
                (&mut used.other_rooms, &mut used.other_authors)
            };
            let mut select = self.conn().prepare_cached(
                "SELECT DISTINCT rid, uid, kind IN (?2, ?3) FROM events WHERE oid = ?1 AND kind <> ?4",
            )?;
            let mut rows = select.query((oid, kind::MESSAGE, kind::TOPIC, kind::EXPIRED))?;
            while let Some(row) = rows.next()? {
                let uid = Uid::parse(&row.get::<_, String>(1)?);
                authors.insert(uid.map_err(StoreError::damaged("a user's id"))?);
                if row.get(2)? {
                    rooms.insert(self.room(row.get(0)?)?);
                }
            }
        }
        Ok(used)
    }

    fn import_run(&self, id: &str, oid: Oid) -> Result<Option<ImportRun>, StoreError> {
        let mut select = self.conn().prepare_cached(
            "SELECT rid, sum(kind = ?2), min(ts), max(ts) FROM events
             WHERE oid = ?1 AND kind <> ?3 GROUP BY rid",
        )?;
        let mut rows = select.query((oid, kind::MESSAGE, kind::EXPIRED))?;
        let mut run = ImportRun {
            id: id.to_owned(),
            messages: 0,
            first: Ts(i64::MAX),
            last: Ts(0),
            rooms: 0,
            open_rooms: Vec::new(),
        };
        while let Some(row) = rows.next()? {
            run.messages += row.get::<_, u32>(1)? as usize;
            run.first = run.first.min(Ts(row.get(2)?));
            run.last = run.last.max(Ts(row.get(3)?));
            run.rooms += 1;
            if let RoomKey::Room(name) = self.room(row.get::<_, Rid>(0)?)? {
                run.open_rooms.push(name);
            }
        }
        Ok((run.rooms > 0).then_some(run))
    }
}

pub(crate) fn imported_events(held: &VersionVector) -> u64 {
    held.iter()
        .filter(|(origin, _)| origin.is_of_import())
        .map(|(_, seq)| seq)
        .sum()
}
