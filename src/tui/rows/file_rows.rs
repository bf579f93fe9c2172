//! Renders the files of a message: name and size, and below them an image or the first lines.

use chat_protocol::files::{ByteSize, FileLink};
use chat_protocol::text::clean_to_edit;
use ratatui::style::Style;
use ratatui::text::{Line, Span};

use crate::model::files::previews::{Graphics, Preview, Shape};
use crate::model::files::uploads::{Attachment, Upload};
use crate::model::offline_copy::files::NOT_COPIED;
use crate::model::state::State;
use crate::text::sanitize::{expand_tabs, truncate};
use crate::text::wrap::wrap;

pub(crate) const FILE_SIGN: &str = "📎 ";

/// Stands before each row of a preview that is text.
const GUTTER: &str = "┆ ";

/// Returns the rows of a stored file. `tail` has labels such as "(edited)".
pub(super) fn stored(
    state: &State,
    link: &FileLink,
    cells: usize,
    tail: &[(&str, Style)],
) -> Vec<Line<'static>> {
    let mut rows = name_rows(state, link.name.as_str(), &details(link), cells, tail);
    let previews = &state.files.previews;
    let shape = previews.in_timeline(link, cells, state.window.size);
    let Some(shape) = shape else {
        return rows;
    };
    let height = match shape {
        Shape::FirstLines(rows) => rows,
        Shape::Timeline(size) | Shape::Viewer(size) => size.height,
    };
    let end = rows.len() + usize::from(height);
    let quiet = |text: &str| {
        let text = expand_tabs(&clean_to_edit(text), &mut 0);
        let text = truncate(&format!("{GUTTER}{text}"), cells);
        Line::from(Span::styled(text, state.theme.quiet()))
    };
    match previews.get(link, shape) {
        // A row of placeholders needs its first cell, which a dialog may cover.
        Preview::Rows(_) if previews.graphics == Graphics::Kitty && state.has_dialog() => {}
        Preview::Rows(image) => rows.extend(image.iter().cloned()),
        Preview::Lines(lines) => rows.extend(lines.iter().map(|line| quiet(line))),
        Preview::Loading | Preview::Failed { .. } if state.offline.is_shown => {
            let text = state
                .offline
                .copy
                .file(&link.key)
                .map_or(NOT_COPIED, |text| text);
            rows.extend(text.lines().take(usize::from(height)).map(quiet));
        }
        Preview::Failed { why, .. } => rows.push(quiet(&format!("no preview: {why}"))),
        Preview::Loading | Preview::Sequence(_) => {}
    }
    rows.resize(end, quiet(""));
    rows
}

/// Returns the rows of a file whose message is in the outbox.
pub(super) fn unsent(
    state: &State,
    file: &Attachment,
    cells: usize,
    tail: &[(&str, Style)],
) -> Vec<Line<'static>> {
    name_rows(state, &file.name, &progress(state, file), cells, tail)
}

fn name_rows(
    state: &State,
    name: &str,
    details: &str,
    cells: usize,
    tail: &[(&str, Style)],
) -> Vec<Line<'static>> {
    let theme = state.theme;
    let mut pieces = vec![
        (FILE_SIGN, theme.plain()),
        (name, theme.strong()),
        (details, theme.quiet()),
    ];
    pieces.extend(tail.iter().copied());
    wrap(&pieces, cells)
}

/// Returns what follows the name of a stored file.
pub(crate) fn details(link: &FileLink) -> String {
    let size = ByteSize(link.key.file.size);
    match link.key.file.pixels {
        Some((width, height)) => format!(" · {size} · {width}×{height}"),
        None => format!(" · {size}"),
    }
}

/// Returns what follows the name of a file that is not sent yet.
pub(crate) fn progress(state: &State, file: &Attachment) -> String {
    let size = ByteSize(file.size);
    match &file.upload {
        Upload::Running(id) => format!(" · {size} · {} %", state.files.percent(*id, file.size)),
        Upload::Failed(why) => format!(" ✗ {why}"),
        Upload::Paused(_) => format!(" · {size} · connection lost, trying again"),
        _ if let Some(warning) = &file.warning => format!(" ⚠ {warning}"),
        _ if file.stored.is_some() => format!(" · {size} · uploaded"),
        Upload::Idle | Upload::NotRepeated => format!(" · {size}"),
    }
}
