//! The messages that can be selected, and their order.

use crate::protocol::{MessageId, Nonce};
use crate::tui::event::OutboxEntry;
use crate::tui::outbox;
use crate::tui::room::TuiRoom;
use crate::tui::state::State;
use crate::tui::timeline::{HistoryEdge, Item, Post};

/// Identifies a message that can be selected.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum MessageTarget {
    Post(MessageId),
    /// A message of this user that no node has acknowledged.
    Pending(Nonce),
}

/// The data of a selected message.
#[derive(Clone, Copy, Debug)]
pub enum SelectedMessage<'a> {
    Post(&'a Post),
    Pending(&'a OutboxEntry),
}

/// Finds the message in the shown room.
pub(super) fn find_selected<'a>(
    state: &'a State,
    target: &MessageTarget,
) -> Option<SelectedMessage<'a>> {
    match target {
        MessageTarget::Post(id) => state.room()?.timeline.post(id).map(SelectedMessage::Post),
        MessageTarget::Pending(nonce) => unsent_here(state)
            .find(|own| own.nonce == *nonce)
            .map(SelectedMessage::Pending),
    }
}

/// Returns whether the message can be selected. Deleted messages cannot, because no action applies to them.
pub(in crate::tui) fn is_selectable(state: &State, target: &MessageTarget) -> bool {
    match find_selected(state, target) {
        Some(SelectedMessage::Post(post)) => !post.message.deleted && !post.ignored,
        Some(SelectedMessage::Pending(_)) => true,
        None => false,
    }
}

/// Returns the messages above `target` in the shown room, the nearest first.
pub(in crate::tui) fn targets_above<'a>(
    state: &'a State,
    target: &'a MessageTarget,
) -> Box<dyn Iterator<Item = MessageTarget> + 'a> {
    let Some(room) = state.room() else {
        return Box::new(std::iter::empty());
    };
    match target {
        MessageTarget::Post(id) => match room.timeline.position(id) {
            Some(place) => {
                let items = room.timeline.before(place).rev();
                Box::new(items.filter_map(|(_, item)| selectable_target(item)))
            }
            None => Box::new(std::iter::empty()),
        },
        MessageTarget::Pending(nonce) => {
            let unsent = unsent_here(state).rev();
            let before = unsent.skip_while(move |own| own.nonce != *nonce).skip(1);
            let posts = room.timeline.iter().rev();
            let posts = posts.filter_map(|(_, item)| selectable_target(item));
            Box::new(before.map(unsent_target).chain(posts))
        }
    }
}

/// Returns the messages below `target` in the shown room, the nearest first.
pub(in crate::tui) fn targets_below<'a>(
    state: &'a State,
    target: &'a MessageTarget,
) -> Box<dyn Iterator<Item = MessageTarget> + 'a> {
    let Some(room) = state.room() else {
        return Box::new(std::iter::empty());
    };
    match target {
        MessageTarget::Post(id) => match room.timeline.position(id) {
            Some(place) => {
                let items = room.timeline.from(place).skip(1);
                let posts = items.filter_map(|(_, item)| selectable_target(item));
                let is_whole = room.timeline.newer == HistoryEdge::End;
                let unsent = unsent_here(state).filter(move |_| is_whole);
                Box::new(posts.chain(unsent.map(unsent_target)))
            }
            None => Box::new(std::iter::empty()),
        },
        MessageTarget::Pending(nonce) => {
            let unsent = unsent_here(state).skip_while(move |own| own.nonce != *nonce);
            Box::new(unsent.skip(1).map(unsent_target))
        }
    }
}

fn unsent_here(state: &State) -> impl DoubleEndedIterator<Item = &OutboxEntry> {
    let room = state.room().map_or("", |room| &room.name);
    outbox::messages_in(state, room)
}

fn unsent_target(own: &OutboxEntry) -> MessageTarget {
    MessageTarget::Pending(own.nonce.clone())
}

fn selectable_target(item: &Item) -> Option<MessageTarget> {
    match item {
        Item::Post(post) if !post.message.deleted => {
            Some(MessageTarget::Post(post.message.id.clone()))
        }
        Item::Post(_) | Item::Presence { .. } | Item::Note(_) => None,
    }
}

/// Returns whether the first message is above the second in the timeline.
pub(super) fn is_above(room: &TuiRoom, one: &MessageTarget, other: Option<&MessageTarget>) -> bool {
    let place = |target: &MessageTarget| match target {
        MessageTarget::Post(id) => room.timeline.position(id),
        MessageTarget::Pending(_) => None,
    };
    match (place(one), other.and_then(place)) {
        (Some(one), Some(other)) => one < other,
        (Some(_), None) => true,
        (None, _) => false,
    }
}
