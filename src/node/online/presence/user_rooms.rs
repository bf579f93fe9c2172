//! A list of a user's rooms with a count for each room, such as the number of the user's sessions in it. This is a list
//! and not a map because most users are in only a few rooms, so a list takes much less memory.

use chat_protocol::names::RoomName;

#[derive(Debug, Default)]
pub(super) struct UserRooms(Vec<(RoomName, u32)>);

impl UserRooms {
    /// Adds one to the room's count, and returns whether the room is new in the list.
    pub(super) fn add(&mut self, room: &RoomName) -> bool {
        match self.0.iter_mut().find(|(known, _)| known == room) {
            Some((_, count)) => {
                *count += 1;
                false
            }
            None => {
                self.0.reserve_exact(1);
                self.0.push((room.clone(), 1));
                true
            }
        }
    }

    /// Subtracts one from the room's count. At zero, removes the room from the list and returns true. Ignores rooms
    /// that are not in the list.
    pub(super) fn remove(&mut self, room: &RoomName) -> bool {
        let Some(at) = self.0.iter().position(|(known, _)| known == room) else {
            return false;
        };
        self.0[at].1 -= 1;
        let is_last = self.0[at].1 == 0;
        if is_last {
            self.0.swap_remove(at);
        }
        is_last
    }

    pub(super) fn count(&self, room: &RoomName) -> u32 {
        self.0
            .iter()
            .find(|(known, _)| known == room)
            .map_or(0, |(_, count)| *count)
    }

    pub(super) fn rooms(&self) -> impl Iterator<Item = &RoomName> {
        self.0.iter().map(|(room, _)| room)
    }
}
