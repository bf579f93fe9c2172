//! Draws the search: the input line and the results.

use chat_protocol::Ts;
use chat_protocol::server::Message;
use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};
use ratatui::style::Style;
use ratatui::text::{Line, Span};
use ratatui::widgets::{Block, Clear, Widget};

use super::drawing::draw_lines;
use crate::input::keys::{Action, ListAction};
use crate::layout::{result_rows, search as regions};
use crate::model::search::Phase;
use crate::model::state::State;
use crate::model::unsent;
use crate::rows::list_rows::{search_layout, visible_search_results};
use crate::text::file_lines;
use crate::text::sanitize::{truncate, width};
use crate::text::search_highlight::{highlight, query_words};
use crate::text::wrap::wrap;

/// Example queries, and what they find.
const EXAMPLES: [(&str, &str); 10] = [
    ("disk full", "both words"),
    ("\"disk full\"", "one phrase"),
    ("deploy*", "words with this prefix"),
    ("disk -staging", "without that word"),
    ("from:alice", "who wrote it; from:me"),
    ("in:ops", "where; in:@bob"),
    ("has:link", "with a link; has:file"),
    ("on:yesterday", "on that day"),
    ("before:2026-01-31", "before that day"),
    ("after:2026-01-01", "since that day"),
];

/// The width of the column with examples, in cells.
const EXAMPLE_CELLS: usize = 20;

/// Draws the search; returns the cursor's position on the screen.
pub fn draw(state: &State, buffer: &mut Buffer) -> Option<Position> {
    let parts = regions(state.window.size);
    Clear.render(parts.frame, buffer);
    let cells = usize::from(parts.frame.width.saturating_sub(4));
    let count = result_count(state);
    let hints = hints(state);
    // If not all hints fit, leave out the hint for closing the search, because users know that key anyway.
    let fits = |hint: &&String| width(&count) + 2 + width(hint) <= cells;
    let hint = hints.iter().find(fits).cloned().unwrap_or_default();
    let room = cells.saturating_sub(width(&hint) + 2);
    Block::bordered()
        .border_style(state.theme.quiet())
        .title(" search ")
        .title_bottom(Line::from(truncate(&count, room)))
        .title_bottom(Line::from(hint).right_aligned())
        .render(parts.frame, buffer);
    let cursor =
        super::picker::draw_input(state, &state.search.list.input, "", parts.input, buffer);
    let (mut lines, _) = search_layout(state);
    lines.extend(result_lines(state, parts.list));
    draw_lines(lines, parts.list, buffer);
    cursor
}

/// Returns the number of results, for the lower left of the frame.
fn result_count(state: &State) -> String {
    let search = &state.search;
    let partial = if search.partial {
        "; the index is not complete, search again soon"
    } else {
        ""
    };
    match (&search.phase, search.list.found.len()) {
        (Phase::Asked, _) => " searching … ".to_owned(),
        (Phase::Failed(why), 1..) => format!(" {why} "),
        (Phase::Idle | Phase::Failed(_), _) | (_, 0) => String::new(),
        (Phase::Done, count) => {
            let more = if search.more { " and more" } else { "" };
            format!(" {count}{more} found{partial} ")
        }
    }
}

/// Returns two versions of the line of key hints: the full one, then a shorter one.
fn hints(state: &State) -> [String; 2] {
    let first = |choice| state.keys.first(Action::Choice(choice)).unwrap_or_default();
    let search = &state.search;
    let takes = if search.list.input.text().trim() != search.query || search.list.found.is_empty() {
        "searches"
    } else {
        "goes there"
    };
    let take = format!(" {} {takes} ", first(ListAction::Take));
    [
        format!("{take}· {} closes  ", first(ListAction::Leave)),
        take,
    ]
}

fn result_lines(state: &State, area: Rect) -> Vec<Line<'static>> {
    let theme = state.theme;
    let search = &state.search;
    let cells = usize::from(area.width);
    if !search.list.found.is_empty() {
        return results(state, cells);
    }
    let sentence = |text: &str, style: Style| wrap(&[(text, style)], cells);
    match &search.phase {
        Phase::Asked => sentence("searching …", theme.quiet()),
        Phase::Failed(why) => sentence(why, theme.warning()),
        Phase::Done if search.partial => sentence(
            "nothing was found yet: the search index is still being built",
            theme.quiet(),
        ),
        Phase::Done => sentence("nothing was found", theme.quiet()),
        Phase::Idle => {
            let line = |(typed, finds): &(&str, &str)| {
                let typed = crate::text::sanitize::pad(typed, EXAMPLE_CELLS.min(cells));
                let finds = truncate(finds, cells.saturating_sub(EXAMPLE_CELLS));
                Line::from(vec![
                    Span::styled(typed, theme.inline_code()),
                    Span::styled(finds, theme.quiet()),
                ])
            };
            EXAMPLES.iter().map(line).collect()
        }
    }
}

fn results(state: &State, cells: usize) -> Vec<Line<'static>> {
    let search = &state.search;
    let words = query_words(&search.query);
    let count = visible_search_results(state);
    let first = search.list.visible_start(count);
    let in_sight = search.list.found.iter().enumerate().skip(first).take(count);
    let rows = in_sight.flat_map(|(at, message)| {
        let message = &*unsent::with_waiting(state, message);
        let mut rows = vec![result_heading(state, message, at == search.list.at, cells)];
        rows.extend(result_text(state, message, &words, cells));
        rows
    });
    rows.collect()
}

/// Returns the heading of a result: the author, the room and the time.
fn result_heading(state: &State, message: &Message, chosen: bool, cells: usize) -> Line<'static> {
    let theme = state.theme;
    let on = |style: Style| {
        if chosen {
            style.patch(theme.chosen())
        } else {
            style
        }
    };
    let sign = if chosen { "▸ " } else { "  " };
    let room = state.title_of(&message.room);
    let waiting = unsent::pending_labels(state, &message.id).concat();
    let when = format!("{waiting} {}", format_time(state, message.ts));
    let when = when.trim_start();
    let left = cells.saturating_sub(2 + width(when) + 1);
    let from = truncate(&message.from, left);
    let mark = state.directory.mark_of(&message.uid);
    let room = truncate(
        &format!("{mark} in {room}"),
        left.saturating_sub(width(&from)),
    );
    let gap = left.saturating_sub(width(&from) + width(&room));
    Line::from(vec![
        Span::styled(sign, on(theme.plain())),
        Span::styled(from, on(theme.name(&message.uid))),
        Span::styled(room, on(theme.quiet())),
        Span::styled(" ".repeat(gap), on(theme.plain())),
        Span::styled(truncate(when, cells.saturating_sub(2)), on(theme.quiet())),
        Span::styled(" ", on(theme.plain())),
    ])
}

/// Formats a timestamp. Adds the day unless it is today, and the year unless it is the current one.
fn format_time(state: &State, ts: Ts) -> String {
    let (Some(then), Some(now)) = (ts.in_zone(&state.zone), state.now.in_zone(&state.zone)) else {
        return String::new();
    };
    let form = if then.date() == now.date() {
        "%H:%M"
    } else if then.year() == now.year() {
        "%-d %b %H:%M"
    } else {
        "%-d %b %Y %H:%M"
    };
    then.strftime(form).to_string()
}

fn result_text(
    state: &State,
    message: &Message,
    words: &[String],
    cells: usize,
) -> Vec<Line<'static>> {
    let theme = state.theme;
    let rows = result_rows(state.window.size) - 1;
    let room = cells.saturating_sub(3);
    let plain = state
        .display
        .markup_cache
        .plain_text(&file_lines::with_names(message).unwrap_or_default());
    let pieces = highlight(&plain, words, room);
    let pieces: Vec<(&str, Style)> = pieces
        .iter()
        .map(|(text, hit)| {
            let style = if *hit { theme.matched() } else { theme.plain() };
            (text.as_str(), style)
        })
        .collect();
    let mut lines = wrap(&pieces, room);
    lines.resize(rows, Line::default());
    for line in &mut lines {
        line.spans.insert(0, Span::raw("  "));
    }
    lines
}
