//! Which messages are visible, and the scroll positions that keep a selected one visible.

use super::room::ScrollPosition;
use super::selection::MessageTarget;
use super::timeline::ItemPosition;
use super::timeline_view::TimelineView;
use super::viewport::Row;
use crate::protocol::Nonce;

impl TimelineView<'_> {
    /// Returns, for each visible row from the top down, the message that the row belongs to, or `None`.
    pub fn visible_targets(&self, height: usize) -> Vec<Option<MessageTarget>> {
        let rows = self.visible_rows(height).into_iter();
        rows.map(|row| row.target).collect()
    }

    /// Returns the messages that are fully visible or fill the whole view, from the top down.
    pub fn fully_visible(&self, height: usize) -> Vec<MessageTarget> {
        let rows = self.visible_targets(height);
        let messages = rows.chunk_by(|one, next| one == next);
        let whole = messages.filter_map(|rows| {
            let target = rows[0].as_ref()?;
            (rows.len() >= self.row_count(target).min(height)).then(|| target.clone())
        });
        whole.collect()
    }

    /// Returns a fixed scroll position that shows the newest messages, but does not follow later ones. Returns `None`
    /// if the messages do not fill the screen, because then a new message pushes no other message off the screen.
    pub fn held_position(&self, height: usize) -> Option<ScrollPosition> {
        let pending = self.pending_rows().len();
        let wanted = height.checked_sub(pending).filter(|left| *left > 0)?;
        let (top, row) = self.row_above(None, wanted).ok()?;
        let top = top.clone();
        Some(ScrollPosition::At { top, row })
    }

    /// Returns the scroll position that shows this message fully, or as much of it as fits. Returns `None` if the
    /// current position already does.
    pub fn position_to_show(
        &self,
        target: &MessageTarget,
        height: usize,
    ) -> Option<ScrollPosition> {
        let targets = self.visible_targets(height);
        let seen = targets.iter().flatten().filter(|seen| *seen == target);
        let rows = self.row_count(target);
        if seen.count() >= rows.min(height) {
            return None;
        }
        let id = match target {
            MessageTarget::Post(id) => id,
            MessageTarget::Pending(nonce) => {
                return Some(self.position_for_pending(nonce, &targets, height));
            }
        };
        let place = self.room.timeline.position(id)?;
        let is_above = match &self.room.position {
            ScrollPosition::At { top, row } => place < top || (place == top && *row > 0),
            ScrollPosition::Newest => true,
        };
        if is_above || rows >= height {
            let (top, row) = (place.clone(), 0);
            return Some(ScrollPosition::At { top, row });
        }
        Some(self.position_ending_at(place, height - rows))
    }

    /// Returns the scroll position that shows the pending (unacknowledged) message with this nonce. `seen` holds the
    /// message of each visible row.
    fn position_for_pending(
        &self,
        nonce: &Nonce,
        seen: &[Option<MessageTarget>],
        height: usize,
    ) -> ScrollPosition {
        let rows = self.pending_rows();
        let is_it =
            |row: &&Row| matches!(&row.target, Some(MessageTarget::Pending(own)) if own == nonce);
        let own = rows.iter().filter(is_it).count();
        let below = rows.iter().rev().take_while(|row| !is_it(row)).count();
        // Scroll a message that is above the visible rows to the top of the view, and any other message to the bottom.
        let later = &rows[rows.len() - below..];
        let is_above = seen.iter().flatten().next().is_some_and(|first| {
            let is_first = |row: &Row| row.target.as_ref() == Some(first);
            later.iter().any(is_first)
                || matches!(first, MessageTarget::Pending(own) if own == nonce)
        });
        let hidden = if is_above || own >= height {
            (below + own).saturating_sub(height)
        } else {
            below
        };
        match hidden {
            0 => ScrollPosition::Newest,
            _ => self.position_before_end(hidden, height),
        }
    }

    /// Returns the scroll position with this message at the bottom of the view. `above` is the number of rows to show
    /// above the message, at least one.
    fn position_ending_at(&self, place: &ItemPosition, above: usize) -> ScrollPosition {
        let found = self.row_above(Some(place), above);
        let (top, row) = found.unwrap_or_else(|first| (first.unwrap_or(place), 0));
        let top = top.clone();
        ScrollPosition::At { top, row }
    }

    fn row_count(&self, target: &MessageTarget) -> usize {
        match target {
            MessageTarget::Post(id) => {
                let place = self.room.timeline.position(id);
                let step = place.and_then(|place| self.forward_from(place).next());
                step.map_or(0, |(before, place, item)| {
                    self.item_rows(before, place, item, false).len()
                })
            }
            MessageTarget::Pending(nonce) => {
                let mut unsent = self.outbox_messages();
                let found = unsent.find(|own| own.nonce == *nonce);
                found.map_or(0, |own| self.outbox_rows(own).len())
            }
        }
    }
}
