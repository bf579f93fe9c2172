//! The requests `invite_external`, `set_external` and `external_members`.

use std::sync::Arc;

use chat_protocol::accounts::{NewTicket, UserRef};
use chat_protocol::fact::{Change, ExternalTerms, Rank};
use chat_protocol::limits::INVITATION_ROOMS_MAX;
use chat_protocol::requests::{EndedInvitations, ExternalInvitation, ExternalMember, ExternalSet};
use chat_protocol::{
    ErrorCode, FIRST_ROOM, Refusal, RoomName, RoomRef, Ts, Uid, UserName, answer, request,
};

use super::{check_external_possible, external_room_change, read_shared_rooms};
use crate::accounts::facts::{External, Occasion};
use crate::features::rooms::{self, appoint_missing_managers};
use crate::features::sign_in::{self, removal_endings};
use crate::handler::pagination::{self, Page};
use crate::handler::{Actor, find_person, forbidden, wait_for_confirmations};
use crate::shared::Shared;

pub(crate) async fn invite_external(
    shared: &Arc<Shared>,
    actor: &Actor,
    request::InviteExternal {
        rooms,
        days,
        uses,
        until,
    }: request::InviteExternal,
) -> Result<answer::ExternalInvitation, Refusal> {
    actor.require(Rank::Administrator, "invite people")?;
    check_external_possible(shared)?;
    check_end_date(shared, until)?;
    if rooms.is_empty() {
        return Err(Refusal::field(
            "rooms",
            "is empty: name the rooms that the external member may see",
        ));
    }
    let rooms = find_rooms_to_add(shared, actor, &rooms).await?;
    let names = rooms
        .iter()
        .map(|room| rooms::state_of_room(shared, actor, room).room)
        .collect();
    let private = rooms
        .iter()
        .filter(|room| shared.access().is_private(room))
        .cloned()
        .collect();
    let invitation = NewTicket::Invite {
        rooms: Vec::new(),
        days,
        uses,
    };
    let ticket = sign_in::create_ticket(
        shared,
        actor,
        invitation,
        Some(ExternalTerms {
            rooms,
            private,
            until,
        }),
    )
    .await?;
    Ok(Box::new(ExternalInvitation {
        ticket,
        rooms: names,
        until,
    }))
}

pub(crate) async fn page(
    shared: &Shared,
    actor: &Actor,
    request::ExternalMembers { after }: request::ExternalMembers,
) -> Result<answer::ExternalMembers, Refusal> {
    actor.require(Rank::Administrator, "list the external members")?;
    let users = shared
        .accounts
        .read(|accounts| Vec::from_iter(accounts.externals().map(|(uid, _)| uid.clone())));
    let all = users
        .iter()
        .filter_map(|uid| describe(shared, actor, uid))
        .collect();
    let Page { items, next } =
        pagination::page(all, after, |member: &ExternalMember| member.uid.as_str());
    Ok(answer::ExternalMembers {
        people: items,
        next,
    })
}

/// Makes the user an external member unless they are one, and changes their rooms and their end date.
pub(crate) async fn set_external(
    shared: &Shared,
    actor: &Actor,
    request: request::SetExternal,
) -> Result<answer::ExternalSet, Refusal> {
    let user = &request.user;
    let until = request.until;
    if request.on == Some(false) {
        return match (until, &request.add, &request.remove) {
            (None, None, None) => make_full_member(shared, actor, user).await,
            _ => Err(Refusal::field(
                "on",
                "is false, so the request has no other change",
            )),
        };
    }
    let [add, remove] =
        [&request.add, &request.remove].map(|rooms| rooms.as_deref().unwrap_or_default());
    let (uid, name, before) = find_member(shared, actor, user)?;
    check_external_possible(shared)?;
    if before.is_none() && add.is_empty() && !remove.is_empty() {
        let how = actor.advice(
            String::new(),
            format!(": chat user external {name} --add ROOM"),
        );
        return Err(forbidden(format!(
            "{name} is a full member, and can read every public room. To make {name} an external member, add the \
             rooms that they keep{how}"
        )));
    }
    let held = Holdings::of(shared, actor, &uid);
    let end_date = until.map_or(before.as_ref().and_then(|external| external.until), |end| {
        (end.0 > 0).then_some(end)
    });
    check_end_date(shared, until.and(end_date))?;
    let add = find_rooms_to_add(shared, actor, add).await?;
    let remove = find_external_rooms(shared, actor, remove).await?;
    if add.iter().any(|room| remove.contains(room)) {
        return Err(Refusal::field("remove", "has a room that is also added"));
    }
    let mut changes = Vec::new();
    let mut invitations = EndedInvitations::default();
    if before.is_none() {
        (_, invitations) = removal_endings(shared, Occasion::Ban, &uid);
        let now = shared.now();
        changes = shared
            .accounts
            .read(|accounts| accounts.making_external(&uid, end_date, now));
    } else if before
        .as_ref()
        .is_some_and(|external| external.until != end_date)
    {
        changes.push(Change::External {
            uid: uid.clone(),
            on: true,
            until: end_date,
        });
        changes.extend(shared.accounts.read(|accounts| accounts.lifting_end(&uid)));
    }
    let ended = shared
        .accounts
        .read(|accounts| accounts.ending_invitations_to(&remove, &uid, shared.now()));
    invitations.others += ended.len() as u32;
    changes.extend(ended);
    for (room, on) in add
        .iter()
        .map(|room| (room, true))
        .chain(remove.iter().map(|room| (room, false)))
    {
        let is_open = !shared.access().is_private(room);
        let sees =
            (before.is_some() || !is_open) && shared.access().visible_channel(room, &uid).is_some();
        if sees != on {
            changes.push(external_room_change(shared, &uid, room, on));
        }
    }
    if !changes.is_empty() {
        check_external_possible(shared)?;
        shared.decide(actor.author(), "", changes).await?;
        rooms::add_to_rooms(shared, &uid, &add).await;
        appoint_missing_managers(shared, std::slice::from_ref(&uid)).await;
        read_shared_rooms(shared, Some(&uid)).await?;
        wait_for_confirmations(shared).await;
    }
    let lost = held.without(&Holdings::of(shared, actor, &uid));
    Ok(answer(shared, actor, (&uid, &name), invitations, lost))
}

async fn make_full_member(
    shared: &Shared,
    actor: &Actor,
    user: &UserRef,
) -> Result<answer::ExternalSet, Refusal> {
    let (uid, name, before) = find_member(shared, actor, user)?;
    if let Some(before) = before {
        let mut changes = before.ending(&uid);
        changes.extend(shared.accounts.read(|accounts| accounts.lifting_end(&uid)));
        shared.decide(actor.author(), "", changes).await?;
        rooms::add_to_rooms(shared, &uid, &rooms::landing_rooms(shared)).await;
    }
    Ok(answer(
        shared,
        actor,
        (&uid, &name),
        EndedInvitations::default(),
        Holdings::default(),
    ))
}

/// Checks that the user's ban can be lifted, as far as they are external.
pub(crate) fn check_may_return(
    shared: &Shared,
    actor: &Actor,
    uid: &Uid,
    name: &UserName,
) -> Result<(), Refusal> {
    if shared.access().is_external(uid) {
        check_external_possible(shared)?;
    }
    match shared
        .accounts
        .read(|accounts| accounts.external(uid)?.until)
    {
        Some(until) if until <= shared.now() => {
            let advice = actor.advice(
                "change their last day first".to_owned(),
                format!("set another one, as with chat user external {name} --until DATE"),
            );
            Err(forbidden(format!(
                "the end date of {name} has passed: {advice}"
            )))
        }
        _ => Ok(()),
    }
}

/// Checks that no external member would gain by an open chat.
pub(crate) fn check_no_externals(shared: &Shared, actor: &Actor) -> Result<(), Refusal> {
    let now = shared.now();
    let has_some = shared.accounts.read(|accounts| {
        accounts
            .externals()
            .any(|(uid, _)| !accounts.is_banned(uid))
            || accounts
                .tickets(now)
                .any(|(_, ticket)| ticket.external_terms().is_some())
    });
    if has_some {
        let advice = actor.advice(
            "the administration lists them under People and Invitations",
            "chat user list --role external and chat invitation list list them",
        );
        Err(forbidden(format!(
            "this chat has external members or invitations for them, and they could read everything in an open chat: {advice}"
        )))
    } else {
        Ok(())
    }
}

/// Finds a member whom the actor may make external, or who is.
pub(crate) fn find_member(
    shared: &Shared,
    actor: &Actor,
    user: &UserRef,
) -> Result<(Uid, UserName, Option<External>), Refusal> {
    actor.require(Rank::Administrator, "manage external members")?;
    let (uid, name) = find_person(shared, user)?;
    let (rank, external) = shared
        .accounts
        .read(|accounts| (accounts.rank(&uid), accounts.external(&uid).cloned()));
    match rank {
        Rank::Guest if external.is_none() => Err(forbidden(format!(
            "{name} is not a member: only people with an account can be external"
        ))),
        Rank::Guest | Rank::Member => Ok((uid, name, external)),
        Rank::Administrator | Rank::Owner => Err(forbidden(format!(
            "{name} is an administrator or an owner: change their role to member first"
        ))),
    }
}

fn check_end_date(shared: &Shared, until: Option<Ts>) -> Result<(), Refusal> {
    if until.is_some_and(|until| until <= shared.now()) {
        Err(Refusal::new(
            ErrorCode::BadFrame,
            "the end date has passed already",
        ))
    } else {
        Ok(())
    }
}

/// Like [`find_external_rooms`], and checks that an external member can be added to each room.
pub(crate) async fn find_rooms_to_add(
    shared: &Shared,
    actor: &Actor,
    asked: &[RoomRef],
) -> Result<Vec<RoomName>, Refusal> {
    let rooms = find_external_rooms(shared, actor, asked).await?;
    for room in &rooms {
        if room.as_str() == FIRST_ROOM {
            return Err(forbidden(format!(
                "an external member cannot be in the {FIRST_ROOM}, because the whole team is there: choose another room"
            )));
        }
        if shared.access().is_archived(room) {
            let name = rooms::state_of_room(shared, actor, room).room;
            return Err(forbidden(format!("{name} is archived: unarchive it first")));
        }
    }
    Ok(rooms)
}

/// Returns the names in the log of rooms whose members the actor may change.
async fn find_external_rooms(
    shared: &Shared,
    actor: &Actor,
    asked: &[RoomRef],
) -> Result<Vec<RoomName>, Refusal> {
    if asked.len() > INVITATION_ROOMS_MAX {
        return Err(Refusal::field(
            "rooms",
            format!("has more than {INVITATION_ROOMS_MAX} rooms"),
        ));
    }
    let mut rooms = Vec::new();
    for room in asked {
        let room = rooms::find_managed_room(shared, actor, room).await?;
        rooms::author_in_room(shared, actor, &room, "change the members of")?;
        if !rooms.contains(&room) {
            rooms.push(room);
        }
    }
    Ok(rooms)
}

pub(crate) fn describe(shared: &Shared, actor: &Actor, uid: &Uid) -> Option<ExternalMember> {
    let (rooms, until, removed) = shared.accounts.read(|accounts| {
        let rooms = Vec::from_iter(accounts.rooms_of_external(uid).cloned());
        Some((
            rooms,
            accounts.external(uid)?.until,
            accounts.is_removed(uid),
        ))
    })?;
    let name = |room| room_name(shared, actor, room);
    Some(ExternalMember {
        name: shared.named_user(uid).name,
        uid: uid.clone(),
        rooms: rooms.iter().filter_map(name).collect(),
        until,
        removed,
    })
}

fn answer(
    shared: &Shared,
    actor: &Actor,
    (uid, name): (&Uid, &UserName),
    invitations: EndedInvitations,
    lost: Holdings,
) -> answer::ExternalSet {
    Box::new(ExternalSet {
        user: name.to_string(),
        external: describe(shared, actor, uid),
        invitations,
        stopped_apps: lost.apps,
        no_longer_moderates: lost.moderated_rooms,
    })
}

/// The things that a person can lose as a side effect of becoming external, or of losing a room.
#[derive(Default)]
struct Holdings {
    /// The person's apps that work.
    apps: Vec<String>,
    /// Only the rooms that the actor is in, because administrators do not learn of other private rooms.
    moderated_rooms: Vec<String>,
}

impl Holdings {
    fn of(shared: &Shared, actor: &Actor, uid: &Uid) -> Holdings {
        let (apps, rooms) = shared.accounts.read(|accounts| {
            let working = accounts
                .apps_made_by(uid)
                .filter(|(id, app)| accounts.why_stopped(id, app).is_none());
            let moderates = |room: &&RoomName| {
                !room.is_of_conversation()
                    && accounts
                        .rooms
                        .get(room)
                        .is_some_and(|room| room.is_manager(uid))
            };
            (
                working.map(|(id, _)| accounts.name_of(id)).collect(),
                Vec::from_iter(accounts.rooms.rooms_of(uid).filter(moderates).cloned()),
            )
        });
        Holdings {
            apps,
            moderated_rooms: rooms
                .iter()
                .filter_map(|room| room_name(shared, actor, room))
                .collect(),
        }
    }

    fn without(mut self, kept: &Holdings) -> Holdings {
        self.apps.retain(|app| !kept.apps.contains(app));
        self.moderated_rooms
            .retain(|room| !kept.moderated_rooms.contains(room));
        self
    }
}

/// Returns `None` if the actor may not know of the room.
fn room_name(shared: &Shared, actor: &Actor, room: &RoomName) -> Option<String> {
    match actor.uid() {
        Some(own) => shared.access().visible_channel(room, own)?.room_label(),
        None => Some(rooms::state_of_room(shared, actor, room).room),
    }
}
