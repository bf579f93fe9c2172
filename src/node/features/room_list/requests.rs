//! The requests `rooms`, `list_rooms`, `browse_rooms` and `archived_rooms`.

use std::cmp::Reverse;

use chat_protocol::limits::{SERVER_LINE_BYTES_MAX, UNREAD_MAX};
use chat_protocol::requests::RoomCounts;
use chat_protocol::server::{RoomInfo, RoomList};
use chat_protocol::{FIRST_ROOM, RoomKey, RoomName, Ts, answer, request};

use super::selection::{self, Selection, Wanted};
use crate::features::mentions::MessageFilter;
use crate::features::unread::{Counter, with_counter};
use crate::handler::pagination::{self, Page};
use crate::handler::{Actor, RequestContext, RequestError};
use crate::shared::Shared;
use crate::store::{Reader, RoomSummary, StoreError};

/// The list of rooms counts the unread messages of this many rooms, those with the newest messages. Beyond them, it counts
/// only in the rooms that concern the user, because simple clients ask for the list again and again.
const COUNTED_ROOMS_MAX: usize = 200;

/// Maximum bytes of the rooms in the answer to `rooms`. The rest of the line is for the frame's other fields.
const LIST_BYTES_MAX: usize = SERVER_LINE_BYTES_MAX - 1024;

/// A room in the user's list of rooms.
struct ListedRoom {
    room: RoomSummary,
    unread: u32,
    is_visited: bool,
    is_own: bool,
}

/// Answers `rooms`, with as many rooms as fit into one line.
pub(super) async fn rooms(
    context: &RequestContext,
    _: request::Rooms,
) -> Result<answer::Rooms, RequestError> {
    let rooms = truncate_to_line(describe(context, Wanted::All, None).await?.0);
    Ok(RoomList { rooms })
}

/// Answers `list_rooms`.
pub(super) async fn list(
    context: &RequestContext,
    request::ListRooms { after }: request::ListRooms,
) -> Result<answer::RoomsPage, RequestError> {
    let (rooms, end) = describe(context, Wanted::After(after.clone()), None).await?;
    Ok(page(rooms, after, end))
}

/// Answers `browse_rooms`.
pub(super) async fn browse(
    context: &RequestContext,
    asked: request::BrowseRooms,
) -> Result<answer::RoomsPage, RequestError> {
    let watchers = &context.shared.watchers;
    let uid = &context.user.uid;
    let prefix = asked.prefix.map(|prefix| prefix.to_lowercase());
    let wanted = match &prefix {
        Some(prefix) => Wanted::Prefix(prefix.clone()),
        None if asked.bounded == Some(true) => Wanted::Bounded,
        None => Wanted::After(asked.after.clone()),
    };
    let is_whole = matches!(wanted, Wanted::After(_));
    // This comes before the read, so that no change falls between the two.
    if asked.counts == RoomCounts::None && prefix.is_none() {
        watchers.await_room_change(uid, is_whole);
    }
    let (mut rooms, end) = describe(context, wanted, Some(asked.counts)).await?;
    if is_whole {
        return Ok(page(rooms, asked.after, end));
    }

    if let Some(prefix) = &prefix {
        rooms.retain(|info| info.room.trim_start_matches('&').starts_with(prefix));
    }
    Ok(answer::RoomsPage {
        partial: end.map(|_| true),
        ..page(rooms, asked.after, None)
    })
}

fn page(rooms: Vec<RoomInfo>, after: Option<String>, end: Option<String>) -> answer::RoomsPage {
    let Page { items, next } =
        pagination::page(rooms, after, |info| &info.room).ending_at(end, |info| &info.room);
    answer::RoomsPage {
        rooms: items,
        next,
        partial: None,
    }
}

/// Answers `archived_rooms`. Without a user, lists the open ones.
pub(super) async fn archived(
    shared: &Shared,
    actor: &Actor,
    request::ArchivedRooms { after }: request::ArchivedRooms,
) -> Result<answer::RoomsPage, RequestError> {
    let uid = actor.uid();
    let names = shared
        .accounts
        .read(|accounts| Vec::from_iter(accounts.room_names.archived().cloned()));
    let read = move |reader: &Reader| {
        let all = names
            .into_iter()
            .map(|name| reader.room_summary(&RoomKey::Room(name), || true));
        all.filter_map(Result::transpose).collect()
    };
    let all: Vec<RoomSummary> = shared.store.read(read).await?;
    let info = |summary: RoomSummary| {
        let name = room_name(&summary.room).filter(|name| shared.access().is_archived(name))?;
        let room = match uid {
            Some(uid) => shared.access().visible_channel(name, uid)?.room_label()?,
            None => (!shared.access().is_private(name))
                .then(|| shared.access().open_name(name).to_string())?,
        };
        Some(RoomInfo {
            room,
            private: shared.access().is_private(name),
            topic: summary.topic,
            last: summary.last,
            total: 0,
            joined: false,
            unread: 0,
            visited: false,
            own: false,
            user: None,
        })
    };
    let rooms = all.into_iter().filter_map(info).collect();
    Ok(page(rooms, after, None))
}

/// Returns the [selected](Selection) rooms and the user's direct conversations, and where the selection ends.
async fn describe(
    context: &RequestContext,
    wanted: Wanted,
    counts: Option<RoomCounts>,
) -> Result<(Vec<RoomInfo>, Option<String>), RequestError> {
    let list = move |counter: &Counter<'_>| {
        let Selection { rooms, end } = selection::select(counter, &wanted)?;
        let mut rooms = listed_rooms(counter, rooms, counts)?;
        for room in counter.direct_conversations()? {
            rooms.push(listed_conversation(counter, room, counts)?);
        }
        Ok((rooms, end))
    };
    let ((mut found, end), _) = with_counter(context, MessageFilter::of(context), list).await?;
    // Somebody may have taken the user out of a private room while the store read the list.
    let user = &context.user;
    found.retain(|listed| {
        context
            .shared
            .access()
            .may_see(&listed.room.room, &user.uid)
    });
    let people = context.shared.lock_people();
    let info = |ListedRoom {
                    room,
                    unread,
                    is_visited,
                    is_own,
                }| RoomInfo {
        total: online_count(&people, &room.room),
        joined: room_name(&room.room).is_none_or(|name| user.is_in(name)),
        room: context.joined_name(&room.room).unwrap_or_else(|| {
            context
                .shared
                .access()
                .room_label_with(&people, &room.room, &user.uid)
        }),
        topic: room.topic,
        private: room_name(&room.room).is_none_or(|name| context.shared.access().is_private(name)),
        last: room.last,
        unread,
        visited: is_visited,
        own: is_own,
        user: people.former_name(&room.room, &user.uid),
    };
    Ok((found.into_iter().map(info).collect(), end))
}

/// Gives each room its number of unread messages.
fn listed_rooms(
    counter: &Counter<'_>,
    mut rooms: Vec<RoomSummary>,
    counts: Option<RoomCounts>,
) -> Result<Vec<ListedRoom>, StoreError> {
    let reader = counter.reader;
    let shared = counter.shared;
    let uid = counter.uid;
    rooms.sort_by_key(|room| Reverse(room.last));
    let listed = rooms.into_iter().enumerate().map(|(rank, room)| {
        if counts == Some(RoomCounts::None) {
            return Ok(ListedRoom {
                room,
                unread: 0,
                is_visited: false,
                is_own: false,
            });
        }
        let (marker, own) = reader.read_marker_and_own_room(uid, &room.room)?;
        let name = room_name(&room.room);
        let is_visited = own.has_joined(&marker);
        let is_own = own.is_on() && name.is_some_and(|name| name.as_str() != FIRST_ROOM);
        let unread = if is_own || name.is_some_and(|name| shared.access().is_private(name)) {
            counter.count_after_marker(room.room.clone())?
        } else if (counts.is_none() && rank < COUNTED_ROOMS_MAX)
            || is_visited
            || name.is_some_and(|name| counter.joined.contains(name))
        {
            reader.unread_after_marker(&room.room, uid, &marker, counter.logs, UNREAD_MAX)?
        } else {
            0
        };
        Ok(ListedRoom {
            is_own,
            room,
            unread,
            is_visited,
        })
    });
    listed.collect()
}

fn listed_conversation(
    counter: &Counter<'_>,
    room: RoomKey,
    counts: Option<RoomCounts>,
) -> Result<ListedRoom, StoreError> {
    let mut unread = 0;
    let mut last = Ts(0);
    if counts == Some(RoomCounts::None) {
        let stored_rooms = counter
            .shared
            .lock_people()
            .stored_rooms(&room, counter.uid);
        for stored in stored_rooms {
            last = last.max(counter.reader.newest_time(&stored)?);
        }
    } else {
        let counted = counter.count(room.clone())?;
        unread = counted.count;
        last = counted.last;
    }
    let topic = String::new();
    Ok(ListedRoom {
        room: RoomSummary { room, topic, last },
        unread,
        is_visited: true,
        is_own: false,
    })
}

/// Returns as many rooms as fit into one line of the protocol, sorted by name. Prefers the rooms that the session has
/// joined, then the rooms with the latest messages.
fn truncate_to_line(mut rooms: Vec<RoomInfo>) -> Vec<RoomInfo> {
    rooms.sort_by_key(|room| (!room.joined, Reverse(room.last)));
    rooms.truncate(pagination::fitting(&rooms, LIST_BYTES_MAX));
    rooms.sort_by(|one, other| one.room.cmp(&other.room));
    rooms
}

pub(super) fn room_name(room: &RoomKey) -> Option<&RoomName> {
    match room {
        RoomKey::Room(name) => Some(name),
        RoomKey::Direct(..) => None,
    }
}

/// Returns the number of online users in the room. For a direct conversation, returns how many of its two users are
/// online.
pub(super) fn online_count(people: &crate::online::people::People, room: &RoomKey) -> u32 {
    match room {
        RoomKey::Room(name) => people.presence.total(name),
        RoomKey::Direct(one, other) => {
            let here = |uid| u32::from(people.presence.is_here(uid));
            if one == other {
                here(one)
            } else {
                here(one) + here(other)
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use chat_protocol::ServerFrame;

    use super::*;

    #[test]
    fn a_long_room_list_is_shortened_to_joined_and_recent_rooms() {
        let room = |n: i64| RoomInfo {
            room: format!("room-{n:06}"),
            topic: "\u{1f44d}".repeat(20),
            total: 1_000_000,
            private: false,
            joined: n < 5,
            last: Ts(1_763_800_000_000_000 + n),
            unread: 1_000,
            visited: false,
            own: false,
            user: None,
        };
        let rooms = truncate_to_line((0..10_000).map(room).collect());
        assert!(rooms.len() < 10_000);
        let names: Vec<&str> = rooms.iter().map(|room| room.room.as_str()).collect();
        assert_eq!(
            names[..5],
            [
                "room-000000",
                "room-000001",
                "room-000002",
                "room-000003",
                "room-000004"
            ]
        );
        assert_eq!(names.last(), Some(&"room-009999"));
        assert!(names.is_sorted());
        let frame = ServerFrame::Rooms(RoomList { rooms });
        assert!(frame.encode().len() <= SERVER_LINE_BYTES_MAX);
    }
}
