//! Commands about people: sign-in codes, invitations, ranks, bans, and access to the chat.

use chat_client::Command;
use chat_protocol::accounts::{
    Access, AccountAnswer, AccountRequest, NewTicket, TicketCode, UserRef,
};
use chat_protocol::admin::{Action, AppKind};
use chat_protocol::fact::Rank;
use chat_protocol::requests::{ExtensionBody, Page, PeopleList, team_request};
use chat_protocol::{ErrorCode, Refusal, RoomName, RoomRef, ServerFrame, UserName, request};

use super::support::{reject, split_word};
use crate::admin;
use crate::dialogs::{answers, former_user, password_prompt};
use crate::model::event::Effect;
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
        return ask(state, AccountRequest::Ticket(NewTicket::Device));
    }
    let (code, is_same_person) = former_user::split_arguments(arguments);
    let ticket = TicketCode::parse(code).map_err(|refusal| refusal.message)?;
    if let (Some(_), Some(name)) = (&state.offline.other_server, state.refused_name.clone()) {
        return Ok(password_prompt::use_code(state, code, name));
    }
    let name = state
        .me
        .as_ref()
        .and_then(|me| UserName::parse(&me.name).ok());
    if state.ticket.as_ref() == Some(&ticket)
        && let Some(name) = name
    {
        former_user::leave(state, is_same_person);
        return Ok(vec![Effect::Net(Command::UseTicket {
            ticket,
            name,
            password: None,
        })]);
    }
    // Signing in with the code would end the current session, so first only ask the node whether the code is valid. If
    // it is, the response sets `state.ticket`, so that a second `/code CODE` signs in.
    let asking = state.ask_node(AccountRequest::TicketLookup {
        ticket: ticket.clone(),
    });
    asking
        .on_failure(code_failed)
        .then(|state, frame| code_found(state, ticket, frame))
}

pub(crate) fn code_found(state: &mut State, ticket: TicketCode, frame: ServerFrame) -> Vec<Effect> {
    if matches!(&frame, ServerFrame::Account(AccountAnswer::Ticket(info)) if info.r#for == "owner")
        && state.requests.are_sent
    {
        let outcome = password_prompt::use_owner_code(state, ticket);
        return state.flash_if_failed(outcome);
    }
    state.ticket = Some(ticket);
    answered(state, frame)
}

pub(crate) fn code_failed(state: &mut State, failure: Failure) {
    let member = state
        .me
        .as_ref()
        .filter(|me| me.member && failure.code.is_some());
    state.flash_news(match member {
        Some(me) => format!("you stay signed in as {}; {}", me.name, failure.why),
        None => failure.why,
    });
}

pub(super) fn former(state: &mut State, _: &str) -> Outcome {
    former_user::sign_in_again(state)
}

pub(super) fn codes(state: &mut State, arguments: &str) -> Outcome {
    let revoke = match arguments.split_whitespace().collect::<Vec<_>>().as_slice() {
        [] => None,
        ["off", id] => Some((*id).to_owned()),
        _ => return reject("/codes lists them; /codes off ID revokes one"),
    };
    ask(state, AccountRequest::Tickets { revoke })
}

pub(super) fn nick(state: &mut State, arguments: &str) -> Outcome {
    let proposed = team::accept_full_name(state, arguments);
    let name = UserName::parse(proposed.as_deref().unwrap_or(arguments))
        .map_err(|refusal| refusal.message)?;
    let request = AccountRequest::Nick {
        name: name.clone(),
        user: None,
    };
    state
        .ask_node(request)
        .on_failure(move |state, failure| nick_failed(state, &name, failure))
        .then(answered)
}

pub(crate) fn nick_failed(state: &mut State, name: &UserName, failure: Failure) {
    let Some(error) = failure.error.filter(|error| error.member) else {
        return state.flash_news(failure.why);
    };
    // The user wants this member's account, not that of a code which was looked up earlier.
    state.ticket = None;
    password_prompt::ask_after_refusal(state, name, &error);
}

pub(super) fn sign_in(state: &mut State, arguments: &str) -> Outcome {
    if state.offline.other_server.is_some() {
        other_server::ask_to_sign_in(state, UserName::parse(arguments).ok());
        return Ok(Vec::new());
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
    Ok(Vec::new())
}

pub(super) fn rename(state: &mut State, arguments: &str) -> Outcome {
    let (user, rest) = parse_user(state, arguments)?;
    let (name, former) = split_word(&rest);
    if name.is_empty() {
        return reject("which new name? /rename NAME NEWNAME");
    }
    let name = UserName::parse(name).map_err(|refusal| refusal.message)?;
    match former {
        "free" => ask(
            state,
            AccountRequest::Nick {
                name,
                user: Some(user),
            },
        ),
        "keep" => {
            let name = name.to_string();
            let keep_former = true;
            let request = request::Rename {
                user,
                name,
                keep_former,
            };
            state
                .ask_node(request)
                .then(|state, _| state.show_flash("done"))
        }
        _ => reject("should the old name stay reserved for 90 days? Add keep, or free"),
    }
}

pub(super) fn invite(state: &mut State, arguments: &str) -> Outcome {
    let rooms = parse_rooms(arguments.split_whitespace(), RoomName::parse)?;
    let action = Action::Invite {
        rooms: rooms.iter().map(ToString::to_string).collect(),
        days: String::new(),
        uses: String::new(),
    };
    let request = AccountRequest::Ticket(NewTicket::Invite {
        rooms,
        days: None,
        uses: None,
    });
    // The node rejects words that are no rooms, such as a misspelt name or a date.
    if arguments.is_empty() {
        ask(state, request)
    } else {
        admin::change_or(state, &action, move |state| ask(state, request))
    }
}

pub(super) fn team(state: &mut State, arguments: &str) -> Outcome {
    let words: Vec<&str> = arguments.split_whitespace().collect();
    state
        .ask_node(team_request("/team", &words)?)
        .then(|state, answer| match answer {
            ExtensionBody::Team(info) => team::show_settings(state, info),
            ExtensionBody::TeamInvitation(link) => team::show_invitation(state, &link),
            other => answers::show(state, other),
        })
}

pub(super) fn reset(state: &mut State, arguments: &str) -> Outcome {
    let (user, _) = parse_user(state, arguments)?;
    ask(state, AccountRequest::Ticket(NewTicket::Password { user }))
}

pub(super) fn app(state: &mut State, arguments: &str) -> Outcome {
    if arguments.is_empty() {
        return admin::open(state, "apps");
    }
    let read = arguments.split_whitespace().any(|word| word == "--read");
    let mut words = arguments
        .split_whitespace()
        .filter(|word| *word != "--read");
    let name = UserName::parse(words.next().unwrap_or_default());
    let name = name.map_err(|refusal| refusal.message)?;
    let words: Vec<&str> = words.collect();
    let (on, rooms) = match words.as_slice() {
        [] => return reject("to which rooms may it send? /app NAME ROOM"),
        ["off"] => (false, Vec::new()),
        rooms => (true, parse_rooms(rooms.iter().copied(), RoomRef::parse)?),
    };
    if on {
        create_app(
            state,
            name,
            rooms,
            if read { AppKind::Bot } else { AppKind::Script },
        )
    } else {
        ask(
            state,
            AccountRequest::App {
                name,
                rooms,
                read,
                on,
            },
        )
    }
}

/// The node asks before it replaces an app.
fn create_app(state: &mut State, name: UserName, rooms: Vec<RoomRef>, kind: AppKind) -> Outcome {
    let action = Action::CreateApp {
        name: name.to_string(),
        rooms: rooms.iter().map(ToString::to_string).collect(),
        kind,
    };
    admin::change_or(state, &action, move |state| {
        ask(
            state,
            AccountRequest::App {
                name,
                rooms,
                read: kind == AppKind::Bot,
                on: true,
            },
        )
    })
}

/// Creates an app that may send only to the shown room. The answer contains the address of the app's webhook.
pub(super) fn hook(state: &mut State, arguments: &str) -> Outcome {
    if arguments.split_whitespace().count() != 1 {
        return reject("under which name does it post? /hook NAME; /app NAME off revokes it");
    }
    let name = UserName::parse(arguments).map_err(|refusal| refusal.message)?;
    let room = state.room().filter(|room| !room.is_conversation());
    let Some(room) = room.and_then(|room| room.to_room_ref()) else {
        return reject("a webhook posts to a room: /join ROOM first");
    };
    create_app(state, name, vec![room], AppKind::Webhook)
}

fn parse_rooms<'a, T>(
    names: impl Iterator<Item = &'a str>,
    parse: fn(&str) -> Result<T, Refusal>,
) -> Result<Vec<T>, String> {
    let rooms = names.map(|name| parse(name.trim_start_matches('#')));
    let rooms = rooms.collect::<Result<Vec<T>, _>>();
    rooms.map_err(|refusal| refusal.message)
}

pub(super) fn people(state: &mut State, _: &str) -> Outcome {
    ask_for_people(state, PeopleList::Everybody)
}

fn ask_for_people(state: &mut State, list: PeopleList) -> Outcome {
    let in_pages = move |state: &mut State| {
        state
            .ask_node(list.page(None))
            .then_all_pages(move |state, all| {
                answers::account_answer(state, &list.answer(all.people, all.access))
            })
    };
    let asking = state
        .ask_node(list.request())
        .or_at(ErrorCode::LineTooLong, in_pages);
    asking.then(|state, frame| {
        if let ServerFrame::Account(whole) = frame {
            answers::account_answer(state, &whole);
        }
    })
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
    let limit = None;
    let released = AccountRequest::Audit {
        before,
        limit,
        room: room.clone(),
    };
    let request = request::AuditLog {
        room,
        before,
        limit: None,
    };
    let at_older_node = |state: &mut State| ask(state, released);
    let asking = state
        .ask_node(request)
        .or_at(ErrorCode::UnknownType, at_older_node.clone());
    let asked = asking.then(|state, page| {
        state.account.audit_continues = page.next();
        let hint = page.more.then(|| "/audit older shows them".to_owned());
        answers::show_with(state, page, hint);
    });
    asked.or_else(|_| at_older_node(state))
}

pub(super) fn ban(state: &mut State, arguments: &str) -> Outcome {
    remove(state, arguments, true)
}

pub(super) fn unban(state: &mut State, arguments: &str) -> Outcome {
    remove(state, arguments, false)
}

fn remove(state: &mut State, arguments: &str, on: bool) -> Outcome {
    let (user, why) = parse_user(state, arguments)?;
    let action = if on {
        Action::Ban {
            user: user.to_string(),
            reason: why.clone(),
        }
    } else {
        Action::Unban {
            user: user.to_string(),
        }
    };
    admin::change_or(state, &action, move |state| {
        remove_at_older_node(state, user, why, on)
    })
}

fn remove_at_older_node(state: &mut State, user: UserRef, why: String, on: bool) -> Outcome {
    let request = request::Ban {
        user: user.clone(),
        why: Some(why.clone()),
    };
    let released = AccountRequest::Remove { user, on, why };
    if on && state.has_current_node() {
        state
            .ask_node(request)
            .or_at(ErrorCode::UnknownType, |state| ask(state, released))
            .then(answers::show)
    } else {
        ask(state, released)
    }
}

/// Counts what would be erased. With `confirm` behind the name, erases it.
pub(super) fn erase(state: &mut State, arguments: &str) -> Outcome {
    let (user, rest) = parse_user(state, arguments)?;
    let confirm = match rest.as_str() {
        "" => None,
        "confirm" => Some(true),
        _ => return reject("/erase NAME says what would be erased"),
    };
    let asking = state.ask_node(request::Erase { user, confirm });
    asking.then(|state, erased| {
        let hint = (!erased.done).then(|| format!("to do it, type /erase ={} confirm", erased.uid));
        answers::show_with(state, erased, hint);
    })
}

pub(super) fn rank(state: &mut State, arguments: &str) -> Outcome {
    let (user, rank) = parse_user(state, arguments)?;
    let rank = match rank.as_str() {
        "member" => Rank::Member,
        "admin" | "administrator" => Rank::Administrator,
        _ => return reject("which role? /role NAME administrator, or member"),
    };
    let action = Action::SetRole {
        user: user.to_string(),
        role: rank,
    };
    admin::change_or(state, &action, move |state| {
        ask(state, AccountRequest::Rank { user, rank })
    })
}

pub(super) fn access(state: &mut State, arguments: &str) -> Outcome {
    let (access, names) = split_word(arguments);
    let access = match access {
        "" => return ask_for_people(state, PeopleList::Guests),
        "open" => Some(Access::Open),
        "closed" | "close" | "invite-only" => Some(Access::Closed),
        _ => {
            return reject(
                "/access shows who would have to leave; /access invite-only, with the names of guests who may stay",
            );
        }
    };
    let keep = parse_users(state, names)?;
    ask(state, AccountRequest::Access { access, keep })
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
    let names = names.split_whitespace();
    names.map(|name| Ok(parse_user(state, name)?.0)).collect()
}

/// Returns the shown room if it is a private one.
pub(super) fn shown_private_room(state: &State) -> Option<RoomRef> {
    let room = state.room()?.to_room_ref();
    room.filter(|room| matches!(room, RoomRef::Private(_)))
}

pub(super) fn ask(state: &mut State, request: AccountRequest) -> Outcome {
    state.ask_node(request).then(answered)
}

pub(crate) fn answered(state: &mut State, frame: ServerFrame) -> Vec<Effect> {
    match frame {
        ServerFrame::Room(created) => {
            return private_rooms::created(state, &created.room, Vec::new());
        }
        ServerFrame::Account(answer) => answers::account_answer(state, &answer),
        _ => state.show_flash("done"),
    }
    Vec::new()
}

pub(super) fn health(state: &mut State, _: &str) -> Outcome {
    state.ask_node(request::Health {}).then(answers::show)
}
