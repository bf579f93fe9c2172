//! Chooses the room of each open channel, and finds the other rooms in which the chat has some of its messages.

use std::collections::{BTreeMap, HashMap, HashSet};

use chat_protocol::control::{FoundRoom, OtherRoom, answer, request};
use chat_protocol::fact::imports::ImportedAccess;
use chat_protocol::{RoomKey, RoomName, Ts};

use super::history::ImportedHistory;
use crate::host::{ImportError, Node, failure};

/// Maximum channels or rooms in one request.
const ROOMS_MAX: usize = 1000;

/// For each channel, by its room in the history, the rooms of the chat that have some of its messages.
pub(super) type Shares = HashMap<RoomName, BTreeMap<RoomName, Share>>;

#[derive(Default)]
pub(super) struct Share {
    pub messages: usize,
    pub newest: Ts,
}

/// Lets each open channel go on in its room, whatever either is called now. A new one goes where its name leads, unless
/// another channel of these files is there.
pub(super) async fn place_channels(
    history: &mut ImportedHistory,
    shares: &Shares,
    node: &mut impl Node,
) -> Result<(), ImportError> {
    let mut channels = history.channels.clone();
    let listings = history.listings.iter();
    for listing in listings.filter(|listing| listing.access == ImportedAccess::Open) {
        channels
            .entry(listing.id.clone())
            .or_insert_with(|| listing.name.clone());
    }
    let channels = Vec::from_iter(channels);
    let mut found = find_rooms(&channels, node).await?;
    for found in &found {
        let room = found.earlier.as_ref().unwrap_or(&found.named).clone();
        history.shown_names.insert(room, found.shown.clone());
    }
    let share_of = |(id, _): &(String, RoomName)| shares.get(history.channels.get(id)?);
    let own_shares = Vec::from_iter(channels.iter().map(share_of));
    let used = used_rooms(shares, node).await?;
    let kept = recognize(&mut found, &own_shares, &used);
    let mut taken = kept.clone();
    taken.extend(found.iter().map(|room| room.named.clone()));
    let mut by_id = HashMap::new();
    let mut by_name = HashMap::new();
    for ((id, name), FoundRoom { earlier, named, .. }) in channels.into_iter().zip(found) {
        let mut room = earlier.clone().unwrap_or(named);
        if earlier.is_none() && kept.contains(&room) {
            for number in 2.. {
                let found = find_rooms(&[(id.clone(), name.numbered(number))], node).await?;
                room = found
                    .into_iter()
                    .next()
                    .ok_or_else(|| failure("the node has named no room for a channel"))?
                    .named;
                if taken.insert(room.clone()) {
                    break;
                }
            }
        }
        if history.channels.contains_key(&id) {
            by_name.insert(RoomKey::Room(name), RoomKey::Room(room.clone()));
        }
        by_id.insert(id, room);
    }
    for room in &mut history.rooms {
        *room = by_name.get(room).unwrap_or(room).clone();
    }
    let placed: HashSet<&RoomName> = by_id.values().collect();
    for listing in &mut history.listings {
        let own = history.channels.get(&listing.id);
        let own = own.or((listing.access != ImportedAccess::Open).then_some(&listing.room));
        let others = own.and_then(|room| shares.get(room)).into_iter().flatten();
        listing.room = by_id.get(&listing.id).unwrap_or(&listing.room).clone();
        let others = others.filter(|(room, _)| **room != listing.room);
        let others = others.map(|(room, share)| OtherRoom {
            room: room.clone(),
            messages: share.messages,
            has_other_channel: placed.contains(room),
        });
        listing.other_rooms = others.collect();
    }
    Ok(())
}

/// Lets a private channel go on in the room into which it was imported as an open one. The node then makes that room private.
pub(super) async fn place_closed_channels(
    history: &mut ImportedHistory,
    node: &mut impl Node,
) -> Result<(), ImportError> {
    let private = history
        .listings
        .iter_mut()
        .filter(|listing| listing.access == ImportedAccess::Private);
    let mut listings = Vec::from_iter(private.filter_map(|listing| {
        Some((
            history.private_channels.get(&listing.room)?.clone(),
            listing,
        ))
    }));
    let mut moved = HashMap::new();
    for batch in listings.chunks_mut(ROOMS_MAX) {
        let channels = batch
            .iter()
            .map(|(id, listing)| (id.clone(), listing.as_of))
            .collect();
        let answer::ClosableRooms { rooms } =
            node.control(request::ClosableRooms { channels }).await?;
        for ((id, listing), room) in batch.iter_mut().zip(rooms) {
            if let Some(room) = room {
                listing.id = id.to_string();
                moved.insert(std::mem::replace(&mut listing.room, room.clone()), room);
            }
        }
    }
    for room in &mut history.rooms {
        if let RoomKey::Room(name) = room
            && let Some(earlier) = moved.get(name)
        {
            name.clone_from(earlier);
        }
    }
    for person in &mut history.people {
        person.rooms.retain(|(room, _)| !moved.contains_key(room));
    }
    Ok(())
}

/// Versions up to 0.3.0 recorded no ids, so this gives such a channel one of the rooms that have its messages: at best one
/// that people use, then the one of its name, then the one with its newest message. Returns the rooms that have a channel.
fn recognize(
    found: &mut [FoundRoom],
    shares: &[Option<&BTreeMap<RoomName, Share>>],
    used: &HashSet<RoomName>,
) -> HashSet<RoomName> {
    let mut kept: HashSet<RoomName> = found
        .iter()
        .filter_map(|room| room.earlier.clone())
        .collect();
    let unrecorded = found.iter_mut().zip(shares);
    let unrecorded = unrecorded.filter_map(|(found, shares)| Some((found, (*shares)?)));
    let unrecorded = Vec::from_iter(unrecorded.filter(|(found, _)| found.earlier.is_none()));
    // A room with messages of two channels belongs to the one that has its name now.
    let at_home = unrecorded
        .iter()
        .filter(|(found, shares)| shares.contains_key(&found.named));
    let homes: HashSet<RoomName> = at_home.map(|(found, _)| found.named.clone()).collect();
    for (found, shares) in unrecorded {
        let is_free = |room: &RoomName| {
            !room.is_of_private_room()
                && (*room == found.named || !(kept.contains(room) || homes.contains(room)))
        };
        let free = shares.iter().filter(|(room, _)| is_free(room));
        let best = free
            .max_by_key(|(room, share)| (used.contains(room), **room == found.named, share.newest));
        found.earlier = best.map(|(room, _)| room.clone());
        kept.extend(found.earlier.clone());
    }
    kept
}

async fn find_rooms(
    channels: &[(String, RoomName)],
    node: &mut impl Node,
) -> Result<Vec<FoundRoom>, ImportError> {
    let mut found = Vec::new();
    for channels in channels.chunks(ROOMS_MAX).map(<[_]>::to_vec) {
        found.extend(node.control(request::FindRooms { channels }).await?.rooms);
    }
    Ok(found)
}

/// Returns the rooms that people use, of the channels that are in several.
async fn used_rooms(
    shares: &Shares,
    node: &mut impl Node,
) -> Result<HashSet<RoomName>, ImportError> {
    let split = shares.values().filter(|rooms| rooms.len() > 1);
    let asked = Vec::from_iter(split.flat_map(BTreeMap::keys).cloned());
    let mut used = HashSet::new();
    for rooms in asked.chunks(ROOMS_MAX).map(<[_]>::to_vec) {
        used.extend(node.control(request::UsedRooms { rooms }).await?.rooms);
    }
    Ok(used)
}
