//! Keeps a mistyped name from publishing a text: `chat send payrol TEXT` must not create the public room `payrol`.

use chat_protocol::accounts::UserRef;
use chat_protocol::{FIRST_ROOM, RoomRef, request};

use super::RoomSource;
use crate::cli::connection::asking::Ask;
use crate::cli::connection::script_client::ScriptClient;
use crate::cli::process::exit_error::{ExitError, failure};

/// Fails for a public room that does not exist, unless the chat is open and the command has `#name` or `--room`.
pub(super) async fn check_room(
    script: &mut ScriptClient,
    room: &RoomRef,
    source: RoomSource,
) -> Result<(), ExitError> {
    let may_create = script.is_open_chat && source == RoomSource::Explicit;
    if may_create || !is_unknown_public_room(script, room).await? {
        return Ok(());
    }
    let meanings = other_meanings(script, &room.to_string()).await?;
    let meant = if meanings.is_empty() {
        match script.similar_room(room).await {
            Some(name) => format!(" Did you mean {name}?"),
            None => String::new(),
        }
    } else {
        format!(" Write {}.", meanings.join(", or "))
    };
    let creating = match source {
        _ if !script.is_open_chat => format!("run `chat room create {room}`"),
        RoomSource::Setting => format!("write --room {room}"),
        RoomSource::BareName | RoomSource::Explicit => format!("write '#{room}'"),
    };
    Err(failure(format!(
        "not sent: there is no room {room}.{meant} To create a public room, {creating}"
    )))
}

/// The first room and the rooms of an app are no typos, also before anybody has joined them.
pub(crate) async fn is_unknown_public_room(
    script: &mut ScriptClient,
    room: &RoomRef,
) -> Result<bool, ExitError> {
    let (_, session) = script.session().await?;
    Ok(matches!(room, RoomRef::Room(_))
        && room.to_string() != FIRST_ROOM
        && !session.rooms.contains(room)
        && !script.room_exists(room).await?)
}

/// Returns how to write the member, the private room and the group that have this name.
pub(super) async fn other_meanings(
    script: &mut ScriptClient,
    name: &str,
) -> Result<Vec<String>, ExitError> {
    let mut meanings = Vec::new();
    let users = Vec::from_iter(UserRef::parse(name));
    if let Ok(found) = script
        .ask(request::FindUsers { users, watch: None })
        .await?
    {
        let members = found
            .people
            .iter()
            .filter(|person| !person.guest && person.name.to_lowercase() == name);
        meanings.extend(members.map(|person| format!("@{} for the person", person.name)));
    }
    if let Ok(private) = RoomRef::parse(&format!("&{name}"))
        && script
            .ask(request::Unread {
                room: Some(private),
                ..Default::default()
            })
            .await?
            .is_ok()
    {
        meanings.push(format!("'&{name}' for your private room"));
    }
    if is_group(script, name).await? {
        meanings.push(format!("ROOM '@{name} TEXT' for the group"));
    }
    Ok(meanings)
}

/// The node's own text advises a command of the chat clients.
pub(super) async fn unknown_user(script: &mut ScriptClient, room: &RoomRef) -> ExitError {
    let name = room.to_string().split_off(1);
    failure(match is_group(script, &name.to_lowercase()).await {
        Ok(true) => format!(
            "not sent: {room} is a group. Mention it in a room: chat send ROOM '{room} TEXT'"
        ),
        _ => format!("not sent: there is no user {name}"),
    })
}

async fn is_group(script: &mut ScriptClient, name: &str) -> Result<bool, ExitError> {
    let all = script.ask(request::Groups {}).await?;
    Ok(all.is_ok_and(|all| {
        all.groups
            .iter()
            .any(|group| group.name.to_lowercase() == name)
    }))
}
