//! `mute`, and deleting other people's messages.

use std::sync::Arc;

use chat_protocol::fact::{Author, Change, Rank};
use chat_protocol::limits::MUTE_MINUTES_MAX;
use chat_protocol::time::MINUTE;
use chat_protocol::{ErrorCode, Refusal, RoomKey, RoomName, Ts, Uid, answer, request};

use crate::accounts::facts::Accounts;
use crate::handler::{Actor, find_person, find_user, forbidden, room_of};
use crate::shared::Shared;

pub(super) async fn mute(
    shared: &Arc<Shared>,
    actor: &Actor,
    request::Mute {
        user,
        minutes,
        room,
        why,
    }: request::Mute,
) -> Result<answer::Ok, Refusal> {
    let room = room.as_ref();
    if minutes > MUTE_MINUTES_MAX {
        return Err(Refusal::new(
            ErrorCode::BadFrame,
            format!("you can silence somebody for {MUTE_MINUTES_MAX} minutes (a year) at most"),
        ));
    }
    let (uid, name) = match minutes {
        0 => find_user(shared, &user)?,
        _ => find_person(shared, &user)?,
    };
    let room = match room {
        None => None,
        Some(room) => Some(room_of(shared, actor, room)?),
    };
    if let Some(private) = room
        .as_ref()
        .filter(|room| shared.access().is_private(room))
        && !shared
            .access()
            .may_see(&RoomKey::Room(private.clone()), &uid)
    {
        return Err(forbidden(format!(
            "{name} is not in this private room: to silence them in the whole chat, do it from a public room"
        )));
    }
    let by = moderator(shared, actor, room.as_ref(), &uid)
        .ok_or_else(|| forbidden(format!("you cannot silence {name} here")))?;
    if minutes > 0 && shared.accounts.read(|accounts| accounts.is_app(&uid)) {
        let pause = actor.advice(
            format!("type `/pause {name} 2h`"),
            format!("run `chat app pause {name} 2h`"),
        );
        return Err(forbidden(format!(
            "{name} is an app, and silencing it would throw its alerts away: to keep them from paging for a while, {pause}; \
             to stop the app for good, revoke it"
        )));
    }
    let now = shared.now();
    let is_muted = |room| {
        let check = |accounts: &Accounts| accounts.is_muted_in(&uid, room, now);
        shared.accounts.read(check)
    };
    if minutes == 0 && room.is_some() && !is_muted(room.as_ref()) && is_muted(None) {
        return Err(forbidden(format!(
            "{name} is silenced in the whole chat, not only in this room: an administrator can lift that from a public room"
        )));
    }
    let until = match minutes {
        0 => Ts(0),
        minutes => now + minutes * MINUTE,
    };
    shared
        .decide(by, &why, vec![Change::Muted { uid, until, room }])
        .await?;
    Ok(answer::Ok::default())
}

/// Checks whether the actor may moderate the user `other`: mute them or delete their messages. If so, returns the
/// author to record for the decision. In a private room, a manager may moderate everybody except other managers.
/// Elsewhere, an administrator may moderate users of a lower rank.
fn moderator(
    shared: &Shared,
    actor: &Actor,
    room: Option<&RoomName>,
    other: &Uid,
) -> Option<Author> {
    let Some((uid, rank)) = &actor.user else {
        return Some(Author::Machine);
    };
    shared.accounts.read(
        |accounts| match room.and_then(|room| accounts.rooms.get(room)) {
            Some(private) => {
                let may = private.is_manager(uid)
                    && !private.is_manager(other)
                    && !accounts.is_external(uid);
                may.then(|| Author::Self_ { uid: uid.clone() })
            }
            None => {
                let may = *rank >= Rank::Administrator && *rank > accounts.rank(other);
                may.then(|| actor.author())
            }
        },
    )
}

/// Checks whether the user `uid` may delete a message that the user `author` wrote in this room. If so, returns `uid`
/// as the [`Author`] of the audit log entry.
pub(crate) fn deletion_author(
    shared: &Shared,
    uid: &Uid,
    room: &RoomKey,
    author: &Uid,
) -> Option<Author> {
    let RoomKey::Room(room) = room else {
        return None;
    };
    let rank = shared.accounts.read(|accounts| accounts.rank(uid));
    let actor = Actor {
        user: Some((uid.clone(), rank)),
    };
    let author = shared.lock_people().names.holder(author).clone();
    moderator(shared, &actor, Some(room), &author)
}
