//! Removes rooms that were created and never used. Most of them come from a mistyped room name.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use chat_protocol::register::Register;
use chat_protocol::{RoomKey, RoomName};

use super::landing::landing_rooms;
use crate::shared::Shared;
use crate::shared::catching_up::Need;
use crate::store::Reader;

/// How many times the node looks for unused rooms in each period of `Tuning::unused_room`. It removes a room that has
/// been unused for a whole period.
const CHECKS: u32 = 12;

/// Maps each room without events and users to the time at which the node first found it empty.
#[derive(Debug, Default)]
struct UnusedRooms(HashMap<RoomName, Instant>);

impl UnusedRooms {
    /// Replaces the tracked rooms with `empty`, the rooms that currently have no events and no users. Returns the rooms
    /// that have been empty for too long. `kept` is the time limit.
    fn update(&mut self, empty: Vec<RoomName>, kept: Duration, now: Instant) -> Vec<RoomName> {
        let since = |room: RoomName| {
            let since = self.0.get(&room).copied().unwrap_or(now);
            (room, since)
        };
        self.0 = empty.into_iter().map(since).collect();
        let due = self.0.iter().filter(|(_, since)| now - **since >= kept);
        due.map(|(room, _)| room.clone()).collect()
    }
}

/// Removes unused rooms until the node stops.
pub async fn run(shared: Arc<Shared>) {
    let kept = shared.tuning.unused_room;
    let mut unused = UnusedRooms::default();
    loop {
        tokio::select! {
            () = shared.stop.cancelled() => return,
            () = tokio::time::sleep(kept / CHECKS) => {}
        }
        shared.up_to_date(Need::CaughtUp).await;
        let rooms = match shared.store.read(Reader::unused_rooms).await {
            Ok(rooms) => rooms,
            Err(error) => {
                tracing::debug!(%error, "cannot look for unused rooms");
                continue;
            }
        };
        // A private room never counts as unused. It belongs to its members, even if they have not written anything yet.
        let is_empty = |room: &RoomName| {
            shared.lock_people().presence.total(room) == 0 && !shared.access().is_private(room)
        };
        let mut empty: Vec<RoomName> = rooms.into_iter().filter(is_empty).collect();
        let of_team = landing_rooms(&shared);
        empty.retain(|room| !of_team.contains(room) && !shared.access().is_archived(room));
        let now = shared.now();
        shared.accounts.read(|accounts| {
            empty.retain(|room| {
                !accounts.is_shared_with_externals(room, now)
                    && !accounts.team.created_rooms.contains(room)
            })
        });
        for room in unused.update(empty, kept, Instant::now()) {
            remove_room(&shared, room).await;
        }
    }
}

async fn remove_room(shared: &Shared, room: RoomName) {
    let register = Register::room_removed(RoomKey::Room(room.clone()));
    let asked = register.clone();
    let Ok(removed) = shared
        .store
        .read(move |reader| reader.register(&asked))
        .await
    else {
        return;
    };
    tracing::debug!(%room, "an unused room is removed");
    shared
        .remember_rows(vec![register.row(removed.turned(true))])
        .await;
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_room_counts_as_unused_after_an_hour_without_any_user() {
        let room = |name: &str| RoomName::parse(name).unwrap();
        let hour = Duration::from_secs(3600);
        let begin = Instant::now();
        let mut unused = UnusedRooms::default();
        let mut look = |rooms: &[&str], minutes: u64| {
            let rooms = rooms.iter().map(|name| room(name)).collect();
            unused.update(rooms, hour, begin + Duration::from_secs(60 * minutes))
        };
        assert_eq!(look(&["typo", "plans"], 0), []);
        assert_eq!(look(&["typo"], 30), [], "somebody is in the other one");
        assert_eq!(look(&["typo", "plans"], 60), [room("typo")]);
        assert_eq!(look(&["plans"], 119), []);
        assert_eq!(look(&["plans"], 120), [room("plans")]);
    }
}
