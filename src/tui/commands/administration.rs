//! Commands about people: sign-in codes, invitations, ranks, bans, and access to the chat.

use chat_client::Command;
use chat_protocol::accounts::{NewTicket, TicketCode, UserRef};
use chat_protocol::admin::{Action, AppKind};
use chat_protocol::fact::Rank;
use chat_protocol::requests::{InvitationAction, Page, PeopleList};
use chat_protocol::typed_line::words_of;
use chat_protocol::{ClientFrame, RoomRef, ServerFrame, UserName, request};

use super::support::{is_verb, reject, split_word};
use crate::admin;
use crate::dialogs::{answers, former_user, password_prompt};
use crate::model::outcome::Outcome;
use crate::model::state::asking::Failure;
use crate::model::state::{State, by_name};
use crate::offline::other_server;
use crate::people::team;
use crate::rooms::private_rooms;

/// Handles `/code` and `/code CODE`. `/code` requests a new code, with which the user can sign in on another device.
/// `/code CODE` at first only asks the node what the code is for, because signing in ends the current session.
/// Repeating the command signs in.
pub(super) fn code(state: &mut State, arguments: &str) -> Outcome {
    if arguments.is_empty() {
        return ask(
            state,
            ClientFrame::CreateTicket {
                purpose: NewTicket::Device,
            },
        );
    }
    let (code, is_same_person) = former_user::split_arguments(arguments);
    let ticket = TicketCode::parse(code).map_err(|refusal| refusal.message)?;
    if let (Some(_), Some(name)) = (
        &state.offline.other_server,
        state.sign_in.refused_name.clone(),
    ) {
        password_prompt::use_code(state, code, name);
        return Ok(());
    }
    let name = state
        .me
        .as_ref()
        .and_then(|me| UserName::parse(&me.name).ok());
    if state.sign_in.ticket.as_ref() == Some(&ticket)
        && let Some(name) = name
    {
        former_user::leave(state, is_same_person);
        state.tell_client([Command::UseTicket {
            ticket,
            name,
            password: None,
        }]);
        return Ok(());
    }
    // Signing in with the code would end the current session, so first only ask the node whether the code is valid. If
    // it is, the response sets `state.sign_in.ticket`, so that a second `/code CODE` signs in.
    let asking = state.ask_node(ClientFrame::TicketLookup {
        ticket: ticket.clone(),
    });
    asking
        .on_failure(code_failed)
        .then(|state, frame| code_found(state, ticket, frame))
}

fn code_found(state: &mut State, ticket: TicketCode, frame: ServerFrame) {
    if matches!(&frame, ServerFrame::Ticket(info) if info.r#for == "owner") {
        let outcome = password_prompt::use_owner_code(state, ticket);
        state.flash_if_failed(outcome);
        return;
    }
    state.sign_in.ticket = Some(ticket);
    answered(state, frame);
}

fn code_failed(state: &mut State, failure: Failure) {
    let member = state
        .me
        .as_ref()
        .filter(|me| me.member && failure.code.is_some());
    state.flash_news(match member {
        Some(me) => format!("you stay signed in as {}; {}", me.name, failure.why),
        None => failure.why,
    });
}

pub(super) fn former(state: &mut State) -> Outcome {
    former_user::sign_in_again(state)
}

pub(super) fn codes(state: &mut State, arguments: &str) -> Outcome {
    let revoke = match arguments.split_whitespace().collect::<Vec<_>>().as_slice() {
        [] => None,
        ["off", id] => Some((*id).to_owned()),
        _ => return reject("/codes lists them; /codes off ID revokes one"),
    };
    ask(state, ClientFrame::Tickets { revoke })
}

pub(super) fn nick(state: &mut State, arguments: &str) -> Outcome {
    if arguments.is_empty() {
        return reject("/nick NAME changes your name");
    }
    let proposed = team::accept_full_name(state, arguments);
    let name = UserName::parse(proposed.as_deref().unwrap_or(arguments))
        .map_err(|refusal| refusal.message)?;
    let request = ClientFrame::Nick { name: name.clone() };
    state
        .ask_node(request)
        .on_failure(move |state, failure| nick_failed(state, &name, failure))
        .then(answered)
}

fn nick_failed(state: &mut State, name: &UserName, failure: Failure) {
    let Some(error) = failure.error.filter(|error| error.member) else {
        return state.flash_news(failure.why);
    };
    // Only a guest is likely to mean their own account.
    if state.me.as_ref().is_some_and(|me| me.member) {
        return state.flash_news(format!(
            "the name {name} is taken; if that account is yours, type /signin {name}"
        ));
    }
    // The user wants this member's account, not that of a code which was looked up earlier.
    state.sign_in.ticket = None;
    password_prompt::ask_after_refusal(state, name, &error);
}

pub(super) fn sign_in(state: &mut State, arguments: &str) -> Outcome {
    if state.offline.other_server.is_some() {
        other_server::ask_to_sign_in(state, UserName::parse(arguments).ok());
        return Ok(());
    }
    if arguments.is_empty() {
        return reject("/signin NAME signs you in with that account");
    }
    let name = UserName::parse(arguments).map_err(|refusal| refusal.message)?;
    if state
        .me
        .as_ref()
        .is_some_and(|me| me.member && me.name == name.as_str())
    {
        return reject("you are signed in to that account");
    }
    password_prompt::ask_to_sign_in(state, name)?;
    Ok(())
}

pub(super) fn rename(state: &mut State, arguments: &str) -> Outcome {
    let (user, name, free_old_name) = match words_of(arguments)[..] {
        [user, name] | [user, name, "keep"] => (user, name, false),
        [user, name, "free"] => (user, name, true),
        _ => return reject("/rename NAME NEWNAME renames a person, /room rename NEW this room"),
    };
    let user = named_user(state, user)?;
    let name = name.to_owned();
    admin::change(
        state,
        Action::RenameUser {
            user,
            name,
            free_old_name,
        },
    )
}

pub(super) fn invite(state: &mut State, arguments: &str) -> Outcome {
    let action = Action::Invite {
        rooms: room_names(&words_of(arguments)),
        days: String::new(),
        uses: String::new(),
    };
    admin::change(state, action)
}

pub(super) fn team(state: &mut State, arguments: &str) -> Outcome {
    let action = match split_word(arguments) {
        ("name", "-") => Action::SetTeamName {
            name: String::new(),
        },
        ("name", name) if !name.is_empty() => Action::SetTeamName {
            name: name.to_owned(),
        },
        ("rooms", "-") => Action::SetTeamRooms { rooms: Vec::new() },
        ("rooms", rooms) if !rooms.is_empty() => Action::SetTeamRooms {
            rooms: room_names(&words_of(rooms)),
        },
        ("invite", word @ ("" | "new")) => Action::InviteTeam {
            replace: word == "new",
        },
        _ => {
            let request = team_request(&words_of(arguments))?;
            return state.ask_node(request).then(|state, answer| match answer {
                ServerFrame::Team(info) => team::show_settings(state, info),
                other => answers::show(state, other),
            });
        }
    };
    admin::change(state, action)
}

/// Returns the request for those words behind `/team` that are no [`Action`].
fn team_request(words: &[&str]) -> Result<ClientFrame, String> {
    match words {
        [] | ["name" | "rooms"] => Ok(request::Team {}.into()),
        ["invite", "off"] => {
            let action = Some(InvitationAction::Revoke);
            Ok(request::TeamInvitation { action }.into())
        }
        ["done"] => {
            let request = request::SetTeam {
                name: None,
                rooms: None,
                welcomed: Some(true),
            };
            Ok(request.into())
        }
        _ => {
            Err("/team takes name NAME, rooms ROOM…, invite, invite new, or invite off".to_owned())
        }
    }
}

pub(super) fn reset(state: &mut State, arguments: &str) -> Outcome {
    let user = named_user(state, arguments)?;
    admin::change(state, Action::ResetPassword { user })
}

pub(super) fn app(state: &mut State, arguments: &str) -> Outcome {
    let mut words = words_of(arguments);
    let kind = if words.contains(&"--read") {
        AppKind::Bot
    } else {
        AppKind::Script
    };
    words.retain(|word| *word != "--read");
    let action = match words[..] {
        [] => return admin::open(state, "apps"),
        [_] => return reject("to which rooms may it send? /app NAME ROOM"),
        [name, "off"] => Action::RevokeApp {
            name: name.to_owned(),
        },
        [name, ..] if is_verb(name) => {
            return reject("/app NAME ROOM… creates an app, and /app NAME off revokes it");
        }
        [name, ref rooms @ ..] => Action::CreateApp {
            name: name.to_owned(),
            rooms: room_names(rooms),
            kind,
        },
    };
    admin::change(state, action)
}

/// Creates an app that may send only to the shown room. The answer contains the address of the app's webhook.
pub(super) fn hook(state: &mut State, name: &str) -> Outcome {
    if name.is_empty() {
        return reject("under which name does it post? /hook NAME; /app NAME off revokes it");
    }
    let room = state.room().filter(|room| !room.is_conversation());
    let room = room.ok_or("a webhook posts to a room: /join ROOM first")?;
    let action = Action::CreateApp {
        name: name.to_owned(),
        rooms: vec![room.name.clone()],
        kind: AppKind::Webhook,
    };
    admin::change(state, action)
}

pub(super) fn room_names(typed: &[&str]) -> Vec<String> {
    let names = typed.iter().map(|name| name.trim_start_matches('#'));
    names.map(str::to_owned).collect()
}

pub(super) fn people(state: &mut State) -> Outcome {
    ask_for_people(state, PeopleList::Everybody)
}

fn ask_for_people(state: &mut State, list: PeopleList) -> Outcome {
    state
        .ask_node(list.page(None))
        .then_all_pages(move |state, all| answers::show(state, list.answer(all.people, all.access)))
}

/// Requests the audit log of administrative actions, such as rank changes and removals of users. In a private room,
/// requests only the actions of the room's managers.
pub(super) fn audit(state: &mut State, arguments: &str) -> Outcome {
    let before = match (arguments, state.account.audit_continues) {
        ("", _) => None,
        ("older", Some(before)) => Some(before),
        ("older", None) => return reject("there are no older entries; /audit shows the newest"),
        _ => return reject("/audit shows the newest entries, /audit older those before them"),
    };
    if before.is_none() {
        state.account.audit_room = shown_private_room(state);
    }
    let room = state.account.audit_room.clone();
    let request = request::AuditLog {
        room,
        before,
        limit: None,
    };
    state.ask_node(request).then(|state, page| {
        state.account.audit_continues = page.next();
        let hint = page.more.then(|| "/audit older shows them".to_owned());
        answers::show_with(state, page, hint);
    })
}

pub(super) fn ban(state: &mut State, arguments: &str) -> Outcome {
    let (user, reason) = parse_user(state, arguments)?;
    let user = user.to_string();
    admin::change(state, Action::Ban { user, reason })
}

pub(super) fn unban(state: &mut State, arguments: &str) -> Outcome {
    let user = named_user(state, arguments)?;
    admin::change(state, Action::Unban { user })
}

pub(super) fn erase(state: &mut State, arguments: &str) -> Outcome {
    let (name, rest) = split_word(arguments);
    if !["", "confirm"].contains(&rest) {
        return reject("/erase NAME says what would be erased");
    }
    let user = named_user(state, name)?;
    admin::change_if(state, Action::Erase { user }, rest == "confirm")
}

pub(super) fn rank(state: &mut State, arguments: &str) -> Outcome {
    let (user, role) = parse_user(state, arguments)?;
    let role = match role.as_str() {
        "member" => Rank::Member,
        "admin" | "administrator" => Rank::Administrator,
        _ => return reject("which role? /role NAME administrator, or member"),
    };
    let user = user.to_string();
    admin::change(state, Action::SetRole { user, role })
}

pub(super) fn access(state: &mut State, arguments: &str) -> Outcome {
    match split_word(arguments) {
        ("", _) => ask_for_people(state, PeopleList::Guests),
        ("open", "") => admin::change(state, Action::OpenChat {}),
        ("closed" | "close" | "invite-only", names) => {
            let keep = named_users(state, names)?;
            admin::change(state, Action::MakeInviteOnly { keep })
        }
        _ => reject("type /access open, or /access invite-only with the guests who may stay"),
    }
}

/// Splits off the first word, which names a user. If that user is listed in an open room, returns the user's id instead
/// of the name. The command then reaches the right person even if the name changes hands meanwhile.
pub(super) fn parse_user(state: &State, arguments: &str) -> Result<(UserRef, String), String> {
    let (name, rest) = split_word(arguments);
    if name.is_empty() {
        return Err("type a person's name after the command".to_owned());
    }
    let name = name.trim_start_matches('@');
    let mut rooms = state.rooms.iter();
    let known = rooms.find_map(|room| by_name(room.people.list.values(), name));
    let user = match known {
        Some(user) => UserRef::Uid(user.uid.clone()),
        None => UserRef::parse(name).map_err(|refusal| refusal.message)?,
    };
    Ok((user, rest.to_owned()))
}

/// Parses each word as [`parse_user`] does.
pub(super) fn parse_users(state: &State, names: &str) -> Result<Vec<UserRef>, String> {
    let names = words_of(names).into_iter();
    names.map(|name| Ok(parse_user(state, name)?.0)).collect()
}

/// Returns the person as an action names them.
pub(super) fn named_user(state: &State, name: &str) -> Result<String, String> {
    Ok(parse_user(state, name)?.0.to_string())
}

pub(super) fn named_users(state: &State, names: &str) -> Result<Vec<String>, String> {
    Ok(parse_users(state, names)?
        .iter()
        .map(UserRef::to_string)
        .collect())
}

/// Returns the shown room if it is a private one.
pub(super) fn shown_private_room(state: &State) -> Option<RoomRef> {
    let room = state.room()?.to_room_ref();
    room.filter(|room| matches!(room, RoomRef::Private(_)))
}

pub(super) fn ask(state: &mut State, request: ClientFrame) -> Outcome {
    state.ask_node(request).then(answered)
}

fn answered(state: &mut State, frame: ServerFrame) {
    if let ServerFrame::Room(created) = frame {
        private_rooms::created(state, &created.room, Vec::new());
        return;
    }
    answers::show_frame(state, frame);
}

pub(super) fn health(state: &mut State) -> Outcome {
    state.ask_node(request::Health {}).then(answers::show)
}
