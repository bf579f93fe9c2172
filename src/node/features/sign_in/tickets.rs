//! Tickets: codes that sign a user in on another device, invite somebody, or let a user choose a new password.

use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use chat_protocol::accounts::{NewTicket, TicketCode, TicketInfo};
use chat_protocol::fact::{Author, Change, ExternalTerms, Rank, TicketId, TicketPurpose};
use chat_protocol::limits::{INVITATION_DAYS_MAX, INVITATION_USES_MAX};
use chat_protocol::password::Password;
use chat_protocol::time::{DAY, MINUTE};
use chat_protocol::{ErrorCode, Refusal, RoomName, RoomRef, Ts, Uid, UserName, answer, request};

use super::credentials::tell_of_team_link;
use super::devices::make_room_for_device;
use super::former_user::returns_as_guest;
use super::password::{is_password_of, unchanged_password, when_queue_has_room};
use super::second_factor::checking;
use crate::accounts::facts::{Accounts, Occasion, Ticket};
use crate::features::import::first_channel;
use crate::features::people::{self, check_not_removed, end_access};
use crate::features::rooms;
use crate::handler::{
    Actor, check_invitation_rooms, find_user, forbidden, hash_of, hashes_of, random_code,
    random_uid, short_id, wait_for_confirmations,
};
use crate::session::{CodeExchange, VerifiedUser};
use crate::shared::Shared;

/// Length of a ticket in characters: `TYPED_CHARS` if people may have to type it, `CLICKED_CHARS` if it appears only in
/// a link.
const TYPED_CHARS: usize = 8;
pub(super) const CLICKED_CHARS: usize = 20;

/// Delay before the node refuses a wrong ticket code, to slow down guessing. `wait_for_sign_in` also delays
/// further attempts from the same IP address on other connections.
pub(super) const WRONG_TICKET_PAUSE: Duration = Duration::from_secs(1);

/// Days for which an invitation is valid, unless its maker names another number.
pub(super) const INVITATION_DAYS: u32 = 7;

pub(super) async fn create(
    shared: &Arc<Shared>,
    actor: &Actor,
    request: request::CreateTicket,
) -> Result<answer::Ticket, Refusal> {
    create_ticket(shared, actor, request.purpose, None).await
}

/// With `external`, the ticket is an invitation for external members, which ends at their end date at the latest.
pub(crate) async fn create_ticket(
    shared: &Arc<Shared>,
    actor: &Actor,
    ticket: NewTicket,
    external: Option<ExternalTerms>,
) -> Result<TicketInfo, Refusal> {
    let (purpose, valid_for, uses, chars) = match ticket {
        NewTicket::Device => {
            let Some((uid, _)) = actor.user.clone() else {
                return Err(forbidden("a device needs a user".to_owned()));
            };
            let purpose = TicketPurpose::Device { uid };
            (purpose, 10 * MINUTE, 1, TYPED_CHARS)
        }
        NewTicket::Invite { rooms, days, uses } => {
            actor.require(Rank::Administrator, "invite people")?;
            let days = from_one_to("days", days.unwrap_or(INVITATION_DAYS), INVITATION_DAYS_MAX)?;
            let uses = from_one_to("uses", uses.unwrap_or(1), INVITATION_USES_MAX)?;
            let rooms = Vec::from_iter(rooms.iter().map(|room| shared.access().log_name(room)));
            check_invitation_rooms(shared, &rooms)?;
            let purpose = TicketPurpose::Invite { rooms };
            (purpose, days * DAY, uses, CLICKED_CHARS)
        }
        NewTicket::Password { user } => {
            actor.require(Rank::Administrator, "reset passwords")?;
            let (uid, name) = find_user(shared, &user)?;
            if shared.accounts.read(|accounts| accounts.is_app(&uid)) {
                let message = format!("{name} is an app, which has a token and no password");
                return Err(forbidden(message));
            }
            let rank = shared.accounts.read(|accounts| accounts.rank(&uid));
            actor.require_above(rank, name.as_str())?;
            check_not_removed(shared, &uid, &name)?;
            let is_unclaimed = |accounts: &Accounts| {
                accounts.is_guest(&uid)
                    && accounts
                        .imported
                        .profile(&uid)
                        .is_some_and(|profile| profile.guest || actor.user.is_some())
            };
            if shared.accounts.read(is_unclaimed) {
                return Err(forbidden(format!(
                    "{name} was imported, and has no account yet: the operator hands it over with chat import claim"
                )));
            }
            (TicketPurpose::Password { uid }, DAY, 1, CLICKED_CHARS)
        }
    };
    store_ticket(
        shared,
        actor,
        (purpose, valid_for, uses, chars),
        "",
        external,
    )
    .await
}

/// Returns the code with which the owner of an imported person chooses a password.
pub(crate) async fn create_claim_code(
    shared: &Shared,
    uid: Uid,
    days: u32,
) -> Result<TicketInfo, Refusal> {
    let valid_for = from_one_to("days", days, INVITATION_DAYS_MAX)? * DAY;
    let ticket = (TicketPurpose::Password { uid }, valid_for, 1, CLICKED_CHARS);
    store_ticket(
        shared,
        &Actor::at_machine(),
        ticket,
        "to claim the imported person",
        None,
    )
    .await
}

async fn store_ticket(
    shared: &Shared,
    actor: &Actor,
    (purpose, valid_for, uses, chars): (TicketPurpose, Duration, u32, usize),
    why: &str,
    external: Option<ExternalTerms>,
) -> Result<TicketInfo, Refusal> {
    let code = random_code(chars)?;
    let end_date = external.as_ref().and_then(|terms| terms.until);
    let expires = (shared.now() + valid_for).min(end_date.unwrap_or(Ts(i64::MAX)));
    let id = id_of(shared, &code);
    let change = Change::Ticket {
        id: id.clone(),
        purpose: purpose.clone(),
        expires,
        uses,
    };
    let by = match (&purpose, &actor.user) {
        (TicketPurpose::Device { uid }, Some(_)) => Author::Self_ { uid: uid.clone() },
        _ => actor.author(),
    };
    let mut changes = vec![change];
    if let Some(terms) = external {
        people::check_external_possible(shared)?;
        changes.push(Change::ExternalInvitation(terms));
    }
    shared.decide(by, why, changes).await?;
    let mut info = describe_ticket(shared, &id, &purpose, None, expires);
    info.id = Some(short_id(&id).to_owned());
    info.ticket = Some(code.as_str().to_owned());
    info.url = shared.public_url().map(|url| url.link_to(&code));
    Ok(info)
}

fn from_one_to(field: &str, value: u32, max: u32) -> Result<u32, Refusal> {
    if (1..=max).contains(&value) {
        Ok(value)
    } else {
        Err(Refusal::field(
            field,
            format!("is a number from 1 to {max}"),
        ))
    }
}

/// Lists the valid tickets that the actor may revoke. If `revoke` holds a ticket's id, revokes that ticket first.
pub(super) async fn list(
    shared: &Arc<Shared>,
    actor: &Actor,
    request::Tickets { revoke }: request::Tickets,
) -> Result<answer::Tickets, Refusal> {
    if let Some(id) = revoke {
        let (id, ticket) = revocable_ticket(shared, actor, &id).ok_or_else(|| {
            Refusal::new(
                ErrorCode::BadFrame,
                "there is no such code or invitation to revoke",
            )
        })?;
        let change = Change::TicketRevoked { id };
        let own = actor.user.as_ref().map(|(uid, _)| uid.clone());
        let by = match own.filter(|own| ticket.by.as_ref() == Some(own)) {
            Some(uid) => Author::Self_ { uid },
            None => actor.author(),
        };
        end_access(shared, by, vec![change]).await?;
    }
    let info = |(id, ticket): (TicketId, Ticket)| TicketInfo {
        id: Some(short_id(&id).to_owned()),
        ..describe_ticket(
            shared,
            &id,
            &ticket.purpose,
            ticket.by.as_ref(),
            ticket.expires,
        )
    };
    let mut tickets: Vec<TicketInfo> = listed_tickets(shared, actor)
        .into_iter()
        .map(info)
        .collect();
    tickets.sort_by_key(|ticket| ticket.expires);
    Ok(answer::Tickets { tickets })
}

/// Finds a ticket by its id in the list, or by its code or link.
pub(super) fn revocable_ticket(
    shared: &Shared,
    actor: &Actor,
    id: &str,
) -> Option<(TicketId, Ticket)> {
    let mut listed = listed_tickets(shared, actor);
    // Revoking a link that was used too often ends its alarm.
    if actor.rank() == Rank::Owner {
        let clone = |(id, ticket): (&TicketId, &Ticket)| (id.clone(), ticket.clone());
        shared
            .accounts
            .read(|accounts| listed.extend(accounts.overused_tickets().map(clone)));
    }
    let code = TicketCode::parse(id)
        .ok()
        .filter(|code| code.as_str().len() >= CLICKED_CHARS);
    let of_code = code.and_then(|code| Some(find(shared, &code).ok()?.0));
    listed
        .into_iter()
        .find(|(known, _)| short_id(known) == id || Some(known) == of_code.as_ref())
}

pub(super) fn listed_tickets(shared: &Shared, actor: &Actor) -> Vec<(TicketId, Ticket)> {
    let is_listed = |ticket: &Ticket| match &actor.user {
        None => true,
        Some((uid, _)) if ticket.by.as_ref() == Some(uid) => true,
        Some((_, rank)) => {
            let is_device = matches!(ticket.purpose, TicketPurpose::Device { .. });
            *rank >= Rank::Administrator && !is_device
        }
    };
    shared.accounts.read(|accounts| {
        let valid = accounts.tickets(shared.now());
        let listed = valid
            .chain(accounts.paused_invitations(shared.now()))
            .filter(|(_, ticket)| is_listed(ticket));
        listed
            .map(|(id, ticket)| (id.clone(), ticket.clone()))
            .collect()
    })
}

/// Returns what a ticket is for, without redeeming the ticket.
pub fn look_up(shared: &Shared, code: &TicketCode) -> Result<answer::Ticket, Refusal> {
    let (id, ticket) = find(shared, code)?;
    let info = describe_ticket(
        shared,
        &id,
        &ticket.purpose,
        ticket.by.as_ref(),
        ticket.expires,
    );
    Ok(info)
}

pub(super) fn describe_ticket(
    shared: &Shared,
    id: &TicketId,
    purpose: &TicketPurpose,
    by: Option<&Uid>,
    expires: Ts,
) -> TicketInfo {
    let (kind, user) = match purpose {
        TicketPurpose::Device { uid } => ("device", Some(uid)),
        TicketPurpose::Invite { .. } if id.is_of_owner_link() => ("owner", None),
        TicketPurpose::Invite { .. } => ("invite", by),
        TicketPurpose::Password { uid } => ("password", Some(uid)),
    };
    let people = shared.lock_people();
    let name = user.and_then(|uid| people.name(uid));
    TicketInfo {
        r#for: kind.to_owned(),
        id: None,
        ticket: None,
        url: None,
        user: name.map(ToString::to_string),
        expires,
    }
}

/// Redeems a ticket, and returns the user whom it signs in.
///
/// # Errors
/// `bad_token`, if the ticket is wrong, has expired or was used; `bad_password`; `name_taken`; `unavailable`.
pub(super) async fn redeem(
    shared: &Arc<Shared>,
    code: &TicketCode,
    name: Option<UserName>,
    password: Option<Password>,
    from: IpAddr,
    exchange: &CodeExchange,
) -> Result<VerifiedUser, Refusal> {
    let (id, ticket) = find(shared, code)?;
    let external = ticket.external_terms();
    let mut rooms = match &ticket.purpose {
        TicketPurpose::Invite { .. } if external.is_some() => Vec::new(),
        TicketPurpose::Invite { rooms } => first_rooms(shared, rooms),
        TicketPurpose::Password { uid } => Vec::from_iter(first_channel(shared, uid)),
        TicketPurpose::Device { .. } => Vec::new(),
    };
    let is_reset = matches!(ticket.purpose, TicketPurpose::Password { .. });
    let (uid, name, mut changes) = match ticket.purpose {
        TicketPurpose::Device { uid } => {
            let name = name_of(shared, &uid)?;
            let mut changes = make_room_for_device(shared, &uid).await?;
            changes.extend(returns_as_guest(shared, &uid));
            (uid, name, changes)
        }
        TicketPurpose::Password { uid } => {
            let name = name_of(shared, &uid)?;
            let mut changes = new_password(shared, &uid, &name, password.clone(), from).await?;
            let now = shared.now();
            changes.extend(checking::at_sign_in(shared, &uid, &name, exchange).await?);
            // This check comes last, so that a wrong guess at the current password uses the ticket up.
            let current = shared
                .accounts
                .read(|accounts| accounts.get(&uid)?.password.clone());
            if let Some((new, current)) = password.zip(current)
                && is_password_of(shared, &new, &current, from).await?
            {
                return Err(unchanged_password());
            }
            changes.extend(
                shared
                    .accounts
                    .read(|accounts| accounts.endings(Occasion::Reset, &uid, None, now)),
            );
            (uid, name, changes)
        }
        TicketPurpose::Invite { .. } => {
            let uid = random_uid()?;
            let name = name.ok_or_else(|| needs_name(shared))?;
            shared.check_name_free(&uid, &name)?;
            if password.is_none() {
                return Err(welcome(shared, &id, &name));
            }
            let mut changes = new_password(shared, &uid, &name, password, from).await?;
            changes.extend(checking::at_sign_in(shared, &uid, &name, exchange).await?);
            (uid, name, changes)
        }
    };
    // Checks the ticket again, because somebody may have used it while the password was hashed.
    let alone = shared.exclusive_change.lock().await;
    find(shared, code)?;
    let by = grant(shared, &id, &uid, external.as_ref(), &mut changes);
    let fact = shared.decide(by, "", changes).await?;
    drop(alone);
    if let Some(terms) = external {
        rooms::add_to_rooms(shared, &uid, &terms.rooms).await;
        rooms.extend(
            terms
                .rooms
                .iter()
                .filter_map(|room| shared.access().room_ref(room, &uid)),
        );
    }
    if shared.access().is_external(&uid) {
        // The job of external members repeats this within seconds if it fails.
        let _ = people::read_shared_rooms(shared, Some(&uid)).await;
    }
    if is_reset {
        wait_for_confirmations(shared).await;
        tell_of_team_link(shared, &uid, &fact.changes).await;
    }
    let password_at = shared.accounts.read(|accounts| accounts.password_at(&uid));
    Ok(VerifiedUser {
        uid,
        name,
        signed_in_at: Some(fact.ts),
        password_at,
        rooms,
    })
}

/// Adds the use of the ticket and the rights that it gives to the changes, and returns their author. People cannot give
/// themselves a rank or a room, so the node does it.
pub(super) fn grant(
    shared: &Shared,
    id: &TicketId,
    uid: &Uid,
    external: Option<&ExternalTerms>,
    changes: &mut Vec<Change>,
) -> Author {
    let before = changes.len();
    if id.is_of_owner_link() {
        changes.push(Change::Rank {
            uid: uid.clone(),
            rank: Rank::Owner,
        });
    }
    if let Some(ExternalTerms { rooms, until, .. }) = external {
        changes.push(Change::External {
            uid: uid.clone(),
            on: true,
            until: *until,
        });
        changes.extend(
            rooms
                .iter()
                .map(|room| people::external_room_change(shared, uid, room, true)),
        );
    }
    let by = if changes.len() > before {
        Author::Machine
    } else {
        Author::Self_ { uid: uid.clone() }
    };
    changes.push(Change::TicketUsed {
        id: id.clone(),
        uid: uid.clone(),
    });
    by
}

/// Returns the rooms of an invitation, and then those in which all new members land.
fn first_rooms(shared: &Shared, invited: &[RoomName]) -> Vec<RoomRef> {
    let mut of_team = rooms::landing_rooms(shared);
    of_team.retain(|room| !invited.contains(room));
    let rooms = invited.iter().cloned().chain(of_team);
    let in_use = rooms.filter(|room| !shared.access().is_archived(room));
    in_use
        .map(|room| RoomRef::Room(shared.access().open_name(&room)))
        .collect()
}

/// Telnet and IRC send an invitation without a name, and take no new password.
fn needs_name(shared: &Shared) -> Refusal {
    let place = shared
        .public_url()
        .map_or("in the web app".to_owned(), |url| format!("at {url}"));
    let message = format!(
        "this is an invitation, which needs a name and a new password: open it {place} or in the terminal client, \
         and get a sign-in code there"
    );
    Refusal::new(ErrorCode::BadFrame, message)
}

/// Asks an invited person for a password, and says what the invitation leads to.
fn welcome(shared: &Shared, id: &TicketId, name: &UserName) -> Refusal {
    let greeting = match (id.is_of_owner_link(), shared.team_name()) {
        (true, Some(team)) => format!("you become the owner of {team}: "),
        (true, None) => "you become the owner: ".to_owned(),
        (false, Some(team)) => format!("welcome to {team}: "),
        (false, None) => String::new(),
    };
    Refusal::new(
        ErrorCode::BadPassword,
        greeting + &password_request(shared, name),
    )
}

fn password_request(shared: &Shared, name: &UserName) -> String {
    let chars_min = shared.sign_in().passwords.chars_min();
    format!("choose a password for {name}, with at least {chars_min} characters")
}

/// Returns the changes that give the user this password and reserve the name.
async fn new_password(
    shared: &Shared,
    uid: &Uid,
    name: &UserName,
    password: Option<Password>,
    from: IpAddr,
) -> Result<Vec<Change>, Refusal> {
    let password = password
        .ok_or_else(|| Refusal::new(ErrorCode::BadPassword, password_request(shared, name)))?;
    password.check_new_with(name, shared.sign_in().passwords.chars_min())?;
    let uid = uid.clone();
    let name = name.clone();
    let hash =
        when_queue_has_room(|| shared.sign_in().passwords.hash(password.clone(), from)).await?;
    let password = Change::Password {
        uid: uid.clone(),
        hash,
        replaces_lost_on: None,
    };
    let has_name = |accounts: &Accounts| accounts.get(&uid).is_some_and(|a| a.name.is_some());
    if shared.accounts.read(has_name) {
        return Ok(vec![password]);
    }
    Ok(vec![password, Change::Name { uid, name }])
}

/// Returns the valid ticket that has this code, and the ticket's id.
pub(super) fn find(shared: &Shared, code: &TicketCode) -> Result<(TicketId, Ticket), Refusal> {
    let now = shared.now();
    let mut ids =
        hashes_of(shared, code).flat_map(|hash| [TicketId::of_owner_link(&hash), TicketId(hash)]);
    let found = shared.accounts.read(|accounts| {
        ids.find_map(|id| {
            let ticket = accounts.ticket(&id, now)?.clone();
            Some((id, ticket))
        })
    });
    found.ok_or_else(|| {
        let message = "this code is not valid: it is mistyped, expired or used up; check it, or ask for a new one";
        Refusal::new(ErrorCode::BadToken, message)
    })
}

fn id_of(shared: &Shared, code: &TicketCode) -> TicketId {
    TicketId(hash_of(shared, code))
}

fn name_of(shared: &Shared, uid: &Uid) -> Result<UserName, Refusal> {
    let name = shared.lock_people().name(uid).cloned();
    name.ok_or_else(|| Refusal::new(ErrorCode::NoSuchUser, "this account no longer exists"))
}
