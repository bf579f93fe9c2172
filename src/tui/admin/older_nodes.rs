//! The requests that make a change at a node before version 0.5.0, which lacks `admin_change` and asks no questions.
//! Programs that call `update` themselves get these too, because they can send only released requests.

use chat_protocol::admin::{Action, AppKind};
use chat_protocol::fact::Rank;
use chat_protocol::requests::AnyRequest;
use chat_protocol::times::{parse_days, parse_last_day};
use chat_protocol::{ClientFrame, Ts};
use serde_json::{Value, json};

use crate::dialogs::answers;
use crate::model::outcome::Outcome;
use crate::model::state::State;
use crate::model::state::asking::NODE_TOO_OLD;

const CONFIRM_HINT: &str = "if nothing has changed yet, repeat the command with confirm at its end";

pub(super) fn change(state: &mut State, action: Action, is_confirmed: bool) -> Outcome {
    let mut effects = Vec::new();
    for request in older_requests(state, action, is_confirmed)? {
        let hint = (request["confirm"] == false).then(|| CONFIRM_HINT.to_owned());
        // Decoding checks the typed names.
        let (_, request) =
            AnyRequest::decode(&request.to_string()).map_err(|(_, refusal)| refusal.message)?;
        effects.extend(match request {
            AnyRequest::Released(ClientFrame::Account(request)) => {
                state.ask_node(request).then(answers::show_frame)
            }
            AnyRequest::Extension(request) => state
                .ask_node(request)
                .then(|state, answer| answers::show_with(state, answer, hint)),
            AnyRequest::Released(_) => Err(NODE_TOO_OLD.to_owned()),
        }?);
    }
    Ok(effects)
}

#[rustfmt::skip]
fn older_requests(state: &State, action: Action, confirm: bool) -> Result<Vec<Value>, &'static str> {
    let last_day = |typed: &str| match typed {
        "" => Ok(None),
        "never" => Ok(Some(Ts(0))),
        day => parse_last_day(day, &state.zone, state.now).map(Some).ok_or("write the day as 2027-03-31, 30d or 1 month"),
    };
    let is_external = |user: &str| {
        state.directory.people.values().any(|person| person.external && user == format!("={}", person.uid))
    };
    Ok(vec![match action {
        Action::SetRole { user, role: Rank::Member } if is_external(&user) => json!({"type": "set_external", "user": user, "on": false}),
        Action::SetRole { user, role } => json!({"type": "rank", "user": user, "rank": role}),
        Action::RenameUser { user, name, free_old_name: true } => json!({"type": "nick", "user": user, "name": name}),
        Action::RenameUser { user, name, .. } => json!({"type": "rename", "user": user, "name": name, "keep_former": true}),
        Action::Ban { user, reason } => json!({"type": "remove", "user": user, "why": reason}),
        Action::Unban { user } => json!({"type": "remove", "user": user, "on": false}),
        Action::Erase { user } => json!({"type": "erase", "user": user, "confirm": confirm}),
        Action::Silence { user, minutes, reason } => json!({"type": "mute", "user": user, "minutes": minutes.parse::<u32>().ok(), "why": reason}),
        Action::ResetPassword { user } => json!({"type": "ticket", "for": "password", "user": user}),
        Action::SetExternal { user, add, remove, until } => json!({"type": "set_external", "user": user, "add": add, "remove": remove, "until": last_day(&until)?}),
        Action::Invite { rooms, .. } => json!({"type": "ticket", "for": "invite", "rooms": rooms}),
        Action::InviteExternal { rooms, until, .. } => json!({"type": "invite_external", "rooms": rooms, "until": last_day(&until)?}),
        Action::InviteTeam { replace } => json!({"type": "team_invitation", "action": if replace { "replace" } else { "create" }}),
        Action::SetTeamName { name } => json!({"type": "set_team", "name": name}),
        Action::SetTeamRooms { rooms } => json!({"type": "set_team", "rooms": rooms}),
        Action::RenameRoom { room, name } => json!({"type": "rename_room", "room": room, "name": name}),
        Action::ArchiveRoom { room } => json!({"type": "archive_room", "room": room, "confirm": confirm}),
        Action::UnarchiveRoom { room } => json!({"type": "archive_room", "room": room, "on": false}),
        Action::SetRoomRetention { room, days, .. } => json!({"type": "retention", "room": room, "days": parse_days(&days)}),
        Action::SetTeamRetention { days, .. } => json!({"type": "retention", "days": parse_days(&days)}),
        Action::SetGroup { name, members } => json!({"type": "set_group", "name": name, "users": members}),
        Action::DeleteGroup { name } => json!({"type": "set_group", "name": name, "users": []}),
        Action::CreateApp { name, rooms, kind } => json!({"type": "app", "name": name, "rooms": rooms, "read": kind == AppKind::Bot}),
        Action::RevokeApp { name } => json!({"type": "app", "name": name, "on": false}),
        Action::OpenChat {} => json!({"type": "access", "access": "open"}),
        Action::MakeInviteOnly { keep } => json!({"type": "access", "access": "closed", "keep": keep}),
        Action::RequireTwoFactor { on } => json!({"type": "second_factor_policy", "required": on}),
        Action::ChangeMembers { room, add, remove } => {
            let request = |user| json!({"type": "member", "room": room, "user": user, "on": remove.is_empty()});
            return Ok(add.iter().chain(&remove).map(request).collect());
        }
        _ => return Err(NODE_TOO_OLD),
    }])
}
