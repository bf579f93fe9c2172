//! The order, the numbers and the titles of the rooms on the screen.

use std::ops::RangeInclusive;

use super::State;
use crate::layout;
use crate::model::device_settings::RoomSection;
use crate::model::directory::group_title;
use crate::model::room::{Membership, TuiRoom, room_title};

/// The numbers that have a key.
pub(crate) const ROOM_NUMBERS: RangeInclusive<u8> = 1..=9;

impl State {
    pub(crate) fn number_of(&self, at: usize) -> Option<u8> {
        let mut numbers = self.device.room_numbers.iter();
        let found = numbers.find(|(_, name)| **name == self.rooms[at].name);
        found.map(|(number, _)| *number)
    }

    /// Gives the free numbers to the rooms that have none, from the top down. A room keeps its number until the user
    /// leaves it. The shown room also takes the number of one that is not open, such as a conversation of an earlier run.
    pub(crate) fn number_rooms(&mut self) {
        let device = &mut self.device;
        device
            .chosen_numbers
            .retain(|number| device.room_numbers.contains_key(number));
        let free = |state: &State| {
            let numbers = &state.device.room_numbers;
            ROOM_NUMBERS
                .into_iter()
                .find(|number| !numbers.contains_key(number))
        };
        if free(self).is_some() && (0..self.rooms.len()).any(|at| self.number_of(at).is_none()) {
            for at in self.ordered_rooms() {
                if let (None, Some(number)) = (self.number_of(at), free(self)) {
                    self.device
                        .room_numbers
                        .insert(number, self.rooms[at].name.clone());
                }
            }
        }
        self.number_favourites();
        let is_shown_without =
            self.active < self.rooms.len() && self.number_of(self.active).is_none();
        if is_shown_without && self.shown_before.is_some() {
            let is_idle = |name: &String| {
                self.index_of(name).is_none() && !self.device.favourites.contains(name)
            };
            let idle = self
                .device
                .room_numbers
                .iter()
                .rfind(|(_, name)| is_idle(name));
            if let Some((&number, _)) = idle {
                self.device
                    .room_numbers
                    .insert(number, self.rooms[self.active].name.clone());
            }
        }
    }

    /// A favourite without a number takes the highest one from a room that is neither a favourite nor shown,
    /// unless the user has chosen that number.
    fn number_favourites(&mut self) {
        let favourites = &self.device.favourites;
        let numbers = &mut self.device.room_numbers;
        let chosen = &self.device.chosen_numbers;
        let shown = self.rooms.get(self.active).map(|room| &room.name);
        for room in self
            .rooms
            .iter()
            .filter(|room| favourites.contains(&room.name))
        {
            if !numbers.values().any(|name| *name == room.name)
                && let Some(name) = numbers
                    .iter_mut()
                    .filter_map(|(number, name)| (!chosen.contains(number)).then_some(name))
                    .rfind(|name| !favourites.contains(*name) && Some(&**name) != shown)
            {
                name.clone_from(&room.name);
            }
        }
    }

    /// Moves a number to a room's new name, unless that has one.
    pub(crate) fn move_room_number(&mut self, from: &str, to: &str) {
        let numbers = &mut self.device.room_numbers;
        if from != to && numbers.values().any(|name| name == to) {
            numbers.retain(|_, name| name != from);
        }
        for name in numbers.values_mut().filter(|name| *name == from) {
            to.clone_into(name);
        }
    }

    /// Returns the indexes of all rooms in the order of the list, which is that of the web app: the favourites, the
    /// conversations and the rooms, each by name.
    pub(crate) fn ordered_rooms(&self) -> Vec<usize> {
        let mut order: Vec<usize> = (0..self.rooms.len()).collect();
        order.sort_by_cached_key(|at| {
            let room = &self.rooms[*at];
            let name = if room.is_conversation() {
                room.title()
            } else {
                room.name.clone()
            };
            (
                self.section_of(room),
                room.is_conversation(),
                name.trim_start_matches(['@', '&']).to_lowercase(),
            )
        });
        order
    }

    /// Like [`ordered_rooms`](Self::ordered_rooms), without the rooms that the list leaves out.
    pub(crate) fn listed_rooms(&self) -> Vec<usize> {
        let mut order = self.ordered_rooms();
        order.retain(|at| self.is_listed(*at));
        order
    }

    /// The shown room, and every room that notifies the user, stay in the list whatever the user has folded.
    pub(crate) fn is_listed(&self, at: usize) -> bool {
        let room = &self.rooms[at];
        let section = self.section_of(room);
        let is_wanted = !self.device.lists_only_unread
            || section == RoomSection::Favourites
            || room.attention_count() > 0
            || !room.composer.is_idle();
        at == self.active || room.personal_unread() > 0 || (is_wanted && !self.is_folded(section))
    }

    /// Tabs have no headings, so a screen without the list folds nothing.
    pub(crate) fn is_folded(&self, section: RoomSection) -> bool {
        self.has_room_list() && self.device.folded_sections.contains(&section)
    }

    pub(crate) fn has_room_list(&self) -> bool {
        layout::fits_room_list(self.window.size) && !self.device.hides_side_lists
    }

    pub(crate) fn section_of(&self, room: &TuiRoom) -> RoomSection {
        if self.device.favourites.contains(&room.name) {
            RoomSection::Favourites
        } else if room.is_conversation() {
            RoomSection::Conversations
        } else {
            RoomSection::Rooms
        }
    }

    /// Returns whether an open room or one of the node's list has this name.
    pub(crate) fn knows_room(&self, name: &str) -> bool {
        self.index_of(name).is_some() || self.room_list.names.iter().any(|room| room == name)
    }

    /// Returns whether the room is open, and its messages arrive live.
    pub(crate) fn is_in_room(&self, name: &str) -> bool {
        let room = self.index_of(name).map(|at| &self.rooms[at]);
        room.is_some_and(|room| room.is_direct() || room.membership == Membership::Joined)
    }

    pub(crate) fn shows_archived_room(&self) -> bool {
        let shown = self.rooms.get(self.active);
        shown.is_some_and(|room| room.is_archived)
    }

    /// Returns whether the user sees only the rooms to which they were added.
    pub(crate) fn is_external(&self) -> bool {
        let me = self.me.as_ref();
        me.is_some_and(|me| self.directory.is_external(&me.uid))
    }

    /// Returns the title of any room that the node names. The title is not sanitized.
    pub(crate) fn title_of(&self, room: &str) -> String {
        let people = self.directory.groups.get(room);
        people.map_or_else(|| room_title(room), |people| group_title(people))
    }
}
