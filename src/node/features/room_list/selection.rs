//! Chooses the rooms of one answer, without a look at all others.

use std::collections::BTreeSet;
use std::ops::Bound;

use chat_protocol::requests::on_demand::{MATCHES_MAX, PARTIAL_LIST_MAX, WHOLE_LIST_MAX};
use chat_protocol::{FIRST_ROOM, RoomKey, RoomName};

use super::requests::{online_count, room_name};
use crate::features::unread::Counter;
use crate::handler::pagination::PAGE_ITEMS_MAX;
use crate::store::{RoomSummary, StoreError};

pub(super) enum Wanted {
    All,
    After(Option<String>),
    Bounded,
    Prefix(String),
}

pub(super) struct Selection {
    /// It may have more rooms than were wanted.
    pub rooms: Vec<RoomSummary>,
    /// Some rooms after this name are missing.
    pub end: Option<String>,
}

pub(super) fn select(counter: &Counter<'_>, wanted: &Wanted) -> Result<Selection, StoreError> {
    let (start, prefix, mut limit) = match wanted {
        Wanted::All => (Bound::Unbounded, "", usize::MAX - 1),
        Wanted::After(after) => (
            after.clone().map_or(Bound::Unbounded, Bound::Excluded),
            "",
            PAGE_ITEMS_MAX,
        ),
        Wanted::Bounded if is_surely_partial(counter)? => (Bound::Unbounded, "", PARTIAL_LIST_MAX),
        Wanted::Bounded => (Bound::Unbounded, "", WHOLE_LIST_MAX),
        Wanted::Prefix(prefix) => (
            Bound::Included(prefix.clone()),
            prefix.as_str(),
            MATCHES_MAX,
        ),
    };
    let mut rooms = in_order(counter, start, prefix, limit + 1)?;
    let mut others = out_of_order(counter);
    let mut end = None;
    if rooms.len() > limit {
        if matches!(wanted, Wanted::Bounded) {
            limit = PARTIAL_LIST_MAX;
            let own = counter
                .joined
                .iter()
                .cloned()
                .chain(RoomName::parse(FIRST_ROOM));
            others.extend(
                own.map(RoomKey::Room)
                    .chain(counter.reader.visited_rooms(counter.uid)?),
            );
        }
        rooms.truncate(limit);
        end = rooms.last().map(|summary| summary.room.to_string());
    }
    for listed in &rooms {
        others.remove(&listed.room);
    }
    for room in &others {
        rooms.extend(summary(counter, room)?);
    }
    Ok(Selection { rooms, end })
}

/// Returns whether a bounded list has to be partial, without reading the topics and times of the rooms that it leaves out.
/// It does not count the removed rooms, although some of them are listed.
fn is_surely_partial(counter: &Counter<'_>) -> Result<bool, StoreError> {
    let mut names =
        names_in_order(counter, &mut Bound::Unbounded, "", 2 * WHOLE_LIST_MAX)?.unwrap_or_default();
    if names.len() <= WHOLE_LIST_MAX {
        return Ok(false);
    }
    names.retain(|name| is_listed(counter, &RoomKey::Room(name.clone())));
    counter.reader.has_more_rooms_than(WHOLE_LIST_MAX, names)
}

/// Returns the first `limit` open rooms that the user sees under their name in the log.
fn in_order(
    counter: &Counter<'_>,
    mut start: Bound<String>,
    prefix: &str,
    limit: usize,
) -> Result<Vec<RoomSummary>, StoreError> {
    let mut rooms = Vec::new();
    while rooms.len() < limit
        && let Some(names) = names_in_order(counter, &mut start, prefix, limit - rooms.len())?
    {
        for name in names {
            rooms.extend(summary(counter, &RoomKey::Room(name))?);
        }
    }
    Ok(rooms)
}

/// Moves `start` past the next `limit` names of the log, and returns those of open rooms that are not renamed. Returns
/// `None` at the end.
fn names_in_order(
    counter: &Counter<'_>,
    start: &mut Bound<String>,
    prefix: &str,
    limit: usize,
) -> Result<Option<Vec<RoomName>>, StoreError> {
    let shared = counter.shared;
    if shared.access().is_external(counter.uid) {
        return Ok(None);
    }
    let from = start.as_ref().map(String::as_str);
    let mut names = shared.room_index.names(counter.reader, from, limit)?;
    names.retain(|name| name.as_str().starts_with(prefix));
    let Some(last) = names.last() else {
        return Ok(None);
    };
    *start = Bound::Excluded(last.to_string());
    shared.accounts.read(|accounts| {
        names.retain(|name| {
            !accounts.rooms.is_private(name) && accounts.room_names.name_of(name) == name
        })
    });
    Ok(Some(names))
}

/// Returns the user's private rooms, the renamed rooms, and all rooms of an external member.
fn out_of_order(counter: &Counter<'_>) -> BTreeSet<RoomKey> {
    counter.shared.accounts.read(|accounts| {
        let own = accounts
            .rooms
            .rooms_of(counter.uid)
            .chain(accounts.rooms_of_external(counter.uid));
        own.chain(accounts.room_names.renamed())
            .cloned()
            .map(RoomKey::Room)
            .collect()
    })
}

fn is_listed(counter: &Counter<'_>, room: &RoomKey) -> bool {
    let access = counter.shared.access();
    let is_shown = |name| !access.is_shown_elsewhere(name) && !access.is_archived(name);
    room_name(room).is_some_and(is_shown) && access.may_see(room, counter.uid)
}

fn summary(counter: &Counter<'_>, room: &RoomKey) -> Result<Option<RoomSummary>, StoreError> {
    let shared = counter.shared;
    if is_listed(counter, room) {
        counter
            .reader
            .room_summary(room, || online_count(&shared.lock_people(), room) > 0)
    } else {
        Ok(None)
    }
}
