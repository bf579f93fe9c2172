//! Draws the list of links and files, and a text that fills the screen.

use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};
use ratatui::text::{Line, Span};
use ratatui::widgets::{Clear, Widget};

use super::drawing::{draw_lines, draw_panel, key_hint};
use super::{files, picker};
use crate::input::keys::{Action, ListAction};
use crate::layout;
use crate::model::files::text_view::TextView;
use crate::model::panel::{LinkList, Openable};
use crate::model::state::State;
use crate::rows::file_rows::{self, FILE_SIGN};
use crate::rows::screen::{screen_regions, text_view_rows};
use crate::text::sanitize::{pad, truncate, width};

/// Returns the cursor's position.
pub(super) fn draw_list(state: &State, links: &LinkList, buffer: &mut Buffer) -> Option<Position> {
    let theme = state.theme;
    let parts = layout::switcher(state.window.size);
    let opens = key_hint(state, Action::Choice(ListAction::Take), "opens");
    let shows = key_hint(state, Action::Complete, "shows it here");
    let closes = key_hint(state, Action::Choice(ListAction::Leave), "closes");
    let title = format!(" links and files{opens}{shows}{closes} ");
    draw_panel(&title, theme.quiet(), parts.frame, buffer);
    let cells = usize::from(parts.list.width).saturating_sub(2);
    let row = |at, what: &Openable| {
        let (name, rest) = match what {
            Openable::Address(address) => {
                let (_, host, rest) = address.parts();
                (end_of_host(host, cells), rest.to_owned())
            }
            Openable::File(link) => {
                let name = truncate(&format!("{FILE_SIGN}{}", link.name), cells);
                (name, file_rows::details(link))
            }
        };
        let rest = pad(&rest, cells.saturating_sub(width(&name)));
        let (sign, style) = if at == links.list.at {
            ("▸ ", theme.chosen())
        } else {
            ("  ", theme.plain())
        };
        let spans = [
            Span::raw(sign),
            Span::styled(name, theme.strong()),
            Span::raw(rest),
        ];
        Line::from_iter(spans).style(style)
    };
    picker::draw(state, &links.list, "", &parts, row, buffer)
}

/// A host that does not fit loses its start, because its end tells who owns it.
fn end_of_host(host: &str, cells: usize) -> String {
    if host.len() > cells {
        format!("…{}", &host[host.len() - cells.saturating_sub(1)..])
    } else {
        host.to_owned()
    }
}

/// Draws the text over all but the bottom line. The runtime prints its rows once more, as whole lines.
pub(super) fn draw_text(state: &State, view: &TextView, buffer: &mut Buffer) {
    let whole = Rect::new(0, 0, state.window.size.0, screen_regions(state).status.y);
    let whole = whole.intersection(buffer.area);
    Clear.render(whole, buffer);
    let height = text_view_rows(state);
    let count = view.row_count();
    let mut hints = if view.top > 0 || count > height {
        format!(
            " · {}–{} of {count}",
            view.top + 1,
            count.min(view.top + height)
        )
    } else {
        String::new()
    };
    hints += &key_hint(state, Action::Choice(ListAction::Leave), "closes");
    let title = files::saving(state).unwrap_or_else(|| view.title.clone());
    let cells = usize::from(whole.width);
    let title = truncate(&title, cells.saturating_sub(width(&hints)));
    let title = Line::styled(pad(&(title + &hints), cells), state.theme.chosen());
    let rows = view
        .rows(height)
        .map(|row| Line::raw(row.trim_end_matches('\n').to_owned()));
    draw_lines(std::iter::once(title).chain(rows), whole, buffer);
}
