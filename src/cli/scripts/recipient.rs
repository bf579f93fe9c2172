//! Keeps `chat send bo TEXT` from publishing the text in a new room, if bo is a person.

use chat_protocol::accounts::UserRef;
use chat_protocol::{RoomRef, request};

use super::script_client::ScriptClient;
use crate::cli::process::asking::Ask;
use crate::cli::process::exit_error::{ExitError, failure};

/// Fails if a name without a sign is no room, but something else that the sender may mean.
pub(crate) async fn check_bare_name(
    script: &mut ScriptClient,
    room: &RoomRef,
    is_urgent: bool,
) -> Result<(), ExitError> {
    if !matches!(room, RoomRef::Room(_))
        || room.to_string() == chat_protocol::FIRST_ROOM
        || script.room_exists(room).await?
    {
        return Ok(());
    }
    match other_meanings(script, &room.to_string(), is_urgent).await? {
        meanings if meanings.is_empty() => Ok(()),
        meanings => Err(failure(format!(
            "not sent: there is no room {room}. Write {}, or '#{room}' for a new public room",
            meanings.join(", ")
        ))),
    }
}

/// Returns how to write the member, the private room and the group that have this name. Older nodes tell of none.
pub(super) async fn other_meanings(
    script: &mut ScriptClient,
    name: &str,
    with_groups: bool,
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
    if with_groups && is_group(script, name).await? {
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
