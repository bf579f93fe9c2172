//! The requests `room_members` and `add_member`.

use chat_protocol::accounts::UserRef;
use chat_protocol::limits::SESSION_ROOMS_MAX;
use chat_protocol::requests::on_demand::{PARTIAL_LIST_MAX, WHOLE_LIST_MAX};
use chat_protocol::server::MemberInfo;
use chat_protocol::{ErrorCode, Refusal, RoomKey, RoomName, RoomRef, Uid, answer, request};

use super::open_members::{external_members_of, full_members_of};
use super::private_rooms::set_member;
use super::{membership, own_rooms};
use crate::accounts::facts::Accounts;
use crate::handler::pagination::{self, PAGE_ITEMS_MAX, Page};
use crate::handler::{RequestContext, RequestError, check_internal, find_recipient};
use crate::shared::Shared;

pub(super) async fn page(
    context: &RequestContext,
    request::RoomMembers {
        room,
        after,
        bounded,
    }: request::RoomMembers,
) -> Result<answer::RoomMembers, RequestError> {
    let shared = &context.shared;
    let key = context.authorize_room(&room)?;
    let mut end = None;
    let mut partial = None;
    let as_member = |uid: &Uid| {
        let user = shared.named_user(uid);
        MemberInfo {
            name: user.name,
            uid: user.uid,
            manager: false,
        }
    };
    let members = match (shared.access().readers_of(&key), &key) {
        (Some(members), _) => members,
        (None, RoomKey::Room(name)) => {
            let is_bounded = bounded == Some(true) && after.is_none();
            let limit = if is_bounded {
                WHOLE_LIST_MAX
            } else {
                PAGE_ITEMS_MAX
            };
            let mut members =
                full_members_of(shared, name, after.clone().unwrap_or_default(), limit + 1).await?;
            if members.len() > limit && is_bounded {
                members.truncate(PARTIAL_LIST_MAX);
                partial = Some(true);
            } else if members.len() > limit {
                end = Some(members[limit - 1].to_string());
            }
            members.extend(external_members_of(shared, name));
            members.iter().map(as_member).collect()
        }
        (None, RoomKey::Direct(one, other)) if one == other => vec![as_member(one)],
        (None, RoomKey::Direct(one, other)) => vec![as_member(one), as_member(other)],
    };
    context.check_still_visible(&key)?;
    let Page { items, next } = pagination::page(members, after, |member| member.uid.as_str())
        .ending_at(end, |member| member.uid.as_str());
    Ok(answer::RoomMembers {
        room: context.room_label(&key),
        members: items,
        next,
        partial,
    })
}

pub(super) async fn add(
    context: &RequestContext,
    request::AddMember { room, user }: request::AddMember,
) -> Result<answer::Done, RequestError> {
    let shared = &context.shared;
    let own = &context.user.uid;
    let RoomKey::Room(name) = context.authorize_room(&room)? else {
        let message = "a direct conversation has two people: begin a new one with all of them";
        return Err(Refusal::new(ErrorCode::BadRoom, message).into());
    };
    if let Some(user) = &user {
        context.find_known_user(user)?;
    }
    let other = user
        .map(|user| find_recipient(&context.shared, &user))
        .transpose()?;
    match other.filter(|other| other != own) {
        Some(other) => add_other(context, &room, &name, other).await?,
        // Clients ask for this whenever somebody opens a room, and an archived one keeps the members that it had.
        None if shared.access().is_archived(&name) => {}
        None if own_rooms::has_own_rooms(context) => {
            membership::make_member(shared, own, &name, Some(context.user.session)).await?;
        }
        None => {
            return Err(Refusal::new(
                ErrorCode::Forbidden,
                "a brief session has no rooms of its own",
            )
            .into());
        }
    }
    Ok(answer::Done {})
}

async fn add_other(
    context: &RequestContext,
    room: &RoomRef,
    name: &RoomName,
    other: Uid,
) -> Result<(), RequestError> {
    let shared = &context.shared;
    let own = &context.user.uid;
    shared
        .access()
        .check_may_write(own, &RoomKey::Room(name.clone()))?;
    check_internal(shared, own)?;
    if !shared
        .access()
        .may_see(&RoomKey::Room(name.clone()), &other)
    {
        let member = request::Member {
            room: room.clone(),
            user: UserRef::Uid(other),
            on: true,
            manager: false,
        };
        set_member(context, member).await?;
        return Ok(());
    }
    check_may_add(context, &other)?;
    join_for(shared, name, other).await.map_err(Into::into)
}

/// Makes a room that somebody may see one of their own.
pub(super) async fn join_for(shared: &Shared, name: &RoomName, other: Uid) -> Result<(), Refusal> {
    let asked = other.clone();
    let count = shared
        .store
        .read(move |reader| reader.own_room_count(&asked))
        .await?;
    // The first room takes one more place in a session.
    if count + 1 >= SESSION_ROOMS_MAX {
        let name = shared.named_user(&other).name;
        let message = format!("{name} is in too many rooms, and has to leave one first");
        return Err(Refusal::new(ErrorCode::Forbidden, message));
    }
    Ok(membership::make_member(shared, &other, name, None).await?)
}

/// Checks that the user may bring `other` into a room. Otherwise any stranger in an open chat could fill a member's list
/// of rooms.
pub(super) fn check_may_add(context: &RequestContext, other: &Uid) -> Result<(), Refusal> {
    let is_stranger =
        |accounts: &Accounts| accounts.is_guest(&context.user.uid) && !accounts.is_guest(other);
    if context.shared.accounts.read(is_stranger) {
        let message =
            "set a password first: a guest can add only other guests to a room or a conversation";
        Err(Refusal::new(ErrorCode::Forbidden, message))
    } else {
        Ok(())
    }
}
