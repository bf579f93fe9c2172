//! Draws the lists of the monitoring pane: nodes, rooms, links and events.

use std::borrow::Borrow;

use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::Style;
use ratatui::text::{Line, Span};

use super::has_focus;
use crate::model::monitor::cluster::MonitoredNode;
use crate::model::monitor::columns::{self, Column, LINKS, NODES, ROOMS};
use crate::model::monitor::events::{ClusterEvent, Severity};
use crate::model::monitor::report::down_state;
use crate::model::monitor::{List, Table, format};
use crate::model::state::State;
use crate::text::sanitize::{pad, sanitize_text, truncate, width};
use crate::text::theme::Theme;
use crate::view::drawing::draw_lines;

/// Maximum number of cells that the first column takes.
const NAME_CELLS_MAX: usize = 40;

/// A table has words as titles if at least this many of its columns fit then, or all of a shorter table. The details of a
/// node show the figures of the other columns.
const COLUMNS_WITH_WORDS_MIN: usize = 10;

/// A table, and where to draw it.
struct TableView<'a, T: 'static> {
    theme: Theme,
    columns: &'static [Column<T>],
    table: &'a Table,
    has_focus: bool,
    /// Whether the titles are words, and not abbreviations.
    has_words: bool,
    area: Rect,
}

/// Draws the table of the nodes. If `blank` is true, the last row of the area stays empty as a gap above the next list.
pub fn nodes(state: &State, blank: bool, area: Rect, buffer: &mut Buffer) {
    let cluster = state.monitor.cluster();
    let rows = columns::nodes(cluster);
    let height = area.height.saturating_sub(u16::from(blank));
    let gone = |node: &MonitoredNode| down_state(node, cluster, &state.zone);
    TableView::new(state, List::Nodes, NODES, Rect { height, ..area }).draw(&rows, gone, buffer);
}

pub fn rooms(state: &State, area: Rect, buffer: &mut Buffer) {
    let rows = columns::rooms(state.monitor.cluster());
    TableView::new(state, List::Rooms, ROOMS, area).draw(&rows, |_| None, buffer);
}

pub fn links(state: &State, area: Rect, buffer: &mut Buffer) {
    let rows = columns::links(state.monitor.cluster());
    TableView::new(state, List::Links, LINKS, area).draw(&rows, |_| None, buffer);
}

/// Draws the events, the newest first.
pub fn events(state: &State, area: Rect, buffer: &mut Buffer) {
    let monitor = &state.monitor;
    let (theme, cells) = (state.theme, usize::from(area.width));
    let heading = heading_style(theme, has_focus(monitor, List::Events));
    let mut lines = vec![Line::from(Span::styled(
        truncate(" EVENTS", cells),
        heading,
    ))];
    let events = &monitor.cluster().events;
    if events.is_empty() {
        let none = truncate(" nothing has happened since the pane was opened", cells);
        lines.push(Line::from(Span::styled(none, theme.quiet())));
    }
    let newest = events.iter().rev().skip(monitor.events_row);
    lines.extend(
        newest
            .take(usize::from(area.height))
            .map(|event| event_line(state, event, cells)),
    );
    draw_lines(lines, area, buffer);
}

fn event_line(state: &State, event: &ClusterEvent, cells: usize) -> Line<'static> {
    let theme = state.theme;
    let clock = format!(" {} ", format::clock(event.at, &state.zone));
    let style = match event.what.severity() {
        Severity::Good => theme.good(),
        Severity::Neutral => theme.plain(),
        Severity::Wrong => theme.wrong(),
    };
    let words = format!("{} {}", event.node, event.what.text());
    let words = truncate(&words, cells.saturating_sub(width(&clock)));
    Line::from(vec![
        Span::styled(clock, theme.quiet()),
        Span::styled(words, style),
    ])
}

/// Returns the style of a list's heading, which shows whether the list has the focus.
fn heading_style(theme: Theme, has_keys: bool) -> Style {
    if has_keys {
        theme.strong()
    } else {
        theme.quiet()
    }
}

impl<'a, T> TableView<'a, T> {
    /// Describes the table of `list`. The first of the `columns` has the rows' names.
    fn new(state: &'a State, list: List, columns: &'static [Column<T>], area: Rect) -> Self {
        let mut view = TableView {
            theme: state.theme,
            columns,
            table: state.monitor.table(list),
            has_focus: has_focus(&state.monitor, list),
            has_words: true,
            area,
        };
        let (fitting, _) = view.visible_columns(usize::from(area.width), 0);
        view.has_words = fitting >= columns.len().min(COLUMNS_WITH_WORDS_MIN);
        view
    }

    fn title(&self, column: &Column<T>) -> &'static str {
        match self.has_words {
            true => columns::title_in_words(column.title),
            false => column.title,
        }
    }

    fn cells(&self, column: &Column<T>) -> usize {
        column.cells.max(self.title(column).len())
    }

    /// Draws the table. If the callback `instead` returns a text for a row, the row shows this text in place of its
    /// columns. For example, a node that is down has no current numbers.
    fn draw<R: Borrow<T>>(
        &self,
        rows: &[R],
        instead: impl Fn(&T) -> Option<String>,
        buffer: &mut Buffer,
    ) {
        let cells = usize::from(self.area.width);
        let name = self.columns[0].text;
        let names: Vec<String> = rows.iter().map(|row| name(row.borrow())).collect();
        let longest = names.iter().map(|name| width(&sanitize_text(name, false)));
        let longest = longest.max().unwrap_or(0).min(NAME_CELLS_MAX);
        let (shown, first) = self.visible_columns(cells, longest);
        let chosen = self.table.selected_index(&names);
        let room = usize::from(self.area.height).saturating_sub(1).max(1);
        let from = (chosen + 1).saturating_sub(room);
        let mut lines = vec![self.heading(shown, first)];
        for (at, row) in rows.iter().enumerate().skip(from).take(room) {
            let row: &T = row.borrow();
            let mut line = match instead(row) {
                Some(words) => self.words(&name(row), &words, first, cells),
                None => self.row(row, shown, first),
            };
            if self.has_focus && at == chosen {
                line = line.style(self.theme.chosen());
            }
            lines.push(line);
        }
        draw_lines(lines, self.area, buffer);
    }

    /// Returns how many columns fit, and the width of the first column.
    fn visible_columns(&self, cells: usize, longest: usize) -> (usize, usize) {
        let least = self.columns.first().map_or(0, |first| first.cells);
        let mut first = least.max(longest.min(cells / 4));
        // Count a space before the first column, and one after each column.
        let mut used = 2 + first;
        let mut shown = 1;
        for column in &self.columns[1..] {
            if used + self.cells(column) + 1 > cells {
                break;
            }
            used += self.cells(column) + 1;
            shown += 1;
        }
        let free = cells.saturating_sub(used);
        first += free.min(longest.saturating_sub(first));
        (shown, first)
    }

    fn heading(&self, shown: usize, first: usize) -> Line<'static> {
        let style = heading_style(self.theme, self.has_focus);
        let mut text = String::from(" ");
        for (at, column) in self.columns[..shown].iter().enumerate() {
            text += &self.cell(at, self.title(column), first);
            text.push(' ');
        }
        Line::from(Span::styled(text, style))
    }

    fn row(&self, row: &T, shown: usize, first: usize) -> Line<'static> {
        let mut spans = vec![Span::raw(" ")];
        for (at, column) in self.columns[..shown].iter().enumerate() {
            let style = if (column.warns)(row) {
                self.theme.warning()
            } else {
                self.theme.plain()
            };
            spans.push(Span::styled(
                self.cell(at, &(column.text)(row), first),
                style,
            ));
            spans.push(Span::raw(" "));
        }
        Line::from(spans)
    }

    fn words(&self, name: &str, words: &str, first: usize, cells: usize) -> Line<'static> {
        let name = pad(name, first);
        let words = truncate(words, cells.saturating_sub(first + 2));
        Line::from(vec![
            Span::raw(" "),
            Span::styled(name, self.theme.wrong()),
            Span::styled(format!(" {words}"), self.theme.wrong()),
        ])
    }

    /// Aligns texts at the left and numbers at the right.
    fn cell(&self, at: usize, text: &str, first: usize) -> String {
        let column = &self.columns[at];
        if at == 0 {
            return pad(text, first);
        }
        let text = truncate(text, self.cells(column));
        let free = " ".repeat(self.cells(column).saturating_sub(width(&text)));
        match column.value {
            Some(_) => format!("{free}{text}"),
            None => format!("{text}{free}"),
        }
    }
}
