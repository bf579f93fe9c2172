//! The requests `team` and `set_team`.

use chat_protocol::fact::{Change, Rank};
use chat_protocol::limits::TEAM_ROOMS_MAX;
use chat_protocol::requests::parse_team_name;
use chat_protocol::{ErrorCode, FIRST_ROOM, Refusal, RoomName, RoomRef, answer, request};

use super::info::team_info;
use crate::features::rooms::{self, create_room};
use crate::handler::{Actor, check_invitation_rooms};
use crate::shared::Shared;

/// Only a person or a shell gets more than the team's name.
pub(super) fn show(shared: &Shared, actor: Option<&Actor>, _: request::Team) -> answer::Team {
    match actor {
        Some(actor) => settings(shared, actor),
        None => team_info(shared, None),
    }
}

pub(super) fn settings(shared: &Shared, actor: &Actor) -> answer::Team {
    let mut team = team_info(shared, Some(actor.rank()));
    team.welcome &= actor.user.is_some();
    team
}

pub(super) async fn set(
    shared: &Shared,
    actor: &Actor,
    request::SetTeam {
        name,
        rooms,
        welcomed,
    }: request::SetTeam,
) -> Result<answer::Team, Refusal> {
    actor.require(Rank::Administrator, "set up the team")?;
    let name = name.as_deref().map(parse_team_name).transpose()?;
    let rooms = rooms.map(|rooms| open_rooms(shared, rooms)).transpose()?;
    let before = shared.accounts.read(|accounts| accounts.team.clone());
    let name = name.filter(|name| name != before.name().unwrap_or_default());
    let rooms = rooms.filter(|rooms| *rooms != before.rooms);
    let welcomed = welcomed.filter(|new| actor.rank() == Rank::Owner && *new != before.is_welcomed);
    if name.is_none() && rooms.is_none() && welcomed.is_none() {
        return Ok(settings(shared, actor));
    }
    let mut added = rooms.clone().unwrap_or_default();
    added.retain(|room| !before.rooms.contains(room));
    for room in &added {
        create_room(shared, room).await?;
    }
    let change = Change::Team {
        name,
        rooms,
        welcomed,
    };
    let changes = vec![change];
    shared.decide(actor.author(), "", changes).await?;
    if let Some((uid, _)) = &actor.user {
        rooms::add_to_rooms(shared, uid, &added).await;
    }
    Ok(settings(shared, actor))
}

/// Checks that everybody can enter the rooms. Leaves out repeats and the lobby, in which everybody lands anyway.
pub(super) fn open_rooms(shared: &Shared, rooms: Vec<RoomRef>) -> Result<Vec<RoomName>, Refusal> {
    let mut names = Vec::new();
    for room in rooms {
        let RoomRef::Room(name) = room else {
            let message =
                format!("new members can join only public rooms automatically, not {room}");
            return Err(Refusal::new(ErrorCode::BadRoom, message));
        };
        let name = shared.access().log_name(&name);
        if name.as_str() != FIRST_ROOM && !names.contains(&name) {
            names.push(name);
        }
        if names.len() > TEAM_ROOMS_MAX {
            let message = format!("has more than {TEAM_ROOMS_MAX} rooms");
            return Err(Refusal::field("rooms", message));
        }
    }
    check_invitation_rooms(shared, &names)?;
    Ok(names)
}
