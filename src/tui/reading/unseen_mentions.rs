//! Messages that mention the user and that the user has not seen yet. The client remembers these mentions even after it
//! unloads the messages, leaves the room or restarts. Mentions in direct conversations are not tracked, because every
//! message there is for the user.

use crate::protocol::MessageId;
use crate::tui::model::state::State;
use crate::tui::model::unread::Mention;

/// Maximum number of mentions to remember. If there are more, the oldest ones are dropped.
const MENTIONS_MAX: usize = 500;

pub fn add(state: &mut State, at: usize, id: &MessageId) {
    let room = &state.rooms[at];
    let is_known = state.mentions.iter().any(|mention| mention.id == *id);
    if room.is_direct() || is_known {
        return;
    }
    state.mentions.push(Mention {
        id: id.clone(),
        room: room.name.clone(),
        passed: false,
    });
    let surplus = state.mentions.len().saturating_sub(MENTIONS_MAX);
    state.mentions.drain(..surplus);
}

/// Returns the unseen mentions of a room, the oldest first.
pub fn in_room<'a>(state: &'a State, room: &'a str) -> impl Iterator<Item = &'a Mention> {
    let mentions = state.mentions.iter();
    mentions.filter(move |mention| mention.room == room)
}

/// Updates the rooms' counts of mentions, and drops mentions in messages that are deleted or ignored.
pub fn update_counts(state: &mut State) {
    let rooms = &state.rooms;
    state.mentions.retain(|mention| {
        let room = rooms.iter().find(|room| room.name == mention.room);
        let post = room.and_then(|room| room.timeline.post(&mention.id));
        post.is_none_or(|post| !post.message.deleted && !post.ignored)
    });
    let mentions = &state.mentions;
    for room in state.rooms.iter_mut().filter(|room| !room.is_direct()) {
        let marked = mentions.iter().filter(|mention| mention.room == room.name);
        (room.mentions, room.passed_mentions) = marked.fold((0, 0), |(all, passed), mention| {
            (all + 1, passed + u32::from(mention.passed))
        });
    }
}
