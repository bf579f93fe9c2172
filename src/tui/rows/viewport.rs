//! The rows that the screen shows of a room at its scroll position. Only visible items are laid out, so that a long
//! history scrolls as fast as a short one.

use ratatui::text::{Line, Span};

use super::timeline_view::{ItemContext, NAME_SPAN, TimelineView, has_name_column};
use crate::model::room::ScrollPosition;
use crate::model::selection::MessageTarget;
use crate::model::timeline::{HistoryEdge, Item, ItemPosition};
use crate::text::sanitize::{truncate, width};

/// The number of items (messages and notices) to keep loaded above and below the view. With fewer, the client requests
/// another page.
pub const AHEAD_ITEMS: usize = 60;

/// A row of the timeline, and the message that it belongs to.
#[derive(Clone, Debug, Default)]
pub struct Row {
    pub line: Line<'static>,
    pub target: Option<MessageTarget>,
}

impl Row {
    /// Returns whether the row only fills the view above the first message.
    pub fn is_blank(&self) -> bool {
        self.line.spans.is_empty()
    }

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
    /// Returns the rows of the view, from top to bottom.
    pub fn visible_rows(&self) -> Vec<Row> {
        match &self.room.position {
            ScrollPosition::Newest => self.last_rows(),
            ScrollPosition::At { top, row } => self.rows_from(top, *row),
        }
    }

    /// Returns, for each visible row from the top down, the message that the row belongs to, or `None`.
    pub fn visible_targets(&self) -> Vec<Option<MessageTarget>> {
        let rows = self.visible_rows().into_iter();
        rows.map(|row| row.target).collect()
    }

    /// Returns the messages that are fully visible or fill the whole view, from the top down.
    pub fn fully_visible(&self) -> Vec<MessageTarget> {
        let rows = self.visible_targets();
        let messages = rows.chunk_by(|one, next| one == next);
        let whole = messages.filter_map(|rows| {
            let target = rows[0].as_ref()?;
            (rows.len() >= self.row_count(target).min(self.height)).then(|| target.clone())
        });
        whole.collect()
    }

    /// Returns the height of a message in rows.
    pub(crate) fn row_count(&self, target: &MessageTarget) -> usize {
        match target {
            MessageTarget::Post(id) => {
                let place = self.room.timeline.position(id);
                place.map_or(0, |place| self.height_at(place))
            }
            MessageTarget::Pending(nonce) => {
                let mut unsent = self.outbox_messages();
                let found = unsent.find(|own| own.nonce == *nonce);
                found.map_or(0, |own| self.outbox_rows(own).len())
            }
        }
    }

    /// Returns the height in rows of the item at `place`, or of the next one if that is gone; 0 if there is none.
    pub fn height_at(&self, place: &ItemPosition) -> usize {
        let first = self.forward_from(place).next();
        first.map_or(0, |context| self.item_rows(context, false).len())
    }

    pub fn wants_older(&self) -> bool {
        let timeline = &self.room.timeline;
        if timeline.older != HistoryEdge::More || timeline.has_skipped_many() {
            return false;
        }
        match &self.room.position {
            ScrollPosition::Newest => {
                let wanted = self.height.max(AHEAD_ITEMS);
                timeline.iter().rev().take(wanted).count() < wanted
            }
            ScrollPosition::At { top, .. } => {
                timeline.before(top).take(AHEAD_ITEMS).count() < AHEAD_ITEMS
            }
        }
    }

    pub fn wants_newer(&self) -> bool {
        let timeline = &self.room.timeline;
        if timeline.newer != HistoryEdge::More || timeline.has_skipped_many() {
            return false;
        }
        let ahead = self.height + AHEAD_ITEMS;
        match &self.room.position {
            ScrollPosition::Newest => true,
            ScrollPosition::At { top, .. } => timeline.from(top).take(ahead).count() < ahead,
        }
    }

    /// Returns the newest rows. If they do not fill the view, blank rows come first.
    fn last_rows(&self) -> Vec<Row> {
        let mut rows = self.pending_rows();
        rows.reverse();
        let mut topmost = None;
        for context in self.back_from(None) {
            if rows.len() >= self.height {
                break;
            }
            topmost = Some((context, rows.len()));
            rows.extend(self.rows_of_item(context, false).rev());
        }
        // The topmost message always shows its author.
        if let Some((context, at)) = topmost {
            rows.truncate(at);
            rows.extend(self.rows_of_item(context, true).rev());
        }
        rows.resize_with(self.height, Row::default);
        rows.reverse();
        rows
    }

    fn rows_from(&self, top: &ItemPosition, row: usize) -> Vec<Row> {
        let mut pending = self.pending_rows();
        let mut rows = Vec::new();
        let mut skip = row;
        for context in self.forward_from(top) {
            let item_rows = self.rows_of_item(context, rows.is_empty());
            let below = skip.saturating_sub(item_rows.len());
            if self.is_last(context.place) && skip >= item_rows.len() && below < pending.len() {
                pending.drain(..below);
                break;
            }
            // After a resize, the item may have fewer rows than the scroll position assumes.
            let skipped = skip.min(item_rows.len().saturating_sub(1));
            skip = 0;
            rows.extend(skip_rows(item_rows.collect(), skipped));
            if rows.len() >= self.height {
                break;
            }
        }
        rows.extend(pending);
        rows.truncate(self.height);
        rows
    }

    pub(super) fn is_last(&self, place: &ItemPosition) -> bool {
        let last = self.room.timeline.iter().next_back();
        last.is_some_and(|(last, _)| last == place)
    }

    fn rows_of_item(
        &self,
        context: ItemContext<'_>,
        topmost: bool,
    ) -> impl DoubleEndedIterator<Item = Row> + ExactSizeIterator + use<> {
        let post = context.item.post();
        let target = post.map(|post| MessageTarget::Post(post.message.id.clone()));
        let lines = self.item_rows(context, topmost).into_iter();
        lines.map(move |line| Row {
            line,
            target: target.clone(),
        })
    }

    /// Returns the rows of the user's own messages that no node has acknowledged. They are shown below all other rows,
    /// unless the user reads further back and newer messages are not loaded.
    pub(super) fn pending_rows(&self) -> Vec<Row> {
        if self.room.top_item().is_some() && self.room.timeline.newer != HistoryEdge::End {
            return Vec::new();
        }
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
            let before = items.peek().copied();
            Some(ItemContext {
                before,
                place,
                item,
            })
        })
    }

    /// Returns the messages and notices from `top` on, each with the item above it.
    pub(super) fn forward_from(
        &self,
        top: &ItemPosition,
    ) -> impl Iterator<Item = ItemContext<'a>> + use<'a> {
        let timeline = &self.room.timeline;
        let mut above = timeline.before(top).next_back();
        timeline.from(top).map(move |(place, item)| {
            let before = above.replace((place, item));
            ItemContext {
                before,
                place,
                item,
            }
        })
    }
}

/// Drops the first `skipped` rows of a message or notice. If the author's name was among them, moves the name to the
/// first remaining row.
fn skip_rows(mut rows: Vec<Row>, skipped: usize) -> Vec<Row> {
    let named = rows[..skipped].iter().position(|row| row.name().is_some());
    if let Some(name) = named.and_then(|at| rows[at].name().cloned())
        && has_name_column(&rows[skipped].line)
        && let Some(place) = rows[skipped].name_mut()
    {
        // The row of an app's name has other widths.
        let cells = width(&place.content);
        let text = truncate(name.content.trim_start(), cells);
        *place = Span::styled(" ".repeat(cells - width(&text)) + &text, name.style);
    }
    rows.split_off(skipped)
}
