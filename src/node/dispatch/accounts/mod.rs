//! Handles the requests about accounts: passwords, tickets, ranks, removing a user, and closing the chat to strangers.

pub(super) mod credentials;
pub(super) mod devices;
pub(super) mod erasing;
pub(super) mod external_members;
pub(super) mod first_owner;
mod former_user;
pub(crate) mod imported_people;
pub(super) mod moderation;
pub(super) mod muting;
pub(super) mod names;
mod new_secret;
mod password;
pub(super) mod second_factor;
mod sign_on;
mod ssh_keys;
pub(super) mod team;
pub(super) mod tickets;

use std::sync::Arc;

use chat_protocol::accounts::{AccountAnswer, AccountRequest, NewTicket, UserRef};
use chat_protocol::fact::Rank;
use chat_protocol::server::Done;
use chat_protocol::{ErrorCode, Re, Refusal, ServerFrame, Uid, UserName};
pub(super) use devices::{devices_page, make_room_for_device};
pub(super) use erasing::erase;
pub(super) use external_members::check_internal;
pub(super) use former_user::{return_to_guest, returning_guest};
pub(super) use moderation::wait_for_confirmations;
pub(super) use moderation::{people_page, remove};
pub(super) use muting::deleter;
pub(super) use names::rename;
pub(crate) use new_secret::end_everybodys;
pub(super) use password::{check_secure, not_secure, undo_until, when_queue_has_room};
pub(crate) use sign_on::{move_issuer, sign_on, sign_on_links, unlink};
pub(crate) use ssh_keys::ssh_key;
pub(super) use tickets::{WRONG_TICKET_PAUSE, look_up, redeem};
pub(crate) use tickets::{random_uid, short_id};

use super::actor::{Actor, forbidden};
use super::rooms::private_rooms;
use super::{RequestContext, RequestError, apps, audit, retention};
use crate::session::{Answer, Handling, NodeSession};
use crate::shared::Shared;

pub(super) fn handle(
    session: &NodeSession,
    context: &RequestContext,
    request: AccountRequest,
) -> Result<Handling, RequestError> {
    let request = match request {
        AccountRequest::Password { new, old } => {
            check_secure(session)?;
            let from = session.address();
            let exchange = session.code_exchange.clone().unwrap_or_default();
            return Ok(context.run_alone(|context| context.set_password(new, old, from, exchange)));
        }
        AccountRequest::UndoPassword { .. } => return Ok(context.run_alone(password::undo)),
        AccountRequest::SignOut { device, others } => {
            return Ok(context.run_alone(|context| devices::sign_out(context, device, others)));
        }
        AccountRequest::Create { room } => return private_rooms::create(context, room),
        request => request,
    };
    let actor = Actor::of(context);
    if actor
        .user
        .as_ref()
        .is_some_and(|(_, rank)| gives_out_secret(&request, *rank))
    {
        check_secure(session)?;
    }
    Ok(context.run_alone(|context| async move {
        let outcome = match request {
            AccountRequest::Devices => devices::list(&context).await,
            AccountRequest::Member {
                room,
                user,
                on,
                manager,
            } => private_rooms::set_member(&context, &room, &user, on, manager).await,
            AccountRequest::FormerUser { token } => former_user::claim(&context, &token).await,
            request => administrate(&context.shared, &actor, request).await,
        };
        Ok(Answer::frame(outcome?.into_frame(context.re)))
    }))
}

/// Returns whether the answer contains a secret that requires a secure connection. Such secrets are app tokens,
/// invitations, and the one-time tickets that set a password or sign in a member's device. A ticket for a guest's
/// device is exempt: it grants no more than the guest's token, which crosses the same connection anyway.
fn gives_out_secret(request: &AccountRequest, rank: Rank) -> bool {
    match request {
        AccountRequest::App { on, .. } => *on,
        AccountRequest::Ticket(NewTicket::Device) => rank >= Rank::Member,
        AccountRequest::Ticket(NewTicket::Invite { .. } | NewTicket::Password { .. }) => true,
        _ => false,
    }
}

/// The answer to an account request.
#[derive(Debug)]
pub enum AccountOutcome {
    Done,
    Answer(AccountAnswer),
}

impl AccountOutcome {
    pub fn into_frame(self, re: Option<Re>) -> ServerFrame {
        match self {
            AccountOutcome::Done => ServerFrame::Ok(Done {
                re,
                ..Done::default()
            }),
            AccountOutcome::Answer(answer) => ServerFrame::Account(answer.answering(re)),
        }
    }
}

/// Executes an account request, if the actor is allowed to make it.
///
/// # Errors
/// `forbidden`, `no_such_user`, `unavailable`, `bad_token`.
pub async fn administrate(
    shared: &Arc<Shared>,
    actor: &Actor,
    request: AccountRequest,
) -> Result<AccountOutcome, Refusal> {
    match request {
        AccountRequest::Ticket(ticket) => tickets::make(shared, actor, ticket).await,
        AccountRequest::TicketLookup { ticket } => tickets::look_up(shared, &ticket),
        AccountRequest::Tickets { revoke } => tickets::list(shared, actor, revoke).await,
        AccountRequest::Nick { name, user } => {
            names::rename(shared, actor, name, user.as_ref(), false).await
        }
        AccountRequest::People => moderation::people(shared, actor),
        AccountRequest::Rank { user, rank } => {
            moderation::set_rank(shared, actor, &user, rank).await
        }
        AccountRequest::Remove { user, on, why } => {
            let banned = moderation::remove(shared, actor, &user, on, &why).await?;
            Ok(AccountOutcome::Answer(banned.into_released(on)))
        }
        AccountRequest::Access {
            access: Some(access),
            keep,
        } => moderation::set_access(shared, actor, access, &keep).await,
        AccountRequest::Access { access: None, .. } => moderation::access(shared, actor),
        AccountRequest::Audit {
            before,
            limit,
            room,
        } => audit::entries(shared, actor, before, limit, room.as_ref()),
        AccountRequest::CloseRoom { room, close, keep } => {
            private_rooms::close(shared, actor, &room, close, &keep).await
        }
        AccountRequest::Mute {
            user,
            minutes,
            room,
            why,
        } => muting::mute(shared, actor, &user, minutes, room.as_ref(), &why).await,
        AccountRequest::App {
            name,
            rooms,
            read,
            on: true,
        } => apps::make(shared, actor, name, rooms, read).await,
        AccountRequest::App {
            name, on: false, ..
        } => apps::revoke(shared, actor, &name).await,
        AccountRequest::Retention { room, days, now } => {
            retention::set(shared, actor, room.as_ref(), days, now).await
        }
        AccountRequest::Forget { node } => forget_node(shared, actor, &node).await,
        AccountRequest::Password { .. }
        | AccountRequest::UndoPassword { .. }
        | AccountRequest::Devices
        | AccountRequest::Create { .. }
        | AccountRequest::Member { .. }
        | AccountRequest::FormerUser { .. }
        | AccountRequest::SignOut { .. } => Err(forbidden(
            "only users themselves can do this, in a session".to_owned(),
        )),
    }
}

async fn forget_node(
    shared: &Shared,
    actor: &Actor,
    node: &str,
) -> Result<AccountOutcome, Refusal> {
    if actor.user.is_some() {
        let message = "to forget a node, run chat machine forget NAME on a node's machine";
        return Err(forbidden(message.to_owned()));
    }
    if shared.forget_node(node).await {
        return Ok(AccountOutcome::Done);
    }
    let health = shared.judge_health();
    let is_known = health.nodes.iter().any(|known| known.name == node)
        || health.bridges.iter().any(|bridge| bridge.name == node);
    let message = if is_known {
        format!("{node} is still running: stop it first")
    } else {
        format!("there is no node or bridge named {node}; `chat machine list` lists them")
    };
    Err(Refusal::new(ErrorCode::BadFrame, message))
}

/// Finds the user whom a request names, and returns the user's id and name.
///
/// # Errors
/// `no_such_user`.
pub(super) fn find_user(shared: &Shared, user: &UserRef) -> Result<(Uid, UserName), Refusal> {
    let people = shared.people();
    let uid = match user {
        UserRef::Name(name) => people.names.resolve(name, &people.presence),
        UserRef::Uid(uid) => Some(uid.clone()),
    };
    let found = uid.and_then(|uid| {
        let name = people.name(&uid).cloned()?;
        Some((uid, name))
    });
    found.ok_or_else(|| no_such_user(user))
}

pub(super) fn no_such_user(user: &UserRef) -> Refusal {
    Refusal::new(ErrorCode::NoSuchUser, format!("there is no user {user}"))
}

/// Returns the id and the name of the user who is the target of a decision such as a removal. Fails for a guest account
/// that its owner has replaced with another account, because the decision must target the account that is in use.
///
/// # Errors
/// `no_such_user`. For a replaced guest account, the error message names the new account.
pub(super) fn find_person(shared: &Shared, user: &UserRef) -> Result<(Uid, UserName), Refusal> {
    let (uid, name) = find_user(shared, user)?;
    let people = shared.people();
    let successor = people.names.successor(&uid, &people.presence);
    match successor.and_then(|successor| people.name(successor)) {
        None => Ok((uid, name)),
        Some(now) => Err(Refusal::new(
            ErrorCode::NoSuchUser,
            format!("{name} is now {now}: use that name"),
        )),
    }
}
