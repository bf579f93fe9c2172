//! Finds and checks the rooms that a request names.

use chat_protocol::limits::INVITATION_ROOMS_MAX;
use chat_protocol::{ErrorCode, Refusal, RoomKey, RoomName, RoomRef};

use super::actor::Actor;
use super::context::{RequestContext, RequestError};
use super::refusals::forbidden;
use crate::shared::Shared;

/// Finds the room that a request names, which the session need not be in.
pub(crate) async fn existing_room(
    context: &RequestContext,
    room: Option<RoomRef>,
) -> Result<Option<RoomKey>, RequestError> {
    let Some(room) = room else { return Ok(None) };
    let key = context
        .shared
        .access()
        .find_room(&room, &context.user.uid)?;
    if let RoomKey::Room(name) = &key
        && !context.user.is_in(name)
        && !context.shared.access().is_private(name)
        && !context.shared.room_exists(name).await?
    {
        return Err(Refusal::new(ErrorCode::NoSuchRoom, format!("there is no room {room}")).into());
    }
    Ok(Some(key))
}

pub(crate) fn room_of(shared: &Shared, actor: &Actor, room: &RoomRef) -> Result<RoomName, Refusal> {
    let found = match (&actor.user, room) {
        (Some((uid, _)), _) => shared.access().find_room(room, uid)?,
        (None, RoomRef::Room(name)) => RoomKey::Room(shared.access().log_name(name)),
        (None, _) => {
            return Err(forbidden(
                "only a member can name a private room".to_owned(),
            ));
        }
    };
    match found {
        RoomKey::Room(name) => Ok(name),
        RoomKey::Direct(..) => Err(Refusal::new(
            ErrorCode::BadRoom,
            "you cannot silence somebody in a direct conversation: ignore them instead",
        )),
    }
}

/// Checks that an invited person can enter all these rooms.
pub(crate) fn check_invitation_rooms(shared: &Shared, rooms: &[RoomName]) -> Result<(), Refusal> {
    if rooms.len() > INVITATION_ROOMS_MAX {
        let message = format!("has more than {INVITATION_ROOMS_MAX} rooms");
        return Err(Refusal::field("rooms", message));
    }
    match rooms.iter().find(|room| shared.access().is_private(room)) {
        Some(room) => Err(forbidden(format!(
            "the room {} is private now: only its moderators can add people",
            shared.access().open_name(room)
        ))),
        None => Ok(()),
    }
}
