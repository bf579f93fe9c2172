//! Private rooms: the requests `create` and `member`, and making an open room private.

use std::sync::Arc;

use chat_protocol::accounts::{Access, PersonInfo, UserRef};
use chat_protocol::fact::{Author, Change, Rank, RoomRole};
use chat_protocol::{
    ErrorCode, FIRST_ROOM, Refusal, RoomKey, RoomName, RoomRef, Uid, answer, request,
};

use super::joining;
use super::managers::{appoint_manager, is_shut_out};
use crate::features::people::{self, listed_people};
use crate::handler::{
    Actor, Reply, RequestContext, RequestError, check_internal, find_person, find_user, forbidden,
    random_uid, wait_for_confirmations,
};
use crate::shared::Shared;

/// Creates a private room, and lets the session enter it.
pub(super) async fn create(
    context: &RequestContext,
    request: request::Create,
) -> Result<Reply<answer::Room>, RequestError> {
    let RoomRef::Private(label) = request.room else {
        let message =
            "a private room's name begins with &, such as &leads; to create a public room, join it";
        return Err(Refusal::new(ErrorCode::BadRoom, message).into());
    };
    let room = make(context, &label).await?;
    let given = context.shared.access().room_ref(&room, &context.user.uid);
    let asked = given.unwrap_or(RoomRef::Private(label));
    joining::enter(context.clone(), room, asked, joining::Wanted::default()).await
}

pub(super) async fn make(context: &RequestContext, label: &RoomName) -> Result<RoomName, Refusal> {
    let shared = &context.shared;
    let uid = &context.user.uid;
    joining::check_can_enter_another(&context.user)?;
    shared.access().check_not_muted(uid, None)?;
    let (known, free_label) = shared.accounts.read(|accounts| {
        let known = accounts.rooms.find(label, uid).is_some();
        (known, accounts.rooms.free_label(label, uid))
    });
    if known {
        return Err(forbidden(format!(
            "you are in a private room &{label} already"
        )));
    }
    let room = RoomName::of_private_room(&random_uid()?);
    let creator = Change::RoomRole {
        room: room.clone(),
        uid: uid.clone(),
        role: RoomRole::Manager,
        label: free_label,
    };
    let by = Author::Self_ { uid: uid.clone() };
    shared.decide(by, "", vec![creator]).await?;
    Ok(room)
}

/// Adds a user to a private room, removes a user from it, or makes a member a manager. Only the room's managers may do
/// this, but every member may leave. In an open room, an administrator adds and removes external members.
pub(super) async fn set_member(
    context: &RequestContext,
    request::Member {
        room,
        user,
        on,
        manager,
    }: request::Member,
) -> Result<answer::Ok, Refusal> {
    let shared = &context.shared;
    let own = &context.user.uid;
    let (other, _) = context
        .find_known_user(&user)
        .or_else(|unknown| shared.access().find_room(&room, own).and(Err(unknown)))?;
    if other != *own || on {
        check_internal(shared, own)?;
    }
    if shared.access().is_external(&other) && other != *own {
        if manager {
            return Err(forbidden(format!(
                "{user} is an external member, and cannot be a moderator"
            )));
        }
        if matches!(shared.access().find_room(&room, own)?, RoomKey::Room(name) if !shared.access().is_private(&name))
        {
            let change = request::SetExternal {
                user: user.clone(),
                on: None,
                until: None,
                add: on.then(|| vec![room.clone()]),
                remove: (!on).then(|| vec![room.clone()]),
            };
            people::set_external(shared, &Actor::of(context), change).await?;
            return Ok(answer::Ok::default());
        }
    }
    set_role(context, &room, &user, on, manager).await
}

async fn set_role(
    context: &RequestContext,
    room: &RoomRef,
    user: &UserRef,
    on: bool,
    manager: bool,
) -> Result<answer::Ok, Refusal> {
    let shared = &context.shared;
    let own = &context.user.uid;
    let name = private_room(shared, room, own)?;
    let (uid, user_name) = if on {
        find_person(shared, user)?
    } else {
        find_user(shared, user)?
    };
    // An app's rooms are those of its token. Earlier versions have let people give it a role too, which can still go.
    if shared.accounts.read(|accounts| accounts.is_app(&uid))
        && (on || shared.member_since(&name, &uid).is_none())
    {
        return Err(forbidden(format!(
            "{user_name} is an app: its creator chooses its rooms with /app, and it stays in a private room only while its creator does"
        )));
    }
    let leaves = uid == *own && !on;
    if !leaves {
        shared.access().check_not_muted(own, None)?;
        appoint_manager(shared, &name).await;
    }
    let wanted = match (on, manager) {
        (false, _) => RoomRole::None,
        (true, false) => RoomRole::Member,
        (true, true) => RoomRole::Manager,
    };
    let (label, current, is_removed) = shared.accounts.read(|accounts| {
        let private = accounts.rooms.get(&name);
        let role = |uid: &Uid| match private.and_then(|private| private.member(uid)) {
            None => RoomRole::None,
            Some(member) if member.is_manager => RoomRole::Manager,
            Some(_) => RoomRole::Member,
        };
        if !leaves && role(own) != RoomRole::Manager {
            return Err(forbidden(format!(
                "only the moderators of {room} can add and remove people"
            )));
        }
        let known = accounts.rooms.label_of(&name, &uid).cloned();
        let wanted = private.and_then(|private| private.name()).unwrap_or(&name);
        let label = known.unwrap_or_else(|| accounts.rooms.free_label(wanted, &uid));
        Ok((label, role(&uid), accounts.is_removed(&uid)))
    })?;
    if current == RoomRole::Manager && uid != *own && !is_shut_out(shared, &name, &uid) {
        return match wanted {
            RoomRole::Manager => Ok(answer::Ok::default()),
            RoomRole::None | RoomRole::Member => Err(forbidden(format!(
                "{user_name} is a moderator of {room} too: only {user_name} can change that"
            ))),
        };
    }
    if is_removed && on {
        return Err(forbidden(format!("{user_name} is banned from this chat")));
    }
    if current != wanted {
        let change = Change::RoomRole {
            room: name.clone(),
            uid,
            role: wanted,
            label,
        };
        let by = Author::Self_ { uid: own.clone() };
        shared.decide(by, "", vec![change]).await?;
        appoint_manager(shared, &name).await;
        if !on {
            // Delays the answer until the other nodes have the removal. So once the manager gets the answer, no
            // reachable node lets the removed user read the room.
            wait_for_confirmations(shared).await;
        }
    }
    Ok(answer::Ok::default())
}

/// Returns the internal name of the private room that the user `uid` calls `room`.
fn private_room(shared: &Shared, room: &RoomRef, uid: &Uid) -> Result<RoomName, Refusal> {
    match shared.access().find_room(room, uid)? {
        RoomKey::Room(name) if name.is_of_conversation() => Err(forbidden(
            "the people of a conversation are fixed: begin a new one with everybody who should read it".to_owned(),
        )),
        RoomKey::Room(name) if shared.access().is_private(&name) => Ok(name),
        RoomKey::Room(_) => Err(Refusal::new(
            ErrorCode::BadRoom,
            format!("{room} is public: everybody can join it"),
        )),
        RoomKey::Direct(..) => Err(Refusal::new(
            ErrorCode::BadRoom,
            "a direct conversation has two people: begin a new one with all of them, or create a private room",
        )),
    }
}

/// Makes an open room private, with the administrator and the people in `keep` as its members. If `close` is false,
/// changes nothing and only returns who is in the room now.
pub(super) async fn close(
    shared: &Arc<Shared>,
    actor: &Actor,
    request::CloseRoom { room, close, keep }: request::CloseRoom,
) -> Result<answer::Access, Refusal> {
    actor.require(Rank::Administrator, "make rooms private")?;
    let name = match &room {
        RoomRef::Room(name) if name.as_str() == FIRST_ROOM => {
            return Err(forbidden(format!(
                "{room} must stay public: everybody enters it first"
            )));
        }
        RoomRef::Room(name) if !shared.access().is_private(&shared.access().log_name(name)) => {
            &shared.access().log_name(name)
        }
        _ => {
            let message = format!("{room} is not a public room");
            return Err(Refusal::new(ErrorCode::BadRoom, message));
        }
    };
    if !close {
        let here = shared.lock_people().presence.users(name, usize::MAX);
        let is_here = |person: &PersonInfo| here.iter().any(|user| user.uid == person.uid);
        return Ok(answer::Access {
            room: Some(shared.access().open_name(name).to_string()),
            access: Access::Open,
            keep: listed_people(shared, is_here),
            nodes: Vec::new(),
        });
    }
    let kept = keep.iter().map(|user| Ok(find_person(shared, user)?.0));
    let mut kept = kept.collect::<Result<Vec<Uid>, Refusal>>()?;
    let closer = actor.user.as_ref().map(|(uid, _)| uid);
    kept.retain(|uid| Some(uid) != closer);
    kept.sort_unstable();
    kept.dedup();
    let roles = shared.accounts.read(|accounts| {
        let role = |uid: &Uid, role| Change::RoomRole {
            room: name.clone(),
            uid: uid.clone(),
            role,
            label: accounts
                .rooms
                .free_label(accounts.room_names.name_of(name), uid),
        };
        let manager = closer.map(|uid| role(uid, RoomRole::Manager));
        let members = kept.iter().map(|uid| role(uid, RoomRole::Member));
        manager.into_iter().chain(members).collect::<Vec<Change>>()
    });
    let mut changes = vec![Change::RoomClosed { room: name.clone() }];
    changes.extend(roles);
    shared.decide(actor.author(), "", changes).await?;
    appoint_manager(shared, name).await;
    let is_member = |person: &PersonInfo| {
        shared
            .access()
            .may_see(&RoomKey::Room(name.clone()), &person.uid)
    };
    let nodes = wait_for_confirmations(shared).await;
    Ok(answer::Access {
        room: Some(shared.access().open_name(name).to_string()),
        access: Access::Closed,
        keep: listed_people(shared, is_member),
        nodes,
    })
}
