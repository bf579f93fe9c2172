//! Parses account requests: passwords, invitations, ranks, removals and the like.

use super::{RawFrame, optional, required, time};
use crate::accounts::{Access, AccountRequest, NewTicket, SessionToken, TicketCode, UserRef};
use crate::error::{ErrorCode, Refusal};
use crate::fact::Rank;
use crate::names::{RoomName, RoomRef, UserName};
use crate::password::Password;
use crate::text::parse_reason;

/// Parses a frame of the type `kind`; returns `None` if it is not an [`AccountRequest`].
pub(super) fn account_request(
    kind: &str,
    flat: &RawFrame<'_>,
) -> Result<Option<AccountRequest>, Refusal> {
    Ok(Some(match kind {
        "password" if optional("undo", flat.undo)? == Some(true) => {
            AccountRequest::UndoPassword { undo: true }
        }
        "password" => AccountRequest::Password {
            new: Password::parse(&required::<String>("new", flat.new)?)?,
            old: optional::<String>("old", flat.old)?
                .map(|old| Password::parse(&old))
                .transpose()?,
        },
        "ticket" => match ticket(flat)? {
            Some(ticket) => AccountRequest::TicketLookup { ticket },
            None => AccountRequest::Ticket(new_ticket(flat)?),
        },
        "tickets" => AccountRequest::Tickets {
            revoke: optional("revoke", flat.revoke)?,
        },
        "nick" => AccountRequest::Nick {
            name: name(flat)?.ok_or_else(|| Refusal::field("name", "is missing"))?,
            user: flat.user.map(|_| user(flat)).transpose()?,
        },
        "devices" => AccountRequest::Devices,
        "sign_out" => AccountRequest::SignOut {
            device: optional("device", flat.device)?,
            others: optional("others", flat.others)?.unwrap_or(false),
        },
        "former_user" => AccountRequest::FormerUser {
            token: SessionToken(required("token", flat.token)?),
        },
        "app" => AccountRequest::App {
            name: name(flat)?.ok_or_else(|| Refusal::field("name", "is missing"))?,
            rooms: rooms(flat, RoomRef::parse)?,
            read: optional("read", flat.read)?.unwrap_or(false),
            on: optional("on", flat.on)?.unwrap_or(true),
        },
        "people" => AccountRequest::People,
        "rank" => AccountRequest::Rank {
            user: user(flat)?,
            rank: match required("rank", flat.rank)? {
                Rank::Guest => return Err(Refusal::field("rank", "is member at least")),
                rank => rank,
            },
        },
        "remove" => AccountRequest::Remove {
            user: user(flat)?,
            on: optional("on", flat.on)?.unwrap_or(true),
            why: why(flat)?,
        },
        "forget" => AccountRequest::Forget {
            node: required("node", flat.node)?,
        },
        "audit" => AccountRequest::Audit {
            before: time("before", flat.before)?,
            limit: super::limit(flat)?,
            room: flat.room.map(|_| super::room(flat)).transpose()?,
        },
        _ => return room_request(kind, flat),
    }))
}

/// Parses the requests that close the chat or a room, and those about private rooms.
fn room_request(kind: &str, flat: &RawFrame<'_>) -> Result<Option<AccountRequest>, Refusal> {
    Ok(Some(match kind {
        "access" => match flat.room {
            None => AccountRequest::Access {
                access: optional("access", flat.access)?,
                keep: kept(flat)?,
            },
            Some(_) => AccountRequest::CloseRoom {
                room: super::room(flat)?,
                close: match optional("access", flat.access)? {
                    Some(Access::Open) => {
                        let message =
                            "a private room cannot be made public: create a public room instead";
                        return Err(Refusal::new(ErrorCode::Forbidden, message));
                    }
                    access => access.is_some(),
                },
                keep: kept(flat)?,
            },
        },
        "create" => AccountRequest::Create {
            room: super::room(flat)?,
        },
        "member" => AccountRequest::Member {
            room: super::room(flat)?,
            user: user(flat)?,
            on: optional("on", flat.on)?.unwrap_or(true),
            manager: optional("manager", flat.manager)?.unwrap_or(false),
        },
        "mute" => AccountRequest::Mute {
            user: user(flat)?,
            minutes: required("minutes", flat.minutes)?,
            room: flat.room.map(|_| super::room(flat)).transpose()?,
            why: why(flat)?,
        },
        "retention" => AccountRequest::Retention {
            room: flat.room.map(|_| super::room(flat)).transpose()?,
            days: optional("days", flat.days)?,
            now: optional("now", flat.now)?.unwrap_or(false),
        },
        _ => return Ok(None),
    }))
}

fn why(flat: &RawFrame<'_>) -> Result<String, Refusal> {
    parse_reason(&optional::<String>("why", flat.why)?.unwrap_or_default())
}

/// Parses the field `keep`: the people who keep their access when the chat is closed or a room becomes private.
fn kept(flat: &RawFrame<'_>) -> Result<Vec<UserRef>, Refusal> {
    let kept = optional::<Vec<String>>("keep", flat.keep)?.unwrap_or_default();
    kept.iter().map(|user| UserRef::parse(user)).collect()
}

pub(super) fn ticket(flat: &RawFrame<'_>) -> Result<Option<TicketCode>, Refusal> {
    let ticket = optional::<String>("ticket", flat.ticket)?;
    ticket.map(|ticket| TicketCode::parse(&ticket)).transpose()
}

fn new_ticket(flat: &RawFrame<'_>) -> Result<NewTicket, Refusal> {
    let purpose: String = required("for", flat.purpose)?;
    Ok(match purpose.as_str() {
        "device" => NewTicket::Device,
        "invite" => NewTicket::Invite {
            rooms: rooms(flat, RoomName::parse)?,
            days: optional("days", flat.days)?,
            uses: optional("uses", flat.uses)?,
        },
        "password" => NewTicket::Password { user: user(flat)? },
        _ => {
            let message = "is \"device\", \"invite\" or \"password\"";
            return Err(Refusal::field("for", message));
        }
    })
}

fn rooms<T>(flat: &RawFrame<'_>, parse: fn(&str) -> Result<T, Refusal>) -> Result<Vec<T>, Refusal> {
    let rooms = optional::<Vec<String>>("rooms", flat.rooms)?.unwrap_or_default();
    rooms.iter().map(|room| parse(room)).collect()
}

fn user(flat: &RawFrame<'_>) -> Result<UserRef, Refusal> {
    UserRef::parse(&required::<String>("user", flat.user)?)
}

/// Parses the name in a frame, if there is one.
pub(super) fn name(flat: &RawFrame<'_>) -> Result<Option<UserName>, Refusal> {
    let name = optional::<String>("name", flat.name)?;
    name.map(|name| UserName::parse(&name)).transpose()
}
