//! The lines of `/admin`, which takes the whole screen. The view draws them, and a click finds its entry in them.

use std::ops::Range;

use chat_protocol::admin::{Cell, Credential, FieldKind, FormField, ListName, Row};
use ratatui::layout::Position;
use ratatui::style::Style;
use ratatui::text::{Line, Span};

use crate::input::composer::Composer;
use crate::model::panel::admin::{AdminPanel, Content, Entry, Loading, Screen, choices};
use crate::model::state::State;
use crate::text::sanitize::{pad, sanitize_text, truncate, width};
use crate::text::wrap::{wrap, wrap_anywhere};

const TIME_FORMAT: &str = "%Y-%m-%d %H:%M";
const SHIFT_TIME_FORMAT: &str = "%a %Y-%m-%d %H:%M";

/// Columns shrink to this width, the widest first. After that, the last ones are left to the row's details.
const COLUMN_CELLS_MIN: usize = 13;
/// Pages differ only after the alert's name, so their column stays wider.
const PAGE_CELLS_MIN: usize = 28;
const LABEL_CELLS: usize = 29;

#[derive(Clone, Copy)]
pub(super) enum Target {
    Tab(ListName),
    Entry(usize),
}

pub(crate) struct Layout<'a> {
    state: &'a State,
    panel: &'a AdminPanel,
    pub lines: Vec<Line<'static>>,
    pub cursor: Option<Position>,
    /// The rows of the text that do not fit.
    pub(super) hidden_rows: usize,
    /// Each with its row and its columns.
    targets: Vec<(usize, Range<usize>, Target)>,
}

pub(crate) fn screen<'a>(state: &'a State, panel: &'a AdminPanel) -> Layout<'a> {
    let mut layout = Layout {
        state,
        panel,
        lines: Vec::new(),
        cursor: None,
        hidden_rows: 0,
        targets: Vec::new(),
    };
    let mut footer = panel
        .problem
        .as_ref()
        .map_or(Vec::new(), |why| layout.wrapped(why, state.theme.wrong()));
    let keys = match panel.screens.last() {
        _ if panel.awaited.is_some() => "waiting for the node…",
        None => "↑↓ select · Enter opens · Tab next list · type to filter · Esc closes",
        Some(_) => "↑↓ select · Enter chooses · Esc goes back",
    };
    footer.extend(state.awaiting_me().next().map(|page| {
        let text = format!("URGENT (Esc shows it) {} — {}", page.name(), page.from);
        Line::styled(
            truncate(&sanitize_text(&text, false), state.window.size.0.into()),
            state.theme.wrong(),
        )
    }));
    footer.push(Line::styled(keys, state.theme.quiet()));
    let rows = usize::from(state.window.size.1).saturating_sub(footer.len());
    match panel.screens.last() {
        None => layout.table(rows),
        Some(screen) => layout.opened(screen, rows),
    }
    layout.lines.resize(rows, Line::default());
    layout.lines.extend(footer);
    layout
}

pub(super) fn credential_text(credential: &Credential) -> String {
    match (&credential.url, &credential.path) {
        (None, Some(path)) => format!("ADDRESS-OF-THE-WEB-APP/{path}"),
        _ => credential.text().to_owned(),
    }
}

impl Layout<'_> {
    pub(super) fn target_at(&self, at: Position) -> Option<Target> {
        self.targets
            .iter()
            .find(|(row, columns, _)| *row == usize::from(at.y) && columns.contains(&at.x.into()))
            .map(|target| target.2)
    }

    fn cells(&self) -> usize {
        usize::from(self.state.window.size.0).max(8)
    }

    fn wrapped(&self, text: &str, style: Style) -> Vec<Line<'static>> {
        wrap(&[(&sanitize_text(text, false), style)], self.cells())
    }

    fn cell(&self, cell: &Cell, time_format: &str) -> (String, Style) {
        let theme = self.state.theme;
        let text = sanitize_text(
            &cell.display(|time| self.state.format_time(time, time_format)),
            false,
        );
        (
            text,
            if matches!(cell, Cell::Warning { .. }) {
                theme.warning()
            } else {
                theme.plain()
            },
        )
    }

    fn tabs(&mut self) {
        let mut line = Line::default();
        let mut used = 0;
        for (list, title) in super::tabs(self.state) {
            let cells = title.len() + 2;
            if used + cells > self.cells() {
                self.lines.push(std::mem::take(&mut line));
                used = 0;
            }
            line.push_span(if Some(list) == self.panel.list {
                Span::styled(format!("[{title}]"), self.state.theme.chosen())
            } else {
                Span::raw(format!(" {title} "))
            });
            self.targets
                .push((self.lines.len(), used..used + cells, Target::Tab(list)));
            used += cells;
        }
        self.lines.push(line);
    }

    fn table(&mut self, height: usize) {
        let panel = self.panel;
        let table = &self.panel.table;
        let theme = self.state.theme;
        self.tabs();
        let count = match (panel.loading, &table.next) {
            (Loading::FirstPage { .. }, _) => "loading…".to_owned(),
            (_, Some(_)) => format!("more than {}", table.rows.len()),
            (_, None) => format!("{} found", table.rows.len()),
        };
        let typed = self.input(&panel.filter, "Filter: ".len(), true);
        self.lines.push(Line::from(vec![
            Span::styled("Filter: ", theme.quiet()),
            typed,
            Span::styled(format!("   {count}"), theme.quiet()),
        ]));
        for (at, entry) in panel
            .entries()
            .into_iter()
            .enumerate()
            .take(panel.first_row())
        {
            self.entry(at, entry);
        }
        let mut notes = Vec::from_iter(
            table
                .notes
                .iter()
                .flat_map(|note| self.wrapped(note, theme.quiet())),
        );
        if notes.len() > height / 2 {
            let more = match panel.list {
                Some(ListName::Status) => "… /health shows all alarms".to_owned(),
                _ => format!("… {} more lines", notes.len() - height / 2),
            };
            notes.truncate(height / 2);
            notes.push(Line::styled(more, theme.quiet()));
        }
        let in_sight = height
            .saturating_sub(self.lines.len() + notes.len() + 3)
            .max(1);
        let first = panel.at.saturating_sub(panel.first_row()) / in_sight * in_sight;
        self.lines.push(Line::default());
        self.rows(
            first,
            &Vec::from_iter(table.rows.iter().skip(first).take(in_sight)),
        );
        self.lines.push(Line::default());
        self.lines.extend(notes);
    }

    fn rows(&mut self, first: usize, rows: &[&Row]) {
        let columns = &self.panel.table.columns;
        let is_crowded = columns.len() > 5 && self.cells() < 110;
        let list = self.panel.list;
        let time_format = match (list, is_crowded) {
            (Some(ListName::Shifts), true) => "%a %m-%d %H:%M",
            (Some(ListName::Shifts), false) => SHIFT_TIME_FORMAT,
            (Some(ListName::Pages), true) => "%-d %b %H:%M",
            (_, true) => "%Y-%m-%d",
            (_, false) => TIME_FORMAT,
        };
        let is_time = |at: usize| {
            rows.iter()
                .any(|row| matches!(row.cells.get(at), Some(Cell::Time { .. })))
        };
        let widths_min = Vec::from_iter((0..columns.len()).map(|at| match list {
            Some(ListName::Shifts | ListName::Pages) if is_time(at) => usize::MAX,
            Some(ListName::Pages) if at == 0 => PAGE_CELLS_MIN.min(self.cells() / 2),
            _ => COLUMN_CELLS_MIN,
        }));
        let rows =
            Vec::from_iter(rows.iter().map(|row| {
                Vec::from_iter(row.cells.iter().map(|cell| self.cell(cell, time_format)))
            }));
        let heading = Vec::from_iter(columns.iter().map(|column| {
            (
                sanitize_text(&column.title, false),
                self.state.theme.strong(),
            )
        }));
        // A column without any value takes no space.
        let widest = |at: usize| {
            rows.iter()
                .filter_map(|row| row.get(at))
                .map(|cell| width(&cell.0))
                .max()
                .filter(|cells| *cells > 0)
        };
        let widths = Vec::from_iter((0..columns.len()).map(|at| {
            widest(at).map_or(0, |cells| {
                cells.max(width(&heading[at].0)).min(self.cells())
            })
        }));
        let widths = fit_columns(widths, &widths_min, self.cells());
        let spans = |cells: Vec<(String, Style)>| {
            let shown = cells
                .into_iter()
                .zip(&widths)
                .filter(|column| *column.1 > 0);
            Vec::from_iter(shown.map(|((text, style), cells)| {
                Span::styled(pad(&truncate(&text, *cells), cells + 2), style)
            }))
        };
        self.lines
            .push(Line::from([vec![Span::raw("  ")], spans(heading)].concat()));
        for (at, row) in (self.panel.first_row() + first..).zip(rows) {
            self.selectable(at, spans(row));
        }
    }

    fn opened(&mut self, screen: &Screen, height: usize) {
        let panel = self.panel;
        let theme = self.state.theme;
        let entries = panel.entries();
        let (title, text) = self.text_of(&screen.content);
        let subject = panel
            .screens
            .iter()
            .rev()
            .skip(1)
            .find_map(|screen| match &screen.content {
                Content::Details(item) => Some(format!("{} › ", item.title)),
                _ => None,
            });
        self.lines
            .extend(self.wrapped(&(subject.unwrap_or_default() + &title), theme.strong()));
        self.lines.push(Line::default());
        let free = height.saturating_sub(self.lines.len() + 1);
        let text_rows = text
            .len()
            .min(free.saturating_sub(entries.len()).max(free / 2));
        self.hidden_rows = text.len() - text_rows;
        self.lines.extend(
            text.into_iter()
                .skip(screen.scroll.min(self.hidden_rows))
                .take(text_rows),
        );
        self.lines.extend((text_rows > 0).then(|| {
            Line::styled(
                if self.hidden_rows > 0 {
                    "… PgUp and PgDn scroll"
                } else {
                    ""
                },
                theme.quiet(),
            )
        }));
        let in_sight = (free - text_rows).max(1);
        for (at, entry) in entries
            .iter()
            .enumerate()
            .skip((screen.at + 1).saturating_sub(in_sight))
            .take(in_sight)
        {
            self.entry(at, *entry);
        }
        if let Some(Entry::Field(field, _)) = entries.get(screen.at) {
            self.lines.push(Line::default());
            for hint in [field.hint.clone(), how_to_fill(field)]
                .iter()
                .filter(|hint| !hint.is_empty())
            {
                self.lines.extend(self.wrapped(hint, theme.quiet()));
            }
        }
    }

    fn text_of(&self, content: &Content) -> (String, Vec<Line<'static>>) {
        let theme = self.state.theme;
        let mut lines = Vec::new();
        let title = match content {
            Content::Form(form, _) => form.label.clone(),
            Content::Filters(..) => "Filter".to_owned(),
            Content::Details(item) => {
                for detail in &item.details {
                    let time_format = if self.panel.list == Some(ListName::Shifts) {
                        SHIFT_TIME_FORMAT
                    } else {
                        TIME_FORMAT
                    };
                    let (value, style) = self.cell(&detail.value, time_format);
                    let title = sanitize_text(&detail.column.title, false);
                    if !value.is_empty() {
                        lines.extend(wrap(
                            &[(&format!("{title:18} "), theme.quiet()), (&value, style)],
                            self.cells(),
                        ));
                    }
                }
                item.title.clone()
            }
            Content::Report(report) => {
                lines.extend(
                    report
                        .lines
                        .iter()
                        .flat_map(|line| self.wrapped(line, theme.plain())),
                );
                for credential in &report.credentials {
                    lines.extend([
                        Line::default(),
                        Line::styled(sanitize_text(&credential.label, false), theme.quiet()),
                    ]);
                    lines.extend(wrap_anywhere(
                        &[(
                            &sanitize_text(&credential_text(credential), false),
                            theme.accent(),
                        )],
                        self.cells(),
                    ));
                }
                report
                    .question
                    .as_ref()
                    .map_or("Result".to_owned(), |question| {
                        format!("{}?", question.button)
                    })
            }
        };
        (title, lines)
    }

    fn entry(&mut self, at: usize, entry: Entry<'_>) {
        let label = match entry {
            Entry::Field(field, input) => {
                let cells = LABEL_CELLS.min(self.cells() / 2);
                let value = match choices(field) {
                    Some(_) => Span::raw(format!(
                        "‹ {} ›",
                        if input.is_empty() {
                            "any".to_owned()
                        } else {
                            sanitize_text(&input.text(), false)
                        }
                    )),
                    None => self.input(input, cells + 3, at == self.panel.selected()),
                };
                self.selectable(
                    at,
                    vec![Span::raw(pad(
                        &truncate(&sanitize_text(&field.label, false), cells),
                        cells,
                    ))],
                );
                return self
                    .lines
                    .last_mut()
                    .into_iter()
                    .for_each(|line| line.extend([Span::raw(" "), value.clone()]));
            }
            Entry::Row(_) => return,
            Entry::Filters => format!(
                "Filter by {}…",
                Vec::from_iter(
                    self.panel
                        .table
                        .filters
                        .iter()
                        .map(|filter| filter.label.to_lowercase())
                )
                .join(", ")
            ),
            Entry::Form(form) => format!("{}…", form.label),
            Entry::Submit => "Continue".to_owned(),
            Entry::Confirm(question) => question.button.clone(),
            Entry::Copy(credential) => format!("Copy: {}", credential.label),
            Entry::Thread(_) => "Open thread".to_owned(),
            Entry::Back(label) => label.to_owned(),
        };
        self.selectable(
            at,
            vec![Span::styled(
                sanitize_text(&label, false),
                self.state.theme.accent(),
            )],
        );
    }

    /// Returns the visible part of an input that begins in this column of the next line.
    fn input(&mut self, input: &Composer, column: usize, has_cursor: bool) -> Span<'static> {
        let layout = input.layout(self.cells().saturating_sub(column).max(2));
        if has_cursor {
            let position = u16::try_from(column + layout.cursor_cell)
                .ok()
                .zip(u16::try_from(self.lines.len()).ok());
            self.cursor = position.map(Position::from);
        }
        Span::raw(sanitize_text(
            layout
                .rows
                .get(layout.cursor_row)
                .map_or("", String::as_str),
            false,
        ))
    }

    fn selectable(&mut self, at: usize, mut spans: Vec<Span<'static>>) {
        let is_selected = at == self.panel.selected();
        spans.insert(0, Span::raw(if is_selected { "› " } else { "  " }));
        if is_selected {
            spans
                .iter_mut()
                .for_each(|span| span.style = self.state.theme.chosen());
        }
        self.targets
            .push((self.lines.len(), 0..self.cells(), Target::Entry(at)));
        self.lines.push(Line::from(spans));
    }
}

/// Leaves out the last columns until the others can fit, and then shrinks the widest ones.
fn fit_columns(mut widths: Vec<usize>, widths_min: &[usize], cells: usize) -> Vec<usize> {
    let total = |widths: &[usize]| -> usize {
        let shown = widths.iter().filter(|width| **width > 0);
        shown.map(|width| width + 2).sum()
    };
    let pairs = widths.iter().zip(widths_min);
    let mut narrowest = Vec::from_iter(pairs.map(|(width, min)| *width.min(min)));
    while total(&narrowest) > cells {
        narrowest.pop();
    }
    widths.truncate(narrowest.len());
    while total(&widths) > cells {
        let shrinkable = (0..widths.len()).filter(|&at| widths[at] > narrowest[at]);
        let widest = shrinkable.max_by_key(|&at| widths[at]);
        widths[widest.expect("the narrowest columns fit")] -= 1;
    }
    widths
}

fn how_to_fill(field: &FormField) -> String {
    match field.kind {
        FieldKind::Flag | FieldKind::OneOf => "← and → change it".to_owned(),
        FieldKind::SomeOf => format!("Type any of: {}", field.choices.join(" ")),
        FieldKind::Rooms | FieldKind::People => {
            "Type their names, with spaces between them".to_owned()
        }
        FieldKind::Date => Vec::from_iter(
            std::iter::once("A date such as 2027-03-31")
                .chain(field.choices.iter().map(String::as_str)),
        )
        .join(", or "),
        FieldKind::DateTime => "A time such as 2027-03-31 09:00, or tomorrow 18:00".to_owned(),
        FieldKind::Zone => "A name such as Europe/Berlin".to_owned(),
        FieldKind::Person | FieldKind::Text if field.choices.is_empty() => String::new(),
        FieldKind::Person | FieldKind::Text => format!("Such as {}", field.choices.join(", ")),
    }
}
