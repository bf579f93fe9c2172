//! Finds a user's threads in the thread index.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::ops::{ControlFlow, Range};
use std::time::Duration;

use chat_protocol::register::MarkKind;
use chat_protocol::time::days;
use chat_protocol::{RoomKey, Ts};

use super::counter::{Counter, NEVER, ReadState};
use crate::features::threads::UserThread;
use crate::store::{ScannedMessage, StoreError, Thread};

/// Maximum unread replies of one thread that a request reads.
pub(super) const REPLIES_MAX: usize = 5_000;

/// The list goes back in steps, of which the first is this long. Each further one is twice as long.
const FIRST_STEP: Duration = days(1);

/// Each room has the time in which the last replies of the wanted threads lie.
type Rooms<'a> = BTreeMap<&'a RoomKey, (ReadState, Range<Ts>)>;

impl Counter<'_> {
    /// Passes the user's threads to `visit`, the last active first, while it returns true. With `may_be_unread`, leaves
    /// out those that are surely read.
    pub(super) fn visit_threads(
        &self,
        before: Ts,
        may_be_unread: bool,
        mut visit: impl FnMut(&UserThread, &ReadState) -> Result<bool, StoreError>,
    ) -> Result<(), StoreError> {
        let rooms = self.rooms_to_visit(may_be_unread)?;
        let held = if may_be_unread {
            self.held_threads()?
        } else {
            Vec::new()
        };
        let participants = self.filter.participants();
        let newest = rooms.values().map(|(_, time)| time.end).max();
        let mut end = before.min(newest.unwrap_or_default());
        let mut step = FIRST_STEP;
        while end > Ts(0) {
            let start = (end - step).max(Ts(0));
            let mut threads = Vec::from_iter(
                held.iter()
                    .filter(|thread| (start..end).contains(&thread.last))
                    .cloned(),
            );
            for (state, time) in rooms.values() {
                let time = time.start.max(start)..time.end.min(end);
                let unread_by =
                    (may_be_unread && state.marks.marked.from.is_none()).then_some(self.uid);
                if !time.is_empty() {
                    threads.extend(self.reader.threads_of(
                        &participants,
                        &state.room,
                        time,
                        unread_by,
                    )?);
                }
            }
            threads.sort_by_key(|thread| (Reverse(thread.last), thread.id.clone()));
            threads.dedup_by(|one, other| one.id == other.id);
            for thread in threads {
                let own = self.own_thread(thread)?;
                if let Some((state, _)) = rooms.get(&own.thread.room)
                    && self.is_listed(&own)?
                    && !visit(&own, state)?
                {
                    return Ok(());
                }
            }
            end = start;
            step = step.saturating_mul(2);
        }
        Ok(())
    }

    fn rooms_to_visit(&self, may_be_unread: bool) -> Result<Rooms<'_>, StoreError> {
        let mut rooms = Rooms::new();
        for (room, end) in self.rooms_with_threads()? {
            if self.shared.access().may_see(room, self.uid) {
                let state = self.read_state(room, room.clone())?;
                let start = if may_be_unread {
                    self.mentions_unread_from(&state)?
                } else {
                    Ts(0)
                };
                rooms.insert(room, (state, start..*end));
            }
        }
        Ok(rooms)
    }

    /// Imported threads, and those from before replies notified anybody, are listed only if the user has chosen them.
    fn is_listed(&self, own: &UserThread) -> Result<bool, StoreError> {
        Ok(own.marks.choice.chosen().is_some()
            || (own.thread.is_native && own.thread.last >= self.following_since()?))
    }

    /// Returns the threads with replies that stay unread although the user has read the room: held or marked ones.
    pub(super) fn held_threads(&self) -> Result<Vec<Thread>, StoreError> {
        let mut threads = Vec::new();
        self.reader
            .visit_marks(MarkKind::Thread, self.uid, NEVER, |room, key| {
                if self.shared.access().may_see(&room, self.uid) {
                    threads.extend(self.reader.thread_with_key(&room, &key)?);
                }
                Ok(true)
            })?;
        Ok(threads)
    }

    /// Returns from which time on the room may have unread messages that notify the user.
    pub(super) fn mentions_unread_from(&self, state: &ReadState) -> Result<Ts, StoreError> {
        let (uncovered, from) = self.unread_from(state)?;
        Ok(from.min(uncovered.max(state.outside_since)))
    }

    /// Passes the replies of this time in the user's threads of a room to `visit`, except those that name the user,
    /// which the mention index finds. With `only_unread`, leaves out those that the user has read in their thread.
    pub(super) fn scan_followed(
        &self,
        state: &ReadState,
        time: Range<Ts>,
        only_unread: bool,
        mut visit: impl FnMut(&ScannedMessage<'_>) -> Result<(), StoreError>,
    ) -> Result<(), StoreError> {
        let reader = self.reader;
        let room = &state.room;
        let unread_by = (only_unread && state.marks.marked.from.is_none()).then_some(self.uid);
        let threads = reader.threads_of(
            &self.filter.participants(),
            room,
            time.start..NEVER,
            unread_by,
        )?;
        for thread in threads
            .into_iter()
            .filter(|thread| thread.is_native && thread.first < time.end)
        {
            let own = self.own_thread(thread)?;
            let start = unread_by.map_or(time.start, |_| time.start.max(own.marks.read));
            for reply in reader.thread_replies(
                &own.thread,
                start..time.end.min(own.followed_time().end),
                REPLIES_MAX,
            )? {
                reader.scan_forward(room, reply.ts..reply.ts.just_after(), |message| {
                    if message.seq == reply.seq
                        && !self
                            .filter
                            .mentions_in(message.text, message.ts)
                            .signed_name
                    {
                        visit(message)?;
                    }
                    Ok(ControlFlow::Continue(()))
                })?;
            }
        }
        Ok(())
    }
}
