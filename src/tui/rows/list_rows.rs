//! Lays out a list of messages. Among pinned, saved and lost messages, the selected one is shown whole.

use ratatui::text::{Line, Span};

use super::text_renderer::TextRenderer;
use crate::input::keys::Action;
use crate::layout::{self, PickerParts};
use crate::model::message_list::{ListKind, MessageList};
use crate::model::offline_copy::files::NOT_COPIED;
use crate::model::state::State;
use crate::model::unsent;
use crate::text::file_lines;
use crate::text::sanitize::{sanitize_text, truncate};
use crate::text::wrap::wrap;

pub(crate) struct ListRows {
    /// For each row from the top down, the index of its message.
    pub entries: Vec<usize>,
    /// The text of the selected message, if it is shown whole.
    pub whole: Option<Vec<Line<'static>>>,
}

pub(crate) fn lay_out(state: &State, shown: &MessageList) -> ListRows {
    let list = &shown.list;
    let usual = layout::result_rows(state.window.size);
    let height = usize::from(layout::search(state.window.size).list.height);
    let whole = whole_text(state, shown);
    let chosen = whole.as_ref().map_or(usual, |text| text.len() + 1);
    let count = 1 + height.saturating_sub(chosen) / usual;
    let in_sight = (list.visible_start(count)..list.found.len()).take(count);
    let entries = in_sight
        .flat_map(|at| std::iter::repeat_n(at, if at == list.at { chosen } else { usual }))
        .collect();
    ListRows { entries, whole }
}

fn whole_text(state: &State, shown: &MessageList) -> Option<Vec<Line<'static>>> {
    let message = shown.list.chosen().filter(|_| {
        matches!(
            shown.kind,
            ListKind::Pins(_) | ListKind::Saved | ListKind::Lost
        )
    })?;
    let message = &*unsent::with_waiting(state, message);
    let theme = state.theme;
    let area = layout::search(state.window.size).list;
    let cells = usize::from(area.width).saturating_sub(3).max(2);
    let renderer = TextRenderer {
        mentions_me: &|_| false,
        theme,
        base: theme.plain(),
        me: None,
        is_room: &|_| false,
        mentions_somebody: &|_| true,
        links: &state.links.on_screen,
        cells,
        full_cells: cells,
    };
    let rows = renderer.rows(
        &state
            .display
            .markup_cache
            .blocks(&file_lines::with_names(message)?),
        None,
        &[],
    );
    let mut rows = Vec::from_iter(rows.into_iter().map(|row| row.line));
    for link in file_lines::files_of(message) {
        if shown.is_copy && state.offline.copy.file(&link.key).is_none() {
            let text = truncate(&format!("{} is {NOT_COPIED}", link.name), renderer.cells);
            rows.push(Line::from(Span::styled(text, theme.warning())));
        }
    }
    if rows.len() >= usize::from(area.height) {
        let key = state.keys.first(Action::Bare);
        let hint = key.map_or("…".to_owned(), |key| {
            format!("… {key} shows the whole text")
        });
        rows.truncate(usize::from(area.height).saturating_sub(2));
        rows.push(Line::from(Span::styled(hint, theme.strong())));
    }
    for row in &mut rows {
        row.spans.insert(0, Span::raw("  "));
    }
    rows.push(Line::default());
    Some(rows)
}

/// Returns the rows of the node's notes on a search, and the parts of the dialog with the results below those rows.
pub(crate) fn search_layout(state: &State) -> (Vec<Line<'static>>, PickerParts) {
    let mut parts = layout::search(state.window.size);
    let rows_of = |note: &String| {
        wrap(
            &[(&sanitize_text(note, false), state.theme.warning())],
            usize::from(parts.list.width),
        )
    };
    let rows = state.search.notes.iter().flat_map(rows_of);
    let notes = Vec::from_iter(rows.take(usize::from(parts.list.height / 2)));
    parts.list.y += notes.len() as u16;
    parts.list.height -= notes.len() as u16;
    (notes, parts)
}

pub(crate) fn visible_search_results(state: &State) -> usize {
    (usize::from(search_layout(state).1.list.height) / layout::result_rows(state.window.size))
        .max(1)
}
