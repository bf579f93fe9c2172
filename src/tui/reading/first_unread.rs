//! Finds the first unread message of a room. The timeline shows a line with the word "new" above this message.

use super::reader;
use crate::protocol::server::Message;
use crate::tui::model::room::TuiRoom;
use crate::tui::model::state::{Destination, Me, State};
use crate::tui::model::timeline::{HistoryEdge, ItemPosition};

/// Finds the first unread message from the room's read marker. For a direct conversation without a read marker, counts
/// back `count` unread messages from the newest message instead.
pub fn locate(room: &mut TuiRoom, me: Option<&Me>, count: u32) {
    room.read_before = room.read.clone();
    if room.is_direct() && room.read.is_empty() {
        room.first_unread = None;
        room.unread_back = count;
        count_back(room, me, None);
    } else {
        room.first_unread = first(room, me);
    }
}

/// Finds the first unread message from the number of unread messages alone: counts back from the newest message, or
/// from `before` if it is given. That number is in `unread_back`, which afterwards holds how many unread
/// messages are not loaded yet.
fn count_back(room: &mut TuiRoom, me: Option<&Me>, before: Option<&ItemPosition>) {
    let unread = countable(room, me).rev().map(|(place, _)| place);
    let unread = unread.filter(|place| before.is_none_or(|before| *place < before));
    let mut found: Vec<ItemPosition> = unread.take(room.unread_back as usize).cloned().collect();
    room.unread_back -= u32::try_from(found.len()).unwrap_or(0);
    if let Some(first) = found.pop() {
        room.first_unread = Some(first);
    }
}

/// Returns the position of the first unread message that is loaded. Skips the user's own messages and deleted ones.
pub fn first(room: &TuiRoom, me: Option<&Me>) -> Option<ItemPosition> {
    let is_read = |message: &Message| room.read_before.covers(&message.origin, message.seq);
    let unread = countable(room, me).find(|(_, message)| !is_read(message));
    unread.map(|(place, _)| place.clone())
}

/// Returns whether there may be unread messages before `first`, the first unread message that is loaded.
pub(super) fn may_begin_before(room: &TuiRoom, me: Option<&Me>, first: &ItemPosition) -> bool {
    room.timeline.older != HistoryEdge::End && oldest_countable(room, me).as_ref() == Some(first)
}

/// Returns the position of the oldest loaded message that can count as unread. Skips the user's own messages and
/// deleted ones.
pub fn oldest_countable(room: &TuiRoom, me: Option<&Me>) -> Option<ItemPosition> {
    countable(room, me).next().map(|(place, _)| place.clone())
}

/// Returns the shown messages that can count as unread, the oldest first: those of other users that are not deleted.
fn countable<'a>(
    room: &'a TuiRoom,
    me: Option<&'a Me>,
) -> impl DoubleEndedIterator<Item = (&'a ItemPosition, &'a Message)> {
    room.timeline.iter().filter_map(move |(place, item)| {
        let message = &item.post()?.message;
        let mine = me.is_some_and(|me| me.is_author_of(message));
        (!mine && !message.deleted).then_some((place, message))
    })
}

/// Finds the first unread message again after older messages have loaded. `oldest` is what [`oldest_countable`]
/// returned before they were loaded. Returns true if the function has scrolled to the first unread message.
pub fn older_loaded(state: &mut State, at: usize, oldest: Option<ItemPosition>) -> bool {
    let is_sought = reader::is_seeking(state, at, &Destination::FirstUnread);
    let me = state.me.clone();
    let room = &mut state.rooms[at];
    if room.unread_back > 0 {
        count_back(room, me.as_ref(), oldest.as_ref());
    } else if room.first_unread.is_none() || room.first_unread != oldest {
        return false;
    } else {
        room.first_unread = first(room, me.as_ref());
    }
    let Some(top) = room.first_unread.clone().filter(|_| is_sought) else {
        return false;
    };
    reader::put_at_top(room, &top);
    if !may_begin_before(room, me.as_ref(), &top) {
        reader::stop_seeking(state);
    }
    true
}
