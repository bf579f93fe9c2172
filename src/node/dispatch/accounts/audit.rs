//! The audit log: who decided what about whom, when, where and why.

use std::collections::HashSet;
use std::sync::Arc;

use chat_protocol::account_text::{kept_for, rank_text};
use chat_protocol::accounts::{Access, AccountAnswer, AuditEntry};
use chat_protocol::fact::extensions::ExtensionChange;
use chat_protocol::fact::{Author, Change, Fact, Rank, RoomRole, TicketId, TicketPurpose};
use chat_protocol::limits::AUDIT_PAGE_MAX;
use chat_protocol::names::PRIVATE_PREFIX;
use chat_protocol::{
    ChangeExt, FIRST_ROOM, FactExt, OriginExt, Refusal, RoomKey, RoomName, RoomNameExt, RoomRef,
    TicketIdExt, Ts, Uid,
};

use super::{AccountOutcome, Actor, forbidden};
use crate::shared::Shared;

/// Entries on one page, unless the client requests another number.
const ENTRIES: usize = 50;

/// The author of the decisions that a sign-on causes. No user can have this name.
const SIGN_ON: &str = "single sign-on";

/// Returns a page of the audit log, the newest entry first.
pub(super) fn entries(
    shared: &Shared,
    actor: &Actor,
    before: Option<Ts>,
    limit: Option<usize>,
    room: Option<&RoomRef>,
) -> Result<AccountOutcome, Refusal> {
    let room = match room {
        Some(room) => Some(managed_room(shared, actor, room)?),
        None => {
            actor.require(Rank::Administrator, "see the audit log")?;
            None
        }
    };
    let limit = limit.unwrap_or(ENTRIES).clamp(1, AUDIT_PAGE_MAX);
    let facts = shared.accounts.facts_before(before.unwrap_or(Ts(i64::MAX)));
    let void = shared.accounts.look(|accounts| accounts.void().to_vec());
    let tickets = tickets_for_others(&facts);
    let (mut entries, mut more) = (Vec::new(), false);
    for fact in &facts {
        let is_void = void.iter().any(|void| Arc::ptr_eq(void, fact));
        let is_listed = |change: &&Change| match &room {
            Some(room) => room_of(change).as_ref() == Some(room),
            None => is_about_chat(shared, fact, change, &tickets),
        };
        let changes = fact.changes.iter().filter(is_listed);
        let found = changes.filter_map(|change| entry(shared, fact, change, is_void));
        let found: Vec<AuditEntry> = found.collect();
        // Never splits one decision's entries across pages: they all have the same timestamp, and a client requests the
        // next page by the timestamp of the last entry.
        if entries.len() >= limit && !found.is_empty() {
            more = true;
            break;
        }
        entries.extend(found);
    }
    Ok(AccountOutcome::Answer(AccountAnswer::Audit {
        re: None,
        entries,
        more,
    }))
}

/// Returns the private room whose audit log the actor requests. Only the room's managers may see this log.
fn managed_room(shared: &Shared, actor: &Actor, room: &RoomRef) -> Result<RoomName, Refusal> {
    let managers_only = || {
        forbidden(format!(
            "only the moderators of {room} see who decided what there"
        ))
    };
    let (uid, _) = actor.user.as_ref().ok_or_else(managers_only)?;
    let RoomKey::Room(name) = shared.find_room(room, uid)? else {
        return Err(managers_only());
    };
    let is_manager = shared.accounts.look(|accounts| {
        let private = accounts.rooms.get(&name);
        private.is_some_and(|private| private.is_manager(uid))
    });
    is_manager.then_some(name).ok_or_else(managers_only)
}

/// Returns the room that a decision concerns, for example the one in which somebody was muted. Returns `None` if the
/// decision concerns no single room.
fn room_of(change: &Change) -> Option<RoomName> {
    match change {
        Change::RoomRole { room, .. }
        | Change::RoomClosed { room }
        | Change::MessageDeleted { room, .. } => Some(room.clone()),
        Change::Muted { room, .. } | Change::Retention { room, .. } => room.clone(),
        _ => match change.extension()? {
            ExtensionChange::Unpinned { room, .. } => Some(room),
            _ => None,
        },
    }
}

/// Returns the invitations and the tickets for a new password that these facts have made.
fn tickets_for_others(facts: &[Arc<Fact>]) -> HashSet<&TicketId> {
    let changes = facts.iter().flat_map(|fact| &fact.changes);
    let tickets = changes.filter_map(|change| match change {
        Change::Ticket { id, purpose, .. } => {
            (!matches!(purpose, TicketPurpose::Device { .. })).then_some(id)
        }
        _ => None,
    });
    tickets.collect()
}

/// Returns whether the chat's administrators see the change in the audit log. They always see changes to apps, and the
/// change that makes a room private. They do not see other changes in private rooms, or users' changes to their own
/// accounts. They see the end of each of the `tickets`, whoever has revoked it.
fn is_about_chat(
    shared: &Shared,
    fact: &Fact,
    change: &Change,
    tickets: &HashSet<&TicketId>,
) -> bool {
    let uses_ticket = |change: &Change| matches!(change, Change::TicketUsed { .. });
    let is_private = || room_of(change).is_some_and(|room| shared.is_private(&room));
    match change {
        Change::RoomClosed { .. } | Change::App { .. } => true,
        // The first owner has chosen the name, although the link makes the decision a shell's.
        Change::Name { .. } if fact.changes.iter().any(uses_ticket) => false,
        Change::TicketRevoked { id } if tickets.contains(id) => true,
        _ => !matches!(fact.by, Author::Self_ { .. }) && !is_private(),
    }
}

fn entry(shared: &Shared, fact: &Fact, change: &Change, void: bool) -> Option<AuditEntry> {
    let name_of = |uid: &Uid| {
        let people = shared.people();
        people
            .name(uid)
            .map_or_else(|| format!("={uid}"), ToString::to_string)
    };
    let (did, user) = match change {
        // This is `chat claim --by`. A guest's own move to another account is not listed: see `is_about_chat`.
        Change::Successor {
            uid,
            successor: Some(owner),
            ..
        } => {
            let (person, owner) = (name_of(uid), name_of(owner));
            (
                format!("set {owner} as the owner of the imported {person}"),
                None,
            )
        }
        // The entry about the link names the new member.
        Change::Name { .. } if fact.is_of_sign_on() => return None,
        Change::Unknown(_) => describe_extension(change.extension()?, name_of)?,
        _ => describe(change)?,
    };
    Some(AuditEntry {
        ts: fact.ts,
        by: match &fact.by {
            Author::Machine => fact.is_of_sign_on().then(|| SIGN_ON.to_owned()),
            Author::Rank { uid, .. } | Author::Self_ { uid } => Some(name_of(uid)),
        },
        did,
        user: user.map(|uid| name_of(&uid)),
        node: fact.origin.as_str().to_owned(),
        why: fact.why.clone(),
        void,
    })
}

/// Describes a decision for the audit log: what was done, and to whom. Returns `None` for decisions that the audit log
/// does not show.
fn describe(change: &Change) -> Option<(String, Option<Uid>)> {
    let (did, user) = match change {
        Change::Rank { uid, rank } => {
            let rank = rank_text(*rank);
            (format!("rank {rank}"), Some(uid.clone()))
        }
        Change::Removed { uid, removed } => {
            let did = if *removed { "remove" } else { "let in again" };
            (did.to_owned(), Some(uid.clone()))
        }
        Change::Access { access, .. } => {
            let did = match access {
                Access::Open => "access open",
                Access::Closed => "access closed",
            };
            (did.to_owned(), None)
        }
        Change::Ticket { id, .. } if id.is_of_owner_link() => {
            ("set up a link for the first owner".to_owned(), None)
        }
        Change::Ticket { purpose, .. } => match purpose {
            TicketPurpose::Invite { .. } => ("invite".to_owned(), None),
            TicketPurpose::Password { uid } => {
                ("ticket for a new password".to_owned(), Some(uid.clone()))
            }
            TicketPurpose::Device { .. } => return None,
        },
        Change::Name { uid, name } => (format!("name {name}"), Some(uid.clone())),
        Change::App {
            uid, token, read, ..
        } => {
            let did = match (token, read) {
                (Some(_), true) => "token for an app that reads",
                (Some(_), false) => "token for an app",
                (None, _) => "revoke the token of the app",
            };
            (did.to_owned(), Some(uid.clone()))
        }
        Change::RoomRole { uid, role, .. } => {
            let did = match role {
                RoomRole::None => "take out of the room",
                RoomRole::Member => "add to the room",
                RoomRole::Manager => "make manager of the room",
            };
            (did.to_owned(), Some(uid.clone()))
        }
        Change::RoomClosed { room } => (format!("close {room}"), None),
        Change::MessageDeleted { id, .. } => ("delete a message".to_owned(), Some(id.uid())),
        Change::Muted { uid, until, room } => {
            let did = if until.0 == 0 { "end muting" } else { "mute" };
            let place = room
                .as_ref()
                .filter(|room| !room.as_str().starts_with(PRIVATE_PREFIX));
            let place = place.map_or(String::new(), |room| format!(" in {room}"));
            (format!("{did}{place}"), Some(uid.clone()))
        }
        Change::TicketRevoked { .. } => ("revoke a code".to_owned(), None),
        Change::Retention {
            room,
            days,
            at_once,
        } => (retention_text(room.as_ref(), *days, *at_once), None),
        Change::Forward { name, to } => {
            let source = to.as_ref().map_or("no room", |to| to.room.as_str());
            (
                format!("set the outgoing webhook {name} to post {source}"),
                None,
            )
        }
        Change::Password { .. }
        | Change::Imported { .. }
        | Change::PasswordUndone { .. }
        | Change::TicketUsed { .. }
        | Change::DeviceSignedOut { .. }
        | Change::OtherDevicesSignedOut { .. }
        | Change::Successor { .. }
        | Change::Unknown(_) => return None,
    };
    Some((did, user))
}

fn describe_extension(
    change: ExtensionChange,
    name_of: impl Fn(&Uid) -> String,
) -> Option<(String, Option<Uid>)> {
    match change {
        ExtensionChange::Erased { uid } => Some(("erase".to_owned(), Some(uid))),
        ExtensionChange::Unpinned { uid, .. } => Some(("unpin".to_owned(), Some(uid))),
        ExtensionChange::ImportUndone(undone) => {
            let is_first = undone.people.is_empty() && undone.rooms.is_empty();
            let run = undone.log.import_id().filter(|_| is_first)?;
            Some((format!("set the import {run} to be undone"), None))
        }
        ExtensionChange::SignOn(it) if it.links => {
            let did = format!("set {} to sign on at {}", name_of(&it.uid), it.issuer);
            Some((did, Some(it.uid)))
        }
        ExtensionChange::SignOnUnlinked { uid } => {
            let did = format!("set {} to no longer use single sign-on", name_of(&uid));
            Some((did, Some(uid)))
        }
        ExtensionChange::SignOn(_) | ExtensionChange::Lapsed { .. } => None,
        ExtensionChange::TeamStarted { name } => Some((format!("set up the team {name}"), None)),
        ExtensionChange::Team { name, rooms, .. } => Some((team_text(name, rooms)?, None)),
        ExtensionChange::TeamInvitation { .. }
        | ExtensionChange::Profile { .. }
        | ExtensionChange::NotifySettings { .. }
        | ExtensionChange::NotifyTarget { .. }
        | ExtensionChange::SshKey { .. }
        | ExtensionChange::PushKey(_) => None,
    }
}

fn team_text(name: Option<String>, rooms: Option<Vec<RoomName>>) -> Option<String> {
    let name = name.map(|name| format!("the team's name to \"{name}\""));
    let rooms = rooms.map(|rooms| {
        let names = std::iter::once(FIRST_ROOM).chain(rooms.iter().map(RoomName::as_str));
        format!(
            "the rooms of new members to {}",
            Vec::from_iter(names).join(", ")
        )
    });
    let parts = Vec::from_iter(name.into_iter().chain(rooms));
    (!parts.is_empty()).then(|| format!("set {}", parts.join(", and ")))
}

fn retention_text(room: Option<&RoomName>, days: u32, at_once: bool) -> String {
    let place = match room {
        None => "the chat",
        Some(room) if room.is_of_private_room() => "the room",
        Some(room) => room.as_str(),
    };
    let when = if at_once { ", at once" } else { "" };
    format!("set messages in {place} to be {}{when}", kept_for(days))
}
