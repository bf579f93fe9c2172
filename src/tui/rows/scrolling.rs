//! Computes scroll positions.
//!
//! A scroll position refers to an item of the timeline, and the user's unacknowledged messages are not in the timeline.
//! So their rows count as further rows of the last item.

use super::timeline_view::{ItemContext, TimelineView};
use crate::model::room::ScrollPosition;
use crate::model::selection::MessageTarget;
use crate::model::timeline::{HistoryEdge, ItemPosition};

impl TimelineView<'_> {
    /// Returns the scroll position `rows` further up.
    pub fn scrolled_up(&self, rows: usize) -> ScrollPosition {
        let position = match &self.room.position {
            ScrollPosition::At { top, row } => self.position_above(top, *row, rows),
            ScrollPosition::Newest => self.position_above_end(self.height + rows),
        };
        self.clamp_to_end(position)
    }

    /// Returns the scroll position `rows` further down.
    pub fn scrolled_down(&self, rows: usize) -> ScrollPosition {
        let ScrollPosition::At { top, row } = &self.room.position else {
            return ScrollPosition::Newest;
        };
        let mut wanted = row + rows;
        for context in self.forward_from(top) {
            let count = self.scroll_height(context);
            if wanted < count {
                return self.clamp_to_end(position_at(context.place, wanted));
            }
            wanted -= count;
        }
        // If newer messages are not loaded, the view stops at the last loaded item.
        let timeline = &self.room.timeline;
        match timeline.iter().next_back() {
            Some((last, _)) if timeline.newer != HistoryEdge::End => position_at(last, 0),
            Some(_) | None => ScrollPosition::Newest,
        }
    }

    /// Returns a fixed scroll position that shows the same rows as `Newest`, but does not follow later messages.
    /// Returns `None` if the view is fixed already, or if a new message would push no other message off the screen:
    /// the messages do not fill the view, or unacknowledged ones fill all of it.
    pub fn pinned_position(&self) -> Option<ScrollPosition> {
        let would_move = self.room.position == ScrollPosition::Newest
            && self.pending_rows().len() < self.height
            && !self.visible_rows().first()?.is_blank();
        would_move.then(|| self.position_above_end(self.height))
    }

    /// Returns the scroll position that shows this message fully, or as much of it as fits. Returns `None` if the
    /// current position already does.
    pub fn position_to_show(&self, target: &MessageTarget) -> Option<ScrollPosition> {
        let targets = self.visible_targets();
        let seen = targets.iter().flatten().filter(|seen| *seen == target);
        let rows = self.row_count(target).min(self.height);
        if seen.count() >= rows {
            return None;
        }
        let timeline = &self.room.timeline;
        if let MessageTarget::Post(id) = target {
            return Some(self.position_showing(timeline.position(id)?, 0, rows));
        }
        let (Some((last, _)), HistoryEdge::End) = (timeline.iter().next_back(), timeline.newer)
        else {
            return Some(ScrollPosition::Newest);
        };
        let mut pending = self.pending_rows().into_iter();
        let offset = pending.position(|row| row.target.as_ref() == Some(target))?;
        let position = self.position_showing(last, self.height_at(last) + offset, rows);
        Some(self.clamp_to_end(position))
    }

    /// Returns `Newest` if the view at `position` reaches the end of the room, and otherwise `position` itself.
    pub fn clamp_to_end(&self, position: ScrollPosition) -> ScrollPosition {
        let ScrollPosition::At { top, row } = &position else {
            return position;
        };
        let mut rows = 0;
        let has_more = self.forward_from(top).any(|context| {
            rows += self.scroll_height(context);
            rows > row + self.height
        });
        if has_more || self.room.timeline.newer != HistoryEdge::End {
            position
        } else {
            ScrollPosition::Newest
        }
    }

    /// Returns the position that shows a message with the least scrolling. The message begins at row `first` of the
    /// item at `place`, and is `rows` high.
    fn position_showing(&self, place: &ItemPosition, first: usize, rows: usize) -> ScrollPosition {
        match &self.room.position {
            ScrollPosition::At { top, row } if (place, first) >= (top, *row) => {
                self.position_above(place, first, self.height - rows)
            }
            ScrollPosition::At { .. } | ScrollPosition::Newest => position_at(place, first),
        }
    }

    fn position_above_end(&self, rows: usize) -> ScrollPosition {
        match self.back_from(None).next() {
            Some(last) => self.position_above(last.place, self.scroll_height(last), rows),
            None => ScrollPosition::Newest,
        }
    }

    /// Returns the position that is `rows` rows above the row `row` of the item at `place`. Stops at the first loaded
    /// item.
    fn position_above(&self, place: &ItemPosition, row: usize, rows: usize) -> ScrollPosition {
        let mut top = place;
        let mut row = row;
        let mut above = self.back_from(Some(place));
        while row < rows
            && let Some(context) = above.next()
        {
            top = context.place;
            row += self.scroll_height(context);
        }
        position_at(top, row.saturating_sub(rows))
    }

    /// Returns the height of an item in rows. That of the last item includes the unacknowledged messages.
    fn scroll_height(&self, context: ItemContext<'_>) -> usize {
        let rows = self.item_rows(context, false).len();
        if self.is_last(context.place) {
            rows + self.pending_rows().len()
        } else {
            rows
        }
    }
}

pub fn position_at(top: &ItemPosition, row: usize) -> ScrollPosition {
    let top = top.clone();
    ScrollPosition::At { top, row }
}
