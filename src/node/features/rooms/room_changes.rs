//! Tells clients when an open room comes or goes, or an import has added history. Also counts the open rooms.
//!
//! So clients need not poll. They wait a random time before they react, because the notice reaches all of them.

use std::sync::Arc;
use std::time::Duration;

use chat_common::ticks;
use chat_protocol::RoomName;
use chat_protocol::requests::on_demand::WHOLE_LIST_MAX;

use crate::shared::Shared;
use crate::store::{Reader, imported_events};

/// How often the node compares the names of the open rooms with the previous ones, if anything was stored. One comparison
/// covers all the ways in which rooms come and go: by requests, from other nodes, by imports and by decisions.
const COMPARE_EVERY: Duration = Duration::from_secs(2);

/// The pause is that much longer for each so many rooms, so that the job takes the same time in a chat of any size.
const ROOMS_PER_PAUSE: usize = 2_000;

/// Announces changes until the node stops.
pub async fn run(shared: Arc<Shared>) {
    let mut known = None;
    let mut compared_at = None;
    let mut imported = imported_events(&shared.store.held());
    let mut announced = imported;
    loop {
        let store = &shared.store;
        let mut pause = COMPARE_EVERY;
        let state = (
            *store.soft_rev().borrow(),
            store.held(),
            shared.accounts.revision(),
        );
        // An import is announced once it has stopped growing.
        let before = std::mem::replace(&mut imported, imported_events(&state.1));
        if imported == before && std::mem::replace(&mut announced, imported) != imported {
            shared.show_history_changed();
        }
        if compared_at.as_ref() != Some(&state) {
            match store.read(Reader::room_names).await {
                Ok(mut rooms) => {
                    rooms.retain(|room| !shared.access().is_private(room));
                    shared.metrics.open_rooms.set(rooms.len() as i64);
                    pause *= 1 + (rooms.len() / ROOMS_PER_PAUSE) as u32;
                    if let Some(known) = known.filter(|known| *known != rooms) {
                        let in_use = |rooms: Vec<RoomName>| {
                            let is_listed = |room: &&RoomName| {
                                !shared.access().is_archived(room)
                                    && shared.access().open_name(room) == **room
                            };
                            rooms.iter().filter(is_listed).count()
                        };
                        shared.show_rooms_changed(
                            &shared.watchers.of_all_rooms(in_use(known) > WHOLE_LIST_MAX),
                        );
                    }
                    known = Some(rooms);
                    compared_at = Some(state);
                }
                Err(error) => tracing::debug!(%error, "cannot look for new rooms"),
            }
        }
        ticks::pause(pause).await;
    }
}
