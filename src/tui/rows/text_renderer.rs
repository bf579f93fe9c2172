//! Renders a message's Markdown text as styled rows. Code blocks have no left or right border, so that selecting them
//! with the mouse copies only the code.

use std::borrow::Cow;

use chat_markup::name_prefix;
use ratatui::style::{Modifier, Style};
use ratatui::text::{Line, Span};

use super::table_layout::{TableLayout, borrowed, line_width};
use crate::model::state::Me;
use crate::text::hyperlinks::Hyperlinks;
use crate::text::markup::{
    BlockBody, DisplayBlock, Part, PartKind, StyledText, TextKind, TextStyle, TokenKind,
};
use crate::text::sanitize::{truncate, width};
use crate::text::theme::Theme;
use crate::text::wrap::{wrap, wrap_with_marker};

/// The horizontal rules above and below a code block are at least this many cells wide, unless the row is narrower.
const RULE_CELLS_MIN: usize = 16;

/// The number of rows that a folded block shows.
const FOLDED_ROWS: usize = 10;

/// Begins each row that continues a line of code.
const WRAP_MARKER: &str = "↪ ";

/// A row of a message's text.
pub struct TextRow {
    pub line: Line<'static>,
    /// Whether the row also takes the columns of the time and the name.
    pub is_full_width: bool,
}

impl From<Line<'static>> for TextRow {
    fn from(line: Line<'static>) -> TextRow {
        TextRow {
            line,
            is_full_width: false,
        }
    }
}

/// Returns these lines as rows of the text column.
pub fn in_column(lines: Vec<Line<'static>>) -> Vec<TextRow> {
    lines.into_iter().map(TextRow::from).collect()
}

/// Renders the texts of messages as rows, with the settings in these fields.
#[derive(Clone, Copy)]
pub struct TextRenderer<'a> {
    pub theme: Theme,
    /// The style of text without markup.
    pub base: Style,
    /// The signed-in user. Mentions of this user are highlighted. `None` turns this highlighting off.
    pub me: Option<&'a Me>,
    /// Returns whether a room with this name exists. Only then is `#name` highlighted in a text.
    pub is_room: &'a dyn Fn(&str) -> bool,
    /// Returns whether the mention at the start of a text notifies somebody. Only then is it highlighted.
    pub mentions_somebody: &'a dyn Fn(&str) -> bool,
    /// Returns whether a mention, such as `@room` or that of a group, includes the user.
    pub mentions_me: &'a dyn Fn(&str) -> bool,
    pub links: &'a Hyperlinks,
    /// The width of a row in cells.
    pub cells: usize,
    /// The width that a code block takes if its lines do not fit into `cells`.
    pub full_cells: usize,
}

impl TextRenderer<'_> {
    /// Renders the blocks of a text as rows. `tail` has labels such as "(edited)", which follow the text. With
    /// `unfold_hint`, which says how to see them in full, long blocks are folded.
    pub fn rows(
        &self,
        blocks: &[DisplayBlock],
        unfold_hint: Option<&str>,
        tail: &[(&str, Style)],
    ) -> Vec<TextRow> {
        let mut rows = Vec::new();
        for (at, block) in blocks.iter().enumerate() {
            let tail = if at + 1 == blocks.len() { tail } else { &[] };
            let start = rows.len();
            for (at, part) in block.parts.iter().enumerate() {
                let tail = if at + 1 == block.parts.len() {
                    tail
                } else {
                    &[]
                };
                let is_full_width = self.needs_full_width(part);
                let cells = if is_full_width {
                    self.full_cells
                } else {
                    self.cells
                };
                let lines = TextRenderer { cells, ..*self }.part_rows(part, tail);
                rows.extend(lines.into_iter().map(|line| TextRow {
                    line,
                    is_full_width,
                }));
            }
            if let Some(hint) = unfold_hint.filter(|_| block.is_long()) {
                rows.truncate(start + FOLDED_ROWS);
                let offer = format!("… show all {} lines: {hint}", block.lines);
                let mut pieces = vec![(offer.as_str(), self.theme.quiet())];
                pieces.extend_from_slice(tail);
                rows.extend(in_column(wrap(&pieces, self.cells)));
            }
        }
        rows
    }

    /// Returns whether this is code that does not fit into the text column. Code that could pass for other people's
    /// messages stays in that column.
    fn needs_full_width(&self, part: &Part) -> bool {
        let BlockBody::Code { lines, .. } = &part.text.body else {
            return false;
        };
        let needed = width(&part.text.next_prefix) + longest_line(lines);
        needed > self.cells
            && self.full_cells > self.cells
            && !lines.iter().any(|line| begins_like_message(line))
    }

    fn part_rows(&self, part: &Part, tail: &[(&str, Style)]) -> Vec<Line<'static>> {
        let mut rows = Vec::new();
        let Part { text: block, kind } = part;
        let before_max = self.cells / 2;
        let first = truncate(&block.first_prefix, before_max);
        let further = truncate(&block.next_prefix, before_max);
        let cells = self.cells - width(&first).max(width(&further));
        let lines = match (kind, &block.body) {
            (PartKind::Table { alignments, rows }, _) => {
                let rows = rows.iter().map(|row| {
                    row.iter()
                        .map(|cell| self.styled(cell, block.quoted))
                        .collect()
                });
                let table = TableLayout {
                    rows: rows.collect(),
                    alignments,
                    rules: self.theme.quiet(),
                };
                let mut lines = table.lines(cells);
                append_labels(tail, cells, &mut lines);
                lines
            }
            (_, BlockBody::Text(pieces)) => {
                let mut styled = self.styled(pieces, block.quoted);
                if matches!(kind, PartKind::Heading { level: ..=2 }) {
                    for (_, style) in &mut styled {
                        *style = style.add_modifier(Modifier::UNDERLINED);
                    }
                }
                styled.extend(tail.iter().map(|(text, style)| ((*text).into(), *style)));
                wrap(&borrowed(&styled), cells)
            }
            (_, BlockBody::Code { language, lines }) => self.code_block(language, lines, cells),
        };
        for (row, mut line) in lines.into_iter().enumerate() {
            let before = if row == 0 { &first } else { &further };
            if !before.is_empty() {
                let span = Span::styled(before.clone(), self.theme.quiet());
                line.spans.insert(0, span);
            }
            rows.push(line);
        }
        if !tail.is_empty() && matches!(block.body, BlockBody::Code { .. }) {
            self.close_code_block(tail, &mut rows);
        }
        rows
    }

    /// Appends the labels in `tail`, such as "(edited)", to the horizontal rule below a code block. Shortens the rule
    /// if the row is too narrow for both. If nothing of the rule would remain, puts the labels on a new row instead.
    fn close_code_block(&self, tail: &[(&str, Style)], rows: &mut Vec<Line<'static>>) {
        let wanted = tail.iter().map(|(text, _)| width(text)).sum::<usize>();
        if let Some(line) = rows.last_mut() {
            let over = (line_width(line) + wanted).saturating_sub(self.cells);
            let rule = line.spans.last_mut();
            if let Some(rule) = rule.filter(|rule| rule.content.chars().count() > over) {
                let left = rule.content.chars().count() - over;
                rule.content = rule.content.chars().take(left).collect::<String>().into();
            }
        }
        append_labels(tail, self.cells, rows);
    }

    /// Renders a text without markup. `tail` has labels such as "(edited)", which follow the text.
    pub fn plain_rows(&self, text: &str, tail: &[(&str, Style)]) -> Vec<Line<'static>> {
        let mut styled = Vec::new();
        self.push_mentions(text, self.base, &mut styled);
        styled.extend(tail.iter().map(|(text, style)| ((*text).into(), *style)));
        wrap(&borrowed(&styled), self.cells)
    }

    fn styled<'p>(&self, pieces: &'p [StyledText], quoted: bool) -> Vec<(Cow<'p, str>, Style)> {
        let mut styled = Vec::new();
        let base = if quoted {
            self.base.patch(self.theme.quiet())
        } else {
            self.base
        };
        for StyledText {
            text,
            style: look,
            leads_to,
        } in pieces
        {
            let style = self.style(text, *look, base);
            match look.kind {
                // Without colours, inline code needs backticks to differ from normal text.
                TextKind::Code if !self.theme.colour => {
                    styled.push((Cow::Owned(format!("`{text}`")), style));
                }
                TextKind::Text => self.push_mentions(text, style, &mut styled),
                TextKind::Mention => {
                    // `text` begins with a mention, such as `@ann`. In languages without spaces between words, `text`
                    // may continue after the name, as in `@annさん`. That remainder gets the style of normal text. If the
                    // mention names the signed-in user, `push_mentions` highlights it.
                    let is_me = self.me.is_some_and(|me| !me.mentions_in(text).is_empty());
                    let name = if is_me { "" } else { name_prefix(text) };
                    let rest = self.style(
                        text,
                        TextStyle {
                            kind: TextKind::Text,
                            ..*look
                        },
                        base,
                    );
                    if !name.is_empty() {
                        styled.push((name.into(), style));
                    }
                    self.push_mentions(&text[name.len()..], rest, &mut styled);
                }
                TextKind::Link => styled.push((text.into(), self.links.mark(text, style))),
                TextKind::Address if let Some(address) = leads_to => {
                    styled.push((text.into(), self.links.mark_address(address, style)));
                }
                TextKind::Address | TextKind::Code | TextKind::Warning | TextKind::Room => {
                    styled.push((text.into(), style));
                }
            }
        }
        styled
    }

    fn style(&self, text: &str, look: TextStyle, base: Style) -> Style {
        let theme = self.theme;
        let mut style = match look.kind {
            TextKind::Text => base,
            TextKind::Code => base.patch(theme.inline_code()),
            TextKind::Link => base.patch(theme.link()),
            TextKind::Address => theme.quiet(),
            TextKind::Warning => theme.warning(),
            TextKind::Mention if (self.mentions_me)(text) => base.patch(theme.accent()),
            TextKind::Mention if (self.mentions_somebody)(text) => base.patch(theme.strong()),
            TextKind::Room if (self.is_room)(text.trim_start_matches('#')) => {
                base.patch(theme.strong())
            }
            TextKind::Mention | TextKind::Room => base,
        };
        if look.strong {
            style = style.add_modifier(Modifier::BOLD);
        }
        if look.emphasis {
            style = style.add_modifier(Modifier::ITALIC);
        }
        if look.strike {
            // Dim the text too, because not every terminal supports strikethrough.
            style = style.add_modifier(Modifier::CROSSED_OUT | Modifier::DIM);
        }
        style
    }

    /// Appends `text` to the list `to` as styled pieces, with the mentions of the signed-in user highlighted.
    fn push_mentions<'p>(&self, text: &'p str, style: Style, to: &mut Vec<(Cow<'p, str>, Style)>) {
        let mut from = 0;
        for mention in self.me.map_or(Vec::new(), |me| me.mentions_in(text)) {
            if mention.start > from {
                to.push((text[from..mention.start].into(), style));
            }
            from = mention.end;
            to.push((text[mention].into(), style.patch(self.theme.own_name())));
        }
        if from < text.len() {
            to.push((text[from..].into(), style));
        }
    }

    /// Renders a code block between two horizontal lines.
    fn code_block(
        &self,
        language: &str,
        lines: &[Vec<(TokenKind, String)>],
        cells: usize,
    ) -> Vec<Line<'static>> {
        let theme = self.theme;
        let across = longest_line(lines).max(RULE_CELLS_MIN).min(cells);
        let name = truncate(language, across.saturating_sub(6));
        let head = if name.is_empty() {
            String::new()
        } else {
            format!("── {name} ")
        };
        let rule = |head: String| {
            let dashes = "─".repeat(across.saturating_sub(width(&head)));
            Line::from(Span::styled(head + &dashes, theme.quiet()))
        };
        let marker = Span::styled(WRAP_MARKER, theme.quiet());
        let mut rows = vec![rule(head)];
        for line in lines {
            let pieces = line
                .iter()
                .map(|(kind, text)| (text.as_str(), theme.code(*kind)));
            let pieces: Vec<(&str, Style)> = pieces.collect();
            rows.extend(wrap_with_marker(&pieces, cells, Some(&marker)));
        }
        rows.push(rule(String::new()));
        rows
    }
}

/// Returns the width of the longest line of code in cells.
fn longest_line(lines: &[Vec<(TokenKind, String)>]) -> usize {
    let line_cells =
        |line: &Vec<(TokenKind, String)>| line.iter().map(|(_, text)| width(text)).sum();
    lines.iter().map(line_cells).max().unwrap_or(0)
}

/// Returns whether the first word of a line has the form of a message's time, such as `12:04`.
fn begins_like_message(line: &[(TokenKind, String)]) -> bool {
    let text: String = line.iter().map(|(_, text)| text.as_str()).collect();
    let word = text.split_whitespace().next().unwrap_or_default();
    word.split_once(':')
        .is_some_and(|(hours, minutes)| width(hours) == 2 && width(minutes) == 2)
}

/// Appends the labels in `tail` to the last row, or puts them on a new row if they do not fit into `cells`.
fn append_labels(tail: &[(&str, Style)], cells: usize, rows: &mut Vec<Line<'static>>) {
    let wanted = tail.iter().map(|(text, _)| width(text)).sum::<usize>();
    if let Some(line) = rows
        .last_mut()
        .filter(|line| line_width(line) + wanted <= cells)
    {
        let spans = tail
            .iter()
            .map(|(text, style)| Span::styled((*text).to_owned(), *style));
        line.spans.extend(spans);
    } else if let Some(((first, style), others)) = tail.split_first() {
        rows.extend(wrap(
            &[&[(first.trim_start(), *style)], others].concat(),
            cells,
        ));
    }
}
