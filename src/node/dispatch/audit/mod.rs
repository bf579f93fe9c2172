//! The audit log: who decided what about whom, when, where and why.

mod on_call;

use std::collections::HashMap;
use std::sync::Arc;

use chat_protocol::audit::{self, AuditRecord, Decision};
use chat_protocol::fact::extensions::ExtensionChange;
use chat_protocol::fact::{Author, Change, Fact, Rank, TicketId, TicketPurpose};
use chat_protocol::limits::AUDIT_PAGE_MAX;
use chat_protocol::names::PRIVATE_PREFIX;
use chat_protocol::{FIRST_ROOM, Refusal, RoomKey, RoomName, RoomRef, Ts, Uid, answer, request};
use jiff::tz::TimeZone;

use super::accounts::tickets::short_id;
use super::actor::{Actor, forbidden};
use crate::accounts::ALARMS_APP;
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
    // Programs read this answer, and have never got the use of a code in it.
    let is_listed = |record: &AuditRecord| {
        !matches!(
            record.decision,
            Decision::Joined { .. } | Decision::PasswordCodeUsed { .. }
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
pub(in crate::dispatch) fn page(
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
    let void = shared.accounts.look(|accounts| accounts.void().to_vec());
    let tickets = tickets_for_others(&facts);
    let mut entries = Vec::new();
    let mut more = false;
    for fact in &facts {
        let is_void = void.iter().any(|void| Arc::ptr_eq(void, fact));
        let is_listed = |change: &&Change| match &room {
            Some(room) => room_of(change).as_ref() == Some(room),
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
            ExtensionChange::Unpinned { room, .. }
            | ExtensionChange::RoomRenamed { room, .. }
            | ExtensionChange::AppRoom { room, .. }
            | ExtensionChange::RoomArchived { room, .. } => Some(room),
            _ => None,
        },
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
                .look(|accounts| accounts.team.has_invitation(id)),
        },
        _ => Decision::PasswordCodeUsed { creator },
    })
}

fn code_of(fact: &Fact, change: &Change) -> Option<String> {
    match change {
        Change::Ticket { id, .. }
        | Change::TicketRevoked { id }
        | Change::TicketUsed { id, .. } => Some(short_id(id).to_owned()),
        _ if matches!(change.extension()?, ExtensionChange::ExternalInvitation(_)) => code_of(
            fact,
            fact.changes
                .iter()
                .find(|other| matches!(other, Change::Ticket { .. }))?,
        ),
        _ => None,
    }
}

/// Returns whether the chat's administrators see the change in the audit log. They always see apps' tokens, and the
/// change that makes a room private. They do not see other changes in private rooms, or users' changes to their own
/// accounts. They see the use and the end of each of the `tickets`, whoever has revoked it.
fn is_about_chat(shared: &Shared, fact: &Fact, change: &Change, tickets: &Tickets<'_>) -> bool {
    let uses_ticket = |change: &Change| matches!(change, Change::TicketUsed { .. });
    let is_private = || room_of(change).is_some_and(|room| shared.access().is_private(&room));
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
        _ if matches!(
            change.extension(),
            Some(ExtensionChange::VersionRequired(_))
        ) =>
        {
            !fact.why.is_empty()
        }
        Change::RoomClosed { .. } | Change::App { .. } => true,
        Change::Name { uid, .. } if claimed_name(shared, fact, uid).is_some() => true,
        // The first owner has chosen the name, although the link makes the decision a shell's.
        Change::Name { .. } if fact.changes.iter().any(uses_ticket) => false,
        Change::TicketRevoked { id } | Change::TicketUsed { id, .. }
            if tickets.contains_key(id) =>
        {
            true
        }
        _ if let Some(ExtensionChange::AppRoom { .. }) = change.extension() => !is_private(),
        _ if matches!(
            change.extension(),
            Some(
                ExtensionChange::SignOnUnlinked { .. }
                    | ExtensionChange::SecondFactor { .. }
                    | ExtensionChange::SecondFactorRemoved { .. }
            )
        ) =>
        {
            true
        }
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
        let people = shared.people();
        people
            .name(uid)
            .map_or_else(|| format!("={uid}"), ToString::to_string)
    };
    let is_new_app = |change: &Change| matches!(change, Change::App { .. });
    let room_then = |room: &RoomName| {
        shared
            .accounts
            .look(|accounts| accounts.room_names.name_at(room, fact.ts).to_string())
    };
    let extensions = || fact.changes.iter().filter_map(Change::extension);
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
        Change::Ticket { .. }
            if extensions()
                .any(|extension| matches!(extension, ExtensionChange::ExternalInvitation(_))) =>
        {
            return None;
        }
        Change::TicketUsed { id, .. } => (describe_ticket_use(shared, id, tickets)?, None),
        Change::Unknown(_) => {
            let change = change.extension()?;
            describe_room_access(shared, fact, &change)
                .or_else(|| describe_extension(change, name_of, room_then))?
        }
        _ => describe(change, room_then)?,
    };
    let is_by_invitation = fact
        .changes
        .iter()
        .any(|other| matches!(other, Change::TicketUsed { .. }))
        && extensions().any(|extension| matches!(extension, ExtensionChange::External { .. }));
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
        .look(|accounts| Some(accounts.imported.get(uid)?.name.to_string()));
    name.filter(|_| is_first)
}

/// Returns what was decided, and about whom; `None` for decisions that the audit log does not show. `named` gives the name
/// that a room had then.
fn describe(
    change: &Change,
    named: impl Fn(&RoomName) -> String,
) -> Option<(Decision, Option<Uid>)> {
    let about = |uid: &Uid, decision| (decision, Some(uid.clone()));
    Some(match change {
        Change::Rank { uid, rank } => about(uid, Decision::Ranked { rank: *rank }),
        Change::Removed { uid, removed: true } => about(uid, Decision::Banned),
        Change::Removed { uid, .. } => about(uid, Decision::Unbanned),
        Change::Access { access, .. } => (Decision::AccessSet { access: *access }, None),
        Change::Ticket { id, .. } if id.is_of_owner_link() => (Decision::OwnerLinkMade, None),
        Change::Ticket { purpose, .. } => match purpose {
            TicketPurpose::Invite { .. } => (Decision::Invited, None),
            TicketPurpose::Password { uid } => about(uid, Decision::PasswordCodeMade),
            TicketPurpose::Device { .. } => return None,
        },
        Change::Name { uid, name } => about(
            uid,
            Decision::Named {
                name: name.to_string(),
            },
        ),
        Change::App {
            uid, token: None, ..
        } => about(uid, Decision::AppTokenRevoked),
        Change::App { uid, read, .. } => about(uid, Decision::AppTokenMade { reads: *read }),
        Change::RoomRole { uid, role, .. } => about(uid, Decision::RoleSet { role: *role }),
        Change::RoomClosed { room } => (Decision::RoomClosed { room: named(room) }, None),
        Change::MessageDeleted { id, .. } => about(&id.uid(), Decision::MessageDeleted),
        Change::Muted { uid, until, room } => {
            let room = room.as_ref().map(named);
            let room = room.filter(|room| !room.starts_with(PRIVATE_PREFIX));
            match until.0 {
                0 => about(uid, Decision::Unmuted { room }),
                _ => about(uid, Decision::Muted { room }),
            }
        }
        Change::TicketRevoked { .. } => (Decision::CodeRevoked, None),
        Change::Retention {
            room,
            days,
            at_once,
        } => {
            let place = match room {
                None => "the chat".to_owned(),
                Some(room) if room.is_of_private_room() => "the room".to_owned(),
                Some(room) => named(room),
            };
            let days = *days;
            let at_once = *at_once;
            (
                Decision::RetentionSet {
                    place,
                    days,
                    at_once,
                },
                None,
            )
        }
        Change::Forward { name, to } => {
            let name = name.to_string();
            let room = to.as_ref().map(|to| named(&to.room));
            (Decision::OutgoingWebhookSet { name, room }, None)
        }
        Change::Password { .. }
        | Change::Imported { .. }
        | Change::PasswordUndone { .. }
        | Change::TicketUsed { .. }
        | Change::DeviceSignedOut { .. }
        | Change::OtherDevicesSignedOut { .. }
        | Change::Successor { .. }
        | Change::Unknown(_) => return None,
    })
}

fn describe_room_access(
    shared: &Shared,
    fact: &Fact,
    change: &ExtensionChange,
) -> Option<(Decision, Option<Uid>)> {
    let named = |room: &RoomName| {
        if shared.access().is_private(room) {
            "the room".to_owned()
        } else {
            shared.accounts.look(|accounts| {
                accounts
                    .room_names
                    .name_at(room, Ts(fact.ts.0 - 1))
                    .to_string()
            })
        }
    };
    Some(match change.clone() {
        ExtensionChange::RoomRenamed {
            room,
            name,
            private,
        } => {
            let from = (!private).then(|| named(&room));
            (
                Decision::RoomRenamed {
                    from,
                    to: name.to_string(),
                },
                None,
            )
        }
        ExtensionChange::RoomArchived { room, on } => (
            Decision::RoomArchived {
                room: named(&room),
                on,
            },
            None,
        ),
        ExtensionChange::AppRoom { uid, room, on, .. } => (
            Decision::AppRoomSet {
                room: named(&room),
                on,
            },
            Some(uid),
        ),
        // The removal at the end date repeats the decision.
        ExtensionChange::External {
            until: Some(until), ..
        } if until <= fact.ts => return None,
        ExtensionChange::External { uid, on, until } => {
            let until = until.map(|time| time.format(&TimeZone::UTC, "%Y-%m-%d %H:%M UTC"));
            (Decision::ExternalSet { on, until }, Some(uid))
        }
        // A full member has no list of rooms, and its end is no news.
        ExtensionChange::ExternalRoom { .. } if fact.changes.iter().any(makes_full_member) => {
            return None;
        }
        ExtensionChange::ExternalRoom { uid, room, on } => (
            Decision::ExternalRoomSet {
                room: named(&room),
                on,
            },
            Some(uid),
        ),
        ExtensionChange::ExternalInvitation(terms) => {
            let open = terms
                .rooms
                .iter()
                .filter(|room| !shared.access().is_private(room));
            (
                Decision::InvitedExternal {
                    rooms: open.map(named).collect(),
                },
                None,
            )
        }
        _ => return None,
    })
}

fn makes_full_member(change: &Change) -> bool {
    matches!(
        change.extension(),
        Some(ExtensionChange::External { on: false, .. })
    )
}

fn describe_extension(
    change: ExtensionChange,
    name_of: impl Fn(&Uid) -> String,
    named: impl Fn(&RoomName) -> String,
) -> Option<(Decision, Option<Uid>)> {
    match change {
        ExtensionChange::Erased { uid } => Some((Decision::Erased, Some(uid))),
        ExtensionChange::Unpinned { uid, .. } => Some((Decision::Unpinned, Some(uid))),
        ExtensionChange::ImportUndone(undone) => {
            let is_first = undone.people.is_empty() && undone.rooms.is_empty();
            let run = undone.log.import_id().filter(|_| is_first)?.to_string();
            Some((Decision::ImportUndone { run }, None))
        }
        ExtensionChange::TeamExported {} => Some((Decision::TeamExported, None)),
        ExtensionChange::Restored(restore) => Some((restored(restore.backup_at), None)),
        ExtensionChange::ImportFinished { log } => {
            let run = log.import_id()?.to_owned();
            Some((Decision::ImportFinished { run }, None))
        }
        ExtensionChange::ClaimUndone { uid, owner } => {
            let person = name_of(&uid);
            let owner = name_of(&owner);
            Some((Decision::ClaimUndone { person, owner }, None))
        }
        ExtensionChange::SignOn(sign_on) if sign_on.links => Some((
            Decision::SignOnLinked {
                issuer: sign_on.issuer,
            },
            Some(sign_on.uid),
        )),
        ExtensionChange::SignOnUnlinked { uid } => Some((Decision::SignOnUnlinked, Some(uid))),
        ExtensionChange::TeamStarted { name } => Some((Decision::TeamStarted { name }, None)),
        ExtensionChange::Team { name, rooms, .. } if name.is_some() || rooms.is_some() => {
            let first = std::iter::once(FIRST_ROOM.to_owned());
            let rooms = rooms.map(|rooms| first.chain(rooms.iter().map(&named)).collect());
            Some((Decision::TeamSet { name, rooms }, None))
        }
        ExtensionChange::SecondFactor { uid, .. } => Some((Decision::SecondFactorAdded, Some(uid))),
        ExtensionChange::SecondFactorRemoved { uid } => {
            Some((Decision::SecondFactorReset, Some(uid)))
        }
        ExtensionChange::OfflineCopies { on } => Some((Decision::OfflineCopies { on }, None)),
        ExtensionChange::SecondFactorRequired { on } => {
            Some((Decision::SecondFactorRequired { on }, None))
        }
        ExtensionChange::VersionRequired(required) => {
            let version = required.version.to_string();
            Some((Decision::VersionRequired { version }, None))
        }
        ExtensionChange::SignedOutByAdministrator { uid } => Some((Decision::SignedOut, Some(uid))),
        ExtensionChange::SecretsRetired {} => Some((Decision::EverybodySignedOut, None)),
        ExtensionChange::Group { .. }
        | ExtensionChange::Schedule(_)
        | ExtensionChange::HeartbeatExpected { .. } => on_call::describe(change, name_of),
        ExtensionChange::GroupPaged { .. }
        | ExtensionChange::SignOn(_)
        | ExtensionChange::ImportedProfile(_)
        | ExtensionChange::ImportedRoom(_)
        | ExtensionChange::RoomRenamed { .. }
        | ExtensionChange::RoomArchived { .. }
        | ExtensionChange::External { .. }
        | ExtensionChange::ExternalRoom { .. }
        | ExtensionChange::ExternalInvitation(_)
        | ExtensionChange::AppRoom { .. }
        | ExtensionChange::RoomCreated { .. }
        | ExtensionChange::Urgent { .. }
        | ExtensionChange::UrgentResolved { .. }
        | ExtensionChange::TargetConfirmed { .. }
        | ExtensionChange::CallSettings { .. }
        | ExtensionChange::Picture { .. }
        | ExtensionChange::SignOnLimitKept { .. }
        | ExtensionChange::FormerNameKept { .. }
        | ExtensionChange::CodeNotMailed { .. }
        | ExtensionChange::MadeWithSecret { .. }
        | ExtensionChange::SecretReplaced { .. }
        | ExtensionChange::SecondFactorUsed { .. }
        | ExtensionChange::Lapsed { .. }
        | ExtensionChange::Team { .. }
        | ExtensionChange::TeamInvitation { .. }
        | ExtensionChange::Profile { .. }
        | ExtensionChange::TrialStarted {}
        | ExtensionChange::BeganLocally {}
        | ExtensionChange::NotifySettings { .. }
        | ExtensionChange::NotifyTarget { .. }
        | ExtensionChange::SshKey { .. }
        | ExtensionChange::SignOnBarred { .. }
        | ExtensionChange::PushKey(_) => None,
    }
}

fn restored(backup_at: Ts) -> Decision {
    let backup = backup_at.format(&TimeZone::UTC, "%Y-%m-%d %H:%M UTC");
    Decision::Restored { backup }
}
