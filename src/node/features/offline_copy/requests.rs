//! The request `offline_copy`.
//!
//! Events tell of new, edited and deleted messages, so a room whose key the client has costs only those. All that changes
//! a room without an event goes into its key, and makes the node send the room again.

use std::collections::BTreeMap;
use std::time::Duration;

use chat_protocol::requests::offline_copy::{
    CopiedRoom, CopyPage, CopyScope, EXPIRY_DAYS, NEWEST_MAX, PINS_MAX, ROOMS_MAX, SAVED_MAX,
    SavedMark,
};
use chat_protocol::requests::restore::{BackupCoverage, Restore};
use chat_protocol::retired::EpochDay;
use chat_protocol::server::Message;
use chat_protocol::time::{DAY, days, micros};
use chat_protocol::{
    ErrorCode, Refusal, RoomKey, RoomRef, ServerFrame, Ts, Uid, VersionVector, request,
};

use super::threads;
use crate::features::messages;
use crate::handler::{RequestContext, RequestError};
use crate::shared::{Shared, catching_up};
use crate::store::provenance::RestoredFrom;
use crate::store::{Broadcasts, Reader, SavedOutline, StoreError, imported_events, message_bytes};

/// A page is full at this size, which takes 4 s at 64 kbit/s. Live messages wait behind it.
const PAGE_BYTES: usize = 32 * 1024;

/// A whole room begins only in a page with this much space, because a room that is cut is read again for the next page.
const WHOLE_ROOM_BYTES_MIN: usize = PAGE_BYTES * 2 / 3;

/// A key lasts a week at most. That also removes messages which the chat has lost without noticing, as when its disk
/// was set back to a snapshot.
const KEY_LIFE: Duration = days(7);

struct WantedRoom {
    room: RoomKey,
    saved: Vec<SavedOutline>,
}

/// A page begins at this room. With a time, the client has the room's messages up to that time.
#[derive(Default)]
struct Cursor {
    room: String,
    sent: Option<Ts>,
}

struct Snapshot<'a> {
    context: &'a RequestContext,
    reader: &'a Reader,
    held: &'a VersionVector,
    /// The numbers of imported events and of undone ones.
    imports: (u64, i64),
    /// Ends each key, and names the chat's last restore.
    key_suffix: String,
    /// `None` unless the request asks for `threads`.
    broadcasts: Option<Broadcasts>,
}

pub(super) async fn page(
    context: &RequestContext,
    asked: request::OfflineCopy,
) -> Result<CopyPage, RequestError> {
    if asked.rooms.len() > ROOMS_MAX {
        return Err(Refusal::field("rooms", format!("has more than {ROOMS_MAX} rooms")).into());
    }
    let shared = &context.shared;
    let uid = &context.user.uid;
    shared.watchers.add(uid);
    // Only an answer can tell a device that it must not store its copy any more.
    let has_copy = asked.have.as_ref().is_some_and(|keys| !keys.is_empty())
        && !shared
            .accounts
            .read(|accounts| accounts.team.forbids_offline_copies);
    let is_alone = |restored: RestoredFrom| !restored.had_survivor;
    if has_copy
        && (catching_up::serves_backup(shared)
            || catching_up::unrecorded_restore(shared).is_some_and(is_alone))
    {
        shared.tell_watchers([uid], ServerFrame::ServesBackup(backup_coverage(shared)));
        // The answer would replace messages that the device cannot yet recognise as lost.
        let why = "this node was restored, and does not know yet which messages are lost";
        return Err(Refusal::new(ErrorCode::Unavailable, why).into());
    }
    let own = context.clone();
    let held = shared.store.held();
    let since = shared.retirement().shorten(&held);
    let restore = shared
        .accounts
        .read(|accounts| accounts.team.restores.last().cloned());
    let key_suffix = String::from_iter(
        restore
            .iter()
            .map(|restore| format!("-{}", restore.restored_at.0)),
    );
    let has_older_key = asked
        .have
        .iter()
        .flatten()
        .any(|key| !key.ends_with(&key_suffix));
    let restore = restore
        .filter(|_| has_older_key && asked.after.is_none())
        .map(|restore| with_later_arrivals(shared, restore, &held));
    let read = move |reader: &Reader| {
        let imports = (imported_events(&held), reader.undone_events()?);
        Snapshot {
            context: &own,
            reader,
            held: &held,
            imports,
            key_suffix,
            broadcasts: (asked.threads == Some(true))
                .then(|| reader.all_broadcasts())
                .transpose()?,
        }
        .read_page(asked)
    };
    let (mut rooms, next) = shared.store.read(read).await?;
    rooms.retain(|(room, _)| shared.access().may_see(room, uid));
    if let Some(restore) = &restore {
        // The first notice tells what was lost, and the second makes clients reload their rooms.
        shared.tell_watchers([uid], ServerFrame::Restored(restore.clone()));
        shared.tell_watchers([uid], ServerFrame::HistoryChanged {});
    }
    Ok(CopyPage {
        persist: shared
            .accounts
            .read(|accounts| !accounts.is_guest(uid) && !accounts.team.forbids_offline_copies),
        rooms: rooms.into_iter().map(|(_, copied)| copied).collect(),
        since,
        next: next.map(Cursor::encode),
        restore,
        erased: erased_since_restore(shared),
    })
}

fn backup_coverage(shared: &Shared) -> BackupCoverage {
    let until = shared.now();
    let backup_at =
        catching_up::unrecorded_restore(shared).map_or(until, |restore| restore.backup_at);
    let from = EpochDay::of(backup_at).minus(EXPIRY_DAYS);
    BackupCoverage {
        from: from.start(),
        until,
        kept: shared.retirement().logs_since(&shared.store.held(), from),
    }
}

/// Returns `None` if there is nobody, or if the devices' lists of lost messages have expired.
fn erased_since_restore(shared: &Shared) -> Option<Vec<Uid>> {
    let oldest = shared.now() - EXPIRY_DAYS * DAY;
    shared.accounts.read(|accounts| {
        let restore = accounts
            .team
            .restores
            .iter()
            .find(|restore| restore.restored_at > oldest)?;
        let later = accounts
            .erased
            .iter()
            .filter(|(_, fact)| fact.ts > restore.backup_at);
        Some(Vec::from_iter(later.map(|(uid, _)| uid.clone()))).filter(|users| !users.is_empty())
    })
}

/// A machine that was forgotten may have come back with the lost messages.
fn with_later_arrivals(shared: &Shared, mut restore: Restore, held: &VersionVector) -> Restore {
    let from = EpochDay::of(restore.from);
    restore
        .kept
        .merge(&shared.retirement().logs_since(held, from));
    restore
}

type RoomsRead = (Vec<(RoomKey, CopiedRoom)>, Option<Cursor>);

impl Snapshot<'_> {
    fn read_page(&self, asked: request::OfflineCopy) -> Result<RoomsRead, StoreError> {
        let Snapshot {
            context, reader, ..
        } = *self;
        let start = asked
            .after
            .as_deref()
            .map(Cursor::parse)
            .unwrap_or_default();
        let since = asked
            .since
            .map(|since| context.shared.retirement().expand(since));
        let have = asked.have.unwrap_or_default();
        let mut rooms = Vec::new();
        let mut bytes = 0;
        let mut all_pins = None;
        for (label, wanted) in self.wanted_rooms(asked.rooms)?.split_off(&start.room) {
            let stored = context.stored_rooms(&wanted.room);
            let mut scope = self.scope(&label, &wanted)?;
            let sent = start.sent.filter(|_| label == start.room);
            let changes = match since
                .as_ref()
                .filter(|_| sent.is_none() && have.contains(&scope.key))
            {
                Some(since) => self.changes(&stored, since)?,
                None => None,
            };
            if bytes + changes.as_deref().map_or(WHOLE_ROOM_BYTES_MIN, size_of_all) > PAGE_BYTES {
                return Ok((rooms, Some(Cursor { room: label, sent })));
            }
            let is_reset = changes.is_none() && sent.is_none();
            let mut cut_at = None;
            let messages = if let Some(changes) = changes {
                changes
            } else {
                let all_pins = match &mut all_pins {
                    Some(known) => known,
                    unknown => unknown.insert(reader.all_pins()?),
                };
                let mut all = reader.pins_among(all_pins, &stored, None)?.messages;
                all.truncate(PINS_MAX);
                all.extend(self.read_newest(&stored, &mut scope)?);
                all.extend(self.read_saved(&wanted, &mut scope)?);
                if self.broadcasts.is_some() {
                    threads::add_context(reader, &stored, &mut all)?;
                }
                all.retain(|message| !message.deleted && Some(message.ts) > sent);
                cut_at = keep_oldest(&mut all, PAGE_BYTES - bytes);
                all
            };
            bytes += size_of_all(&messages);
            let threads = if self.broadcasts.is_some() {
                threads::describe(reader, &stored, &messages)?
            } else {
                None
            };
            let messages = context.view(&wanted.room).messages(messages);
            rooms.push((
                wanted.room,
                CopiedRoom {
                    room: label.clone(),
                    reset: is_reset.then_some(scope),
                    messages,
                    threads,
                },
            ));
            if cut_at.is_some() {
                return Ok((
                    rooms,
                    Some(Cursor {
                        room: label,
                        sent: cut_at,
                    }),
                ));
            }
        }
        Ok((rooms, None))
    }

    /// Returns the room's newest messages, and notes in the scope where they begin.
    fn read_newest(
        &self,
        stored: &[RoomKey],
        scope: &mut CopyScope,
    ) -> Result<Vec<Message>, StoreError> {
        if let Some(broadcasts) = &self.broadcasts {
            let (messages, from) = threads::newest(self.reader, stored, broadcasts)?;
            scope.from = from;
            return Ok(messages);
        }
        let newest = self.reader.newest(stored, NEWEST_MAX, self.held)?;
        scope.from = newest
            .messages
            .first()
            .filter(|_| newest.more)
            .map_or(Ts(0), |message| message.ts);
        Ok(newest.messages)
    }

    /// Returns the room's saved messages, and lists them in the scope.
    fn read_saved(
        &self,
        wanted: &WantedRoom,
        scope: &mut CopyScope,
    ) -> Result<Vec<Message>, StoreError> {
        let mut messages = Vec::new();
        for SavedOutline { key, .. } in &wanted.saved {
            if let Some(entry) =
                messages::saved_entry(self.reader, &self.context.user.uid, &wanted.room, key)?
            {
                scope.saved.push(SavedMark {
                    id: entry.message.id.clone(),
                    saved_at: entry.saved_at,
                });
                messages.push(entry.message);
            }
        }
        Ok(messages)
    }

    /// Returns those of the named rooms that the user may read, and the rooms of the saved messages.
    fn wanted_rooms(
        &self,
        labels: Vec<String>,
    ) -> Result<BTreeMap<String, WantedRoom>, StoreError> {
        let shared = &self.context.shared;
        let uid = &self.context.user.uid;
        let found = labels.into_iter().filter_map(|label| {
            let room = shared
                .access()
                .find_room(&RoomRef::parse(&label).ok()?, uid)
                .ok()?;
            Some((
                label,
                WantedRoom {
                    room,
                    saved: Vec::new(),
                },
            ))
        });
        let mut rooms = BTreeMap::from_iter(found);
        let mut by_room = BTreeMap::<_, Vec<_>>::new();
        for (room, outline) in
            self.reader
                .saved_outlines(uid, |room| shared.access().may_see(room, uid), SAVED_MAX)?
        {
            by_room.entry(room).or_default().push(outline);
        }
        for (room, saved) in by_room {
            let wanted = rooms.entry(self.context.view(&room).label);
            wanted
                .or_insert(WantedRoom {
                    room,
                    saved: Vec::new(),
                })
                .saved
                .extend(saved);
        }
        Ok(rooms)
    }

    fn scope(&self, label: &str, wanted: &WantedRoom) -> Result<CopyScope, StoreError> {
        let shared = &self.context.shared;
        let uid = &self.context.user.uid;
        let name = match &wanted.room {
            RoomKey::Room(name) => Some(name),
            RoomKey::Direct(..) => None,
        };
        let (retention, erased) = shared.accounts.read(|accounts| {
            (
                accounts.retention.of(name).map(|limit| limit.days),
                accounts.erased.iter().count(),
            )
        });
        let saved = Vec::from_iter(
            wanted
                .saved
                .iter()
                .map(|mark| (mark.key.as_str(), mark.saved_at.0, mark.is_in_room)),
        );
        let stored = self.context.stored_rooms(&wanted.room);
        let imports = self.imports;
        let state = blake3::hash(
            format!(
                "{:?}",
                (uid, label, stored, retention, erased, &saved, imports)
            )
            .as_bytes(),
        );
        // Each key expires at another time of the week.
        let stagger = KEY_LIFE / 256 * u32::from(state.as_bytes()[0]);
        let week = (shared.now() + stagger).0 / micros(KEY_LIFE);
        let kind = self.broadcasts.as_ref().map_or(String::new(), |all| {
            let hash = blake3::hash(format!("{:?}", all.get(&wanted.room)).as_bytes());
            format!("{}t", &hash.to_hex()[..6])
        });
        Ok(CopyScope {
            key: format!("{kind}{}{week}{}", &state.to_hex()[..12], self.key_suffix),
            from: Ts(0),
            saved: Vec::new(),
            retention,
        })
    }

    /// Returns `None` if it is better to send the whole room.
    fn changes(
        &self,
        stored: &[RoomKey],
        since: &VersionVector,
    ) -> Result<Option<Vec<Message>>, StoreError> {
        let mut missed = self.reader.since(stored, since, NEWEST_MAX, self.held)?;
        if self.broadcasts.is_some() && !missed.more {
            threads::add_context(self.reader, stored, &mut missed.messages)?;
        }
        let fits = !missed.more
            && missed.updates.is_empty()
            && size_of_all(&missed.messages) <= PAGE_BYTES;
        Ok(fits.then_some(missed.messages))
    }
}

fn size_of_all(messages: &[Message]) -> usize {
    messages.iter().map(message_bytes).sum()
}

/// Sorts the messages, and keeps the oldest until they fill `bytes_max`. If others follow, returns the last kept time.
fn keep_oldest(messages: &mut Vec<Message>, bytes_max: usize) -> Option<Ts> {
    messages.sort_by(|a, b| (a.ts, &a.id).cmp(&(b.ts, &b.id)));
    messages.dedup_by(|a, b| a.id == b.id);
    let mut bytes = 0;
    let last = messages.windows(2).position(|pair| {
        bytes += message_bytes(&pair[0]);
        bytes >= bytes_max && pair[0].ts != pair[1].ts
    })?;
    messages.truncate(last + 1);
    Some(messages[last].ts)
}

impl Cursor {
    fn parse(text: &str) -> Cursor {
        let (sent, room) = text.split_once(' ').unwrap_or_default();
        Cursor {
            room: room.to_owned(),
            sent: sent.parse().ok().map(Ts),
        }
    }

    fn encode(self) -> String {
        format!(
            "{} {}",
            self.sent.map_or("-".to_owned(), |time| time.0.to_string()),
            self.room
        )
    }
}
