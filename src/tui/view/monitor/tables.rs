//! Draws the lists of the monitoring pane: machines, rooms, links and events.

use chat_protocol::time::DAY;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};
use ratatui::widgets::Widget;

use super::frame;
use crate::model::monitor::columns::{self, Column, LINKS, ROOMS};
use crate::model::monitor::events::{ClusterEvent, Severity};
use crate::model::monitor::machines::{MACHINES, MachineRow};
use crate::model::monitor::report::down_state;
use crate::model::monitor::{List, format};
use crate::model::state::State;
use crate::text::sanitize::{pad, sanitize_text, truncate, width};
use crate::view::drawing::draw_lines;

/// Maximum number of cells that a column takes.
const CELLS_MAX: usize = 40;

/// The cells between two columns, at least and at most.
const GAP_MIN: usize = 2;
const GAP_MAX: usize = 5;

/// A table, and where to draw it.
struct TableView<'a, T: 'static> {
    state: &'a State,
    list: List,
    columns: &'static [Column<T>],
    area: Rect,
}

pub fn draw(state: &State, list: List, is_framed: bool, mut area: Rect, buffer: &mut Buffer) {
    let monitor = &state.monitor;
    let theme = state.theme;
    if is_framed {
        let style = if monitor.list == list {
            theme.accent()
        } else {
            theme.plain()
        };
        let name = if list == List::Nodes {
            "machines"
        } else {
            list.title()
        };
        let block = frame(theme, Line::styled(format!(" {name} "), style));
        let inner = block.inner(area);
        block.render(std::mem::replace(&mut area, inner), buffer);
    }
    match list {
        List::Nodes => {
            let view = TableView {
                state,
                list,
                columns: MACHINES,
                area,
            };
            view.draw(
                &monitor.machine_rows(),
                |row| machine_down(state, row),
                buffer,
            );
        }
        List::Rooms => TableView {
            state,
            list,
            columns: ROOMS,
            area,
        }
        .draw(&monitor.room_rows(), |_| None, buffer),
        List::Links => TableView {
            state,
            list,
            columns: LINKS,
            area,
        }
        .draw(&monitor.link_rows(), |_| None, buffer),
        List::Events => events(state, area, buffer),
    }
}

/// A node that is down has no numbers, so its row has words.
fn machine_down(state: &State, row: &MachineRow) -> Option<String> {
    let cluster = state.monitor.cluster();
    let words = down_state(cluster.nodes.get(&row.name)?, cluster, &state.zone)?;
    Some(match &row.bridge {
        Some(bridge) => words.replacen(" · ", &format!(" · bridge {} · ", bridge.state.name()), 1),
        None => words,
    })
}

/// Draws the events, the newest first.
fn events(state: &State, area: Rect, buffer: &mut Buffer) {
    let events = state.monitor.event_rows();
    let cells = usize::from(area.width);
    let shown = events
        .iter()
        .skip(state.monitor.events_row)
        .take(area.height.into());
    let mut lines = Vec::from_iter(shown.map(|event| event_line(state, event, cells)));
    if events.is_empty() {
        lines.push(Line::styled(truncate(" none", cells), state.theme.quiet()));
    }
    draw_lines(lines, area, buffer);
}

fn event_line(state: &State, event: &ClusterEvent, cells: usize) -> Line<'static> {
    let theme = state.theme;
    let age_days = state.now.since(event.at).as_secs() / DAY.as_secs();
    let time = if age_days == 0 {
        format::clock(event.at, &state.zone)
    } else {
        pad(&format!("{age_days} d ago"), 8)
    };
    let style = match event.what.severity() {
        Severity::Good => theme.good(),
        Severity::Neutral => theme.plain(),
        Severity::Wrong => theme.wrong(),
    };
    let words = format!("{} {}", event.node, event.what.text());
    let words = truncate(&words, cells.saturating_sub(width(&time) + 2));
    Line::from(vec![
        Span::styled(format!(" {time} "), theme.quiet()),
        Span::styled(words, style),
    ])
}

impl<T> TableView<'_, T> {
    /// Draws the table. If `instead` returns a text for a row, the row shows this text in place of its columns.
    fn draw(&self, rows: &[T], instead: impl Fn(&T) -> Option<String>, buffer: &mut Buffer) {
        let monitor = &self.state.monitor;
        let theme = self.state.theme;
        let names: Vec<String> = rows.iter().map(self.columns[0].text).collect();
        let chosen = monitor.table(self.list).selected_index(&names);
        let room = usize::from(self.area.height).saturating_sub(1).max(1);
        let shown = rows
            .iter()
            .enumerate()
            .skip((chosen + 1).saturating_sub(room))
            .take(room);
        let (columns, gap) = self.fitting_columns(rows);
        let cell = |&(at, cells): &(usize, usize), text: &str| {
            let text = truncate(text, cells);
            let free = " ".repeat(cells - width(&text));
            let gap = " ".repeat(if at == 0 { 1 } else { gap });
            match self.columns[at].value {
                Some(_) => format!("{gap}{free}{text}"),
                None => format!("{gap}{text}{free}"),
            }
        };
        let heading = String::from_iter(
            columns
                .iter()
                .map(|placed| cell(placed, &self.title(placed.0))),
        );
        let has_focus = monitor.list == self.list;
        let mut lines = vec![Line::styled(
            heading,
            if has_focus {
                theme.strong()
            } else {
                theme.quiet()
            },
        )];
        for (index, row) in shown {
            let span = |placed: &(usize, usize)| {
                let column = &self.columns[placed.0];
                let style = if (column.warns)(row) {
                    theme.warning()
                } else {
                    theme.plain()
                };
                Span::styled(cell(placed, &(column.text)(row)), style)
            };
            let mut line = match instead(row) {
                Some(words) => {
                    let text = format!(
                        "{}{}{words}",
                        cell(&columns[0], &names[index]),
                        " ".repeat(gap)
                    );
                    Line::from(Span::styled(
                        truncate(&text, self.area.width.into()),
                        theme.wrong(),
                    ))
                }
                None => Line::from_iter(columns.iter().map(span)),
            };
            if has_focus && index == chosen {
                line.spans[0].style = line.spans[0].style.patch(theme.chosen());
            }
            lines.push(line);
        }
        draw_lines(lines, self.area, buffer);
    }

    /// Returns the title, with an arrow if the user has sorted the table by it.
    fn title(&self, at: usize) -> String {
        let column = &self.columns[at];
        let sort = self.state.monitor.table(self.list).sort;
        let is_descending = column.value.is_some() != sort.reversed;
        let arrow = if !(sort.column == at && (at > 0 || sort.reversed)) {
            ""
        } else if is_descending {
            "↓"
        } else {
            "↑"
        };
        format!("{}{arrow}", columns::title_in_words(column.title))
    }

    /// Returns the columns that fit, each with its width, and the gap between two. The first column and the one by which
    /// the table is sorted always stay.
    fn fitting_columns(&self, rows: &[T]) -> (Vec<(usize, usize)>, usize) {
        let cells = usize::from(self.area.width).saturating_sub(2);
        let with_width = |(at, column): (usize, &Column<T>)| {
            let texts = rows
                .iter()
                .map(|row| width(&sanitize_text(&(column.text)(row), false)));
            let widest = texts.max().unwrap_or(0).min(CELLS_MAX).min(cells / 3);
            (at, widest.max(column.cells).max(width(&self.title(at))))
        };
        let mut columns = Vec::from_iter(self.columns.iter().enumerate().map(with_width));
        let used =
            |columns: &[(usize, usize)]| columns.iter().map(|placed| placed.1).sum::<usize>();
        let sorted = self.state.monitor.table(self.list).sort.column;
        while used(&columns) + GAP_MIN * (columns.len() - 1) > cells
            && let Some(last) = columns
                .iter()
                .rposition(|placed| placed.0 != 0 && placed.0 != sorted)
        {
            columns.remove(last);
        }
        let gap = cells.saturating_sub(used(&columns)) / (columns.len() - 1).max(1);
        (columns, gap.clamp(GAP_MIN, GAP_MAX))
    }
}
