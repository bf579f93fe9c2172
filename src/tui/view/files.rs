//! Draws the files of the composer, the progress of saving, and the viewer for images.

use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};
use ratatui::widgets::{Clear, Widget};

use super::drawing::{draw_lines, key_hint};
use crate::files::attaching::key_of;
use crate::input::keys::{Action, ListAction};
use crate::model::files::previews::{Preview, Shape, Viewer};
use crate::model::state::{Overlay, State};
use crate::rows::file_rows::{self, FILE_SIGN};
use crate::rows::screen::screen_regions;
use crate::text::sanitize::{pad, sanitize_text, truncate, width};

/// A narrower list has no space for the key that removes a file.
const HINT_FROM_CELLS: usize = 50;

/// Draws the list above the composer. Its last row has the file that the remove key takes.
pub(super) fn draw_attached(state: &State, area: Rect, buffer: &mut Buffer) {
    let edited = state.composer().files.iter().map(|file| &file.link);
    let edited = edited.map(|link| (link.name.as_str(), file_rows::details(link), false));
    let attached = state
        .attached()
        .into_iter()
        .flat_map(|message| &message.files);
    let attached = attached.map(|file| {
        let progress = file_rows::progress(state, file);
        (file.name.as_str(), progress, file.failure().is_some())
    });
    let mut files: Vec<_> = edited.chain(attached).collect();
    files.sort_by_key(|(_, _, has_failed)| *has_failed);
    let hidden = files.len().saturating_sub(usize::from(area.height));
    let theme = state.theme;
    let count = files.len();
    let rows = files.into_iter().enumerate().skip(hidden);
    let lines = rows.map(|(at, (name, details, has_failed))| {
        // Measuring needs a text without control characters.
        let details = sanitize_text(&details, false);
        let mut hint = String::new();
        if at == hidden && hidden > 0 {
            hint += &format!(" and {hidden} more");
        }
        let cells = usize::from(area.width);
        if at + 1 == count && cells >= HINT_FROM_CELLS {
            hint += &format!(" {} removes", key_of(state, Action::Detach));
        }
        let cells = cells.saturating_sub(width(&hint));
        let name_cells = cells.saturating_sub(width(&details)).max(cells / 2);
        let name = truncate(&format!("{FILE_SIGN}{name}"), name_cells);
        let details = pad(&details, cells.saturating_sub(width(&name)));
        let style = if has_failed {
            theme.wrong()
        } else {
            theme.quiet()
        };
        Line::from(vec![
            Span::styled(name, theme.strong()),
            Span::styled(details, style),
            Span::styled(hint, theme.quiet()),
        ])
    });
    draw_lines(lines, area, buffer);
}

/// Returns the progress of the file that is being saved.
pub(super) fn saving(state: &State) -> Option<String> {
    let (id, link) = state.files.saving.front()?;
    let percent = state.files.percent(*id, link.key.file.size);
    Some(format!("saving {} · {percent} %", link.name))
}

/// Draws the viewer over all but the bottom line. An image that is an escape sequence gets empty cells.
pub(super) fn draw_viewer(state: &State, viewer: &Viewer, buffer: &mut Buffer) {
    let link = viewer.image();
    let theme = state.theme;
    let whole = Rect::new(0, 0, state.window.size.0, screen_regions(state).status.y);
    let whole = whole.intersection(buffer.area);
    Clear.render(whole, buffer);
    let place = match viewer.images.len() {
        1 => String::new(),
        count => format!(" · {} of {count}, ←/→", viewer.at + 1),
    };
    let saves = if state.ssh.is_in_use {
        String::new()
    } else {
        format!(" · {} saves", key_of(state, Action::Save))
    };
    let closes = key_hint(state, Action::Choice(ListAction::Leave), "closes");
    let details = file_rows::details(link);
    let title = format!("{}{details}{place}{saves}{closes}", link.name);
    let title = saving(state).unwrap_or(title);
    let cells = usize::from(whole.width);
    let quiet = |text: &str| Line::from(Span::styled(truncate(text, cells), theme.quiet()));
    let mut lines = vec![Line::styled(truncate(&title, cells), theme.strong())];
    let previews = &state.files.previews;
    match previews.get(
        link,
        Shape::Viewer(previews.in_viewer(link, state.window.size)),
    ) {
        Preview::Rows(rows) if matches!(state.overlay, Overlay::None) => {
            lines.extend(rows.iter().cloned());
        }
        Preview::Loading if state.is_online() => lines.push(quiet("loading …")),
        Preview::Loading => lines.push(quiet("not connected")),
        Preview::Failed { why, .. } => lines.push(quiet(&format!("no image: {why}"))),
        Preview::Rows(_) | Preview::Lines(_) | Preview::Sequence(_) => {}
    }
    draw_lines(lines, whole, buffer);
}
