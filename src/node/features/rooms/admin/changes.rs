//! Creates, renames and archives a room, and changes its members.

use chat_protocol::accounts::UserRef;
use chat_protocol::fact::Change;
use chat_protocol::request::{self, SetExternal};
use chat_protocol::{Refusal, RoomName, RoomRef, Uid};

use crate::features::people;
use crate::features::rooms::joining::{audit_creation, create_room};
use crate::features::rooms::landing::add_to_rooms;
use crate::features::rooms::{members, private_rooms, rename_and_archive};
use crate::handler::admin::{Admin, Attempt, Outcome, invalid, line_with, report, unchanged};
use crate::handler::{find_recipient, forbidden};

fn needs_account() -> Refusal {
    forbidden("only its moderators manage a private room. Do this in a client, or with --chat after `chat login`".to_owned())
}

pub(crate) async fn create(attempt: &Attempt<'_>, room: RoomRef) -> Outcome {
    let Admin {
        shared,
        actor,
        session,
        ..
    } = attempt.admin;
    if rename_and_archive::find_managed_room(shared, actor, &room)
        .await
        .is_ok_and(|found| attempt.admin.room_label(&found).is_some())
    {
        return Ok(unchanged(format!("the room {room} exists already")));
    }
    let name = match &room {
        RoomRef::Private(label) => {
            private_rooms::make(session.ok_or_else(needs_account)?, label).await?
        }
        RoomRef::Room(name) => {
            attempt.admin.actor.require_password("create rooms here")?;
            let name = shared.access().log_name(name);
            if shared.access().is_private(&name) {
                return Err(invalid(format!("the name {room} is taken")).into());
            }
            // A member's room is like one that they have joined: it is removed if it stays empty.
            if attempt.admin.require_administrator().is_ok() {
                shared
                    .decide(
                        actor.author(),
                        "",
                        vec![Change::RoomCreated { room: name.clone() }],
                    )
                    .await?;
            } else if let Some(uid) = actor.uid() {
                audit_creation(shared, uid, &name).await;
            }
            name
        }
        RoomRef::Direct(_) | RoomRef::DirectUid(_) => {
            return Err(invalid("a room's name cannot begin with @").into());
        }
    };
    create_room(shared, &name).await.map_err(Refusal::from)?;
    if let Some(uid) = actor.uid() {
        add_to_rooms(shared, uid, std::slice::from_ref(&name)).await;
    }
    Ok(report(format!(
        "Created the room {}.",
        attempt.admin.room_label(&name).unwrap_or_default()
    )))
}

pub(crate) async fn rename(attempt: &Attempt<'_>, room: &RoomRef, name: &str) -> Outcome {
    let state = rename_and_archive::rename(
        attempt.admin.shared,
        attempt.admin.actor,
        request::RenameRoom {
            room: room.clone(),
            name: name.trim().to_owned(),
        },
    )
    .await?;
    Ok(report(format!(
        "The room is named {} now.{}",
        state.room,
        line_with(
            "Links and scripts can still use its old names",
            &state.former
        )
    )))
}

pub(crate) async fn archive(attempt: &Attempt<'_>, room: &RoomRef) -> Outcome {
    let Admin { shared, actor, .. } = attempt.admin;
    let (name, _) = rename_and_archive::room_to_change(shared, actor, room, "archive").await?;
    if shared.access().is_archived(&name) {
        return Ok(unchanged(format!("{room} is archived already")));
    }
    let webhooks = rename_and_archive::webhooks_of(shared, &name);
    let effects = format!(
        "{room} will be read-only, and hidden from the lists of rooms.{}",
        line_with("These apps and webhooks will stop there", &webhooks)
    );
    attempt.ask(&format!("Archive {room}"), &effects, !webhooks.is_empty())?;
    let change = request::ArchiveRoom {
        room: room.clone(),
        on: Some(true),
        confirm: Some(true),
    };
    rename_and_archive::archive(shared, actor, change).await?;
    Ok(report(format!(
        "Archived {room}.{}",
        line_with("These apps and webhooks have stopped there", &webhooks)
    )))
}

pub(crate) async fn unarchive(attempt: &Attempt<'_>, room: &RoomRef) -> Outcome {
    let Admin { shared, actor, .. } = attempt.admin;
    let (name, _) = rename_and_archive::room_to_change(shared, actor, room, "unarchive").await?;
    if !shared.access().is_archived(&name) {
        return Ok(unchanged(format!("{room} is not archived")));
    }
    let webhooks = line_with(
        "These apps and webhooks will work there again",
        &rename_and_archive::webhooks_of(shared, &name),
    );
    attempt.confirm(
        &format!("Unarchive {room}"),
        &format!("People will be able to write in {room} again.{webhooks}"),
    )?;
    let change = request::ArchiveRoom {
        room: room.clone(),
        on: Some(false),
        confirm: Some(true),
    };
    rename_and_archive::archive(shared, actor, change).await?;
    Ok(report(format!("{room} is active.")))
}

pub(crate) async fn change_members(
    attempt: &Attempt<'_>,
    room: &RoomRef,
    add: &[String],
    remove: &[String],
) -> Outcome {
    let Admin { shared, actor, .. } = attempt.admin;
    let name = rename_and_archive::find_managed_room(shared, actor, room).await?;
    rename_and_archive::author_in_room(shared, actor, &name, "change the members of")?;
    attempt.admin.room_label(&name).ok_or_else(needs_account)?;
    let added = attempt.find_people("add", add)?;
    let removed = attempt.find_people("remove", remove)?;
    for (uid, _) in &added {
        find_recipient(shared, &UserRef::Uid(uid.clone())).map_err(attempt.in_field("add"))?;
    }
    if let Some((_, person)) = removed
        .iter()
        .find(|(uid, _)| !shared.access().is_private(&name) && !shared.access().is_external(uid))
    {
        return Err(invalid(format!("{person} is a full member, and can read every public room. Make them external, or make the room private")).into());
    }
    let with_access = |people: &[(Uid, chat_protocol::UserName)], sees: bool| {
        Vec::from_iter(
            people
                .iter()
                .filter(|(uid, _)| shared.access().visible_channel(&name, uid).is_some() == sees)
                .map(|person| person.1.to_string()),
        )
    };
    let effects = line_with(
        &format!("These people will be able to read {room}, with all earlier messages"),
        &with_access(&added, false),
    ) + &line_with(
        &format!("These people will lose access to {room}"),
        &with_access(&removed, true),
    );
    if !effects.is_empty() {
        attempt.confirm("Change members", effects.trim_start())?;
    }
    let mut done = Vec::new();
    for ((uid, person), on) in added
        .into_iter()
        .map(|person| (person, true))
        .chain(removed.into_iter().map(|person| (person, false)))
    {
        if let Err(mut refusal) = set_member(attempt, (room, &name), uid, on).await {
            refusal.message = format!(
                "{} Stopped at {person}: {}",
                done.join(" "),
                refusal.message
            )
            .trim_start()
            .to_owned();
            return Err(refusal.into());
        }
        done.push(format!(
            "{person} is {} {room}.",
            if on { "in" } else { "not in" }
        ));
    }
    Ok(if done.is_empty() {
        unchanged("nobody was named")
    } else {
        report(done.join("\n"))
    })
}

async fn set_member(
    attempt: &Attempt<'_>,
    (room, name): (&RoomRef, &RoomName),
    uid: Uid,
    on: bool,
) -> Result<(), Refusal> {
    let Admin {
        shared,
        actor,
        session,
        ..
    } = attempt.admin;
    let user = UserRef::Uid(uid.clone());
    if on && shared.access().visible_channel(name, &uid).is_some() {
        if let Some(own) = actor.uid() {
            shared
                .access()
                .check_may_write(own, &chat_protocol::RoomKey::Room(name.clone()))?;
        }
        members::join_for(shared, name, uid).await
    } else if shared.access().is_private(name) {
        let change = request::Member {
            room: room.clone(),
            user,
            on,
            manager: false,
        };
        private_rooms::set_member(session.ok_or_else(needs_account)?, change)
            .await
            .map(drop)
    } else {
        let [add, remove] = [on, !on].map(|is_listed| is_listed.then(|| vec![room.clone()]));
        people::set_external(
            shared,
            actor,
            SetExternal {
                user,
                on: None,
                until: None,
                add,
                remove,
            },
        )
        .await
        .map(drop)
    }
}
