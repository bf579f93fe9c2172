//! The requests `who`, `away` and `typing`.

use chat_protocol::limits::SERVER_LINE_BYTES_MAX;
use chat_protocol::server::{MemberInfo, UserInfo, UserListUpdate};
use chat_protocol::{RoomKey, answer, request};

use super::joining::USER_BYTES_MAX;
use super::notices::show_typing;
use crate::handler::{Reply, RequestContext, RequestError, Started};
use crate::online::names::Stay;
use crate::shared::replicator_trait::Typist;

/// Maximum users in one response to `who`, because the length of a line is limited.
const WHO_USERS_MAX: usize = SERVER_LINE_BYTES_MAX / USER_BYTES_MAX;

pub(super) async fn who(
    context: &RequestContext,
    request::Who { room }: request::Who,
) -> Result<UserListUpdate, RequestError> {
    let room = match context.authorize_room(&room)? {
        RoomKey::Room(room) => room,
        direct @ RoomKey::Direct(..) => return Ok(who_direct(context, &direct)),
    };
    let people = context.shared.lock_people();
    let total = people.presence.total(&room);
    let users = people.presence.users(&room, WHO_USERS_MAX);
    drop(people);
    let room = RoomKey::Room(room);
    let label = context.room_label(&room);
    let members = context.shared.access().readers_of(&room);
    context.check_still_visible(&room)?;
    Ok(user_list(label, total, users, members))
}

/// Returns which of the two users of a direct conversation are online.
fn who_direct(context: &RequestContext, room: &RoomKey) -> UserListUpdate {
    let label = context.room_label(room);
    let people = context.shared.lock_people();
    let mut uids = vec![&context.user.uid];
    uids.extend(
        room.other_side(&context.user.uid)
            .filter(|other| **other != context.user.uid),
    );
    let faces = uids.into_iter().filter_map(|uid| people.presence.face(uid));
    let users: Vec<UserInfo> = faces
        .map(|face| UserInfo {
            name: face.name.as_str().to_owned(),
            uid: face.uid.clone(),
            away: face.away,
        })
        .collect();
    drop(people);
    let total = u32::try_from(users.len()).unwrap_or(u32::MAX);
    user_list(label, total, users, None)
}

fn user_list(
    room: String,
    total: u32,
    users: Vec<UserInfo>,
    members: Option<Vec<MemberInfo>>,
) -> UserListUpdate {
    UserListUpdate {
        room,
        total,
        joined: Vec::new(),
        left: Vec::new(),
        users: Some(users),
        members,
    }
}

pub(super) fn away(
    context: RequestContext,
    request::Away { on }: request::Away,
) -> Started<answer::Ok> {
    let now = context.shared.now();
    let session = context.user.session;
    context
        .shared
        .change_people(|people| ((), people.presence.away(session, on, now)));
    Started::now(context.reply(answer::Ok::default()))
}

/// Shows the others in the room that the user is typing. The request has no response.
pub(super) fn typing(
    context: RequestContext,
    request::Typing { room, on }: request::Typing,
) -> Started<answer::Error> {
    let room = match context.authorize_room(&room) {
        Ok(room) => room,
        Err(denied) => return context.deny(denied),
    };
    let uid = context.user.uid.clone();
    let Some(name) = context.shared.lock_people().name(&uid).cloned() else {
        return Started::now(Reply::none());
    };
    if context.user.stay == Stay::Brief
        || context
            .shared
            .access()
            .check_may_write(&uid, &room)
            .is_err()
    {
        return Started::now(Reply::none());
    }
    let typist = Typist {
        room,
        uid,
        name,
        on,
    };
    show_typing(&context.shared, &typist);
    context.shared.replicator().typing(typist);
    Started::now(Reply::none())
}
