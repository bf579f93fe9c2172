//! Finds out whether a typed room exists and which room the user may have meant, and joins it.

use std::collections::BTreeSet;
use std::time::Duration;

use chat_client::Command;
use chat_common::nearest_word::nearest;
use chat_protocol::{ErrorCode, FIRST_ROOM, HistoryRange, Refusal, RoomRef, request};
use tokio::time::timeout;

use super::asking::Ask;
use super::script_client::ScriptClient;
use crate::cli::process::exit_error::{ExitError, failure, print_notice};

/// How long to wait for the list of rooms, in which the client looks for a room with a similar name.
const LIST_TIMEOUT: Duration = Duration::from_secs(2);

/// What a command has learnt and done, so that none of its steps spends a round trip on that again.
#[derive(Default)]
pub(super) struct KnownRooms {
    pub existing: BTreeSet<RoomRef>,
    joined: BTreeSet<RoomRef>,
}

/// Returns a request whose answer [`shows_existence`]. Joining a missing room would create it.
pub(crate) fn existence_request(room: &RoomRef) -> request::History {
    request::History {
        room: room.clone(),
        range: HistoryRange::Newest,
        limit: Some(1),
    }
}

pub(crate) fn shows_existence<A>(answer: &Result<A, Refusal>) -> bool {
    !matches!(answer, Err(refusal) if refusal.code == ErrorCode::NoSuchRoom)
}

impl ScriptClient {
    pub(crate) async fn room_exists(&mut self, room: &RoomRef) -> Result<bool, ExitError> {
        if !self.rooms.existing.contains(room)
            && shows_existence(&self.ask(existence_request(room)).await?)
        {
            self.rooms.existing.insert(room.clone());
        }
        Ok(self.rooms.existing.contains(room))
    }

    /// Joins the room, or creates it. The requests that follow need not wait for that.
    pub(crate) fn join_once(&mut self, room: &RoomRef) -> Result<(), ExitError> {
        if self.rooms.joined.insert(room.clone()) {
            self.client.join(room.clone(), Some(1)).map_err(failure)?;
        }
        Ok(())
    }

    /// Leaves the rooms of [`ScriptClient::join_once`], and forgets which rooms exist. A brief session changes no
    /// membership by that.
    pub(crate) fn leave_rooms(&mut self) -> Result<(), ExitError> {
        for room in std::mem::take(&mut self.rooms).joined {
            let leave = Command::Leave { room };
            self.client.command(leave).map_err(failure)?;
        }
        Ok(())
    }

    /// Tells the user that this program has created the room, because the user may have misspelt the name.
    pub(crate) async fn report_new_room(&mut self, room: &RoomRef) {
        if let Some(notice) = self.new_room_notice(room).await {
            print_notice(self.program, &notice);
        }
    }

    pub(crate) async fn new_room_notice(&mut self, room: &RoomRef) -> Option<String> {
        // The default room needs no notice, because its name cannot be a typo.
        if room.to_string() == FIRST_ROOM {
            return None;
        }
        let meant = self.suggest_room(room).await;
        Some(format!("{room} is a new room{meant}"))
    }

    /// Returns `; did you mean NAME?` if a room with a similar name exists, else an empty string. Drops the events that
    /// arrive while it waits for the list of rooms.
    pub(crate) async fn suggest_room(&mut self, room: &RoomRef) -> String {
        let similar = self.similar_room(room).await;
        similar.map_or(String::new(), |name| format!("; did you mean {name}?"))
    }

    pub(crate) async fn similar_room(&mut self, room: &RoomRef) -> Option<String> {
        let answer = timeout(LIST_TIMEOUT, self.ask(request::Rooms {})).await;
        let rooms = answer.ok()?.ok()?.ok()?.rooms;
        let typed = room.to_string();
        let others = rooms.iter().map(|info| info.room.as_str());
        let others = others.filter(|name| *name != typed && !name.starts_with('@'));
        let private = format!("&{typed}");
        let similar = nearest(&typed, others.clone()).or_else(|| nearest(&private, others));
        similar.map(str::to_owned)
    }
}
