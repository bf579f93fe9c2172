//! The requests that make a change at a node before version 0.5.0, which lacks `admin_change` and asks no questions.
//! Programs that call `update` themselves get these too, because they can send only released requests.

use chat_protocol::accounts::{Access, AccountRequest, NewTicket, UserRef};
use chat_protocol::admin::{Action, AppKind};
use chat_protocol::fact::Rank;
use chat_protocol::requests::{ExtensionRequest, team_request};
use chat_protocol::times::{parse_days, parse_last_day};
use chat_protocol::{Refusal, RoomName, RoomRef, Ts, UserName, request};

use crate::dialogs::answers;
use crate::model::outcome::Outcome;
use crate::model::state::State;
use crate::model::state::asking::NODE_TOO_OLD;

enum OlderRequest {
    Released(Vec<AccountRequest>),
    Extension(ExtensionRequest),
}

pub(super) fn change(state: &mut State, action: Action, is_confirmed: bool) -> Outcome {
    let may_ask = matches!(action, Action::Erase { .. } | Action::ArchiveRoom { .. });
    match older_request(state, action, is_confirmed).map_err(|refusal| refusal.message)? {
        OlderRequest::Released(requests) => {
            let mut effects = Vec::new();
            for request in requests {
                effects.extend(state.ask_node(request).then(answers::show_frame)?);
            }
            Ok(effects)
        }
        OlderRequest::Extension(request) => state.ask_node(request).then(move |state, answer| {
            let hint = "if nothing has changed yet, repeat the command with confirm at its end";
            answers::show_with(
                state,
                answer,
                (may_ask && !is_confirmed).then(|| hint.to_owned()),
            );
        }),
    }
}

#[rustfmt::skip]
fn older_request(state: &State, action: Action, is_confirmed: bool) -> Result<OlderRequest, Refusal> {
    let confirm = is_confirmed.then_some(true);
    let person = |name: String| UserRef::parse(&name);
    let people = |names: Vec<String>| names.into_iter().map(person).collect::<Result<Vec<_>, _>>();
    let place = |name: String| RoomRef::parse(&name);
    let places = |names: Vec<String>| names.into_iter().map(place).collect::<Result<Vec<_>, _>>();
    let days_in = |typed: String| parse_days(&typed).ok_or_else(|| Refusal::field("days", "is a number, or forever"));
    let last_day = |typed: String| match typed.as_str() {
        "" => Ok(None),
        "never" => Ok(Some(Ts(0))),
        day => parse_last_day(day, &state.zone, state.now).map(Some).ok_or_else(|| Refusal::field("until", "is a day such as 2027-03-31")),
    };
    let released = |request| OlderRequest::Released(vec![request]);
    let extension = OlderRequest::Extension;
    let team = |words: &[&str]| team_request("/team", words).map(extension).map_err(|why| Refusal::field("team", why));
    Ok(match action {
        Action::SetRole { user, role: Rank::Member } if state.directory.people.values().any(|known| known.external && user == format!("={}", known.uid)) =>
            extension(request::SetExternal { user: person(user)?, on: Some(false), until: None, add: None, remove: None }.into()),
        Action::SetRole { user, role } => released(AccountRequest::Rank { user: person(user)?, rank: role }),
        Action::RenameUser { user, name, free_old_name: true } => released(AccountRequest::Nick { name: UserName::parse(&name)?, user: Some(person(user)?) }),
        Action::RenameUser { user, name, .. } => extension(request::Rename { user: person(user)?, name, keep_former: true }.into()),
        Action::Ban { user, reason } => released(AccountRequest::Remove { user: person(user)?, on: true, why: reason }),
        Action::Unban { user } => released(AccountRequest::Remove { user: person(user)?, on: false, why: String::new() }),
        Action::Erase { user } => extension(request::Erase { user: person(user)?, confirm }.into()),
        Action::Silence { user, minutes, reason } => released(AccountRequest::Mute { user: person(user)?, minutes: minutes.parse().unwrap_or_default(), room: None, why: reason }),
        Action::ResetPassword { user } => released(AccountRequest::Ticket(NewTicket::Password { user: person(user)? })),
        Action::SetExternal { user, add, remove, until } =>
            extension(request::SetExternal { user: person(user)?, on: None, until: last_day(until)?, add: Some(places(add)?), remove: Some(places(remove)?) }.into()),
        Action::Invite { rooms, .. } => released(AccountRequest::Ticket(NewTicket::Invite { rooms: rooms.iter().map(|room| RoomName::parse(room)).collect::<Result<_, _>>()?, days: None, uses: None })),
        Action::InviteExternal { rooms, until, .. } => extension(request::InviteExternal { rooms: places(rooms)?, days: None, uses: None, until: last_day(until)? }.into()),
        Action::InviteTeam { replace: false } => team(&["invite"])?,
        Action::InviteTeam { replace: true } => team(&["invite", "new"])?,
        Action::SetTeamName { name } => extension(request::SetTeam { name: Some(name), rooms: None, welcomed: None }.into()),
        Action::SetTeamRooms { rooms } => extension(request::SetTeam { name: None, rooms: Some(places(rooms)?), welcomed: None }.into()),
        Action::RenameRoom { room, name } => extension(request::RenameRoom { room: place(room)?, name }.into()),
        Action::ArchiveRoom { room } => extension(request::ArchiveRoom { room: place(room)?, on: Some(true), confirm }.into()),
        Action::UnarchiveRoom { room } => extension(request::ArchiveRoom { room: place(room)?, on: Some(false), confirm }.into()),
        Action::ChangeMembers { room, add, remove } => {
            let room = place(room)?;
            let on = remove.is_empty();
            let member = |user| AccountRequest::Member { room: room.clone(), user, on, manager: false };
            OlderRequest::Released(people([add, remove].concat())?.into_iter().map(member).collect())
        }
        Action::SetRoomRetention { room, days, now } => released(AccountRequest::Retention { room: Some(place(room)?), days: Some(days_in(days)?), now }),
        Action::SetTeamRetention { days, now } => released(AccountRequest::Retention { room: None, days: Some(days_in(days)?), now }),
        Action::SetGroup { name, members } => extension(request::SetGroup { name, users: people(members)? }.into()),
        Action::DeleteGroup { name } => extension(request::SetGroup { name, users: Vec::new() }.into()),
        Action::CreateApp { name, rooms, kind } => released(AccountRequest::App { name: UserName::parse(&name)?, rooms: places(rooms)?, read: kind == AppKind::Bot, on: true }),
        Action::RevokeApp { name } => released(AccountRequest::App { name: UserName::parse(&name)?, rooms: Vec::new(), read: false, on: false }),
        Action::OpenChat {} => released(AccountRequest::Access { access: Some(Access::Open), keep: Vec::new() }),
        Action::MakeInviteOnly { keep } => released(AccountRequest::Access { access: Some(Access::Closed), keep: people(keep)? }),
        Action::RequireTwoFactor { on } => extension(request::SecondFactorPolicy { required: Some(on), reset: None }.into()),
        _ => return Err(Refusal::new(chat_protocol::ErrorCode::UnknownType, NODE_TOO_OLD)),
    })
}
