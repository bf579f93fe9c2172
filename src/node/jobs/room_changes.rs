//! Tells clients when an open room comes or goes.
//!
//! So clients need not poll. They wait a random time before they react, because the notice reaches all of them.

use std::sync::Arc;
use std::time::Duration;

use crate::shared::Shared;
use crate::store::Reader;

/// How often the node compares the names of the open rooms with the previous ones, if anything was stored. One comparison
/// covers all the ways in which rooms come and go: by requests, from other nodes, by imports and by decisions.
const COMPARE_EVERY: Duration = Duration::from_secs(2);

/// Announces changes until the node stops.
pub async fn run(shared: Arc<Shared>) {
    let (mut known, mut compared_at) = (None, None);
    loop {
        let store = &shared.store;
        let state = (
            *store.soft_rev().borrow(),
            store.held(),
            shared.accounts.revision(),
        );
        if compared_at.as_ref() != Some(&state) {
            match store.read(Reader::room_names).await {
                Ok(mut rooms) => {
                    rooms.retain(|room| !shared.is_private(room));
                    if known.is_some_and(|known| known != rooms) {
                        shared.show_rooms_changed(&shared.watchers.all());
                    }
                    (known, compared_at) = (Some(rooms), Some(state));
                }
                Err(error) => tracing::debug!(%error, "cannot look for new rooms"),
            }
        }
        tokio::time::sleep(COMPARE_EVERY).await;
    }
}
