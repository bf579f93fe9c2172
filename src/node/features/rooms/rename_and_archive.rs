//! The requests `rename_room` and `archive_room`. An administrator decides about an open room, its moderators about a
//! private one, and a shell about both.

use chat_protocol::fact::{Author, Change, Rank};
use chat_protocol::names::PRIVATE_PREFIX;
use chat_protocol::requests::{RoomArchived, RoomState};
use chat_protocol::{
    ErrorCode, FIRST_ROOM, Refusal, RoomKey, RoomName, RoomRef, Uid, answer, request,
};

use super::notices::room_state;
use crate::handler::{Actor, forbidden, wait_for_confirmations};
use crate::shared::Shared;

/// Maximum names of one room. Each stays reserved, and each message is offered to the readers of all of them.
const NAMES_MAX: usize = 20;

pub(super) async fn rename(
    shared: &Shared,
    actor: &Actor,
    request::RenameRoom { room: asked, name }: request::RenameRoom,
) -> Result<answer::RoomState, Refusal> {
    let (room, by) = room_to_change(shared, actor, &asked, "rename").await?;
    let private = shared.access().is_private(&room);
    if !private && name.starts_with(PRIVATE_PREFIX) {
        return Err(Refusal::new(
            ErrorCode::BadRoom,
            format!("{asked} is public, and renaming does not make it private"),
        ));
    }
    let name = RoomName::parse(name.strip_prefix(['#', PRIVATE_PREFIX]).unwrap_or(&name))?;
    // Without this lock, two requests could give one name to two rooms.
    let _alone = shared.exclusive_change.lock().await;
    let before = state_of_room(shared, actor, &room);
    let is_same_name = |known: &String| known.trim_start_matches(PRIVATE_PREFIX) == name.as_str();
    if !is_same_name(&before.room) {
        if !before.former.iter().any(is_same_name) {
            check_room_name_free(shared, actor, &room, &name, before.former.len() + 1).await?;
        }
        let change = Change::RoomRenamed {
            room: room.clone(),
            name,
            private,
        };
        store(shared, by, change).await?;
    }
    Ok(state_of_room(shared, actor, &room))
}

pub(super) async fn archive(
    shared: &Shared,
    actor: &Actor,
    request::ArchiveRoom {
        room: asked,
        on,
        confirm,
    }: request::ArchiveRoom,
) -> Result<answer::RoomArchived, Refusal> {
    let on = on != Some(false);
    let is_confirmed = confirm == Some(true);
    let (room, by) = room_to_change(
        shared,
        actor,
        &asked,
        if on { "archive" } else { "unarchive" },
    )
    .await?;
    let webhooks = if on {
        webhooks_of(shared, &room)
    } else {
        Vec::new()
    };
    if shared.access().is_archived(&room) != on && (webhooks.is_empty() || is_confirmed) {
        let change = Change::RoomArchived {
            room: room.clone(),
            on,
        };
        store(shared, by, change).await?;
    }
    let RoomState { room, archived, .. } = state_of_room(shared, actor, &room);
    Ok(RoomArchived {
        room,
        archived,
        webhooks,
    })
}

/// Returns the name in the log of a room that exists. A shell has no labels, so it names a private room as its moderators
/// have.
pub(crate) async fn find_managed_room(
    shared: &Shared,
    actor: &Actor,
    asked: &RoomRef,
) -> Result<RoomName, Refusal> {
    let unknown = || Refusal::new(ErrorCode::NoSuchRoom, format!("there is no room {asked}"));
    let found = match (actor.uid(), asked) {
        (Some(uid), RoomRef::Room(_) | RoomRef::Private(_)) => {
            shared.access().find_room(asked, uid)?
        }
        (None, RoomRef::Room(name)) => RoomKey::Room(shared.access().log_name(name)),
        (None, RoomRef::Private(name)) => {
            let mut named = shared
                .accounts
                .read(|accounts| Vec::from_iter(accounts.rooms.named(name).cloned()));
            if named.len() > 1 {
                return Err(forbidden(format!(
                    "several private rooms are named {asked}: a moderator can do this in the chat"
                )));
            }
            RoomKey::Room(named.pop().ok_or_else(unknown)?)
        }
        (_, RoomRef::Direct(_) | RoomRef::DirectUid(_)) => return Err(no_room(asked)),
    };
    match found {
        RoomKey::Room(room) if room.is_of_conversation() => Err(no_room(asked)),
        RoomKey::Room(room)
            if shared.access().is_private(&room) || shared.room_exists(&room).await? =>
        {
            Ok(room)
        }
        _ => Err(unknown()),
    }
}

/// Checks that the actor decides about the room, and returns the author to record.
pub(crate) fn author_in_room(
    shared: &Shared,
    actor: &Actor,
    room: &RoomName,
    what: &str,
) -> Result<Author, Refusal> {
    let Some(uid) = actor.uid().filter(|_| shared.access().is_private(room)) else {
        actor.require(Rank::Administrator, &format!("{what} a public room"))?;
        return Ok(actor.author());
    };
    if shared.accounts.read(|accounts| {
        accounts
            .rooms
            .get(room)
            .is_some_and(|private| private.is_manager(uid))
    }) {
        Ok(Author::Self_ { uid: uid.clone() })
    } else {
        Err(forbidden(format!(
            "only its moderators can {what} a private room"
        )))
    }
}

/// Returns the room's names as the actor knows them.
pub(crate) fn state_of_room(shared: &Shared, actor: &Actor, room: &RoomName) -> RoomState {
    // A shell sees a private room as the member does whose label is the room's own name.
    let member: Option<Uid> = shared.accounts.read(|accounts| {
        let private = accounts.rooms.get(room)?;
        let mut members = private.members().map(|(uid, _)| uid);
        members
            .find(|uid| accounts.rooms.label_of(room, uid) == private.name())
            .cloned()
    });
    if let Some(uid) = actor.uid().or(member.as_ref()) {
        return room_state(shared, room, uid);
    }
    shared.accounts.read(|accounts| {
        let names = &accounts.room_names;
        let archived = accounts.room_names.is_archived(room);
        let name = names.name_of(room);
        let mut former = names.all_names(room);
        former.retain(|other| *other != name && !accounts.rooms.is_private(room));
        let label = accounts.rooms.get(room).and_then(|private| private.name());
        RoomState {
            room: label.map_or_else(
                || name.to_string(),
                |label| format!("{PRIVATE_PREFIX}{label}"),
            ),
            former: former.into_iter().map(ToString::to_string).collect(),
            archived,
        }
    })
}

/// Waits for the other nodes, because a script may use a new name there at once, where it would otherwise create a room.
async fn store(shared: &Shared, by: Author, change: Change) -> Result<(), Refusal> {
    shared.decide(by, "", vec![change]).await?;
    wait_for_confirmations(shared).await;
    Ok(())
}

pub(super) async fn room_to_change(
    shared: &Shared,
    actor: &Actor,
    asked: &RoomRef,
    what: &str,
) -> Result<(RoomName, Author), Refusal> {
    let room = find_managed_room(shared, actor, asked).await?;
    let by = author_in_room(shared, actor, &room, what)?;
    if room.as_str() == FIRST_ROOM {
        return Err(forbidden(format!(
            "nobody can {what} the {FIRST_ROOM}: everybody enters it first"
        )));
    }
    if let Some(uid) = actor.uid() {
        shared.access().check_not_muted(uid, Some(&room))?;
    }
    Ok((room, by))
}

pub(crate) async fn check_room_name_free(
    shared: &Shared,
    actor: &Actor,
    room: &RoomName,
    name: &RoomName,
    names: usize,
) -> Result<(), Refusal> {
    if names >= NAMES_MAX {
        return Err(forbidden(format!(
            "a room has {NAMES_MAX} names at most, including its old names: reuse one of them"
        )));
    }
    let is_taken = match (shared.access().is_private(room), actor.uid()) {
        (true, Some(uid)) => shared
            .accounts
            .read(|accounts| accounts.rooms.free_label(name, uid) != *name),
        (true, None) => shared
            .accounts
            .read(|accounts| accounts.rooms.named(name).next().is_some()),
        (false, _) => {
            name.as_str() == FIRST_ROOM
                || shared
                    .accounts
                    .read(|accounts| accounts.room_names.holder(name).is_some())
                || shared.access().is_private(name)
                || shared.room_exists(name).await?
        }
    };
    if is_taken {
        Err(Refusal::new(
            ErrorCode::NameTaken,
            format!("another room has or had the name {name}"),
        ))
    } else {
        Ok(())
    }
}

/// Returns the names of the apps that can send to the room, and of its outgoing webhooks.
pub(crate) fn webhooks_of(shared: &Shared, room: &RoomName) -> Vec<String> {
    shared.accounts.read(|accounts| {
        let apps = accounts
            .apps()
            .filter(|(uid, app)| app.rooms.contains(room) && accounts.may_see(room, uid));
        let outgoing = accounts
            .forwards
            .iter()
            .filter(|(_, forward)| forward.room == *room);
        let mut names = Vec::from_iter(apps.map(|(uid, _)| accounts.name_of(uid)));
        names.sort_unstable();
        names.extend(outgoing.map(|(name, _)| format!("{name} (outgoing)")));
        names
    })
}

fn no_room(asked: &RoomRef) -> Refusal {
    Refusal::new(
        ErrorCode::BadRoom,
        format!("{asked} is a conversation, not a room"),
    )
}
