//! Finds the first unread message of a room, and scrolls to it. The timeline shows a line with the word "new" above
//! this message.

use super::event::Effect;
use super::room::{ScrollPosition, TuiRoom};
use super::state::{Destination, Me, State};
use super::timeline::{HistoryEdge, Item, ItemPosition};
use super::{jump, navigation, unseen_mentions};

/// Scrolls to the first unread message. If older messages that are not loaded may be unread too, loads them page by
/// page until the first unread message appears or the user navigates away.
pub fn go(state: &mut State) -> Vec<Effect> {
    let height = navigation::message_rows(state);
    let place = state.room().and_then(|room| room.first_unread.clone());
    let position = match (&place, navigation::timeline_view(state)) {
        (Some(place), Some(sheet)) => sheet.position_at(place, height),
        (None, _) | (_, None) => return go_to_mention(state),
    };
    let before = state.room().map(|room| room.position.clone());
    navigation::set_scroll(state, position);
    let room = state.room();
    if room.map(|room| room.position.clone()) == before
        && room.is_some_and(|room| unseen_mentions::in_room(state, &room.name).next().is_some())
    {
        // The first unread message is on the screen already, so go on to a mention that the user has not seen.
        return go_to_mention(state);
    }
    let me = state.me.clone();
    if let (Some(place), Some(room)) = (place, state.room_mut())
        && may_begin_before(room, me.as_ref(), &place)
    {
        room.position = ScrollPosition::At { top: place, row: 0 };
        state.destination = Some(Destination::FirstUnread);
    }
    Vec::new()
}

/// Jumps to the oldest mention in this room that the user has not seen. There may be one even if the user has read the
/// newest messages, because a mention counts as seen only once it has been on the screen.
fn go_to_mention(state: &mut State) -> Vec<Effect> {
    let room = state.room().map(|room| room.name.clone());
    let room = room.unwrap_or_default();
    let mention = unseen_mentions::in_room(state, &room).next();
    match mention.map(|mention| mention.id.clone()) {
        Some(id) => jump::to(state, &room, &id),
        None => {
            state.show_flash("nothing is unread here");
            Vec::new()
        }
    }
}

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
    let posts = room.timeline.iter().rev();
    let posts = posts.filter_map(|(place, item)| Some((place, &item.post()?.message)));
    let unread = posts.filter(|(place, message)| {
        let mine = me.is_some_and(|me| me.is_author_of(message));
        !mine && !message.deleted && before.is_none_or(|before| *place < before)
    });
    let mut found: Vec<&ItemPosition> = unread
        .map(|(place, _)| place)
        .take(room.unread_back as usize)
        .collect();
    room.unread_back -= u32::try_from(found.len()).unwrap_or(0);
    if let Some(first) = found.pop() {
        room.first_unread = Some(first.clone());
    }
}

/// Returns the position of the first unread message that is loaded. Skips the user's own messages and deleted ones.
pub fn first(room: &TuiRoom, me: Option<&Me>) -> Option<ItemPosition> {
    let unread = room.timeline.iter().find(|(_, item)| match item {
        Item::Post(post) => {
            let message = &post.message;
            !room.read_before.covers(&message.origin, message.seq) && can_be_unread(item, me)
        }
        Item::Presence { .. } | Item::Note(_) => false,
    });
    unread.map(|(place, _)| place.clone())
}

/// Returns whether there may be unread messages before `first`, the first unread message that is loaded.
fn may_begin_before(room: &TuiRoom, me: Option<&Me>, first: &ItemPosition) -> bool {
    room.timeline.older != HistoryEdge::End && oldest_countable(room, me).as_ref() == Some(first)
}

/// Returns the position of the oldest loaded message that can count as unread. Skips the user's own messages and
/// deleted ones.
pub fn oldest_countable(room: &TuiRoom, me: Option<&Me>) -> Option<ItemPosition> {
    let mut items = room.timeline.iter();
    let found = items.find(|(_, item)| can_be_unread(item, me));
    found.map(|(place, _)| place.clone())
}

fn can_be_unread(item: &Item, me: Option<&Me>) -> bool {
    match item {
        Item::Post(post) => {
            let mine = me.is_some_and(|me| me.is_author_of(&post.message));
            !mine && !post.message.deleted
        }
        Item::Presence { .. } | Item::Note(_) => false,
    }
}

/// Finds the first unread message again after older messages have loaded. `oldest` is what [`oldest_countable`]
/// returned before they were loaded. Returns true if the function has scrolled to the first unread message.
pub fn older_loaded(state: &mut State, at: usize, oldest: Option<ItemPosition>) -> bool {
    let me = state.me.clone();
    let room = &mut state.rooms[at];
    if room.unread_back > 0 {
        count_back(room, me.as_ref(), oldest.as_ref());
    } else if room.first_unread.is_none() || room.first_unread != oldest {
        return false;
    } else {
        room.first_unread = first(room, me.as_ref());
    }
    if at != state.active || state.destination != Some(Destination::FirstUnread) {
        return false;
    }
    let Some(top) = room.first_unread.clone() else {
        return false;
    };
    if !may_begin_before(room, me.as_ref(), &top) {
        state.destination = None;
    }
    room.position = ScrollPosition::At { top, row: 0 };
    true
}
