//! Unfolds the long blocks of the selected message, and folds them again.

use super::reader;
use crate::model::selection::MessageTarget;
use crate::model::state::State;

/// Shows the long blocks of the selected message in full, or folds them if they are shown in full.
pub(crate) fn toggle(state: &mut State) {
    let Some(target) = state
        .selection
        .as_ref()
        .map(|selection| selection.target.clone())
    else {
        return;
    };
    let has_changed = unfold(state)
        || match (&target, state.room_mut()) {
            (MessageTarget::Post(id), Some(room)) => room.timeline.unfolded.remove(id),
            (MessageTarget::Pending(_), _) | (_, None) => false,
        };
    if has_changed {
        reader::scroll_into_view(state, &target);
    } else {
        state.show_flash("nothing is folded in this message");
    }
}

/// Shows the long blocks of the selected message in full. Returns whether any was folded.
fn unfold(state: &mut State) -> bool {
    let target = state
        .selection
        .as_ref()
        .map(|selection| selection.target.clone());
    let Some(MessageTarget::Post(id)) = target else {
        return false;
    };
    let message = state.room().and_then(|room| room.timeline.message(&id));
    let text = message.and_then(|message| message.text.as_deref());
    let is_long = text.is_some_and(|text| {
        state
            .display
            .markup_cache
            .blocks(text)
            .iter()
            .any(|block| block.is_long())
    });
    let Some(room) = state.room_mut().filter(|_| is_long) else {
        return false;
    };
    let timeline = &mut room.timeline;
    let mut unfolded = std::mem::take(&mut timeline.unfolded);
    unfolded.retain(|id| timeline.position(id).is_some());
    timeline.unfolded = unfolded;
    timeline.unfolded.insert(id)
}
