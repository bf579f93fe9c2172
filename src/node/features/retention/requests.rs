//! `retention`: sets or tells after how many days messages are deleted.

use chat_protocol::fact::{Author, Change, Rank};
use chat_protocol::{ErrorCode, Refusal, RoomName, RoomRef, answer, request};

use super::limits::retention_answer;
use crate::handler::{Actor, forbidden};
use crate::shared::Shared;

/// The longest limit, in days: a hundred years.
pub(super) const DAYS_MAX: u32 = 36_500;

/// Sets the limit of a room, or of the whole chat if `room` is `None`, and returns the limit that applies there.
/// Without `days`, changes nothing.
pub(super) async fn set(
    shared: &Shared,
    actor: &Actor,
    request::Retention {
        room,
        days,
        now: at_once,
    }: request::Retention,
) -> Result<answer::Retention, Refusal> {
    let room = room.as_ref();
    let name = match room {
        Some(room) => Some(find_room(shared, actor, room).await?),
        None => None,
    };
    if let Some(days) = days {
        let by = author(shared, actor, name.as_ref())?;
        if days > DAYS_MAX {
            return Err(Refusal::new(
                ErrorCode::BadFrame,
                format!("the retention can be {DAYS_MAX} days at most"),
            ));
        }
        if at_once && actor.user.is_some() {
            let message = "deleting begins at once only on a node's own machine, by chat room retention --now";
            return Err(forbidden(message.to_owned()));
        }
        let room = name.clone();
        let change = Change::Retention {
            room,
            days,
            at_once,
        };
        shared.decide(by, "", vec![change]).await?;
    }
    let label = room.map(ToString::to_string);
    Ok(retention_answer(shared, name.as_ref(), label))
}

/// Returns the room's name in the log.
pub(super) async fn find_room(
    shared: &Shared,
    actor: &Actor,
    room: &RoomRef,
) -> Result<RoomName, Refusal> {
    if room.is_direct() {
        let message = "direct conversations use the retention of the whole chat";
        return Err(Refusal::new(ErrorCode::BadRoom, message));
    }
    let name = crate::handler::room_of(shared, actor, room)?;
    if shared.room_exists(&name).await? {
        Ok(name)
    } else {
        Err(Refusal::new(
            ErrorCode::NoSuchRoom,
            format!("there is no room {room}"),
        ))
    }
}

/// Checks that the actor may set the limit, and returns the author to record. An owner sets the chat's limit, an
/// administrator an open room's, and a manager a private room's.
pub(super) fn author(
    shared: &Shared,
    actor: &Actor,
    room: Option<&RoomName>,
) -> Result<Author, Refusal> {
    match (room, &actor.user) {
        (Some(room), Some((uid, _))) if shared.access().is_private(room) => {
            let is_manager = shared.accounts.read(|accounts| {
                let private = accounts.rooms.get(room);
                private.is_some_and(|private| private.is_manager(uid))
            });
            let message = "only a moderator of the room can set how long its messages are kept";
            return if is_manager {
                Ok(Author::Self_ { uid: uid.clone() })
            } else {
                Err(forbidden(message.to_owned()))
            };
        }
        (Some(_), _) => actor.require(Rank::Administrator, "set how long a room keeps messages")?,
        (None, _) => actor.require(Rank::Owner, "set how long the whole chat keeps messages")?,
    }
    Ok(actor.author())
}
