//! Checks that the chat can have external members, and keeps the members of their open rooms in memory. `room_access` decides
//! with these whom an external member knows, and cannot wait for the store.

pub(super) mod job;
pub(super) mod requests;

use std::collections::{BTreeSet, HashSet};
use std::sync::Arc;

use chat_common::lock::lock;
use chat_protocol::fact::{Change, Fact, RoomRole};
use chat_protocol::{ErrorCode, Refusal, RoomName, Uid};

use super::notices::{announce_persons, announce_persons_to};
use crate::accounts::facts::Accounts;
use crate::features::rooms;
use crate::shared::Shared;
use crate::store::{Reader, StoreError, Writers};

/// Checks that the chat can have external members.
///
/// # Errors
/// `forbidden` in an open chat.
pub(crate) fn check_external_possible(shared: &Shared) -> Result<(), Refusal> {
    if shared.accounts.read(Accounts::access).is_open() {
        let message = "external members need an invite-only chat, because anybody can read an open one: \
                       an owner can make it invite-only in the team's settings";
        return Err(Refusal::new(ErrorCode::Forbidden, message));
    }
    Ok(())
}

/// Returns the change that adds an external member to an open or a private room, or takes them out of it.
pub(crate) fn external_room_change(
    shared: &Shared,
    uid: &Uid,
    room: &RoomName,
    on: bool,
) -> Change {
    let uid = uid.clone();
    let room = room.clone();
    shared.accounts.read(|accounts| {
        let Some(private) = accounts.rooms.get(&room) else {
            return Change::ExternalRoom { uid, room, on };
        };
        let free = || {
            accounts
                .rooms
                .free_label(private.name().unwrap_or(&room), &uid)
        };
        let label = accounts
            .rooms
            .label_of(&room, &uid)
            .cloned()
            .unwrap_or_else(free);
        let role = if on { RoomRole::Member } else { RoomRole::None };
        Change::RoomRole {
            room,
            uid,
            role,
            label,
        }
    })
}

/// Reads the members of the open rooms of one external member again; without `uid`, of all who have access.
pub(crate) async fn read_shared_rooms(
    shared: &Shared,
    uid: Option<&Uid>,
) -> Result<(), StoreError> {
    let rooms: BTreeSet<RoomName> = shared.accounts.read(|accounts| {
        let all = accounts
            .externals()
            .filter(|(member, _)| uid.is_none_or(|uid| uid == *member));
        let present = all.filter(|(member, _)| uid.is_some() || !accounts.is_removed(member));
        present
            .flat_map(|(_, external)| external.rooms.iter().cloned())
            .collect()
    });
    read_partners(shared, uid).await?;
    for room in &rooms {
        let members = rooms::open_room_members(shared, room).await?;
        lock(&shared.shared_rooms.members).insert(room.clone(), HashSet::from_iter(members));
    }
    if uid.is_none() {
        lock(&shared.shared_rooms.members).retain(|room, _| rooms.contains(room));
    }
    Ok(())
}

async fn read_partners(shared: &Shared, only: Option<&Uid>) -> Result<(), StoreError> {
    let externals = shared.accounts.read(|accounts| {
        let all = accounts
            .externals()
            .filter(|(uid, _)| only.map_or(!accounts.is_removed(uid), |only| only == *uid));
        Vec::from_iter(all.map(|(uid, external)| (uid.clone(), external.since)))
    });
    for (uid, since) in externals {
        let was_guest = shared.accounts.read(|accounts| {
            accounts
                .imported
                .profile(&uid)
                .is_some_and(|profile| profile.guest)
        });
        let asked = uid.clone();
        let read = move |reader: &Reader| {
            let mut others = Vec::new();
            for direct in reader.directs(&asked)? {
                // The guest of another chat has had its conversations as a guest.
                if direct.last >= since
                    || (was_guest && reader.writers(&direct.room)? == Writers::Imports)
                {
                    others.extend(direct.room.other_side(&asked).cloned());
                }
            }
            Ok(others)
        };
        let others = shared.store.read(read).await?;
        let partners = shared.accounts.read(|accounts| {
            others
                .iter()
                .flat_map(|other| {
                    [
                        other,
                        accounts.imported.holder(other, accounts.former_users()),
                    ]
                })
                .cloned()
                .collect()
        });
        lock(&shared.shared_rooms.partners).insert(uid, partners);
    }
    Ok(())
}

/// Ends the sessions of the people whose end date has come. It does not touch the disk.
pub(crate) fn apply_end_dates(shared: &Shared) {
    let users = shared.accounts.set_time(shared.now());
    if !users.is_empty() {
        shared.hub.wake_all();
        announce_persons(shared, &users);
    }
}

/// Tells the people whose rooms these facts change, and shows everybody who is external.
pub(crate) fn announce_externals(shared: &Shared, facts: &[Arc<Fact>]) {
    let changes = facts.iter().flat_map(|fact| &fact.changes);
    let users = BTreeSet::from_iter(changes.filter_map(|change| match change {
        Change::External { uid, .. } | Change::ExternalRoom { uid, .. } => Some(uid.clone()),
        _ => None,
    }));
    if users.is_empty() {
        return;
    }
    // Their sessions and those of their apps leave the rooms that they have lost.
    shared.hub.wake_all();
    shared.show_rooms_changed(&users);
    for uid in &users {
        shared.show_unread_changed(uid, None);
    }
    announce_persons_to(shared, &users, shared.watchers.all());
}
