//! Puts new members into the rooms in which the team has them begin.

use chat_protocol::{RoomName, Uid};

use super::membership;
use crate::shared::Shared;

/// Returns the rooms in which new members land, without those that have become private or are archived.
pub(crate) fn landing_rooms(shared: &Shared) -> Vec<RoomName> {
    let mut rooms = shared.accounts.read(|accounts| accounts.team.rooms.clone());
    rooms.retain(|room| !shared.access().is_private(room) && !shared.access().is_archived(room));
    rooms
}

pub(crate) async fn land_newcomers(shared: &Shared, newcomers: &[Uid]) {
    for uid in newcomers {
        add_to_rooms(shared, uid, &landing_rooms(shared)).await;
    }
}

/// Makes the user a member of these rooms. A failure is only logged, because the user can join them later.
pub(crate) async fn add_to_rooms(shared: &Shared, uid: &Uid, rooms: &[RoomName]) {
    for room in rooms
        .iter()
        .filter(|room| shared.access().visible_channel(room, uid).is_some())
    {
        if let Err(error) = membership::make_member(shared, uid, room, None).await {
            tracing::warn!(%uid, %room, %error, "cannot add a member to a room of the team");
        }
    }
}
