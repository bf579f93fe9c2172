//! The requests `audit` and `audit_log`: chooses the entries that a person may see.

use std::collections::HashMap;
use std::sync::Arc;

use chat_protocol::audit::{self, AuditRecord, Decision};
use chat_protocol::fact::{Author, Change, Fact, Rank, TicketId, TicketPurpose};
use chat_protocol::limits::AUDIT_PAGE_MAX;
use chat_protocol::{Refusal, RoomKey, RoomName, RoomRef, Ts, Uid, answer, request};

use super::descriptions::describe;
use crate::accounts::ALARMS_APP;
use crate::handler::{Actor, forbidden, short_id};
use crate::shared::Shared;

/// Entries on one page, unless the client requests another number.
const ENTRIES: usize = 50;

/// The author of the decisions that a sign-on causes. No user can have this name.
const SIGN_ON: &str = "single sign-on";

/// The author of the rights that somebody gets by an invitation for external members.
const INVITATION: &str = "an invitation";

/// The purpose and the creator of each ticket.
type Tickets<'a> = HashMap<&'a TicketId, (&'a TicketPurpose, &'a Author)>;

/// Answers `audit`.
pub(super) async fn entries(
    shared: &Shared,
    actor: &Actor,
    request::Audit {
        before,
        limit,
        room,
    }: request::Audit,
) -> Result<answer::Audit, Refusal> {
    let room = room.as_ref();
    // Programs read this answer, and have never got the use of a code or a new room in it.
    let is_listed = |record: &AuditRecord| {
        !matches!(
            record.decision,
            Decision::Joined { .. }
                | Decision::PasswordCodeUsed { .. }
                | Decision::RoomCreated { .. }
        )
    };
    let (records, more) = page(shared, actor, before, limit, room, is_listed)?;
    let entries = records.into_iter().map(AuditRecord::into_entry).collect();
    Ok(answer::Audit { entries, more })
}

pub(super) async fn log(
    shared: &Shared,
    actor: &Actor,
    request::AuditLog {
        room,
        before,
        limit,
    }: request::AuditLog,
) -> Result<answer::AuditLog, Refusal> {
    let limit = limit.map(|limit| limit as usize);
    let (entries, more) = page(shared, actor, before, limit, room.as_ref(), |_| true)?;
    Ok(answer::AuditLog { entries, more })
}

/// Returns a page of the audit log, the newest entry first, and whether older ones follow.
pub(super) fn page(
    shared: &Shared,
    actor: &Actor,
    before: Option<Ts>,
    limit: Option<usize>,
    room: Option<&RoomRef>,
    matches: impl Fn(&AuditRecord) -> bool,
) -> Result<(Vec<AuditRecord>, bool), Refusal> {
    let room = match room {
        Some(room) => Some(managed_room(shared, actor, room)?),
        None => {
            actor.require(Rank::Administrator, "see the audit log")?;
            None
        }
    };
    let limit = limit.unwrap_or(ENTRIES).clamp(1, AUDIT_PAGE_MAX);
    let facts = shared.accounts.facts_before(before.unwrap_or(Ts(i64::MAX)));
    let void = shared.accounts.read(|accounts| accounts.void().to_vec());
    let tickets = tickets_for_others(&facts);
    let mut entries = Vec::new();
    let mut more = false;
    for fact in &facts {
        let is_void = void.iter().any(|void| Arc::ptr_eq(void, fact));
        let is_listed = |change: &&Change| match &room {
            Some(room) => room_of(change) == Some(room),
            None => is_about_chat(shared, fact, change, &tickets),
        };
        let changes = fact.changes.iter().filter(is_listed);
        let found = changes.filter_map(|change| entry(shared, fact, change, &tickets, is_void));
        let found: Vec<AuditRecord> = found.filter(&matches).collect();
        // Never splits one decision's entries across pages: they all have the same timestamp, and a client requests the
        // next page by the timestamp of the last entry.
        if entries.len() >= limit && !found.is_empty() {
            more = true;
            break;
        }
        entries.extend(found);
    }
    Ok((entries, more))
}

/// Returns the private room whose audit log the actor requests. Only the room's managers may see this log.
fn managed_room(shared: &Shared, actor: &Actor, room: &RoomRef) -> Result<RoomName, Refusal> {
    let managers_only = || {
        forbidden(format!(
            "only the moderators of {room} can see its audit log"
        ))
    };
    let (uid, _) = actor.user.as_ref().ok_or_else(managers_only)?;
    let RoomKey::Room(name) = shared.access().find_room(room, uid)? else {
        return Err(managers_only());
    };
    let is_manager = shared.accounts.read(|accounts| {
        let private = accounts.rooms.get(&name);
        private.is_some_and(|private| private.is_manager(uid))
    });
    is_manager.then_some(name).ok_or_else(managers_only)
}

/// Returns the room that a decision concerns, for example the one in which somebody was muted. Returns `None` if the
/// decision concerns no single room.
fn room_of(change: &Change) -> Option<&RoomName> {
    match change {
        Change::RoomRole { room, .. }
        | Change::RoomClosed { room }
        | Change::RoomRenamed { room, .. }
        | Change::RoomArchived { room, .. }
        | Change::AppRoom { room, .. }
        | Change::MessageDeleted { room, .. }
        | Change::Unpinned { room, .. } => Some(room),
        Change::Muted { room, .. } | Change::Retention { room, .. } => room.as_ref(),
        _ => None,
    }
}

/// Returns the invitations and the tickets for a new password that these facts have made.
fn tickets_for_others(facts: &[Arc<Fact>]) -> Tickets<'_> {
    let changes = facts
        .iter()
        .flat_map(|fact| fact.changes.iter().map(|change| (change, &fact.by)));
    let tickets = changes.filter_map(|(change, by)| match change {
        Change::Ticket { id, purpose, .. } => {
            (!matches!(purpose, TicketPurpose::Device { .. })).then_some((id, (purpose, by)))
        }
        _ => None,
    });
    tickets.collect()
}

fn describe_ticket_use(shared: &Shared, id: &TicketId, tickets: &Tickets<'_>) -> Option<Decision> {
    let (purpose, by) = tickets.get(id)?;
    let creator = match by {
        Author::Machine => None,
        Author::Rank { uid, .. } | Author::Self_ { uid } => Some(shared.named_user(uid).name),
    };
    Some(match purpose {
        TicketPurpose::Invite { .. } => Decision::Joined {
            inviter: creator,
            team_link: shared
                .accounts
                .read(|accounts| accounts.team.has_invitation(id)),
        },
        _ => Decision::PasswordCodeUsed { creator },
    })
}

fn code_of(fact: &Fact, change: &Change) -> Option<String> {
    match change {
        Change::Ticket { id, .. }
        | Change::TicketRevoked { id }
        | Change::TicketUsed { id, .. } => Some(short_id(id).to_owned()),
        Change::ExternalInvitation(_) => code_of(
            fact,
            fact.changes
                .iter()
                .find(|other| matches!(other, Change::Ticket { .. }))?,
        ),
        _ => None,
    }
}

/// Returns whether the chat's administrators see the change in the audit log. They always see apps' tokens, and the
/// changes that create an open room or make it private. They do not see other changes in private rooms, or users' changes to their own
/// accounts. They see the use and the end of each of the `tickets`, whoever has revoked it.
fn is_about_chat(shared: &Shared, fact: &Fact, change: &Change, tickets: &Tickets<'_>) -> bool {
    let uses_ticket = |change: &Change| matches!(change, Change::TicketUsed { .. });
    let is_private = || room_of(change).is_some_and(|room| shared.access().is_private(room));
    match change {
        // Nobody has decided that the chat needs a name under which to tell of alarms.
        Change::App {
            uid, token: None, ..
        }
        | Change::Name { uid, .. }
            if *uid == *ALARMS_APP =>
        {
            false
        }
        // No feature has asked for the floor, which every chat has.
        Change::VersionRequired(_) => !fact.why.is_empty(),
        Change::RoomCreated { .. }
        | Change::RoomClosed { .. }
        | Change::App { .. }
        | Change::SignOnUnlinked { .. }
        | Change::SecondFactor { .. }
        | Change::SecondFactorRemoved { .. } => true,
        Change::Name { uid, .. } if claimed_name(shared, fact, uid).is_some() => true,
        // The first owner has chosen the name, although the link makes the decision a shell's.
        Change::Name { .. } if fact.changes.iter().any(uses_ticket) => false,
        Change::TicketRevoked { id } | Change::TicketUsed { id, .. }
            if tickets.contains_key(id) =>
        {
            true
        }
        Change::AppRoom { .. } => !is_private(),
        _ => !matches!(fact.by, Author::Self_ { .. }) && !is_private(),
    }
}

fn entry(
    shared: &Shared,
    fact: &Fact,
    change: &Change,
    tickets: &Tickets<'_>,
    void: bool,
) -> Option<AuditRecord> {
    let name_of = |uid: &Uid| {
        let people = shared.lock_people();
        people
            .name(uid)
            .map_or_else(|| format!("={uid}"), ToString::to_string)
    };
    let is_new_app = |change: &Change| matches!(change, Change::App { .. });
    let has_terms = |change: &Change| matches!(change, Change::ExternalInvitation(_));
    let (decision, user) = match change {
        // This is `chat import claim --by`. A guest's own move to another account is not listed: see `is_about_chat`.
        Change::Successor {
            uid,
            successor: Some(owner),
            ..
        } => {
            let person = name_of(uid);
            let owner = name_of(owner);
            (Decision::Claimed { person, owner }, None)
        }
        Change::Name { uid, .. } if let Some(person) = claimed_name(shared, fact, uid) => {
            let owner = name_of(uid);
            (Decision::Claimed { person, owner }, None)
        }
        // The entry about the link names the new member.
        Change::Name { .. } if fact.is_of_sign_on() => return None,
        Change::Name { uid, name } if !void && fact.changes.iter().any(is_new_app) => (
            Decision::AppCreated {
                name: name.to_string(),
            },
            Some(uid.clone()),
        ),
        // The entry about its terms stands for an invitation for external members.
        Change::Ticket { .. } if fact.changes.iter().any(has_terms) => return None,
        Change::TicketUsed { id, .. } => (describe_ticket_use(shared, id, tickets)?, None),
        _ => describe(shared, fact, change, name_of)?,
    };
    let is_by_invitation = fact
        .changes
        .iter()
        .any(|other| matches!(other, Change::TicketUsed { .. }))
        && fact
            .changes
            .iter()
            .any(|other| matches!(other, Change::External { .. }));
    let by = match &fact.by {
        _ if let Change::TicketUsed { uid, .. } = change => Some(name_of(uid)),
        Author::Machine if is_by_invitation => Some(INVITATION.to_owned()),
        Author::Machine => fact.is_of_sign_on().then(|| SIGN_ON.to_owned()),
        Author::Rank { uid, .. } | Author::Self_ { uid } => Some(name_of(uid)),
    };
    let user = user.map(|uid| name_of(&uid));
    let words = decision.words(by.as_deref(), user.as_deref());
    Some(AuditRecord {
        text: audit::sentence(by.as_deref(), &words, &fact.why, void),
        ts: fact.ts,
        by,
        decision,
        user,
        code: code_of(fact, change),
        node: fact.origin.as_str().to_owned(),
        why: fact.why.clone(),
        void,
    })
}

/// Returns the imported name of a user who takes a name in this fact, if that makes them the person's owner.
fn claimed_name(shared: &Shared, fact: &Fact, uid: &Uid) -> Option<String> {
    let is_first = fact
        .changes
        .iter()
        .any(|change| matches!(change, Change::Password { .. }));
    let name = shared
        .accounts
        .read(|accounts| Some(accounts.imported.get(uid)?.name.to_string()));
    name.filter(|_| is_first)
}
