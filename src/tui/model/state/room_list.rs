//! The order and the titles of the rooms on the screen.

use super::State;
use crate::model::directory::group_title;
use crate::model::room::room_title;

impl State {
    /// Returns the indexes of the rooms in the order of the list, which is that of the page: the rooms by name, then
    /// the conversations.
    pub(crate) fn listed_rooms(&self) -> Vec<usize> {
        let mut order: Vec<usize> = (0..self.rooms.len()).collect();
        order.sort_by_cached_key(|at| {
            let room = &self.rooms[*at];
            let name = if room.is_conversation() {
                room.title()
            } else {
                room.name.clone()
            };
            (
                room.is_conversation(),
                name.trim_start_matches(['@', '&']).to_lowercase(),
            )
        });
        order
    }

    /// Returns the title of any room that the node names. The title is not sanitized.
    pub(crate) fn title_of(&self, room: &str) -> String {
        let people = self.directory.groups.get(room);
        people.map_or_else(|| room_title(room), |people| group_title(people))
    }
}
