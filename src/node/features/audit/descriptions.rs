//! Turns each kind of change into the decision that the audit log shows.

use chat_protocol::audit::Decision;
use chat_protocol::fact::{Change, Fact, TicketPurpose};
use chat_protocol::names::PRIVATE_PREFIX;
use chat_protocol::time::MINUTE;
use chat_protocol::{FIRST_ROOM, RoomName, Ts, Uid};
use jiff::tz::TimeZone;

use super::on_call;
use crate::shared::Shared;

/// Returns what was decided, and about whom; `None` for the changes that the audit log does not show.
pub(super) fn describe(
    shared: &Shared,
    fact: &Fact,
    change: &Change,
    name_of: impl Fn(&Uid) -> String,
) -> Option<(Decision, Option<Uid>)> {
    let about = |uid: &Uid, decision| (decision, Some(uid.clone()));
    let named = |room: &RoomName| room_name_at(shared, room, fact.ts);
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
        Change::RoomCreated { room } => (Decision::RoomCreated { room: named(room) }, None),
        Change::RoomClosed { room } => (Decision::RoomClosed { room: named(room) }, None),
        Change::MessageDeleted { id, .. } => about(&id.uid(), Decision::MessageDeleted),
        Change::Muted { uid, until, room } => {
            let room = room.as_ref().map(named);
            let room = room.filter(|room| !room.starts_with(PRIVATE_PREFIX));
            match until.0 {
                0 => about(uid, Decision::Unmuted { room }),
                _ => {
                    let minutes = until.since(fact.ts).div_duration_f64(MINUTE).round() as u32;
                    about(uid, Decision::Muted { room, minutes })
                }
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
        Change::Erased { uid } => about(uid, Decision::Erased),
        Change::Unpinned { uid, .. } => about(uid, Decision::Unpinned),
        Change::ImportUndone(undone) => {
            let is_first = undone.people.is_empty() && undone.rooms.is_empty();
            let run = undone.log.import_id().filter(|_| is_first)?.to_string();
            (Decision::ImportUndone { run }, None)
        }
        Change::ImportFinished { log } => {
            let run = log.import_id()?.to_owned();
            (Decision::ImportFinished { run }, None)
        }
        Change::ClaimUndone { uid, owner } => {
            let person = name_of(uid);
            let owner = name_of(owner);
            (Decision::ClaimUndone { person, owner }, None)
        }
        Change::TeamExported {} => (Decision::TeamExported, None),
        Change::Restored(restore) => {
            let backup = utc_text(restore.backup_at);
            (Decision::Restored { backup }, None)
        }
        Change::SignOn(sign_on) if sign_on.links => {
            let issuer = sign_on.issuer.clone();
            about(&sign_on.uid, Decision::SignOnLinked { issuer })
        }
        Change::SignOnUnlinked { uid } => about(uid, Decision::SignOnUnlinked),
        Change::TeamStarted { name } => (Decision::TeamStarted { name: name.clone() }, None),
        Change::Team { name, rooms, .. } if name.is_some() || rooms.is_some() => {
            let name = name.clone();
            let first = std::iter::once(FIRST_ROOM.to_owned());
            let rooms = rooms
                .as_ref()
                .map(|rooms| first.chain(rooms.iter().map(named)).collect());
            (Decision::TeamSet { name, rooms }, None)
        }
        Change::SecondFactor { uid, .. } => about(uid, Decision::SecondFactorAdded),
        Change::SecondFactorRemoved { uid } => about(uid, Decision::SecondFactorReset),
        Change::SecondFactorRequired { on } => (Decision::SecondFactorRequired { on: *on }, None),
        Change::OfflineCopies { on } => (Decision::OfflineCopies { on: *on }, None),
        Change::VersionRequired(required) => {
            let version = required.version.to_string();
            (Decision::VersionRequired { version }, None)
        }
        Change::SignedOutByAdministrator { uid } => about(uid, Decision::SignedOut),
        Change::SecretsRetired {} => (Decision::EverybodySignedOut, None),
        Change::RoomRenamed { .. }
        | Change::RoomArchived { .. }
        | Change::AppRoom { .. }
        | Change::External { .. }
        | Change::ExternalRoom { .. }
        | Change::ExternalInvitation(_) => describe_room_access(shared, fact, change)?,
        Change::Group { .. }
        | Change::Schedule(_)
        | Change::HeartbeatExpected { .. }
        | Change::AppPaused(_) => on_call::describe(change, name_of)?,
        Change::Password { .. }
        | Change::PasswordUndone { .. }
        | Change::FormerNameKept { .. }
        | Change::Successor { .. }
        | Change::TicketUsed { .. }
        | Change::TeamInvitation { .. }
        | Change::DeviceSignedOut { .. }
        | Change::OtherDevicesSignedOut { .. }
        | Change::SshKey { .. }
        | Change::SecondFactorUsed { .. }
        | Change::SignOn(_)
        | Change::SignOnLimitKept { .. }
        | Change::SignOnBarred { .. }
        | Change::Lapsed { .. }
        | Change::Profile { .. }
        | Change::Picture { .. }
        | Change::NotifySettings { .. }
        | Change::CallSettings { .. }
        | Change::NotifyTarget { .. }
        | Change::TargetConfirmed { .. }
        | Change::CalendarLink { .. }
        | Change::CodeNotMailed { .. }
        | Change::GroupPaged { .. }
        | Change::Urgent { .. }
        | Change::UrgentResolved { .. }
        | Change::UrgentDeferred { .. }
        | Change::UrgentReached { .. }
        | Change::UrgentUndelivered { .. }
        | Change::Team { .. }
        | Change::TrialStarted {}
        | Change::BeganLocally {}
        | Change::Imported { .. }
        | Change::ImportedProfile(_)
        | Change::ImportedRoom(_)
        | Change::PushKey(_)
        | Change::MadeWithSecret { .. }
        | Change::SecretReplaced { .. }
        | Change::Unknown(_) => return None,
    })
}

/// These entries call a room by its name before the fact, and never name a private room.
fn describe_room_access(
    shared: &Shared,
    fact: &Fact,
    change: &Change,
) -> Option<(Decision, Option<Uid>)> {
    let named = |room: &RoomName| {
        if shared.access().is_private(room) {
            "the room".to_owned()
        } else {
            room_name_at(shared, room, fact.ts.just_before())
        }
    };
    let makes_full_member = |change: &Change| matches!(change, Change::External { on: false, .. });
    Some(match change.clone() {
        Change::RoomRenamed {
            room,
            name,
            private,
        } => {
            let from = (!private).then(|| named(&room));
            let to = name.to_string();
            (Decision::RoomRenamed { from, to }, None)
        }
        Change::RoomArchived { room, on } => {
            let room = named(&room);
            (Decision::RoomArchived { room, on }, None)
        }
        Change::AppRoom { uid, room, on, .. } => {
            let room = named(&room);
            (Decision::AppRoomSet { room, on }, Some(uid))
        }
        // The removal at the end date repeats the decision.
        Change::External {
            until: Some(until), ..
        } if until <= fact.ts => return None,
        Change::External { uid, on, until } => {
            let until = until.map(utc_text);
            (Decision::ExternalSet { on, until }, Some(uid))
        }
        // A full member has no list of rooms, and its end is no news.
        Change::ExternalRoom { .. } if fact.changes.iter().any(makes_full_member) => return None,
        Change::ExternalRoom { uid, room, on } => {
            let room = named(&room);
            (Decision::ExternalRoomSet { room, on }, Some(uid))
        }
        Change::ExternalInvitation(terms) => {
            let open = terms
                .rooms
                .iter()
                .filter(|room| !shared.access().is_private(room));
            let rooms = open.map(named).collect();
            (Decision::InvitedExternal { rooms }, None)
        }
        _ => return None,
    })
}

fn room_name_at(shared: &Shared, room: &RoomName, time: Ts) -> String {
    shared
        .accounts
        .read(|accounts| accounts.room_names.name_at(room, time).to_string())
}

fn utc_text(time: Ts) -> String {
    time.format(&TimeZone::UTC, "%Y-%m-%d %H:%M UTC")
}
