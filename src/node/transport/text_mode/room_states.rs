//! Renamed and archived rooms, and the first room of an external member.

use std::collections::BTreeSet;
use std::fmt;
use std::sync::Arc;

use chat_protocol::requests::RoomState;
use chat_protocol::server::{Room, RoomInfo};
use chat_protocol::{ClientFrame, Re, Request, RoomRef, Uid};

use super::line_parts::write_notice;
use super::{AwaitedRequest, JOIN_MESSAGES, TextMode, input, render};

/// The id of the `join` by which the session moves to a room's present name.
pub(super) const MOVING_RE: &str = "moving";

#[derive(Default)]
pub(super) struct RoomStates {
    /// The joined rooms of which the person was told that they are archived.
    archived: BTreeSet<String>,
    /// The states that have come while a `join` was unanswered, and that may be about its room.
    early: Vec<RoomState>,
    /// Says what the directory would say, which is too long to read for each connection.
    is_external: Option<Arc<ExternalCheck>>,
}

type ExternalCheck = dyn Fn(&Uid) -> bool + Send + Sync;

impl fmt::Debug for RoomStates {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("RoomStates").finish_non_exhaustive()
    }
}

impl TextMode {
    pub(crate) fn with_external_check(
        mut self,
        is_external: impl Fn(&Uid) -> bool + Send + Sync + 'static,
    ) -> TextMode {
        self.room_states.is_external = Some(Arc::new(is_external));
        self
    }

    pub(super) fn is_external(&self, uid: &Uid) -> bool {
        let check = self.room_states.is_external.as_ref();
        check.is_some_and(|is_external| is_external(uid))
    }

    /// Enters one of an external member's rooms, and names the others.
    pub(super) fn enter_first_room(&mut self, rooms: &[RoomInfo], out: &mut Vec<u8>) {
        let mut rooms = Vec::from_iter(rooms.iter().filter(|info| !info.room.starts_with('@')));
        rooms.sort_by_key(|info| (info.private, std::cmp::Reverse(info.last)));
        let Some(first) = rooms.first() else {
            let text = "you are in no room yet: ask a team member to add you";
            return write_notice(out, text);
        };
        if rooms.len() > 1 {
            let names = Vec::from_iter(rooms.iter().map(|info| info.room.as_str())).join(", ");
            write_notice(out, &format!("your rooms are {names}; /join goes to one"));
        }
        input::auto_join(self, &first.room, out);
    }

    pub(super) fn take_room_state(&mut self, told: RoomState, out: &mut Vec<u8>) {
        if self.awaited == Some(AwaitedRequest::Join) {
            return self.room_states.early.push(told);
        }
        for former in &told.former {
            if self.rename_room(former, &told.room, out)
                && let Ok(room) = RoomRef::parse(&told.room)
            {
                let since = None;
                let limit = Some(JOIN_MESSAGES);
                self.requests.push_back(Request {
                    re: Some(Re::Text(MOVING_RE.to_owned())),
                    frame: ClientFrame::Join {
                        room,
                        since,
                        limit,
                        short_read: false,
                    },
                });
            }
        }
        let room = &told.room;
        let archived = &mut self.room_states.archived;
        if !told.archived && archived.remove(room) {
            write_notice(out, &format!("{room} is no longer archived"));
        } else if told.archived && self.rooms.contains_key(room) && archived.insert(room.clone()) {
            let text = format!("{room} is archived: you can read it, but not write");
            write_notice(out, &text);
        }
    }

    /// Applies the states that have waited for the answer to a `join`. `entered` is the room of that answer.
    pub(super) fn take_early_states(&mut self, entered: Option<&str>, out: &mut Vec<u8>) {
        if let Some(room) = entered {
            self.room_states.archived.remove(room);
        }
        for told in std::mem::take(&mut self.room_states.early) {
            self.take_room_state(told, out);
        }
    }

    /// Returns false if the session is not in the room `from`.
    pub(super) fn rename_room(&mut self, from: &str, to: &str, out: &mut Vec<u8>) -> bool {
        let Some(topic) = self.rooms.remove(from) else {
            return false;
        };
        self.rooms.insert(to.to_owned(), topic);
        self.recent.rename_room(from, to);
        let older = self.older_than.as_mut().map(|(room, _)| room);
        for name in older.into_iter().chain(&mut self.current) {
            if name == from {
                to.clone_into(name);
            }
        }
        write_notice(out, &format!("{from} was renamed to {to}"));
        true
    }

    /// Shows the messages that were written between the end of one subscription and the start of the next.
    pub(super) fn moved(&mut self, room: &Room, out: &mut Vec<u8>) {
        let is_shown =
            |message: &chat_protocol::server::Message| self.recent.get(&message.id).is_some();
        let start = match room.messages.iter().rposition(is_shown) {
            Some(last) => last + 1,
            None if self.recent.is_full() => room.messages.len(),
            None => 0,
        };
        for message in &room.messages[start..] {
            render::new_message(self, message, out);
        }
    }
}
