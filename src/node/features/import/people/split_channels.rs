//! Unites a channel that is in several rooms. Versions up to 0.3.0 chose a channel's room by its name, so a channel that
//! had another name in a later run got a second room.
//!
//! This module decides which rooms give their messages up, and what becomes of them. The messages move when the run
//! reaches them.

use chat_protocol::control::{OtherRoom, RoomListing};
use chat_protocol::fact::Change;
use chat_protocol::{FIRST_ROOM, Refusal, RoomKey, RoomName};

use super::listings::Batch;
use crate::accounts::facts::DecidedHere;
use crate::features::rooms;
use crate::shared::Shared;
use crate::store::Writers;

/// Returns those of the rooms that people have written in or have set up.
pub(crate) async fn used_rooms(
    shared: &Shared,
    rooms: Vec<RoomName>,
) -> Result<Vec<RoomName>, Refusal> {
    let decided = shared.accounts.decided_here();
    let mut used = Vec::new();
    for room in rooms {
        if is_used(shared, &decided, &room).await? {
            used.push(room);
        }
    }
    Ok(used)
}

impl Batch<'_> {
    /// Lets the messages of the channel's other rooms move to its room. Returns the names that its room takes over.
    pub(super) async fn unite(&mut self, listing: &RoomListing) -> Result<Vec<RoomName>, Refusal> {
        let shared = self.shared;
        let room = &listing.room;
        let mut names = Vec::new();
        for other in &listing.other_rooms {
            let channel = &listing.name;
            let count = other.messages;
            let from = if other.room.is_of_private_room() {
                "a private room".to_owned()
            } else {
                format!("#{}", shared.access().open_name(&other.room))
            };
            let outcome = if let Some(obstacle) = obstacle(shared, &other.room, room) {
                format!("stay in {from}, because {obstacle}")
            } else {
                self.run.moves.insert((other.room.clone(), room.clone()));
                let to = shared.access().open_name(room);
                let rest = self.close(other, room, &mut names);
                format!("move from {from} to #{to}; {from} {}", rest.await?)
            };
            let note = format!("messages of the channel {channel} ({count}) {outcome}");
            self.run.report.notes.push(note);
            if shared.access().is_private(room) && !shared.access().is_private(&other.room) {
                self.run.report.notes.push(format!("{channel} is private in the export, but every member can read {from}; an administrator can change that with /private in that room"));
            }
        }
        Ok(names)
    }

    /// Archives a room that the channel leaves, unless it is needed. Returns the end of a sentence that says so.
    async fn close(
        &mut self,
        other: &OtherRoom,
        successor: &RoomName,
        names: &mut Vec<RoomName>,
    ) -> Result<String, Refusal> {
        let shared = self.shared;
        let room = &other.room;
        let is_listed = self.lists.is_listed_as_open(room);
        if other.has_other_channel || is_listed {
            return Ok("stays for another channel".to_owned());
        }
        if is_used(shared, &self.lists.decided, room).await? {
            return Ok("stays, with all that people have written or set up there, and the threads that they have answered".to_owned());
        }
        if !self.lists.dry_run {
            bring_members(shared, room, successor).await?;
        }
        if !shared.access().is_archived(room) {
            let room = room.clone();
            let on = true;
            let archived = Change::RoomArchived { room, on };
            self.decisions.push(archived);
            self.run.report.archived += 1;
        }
        let key = RoomKey::Room(room.clone());
        let held = shared
            .store
            .read(move |reader| reader.message_count(&key))
            .await?;
        if let rest @ 1.. = held.saturating_sub(other.messages) {
            return Ok(format!(
                "is archived, with the messages that these files lack ({rest}): name the earlier exports too"
            ));
        }
        if shared.access().log_name(room) == *room && shared.access().open_name(room) == *room {
            // The successor takes the old name, and then its own again. Both lead to it then.
            let renames = [room.clone(), shared.access().open_name(successor)];
            self.decisions
                .extend(renames.map(|name| renamed(successor, name)));
            names.push(room.clone());
        }
        Ok("closes, and its name leads there".to_owned())
    }
}

/// Returns why no message may move between the rooms.
fn obstacle(shared: &Shared, from: &RoomName, to: &RoomName) -> Option<&'static str> {
    let days = |room| {
        let accounts = &shared.accounts;
        accounts.read(|accounts| accounts.retention.of(Some(room)).map(|limit| limit.days))
    };
    if shared.access().is_private(from) || shared.access().is_private(to) {
        Some("its other room has other readers")
    } else if days(from) != days(to) {
        Some("its other room has another retention limit")
    } else {
        None
    }
}

async fn is_used(shared: &Shared, decided: &DecidedHere, room: &RoomName) -> Result<bool, Refusal> {
    let is_set_up = room.as_str() == FIRST_ROOM
        || decided.rooms.contains(room)
        || decided.renamed.contains(room)
        || rooms::landing_rooms(shared).contains(room)
        || !rooms::webhooks_of(shared, room).is_empty();
    if decided.archived.contains(room) {
        return Ok(!shared.access().is_archived(room));
    }
    let key = RoomKey::Room(room.clone());
    let is_written = shared.store.read(move |reader| {
        let has_own_topic = reader
            .topic(&key)?
            .is_some_and(|topic| !topic.place.origin.is_of_import());
        Ok(has_own_topic || reader.writers(&key)? == Writers::People)
    });
    Ok(is_set_up || is_written.await?)
}

/// Adds the members of a room to the other, unless they have left that.
async fn bring_members(shared: &Shared, from: &RoomName, to: &RoomName) -> Result<(), Refusal> {
    for uid in rooms::open_room_members(shared, from).await? {
        if !rooms::read_membership(shared, &uid, to)
            .await?
            .own
            .is_off_again()
        {
            rooms::add_to_rooms(shared, &uid, std::slice::from_ref(to)).await;
        }
    }
    Ok(())
}

fn renamed(room: &RoomName, name: RoomName) -> Change {
    let room = room.clone();
    let private = false;
    Change::RoomRenamed {
        room,
        name,
        private,
    }
}
