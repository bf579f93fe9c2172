//! Puts a holder's channels and recent conversations into their list of rooms, and takes out those that they have left in
//! the other chat. A room that the user has joined or left here stays as it is.

use std::cmp::Reverse;
use std::collections::HashSet;

use chat_protocol::fact::imports::ImportedAccess;
use chat_protocol::limits::SESSION_ROOMS_MAX;
use chat_protocol::register::{Register, Switch};
use chat_protocol::soft::SoftRow;
use chat_protocol::{FIRST_ROOM, Refusal, RoomKey, RoomName, RoomRef, Ts, Uid};

use super::access::{Holder, Lists, Outcome};
use crate::features::rooms;
use crate::shared::Shared;
use crate::store::{Reader, StoreError};

/// An import fills a list up to this many rooms, so that the user can still open others.
const ROOMS_MAX: usize = SESSION_ROOMS_MAX - 30;

/// So many of the newest conversations are open. The others open when somebody writes there or asks for them.
const CONVERSATIONS_OPEN: usize = 15;

/// A user's state in one room.
struct Entry {
    room: RoomName,
    /// `None` if no import lists the user there.
    access: Option<ImportedAccess>,
    own: Switch,
    /// Whether only imports have changed `own`.
    is_by_import: bool,
    /// A time that is later than all messages of the room.
    end: Ts,
}

pub(super) async fn add_to_rooms(
    shared: &Shared,
    lists: &Lists,
    holder: &Holder,
) -> Result<Outcome, Refusal> {
    let uid = &holder.uid;
    let mut outcome = Outcome::default();
    let (mut entries, mut count) = read_entries(shared, lists, holder).await?;
    entries.sort_by_key(|entry| (entry.access.is_some(), Reverse(entry.end)));
    let mut rows = Vec::new();
    let mut changed = Vec::new();
    let mut conversations = 0;
    let mut left_out = 0;
    for entry in &entries {
        let is_conversation = entry.access == Some(ImportedAccess::Conversation);
        conversations += usize::from(is_conversation);
        if !entry.is_by_import || entry.own.is_on() == entry.access.is_some() {
            continue;
        }
        let is_due =
            entry.access.is_some() && !(is_conversation && conversations > CONVERSATIONS_OPEN);
        let on = is_due && count < ROOMS_MAX;
        left_out += usize::from(is_due && !on && !is_conversation);
        // A private room is in the list unless it is turned off.
        let is_on = entry.own.is_on()
            || (entry.own.was_never_on() && shared.access().is_private(&entry.room));
        if on || is_on {
            count = if on {
                count + 1
            } else {
                count - usize::from(entry.own.is_on())
            };
            rows.extend(entry.rows(uid, on));
            changed.push((&entry.room, on));
        }
        // The loss of an external member's room is listed already.
        if entry.access.is_none() && !shared.access().is_external(uid) {
            let name = shared.named_user(uid).name;
            let room = shared.access().open_name(&entry.room);
            outcome.removals.push(format!("{name} from {room}"));
        }
    }
    if left_out > 0 {
        let name = shared.named_user(uid).name;
        outcome.notes.push(format!(
            "{name} is in too many channels for a list of rooms, and has to join the {left_out} quietest by hand"
        ));
    }
    if !lists.dry_run && !rows.is_empty() {
        shared.store_rows(rows).await?;
        for (room, on) in changed {
            rooms::announce_membership(shared, uid, room, on);
            if on {
                rooms::show_joined(shared, uid, room, None);
            }
        }
        shared.show_unread_changed(uid, None);
    }
    Ok(outcome)
}

/// Returns the largest open channel of an unclaimed person. Their first screen shows it, because the lobby is empty.
pub(crate) fn first_channel(shared: &Shared, uid: &Uid) -> Option<RoomRef> {
    let room = shared.accounts.read(|accounts| {
        let all = accounts.imported.rooms().filter(|_| accounts.is_guest(uid));
        let own = all.filter(|listed| {
            let room = &listed.state.room;
            listed.state.access == ImportedAccess::Open
                && listed.members.contains(uid)
                && accounts.may_see(room, uid)
                && !accounts.room_names.is_archived(room)
        });
        Some(
            own.max_by_key(|listed| listed.members.len())?
                .state
                .room
                .clone(),
        )
    })?;
    shared.access().room_ref(&room, uid)
}

/// Returns the rooms in which imports list the user or have listed them, and the number of rooms in the user's list.
async fn read_entries(
    shared: &Shared,
    lists: &Lists,
    holder: &Holder,
) -> Result<(Vec<Entry>, usize), StoreError> {
    let places = shared
        .accounts
        .read(|accounts| lists.places(accounts, holder));
    let listed: HashSet<&RoomName> = places.iter().map(|place| &place.room).collect();
    let uid = holder.uid.clone();
    let visited = shared
        .store
        .read(move |reader| reader.visited_rooms(&uid))
        .await?;
    let of_team = rooms::landing_rooms(shared);
    let lost = visited.into_iter().filter_map(|room| match room {
        RoomKey::Room(room) if !listed.contains(&room) && !shared.access().is_private(&room) => {
            (lists.is_listed_as_open(&room) && !of_team.contains(&room)).then_some((room, None))
        }
        _ => None,
    });
    let usable = places.iter().filter(|place| {
        !shared.access().is_archived(&place.room)
            && shared
                .access()
                .visible_channel(&place.room, &holder.uid)
                .is_some()
    });
    let rooms = usable
        .map(|place| (place.room.clone(), Some(place.access)))
        .chain(lost);
    let rooms = Vec::from_iter(rooms.filter(|(room, _)| room.as_str() != FIRST_ROOM));
    let uid = holder.uid.clone();
    let imported = std::sync::Arc::clone(&lists.imported);
    let read = move |reader: &Reader| {
        let mut entries = Vec::new();
        for (room, access) in rooms {
            let key = RoomKey::Room(room.clone());
            let (marker, own) = reader.read_marker_and_own_room(&uid, &key)?;
            let mut newest = reader.newest_time(&key)?;
            for earlier in imported.earlier_rooms(&room) {
                newest = newest.max(reader.newest_time(&RoomKey::Room(earlier.clone()))?);
            }
            let is_by_import = own == reader.register(&Register::own_room_by_import(&uid, key))?
                && (marker.is_empty() || !own.was_never_on());
            let end = newest.just_after();
            entries.push(Entry {
                room,
                access,
                own,
                is_by_import,
                end,
            });
        }
        Ok((entries, reader.own_room_count(&uid)?))
    };
    shared.store.read(read).await
}

impl Entry {
    fn rows(&self, uid: &Uid, on: bool) -> Vec<SoftRow> {
        let key = RoomKey::Room(self.room.clone());
        let own = self.own.turned(true).turned(on);
        let marks = Register::unread_marks(uid, key.clone());
        let time = match self.access {
            Some(ImportedAccess::Open) if on => Some(marks.joined_row(self.end)),
            None => Some(marks.dismissed_row(self.end)),
            // The membership of a private room has its own time. Without a recorded leave, it is out of the list.
            Some(_) => None,
        };
        let switches = [
            Register::own_room(uid.clone(), key.clone()).row(own),
            Register::own_room_by_import(uid, key).row(own),
        ];
        time.into_iter().chain(switches).collect()
    }
}
