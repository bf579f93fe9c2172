//! `chat room`, `chat external` and `chat invite --external`.

use chat_protocol::accounts::UserRef;
use chat_protocol::requests::{ExtensionBody, ExtensionFrame, Paged, TypedRequest};
use chat_protocol::{RoomRef, request};

use crate::cli::admin::control_client::ControlClient;
use crate::cli::admin::printing::{local_time, print_lines};
use crate::cli::args::{AnyInvite, ExternalArgs, PeopleCommand, RoomAction, RoomArgs, Shell};
use crate::cli::process::asking::{Ask, refused};
use crate::cli::process::exit_error::{ExitError, failure, print_output, usage_error};

pub(crate) async fn room(args: &RoomArgs) -> Result<(), ExitError> {
    let request = match (args.action, args.room.clone(), args.name.clone()) {
        (RoomAction::Rename, Some(room), Some(name)) => {
            return show(
                &args.shell,
                ask(&args.shell, request::RenameRoom { room, name }).await?,
                "",
            );
        }
        (RoomAction::Archive | RoomAction::Unarchive, Some(room), None) => request::ArchiveRoom {
            room,
            on: Some(args.action == RoomAction::Archive),
            confirm: Some(args.yes),
        },
        (RoomAction::Archived, None, None) => {
            let all = list(&args.shell, request::ArchivedRooms { after: None }).await?;
            return show(&args.shell, all, "no open room is archived");
        }
        _ => {
            return Err(usage_error(
                "use chat room rename OLD NEW, chat room archive NAME, chat room unarchive NAME, or chat room archived",
            ));
        }
    };
    let answer = ask(&args.shell, request).await?;
    let is_undone = answer.needs_confirmation();
    show(&args.shell, answer, "")?;
    if is_undone {
        Err(failure("the room is not archived: add --yes to stop them"))
    } else {
        Ok(())
    }
}

pub(crate) async fn external(args: &ExternalArgs) -> Result<(), ExitError> {
    let some = |rooms: &Vec<RoomRef>| (!rooms.is_empty()).then(|| rooms.clone());
    let add = some(&args.add);
    let remove = some(&args.remove);
    let until = args.until;
    let changes = args.off || add.is_some() || remove.is_some() || until.is_some();
    if let Some(user) = args.name.clone().filter(|_| changes) {
        let on = args.off.then_some(false);
        let request = request::SetExternal {
            user,
            on,
            until,
            add,
            remove,
        };
        return show(&args.shell, ask(&args.shell, request).await?, "");
    }
    let mut all = list(&args.shell, request::ExternalMembers { after: None }).await?;
    let people = &mut all.people;
    people.sort_by_cached_key(|person| person.name.to_lowercase());
    people.retain(|person| match &args.name {
        Some(UserRef::Name(name)) => name.as_str().to_lowercase() == person.name.to_lowercase(),
        Some(UserRef::Uid(uid)) => *uid == person.uid,
        None => true,
    });
    if let Some(name) = args.name.as_ref().filter(|_| people.is_empty()) {
        return Err(failure(format!(
            "{name} is not an external member; to make them external, use --add ROOM"
        )));
    }
    show(&args.shell, all, "there are no external members")
}

pub(crate) async fn invite_external(args: &AnyInvite) -> Result<(), ExitError> {
    let request = request::InviteExternal {
        rooms: args.rooms.clone(),
        days: Some(args.days),
        uses: Some(args.uses),
        until: args.terms.until.filter(|until| until.0 > 0),
    };
    show(&args.shell, ask(&args.shell, request).await?, "")
}

/// Returns the command that invites a full member.
pub(crate) fn plain_invite(
    AnyInvite {
        rooms,
        days,
        uses,
        shell,
        ..
    }: AnyInvite,
) -> Result<PeopleCommand, ExitError> {
    let open = |room| match room {
        RoomRef::Room(name) => Ok(name),
        other => Err(usage_error(format!(
            "{other}: that works with public rooms only, or with --external"
        ))),
    };
    let rooms = rooms.into_iter().map(open).collect::<Result<_, _>>()?;
    Ok(PeopleCommand::Invite {
        rooms,
        days,
        uses,
        shell,
    })
}

pub(super) async fn ask<R: TypedRequest>(
    shell: &Shell,
    request: R,
) -> Result<R::Answer, ExitError> {
    let mut node = ControlClient::connect(shell.data.as_ref()).await?;
    node.ask(request).await?.map_err(refused)
}

/// Returns all pages of a list as one.
async fn list<R: Paged>(shell: &Shell, request: R) -> Result<R::Answer, ExitError> {
    let mut node = ControlClient::connect(shell.data.as_ref()).await?;
    node.ask_all_pages(request).await?.map_err(refused)
}

/// Prints `empty` if the answer has no lines.
pub(super) fn show(
    shell: &Shell,
    answer: impl Into<ExtensionBody>,
    empty: &str,
) -> Result<(), ExitError> {
    let body = answer.into();
    if shell.json {
        let line = serde_json::to_string(&ExtensionFrame { body, re: None }).map_err(failure)?;
        return print_output(&(line + "\n")).map(drop);
    }
    let mut lines = body.lines(local_time);
    if lines.is_empty() {
        lines.push(if empty.is_empty() { "done" } else { empty }.to_owned());
    }
    print_lines(&lines)
}
