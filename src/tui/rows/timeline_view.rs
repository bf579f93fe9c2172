//! Renders the messages and notices of a timeline as rows of styled text.

use std::mem::take;

use chat_protocol::requests::URGENT_SIGN;
use chat_protocol::{MessageId, Ts, Uid};
use ratatui::layout::Rect;
use ratatui::style::Style;
use ratatui::text::{Line, Span};

use super::quote_rows;
use super::text_renderer::{TextRenderer, TextRow, in_column};
use super::{addressees, file_rows, footer_rows, name_column, reaction_rows};
use crate::input::keys::Action;
use crate::model::event::OutboxEntry;
use crate::model::room::TuiRoom;
use crate::model::selection::MessageTarget;
use crate::model::state::{Me, State};
use crate::model::timeline::{Item, ItemPosition, Post};
use crate::model::unsent;
use crate::text::file_lines;
use crate::text::sanitize::{expand_tabs, pad, sanitize_text, truncate, width};
use crate::text::theme::Theme;
use crate::text::wrap::wrap;

/// The index of the span with the author's name in a message's row. The time comes first.
pub const NAME_SPAN: usize = 1;

/// The width of a time such as "12:04 " in cells.
const TIME_CELLS: usize = 6;

/// A message or notice of the timeline, with the item above it. That item determines whether separators and the
/// author's name appear.
#[derive(Clone, Copy)]
pub struct ItemContext<'a> {
    pub before: Option<(&'a ItemPosition, &'a Item)>,
    pub place: &'a ItemPosition,
    pub item: &'a Item,
}

/// Renders the messages and notices of a room as rows of text.
#[derive(Clone, Copy)]
pub struct TimelineView<'a> {
    state: &'a State,
    pub room: &'a TuiRoom,
    theme: Theme,
    /// The number of rows that the screen has for messages.
    pub height: usize,
    /// The width of a row in cells.
    cells: usize,
    name_cells: usize,
}

impl<'a> TimelineView<'a> {
    pub fn new(state: &'a State, room: &'a TuiRoom, area: Rect) -> TimelineView<'a> {
        let cells = usize::from(area.width);
        TimelineView {
            state,
            room,
            theme: state.theme,
            height: usize::from(area.height),
            cells,
            name_cells: name_column::cells(state, room, cells),
        }
    }

    /// Renders a message or a notice. If `topmost` is true, the author's name always appears.
    pub fn item_rows(&self, context: ItemContext<'_>, topmost: bool) -> Vec<Line<'static>> {
        let before = context.before;
        let place = context.place;
        let mut rows = Vec::new();
        let id_above = before.and_then(|(_, above)| Some(&above.post()?.message.id));
        if let Some(root) = id_above.filter(|id| self.is_own_root(id)) {
            rows.extend(self.replies_rule(root));
        }
        if before.is_none_or(|(above, _)| self.day(above.ts) != self.day(place.ts)) {
            rows.push(self.separator(&self.day(place.ts), self.theme.quiet()));
        }
        // The first unread message itself may be folded.
        let is_first_unread = |first: &ItemPosition| {
            first <= place
                && before.map_or(
                    self.room.timeline.oldest_ts() <= Some(first.ts),
                    |(above, _)| above < first,
                )
        };
        if self.room.first_unread.as_ref().is_some_and(is_first_unread) {
            rows.push(self.separator("new", self.theme.accent()));
        }
        match context.item {
            Item::Post(post) => {
                let timeline = &self.room.timeline;
                let is_whole = |item: &&Item| {
                    item.post()
                        .is_none_or(|post| !timeline.is_folded(&post.message.id))
                };
                let above = before.map(|(_, above)| above).filter(is_whole);
                let continued = !topmost
                    && rows.is_empty()
                    && above.is_some_and(|above| above.is_continued_by(&post.message));
                let first = rows.len();
                if let Some(pointer) = timeline.pointer(&post.message.id) {
                    let lines = quote_rows::pointer(
                        self.state,
                        self.room,
                        pointer,
                        place.ts,
                        id_above,
                        self.text_cells(),
                    );
                    self.push_body(Some(place.ts), None, in_column(lines), false, &mut rows);
                } else {
                    self.push_post(post, above, continued, &mut rows);
                }
                if let Some(MessageTarget::Post(id)) = self.selected()
                    && *id == post.message.id
                {
                    self.mark_selected(&mut rows[first..]);
                }
            }
            Item::Presence { came, went } => self.push_presence(came, went, &mut rows),
            Item::Note(note) => {
                let style = if note.wrong {
                    self.theme.wrong()
                } else {
                    self.theme.quiet()
                };
                let sign = if note.wrong { "!" } else { "·" };
                self.push_sentence(sign, &note.text, style, &mut rows);
            }
            Item::PageEvent(event) => {
                let text = format!("· {}", sanitize_text(&event.text, false));
                let lines = wrap(&[(&text, self.theme.quiet())], self.text_cells());
                self.push_body(Some(place.ts), None, in_column(lines), false, &mut rows);
            }
        }
        rows
    }

    /// Returns the user's own messages that no node has acknowledged. They are shown below all other messages.
    pub fn outbox_messages(&self) -> impl Iterator<Item = &OutboxEntry> {
        let thread = self.state.thread.as_deref();
        let thread = thread.filter(|_| !self.is_beside_thread());
        let hides_replies = self.is_beside_thread() && self.state.folds_replies_in(self.room);
        unsent::messages_in_view(self.state, &self.room.name, thread)
            .filter(move |own| !hides_replies || own.reply_to().is_none() || own.failed.is_some())
    }

    /// Renders a message that no node has acknowledged.
    pub fn outbox_rows(&self, own: &OutboxEntry) -> Vec<Line<'static>> {
        let theme = self.theme;
        let (sign, style) = match &own.failed {
            None => {
                let follow_ups = unsent::follow_up_label(self.state, &own.nonce);
                (format!(" … sending{follow_ups}"), theme.quiet())
            }
            Some(reason) => {
                let again = self.state.keys.first(Action::Resend);
                let again = again.unwrap_or_else(|| "/resend".to_owned());
                let sign =
                    format!(" ✗ not sent: {reason} ({again} sends it again, /discard drops it)");
                (sign, theme.wrong())
            }
        };
        let mut rows = Vec::new();
        let me = self.state.me.as_ref().map(|me| (me.name.as_str(), &me.uid));
        let mut text = in_column(self.quote(own.reply_to()));
        let (words, files) = match self.state.files.of_message(&own.nonce) {
            Some(message) => (
                message.words.as_deref().unwrap_or_default(),
                &message.files[..],
            ),
            None => (own.text(), &[][..]),
        };
        let mut tail = &[(sign.as_str(), style)][..];
        if !words.is_empty() {
            text.extend(self.text_rows(words, theme.quiet(), None, false, take(&mut tail)));
        }
        for file in files {
            text.extend(in_column(file_rows::unsent(
                self.state,
                file,
                self.text_cells(),
                take(&mut tail),
            )));
        }
        self.push_body(Some(own.ts), me, text, false, &mut rows);
        if let Some(MessageTarget::Pending(nonce)) = self.selected()
            && *nonce == own.nonce
        {
            self.mark_selected(&mut rows);
        }
        rows
    }

    fn selected(&self) -> Option<&MessageTarget> {
        let selection = self.state.selection.as_ref();
        Some(&selection.filter(|_| !self.is_beside_thread())?.target)
    }

    /// Returns whether this is the room beside the open thread. The thread has the keys and the selection.
    fn is_beside_thread(&self) -> bool {
        let thread = self.state.thread.as_ref();
        thread.is_some_and(|pane| !std::ptr::eq(&pane.room, self.room))
    }

    fn begins_open_thread(&self, id: &MessageId) -> bool {
        let thread = self.state.thread.as_ref();
        thread.is_some_and(|pane| pane.root == *id)
    }

    /// Highlights the time and the name of the selected message. The text keeps its style.
    fn mark_selected(&self, rows: &mut [Line<'static>]) {
        for row in rows.iter_mut().filter(|row| has_name_column(row)) {
            let mut cells = 0;
            for span in &mut row.spans {
                if cells < self.indent() {
                    span.style = span.style.patch(self.theme.chosen());
                }
                cells += width(&span.content);
            }
        }
    }

    /// Renders the quote of the message that a reply refers to, as a row above the text.
    fn quote(&self, answered: Option<&MessageId>) -> Vec<Line<'static>> {
        let chosen = answered.filter(|id| !self.is_own_root(id));
        Vec::from_iter(
            chosen.map(|id| quote_rows::answered(self.state, self.room, id, self.text_cells())),
        )
    }

    /// Returns whether this view shows the thread that begins with this message.
    fn is_own_root(&self, id: &MessageId) -> bool {
        self.begins_open_thread(id) && !self.is_beside_thread()
    }

    fn push_post(
        &self,
        post: &Post,
        above: Option<&Item>,
        continued: bool,
        rows: &mut Vec<Line<'static>>,
    ) {
        let theme = self.theme;
        let message = &*unsent::with_waiting(self.state, &post.message);
        let mentioned = self.state.reader();
        let mentioned = mentioned.filter(|_| match &message.reply_to {
            Some(id) if self.is_own_root(id) => self.state.is_named_in(message, true),
            _ => self.state.is_addressed_by(message, true),
        });

        let mut tail = Vec::new();
        if message.edited.is_some() {
            tail.push((" (edited)", theme.quiet()));
        }
        if self.state.is_broadcast(&message.id) {
            tail.push((" (also sent to the room)", theme.quiet()));
        }
        if message.late {
            tail.push((" (came late)", theme.warning()));
        }
        let under_way = unsent::pending_labels(self.state, &message.id);
        tail.extend(
            under_way
                .iter()
                .map(|label| (label.as_str(), theme.warning())),
        );
        match post.copies {
            0 => {}
            1 => tail.push((" ✓", theme.quiet())),
            2.. => tail.push((" ✓✓", theme.quiet())),
        }
        // A reply to the message above needs no quotation.
        let is_obvious = |id: &&MessageId| {
            above
                .and_then(Item::post)
                .is_some_and(|above| above.message.id == **id)
        };
        let mut text =
            in_column(self.quote(message.reply_to.as_ref().filter(|id| !is_obvious(id))));
        let (words, files) = match message.text.as_deref() {
            Some(text) if self.state.display.is_plain => (text, Vec::new()),
            Some(text) => file_lines::split(&message.id, text),
            None => ("message deleted", Vec::new()),
        };
        // Without a server, the client does not know the apps.
        let is_alert = self.state.directory.apps.contains(&message.uid)
            || message.reactions.contains_key(URGENT_SIGN);
        let mut words = words;
        if let Some((names, rest)) =
            addressees::split(words).filter(|_| is_alert && !self.state.display.is_plain)
        {
            let style = if self.state.mentions_in(names).word {
                theme.accent()
            } else {
                theme.strong()
            };
            tail.splice(..0, [(" · ", theme.quiet()), (names, style)]);
            words = rest;
        }
        let mut tail = &tail[..];
        if !words.is_empty() || files.is_empty() {
            let style = if message.text.is_some() {
                theme.plain()
            } else {
                theme.quiet()
            };
            let folds = self.folds(&message.id);
            text.extend(self.text_rows(words, style, mentioned, folds, take(&mut tail)));
        }
        for file in files {
            text.extend(in_column(file_rows::stored(
                self.state,
                &file.link,
                self.text_cells(),
                take(&mut tail),
            )));
        }
        text.extend(in_column(quote_rows::linked(
            self.state,
            self.room,
            words,
            self.text_cells(),
        )));
        let writer = (!continued).then_some((message.from.as_str(), &message.uid));
        let found = self.room.found.as_ref() == Some(&message.id)
            || (self.is_beside_thread() && self.begins_open_thread(&message.id));
        self.push_body(Some(message.ts), writer, text, found, rows);
        let state = self.state;
        let cells = self.text_cells();
        let mut marks = reaction_rows::rows(state, message, cells);
        marks.extend(footer_rows::urgency(state, &message.id, cells));
        marks.extend(footer_rows::replies(state, self.room, &message.id, cells));
        self.push_body(None, None, in_column(marks), false, rows);
    }

    /// Returns the reaction whose emoji is drawn in a cell of the view, with its message.
    pub fn reaction_at(&self, row: usize, column: usize) -> Option<(MessageId, String)> {
        let row = self.visible_rows().into_iter().nth(row)?;
        let MessageTarget::Post(id) = row.target? else {
            return None;
        };
        let message = &*unsent::with_waiting(self.state, self.room.timeline.message(&id)?);
        let own_rows = reaction_rows::rows(self.state, message, self.text_cells());
        let drawn = row.line.to_string();
        let text = reaction_rows::from_cell(&drawn, self.indent());
        if own_rows.iter().all(|own| own.to_string() != text) {
            return None;
        }
        let emoji = reaction_rows::emoji_at(message, text, column.checked_sub(self.indent())?)?;
        Some((id, emoji))
    }

    fn push_presence(&self, came: &[String], went: &[String], rows: &mut Vec<Line<'static>>) {
        let named_max = if self.cells < 70 { 2 } else { 4 };
        let sides = [(came, "joined"), (went, "went offline")];
        let sides = sides.iter().filter(|(names, _)| !names.is_empty());
        let sides = sides.map(|(names, did)| format!("{} {did}", join_names(names, named_max)));
        let text = sides.collect::<Vec<_>>().join("; ");
        self.push_sentence("·", &text, self.theme.quiet(), rows);
    }

    /// Adds the rows of a notice: `text` in the text column, and the symbol `sign` in the name column.
    fn push_sentence(&self, sign: &str, text: &str, style: Style, rows: &mut Vec<Line<'static>>) {
        let gap = TIME_CELLS + self.name_cells - 1;
        let text_cells = self.cells.saturating_sub(self.indent());
        let lines = self.state.links.on_screen.mark_lines(text, style);
        for (at, row) in wrap(&lines, text_cells).into_iter().enumerate() {
            let head = if at == 0 {
                format!("{}{sign}{}", " ".repeat(gap), self.bar())
            } else {
                format!("{}{}", " ".repeat(gap + 1), self.bar())
            };
            rows.push(prepend_spans(
                vec![Span::styled(head, self.theme.quiet())],
                row,
            ));
        }
    }

    /// Renders a message's text for the text column. `tail` has labels such as "(edited)", which follow the text.
    /// Highlights mentions of `me`.
    fn text_rows(
        &self,
        text: &str,
        base: Style,
        me: Option<&Me>,
        folds: bool,
        tail: &[(&str, Style)],
    ) -> Vec<TextRow> {
        let dress = TextRenderer {
            theme: self.theme,
            base,
            me,
            is_room: &|name| self.state.rooms.iter().any(|room| room.name == name),
            mentions_somebody: &|mention| self.state.mentions_somebody(self.room, mention),
            mentions_me: &|mention| {
                me.is_some() && self.state.mentions_in(mention) != chat_markup::Mentions::default()
            },
            links: &self.state.links.on_screen,
            cells: self.text_cells(),
            full_cells: self.cells,
        };
        if self.state.display.is_plain {
            in_column(dress.plain_rows(&expand_tabs(text, &mut 0), tail))
        } else if chat_markup::is_plain(text) {
            in_column(dress.plain_rows(text, tail))
        } else {
            let hint = folds.then(|| self.unfold_hint());
            dress.rows(
                &self.state.display.markup_cache.blocks(text),
                hint.as_deref(),
                tail,
            )
        }
    }

    /// Names the keys that select a message and unfold it. The text does not depend on the selection, so that no row
    /// wraps differently when it begins.
    fn unfold_hint(&self) -> String {
        let keys = &self.state.keys;
        let unfold = keys.first(Action::Unfold);
        match keys.first(Action::Select).zip(unfold) {
            Some((select, unfold)) => format!("click, or {select} {unfold}"),
            None => "click".to_owned(),
        }
    }

    /// Returns whether the long blocks of a message are folded. A message that the user has jumped to is shown in full.
    fn folds(&self, id: &MessageId) -> bool {
        !self.room.timeline.unfolded.contains(id) && self.room.found.as_ref() != Some(id)
    }

    /// Adds rows with time, name and text. Only the first row shows time and name.
    fn push_body(
        &self,
        ts: Option<Ts>,
        writer: Option<(&str, &Uid)>,
        mut text: Vec<TextRow>,
        found: bool,
        rows: &mut Vec<Line<'static>>,
    ) {
        // The sign `▸` marks the message that the user has jumped to.
        let (sign, time_style) = if found {
            ("▸", self.theme.strong())
        } else {
            (" ", self.theme.quiet())
        };
        let mark = writer.map_or("", |(_, uid)| name_column::mark(self.state, uid));
        let mut ts = ts;
        let mut writer = writer;
        // The mark must not shorten an app's name, so a long name gets a row for itself.
        if let Some((name, uid)) = writer
            .take_if(|(name, _)| !mark.is_empty() && width(name) + width(mark) > self.name_cells)
        {
            let time = ts
                .take()
                .map_or(String::new(), |ts| format!("{}{sign}", self.time(ts)));
            let name = truncate(name, self.cells.saturating_sub(TIME_CELLS + width(mark)));
            rows.push(Line::from(vec![
                Span::styled(time, time_style),
                Span::styled(name, self.theme.name(uid)),
                Span::styled(mark, self.theme.quiet()),
            ]));
        }
        if ts.is_some() && text.first().is_some_and(|row| row.is_full_width) {
            text.insert(0, Line::default().into());
        }
        for (at, row) in text.into_iter().enumerate() {
            if row.is_full_width {
                let no_time_and_name = vec![Span::default(); NAME_SPAN + 1];
                rows.push(prepend_spans(no_time_and_name, row.line));
                continue;
            }
            let time = match ts {
                Some(ts) if at == 0 => format!("{}{sign}", self.time(ts)),
                Some(_) | None => " ".repeat(TIME_CELLS),
            };
            let (name, style) = match writer {
                Some((name, uid)) if at == 0 => {
                    let name = truncate(name, self.name_cells);
                    let gap =
                        " ".repeat(self.name_cells.saturating_sub(width(&name) + width(mark)));
                    (gap + &name, self.theme.name(uid))
                }
                Some(_) | None => (pad("", self.name_cells), self.theme.plain()),
            };
            let mark = if at == 0 && writer.is_some() {
                mark
            } else {
                ""
            };
            let head = vec![
                Span::styled(time, time_style),
                Span::styled(name, style),
                Span::styled(format!("{mark}{}", self.bar()), self.theme.quiet()),
            ];
            rows.push(prepend_spans(head, row.line));
        }
    }

    /// Renders the line between a thread's first message and its replies.
    fn replies_rule(&self, root: &MessageId) -> Option<Line<'static>> {
        let messages = self.room.timeline.messages_newest_first();
        let label = match messages
            .filter(|message| message.id != *root && !message.deleted)
            .count()
        {
            0 => return None,
            1 => "1 reply".to_owned(),
            count => format!("{count} replies"),
        };
        Some(self.separator(&label, self.theme.quiet()))
    }

    /// Renders a horizontal line with a word in the middle.
    fn separator(&self, word: &str, style: Style) -> Line<'static> {
        let word = truncate(word, self.cells.saturating_sub(4));
        let dashes = self.cells.saturating_sub(width(&word) + 2);
        let left = dashes / 2;
        let text = format!("{} {word} {}", "─".repeat(left), "─".repeat(dashes - left));
        Line::from(Span::styled(text, style))
    }

    /// Returns the separator between names and texts.
    fn bar(&self) -> &'static str {
        if self.cells < 45 { " " } else { " │ " }
    }

    /// Returns the number of cells before the texts.
    fn indent(&self) -> usize {
        TIME_CELLS + self.name_cells + width(self.bar())
    }

    fn text_cells(&self) -> usize {
        self.cells.saturating_sub(self.indent()).max(2)
    }

    fn time(&self, ts: Ts) -> String {
        self.state.format_time(ts, "%H:%M")
    }

    fn day(&self, ts: Ts) -> String {
        self.state.format_time(ts, "%A, %-d %B %Y")
    }
}

/// Returns whether a message's row has cells for the author's name. A row of code that takes the full width has none.
pub(super) fn has_name_column(row: &Line<'_>) -> bool {
    let name = row.spans.get(NAME_SPAN);
    name.is_some_and(|name| !name.content.is_empty())
}

/// Joins names as in `ana, bo and cy`. A list of more than `named_max + 1` names is cut after `named_max` names, as in
/// `ana, bo and 2 others`.
fn join_names(names: &[String], named_max: usize) -> String {
    match names {
        [] => String::new(),
        [one] => one.clone(),
        [first @ .., last] if names.len() <= named_max + 1 => {
            format!("{} and {last}", first.join(", "))
        }
        many => {
            let others = many.len() - named_max;
            format!("{} and {others} others", many[..named_max].join(", "))
        }
    }
}

fn prepend_spans(mut head: Vec<Span<'static>>, row: Line<'static>) -> Line<'static> {
    head.extend(row.spans);
    Line::from(head)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_list_of_names_is_shortened_to_the_first_few() {
        let names = |count: usize| -> Vec<String> {
            let all = ["ana", "bo", "cy", "dan", "eve"];
            all[..count].iter().map(ToString::to_string).collect()
        };
        assert_eq!(join_names(&names(1), 2), "ana");
        assert_eq!(join_names(&names(2), 2), "ana and bo");
        assert_eq!(join_names(&names(3), 2), "ana, bo and cy");
        assert_eq!(join_names(&names(5), 2), "ana, bo and 3 others");
    }
}
