//! The messages that can be selected, and their order.

use crate::model::selection::{MessageTarget, SelectedMessage};
use crate::model::state::State;
use crate::model::timeline::HistoryEdge;
use crate::model::unsent;

/// Finds the message in the shown room.
pub(super) fn find_selected<'a>(
    state: &'a State,
    target: &MessageTarget,
) -> Option<SelectedMessage<'a>> {
    let room = state.room()?;
    match target {
        MessageTarget::Post(id) => room.timeline.post(id).map(SelectedMessage::Post),
        MessageTarget::Pending(nonce) => unsent::messages_in(state, &room.name)
            .find(|own| own.nonce == *nonce)
            .map(SelectedMessage::Pending),
    }
}

/// Returns whether the message can be selected. Deleted messages cannot, because no action applies to them.
pub(super) fn is_selectable(state: &State, target: &MessageTarget) -> bool {
    match find_selected(state, target) {
        Some(SelectedMessage::Post(post)) => !post.message.deleted && !post.ignored,
        Some(SelectedMessage::Pending(_)) => true,
        None => false,
    }
}

/// Returns the selectable message that is `by` steps above or below `target`, or the farthest one if there are fewer.
pub(super) fn step_from(
    state: &State,
    target: &MessageTarget,
    up: bool,
    by: usize,
) -> Option<MessageTarget> {
    let mut all = in_order(state, target);
    if up {
        all.reverse();
    }
    let beyond = all.into_iter().skip_while(|other| other != target).skip(1);
    let selectable = beyond.filter(|other| is_selectable(state, other));
    selectable.take(by).last()
}

/// Returns whether `target` is above `other` in the shown room.
pub(super) fn is_above(state: &State, target: &MessageTarget, other: &MessageTarget) -> bool {
    let all = in_order(state, target);
    all.iter()
        .take_while(|one| *one != other)
        .any(|one| one == target)
}

/// Returns the messages of the shown room from the top down. If the newest messages are not loaded, the unacknowledged
/// ones cannot be reached from above, so they are included only if `from` is one of them.
fn in_order(state: &State, from: &MessageTarget) -> Vec<MessageTarget> {
    let Some(room) = state.room() else {
        return Vec::new();
    };
    let posts = room.timeline.iter().filter_map(|(_, item)| item.post());
    let posts = posts.map(|post| MessageTarget::Post(post.message.id.clone()));
    let mut all: Vec<MessageTarget> = posts.collect();
    if room.timeline.newer == HistoryEdge::End || matches!(from, MessageTarget::Pending(_)) {
        let unsent = unsent::messages_in(state, &room.name);
        all.extend(unsent.map(|own| MessageTarget::Pending(own.nonce.clone())));
    }
    all
}
