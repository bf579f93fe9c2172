//! The visible part of a room, and scrolling. Only visible items are laid out, so that a long history scrolls as fast
//! as a short one.
//!
//! Invariant: unless the view is at the newest message, the same row stays at the top, whatever arrives below or loads
//! above.

use ratatui::text::{Line, Span};

use super::room::ScrollPosition;
use super::selection::MessageTarget;
use super::timeline::{HistoryEdge, Item, ItemPosition};
use super::timeline_view::{NAME_SPAN, TimelineView};

/// The number of items (messages and notices) to keep loaded above and below the view. With fewer, the client requests
/// another page.
pub const AHEAD_ITEMS: usize = 60;

/// A timeline item with its context: `(preceding item if any, position, item)`.
pub(super) type ItemContext<'a> = (
    Option<(&'a ItemPosition, &'a Item)>,
    &'a ItemPosition,
    &'a Item,
);

/// A row of the timeline, and the message that it belongs to.
#[derive(Clone, Debug)]
pub struct Row {
    pub line: Line<'static>,
    pub target: Option<MessageTarget>,
}

impl Row {
    /// Returns the span with the author's name, if the row shows one.
    fn name(&self) -> Option<&Span<'static>> {
        let name = self.target.as_ref().and(self.line.spans.get(NAME_SPAN));
        name.filter(|name| !name.content.trim().is_empty())
    }

    fn name_mut(&mut self) -> Option<&mut Span<'static>> {
        self.line.spans.get_mut(NAME_SPAN)
    }
}

impl<'a> TimelineView<'a> {
    /// Returns the rows that a view of this height shows, from top to bottom.
    pub fn visible_rows(&self, height: usize) -> Vec<Row> {
        match &self.room.position {
            ScrollPosition::Newest => self.last_rows(height),
            ScrollPosition::At { top, row } => self.rows_from(top, *row, height),
        }
    }

    /// Returns the scroll position `rows` further up.
    pub fn scrolled_up(&self, rows: usize, height: usize) -> ScrollPosition {
        match &self.room.position {
            ScrollPosition::At { top, row } if rows <= *row => {
                let (top, row) = (top.clone(), row - rows);
                ScrollPosition::At { top, row }
            }
            ScrollPosition::At { top, row } => self.position_above(Some(top), rows - row, height),
            ScrollPosition::Newest => self.position_before_end(rows, height),
        }
    }

    /// Returns the scroll position at which the room's last rows are below the bottom of the view. `hidden` is the
    /// number of those rows.
    pub(super) fn position_before_end(&self, hidden: usize, height: usize) -> ScrollPosition {
        let pending = self.pending_rows().len();
        match (hidden + height).checked_sub(pending) {
            None | Some(0) => self.position_in_pending(pending - hidden - height),
            Some(rows) => self.position_above(None, rows, height),
        }
    }

    /// Returns the scroll position that lies the given number of rows above a starting item. `from` is that item's
    /// position, or `None` to start at the end of the timeline.
    fn position_above(
        &self,
        from: Option<&ItemPosition>,
        rows: usize,
        height: usize,
    ) -> ScrollPosition {
        match self.row_above(from, rows) {
            Ok((top, row)) => self.clamp_to_end(top, row, height),
            Err(Some(first)) => self.clamp_to_end(first, 0, height),
            Err(None) => ScrollPosition::Newest,
        }
    }

    /// Returns the item, and the row in it, that is `rows` rows above the item at `from`, or above the end of the
    /// timeline. If there are fewer rows, the error is the first item, if there is any.
    pub(super) fn row_above<'s>(
        &'s self,
        from: Option<&'s ItemPosition>,
        rows: usize,
    ) -> Result<(&'s ItemPosition, usize), Option<&'s ItemPosition>> {
        let (mut wanted, mut topmost) = (rows, from);
        for (before, place, item) in self.back_from(from) {
            let count = self.item_rows(before, place, item, false).len();
            if count >= wanted {
                return Ok((place, count - wanted));
            }
            wanted -= count;
            topmost = Some(place);
        }
        Err(topmost)
    }

    /// Returns the scroll position `rows` further down.
    pub fn scrolled_down(&self, rows: usize, height: usize) -> ScrollPosition {
        let ScrollPosition::At { top, row } = &self.room.position else {
            return ScrollPosition::Newest;
        };
        let mut wanted = row + rows;
        for (before, place, item) in self.forward_from(top) {
            let count = self.item_rows(before, place, item, false).len();
            if wanted < count {
                return self.clamp_to_end(place, wanted, height);
            }
            wanted -= count;
        }
        let pending = self.pending_rows().len();
        if self.room.timeline.newer == HistoryEdge::End && wanted + height < pending {
            return self.position_in_pending(wanted);
        }
        self.stay_or_newest()
    }

    /// Returns the scroll position that puts the given row of the user's unacknowledged messages at the top of the
    /// view. A scroll position must refer to an item of the timeline, and these messages are not in the timeline. So
    /// the position refers to the last item, and counts the rows from there.
    fn position_in_pending(&self, row: usize) -> ScrollPosition {
        let Some((before, place, item)) = self.back_from(None).next() else {
            return ScrollPosition::Newest;
        };
        ScrollPosition::At {
            top: place.clone(),
            row: self.item_rows(before, place, item, false).len() + row,
        }
    }

    /// Returns the scroll position with this message or notice at the top. If that view would reach the newest message,
    /// returns the bottom scroll position instead.
    pub fn position_at(&self, place: &ItemPosition, height: usize) -> ScrollPosition {
        self.clamp_to_end(place, 0, height)
    }

    /// Returns the height in rows of the item at the top of the view, if it is loaded.
    pub fn rows_at_top(&self) -> Option<usize> {
        let (before, place, item) = self.forward_from(self.room.top_item()?).next()?;
        Some(self.item_rows(before, place, item, false).len())
    }

    pub fn wants_older(&self, height: usize) -> bool {
        let timeline = &self.room.timeline;
        if timeline.older != HistoryEdge::More || timeline.has_skipped_many() {
            return false;
        }
        match &self.room.position {
            ScrollPosition::Newest => {
                let wanted = height.max(AHEAD_ITEMS);
                timeline.iter().rev().take(wanted).count() < wanted
            }
            ScrollPosition::At { top, .. } => {
                timeline.before(top).take(AHEAD_ITEMS).count() < AHEAD_ITEMS
            }
        }
    }

    pub fn wants_newer(&self, height: usize) -> bool {
        let timeline = &self.room.timeline;
        if timeline.newer != HistoryEdge::More || timeline.has_skipped_many() {
            return false;
        }
        let ahead = height + AHEAD_ITEMS;
        match &self.room.position {
            ScrollPosition::Newest => true,
            ScrollPosition::At { top, .. } => timeline.from(top).take(ahead).count() < ahead,
        }
    }

    /// Returns the scroll position at which the view begins with the given row of the item at position `top`. If that
    /// view would reach the newest message, returns the bottom scroll position instead.
    fn clamp_to_end(&self, top: &ItemPosition, row: usize, height: usize) -> ScrollPosition {
        let mut below = 0;
        for (before, place, item) in self.forward_from(top) {
            below += self.item_rows(before, place, item, false).len();
            if below > row + height {
                let (top, row) = (top.clone(), row);
                return ScrollPosition::At { top, row };
            }
        }
        if self.room.timeline.newer == HistoryEdge::End
            && below + self.pending_rows().len() <= row + height
        {
            return ScrollPosition::Newest;
        }
        let (top, row) = (top.clone(), row);
        ScrollPosition::At { top, row }
    }

    /// Returns the lowest scroll position: at the newest message, or at the last loaded item if newer messages are not
    /// loaded.
    fn stay_or_newest(&self) -> ScrollPosition {
        if self.room.timeline.newer == HistoryEdge::End {
            return ScrollPosition::Newest;
        }
        match self.room.timeline.iter().next_back() {
            Some((top, _)) => ScrollPosition::At {
                top: top.clone(),
                row: 0,
            },
            None => ScrollPosition::Newest,
        }
    }

    fn last_rows(&self, height: usize) -> Vec<Row> {
        let mut rows = self.pending_rows();
        rows.reverse();
        let mut topmost = None;
        for (before, place, item) in self.back_from(None) {
            if rows.len() >= height {
                break;
            }
            topmost = Some((before, place, item, rows.len()));
            rows.extend(self.rows_of_item(before, place, item, false).rev());
        }
        // The topmost message always shows its author.
        if let Some((before, place, item, at)) = topmost {
            rows.truncate(at);
            rows.extend(self.rows_of_item(before, place, item, true).rev());
        }
        rows.truncate(height);
        rows.reverse();
        rows
    }

    fn rows_from(&self, top: &ItemPosition, row: usize, height: usize) -> Vec<Row> {
        let mut pending = match self.room.timeline.newer {
            HistoryEdge::End => self.pending_rows(),
            HistoryEdge::More | HistoryEdge::Requested => Vec::new(),
        };
        let newest = self
            .room
            .timeline
            .iter()
            .next_back()
            .map(|(place, _)| place);
        let mut rows = Vec::new();
        let mut skip = row;
        for (before, place, item) in self.forward_from(top) {
            let item_rows = self.rows_of_item(before, place, item, rows.is_empty());
            let below = skip.saturating_sub(item_rows.len());
            let is_last = newest == Some(place);
            if is_last && skip >= item_rows.len() && below < pending.len() {
                pending.drain(..below);
                break;
            }
            // After a resize, the item may have fewer rows than the scroll position assumes.
            let skipped = skip.min(item_rows.len().saturating_sub(1));
            skip = 0;
            rows.extend(skip_rows(item_rows.collect(), skipped));
            if rows.len() >= height {
                rows.truncate(height);
                return rows;
            }
        }
        rows.extend(pending);
        rows.truncate(height);
        rows
    }

    fn rows_of_item(
        &self,
        before: Option<(&ItemPosition, &Item)>,
        place: &ItemPosition,
        item: &Item,
        topmost: bool,
    ) -> impl DoubleEndedIterator<Item = Row> + ExactSizeIterator + use<> {
        let target = item
            .post()
            .map(|post| MessageTarget::Post(post.message.id.clone()));
        let lines = self.item_rows(before, place, item, topmost).into_iter();
        lines.map(move |line| Row {
            line,
            target: target.clone(),
        })
    }

    /// Returns the rows of the user's own messages that no node has acknowledged. They are shown below all other rows.
    pub(super) fn pending_rows(&self) -> Vec<Row> {
        let unsent = self.outbox_messages();
        let pending = unsent.flat_map(|own| {
            let target = Some(MessageTarget::Pending(own.nonce.clone()));
            let lines = self.outbox_rows(own).into_iter();
            lines.map(move |line| Row {
                line,
                target: target.clone(),
            })
        });
        pending.collect()
    }

    /// Returns the messages and notices before `place`, or all of them if it is `None`, from the newest to the oldest.
    /// Each comes with the item above it.
    pub(super) fn back_from(
        &self,
        place: Option<&ItemPosition>,
    ) -> impl Iterator<Item = ItemContext<'a>> + use<'a> {
        let timeline = &self.room.timeline;
        let items: Box<dyn DoubleEndedIterator<Item = (&'a ItemPosition, &'a Item)>> = match place {
            Some(place) => Box::new(timeline.before(place)),
            None => Box::new(timeline.iter()),
        };
        let mut items = items.rev().peekable();
        std::iter::from_fn(move || {
            let (place, item) = items.next()?;
            Some((items.peek().copied(), place, item))
        })
    }

    /// Returns the messages and notices from `top` on, each with the item above it.
    pub(super) fn forward_from(
        &self,
        top: &ItemPosition,
    ) -> impl Iterator<Item = ItemContext<'a>> + use<'a> {
        let timeline = &self.room.timeline;
        let mut before = timeline.before(top).next_back();
        timeline.from(top).map(move |(place, item)| {
            let above = before.replace((place, item));
            (above, place, item)
        })
    }
}

/// Drops the first `skipped` rows of a message or notice. If the author's name was among them, moves the name to the
/// first remaining row.
fn skip_rows(mut rows: Vec<Row>, skipped: usize) -> Vec<Row> {
    let named = rows[..skipped].iter().position(|row| row.name().is_some());
    if let Some(name) = named.and_then(|at| rows[at].name().cloned())
        && let Some(place) = rows[skipped].name_mut()
    {
        *place = name;
    }
    rows.split_off(skipped)
}
