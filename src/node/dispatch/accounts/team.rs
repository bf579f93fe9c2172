//! The requests `set_team` and `team_invitation`, and the link that makes its first user the owner.

use chat_protocol::accounts::{TicketCode, TicketInfo};
use chat_protocol::cluster_secret::Secret;
use chat_protocol::fact::{Author, Change, Rank, TicketId, TicketPurpose};
use chat_protocol::limits::{INVITATION_USES_MAX, TEAM_ROOMS_MAX};
use chat_protocol::requests::{InvitationAction, TeamInvitation, parse_team_name};
use chat_protocol::time_units::DAY_US;
use chat_protocol::{ErrorCode, FIRST_ROOM, Refusal, RoomName, RoomRef, Ts, answer, request};

use super::moderation::wait_for_confirmations;
use super::tickets::{CLICKED_CHARS, check_invitation_rooms, describe, hash, hash_of, random_code};
use crate::accounts::facts::Accounts;
use crate::dispatch::actor::{Actor, forbidden};
use crate::dispatch::rooms::create_room;
use crate::shared::Shared;

/// Days for which the invitation for the whole team is valid.
pub(crate) const TEAM_INVITATION_DAYS: i64 = 30;

/// Only a person or a shell gets more than the team's name.
pub(in crate::dispatch) fn show(
    shared: &Shared,
    actor: Option<&Actor>,
    _: request::Team,
) -> answer::Team {
    match actor {
        Some(actor) => settings(shared, actor),
        None => shared.team_info(None),
    }
}

pub(in crate::dispatch) fn settings(shared: &Shared, actor: &Actor) -> answer::Team {
    let mut team = shared.team_info(Some(actor.rank()));
    team.welcome &= actor.user.is_some();
    team
}

pub(in crate::dispatch) async fn set(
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
    let before = shared.accounts.look(|accounts| accounts.team.clone());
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
        shared.land(uid, &added).await;
    }
    Ok(settings(shared, actor))
}

/// Checks that everybody can enter the rooms. Leaves out repeats and the lobby, in which everybody lands anyway.
fn open_rooms(shared: &Shared, rooms: Vec<RoomRef>) -> Result<Vec<RoomName>, Refusal> {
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

pub(in crate::dispatch) async fn invitation(
    shared: &Shared,
    actor: &Actor,
    request::TeamInvitation { action }: request::TeamInvitation,
) -> Result<answer::TeamInvitation, Refusal> {
    actor.require(Rank::Administrator, "invite people")?;
    let alone = shared.redeeming.lock().await;
    let (revokes, creates) = match action {
        None => (false, false),
        Some(InvitationAction::Create) => (false, valid_invitations(shared).is_empty()),
        Some(InvitationAction::Replace) => (true, true),
        Some(InvitationAction::Revoke) => (true, false),
    };
    let mut changes = Vec::new();
    if revokes {
        let valid = valid_invitations(shared).into_iter();
        changes.extend(valid.map(|(id, ..)| Change::TicketRevoked { id }));
    }
    if creates {
        let salt = random_code(CLICKED_CHARS)?.as_str().to_owned();
        let id = TicketId(hash_of(shared, &code_of(&shared.config.secret, &salt)));
        changes.push(Change::Ticket {
            id: id.clone(),
            purpose: TicketPurpose::Invite { rooms: Vec::new() },
            expires: Ts(shared.now().0 + TEAM_INVITATION_DAYS * DAY_US),
            uses: INVITATION_USES_MAX,
        });
        changes.push(Change::TeamInvitation { id, salt });
    }
    if !changes.is_empty() {
        shared.decide(actor.author(), "", changes).await?;
    }
    let newest = valid_invitations(shared).pop();
    drop(alone);
    if revokes {
        wait_for_confirmations(shared).await;
    }
    let shown = newest.map(|(_, code, expires)| TeamInvitation {
        ticket: Some(code.as_str().to_owned()),
        url: shared.public_url().map(|url| url.link_to(&code)),
        expires: Some(expires),
    });
    Ok(shown.unwrap_or_default())
}

/// There are several only if nodes have made one without knowing of each other.
pub(crate) fn valid_invitations(shared: &Shared) -> Vec<(TicketId, TicketCode, Ts)> {
    let secret = &shared.config.secret;
    let now = shared.now();
    shared.accounts.look(|accounts| {
        let valid = accounts.team.invitations.iter().filter_map(|(id, salt)| {
            let expires = accounts.ticket(id, now)?.expires;
            let mut secrets = std::iter::once(secret).chain(secret.former());
            let secret = secrets.find(|secret| hash(secret, &code_of(secret, salt)) == id.0)?;
            Some((id.clone(), code_of(secret, salt), expires))
        });
        valid.collect()
    })
}

/// The code follows from the secret, so that every node can show it again, and no log or backup contains it.
fn code_of(secret: &Secret, salt: &str) -> TicketCode {
    let input = format!("team invitation {salt}");
    let random = blake3::keyed_hash(&secret.ticket_key(), input.as_bytes());
    TicketCode::from_random(&random.as_bytes()[..CLICKED_CHARS])
}

/// Makes a ticket whose first user becomes the owner. Only for somebody at a shell on the node's machine.
///
/// # Errors
/// `forbidden`, if the chat has an owner; `unavailable`.
pub async fn owner_link(shared: &Shared) -> Result<TicketInfo, Refusal> {
    let _alone = shared.redeeming.lock().await;
    if shared.accounts.look(Accounts::has_owner) {
        let message = "this chat has an owner: `chat user role NAME owner` appoints another one, and `chat user \
                       reset-password NAME` lets one choose a new password";
        return Err(forbidden(message.to_owned()));
    }
    let code = random_code(CLICKED_CHARS)?;
    let expires = Ts(shared.now().0 + DAY_US);
    let id = TicketId::of_owner_link(&hash_of(shared, &code));
    let purpose = TicketPurpose::Invite { rooms: Vec::new() };
    let info = TicketInfo {
        ticket: Some(code.as_str().to_owned()),
        url: shared.public_url().map(|url| url.link_to(&code)),
        ..describe(shared, &id, &purpose, None, expires)
    };
    let change = Change::Ticket {
        id,
        purpose,
        expires,
        uses: 1,
    };
    let trial = shared.trial_control().map(|_| Change::TrialStarted {});
    shared
        .decide(
            Author::Machine,
            "",
            [change].into_iter().chain(trial).collect(),
        )
        .await?;
    Ok(info)
}
