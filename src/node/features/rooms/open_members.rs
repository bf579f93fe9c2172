//! The members of an open room: the people with a password who have joined it. A guest is in a room only while online.

use std::ops::Bound;

use chat_protocol::register::Register;
use chat_protocol::{FIRST_ROOM, RoomKey, RoomName, Uid};

use crate::shared::Shared;
use crate::store::{Reader, StoreError};

pub(crate) async fn open_room_members(
    shared: &Shared,
    room: &RoomName,
) -> Result<Vec<Uid>, StoreError> {
    let mut members = full_members_of(shared, room, String::new(), usize::MAX).await?;
    members.extend(external_members_of(shared, room));
    members.sort();
    Ok(members)
}

/// An external member can read the room until somebody takes them out.
pub(super) fn external_members_of(shared: &Shared, room: &RoomName) -> Vec<Uid> {
    shared.accounts.read(|accounts| {
        let all = accounts.externals().map(|(uid, _)| uid);
        all.filter(|uid| accounts.is_member(uid) && accounts.may_see(room, uid))
            .cloned()
            .collect()
    })
}

/// Returns the first `limit` members after this id who are not external, in the order of their ids.
pub(super) async fn full_members_of(
    shared: &Shared,
    room: &RoomName,
    after: String,
    limit: usize,
) -> Result<Vec<Uid>, StoreError> {
    let node = shared.to_arc().ok_or(StoreError::Closed)?;
    let key = RoomKey::Room(room.clone());
    let is_everybodys = room.as_str() == FIRST_ROOM;
    let read = move |reader: &Reader| {
        if is_everybodys {
            all_who_stay(&node, reader, &key, &after, limit)
        } else {
            all_who_joined(&node, reader, &key, &after, limit)
        }
    };
    shared.store.read(read).await
}

fn all_who_joined(
    shared: &Shared,
    reader: &Reader,
    room: &RoomKey,
    after: &str,
    limit: usize,
) -> Result<Vec<Uid>, StoreError> {
    let is_full_member = |uid: &Uid| {
        shared
            .accounts
            .read(|accounts| accounts.is_member(uid) && !accounts.is_external(uid))
    };
    let mut members = Vec::new();
    reader.visit_visitors(room, after, |uid, own| {
        members.extend(
            Uid::parse(uid)
                .ok()
                .filter(|uid| !own.is_off_again() && is_full_member(uid)),
        );
        members.len() < limit
    })?;
    Ok(members)
}

fn all_who_stay(
    shared: &Shared,
    reader: &Reader,
    room: &RoomKey,
    after: &str,
    limit: usize,
) -> Result<Vec<Uid>, StoreError> {
    let mut start = Uid::parse(after).map_or(Bound::Unbounded, Bound::Excluded);
    let mut members = Vec::new();
    loop {
        let next = shared.accounts.read(|accounts| {
            let full = accounts
                .members_from(start)
                .filter(|uid| uid.as_str() > after && !accounts.is_external(uid));
            Vec::from_iter(full.take(limit - members.len()).cloned())
        });
        let Some(last) = next.last() else {
            return Ok(members);
        };
        start = Bound::Excluded(last.clone());
        for uid in next {
            if !reader
                .register(&Register::own_room(uid.clone(), room.clone()))?
                .is_off_again()
            {
                members.push(uid);
            }
        }
    }
}
